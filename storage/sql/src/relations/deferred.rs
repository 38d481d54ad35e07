//! Distinguishes functions such as `random()` from those that only must not run during planning.

use arrow_schema::DataType;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    ColumnarValue, Expr, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature,
};

/// Marks a function that is declared volatile only to prevent constant folding. Plans that call it
/// can run more than once.
pub fn deferred(function: ScalarUDF) -> ScalarUDF {
    Deferred(function).into()
}

/// Returns whether an expression is a call that can return another value each time.
pub(crate) fn varies(expr: &Expr) -> bool {
    expr.is_volatile_node()
        && !matches!(expr, Expr::ScalarFunction(call) if call.func.inner().is::<Deferred>())
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct Deferred(ScalarUDF);

impl ScalarUDFImpl for Deferred {
    fn name(&self) -> &str {
        self.0.name()
    }

    fn signature(&self) -> &Signature {
        self.0.signature()
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        self.0.return_type(types)
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        self.0.invoke_with_args(args)
    }
}
