//! The read barrier, which every listener passes before it authenticates a call. Afterwards this
//! node's catalog has every write and revocation that any node acknowledged before the call.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::Arc;
use std::time::Duration;

use lakewright_flight::ReadBarrier;
use lakewright_proto::{async_impl, Error};
use lakewright_raft::{MetaLog as _, RaftMetaLog};
use tokio::time::{sleep, timeout};

use super::log::{ClusterLog, ELECTED_WITHIN};

/// How long a read that may be stale waits for the entries that the leader has named.
const APPLY_WITHIN: Duration = Duration::from_secs(10);
/// Interval between the attempts of a node that has fallen behind.
const RETRY_INTERVAL: Duration = Duration::from_millis(100);

/// This node's read barrier. Clones share state.
#[derive(Clone)]
pub struct Barrier {
    log: ClusterLog,
    here: RaftMetaLog,
    /// Whether waiting has failed although there is a leader. One task then waits instead of each call.
    is_behind: Arc<AtomicBool>,
}

impl Barrier {
    pub(super) fn new(log: ClusterLog, here: RaftMetaLog) -> Self {
        Self { log, here, is_behind: Arc::default() }
    }

    /// Waits for an election in progress, but not for a quorum that is lost.
    async fn wait(&self) -> bool {
        let patience = ELECTED_WITHIN.saturating_sub(self.here.without_leader());
        match timeout(patience, self.log.read_position()).await {
            Ok(Ok(index)) => self.here.applied(index, APPLY_WITHIN).await,
            _ => false,
        }
    }

    async fn recover(self) {
        while self.here.leader_id().is_some() && !self.wait().await {
            sleep(RETRY_INTERVAL).await;
        }
        self.is_behind.store(false, Ordering::Relaxed);
    }
}

#[async_impl]
impl ReadBarrier for Barrier {
    async fn catch_up(&self) -> Result<(), Error> {
        if self.log.is_alone() {
            return Ok(());
        }
        self.log.read_index().await
    }

    async fn try_catch_up(&self) -> bool {
        if self.log.is_alone() {
            return true;
        }
        if self.is_behind.load(Ordering::Relaxed) {
            return false;
        }
        let is_current = self.wait().await;
        let has_leader = self.here.leader_id().is_some();
        if !is_current && has_leader && !self.is_behind.swap(true, Ordering::Relaxed) {
            tracing::warn!("this node cannot catch up with the leader; queries may be stale");
            tokio::spawn(self.clone().recover());
        }
        is_current
    }
}
