//! Handles the console's uploads that await their load. Their users still have the files.

use std::sync::Arc;

use lakewright_proto::{ErrorCode, TenantId};
use lakewright_storage::object::Store;
use lakewright_storage::waiting::{self, Part, WaitingUpload};
use lakewright_storage::{Result, paths};

use super::rescan;
use crate::detector::Detector;

/// Deletes the reports of loads, and the uploads with an identifier in a file or in their preview.
/// Returns the number of files that remain.
pub(super) async fn discard(
    store: &Store,
    tenant: TenantId,
    detector: &Arc<Detector>,
) -> Result<u64> {
    let mut kept = 0;
    for upload in waiting::list(store, &paths::waiting_uploads(tenant)).await? {
        if upload.reservation().is_none() || mentions(store, &upload, detector).await? {
            waiting::delete(store, &upload.folder, |_| true).await?;
        } else {
            kept += upload.parts.iter().filter(|(part, _)| matches!(part, Part::File(_))).count();
        }
    }
    Ok(kept as u64)
}

async fn mentions(store: &Store, upload: &WaitingUpload, detector: &Arc<Detector>) -> Result<bool> {
    for (part, size) in &upload.parts {
        match rescan::raw(store, detector, &part.key(&upload.folder), *size).await {
            Ok(false) => {}
            Err(e) if e.code() == ErrorCode::NotFound => {}
            outcome => return outcome,
        }
    }
    Ok(false)
}
