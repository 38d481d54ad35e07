//! Ingestion run RPCs.

use std::collections::BTreeSet;
use std::time::Duration;

use lakewright_actors::runs;
use lakewright_actors::runs::names::StreamNames;
use lakewright_actors::runs::source::build_source;
use lakewright_api::admin as pb;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Connectors, OpenRuns, Runs};
use lakewright_catalog::records::{
    Connector, ConnectorStatus, Delivery, Run, RunMode, RunScope, RunStatus,
    Status as TenantStatus, Tenant,
};
use lakewright_catalog::{Catalog, Read as _, WaitReason};
use lakewright_connector::SourceError;
use lakewright_proto::{Advise as _, Error, ErrorCode, Message, RunId, Step, TenantId};
use lakewright_server::auth::Action;
use lakewright_storage::table::OutcomeCounts;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until, timeout_at};
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Status};

use super::{ConnectorHandler, alerts};
use crate::access::not_found;
use crate::convert;
use crate::pages::{limit, position, token_at};
use crate::run_index::{RunFilter, newest};

/// Minimum interval between progress messages.
const PROGRESS: Duration = Duration::from_millis(250);

impl ConnectorHandler {
    pub(super) fn run_message(&self, run: &Run) -> pb::IngestionRun {
        let view = self.base.services().catalog.view();
        let connector = view.get::<Connectors>(&(run.tenant_id, run.connector_id)).ok().flatten();
        let waits = view.wait_reason(run).ok().flatten();
        let mut message = pb::IngestionRun {
            damage: super::damage::describe(&self.base, run).ok().flatten().unwrap_or_default(),
            waits_since: waits.as_ref().and_then(|w| w.since).map(convert::time),
            ..convert::run(run, connector.as_ref().map_or("", |c| c.name.as_str()))
        };
        let why = waits.map(|w| w.why).unwrap_or_default();
        message.waits_for = lakewright_api::advice::text(why, &mut message.advice);
        if let Ok(Some((table, records))) = super::held::records(&view, run) {
            message.held_table = table;
            message.held_records = records;
        }
        message
    }

    /// Returns the `named` streams, or all. It asks the source in either case, so that an unreachable
    /// one fails immediately.
    pub(super) async fn streams_to_read(
        &self,
        record: &Connector,
        named: &[String],
    ) -> Result<Vec<String>, Error> {
        let discovered = build_source(self.base.services(), record)?.discover().await;
        let catalog = &self.base.services().catalog;
        if discovered.is_err() {
            catalog.propose("node", Command::NoteUnreadable(record.tenant_id, record.id)).await?;
        }
        let discovered = discovered.map_err(|e| {
            runs::source::advise_credentials(
                self.base.services(),
                record,
                unreadable(&record.name, &e),
            )
        })?;
        if named.is_empty() {
            return runs::stream_names(self.base.services(), record.tenant_id, &discovered);
        }
        let names = StreamNames::of(record);
        let view = catalog.view();
        let streams = named.iter().map(|stream| names.in_lake(&view, names.at_source(stream)));
        Ok(streams.collect::<Result<BTreeSet<_>, _>>()?.into_iter().collect())
    }

    /// Returns the run that prevents another of this scope from reading a stream.
    pub(super) fn active_run(
        &self,
        record: &Connector,
        stream: &str,
        scope: RunScope,
    ) -> Result<Option<Run>, Error> {
        let view = self.base.services().catalog.view();
        let tenant = record.tenant_id;
        let Some(id) = view.get::<OpenRuns>(&(tenant, record.id, scope.open_name(stream)))? else {
            return Ok(None);
        };
        Ok(view.get::<Runs>(&(tenant, id))?)
    }

