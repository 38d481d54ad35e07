//! Implements string concatenation (`a || b || c`) as a function, so that its output memory is
//! tracked.

use std::fmt::Write as _;
use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow_array::builder::StringBuilder;
use arrow_array::{Array as _, ArrayRef, StringArray};
use arrow_schema::DataType;
use datafusion::common::ScalarValue;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    ColumnarValue, Expr, ScalarFunctionArgs, ScalarUDFImpl, Signature, Volatility,
};

/// The name of both the operator and the function.
pub(super) const NAME: &str = "||";

/// Concatenates strings. Returns NULL if any is NULL.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(super) struct Concat(Signature);

impl Default for Concat {
    fn default() -> Self {
        Self(Signature::variadic(vec![DataType::Utf8], Volatility::Immutable))
    }
}

impl ScalarUDFImpl for Concat {
    fn name(&self) -> &'static str {
        NAME
    }

    /// Generates the same column names as the operator.
    fn schema_name(&self, args: &[Expr]) -> DfResult<String> {
        let names: Vec<String> = args.iter().map(|a| a.schema_name().to_string()).collect();
        Ok(names.join(" || "))
    }

    fn signature(&self) -> &Signature {
        &self.0
    }

    fn return_type(&self, _: &[DataType]) -> DfResult<DataType> {
        Ok(DataType::Utf8)
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let constant = args.args.iter().all(|a| matches!(a, ColumnarValue::Scalar(_)));
        let rows = if constant { 1 } else { args.number_rows };
        // Broadcast scalars to every row.
        let texts: Vec<ArrayRef> =
            args.args.iter().map(|a| a.to_array(1)).collect::<DfResult<_>>()?;
        let texts: Vec<&StringArray> = texts.iter().map(|t| t.as_string()).collect();
        let at = |text: &StringArray, row: usize| if text.len() == 1 { 0 } else { row };
        let mut out = StringBuilder::new();
        for row in 0..rows {
            if texts.iter().any(|t| t.is_null(at(t, row))) {
                out.append_null();
                continue;
            }
            for text in &texts {
                out.write_str(text.value(at(text, row)))?;
            }
            out.append_value("");
        }
        let joined = out.finish();
        Ok(if constant {
            ColumnarValue::Scalar(ScalarValue::try_from_array(&joined, 0)?)
        } else {
            ColumnarValue::Array(Arc::new(joined))
        })
    }
}
