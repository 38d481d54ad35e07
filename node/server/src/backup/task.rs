//! Runs the disk and CPU work of a backup on the blocking pool.

use lakewright_proto::{Error, ErrorCode};

pub(super) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Error> + Send + 'static,
) -> Result<T, Error> {
    tokio::task::spawn_blocking(work)
        .await
        .map_err(|e| Error::new(ErrorCode::Internal, format!("backup task failed: {e}")))?
}
