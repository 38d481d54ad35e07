//! Helpers that define a scalar SQL function from a Rust function over arrays.

use std::fmt;
use std::hash::{Hash, Hasher};

use arrow::array::AsArray as _;
use arrow_array::{Array as _, ArrayRef, ArrowPrimitiveType, PrimitiveArray, StringArray};
use arrow_schema::DataType;
use datafusion::common::{ScalarValue, exec_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    ColumnarValue, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature, Volatility,
};

/// The arguments for whose ordinary values a function can raise an error. Overflow does not count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fails {
    Never,
    /// The first, such as a unit or a time zone.
    ForFirst,
    /// Those after the first, such as a length or a pattern.
    ForParameters,
    /// The last, which is a divisor or a constant that makes a division by zero return null.
    ForLast,
    ForAny,
}

/// The PostgreSQL type of a function's result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ResultType {
    /// The type that corresponds to the result's Arrow type.
    OfResult,
    /// The type of the first argument, or of its elements.
    OfArgument,
    Integer,
    /// A `numeric` whose scale varies by row.
    Numeric,
    Bpchar,
}

/// The signature and implementation of a scalar function.
pub(crate) struct Scalar {
    pub(crate) name: &'static str,
    /// Maps the actual argument types to the required ones. Must be idempotent.
    pub(crate) coerce: fn(&[DataType]) -> DfResult<Vec<DataType>>,
    /// Derives the return type from the coerced argument types.
    pub(crate) returns: fn(&[DataType]) -> DataType,
    pub(crate) sql_type: ResultType,
    pub(crate) fails: Fails,
    /// Evaluates the given number of rows. Scalar arguments are passed as one-row arrays.
    pub(crate) work: fn(&[ArrayRef], usize) -> DfResult<ArrayRef>,
}

impl Scalar {
    /// Creates a function for coerced arguments, whose result has the type of the first.
    pub(crate) fn internal(
        name: &'static str,
        fails: Fails,
        work: fn(&[ArrayRef], usize) -> DfResult<ArrayRef>,
    ) -> ScalarUDF {
        Self {
            name,
            coerce: |types| Ok(types.to_vec()),
            returns: |t| t[0].clone(),
            sql_type: ResultType::OfResult,
            fails,
            work,
        }
        .udf()
    }

    /// Returns the definition of a function that [`Self::udf`] created.
    pub(crate) fn of(function: &ScalarUDF) -> Option<&Self> {
        function.inner().downcast_ref::<ScalarAdapter>().map(|adapter| &adapter.function)
    }

    /// Converts the definition to a DataFusion UDF.
    pub(crate) fn udf(self) -> ScalarUDF {
        ScalarAdapter { function: self, signature: Signature::user_defined(Volatility::Immutable) }
            .into()
    }
}

/// Checks the number of arguments and returns their parameters' types.
pub(crate) fn expect_arguments(
    name: &str,
    argument_types: &[DataType],
    required: usize,
    parameters: &[DataType],
) -> DfResult<Vec<DataType>> {
    match parameters.get(..argument_types.len()) {
        Some(types) if types.len() >= required => Ok(types.to_vec()),
        _ => plan_err!("function {name} does not accept {} arguments", argument_types.len()),
    }
}

struct ScalarAdapter {
    function: Scalar,
    signature: Signature,
}

impl fmt::Debug for ScalarAdapter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.function.name)
    }
}

impl PartialEq for ScalarAdapter {
    fn eq(&self, other: &Self) -> bool {
        self.function.name == other.function.name
    }
}

impl Eq for ScalarAdapter {}

impl Hash for ScalarAdapter {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.function.name.hash(state);
    }
}

impl ScalarUDFImpl for ScalarAdapter {
    fn name(&self) -> &str {
        self.function.name
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn coerce_types(&self, types: &[DataType]) -> DfResult<Vec<DataType>> {
        // Defer errors to `return_type`, because DataFusion would wrap them in its own message
        // here.
        Ok((self.function.coerce)(types).unwrap_or_else(|_| types.to_vec()))
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        Ok((self.function.returns)(&(self.function.coerce)(types)?))
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        over_columns(&args, self.function.work)
    }
}

/// Evaluates a function over arrays. Returns a scalar if all arguments are scalars.
pub(crate) fn over_columns(
    args: &ScalarFunctionArgs,
    work: impl FnOnce(&[ArrayRef], usize) -> DfResult<ArrayRef>,
) -> DfResult<ColumnarValue> {
    let is_constant = args.args.iter().all(|a| matches!(a, ColumnarValue::Scalar(_)));
    let rows = if is_constant { 1 } else { args.number_rows };
    let columns: Vec<ArrayRef> =
        args.args.iter().map(|a| a.to_array(1)).collect::<DfResult<_>>()?;
    let result = work(&columns, rows)?;
    match (is_constant, result.len() == rows) {
        (_, false) => exec_err!("a function returned {} rows for {rows} input rows", result.len()),
        (true, _) => Ok(ColumnarValue::Scalar(ScalarValue::try_from_array(&result, 0)?)),
        (false, _) => Ok(ColumnarValue::Array(result)),
    }
}

/// Reads a primitive argument by row, broadcasting a scalar to every row.
pub(crate) struct RowValues<'a, T: ArrowPrimitiveType>(&'a PrimitiveArray<T>);

impl<'a, T: ArrowPrimitiveType> RowValues<'a, T> {
    pub(crate) fn new(column: &'a ArrayRef) -> Self {
        Self(column.as_primitive())
    }

    pub(crate) fn at(&self, row: usize) -> Option<T::Native> {
        let row = if self.0.len() == 1 { 0 } else { row };
        self.0.is_valid(row).then(|| self.0.value(row))
    }
}

/// Reads a string argument by row.
pub(crate) struct RowStrings<'a>(&'a StringArray);

impl<'a> RowStrings<'a> {
    pub(crate) fn new(column: &'a ArrayRef) -> Self {
        Self(column.as_string())
    }

    pub(crate) fn at(&self, row: usize) -> Option<&'a str> {
        let row = if self.0.len() == 1 { 0 } else { row };
        self.0.is_valid(row).then(|| self.0.value(row))
    }
}

pub(crate) fn is_text(t: &DataType) -> bool {
    matches!(t, DataType::Utf8 | DataType::LargeUtf8 | DataType::Utf8View)
}
