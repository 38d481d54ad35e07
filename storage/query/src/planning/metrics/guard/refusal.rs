//! Builds errors that end with a statement that works.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::DataFusionError;
use datafusion::logical_expr::{Expr, Operator, binary_expr, ident};
use datafusion::sql::parser::Statement;
use datafusion::sql::sqlparser::ast;
use datafusion::sql::unparser::Unparser;
use datafusion::sql::unparser::dialect::CustomDialectBuilder;
use lakewright_metrics::{KNOWN_AT, SCHEMA};
use lakewright_proto::{Error, ErrorCode, quote};
use lakewright_sql::rewrite::precedence::call;
use lakewright_sql::statement::Sql;
use lakewright_sql::walk::{Rewrite as _, visit_expressions_mut, visit_relations};

use crate::planning::metrics::formula::Measure;
use crate::planning::metrics::plans::{columns_of, intern, subquery};
use crate::planning::metrics::provider::ModelTable;
use crate::planning::metrics::{self, time};
use crate::planning::planner::Planner;

/// The reserved words that are plausible as column names.
const RESERVED: [&str; 14] = [
    "all", "case", "distinct", "end", "from", "group", "interval", "limit", "order", "select",
    "table", "top", "user", "where",
];

/// Quotes a name only if necessary.
fn identifier(name: &str) -> String {
    let is_simple = name.chars().all(|c| matches!(c, 'a'..='z' | '0'..='9' | '_'))
        && !name.starts_with(|c: char| c.is_ascii_digit());
    if is_simple && !RESERVED.contains(&name) { name.to_owned() } else { quote::identifier(name) }
}

pub(super) fn bare(metric: &str) -> String {
    format!(
        "{metric} is a metric, so it has a value only for a group of rows; write \
         MEASURE({metric}) in SELECT, HAVING or ORDER BY"
    )
}

/// Explains why a metric cannot be grouped or filtered by an expression of these columns.
pub(in crate::planning::metrics) fn misfit(
    table: &ModelTable,
    measure: Measure<'_>,
    columns: &BTreeSet<String>,
) -> Option<String> {
    let metric = measure.metric;
    let name = &measure.metric.name;
    if let Some(column) = columns.iter().find(|column| !metric.allows(column)) {
        let allowed = match metric.dimensions.is_empty() {
            true => "it has no dimensions".to_owned(),
            false => format!("its dimensions are {}", metric.dimensions.join(", ")),
        };
        return Some(format!("dimension {column} does not apply to metric {name}; {allowed}"));
    }
    if !time::is_timed(measure) {
        return None;
    }
    let (grains, others): (Vec<&String>, Vec<&String>) =
        columns.iter().partition(|column| time::grain(table, column).is_some());
    if let Some(time) = table.model.time.as_ref().filter(|time| others.contains(time)) {
        let grain = table.model.grains.first()?.name();
        return Some(format!(
            "metric {name} is computed for whole periods; use {grain} instead of {time}"
        ));
    }
    Some(format!(
        "metric {name} uses the same periods for all groups, so {} and {} cannot be combined in \
         one condition or key",
        grains.first()?,
        others.first()?
    ))
}

/// A query of one metric. Keys and conditions that do not apply to the metric are omitted.
pub(in crate::planning::metrics) struct Suggestion<'a> {
    pub(in crate::planning::metrics) table: &'a ModelTable,
    pub(in crate::planning::metrics) metric: String,
    pub(in crate::planning::metrics) keys: Vec<Expr>,
    pub(in crate::planning::metrics) conditions: Vec<Expr>,
}

