//! Pushes the outer references of a correlated subquery into its plan.
//!
//! The distinct outer values become a table that is joined in where the plan first references them.
//! Every row above that join carries its outer values as keys, so one execution serves all outer
//! rows.
//!
//! ```text
//! Before: SELECT v FROM t WHERE t.a < outer.a
//! After:  SELECT v, keys.a FROM t, (SELECT DISTINCT a FROM outer) keys WHERE t.a < keys.a
//! ```

use std::sync::Arc;

use arrow_schema::FieldRef;
use datafusion::common::tree_node::{Transformed, TransformedResult as _, TreeNode as _};
use datafusion::common::{Column, JoinType, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions_window::row_number::row_number;
use datafusion::logical_expr::expr::Sort as SortExpr;
use datafusion::logical_expr::logical_plan::{FetchType, SkipType};
use datafusion::logical_expr::utils::split_conjunction_owned;
use datafusion::logical_expr::{
    BinaryExpr, Distinct, DistinctOn, Expr, ExprSchemable as _, Filter, LogicalPlan, Operator,
    Projection, Sort, SubqueryAlias, Union, Unnest as UnnestPlan, Values, Window, binary_expr,
};

use super::guards::{after_correlation, plan_can_fail};
use super::plans::{
    aliased, collect_outer_refs, columns, is_correlated, joined, named, outer_refs, projected,
    union_all,
};
use super::{Unnest, filtered};
use crate::relations::deferred::varies;
use crate::relations::shared::is_volatile;
use crate::walk::Rewrite as _;
use crate::walk::failures::{Input, can_fail};

/// The outer columns that a subquery references.
pub(super) struct OuterColumns {
    pub(super) columns: Vec<(FieldRef, Column)>,
    /// Their distinct values.
    rows: LogicalPlan,
    /// Whether the subquery can fail, and so must not be computed for other values.
    can_fail: bool,
}

/// A decorrelated plan that computes the results for all outer rows.
pub(super) struct Dependent {
    pub plan: LogicalPlan,
    /// The correlation keys, one per outer column.
    pub keys: Vec<Column>,
    /// Whether all keys are non-null.
    pub(super) keys_are_non_null: bool,
}

impl Dependent {
    /// Returns the join conditions that match this plan's rows to outer rows.
    pub(super) fn same_row(&self, outer: impl Iterator<Item = Expr>) -> Vec<Expr> {
        let op = if self.keys_are_non_null { Operator::Eq } else { Operator::IsNotDistinctFrom };
        outer.zip(columns(&self.keys)).map(|(outer, key)| binary_expr(outer, op, key)).collect()
    }
}

impl OuterColumns {
    /// Returns the columns as seen by the outer query.
    pub(super) fn columns(&self) -> impl Iterator<Item = Expr> + '_ {
        self.columns.iter().map(|(_, column)| Expr::Column(column.clone()))
    }

    /// Returns the columns as outer references.
    pub(super) fn references(&self) -> impl Iterator<Item = Expr> + '_ {
        self.columns
            .iter()
            .map(|(field, column)| Expr::OuterReferenceColumn(field.clone(), column.clone()))
    }

    /// Replaces the outer references in an expression with key columns.
    pub(super) fn within(&self, expr: Expr, keys: &[Column]) -> DfResult<Expr> {
        let changed = expr.rewrite_up(|e| match e {
            Expr::OuterReferenceColumn(field, column) => Ok(match self.position(&column) {
                Some(at) => Transformed::yes(Expr::Column(keys[at].clone())),
                None => Transformed::no(Expr::OuterReferenceColumn(field, column)),
            }),
            other => Ok(Transformed::no(other)),
        });
        changed.data()
    }

    pub(super) fn all_within(
        &self,
        exprs: Vec<Expr>,
        keys: &[Column],
        names: &[Column],
    ) -> DfResult<Vec<Expr>> {
        let within = |(expr, name): (Expr, &Column)| Ok(named(self.within(expr, keys)?, name));
        exprs.into_iter().zip(names).map(within).collect()
    }

    fn position(&self, column: &Column) -> Option<usize> {
        self.columns.iter().position(|(_, outer_column)| outer_column == column)
    }

    pub(super) fn is_referenced_by(&self, plan: &LogicalPlan) -> DfResult<bool> {
        Ok(outer_refs(plan)?.iter().any(|c| self.position(c).is_some()))
    }

    pub(super) fn is_referenced_in(&self, expr: &Expr) -> bool {
        let mut references = Default::default();
        collect_outer_refs(expr, &mut references).is_err()
            || references.iter().any(|c| self.position(c).is_some())
    }
}

