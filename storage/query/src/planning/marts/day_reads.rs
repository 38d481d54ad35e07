//! Detects the queries that read or add up several days of a Gold mart.

use std::collections::BTreeSet;

use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::logical_expr::utils::split_conjunction;
use datafusion::logical_expr::{Expr, LogicalPlan, Operator};
use lakewright_proto::Layer;

use crate::planning::catalog::table_of;
use crate::relations::marts::days::{BUILD_COLUMNS, COLUMN};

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
