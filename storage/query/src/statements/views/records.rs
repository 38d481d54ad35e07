//! Divides a checked change between the pack of views and the records of tables.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_catalog::command::RecordChange;
use lakewright_catalog::records::TableRecord;
use lakewright_proto::{Error, ErrorCode, TableId};

use super::check::{Footprint, ViewChange};
use crate::relations::tables::records::Record;
use crate::relations::views::{SavedRelation, Views, invalid};

/// Maximum size of the changed definitions, which must fit in one catalog command.
const MAX_CHANGED_BYTES: usize = 3 << 20;

impl ViewChange {
    /// Returns a change that stores definitions in another form, and so drops and builds nothing.
    pub fn in_place(old: &Views, views: Views) -> Self {
        Self {
            views,
            drops: Vec::new(),
            builds: Vec::new(),
            later_builds: Vec::new(),
            discarded: BTreeSet::new(),
            renamed: BTreeMap::new(),
            only_replaces: false,
            old: old.clone(),
            footprint: Footprint::default(),
        }
    }

    /// Joins this change with one that was derived from its result.
    #[must_use]
    pub fn followed_by(self, next: Self) -> Self {
        let drops = BTreeSet::from_iter(self.drops.into_iter().chain(next.drops));
        let mut drops = self.old.in_order(drops);
        drops.reverse();
        let builds = BTreeSet::from_iter(self.builds.into_iter().chain(next.builds));
        let builds = next.views.in_order(builds);
        Self { drops, builds, old: self.old, ..next }
    }

    /// Returns the new content of the pack, or `None` if the pinned version can stay.
    pub(crate) fn pack_beside_records(&self) -> Option<Views> {
        let old = self.old.outlined();
        let new = self.views.outlined();
        let is_same =
            self.old.records.is_some() && old.all == new.all && old.project == new.project;
        // A build needs its version of the pack.
        (!is_same || !self.builds.is_empty()).then_some(new)
    }

    /// Returns the changes to the records. If there are none yet, every table gets one.
    pub(crate) fn records(&self) -> Result<RecordChange, Error> {
        let old = self.old.records.as_deref();
        let mut change = RecordChange {
            definitions: old.map(|records| records.versions.definitions),
            masks: self.footprint.masks.clone(),
            ..RecordChange::default()
        };
        let mut kept = BTreeSet::new();
        let mut bytes = 0;
        for (key, table) in self.views.all.iter().filter(|(_, view)| view.is_table()) {
            let record = self.record_of(key);
            kept.extend(record.map(|record| record.id));
            let is_same = |other: &Arc<SavedRelation>| Arc::ptr_eq(other, table) || other == table;
            if record.is_some_and(|record| is_same(&record.table)) {
                continue;
            }
            let definition =
                serde_json::to_string(table.as_ref()).map_err(|e| invalid(e.to_string()))?;
            // The tables that only move out of the pack have fitted in a command before.
            if !self.old.all.get(key).is_some_and(is_same) {
                bytes += definition.len();
            }
            let id = record.map_or_else(TableId::generate, |record| record.id);
            change.stored.push(TableRecord { id, key: key.clone(), definition, version: 0 });
        }
        if bytes > MAX_CHANGED_BYTES {
            let message = format!(
                "the definitions of the tables that one transaction changes are limited to \
                 {MAX_CHANGED_BYTES} bytes"
            );
            return Err(Error::new(ErrorCode::ResourceExhausted, message));
        }
        let stored: BTreeSet<TableId> = change.stored.iter().map(|table| table.id).collect();
        for (key, Record { id, version, .. }) in old.iter().flat_map(|records| &records.by_key) {
            if !kept.contains(id) {
                change.removed.push(*id);
            }
            if !kept.contains(id) || stored.contains(id) || self.footprint.tables.contains(key) {
                change.expected.push((*id, *version));
            }
        }
        change.redefines = change.stored.len() + change.removed.len() > 0;
        Ok(change)
    }

    /// Returns the record that a table continues: its own, or that of the table which it replaces.
    fn record_of(&self, key: &String) -> Option<&Record> {
        let is_vacated = self.renamed.values().any(|from| from == key);
        let former = self.renamed.get(key).or((!is_vacated).then_some(key))?;
        self.old.records.as_ref()?.by_key.get(former)
    }
}
