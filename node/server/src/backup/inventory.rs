//! Finds unreferenced and missing objects by comparing the store with the restored catalog.

use std::collections::{HashMap, HashSet};

use futures::stream::{self, StreamExt as _, TryStreamExt as _};
use lakewright_catalog::keyspace::{
    ArchiveFiles, Connectors, DeletionVectors, EndedFiles, Files, IndexRuns, Manifests, Shards,
};
use lakewright_catalog::reads::manifests;
use lakewright_catalog::records::{FileEntry, RunStatus};
use lakewright_catalog::{archive, written_at, Catalog, CatalogStore, Read as _};
use lakewright_proto::{boxed, ClusterId, Error, ErrorCode, FileId, ShardId, TableId};
use lakewright_storage::object::Store;
use lakewright_storage::parquet::{FileReader, Footer, Owner, Span};
use lakewright_storage::paths::{Key, SilverPart, TABLE_ROOTS};

/// Number of footers read concurrently.
const READ_CONCURRENCY: usize = 16;
/// A commit accepts files up to 12 hours old. The extra hour allows for clock skew.
const OLDEST_COMMITTED: i64 = 13 * 3_600 * 1_000_000;

/// A stored file that the backup does not reference.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnreferencedFile {
    /// Its key.
    pub path: String,
    /// The size in bytes.
    pub size: u64,
    /// The row count.
    pub rows: u64,
    /// The upload time in microseconds since the Unix epoch.
    pub written_at: i64,
    /// Its footer.
    pub footer: Footer,
}

/// Returns the shard of a Bronze file.
pub fn shard_of(footer: &Footer) -> Option<ShardId> {
    match (footer.owner, footer.span) {
        (Owner::Shard(shard), Span::Offsets { .. }) => Some(shard),
        _ => None,
    }
}

/// An object that the catalog references but the store lacks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Missing {
    /// The table that references it.
    pub table: TableId,
    /// Its key.
    pub path: String,
    /// Its catalog entry, if it is a data file.
    pub entry: Option<FileEntry>,
}

/// The differences between the store and the catalog.
#[derive(Clone, Debug, Default)]
pub struct Inventory {
    /// Unreferenced Bronze files written after the backup or shortly before it.
    pub bronze: Vec<UnreferencedFile>,
    /// Unreferenced mart files from the same period.
    pub gold: Vec<UnreferencedFile>,
    /// Unreferenced append-only table files from the same period, in directories with missing
    /// files.
    pub appended: Vec<UnreferencedFile>,
    /// Unreadable or foreign files, with the reason.
    pub unreadable: Vec<(String, String)>,
    /// Missing objects.
    pub missing: Vec<Missing>,
}

/// Compares the store with the catalog. `backup_us` is the time of the backup's last command.
#[boxed(?Send)]
pub async fn take(
    catalog: &Catalog,
    store: &Store,
    cluster: ClusterId,
    backup_us: i64,
) -> Result<Inventory, Error> {
    let since = backup_us - OLDEST_COMMITTED;
    let (mut named, known) = names(catalog, store, since).await?;
    let (mut new, mut grown) = (Vec::new(), Vec::new());
    for root in TABLE_ROOTS {
        let mut objects = store.list(root);
        while let Some(object) = objects.try_next().await.map_err(Error::from)? {
            let path = object.location.to_string();
            named.remove(&path);
            let Ok(key) = path.parse::<Key>() else { continue };
            let files = match &key {
                Key::Bronze { .. } | Key::Gold { .. } => &mut new,
                Key::System { .. } | Key::Silver { part: SilverPart::Changes(_), .. } => &mut grown,
                _ => continue,
            };
            let is_new =
                written_at(&path).is_some_and(|at| at >= since) && !known.contains(&key.file());
            if is_new {
                files.push((key, object.size, object.last_modified.timestamp_micros()));
            }
        }
    }
    // Every commit writes these files, so open them only in directories with missing files.
    let holes: HashSet<&str> = named.keys().map(|path| directory(path)).collect();
    grown.retain(|(key, ..)| holes.contains(directory(&key.to_string())));
    new.append(&mut grown);
    let mut out = Inventory { missing: named.into_values().collect(), ..Inventory::default() };
    out.missing.sort_by(|a, b| a.path.cmp(&b.path));
    let opened = stream::iter(new).map(|(key, size, at)| open(store, cluster, key, size, at));
    let mut opened = opened.buffer_unordered(READ_CONCURRENCY);
    while let Some(found) = opened.next().await {
        match found? {
            Ok((Key::Gold { .. }, found)) => out.gold.push(found),
            Ok((Key::Bronze { .. }, found)) => out.bronze.push(found),
            Ok((_, found)) => out.appended.push(found),
            Err(unreadable) => out.unreadable.push(unreadable),
        }
    }
    // Sort so that the restore does not depend on completion order.
    out.bronze.sort_by(|a, b| a.path.cmp(&b.path));
    out.gold.sort_by(|a, b| a.path.cmp(&b.path));
    out.appended.sort_by(|a, b| a.path.cmp(&b.path));
    out.unreadable.sort();
    Ok(out)
}

