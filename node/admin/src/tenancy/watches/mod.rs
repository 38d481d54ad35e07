//! Watches of saved questions and reports. The [`job`] computes each with its owner's rights.
//!
//! A **watch** says when and where the figures of a saved item are sent, for example to a webhook
//! when one crosses a threshold.

mod figures;
mod job;
pub(crate) mod mail;
mod messages;
mod subject;

pub use job::WatchJob;
use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Resource, Tagged as _};
use lakewright_catalog::keyspace::{Mailings, Watches, Webhooks};
use lakewright_catalog::records::{Bookmark, BookmarkKey, Integration, Watch, WatchState, Webhook};
use lakewright_metrics::report::Saved;
use lakewright_proto::{Error, ErrorCode, Feature, invalid};
use lakewright_query::QuerySession;
use lakewright_server::auth::Action;
use lakewright_storage::clock::now_us;
use tonic::Request;

use self::subject::Reading;
use super::bookmarks::new_key;
use super::reports::Source;
use crate::access::Caller;
use crate::answers::{Answers, ReportHandler};
use crate::base::Base;

/// Alert kind: a message of a watch.
pub const KIND: &str = "watch";
/// Bounds the queries that a change of a tenant's data causes.
pub(crate) const MAX_WATCHES: usize = 100;
const MAX_THRESHOLD_BYTES: usize = 40;

/// A webhook must name the kind, because every user who can query may then send data to it.
fn accepts_watches(webhook: &Webhook) -> bool {
    webhook.format.is_alerts() && webhook.kinds.iter().any(|kind| kind == KIND)
}

fn threshold(text: &str) -> Result<Option<String>, Error> {
    let text = text.trim();
    let is_plain = text.len() <= MAX_THRESHOLD_BYTES
        && text.bytes().all(|b| b.is_ascii_digit() || b"-.".contains(&b));
    match text {
        "" => Ok(None),
        _ if is_plain && messages::number(text).is_some() => Ok(Some(text.to_owned())),
        _ => Err(invalid("a threshold must be a number such as 12000 or 0.25")),
    }
}

pub(crate) fn record(asked: pb::Watch) -> Result<Watch, Error> {
    let above = threshold(&asked.above)?;
    let below = threshold(&asked.below)?;
    match [&above, &below].map(|limit| limit.as_deref().and_then(messages::number)) {
        [None, None] if !asked.weekly => {
            return Err(invalid("choose a threshold or the weekly digest"));
        }
        [Some(upper), Some(lower)] if upper < lower => {
            return Err(invalid("the upper threshold is less than the lower one"));
        }
        _ => {}
    }
    // The messages of an earlier watch had other IDs.
    let state = WatchState { next: now_us() as u64, ..WatchState::default() };
    Ok(Watch {
        webhook: Some(asked.webhook),
        above,
        below,
        is_weekly: asked.weekly,
        is_current: asked.current_period,
        state,
    })
}

/// Fails unless a session can answer the question or the report of a watch.
pub(crate) async fn check_question(
    handler: &WatchHandler,
    caller: &Caller,
    session: QuerySession,
    item: &Bookmark,
    watch: &Watch,
) -> Result<(), Error> {
    Reading::at(&Answers::unlogged(&handler.reports, caller, session)?, item, watch).await.map(drop)
}

/// The saved item that holds a watch.
struct Watched {
    key: BookmarkKey,
    bookmark: Bookmark,
    /// Whether it only names a pack's report or a figure, and so exists only while that is watched.
    is_reference: bool,
    /// The ID of the report, or empty for a question.
    report: String,
}

/// Its owner could change an item to send what only the watcher may read.
fn require_owner(caller: &Caller, key: &BookmarkKey) -> Result<(), Error> {
    if key.1 == caller.principal.user_id {
        return Ok(());
    }
    let message = "only its owner can watch a saved item; save a copy";
    Err(Error::new(ErrorCode::PermissionDenied, message))
}

/// Handles the calls on watches.
#[derive(Clone)]
pub struct WatchHandler {
    pub(crate) base: Arc<Base>,
    pub(crate) reports: Arc<ReportHandler>,
}

