//! Decides whether evaluating an expression can raise an error.

use arrow_schema::DataType;
use datafusion::common::DFSchema;
use datafusion::common::tree_node::TreeNode as _;
use datafusion::logical_expr::{Expr, ExprSchemable as _, Operator, ScalarUDF};

use crate::scalar::{Fails, Scalar};

/// The prefix of the columns that hold the sum and count of an `avg`, whose quotient cannot fail.
pub(crate) const CALL_PART: &str = "__part_";

/// Returns when a function fails. One that is neither a [`Scalar`] nor listed here always can.
fn failures(function: &ScalarUDF) -> Fails {
    if let Some(definition) = Scalar::of(function) {
        return definition.fails;
    }
    match function.name() {
        // DataFusion's functions, and the wrappers that keep their names.
        "coalesce" | "get_field" | "greatest" | "least" | "named_struct" | "nullif" | "nvl"
        | "nvl2" | "struct" | "with_metadata" | "arrow_try_cast" | "arrow_typeof" => Fails::Never,
        "abs" | "atan" | "atan2" | "cbrt" | "ceil" | "cos" | "degrees" | "floor" | "isnan"
        | "iszero" | "nanvl" | "radians" | "random" | "round" | "signum" | "sin" | "tan"
        | "trunc" => Fails::Never,
        "ascii" | "bit_length" | "btrim" | "character_length" | "concat" | "concat_ws"
        | "contains" | "ends_with" | "initcap" | "left" | "lower" | "ltrim" | "md5" | "replace"
        | "reverse" | "right" | "rtrim" | "sha256" | "starts_with" | "strpos" | "to_hex"
        | "translate" | "upper" | "uuid" => Fails::Never,
        "array_append" | "array_concat" | "array_element" | "array_has" | "array_has_all"
        | "array_has_any" | "array_length" | "array_to_string" | "cardinality" | "empty"
        | "make_array" | "string_to_array" => Fails::Never,
        "json_as_text" | "json_contains" | "json_get" | "json_get_bool" | "json_get_float"
        | "json_get_int" | "json_get_json" | "json_get_str" | "json_length"
        | "json_union_to_text" => Fails::Never,
        "date_bin" | "date_part" | "date_trunc" => Fails::ForFirst,
        "encode" | "from_unixtime" | "lpad" | "overlay" | "regexp_like" | "regexp_replace"
        | "repeat" | "rpad" | "split_part" | "substr" | "to_char" | "to_local_time" => {
            Fails::ForParameters
        }
        // The operators and markers that rewrites insert.
        "+" | "-" | "*" | "||" | "as_text" | "exactly" | "has_changed_key" | "midnight"
        | "plain" | "unknown" | "wall_clock" | "whole_seconds" => Fails::Never,
        name if name.starts_with("start_of_") => Fails::Never,
        // These check the state of the query, not the values that a condition could exclude.
        "only_row" | "single_match" | "wanted" => Fails::Never,
        _ => Fails::ForAny,
    }
}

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
        Expr::ScalarFunction(call) => match failures(&call.func) {
            Fails::Never => false,
            Fails::ForFirst => call.args.first().is_some_and(is_variable),
            Fails::ForParameters => call.args.iter().skip(1).any(is_variable),
            Fails::ForLast => call.args.last().is_some_and(is_variable),
            Fails::ForAny => is_variable(part),
        },
        _ => false,
    };
    expr.exists(|part| Ok(fails(part))).unwrap_or(true)
}

/// Returns whether a cast parses its operand, or has little room for it.
fn is_partial(from: &DataType, to: &DataType) -> bool {
    match (from, to) {
        (DataType::Decimal128(from_precision, _), DataType::Decimal128(precision, _)) => {
            precision < from_precision
        }
        (DataType::Int64, DataType::Int16 | DataType::Decimal128(..19, _)) => true,
        (DataType::List(from), DataType::List(to)) => is_partial(from.data_type(), to.data_type()),
        _ => from.is_string() && !to.is_string(),
    }
}

#[cfg(test)]
mod tests {
    //! Tests of declared and undeclared functions.

    use std::sync::Arc;

    use datafusion::logical_expr::{ColumnarValue, Volatility, col, create_udf, lit};

    use super::*;

    fn needs_guard(call: Expr) -> bool {
        can_fail(&call, &DFSchema::empty(), Input::Ordinary)
    }

    #[test]
    fn an_undeclared_function_can_fail() {
        let body = Arc::new(|args: &[ColumnarValue]| Ok(args[0].clone()));
        let function =
            create_udf("new", vec![DataType::Int64], DataType::Int64, Volatility::Immutable, body);
        assert!(needs_guard(function.call(vec![col("a")])));
    }

    #[test]
    fn a_definition_decides_which_arguments_need_a_guard() {
        for (fails, expected) in [
            (Fails::Never, [false, false, false]),
            (Fails::ForFirst, [true, false, false]),
            (Fails::ForParameters, [false, true, true]),
            (Fails::ForLast, [false, false, true]),
            (Fails::ForAny, [true, true, true]),
        ] {
            // The definition prevails over the built-in function of this name.
            let function = Scalar::internal("abs", fails, |columns, _| Ok(Arc::clone(&columns[0])));
            let guarded = [0, 1, 2].map(|variable| {
                let mut args = vec![lit(1); 3];
                args[variable] = col("a");
                needs_guard(function.call(args))
            });
            assert_eq!(guarded, expected, "{fails:?}");
        }
    }
}
