//! Keeps a subquery from failing on the rows for which it is not evaluated.
//!
//! ```text
//! Before: n = 0 OR EXISTS (SELECT FROM b WHERE b.id = 10 / n)
//! After:  n = 0 OR EXISTS (SELECT FROM b WHERE b.id = CASE WHEN n = 0 IS NOT TRUE THEN 10 / n END)
//! ```

use std::mem::take;

use datafusion::common::DFSchema;
use datafusion::common::tree_node::{Transformed, TreeNode as _, TreeNodeRecursion};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::utils::{conjunction, merge_schema};
use datafusion::logical_expr::{Expr, LogicalPlan, Operator, when};

use super::plans::{has_rows, is_correlated};
use super::{Unnest, filtered};
use crate::relations::shared::can_share;
use crate::walk::failures::{CALL_PART, Input::Ordinary, can_fail};

/// Maximum conditions that restrict the outer values of a subquery.
const MAX_GUARDS: usize = 64;

fn node_can_fail(node: &LogicalPlan) -> bool {
    let exprs = node.expressions();
    let schema = merge_schema(&node.inputs());
    let is_average = |e: &Expr| e.column_refs().iter().any(|c| c.name.starts_with(CALL_PART));
    exprs.iter().any(|e| can_fail(e, &schema, Ordinary) && !is_average(e))
}

/// Returns whether a plan or one of its subqueries fails for some input.
pub(super) fn plan_can_fail(plan: &LogicalPlan) -> bool {
    let end = plan.apply_with_subqueries(|node| {
        Ok(if node_can_fail(node) { TreeNodeRecursion::Stop } else { TreeNodeRecursion::Continue })
    });
    !matches!(end, Ok(TreeNodeRecursion::Continue))
}

/// Makes a value null unless all `guards` hold, if it can fail.
pub(super) fn guard(value: &mut Expr, guards: &[Expr], schema: &DFSchema) -> DfResult<()> {
    if can_fail(value, schema, Ordinary)
        && let Some(all) = conjunction(guards.iter().cloned())
    {
        *value = when(all, take(value)).end()?;
    }
    Ok(())
}

/// Returns the conditions that select a subquery's rows for an outer row, and cannot fail.
pub(super) fn correlations(conditions: &[Expr], schema: &DFSchema) -> Vec<Expr> {
    let selects =
        |e: &&Expr| is_correlated(e) && !e.is_volatile() && !can_fail(e, schema, Ordinary);
    conditions.iter().filter(selects).cloned().collect()
}

/// Evaluates a subquery's own conditions only for the rows that belong to an outer row.
pub(super) fn after_correlation(mut all: Vec<Expr>, schema: &DFSchema) -> DfResult<Vec<Expr>> {
    let guards = correlations(&all, schema);
    let is_join_key = |e: &Expr| {
        matches!(e, Expr::BinaryExpr(both) if both.op == Operator::Eq
            && both.left.any_column_refs() && both.right.any_column_refs())
    };
    for condition in all.iter_mut().filter(|e| !is_correlated(e) && !is_join_key(e)) {
        guard(condition, &guards, schema)?;
    }
    Ok(all)
}

/// Returns whether a node is a clause of one SELECT, rather than something that it reads.
fn is_clause(node: &LogicalPlan) -> bool {
    use LogicalPlan::{Aggregate, Filter, Limit, Projection, Sort};
    matches!(node, Aggregate(_) | Filter(_) | Limit(_) | Projection(_) | Sort(_))
}

fn clauses_can_fail(node: &LogicalPlan) -> bool {
    is_clause(node) && (node_can_fail(node) || node.inputs().into_iter().any(clauses_can_fail))
}

/// Filters the input of each clause that can fail. An aggregate returns a row even without input.
fn gated(node: LogicalPlan, gate: &Expr) -> DfResult<LogicalPlan> {
    if !clauses_can_fail(&node) {
        return Ok(node);
    }
    let gates = Vec::from_iter(node_can_fail(&node).then(|| gate.clone()));
    let below = |input| filtered(gated(input, gate)?, gates.clone()).map(Transformed::yes);
    Ok(node.map_children(below)?.data)
}

impl Unnest {
    /// Returns the current guards that can be evaluated a second time.
    pub(super) fn usable_guards(&self) -> Vec<Expr> {
        let last = self.guards.iter().rev().take(MAX_GUARDS).rev();
        last.filter(|guard| !guard.is_volatile() && !is_correlated(guard)).cloned().collect()
    }

    /// Embeds values of which each is evaluated only if `continues` holds for those before it.
    pub(super) fn embed_in_turn(
        &mut self,
        values: Vec<&mut Expr>,
        continues: fn(Expr) -> Expr,
        input: &mut LogicalPlan,
    ) -> DfResult<()> {
        let outer = self.guards.len();
        for value in values {
            *value = self.embed(take(value), input)?;
            self.guards.push(continues(value.clone()));
        }
        self.guards.truncate(outer);
        Ok(())
    }

    /// Embeds the value that is compared with a subquery's rows, which becomes a join key.
    pub(super) fn embed_compared(
        &mut self,
        value: Expr,
        input: &mut LogicalPlan,
    ) -> DfResult<Expr> {
        let mut value = self.embed(value, input)?;
        guard(&mut value, &self.usable_guards(), input.schema())?;
        Ok(value)
    }

    /// Guards the parts of a join condition that read `outer`. An equality remains a join key.
    pub(super) fn guard_join(
        &self,
        condition: &mut Expr,
        outer: &LogicalPlan,
        inner: &LogicalPlan,
    ) -> DfResult<()> {
        match condition {
            Expr::BinaryExpr(both) if both.op == Operator::Eq => {
                self.guard_join(&mut both.left, outer, inner)?;
                self.guard_join(&mut both.right, outer, inner)
            }
            _ if !condition.column_refs().iter().any(|c| outer.schema().has_column(c)) => Ok(()),
            _ => guard(condition, &self.usable_guards(), &merge_schema(&[outer, inner])),
        }
    }

    /// Empties an uncorrelated subquery that no row needs, because it runs before the query.
    pub(super) fn if_needed(
        &self,
        plan: LogicalPlan,
        accepts_all_rows: bool,
        input: &LogicalPlan,
    ) -> DfResult<LogicalPlan> {
        let Some(mut gate) = conjunction(self.usable_guards()) else { return Ok(plan) };
        if gate.any_column_refs() {
            if !clauses_can_fail(&plan) || !can_share(input)? {
                return Ok(plan);
            }
            gate = has_rows(filtered(input.clone(), vec![gate])?)?;
        }
        filtered(gated(plan, &gate)?, Vec::from_iter((!accepts_all_rows).then_some(gate)))
    }
}
