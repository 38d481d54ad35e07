//! Selects dropped and orphaned objects for garbage collection. The sweeps do the deleting.

use std::collections::HashSet;

use lakewright_proto::{FileId, TableId};
use lakewright_storage::error::Result;
use uuid::Uuid;

use crate::keyspace::*;
use crate::records::*;
use crate::state::store::CatalogStore;
use crate::state::view::{Read, View};

/// Age in microseconds at which an unreferenced object is an orphan. Commits reject files of half
/// this age.
pub const ORPHAN_AGE_US: i64 = 24 * 3_600 * 1_000_000;
/// Maximum objects per sweep step.
const MAX_DUE: usize = 4_096;
/// Dropped objects read in one view.
const SLICE: usize = 4_096;

/// Returns an object's creation time from its UUIDv7 name, in microseconds since 1970.
pub fn written_at(path: &str) -> Option<i64> {
    let name = path.rsplit('/').next()?;
    let stem = name.split('.').next()?;
    id_time(Uuid::parse_str(stem).ok()?)
}

fn id_time(id: Uuid) -> Option<i64> {
    let (seconds, nanos) = id.get_timestamp().filter(|_| id.get_version_num() == 7)?.to_unix();
    i64::try_from(seconds).ok()?.checked_mul(1_000_000)?.checked_add(i64::from(nanos / 1_000))
}

/// Returns whether a listed object is unreferenced and too old to be committed. Objects whose ID
/// has no timestamp are kept.
pub fn is_orphan(file: FileId, named: bool, now_us: i64) -> bool {
    !named && id_time(file.0).is_some_and(|at| at.saturating_add(ORPHAN_AGE_US) < now_us)
}

/// All objects that the catalog references for a table.
#[derive(Clone, Debug, Default)]
pub struct ReferencedFiles {
    paths: HashSet<String>,
    /// Manifests whose entries must be loaded and passed to `add` before calling `contains`.
    pub manifests: Vec<Manifest>,
}

impl ReferencedFiles {
    /// Adds the live entries of a manifest. The others are in `Dropped` while they are needed.
    pub fn add(&mut self, entries: &[FileEntry]) {
        let live = entries.iter().filter(|e| e.removed.is_none());
        self.paths.extend(live.map(|e| e.file.path.clone()));
    }

    /// Returns the keys of the referenced objects.
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.paths.iter().map(String::as_str)
    }

    /// Returns whether the object is referenced.
    pub fn contains(&self, path: &str) -> bool {
        self.paths.contains(path)
    }

    /// Returns the number of referenced objects.
    pub fn len(&self) -> usize {
        self.paths.len()
    }

    /// Returns whether no object is referenced.
    pub fn is_empty(&self) -> bool {
        self.paths.is_empty()
    }
}

impl CatalogStore {
    /// Returns a table's referenced objects, including dropped ones that await deletion. Those are
    /// read in batches after the live objects, so a concurrent drop cannot be missed.
    pub fn referenced_files(&self, table: TableId) -> Result<ReferencedFiles> {
        let mut named = self.view().current_names(table)?;
        let mut from = (0, FileId(Uuid::nil()));
        let last = (u64::MAX, FileId(Uuid::max()));
        loop {
            let slice = self.view().between::<Dropped>(&from, &last, SLICE)?;
            let end = slice.last().filter(|_| slice.len() == SLICE).map(|(key, _)| *key);
            named
                .paths
                .extend(slice.into_iter().filter(|(_, d)| d.table == table).map(|(_, d)| d.path));
            let Some((at, id)) = end else { return Ok(named) };
            from = (at, FileId(Uuid::from_u128(id.0.as_u128().saturating_add(1))));
        }
    }
}

impl View<'_> {
    /// Returns whether a restore or a jump of the clock has suspended garbage collection.
    pub fn holds_objects(&self, now_us: i64) -> Result<bool> {
        Ok(self.cluster()?.is_some_and(|c| c.holds_objects(now_us) || c.doubts_clock()))
    }

    /// Returns up to 4,096 objects dropped at least `keep_us` ago, oldest first, each with its
    /// `ForgetFiles` key and the path to delete first. Returns none during a restore hold.
    pub fn sweep_due(&self, now_us: i64, keep_us: i64) -> Result<Vec<(u64, FileId, String)>> {
        let due = self.sweep_due_after(None, now_us, keep_us)?;
        Ok(due.into_iter().map(|((at, id), d)| (at, id, d.path)).collect())
    }

    /// Continues [`Self::sweep_due`] after a key, so that a sweep can pass objects that it keeps.
    pub fn sweep_due_after(
        &self,
        after: Option<(u64, FileId)>,
        now_us: i64,
        keep_us: i64,
    ) -> Result<Vec<((u64, FileId), DroppedFile)>> {
        if self.holds_objects(now_us)? {
            return Ok(Vec::new());
        }
        let Ok(until) = u64::try_from(now_us.saturating_sub(keep_us)) else {
            return Ok(Vec::new());
        };
        let from = after.unwrap_or((0, FileId(Uuid::nil())));
        let mut due = self.between::<Dropped>(&from, &(until, FileId(Uuid::max())), MAX_DUE)?;
        due.retain(|(key, _)| Some(*key) != after);
        Ok(due)
    }

    /// Returns a table's referenced objects, excluding dropped ones.
    fn current_names(&self, table: TableId) -> Result<ReferencedFiles> {
        let mut named = ReferencedFiles::default();
        named.paths.extend(self.scan::<Files>(&table)?.into_iter().map(|(_, f)| f.file.path));
        named
            .paths
            .extend(self.scan::<DeletionVectors>(&table)?.into_iter().map(|(_, v)| v.vector.path));
        named.paths.extend(self.scan::<IndexRuns>(&table)?.into_iter().map(|(_, r)| r.run.path));
        for (_, manifest) in self.scan::<Manifests>(&table)? {
            named.paths.insert(manifest.path.clone());
            // The files of a retired manifest are listed in `Dropped` or already deleted.
            if manifest.ended.is_none() {
                named.manifests.push(manifest);
            }
        }
        Ok(named)
    }
}
