//! Carries the rules for missing exchange rates from converted columns to the marts that read them.
//!
//! A mart that keeps the columns which a rule reads gets the same rule. In any other, a null may also
//! stand for an absent amount, so it counts only while a [`RateCheck`] finds that the source lacks a
//! rate.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;

use lakewright_proto::quote;

use super::lineage::{Lineage, Table};
use super::model::Draft;
use super::rates::{Rule, first_of};
use super::source::{MartQuery, Shape, Source};
use crate::definitions::{CURRENCY, RateCheck};
use crate::parse::sql::Sql;
use crate::parse::values::TableName;

/// The currency of a row, if there is no rate for it.
const UNKNOWN_CURRENCY: &str = "CASE WHEN upper(CAST(currency AS TEXT)) NOT IN \
    (SELECT r.currency FROM system.rates AS r) THEN nullif(nullif(upper(CAST(currency AS TEXT)), ''), 'USD') END";

/// Finds the rules of tables.
pub(super) struct Tracer<'a> {
    sources: &'a [Arc<Source>],
    traced: BTreeMap<Table, Vec<Rule>>,
}

fn rate_check((schema, table): &Table, currency: String) -> RateCheck {
    let mut hash = DefaultHasher::new();
    (schema, table, &currency).hash(&mut hash);
    let name = format!("__rate_check_{:x}", hash.finish());
    RateCheck { name, schema: schema.clone(), table: table.clone(), currency }
}

/// Returns the checks that find any row of a table for which one of its rules holds.
fn checks_of(table: &Table, rules: &[&Rule]) -> Vec<RateCheck> {
    let mut checks = Vec::new();
    for rule in rules {
        match rule.checks.is_empty() {
            true => checks.push(rate_check(table, rule.currency.clone())),
            false => checks.extend(rule.checks.iter().cloned()),
        }
    }
    checks
}

/// Returns the SQL of a rule over a mart, if that has copies of all columns that the rule reads.
fn over_copies(rule: &Rule, table: &Table, lineage: &Lineage) -> Option<String> {
    let sql = Sql::parse(&rule.currency).ok().filter(|_| rule.checks.is_empty())?;
    let mut copies = BTreeMap::new();
    for column in &sql.columns {
        let copy = quote::identifier(&lineage.copy_of(table, column)?);
        copies.insert(column.clone(), Sql::parse(&copy).ok()?);
    }
    sql.inline(&copies).ok().map(|sql| sql.text)
}

impl<'a> Tracer<'a> {
    pub(super) fn new(sources: &'a [Arc<Source>]) -> Self {
        Self { sources, traced: BTreeMap::new() }
    }

    fn shape(&self, pack: &str, (schema, name): &Table) -> Shape {
        Shape::find(self.sources, pack, &TableName { schema: schema.clone(), name: name.clone() })
    }

    fn rules(&mut self, pack: &str, table: &Table) -> Vec<Rule> {
        if let Some(rules) = self.traced.get(table) {
            return rules.clone();
        }
        // This ends a cycle of marts, which the planner reports.
        self.traced.insert(table.clone(), Vec::new());
        let mut shape = Draft::with_builtin_rules(self.sources, &table.1, self.shape(pack, table));
        let added = self.added_rules(&shape);
        shape.rate_rules.extend(added);
        self.traced.insert(table.clone(), shape.rate_rules.clone());
        shape.rate_rules
    }

    /// Returns the rule of a column that a model takes from a joined table.
    pub(super) fn of_joined(
        &mut self,
        pack: &str,
        table: &Table,
        column: &str,
        name: &str,
    ) -> Option<Rule> {
        let rules = self.rules(pack, table);
        let applies = |rule: &&Rule| rule.columns.iter().all(|read| read == column);
        let checks = checks_of(table, &Vec::from_iter(rules.iter().filter(applies)));
        let currency = first_of(checks.iter().map(|check| check.name.clone()).collect())?;
        Some(Rule { checks, ..Rule::of_null(name, &currency).inferred() })
    }

    /// Returns rules for those columns of a mart that have none yet.
    pub(super) fn added_rules(&mut self, shape: &Shape) -> Vec<Rule> {
        let Some(query) = &shape.query else { return Vec::new() };
        let mut names =
            BTreeSet::from_iter(query.lineage.named.iter().map(|(name, _)| name.clone()));
        for table in &query.lineage.passed {
            names.extend(self.rules(&query.pack, table).into_iter().flat_map(|rule| rule.columns));
        }
        names.retain(|name| {
            let has_rule = shape.rate_rules.iter().any(|rule| rule.columns.iter().eq([name]));
            !name.is_empty() && !has_rule && (!query.omits_amounts || name.contains("usd"))
        });
        names.iter().filter_map(|name| self.of_column(shape, query, name)).collect()
    }

    fn of_column(&mut self, shape: &Shape, query: &MartQuery, name: &str) -> Option<Rule> {
        let mut exact = Vec::new();
        let mut checks = Vec::new();
        let mut has_rate = false;
        for (table, read) in &query.lineage.column(name).columns {
            has_rate |=
                table.0.as_deref() == Some("system") && table.1 == "rates" && read.contains("rate");
            let rules = self.rules(&query.pack, table);
            for rule in rules.iter().filter(|rule| rule.columns.is_subset(read)) {
                exact.push(over_copies(rule, table, &query.lineage));
                checks.extend(checks_of(table, &[rule]));
            }
        }
        let exact: Option<Vec<String>> = exact.into_iter().collect();
        let mut currencies = Vec::new();
        if let Some(exact) = exact.filter(|_| !query.omits_amounts) {
            currencies = exact;
            checks.clear();
        }
        if has_rate && query.omits_amounts {
            let has_currency =
                |table: &&Table| self.shape(&query.pack, table).columns.contains(CURRENCY);
            let tables = query.tables.iter().filter(has_currency);
            checks.extend(tables.map(|table| rate_check(table, UNKNOWN_CURRENCY.to_owned())));
        } else if has_rate {
            // Only the row itself can show that its join found no rate.
            if !checks.is_empty() {
                return Some(Rule::of_null(name, "''").inferred());
            }
            currencies.push(match shape.columns.contains(CURRENCY) {
                true => format!("nullif(CAST({CURRENCY} AS TEXT), 'USD')"),
                false => "''".to_owned(),
            });
        }
        checks.sort();
        checks.dedup();
        currencies.extend(checks.iter().map(|check| check.name.clone()));
        let currency = first_of(currencies)?;
        Some(match query.omits_amounts {
            true => Rule { checks, ..Rule::of_any_value(name, currency) },
            false => Rule { checks, ..Rule::of_null(name, &currency).inferred() },
        })
    }
}
