//! The statements for indexes. A table only records them, and enforces the unique ones.

use std::sync::Arc;

use futures::FutureExt as _;
use lakewright_proto::{Error, ErrorCode};

use super::columns::no_column;
use super::definition::{CreateIndex, NewConstraint, Rule};
use super::execute::{Execution, exists};
use super::is_same_table;
use crate::relations::tables::constraints::{column_named, column_uses};
use crate::relations::tables::definition::{Constraint, Index, IndexPart};
use crate::relations::tables::listing::free_name;
use crate::relations::tables::sequences::same_schema;
use crate::relations::views::SavedRelation;
use crate::statements::syntax::ViewName;

/// Returns the name that PostgreSQL would choose, or that of the same index.
fn default_name(view: &SavedRelation, key: &str, index: &Index) -> String {
    let word = |part: &IndexPart| {
        let function = part.sql.split_once('(').and_then(|(name, _)| column_named(name));
        let mut columns = column_uses(&part.sql).into_iter().map(|(name, _)| name);
        let cast = columns.next().filter(|_| !part.sql.contains(' '));
        column_named(&part.sql).or(function).or(cast).unwrap_or_else(|| "expr".to_owned())
    };
    let included = index.included.iter().filter_map(|sql| column_named(sql));
    let words: Vec<_> = index.parts.iter().map(word).chain(included).collect();
    let unique = Constraint::Unique(index.key());
    free_name(&format!("{}_{}_idx", view.address(key).1, words.join("_")), |name| {
        view.table_definition().is_some_and(|table| match table.indexes.get(name) {
            Some(other) => other != index,
            None => table
                .named
                .get(name)
                .is_some_and(|named| !index.is_unique || named.constraint != unique),
        })
    })
}

/// Returns a table with the recorded indexes of another.
fn with_indexes(view: &SavedRelation, of: &SavedRelation) -> Arc<SavedRelation> {
    let mut view = view.clone();
    if let Some((table, other)) = view.as_table_mut().zip(of.table_definition()) {
        table.definition.indexes.clone_from(&other.indexes);
        table.definition.remarks.clone_from(&other.remarks);
    }
    Arc::new(view)
}

/// Lets a change of plain indexes and a change of rows both commit. Gives the changed indexes to a
/// transaction's `after` and to the committed table `now`, and returns `before` with them.
pub(super) fn rebase(
    before: &Arc<SavedRelation>,
    after: &mut Option<Arc<SavedRelation>>,
    now: &mut Arc<SavedRelation>,
) -> Arc<SavedRelation> {
    let has_others = |view: &SavedRelation| {
        let pair = view.table_definition().zip(before.table_definition());
        pair.is_some_and(|(a, b)| a.indexes != b.indexes || a.remarks != b.remarks)
    };
    let Some(edited) = after else { return Arc::clone(before) };
    let newest = match (has_others(edited), has_others(now)) {
        (true, false) => Arc::clone(edited),
        (false, true) => Arc::clone(now),
        _ => return Arc::clone(before),
    };
    let [first, last, committed] =
        [before, &*edited, &*now].map(|view| with_indexes(view, &newest));
    if !is_same_table(&first, &last) || !is_same_table(&first, &committed) {
        return Arc::clone(before);
    }
    *now = committed;
    // A transaction that has changed nothing else keeps the committed rows.
    let (first, last) =
        if last == first { (Arc::clone(now), Arc::clone(now)) } else { (first, last) };
    *edited = last;
    first
}

