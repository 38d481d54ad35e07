//! Which tables a transaction depends on, and which names their columns had before it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_catalog::records::{AccessRules, ColumnName, ColumnRename, MaskSuccession};
use lakewright_proto::Error;

use super::execute::Execution;
use super::{Draft, Entry, is_same_table};
use crate::relations::scope::Scope;
use crate::relations::tables::origins::Supply;
use crate::relations::tables::rows::Rows;
use crate::relations::views::{Heading, SavedRelation, Views};
use crate::statements::views::check::Footprint;

impl Execution<'_> {
    /// Adds the new names of a table's columns to the origins of their uncommitted copies. A table
    /// remembers only names that were committed, so a later mask would miss these copies.
    pub(super) fn rename_origins(
        &mut self,
        key: &str,
        rename: impl Fn(&str) -> Option<(String, String)>,
    ) {
        for view in self.views.all.values_mut() {
            let Some((table, rows)) = view.as_table().zip(view.rows()) else { continue };
            let Some(new) = rows.lineage.derivation.renamed_origins(key, &rename) else { continue };
            let mut rows = Rows::clone(rows);
            rows.lineage.derivation.add(new);
            *view = Arc::new(table.with_rows(rows).into());
        }
    }
}

impl Draft {
    /// Returns whether the transaction only inserts, updates and deletes rows.
    pub(super) fn changes_only_rows(&self) -> bool {
        let only_rows = |(key, edit): (&String, &(Entry, Entry))| {
            let (Some(before), Some(after)) = edit else { return false };
            after.rows().is_some_and(|rows| rows.continues(key))
                && is_same_table(before, after)
                && Heading::eq(before, after)
        };
        self.schemas.is_empty()
            && self.sequences.is_empty()
            && self.access.is_empty()
            && self.edits.iter().all(only_rows)
    }

    /// Returns the keys of the changed relations, and of the tables that share a foreign key with one.
    pub(super) fn related(&self, views: &Views) -> BTreeSet<String> {
        views.with_linked(self.edits.keys().cloned().collect())
    }

    /// Describes the commit that turns `old` into `new`.
    pub(super) fn footprint(
        &self,
        scope: &Scope,
        old: &Views,
        new: &Views,
    ) -> Result<Footprint, Error> {
        let mut masks = self.mask_succession(&scope.stored_rules()?);
        for key in self.edits.keys() {
            let Some(table) = old.table(key) else { continue };
            if table.seed().is_some_and(|seed| new.key_of_seed(seed).is_none()) {
                masks.adopted.extend(scope.masked_in_seed(key, table)?);
            }
        }
        let tables = &self.related(old) | &self.related(new);
        Ok(Footprint { tables, masks })
    }

    /// Records that a statement renames a column.
    pub(super) fn rename_column(&mut self, key: &str, old: &str, new: &str) {
        let Some(committed) = self.committed_key(&key.to_owned()).cloned() else { return };
        let renames = self.renamed_columns.entry(committed).or_default();
        let first = renames.remove(old).unwrap_or_else(|| old.to_owned());
        renames.insert(new.to_owned(), first);
    }

    /// Returns the key that a relation had before the transaction, unless it is new.
    pub(super) fn committed_key<'a>(&'a self, key: &'a String) -> Option<&'a String> {
        // The commit drops dbt's backups, after which only `backups` shows the replacement.
        let is_kept = self.is_original(key) && !self.backups.contains_key(key);
        self.renamed.get(key).or(is_kept.then_some(key))
    }

    /// Returns the committed column that a column continues, with its relation. A relation that
    /// replaces another continues the columns with the same names.
    fn predecessor(&self, key: &String, column: &String) -> Option<(&SavedRelation, ColumnName)> {
        let (key, column) = match self.committed_key(key) {
            Some(from) => {
                let renamed =
                    self.renamed_columns.get(from).and_then(|renames| renames.get(column));
                (from, renamed.unwrap_or(column))
            }
            None if self.renamed.values().any(|from| from == key) => return None,
            None => (key, column),
        };
        let before = self.edits.get(key)?.0.as_deref()?;
        let exists = before.columns.iter().any(|(name, _)| name == column);
        exists.then(|| (before, ColumnName::new(before.address(key), column)))
    }

    /// Returns the new columns of a table that replaces another and omits a masked one, unless
    /// its queries show where they come from. A client may have renamed that column.
    fn possibly_renamed(&self, key: &String, rules: &AccessRules) -> Vec<ColumnName> {
        let Some((Some(before), Some(after))) = self.edits.get(key) else { return Vec::new() };
        let is_entered = after.rows().is_some_and(|rows| {
            rows.lineage.reads.is_empty() || rows.lineage.supply == Supply::Mixed
        });
        let is_omitted = |mask: &&ColumnName| {
            before.position(&mask.column).is_some() && after.position(&mask.column).is_none()
        };
        if !is_entered
            || self.committed_key(key) == Some(key)
            || !rules.masks_on(before.address(key)).iter().any(is_omitted)
        {
            return Vec::new();
        }
        let added = after.columns.iter().filter(|(name, _)| before.position(name).is_none());
        added.map(|(name, _)| ColumnName::new(after.address(key), name)).collect()
    }

    /// Returns the columns that get another name, or whose relations do.
    pub(super) fn mask_succession(&self, rules: &AccessRules) -> MaskSuccession {
        let mut all = MaskSuccession::default();
        for (key, (_, after)) in &self.edits {
            let Some(after) = after else { continue };
            all.adopted.extend(self.possibly_renamed(key, rules));
            for (column, _) in &after.columns {
                let to = ColumnName::new(after.address(key), column);
                let from = self.predecessor(key, column).filter(|(_, from)| *from != to);
                all.renamed.extend(from.map(|(_, from)| ColumnRename { from, to }));
            }
        }
        all
    }

    /// Stores the former names of columns, so that a later mask also covers the earlier copies.
    pub(super) fn remember_names(&mut self) {
        let mut changed = Vec::new();
        for (key, (_, after)) in &self.edits {
            let Some(view) = after else { continue };
            let Some(table) = view.table_definition() else { continue };
            let mut all = BTreeMap::new();
            for (column, _) in &view.columns {
                let Some((before, last)) = self.predecessor(key, column) else { continue };
                let mut names = before.former_names(&last.column);
                names.insert(last);
                names.remove(&ColumnName::new(view.address(key), column));
                all.extend((!names.is_empty()).then(|| (column.clone(), names)));
            }
            if all != table.former_names {
                changed.push((key.clone(), all));
            }
        }
        for (key, names) in changed {
            let after = self.edits.get_mut(&key).and_then(|(_, after)| after.as_mut());
            if let Some(table) = after.and_then(|after| Arc::make_mut(after).as_table_mut()) {
                table.definition.former_names = names;
            }
        }
    }
}
