//! Runs the `ON DELETE` and `ON UPDATE` actions of foreign keys.
//!
//! A statement copies the old and new keys of the rows that it deletes or changes to a temporary
//! table. Each action is then an ordinary statement that reads this table, and may cause others.

use std::collections::BTreeSet;
use std::sync::Arc;

use arrow_array::{ArrayRef, BooleanArray, RecordBatch};
use arrow_schema::{DataType, Field};
use futures::FutureExt as _;
use lakewright_proto::{Error, ErrorCode, quote};

use super::change::Change;
use super::constraints::first_value;
use super::edit::Edit;
use super::execute::Execution;
use super::queries;
use super::references::violation;
use super::steps::Kind;
use crate::relations::tables::SavedTable;
use crate::relations::tables::constraints::{Reference, column_named};
use crate::relations::tables::definition::ReferentialAction;
use crate::relations::tables::files::batch_of;
use crate::relations::tables::rows::Rows;
use crate::relations::views::{Heading, Views, invalid};
use crate::statements::syntax::ViewName;

/// Maximum changes of referenced tables that one statement causes, such as levels of a hierarchy.
const MAX_ROUNDS: usize = 1_000;
const IS_DELETED: &str = "is_deleted";

/// Returns the columns of a table that foreign keys with an action reference.
pub(super) fn watched_columns(views: &Views, key: &str) -> Vec<String> {
    let mut all = BTreeSet::new();
    for reference in views.references().iter().filter(|reference| reference.parent == key) {
        if [reference.options.on_delete, reference.options.on_update]
            != [ReferentialAction::NoAction; 2]
        {
            all.extend(reference.referenced.iter().filter_map(|sql| column_named(sql)));
        }
    }
    all.into_iter().collect()
}

/// Collects the watched columns of the rows that a statement deletes or updates.
pub(crate) struct KeyLog<'a> {
    /// Has the columns `old_0`, `old_1` and so on, then `new_0` and so on, and [`IS_DELETED`].
    edit: Edit<'a>,
    columns: Vec<String>,
    kinds: Vec<Kind>,
}

/// The result of a [`KeyLog`].
pub(crate) struct ChangedKeys {
    parent: String,
    columns: Vec<String>,
    kinds: Vec<Kind>,
    rows: SavedTable,
}

impl KeyLog<'_> {
    /// Adds the former values of some rows. Unless they are deleted, `new` has their replacements.
    pub async fn add(
        &mut self,
        kind: Kind,
        old: &RecordBatch,
        new: &RecordBatch,
    ) -> Result<(), Error> {
        let count = old.num_rows();
        let mut values = old.columns().to_vec();
        if count == 0 {
            return Ok(());
        } else if !self.kinds.contains(&kind) {
            self.kinds.push(kind);
        }
        for (name, old) in self.columns.iter().zip(old.columns()) {
            values.push(Arc::clone(new.column_by_name(name).unwrap_or(old)));
        }
        values.push(Arc::new(BooleanArray::from(vec![kind == Kind::Delete; count])) as ArrayRef);
        let rows = batch_of(&self.edit.table.column_names(), values, count)?;
        self.edit.write(rows).boxed().await.map(drop)
    }

    /// Returns the keys, if there are any. `changed` is the table after the statement.
    pub(super) async fn finish(
        self,
        key: &str,
        changed: &SavedTable,
    ) -> Result<Option<ChangedKeys>, Error> {
        let Self { mut edit, columns, kinds } = self;
        if kinds.contains(&Kind::Update) {
            // New keys are copied to other tables, and masks must follow them.
            let from = queries::show(&mut edit.planner, key, changed.clone())?;
            let values: Vec<_> = columns.iter().map(|name| quote::identifier(name)).collect();
            let names: Vec<_> = (0..columns.len()).map(|at| format!("new_{at}")).collect();
            edit.plan(&format!("SELECT {} FROM {from}", values.join(", ")), &names).boxed().await?;
        }
        let parent = key.to_owned();
        let rows = edit.finish().boxed().await?;
        Ok((!kinds.is_empty()).then_some(ChangedKeys { parent, columns, kinds, rows }))
    }
}

impl ChangedKeys {
    /// Returns the position of each referenced column among those that were copied.
    fn positions(&self, reference: &Reference) -> Option<Vec<usize>> {
        let position = |sql: &String| {
            let name = column_named(sql)?;
            self.columns.iter().position(|column| *column == name)
        };
        reference.referenced.iter().map(position).collect()
    }
}