/// Returns the objects that a live catalog references but the store lacks.
#[boxed]
pub async fn missing(catalog: &Catalog, store: &Store) -> Result<Vec<String>, Error> {
    let (mut named, _) = names(catalog, store, i64::MAX).await?;
    for root in TABLE_ROOTS {
        let mut objects = store.list(root);
        while let Some(object) = objects.try_next().await? {
            named.remove(object.location.as_ref());
        }
    }
    if !named.is_empty() {
        // Some were replaced during the listing.
        let (current, _) = names(catalog, store, i64::MAX).await?;
        named.retain(|path, of| {
            current.contains_key(path) && catalog.view().table(of.table).is_ok()
        });
    }
    let mut paths: Vec<String> = named.into_keys().collect();
    paths.extend(missing_archives(catalog.store(), store).await?);
    paths.sort();
    Ok(paths)
}

/// Returns the missing files of a catalog's archive, which nothing can recreate.
#[boxed]
pub async fn missing_archives(state: &CatalogStore, store: &Store) -> Result<Vec<String>, Error> {
    let files = state.view().all::<ArchiveFiles>()?;
    let mut paths: HashSet<String> = files.iter().map(|(_, file)| archive::path(file.id)).collect();
    let mut objects = store.list(archive::ROOT);
    while let Some(object) = objects.try_next().await? {
        paths.remove(object.location.as_ref());
    }
    Ok(paths.into_iter().collect())
}

