//! Helpers for building and inspecting subquery plans.

use std::collections::BTreeSet;
use std::sync::Arc;

use datafusion::common::tree_node::{
    Transformed, TransformedResult as _, TreeNode as _, TreeNodeRecursion,
};
use datafusion::common::{Column, DFSchema, NullEquality, Spans, TableReference};
use datafusion::error::Result as DfResult;
use datafusion::functions_aggregate::count::count_udaf;
use datafusion::logical_expr::expr::AggregateFunction;
use datafusion::logical_expr::logical_plan::Subquery;
use datafusion::logical_expr::utils::conjunction;
use datafusion::logical_expr::{
    Aggregate, Expr, Join, JoinConstraint, JoinType, Limit, LogicalPlan, Projection, SubqueryAlias,
    Union, lit,
};

use crate::walk::Rewrite as _;

/// Returns whether an expression contains a subquery.
pub(super) fn has_subquery(expr: &Expr) -> bool {
    expr.exists(|e| Ok(is_subquery(e))).unwrap_or(true)
}

pub(super) fn is_subquery(expr: &Expr) -> bool {
    subquery_of(expr).is_some()
}

pub(super) fn subquery_of(expr: &Expr) -> Option<&Subquery> {
    match expr {
        Expr::Exists(e) => Some(&e.subquery),
        Expr::InSubquery(e) => Some(&e.subquery),
        Expr::SetComparison(e) => Some(&e.subquery),
        Expr::ScalarSubquery(subquery) => Some(subquery),
        _ => None,
    }
}

/// Returns the outer columns that a plan references.
pub(super) fn outer_refs(plan: &LogicalPlan) -> DfResult<BTreeSet<Column>> {
    let mut references = BTreeSet::new();
    plan.apply_with_subqueries(|node| {
        node.apply_expressions(|e| {
            collect_outer_refs(e, &mut references)?;
            Ok(TreeNodeRecursion::Continue)
        })
    })?;
    Ok(references)
}

/// Returns the outer columns that an expression's subqueries reference.
pub(super) fn subquery_outer_refs(expr: &Expr) -> DfResult<BTreeSet<Column>> {
    let mut references = BTreeSet::new();
    expr.apply(|e| {
        let Some(subquery) = subquery_of(e) else { return Ok(TreeNodeRecursion::Continue) };
        references.append(&mut outer_refs(&subquery.subquery)?);
        Ok(TreeNodeRecursion::Continue)
    })?;
    Ok(references)
}

/// Adds the outer columns that an expression references to `references`.
pub(super) fn collect_outer_refs(expr: &Expr, references: &mut BTreeSet<Column>) -> DfResult<()> {
    expr.apply(|e| {
        if let Expr::OuterReferenceColumn(_, column) = e {
            references.insert(column.clone());
        }
        Ok(TreeNodeRecursion::Continue)
    })?;
    Ok(())
}

/// Returns whether an expression contains an outer reference.
pub(super) fn is_correlated(expr: &Expr) -> bool {
    expr.contains_outer()
}

/// Substitutes the columns of an expression.
pub(super) fn with_columns(expr: Expr, other: impl Fn(&Column) -> Option<Expr>) -> DfResult<Expr> {
    let changed = expr.rewrite_up(|e| {
        let replacement = if let Expr::Column(column) = &e { other(column) } else { None };
        Ok(replacement.map_or_else(|| Transformed::no(e), Transformed::yes))
    });
    changed.data()
}

/// Converts outer references to plain columns if the schema contains them.
pub(super) fn bind_outer(expr: Expr, outer: &DFSchema) -> DfResult<Expr> {
    let changed = expr.rewrite_up(|e| match e {
        Expr::OuterReferenceColumn(_, column) if outer.has_column(&column) => {
            Ok(Transformed::yes(Expr::Column(column)))
        }
        other => Ok(Transformed::no(other)),
    });
    changed.data()
}

/// Aliases an expression with a column's qualified name.
pub(super) fn named(expr: Expr, column: &Column) -> Expr {
    let (relation, name) = expr.qualified_name();
    if relation == column.relation && name == column.name {
        return expr;
    }
    expr.alias_qualified(column.relation.clone(), &column.name)
}

/// Projects a plan to the given columns.
pub(super) fn select_columns(plan: LogicalPlan, columns: &[Column]) -> DfResult<LogicalPlan> {
    if plan.schema().fields().len() == columns.len() {
        return Ok(plan);
    }
    projected(plan, columns.iter().cloned().map(Expr::Column).collect())
}

pub(super) fn projected(plan: LogicalPlan, exprs: Vec<Expr>) -> DfResult<LogicalPlan> {
    Ok(LogicalPlan::Projection(Projection::try_new(exprs, Arc::new(plan))?))
}

/// Gives a plan the table alias `name`.
pub(super) fn aliased(plan: LogicalPlan, name: &TableReference) -> DfResult<LogicalPlan> {
    Ok(LogicalPlan::SubqueryAlias(SubqueryAlias::try_new(Arc::new(plan), name.clone())?))
}

/// Joins two plans on the conjunction of `on`.
pub(super) fn joined(
    left: LogicalPlan,
    right: LogicalPlan,
    kind: JoinType,
    on: Vec<Expr>,
) -> DfResult<LogicalPlan> {
    // Without a condition an inner join is planned as a cross join; the others need one.
    let on = conjunction(on).or_else(|| (kind != JoinType::Inner).then(|| lit(true)));
    let left = Arc::new(left);
    let right = Arc::new(right);
    Ok(LogicalPlan::Join(Join::try_new(
        left,
        right,
        vec![],
        on,
        kind,
        JoinConstraint::On,
        NullEquality::NullEqualsNothing,
        false,
    )?))
}

/// `count(*)`.
pub(super) fn count_rows() -> Expr {
    Expr::AggregateFunction(AggregateFunction::new_udf(
        count_udaf(),
        vec![lit(1_i64)],
        false,
        None,
        vec![],
        None,
    ))
}

/// Builds a test for whether a plan has rows. The plan runs once and stops at the first row.
pub(super) fn has_rows(plan: LogicalPlan) -> DfResult<Expr> {
    let first = LogicalPlan::Limit(Limit {
        skip: None,
        fetch: Some(Box::new(lit(1_i64))),
        input: Arc::new(plan),
    });
    let counted =
        LogicalPlan::Aggregate(Aggregate::try_new(Arc::new(first), vec![], vec![count_rows()])?);
    Ok(scalar_subquery(counted).gt(lit(0_i64)))
}

/// Wraps an uncorrelated plan as a scalar subquery.
pub(super) fn scalar_subquery(plan: LogicalPlan) -> Expr {
    Expr::ScalarSubquery(Subquery {
        subquery: Arc::new(plan),
        outer_ref_columns: vec![],
        spans: Spans::new(),
    })
}

pub(super) fn columns(keys: &[Column]) -> impl Iterator<Item = Expr> + '_ {
    keys.iter().cloned().map(Expr::Column)
}

/// Builds a union and restores the qualified column names, which a union drops.
pub(super) fn union_all<'a>(
    branches: Vec<Arc<LogicalPlan>>,
    names: impl Iterator<Item = &'a Column>,
) -> DfResult<LogicalPlan> {
    let union = LogicalPlan::Union(Union::try_new_with_loose_types(branches)?);
    let exprs =
        columns(&union.schema().columns()).zip(names).map(|(e, name)| named(e, name)).collect();
    projected(union, exprs)
}
