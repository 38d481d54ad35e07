//! The read barrier, which every listener passes before it authenticates a call. Afterwards this
//! node's catalog has every write and revocation that any node acknowledged before the call.

use std::sync::Arc;
use std::time::Duration;

use lakewright_flight::ReadBarrier;
use lakewright_proto::{Advise as _, Error, ErrorCode, Step, async_impl};
use lakewright_raft::{MetaLog as _, RaftMetaLog};
use tokio::time::timeout;

use super::health::Health;
use super::log::ClusterLog;

/// How long a node that has long been without contact tries to reach a leader for each read.
const ISOLATED_PATIENCE: Duration = Duration::from_secs(2);

/// This node's read barrier.
#[derive(Clone)]
pub struct Barrier {
    log: ClusterLog,
    here: RaftMetaLog,
    health: Arc<Health>,
}

impl Barrier {
    pub(super) fn new(log: ClusterLog, here: RaftMetaLog, health: Arc<Health>) -> Self {
        Self { log, here, health }
    }

    /// Waits for an election in progress, but not for a leader that is known to be out of reach.
    async fn read_position(&self) -> Result<u64, Error> {
        if !self.health.is_isolated() {
            return self.log.read_position().await;
        }
        let position = timeout(ISOLATED_PATIENCE, self.log.read_position()).await;
        position.unwrap_or_else(|_| Err(self.here.no_leader_error()))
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

    async fn admit_read(&self) -> Result<bool, Error> {
        if self.log.is_alone() {
            return Ok(true);
        } else if self.health.serves_without_leader() && self.health.is_isolated() {
            return Ok(false);
        }
        let caught_up = match self.read_position().await {
            Ok(position) => self.log.wait_until_applied(position).await,
            Err(e) => Err(e),
        };
        match caught_up {
            Ok(()) => Ok(true),
            Err(_) if self.health.serves_without_leader() => Ok(false),
            Err(cause) => {
                let message = "this node cannot confirm that its data and access rules are \
 current; use another node"
                    .advise(", or run `{}` on its machine", [Step::ServeWithoutLeader])
                    .within(|text| format!("{text} ({})", cause.message));
                let mut error = Error::new(ErrorCode::Unavailable, message);
                error.advice.extend(cause.advice);
                Err(error)
            }
        }
    }
}
