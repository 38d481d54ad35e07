//! Window calls that DataFusion rejects or evaluates incorrectly.
//!
//! DataFusion moves a frame by subtracting the rows that leave it. Many aggregates cannot subtract,
//! floats lose their precision, `min` keeps a stale value (apache/datafusion#23874), and RANGE frames
//! that omit the current row lose rows (#24185, #25860). Such calls, frames with EXCLUDE, and offsets
//! that vary by row or skip NULL (#25472) use the functions in [`evaluator`].
//!
//! ```text
//! Before: min(x) OVER (ORDER BY a ROWS 2 PRECEDING)
//! After:  <min of each whole frame>(x) OVER (ORDER BY a ROWS 2 PRECEDING)
//! ```

pub(crate) mod evaluator;
pub(crate) mod exclusion;
mod keys;
pub(super) mod named;
mod segments;

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::common::{DFSchema, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::WindowFrameBound::{Following, Preceding};
use datafusion::logical_expr::expr::{NullTreatment, WindowFunction};
use datafusion::logical_expr::type_coercion::binary::binary_numeric_coercion;
use datafusion::logical_expr::{
    AggregateUDF, Expr, ExprSchemable as _, WindowFrameUnits, WindowFunctionDefinition, cast, lit,
};

use super::aggregates::Variant;
use super::expressions::string_literal;
use evaluator::{Call, Kind};
use exclusion::Exclusion;

/// Adapts the sort key and arguments of a window call before type coercion.
pub(super) fn prepare(expr: Expr, schema: &DFSchema) -> DfResult<Transformed<Expr>> {
    let Expr::WindowFunction(mut call) = expr else { return Ok(Transformed::no(expr)) };
    if call.params.args.is_empty() && call.fun.name().ends_with("_value") {
        return plan_err!("{} requires an argument", call.fun.name());
    }
    keys::adapt(&mut call.params, schema)?;
    if let ("lag" | "lead", [value, _, default]) = (call.fun.name(), &mut call.params.args[..]) {
        widen(value, default, schema)?;
    }
    Ok(Transformed::yes(Expr::WindowFunction(call)))
}

/// Widens the value of `lag` or `lead` if its type cannot hold the default.
fn widen(value: &mut Expr, default: &mut Expr, schema: &DFSchema) -> DfResult<()> {
    let value_type = value.get_type(schema)?;
    let other = default.get_type(schema)?;
    let fits = default.as_literal().is_some_and(|default| {
        default.cast_to(&value_type).and_then(|v| v.cast_to(&other)).is_ok_and(|v| v == *default)
    });
    let common = match (&value_type, &other) {
        _ if fits || value_type == other => None,
        (DataType::Float64, _) | (DataType::Date32, DataType::Timestamp(..)) => {
            Some(if value_type.is_floating() { value_type } else { other })
        }
        _ => binary_numeric_coercion(&value_type, &other),
    };
    if let Some(common) = common {
        *value = cast(std::mem::take(value), common.clone());
        *default = cast(std::mem::take(default), common);
    }
    Ok(())
}

/// Replaces the function of a window call if DataFusion cannot evaluate it.
pub(super) fn choose_evaluator(expr: Expr, schema: &DFSchema) -> DfResult<Transformed<Expr>> {
    let result = match &expr {
        Expr::WindowFunction(_) => expr.to_field(schema)?.1,
        _ => return Ok(Transformed::no(expr)),
    };
    let Expr::WindowFunction(mut call) = expr else { return Ok(Transformed::no(expr)) };
    let mut exclusion = Exclusion::NoOthers;
    call.params.partition_by.retain(|key| {
        let marked = string_literal(key).and_then(Exclusion::from_clause);
        exclusion = marked.unwrap_or(exclusion);
        marked.is_none()
    });
    let offsets = evaluator::local::Offsets::take(&mut call, schema);
    let excludes = exclusion != Exclusion::NoOthers || offsets.is_some();
    let kind = match call.fun.clone() {
        WindowFunctionDefinition::AggregateUDF(function) => {
            aggregate_kind(&mut call, function, result.data_type(), excludes)
        }
        WindowFunctionDefinition::WindowUDF(_) => {
            value_kind(&mut call, result.data_type(), excludes)?
        }
    };
    if let Some(mut kind) = kind {
        if let Some(offsets) = offsets {
            kind = Kind::Local(Box::new(kind), offsets);
        }
        let function = Call::new(call.fun.name(), kind, exclusion, result);
        call.fun = WindowFunctionDefinition::WindowUDF(Arc::new(function.into()));
    }
    Ok(Transformed::yes(Expr::WindowFunction(call)))
}

fn aggregate_kind(
    call: &mut WindowFunction,
    function: Arc<AggregateUDF>,
    result: &DataType,
    excludes: bool,
) -> Option<Kind> {
    let params = &mut call.params;
    let name = function.name();
    let frame = &params.window_frame;
    let subtracts = !params.distinct && ["count", "sum"].contains(&name) && !result.is_floating();
    let may_be_empty = frame.units == WindowFrameUnits::Range
        && (matches!(frame.start_bound, Following(_)) || matches!(frame.end_bound, Preceding(_)));
    let is_plain = !excludes && !may_be_empty;
    let grows = frame.is_ever_expanding();
    if is_plain && subtracts && grows {
        return None;
    }
    if is_plain && (subtracts || grows) {
        // A reversed frame would shrink instead of growing. The variant also declares no order,
        // whereas DataFusion assumes that the count of a sliding frame never falls.
        call.fun = WindowFunctionDefinition::AggregateUDF(Variant::Irreversible.of(&function));
        return None;
    }
    let has_filter = params.filter.is_some();
    params.args.extend(params.filter.take().map(|filter| cast(*filter, DataType::Boolean)));
    Some(Kind::Aggregate {
        function,
        is_distinct: params.distinct,
        has_filter,
        streams: !excludes && !grows,
    })
}

fn value_kind(
    call: &mut WindowFunction,
    result: &DataType,
    excludes: bool,
) -> DfResult<Option<Kind>> {
    let name = call.fun.name();
    let args = &mut call.params.args;
    let is_variable = |e: &Expr| {
        Ok(matches!(e, Expr::Column(_) | Expr::ScalarSubquery(_)) || e.is_volatile_node())
    };
    let varies = args.iter().skip(1).any(|arg| arg.exists(is_variable).unwrap_or(true))
        || args.get(1).and_then(Expr::as_literal).is_some_and(|offset| offset.is_null());
    let ignores_nulls = call.params.null_treatment == Some(NullTreatment::IgnoreNulls);
    let kind = match name {
        "lag" | "lead" if varies || ignores_nulls => {
            if args.len() == 1 {
                args.push(lit(1_i64));
            }
            Kind::Shift(if name == "lag" { -1 } else { 1 })
        }
        "first_value" | "last_value" if excludes => {
            args.push(lit(if name == "first_value" { 1_i64 } else { -1 }));
            Kind::Nth
        }
        "nth_value" if excludes || varies => Kind::Nth,
        _ => return Ok(None),
    };
    if args.len() < 2 {
        return plan_err!("{name} has too few arguments");
    }
    if ignores_nulls && matches!(kind, Kind::Nth) {
        return plan_err!("{name} with IGNORE NULLS requires constant arguments and no EXCLUDE");
    }
    for (arg, wanted) in args.iter_mut().zip([result, &DataType::Int64, result]) {
        *arg = cast(std::mem::take(arg), wanted.clone());
    }
    Ok(Some(kind))
}
