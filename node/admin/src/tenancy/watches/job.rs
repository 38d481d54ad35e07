//! Sends the messages of watches, at least once, and then serves the mailings.
//!
//! Operators can read stored alerts, so a message goes directly to its webhook. A retry computes it
//! again, with the rights that its owner has then.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_actors::alerts::webhooks::{ATTEMPTS, Sender, next_attempt};
use lakewright_actors::services::jobs::{Cadence, TenantJob, after};
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Bookmarks, Mailings, Tenants, Watches};
use lakewright_catalog::records::{
    Alert, Bookmark, BookmarkKey, Status, Watch, WatchState, Webhook,
};
use lakewright_metrics::Grain;
use lakewright_metrics::question::Period;
use lakewright_proto::{Error, ErrorCode, TenantId, boxed};
use lakewright_query::activity::{Actor, Client};
use lakewright_storage::clock::{cluster_us, now_us};
use sha2::{Digest as _, Sha256};

use super::mail::MailingHandler;
use super::messages::Crossing;
use super::subject::Reading;
use super::{KIND, WatchHandler, mail};
use crate::answers::{Answers, owner};

/// A period or a week can begin without a change of the data.
const INTERVAL: Duration = Duration::from_secs(3_600);
/// The watches of a tenant whose data keeps changing rest this many times as long as they work.
const REST: u32 = 10;

/// Checks a tenant's watches when it changes.
pub struct WatchJob {
    /// Opens the owners' sessions.
    pub handler: Arc<WatchHandler>,
    /// Sends the mailings.
    pub mailings: Arc<MailingHandler>,
    /// Delivers the messages.
    pub sender: Sender,
}

/// When a watch may be checked again.
#[derive(Clone, Copy, Default)]
pub struct Pause {
    until: i64,
    failures: u32,
}

/// A message, and the state of its watch once it is delivered.
struct Due {
    message: String,
    state: WatchState,
}

impl TenantJob for WatchJob {
    /// By the ID of the next message, which also changes when the owner changes the watch.
    type State = HashMap<u64, Pause>;

    fn name(&self) -> &'static str {
        "watches"
    }

    fn cadence(&self) -> Cadence {
        let second = Duration::from_secs(1);
        Cadence { start_after: second, min_interval: second, max_tenants: 2 }
    }

    fn applies(&self, tenant: TenantId) -> Result<bool, Error> {
        let view = self.handler.base.services().catalog.view();
        let is_idle =
            view.scan::<Watches>(&tenant)?.is_empty() && view.scan::<Mailings>(&tenant)?.is_empty();
        Ok(!is_idle && view.get::<Tenants>(&tenant)?.is_some_and(|t| t.status == Status::Active))
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, state: &mut Self::State) -> Result<Option<i64>, Error> {
        let all = self.handler.base.services().catalog.view().scan::<Watches>(&tenant)?;
        state.retain(|id, _| all.iter().any(|(_, watch)| watch.state.next == *id));
        let mut next = after(cluster_us(), INTERVAL);
        let rest = REST * all.len() as u32;
        for (key, watch) in all {
            let pause = state.entry(watch.state.next).or_default();
            let started = Instant::now();
            if pause.until <= cluster_us() {
                let Err(e) = Box::pin(self.check(&key, &watch)).await else {
                    let until = after(cluster_us(), (started.elapsed() * rest).min(INTERVAL));
                    *pause = Pause { until, failures: 0 };
                    continue;
                };
                tracing::warn!(%tenant, code = ?e.code, "cannot send a watch; will retry");
                let retry =
                    next_attempt(pause.failures, cluster_us(), watch.state.next, Duration::ZERO);
                *pause = Pause {
                    until: retry.unwrap_or(next),
                    failures: (pause.failures + 1).min(ATTEMPTS - 2),
                };
            }
            next = next.min(pause.until);
        }
        let next_mail = mail::serve(&self.mailings, tenant).await?;
        Ok(Some(next.min(next_mail.unwrap_or(next))))
    }
}

