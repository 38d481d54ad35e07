//! Converts scalar and `LATERAL` subqueries to joins.
//!
//! ```text
//! Before: SELECT (SELECT max(v) FROM b WHERE b.id = a.id) FROM a
//! After:  SELECT m FROM a LEFT JOIN (SELECT id, max(v) AS m FROM b GROUP BY id) USING (id)
//! ```

use std::sync::Arc;

use datafusion::common::{Column, JoinType, Spans};
use datafusion::error::Result as DfResult;
use datafusion::functions_aggregate::first_last::first_value_udaf;
use datafusion::logical_expr::expr::AggregateFunction;
use datafusion::logical_expr::logical_plan::Subquery;
use datafusion::logical_expr::{
    Aggregate, Expr, Join, LogicalPlan, LogicalPlanBuilder, SubqueryAlias, Values, binary_expr, lit,
};

use super::guards::plan_can_fail;
use super::plans::{
    bind_outer, count_rows, joined, named, outer_refs, projected, scalar_subquery, select_columns,
    union_all, with_columns,
};
use super::predicates::inline_projection;
use super::{Unnest, only_row};

impl Unnest {
    /// Evaluates a scalar subquery for each row of `input`, adding a column to it.
    pub(super) fn value(&mut self, subquery: Subquery, input: &mut LogicalPlan) -> DfResult<Expr> {
        let mut plan = self.plan(Arc::unwrap_or_clone(subquery.subquery))?;
        if outer_refs(&plan)?.is_empty() {
            let is_single = has_at_most_one_row(&plan);
            return Ok(scalar_subquery(nullable(self.if_needed(plan, is_single, input)?)?));
        }
        if !has_at_most_one_row(&plan) {
            plan = one_row(plan)?;
        }
        let mut value =
            plan.schema().columns().into_iter().next().map(Expr::Column).unwrap_or_default();
        while let LogicalPlan::Projection(projection) = plan {
            value = inline_projection(value, &projection)?;
            plan = Arc::unwrap_or_clone(projection.input);
        }
        match plan {
            LogicalPlan::Aggregate(Aggregate {
                input: rows,
                group_expr,
                aggr_expr,
                schema,
                ..
            }) if group_expr.is_empty() => {
                // Every row of `input` gets a result, even if the aggregate's input is empty.
                let outer = self.outer_per_row(&rows, input, &aggr_expr)?;
                let below = self.push_all(Arc::unwrap_or_clone(rows), &outer)?;
                let grouped = self.grouped(below, aggr_expr, &outer)?;
                let same = |(column, key): (Expr, &Column)| {
                    binary_expr(column, grouped.op, Expr::Column(key.clone()))
                };
                let on = outer.columns().zip(&grouped.keys).map(same).collect();
                *input = joined(std::mem::take(input), grouped.plan, JoinType::Left, on)?;
                let names = schema.columns();
                let value = with_columns(value, |c| {
                    grouped.values.get(names.iter().position(|name| name == c)?).cloned()
                })?;
                bind_outer(value, input.schema())
            }
            plan => {
                let outer = self.outer_per_row(&plan, input, std::slice::from_ref(&value))?;
                let below = self.push_all(plan, &outer)?;
                let value_column = Column::new(Some(self.name()), "__value");
                let value = outer.within(value, &below.keys)?;
                let on = below.same_row(outer.columns());
                let mut exprs: Vec<Expr> = below.keys.iter().cloned().map(Expr::Column).collect();
                exprs.push(named(value, &value_column));
                *input = joined(
                    std::mem::take(input),
                    projected(below.plan, exprs)?,
                    JoinType::Left,
                    on,
                )?;
                Ok(Expr::Column(value_column))
            }
        }
    }

    /// Decorrelates a lateral join.
    pub(super) fn lateral(&mut self, join: Join) -> DfResult<LogicalPlan> {
        let left = lateral_input(&join.left);
        let right = lateral_input(&join.right);
        if left.is_none() && right.is_none() {
            return Ok(LogicalPlan::Join(join));
        }
        let left = left.map_or_else(|| Ok(join.left.clone()), |plan| plan.map(Arc::new))?;
        let Some(right) = right else {
            return Ok(LogicalPlan::Join(Join { left, ..join }));
        };
        let right = right?;
        let mut left = Arc::unwrap_or_clone(left);
        // As part of a projection, the values are computed only where they are used.
        let keeps_all = matches!(join.join_type, JoinType::Inner | JoinType::Left)
            && join.on.is_empty()
            && join.filter.iter().all(|on| *on == lit(true));
        if let Some(values) = select_list(&right).filter(|_| keeps_all && plan_can_fail(&right)) {
            let mut exprs: Vec<Expr> = left.schema().iter().map(Expr::from).collect();
            for (value, name) in values.into_iter().zip(right.schema().columns()) {
                exprs.push(named(bind_outer(value, left.schema())?, &name));
            }
            return projected(left, exprs);
        }
        let outer = self.outer_per_row(&right, &mut left, &[])?;
        let below = self.push_all(right, &outer)?;
        let on = below.same_row(outer.columns());
        let filter = on.into_iter().chain(join.filter).reduce(Expr::and);
        let columns = join.schema.columns();
        let Join { on, join_type, join_constraint, null_equality, null_aware, .. } = join;
        let joined = Join::try_new(
            Arc::new(left),
            Arc::new(below.plan),
            on,
            filter,
            join_type,
            join_constraint,
            null_equality,
            null_aware,
        )?;
        select_columns(LogicalPlan::Join(joined), &columns)
    }
}

