//! The functions `measure` and `plain`, and the check that a join found at most one row.

use std::sync::Arc;

use arrow_schema::{DataType, Field, FieldRef};
use datafusion::common::cast::as_int64_array;
use datafusion::common::utils::take_function_args;
use datafusion::common::{exec_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::execution::{FunctionRegistry as _, SessionState};
use datafusion::logical_expr::function::AccumulatorArgs;
use datafusion::logical_expr::{
    Accumulator, AggregateUDF, AggregateUDFImpl, ColumnarValue, Expr, ScalarFunctionArgs,
    ScalarUDF, ScalarUDFImpl, Signature, Volatility,
};
use lakewright_sql::functions::total::TOTAL;

pub(super) const MEASURE: &str = "measure";
pub(super) const PLAIN: &str = "plain";
pub(super) const NOT_A_METRIC: &str =
    "the argument of MEASURE must be a metric column of a table in the schema metrics";

/// Adds the functions to a session.
pub(crate) fn register(state: &mut SessionState) -> DfResult<()> {
    let signature = Signature::any(1, Volatility::Immutable);
    state.register_udaf(Arc::new(AggregateUDF::from(Measure(signature.clone()))))?;
    state.register_udf(Arc::new(ScalarUDF::from(Plain(signature))))?;
    Ok(())
}

fn first_type(types: &[DataType]) -> DataType {
    types.first().cloned().unwrap_or(DataType::Null)
}

/// An aggregate that is replaced before the query runs.
#[derive(Debug, PartialEq, Eq, Hash)]
struct Measure(Signature);

impl AggregateUDFImpl for Measure {
    fn name(&self) -> &str {
        MEASURE
    }

    fn signature(&self) -> &Signature {
        &self.0
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        Ok(first_type(types))
    }

    fn return_field(&self, args: &[FieldRef]) -> DfResult<FieldRef> {
        let [metric] = take_function_args(MEASURE, args)?;
        let field = Field::new(MEASURE, metric.data_type().clone(), true);
        // Dividing one count by another must not truncate.
        let total = metric.data_type().is_integer().then(|| (TOTAL.to_owned(), String::new()));
        Ok(Arc::new(field.with_metadata(total.into_iter().collect())))
    }

    fn accumulator(&self, _: AccumulatorArgs<'_>) -> DfResult<Box<dyn Accumulator>> {
        plan_err!("{NOT_A_METRIC}")
    }
}

/// Returns its argument, which may then be aggregated like any other number.
#[derive(Debug, PartialEq, Eq, Hash)]
struct Plain(Signature);

impl ScalarUDFImpl for Plain {
    fn name(&self) -> &str {
        PLAIN
    }

    fn signature(&self) -> &Signature {
        &self.0
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        Ok(first_type(types))
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let [value] = take_function_args(PLAIN, args.args)?;
        Ok(value)
    }
}

/// Returns `value`, but fails with `message` in a row where `matches` exceeds one.
pub(super) fn single_match(value: Expr, matches: Expr, message: String) -> Expr {
    ScalarUDF::from(SingleMatch::new(message)).call(vec![value, matches])
}

#[derive(Debug, PartialEq, Eq, Hash)]
pub(crate) struct SingleMatch {
    signature: Signature,
    pub message: String,
}

impl SingleMatch {
    pub fn new(message: String) -> Self {
        Self { signature: Signature::any(2, Volatility::Immutable), message }
    }
}

impl ScalarUDFImpl for SingleMatch {
    fn name(&self) -> &'static str {
        "single_match"
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        Ok(first_type(types))
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let [value, matches] = take_function_args(self.name(), args.args)?;
        let matches = matches.to_array(1)?;
        if arrow::compute::max(as_int64_array(&matches)?) > Some(1) {
            return exec_err!("{}", self.message);
        }
        Ok(value)
    }
}
