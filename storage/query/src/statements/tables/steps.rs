//! Translates a statement that changes rows into queries. All of them read the table as it was
//! before the statement, and return the rows to add and the addresses of the rows to delete.

use lakewright_proto::{Error, quote};
use lakewright_sql::compose;
use lakewright_sql::statement::Fragment;

use super::change::{Assignments, Clause, Effect, Match, OnConflict, TableChange};
use super::columns::{self, output};
use crate::planning::client::sequences::may_read_sequences;
use crate::relations::tables::SavedTable;
use crate::relations::tables::constraints::{canonical, column_uses};
use crate::relations::tables::definition::Constraint;
use crate::relations::tables::listing::ConstraintKind;
use crate::relations::tables::scan::STORED;
use crate::relations::views::{Views, invalid};

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Kind {
    #[default]
    Insert,
    Update,
    Delete,
}

/// A query whose result has the columns that the next fields describe, in their order. Unless it
/// inserts, the last column is the address of the row to delete.
#[derive(Default)]
pub(crate) struct Step {
    pub sql: Fragment,
    /// The columns of the new row, or those of a deleted row that is returned.
    pub columns: Vec<String>,
    /// The widths of the keys that must not repeat.
    pub keys: Vec<usize>,
    /// The positions of the `columns` that keep their values, which follow as they are stored.
    pub stored: Vec<usize>,
    /// The number of further values that `RETURNING` needs.
    pub carried: usize,
    /// The number of former values that the actions of foreign keys need.
    pub watched: usize,
    pub kind: Kind,
    /// Whether it deletes rows or assigns a column of a unique key.
    pub loses_keys: bool,
    /// Whether a repeated key or address is an error. Otherwise its row is skipped.
    pub is_strict: bool,
    /// A query that returns the new rows, and perhaps others, without reading the table.
    pub origin: Option<Fragment>,
}

pub(crate) struct Steps<'a> {
    pub change: &'a TableChange,
    /// The `WITH` clause, or nothing.
    pub with: &'a Fragment,
    pub table: &'a SavedTable,
    /// The columns whose dates are converted to the session's time zone.
    pub dated: Vec<String>,
    /// The columns of other relations that `RETURNING` reads.
    pub carried: Vec<String>,
    /// The columns whose changes cause the actions of foreign keys.
    pub watched: Vec<String>,
    /// The column that has the address of a row.
    pub address: &'a str,
}

pub(super) fn is_default(value: &Fragment) -> bool {
    columns::is_default(&value.text())
}

/// Returns the expression that assigns a value or `DEFAULT` to a column.
pub(super) fn assigned(table: &SavedTable, column: &str, value: &Fragment) -> Fragment {
    match is_default(value) {
        true => table.assigned(column, "DEFAULT").into(),
        false => compose!(&table.assigned(column, "{}"), value),
    }
}

/// Returns the query of some values, without `FROM`.
pub(super) fn select(with: &Fragment, values: &[Fragment]) -> Fragment {
    let items =
        values.iter().enumerate().map(|(at, value)| compose!("{} AS {}", value, output(at)));
    let list = if values.is_empty() { "1".into() } else { Fragment::join(items, ", ") };
    compose!("{} SELECT {}", with, list)
}