    pub(crate) async fn start_run(
        &self,
        request: Request<pb::StartRunRequest>,
    ) -> Result<pb::StartRunResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::RunConnectors)?;
        let r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let record = self.base.connector(caller.tenant.id, &r.connector)?;
        let mode = match r.mode() {
            pb::RunMode::Streaming => RunMode::Streaming,
            _ => RunMode::Batch,
        };
        let named = Vec::from_iter(Some(r.stream.clone()).filter(|stream| !stream.is_empty()));
        let streams = self.streams_to_read(&record, &named).await?;
        if streams.is_empty() {
            return Err(not_found(format_args!("a stream of connector {:?}", record.name)));
        }
        let scope = scope(r.scope());
        // A retry must not conflict with the runs that it already started.
        let is_new = |stream: &&String| {
            matches!(self.base.services().catalog.previous_result(&by.step(stream)), Ok(None))
        };
        let new: Vec<&String> = streams.iter().filter(is_new).collect();
        if scope == RunScope::Full && !new.is_empty() {
            // Reset checkpoints only if the run can start.
            {
                let view = self.base.services().catalog.view();
                let mut open = Vec::new();
                // A backfill also conflicts, because the reset would clear its checkpoint.
                for (stream, scope) in
                    new.iter().flat_map(|s| [scope, RunScope::Backfill].map(|scope| (s, scope)))
                {
                    open.extend(
                        view.get::<OpenRuns>(&(
                            record.tenant_id,
                            record.id,
                            scope.open_name(stream),
                        ))
                        .map_err(Error::from)?,
                    );
                }
                may_start(&caller.tenant, &record, open.first())?;
                if view.pinned_packs(record.tenant_id).map_err(Error::from)?.is_empty() {
                    return Err(Error::new(
                        ErrorCode::InvalidArgument,
                        "the tenant has no pinned packs"
                            .advise("; run `{}`", [Step::LoadPack.on("DIR")]),
                    ));
                }
            }
            for stream in new {
                let command = Command::ResetStream {
                    tenant: record.tenant_id,
                    connector: record.id,
                    stream: stream.clone(),
                };
                self.base
                    .propose(
                        &caller.principal,
                        &by.step(&format!("reset {stream}")).request_id(),
                        command,
                    )
                    .await?;
            }
        }
        let mut started = Vec::new();
        let mut still_read = Vec::new();
        let mut active_runs = Vec::new();
        for stream in streams {
            let before = self.active_run(&record, &stream, scope)?;
            match runs::start(
                self.base.services(),
                by.step(&stream),
                &record,
                Some(&stream),
                mode,
                scope,
                "manual",
            )
            .await
            {
                Ok(id) => started.push(self.run_message(&find(
                    &self.base.services().catalog,
                    record.tenant_id,
                    id,
                )?)),
                // Start the remaining streams anyway.
                Err(e) if e.code == ErrorCode::AlreadyExists => {
                    // The run may have started or ended in the meantime.
                    let active = self.active_run(&record, &stream, scope)?.or(before);
                    active_runs.extend(active.map(|run| self.run_message(&run)));
                    still_read.push(e);
                }
                Err(e) => return Err(e),
            }
        }
        match still_read.pop() {
            Some(e) if started.is_empty() && !r.allow_active => Err(e),
            last => Ok(pb::StartRunResponse {
                runs: started,
                active_runs,
                still_read: still_read.into_iter().chain(last).map(|e| e.message).collect(),
            }),
        }
    }

    pub(crate) async fn get_run(
        &self,
        request: Request<pb::GetRunRequest>,
    ) -> Result<pb::IngestionRun, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadRuns)?;
        let run =
            find(&self.base.services().catalog, caller.tenant.id, request.get_ref().id.parse()?)?;
        let mut message = self.run_message(&run);
        if run.has_held {
            let id = run.id;
            let hold_notice =
                super::held::describe(&self.base, &run, move |of: &Delivery| of.run == id);
            message.held = hold_notice.await?.unwrap_or_default();
        }
        Ok(message)
    }

    pub(crate) async fn list_runs(
        &self,
        request: Request<pb::ListRunsRequest>,
    ) -> Result<pb::ListRunsResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadRuns)?;
        let r = request.into_inner();
        let only = if r.connector.is_empty() {
            None
        } else {
            Some(self.base.past_connector(caller.tenant.id, &r.connector)?.id)
        };
        let status = match r.status() {
            pb::RunStatus::Unspecified => None,
            pb::RunStatus::Running => Some(RunStatus::Running),
            pb::RunStatus::Settling => Some(RunStatus::Settling),
            pb::RunStatus::Succeeded => Some(RunStatus::Succeeded),
            pb::RunStatus::Failed => Some(RunStatus::Failed),
            pb::RunStatus::Cancelled => Some(RunStatus::Cancelled),
        };
        // The token has the last returned run ID. IDs are ordered by time.
        let before = position::<Run, _>(&r.page_token)?;
        let catalog = &self.base.services().catalog;
        let size = limit(r.page_size);
        let mut rows = if only.is_none() && status.is_none() {
            newest(catalog, caller.tenant.id, before, size + 1)?
        } else {
            let filter =
                RunFilter { connector: only, status, replay_of: None, before, limit: size + 1 };
            self.run_indexes.find(catalog, caller.tenant.id, vec![filter]).await?.concat()
        };
        let is_last = rows.len() <= size;
        rows.truncate(size);
        let next_page_token =
            rows.last().filter(|_| !is_last).map(|run| token_at::<Run>(run.id)).unwrap_or_default();
        Ok(pb::ListRunsResponse {
            runs: rows.iter().map(|r| self.run_message(r)).collect(),
            next_page_token,
        })
    }

    pub(crate) async fn cancel_run(
        &self,
        request: Request<pb::CancelRunRequest>,
    ) -> Result<pb::IngestionRun, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::RunConnectors)?;
        let r = request.into_inner();
        let run: RunId = r.id.parse()?;
        let command = Command::FinishRun {
            tenant: caller.tenant.id,
            run,
            status: RunStatus::Cancelled,
            error: None,
            breaks: false,
            read_by: None,
        };
        self.base.propose(&caller.principal, &r.request_id, command).await?;
        Ok(self.run_message(&find(&self.base.services().catalog, caller.tenant.id, run)?))
    }

    pub(crate) async fn follow_run(
        &self,
        request: Request<pb::FollowRunRequest>,
    ) -> Result<ReceiverStream<Result<pb::RunProgress, Status>>, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadRuns)?;
        let id: RunId = request.get_ref().id.parse()?;
        let catalog = self.base.services().catalog.clone();
        let first = find(&catalog, caller.tenant.id, id)?;
        let estimate = self.estimate(&first).await;
        let (sender, receiver) = mpsc::channel(4);
        tokio::spawn(async move {
            let mut changed = catalog.store().subscribe();
            loop {
                changed.borrow_and_update();
                let run = match find(&catalog, caller.tenant.id, id) {
                    Ok(run) => run,
                    Err(e) => {
                        // The caller may have disconnected.
                        let _ = sender.send(Err(e.into())).await;
                        return;
                    }
                };
                let over = run.ended_at.is_some();
                let waits = catalog.view().wait_reason(&run).ok().flatten();
                let mut message = progress(&run, estimate, waits);
                if over {
                    // Report completion even if the alerts cannot be read.
                    (message.alerts, message.alerts_truncated) =
                        alerts::of_run(&catalog, &run, alerts::MAX_RUN_ALERTS).unwrap_or_default();
                }
                if sender.send(Ok(message)).await.is_err() || over {
                    return;
                }
                pause(&mut changed, || {
                    find(&catalog, caller.tenant.id, id).map_or(true, |run| run.ended_at.is_some())
                })
                .await;
            }
        });
        Ok(ReceiverStream::new(receiver))
    }

    /// Returns the source's size estimate for the stream, or `None` if it is unavailable or slow.
    async fn estimate(&self, run: &Run) -> Option<(u64, u64)> {
        let record = self
            .base
            .services()
            .catalog
            .view()
            .get::<Connectors>(&(run.tenant_id, run.connector_id))
            .ok()
            .flatten()?;
        let source = build_source(self.base.services(), &record).ok()?;
        tokio::time::timeout(Duration::from_secs(2), source.estimate(&run.entity)).await.ok()?
    }
}

