//! Converts subqueries in any clause to joins, preserving SQL's three-valued logic.
//!
//! DataFusion's rules return wrong results for `NOT IN` combined with other conditions, and reject
//! correlated subqueries that have a LIMIT, lack an aggregate or appear outside WHERE. Only
//! uncorrelated scalar subqueries are left to DataFusion.
//!
//! - [`predicates`] converts EXISTS, IN, ANY and ALL to semi, anti and mark joins.
//! - [`values`] converts scalar and `LATERAL` subqueries to left joins.
//! - [`dependent`] pushes outer values into a subquery as an extra table, and [`nodes`] handles the
//!   more complex operators.
//! - [`conditions`], [`guards`] and [`lazy`] keep subqueries from failing on rows that are excluded.

pub(crate) mod conditions;
mod dependent;
mod guards;
pub mod lazy;
mod nodes;
pub(crate) mod only_row;
mod plans;
mod predicates;
mod recursive;
mod values;

use std::collections::BTreeSet;
use std::sync::Arc;

use datafusion::common::tree_node::{
    Transformed, TransformedResult as _, TreeNode as _, TreeNodeRecursion,
};
use datafusion::common::{Column, TableReference};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::utils::{conjunction, split_conjunction_owned};
use datafusion::logical_expr::{
    Aggregate, Case, Distinct, DistinctOn, Expr, Filter, Join, JoinType, LogicalPlan, Operator,
    Projection, Sort, Window, case, lit,
};

use crate::relations::shared::Sharing;
use crate::walk::RewritePlan as _;
use plans::{has_subquery, named, select_columns};
use predicates::SubqueryPredicate;

/// Returns whether a plan has subquery expressions or lateral subqueries.
pub(crate) fn has_subqueries(plan: &LogicalPlan) -> DfResult<bool> {
    plan.exists(|node| Ok(matches!(node, LogicalPlan::Subquery(_)) || node_has_subquery(node)?))
}

/// Replaces correlated subqueries and subquery predicates with joins.
pub(crate) fn unnest(plan: LogicalPlan, sharing: Sharing) -> DfResult<LogicalPlan> {
    Unnest { named: 0, sharing, guards: Vec::new() }.plan(plan)
}

/// Adds the columns that subqueries in ORDER BY reference to the projection below the sort.
pub(crate) fn expose_sort_references(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    plan.rewrite_all_up(|node| {
        let LogicalPlan::Sort(sort) = &node else { return Ok(Transformed::no(node)) };
        let LogicalPlan::Projection(select) = &*sort.input else {
            return Ok(Transformed::no(node));
        };
        let mut missing = BTreeSet::new();
        for key in &sort.expr {
            missing.append(&mut plans::subquery_outer_refs(&key.expr)?);
        }
        missing.retain(|c| !select.schema.has_column(c) && select.input.schema().has_column(c));
        if missing.is_empty() {
            return Ok(Transformed::no(node));
        }
        let exprs = select.expr.iter().cloned().chain(missing.into_iter().map(Expr::Column));
        let input = Arc::new(plans::projected(select.input.as_ref().clone(), exprs.collect())?);
        let sorted = LogicalPlan::Sort(Sort { input, ..sort.clone() });
        select_columns(sorted, &select.schema.columns()).map(Transformed::yes)
    })
    .data()
}

/// Returns whether a call has a subquery in a sort key that must remain equal to its argument.
fn sorts_distinct_by_subquery(call: &Expr) -> bool {
    match call {
        Expr::Alias(alias) => sorts_distinct_by_subquery(&alias.expr),
        Expr::AggregateFunction(call) => {
            call.params.distinct && call.params.order_by.iter().any(|key| has_subquery(&key.expr))
        }
        _ => false,
    }
}

/// The rewriter, with a counter for generated table names.
struct Unnest {
    named: usize,
    sharing: Sharing,
    /// The conditions under which the current subquery is evaluated.
    guards: Vec<Expr>,
}

impl Unnest {
    /// Generates a unique table name.
    fn name(&mut self) -> TableReference {
        self.named += 1;
        TableReference::bare(format!("__subquery_{}", self.named))
    }

