//! Decides whether a connector is failing. The API, the fleet's status and the notices of queries
//! all ask here.
//!
//! A *source failure* affects all of a connector's streams, and a *stream failure* one of them.

use lakewright_proto::{Message, RunId};
use lakewright_storage::error::Result;
use uuid::Uuid;

use crate::keyspace::{Conditions, OpenRuns, Runs, Schedules, SourceShards, StreamReads};
use crate::records::{Connector, ConnectorStatus, Run, RunMode, RunScope};
use crate::state::view::{Read as _, View};

/// How many of a tenant's latest runs are searched for the error of a stream.
const MAX_RUNS_SEARCHED: usize = 500;

/// Why a connector's latest attempt to read failed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Failure {
    /// The stream, unless the whole source is affected.
    pub stream: Option<String>,
    /// The error, if the catalog has it. It can quote a record.
    pub reason: Option<Message>,
}

impl View<'_> {
    /// Returns the current failure of a connector, unless it is paused or deleted.
    pub fn failure(&self, connector: &Connector) -> Result<Option<Failure>> {
        match &connector.status {
            ConnectorStatus::Paused | ConnectorStatus::Deleted { .. } => return Ok(None),
            // A failed load is rolled back, and its user has seen the error.
            ConnectorStatus::Active if connector.reads_uploads() => return Ok(None),
            ConnectorStatus::Active | ConnectorStatus::Broken { .. } => {}
        }
        if let Some(failure) = self.source_failure(connector)? {
            return Ok(Some(failure));
        }
        let shards = self.scan::<SourceShards>(&(connector.tenant_id, connector.id))?;
        let mut streams = Vec::from_iter(shards.into_iter().map(|((.., stream, _), _)| stream));
        streams.dedup();
        for stream in streams {
            if self.is_stream_failing(connector, &stream)?
                && !self.is_retired(connector, &stream)?
            {
                let reason = self.stream_error(connector, &stream)?;
                return Ok(Some(Failure { stream: Some(stream), reason }));
            }
        }
        Ok(None)
    }

    /// Returns the failure that keeps all of a connector's streams from being read.
    pub fn source_failure(&self, connector: &Connector) -> Result<Option<Failure>> {
        let Connector { tenant_id, id, .. } = *connector;
        let reason = match &connector.status {
            ConnectorStatus::Broken { reason, .. } => Some(reason.clone()),
            _ => self.get::<Schedules>(&(tenant_id, id))?.and_then(|schedule| schedule.last_error),
        };
        let is_unreadable = self.get::<StreamReads>(&(tenant_id, id, String::new()))?.is_some();
        Ok((reason.is_some() || is_unreadable).then_some(Failure { stream: None, reason }))
    }

    /// Returns whether a stream's last run failed, or its open run cannot reach the source.
    pub fn is_stream_failing(&self, connector: &Connector, stream: &str) -> Result<bool> {
        let Connector { tenant_id, id, .. } = *connector;
        let subject = format!("{}/{stream}", connector.name);
        if self.get::<Conditions>(&(tenant_id, "source_unavailable".to_owned(), subject))?.is_some()
        {
            return Ok(true);
        }
        let read = self.get::<StreamReads>(&(tenant_id, id, stream.to_owned()))?;
        if read.is_none_or(|read| read.failed_at.is_none()) {
            return Ok(false);
        }
        // A streaming run never succeeds, so it ends the failure by reading.
        match self.reading_run(connector, stream)? {
            Some(run) if run.mode == RunMode::Streaming => Ok(self.wait_reason(&run)?.is_some()),
            _ => Ok(true),
        }
    }

    fn reading_run(&self, connector: &Connector, stream: &str) -> Result<Option<Run>> {
        let key = (connector.tenant_id, connector.id, RunScope::Incremental.open_name(stream));
        let Some(run) = self.get::<OpenRuns>(&key)? else { return Ok(None) };
        self.get::<Runs>(&(connector.tenant_id, run))
    }

    /// Returns whether a scheduled start has passed over a stream since it failed, because the
    /// source no longer has it. No later run would end that failure.
    fn is_retired(&self, connector: &Connector, stream: &str) -> Result<bool> {
        let Connector { tenant_id, id, .. } = *connector;
        let started_at = self.get::<Schedules>(&(tenant_id, id))?.and_then(|of| of.last_at);
        let read = self.get::<StreamReads>(&(tenant_id, id, stream.to_owned()))?;
        let failed_at = read.and_then(|read| read.failed_at);
        Ok(started_at > failed_at && self.reading_run(connector, stream)?.is_none())
    }

    /// Returns what a stream's open run waits for, or else the error of its last failed run.
    fn stream_error(&self, connector: &Connector, stream: &str) -> Result<Option<Message>> {
        if let Some(wait) = self.reading_run(connector, stream)?.and_then(|run| run.waits) {
            return Ok(Some(wait.why));
        }
        let tenant = connector.tenant_id;
        let mut last = u128::MAX;
        for _ in 0..MAX_RUNS_SEARCHED {
            let upto = (tenant, RunId(Uuid::from_u128(last)));
            let Some((_, run)) = self.previous::<Runs>(&tenant, &upto)? else { break };
            if run.connector_id == connector.id && run.entity == stream && run.error.is_some() {
                return Ok(run.error);
            }
            last = run.id.0.as_u128().saturating_sub(1);
        }
        Ok(None)
    }
}
