//! Rewrites expressions to equivalent forms that DataFusion optimizes and evaluates correctly.
//!
//! ```text
//! Before: x IN (1, 2, abs(y))
//! After:  x IN (1, 2) OR x = abs(y)
//! ```

use std::cell::LazyCell;

use arrow_schema::{DataType, TimeUnit};
use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::{Transformed, TransformedResult as _};
use datafusion::common::{DFSchema, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr::{AggregateFunction, InList};
use datafusion::logical_expr::{
    BinaryExpr, Case, Cast, Expr, ExprSchemable as _, LogicalPlan, Operator, ScalarUDF, TryCast,
    lit, not, when,
};
use datafusion::optimizer::AnalyzerRule;

use super::coalesce::evaluate_once;
use super::maps::Broadcast;
use super::opaque::{exactly, rewrite_expressions};
use crate::walk::failures::{Input, can_fail, is_variable};
use crate::walk::{Rewrite as _, RewritePlan as _};

/// Runs after type coercion, so that all casts are explicit.
#[derive(Debug)]
pub(super) struct SafeEvaluation;

impl AnalyzerRule for SafeEvaluation {
    fn name(&self) -> &'static str {
        "safe_evaluation"
    }

    fn analyze(&self, plan: LogicalPlan, _: &ConfigOptions) -> DfResult<LogicalPlan> {
        plan.rewrite_all_up(|node| {
            let inputs: Vec<_> = node.inputs().iter().map(|input| input.schema().clone()).collect();
            let schema = LazyCell::new(|| {
                let mut all = DFSchema::empty();
                inputs.iter().for_each(|input| all.merge(input));
                all
            });
            let type_of = |expr: &Expr| expr.get_type(&*schema).unwrap_or(DataType::Null);
            rewrite_expressions(node, |expr| expr.rewrite_up(|expr| rewrite(expr, &type_of)))
        })
        .data()
    }
}

fn rewrite(expr: Expr, type_of: &dyn Fn(&Expr) -> DataType) -> DfResult<Transformed<Expr>> {
    Ok(Transformed::yes(match expr {
        // #22837, #25526, #26452: comparisons, sorts and pruning ignore casts that change values.
        Expr::Cast(Cast { expr: ref value, ref field })
        | Expr::TryCast(TryCast { expr: ref value, ref field })
            if is_variable(value) && changes_values(&type_of(value), field.data_type()) =>
        {
            exactly().call(vec![expr])
        }
        // Sorts assume that adding a constant preserves the order.
        Expr::BinaryExpr(ref sum) if reorders_times(sum, type_of) => exactly().call(vec![expr]),
        // #25143: a boolean CASE without an operand becomes AND and OR, which evaluate all branches.
        Expr::Case(case) if protects_boolean_branch(&case, type_of) => {
            Expr::Case(Case { expr: Some(Box::new(lit(true))), ..case })
        }
        // #26083: an item is taken for a constant if it returns a scalar for an empty batch.
        Expr::InList(list) if list.list.iter().any(is_computed) => compare_each(list),
        Expr::ScalarFunction(call) if call.name() == "map" => {
            ScalarUDF::from(Broadcast(call.func)).call(call.args)
        }
        Expr::ScalarFunction(call) if matches!(call.name(), "coalesce" | "nvl") => {
            return Ok(evaluate_once(call));
        }
        Expr::AggregateFunction(call) => return aggregate(call),
        Expr::WindowFunction(mut call) if call.params.filter.is_some() => {
            let params = &mut call.params;
            if let Some(filter) = &params.filter {
                guard(&mut params.args, filter)?;
            }
            Expr::WindowFunction(call)
        }
        other => return Ok(Transformed::no(other)),
    }))
}

/// Returns whether comparing a cast with a constant differs from casting the constant back.
fn changes_values(from: &DataType, to: &DataType) -> bool {
    let scale = |of: &DataType| match of {
        DataType::Decimal128(_, scale) | DataType::Decimal256(_, scale) => Some(*scale),
        other => other.is_integer().then_some(0),
    };
    match (from, to) {
        (DataType::Timestamp(from, old_zone), DataType::Timestamp(to, zone)) => {
            // Values have at most six fractional digits, even if they are held as nanoseconds.
            let rounds = from != to && *from.min(to) < TimeUnit::Microsecond;
            rounds || (old_zone.is_none() && is_local(zone.as_deref()))
        }
        (DataType::Timestamp(..), DataType::Time32(_) | DataType::Time64(_)) => true,
        (_, DataType::Boolean) => from.is_numeric(),
        _ => scale(from).zip(scale(to)).is_some_and(|(from, to)| to < from),
    }
}

