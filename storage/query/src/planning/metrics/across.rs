//! Combines aggregates of several models.
//!
//! Each model is aggregated separately, so that no row is repeated. The results are concatenated and
//! grouped again, which matches null keys and keeps the groups that only one model has.

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::{ScalarValue, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions::expr_fn::coalesce;
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlan, Union, ident, lit};

use super::formula::{self, Call};
use super::plans::{Branch, intern, project};
use super::rows::Rows;
use crate::planning::planner::Planner;

/// Returns a plan with the columns `keys`, and the value of each call. `plan` does the same for the
/// calls of one model that have the same peers.
pub(super) fn aggregate(
    planner: &Planner,
    rows: &Rows,
    keys: &[Expr],
    calls: &[Call],
    plan: impl Fn(&Rows, Vec<Call>) -> DfResult<Branch>,
) -> DfResult<Branch> {
    let mut models = Vec::new();
    let owners: Vec<usize> = calls
        .iter()
        .map(|call| intern(&mut models, (call.model.as_deref(), &call.peers)))
        .collect();
    if models.len() <= 1 {
        return plan(rows.of(models.pop().and_then(|(model, _)| model))?, calls.to_vec());
    }
    let mut branches: Vec<Branch> = Vec::new();
    for (model, peers) in models {
        let is_own = |call: &&Call| call.model.as_deref() == model && call.peers == *peers;
        let model_calls = calls.iter().filter(is_own).cloned().collect();
        branches.push(plan(rows.of(model)?, model_calls)?);
    }
    let mut columns = vec![keys.to_vec(); branches.len()];
    let mut functions = Vec::new();
    for (at, owner) in owners.into_iter().enumerate() {
        let name = format!("__shared{at}");
        let value = branches[owner].1.remove(0);
        let null =
            lit(ScalarValue::try_from(value.get_type(branches[owner].0.schema().as_ref())?)?);
        for (branch, list) in columns.iter_mut().enumerate() {
            let column = if branch == owner { &value } else { &null };
            list.push(column.clone().alias(&name));
        }
        functions.push(formula::function(planner, "max", ident(name))?);
    }
    let inputs = branches
        .into_iter()
        .zip(columns)
        .map(|((plan, _), list)| project(plan, list).map(Arc::new));
    let all =
        LogicalPlan::Union(Union::try_new_with_loose_types(inputs.collect::<DfResult<_>>()?)?);
    let (plan, mut values) = formula::aggregate(all, keys.to_vec(), functions)?;
    count_none_as_zero(&mut values, calls);
    Ok((plan, values))
}

/// Corrects the counts among results that were aggregated twice.
pub(super) fn count_none_as_zero(values: &mut [Expr], calls: &[Call]) {
    for (value, call) in values.iter_mut().zip(calls) {
        if call.function.func.name() == "count" {
            *value = coalesce(vec![value.clone(), lit(0_i64)]);
        }
    }
}

/// Fails if the values of a selected dimension cannot be matched between two models.
pub(super) fn require_same_types(first: &Rows, other: &Rows) -> DfResult<()> {
    for name in &first.model.dimensions {
        let of = |rows: &Rows| {
            let field = rows.plan.schema().field_with_unqualified_name(name).ok()?;
            Some(match field.data_type() {
                DataType::Utf8View | DataType::LargeUtf8 | DataType::Dictionary(..) => {
                    DataType::Utf8
                }
                of if of.is_integer() => DataType::Int64,
                of => of.clone(),
            })
        };
        if let Some((a, b)) = of(first).zip(of(other)).filter(|(a, b)| a != b) {
            return plan_err!(
                "dimension {name} is {a} in model {} but {b} in model {}; give both the same type \
                 with a computed dimension",
                first.model.name,
                other.model.name
            );
        }
    }
    Ok(())
}
