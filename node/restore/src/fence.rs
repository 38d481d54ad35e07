//! Takes the lake from the old nodes, and from other restores.
//!
//! A node reads the marker after it has written something and before it acknowledges it. A listing
//! that follows the marker's change therefore has everything that was or will be acknowledged.

use lakewright_proto::{Error, ErrorCode};
use lakewright_server::backup::{Backup, archive};
use lakewright_storage::object::{ClusterMarker, Store};

/// Returns the last incarnation that has a backup, which is how every restore ends.
pub(super) async fn last_finished(store: &Store) -> Result<u32, Error> {
    Ok(archive::list(store).await?.backups.first().map_or(0, |backup| backup.incarnation))
}

/// Raises the marker and returns the new incarnation. `finished` is the result of
/// [`last_finished`] from before `backup` was selected.
pub(super) async fn take_lake(store: &Store, backup: &Backup, finished: u32) -> Result<u32, Error> {
    let refuse_outdated = || async {
        if last_finished(store).await? <= finished {
            return Ok(());
        }
        let why = "another restore has finished since this one selected its backup; start that \
                   node, or run the restore again";
        Err(Error::new(ErrorCode::Conflict, why))
    };
    refuse_outdated().await?;
    let stored_marker = ClusterMarker::read_intact(store).await?;
    let stored = archive::list(store).await?.backups;
    let is_foreign =
        !stored.is_empty() && stored.iter().all(|of| of.cluster_id != backup.cluster_id);
    if stored_marker.is_none() && is_foreign {
        let why = format!("{store} has only the backups of another cluster; check storage.url");
        return Err(Error::new(ErrorCode::Conflict, why));
    }
    let marked = stored_marker.map_or(0, |marker| marker.incarnation);
    let next = marked.max(u64::from(backup.incarnation.max(finished))) + 1;
    let raised = ClusterMarker::raise(store, &ClusterMarker::new(backup.cluster_id, next)).await?;
    refuse_outdated().await?;
    u32::try_from(raised)
        .map_err(|e| Error::new(ErrorCode::Internal, format!("incarnation {raised}: {e}")))
}
