//! Decimal arithmetic with the result types that DataFusion infers.
//!
//! `0.1` and `qty * 0.1` are `numeric` in PostgreSQL and floats here. [`origin`] distinguishes them
//! from true floats, and [`exact`] computes them in decimal, so that `3 * 0.1` is the float `0.3`.
//!
//! ```text
//! Before: qty * 0.1, qty::float * 0.1
//! After:  <decimal product>(qty, 0.1), qty::float * 0.1
//! ```

pub(crate) mod aggregates;
mod exact;
pub(super) mod kernels;
pub(super) mod literals;
pub(super) mod origin;
pub(super) mod ranks;

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::tree_node::Transformed;
use datafusion::common::{plan_err, DFSchema, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    cast, lit, AggregateUDF, BinaryExpr, Expr, ExprSchemable as _, LogicalPlan, Operator,
    WindowFunctionDefinition,
};

use aggregates::Variant;

/// Rewrites an operation on floats. Must be applied to an expression before its operands.
pub(super) fn rewrite_floats(
    mut expr: Expr,
    schema: &DFSchema,
    inputs: &[LogicalPlan],
) -> Transformed<Expr> {
    let is_float = |e: &Expr| e.get_type(schema).is_ok_and(|own| own == DataType::Float64);
    let is_exact = |e: &Expr| !origin::is_binary(e, inputs);
    if let Some((function, [value], _)) = aggregate(&mut expr) {
        if function.name() == "sum" && is_float(value) && is_exact(value) {
            *function = Variant::ExactSum.of(function);
            return Transformed::yes(expr);
        }
    }
    let function = match &expr {
        Expr::BinaryExpr(e) if e.op.is_numerical_operators() && is_float(&e.right) => {
            kernels::operator(e.op, is_exact(&expr))
        }
        Expr::ScalarFunction(call) if call.args.len() == 2 => kernels::function(call.func.name())
            .filter(|_| is_float(&call.args[0]) && is_exact(&call.args[0])),
        // Decimals have no negative zero, which would not equal zero.
        Expr::Negative(value) if is_float(value) && is_exact(value) => {
            kernels::operator(Operator::Minus, true)
        }
        _ => None,
    };
    match (function, expr) {
        (Some(function), Expr::BinaryExpr(e)) => {
            Transformed::yes(function.call(vec![*e.left, *e.right]))
        }
        (Some(function), Expr::ScalarFunction(mut call)) => {
            call.args[1] = cast(std::mem::take(&mut call.args[1]), DataType::Float64);
            Transformed::yes(function.call(call.args))
        }
        (Some(function), Expr::Negative(value)) => {
            Transformed::yes(function.call(vec![lit(0.0), *value]))
        }
        (_, other) => origin::unmark(other),
    }
}

/// Makes an operation with a decimal result round it. Must be applied to the operands first.
pub(super) fn round_decimals(mut expr: Expr, schema: &DFSchema) -> Transformed<Expr> {
    // Quotients have four more places than their dividend, and rounding needs a fifth.
    let scale = |e: &Expr| match e.get_type(schema) {
        Ok(DataType::Decimal128(_, scale @ ..=33)) => Some(scale),
        _ => None,
    };
    let is_median = aggregate(&mut expr).is_some_and(|(function, ..)| function.name() == "median");
    let median_type = is_median.then(|| expr.get_type(schema));
    if let Some((function, [value], _)) = aggregate(&mut expr) {
        if let Some(Ok(DataType::Decimal128(precision, scale))) = median_type {
            let finer = if precision < 38 { DataType::Decimal128 } else { DataType::Decimal256 };
            *value = cast(std::mem::take(value), finer(precision + 1, scale + 1));
            *function = Variant::RoundedMedian(precision, scale).of(function);
            return Transformed::yes(expr);
        }
        if function.name() == "avg" && scale(value).is_some() {
            *function = Variant::RoundedAverage.of(function);
            return Transformed::yes(expr);
        }
    }
    let new = match &expr {
        Expr::BinaryExpr(BinaryExpr { left, op: Operator::Divide, right }) => {
            scale(left).zip(expr.get_type(schema).ok()).map(|(scale, result)| {
                let finer = cast(Expr::clone(left), DataType::Decimal128(38, scale + 1));
                cast(finer / Expr::clone(right), result)
            })
        }
        Expr::Cast(e) => match *e.field.data_type() {
            DataType::Decimal128(precision, scale @ 0..)
                if e.expr.get_type(schema).is_ok_and(|own| own == DataType::Float64) =>
            {
                let model = lit(ScalarValue::Decimal128(Some(0), precision, scale));
                Some(kernels::to_decimal().call(vec![model, Expr::clone(&e.expr)]))
            }
            _ => None,
        },
        _ => None,
    };
    new.map_or(Transformed::no(expr), Transformed::yes)
}

