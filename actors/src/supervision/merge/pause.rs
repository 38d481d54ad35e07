//! Makes a merge wait while another job rewrites its bucket. The epoch alone ensures correctness;
//! waiting only lets that job finish.

use std::time::Duration;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Buckets;
use lakewright_proto::TableId;
use tokio::time::Instant;

use crate::error::WorkError;
use crate::services::Services;

/// A pause lapses unless it is renewed within this time.
pub const PAUSE_TIMEOUT: Duration = Duration::from_secs(15);

/// Waits until the bucket's pause ends or lapses, or the node stops.
pub(super) async fn wait(
    services: &Services,
    table: TableId,
    bucket: u32,
) -> Result<(), WorkError> {
    let mut changed = services.catalog.store().subscribe();
    let mut seen = None;
    let mut deadline = Instant::now();
    loop {
        let state = services.catalog.view().get::<Buckets>(&(table, bucket))?;
        let pause = state.and_then(|state| state.pause.filter(|pause| pause.epoch == state.epoch));
        if pause.is_none() {
            return Ok(());
        }
        if pause != seen {
            seen = pause;
            deadline = Instant::now() + PAUSE_TIMEOUT;
        }
        tokio::select! {
            () = services.stop_merging.cancelled() => return Ok(()),
            () = tokio::time::sleep_until(deadline) => return Ok(()),
            Ok(()) = changed.changed() => {}
        }
    }
}
