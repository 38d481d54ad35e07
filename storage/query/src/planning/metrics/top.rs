//! Turns the join with which query builders select their top groups into a filter.
//!
//! A join on all keys of a grouped subquery matches each row at most once, so it only removes rows.
//!
//! ```text
//! Before: FROM metrics.sales s JOIN (SELECT buyer ... GROUP BY buyer LIMIT 3) t ON t.buyer = s.buyer
//! After:  FROM metrics.sales s WHERE EXISTS (SELECT FROM (...) t WHERE t.buyer = s.buyer)
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TreeNodeRecursion};
use datafusion::common::{Column, NullEquality, ScalarValue, get_required_group_by_exprs_indices};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::utils::split_conjunction;
use datafusion::logical_expr::{
    Aggregate, BinaryExpr, Distinct, Expr, ExprSchemable as _, Join, JoinType, LogicalPlan,
    Operator, exists, lit, out_ref_col,
};
use lakewright_sql::walk::{Rewrite as _, RewritePlan as _};

use super::plans::{columns_of, filter, outputs, project, unaliased};
use super::selection::is_read;

/// The positions of some columns of a plan.
type Positions = BTreeSet<usize>;

/// Replaces the eligible joins between a model and its aggregate.
pub(super) fn joins_to_filters(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    let mut mentioned = Vec::new();
    plan.apply_with_subqueries(|node| {
        mentioned.extend(node.expressions().iter().flat_map(columns_of));
        Ok(TreeNodeRecursion::Continue)
    })?;
    let replaced = plan.rewrite_all_up(|mut node| {
        if let LogicalPlan::Aggregate(aggregate) = &mut node
            && let Some(input) = selection(&aggregate.input, needs(aggregate, &mentioned))?
        {
            aggregate.input = Arc::new(input);
            return Ok(Transformed::yes(node));
        }
        Ok(Transformed::no(node))
    });
    Ok(replaced?.data)
}

/// Returns the columns that an aggregate depends on. The planner also groups by every column that
/// the written keys determine, which matters only if the statement mentions it elsewhere.
fn needs(aggregate: &Aggregate, mentioned: &[Column]) -> Positions {
    let (columns, mut exprs): (Vec<Expr>, Vec<Expr>) =
        aggregate.group_expr.iter().cloned().partition(|key| key.try_as_col().is_some());
    let names: Vec<String> = columns.iter().map(|key| key.schema_name().to_string()).collect();
    let required = get_required_group_by_exprs_indices(aggregate.input.schema(), &names);
    exprs.extend_from_slice(&aggregate.aggr_expr);
    for (at, key) in columns.iter().enumerate() {
        let mentions = mentioned.iter().filter(|column| key.try_as_col() == Some(*column)).count();
        if mentions != 1 || required.as_ref().is_none_or(|required| required.contains(&at)) {
            exprs.push(key.clone());
        }
    }
    reads(&aggregate.input, &exprs)
}

fn reads(input: &LogicalPlan, exprs: &[Expr]) -> Positions {
    let columns = exprs.iter().flat_map(columns_of);
    columns.filter_map(|column| input.schema().maybe_index_of_column(&column)).collect()
}

/// Rewrites a plan as a selection from a model, in which the columns `used` keep their values.
fn selection(plan: &LogicalPlan, mut used: Positions) -> DfResult<Option<LogicalPlan>> {
    let mut plan = plan.clone();
    let input = match &mut plan {
        LogicalPlan::Projection(node) => {
            let exprs: Vec<Expr> = used.iter().map(|at| node.expr[*at].clone()).collect();
            used = reads(&node.input, &exprs);
            &mut node.input
        }
        LogicalPlan::Filter(node) => {
            used.extend(reads(&node.input, std::slice::from_ref(&node.predicate)));
            &mut node.input
        }
        LogicalPlan::SubqueryAlias(node) => &mut node.input,
        LogicalPlan::Join(join)
            if join.join_type == JoinType::Inner
                && join.null_equality == NullEquality::NullEqualsNothing =>
        {
            return match without_join(join, &used, &join.left, &join.right)? {
                None => without_join(join, &used, &join.right, &join.left),
                simplified => Ok(simplified),
            };
        }
        LogicalPlan::TableScan(_) => return Ok(is_read(&plan).then_some(plan)),
        _ => return Ok(None),
    };
    let Some(new) = selection(input, used)? else { return Ok(None) };
    *input = Arc::new(new);
    Ok(Some(plan))
}

