//! Deletes the objects of dropped files that are due.

use futures::stream::{self, StreamExt};
use lakewright_catalog::command::Command;
use lakewright_proto::FileId;

use crate::error::WorkError;
use crate::services::Services;

/// Deletes objects, then their catalog entries, so that a crash causes a retry.
pub(super) async fn delete(
    services: &Services,
    due: Vec<(u64, FileId, String)>,
) -> Result<usize, WorkError> {
    if due.is_empty() {
        return Ok(0);
    }
    services.check_store().await?;
    // A restored catalog must know that the objects were replaced.
    services.catalog.persist().await?;
    let deleted: Vec<Option<(u64, FileId)>> = stream::iter(due)
        .map(|(at, file, path)| async move {
            match services.store.delete(&path).await {
                Ok(()) => Some((at, file)),
                Err(e) => {
                    tracing::warn!(path, error = %e, "failed to delete a dropped file; will retry");
                    None
                }
            }
        })
        .buffer_unordered(8)
        .collect()
        .await;
    let files: Vec<_> = deleted.into_iter().flatten().collect();
    let n = files.len();
    if n > 0 {
        services.catalog.propose("node", Command::ForgetFiles { files }).await?;
    }
    Ok(n)
}
