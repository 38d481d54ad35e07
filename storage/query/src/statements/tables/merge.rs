//! Prepares the source of a `MERGE`, so that all clauses get the same rows, and a small source
//! reads little of the target.
//!
//! The **key** is the pairs of columns, one of the target and one of the source, that the `ON`
//! condition requires to be equal.

use std::sync::Arc;

use datafusion::sql::sqlparser::ast::{BinaryOperator, Expr};
use futures::FutureExt as _;
use lakewright_proto::{Error, quote};
use lakewright_sql::compose;
use lakewright_sql::statement::Fragment;

use super::change::{Action, Match, TableChange};
use super::execute::Execution;
use crate::planning::stability::unstable_function;
use crate::relations::names::normalized;
use crate::relations::tables::SavedTable;
use crate::relations::tables::rows::{MAX_LOOKUPS, Rows};
use crate::relations::views::{SavedRelation, invalid};
use crate::statements::marts_read;
use crate::statements::views::check;

/// The names of a column of the target and of one of the source.
type Pair = (String, String);

/// What has been computed of a source.
#[derive(Default)]
pub(super) struct ComputedSource {
    /// Its rows, which the clauses then read instead of it.
    pub rows: Option<SavedTable>,
    /// The key, and a table with the source's columns of it. Set if the statement needs only the
    /// target's rows that have these values.
    key: Option<(Vec<Pair>, SavedTable)>,
}

impl ComputedSource {
    /// Returns the target's rows for the queries of the clauses. `has_zone` is set if the session
    /// has a time zone.
    pub fn matching(&self, target: Rows, has_zone: bool) -> Result<Rows, Error> {
        let Some((key, values)) = &self.key else { return Ok(target) };
        let Some(values) = values.rows() else { return Ok(target) };
        // The zone decides which instant equals a date or a local time.
        let is_compared_as_stored = |(name, _): &&Pair| {
            let field = target.layout.schema.field_with_name(name);
            field.is_ok_and(|field| !has_zone || !field.data_type().is_temporal())
        };
        let (columns, source_columns): (Vec<_>, Vec<_>) = key
            .iter()
            .filter(is_compared_as_stored)
            .map(|(name, other)| (quote::identifier(name), quote::identifier(other)))
            .unzip();
        target.referenced_by(values, &[(&columns, &source_columns)])
    }
}

/// Returns the key of a statement, or nothing if it may read rows of the target that match none.
fn key_of(change: &TableChange) -> Vec<Pair> {
    let mut key = Vec::new();
    let Action::Merge { source, on, clauses } = &change.action else { return key };
    let Some(alias) = &source.alias else { return key };
    if source.precedes_query || clauses.iter().any(|(rows, _)| *rows == Match::OnlyTarget) {
        return key;
    }
    let target = change.short_name();
    let mut conditions = Vec::from_iter(on.as_expr());
    while let Some(condition) = conditions.pop() {
        match condition {
            Expr::Nested(inner) => conditions.push(inner),
            Expr::BinaryOp { left, op: BinaryOperator::And, right } => {
                conditions.extend([left.as_ref(), right.as_ref()]);
            }
            Expr::BinaryOp { left, op: BinaryOperator::Eq, right } => {
                let pair = |a: &Expr, b: &Expr| column_of(a, &target).zip(column_of(b, alias));
                key.extend(pair(left, right).or_else(|| pair(right, left)));
            }
            _ => {}
        }
    }
    key
}

/// Returns the name in `relation.name`. The relation is quoted.
fn column_of(expr: &Expr, relation: &str) -> Option<String> {
    let Expr::CompoundIdentifier(parts) = expr else { return None };
    let [qualifier, name] = parts.as_slice() else { return None };
    (quote::identifier(&normalized(qualifier)) == relation).then(|| normalized(name))
}

impl Execution<'_> {
    /// Computes what a `MERGE` into the table `target` needs of its source. Other statements need
    /// nothing.
    pub(super) async fn merge_source(
        &mut self,
        change: &TableChange,
        target: &str,
        with: &Fragment,
    ) -> Result<ComputedSource, Error> {
        let nothing = ComputedSource::default();
        let Action::Merge { source, clauses, .. } = &change.action else { return Ok(nothing) };
        let key = key_of(change);
        let has_one_clause = clauses.len() == 1;
        if has_one_clause && key.is_empty() {
            return Ok(nothing);
        }
        let Some(alias) = &source.alias else {
            let rows = compose!("{} SELECT 1 FROM {}", with, &source.table).to_sql();
            let planned = self.reader.plan_statement(&rows).await?;
            let message = "a join in MERGE cannot call a volatile function; use a subquery";
            return unstable_function(planned.plan())
                .map(|_| nothing)
                .map_err(|_| invalid(message));
        };
        let sql = compose!("{} SELECT * FROM {}", with, &source.table);
        let named = check::relations_in(&self.reader, sql.to_sql(), self.by.first).await?;
        let is_named = |name: &str| named.contains(&format!("gold.{name}"));
        let is_view =
            |(name, view): (&String, &Arc<SavedRelation>)| !view.is_table() && is_named(name);
        let is_computed = source.is_query || !with.is_empty() || self.views.all.iter().any(is_view);
        if is_computed && !has_one_clause {
            let rows = self.scratch(sql.printed(), true).await?;
            let key = (!key.is_empty()).then(|| (key, rows.clone()));
            return Ok(ComputedSource { rows: Some(rows), key });
        }
        if key.is_empty() {
            return Ok(nothing);
        }
        // The clauses read the source again, which must be cheap and give the same rows.
        let is_repeatable = match is_computed {
            true => {
                let planned = self.reader.plan_statement(&sql.to_sql()).await?;
                planned.reads_nothing()? && unstable_function(planned.plan()).is_ok()
            }
            false => {
                let is_stored =
                    |name: &String| name.starts_with("gold.") || name.starts_with("silver.");
                named.first().is_some_and(is_stored)
                    && !is_named(target)
                    && !marts_read::may_be_among(&self.reader.scope, &named)?
            }
        };
        if !is_repeatable {
            return Ok(nothing);
        }
        self.key_values(key, (&source.table, alias), with).boxed().await
    }

    /// Computes only the source's columns of the key.
    async fn key_values(
        &mut self,
        mut key: Vec<Pair>,
        (source, alias): (&Fragment, &str),
        with: &Fragment,
    ) -> Result<ComputedSource, Error> {
        let mut columns = Vec::new();
        // The source's own names may repeat, or be reserved in a table.
        for (at, (_, name)) in key.iter_mut().enumerate() {
            columns.push(format!("{alias}.{} AS key_{at}", quote::identifier(name)));
            *name = format!("key_{at}");
        }
        // One row more than can be looked up shows that the source is too large.
        let limit = (MAX_LOOKUPS + 1).to_string();
        let sql =
            compose!("{} SELECT {} FROM {} LIMIT {}", with, columns.join(", "), source, limit);
        let values = self.scratch(sql.printed(), true).await?;
        Ok(ComputedSource { rows: None, key: Some((key, values)) })
    }
}