/// Replaces or rejects an aggregate call for which DataFusion returns a wrong result.
pub(super) fn correct_aggregate(mut expr: Expr) -> DfResult<Transformed<Expr>> {
    let Some((function, _, is_distinct)) = aggregate(&mut expr) else {
        return Ok(Transformed::no(expr));
    };
    let variant = match function.name() {
        name if is_distinct
            && ["corr", "covar", "regr_"].iter().any(|kind| name.starts_with(kind)) =>
        {
            return plan_err!("{name} does not support DISTINCT; use SELECT DISTINCT in a subquery")
        }
        "corr" => Variant::PerGroup,
        "bit_xor" if is_distinct => Variant::PerGroup,
        "regr_r2" => Variant::ConstantFit,
        _ => return Ok(Transformed::no(expr)),
    };
    *function = variant.of(function);
    Ok(Transformed::yes(expr))
}

/// Allows negating a rank or an array length, which are unsigned, and a timestamp difference.
pub(super) fn negate_signed(expr: Expr, schema: &DFSchema) -> Transformed<Expr> {
    match expr {
        Expr::Negative(value)
            if value.get_type(schema).is_ok_and(|own| own.is_unsigned_integer()) =>
        {
            Transformed::yes(-cast(*value, DataType::Int64))
        }
        Expr::Negative(value) if matches!(value.get_type(schema), Ok(DataType::Duration(_))) => {
            Transformed::yes(checked_negation(*value))
        }
        other => Transformed::no(other),
    }
}

/// Returns a negation that fails on overflow.
pub(crate) fn checked_negation(value: Expr) -> Expr {
    kernels::negate().call(vec![value])
}

/// Makes a float division return NULL for a zero divisor. The conditions of a filter are evaluated
/// for all rows, so `b <> 0 AND a / b > 1` would otherwise fail.
pub(crate) fn tolerate_zero(mut expr: Expr) -> Transformed<Expr> {
    let Expr::ScalarFunction(call) = &mut expr else { return Transformed::no(expr) };
    let is_strict = call.args.len() == 2 && kernels::DIVISIONS.contains(&call.func.name());
    if is_strict {
        call.args.push(lit("null on zero"));
    }
    Transformed::new_transformed(expr, is_strict)
}

/// Returns the function and arguments of an aggregate or window call, and whether it has DISTINCT.
fn aggregate(expr: &mut Expr) -> Option<(&mut Arc<AggregateUDF>, &mut [Expr], bool)> {
    match expr {
        Expr::AggregateFunction(call) => {
            Some((&mut call.func, call.params.args.as_mut_slice(), call.params.distinct))
        }
        Expr::WindowFunction(call) => {
            let call = call.as_mut();
            let WindowFunctionDefinition::AggregateUDF(function) = &mut call.fun else {
                return None;
            };
            Some((function, call.params.args.as_mut_slice(), call.params.distinct))
        }
        _ => None,
    }
}
