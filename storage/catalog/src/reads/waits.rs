//! Explains why an open run is not making progress.

use lakewright_proto::{Advise as _, CommitSeq, Message, Step};
use lakewright_storage::clock::now_us;
use lakewright_storage::error::Result;

use crate::Rejection;
use crate::keyspace::{Conditions, Connectors, Queue, Tenants};
use crate::records::{
    ConnectorStatus, Integration, LAKE, LAKE_UNAVAILABLE, Run, RunStatus, RunWaits, Status,
};
use crate::state::view::{Read as _, View};

/// Grace period before unassigned shards are reported, in microseconds.
const ASSIGNMENT_GRACE_US: i64 = 5_000_000;
/// Grace period before an unmerged commit is reported, in microseconds.
const MERGE_GRACE_US: i64 = 30_000_000;

/// The reason that a run is blocked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WaitReason {
    /// A message for the user.
    pub why: Message,
    /// Start of the wait in microseconds since 1970, if known.
    pub since: Option<i64>,
}

impl View<'_> {
    /// Returns why a run is blocked, or `None` if it is progressing or finished.
    pub fn wait_reason(&self, run: &Run) -> Result<Option<WaitReason>> {
        if run.status == RunStatus::Settling {
            return self.merge_wait(run);
        }
        if run.is_over() || run.replay_of.is_some() {
            return Ok(None);
        }
        let because = |why: Message| Ok(Some(WaitReason { why, since: None }));
        if self.get::<Tenants>(&run.tenant_id)?.is_some_and(|t| t.status == Status::Suspended) {
            return because(
                "the tenant is suspended"
                    .advise("; an administrator can run `{}`", [Step::ResumeTenant]),
            );
        }
        let connector = self.get::<Connectors>(&(run.tenant_id, run.connector_id))?;
        if let Some(connector) = connector.filter(|c| c.status == ConnectorStatus::Paused) {
            if self.site()?.pauses(&Integration::Connector(connector.tenant_id, connector.id)) {
                return because(
                    Rejection::PausedInCopy.error(&[&"connector", &connector.name]).into(),
                );
            }
            return because(
                "its connector is paused"
                    .advise("; run `{}`", [Step::ResumeConnector.on(&connector.name)]),
            );
        }
        if let Some(RunWaits { why, since, .. }) = &run.waits {
            return Ok(Some(WaitReason { why: why.clone(), since: Some(*since) }));
        }
        let (now, _) = self.store().clock()?;
        if now.saturating_sub(run.started_at) < ASSIGNMENT_GRACE_US || self.members()?.len() < 2 {
            return Ok(None);
        }
        let shards = self.shards(run.tenant_id, run.connector_id, &run.entity)?;
        let free =
            shards.iter().filter(|s| run.scope.reads(&s.key) && s.assigned.is_none()).count();
        if free == 0 {
            return Ok(None);
        }
        because(
            format!("no node is assigned to {free} of its shards")
                .advise("; see `{}`", [Step::ShowCluster]),
        )
    }

    /// Returns why a run that has finished reading is not yet finalized.
    fn merge_wait(&self, run: &Run) -> Result<Option<WaitReason>> {
        let condition = (run.tenant_id, LAKE_UNAVAILABLE.to_owned(), LAKE.to_owned());
        if let Some(since) = self.get::<Conditions>(&condition)? {
            let why = "the remaining records cannot be merged because the lake cannot be written";
            return Ok(Some(WaitReason { why: why.into(), since: Some(since) }));
        }
        for (table, last) in &run.awaits {
            let oldest = self.between::<Queue>(&(*table, CommitSeq(0)), &(*table, *last), 1)?;
            let Some(((_, seq), ())) = oldest.first() else { continue };
            let since = self.bronze_commit(*seq)?.committed_at;
            if now_us() - since > MERGE_GRACE_US {
                let name = self.table(*table)?.name;
                let why = format!("its records are not yet merged into silver.{name}").into();
                return Ok(Some(WaitReason { why, since: Some(since) }));
            }
        }
        Ok(None)
    }
}
