//! Writes, reads, lists and prunes backups in the object store.

use std::io::{Read as _, Seek as _, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use bytes::Bytes;
use futures::TryStreamExt as _;
use lakewright_catalog::{CatalogStore, read_head, written_at};
use lakewright_proto::{Error, ErrorCode, FileId, boxed};
use lakewright_raft::rescue::copy::{Position, read_copy};
use lakewright_storage::object::Store;
use lakewright_storage::paths::{BACKUP_ROOT, Key};
use sha2::{Digest as _, Sha256};

use super::record::{Backup, Part};
use super::task::blocking;

/// Part size. One part is held in memory at a time.
const PART_BYTES: u64 = 8 << 20;
/// Added to the number of a part to name its second copy.
const SPARE: u32 = 50_000;
/// Age in microseconds at which parts without a backup record are considered abandoned.
const ABANDONED: i64 = 24 * 3_600 * 1_000_000;

fn damaged(what: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::DataLoss, what.to_string())
}

fn disk(what: &str, e: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::Unavailable, format!("{what}: {e}"))
}

/// Reads the header of a catalog snapshot and rewinds the file.
#[boxed]
pub async fn describe(
    copy: std::fs::File,
    at: Position,
    now_us: i64,
) -> Result<(std::fs::File, Backup), Error> {
    blocking(move || {
        let read = copy.try_clone().and_then(read_copy);
        let head = read_head(&mut read.map_err(|e| disk("cannot read the catalog snapshot", e))?)
            .map_err(Error::from)?;
        let mut copy = copy;
        copy.rewind().map_err(|e| disk("cannot read the catalog snapshot", e))?;
        Ok((copy, Backup::new(&head, at, now_us)))
    })
    .await
}

/// Uploads a catalog snapshot. Every part is verified before the record commits the backup.
#[boxed]
pub async fn write(
    store: &Store,
    mut copy: std::fs::File,
    mut backup: Backup,
) -> Result<Backup, Error> {
    let mut whole = Sha256::new();
    loop {
        let (file, bytes) = blocking(move || {
            let mut bytes = Vec::new();
            (&mut copy)
                .take(PART_BYTES)
                .read_to_end(&mut bytes)
                .map_err(|e| disk("cannot read the catalog snapshot", e))?;
            Ok((copy, Bytes::from(bytes)))
        })
        .await?;
        copy = file;
        if bytes.is_empty() {
            break;
        }
        whole.update(&bytes);
        let part = Part { size: bytes.len() as u64, sha256: hex::encode(Sha256::digest(&bytes)) };
        let number = u32::try_from(backup.parts.len())
            .map_err(|_| damaged("the catalog has too many parts"))?;
        for number in copies(&backup, number) {
            let key = Key::Backup { backup: backup.id, part: Some(number) }.to_string();
            // An earlier attempt may have written the part. Reading it back verifies it either way.
            store.put_if_absent(&key, bytes.clone()).await.map_err(Error::from)?;
            read_part(store, backup.id, number, &part).await?;
        }
        backup.size += part.size;
        backup.parts.push(part);
    }
    backup.sha256 = hex::encode(whole.finalize());
    let key = Key::Backup { backup: backup.id, part: None }.to_string();
    let record = serde_json::to_vec_pretty(&backup)
        .map_err(|e| damaged(format!("cannot encode the backup record: {e}")))?;
    store.put_if_absent(&key, record.into()).await.map_err(Error::from)?;
    let stored = Backup::decode(&key, &store.get(&key).await.map_err(Error::from)?)?;
    if stored != backup {
        return Err(damaged(format!("{key} failed verification after upload")));
    }
    Ok(backup)
}

/// Returns the numbers under which a part is stored.
fn copies(backup: &Backup, number: u32) -> Vec<u32> {
    [number].into_iter().chain(backup.has_spares.then_some(number + SPARE)).collect()
}

pub(crate) async fn read_part(
    store: &Store,
    backup: FileId,
    number: u32,
    part: &Part,
) -> Result<Bytes, Error> {
    let key = Key::Backup { backup, part: Some(number) }.to_string();
    let bytes = store.get(&key).await.map_err(Error::from)?;
    if bytes.len() as u64 != part.size || hex::encode(Sha256::digest(&bytes)) != part.sha256 {
        return Err(damaged(format!("{key} has the wrong size or checksum")));
    }
    Ok(bytes)
}