impl WatchHandler {
    pub(crate) async fn set_watch(
        &self,
        request: Request<pb::SetWatchRequest>,
    ) -> Result<pb::WatchStatus, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        let r = request.into_inner();
        let Watched { key, bookmark, is_reference, .. } =
            self.watched_part(&caller, &r.id, &r.figure)?;
        let watch = r.watch.map(record).transpose()?;
        if let Some(watch) = &watch {
            let status = self.watch_status(&key)?;
            let webhook = watch.webhook.clone().unwrap_or_default();
            if !status.webhooks.contains(&webhook) {
                return Err(invalid(format!(
                    "there is no destination {webhook:?} that receives watched questions"
                )));
            }
            let count = self.base.services().catalog.view().scan::<Watches>(&key.0)?.len();
            if status.watch.is_none() && count >= MAX_WATCHES {
                let message = format!("a tenant can have at most {MAX_WATCHES} watches");
                return Err(Error::new(ErrorCode::ResourceExhausted, message));
            }
            if !r.figure.is_empty() {
                self.base.services().catalog.require(Feature::Version2)?;
            }
            let session = self.base.session_of(&caller, None)?;
            check_question(self, &caller, session, &bookmark, watch).await?;
        }
        let by = &caller.principal;
        let expected = Resource::Watch(key.clone()).at(&r.etag);
        let is_mailed = self.base.services().catalog.view().get::<Mailings>(&key)?.is_some();
        let command = match watch {
            None if is_reference && !is_mailed => Command::SetBookmark(key.clone(), None),
            watch => {
                if is_reference {
                    self.base
                        .propose(by, "", Command::SetBookmark(key.clone(), Some(bookmark)))
                        .await?;
                }
                Command::SetWatch(key.clone(), watch)
            }
        };
        self.base.propose_if(by, "", expected, command).await?;
        self.watch_status(&key)
    }

    pub(crate) async fn get_watch(
        &self,
        request: Request<pb::BookmarkRequest>,
    ) -> Result<pb::WatchStatus, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        let r = request.into_inner();
        let watched = self.watched_part(&caller, &r.id, &r.figure)?;
        let figures = self.reports.watched_figures(&caller, &watched.report)?.into_iter();
        let figures = figures.map(|(_, title)| title).collect();
        Ok(pb::WatchStatus { figures, ..self.watch_status(&watched.key)? })
    }

    /// Returns the item that holds the watch of a saved item or a report.
    fn watched(&self, caller: &Caller, id: &str) -> Result<Watched, Error> {
        self.watched_part(caller, id, "")
    }

    /// Like [`Self::watched`], for the figure with a title, unless that is empty.
    fn watched_part(&self, caller: &Caller, id: &str, figure: &str) -> Result<Watched, Error> {
        let Some(stored) = self.reports.find_report(caller, id)? else {
            let (key, bookmark) = self.base.bookmark(caller.tenant.id, id)?;
            require_owner(caller, &key)?;
            if !figure.is_empty() {
                return Err(invalid("only a report has figures that can be watched separately"));
            }
            return Ok(Watched { key, bookmark, is_reference: false, report: String::new() });
        };
        let report = stored.id();
        if let Source::User(key, _) = &stored.source {
            require_owner(caller, key)?;
        }
        let title = &stored.report.title;
        let (saved, name) = match stored.source {
            _ if !figure.is_empty() => {
                let saved = Saved::Figure { report: report.clone(), title: figure.to_owned() };
                (saved, format!("{title} report: {figure}"))
            }
            Source::Pack(_) => (Saved::OfPack(report.clone()), format!("{title} report")),
            Source::User(key, bookmark) => {
                return Ok(Watched { key, bookmark, is_reference: false, report });
            }
        };
        let address = saved.address()?;
        // Configuration files encode an address in another way.
        let is_same = |item: &Bookmark| {
            let parsed = Saved::parse(&item.address).ok().flatten();
            parsed.is_some_and(|parsed| parsed.address().is_ok_and(|text| text == address))
        };
        let existing = self.base.items_of(caller)?.into_iter().find(|(_, item)| is_same(item));
        let (key, bookmark) = existing.unwrap_or_else(|| {
            (new_key(caller), Bookmark { name, address, ..Bookmark::default() })
        });
        Ok(Watched { key, bookmark, is_reference: true, report })
    }

    /// Returns a watch's webhook, or why nothing can be sent to it.
    fn destination(
        &self,
        key: &BookmarkKey,
        watch: &Watch,
    ) -> Result<Result<Webhook, &'static str>, Error> {
        let view = self.base.services().catalog.view();
        let name = watch.webhook.clone().unwrap_or_default();
        let is_paused = view.site()?.pauses(&Integration::Webhook(key.0, name.clone()));
        Ok(match view.get::<Webhooks>(&(key.0, name))? {
            None => Err("its destination was deleted"),
            Some(_) if is_paused => Err("its destination is paused, because this lake is a copy"),
            Some(webhook) if webhook.retry_at == lakewright_actors::alerts::webhooks::NEVER => {
                Err("its destination is disabled")
            }
            Some(webhook) => Ok(webhook),
        })
    }

    fn watch_status(&self, key: &BookmarkKey) -> Result<pb::WatchStatus, Error> {
        let all = self.base.services().catalog.view().scan::<Webhooks>(&key.0)?;
        let webhooks = all
            .into_iter()
            .map(|(_, webhook)| webhook)
            .filter(accepts_watches)
            .map(|webhook| webhook.name)
            .collect();
        let stored = self.base.services().catalog.view().get::<Watches>(key)?;
        let etag = stored.etag();
        let Some(watch) = stored else {
            return Ok(pb::WatchStatus { webhooks, etag, ..Default::default() });
        };
        let problem = match (self.destination(key, &watch)?, &watch.state.delivery_error) {
            (Err(why), _) => why.to_owned(),
            (_, Some(why)) => format!("the last delivery failed ({why})"),
            _ if watch.state.has_failed => "the question cannot be answered".to_owned(),
            _ => String::new(),
        };
        let shown = pb::Watch {
            webhook: watch.webhook.unwrap_or_default(),
            above: watch.above.unwrap_or_default(),
            below: watch.below.unwrap_or_default(),
            weekly: watch.is_weekly,
            current_period: watch.is_current,
        };
        Ok(pb::WatchStatus {
            watch: Some(shown),
            crossed: watch.state.crossed.is_some(),
            problem,
            webhooks,
            etag,
            ..Default::default()
        })
    }
}