/// Converts VALUES to one SELECT per row, because DataFusion evaluates VALUES during planning.
pub(super) fn as_union(Values { schema, values }: Values) -> DfResult<LogicalPlan> {
    let names = schema.columns();
    let position = Column::new_unqualified("__row");
    let mut rows = Vec::with_capacity(values.len());
    for (row, number) in values.into_iter().zip(0_i64..) {
        let mut exprs: Vec<Expr> = row.into_iter().zip(&names).map(|(e, n)| named(e, n)).collect();
        exprs.push(named(lit(number), &position));
        rows.push(Arc::new(projected(LogicalPlanBuilder::empty(true).build()?, exprs)?));
    }
    let all = match rows.len() {
        1 => Arc::unwrap_or_clone(rows.swap_remove(0)),
        _ => LogicalPlanBuilder::new(union_all(rows, names.iter().chain([&position]))?)
            .sort_by([Expr::Column(position)])?
            .build()?,
    };
    select_columns(all, &names)
}

/// DataFusion's `max_rows` is too low for unions, full joins and grouping sets.
fn has_at_most_one_row(plan: &LogicalPlan) -> bool {
    match plan {
        LogicalPlan::EmptyRelation(_) => true,
        LogicalPlan::Aggregate(aggregate) => aggregate.group_expr.is_empty(),
        LogicalPlan::Limit(_) | LogicalPlan::Values(_) => plan.max_rows().is_some_and(|n| n <= 1),
        LogicalPlan::Projection(_)
        | LogicalPlan::Filter(_)
        | LogicalPlan::Sort(_)
        | LogicalPlan::SubqueryAlias(_) => plan.inputs().into_iter().all(has_at_most_one_row),
        _ => false,
    }
}

/// Returns whether a plan is a join that includes a lateral subquery.
pub(super) fn has_lateral(plan: &LogicalPlan) -> bool {
    matches!(plan, LogicalPlan::Join(_))
        && plan.inputs().into_iter().any(|side| lateral_input(side).is_some() || has_lateral(side))
}

/// Returns the values of a SELECT without FROM.
fn select_list(plan: &LogicalPlan) -> Option<Vec<Expr>> {
    match plan {
        LogicalPlan::EmptyRelation(empty)
            if empty.produce_one_row && empty.schema.fields().is_empty() =>
        {
            Some(Vec::new())
        }
        LogicalPlan::SubqueryAlias(alias) => select_list(&alias.input),
        LogicalPlan::Projection(select) if !select.expr.iter().any(Expr::is_volatile) => {
            let below = select_list(&select.input)?;
            let names = select.input.schema();
            let origin = |c: &Column| below.get(names.maybe_index_of_column(c)?).cloned();
            select
                .expr
                .iter()
                .map(|e| with_columns(e.clone().unalias_nested().data, origin).ok())
                .collect()
        }
        _ => None,
    }
}

/// Treats `b JOIN LATERAL c` as lateral in `FROM a, b JOIN LATERAL c`, because c can reference a.
pub(super) fn mark_nested_lateral(mut plan: LogicalPlan) -> LogicalPlan {
    if let LogicalPlan::Join(Join { right, join_type: JoinType::Inner | JoinType::Left, .. }) =
        &mut plan
        && has_lateral(right)
    {
        let lateral = Subquery {
            subquery: Arc::clone(right),
            outer_ref_columns: vec![],
            spans: Spans::new(),
        };
        *right = Arc::new(LogicalPlan::Subquery(lateral));
    }
    plan
}

/// Unwraps a lateral subquery. Returns `None` for any other plan.
pub(super) fn lateral_input(plan: &LogicalPlan) -> Option<DfResult<LogicalPlan>> {
    match plan {
        LogicalPlan::Subquery(subquery) => Some(Ok(subquery.subquery.as_ref().clone())),
        LogicalPlan::SubqueryAlias(SubqueryAlias { input, alias, .. }) => {
            lateral_input(input).map(|plan| {
                Ok(LogicalPlan::SubqueryAlias(SubqueryAlias::try_new(
                    Arc::new(plan?),
                    alias.clone(),
                )?))
            })
        }
        _ => None,
    }
}

/// Makes a plan's value nullable, because the plan may return no rows.
fn nullable(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    match (plan.schema().fields().first(), plan.schema().columns().pop()) {
        (Some(field), Some(column)) if !field.is_nullable() => {
            let value = only_row::only_row().call(vec![Expr::Column(column.clone())]);
            projected(plan, vec![named(value, &column)])
        }
        _ => Ok(plan),
    }
}

/// Reduces a plan to one row whose value raises an error, when evaluated, if there were several.
fn one_row(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    let value = plan.schema().columns().into_iter().next().map(Expr::Column).unwrap_or_default();
    let first = Expr::AggregateFunction(AggregateFunction::new_udf(
        first_value_udaf(),
        vec![value],
        false,
        None,
        vec![],
        None,
    ));
    let first = first.alias("__first");
    let count = count_rows().alias("__rows");
    let rows =
        LogicalPlan::Aggregate(Aggregate::try_new(Arc::new(plan), vec![], vec![first, count])?);
    let column = |name: &str| Expr::Column(Column::new_unqualified(name));
    projected(rows, vec![only_row::only_row().call(vec![column("__first"), column("__rows")])])
}
