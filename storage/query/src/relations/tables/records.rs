//! Where the definitions of tables are stored.
//!
//! Each table has a catalog record. A version of the pack of views has only an outline of the tables
//! that its views read, so that it can be planned after they have changed.
//!
//! In the lakes of early releases, the pack has the whole definitions. Such a tenant's [`Views`] have
//! no [`Records`] until its migration or its next change.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_catalog::records::{RecordVersions, TableRecord};
use lakewright_proto::TableId;
use lakewright_storage::error::{Result, StorageError};

use super::SavedTable;
use crate::relations::marts::{LoadedPack, VIEWS};
use crate::relations::views::{Heading, SavedRelation, Views};

/// A tenant's committed tables.
#[derive(Debug)]
pub struct Records {
    pub(crate) versions: RecordVersions,
    pub(crate) by_key: BTreeMap<String, Record>,
    /// The size of the definitions.
    pub(crate) bytes: usize,
}

/// A parsed [`TableRecord`].
#[derive(Debug)]
pub(crate) struct Record {
    pub id: TableId,
    pub version: u64,
    pub table: Arc<SavedRelation>,
}

impl Records {
    /// Parses the records, except for those that `previous` has in the same version.
    pub fn parse(
        versions: RecordVersions,
        stored: impl IntoIterator<Item = TableRecord>,
        previous: Option<&Self>,
    ) -> Result<Self> {
        let mut all = Self { versions, by_key: BTreeMap::new(), bytes: 0 };
        for TableRecord { id, key, definition, version } in stored {
            let cached = previous.and_then(|records| records.by_key.get(&key));
            let table = match cached.filter(|record| record.version == version) {
                Some(record) => Arc::clone(&record.table),
                None => Arc::new(serde_json::from_str(&definition).map_err(|e| {
                    StorageError::corrupt(format!("the record of table {key}"), e.to_string())
                })?),
            };
            all.bytes += definition.len();
            all.by_key.insert(key, Record { id, version, table });
        }
        Ok(all)
    }

    fn tables(&self) -> impl Iterator<Item = (String, Arc<SavedRelation>)> + '_ {
        self.by_key.iter().map(|(key, record)| (key.clone(), Arc::clone(&record.table)))
    }
}

/// Returns what a query needs to know of a table.
fn outline(table: &Heading) -> SavedTable {
    SavedTable::new(Heading {
        columns: table.columns.clone(),
        model: table.model.clone(),
        type_names: table.type_names.clone(),
        ..Heading::new(table.owner)
    })
}

impl Views {
    /// Returns the views of a pack with the tenant's tables.
    pub fn with_records(&self, records: Records) -> Self {
        let mut views = self.clone();
        views.all.retain(|_, view| !view.is_table());
        views.all.extend(records.tables());
        Self { records: Some(Arc::new(records)), ..views }
    }

    /// Returns what the pack holds if the tables have records.
    pub fn outlined(&self) -> Self {
        let reads: BTreeSet<&String> = self.views().flat_map(|(_, view)| &view.reads).collect();
        // A metric can read any table.
        let has_metrics = reads.iter().any(|read| read.starts_with("metrics."));
        let mut all = BTreeMap::new();
        for (key, view) in &self.all {
            if !view.is_table() {
                all.insert(key.clone(), Arc::clone(view));
            } else if has_metrics || reads.contains(&format!("gold.{key}")) {
                all.insert(key.clone(), Arc::new(outline(view).into()));
            }
        }
        Self { all, project: self.project.clone(), ..Self::default() }
    }

    /// Returns the version of the tables' definitions, on which plans depend as on the pack's hash.
    pub(crate) fn definitions_version(&self) -> Option<u64> {
        self.records.as_ref().map(|records| records.versions.definitions)
    }

    /// Returns whether a definition, or the rows of one of these tables, have changed in `now`.
    pub fn is_outdated(&self, now: &Self, keys: &BTreeSet<String>) -> bool {
        let version = |of: &Self, key| Some(of.records.as_ref()?.by_key.get(key)?.version);
        self.hash != now.hash
            || self.definitions_version() != now.definitions_version()
            || keys.iter().any(|key| version(self, key) != version(now, key))
    }

    /// Adds the current tables to another version of the views, for the marts of other packs.
    pub(crate) fn lend_tables(&self, pack: &Arc<LoadedPack>) -> Arc<LoadedPack> {
        let Some(records) = self.records.as_ref().filter(|_| pack.pack.name() == VIEWS) else {
            return Arc::clone(pack);
        };
        let views = Self::of(std::slice::from_ref(pack));
        if views.records.is_some() || views.provenance.is_some() {
            return Arc::clone(pack);
        }
        let all = records.tables().chain(views.all.clone()).collect();
        Self { all, records: Some(Arc::clone(records)), ..Self::clone(&views) }.attached_to(pack)
    }

    /// Returns a copy of a pack for which [`Self::of`] returns these views.
    pub(crate) fn attached_to(self, pack: &LoadedPack) -> Arc<LoadedPack> {
        let copy = LoadedPack::new(pack.pack.clone(), pack.files.clone());
        copy.derived(|_| self);
        copy
    }
}
