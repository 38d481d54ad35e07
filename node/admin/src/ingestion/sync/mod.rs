//! Reads a connector's streams, and waits for everything that depends on them.

mod streams;
mod tables;

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use lakewright_api::admin::{self as pb, SyncState};
use lakewright_catalog::command::Requester;
use lakewright_catalog::records::{Connector, Delivery};
use lakewright_proto::{Error, ErrorCode, RunId, Step, invalid};
use lakewright_server::auth::Action;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, timeout_at};
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Status};

use super::ConnectorHandler;
use crate::access::{Caller, not_found};
use crate::base::Base;
use crate::data::marts::MartHandler;
use crate::follow::StreamItem;

const DEFAULT_TIMEOUT: Duration = Duration::from_secs(3_600);
/// The catalog remembers a request's runs for a day.
const MAX_SYNC_TIMEOUT: Duration = Duration::from_secs(86_400);
/// The minimum interval between two checks of the catalog, and between two messages.
const PACE: Duration = Duration::from_millis(50);
/// The maximum interval between two messages, since proxies close idle streams.
const HEARTBEAT: Duration = Duration::from_secs(15);

/// A sync in progress.
struct ConnectorSync {
    handler: SyncHandler,
    caller: Caller,
    by: Requester,
    connector: Connector,
    /// The connector's runs that were reading when the call arrived.
    earlier: Vec<RunId>,
    progress: watch::Sender<pb::SyncProgress>,
}

/// Handles the call that syncs a connector.
#[derive(Clone)]
pub(crate) struct SyncHandler {
    pub base: Arc<Base>,
    pub marts: Arc<MartHandler>,
    pub connectors: Arc<ConnectorHandler>,
}

impl SyncHandler {
    pub(crate) async fn sync_connector(
        &self,
        request: Request<pb::SyncConnectorRequest>,
    ) -> Result<ReceiverStream<StreamItem<pb::SyncProgress>>, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::RunConnectors)?;
        let r = request.into_inner();
        // A retry may allow more time.
        let identity = pb::SyncConnectorRequest { timeout: None, ..r.clone() };
        let by = self.base.requester(&caller, &r.request_id, &identity)?;
        let limit = r.timeout.map_or(Some(DEFAULT_TIMEOUT), |timeout| timeout.try_into().ok());
        let Some(limit) = limit.filter(|limit| !limit.is_zero() && *limit <= MAX_SYNC_TIMEOUT)
        else {
            return Err(invalid("the timeout of a sync must be positive and at most a day"));
        };
        let deadline = Instant::now() + limit;
        let connector = self.base.connector(caller.tenant.id, &r.connector)?;
        let earlier = streams::open_runs(self, &connector)?;
        let names = timeout_at(deadline, self.connectors.streams_to_read(&connector, &[])).await;
        let mut names = names.map_err(|_| late(limit, "the list of streams"))??;
        // Some sources read nothing for an unknown stream, which would count as a success.
        if let Some(unknown) = r.streams.iter().find(|name| !names.contains(name)) {
            let name = &connector.name;
            return Err(invalid(format!("the connector has no stream {unknown:?}"))
                .advise("; see `{}`", [Step::DiscoverStreams.on(name)]));
        }
        names.retain(|name| r.streams.is_empty() || r.streams.contains(name));
        if names.is_empty() {
            return Err(not_found(format_args!("a stream of connector {:?}", connector.name)));
        }
        let state = SyncState::Pending.into();
        let stream = |stream| pb::SyncedStream { stream, state, ..Default::default() };
        let streams = names.into_iter().map(stream).collect();
        let progress =
            watch::Sender::new(pb::SyncProgress { state, streams, ..Default::default() });
        let sync =
            ConnectorSync { handler: self.clone(), caller, by, connector, earlier, progress };
        let (sender, receiver) = mpsc::channel(2);
        tokio::spawn(async move {
            let stopping = sync.handler.base.services().stop_fetching.clone();
            let outcome = tokio::select! {
                done = timeout_at(deadline, Box::pin(sync.run(r.max_rejected))) => {
                    done.unwrap_or_else(|_| Err(late(limit, &sync.pending())))
                }
                () = stopping.cancelled() => {
                    Err(Error::new(ErrorCode::Unavailable, "the node is stopping; sync again"))
                }
                () = sync.report(&sender) => return,
            };
            sync.finish(outcome, &sender).await;
        });
        Ok(ReceiverStream::new(receiver))
    }
}

