//! Watches of saved questions. The [`job`] computes each [`report`] with its owner's rights.

mod job;
mod report;

pub use job::WatchJob;
use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, Resource, Tagged as _};
use lakewright_catalog::keyspace::{Watches, Webhooks};
use lakewright_catalog::records::{Bookmark, BookmarkKey, Integration, Watch, WatchState, Webhook};
use lakewright_catalog::Read as _;
use lakewright_proto::{invalid, Error, ErrorCode};
use lakewright_query::QuerySession;
use lakewright_server::auth::Action;
use lakewright_storage::clock::now_us;
use tonic::Request;

use self::report::Report;
use crate::access::Caller;
use crate::service::AdminService;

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
        _ if is_plain && report::number(text).is_some() => Ok(Some(text.to_owned())),
        _ => Err(invalid("a threshold must be a number such as 12000 or 0.25")),
    }
}

pub(crate) fn record(asked: pb::Watch) -> Result<Watch, Error> {
    let (above, below) = (threshold(&asked.above)?, threshold(&asked.below)?);
    match [&above, &below].map(|limit| limit.as_deref().and_then(report::number)) {
        [None, None] if !asked.weekly => {
            return Err(invalid("choose a threshold or the weekly digest"))
        }
        [Some(upper), Some(lower)] if upper < lower => {
            return Err(invalid("the upper threshold is less than the lower one"))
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

/// Fails unless a session can answer the question of a watch.
pub(crate) async fn check_question(
    session: QuerySession,
    address: &str,
    watch: &Watch,
) -> Result<(), Error> {
    Report::read(session, address, watch).await.map(drop)
}

impl AdminService {
    pub(crate) async fn set_watch(
        &self,
        request: Request<pb::SetWatchRequest>,
    ) -> Result<pb::WatchStatus, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        let r = request.into_inner();
        let (key, bookmark) = self.watched(&caller, &r.id)?;
        let watch = r.watch.map(record).transpose()?;
        if let Some(watch) = &watch {
            let (status, webhook) =
                (self.watch_status(&key)?, watch.webhook.clone().unwrap_or_default());
            if !status.webhooks.contains(&webhook) {
                return Err(invalid(format!(
                    "there is no destination {webhook:?} that receives watched questions"
                )));
            }
            let count = self.services().catalog.view().scan::<Watches>(&key.0)?.len();
            if status.watch.is_none() && count >= MAX_WATCHES {
                let message = format!("a tenant can have at most {MAX_WATCHES} watches");
                return Err(Error::new(ErrorCode::ResourceExhausted, message));
            }
            check_question(self.session_of(&caller, None)?, &bookmark.address, watch).await?;
        }
        let expected = Resource::Watch(key.clone()).at(&r.etag);
        self.propose_if(&caller.principal, "", expected, Command::SetWatch(key.clone(), watch))
            .await?;
        self.watch_status(&key)
    }

    pub(crate) async fn get_watch(
        &self,
        request: Request<pb::BookmarkRequest>,
    ) -> Result<pb::WatchStatus, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        self.watch_status(&self.watched(&caller, &request.get_ref().id)?.0)
    }

    fn watched(&self, caller: &Caller, id: &str) -> Result<(BookmarkKey, Bookmark), Error> {
        let (key, bookmark) = self.bookmark(caller.tenant.id, id)?;
        if key.1 != caller.principal.user_id {
            return Err(Error::new(
                ErrorCode::PermissionDenied,
                "only its owner can watch a saved item; save a copy",
            ));
        }
        Ok((key, bookmark))
    }

    /// Returns a watch's webhook, or why nothing can be sent to it.
    fn destination(
        &self,
        key: &BookmarkKey,
        watch: &Watch,
    ) -> Result<Result<Webhook, &'static str>, Error> {
        let (view, name) =
            (self.services().catalog.view(), watch.webhook.clone().unwrap_or_default());
        let is_paused = view.site()?.pauses(&Integration::Webhook(key.0, name.clone()));
        Ok(match view.get::<Webhooks>(&(key.0, name))? {
            None => Err("its destination was deleted"),
            Some(_) if is_paused => Err("its destination is paused, because this lake is a copy"),
            Some(found) if found.retry_at == lakewright_actors::alerts::webhooks::NEVER => {
                Err("its destination is disabled")
            }
            Some(found) => Ok(found),
        })
    }

    fn watch_status(&self, key: &BookmarkKey) -> Result<pb::WatchStatus, Error> {
        let all = self.services().catalog.view().scan::<Webhooks>(&key.0)?;
        let webhooks = all
            .into_iter()
            .map(|(_, own)| own)
            .filter(accepts_watches)
            .map(|own| own.name)
            .collect();
        let stored = self.services().catalog.view().get::<Watches>(key)?;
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
        })
    }
}
