//! Orders an enum by the positions of its labels. It is stored as text, which is enough for equality.
//!
//! ```text
//! Before: WHERE size > 'small' ORDER BY size
//! After:  WHERE enum_position(size, …) > enum_position('small', …) ORDER BY enum_position(size, …)
//! ```

use std::collections::HashMap;
use std::mem::take;
use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow_array::{ArrayRef, Int64Array};
use arrow_schema::DataType;
use datafusion::common::{exec_err, internal_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions_aggregate::first_last::first_value_udaf;
use datafusion::logical_expr::expr::Sort;
use datafusion::logical_expr::{Distinct, Expr, LogicalPlan, Operator, lit};
use lakewright_proto::sql_type::SqlType;

use super::of_value;
use crate::scalar::{Fails, ResultType, Scalar};

/// `enum_position(label, type)`.
pub(crate) const POSITION: Scalar = Scalar {
    name: "enum_position",
    coerce: |_| Ok(vec![DataType::Utf8; 2]),
    returns: |_| DataType::Int64,
    sql_type: ResultType::OfResult,
    fails: Fails::Never,
    work: positions,
};

fn positions(columns: &[ArrayRef], _: usize) -> DfResult<ArrayRef> {
    let name = columns[1].as_string::<i32>().iter().next().flatten();
    let Some(SqlType::Enum(labels)) = name.and_then(SqlType::parse) else {
        return internal_err!("enum_position requires an enum");
    };
    let positions: HashMap<&str, i64> = labels.iter().map(String::as_str).zip(0..).collect();
    let position = |label: &str| match positions.get(label) {
        Some(at) => Ok(*at),
        None => exec_err!(
            "invalid input value for enum: {label:?}; cast the column to text for alphabetical order"
        ),
    };
    let label_positions =
        columns[0].as_string::<i32>().iter().map(|label| label.map(position).transpose());
    Ok(Arc::new(label_positions.collect::<DfResult<Int64Array>>()?))
}

fn enum_of(value: &Expr, inputs: &[&LogicalPlan]) -> Option<SqlType> {
    of_value(value, inputs).filter(|of| matches!(of, SqlType::Enum(_)))
}

/// Replaces compared values with their positions, if one of them is an enum.
fn rank(values: Vec<&mut Expr>, inputs: &[&LogicalPlan]) {
    let Some(of) = values.iter().find_map(|value| enum_of(value, inputs)) else { return };
    for value in values {
        *value = POSITION.udf().call(vec![take(value).unalias(), lit(of.to_string())]);
    }
}

fn rank_keys(keys: &mut [Sort], inputs: &[&LogicalPlan]) {
    keys.iter_mut().for_each(|key| rank(vec![&mut key.expr], inputs));
}

/// Adjusts the sort keys of a node.
pub(super) fn adjust_node(plan: &mut LogicalPlan, inputs: &[&LogicalPlan]) {
    match plan {
        LogicalPlan::Sort(sort) => rank_keys(&mut sort.expr, inputs),
        LogicalPlan::Distinct(Distinct::On(on)) => {
            if let Some(keys) = &mut on.sort_expr {
                rank_keys(keys, inputs);
                on.on_expr.iter_mut().for_each(|key| rank(vec![key], inputs));
            }
        }
        _ => {}
    }
}

/// Adjusts an expression that depends on the order of its operands.
pub(super) fn adjust(expr: &mut Expr, inputs: &[&LogicalPlan]) -> DfResult<()> {
    use Operator::{Gt, GtEq, Lt, LtEq};
    let is_extreme = |name: &str, args: &[Expr]| {
        matches!(name, "min" | "max" | "least" | "greatest")
            && args.iter().any(|arg| enum_of(arg, inputs).is_some())
    };
    match expr {
        Expr::BinaryExpr(both) if matches!(both.op, Lt | LtEq | Gt | GtEq) => {
            rank(vec![&mut *both.left, &mut *both.right], inputs);
        }
        Expr::Between(range) => {
            rank(vec![&mut *range.expr, &mut *range.low, &mut *range.high], inputs)
        }
        Expr::AggregateFunction(call) => {
            if is_extreme(call.func.name(), &call.params.args) {
                let key = Sort::new(call.params.args[0].clone(), call.func.name() == "min", false);
                call.func = first_value_udaf();
                call.params.distinct = false;
                call.params.order_by = vec![key];
            }
            rank_keys(&mut call.params.order_by, inputs);
        }
        Expr::WindowFunction(call) if is_extreme(call.fun.name(), &call.params.args) => {
            return plan_err!("min and max of an enum cannot have OVER; use first_value");
        }
        Expr::WindowFunction(call) => rank_keys(&mut call.params.order_by, inputs),
        Expr::ScalarFunction(call) if is_extreme(call.name(), &call.args) => {
            return plan_err!("least and greatest do not accept an enum; use CASE");
        }
        _ => {}
    }
    Ok(())
}