impl WatchJob {
    /// Sends at most one message. Recording it changes the tenant, so the job then runs again.
    async fn check(&self, key: &BookmarkKey, watch: &Watch) -> Result<(), Error> {
        let catalog = &self.handler.base.services().catalog;
        let (bookmark, stored) = {
            let view = catalog.view();
            (view.get::<Bookmarks>(key)?, view.get::<Watches>(key)?)
        };
        let Some(bookmark) = bookmark.filter(|_| stored.as_ref() == Some(watch)) else {
            return Ok(());
        };
        let Ok(webhook) = self.handler.destination(key, watch)? else { return Ok(()) };
        let mut state =
            WatchState { has_failed: false, delivery_error: None, ..watch.state.clone() };
        let due = match Box::pin(self.due(key, &bookmark, watch, state.clone())).await {
            Ok(due) => due,
            Err(e) if e.code == ErrorCode::Unavailable => return Err(e),
            // The error can quote data, and the saved page shows it to the owner.
            Err(_) => {
                state.has_failed = true;
                let message = "This question can no longer be answered for its owner.".to_owned();
                (!watch.state.has_failed).then(|| Due { message, state: state.clone() })
            }
        };
        if let Some(due) = due {
            let alert =
                Alert { at: now_us(), ..Alert::new(key.0, KIND, bookmark.name, due.message) };
            state = match self.send(&webhook, watch, &alert).await? {
                None => WatchState { next: watch.state.next + 1, ..due.state },
                delivery_error => WatchState { delivery_error, ..watch.state.clone() },
            };
        }
        let failure = state.delivery_error.clone();
        if state != watch.state {
            catalog
                .propose("node", Command::NoteWatch(key.clone(), Box::new(watch.clone()), state))
                .await?;
        }
        failure.map_or(Ok(()), |why| Err(Error::new(ErrorCode::Unavailable, why)))
    }

    /// Returns why the receiver did not accept the message, if so.
    async fn send(
        &self,
        webhook: &Webhook,
        watch: &Watch,
        alert: &Alert,
    ) -> Result<Option<String>, Error> {
        let services = self.handler.base.services();
        let tenant = webhook.tenant_id;
        let secret = services.secrets.open_webhook(tenant, &webhook.name, &webhook.secret)?;
        // A retry with other figures must not be taken for a duplicate.
        let hash = Sha256::digest(format!("{} {}", watch.state.next, alert.message));
        let id = hash[..7].iter().fold(0, |id: u64, byte| (id << 8) | u64::from(*byte));
        let sender = self.sender.of_tenant(services, tenant)?;
        Ok(sender.send_to(webhook, &secret, id, alert, now_us()).await.err().map(|e| e.why))
    }

    async fn due(
        &self,
        key: &BookmarkKey,
        bookmark: &Bookmark,
        watch: &Watch,
        state: WatchState,
    ) -> Result<Option<Due>, Error> {
        let owner = owner(&self.handler.base, key.0, key.1)?;
        let session = self.handler.base.session_of(&owner, None)?;
        let week = Period::containing(Grain::Week, session.definitions()?.calendar.today())
            .start()
            .to_string();
        let needs_digest = watch.is_weekly && week != state.week;
        if !needs_digest && watch.above.is_none() && watch.below.is_none() {
            return Ok(None);
        }
        let answers = Answers::unlogged(&self.handler.reports, &owner, session.clone())?;
        let reading = Reading::at(&answers, bookmark, watch).await?;
        let due = match reading.crossing(watch).filter(|crossing| crossing.hash != state.crossed) {
            Some(Crossing { hash, message }) => {
                Due { message, state: WatchState { crossed: hash, ..state } }
            }
            None if needs_digest => {
                let message = reading.digest(&answers, watch).await?;
                Due { message, state: WatchState { week, ..state } }
            }
            None => return Ok(None),
        };
        let tables = Vec::from_iter(reading.tables(&session).await?);
        let client = Client { protocol: KIND, is_export: true, ..Client::default() };
        let actor = Actor { tenant: key.0, user: owner.principal.email, client };
        self.handler.base.engine().activity().call(&actor, "Watch", tables, None);
        Ok(Some(due))
    }
}