/// Waits until the next progress message is due: immediately on completion, several times a second
/// during changes, and about once a second when idle so that the rate updates.
async fn pause(changed: &mut watch::Receiver<u64>, is_over: impl Fn() -> bool) {
    let next = Instant::now() + PROGRESS;
    let mut is_new = false;
    while let Ok(Ok(())) = timeout_at(next, changed.changed()).await {
        if is_over() {
            return;
        }
        is_new = true;
    }
    sleep_until(next).await;
    if !is_new {
        let _ = timeout_at(next + Duration::from_secs(1), changed.changed()).await;
    }
}

/// Applies the catalog's preconditions for starting a run.
fn may_start(tenant: &Tenant, connector: &Connector, open: Option<&RunId>) -> Result<(), Error> {
    let refuse = |message: Message| Err(Error::new(ErrorCode::Conflict, message));
    let name = &connector.name;
    match (&connector.status, open) {
        _ if tenant.status != TenantStatus::Active => {
            let message = "the tenant is suspended; an administrator must resume it first";
            Err(Error::new(ErrorCode::PermissionDenied, message))
        }
        (ConnectorStatus::Deleted { .. }, _) => Err(not_found(format_args!("connector {name:?}"))),
        (ConnectorStatus::Paused, _) => refuse(
            format!("connector {name:?} is paused")
                .advise("; run `{}`", [Step::ResumeConnector.on(name)]),
        ),
        (ConnectorStatus::Broken { reason, .. }, _) => refuse(
            reason
                .clone()
                .within(|reason| format!("connector {name:?} is broken ({reason}); fix the cause"))
                .advise(", then run `{}`", [Step::ClearBroken.on(name)]),
        ),
        (ConnectorStatus::Active, Some(run)) => {
            let message = format!("run {run} of {name} is still reading; wait for it or cancel it")
                .identifying(Step::ShowRun, run);
            Err(Error::new(ErrorCode::AlreadyExists, message))
        }
        (ConnectorStatus::Active, None) => Ok(()),
    }
}

