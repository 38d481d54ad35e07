//! Records why a run is waiting, for display in its status.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use chrono::{DateTime, DurationRound as _, TimeDelta, Utc};
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Reply};
use lakewright_catalog::keyspace::Runs;
use lakewright_catalog::records::{Alert, Connector, Shard};
use lakewright_proto::{Error, Message, RunId, ShardEpoch};
use lakewright_storage::silver::rebuild::samples::shortened;

use crate::alerts::sources::report_failure;
use crate::services::Services;
use crate::supervision::connector::RunWork;

/// The minimum wait that is reported.
const MIN_REPORTED: Duration = Duration::from_secs(10);
/// How long a step may take before it is reported. SQS long polls take up to 20 s.
pub(super) const SLOW_STEP: Duration = Duration::from_secs(30);
/// The maximum length of a reason, in characters.
const MAX_REASON_CHARS: usize = 1_000;

/// Reports a shard's wait reason for a run.
#[derive(Clone)]
pub(super) struct WaitReporter {
    services: Arc<Services>,
    run: RunId,
    shard: Shard,
    epoch: ShardEpoch,
}

impl WaitReporter {
    pub fn new(services: &Arc<Services>, run: RunId, shard: &Shard, epoch: ShardEpoch) -> Self {
        Self { services: Arc::clone(services), run, shard: shard.clone(), epoch }
    }

    /// Reports a delay requested by the source, which has made no progress for `stalled`.
    pub async fn report_delay(&self, wait: Duration, stalled: Duration, why: &str) {
        if wait.saturating_add(stalled) < MIN_REPORTED {
            return;
        }
        let retry_at = Utc::now() + wait;
        // Round the time so that repeated reports are identical and deduplicated.
        let retry_at: DateTime<Utc> =
            retry_at.duration_round_up(TimeDelta::minutes(1)).unwrap_or(retry_at);
        self.report_reason(&format!(
            "{why}; retrying by {}",
            retry_at.format("%Y-%m-%d %H:%M UTC")
        ))
        .await;
    }

    /// Reports the reason for a retry.
    pub async fn report_reason(&self, why: &str) {
        self.report_advised(&why.into()).await;
    }

    /// Reports a reason with its remedies.
    pub async fn report_advised(&self, why: &Message) {
        self.store_reason(Some(Message::of(shortened(why, MAX_REASON_CHARS), &why.advice))).await;
    }

    /// Raises an alert if the source has been failing for long.
    pub async fn report_outage(&self, why: &str) {
        Box::pin(report_failure(&self.services, (self.shard.tenant_id, self.run), why, false))
            .await;
    }

    /// Awaits a step, reporting `why` for as long as it is overdue.
    pub async fn during<T>(&self, why: &str, step: impl Future<Output = T>) -> T {
        let mut step = std::pin::pin!(step);
        loop {
            if let Ok(done) = tokio::time::timeout(SLOW_STEP, &mut step).await {
                return done;
            }
            // An existing reason, such as the error before a retry, is more specific.
            let run = self.services.catalog.view().get::<Runs>(&(self.shard.tenant_id, self.run));
            if matches!(run, Ok(Some(run)) if run.waits.is_none()) {
                let (done, ()) = tokio::join!(&mut step, self.report_reason(why));
                self.clear().await;
                return done;
            }
        }
    }

    /// Clears this shard's wait reason.
    pub async fn clear(&self) {
        self.store_reason(None).await;
    }

    /// Stores the reason if it changed. A failure does not affect the run.
    async fn store_reason(&self, why: Option<Message>) {
        let stored =
            match self.services.catalog.view().get::<Runs>(&(self.shard.tenant_id, self.run)) {
                Ok(Some(run)) if !run.is_over() => run.waits,
                _ => return,
            };
        let is_known = match &why {
            // Shards with the same reason report it only once.
            Some(why) => stored.is_some_and(|w| w.why == *why),
            None => stored.is_none_or(|w| w.shard != self.shard.id),
        };
        if is_known {
            return;
        }
        let command =
            Command::RunWaits { run: self.run, shard: self.shard.id, epoch: self.epoch, why };
        if let Err(e) = self.services.catalog.propose("node", command).await {
            tracing::debug!(run = %self.run, error = %Error::from(e), "failed to record the run's wait reason");
        }
    }
}

/// Reports that this node may not read a source. An alert names the node and the setting, and the
/// runs show the reason until another node resumes them.
pub(crate) async fn report_source_refused(
    services: Arc<Services>,
    connector: Connector,
    work: Vec<RunWork>,
    why: String,
    is_new: bool,
) {
    let node = services.node;
    let why = format!("node {node} is not allowed to read the source: {why}");
    let message = format!("{why}; another node will take over if it has access");
    let alert = Alert::new(connector.tenant_id, "source_refused", connector.name.as_str(), message);
    if is_new {
        let raise = Command::RaiseAlert(Alert { connector: Some(connector.id), ..alert });
        if let Err(e) = services.catalog.propose("node", raise).await {
            tracing::warn!(error = %Error::from(e), "an alert could not be raised");
        }
    }
    for RunWork { run, shards, mine, .. } in work {
        let Some(shard) = shards.iter().find(|shard| mine.has(shard.assigned)) else { continue };
        // If another node has taken the shard, that node reports its status.
        if let Ok(Reply::Epoch(epoch)) =
            services.catalog.propose("node", Command::ClaimShard { shard: shard.id, node }).await
        {
            WaitReporter::new(&services, run.id, shard, epoch).report_reason(&why).await;
        }
    }
}