impl Steps<'_> {
    fn name(&self) -> String {
        self.change.quoted_name()
    }

    fn relation(&self) -> String {
        let alias = self.change.alias.as_ref();
        alias.map_or_else(|| self.name(), |alias| format!("{} AS {alias}", self.name()))
    }

    fn qualifier(&self) -> String {
        self.change.alias.clone().unwrap_or_else(|| self.name())
    }

    fn query(&self, values: &[Fragment], from: &Fragment) -> Fragment {
        compose!("{} FROM {}", select(self.with, values), from)
    }

    /// Updates or deletes the rows that `from` returns under the name `qualifier`.
    fn replace(
        &self,
        set: Option<&Assignments>,
        qualifier: &str,
        from: &Fragment,
        carried: &[String],
    ) -> Result<Step, Error> {
        let column = |name: &str| format!("{qualifier}.{}", quote::identifier(name));
        let kind = if set.is_some() { Kind::Update } else { Kind::Delete };
        let mut step = Step { kind, carried: carried.len(), ..Step::default() };
        if set.is_some() || self.change.returning.is_some() {
            step.columns = self.table.column_names();
        }
        let targets = set.map(|set| self.table.targets(&set.columns, set.values.len()));
        let targets = targets.transpose()?.unwrap_or_default();
        let keys = self.table.unique_keys().concat();
        let mut in_keys = keys.iter().flat_map(|sql| column_uses(sql));
        step.loses_keys = set.is_none() || in_keys.any(|(name, _)| targets.contains(&name));
        let mut values = Vec::new();
        let mut stored = Vec::new();
        for (at, name) in step.columns.iter().enumerate() {
            let assignment = targets.iter().position(|target| target == name).zip(set);
            if let Some(value) = assignment.map(|(at, set)| &set.values[at]) {
                if !is_default(value) {
                    self.table.require_assignable(name)?;
                }
                values.push(assigned(self.table, name, value));
                continue;
            }
            values.push(self.table.copied(name, column(name)).into());
            if self.dated.contains(name) {
                step.stored.push(at);
                stored.push(column(&format!("{STORED}{name}")));
            }
        }
        let is_watched = set.is_none() || targets.iter().any(|name| self.watched.contains(name));
        let watched = self.watched.iter().filter(|_| is_watched).map(|name| {
            column(&format!("{}{name}", if self.dated.contains(name) { STORED } else { "" }))
        });
        let watched: Vec<_> = watched.collect();
        step.watched = watched.len();
        let others = [stored, carried.to_vec(), watched, vec![column(self.address)]].concat();
        values.extend(others.into_iter().map(Fragment::from));
        Ok(Step { sql: self.query(&values, from), ..step })
    }

    /// Inserts a row for each row of `from` that passes `filter`.
    fn add(
        &self,
        assignments: &Assignments,
        from: &Fragment,
        filter: Fragment,
    ) -> Result<Step, Error> {
        let targets = self.table.targets(&assignments.columns, assignments.values.len())?;
        let mut columns = Vec::new();
        let mut values = Vec::new();
        for (name, value) in targets.into_iter().zip(&assignments.values) {
            if !is_default(value) && !assignments.overriding.discards(self.table, &name) {
                assignments.overriding.admit(self.table, &name)?;
                values.push(assigned(self.table, &name, value));
                columns.push(name);
            }
        }
        let reads_sequences = may_read_sequences(&self.query(&values, from).text());
        for name in self.table.defaulted(&columns, reads_sequences) {
            values.push(self.table.assigned(&name, "DEFAULT").into());
            columns.push(name);
        }
        let origin = self.query(&values, from);
        let sql = compose!("{} {}", &origin, filter);
        Ok(Step { sql, columns, origin: Some(origin), ..Step::default() })
    }

    /// Inserts the rows of a query, whose columns are the values of `assignments`.
    pub fn insert(&self, assignments: &Assignments, sql: &Fragment) -> Result<Step, Error> {
        let names = Fragment::join(assignments.values.iter().cloned(), ", ");
        self.add(assignments, &compose!("({}) AS v ({})", sql, names), Fragment::default())
    }

    pub fn modify(&self, clause: &Clause) -> Result<Step, Error> {
        let others = self.change.other_tables();
        let from = compose!("{}{} WHERE ({})", self.relation(), others, &clause.condition);
        let set = if let Effect::Update(set) = &clause.effect { Some(set) } else { None };
        self.replace(set, &self.qualifier(), &from, &self.carried)
    }

    pub fn merge(
        &self,
        source: &Fragment,
        on: &Fragment,
        all: &[(Match, Clause)],
    ) -> Result<Vec<Step>, Error> {
        let target = self.relation();
        let qualifier = self.qualifier();
        let mut steps = Vec::new();
        let absent =
            |from: Fragment| compose!("AND NOT EXISTS (SELECT 1 FROM {} WHERE ({}))", from, on);
        for (at, (rows, clause)) in all.iter().enumerate() {
            let earlier = all[..at].iter().filter(|(other, _)| other == rows);
            let earlier =
                earlier.map(|(_, other)| compose!("WHEN ({}) THEN false", &other.condition));
            let applies = match Fragment::join(earlier, " ") {
                earlier if earlier.is_empty() => compose!("({})", &clause.condition),
                earlier => compose!("CASE {} ELSE ({}) END", earlier, &clause.condition),
            };
            let from = match rows {
                Match::Both => {
                    compose!("{} JOIN {} ON ({}) WHERE {}", &target, source, on, applies)
                }
                Match::OnlyTarget => {
                    compose!("{} WHERE {} {}", &target, applies, absent(source.clone()))
                }
                Match::OnlySource => compose!("{} WHERE {}", source, applies),
            };
            let step = match &clause.effect {
                Effect::Nothing => continue,
                Effect::Delete => self.replace(None, &qualifier, &from, &[])?,
                Effect::Update(set) => self.replace(Some(set), &qualifier, &from, &[])?,
                Effect::Insert(assignments) => {
                    self.add(assignments, &from, absent(Fragment::from(&target)))?
                }
            };
            steps.push(Step { is_strict: true, ..step });
        }
        Ok(steps)
    }

    /// Applies `ON CONFLICT` to the rows of the table `proposed`, given its [`arbiters`].
    pub fn upsert(
        &self,
        conflict: &OnConflict,
        keys: &[Vec<String>],
        proposed: &str,
    ) -> Result<Vec<Step>, Error> {
        let names = self.table.column_names();
        let columns: Vec<_> = names.iter().map(|name| quote::identifier(name)).collect();
        // The expressions of a key name no table, so each side computes them on its own.
        let keyed = |table: &str, key: &[String]| {
            let mut items = columns.clone();
            items.extend(
                Some(quote::identifier(self.address)).filter(|address| !columns.contains(address)),
            );
            items.extend(
                key.iter().enumerate().map(|(at, sql)| format!("{sql} AS lakewright_key_{at}")),
            );
            format!("(SELECT {} FROM {table})", items.join(", "))
        };
        let matched = |qualifier: &str, first: usize, width: usize| {
            let pairs = (first..first + width).map(|at| {
                format!("{qualifier}.lakewright_key_{at} = excluded.lakewright_key_{at}")
            });
            pairs.collect::<Vec<_>>().join(" AND ")
        };
        let parts = keys.concat();
        let old = keyed(&self.name(), &parts);
        let new = keyed(proposed, &parts);
        let mut conditions = vec!["true".to_owned()];
        let mut first = 0;
        for key in keys {
            let on = matched("present", first, key.len());
            conditions.push(format!("NOT EXISTS (SELECT 1 FROM {old} AS present WHERE {on})"));
            first += key.len();
        }
        let mut values = columns.clone();
        values.extend((0..parts.len()).map(|at| format!("lakewright_key_{at}")));
        let conditions = conditions.join(" AND ");
        let order = quote::identifier(self.address);
        // The rows are returned in the order in which they were proposed.
        let carried = self.change.returning.iter().map(|_| format!("excluded.{order}"));
        let carried: Vec<_> = carried.collect();
        values.extend_from_slice(&carried);
        let values: Vec<_> = values.into_iter().map(Fragment::from).collect();
        let from = format!("{new} AS excluded WHERE {conditions} ORDER BY {order}");
        let mut steps = vec![Step {
            sql: self.query(&values, &from.into()),
            columns: names,
            carried: carried.len(),
            keys: keys.iter().map(Vec::len).collect(),
            is_strict: matches!(conflict.clause.effect, Effect::Update(_)),
            ..Step::default()
        }];
        if let Clause { effect: Effect::Update(set), condition } = &conflict.clause {
            let qualifier = self.change.short_name();
            let on = matched(&qualifier, 0, keys.first().map_or(0, Vec::len));
            let join = format!("{old} AS {qualifier} JOIN {new} AS excluded ON {on}");
            let from = compose!("{} WHERE ({})", join, condition);
            steps.push(Step {
                is_strict: true,
                ..self.replace(Some(set), &qualifier, &from, &carried)?
            });
        }
        Ok(steps)
    }
}

