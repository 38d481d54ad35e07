//! Decorrelation of aggregates, limits, unions and joins.
//!
//! ```text
//! Before: ORDER BY v LIMIT 3
//! After:  row_number() OVER (PARTITION BY <outer values> ORDER BY v) <= 3
//! ```

use std::sync::Arc;

use datafusion::common::{Column, JoinType, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions_window::row_number::row_number;
use datafusion::logical_expr::{
    Aggregate, EmptyRelation, Expr, ExprFunctionExt as _, Join, JoinConstraint, Limit, LogicalPlan,
    Operator, Projection, Sort, Window, binary_expr, lit, when,
};

use super::dependent::{Dependent, OuterColumns, within_order};
use super::plans::{aliased, columns, joined, named, projected, scalar_subquery, union_all};
use super::{Unnest, filtered};

impl Unnest {
    /// Aggregates per outer row. Without GROUP BY, every outer row gets a result even if its input
    /// is empty.
    pub(super) fn push_aggregate(
        &mut self,
        aggregate: Aggregate,
        outer: &OuterColumns,
    ) -> DfResult<Dependent> {
        let Aggregate { input, group_expr, aggr_expr, schema, .. } = aggregate;
        let below = self.push(Arc::unwrap_or_clone(input), outer)?;
        let names = schema.columns();
        if !group_expr.is_empty() {
            let aggregates = &names[names.len() - aggr_expr.len()..];
            let is_set = group_expr.iter().any(|e| matches!(e, Expr::GroupingSet(_)));
            let mut group = match is_set {
                true => group_expr
                    .into_iter()
                    .map(|e| outer.within(e, &below.keys))
                    .collect::<DfResult<_>>()?,
                false => outer.all_within(group_expr, &below.keys, &names)?,
            };
            let aggr_expr = outer.all_within(aggr_expr, &below.keys, aggregates)?;
            let totals =
                is_set.then(|| over_no_rows(&below.plan, group.clone(), aggr_expr.clone()));
            group.extend(columns(&below.keys));
            let plan = Aggregate::try_new(Arc::new(below.plan.clone()), group, aggr_expr)?;
            let plan = LogicalPlan::Aggregate(plan);
            return match totals {
                Some(totals) => self.with_totals(plan, totals?, below, outer),
                None => Ok(Dependent { plan, ..below }),
            };
        }
        let grouped = self.grouped(below, aggr_expr, outer)?;
        let (rows, keys) = self.rows(outer)?;
        let same = |(row, key): (&Column, &Column)| {
            binary_expr(Expr::Column(row.clone()), grouped.op, Expr::Column(key.clone()))
        };
        let on = keys.iter().zip(&grouped.keys).map(same).collect();
        let plan = joined(rows, grouped.plan, JoinType::Left, on)?;
        let mut exprs: Vec<Expr> =
            grouped.values.into_iter().zip(&names).map(|(e, name)| named(e, name)).collect();
        exprs.extend(columns(&keys));
        Ok(Dependent { plan: projected(plan, exprs)?, keys, keys_are_non_null: false })
    }

    /// Adds the grand totals of grouping sets for the outer rows that have no rows in `below`.
    fn with_totals(
        &mut self,
        groups: LogicalPlan,
        totals: LogicalPlan,
        below: Dependent,
        outer: &OuterColumns,
    ) -> DfResult<Dependent> {
        let mut names = totals.schema().columns();
        names.retain(|column| column.name != Aggregate::INTERNAL_GROUPING_ID);
        let (rows, keys) = self.rows(outer)?;
        let on = below.same_row(columns(&keys));
        let unmatched = joined(rows, below.plan, JoinType::LeftAnti, on)?;
        let totals = joined(totals, unmatched, JoinType::Inner, vec![])?;
        let branch = |plan, keys: &[Column]| {
            let numbered = columns(&names).chain(columns(keys)).enumerate();
            projected(plan, numbered.map(|(i, e)| e.alias(format!("__{i}"))).collect())
                .map(Arc::new)
        };
        let both = vec![branch(groups, &below.keys)?, branch(totals, &keys)?];
        let plan = union_all(both, names.iter().chain(&keys))?;
        Ok(Dependent { plan, keys, keys_are_non_null: false })
    }

    /// Aggregates by the correlation keys, for a join with the outer rows.
    pub(super) fn grouped(
        &mut self,
        below: Dependent,
        aggr_expr: Vec<Expr>,
        outer: &OuterColumns,
    ) -> DfResult<Grouped> {
        let name = self.name();
        let column =
            |kind: &str, i: usize| Column::new(Some(name.clone()), format!("__{kind}_{i}"));
        let mut aggregates = Vec::new();
        let mut values = Vec::new();
        let match_flag = Expr::Column(column("found", 0));
        for (i, expr) in aggr_expr.into_iter().enumerate() {
            if expr.contains_outer() && !expr.any_column_refs() {
                return plan_err!(
                    "an aggregate in a subquery must reference a column of that subquery; move it \
                     to the query whose columns it references"
                );
            }
            let expr = outer.within(expr, &below.keys)?.unalias_nested().data;
            let value = Expr::Column(column("value", i));
            values.push(match of_no_rows(&expr, &below.plan)? {
                Some(empty) => when(match_flag.clone().is_null(), empty).otherwise(value)?,
                None => value,
            });
            aggregates.push(expr.alias(format!("__value_{i}")));
        }
        let count = aggregates.len();
        let plan =
            Aggregate::try_new(Arc::new(below.plan), columns(&below.keys).collect(), aggregates)?;
        let keys: Vec<Column> = (0..below.keys.len()).map(|i| column("key", i)).collect();
        let mut exprs: Vec<Expr> =
            columns(&below.keys).zip(&keys).map(|(e, key)| named(e, key)).collect();
        exprs.extend((0..count).map(|i| {
            named(
                Expr::Column(Column::new_unqualified(format!("__value_{i}"))),
                &column("value", i),
            )
        }));
        exprs.push(named(lit(true), &column("found", 0)));
        let op = if below.keys_are_non_null { Operator::Eq } else { Operator::IsNotDistinctFrom };
        Ok(Grouped { plan: projected(LogicalPlan::Aggregate(plan), exprs)?, keys, op, values })
    }

    /// Applies a limit per outer row, using the sort order of the input.
    pub(super) fn push_limit(
        &mut self,
        input: LogicalPlan,
        skip: usize,
        fetch: Option<usize>,
        outer: &OuterColumns,
    ) -> DfResult<Dependent> {
        let limited = |input: Arc<LogicalPlan>| {
            let count = |n: usize| Some(Box::new(lit(i64::try_from(n).unwrap_or(i64::MAX))));
            Arc::new(LogicalPlan::Limit(Limit {
                skip: count(skip),
                fetch: fetch.and_then(count),
                input,
            }))
        };
        let (order, input) = match input {
            // Projections and aliases commute with a limit.
            LogicalPlan::Projection(p) => {
                let projection = Projection::try_new(p.expr, limited(p.input))?;
                return self.push(LogicalPlan::Projection(projection), outer);
            }
            LogicalPlan::SubqueryAlias(a) => {
                return self
                    .push(aliased(Arc::unwrap_or_clone(limited(a.input)), &a.alias)?, outer);
            }
            LogicalPlan::Sort(Sort { expr, input, fetch: None }) => {
                (expr, Arc::unwrap_or_clone(input))
            }
            other => (vec![], other),
        };
        let names = input.schema().columns();
        let below = self.push(input, outer)?;
        let at = Column::new(Some(self.name()), "__at");
        let order = within_order(outer, order, &below.keys)?;
        let number = row_number().partition_by(columns(&below.keys).collect());
        let number = if order.is_empty() { number } else { number.order_by(order) }.build()?;
        let plan =
            LogicalPlan::Window(Window::try_new(vec![named(number, &at)], Arc::new(below.plan))?);
        let mut kept = vec![Expr::Column(at.clone()).gt(lit(skip as u64))];
        kept.extend(fetch.map(|n| Expr::Column(at).lt_eq(lit(skip.saturating_add(n) as u64))));
        let exprs = columns(&names).chain(columns(&below.keys)).collect();
        Ok(Dependent { plan: projected(filtered(plan, kept)?, exprs)?, ..below })
    }

    pub(super) fn push_union(
        &mut self,
        inputs: Vec<Arc<LogicalPlan>>,
        names: &[Column],
        outer: &OuterColumns,
    ) -> DfResult<Dependent> {
        let keys = self.keys(outer.columns.len());
        let mut branches = Vec::with_capacity(inputs.len());
        for input in inputs {
            let input_columns = input.schema().columns();
            let below = self.push(Arc::unwrap_or_clone(input), outer)?;
            let outputs = columns(&input_columns)
                .chain(columns(&below.keys))
                .zip(names.iter().chain(&keys))
                .map(|(e, name)| named(e, name));
            branches.push(Arc::new(projected(below.plan, outputs.collect())?));
        }
        Ok(Dependent {
            plan: union_all(branches, names.iter().chain(&keys))?,
            keys,
            keys_are_non_null: false,
        })
    }

    /// Pushes the outer values into each side that references them or preserves unmatched rows.
    pub(super) fn push_join(&mut self, join: Join, outer: &OuterColumns) -> DfResult<Dependent> {
        let Join { left, right, on, filter, join_type, null_equality, null_aware, schema, .. } =
            join;
        let left_is_correlated = outer.is_referenced_by(&left)?;
        let right_is_correlated = outer.is_referenced_by(&right)?;
        let (into_left, into_right) = match join_type {
            JoinType::Inner => (left_is_correlated || !right_is_correlated, right_is_correlated),
            JoinType::Left | JoinType::LeftSemi | JoinType::LeftAnti | JoinType::LeftMark => {
                (true, right_is_correlated)
            }
            JoinType::Right => (left_is_correlated, true),
            JoinType::Full => (true, true),
            _ => {
                return plan_err!(
                    "a subquery cannot reference an outer column in a {join_type} join; rewrite the \
                 subquery as a join"
                );
            }
        };
        let mut left = Arc::unwrap_or_clone(left);
        let mut right = Arc::unwrap_or_clone(right);
        let mut left_keys = None;
        let mut right_keys = None;
        if into_left {
            let below = self.push(left, outer)?;
            left = below.plan;
            left_keys = Some(below.keys);
        }
        if into_right {
            let below = self.push(right, outer)?;
            right = below.plan;
            right_keys = Some(below.keys);
        }
        let keys = match join_type {
            JoinType::Right => right_keys.as_ref().or(left_keys.as_ref()),
            _ => left_keys.as_ref().or(right_keys.as_ref()),
        };
        let keys = keys.cloned().unwrap_or_default();
        let mut conditions = Vec::new();
        if let (Some(left), Some(right)) = (&left_keys, &right_keys) {
            conditions.extend(
                columns(left)
                    .zip(columns(right))
                    .map(|(l, r)| binary_expr(l, Operator::IsNotDistinctFrom, r)),
            );
        }
        if let Some(filter) = filter {
            conditions.push(outer.within(filter, &keys)?);
        }
        if on.iter().any(|(l, r)| outer.is_referenced_in(l) || outer.is_referenced_in(r)) {
            return plan_err!(
                "a subquery cannot reference an outer column in USING; use ON instead"
            );
        }
        let conditions = datafusion::logical_expr::utils::conjunction(conditions);
        let plan = Join::try_new(
            Arc::new(left),
            Arc::new(right),
            on,
            conditions,
            join_type,
            JoinConstraint::On,
            null_equality,
            null_aware,
        )?;
        let plan = LogicalPlan::Join(plan);
        let names = schema.columns();
        let (JoinType::Full, Some(left), Some(right)) = (join_type, left_keys, right_keys) else {
            let exprs = columns(&names).chain(columns(&keys)).collect();
            return Ok(Dependent { plan: projected(plan, exprs)?, keys, keys_are_non_null: false });
        };
        // An unmatched row has keys on one side only.
        let keys = self.keys(left.len());
        let either = columns(&left)
            .zip(columns(&right))
            .map(|(l, r)| datafusion::functions::expr_fn::coalesce(vec![l, r]));
        let exprs =
            columns(&names).chain(either.zip(&keys).map(|(e, key)| named(e, key))).collect();
        Ok(Dependent { plan: projected(plan, exprs)?, keys, keys_are_non_null: false })
    }
}

/// Returns the value of an aggregate for empty input, or `None` if it is known to be NULL.
fn of_no_rows(aggregate: &Expr, input: &LogicalPlan) -> DfResult<Option<Expr>> {
    let Expr::AggregateFunction(call) = aggregate else {
        return plan_err!("{aggregate} is not an aggregate");
    };
    Ok(match call.func.name() {
        "sum" | "avg" | "min" | "max" | "first_value" | "array_agg" | "string_agg" => None,
        "count" => Some(lit(0_i64)),
        // Functions do not declare this value reliably, so compute it.
        _ => Some(scalar_subquery(over_no_rows(input, vec![], vec![aggregate.clone()])?)),
    })
}

/// Aggregates an empty table that has the columns of `input`.
fn over_no_rows(input: &LogicalPlan, keys: Vec<Expr>, calls: Vec<Expr>) -> DfResult<LogicalPlan> {
    let empty = EmptyRelation { produce_one_row: false, schema: input.schema().clone() };
    Aggregate::try_new(Arc::new(LogicalPlan::EmptyRelation(empty)), keys, calls)
        .map(LogicalPlan::Aggregate)
}

/// Aggregates grouped by correlation key, used as the right side of a left join.
pub(super) struct Grouped {
    pub plan: LogicalPlan,
    pub keys: Vec<Column>,
    /// The operator that compares the keys with the left side's.
    pub op: Operator,
    /// The value of each aggregate after the join. Unmatched rows get the value for empty input.
    pub values: Vec<Expr>,
}