/// Downloads a backup to a new file and verifies all checksums. Returns any damage that a part's
/// other copy made harmless.
#[boxed]
pub async fn fetch(store: &Store, backup: &Backup, to: &Path) -> Result<Option<Error>, Error> {
    let shown = to.display().to_string();
    let mut file =
        std::fs::File::create(to).map_err(|e| disk(&format!("cannot create {shown}"), e))?;
    let mut whole = Sha256::new();
    let mut damage = None;
    for (number, part) in (0u32..).zip(&backup.parts) {
        let mut bytes = read_part(store, backup.id, number, part).await;
        if backup.has_spares {
            let spare = read_part(store, backup.id, number + SPARE, part).await;
            damage = damage.or(bytes.clone().and(spare.clone()).err());
            bytes = bytes.or(spare);
        }
        let bytes = bytes?;
        whole.update(&bytes);
        file.write_all(&bytes).map_err(|e| disk(&format!("cannot write {shown}"), e))?;
    }
    if hex::encode(whole.finalize()) != backup.sha256 {
        return Err(damaged(format!("checksum mismatch in backup {}", backup.id)));
    }
    file.sync_all().map_err(|e| disk(&format!("cannot write {shown}"), e))?;
    Ok(damage)
}

/// Downloads the parts of a backup whose record is lost. The caller must verify the result.
#[boxed]
pub async fn fetch_parts(store: &Store, backup: FileId, to: &Path) -> Result<(), Error> {
    let failed = |e: std::io::Error| disk(&format!("cannot write {}", to.display()), e);
    let mut file = std::fs::File::create(to).map_err(failed)?;
    for number in 0..SPARE {
        match store.get(&Key::Backup { backup, part: Some(number) }.to_string()).await {
            Err(e) if e.is_lost() => break,
            bytes => file.write_all(&bytes?).map_err(failed)?,
        }
    }
    Ok(())
}

/// Loads a downloaded backup into a new catalog in `directory`.
#[boxed]
pub async fn load(
    copy: PathBuf,
    directory: PathBuf,
    cache_bytes: u64,
) -> Result<Arc<CatalogStore>, Error> {
    blocking(move || {
        let (state, _) = CatalogStore::open(&directory, cache_bytes)?;
        let body = std::fs::File::open(copy).and_then(read_copy);
        state.import(&mut body.map_err(|e| disk("cannot read the backup", e))?)?;
        Ok(Arc::new(state))
    })
    .await
}

/// The contents of the backup prefix.
#[derive(Clone, Debug, Default)]
pub struct Listing {
    /// Complete backups, newest first.
    pub backups: Vec<Backup>,
    /// Records that cannot be read, and why.
    pub unreadable: Vec<(FileId, Error)>,
    /// Backups that have parts but no record.
    pub unfinished: Vec<FileId>,
}

/// Lists the backups.
#[boxed]
pub async fn list(store: &Store) -> Result<Listing, Error> {
    let mut objects = store.list(BACKUP_ROOT);
    let mut records = std::collections::BTreeSet::new();
    let mut parts = std::collections::BTreeSet::new();
    while let Some(object) = objects.try_next().await.map_err(Error::from)? {
        match object.location.as_ref().parse::<Key>() {
            Ok(Key::Backup { backup, part: None }) => drop(records.insert(backup)),
            Ok(Key::Backup { backup, .. }) => drop(parts.insert(backup)),
            _ => {}
        }
    }
    let mut listing =
        Listing { unfinished: parts.difference(&records).copied().collect(), ..Listing::default() };
    for id in records {
        let key = Key::Backup { backup: id, part: None }.to_string();
        match store.get(&key).await {
            Ok(bytes) => match Backup::decode(&key, &bytes) {
                Ok(backup) => listing.backups.push(backup),
                Err(e) => listing.unreadable.push((id, e)),
            },
            // Deleted concurrently.
            Err(e) if e.code() == ErrorCode::NotFound => {}
            Err(e) if e.is_lost() => listing.unreadable.push((id, e.into())),
            Err(e) => return Err(e.into()),
        }
    }
    listing.backups.sort_by_key(|b| std::cmp::Reverse(b.order()));
    Ok(listing)
}

/// Deletes abandoned parts and all but the newest `keep` backups. Returns the deleted backups.
pub async fn prune(store: &Store, keep: usize, now_us: i64) -> Result<Vec<FileId>, Error> {
    let listing = list(store).await?;
    let old = listing.backups.iter().skip(keep.max(1));
    let mut deleted = Vec::new();
    for backup in old {
        delete(store, backup.id).await?;
        deleted.push(backup.id);
    }
    if let Some(oldest) = listing.backups.iter().take(keep.max(1)).next_back() {
        super::segment::prune(store, oldest).await?;
    }
    for id in listing.unfinished {
        let key = Key::Backup { backup: id, part: None };
        let abandoned = written_at(&format!("{id}.part")).is_some_and(|at| at + ABANDONED < now_us);
        if abandoned
            && store.head(&key.to_string()).await.is_err_and(|e| e.code() == ErrorCode::NotFound)
        {
            delete_parts(store, id).await?;
        }
    }
    Ok(deleted)
}

/// Deletes a backup.
#[boxed]
pub async fn delete(store: &Store, id: FileId) -> Result<(), Error> {
    // Delete the record first so that an incomplete backup is never listed.
    store.delete(&Key::Backup { backup: id, part: None }.to_string()).await.map_err(Error::from)?;
    delete_parts(store, id).await?;
    Ok(())
}

