//! Selects the backup to restore, and makes a verified local copy of it.

use std::fs::File;
use std::path::Path;

use lakewright_proto::{Error, ErrorCode, FileId};
use lakewright_raft::rescue::copy::verify_copy;
use lakewright_server::backup::{archive, Backup};
use lakewright_server::platform::startup_error;
use lakewright_storage::object::{ClusterMarker, Store};

pub(super) async fn from_file(file: &Path, copy: &Path) -> Result<Backup, Error> {
    std::fs::copy(file, copy)
        .map_err(|e| startup_error(&format!("reading the backup {}", file.display()), e))?;
    let damaged = |e| {
        Error::new(ErrorCode::DataLoss, format!("{} is not a valid backup: {e}", file.display()))
    };
    let at = verify_copy(copy).map_err(damaged)?;
    let opened = File::open(copy).map_err(damaged)?;
    let (_, backup) = archive::describe(opened, at, 0).await?;
    Ok(Backup { created_at: backup.catalog_time, ..backup })
}

pub(super) async fn from_store(
    store: &Store,
    copy: &Path,
    wanted: Option<FileId>,
) -> Result<(Backup, Vec<String>), Error> {
    let owner = ClusterMarker::read(store).await.map_err(Error::from)?.map(|m| m.cluster_id);
    let listing = archive::list(store).await?;
    let mut passed_over: Vec<String> =
        listing.unreadable.iter().map(|(id, e)| format!("{id}: {e}")).collect();
    let mine =
        |b: &Backup| owner.is_none_or(|o| o == b.cluster_id) && wanted.is_none_or(|w| w == b.id);
    for backup in listing.backups.into_iter().filter(mine) {
        let fetched = archive::fetch(store, &backup, copy).await;
        let good = fetched.and_then(|()| {
            verify_copy(copy).map_err(|e| Error::new(ErrorCode::DataLoss, e.to_string()))
        });
        match good {
            Ok(_) => return Ok((backup, passed_over)),
            Err(e) if matches!(e.code, ErrorCode::DataLoss | ErrorCode::NotFound) => {
                passed_over.push(format!("{}: {e}", backup.id))
            }
            Err(e) => return Err(e),
        }
    }
    let which = wanted.map_or_else(
        || "no valid catalog backup".to_owned(),
        |id| format!("no valid catalog backup {id}"),
    );
    let why = if passed_over.is_empty() {
        String::new()
    } else {
        format!(" ({})", passed_over.join("; "))
    };
    Err(Error::new(
        ErrorCode::NotFound,
        format!(
            "found {which} in {store}{why}; check that storage.url points to the lost \
             cluster's lake"
        ),
    ))
}
