//! Moves conditions below the subqueries that can fail. Decorrelation copies the outer rows, so the
//! optimizer would later filter only one of the copies.
//!
//! ```text
//! Before: FROM t, LATERAL (SELECT 10 / t.n) WHERE t.n <> 0
//! After:  FROM (SELECT * FROM t WHERE t.n <> 0) t, LATERAL (SELECT 10 / t.n)
//! ```

use datafusion::common::Column;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::utils::{conjunction, split_conjunction_owned};
use datafusion::logical_expr::{Distinct, Expr, JoinType, LogicalPlan};

use super::filtered;
use super::guards::plan_can_fail;
use super::plans::{has_subquery, subquery_of, subquery_outer_refs, with_columns};
use super::values::{has_lateral, lateral_input};
use crate::walk::RewritePlan as _;
use crate::walk::columns::{Source, sources};

/// Moves each condition down by one node at a time, for as long as such a subquery is below it.
pub(crate) fn lower(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    let lowered = plan.rewrite_all_down(|mut node| {
        let has_condition = matches!(&node, LogicalPlan::Filter(_))
            || matches!(&node, LogicalPlan::Join(join) if join.filter.is_some());
        if !has_condition || !node.inputs().into_iter().any(has_fallible_subquery) {
            return Ok(Transformed::no(node));
        }
        let mut conditions = Vec::new();
        while let LogicalPlan::Filter(filter) = node {
            conditions.splice(0..0, split_conjunction_owned(filter.predicate));
            node = filter.input.as_ref().clone();
        }
        let mut below = vec![Vec::new(); node.inputs().len()];
        if let LogicalPlan::Join(join) = &node
            && join.join_type == JoinType::Inner
        {
            let mut join = join.clone();
            let join_conditions =
                join.filter.take().map(split_conjunction_owned).unwrap_or_default();
            join.filter = conjunction(distribute(join_conditions, &node, &mut below)?);
            node = LogicalPlan::Join(join);
        }
        let above = distribute(conditions, &node, &mut below)?;
        let mut below = below.into_iter();
        let node = node.map_children(|input| {
            filtered(input, below.next().unwrap_or_default()).map(Transformed::yes)
        })?;
        filtered(node.data, above).map(Transformed::yes)
    });
    Ok(lowered?.data)
}

fn calls_fallible_subquery(expr: &Expr) -> bool {
    let fails = |part: &Expr| subquery_of(part).is_some_and(|inner| plan_can_fail(&inner.subquery));
    expr.exists(|part| Ok(fails(part))).unwrap_or(true)
}

fn has_fallible_subquery(plan: &LogicalPlan) -> bool {
    let fails = |node: &LogicalPlan| match node {
        LogicalPlan::Subquery(lateral) => plan_can_fail(&lateral.subquery),
        _ => node.expressions().iter().any(calls_fallible_subquery),
    };
    plan.exists(|node| Ok(fails(node))).unwrap_or(true)
}

/// Adds conditions on a node's result to those of its inputs, and returns the ones that must stay.
fn distribute(
    conditions: Vec<Expr>,
    node: &LogicalPlan,
    below: &mut [Vec<Expr>],
) -> DfResult<Vec<Expr>> {
    let mut staying = Vec::new();
    for condition in conditions {
        let mut is_moved = false;
        for (input, input_conditions) in below.iter_mut().enumerate() {
            if let Some(moved) = on_input(&condition, node, input)? {
                input_conditions.push(moved);
                is_moved = true;
            }
        }
        staying.extend((!is_moved).then_some(condition));
    }
    Ok(staying)
}

/// Returns the condition on an input that is equivalent to one on the node's result.
fn on_input(condition: &Expr, node: &LogicalPlan, input: usize) -> DfResult<Option<Expr>> {
    if condition.is_volatile() || calls_fallible_subquery(condition) {
        return Ok(None);
    }
    let rows = node.inputs()[input];
    if let LogicalPlan::Join(join) = node {
        let is_open = match input {
            0 => matches!(join.join_type, JoinType::Inner | JoinType::Left),
            _ => join.join_type == JoinType::Inner && !has_lateral(rows),
        };
        let mut read = subquery_outer_refs(condition)?;
        read.extend(condition.column_refs().into_iter().cloned());
        let moves = is_open
            && !is_lateral(rows)
            && read.iter().all(|column| rows.schema().has_column(column));
        return Ok(moves.then(|| condition.clone()));
    }
    let is_open = match node {
        LogicalPlan::Aggregate(all) => {
            !all.group_expr.is_empty()
                && !all.group_expr.iter().any(|key| matches!(key, Expr::GroupingSet(_)))
        }
        LogicalPlan::Sort(sort) => sort.fetch.is_none(),
        // The inputs have yet to be converted to the union's types.
        LogicalPlan::Union(union) => {
            let types = |plan: &LogicalPlan| {
                Vec::from_iter(plan.schema().fields().iter().map(|f| f.data_type().clone()))
            };
            union.inputs.iter().all(|branch| types(branch) == types(node))
        }
        LogicalPlan::Distinct(Distinct::All(_))
        | LogicalPlan::Projection(_)
        | LogicalPlan::SubqueryAlias(_) => !is_lateral(node),
        _ => false,
    };
    // Other names are in scope below, which could capture an outer reference.
    if !is_open || has_subquery(condition) || condition.contains_outer() {
        return Ok(None);
    }
    let origin =
        |column: &Column| match *sources(node, node.schema().maybe_index_of_column(column)?)
            .get(input)?
        {
            Source::Input(_, at) => Some(Expr::from(rows.schema().qualified_field(at))),
            Source::Computed(value) => {
                let is_aggregate =
                    matches!(node, LogicalPlan::Aggregate(all) if all.aggr_expr.contains(value));
                let stays = is_aggregate || value.is_volatile() || has_subquery(value);
                (!stays).then(|| value.clone().unalias_nested().data)
            }
            Source::Unnested(_) => None,
        };
    let moves = condition.column_refs().into_iter().all(|column| origin(column).is_some());
    moves.then(|| with_columns(condition.clone(), origin)).transpose()
}

/// Returns whether a join's input can read the other. A filter above it would hide that.
fn is_lateral(plan: &LogicalPlan) -> bool {
    lateral_input(plan).is_some()
}
