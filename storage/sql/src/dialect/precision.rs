//! Combines timestamps of different precisions in the finest one. DataFusion truncates them to
//! the coarsest unit, so that `at = at::timestamp(0)` ignores the fraction, and it truncates the sum
//! of a timestamp and an interval to the timestamp's unit. Times of day in different units, which it
//! does not combine at all, are widened too.
//!
//! ```text
//! Before: at = at::timestamp(0)
//! After:  at = at::timestamp(0)::timestamp(6)
//! ```

use std::sync::Arc;

use arrow_schema::{DataType, TimeUnit};
use datafusion::common::tree_node::Transformed;
use datafusion::common::{DFSchema, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlan, Projection, Union, cast};

use super::expressions::UNIFORM;
use crate::functions::casts::convert;
use crate::functions::spans::INTERVAL;
use crate::functions::time::microseconds::{in_microseconds, wider};

/// Widens the coarse timestamps among the direct operands of an expression.
pub(super) fn widen(mut expr: Expr, schema: &DFSchema) -> Transformed<Expr> {
    let changed = match &mut expr {
        Expr::BinaryExpr(e) if !e.op.is_logic_operator() => {
            align(vec![e.right.as_mut(), e.left.as_mut()], schema)
        }
        Expr::InList(e) => align(e.list.iter_mut().chain([e.expr.as_mut()]).collect(), schema),
        Expr::Between(e) => align(vec![e.expr.as_mut(), e.low.as_mut(), e.high.as_mut()], schema),
        Expr::Case(case) => {
            let (mut tests, mut results): (Vec<_>, Vec<_>) =
                case.when_then_expr.iter_mut().map(|(a, b)| (a.as_mut(), b.as_mut())).unzip();
            tests.extend(case.expr.as_deref_mut());
            results.extend(case.else_expr.as_deref_mut());
            align(tests, schema) | align(results, schema)
        }
        Expr::ScalarFunction(call)
            if UNIFORM.contains(&call.func.name())
                || matches!(call.name(), "array_concat" | "make_array" | "nvl") =>
        {
            align(call.args.iter_mut().collect(), schema)
        }
        Expr::WindowFunction(call) if matches!(call.fun.name(), "lag" | "lead") => {
            // The second argument is the offset.
            align(call.params.args.iter_mut().step_by(2).collect(), schema)
        }
        _ => false,
    };
    Transformed::new_transformed(expr, changed)
}

/// Gives two times of day the same unit, where the planner needs their types before [`widen`] runs.
pub(super) fn align_times(left: &mut Expr, right: &mut Expr, schema: &DFSchema) {
    let is_time = |value: &Expr| {
        matches!(value.get_type(schema), Ok(DataType::Time32(_) | DataType::Time64(_)))
    };
    if is_time(right) && is_time(left) {
        align(vec![left, right], schema);
    }
}

/// Widens a coarse timestamp that is moved by an interval, unless that is a constant of whole units.
pub(super) fn keep_fraction(left: &mut Expr, right: &mut Expr, schema: &DFSchema) {
    let is_span =
        |data_type: &DataType| matches!(data_type, DataType::Interval(_) | DataType::Duration(_));
    // The right operand is typed first, because the left one can be a long chain.
    let Some(second) = right.get_type(schema).ok().filter(DataType::is_temporal) else { return };
    let Ok(first) = left.get_type(schema) else { return };
    let (time, time_type, span) = match (is_span(&first), is_span(&second)) {
        (false, true) => (left, first, right),
        (true, false) => (right, second, left),
        _ => return,
    };
    let Some(wide) = in_microseconds(&time_type) else { return };
    let step = if unit(&time_type) == Some(TimeUnit::Second) { 1_000_000_000 } else { 1_000_000 };
    if constant_nanoseconds(span).is_none_or(|length| length % step != 0) {
        *time = cast(std::mem::take(time), wide);
    }
}

/// Returns the part of a constant interval that is not months or days.
fn constant_nanoseconds(span: &Expr) -> Option<i64> {
    let value = match span {
        Expr::Cast(cast) => cast.expr.as_literal()?,
        other => other.as_literal()?,
    };
    match ScalarValue::try_from_array(&convert(&value.to_array().ok()?, &INTERVAL).ok()?, 0).ok()? {
        ScalarValue::IntervalMonthDayNano(span) => Some(span.unwrap_or_default().nanoseconds),
        _ => None,
    }
}

fn align(values: Vec<&mut Expr>, schema: &DFSchema) -> bool {
    let mut types = Vec::new();
    for value in &values {
        match value.get_type(schema) {
            // Stopping early avoids typing a chain of operators again at each of them.
            Ok(data_type)
                if data_type.is_temporal() || data_type.is_null() || data_type.is_string() =>
            {
                types.push(data_type)
            }
            Ok(data_type) if unit(&data_type).is_some() => types.push(data_type),
            _ => return false,
        }
    }
    cast_coarse(values, &types)
}

fn cast_coarse(values: Vec<&mut Expr>, types: &[DataType]) -> bool {
    let finest = types.iter().filter_map(unit).max();
    let mut changed = false;
    for (value, data_type) in values.into_iter().zip(types) {
        if let Some(wide) = wider(data_type, finest) {
            *value = cast(std::mem::take(value), wide);
            changed = true;
        }
    }
    changed
}

/// Widens the coarse timestamps in the keys of a join or the branches of a union.
pub(super) fn widen_inputs(plan: LogicalPlan) -> DfResult<Transformed<LogicalPlan>> {
    let LogicalPlan::Join(mut join) = plan else { return widen_union(plan) };
    let mut changed = false;
    for (left, right) in &mut join.on {
        let types = [left.get_type(join.left.schema())?, right.get_type(join.right.schema())?];
        changed |= cast_coarse(vec![left, right], &types);
    }
    Ok(Transformed::new_transformed(LogicalPlan::Join(join), changed))
}

fn widen_union(plan: LogicalPlan) -> DfResult<Transformed<LogicalPlan>> {
    let LogicalPlan::Union(union) = &plan else { return Ok(Transformed::no(plan)) };
    let wanted = |at: usize, data_type: &DataType| {
        let fields = union.inputs.iter().filter_map(|input| input.schema().fields().get(at));
        wider(data_type, fields.filter_map(|field| unit(field.data_type())).max())
    };
    let mut inputs = union.inputs.clone();
    let mut changed = false;
    for input in &mut inputs {
        let mut columns = Vec::new();
        for (at, (table, field)) in input.schema().iter().enumerate() {
            let column = Expr::from((table, field));
            columns.push(match wanted(at, field.data_type()) {
                Some(wide) => cast(column, wide).alias_qualified(table.cloned(), field.name()),
                None => column,
            });
        }
        if columns.iter().any(|column| matches!(column, Expr::Alias(_))) {
            *input =
                Arc::new(LogicalPlan::Projection(Projection::try_new(columns, Arc::clone(input))?));
            changed = true;
        }
    }
    Ok(match changed {
        true => Transformed::yes(LogicalPlan::Union(Union::try_new_with_loose_types(inputs)?)),
        false => Transformed::no(plan),
    })
}

fn unit(data_type: &DataType) -> Option<TimeUnit> {
    match data_type {
        DataType::Timestamp(unit, _) | DataType::Time32(unit) | DataType::Time64(unit) => {
            Some(*unit)
        }
        DataType::List(item) => unit(item.data_type()),
        _ => None,
    }
}
