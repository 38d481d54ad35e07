//! Rounds casts to integer as other databases do. DataFusion truncates them.
//!
//! Ties round away from zero for exact values and to even for floats. Other databases treat `qty *
//! 1.5` as exact, so only values explicitly cast to a float type count as floats.
//!
//! ```text
//! Before: CAST(price AS integer)
//! After:  CAST(<price, rounded> AS integer)
//! ```

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::datatypes::Float64Type;
use arrow_array::Float64Array;
use arrow_schema::DataType;
use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::common::{plan_err, DFSchema, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr_rewriter::FunctionRewrite;
use datafusion::logical_expr::{
    ColumnarValue, Expr, ExprSchemable as _, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl,
    Signature, Volatility,
};

/// Rounds casts. Runs again after type coercion, which can turn an integer CASE into a fraction.
#[derive(Debug)]
pub struct RoundIntegerCasts {
    pub(super) up: Arc<ScalarUDF>,
    pub(super) to_even: Arc<ScalarUDF>,
}

impl Default for RoundIntegerCasts {
    fn default() -> Self {
        let whole = |is_binary| {
            Arc::new(
                RoundToInteger { is_binary, signature: Signature::any(1, Volatility::Immutable) }
                    .into(),
            )
        };
        Self { up: whole(false), to_even: whole(true) }
    }
}

impl FunctionRewrite for RoundIntegerCasts {
    fn name(&self) -> &'static str {
        "rounded"
    }

    fn rewrite(
        &self,
        mut expr: Expr,
        schema: &DFSchema,
        _: &ConfigOptions,
    ) -> DfResult<Transformed<Expr>> {
        let (value, wanted) = match &mut expr {
            Expr::Cast(cast) => (&mut cast.expr, &cast.field),
            Expr::TryCast(cast) => (&mut cast.expr, &cast.field),
            _ => return Ok(Transformed::no(expr)),
        };
        if !wanted.data_type().is_integer()
            || matches!(value.as_ref(), Expr::ScalarFunction(call) if call.name() == self.up.name())
            || value.get_type(schema).map_or(true, |own| whole(&own).is_none())
        {
            return Ok(Transformed::no(expr));
        }
        let function = if is_binary(value, schema) { &self.to_even } else { &self.up };
        **value = function.call(vec![std::mem::take(value.as_mut())]);
        Ok(Transformed::yes(expr))
    }
}

/// Returns whether the expression contains an explicit float cast. A column's origin is unknown, so
/// it does not count.
fn is_binary(value: &Expr, schema: &DFSchema) -> bool {
    let is_float = |e: &Expr| e.get_type(schema).is_ok_and(|t| t.is_floating());
    let found = value.exists(|e| Ok(matches!(e, Expr::Cast(cast) if cast.field.data_type().is_floating() && is_float(&cast.expr))));
    found.unwrap_or(true)
}

/// Returns the type of the rounded value, or `None` if the input is not a float or decimal.
fn whole(own: &DataType) -> Option<DataType> {
    match own {
        DataType::Float32 | DataType::Float64 => Some(DataType::Float64),
        DataType::Decimal128(..) => Some(DataType::Decimal128(38, 0)),
        _ => None,
    }
}

/// Rounds to the nearest integer.
#[derive(Debug, PartialEq, Eq, Hash)]
struct RoundToInteger {
    is_binary: bool,
    signature: Signature,
}

impl ScalarUDFImpl for RoundToInteger {
    fn name(&self) -> &'static str {
        "whole"
    }

    /// Omits this function from generated column names.
    fn schema_name(&self, args: &[Expr]) -> DfResult<String> {
        Ok(args.iter().map(|a| a.schema_name().to_string()).collect())
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        match types.first().and_then(whole) {
            Some(whole) => Ok(whole),
            None => plan_err!("function `whole` requires a float or decimal"),
        }
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        // The cast itself rounds decimals.
        let value = args.args[0].cast_to(args.return_field.data_type(), None)?;
        let round = if self.is_binary { f64::round_ties_even } else { f64::round };
        Ok(match value {
            ColumnarValue::Scalar(ScalarValue::Float64(value)) => {
                ColumnarValue::Scalar(ScalarValue::Float64(value.map(round)))
            }
            ColumnarValue::Array(values) if *values.data_type() == DataType::Float64 => {
                let rounded: Float64Array = values.as_primitive::<Float64Type>().unary(round);
                ColumnarValue::Array(Arc::new(rounded))
            }
            money => money,
        })
    }
}