impl Unnest {
    /// Collects the columns of `input` that `plan` and `exprs` reference.
    pub(super) fn outer(
        &mut self,
        plan: &LogicalPlan,
        input: &LogicalPlan,
        exprs: &[Expr],
    ) -> DfResult<OuterColumns> {
        let mut referenced = outer_refs(plan)?;
        for expr in exprs {
            collect_outer_refs(expr, &mut referenced)?;
        }
        let field =
            |c: Column| Some((input.schema().qualified_field_from_column(&c).ok()?.1.clone(), c));
        let outer_fields: Vec<_> = referenced.into_iter().filter_map(field).collect();
        let values = outer_fields
            .iter()
            .enumerate()
            .map(|(i, (_, c))| Expr::Column(c.clone()).alias(format!("__outer_{i}")));
        let can_fail = exprs.iter().any(|e| can_fail(e, plan.schema(), Input::Ordinary))
            || plan_can_fail(plan);
        let guards = if can_fail { self.usable_guards() } else { Vec::new() };
        let rows = match outer_fields.is_empty() {
            true => LogicalPlan::default(),
            false => LogicalPlan::Distinct(Distinct::All(Arc::new(projected(
                filtered(input.clone(), guards)?,
                values.collect(),
            )?))),
        };
        Ok(OuterColumns { columns: outer_fields, rows, can_fail })
    }

    /// Like [`Self::outer`], but numbers the rows of `input` if the subquery calls `random()`, so
    /// that equal rows get separate results.
    pub(super) fn outer_per_row(
        &mut self,
        plan: &LogicalPlan,
        input: &mut LogicalPlan,
        exprs: &[Expr],
    ) -> DfResult<OuterColumns> {
        let outer = self.outer(plan, input, exprs)?;
        let has_call = |expr: &Expr| expr.exists(|e| Ok(varies(e))).unwrap_or(true);
        if outer.columns.is_empty() || !(is_volatile(plan)? || exprs.iter().any(has_call)) {
            return Ok(outer);
        }
        let row = self.keys(1).swap_remove(0);
        let numbered = Window::try_new(vec![named(row_number(), &row)], Arc::new(input.clone()))?;
        let Some(shared) = self.sharing.share(LogicalPlan::Window(numbered))? else {
            return Ok(outer);
        };
        *input = shared;
        let field = Arc::clone(input.schema().qualified_field_from_column(&row)?.1);
        let references: Vec<Expr> =
            outer.references().chain([Expr::OuterReferenceColumn(field, row)]).collect();
        self.outer(plan, input, &references)
    }

    /// Decorrelates a plan, or returns it unchanged if it has no outer references.
    pub(super) fn push_all(
        &mut self,
        plan: LogicalPlan,
        outer: &OuterColumns,
    ) -> DfResult<Dependent> {
        match outer.columns.is_empty() {
            true => Ok(Dependent { plan, keys: vec![], keys_are_non_null: true }),
            false => self.push(plan, outer),
        }
    }

    /// Generates key columns whose names stay unique under any table alias.
    pub(super) fn keys(&mut self, count: usize) -> Vec<Column> {
        let name = self.name();
        (0..count).map(|i| Column::new(Some(name.clone()), format!("{name}_{i}"))).collect()
    }

    /// Returns the distinct outer values as a relation.
    pub(super) fn rows(&mut self, outer: &OuterColumns) -> DfResult<(LogicalPlan, Vec<Column>)> {
        let keys = self.keys(outer.columns.len());
        let values = columns(&outer.rows.schema().columns())
            .zip(&keys)
            .map(|(e, key)| named(e, key))
            .collect();
        Ok((projected(outer.rows.clone(), values)?, keys))
    }

