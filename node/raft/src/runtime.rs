//! Starts and stops a node's Raft instance and its dedicated threads.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use lakewright_proto::{Error, ErrorCode, boxed};
use openraft::async_runtime::WatchReceiver as _;
use openraft::metrics::WaitError;
use openraft::{ServerState, SnapshotPolicy};
use tokio::runtime::Runtime;
use tokio::task::JoinHandle;

use super::election::lead::LeaderTracker;
use super::election::leadership::{self, ElectionSignals};
use super::election::vote_guard::{HardStateReader, VoteGuard};
use super::log_store::{LogGrowth, LogOptions, LogStore};
use super::machine::{Raft, StateMachine};
use super::members::Members;
use super::proposer::RaftMetaLog;
use super::rpc::network::Network;
use super::rpc::port::RaftPort;
use super::snapshot::SnapshotDir;
use super::startup::{self, Recovery};
use super::state::ReplicatedState;
use super::status::RaftStatus;
use super::types::{HardState, RaftNode};
use crate::rpc::transport::{NoPeers, RaftTransport};

/// Time allowed for queued commands at shutdown.
const DRAIN_WITHIN: Duration = Duration::from_secs(5);
/// Time allowed for an in-progress snapshot at shutdown before it is abandoned.
const THREADS_END_WITHIN: Duration = Duration::from_secs(2);
/// Timeout for the last snapshot chunk, which includes loading the catalog. Connection keepalives
/// detect a dead receiver sooner.
const INSTALLED_MS: u64 = 120_000;

/// Raft settings, with production defaults.
#[derive(Clone, Debug)]
pub struct RaftOptions {
    /// Whether the state was closed cleanly (see [`startup::recover`]).
    pub state_is_trusted: bool,
    /// Whether to abstain from elections until the disk is verified
    /// ([`super::election::vote_guard`]).
    pub abstains: bool,
    /// The Raft thread count. At least 2, since one may be busy applying entries.
    pub threads: usize,
    /// Log size limits.
    pub log: LogOptions,
    /// Entries between snapshots.
    pub snapshot_after_entries: u64,
    /// Entries retained before the newest snapshot for lagging followers.
    pub keep_entries: u64,
    /// How long an entry may take before its outcome counts as unknown.
    pub commit_timeout: Duration,
    /// How long to wait for a leader before reporting an error.
    pub lead_within: Duration,
}

impl Default for RaftOptions {
    fn default() -> Self {
        Self {
            state_is_trusted: false,
            abstains: false,
            threads: 2,
            log: LogOptions::default(),
            snapshot_after_entries: 10_000,
            keep_entries: 2_000,
            commit_timeout: Duration::from_secs(30),
            lead_within: Duration::from_secs(10),
        }
    }
}

/// A running Raft instance. Stop it with [`RaftRuntime::shutdown`]; dropping it acts like a crash.
pub struct RaftRuntime {
    id: u64,
    raft: Raft,
    meta: RaftMetaLog,
    log: LogStore,
    machine: StateMachine,
    recovery: Recovery,
    port: RaftPort,
    lead: LeaderTracker,
    restraint: VoteGuard,
    initial_hard_state: HardState,
    proposer: Option<JoinHandle<()>>,
    watchers: [JoinHandle<()>; 2],
    runtime: Option<Runtime>,
}

impl RaftRuntime {
    /// Starts a node without peers, creating its cluster if needed, and waits until it is the
    /// leader and has applied its log.
    ///
    /// # Errors
    /// See [`Self::open`] and [`Self::ready`].
    #[boxed]
    pub async fn start(
        dir: &Path,
        node_id: u64,
        node: RaftNode,
        state: Arc<dyn ReplicatedState>,
        options: RaftOptions,
    ) -> Result<Self, Error> {
        let lead_within = options.lead_within;
        let me = Self::open(dir, node_id, state, options, Arc::new(NoPeers)).await?;
        if !me.is_member().await? {
            me.found(node).await?;
        }
        me.ready(lead_within).await?;
        Ok(me)
    }

