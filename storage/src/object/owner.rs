//! Checks that a lake still belongs to an incarnation. Concurrent callers share reads of the
//! marker, because a bucket limits the requests for one key.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::sync::Semaphore;

use super::{ClusterMarker, Store};
use crate::error::Result;

/// The reads in progress from which further callers wait, and then share one.
const MAX_READS: usize = 4;
/// The longest such wait, so that reads that hang or fail do not hold up later ones.
const MAX_WAIT: Duration = Duration::from_millis(250);

/// The incarnation on whose behalf a handle deletes objects.
pub(super) struct Owner {
    /// The whole lake.
    lake: Store,
    marker: ClusterMarker,
    reads: Semaphore,
    /// The number of the last read that began.
    begun: AtomicU64,
    /// The highest number of a read that found the marker.
    passed: AtomicU64,
}

impl Owner {
    pub(super) fn new(lake: Store, marker: ClusterMarker) -> Self {
        let (begun, passed) = Default::default();
        Self { lake, marker, reads: Semaphore::new(MAX_READS), begun, passed }
    }

    /// Succeeds only if a read that began after this call has found the marker. An earlier read
    /// would say nothing about the writes that the caller has made since.
    pub(super) async fn check(&self) -> Result<()> {
        let before = self.begun.load(Ordering::SeqCst);
        let _turn = match self.reads.try_acquire() {
            Ok(turn) => Some(turn),
            Err(_) => {
                tokio::time::timeout(MAX_WAIT, self.reads.acquire()).await.ok().and_then(|r| r.ok())
            }
        };
        if self.passed.load(Ordering::SeqCst) > before {
            return Ok(());
        }
        let number = self.begun.fetch_add(1, Ordering::SeqCst) + 1;
        ClusterMarker::check(&self.lake, &self.marker).await?;
        self.passed.fetch_max(number, Ordering::SeqCst);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    //! Tests that sharing saves reads and misses no restore.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::sync::Arc;

    use futures::future::{join, join_all};
    use lakewright_proto::{ClusterId, ErrorCode};
    use object_store::memory::InMemory;
    use object_store::throttle::{ThrottleConfig, ThrottledStore};

    use super::*;

    #[tokio::test]
    async fn callers_share_only_the_reads_that_begin_after_they_arrive() {
        let memory = Arc::new(InMemory::new());
        let direct = Store::over(Arc::clone(&memory) as _, "memory");
        let marker = ClusterMarker::new(ClusterId::generate(), 1);
        ClusterMarker::claim(&direct, &marker).await.unwrap();
        let wait_get_per_call = Duration::from_millis(5);
        let config = ThrottleConfig { wait_get_per_call, ..ThrottleConfig::default() };
        let slow = Store::over(Arc::new(ThrottledStore::new(memory, config)), "memory");
        let owner = Owner::new(slow, marker.clone());

        assert!(join_all((0..200).map(|_| owner.check())).await.iter().all(Result::is_ok));
        assert!(owner.begun.load(Ordering::SeqCst) <= 2 * MAX_READS as u64);

        let restore = async {
            ClusterMarker::raise(&direct, &ClusterMarker::new(marker.cluster_id, 2)).await.unwrap();
            join_all((0..20).map(|_| owner.check())).await
        };
        let (_, later) = join(join_all((0..20).map(|_| owner.check())), restore).await;
        assert!(later.into_iter().all(|outcome| outcome.unwrap_err().code() == ErrorCode::Fenced));
    }
}