    /// Pushes the outer values into a plan. Preserves its column names and adds the keys.
    pub(super) fn push(&mut self, plan: LogicalPlan, outer: &OuterColumns) -> DfResult<Dependent> {
        if !outer.is_referenced_by(&plan)? {
            // The plan is uncorrelated.
            let (rows, keys) = self.rows(outer)?;
            let plan = match plan {
                LogicalPlan::EmptyRelation(empty)
                    if empty.produce_one_row && empty.schema.fields().is_empty() =>
                {
                    rows
                }
                plan => joined(plan, rows, JoinType::Inner, vec![])?,
            };
            return Ok(Dependent { plan, keys, keys_are_non_null: false });
        }
        match plan {
            LogicalPlan::Projection(Projection { expr, input, schema, .. }) => {
                let below = self.push(Arc::unwrap_or_clone(input), outer)?;
                let mut exprs = outer.all_within(expr, &below.keys, &schema.columns())?;
                exprs.extend(columns(&below.keys));
                Ok(Dependent { plan: projected(below.plan, exprs)?, ..below })
            }
            LogicalPlan::Filter(Filter { predicate, input, .. }) => {
                let input = Arc::unwrap_or_clone(input);
                if !outer.can_fail
                    && !outer.is_referenced_by(&input)?
                    && let Some(joined) = self.by_equality(&predicate, &input, outer)?
                {
                    return Ok(joined);
                }
                let all = after_correlation(split_conjunction_owned(predicate), input.schema())?;
                let below = self.push(input, outer)?;
                let all = all
                    .into_iter()
                    .map(|e| outer.within(e, &below.keys))
                    .collect::<DfResult<_>>()?;
                Ok(Dependent { plan: filtered(below.plan, all)?, ..below })
            }
            LogicalPlan::Aggregate(aggregate) => self.push_aggregate(aggregate, outer),
            LogicalPlan::Window(Window { input, window_expr, schema }) => {
                let names = schema.columns().split_off(input.schema().fields().len());
                let below = self.push(Arc::unwrap_or_clone(input), outer)?;
                let add_partition_keys = |e: Expr| match e {
                    Expr::WindowFunction(mut window) => {
                        window.params.partition_by.extend(columns(&below.keys));
                        Ok(Transformed::yes(Expr::WindowFunction(window)))
                    }
                    other => Ok(Transformed::no(other)),
                };
                let exprs = outer.all_within(window_expr, &below.keys, &names)?;
                let exprs = exprs
                    .into_iter()
                    .zip(&names)
                    .map(|(e, name)| Ok(named(e.rewrite_up(add_partition_keys).data()?, name)));
                let window =
                    Window::try_new(exprs.collect::<DfResult<_>>()?, Arc::new(below.plan))?;
                Ok(Dependent { plan: LogicalPlan::Window(window), ..below })
            }
            LogicalPlan::Sort(Sort { expr, input, fetch: None }) => {
                let below = self.push(Arc::unwrap_or_clone(input), outer)?;
                let expr = within_order(outer, expr, &below.keys)?;
                Ok(Dependent {
                    plan: LogicalPlan::Sort(Sort {
                        expr,
                        input: Arc::new(below.plan),
                        fetch: None,
                    }),
                    ..below
                })
            }
            LogicalPlan::Sort(Sort { expr, input, fetch }) => self.push_limit(
                LogicalPlan::Sort(Sort { expr, input, fetch: None }),
                0,
                fetch,
                outer,
            ),
            LogicalPlan::Limit(limit) => match (limit.get_skip_type()?, limit.get_fetch_type()?) {
                (SkipType::Literal(skip), FetchType::Literal(fetch)) => {
                    self.push_limit(Arc::unwrap_or_clone(limit.input), skip, fetch, outer)
                }
                _ => {
                    plan_err!("LIMIT and OFFSET in a correlated subquery must be integer constants")
                }
            },
            LogicalPlan::Distinct(Distinct::All(input)) => {
                let below = self.push(Arc::unwrap_or_clone(input), outer)?;
                Ok(Dependent {
                    plan: LogicalPlan::Distinct(Distinct::All(Arc::new(below.plan))),
                    ..below
                })
            }
            LogicalPlan::Distinct(Distinct::On(DistinctOn {
                on_expr,
                select_expr,
                sort_expr,
                input,
                schema,
                ..
            })) => {
                let below = self.push(Arc::unwrap_or_clone(input), outer)?;
                let mut on: Vec<Expr> = columns(&below.keys).collect();
                let mut order: Vec<SortExpr> =
                    on.iter().map(|k| k.clone().sort(true, false)).collect();
                for expr in on_expr {
                    on.push(outer.within(expr, &below.keys)?);
                }
                order.extend(within_order(outer, sort_expr.unwrap_or_default(), &below.keys)?);
                let mut select = outer.all_within(select_expr, &below.keys, &schema.columns())?;
                select.extend(columns(&below.keys));
                let distinct = DistinctOn::try_new(on, select, Some(order), Arc::new(below.plan))?;
                Ok(Dependent { plan: LogicalPlan::Distinct(Distinct::On(distinct)), ..below })
            }
            LogicalPlan::SubqueryAlias(SubqueryAlias { input, alias, .. }) => {
                let below = self.push(Arc::unwrap_or_clone(input), outer)?;
                let keys =
                    below.keys.iter().map(|k| Column::new(Some(alias.clone()), &k.name)).collect();
                Ok(Dependent { plan: aliased(below.plan, &alias)?, keys, ..below })
            }
            LogicalPlan::Subquery(subquery) => {
                self.push(Arc::unwrap_or_clone(subquery.subquery), outer)
            }
            LogicalPlan::Union(Union { inputs, schema }) => {
                self.push_union(inputs, &schema.columns(), outer)
            }
            LogicalPlan::RecursiveQuery(query) => self.push_recursive(query, outer),
            LogicalPlan::Join(join) => self.push_join(join, outer),
            LogicalPlan::Unnest(UnnestPlan { input, exec_columns, options, .. }) => {
                let below = self.push(Arc::unwrap_or_clone(input), outer)?;
                let plan = UnnestPlan::try_new(Arc::new(below.plan), exec_columns, options)?;
                Ok(Dependent { plan: LogicalPlan::Unnest(plan), ..below })
            }
            LogicalPlan::Values(Values { schema, values }) => {
                let names = schema.columns();
                let (rows, keys) = self.rows(outer)?;
                let row = |row: Vec<Expr>| {
                    let mut exprs = outer.all_within(row, &keys, &names)?;
                    exprs.extend(columns(&keys));
                    Ok(Arc::new(projected(rows.clone(), exprs)?))
                };
                let mut row_plans = values.into_iter().map(row).collect::<DfResult<Vec<_>>>()?;
                let plan = match row_plans.len() {
                    1 => Arc::unwrap_or_clone(row_plans.swap_remove(0)),
                    _ => union_all(row_plans, names.iter().chain(&keys))?,
                };
                Ok(Dependent { plan, keys, keys_are_non_null: false })
            }
            other => plan_err!(
                "a subquery cannot reference an outer column in {}; use a join instead",
                kind(&other)
            ),
        }
    }