    /// Opens `dir/log` and `dir/snapshots`, recovers `state` and starts Raft.
    ///
    /// # Errors
    /// See [`startup::recover`] and [`LogStore::open`].
    #[boxed]
    pub async fn open(
        dir: &Path,
        node_id: u64,
        state: Arc<dyn ReplicatedState>,
        options: RaftOptions,
        transport: Arc<dyn RaftTransport>,
    ) -> Result<Self, Error> {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(options.threads.max(2))
            .max_blocking_threads(8)
            .thread_name("raft")
            .enable_all()
            .build()
            .map_err(|e| {
                Error::new(ErrorCode::ResourceExhausted, format!("cannot start Raft threads: {e}"))
            })?;
        let handle = runtime.handle().clone();
        let dir = dir.to_owned();
        let inside = handle.clone();
        let begun = runtime.spawn(async move {
            Self::begin(&dir, node_id, state, &options, inside, transport).await
        });
        let begun = match begun.await {
            Ok(begun) => begun,
            Err(e) => Err(Error::new(ErrorCode::Internal, format!("starting Raft failed: {e}"))),
        };
        match begun {
            Ok(mut me) => {
                me.runtime = Some(runtime);
                Ok(me)
            }
            Err(e) => {
                runtime.shutdown_background();
                Err(e)
            }
        }
    }

    /// Runs on Raft's own runtime, so that every task that openraft spawns lives there.
    async fn begin(
        dir: &Path,
        node_id: u64,
        state: Arc<dyn ReplicatedState>,
        options: &RaftOptions,
        handle: tokio::runtime::Handle,
        transport: Arc<dyn RaftTransport>,
    ) -> Result<Self, Error> {
        let log_dir = dir.join("log");
        let snapshot_dir = dir.join("snapshots");
        let log_options = options.log;
        let trusted = options.state_is_trusted;
        let ready_state = Arc::clone(&state);
        let opened = tokio::task::spawn_blocking(move || {
            // Open the log first to take the lock before temporary snapshots are removed.
            let log = LogStore::open(&log_dir, node_id, log_options)
                .map_err(|e| open_error("log", &log_dir, &e))?;
            let snapshots = SnapshotDir::open(&snapshot_dir)
                .map_err(|e| open_error("snapshots", &snapshot_dir, &e))?;
            let log = log.purging_below(snapshots.durable());
            let hard_state = log.hard_state();
            let recovery = startup::recover(ready_state.as_ref(), trusted, &snapshots, &log)?;
            Ok::<_, Error>((snapshots, log, recovery, hard_state))
        })
        .await;
        let (snapshots, log, recovery, hard_state) = opened.map_err(|e| {
            Error::new(ErrorCode::Internal, format!("recovering the catalog failed: {e}"))
        })??;
        tracing::info!(?recovery, "the catalog's state is ready for Raft");

        let snapshots = Arc::new(snapshots);
        let machine = StateMachine::new(state, Arc::clone(&snapshots));
        let config = Arc::new(raft_config(options)?);
        let heard = ElectionSignals::default();
        let network = Network(transport, heard.clone());
        let raft = Raft::new(node_id, config, network, log.clone(), machine.clone())
            .await
            .map_err(|e| stopped_error(&e))?;
        machine.started();
        let lead = LeaderTracker::new(raft.clone());
        let restraint = VoteGuard::new(options.abstains);
        let (meta, proposer) =
            RaftMetaLog::start(raft.clone(), lead.clone(), &handle, options.commit_timeout);
        let watchers = [
            handle.spawn(snapshot_by_bytes(raft.clone(), log.growth())),
            handle.spawn(leadership::supervise(
                raft.clone(),
                lead.clone(),
                heard.clone(),
                restraint.clone(),
                Arc::clone(&meta.handed_over),
            )),
        ];
        let port = RaftPort::new(raft.clone(), heard, restraint.clone(), snapshots);
        Ok(Self {
            id: node_id,
            raft,
            meta,
            log,
            machine,
            recovery,
            port,
            lead,
            restraint,
            initial_hard_state: hard_state,
            proposer: Some(proposer),
            watchers,
            runtime: None,
        })
    }