/// Converts an API run scope, defaulting to incremental.
pub(crate) fn scope(scope: pb::RunScope) -> RunScope {
    match scope {
        pb::RunScope::Full => RunScope::Full,
        pb::RunScope::Backfill => RunScope::Backfill,
        pb::RunScope::Unspecified | pb::RunScope::Incremental => RunScope::Incremental,
    }
}

pub(super) fn find(catalog: &Catalog, tenant: TenantId, id: RunId) -> Result<Run, Error> {
    catalog
        .view()
        .get::<Runs>(&(tenant, id))
        .map_err(Error::from)?
        .ok_or_else(|| not_found(format_args!("run {id}")))
}

fn unreadable(connector: &str, e: &SourceError) -> Error {
    let message = Message::from(Error::from(e.clone()))
        .within(|e| format!("cannot read from connector {connector:?}, so no run was started: {e}"))
        .advise(
            "; check it with `{}`, or change it with `{} --config ...`",
            [Step::TestConnector.on(connector), Step::UpdateConnector.on(connector)],
        );
    Error::new(ErrorCode::Unavailable, message)
}

fn progress(run: &Run, estimate: Option<(u64, u64)>, waits: Option<WaitReason>) -> pb::RunProgress {
    let mut outcomes = OutcomeCounts::default();
    let mut settling = 0;
    for ledger in run.ledger.values() {
        outcomes.add(&ledger.outcomes);
        settling += ledger.residue().max(0) as u64;
    }
    pb::RunProgress {
        run_id: run.id.to_string(),
        stream: run.entity.clone(),
        status: convert::run_status(run.status) as i32,
        records: run.counts.read,
        bytes: run.counts.bytes,
        at: Some(convert::time(lakewright_storage::clock::now_us())),
        started_at: Some(convert::time(run.started_at)),
        estimated_records: estimate.map(|e| e.0).filter(|n| *n > 0),
        estimated_bytes: estimate.map(|e| e.1).filter(|n| *n > 0),
        outcomes: Some(convert::outcomes(&outcomes)),
        rejected: run.counts.rejected,
        unmapped: run.counts.unmapped,
        settling,
        error: run.error.clone().unwrap_or_default().text,
        alerts: Vec::new(),
        alerts_truncated: false,
        waits_for: waits.map(|w| w.why.text).unwrap_or_default(),
    }
}

#[cfg(test)]
mod tests {
    //! Tests for the preconditions of a full run.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_proto::ConnectorId;

    use super::*;

    fn connector(status: ConnectorStatus) -> Connector {
        Connector {
            id: ConnectorId::generate(),
            tenant_id: TenantId::generate(),
            name: "in".into(),
            kind: "files".into(),
            config_json: "{}".into(),
            status,
            created_at: 0,
            version: 1,
        }
    }

    #[test]
    fn preconditions_are_checked_before_the_checkpoint_is_reset() {
        let tenant = |status| Tenant {
            status,
            ..Tenant::new(TenantId::generate(), "acme".into(), "Acme".into(), "free".into(), 0)
        };
        let active = tenant(TenantStatus::Active);
        let suspended = tenant(TenantStatus::Suspended);
        let code = |t: &Tenant, s, open: Option<&RunId>| {
            may_start(t, &connector(s), open).unwrap_err().code
        };
        assert_eq!(code(&suspended, ConnectorStatus::Active, None), ErrorCode::PermissionDenied);
        assert_eq!(code(&active, ConnectorStatus::Paused, None), ErrorCode::Conflict);
        assert_eq!(
            code(&active, ConnectorStatus::Broken { reason: "r".into(), since: 0 }, None),
            ErrorCode::Conflict
        );
        assert_eq!(
            code(&active, ConnectorStatus::Active, Some(&RunId::generate())),
            ErrorCode::AlreadyExists
        );
        may_start(&active, &connector(ConnectorStatus::Active), None).unwrap();
    }
}