/// Returns whether adding an interval can reorder values. A time of day wraps at midnight, a month
/// maps several days to its last, and a local day can end in an hour that is skipped or repeated.
fn reorders_times(sum: &BinaryExpr, type_of: &dyn Fn(&Expr) -> DataType) -> bool {
    let reorders = |time: &Expr, span: &Expr| {
        if !matches!(type_of(span), DataType::Interval(_)) || !is_variable(time) {
            return false;
        }
        match (type_of(time), span.as_literal()) {
            (DataType::Timestamp(_, zone), Some(ScalarValue::IntervalMonthDayNano(Some(span)))) => {
                span.months != 0 || (span.days != 0 && is_local(zone.as_deref()))
            }
            (DataType::Timestamp(..) | DataType::Time32(_) | DataType::Time64(_), _) => true,
            _ => false,
        }
    };
    matches!(sum.op, Operator::Plus | Operator::Minus)
        && (reorders(&sum.left, &sum.right) || reorders(&sum.right, &sum.left))
}

fn is_local(zone: Option<&str>) -> bool {
    zone.is_some_and(|zone| !matches!(zone, "UTC" | "+00:00"))
}

fn protects_boolean_branch(case: &Case, type_of: &dyn Fn(&Expr) -> DataType) -> bool {
    let parts = case.when_then_expr.iter().flat_map(|(condition, value)| [condition, value]);
    case.expr.is_none()
        && parts
            .skip(1)
            .chain(&case.else_expr)
            .any(|part| can_fail(part, &DFSchema::empty(), Input::Any))
        && case.when_then_expr.first().is_some_and(|(_, value)| type_of(value) == DataType::Boolean)
}

fn is_computed(item: &Expr) -> bool {
    !matches!(item, Expr::Column(_)) && is_variable(item)
}

/// Moves the computed items of a list to comparisons of their own.
fn compare_each(InList { expr, list, negated }: InList) -> Expr {
    let (computed, plain): (Vec<_>, Vec<_>) = list.into_iter().partition(is_computed);
    let mut tests: Vec<Expr> = computed.into_iter().map(|item| (*expr).clone().eq(item)).collect();
    if !plain.is_empty() {
        tests.push(expr.in_list(plain, false));
    }
    match negated {
        true => not(any_of(tests)),
        false => any_of(tests),
    }
}

/// Builds a balanced disjunction, because lists are exempt from the limit on operators.
fn any_of(mut tests: Vec<Expr>) -> Expr {
    if tests.len() < 2 {
        return tests.pop().unwrap_or_else(|| lit(false));
    }
    let rest = tests.split_off(tests.len() / 2);
    any_of(tests).or(any_of(rest))
}

fn aggregate(mut call: AggregateFunction) -> DfResult<Transformed<Expr>> {
    let name = call.func.name();
    let params = &mut call.params;
    let may_change = params.filter.is_some() || !params.order_by.is_empty();
    // #24997, #25402: sort keys are taken for arguments by aggregates that ignore the order.
    let families = ["bit_", "bool_", "corr", "covar", "regr_", "stddev", "var"];
    if matches!(name, "count" | "sum" | "avg" | "min" | "max" | "median")
        || families.iter().any(|family| name.starts_with(family))
    {
        params.order_by.clear();
    }
    if let Some(filter) = params.filter.as_deref_mut() {
        // #24444, #26184: arguments are evaluated for the rows that FILTER rejects.
        if params.order_by.is_empty() || !params.distinct {
            guard(&mut params.args, filter)?;
        }
        // #23707: a NULL condition can count as true.
        if matches!(name, "first_value" | "last_value") {
            *filter = std::mem::take(filter).is_true();
        }
    }
    Ok(Transformed::new_transformed(Expr::AggregateFunction(call), may_change))
}

/// Evaluates the arguments that can fail only for the rows that pass a filter.
fn guard(args: &mut [Expr], filter: &Expr) -> DfResult<()> {
    for arg in args {
        if is_variable(arg)
            && can_fail(arg, &DFSchema::empty(), Input::Any)
            && !filter.is_volatile()
        {
            *arg = when(filter.clone(), std::mem::take(arg)).end()?;
        }
    }
    Ok(())
}