    /// Returns whether this node has a membership. Contact with a leader is not enough; it must
    /// have received the log or a snapshot.
    ///
    /// # Errors
    /// Fails if Raft has stopped.
    #[boxed]
    pub async fn is_member(&self) -> Result<bool, Error> {
        let has_members = self.raft.with_raft_state(|state| {
            state.membership_state.effective().membership().nodes().next().is_some()
        });
        has_members.await.map_err(|e| stopped_error(&e))
    }

    /// Creates a single-node cluster.
    ///
    /// # Errors
    /// Fails if the node already belongs to a cluster.
    #[boxed]
    pub async fn found(&self, node: RaftNode) -> Result<(), Error> {
        let members = std::collections::BTreeMap::from([(self.id, node)]);
        let founded = self.raft.initialize(members).await;
        founded
            .map_err(|e| Error::new(ErrorCode::Internal, format!("cannot create the cluster: {e}")))
    }

    /// Waits until there is a leader and the local log is applied.
    ///
    /// # Errors
    /// Returns `Unavailable` on timeout.
    #[boxed]
    pub async fn ready(&self, within: Duration) -> Result<(), Error> {
        wait_until_ready(&self.raft, self.id, within, &self.restraint)
            .await?
            .then_some(())
            .ok_or_else(|| self.meta.no_leader_error())
    }

    /// Returns the handler for incoming RPCs.
    pub fn port(&self) -> RaftPort {
        self.port.clone()
    }

    /// Returns the guard that controls voting.
    pub fn vote_guard(&self) -> VoteGuard {
        self.restraint.clone()
    }

    /// Returns the vote and log position found on disk at startup.
    pub fn initial_hard_state(&self) -> HardState {
        self.initial_hard_state
    }

    /// Returns a reader for the current vote and log position.
    pub fn hard_state_reader(&self) -> HardStateReader {
        HardStateReader(self.log.clone())
    }

    /// Returns the local log store.
    pub fn log_store(&self) -> LogStore {
        self.log.clone()
    }

    /// Returns the membership handle.
    pub fn members(&self) -> Members {
        Members::new(self.raft.clone(), self.lead.clone())
    }

    /// Returns the catalog command log.
    pub fn meta_log(&self) -> RaftMetaLog {
        self.meta.clone()
    }

    /// Returns how the state was recovered at startup.
    pub fn recovery(&self) -> Recovery {
        self.recovery
    }

    /// Returns a status handle.
    pub fn status(&self) -> RaftStatus {
        RaftStatus::new(self.raft.clone(), self.lead.clone())
    }

