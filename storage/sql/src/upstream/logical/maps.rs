//! `map` with constant keys and variable values, or the reverse, for which DataFusion panics.
//!
//! ```text
//! Before: map(['a'], [qty])
//! After:  map(<['a'], repeated for each row>, [qty])
//! ```

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    ColumnarValue, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature,
};

/// Calls a function with only constants or only arrays.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(crate) struct Broadcast(pub(crate) Arc<ScalarUDF>);

impl ScalarUDFImpl for Broadcast {
    fn name(&self) -> &str {
        self.0.name()
    }

    fn signature(&self) -> &Signature {
        self.0.signature()
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        self.0.return_type(types)
    }

    fn invoke_with_args(&self, mut call: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        if call.args.iter().any(|arg| matches!(arg, ColumnarValue::Array(_))) {
            let arrays = ColumnarValue::values_to_arrays(&call.args)?;
            call.args = arrays.into_iter().map(ColumnarValue::Array).collect();
        }
        self.0.invoke_with_args(call)
    }
}
