//! Reads query results as text, which represents every numeric type exactly.

use arrow::compute::cast;
use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, RecordBatch, StringArray};
use arrow_schema::{ArrowError, DataType};
use bigdecimal::BigDecimal;
use futures::StreamExt as _;
use futures::stream::BoxStream;
use lakewright_proto::{Error, ErrorCode, quote};
use lakewright_query::{Planned, QuerySession};

/// The values of a row.
pub type Row = Vec<Option<String>>;

/// Streams the rows of a query.
pub(crate) async fn query(
    session: &QuerySession,
    sql: &str,
) -> Result<BoxStream<'static, Result<Row, Error>>, Error> {
    run(session, session.plan(sql).await?).await
}

/// Streams the rows of a planned query.
pub async fn run(
    session: &QuerySession,
    planned: Planned,
) -> Result<BoxStream<'static, Result<Row, Error>>, Error> {
    let batches = session.run(planned).await?;
    let stream_rows = |batch: Result<RecordBatch, Error>| {
        futures::stream::iter(match batch.and_then(|batch| rows(&batch)) {
            Ok(rows) => rows.into_iter().map(Ok).collect(),
            Err(e) => vec![Err(e)],
        })
    };
    Ok(batches.flat_map(stream_rows).fuse().boxed())
}

/// Converts a batch to rows.
pub(crate) fn rows(batch: &RecordBatch) -> Result<Vec<Row>, Error> {
    let mut columns: Vec<StringArray> = Vec::new();
    for column in batch.columns() {
        columns.push(cast(column, &DataType::Utf8).map_err(failed)?.as_string::<i32>().clone());
    }
    let row = |i| columns.iter().map(|c| c.is_valid(i).then(|| c.value(i).to_owned())).collect();
    Ok((0..batch.num_rows()).map(row).collect())
}

pub(super) fn failed(e: ArrowError) -> Error {
    Error::new(ErrorCode::Internal, format!("cannot convert a value: {e}")).caused_by(&e)
}

pub(crate) fn number(text: &str) -> Result<BigDecimal, Error> {
    text.parse().map_err(|_| {
        let message = format!("the value {text:?} is not a number, so its change has no amount");
        Error::new(ErrorCode::InvalidArgument, message)
    })
}

/// Subtracts two numbers, of which a null counts as zero. Returns `None` for other values.
pub fn difference(before: Option<&str>, after: Option<&str>) -> Option<BigDecimal> {
    Some(sum(&number(after.unwrap_or("0")).ok()?, &-number(before.unwrap_or("0")).ok()?))
}

/// Adds two numbers. Unlike `+`, it always keeps their decimal places.
pub(crate) fn sum(a: &BigDecimal, b: &BigDecimal) -> BigDecimal {
    (a + b).with_scale(a.fractional_digit_count().max(b.fractional_digit_count()))
}

/// Returns SQL that encodes expressions as one string. A value is `LENGTH:TEXT`, and null is `:`.
pub(super) fn tuple_sql(expressions: impl Iterator<Item = String>) -> String {
    let casts = expressions.map(|sql| {
        let text = format!("CAST({sql} AS TEXT)");
        format!("CAST(octet_length({text}) AS TEXT), ':', {text}")
    });
    let casts: Vec<String> = casts.collect();
    if casts.is_empty() { "''".to_owned() } else { format!("concat({})", casts.join(", ")) }
}

/// Returns [`tuple_sql`] of columns.
pub(super) fn columns_sql(columns: &[String]) -> String {
    tuple_sql(columns.iter().map(|column| quote::identifier(column)))
}

/// Decodes the result of [`tuple_sql`].
pub(super) fn tuple(mut text: &str) -> Row {
    let mut values = Vec::new();
    while let Some((length, rest)) = text.split_once(':') {
        let split = length.parse().ok().and_then(|length| rest.split_at_checked(length));
        values.push(split.map(|(value, _)| value.to_owned()));
        text = split.map_or(rest, |(_, rest)| rest);
    }
    values
}

#[cfg(test)]
mod tests {
    #[test]
    fn tuples_distinguish_nulls_empty_strings_and_separators() {
        let expected = [Some("1:é"), None, Some(""), None].map(|v| v.map(str::to_owned));
        assert_eq!(super::tuple("4:1:é:0::"), expected);
    }
}