impl Execution<'_> {
    /// Returns a log for these columns of a table.
    pub(super) fn key_log(
        &self,
        table: &SavedTable,
        columns: &[String],
    ) -> Result<KeyLog<'_>, Error> {
        let stored = table.rows().map_or(Ok(Vec::new()), |rows| rows.fields(table))?;
        let (key, mut view) =
            queries::temporary("keys", SavedTable::new(Heading::new(table.owner)));
        let mut fields = Vec::new();
        for age in ["old", "new"] {
            let positions = columns.iter().filter_map(|name| table.position(name));
            for (number, at) in positions.enumerate() {
                let name = format!("{age}_{number}");
                let (column, listed) = &table.columns[at];
                fields.extend(stored.get(at).map(|field| field.clone().with_name(&name)));
                let named = table.type_names.get(column);
                view.type_names.extend(named.map(|of| (name.clone(), of.clone())));
                view.columns.push((name, listed.clone()));
            }
        }
        fields.push(Field::new(IS_DELETED, DataType::Boolean, true));
        view.columns.push((IS_DELETED.to_owned(), DataType::Boolean.to_string()));
        let rows = Rows::empty(&self.reader.scope, self.host, &key, &fields)?;
        let edit = self.edit(&key, view.with_rows(rows.clone()), rows)?;
        Ok(KeyLog { edit, columns: columns.to_vec(), kinds: Vec::new() })
    }

    /// Runs the actions for the keys that the statement has changed. They do not count as its rows.
    pub(super) async fn run_actions(&mut self) -> Result<(), Error> {
        let count = self.count;
        let returned = self.returned.take();
        for _ in 0..MAX_ROUNDS {
            let Some(keys) = self.changed_keys.pop_front() else { break };
            let mut all = Vec::new();
            for reference in self
                .views
                .references()
                .into_iter()
                .filter(|reference| reference.parent == keys.parent)
            {
                all.extend(keys.kinds.iter().map(|kind| match kind {
                    Kind::Delete => (reference.options.on_delete, *kind, reference.clone()),
                    _ => (reference.options.on_update, *kind, reference.clone()),
                }));
            }
            // Another action must not remove the rows that forbid the change.
            all.sort_by_key(|(action, ..)| *action != ReferentialAction::Restrict);
            all.retain(|(action, ..)| *action != ReferentialAction::NoAction);
            for (action, kind, reference) in all {
                self.reader = self.reader.with_draft(self.views.clone())?;
                self.run_action(action, kind, &reference, &keys).boxed().await?;
            }
        }
        if !self.changed_keys.is_empty() {
            let message = format!(
                "the actions of foreign keys go deeper than {MAX_ROUNDS} levels; change the \
                 referencing rows first"
            );
            return Err(Error::new(ErrorCode::ResourceExhausted, message));
        }
        self.count = count;
        self.returned = returned;
        Ok(())
    }

    async fn run_action(
        &mut self,
        action: ReferentialAction,
        kind: Kind,
        reference: &Reference,
        keys: &ChangedKeys,
    ) -> Result<(), Error> {
        let Some(positions) = keys.positions(reference) else { return Ok(()) };
        let join_columns = |separator: &str, item: &dyn Fn(&str, usize) -> String| {
            let pairs = reference.columns.iter().zip(&positions);
            pairs.map(|(column, at)| item(column, *at)).collect::<Vec<_>>().join(separator)
        };
        let same = join_columns(" AND ", &|column, at| format!("c.{column} = k.old_{at}"));
        let differs =
            join_columns(" OR ", &|_, at| format!("(k.old_{at} IS DISTINCT FROM k.new_{at})"));
        let condition = match kind {
            Kind::Delete => format!("{same} AND k.{IS_DELETED}"),
            _ => format!("{same} AND NOT k.{IS_DELETED} AND ({differs})"),
        };
        let assignments = join_columns(", ", &|column, at| match action {
            ReferentialAction::SetNull => format!("{column} = NULL"),
            ReferentialAction::SetDefault => format!("{column} = DEFAULT"),
            _ => format!("{column} = k.new_{at}"),
        });
        let mut parts = self.begin_parts();
        let child = quote::identifier(&reference.child);
        let keys_table = self.hold(&mut parts, keys.rows.clone(), "")?;
        let from = format!("{keys_table} AS k WHERE {condition}");
        let table = self.table_at(&reference.child)?.clone();
        let mut near = self.rows_of(&reference.child, &table)?;
        if let Some(changed) = keys.rows.rows() {
            let old = Vec::from_iter(positions.iter().map(|at| format!("old_{at}")));
            near = near.referenced_by(changed, &[(&reference.columns, &old)])?;
        }
        if action == ReferentialAction::Restrict {
            let mut planner = queries::writing(&self.reader.scope)?;
            queries::show(&mut planner, &reference.child, table.with_rows(near))?;
            let sql = format!("SELECT 1 FROM gold.{child} AS c, {from}");
            if first_value(&planner, &sql).boxed().await?.is_some() {
                let cause = format!("its key in {} is still referenced", reference.parent);
                return Err(violation(reference, &cause));
            }
        } else {
            let sql = match (action, kind) {
                (ReferentialAction::Cascade, Kind::Delete) => {
                    format!("DELETE FROM gold.{child} AS c USING {from}")
                }
                _ => format!("UPDATE gold.{child} AS c SET {assignments} FROM {from}"),
            };
            let change =
                Change::parse(&sql)?.ok_or_else(|| invalid(format!("cannot run {sql}")))?;
            self.candidates = Some(near);
            self.change(&change).boxed().await?;
        }
        self.end_parts(parts);
        Ok(())
    }

    /// Empties tables, and with `cascade` all that reference them.
    pub(super) fn truncate_all(
        &mut self,
        names: &[ViewName],
        restarts: bool,
        cascade: bool,
    ) -> Result<(), Error> {
        let references = if cascade { self.views.references() } else { Vec::new() };
        let mut pending = names.to_vec();
        let mut done = BTreeSet::new();
        while let Some(name) = pending.pop() {
            let (key, _) = self.table(&name)?;
            if done.insert(key.clone()) {
                self.truncate(&name, restarts)?;
                let children = references.iter().filter(|reference| reference.parent == key);
                pending.extend(
                    children
                        .map(|reference| ViewName(vec!["gold".into(), reference.child.clone()])),
                );
            }
        }
        Ok(())
    }
}
