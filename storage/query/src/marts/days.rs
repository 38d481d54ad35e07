//! The days of a Gold mart: selects the newest, and detects queries that add several together.

use std::collections::BTreeSet;

use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::logical_expr::utils::split_conjunction;
use datafusion::logical_expr::{Expr, LogicalPlan, Operator};
use lakewright_catalog::keyspace::GoldBuilds;
pub(crate) use lakewright_catalog::reads::lake::publish::DAYS_SUFFIX as SUFFIX;
use lakewright_catalog::records::Table;
use lakewright_catalog::{Read as _, View};
use lakewright_proto::Layer;
use lakewright_storage::error::Result;

use super::table_of;

/// The column that has a row's day.
pub(super) const COLUMN: &str = "as_of_date";
/// The columns that distinguish the builds of a mart.
pub(super) const BUILD_COLUMNS: [&str; 3] = [COLUMN, "_built_at", "_snapshot"];

/// Returns the mart behind `MART__days`, and any other name unchanged.
pub(crate) fn base(layer: Layer, name: &str) -> &str {
    name.strip_suffix(SUFFIX).filter(|_| layer == Layer::Gold).unwrap_or(name)
}

/// Returns whether an unfiltered query of a table reads more than one day.
pub(crate) fn reads_several(view: &View<'_>, table: &Table) -> Result<bool> {
    Ok((table.name.ends_with(SUFFIX) || !view.is_latest_only(table)?)
        && view.between::<GoldBuilds>(&(table.id, 0), &(table.id, u32::MAX), 2)?.len() > 1)
}

/// Returns the warning for a query that adds up the days of a table.
pub(crate) fn notice(table: &str) -> String {
    format!(
        "gold.{table} has a full set of rows for each day, and the query adds the days together; \
         group by as_of_date, or add WHERE as_of_date = (SELECT max(as_of_date) FROM gold.{table})"
    )
}

/// Returns the warning for a mart that takes a maximum, for example, over the days of a table.
pub(super) fn merged(table: &str) -> String {
    format!(
        "gold.{table} has a full set of rows for each day, and the query reads all days; filter by \
         as_of_date, or set `days` of {table} to `latest` or `all`"
    )
}

/// Returns the warning for a mart that reads one day of a table with an explicit `days: all`.
pub(super) fn one_day(table: &str) -> String {
    format!(
        "the query does not use as_of_date, so it reads gold.{table} only on the day of its own \
         build; gold.{table}{SUFFIX} has all days"
    )
}

/// Returns the warning for a mart in which a scan has the rows of every day.
pub(super) fn repeated(table: &str) -> String {
    format!(
        "a scan of gold.{table} does not use as_of_date, and has each row once per day; filter it \
         by as_of_date, or read gold.{table}{SUFFIX} if it needs all days"
    )
}

/// Returns the error for a mart that selects the days of a table in only some of its scans.
pub(super) fn mixed(mart: &str, table: &str) -> String {
    format!(
        "mart {mart} uses as_of_date in one scan of gold.{table} but not in another, which would \
         have each row once per day; filter that scan by as_of_date, or read gold.{table}{SUFFIX} \
         there if it needs all days"
    )
}

/// Returns the Gold tables that a plan sums or counts without selecting or grouping by a day.
pub(crate) fn summed_over_days(plan: &LogicalPlan) -> Vec<String> {
    let mut found = BTreeSet::new();
    let _ = plan.apply_with_subqueries(|node| {
        if let LogicalPlan::Aggregate(aggregate) = node {
            if aggregate.aggr_expr.iter().any(adds_days) {
                let fixed = aggregate.group_expr.iter().filter_map(column).collect();
                find_unfixed(&aggregate.input, fixed, &mut found);
            }
        }
        Ok(TreeNodeRecursion::Continue)
    });
    found.into_iter().collect()
}

/// Returns the Gold tables of which a plan returns or adds up the rows of several days.
pub(crate) fn read_over_days(plan: &LogicalPlan) -> BTreeSet<String> {
    let mut found = BTreeSet::from_iter(summed_over_days(plan));
    find_unfixed(plan, Vec::new(), &mut found);
    found
}