    /// Rewrites inner subqueries first. References to more distant queries move into the resulting
    /// joins.
    fn plan(&mut self, plan: LogicalPlan) -> DfResult<LogicalPlan> {
        let guards = std::mem::take(&mut self.guards);
        let plan = self.node(plan);
        self.guards = guards;
        plan
    }

    fn node(&mut self, plan: LogicalPlan) -> DfResult<LogicalPlan> {
        let plan = values::mark_nested_lateral(plan);
        let plan = plan.map_children(|child| self.plan(child).map(Transformed::yes)).data()?;
        match plan {
            LogicalPlan::Join(join) => self.join(join),
            plan if !node_has_subquery(&plan)? => Ok(plan),
            LogicalPlan::Values(rows) => self.plan(values::as_union(rows)?),
            LogicalPlan::Filter(filter) => self.filter(filter),
            LogicalPlan::Projection(Projection { expr, input, schema, .. }) => {
                let mut input = Arc::unwrap_or_clone(input);
                let expr = self.embed_all(expr, &mut input, &schema.columns())?;
                Ok(LogicalPlan::Projection(Projection::try_new(expr, Arc::new(input))?))
            }
            LogicalPlan::Aggregate(Aggregate { input, group_expr, aggr_expr, schema, .. }) => {
                let mut input = Arc::unwrap_or_clone(input);
                let columns = schema.columns();
                let aggregates = columns.len().saturating_sub(aggr_expr.len());
                let group_expr = self.embed_all(group_expr, &mut input, &columns)?;
                let aggr_expr = match aggr_expr.iter().any(sorts_distinct_by_subquery) {
                    true => self.embed_calls(aggr_expr, &mut input, &columns[aggregates..])?,
                    false => self.embed_all(aggr_expr, &mut input, &columns[aggregates..])?,
                };
                Ok(LogicalPlan::Aggregate(Aggregate::try_new(
                    Arc::new(input),
                    group_expr,
                    aggr_expr,
                )?))
            }
            LogicalPlan::Window(Window { input, window_expr, schema }) => {
                let before = input.schema().columns();
                let mut input = Arc::unwrap_or_clone(input);
                let window_expr =
                    self.embed_calls(window_expr, &mut input, &schema.columns()[before.len()..])?;
                let window = LogicalPlan::Window(Window::try_new(window_expr, Arc::new(input))?);
                select_columns(window, &schema.columns())
            }
            LogicalPlan::Sort(Sort { mut expr, input, fetch }) => {
                let columns = input.schema().columns();
                let mut input = Arc::unwrap_or_clone(input);
                for key in &mut expr {
                    key.expr = self.embed(std::mem::take(&mut key.expr), &mut input)?;
                }
                select_columns(
                    LogicalPlan::Sort(Sort { expr, input: Arc::new(input), fetch }),
                    &columns,
                )
            }
            LogicalPlan::Distinct(Distinct::On(DistinctOn {
                on_expr,
                select_expr,
                sort_expr,
                input,
                schema,
                ..
            })) => {
                let mut input = Arc::unwrap_or_clone(input);
                let select_expr = self.embed_all(select_expr, &mut input, &schema.columns())?;
                let distinct =
                    DistinctOn::try_new(on_expr, select_expr, sort_expr, Arc::new(input))?;
                Ok(LogicalPlan::Distinct(Distinct::On(distinct)))
            }
            other => Ok(other),
        }
    }

    fn filter(&mut self, Filter { predicate, input, .. }: Filter) -> DfResult<LogicalPlan> {
        let columns = input.schema().columns();
        let (with_subqueries, plain): (Vec<_>, Vec<_>) =
            split_conjunction_owned(predicate).into_iter().partition(has_subquery);
        let mut input = filtered(Arc::unwrap_or_clone(input), plain)?;
        // The conditions that stay in the filter guard the later ones.
        let outer = self.guards.len();
        for condition in with_subqueries {
            match SubqueryPredicate::of(condition) {
                Ok(test) => input = self.keep(input, test)?,
                Err(condition) => {
                    let condition = self.condition(condition, &mut input)?;
                    self.guards.push(condition);
                }
            }
        }
        select_columns(filtered(input, self.guards.split_off(outer))?, &columns)
    }