fn without_join(
    join: &Join,
    used: &Positions,
    model: &LogicalPlan,
    top: &LogicalPlan,
) -> DfResult<Option<LogicalPlan>> {
    let mut conditions: Vec<Expr> = join.on.iter().map(|(a, b)| a.clone().eq(b.clone())).collect();
    conditions.extend(join.filter.iter().flat_map(split_conjunction).cloned());
    let position = |e: &Expr| top.schema().maybe_index_of_column(e.try_as_col()?);
    let mut matched = BTreeMap::new();
    for (key, value) in conditions.iter().filter_map(equated).flat_map(|(a, b)| [(a, b), (b, a)]) {
        if reads(top, std::slice::from_ref(value)).is_empty() {
            matched.extend(position(key).map(|at| (at, value.clone())));
        }
    }
    if !is_unique(top, &matched.keys().copied().collect()) {
        return Ok(None);
    }
    let mut columns = Vec::new();
    let mut needed = conditions.clone();
    for (at, name) in join.schema.columns().into_iter().enumerate() {
        let column = Expr::Column(name.clone());
        let of = join.schema.field(at).data_type();
        needed.extend(used.contains(&at).then(|| column.clone()));
        let value = match position(&column).map(|at| matched.get(&at)) {
            None => column,
            Some(Some(key)) => key.clone().cast_to(of, model.schema().as_ref())?,
            Some(None) if used.contains(&at) => return Ok(None),
            Some(None) => lit(ScalarValue::try_from(of)?),
        };
        columns.push(value.alias_qualified(name.relation, name.name));
    }
    let Some(rows) = selection(model, reads(model, &needed))? else { return Ok(None) };
    let correlate = |e: Expr| -> DfResult<Transformed<Expr>> {
        let Some(column) = e.try_as_col().filter(|_| position(&e).is_none()) else {
            return Ok(Transformed::no(e));
        };
        Ok(Transformed::yes(out_ref_col(e.get_type(model.schema().as_ref())?, column.clone())))
    };
    let conditions = conditions.into_iter().map(|e| e.rewrite_up(correlate).map(|e| e.data));
    let matches =
        project(filter(top.clone(), conditions.collect::<DfResult<_>>()?)?, outputs(top))?;
    project(filter(rows, vec![exists(Arc::new(matches))])?, columns).map(Some)
}

/// Returns the operands of `a = b`, `a IS NOT DISTINCT FROM b` or `a = b OR a IS NULL AND b IS NULL`.
fn equated(condition: &Expr) -> Option<(&Expr, &Expr)> {
    let Expr::BinaryExpr(BinaryExpr { left, op, right }) = condition else { return None };
    match op {
        Operator::Eq | Operator::IsNotDistinctFrom => Some((left.as_ref(), right.as_ref())),
        Operator::Or => [(left, right), (right, left)].into_iter().find_map(|(equal, nulls)| {
            let (a, b) = equated(equal)?;
            let tests = split_conjunction(nulls);
            let is_null = |e: &Expr| tests.iter().any(|test| **test == e.clone().is_null());
            (is_null(a) && is_null(b)).then_some((a, b))
        }),
        _ => None,
    }
}

/// Returns whether no two rows of a plan have the same values in these columns.
fn is_unique(plan: &LogicalPlan, columns: &Positions) -> bool {
    let has_first = |count: usize| (0..count).all(|at| columns.contains(&at));
    match plan {
        LogicalPlan::Aggregate(node) => {
            !matches!(node.group_expr[..], [Expr::GroupingSet(_)])
                && has_first(node.group_expr.len())
        }
        LogicalPlan::Distinct(Distinct::All(input)) => has_first(input.schema().fields().len()),
        LogicalPlan::Projection(node) => {
            let passed =
                columns.iter().filter_map(|at| unaliased(node.expr.get(*at)?).try_as_col());
            let below = passed.filter_map(|c| node.input.schema().maybe_index_of_column(c));
            is_unique(&node.input, &below.collect())
        }
        LogicalPlan::Filter(_)
        | LogicalPlan::Sort(_)
        | LogicalPlan::Limit(_)
        | LogicalPlan::Window(_)
        | LogicalPlan::SubqueryAlias(_) => {
            plan.inputs().into_iter().all(|input| is_unique(input, columns))
        }
        _ => false,
    }
}
