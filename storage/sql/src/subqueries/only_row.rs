//! Scalar subquery semantics. More than one row is an error, and no rows yield NULL even if the
//! column is non-nullable.

use std::sync::{Arc, LazyLock};

use arrow::array::AsArray as _;
use arrow::datatypes::Int64Type;
use arrow_schema::DataType;
use datafusion::common::exec_err;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    ColumnarValue, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature, Volatility,
};

use crate::relations::deferred;

/// `only_row(value, rows)` returns the value, or fails if `rows` exceeds 1. Without `rows`, it only
/// makes the value nullable.
pub(crate) fn only_row() -> Arc<ScalarUDF> {
    static FUNCTION: LazyLock<Arc<ScalarUDF>> = LazyLock::new(|| {
        Arc::new(deferred(OnlyRow(Signature::variadic_any(Volatility::Volatile)).into()))
    });
    Arc::clone(&FUNCTION)
}

/// Declared volatile to prevent constant folding.
#[derive(Debug, PartialEq, Eq, Hash)]
struct OnlyRow(Signature);

impl ScalarUDFImpl for OnlyRow {
    fn name(&self) -> &'static str {
        "only_row"
    }

    fn signature(&self) -> &Signature {
        &self.0
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        Ok(types.first().cloned().unwrap_or(DataType::Null))
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let (value, rows) = match args.args.as_slice() {
            [value] => return Ok(value.clone()),
            [value, rows] => (value, rows.to_array(1)?),
            _ => return exec_err!("only_row requires a value and a row count"),
        };
        if rows.as_primitive::<Int64Type>().iter().flatten().any(|n| n > 1) {
            return exec_err!(
                "a scalar subquery returned more than one row; aggregate it or add ORDER BY ... \
                 LIMIT 1"
            );
        }
        Ok(value.clone())
    }
}