    /// Rewrites a filter condition, in which NULL is equivalent to false unless it is negated.
    fn condition(&mut self, condition: Expr, input: &mut LogicalPlan) -> DfResult<Expr> {
        match condition {
            Expr::BinaryExpr(mut both) if matches!(both.op, Operator::And | Operator::Or) => {
                *both.left = self.condition(std::mem::take(&mut both.left), input)?;
                let left = Expr::clone(&both.left);
                self.guards.push(if both.op == Operator::Or { left.is_not_true() } else { left });
                *both.right = self.condition(std::mem::take(&mut both.right), input)?;
                self.guards.pop();
                Ok(Expr::BinaryExpr(both))
            }
            condition => match SubqueryPredicate::of(condition) {
                Ok(test) if !test.negated => self.is_met(test, input),
                Ok(test) => self.evaluate(test, input),
                Err(condition) => self.embed(condition, input),
            },
        }
    }

    /// Applies [`Self::embed`] to each expression, preserving the names in `columns`.
    fn embed_all(
        &mut self,
        exprs: Vec<Expr>,
        input: &mut LogicalPlan,
        columns: &[Column],
    ) -> DfResult<Vec<Expr>> {
        let mut embedded = Vec::with_capacity(exprs.len());
        for (i, expr) in exprs.into_iter().enumerate() {
            let expr = match has_subquery(&expr) {
                true => {
                    let expr = self.embed(expr, input)?;
                    columns.get(i).map_or_else(|| expr.clone(), |c| named(expr.clone(), c))
                }
                false => expr,
            };
            embedded.push(expr);
        }
        Ok(embedded)
    }

    /// Like [`Self::embed_all`], but equal subqueries share a column, because the calls of one
    /// window must keep equal sort keys.
    fn embed_calls(
        &mut self,
        calls: Vec<Expr>,
        input: &mut LogicalPlan,
        columns: &[Column],
    ) -> DfResult<Vec<Expr>> {
        let mut converted = Vec::<(Expr, Expr)>::new();
        let mut embedded = Vec::new();
        for (call, column) in calls.into_iter().zip(columns) {
            let call = call.transform_down(|part| {
                if !plans::is_subquery(&part) {
                    return Ok(Transformed::no(part));
                }
                let value = match converted.iter().find(|(subquery, _)| *subquery == part) {
                    Some((_, value)) => value.clone(),
                    None => self.embed(part.clone(), input)?,
                };
                converted.push((part, value.clone()));
                Ok(Transformed::new(value, true, TreeNodeRecursion::Jump))
            })?;
            embedded.push(if call.transformed { named(call.data, column) } else { call.data });
        }
        Ok(embedded)
    }

    /// Replaces the subqueries in an expression with columns that are added to `input`.
    fn embed(&mut self, expr: Expr, input: &mut LogicalPlan) -> DfResult<Expr> {
        let embedded = expr.transform_down(|e| {
            let value = match e {
                plain if !has_subquery(&plain) => {
                    return Ok(Transformed::new(plain, false, TreeNodeRecursion::Jump));
                }
                Expr::BinaryExpr(mut both) if matches!(both.op, Operator::And | Operator::Or) => {
                    let continues: fn(Expr) -> Expr = if both.op == Operator::Or {
                        Expr::is_not_true
                    } else {
                        Expr::is_not_false
                    };
                    self.embed_in_turn(vec![&mut *both.left, &mut *both.right], continues, input)?;
                    Expr::BinaryExpr(both)
                }
                Expr::ScalarFunction(mut call) if call.name() == "coalesce" => {
                    self.embed_in_turn(call.args.iter_mut().collect(), Expr::is_null, input)?;
                    Expr::ScalarFunction(call)
                }
                Expr::AggregateFunction(mut call) if call.params.filter.is_some() => {
                    let filter =
                        self.embed(*call.params.filter.take().unwrap_or_default(), input)?;
                    self.guards.push(filter.clone());
                    let keys = call.params.order_by.iter_mut().map(|key| &mut key.expr);
                    for part in call.params.args.iter_mut().chain(keys) {
                        *part = self.embed(std::mem::take(part), input)?;
                        // If no row passes, DataFusion evaluates the arguments on an empty batch.
                        // Only a CASE with an operand then skips its result.
                        if has_subquery(part) && !filter.is_volatile() {
                            *part =
                                case(filter.clone()).when(lit(true), std::mem::take(part)).end()?;
                        }
                    }
                    call.params.filter = self.guards.pop().map(Box::new);
                    Expr::AggregateFunction(call)
                }
                Expr::Case(case) => self.embed_case(case, input)?,
                Expr::ScalarSubquery(subquery) => self.value(subquery, input)?,
                test if plans::is_subquery(&test) => {
                    let test =
                        test.map_children(|e| self.embed(e, input).map(Transformed::yes))?.data;
                    SubqueryPredicate::of(test)
                        .map_or_else(Ok, |test| self.evaluate(test, input))?
                }
                other => return Ok(Transformed::no(other)),
            };
            Ok(Transformed::new(value, true, TreeNodeRecursion::Jump))
        });
        embedded.data()
    }