impl ConnectorSync {
    async fn run(&self, max_rejected: Option<u64>) -> Result<(), Error> {
        let count = self.progress.borrow().streams.len();
        let read = join_all((0..count).map(|at| Box::pin(self.read_stream(at)))).await;
        let runs = read.into_iter().collect::<Result<Vec<_>, _>>()?;
        self.update_tables(&runs).await?;
        // A streaming run counts every file since its start, including those that were repaired.
        for run in runs.iter().filter(|run| run.ended_at.is_some()) {
            if let Some(why) = super::damage::describe(&self.handler.base, run)? {
                return Err(Error::new(ErrorCode::Unmet, why));
            }
        }
        for run in &runs {
            if let Some(why) =
                super::held::describe(&self.handler.base, run, |_: &Delivery| true).await?
            {
                return Err(Error::new(ErrorCode::Unmet, why));
            }
        }
        let rejected = self.progress.borrow().rejected;
        match max_rejected.filter(|max| rejected > *max) {
            None => Ok(()),
            Some(max) => Err(Error::new(
                ErrorCode::Unmet,
                format!(
                    "rejected records: {rejected}, but at most {max} are allowed; the other \
                     records are in the tables"
                ),
            )
            .advise("; see `{} --open`", [Step::ListDeadLetters])),
        }
    }

    /// Evaluates `check` after each change of the catalog until it returns a value.
    async fn until<T>(
        &self,
        mut check: impl FnMut() -> Result<Option<T>, Error>,
    ) -> Result<T, Error> {
        let mut changed = self.handler.base.services().catalog.store().subscribe();
        loop {
            changed.borrow_and_update();
            if let Some(outcome) = check()? {
                return Ok(outcome);
            }
            sleep(PACE).await;
            if changed.changed().await.is_err() {
                return Err(Error::new(ErrorCode::Unavailable, "the node is stopping; sync again"));
            }
        }
    }

    /// Changes the progress, and wakes the reporter if it differs.
    fn update(&self, change: impl FnOnce(&mut pb::SyncProgress)) {
        self.progress.send_if_modified(|progress| {
            let before = progress.clone();
            change(progress);
            *progress != before
        });
    }

    /// Sends the progress until the caller disconnects.
    async fn report(&self, sender: &mpsc::Sender<StreamItem<pb::SyncProgress>>) {
        let mut progress = self.progress.subscribe();
        let send = async {
            loop {
                let message = progress.borrow_and_update().clone();
                if sender.send(Ok(message)).await.is_err() {
                    return;
                }
                sleep(PACE).await;
                let _ = tokio::time::timeout(HEARTBEAT, progress.changed()).await;
            }
        };
        tokio::select! {
            () = send => {}
            () = sender.closed() => {}
        }
    }

    /// Names what the sync is waiting for.
    fn pending(&self) -> String {
        let progress = self.progress.borrow();
        let streams = progress.streams.iter().filter(|s| s.state() == SyncState::Pending);
        let tables = progress.tables.iter().chain(&progress.marts).chain(&progress.indexes);
        let tables = tables.filter(|t| t.state() == SyncState::Pending).map(|t| t.name.clone());
        let names: Vec<String> =
            streams.map(|s| format!("stream {}", s.stream)).chain(tables).collect();
        if names.is_empty() { "the list of marts".to_owned() } else { names.join(", ") }
    }

    /// Sends the result. A failure also ends the call with an error, so that no caller overlooks it.
    async fn finish(
        &self,
        outcome: Result<(), Error>,
        sender: &mpsc::Sender<StreamItem<pb::SyncProgress>>,
    ) {
        let mut result = self.progress.borrow().clone();
        result.set_state(if outcome.is_ok() { SyncState::Succeeded } else { SyncState::Failed });
        result.error = outcome.as_ref().err().map(|e| e.message.clone()).unwrap_or_default();
        // The caller may have disconnected.
        let _ = sender.send(Ok(result)).await;
        if let Err(e) = outcome {
            let _ = sender.send(Err(Status::from(e))).await;
        }
    }
}

fn late(limit: Duration, pending: &str) -> Error {
    let message = format!(
        "the sync did not finish within {limit:?}, and was waiting for {pending}; its runs continue"
    );
    Error::new(ErrorCode::ResourceExhausted, message)
}
