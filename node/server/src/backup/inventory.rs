//! Finds unreferenced, missing and damaged objects by comparing the store with the restored catalog.

use std::collections::{BTreeMap, HashMap, HashSet};

use futures::stream::{self, StreamExt as _, TryStreamExt as _};
use lakewright_catalog::keyspace::{
    ArchiveFiles, Connectors, DeletionVectors, EndedFiles, Files, IndexRuns, Manifests, Shards,
    TableIds,
};
use lakewright_catalog::reads::manifests;
use lakewright_catalog::records::{FileEntry, RunStatus};
use lakewright_catalog::{Catalog, Read as _, archive, written_at};
use lakewright_proto::{ClusterId, Error, ErrorCode, FileId, ShardId, TableId, boxed};
use lakewright_storage::StorageError;
use lakewright_storage::damage::{self, Fault};
use lakewright_storage::object::{ObjectMeta, Store, bundle};
use lakewright_storage::parquet::{FileReader, Footer, Owner, Span};
use lakewright_storage::paths::{BUNDLE_ROOT, Key, Part, SilverPart, TABLE_ROOTS, bundle_id};

/// Number of footers read concurrently.
const READ_CONCURRENCY: usize = 16;
/// The least that reading an object takes from a budget, because each request has a price.
const MIN_COST: u64 = 256 << 10;
const WRONG_CHECKSUM: &str = "its checksum does not match the catalog";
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

/// An object that the catalog references, but that is missing or damaged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Missing {
    /// The table that references it.
    pub table: TableId,
    /// Its key.
    pub path: String,
    /// Its catalog entry, if it is a data file.
    pub entry: Option<FileEntry>,
    /// The size that it should have.
    pub size: u64,
    /// What is wrong with it.
    pub fault: Fault,
}

impl Missing {
    fn new(table: TableId, path: String, size: u64) -> Self {
        Self { table, path, entry: None, size, fault: Fault::Missing }
    }

    fn of_file(table: TableId, entry: FileEntry) -> Self {
        let object = Self::new(table, entry.file.path.clone(), entry.file.size);
        Self { entry: Some(entry), ..object }
    }
}

/// Referenced objects by key. Each counts as missing until a listing shows it.
type Named = HashMap<String, Missing>;

/// Takes a listed object out of `named`, unless it is damaged.
fn take_listed(named: &mut Named, path: &str, size: u64) -> Option<Missing> {
    let object = named.get_mut(path)?;
    if object.size != size {
        object.fault = Fault::Damaged(format!("it has {size} bytes instead of {}", object.size));
    }
    if object.fault != Fault::Missing {
        return None;
    }
    named.remove(path)
}

/// Listed bundles by key.
type Bundles = HashMap<String, ObjectMeta>;

