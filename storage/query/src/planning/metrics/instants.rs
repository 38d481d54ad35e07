//! Reads the instants that a query chooses with `known_at`.

use std::collections::BTreeSet;
use std::collections::btree_map::{BTreeMap, Entry};

use arrow_schema::{DataType, TimeUnit};
use datafusion::common::tree_node::TreeNode as _;
use datafusion::common::{DFSchema, ScalarValue, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    BinaryExpr, Expr, ExprSchemable as _, LogicalPlanBuilder, Operator, cast, lit,
};
use lakewright_metrics::KNOWN_AT;

use super::plans::{project, subquery, unaliased};
use super::selection::Selection;
use crate::execution::failure::external;
use crate::planning::known_at;
use crate::planning::planner::Planner;

const MAX_INSTANTS: usize = 24;

/// The instants of one statement. `None` is the present.
pub(super) struct Instants<'a> {
    present: &'a Planner,
    /// Shared by the whole statement, because each session computes a mart only once.
    past: BTreeMap<i64, Planner>,
    /// Whether the present took the place of a parameter.
    pub(super) is_unbound: bool,
}

fn unsupported<T>() -> DfResult<T> {
    plan_err!(
        "known_at can only be compared with constants, using = or IN, as in known_at = \
         '2026-03-01T00:00:00Z'"
    )
}

/// Returns the values with which a condition compares `column`.
fn candidates<'a>(condition: &'a Expr, column: &Expr) -> DfResult<Vec<&'a Expr>> {
    match condition {
        Expr::BinaryExpr(BinaryExpr { left, op, right }) => match op {
            Operator::Eq if **left == *column => Ok(vec![right.as_ref()]),
            Operator::Eq if **right == *column => Ok(vec![left.as_ref()]),
            Operator::Or => Ok([candidates(left, column)?, candidates(right, column)?].concat()),
            _ => unsupported(),
        },
        Expr::InList(list) if !list.negated && *list.expr == *column => {
            Ok(list.list.iter().collect())
        }
        _ => unsupported(),
    }
}

impl<'a> Instants<'a> {
    pub(super) fn new(present: &'a Planner) -> Self {
        Self { present, past: BTreeMap::new(), is_unbound: false }
    }

    /// Returns the session that reads the lake as it was known at an instant.
    pub(super) fn planner(&mut self, instant: Option<i64>) -> DfResult<&Planner> {
        let Some(at) = instant else { return Ok(self.present) };
        Ok(match self.past.entry(at) {
            Entry::Occupied(cached) => cached.into_mut(),
            Entry::Vacant(new) => {
                new.insert(known_at::known_at(self.present, at).map_err(external)?)
            }
        })
    }

    /// Removes the conditions on `known_at` from a selection, and returns at least one instant.
    pub(super) fn take(&mut self, selection: &mut Selection) -> DfResult<Vec<Option<i64>>> {
        let mut chosen: Option<BTreeSet<Option<i64>>> = None;
        for condition in std::mem::take(&mut selection.conditions) {
            if !selection.reads([&condition]).contains(KNOWN_AT) {
                selection.conditions.push(condition);
                continue;
            }
            let values = candidates(&condition, &selection.column(KNOWN_AT))?;
            if values.len() > MAX_INSTANTS {
                return plan_err!(
                    "known_at allows at most {MAX_INSTANTS} instants, but the query has {}",
                    values.len()
                );
            }
            let instants = values.into_iter().map(|value| self.evaluate(value));
            let mut instants = instants.collect::<DfResult<BTreeSet<_>>>()?;
            instants.retain(|at| chosen.as_ref().is_none_or(|chosen| chosen.contains(at)));
            chosen = Some(instants);
        }
        if chosen.take_if(|chosen| chosen.is_empty()).is_some() {
            selection.conditions.push(lit(false));
        }
        Ok(chosen.map_or_else(|| vec![None], Vec::from_iter))
    }

    fn evaluate(&mut self, value: &Expr) -> DfResult<Option<i64>> {
        if value.any_column_refs()
            || value.contains_outer()
            || value.exists(|e| Ok(subquery(e).is_some()))?
        {
            return unsupported();
        }
        if value.exists(|e| Ok(matches!(e, Expr::Placeholder(_))))? {
            self.is_unbound = true;
            return Ok(None);
        }
        let instant = DataType::Timestamp(TimeUnit::Microsecond, Some("UTC".into()));
        let columns = vec![cast(value.clone(), instant).alias(KNOWN_AT)];
        let plan = project(LogicalPlanBuilder::empty(true).build()?, columns)?;
        let is_number = value.get_type(&DFSchema::empty())?.is_numeric();
        match self.present.state.optimize(&plan)?.expressions().first().map(unaliased) {
            Some(Expr::Literal(ScalarValue::TimestampMicrosecond(Some(at), _), _))
                if !is_number =>
            {
                Ok(Some(*at))
            }
            _ => plan_err!(
                "known_at requires a timestamp, but was compared with {}",
                value.human_display()
            ),
        }
    }
}
