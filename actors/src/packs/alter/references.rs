//! Finds and updates the places where a pack refers to a table or column by name.

use std::collections::HashMap;

use lakewright_proto::Error;
use lakewright_storage::pack::draft::{
    ColumnDraft, Draft, EntityDraft, File, Lookup, edit_indexes,
};

use super::Files;

/// A new name for a table, or for one of its columns.
pub(super) struct Rename<'a> {
    pub table: &'a str,
    pub column: Option<&'a str>,
    pub to: &'a str,
}

impl Rename<'_> {
    /// Writes a draft into its pack's files with updated references. Also describes the definitions
    /// that contain them.
    pub fn apply(&self, mut draft: Draft, files: &[File]) -> Result<(Files, Vec<String>), Error> {
        let mut users = self.in_entities(&mut draft);
        let files = self.in_indexes(draft.write(files)?, &mut users)?;
        Ok((files, users))
    }

    pub fn in_entities(&self, draft: &mut Draft) -> Vec<String> {
        let mut users = Vec::new();
        draft.entities.iter_mut().for_each(|entity| self.in_entity(entity, &mut users));
        users
    }

    pub fn in_indexes(&self, files: Files, users: &mut Vec<String>) -> Result<Files, Error> {
        edit_indexes(files, |indexes| {
            for index in indexes {
                let columns = index.text.iter_mut().chain(index.columns.iter_mut().flatten());
                if self.in_columns(&index.table, columns) || self.in_table(&mut index.table) {
                    users.push(format!("index {}", index.name));
                }
            }
        })
    }

    fn in_entity(&self, entity: &mut EntityDraft, users: &mut Vec<String>) {
        let table = &entity.table;
        for rule in &mut entity.rules {
            if self.in_columns(table, rule.required.iter_mut().flatten().chain(&mut rule.field)) {
                users.push(format!("rule {}", rule.name));
            }
        }
        let mut targets = HashMap::new();
        for lookup in &mut entity.lookups {
            let target = lookup.steps.last().map_or(table, |step| &step.table);
            targets.insert(lookup.name.clone(), target.clone());
            if self.in_lookup(table, lookup) {
                users.push(format!("lookup {} of {table}", lookup.name));
            }
        }
        for column in &mut entity.fields {
            // A table's references to itself end with it.
            let is_foreign = self.column.is_some() || table != self.table;
            if self.in_column(table, column, &targets) && is_foreign {
                users.push(format!("column {table}.{}", column.name));
            }
        }
    }

    fn in_lookup(&self, table: &str, lookup: &mut Lookup) -> bool {
        let mut previous = table.to_owned();
        let mut is_used = false;
        for step in &mut lookup.steps {
            for (mut lookup_column, mut source_column) in std::mem::take(&mut step.on) {
                is_used |= self.in_columns(&step.table, [&mut lookup_column]);
                is_used |= self.in_columns(&previous, [&mut source_column]);
                step.on.insert(lookup_column, source_column);
            }
            previous.clone_from(&step.table);
            is_used |= self.in_table(&mut step.table);
        }
        self.in_columns(&previous, &mut lookup.latest) || is_used
    }

    /// `targets` has the last table of each of the entity's lookups.
    fn in_column(
        &self,
        table: &str,
        column: &mut ColumnDraft,
        targets: &HashMap<String, String>,
    ) -> bool {
        let mut is_used =
            self.in_columns(table, column.currency.iter_mut().chain(&mut column.rates_at));
        for choice in &mut column.first_of {
            let others = choice.times.iter_mut().chain(&mut choice.currency);
            is_used |= self.in_columns(table, others.chain([&mut choice.field]));
        }
        if let Some((lookup, mut name)) = split(column.lookup.as_deref())
            && targets.get(&lookup).is_some_and(|target| self.in_columns(target, [&mut name]))
        {
            column.lookup = Some(format!("{lookup}.{name}"));
            is_used = true;
        }
        if let Some((mut target, mut name)) = split(column.references.as_deref())
            && (self.in_columns(&target, [&mut name]) || self.in_table(&mut target))
        {
            column.references = Some(format!("{target}.{name}"));
            is_used = true;
        }
        is_used
    }

    fn in_table(&self, name: &mut String) -> bool {
        let is_used = self.column.is_none() && *name == self.table;
        if is_used {
            self.to.clone_into(name);
        }
        is_used
    }

    /// Updates the names of columns of `table`.
    fn in_columns<'n>(&self, table: &str, names: impl IntoIterator<Item = &'n mut String>) -> bool {
        let mut is_used = false;
        for name in names {
            if table == self.table && self.column == Some(name.as_str()) {
                self.to.clone_into(name);
                is_used = true;
            }
        }
        is_used
    }
}

/// Splits a qualified name at its first dot.
fn split(qualified: Option<&str>) -> Option<(String, String)> {
    qualified?.split_once('.').map(|(head, name)| (head.to_owned(), name.to_owned()))
}
