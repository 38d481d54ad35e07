//! Writes results as CSV, for downloads and the CLI.

use std::borrow::Cow;
use std::sync::Arc;

use arrow::array::{RecordBatch, StringArray};
use arrow::datatypes::{DataType, Field, Schema};
use arrow::error::ArrowError;
use arrow::util::display::{ArrayFormatter, FormatOptions};

/// Writes a batch. With `is_safe`, a spreadsheet cannot evaluate any cell as a formula.
pub fn to_csv(batch: &RecordBatch, has_header: bool, is_safe: bool) -> Result<Vec<u8>, ArrowError> {
    let mut bytes = Vec::new();
    arrow_csv::WriterBuilder::new()
        .with_header(has_header)
        .build(&mut bytes)
        .write(&flatten(batch, is_safe)?)?;
    Ok(bytes)
}

/// Converts nested columns, which CSV lacks, to strings. `is_safe` also escapes formulas.
fn flatten(batch: &RecordBatch, is_safe: bool) -> Result<RecordBatch, ArrowError> {
    let escape = |text: String| if is_safe { as_text(&text).into_owned() } else { text };
    let options = FormatOptions::default();
    let mut fields = Vec::new();
    let mut columns = Vec::new();
    for (field, column) in batch.schema().fields().iter().zip(batch.columns()) {
        let name = escape(field.name().clone());
        let kind = field.data_type();
        if kind.is_nested() || is_safe && !kind.is_numeric() {
            let shown = ArrayFormatter::try_new(column.as_ref(), &options)?;
            let texts = (0..column.len()).map(|i| {
                if column.is_null(i) {
                    Ok(None)
                } else {
                    shown.value(i).try_to_string().map(escape).map(Some)
                }
            });
            columns.push(Arc::new(texts.collect::<Result<StringArray, _>>()?) as _);
            fields.push(Arc::new(Field::new(name, DataType::Utf8, true)));
        } else {
            columns.push(Arc::clone(column));
            fields.push(Arc::new(field.as_ref().clone().with_name(name)));
        }
    }
    RecordBatch::try_new(Arc::new(Schema::new(fields)), columns)
}

/// Prefixes text that would start a formula with an apostrophe. Negative numbers are unchanged.
pub fn as_text(cell: &str) -> Cow<'_, str> {
    let is_digits = |part: &str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit());
    let is_number = cell.strip_prefix('-').is_some_and(|n| n.splitn(2, '.').all(is_digits));
    // Some spreadsheets ignore leading white space.
    if cell.trim_start().starts_with(['=', '+', '-', '@']) && !is_number {
        Cow::Owned(format!("'{cell}"))
    } else {
        Cow::Borrowed(cell)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_formulas_are_prefixed() {
        for formula in ["=1+1", "+15550100", "-2+3", "@SUM(A1)", "\t=A1", "\r=A1", " =A1"] {
            assert_eq!(as_text(formula), format!("'{formula}"));
        }
        for plain in ["", "-12", "-12.50", "a=b", "ops@acme.example"] {
            assert_eq!(as_text(plain), plain);
        }
    }
}
