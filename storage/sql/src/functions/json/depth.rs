//! Makes the getters of `datafusion-functions-json` fail on a document that is nested too deeply
//! for their parser. They would report that the value is missing.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::cast;
use arrow_array::{Array as _, ArrayRef};
use arrow_schema::{DataType, FieldRef};
use datafusion::common::exec_err;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    ColumnarValue, ExpressionPlacement, ReturnFieldArgs, ScalarFunctionArgs, ScalarUDF,
    ScalarUDFImpl, Signature,
};

use crate::scalar::RowStrings;

/// The recursion limit of `jiter`.
const MAX_DEPTH: usize = 200;

pub(super) fn checked(getter: Arc<ScalarUDF>) -> Arc<ScalarUDF> {
    Arc::new(Checked(getter).into())
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct Checked(Arc<ScalarUDF>);

impl ScalarUDFImpl for Checked {
    fn name(&self) -> &str {
        self.0.name()
    }

    fn aliases(&self) -> &[String] {
        self.0.aliases()
    }

    fn signature(&self) -> &Signature {
        self.0.signature()
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        self.0.return_type(types)
    }

    fn return_field_from_args(&self, args: ReturnFieldArgs) -> DfResult<FieldRef> {
        self.0.return_field_from_args(args)
    }

    fn placement(&self, args: &[ExpressionPlacement]) -> ExpressionPlacement {
        self.0.inner().placement(args)
    }

    fn invoke_with_args(&self, call: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let documents = call.args.first().cloned();
        let values = self.0.invoke_with_args(call)?;
        if let Some(documents) = documents {
            check_missing(&documents.to_array(1)?, &values.to_array(1)?)?;
        }
        Ok(values)
    }
}

/// Examines the documents for which a getter returned null or false.
fn check_missing(documents: &ArrayRef, values: &ArrayRef) -> DfResult<()> {
    let nulls = values.logical_nulls();
    let flags = values.as_boolean_opt();
    let is_missing = |row: &usize| {
        nulls.as_ref().is_some_and(|nulls| nulls.is_null(*row))
            || flags.is_some_and(|flags| !flags.value(*row))
    };
    let mut missing = (0..values.len()).filter(is_missing).peekable();
    if missing.peek().is_none() {
        return Ok(());
    }
    let is_too_deep = match documents.as_string_view_opt() {
        Some(texts) if texts.len() == values.len() => {
            missing.any(|row| texts.is_valid(row) && is_too_deep(texts.value(row)))
        }
        _ => {
            let Ok(texts) = cast(documents, &DataType::Utf8) else { return Ok(()) };
            missing.any(|row| RowStrings::new(&texts).at(row).is_some_and(is_too_deep))
        }
    };
    if is_too_deep {
        return exec_err!("a JSON value is nested more than {MAX_DEPTH} levels deep");
    }
    Ok(())
}

fn is_too_deep(text: &str) -> bool {
    // Counting is much faster than following strings, and settles nearly every document.
    if text.len() <= 2 * MAX_DEPTH
        || text.bytes().filter(|byte| matches!(byte, b'[' | b'{')).count() <= MAX_DEPTH
    {
        return false;
    }
    let mut depth = 0_usize;
    let mut is_quoted = false;
    let mut bytes = text.bytes();
    while let Some(byte) = bytes.next().filter(|_| depth <= MAX_DEPTH) {
        match (byte, is_quoted) {
            (b'"', _) => is_quoted = !is_quoted,
            (b'\\', true) => _ = bytes.next(),
            (b'[' | b'{', false) => depth += 1,
            (b']' | b'}', false) => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    depth > MAX_DEPTH
}