/// Takes the parts of listed bundles out of `named`, unless they are truncated.
fn take_bundled(named: &mut Named, bundles: &Bundles) -> Vec<Missing> {
    let stored = |path: &String| {
        let part = Part::of(path)?;
        let range = part.within(bundles.get(&part.bundle)?.size);
        Some((path.clone(), range.end - range.start))
    };
    let parts: Vec<(String, u64)> = named.keys().filter_map(stored).collect();
    parts.into_iter().filter_map(|(path, size)| take_listed(named, &path, size)).collect()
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
    /// Missing objects, and those with the wrong size.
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
    let (mut named, known_ids) = names(catalog, store, since).await?;
    let is_recent = |path: &str| written_at(path).is_some_and(|at| at >= since);
    let mut out = Inventory::default();
    let mut bundles = Bundles::new();
    // The size and upload time of each file, by key.
    let mut recent = BTreeMap::new();
    for root in TABLE_ROOTS {
        let mut objects = store.list(root);
        while let Some(object) = objects.try_next().await.map_err(Error::from)? {
            let path = object.location.to_string();
            take_listed(&mut named, &path, object.size);
            if root == BUNDLE_ROOT {
                bundles.insert(path, object);
            } else if is_recent(&path) {
                recent.insert(path, (object.size, object.last_modified.timestamp_micros()));
            }
        }
    }
    take_bundled(&mut named, &bundles);
    bundles.retain(|path, _| bundle_id(path).is_some() && is_recent(path));
    let read = stream::iter(bundles).map(|(path, object)| async move {
        (bundle::parts(store, &path).await, path, object.last_modified.timestamp_micros())
    });
    let mut read = read.buffer_unordered(READ_CONCURRENCY);
    while let Some((parts, path, at)) = read.next().await {
        match parts {
            Ok(parts) => recent.extend(parts.into_iter().map(|(part, size)| (part, (size, at)))),
            Err(e) if e.is_lost() => out.unreadable.push((path, e.to_string())),
            Err(e) => return Err(e.into()),
        }
    }
    let holes: HashSet<&str> = named.keys().map(|path| directory(path)).collect();
    let mut new = Vec::new();
    for (path, (size, at)) in recent {
        let Ok(key) = path.parse::<Key>() else { continue };
        let is_wanted = match &key {
            Key::Bronze { .. } | Key::Gold { .. } => true,
            // Every commit writes these files, so open them only in directories with missing files.
            Key::System { .. } | Key::Silver { part: SilverPart::Changes(_), .. } => {
                holes.contains(directory(&path))
            }
            _ => false,
        };
        if is_wanted && is_recent(&path) && !known_ids.contains(&key.file()) {
            new.push((key, path, size, at));
        }
    }
    out.missing = named.into_values().collect();
    out.missing.sort_by(|a, b| a.path.cmp(&b.path));
    let opened =
        stream::iter(new).map(|(key, path, size, at)| open(store, cluster, key, path, size, at));
    let mut opened = opened.buffer_unordered(READ_CONCURRENCY);
    while let Some(outcome) = opened.next().await {
        match outcome? {
            Ok((Key::Gold { .. }, file)) => out.gold.push(file),
            Ok((Key::Bronze { .. }, file)) => out.bronze.push(file),
            Ok((_, file)) => out.appended.push(file),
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

/// The state of the objects that a live catalog references.
pub(crate) struct Findings {
    /// The missing and damaged objects by key.
    pub faults: BTreeMap<String, Fault>,
    /// The number of objects of which only the size was checked.
    pub unread: u64,
}

/// Checks the sizes of all objects, and the contents of the newest ones up to `budget` bytes.
#[boxed]
pub(crate) async fn inspect(
    catalog: &Catalog,
    store: &Store,
    budget: u64,
) -> Result<Findings, Error> {
    let (mut named, _) = names(catalog, store, i64::MAX).await?;
    let mut present = Vec::new();
    let mut bundles = Bundles::new();
    for root in TABLE_ROOTS {
        let mut objects = store.list(root);
        while let Some(object) = objects.try_next().await? {
            present.extend(take_listed(&mut named, object.location.as_ref(), object.size));
            if root == BUNDLE_ROOT {
                bundles.insert(object.location.to_string(), object);
            }
        }
    }
    present.extend(take_bundled(&mut named, &bundles));
    present.sort_by_cached_key(|object| std::cmp::Reverse(written_at(&object.path)));
    let mut left = budget;
    let mut unread = 0;
    for object in present {
        let tier = object.entry.as_ref().map(|of| catalog.view().tier(object.table, of.file.id));
        let is_cold = tier.transpose()?.flatten().is_some();
        let cost = object.size.max(MIN_COST);
        if is_cold || cost > left {
            unread += 1;
            continue;
        }
        left -= cost;
        if let Some(fault) = damage::check(store, &object.path, Some(object.size)).await? {
            named.insert(object.path.clone(), Missing { fault, ..object });
        }
    }
    if named.values().any(|object| object.fault == Fault::Missing) {
        // Some were replaced during the listing.
        let (current, _) = names(catalog, store, i64::MAX).await?;
        named.retain(|path, object| object.fault != Fault::Missing || current.contains_key(path));
    }
    let mut faults = lost_archives(catalog, store).await?;
    faults.extend(named.into_iter().map(|(path, object)| (path, object.fault)));
    Ok(Findings { faults, unread })
}

/// Returns the missing and damaged files of a catalog's archive, which nothing can recreate.
#[boxed]
pub async fn lost_archives(
    catalog: &Catalog,
    store: &Store,
) -> Result<BTreeMap<String, Fault>, Error> {
    let files = catalog.view().all::<ArchiveFiles>()?;
    let mut faults = BTreeMap::new();
    for (last, file) in files {
        let path = archive::path(file.id);
        let fault = match store.get(&path).await {
            Ok(bytes) if crc32fast::hash(&bytes) == file.crc => continue,
            Err(e) if !e.is_lost() => return Err(e.into()),
            Err(e) if e.code() == ErrorCode::NotFound => Fault::Missing,
            _ => Fault::Damaged(WRONG_CHECKSUM.to_owned()),
        };
        if catalog.view().get::<ArchiveFiles>(&last)?.is_some_and(|now| now.id == file.id) {
            faults.insert(path, fault);
        }
    }
    Ok(faults)
}

/// Returns whether the catalog has a record, although it may be in a lost file of the archive.
fn exists<T>(read: Result<Option<T>, StorageError>) -> Result<bool, Error> {
    match read {
        Err(e) if e.is_lost() => Ok(true),
        read => Ok(read?.is_some()),
    }
}

impl Inventory {
    /// Returns whether a file from after `time` shows that the end of the journal is lost. A
    /// connector or a load is in the journal before it writes anything.
    pub fn outruns_journal(&self, catalog: &Catalog, time: i64) -> Result<bool, Error> {
        let view = catalog.view();
        for file in self.bronze.iter().filter(|file| written_at(&file.path) > Some(time)) {
            let tenant = file.footer.tenant;
            let origin = file.footer.origin.as_ref();
            let Some((origin, run)) = origin.filter(|of| !of.packed).zip(file.footer.run) else {
                continue;
            };
            let connector = view.get::<Connectors>(&(tenant, origin.connector))?;
            if connector.is_none_or(|of| of.reads_uploads())
                && !exists(view.operation_run(tenant, run))?
                && !exists(view.run(tenant, run))?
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
            let run = run.map_or(Ok(None), |run| view.run(footer.tenant, run));
            // Only runs that have ended are archived.
            let ended = run.map(|run| run.filter(|run| run.status != RunStatus::Running));
            if !is_deleted && !exists(ended)? {
                self.bronze.push(file);
            }
        }
        let damaged: HashSet<TableId> = self.missing.iter().map(|missing| missing.table).collect();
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
    path: String,
    size: u64,
    written_at: i64,
) -> Result<Result<(Key, UnreferencedFile), Unreadable>, Error> {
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
/// in manifests and replaced files are included only if written after `since`.
async fn names(
    catalog: &Catalog,
    store: &Store,
    since: i64,
) -> Result<(Named, HashSet<FileId>), Error> {
    let mut named = Vec::new();
    let mut known_ids = HashSet::new();
    let (tables, folded) = {
        let view = catalog.view();
        for ((table, _, id), entry) in view.all::<Files>()? {
            known_ids.insert(id);
            if entry.removed.is_none() {
                named.push(Missing::of_file(table, entry));
            }
        }
        for ((table, ..), entry) in view.all::<DeletionVectors>()? {
            if entry.removed.is_none() {
                named.push(Missing::new(table, entry.vector.path, entry.vector.size));
            }
        }
        for ((table, ..), entry) in view.all::<IndexRuns>()? {
            named.push(Missing::new(table, entry.run.path, entry.run.size));
        }
        let tables: HashSet<TableId> =
            view.all::<TableIds>()?.into_iter().map(|(id, _)| id).collect();
        let mut folded = view.all::<Manifests>()?;
        folded.retain(|(_, manifest)| manifest.ended.is_none());
        (tables, folded)
    };
    if since < i64::MAX {
        let mut note = |(.., id): (TableId, u64, u32, FileId), entry: FileEntry| {
            known_ids
                .extend(written_at(&entry.file.path).is_some_and(|at| at >= since).then_some(id));
        };
        match catalog.each::<EndedFiles>(&(), &mut note) {
            // The lost file of the archive is reported by itself.
            Err(e) if e.is_lost() => catalog.each_resident::<EndedFiles>(&(), &mut note)?,
            read => read?,
        }
    }
    for (_, manifest) in folded {
        let mut damaged = Missing::new(manifest.table, manifest.path.clone(), manifest.size);
        match manifests::load(store.inner().as_ref(), &manifest).await {
            Ok(entries) => {
                for entry in entries {
                    if written_at(&entry.file.path).is_some_and(|at| at >= since) {
                        known_ids.insert(entry.file.id);
                    }
                    // Erasure and retention also delete folded files.
                    if entry.removed.is_none() {
                        named.push(Missing::of_file(manifest.table, entry));
                    }
                }
            }
            Err(e) if e.code() == ErrorCode::NotFound => {}
            Err(e) if e.code() == ErrorCode::DataLoss => {
                damaged.fault = Fault::Damaged(WRONG_CHECKSUM.to_owned());
            }
            Err(e) => return Err(e.into()),
        }
        named.push(damaged);
    }
    // The files of a deleted table may have been removed since.
    named.retain(|object| tables.contains(&object.table));
    Ok((named.into_iter().map(|object| (object.path.clone(), object)).collect(), known_ids))
}
