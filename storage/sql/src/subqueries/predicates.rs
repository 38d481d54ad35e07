//! EXISTS, IN, ANY and ALL.
//!
//! `a NOT IN (SELECT b ...)` is true only if `a = b` is false for every row. Without a match, it is
//! NULL if any `b` is NULL, or if `a` is NULL and the subquery has rows.
//!
//! ```text
//! Before: FROM a WHERE EXISTS (SELECT 1 FROM b WHERE b.id = a.id)
//! After:  FROM a LEFT SEMI JOIN b ON b.id = a.id
//! ```

use std::sync::Arc;

use datafusion::common::{Column, ScalarValue, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr::{Exists, InSubquery, SetComparison, SetQuantifier};
use datafusion::logical_expr::logical_plan::{FetchType, SkipType, Subquery};
use datafusion::logical_expr::utils::split_conjunction_owned;
use datafusion::logical_expr::{
    Distinct, Expr, ExprSchemable as _, Filter, Join, JoinType, LogicalPlan, Operator, Projection,
    Sort, binary_expr, lit, not, when,
};

use super::guards::{after_correlation, correlations, guard};
use super::plans::{
    aliased, bind_outer, has_rows, is_correlated, joined, outer_refs, projected,
    subquery_outer_refs, with_columns,
};
use super::{Unnest, filtered};

/// A condition on the rows of a subquery.
pub(super) struct SubqueryPredicate {
    subquery: Subquery,
    /// The value and operator to compare with each row, or `None` for EXISTS.
    compared: Option<(Expr, Operator)>,
    /// Whether the predicate requires that no row matches.
    pub negated: bool,
}

impl SubqueryPredicate {
    /// Extracts a subquery predicate, or returns the expression unchanged as the error.
    pub(super) fn of(expr: Expr) -> Result<Self, Expr> {
        match expr {
            Expr::Exists(Exists { subquery, negated }) => {
                Ok(Self { subquery, compared: None, negated })
            }
            Expr::InSubquery(InSubquery { expr, subquery, negated }) => {
                Ok(Self { subquery, compared: Some((*expr, Operator::Eq)), negated })
            }
            // ALL holds if no row satisfies the negated comparison.
            Expr::SetComparison(SetComparison { expr, subquery, op, quantifier }) => {
                match (quantifier, op.negate()) {
                    (SetQuantifier::Any, _) => {
                        Ok(Self { subquery, compared: Some((*expr, op)), negated: false })
                    }
                    (SetQuantifier::All, Some(contrary)) => {
                        Ok(Self { subquery, compared: Some((*expr, contrary)), negated: true })
                    }
                    (SetQuantifier::All, None) => {
                        Err(Expr::SetComparison(SetComparison { expr, subquery, op, quantifier }))
                    }
                }
            }
            Expr::Not(inner) => match Self::of(*inner) {
                Ok(test) => Ok(Self { negated: !test.negated, ..test }),
                Err(inner) => Err(not(inner)),
            },
            other => Err(other),
        }
    }
}

/// A subquery as the right side of a join.
struct Side {
    plan: LogicalPlan,
    /// The join conditions.
    on: Vec<Expr>,
    /// The column that is compared.
    value: Option<Expr>,
    /// Whether the subquery is uncorrelated.
    is_uncorrelated: bool,
}

impl Unnest {
    /// Filters `input` to the rows that satisfy the predicate.
    pub(super) fn keep(
        &mut self,
        mut input: LogicalPlan,
        test: SubqueryPredicate,
    ) -> DfResult<LogicalPlan> {
        let SubqueryPredicate { subquery, compared, negated } = test;
        let compared = match compared {
            Some((value, op)) => Some((self.embed_compared(value, &mut input)?, op)),
            None => None,
        };
        let side = self.side(&input, subquery, compared.is_some())?;
        let kind = if negated { JoinType::LeftAnti } else { JoinType::LeftSemi };
        let Some((left, op)) = compared else {
            if side.is_uncorrelated {
                let exists = has_rows(side.plan)?;
                return filtered(input, vec![if negated { not(exists) } else { exists }]);
            }
            return joined(input, side.plan, kind, side.on);
        };
        let Side { plan, mut on, value, is_uncorrelated } = side;
        let right = value.unwrap_or_else(|| lit(ScalarValue::Null));
        let meets = binary_expr(left.clone(), op, right.clone());
        if !negated {
            on.push(meets);
            return joined(input, plan, kind, on);
        }
        let nulls = nulls(&left, &input, &right, &plan);
        if is_uncorrelated {
            // Check for NULLs separately and once, so that the join remains an equijoin.
            if let Some(null) = self.uncorrelated_null_check(&nulls, &plan)? {
                input = filtered(input, vec![not(null)])?;
            }
            on.push(meets);
        } else {
            on.push(nulls.into_iter().flatten().map(Expr::is_null).fold(meets, Expr::or));
        }
        joined(input, plan, kind, on)
    }

    /// Evaluates the predicate in a column added to `input`, treating NULL as false.
    pub(super) fn is_met(
        &mut self,
        test: SubqueryPredicate,
        input: &mut LogicalPlan,
    ) -> DfResult<Expr> {
        let Some((value, op)) = test.compared else { return self.evaluate(test, input) };
        let left = self.embed_compared(value, input)?;
        let Side { plan, mut on, value, .. } = self.side(input, test.subquery, true)?;
        on.push(binary_expr(left, op, value.unwrap_or_else(|| lit(ScalarValue::Null))));
        self.mark(input, &plan, on)
    }

    /// Evaluates the predicate to true, false or NULL, using columns added to `input`.
    pub(super) fn evaluate(
        &mut self,
        test: SubqueryPredicate,
        input: &mut LogicalPlan,
    ) -> DfResult<Expr> {
        let SubqueryPredicate { subquery, compared, negated } = test;
        let apply_negation = |condition: Expr| if negated { not(condition) } else { condition };
        let Some((value, op)) = compared else {
            let side = self.side(input, subquery, false)?;
            return Ok(apply_negation(if side.is_uncorrelated {
                has_rows(side.plan)?
            } else {
                self.mark(input, &side.plan, side.on)?
            }));
        };
        let left = self.embed_compared(value, input)?;
        let Side { plan, on, value, is_uncorrelated } = self.side(input, subquery, true)?;
        let right = value.unwrap_or_else(|| lit(ScalarValue::Null));
        let nulls = nulls(&left, input, &right, &plan);
        let meets = on.iter().cloned().chain([binary_expr(left, op, right)]).collect();
        let has_match = self.mark(input, &plan, meets)?;
        let null = match nulls.iter().flatten().cloned().map(Expr::is_null).reduce(Expr::or) {
            None => None,
            Some(_) if is_uncorrelated => self.uncorrelated_null_check(&nulls, &plan)?,
            Some(null) => Some(self.mark(input, &plan, on.into_iter().chain([null]).collect())?),
        };
        Ok(apply_negation(match null {
            Some(null) => when(has_match, lit(true))
                .when(null, lit(ScalarValue::Boolean(None)))
                .otherwise(lit(false))?,
            None => has_match,
        }))
    }

    /// Builds a test for whether a comparison with an uncorrelated subquery involves a NULL.
    fn uncorrelated_null_check(
        &mut self,
        [left, right]: &[Option<Expr>; 2],
        plan: &LogicalPlan,
    ) -> DfResult<Option<Expr>> {
        let left = match left {
            Some(left) => Some(left.clone().is_null().and(has_rows(plan.clone())?)),
            None => None,
        };
        let right = match right {
            Some(right) => Some(has_rows(filtered(plan.clone(), vec![right.clone().is_null()])?)?),
            None => None,
        };
        Ok(left.into_iter().chain(right).reduce(Expr::or))
    }

    /// Adds a boolean column to `input` that indicates whether `plan` has a matching row.
    fn mark(
        &mut self,
        input: &mut LogicalPlan,
        plan: &LogicalPlan,
        on: Vec<Expr>,
    ) -> DfResult<Expr> {
        // Each mark column needs a unique qualifier.
        let name = self.name();
        let inner_columns = plan.schema().columns();
        let renamed = |c: &Column| {
            inner_columns
                .contains(c)
                .then(|| Expr::Column(Column::new(Some(name.clone()), &c.name)))
        };
        let on = on.into_iter().map(|e| with_columns(e, renamed)).collect::<DfResult<_>>()?;
        let left = std::mem::take(input);
        *input = joined(left, aliased(plan.clone(), &name)?, JoinType::LeftMark, on)?;
        Ok(Expr::Column(Column::new(Some(name), "mark")))
    }

    /// Rewrites the subqueries in an outer join condition to columns of the side that they
    /// reference.
    pub(super) fn on_one_side(&mut self, condition: Expr, join: &mut Join) -> DfResult<Expr> {
        let mut referenced = subquery_outer_refs(&condition)?;
        referenced.extend(condition.column_refs().into_iter().cloned());
        referenced.retain(|c| join.schema.has_column(c));
        let is_right = referenced.iter().any(|c| join.right.schema().has_column(c));
        let side = if is_right { &mut join.right } else { &mut join.left };
        if let Some(other) = referenced.iter().find(|c| !side.schema().has_column(c)) {
            return plan_err!(
                "a subquery condition in an outer join can reference only one side of the \
                 join, but this one also references {other}; move the subquery to FROM"
            );
        }
        let mut input = Arc::unwrap_or_clone(std::mem::take(side));
        let condition = self.embed(condition, &mut input)?;
        *side = Arc::new(input);
        Ok(condition)
    }

    fn side(
        &mut self,
        input: &LogicalPlan,
        subquery: Subquery,
        wants_value: bool,
    ) -> DfResult<Side> {
        let mut plan = self.plan(Arc::unwrap_or_clone(subquery.subquery))?;
        if wants_value && outer_refs(&plan)?.is_empty() {
            plan = self.if_needed(plan, true, input)?;
        }
        let mut value =
            plan.schema().columns().into_iter().next().filter(|_| wants_value).map(Expr::Column);
        let mut on: Vec<Expr> = Vec::new();
        // Strip operators that cannot affect the result, and move correlated filters into the join.
        loop {
            plan = match plan {
                LogicalPlan::Sort(Sort { input, fetch: None, .. })
                | LogicalPlan::Distinct(Distinct::All(input)) => Arc::unwrap_or_clone(input),
                LogicalPlan::Limit(limit)
                    if !wants_value
                        && matches!(limit.get_skip_type()?, SkipType::Literal(0))
                        && !matches!(
                            limit.get_fetch_type()?,
                            FetchType::Literal(Some(0)) | FetchType::UnsupportedExpr
                        ) =>
                {
                    Arc::unwrap_or_clone(limit.input)
                }
                LogicalPlan::Projection(projection) => {
                    for expr in value.iter_mut().chain(&mut on) {
                        *expr = inline_projection(std::mem::take(expr), &projection)?;
                    }
                    Arc::unwrap_or_clone(projection.input)
                }
                LogicalPlan::Filter(Filter { predicate, input, .. }) => {
                    on.splice(0..0, split_conjunction_owned(predicate));
                    Arc::unwrap_or_clone(input)
                }
                other => {
                    plan = other;
                    break;
                }
            };
        }
        // A guarded value is no join key, so the join needs another.
        let mut keys = correlations(&on, plan.schema());
        keys.retain(|e| matches!(e, Expr::BinaryExpr(both) if both.op == Operator::Eq));
        value.iter_mut().try_for_each(|value| guard(value, &keys, plan.schema()))?;
        let (mut on, uncorrelated): (Vec<_>, Vec<_>) =
            after_correlation(on, plan.schema())?.into_iter().partition(is_correlated);
        let outer = self.outer(&plan, input, &[])?;
        let below = self.push_all(plan, &outer)?;
        // Keep outer references for now, because the plan may have columns with the same names.
        on.extend(below.same_row(outer.references()));
        let plan = filtered(below.plan, uncorrelated)?;

        // Rename the columns to avoid conflicts with the left side.
        let name = self.name();
        let mut columns: Vec<Column> =
            value.iter().chain(&on).flat_map(|e| e.column_refs().into_iter().cloned()).collect();
        columns.retain(|c| plan.schema().has_column(c));
        columns.sort();
        columns.dedup();
        let new = |i: usize| Column::new(Some(name.clone()), format!("__{i}"));
        let renamed = |c: &Column| {
            columns.iter().position(|column| column == c).map(|i| Expr::Column(new(i)))
        };
        let there = |expr: Expr| bind_outer(with_columns(expr, renamed)?, input.schema());
        let mut on = on.into_iter().map(there).collect::<DfResult<Vec<_>>>()?;
        let mut value = value.map(there).transpose()?;
        let mut exprs: Vec<Expr> = columns
            .iter()
            .enumerate()
            .map(|(i, c)| {
                Expr::Column(c.clone()).alias_qualified(Some(name.clone()), format!("__{i}"))
            })
            .collect();
        if exprs.is_empty() {
            exprs.push(lit(1_i64).alias_qualified(Some(name.clone()), "__"));
        }
        let plan = projected(plan, exprs)?;
        for part in on.iter_mut().chain(&mut value) {
            self.guard_join(part, input, &plan)?;
        }
        let is_local = |e: &Expr| {
            e.column_refs().iter().all(|c| c.relation.as_ref() == Some(&name)) && !is_correlated(e)
        };
        let is_uncorrelated =
            on.is_empty() && value.iter().all(is_local) && outer_refs(&plan)?.is_empty();
        Ok(Side { plan, on, value, is_uncorrelated })
    }
}

/// Returns the operands that are nullable.
fn nulls(left: &Expr, input: &LogicalPlan, right: &Expr, plan: &LogicalPlan) -> [Option<Expr>; 2] {
    let may_be =
        |e: &Expr, plan: &LogicalPlan| e.nullable(plan.schema()).unwrap_or(true).then(|| e.clone());
    [may_be(left, input), may_be(right, plan)]
}

/// Inlines a projection into an expression over its output.
pub(super) fn inline_projection(expr: Expr, projection: &Projection) -> DfResult<Expr> {
    let columns = projection.schema.columns();
    with_columns(expr, |c| {
        let at = columns.iter().position(|column| column == c)?;
        projection.expr.get(at).map(|e| e.clone().unalias())
    })
}