    /// Uses the inner expressions as keys if a filter equates each outer column with one.
    fn by_equality(
        &mut self,
        predicate: &Expr,
        input: &LogicalPlan,
        outer: &OuterColumns,
    ) -> DfResult<Option<Dependent>> {
        let mut conditions = split_conjunction_owned(predicate.clone());
        let mut inner_keys = Vec::with_capacity(outer.columns.len());
        for (field, column) in &outer.columns {
            let is_it = |e: &Expr| matches!(e, Expr::OuterReferenceColumn(_, c) if c == column);
            let fits = |e: &Expr| {
                !is_correlated(e)
                    && !e.is_volatile()
                    && e.get_type(input.schema()).is_ok_and(|t| t == *field.data_type())
            };
            let equal = |e: &Expr| match e {
                Expr::BinaryExpr(BinaryExpr { left, op: Operator::Eq, right })
                    if is_it(left) && fits(right) =>
                {
                    Some((**right).clone())
                }
                Expr::BinaryExpr(BinaryExpr { left, op: Operator::Eq, right })
                    if is_it(right) && fits(left) =>
                {
                    Some((**left).clone())
                }
                _ => None,
            };
            let Some((at, expr)) =
                conditions.iter().enumerate().find_map(|(at, e)| Some((at, equal(e)?)))
            else {
                return Ok(None);
            };
            conditions.remove(at);
            inner_keys.push(expr);
        }
        let keys = self.keys(inner_keys.len());
        let not_null = inner_keys.iter().map(|e| e.clone().is_not_null()).collect();
        let mut exprs: Vec<Expr> = input.schema().columns().into_iter().map(Expr::Column).collect();
        exprs.extend(inner_keys.into_iter().zip(&keys).map(|(e, key)| named(e, key)));
        let plan = projected(filtered(input.clone(), not_null)?, exprs)?;
        let conditions =
            conditions.into_iter().map(|e| outer.within(e, &keys)).collect::<DfResult<_>>()?;
        Ok(Some(Dependent { plan: filtered(plan, conditions)?, keys, keys_are_non_null: true }))
    }
}

fn kind(plan: &LogicalPlan) -> &'static str {
    match plan {
        LogicalPlan::TableScan(_) => "a table scan filter",
        _ => "this clause",
    }
}

pub(super) fn within_order(
    outer: &OuterColumns,
    order: Vec<SortExpr>,
    keys: &[Column],
) -> DfResult<Vec<SortExpr>> {
    order
        .into_iter()
        .map(|key| Ok(SortExpr { expr: outer.within(key.expr, keys)?, ..key }))
        .collect()
}
