//! Translates a statement that changes rows into queries. All of them read the table as it was
//! before the statement, and return the rows to add and the addresses of the rows to delete.

use lakewright_proto::{quote, Error};

use super::change::{Assignments, Change, Clause, Effect, Match, OnConflict};
use super::columns::{is_default, numbered, select_list};
use super::constraints::same_key;
use crate::relations::tables::definition::Constraint;
use crate::relations::views::{invalid, SavedView};

/// A query whose result has the new values, then any keys, and then any address.
#[derive(Default)]
pub(crate) struct Step {
    pub sql: String,
    /// The columns that get values, or `None` if it only deletes.
    pub columns: Option<Vec<String>>,
    /// The widths of the keys that must not repeat.
    pub keys: Vec<usize>,
    pub deletes: bool,
    /// Whether a repeated key or address is an error. Otherwise its row is skipped.
    pub is_strict: bool,
    /// A query that returns the new rows, and perhaps others, without reading the table.
    pub origin: Option<String>,
}

pub(crate) struct Steps<'a> {
    pub change: &'a Change,
    pub table: &'a SavedView,
    /// The column that has the address of a row.
    pub address: &'a str,
}

impl Steps<'_> {
    /// Returns the table's name as it was written.
    pub fn name(&self) -> String {
        let parts: Vec<_> = self.change.name.0.iter().map(|part| quote::identifier(part)).collect();
        parts.join(".")
    }

    fn relation(&self) -> String {
        let alias = self.change.alias.as_ref();
        alias.map_or_else(|| self.name(), |alias| format!("{} AS {alias}", self.name()))
    }

    fn qualifier(&self) -> String {
        self.change.alias.clone().unwrap_or_else(|| self.name())
    }

    fn query(&self, values: &[String], from: &str) -> String {
        let list = if values.is_empty() { "1".to_owned() } else { select_list(values) };
        format!("{} SELECT {list} FROM {from}", self.change.with)
    }

    /// Updates or deletes the rows that `from` returns under the name `own`.
    fn replace(&self, set: Option<&Assignments>, own: &str, from: &str) -> Result<Step, Error> {
        let column = |name: &str| format!("{own}.{}", quote::identifier(name));
        let mut values = Vec::new();
        if let Some(set) = set {
            let targets = self.table.targets(&set.columns, set.values.len())?;
            values.extend(self.table.columns.iter().map(|(name, _)| {
                let at = targets.iter().position(|target| target == name);
                at.map_or_else(|| column(name), |at| self.table.assigned(name, &set.values[at]))
            }));
        }
        values.push(column(self.address));
        let columns = set.map(|_| self.table.column_names());
        Ok(Step { sql: self.query(&values, from), columns, deletes: true, ..Step::default() })
    }

    /// Inserts a row for each row of `from` that passes `filter`.
    fn add(&self, given: &Assignments, from: &str, filter: &str) -> Result<Step, Error> {
        let targets = self.table.targets(&given.columns, given.values.len())?;
        let (mut columns, mut values) = (Vec::new(), Vec::new());
        for (name, value) in targets.into_iter().zip(&given.values) {
            if !is_default(value) {
                values.push(self.table.assigned(&name, value));
                columns.push(name);
            }
        }
        for name in self.table.defaulted(&columns) {
            values.push(self.table.assigned(&name, "DEFAULT"));
            columns.push(name);
        }
        let origin = self.query(&values, from);
        let sql = format!("{origin} {filter}");
        Ok(Step { sql, columns: Some(columns), origin: Some(origin), ..Step::default() })
    }

    /// Inserts the rows of a query that has `width` columns.
    pub fn insert(&self, columns: &[String], sql: &str, width: usize) -> Result<Step, Error> {
        let given = Assignments { columns: columns.to_vec(), values: numbered(width) };
        self.add(&given, &format!("({sql}) AS v ({})", given.values.join(", ")), "")
    }

    pub fn modify(&self, from: Option<&str>, clause: &Clause) -> Result<Step, Error> {
        let others = from.map(|from| format!(", {from}")).unwrap_or_default();
        let from = format!("{}{others} WHERE ({})", self.relation(), clause.condition);
        let set = if let Effect::Update(set) = &clause.effect { Some(set) } else { None };
        self.replace(set, &self.qualifier(), &from)
    }

    pub fn merge(
        &self,
        source: &str,
        on: &str,
        all: &[(Match, Clause)],
    ) -> Result<Vec<Step>, Error> {
        let (target, own, mut steps) = (self.relation(), self.qualifier(), Vec::new());
        let absent = |from: &str| format!("AND NOT EXISTS (SELECT 1 FROM {from} WHERE ({on}))");
        for (at, (rows, clause)) in all.iter().enumerate() {
            let earlier = all[..at].iter().filter(|(other, _)| other == rows);
            let earlier: Vec<_> =
                earlier.map(|(_, own)| format!("WHEN ({}) THEN false", own.condition)).collect();
            let applies = match earlier.as_slice() {
                [] => format!("({})", clause.condition),
                _ => format!("CASE {} ELSE ({}) END", earlier.join(" "), clause.condition),
            };
            let from = match rows {
                Match::Both => format!("{target} JOIN {source} ON ({on}) WHERE {applies}"),
                Match::OnlyTarget => format!("{target} WHERE {applies} {}", absent(source)),
                Match::OnlySource => format!("{source} WHERE {applies}"),
            };
            let step = match &clause.effect {
                Effect::Nothing => continue,
                Effect::Delete => self.replace(None, &own, &from)?,
                Effect::Update(set) => self.replace(Some(set), &own, &from)?,
                Effect::Insert(given) => self.add(given, &from, &absent(&target))?,
            };
            steps.push(Step { is_strict: true, ..step });
        }
        Ok(steps)
    }

    /// Applies `ON CONFLICT` to the rows of the table `proposed`.
    pub fn upsert(&self, conflict: &OnConflict, proposed: &str) -> Result<Vec<Step>, Error> {
        let mut keys = self.table.unique_keys();
        keys.retain(|key| conflict.key.is_empty() || same_key(key, &conflict.key));
        if let Some(name) = &conflict.constraint {
            let named = self.table.table.as_ref().and_then(|table| table.named.get(name));
            keys.retain(|key| {
                named.is_some_and(|own| own.constraint == Constraint::Unique(key.clone()))
            });
        }
        if keys.is_empty() && (!conflict.key.is_empty() || conflict.constraint.is_some()) {
            return Err(invalid("no unique constraint matches the ON CONFLICT specification"));
        }
        let names = self.table.column_names();
        let columns: Vec<_> = names.iter().map(|name| quote::identifier(name)).collect();
        // The expressions of a key name no table, so each side computes them on its own.
        let keyed = |table: &str, key: &[String]| {
            let mut items = columns.clone();
            items
                .extend(Some(quote::identifier(self.address)).filter(|own| !columns.contains(own)));
            items.extend(
                key.iter().enumerate().map(|(at, sql)| format!("{sql} AS lakewright_key_{at}")),
            );
            format!("(SELECT {} FROM {table})", items.join(", "))
        };
        let matched = |own: &str, first: usize, width: usize| {
            let pairs = (first..first + width)
                .map(|at| format!("{own}.lakewright_key_{at} = excluded.lakewright_key_{at}"));
            pairs.collect::<Vec<_>>().join(" AND ")
        };
        let parts = keys.concat();
        let (old, new) = (keyed(&self.name(), &parts), keyed(proposed, &parts));
        let (mut conditions, mut first) = (vec!["true".to_owned()], 0);
        for key in &keys {
            let on = matched("present", first, key.len());
            conditions.push(format!("NOT EXISTS (SELECT 1 FROM {old} AS present WHERE {on})"));
            first += key.len();
        }
        let mut values = columns.clone();
        values.extend((0..parts.len()).map(|at| format!("lakewright_key_{at}")));
        let (conditions, order) = (conditions.join(" AND "), quote::identifier(self.address));
        let mut steps = vec![Step {
            sql: self
                .query(&values, &format!("{new} AS excluded WHERE {conditions} ORDER BY {order}")),
            columns: Some(names),
            keys: keys.iter().map(Vec::len).collect(),
            is_strict: matches!(conflict.clause.effect, Effect::Update(_)),
            ..Step::default()
        }];
        if let Clause { effect: Effect::Update(set), condition } = &conflict.clause {
            let name = self.change.name.0.last().map(|name| quote::identifier(name));
            let own = self.change.alias.clone().or(name).unwrap_or_default();
            let on = matched(&own, 0, keys.first().map_or(0, Vec::len));
            let from = format!("{old} AS {own} JOIN {new} AS excluded ON {on} WHERE ({condition})");
            steps.push(Step { is_strict: true, ..self.replace(Some(set), &own, &from)? });
        }
        Ok(steps)
    }
}