/// Returns the unique keys of a table to which `ON CONFLICT` applies.
pub(super) fn arbiters(
    views: &Views,
    key: &str,
    conflict: &OnConflict,
) -> Result<Vec<Vec<String>>, Error> {
    let Some(table) = views.table(key) else { return Ok(Vec::new()) };
    let mut keys = table.unique_keys();
    let mut wanted = vec![conflict.key.clone()];
    if let Some(name) = &conflict.constraint {
        let named = table.definition.named.get(name);
        let mut listed = views.constraints_of(key).named.into_iter();
        match (named.map(|named| &named.constraint), listed.find(|listed| listed.name == *name)) {
            (Some(Constraint::Unique(key)), _) => wanted = vec![key.clone()],
            // The catalog invents the names of the constraints that early releases stored.
            (None, Some(invented)) => {
                if let ConstraintKind::Unique(columns) = invented.kind {
                    wanted = vec![columns.iter().map(|name| quote::identifier(name)).collect()];
                }
            }
            _ => {}
        }
    } else if conflict.key.is_empty() {
        return Ok(keys);
    } else if let Some(condition) = conflict.predicate.as_ref().map(Fragment::printed) {
        let partial = |sql: &String| format!("CASE WHEN {condition} THEN {sql} END");
        wanted.push(conflict.key.iter().map(partial).collect());
    }
    let wanted: Vec<_> = wanted.iter().map(|key| outline(key)).collect();
    keys.retain(|key| wanted.contains(&outline(key)));
    // A key of all rows also finds the conflicts of a partial one.
    keys.sort_by_key(|key| outline(key) != wanted[0]);
    keys.truncate(1);
    match keys.is_empty() {
        true => Err(invalid("no unique constraint matches the ON CONFLICT specification")),
        false => Ok(keys),
    }
}

/// Returns a key regardless of its order, of quotes and of parentheses, which dumps add.
fn outline(key: &[String]) -> Vec<Vec<String>> {
    let mut parts: Vec<_> = key.iter().map(|sql| canonical(sql)).collect();
    for tokens in &mut parts {
        tokens.retain(|token| token != "(" && token != ")");
    }
    parts.sort();
    parts
}