impl Execution<'_> {
    pub(super) async fn create_index(&mut self, new: &CreateIndex) -> Result<(), Error> {
        let (key, mut view) = self.saved(&new.table)?;
        if let Some(view) = view.as_view_mut() {
            // dbt creates the indexes that it misses instead of refreshing the view.
            view.is_pending = view.materialized;
        }
        let is_taken = match &new.name {
            Some(name) => self.is_index_name_taken(&key, name)?,
            None => false,
        };
        self.put(key.clone(), view);
        match &new.name {
            Some(_) if is_taken && new.if_not_exists => Ok(()),
            Some(name) if is_taken => Err(exists("relation", name)),
            name => self.add_index(&key, name.as_ref(), &new.index).boxed().await.map(drop),
        }
    }

    /// Returns whether a new index of a table cannot have a name. As in PostgreSQL, the indexes and
    /// relations of a schema share their names.
    fn is_index_name_taken(&self, key: &str, name: &str) -> Result<bool, Error> {
        let schema = self.views.all[key].address(key).0;
        let has_name = |(other, view): (&String, &Arc<SavedRelation>)| {
            let Some(table) = view.table_definition() else { return false };
            let is_index = table.has_index(name)
                || table.named.get(name).is_some_and(|named| named.is_primary);
            other == key && table.has_name(name)
                || is_index && same_schema(view.address(other).0, schema)
        };
        Ok(self.views.all.iter().any(has_name) || self.is_taken(schema, name)?)
    }

    /// Returns the index's name. The indexes of a materialized view are not recorded.
    pub(super) async fn add_index(
        &mut self,
        key: &str,
        name: Option<&String>,
        index: &Index,
    ) -> Result<String, Error> {
        let view = &self.views.all[key];
        let name = name.cloned().unwrap_or_else(|| default_name(view, key, index));
        let mut columns = index.parts.iter().filter_map(|part| column_named(&part.sql));
        if let Some(column) = columns.find(|column| view.position(column).is_none()) {
            return Err(no_column(key, &column));
        }
        let is_recorded =
            view.table_definition().is_some_and(|table| !table.named.contains_key(&name));
        if index.is_unique {
            let unique = NewConstraint {
                name: Some(name.clone()),
                columns: index.key(),
                rule: Rule::Unique,
                options: Default::default(),
            };
            self.constrain(key, &[unique]).boxed().await?;
        }
        if is_recorded {
            self.definition_mut(key)?.indexes.insert(name.clone(), index.clone());
        }
        Ok(name)
    }

    /// Returns the keys of the tables that have an index or a key with this name, and that name
    /// without its schema.
    pub(super) fn tables_with_index<'n>(
        &self,
        name: &'n ViewName,
    ) -> Result<(Vec<String>, &'n str), Error> {
        let scope = &self.reader.scope;
        let mut keys = Vec::new();
        let (schema, name) = name.split(&scope.slug)?;
        for (key, view) in &self.views.all {
            let Some(table) = view.table_definition() else { continue };
            if table.has_index(name) || table.named.get(name).is_some_and(|named| named.is_primary)
            {
                let table_name = view.address(key).1;
                let resolved =
                    scope.view_named(schema.or(scope.listed_schema_of(table_name)?), table_name)?;
                keys.extend(
                    resolved
                        .map(|(resolved_key, _)| resolved_key)
                        .filter(|resolved_key| resolved_key == key),
                );
            }
        }
        Ok((keys, name))
    }

    /// Any name is accepted, because the indexes of materialized views are not recorded.
    pub(super) fn drop_index(&mut self, name: &ViewName) -> Result<(), Error> {
        let (keys, name) = self.tables_with_index(name)?;
        for key in keys {
            if self.views.all[&key].table_definition().is_some_and(|table| table.has_index(name)) {
                self.definition_mut(&key)?.drop_constraint(name);
            }
        }
        Ok(())
    }

    pub(super) fn rename_index(
        &mut self,
        name: &ViewName,
        if_exists: bool,
        new: &str,
    ) -> Result<(), Error> {
        let (keys, name) = self.tables_with_index(name)?;
        if keys.is_empty() && !if_exists {
            return Err(no_index(name));
        }
        for key in &keys {
            if self.is_index_name_taken(key, new)? {
                return Err(exists("relation", new));
            }
        }
        keys.iter().try_for_each(|key| self.rename_constraint(key, name, new))
    }

    /// Renames a constraint or an index. Foreign keys refer to it by its ID.
    pub(super) fn rename_constraint(
        &mut self,
        key: &str,
        old: &str,
        new: &str,
    ) -> Result<(), Error> {
        let table = self.definition_mut(key)?;
        if table.has_name(new) {
            return Err(exists("constraint", new));
        }
        table.rename_constraint(old, new);
        Ok(())
    }
}

pub(super) fn no_index(name: &str) -> Error {
    Error::new(ErrorCode::NotFound, format!("index {name} does not exist"))
}