    /// Resolves when Raft stops after a storage failure or a panic. The process must then exit.
    #[boxed]
    pub async fn failed(&self) -> Error {
        let mut metrics = self.raft.metrics();
        let task_ended = async {
            while !self.watchers.iter().chain(&self.proposer).any(JoinHandle::is_finished) {
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
        };
        let why = tokio::select! {
            biased;
            ended = metrics.wait_until(|m| m.running_state.is_err()) => match ended {
                Ok(m) => m.running_state.as_ref().err().map(ToString::to_string).unwrap_or_default(),
                Err(_) => "its core task exited".to_owned(),
            },
            () = task_ended => "one of its tasks exited".to_owned(),
        };
        Error::new(
            ErrorCode::Unavailable,
            format!(
                "Raft stopped: {why}. Check the disk of the data directory, then restart the node"
            ),
        )
    }

    /// Drains queued commands, stops Raft, syncs the log and stops the threads. The state can then
    /// be closed and marked clean.
    ///
    /// # Errors
    /// Fails if Raft or the log did not stop cleanly, in which case the state must not be marked
    /// clean.
    #[boxed]
    pub async fn shutdown(mut self) -> Result<(), Error> {
        self.meta.close();
        let drained = match self.proposer.take() {
            None => Ok(()),
            Some(mut proposer) => match tokio::time::timeout(DRAIN_WITHIN, &mut proposer).await {
                Ok(ended) => ended,
                Err(_) => {
                    // The disk is stalled. Waiting callers get an unknown outcome.
                    proposer.abort();
                    Ok(())
                }
            },
        };
        self.watchers.iter().for_each(JoinHandle::abort);
        let raft = self.raft.shutdown().await;
        let log = self.log.clone();
        let machine = self.machine.clone();
        let runtime = self.runtime.take();
        let synced = tokio::task::spawn_blocking(move || {
            machine.close();
            let synced = log.sync();
            drop(log);
            if let Some(runtime) = runtime {
                runtime.shutdown_timeout(THREADS_END_WITHIN);
            }
            synced
        })
        .await;
        drained.map_err(|e| {
            Error::new(ErrorCode::Internal, format!("the proposer failed during shutdown: {e}"))
        })?;
        raft.map_err(|e| {
            Error::new(ErrorCode::Internal, format!("Raft failed during shutdown: {e}"))
        })?;
        match synced {
            Ok(Ok(())) => Ok(()),
            Ok(Err(e)) => Err(Error::new(
                ErrorCode::Unavailable,
                format!("the Raft log cannot be synced: {e}"),
            )),
            Err(e) => Err(Error::new(ErrorCode::Internal, format!("stopping Raft failed: {e}"))),
        }
    }
}

impl Drop for RaftRuntime {
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

fn raft_config(options: &RaftOptions) -> Result<openraft::Config, Error> {
    let config = openraft::Config {
        cluster_name: "lakewright".to_owned(),
        heartbeat_interval: leadership::HEARTBEAT.as_millis() as u64,
        // The maximum is also the leader's lease, which precedes the timeout.
        election_timeout_min: 1_000,
        election_timeout_max: 2_000,
        // A node that abstains must not campaign, so only `leadership` enables elections.
        enable_elect: false,
        enable_leader_restore: Some(false),
        enable_pre_vote: Some(true),
        // A follower's log shrinks when it resyncs or its disk is rolled back.
        allow_log_reversion: Some(true),
        backoff: Some("200ms ...500ms".to_owned()),
        install_snapshot_timeout: INSTALLED_MS,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(options.snapshot_after_entries),
        max_in_snapshot_log_to_keep: options.keep_entries,
        purge_batch_size: 256.min(options.snapshot_after_entries),
        ..openraft::Config::default()
    };
    config
        .validate()
        .map_err(|e| Error::new(ErrorCode::Internal, format!("invalid Raft settings: {e}")))
}

/// Waits for a leader and an applied log, returning `false` on timeout. A sole voter elects itself
/// immediately.
async fn wait_until_ready(
    raft: &Raft,
    node_id: u64,
    within: Duration,
    restraint: &VoteGuard,
) -> Result<bool, Error> {
    let sole_voter = {
        let metrics = raft.metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.membership().voter_ids().eq([node_id])
            && metrics.state != ServerState::Leader
    };
    if sole_voter && !restraint.holds() {
        raft.trigger().elect(false).await.map_err(|e| stopped_error(&e))?;
    }
    let led = raft
        .wait(Some(within))
        .metrics(
            |m| m.current_leader.is_some() && m.last_applied.map(|id| id.index) >= m.last_log_index,
            "a leader, and the log applied",
        )
        .await;
    match led {
        Ok(_) => Ok(true),
        Err(WaitError::Timeout(..)) => Ok(false),
        Err(e) => Err(stopped_error(&e)),
    }
}

async fn snapshot_by_bytes(raft: Raft, growth: Arc<LogGrowth>) {
    loop {
        growth.due().await;
        if let Err(e) = raft.trigger().snapshot().await {
            tracing::warn!(error = %e, "cannot request a snapshot because Raft has stopped");
            return;
        }
    }
}

fn stopped_error(e: &dyn std::fmt::Display) -> Error {
    Error::new(ErrorCode::Unavailable, format!("Raft cannot run: {e}"))
}

fn open_error(what: &str, dir: &Path, e: &io::Error) -> Error {
    let code = if e.kind() == io::ErrorKind::InvalidData {
        ErrorCode::DataLoss
    } else {
        ErrorCode::Unavailable
    };
    Error::new(code, format!("the Raft {what} in {} cannot be opened: {e}", dir.display()))
}

#[cfg(test)]
mod tests;
