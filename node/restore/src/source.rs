//! Selects the backup to restore, and makes a verified local copy of it.

use std::collections::BTreeSet;
use std::fs::File;
use std::path::Path;

use lakewright_proto::{Error, ErrorCode, FileId};
use lakewright_raft::rescue::copy::verify_copy;
use lakewright_server::backup::{Backup, archive, segment};
use lakewright_server::platform::startup_error;
use lakewright_storage::object::{ClusterMarker, Store};
use lakewright_storage::paths::Key;

pub(super) async fn from_file(file: &Path, copy: &Path) -> Result<Backup, Error> {
    std::fs::copy(file, copy)
        .map_err(|e| startup_error(&format!("reading the backup {}", file.display()), e))?;
    describe(copy, &file.display().to_string()).await
}

/// Verifies a copy that has no backup record, and derives one.
async fn describe(copy: &Path, name: &str) -> Result<Backup, Error> {
    let damaged = |e| Error::new(ErrorCode::DataLoss, format!("{name} is not a valid backup: {e}"));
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
    let owner = ClusterMarker::read_intact(store).await?.map(|m| m.cluster_id);
    let listing = archive::list(store).await?;
    let mut passed_over: Vec<String> =
        listing.unreadable.iter().map(|(id, e)| format!("{id}: {e}")).collect();
    let mine =
        |b: &Backup| owner.is_none_or(|o| o == b.cluster_id) && wanted.is_none_or(|w| w == b.id);
    // The journal continues only the backups of its own incarnation.
    let needed = segment::list(store).await?.last().map_or(0, |last| last.incarnation);
    let is_enough = |b: &Backup| mine(b) && (wanted.is_some() || b.incarnation >= needed);
    if !listing.backups.iter().any(is_enough) {
        let damaged = listing.unreadable.iter().filter(|(_, e)| e.code == ErrorCode::DataLoss);
        let ids = BTreeSet::from_iter(damaged.map(|(id, _)| *id).chain(listing.unfinished));
        for id in ids.into_iter().rev() {
            archive::fetch_parts(store, id, copy).await?;
            let described =
                describe(copy, &id.to_string()).await.map(|described| Backup { id, ..described });
            if let Some(backup) = described.ok().filter(is_enough) {
                let record = Key::Backup { backup: id, part: None };
                passed_over.push(format!("record {record}, which is lost; its parts were used"));
                return Ok((backup, passed_over));
            }
        }
    }
    for backup in listing.backups.into_iter().filter(mine) {
        let good = archive::fetch(store, &backup, copy).await.and_then(|damage| {
            let verified = verify_copy(copy).map(|_| damage);
            verified.map_err(|e| Error::new(ErrorCode::DataLoss, e.to_string()))
        });
        match good {
            Ok(damage) => {
                passed_over.extend(damage.map(|e| format!("part, whose other copy was used: {e}")));
                return Ok((backup, passed_over));
            }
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
