//! Decides whether evaluating an expression can raise an error.

use arrow_schema::DataType;
use datafusion::common::tree_node::TreeNode as _;
use datafusion::common::DFSchema;
use datafusion::logical_expr::{Expr, ExprSchemable as _, Operator};

/// Functions that reject some ordinary values.
const PARTIAL: &[&str] = &[
    "chr",
    "div",
    "factorial",
    "make_time",
    "json_element_list",
    "json_key_list",
    "json_typeof",
    "json_value_list",
    "jsonb_sort_key",
    "jsonb_contains",
    "jsonb_exists",
    "jsonb_exists_all",
    "jsonb_exists_any",
    "decimal_power",
    "float_acos",
    "float_acosh",
    "float_asin",
    "float_atanh",
    "float_exp",
    "float_ln",
    "float_log10",
    "float_log2",
    "float_power",
    "float_sqrt",
    "float_to_decimal",
    "make_date",
    "parse",
    "parse_local",
    "parse_time",
    "parse_decimal",
    "to_date",
    "to_number",
    "to_timestamp",
    "uuid_in",
];

/// Functions that reject some values of the arguments after the first, such as a negative length.
const PARAMETERIZED: &[&str] =
    &["interval_over", "overlay", "split_part", "substr", "width_bucket"];

/// The input that an expression must accept.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Input {
    /// Values such as zero or any string. Use this where a guard would prevent pruning.
    Ordinary,
    /// Also values that overflow.
    Any,
}

/// Returns whether an expression has no value until the query runs.
pub(crate) fn is_variable(expr: &Expr) -> bool {
    expr.any_column_refs()
        || expr.contains_outer()
        || expr.contains_scalar_subquery()
        || expr.is_volatile()
}

/// Returns whether an expression fails for some input.
pub(crate) fn can_fail(expr: &Expr, schema: &DFSchema, input: Input) -> bool {
    let fails = |part: &Expr| match part {
        Expr::BinaryExpr(both) => {
            matches!(both.op, Operator::Divide | Operator::Modulo)
                && (input == Input::Any || is_variable(&both.right))
        }
        Expr::Cast(_) | Expr::ScalarFunction(_) if input == Input::Any => is_variable(part),
        Expr::Cast(cast) => {
            cast.expr.get_type(schema).is_ok_and(|from| is_partial(&from, cast.field.data_type()))
                && is_variable(part)
        }
        // The last argument is the divisor, or a constant that makes the division return null.
        Expr::ScalarFunction(call)
            if ["_divide", "_remainder"].iter().any(|end| call.name().ends_with(end)) =>
        {
            call.args.last().is_some_and(is_variable)
        }
        Expr::ScalarFunction(call) if PARAMETERIZED.contains(&call.name()) => {
            call.args.iter().skip(1).any(is_variable)
        }
        Expr::ScalarFunction(call) => PARTIAL.contains(&call.name()) && is_variable(part),
        _ => false,
    };
    expr.exists(|part| Ok(fails(part))).unwrap_or(true)
}

/// Returns whether a cast parses its operand, or has little room for it.
fn is_partial(from: &DataType, to: &DataType) -> bool {
    match (from, to) {
        (DataType::Decimal128(own, _), DataType::Decimal128(precision, _)) => precision < own,
        (DataType::Int64, DataType::Int16 | DataType::Decimal128(..19, _)) => true,
        _ => from.is_string() && !to.is_string(),
    }
}