/// Returns whether a plan selects a day by a constant, which need not be the newest day.
pub(crate) fn names_day(plan: &LogicalPlan) -> bool {
    let has_constant = |term: &Expr| {
        term.exists(|e| Ok(matches!(e, Expr::Literal(..) | Expr::Placeholder(_)))).unwrap_or(true)
    };
    let mut found = false;
    let _ = plan.apply_with_subqueries(|node| {
        node.apply_expressions(|expr| {
            found |=
                split_conjunction(expr).into_iter().any(|e| mentions_day(e) && has_constant(e));
            Ok(TreeNodeRecursion::Continue)
        })
    });
    found
}

fn mentions_day(expr: &Expr) -> bool {
    expr.column_refs().iter().any(|column| column.name == COLUMN)
}

fn adds_days(expr: &Expr) -> bool {
    match expr {
        Expr::Alias(alias) => adds_days(&alias.expr),
        Expr::AggregateFunction(call) => {
            matches!(call.func.name(), "sum" | "count")
                && !call.params.distinct
                && !mentions_day(expr)
        }
        _ => false,
    }
}

/// Returns the column whose value an expression preserves.
fn column(expr: &Expr) -> Option<&str> {
    match expr {
        Expr::Column(column) => Some(&column.name),
        Expr::Alias(alias) => column(&alias.expr),
        Expr::Cast(cast) => column(&cast.expr),
        Expr::ScalarFunction(call) if call.name() == "date_trunc" => match call.args.as_slice() {
            [Expr::Literal(unit, _), value] if unit.to_string().eq_ignore_ascii_case("day") => {
                column(value)
            }
            _ => None,
        },
        _ => None,
    }
}

/// Returns the columns that a condition limits to one value.
fn equated(condition: &Expr) -> Vec<&str> {
    let is_today = |e: &Expr| matches!(e, Expr::ScalarFunction(f) if f.name() == "current_date");
    let sides = split_conjunction(condition).into_iter().flat_map(|term| match term {
        Expr::BinaryExpr(b) if matches!(b.op, Operator::Eq | Operator::IsNotDistinctFrom) => {
            vec![&b.left, &b.right]
        }
        Expr::BinaryExpr(b) if b.op == Operator::GtEq && is_today(&b.right) => vec![&b.left],
        Expr::Between(b) if !b.negated && b.low == b.high => vec![&b.expr],
        Expr::InList(list) if !list.negated && list.list.len() == 1 => vec![&list.expr],
        Expr::InSubquery(list) if !list.negated => vec![&list.expr],
        _ => Vec::new(),
    });
    sides.filter_map(|side| column(side)).collect()
}

/// Collects the Gold tables below `plan` whose day is not among the `fixed` columns.
fn find_unfixed<'a>(plan: &'a LogicalPlan, mut fixed: Vec<&'a str>, found: &mut BTreeSet<String>) {
    match plan {
        LogicalPlan::TableScan(scan) if !fixed.iter().any(|name| BUILD_COLUMNS.contains(name)) => {
            found.extend(
                table_of(scan).filter(|(layer, _)| *layer == Layer::Gold).map(|(_, name)| name),
            );
        }
        LogicalPlan::Filter(filter) => fixed.extend(equated(&filter.predicate)),
        LogicalPlan::Join(join) => {
            fixed.extend(join.on.iter().flat_map(|(left, right)| [left, right]).filter_map(column));
            fixed.extend(join.filter.iter().flat_map(equated));
        }
        LogicalPlan::Projection(projection) => {
            let outputs = projection.expr.iter().zip(projection.schema.fields());
            let outputs = outputs.filter(|(_, field)| fixed.contains(&field.name().as_str()));
            fixed = outputs.filter_map(|(expr, _)| column(expr)).collect();
        }
        // These reduce several days to one.
        LogicalPlan::Aggregate(inner) if !inner.group_expr.iter().any(mentions_day) => return,
        LogicalPlan::Window(window) if window.window_expr.iter().any(mentions_day) => return,
        LogicalPlan::Distinct(_) => return,
        _ => {}
    }
    for input in plan.inputs() {
        find_unfixed(input, fixed.clone(), found);
    }
}