async fn delete_parts(store: &Store, backup: FileId) -> Result<(), Error> {
    let objects: Vec<_> =
        store.list(&format!("{BACKUP_ROOT}/{backup}")).try_collect().await.map_err(Error::from)?;
    for object in objects {
        store.delete(object.location.as_ref()).await.map_err(Error::from)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    //! Tests of backup verification and retention.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_proto::ClusterId;
    use uuid::{NoContext, Timestamp, Uuid};

    use super::*;
    use crate::backup::record::FORMAT;

    const DAY: i64 = 24 * 3_600 * 1_000_000;
    const NOW: i64 = 1_800_000_000_000_000;

    fn store() -> (tempfile::TempDir, Store) {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::local(dir.path()).unwrap();
        (dir, store)
    }

    fn id_at(micros: i64) -> FileId {
        FileId(Uuid::new_v7(Timestamp::from_unix(NoContext, micros as u64 / 1_000_000, 0)))
    }

    fn backup(incarnation: u32, version: u64) -> Backup {
        Backup {
            format: FORMAT,
            id: FileId::generate(),
            cluster_id: ClusterId(Uuid::from_u128(1)),
            incarnation,
            version,
            log_term: 1,
            log_index: version,
            catalog_time: 5,
            created_at: 10,
            size: 0,
            sha256: String::new(),
            parts: Vec::new(),
            has_spares: false,
            lakewright: "0".into(),
            key_fingerprint: "f".into(),
        }
    }

    fn bytes(n: usize) -> (std::fs::File, Vec<u8>) {
        let content: Vec<u8> = (0..n).map(|i| (i * 7 + i / 251) as u8).collect();
        let mut file = tempfile::tempfile().unwrap();
        file.write_all(&content).unwrap();
        file.rewind().unwrap();
        (file, content)
    }

    #[tokio::test]
    async fn multipart_backup_round_trips_and_detects_corruption() {
        let (_lake, store) = store();
        let dir = tempfile::tempdir().unwrap();
        let (file, content) = bytes(2 * PART_BYTES as usize + 5);
        let written = write(&store, file, backup(1, 7)).await.unwrap();
        assert_eq!((written.size, written.parts.len()), (content.len() as u64, 3));
        let listed = list(&store).await.unwrap();
        assert_eq!(listed.backups, std::slice::from_ref(&written));
        let to = dir.path().join("copy");
        fetch(&store, &written, &to).await.unwrap();
        assert!(std::fs::read(&to).unwrap() == content);

        let part = Key::Backup { backup: written.id, part: Some(1) }.to_string();
        let mut rotten = store.get(&part).await.unwrap().to_vec();
        rotten[9] ^= 1;
        store.put(&part, rotten.into()).await.unwrap();
        assert_eq!(fetch(&store, &written, &to).await.unwrap_err().code, ErrorCode::DataLoss);
        store.delete(&part).await.unwrap();
        assert_eq!(fetch(&store, &written, &to).await.unwrap_err().code, ErrorCode::NotFound);
    }

    #[tokio::test]
    async fn pruning_deletes_old_backups_and_abandoned_parts() {
        let (_lake, store) = store();
        // The last backup comes from a node that missed the restore.
        for (incarnation, version) in [(1, 10), (2, 5), (2, 8), (1, 99)] {
            write(&store, bytes(10).0, backup(incarnation, version)).await.unwrap();
        }
        let orders =
            |l: &Listing| l.backups.iter().map(|b| (b.incarnation, b.version)).collect::<Vec<_>>();
        assert_eq!(orders(&list(&store).await.unwrap()), [(2, 8), (2, 5), (1, 99), (1, 10)]);
        let dead = id_at(NOW - 2 * DAY);
        let at_work = id_at(NOW - DAY / 2);
        for id in [dead, at_work] {
            store
                .put(
                    &Key::Backup { backup: id, part: Some(0) }.to_string(),
                    Bytes::from_static(b"half"),
                )
                .await
                .unwrap();
        }
        let unreadable = id_at(NOW);
        store
            .put(
                &Key::Backup { backup: unreadable, part: None }.to_string(),
                Bytes::from_static(b"{"),
            )
            .await
            .unwrap();

        assert_eq!(prune(&store, 2, NOW).await.unwrap().len(), 2);
        let left = list(&store).await.unwrap();
        assert_eq!(orders(&left), [(2, 8), (2, 5)]);
        assert_eq!(left.unreadable.iter().map(|(id, _)| *id).collect::<Vec<_>>(), [unreadable]);
        assert_eq!(left.unfinished, [at_work]);
        let objects: Vec<_> = store.list(BACKUP_ROOT).try_collect().await.unwrap();
        assert_eq!(
            objects.len(),
            2 * 2 + 2,
            "two single-part backups, one incomplete and one unreadable"
        );
    }
}