impl Suggestion<'_> {
    /// Returns an error with the reason and the query.
    pub(in crate::planning::metrics) fn refuse(&self, reason: &str) -> DataFusionError {
        let mut keys = Vec::new();
        for key in self.keys.iter().filter_map(|key| self.sql(key)) {
            intern(&mut keys, key);
        }
        if self.conditions.iter().flat_map(columns_of).any(|column| column.name == KNOWN_AT) {
            intern(&mut keys, KNOWN_AT.to_owned());
        }
        let conditions: Vec<String> = self.conditions.iter().filter_map(|e| self.sql(e)).collect();
        let clause = |keyword: &str, items: &[String], separator: &str| match items {
            [] => String::new(),
            _ => format!(" {keyword} {}", items.join(separator)),
        };
        let items = [keys.clone(), vec![format!("MEASURE({})", identifier(&self.metric))]].concat();
        DataFusionError::Plan(format!(
            "{reason}. Use: SELECT {} FROM {SCHEMA}.{}{}{}",
            items.join(", "),
            identifier(&self.table.model.name),
            clause("WHERE", &conditions, " AND "),
            clause("GROUP BY", &keys, ", ")
        ))
    }

    fn sql(&self, expr: &Expr) -> Option<String> {
        let measure = Measure::named(&self.table.model, &self.metric)?;
        let columns: BTreeSet<String> = columns_of(expr).into_iter().map(|c| c.name).collect();
        if columns.is_empty()
            || misfit(self.table, measure, &columns).is_some()
            || expr.contains_outer()
            || expr.exists(|e| Ok(subquery(e).is_some())).ok()?
        {
            return None;
        }
        let unqualified = expr.clone().rewrite_up(|e| {
            Ok(match e {
                Expr::Column(column) => Transformed::yes(ident(identifier(&column.name))),
                Expr::ScalarFunction(chain) if chain.name() == "||" => {
                    let join = |left, right| binary_expr(left, Operator::StringConcat, right);
                    Transformed::yes(chain.args.into_iter().reduce(join).unwrap_or_default())
                }
                other => Transformed::no(other),
            })
        });
        let dialect = CustomDialectBuilder::new().build();
        let sql = Unparser::new(&dialect).expr_to_sql(&unqualified.ok()?.data).ok()?;
        Some(sql.to_string())
    }
}

/// Replaces a planning error that a bare metric caused, such as one that is not in `GROUP BY`.
pub(crate) async fn explain_bare_metric(planner: &Planner, sql: &Sql, error: Error) -> Error {
    let Some((metric, repaired)) = wrap_metrics(planner, sql, &error) else { return error };
    let Ok(plan) = planner.logical_plan(&repaired).await else { return error };
    match metrics::expand_metrics(planner, plan).await {
        Ok(_) => Error::new(error.code, format!("{}. Use: {repaired}", bare(&metric))),
        Err(other) => other,
    }
}

/// Returns the metric that an error names, and the statement with `MEASURE` around each metric.
fn wrap_metrics(planner: &Planner, sql: &Sql, error: &Error) -> Option<(String, String)> {
    if error.code != ErrorCode::InvalidArgument || !sql.to_ascii_lowercase().contains(SCHEMA) {
        return None;
    }
    let Statement::Statement(mut statement) = sql.tree().ok()? else { return None };
    let definitions = metrics::current_definitions(&planner.scope).ok()?;
    let mut models = Vec::new();
    let _ = visit_relations(&*statement, |name| {
        let name = name.0.last().and_then(|part| part.as_ident());
        models.extend(name.and_then(|name| definitions.model(&name.value.to_lowercase())));
        ControlFlow::<()>::Continue(())
    });
    let mut named = None;
    let mut wrapped = None::<ast::Expr>;
    let _ = visit_expressions_mut(&mut *statement, |expr| {
        let name = match &*expr {
            ast::Expr::Identifier(name) => Some(name.value.to_lowercase()),
            ast::Expr::CompoundIdentifier(names) => names.last().map(|n| n.value.to_lowercase()),
            _ => None,
        };
        if let Some(name) = name.filter(|n| models.iter().any(|m| Measure::named(m, n).is_some())) {
            *expr = call("MEASURE", vec![expr.clone()]);
            wrapped = Some(expr.clone());
            if error.message.contains(&name) {
                named.get_or_insert(name);
            }
        } else if let (ast::Expr::Function(outer), Some(inner)) = (&*expr, wrapped.take()) {
            // The metric was already the argument of an aggregate.
            let name = outer.name.to_string().to_lowercase();
            if planner.state.aggregate_functions().contains_key(&name) {
                *expr = inner;
            }
        }
        ControlFlow::<()>::Continue(())
    });
    Some((named?, statement.to_string()))
}