    fn embed_case(&mut self, mut case: Case, input: &mut LogicalPlan) -> DfResult<Expr> {
        let outer = self.guards.len();
        let mut embed = |this: &mut Self, part: &mut Expr| {
            this.embed(std::mem::take(part), input).map(|new| *part = new)
        };
        case.expr.iter_mut().try_for_each(|operand| embed(self, operand))?;
        for (test, result) in &mut case.when_then_expr {
            embed(self, test)?;
            let holds = case
                .expr
                .iter()
                .fold(Expr::clone(test), |value, operand| value.eq(Expr::clone(operand)));
            self.guards.push(holds.clone());
            embed(self, result)?;
            self.guards.pop();
            self.guards.push(holds.is_not_true());
        }
        case.else_expr.iter_mut().try_for_each(|result| embed(self, result))?;
        self.guards.truncate(outer);
        Ok(Expr::Case(case))
    }

    /// Rewrites lateral joins and subqueries in ON.
    fn join(&mut self, join: Join) -> DfResult<LogicalPlan> {
        let join = self.lateral(join)?;
        let LogicalPlan::Join(mut join) = join else { return Ok(join) };
        let Some(filter) = join.filter.take_if(|f| has_subquery(f)) else {
            return Ok(LogicalPlan::Join(join));
        };
        let columns = join.schema.columns();
        if join.join_type == JoinType::Inner {
            return self.filter(Filter::try_new(filter, Arc::new(LogicalPlan::Join(join)))?);
        }
        let (with_subqueries, mut plain): (Vec<_>, Vec<_>) =
            split_conjunction_owned(filter).into_iter().partition(has_subquery);
        for condition in with_subqueries {
            let embedded = condition.transform_down(|part| match plans::is_subquery(&part) {
                true => {
                    let column = self.on_one_side(part, &mut join)?;
                    Ok(Transformed::new(column, true, TreeNodeRecursion::Jump))
                }
                false => Ok(Transformed::no(part)),
            });
            plain.push(embedded.data()?);
        }
        let Join { left, right, on, join_type, join_constraint, null_equality, null_aware, .. } =
            join;
        let join = Join::try_new(
            left,
            right,
            on,
            conjunction(plain),
            join_type,
            join_constraint,
            null_equality,
            null_aware,
        )?;
        select_columns(LogicalPlan::Join(join), &columns)
    }
}

fn node_has_subquery(plan: &LogicalPlan) -> DfResult<bool> {
    let mut has_any = false;
    plan.apply_expressions(|e| {
        has_any |= has_subquery(e);
        Ok(if has_any { TreeNodeRecursion::Stop } else { TreeNodeRecursion::Continue })
    })?;
    Ok(has_any)
}

/// Filters a plan by the conjunction of `conditions`.
fn filtered(input: LogicalPlan, conditions: Vec<Expr>) -> DfResult<LogicalPlan> {
    match conjunction(conditions) {
        Some(all) => Ok(LogicalPlan::Filter(Filter::try_new(all, Arc::new(input))?)),
        None => Ok(input),
    }
}