impl Inventory {
    /// Returns whether a file from after `time` shows that the end of the journal is lost. A
    /// connector or a load is in the journal before it writes anything.
    pub fn outruns_journal(&self, catalog: &Catalog, time: i64) -> Result<bool, Error> {
        let view = catalog.view();
        for file in self.bronze.iter().filter(|file| written_at(&file.path) > Some(time)) {
            let (tenant, origin) = (file.footer.tenant, file.footer.origin.as_ref());
            let Some((origin, run)) = origin.filter(|of| !of.packed).zip(file.footer.run) else {
                continue;
            };
            let connector = view.get::<Connectors>(&(tenant, origin.connector))?;
            if connector.is_none_or(|of| of.config_json.contains("\"upload:"))
                && view.operation_run(tenant, run)?.is_none()
                && view.run(tenant, run)?.is_none()
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Forgets the files that the catalog has rejected or deleted by `time`, its last command.
    pub fn discard_settled(&mut self, catalog: &Catalog, time: i64) -> Result<(), Error> {
        let view = catalog.view();
        let last_shard = view.cluster()?.map_or(0, |cluster| cluster.last_shard);
        for file in std::mem::take(&mut self.bronze) {
            let footer = &file.footer;
            let is_deleted = match shard_of(footer) {
                Some(shard) => shard.0 <= last_shard && view.get::<Shards>(&shard)?.is_none(),
                None => false,
            };
            let run = footer.run.filter(|_| footer.origin.as_ref().is_some_and(|of| !of.packed));
            let run = run.map(|run| view.run(footer.tenant, run)).transpose()?.flatten();
            if !is_deleted && run.is_none_or(|run| run.status == RunStatus::Running) {
                self.bronze.push(file);
            }
        }
        let damaged: HashSet<TableId> = self.missing.iter().map(|missing| missing.table).collect();
        self.missing.retain(|missing| view.table(missing.table).is_ok());
        self.gold.retain(|file| {
            damaged.contains(&file.footer.table) || written_at(&file.path) >= Some(time - 1_000)
        });
        Ok(())
    }
}

/// Returns an object's parent directory.
pub fn directory(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(directory, _)| directory)
}

type Unreadable = (String, String);

async fn open(
    store: &Store,
    cluster: ClusterId,
    key: Key,
    size: u64,
    written_at: i64,
) -> Result<Result<(Key, UnreferencedFile), Unreadable>, Error> {
    let path = key.to_string();
    let reader = FileReader::open(store, &path, size).await;
    match reader.and_then(|r| Ok((r.rows(), r.footer()?))) {
        Ok((_, footer)) if footer.cluster != cluster => {
            Ok(Err((path, format!("it belongs to cluster {}", footer.cluster))))
        }
        Ok((rows, footer)) => {
            Ok(Ok((key, UnreferencedFile { path, size, rows, written_at, footer })))
        }
        Err(e) if matches!(e.code(), ErrorCode::DataLoss | ErrorCode::NotFound) => {
            Ok(Err((path, e.to_string())))
        }
        Err(e) => Err(e.into()),
    }
}

/// Returns the objects referenced by the current version and the IDs of all known data files. Files
/// in manifests are included only if written after `since`.
async fn names(
    catalog: &Catalog,
    store: &Store,
    since: i64,
) -> Result<(HashMap<String, Missing>, HashSet<FileId>), Error> {
    let (mut named, mut known) = (HashMap::new(), HashSet::new());
    let folded = {
        let view = catalog.view();
        for ((table, _, id), entry) in view.all::<Files>().map_err(Error::from)? {
            known.insert(id);
            if entry.removed.is_none() {
                named.insert(
                    entry.file.path.clone(),
                    Missing { table, path: entry.file.path.clone(), entry: Some(entry) },
                );
            }
        }
        known.extend(
            view.all::<EndedFiles>().map_err(Error::from)?.into_iter().map(|((.., id), _)| id),
        );
        let vectors = view
            .all::<DeletionVectors>()
            .map_err(Error::from)?
            .into_iter()
            .filter(|(_, v)| v.removed.is_none());
        let runs = view.all::<IndexRuns>().map_err(Error::from)?;
        let folded: Vec<_> = view
            .all::<Manifests>()
            .map_err(Error::from)?
            .into_iter()
            .map(|(_, m)| m)
            .filter(|m| m.ended.is_none())
            .collect();
        let others = (vectors.map(|((table, ..), v)| (table, v.vector.path)))
            .chain(runs.into_iter().map(|((table, ..), r)| (table, r.run.path)))
            .chain(folded.iter().map(|m| (m.table, m.path.clone())));
        named.extend(
            others.map(|(table, path)| (path.clone(), Missing { table, path, entry: None })),
        );
        folded
    };
    for manifest in folded {
        match manifests::load(store.inner().as_ref(), &manifest).await {
            Ok(entries) => {
                for entry in entries {
                    let (table, path) = (manifest.table, entry.file.path.clone());
                    if written_at(&path).is_some_and(|at| at >= since) {
                        known.insert(entry.file.id);
                    }
                    // Erasure and retention also delete folded files.
                    if entry.removed.is_none() {
                        named.insert(path.clone(), Missing { table, path, entry: Some(entry) });
                    }
                }
            }
            // This is reported later, as a missing object or when the table is read.
            Err(e) if matches!(e.code(), ErrorCode::DataLoss | ErrorCode::NotFound) => {}
            Err(e) => return Err(e.into()),
        }
    }
    Ok((named, known))
}
