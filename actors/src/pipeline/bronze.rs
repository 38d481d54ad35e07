//! Converts between source records and Bronze rows. Both validate identically.
//!
//! A record is *lossy* if release 1.1 or an earlier one stored it. Those read `NaN`, infinities and
//! CSV cells such as `-` as null, and a rebuild must give the same rows. The stored format of every
//! other record starts with [`EXACT`].

use std::fmt::Write as _;
use std::sync::Arc;

use arrow_array::builder::{BinaryViewBuilder, StringBuilder};
use arrow_array::cast::AsArray;
use arrow_array::types::{Int64Type, TimestampMicrosecondType};
use arrow_array::{
    Array, ArrayRef, BinaryViewArray, Int64Array, RecordBatch, StringArray,
    TimestampMicrosecondArray,
};
use arrow_schema::{ArrowError, SchemaRef};
use lakewright_connector::csv::{Dialect, Quotes};
use lakewright_connector::{PayloadFormat, RawBatch};
use lakewright_proto::RecordOperation;
use lakewright_storage::parquet::{is_constant, repeated, view_schema};
use lakewright_storage::records::{Payloads, RecordColumns, render_payloads};
use lakewright_storage::table::schemas;

use super::Context;

/// The payload format of an erased record's stub.
pub const ERASED: &str = "erased";

/// Starts the stored format of a record that is not lossy.
const EXACT: &str = "v2/";

/// Returns a stored format without its version.
pub fn plain_format(stored: &str) -> &str {
    stored.strip_prefix(EXACT).unwrap_or(stored)
}

/// Returns a format as Bronze stores it.
pub(super) fn stored_format(plain: &str, is_lossy: bool) -> String {
    [if is_lossy { "" } else { EXACT }, plain].concat()
}

/// Pipeline input, from a source or from Bronze.
pub struct Input {
    /// The records' shard.
    pub shard: i64,
    /// Dense in a batch from a source, ascending in one from Bronze.
    pub offsets: Int64Array,
    /// Ingestion timestamps.
    pub ingested_at: TimestampMicrosecondArray,
    /// As received.
    pub payload: Payloads,
    /// How to read each: `json`, `csv:HEADER`, `csv;:HEADER`, `parquet_json`,
    /// `oversize:LENGTH:SHA256`.
    pub format: StringArray,
    /// Whether each record is lossy.
    pub is_lossy: Vec<bool>,
    /// Locations in the source.
    pub location: Option<StringArray>,
    /// Keys supplied by the source.
    pub keys: Option<StringArray>,
    /// Versions supplied by the source.
    pub versions: Option<Int64Array>,
    /// When each event happened.
    pub event_time: Option<TimestampMicrosecondArray>,
    /// Operations supplied by the source.
    pub operations: Option<Vec<RecordOperation>>,
    /// The IDs of the source requests.
    pub request_id: Option<StringArray>,
}

/// The format prefix of an oversize record.
pub const OVERSIZE: &str = "oversize:";
/// The format prefix of a CSV line.
const CSV: &str = "csv";

/// Encodes a CSV format as `csv:HEADER`, where the header is a JSON array. A non-default delimiter
/// and quote style precede the colon: `csv;:HEADER`, `csv;t:HEADER`.
fn csv_format(dialect: Dialect, header: &[String]) -> String {
    let header = serde_json::json!(header);
    let delimiter = char::from(dialect.delimiter);
    match (delimiter, dialect.quotes) {
        (',', Quotes::Doubled) => format!("{CSV}:{header}"),
        (other, Quotes::Doubled) => format!("{CSV}{other}:{header}"),
        (other, Quotes::Escaped) => format!("{CSV}{other}e:{header}"),
        (other, Quotes::Text) => format!("{CSV}{other}t:{header}"),
    }
}

/// Decodes a CSV format into its dialect and header. Returns `None` for other formats.
pub fn csv_of(format: &str) -> Option<(Dialect, &str)> {
    let rest = plain_format(format).strip_prefix(CSV)?;
    if let Some(header) = rest.strip_prefix(':').filter(|h| h.starts_with('[')) {
        return Some((Dialect { delimiter: b',', quotes: Quotes::Doubled }, header));
    }
    let delimiter = *rest.as_bytes().first()?;
    let (quotes, header) = rest.get(1..)?.split_once(':')?;
    let quotes = match quotes {
        "" => Quotes::Doubled,
        "e" => Quotes::Escaped,
        "t" => Quotes::Text,
        _ => return None,
    };
    Some((Dialect { delimiter, quotes }, header))
}

/// Converts a source batch, inserting oversize records at their original positions.
pub fn from_source(
    batch: &RawBatch,
    shard: u64,
    first_offset: u64,
    ingested_at: i64,
    is_lossy: bool,
) -> Input {
    let total = batch.payload.len() + batch.oversize.len();
    let plain = match (&batch.format, &batch.csv_header) {
        (PayloadFormat::Json, _) => "json".to_owned(),
        (PayloadFormat::ParquetJson, _) => "parquet_json".to_owned(),
        (PayloadFormat::SheetJson, _) => "sheet_json".to_owned(),
        (PayloadFormat::Csv(dialect), header) => {
            csv_format(*dialect, header.as_deref().unwrap_or_default())
        }
    };
    let input = Input {
        shard: shard as i64,
        offsets: Int64Array::from_iter_values((0..total as i64).map(|i| first_offset as i64 + i)),
        ingested_at: TimestampMicrosecondArray::from_value(ingested_at, total).with_timezone("UTC"),
        payload: batch.payload.clone(),
        format: repeated(&plain, total),
        is_lossy: vec![is_lossy; total],
        location: batch.location.clone(),
        keys: batch.key.clone(),
        versions: batch.version.clone(),
        event_time: batch.event_time.clone().map(|times| times.with_timezone("UTC")),
        operations: batch.operation.clone(),
        request_id: batch.request_id.clone(),
    };
    match batch.oversize.is_empty() {
        true => input,
        false => with_oversize(input, batch, &plain),
    }
}

/// Rebuilds the source's columns with a row for each oversize record.
fn with_oversize(input: Input, batch: &RawBatch, plain: &str) -> Input {
    let total = input.offsets.len();
    let mut format = StringBuilder::with_capacity(total, total * 8);
    let mut location = StringBuilder::new();
    // The input row of each output row, or `None` for an oversize record.
    let mut sources: Vec<Option<usize>> = Vec::with_capacity(total);
    let mut large = batch.oversize.iter().peekable();
    for row in 0..=batch.payload.len() {
        while let Some(o) = large.next_if(|o| o.before_row <= row) {
            format.append_value(format!("{OVERSIZE}{}:{}", o.length, hex::encode(o.sha256)));
            location.append_value(&o.location);
            sources.push(None);
        }
        if row < batch.payload.len() {
            format.append_value(plain);
            location.append_option(
                batch.location.as_ref().filter(|l| l.is_valid(row)).map(|l| l.value(row)),
            );
            sources.push(Some(row));
        }
    }
    let texts = |a: &StringArray| -> StringArray {
        sources.iter().map(|s| s.filter(|r| a.is_valid(*r)).map(|r| a.value(r))).collect()
    };
    let keys = |supplied: &StringArray| -> StringArray {
        let mut of_large = batch.oversize.iter().map(|o| o.key.as_deref());
        let key = |source: &Option<usize>| match *source {
            Some(row) => supplied.is_valid(row).then(|| supplied.value(row)),
            None => of_large.next().flatten(),
        };
        sources.iter().map(key).collect()
    };
    Input {
        payload: payloads(batch).into(),
        format: format.finish(),
        location: Some(location.finish()),
        keys: batch.key.as_ref().map(keys),
        versions: batch.version.as_ref().map(|v| {
            sources.iter().map(|s| s.filter(|r| v.is_valid(*r)).map(|r| v.value(r))).collect()
        }),
        event_time: batch.event_time.as_ref().map(|t| {
            let times: TimestampMicrosecondArray =
                sources.iter().map(|s| s.filter(|r| t.is_valid(*r)).map(|r| t.value(r))).collect();
            times.with_timezone("UTC")
        }),
        operations: batch
            .operation
            .as_ref()
            .map(|o| sources.iter().map(|s| s.map_or(RecordOperation::Upsert, |r| o[r])).collect()),
        request_id: batch.request_id.as_ref().map(texts),
        ..input
    }
}

/// Returns the payloads in order, including the truncated oversize records.
fn payloads(batch: &RawBatch) -> BinaryViewArray {
    let mut out = BinaryViewBuilder::with_capacity(batch.payload.len() + batch.oversize.len());
    let mut large = batch.oversize.iter().peekable();
    for row in 0..=batch.payload.len() {
        while let Some(o) = large.next_if(|o| o.before_row <= row) {
            out.append_value(&o.head);
        }
        if row < batch.payload.len() {
            out.append_value(batch.payload.value(row));
        }
    }
    out.finish()
}

/// Returns the in-memory schema of Bronze rows.
pub fn schema() -> SchemaRef {
    view_schema(&schemas::bronze(), |f| f.name() == "payload")
}

/// Converts Bronze rows to pipeline input.
pub fn from_rows(batch: &RecordBatch) -> Result<Input, ArrowError> {
    let column = |name: &str| {
        batch
            .column_by_name(name)
            .ok_or_else(|| ArrowError::SchemaError(format!("Bronze rows have no column {name}")))
    };
    let texts = |name: &str| -> Result<StringArray, ArrowError> {
        Ok(column(name)?.as_string::<i32>().clone())
    };
    let longs = |name: &str| -> Result<Int64Array, ArrowError> {
        Ok(column(name)?.as_primitive::<Int64Type>().clone())
    };
    let shards = longs("_shard")?;
    let supplied = |a: StringArray| (a.null_count() < a.len()).then_some(a);
    let versions = longs("_source_version")?;
    let operation = texts("_operation")?;
    let keys = supplied(texts("_source_key")?);
    let ends = operation.iter().any(|o| o.is_some_and(|o| o != RecordOperation::Upsert.as_str()));
    let request = supplied(texts("_request_id")?);
    let stored = texts("_payload_format")?;
    let formats = || stored.iter().map(Option::unwrap_or_default);
    Ok(Input {
        shard: if shards.is_empty() { 0 } else { shards.value(0) },
        offsets: longs("_offset")?,
        ingested_at: column("_ingested_at")?.as_primitive::<TimestampMicrosecondType>().clone(),
        payload: stored_payloads(batch, column("payload")?)?,
        format: StringArray::from_iter_values(formats().map(plain_format)),
        is_lossy: formats().map(|format| !format.starts_with(EXACT)).collect(),
        location: supplied(texts("_location")?),
        keys,
        versions: (versions.null_count() < versions.len()).then_some(versions),
        event_time: None,
        operations: ends.then(|| {
            operation.iter().map(|o| RecordOperation::from_word(o.unwrap_or_default())).collect()
        }),
        request_id: request,
    })
}

fn stored_payloads(rows: &RecordBatch, payloads: &ArrayRef) -> Result<Payloads, ArrowError> {
    if payloads.null_count() == payloads.len()
        && let Some(records) = RecordColumns::from_bronze(rows)?
    {
        return Ok(records.into());
    }
    Ok(match payloads.as_binary_view_opt().filter(|views| views.null_count() == 0) {
        Some(views) => views.clone().into(),
        None => BinaryViewArray::from(render_payloads(rows)?.as_binary::<i32>()).into(),
    })
}

fn stored_formats(input: &Input) -> StringArray {
    let formats: ArrayRef = Arc::new(input.format.clone());
    if is_constant(&formats) && input.is_lossy.iter().all(|is_lossy| *is_lossy == input.is_lossy[0])
    {
        return repeated(&stored_format(input.format.value(0), input.is_lossy[0]), formats.len());
    }
    let bytes = input.format.value_data().len() + input.format.len() * EXACT.len();
    let mut formats = StringBuilder::with_capacity(input.format.len(), bytes);
    for (plain, is_lossy) in input.format.iter().zip(&input.is_lossy) {
        // Writing into memory cannot fail.
        let _ = formats.write_str(if *is_lossy { "" } else { EXACT });
        formats.append_value(plain.unwrap_or_default());
    }
    formats.finish()
}

/// Converts pipeline input to Bronze rows. Records that are columns stay columns.
pub fn to_rows(input: &Input, context: &Context) -> Result<RecordBatch, ArrowError> {
    let n = input.payload.len();
    let same = |text: &str| -> ArrayRef { Arc::new(repeated(text, n)) };
    let optional = |a: Option<&StringArray>| -> ArrayRef {
        Arc::new(a.cloned().unwrap_or_else(|| StringArray::new_null(n)))
    };
    let operation: ArrayRef = match &input.operations {
        None => same("upsert"),
        Some(o) => Arc::new(StringArray::from_iter_values(o.iter().map(|o| o.as_str()))),
    };
    let no_time = || TimestampMicrosecondArray::new_null(n).with_timezone("UTC");
    let mut columns: Vec<ArrayRef> = vec![
        Arc::new(Int64Array::from_value(input.shard, n)),
        Arc::new(input.offsets.clone()),
        Arc::new(input.ingested_at.clone()),
        same(&context.run.to_string()),
        same(&context.connector.to_string()),
        optional(input.keys.as_ref()),
        Arc::new(input.versions.clone().unwrap_or_else(|| Int64Array::new_null(n))),
        Arc::new(input.event_time.clone().unwrap_or_else(no_time)),
        operation,
        Arc::new(stored_formats(input)),
        optional(input.location.as_ref()),
        optional(input.request_id.as_ref()),
    ];
    if let Some(records) = input.payload.columns() {
        return records.to_bronze(&schemas::bronze(), columns);
    }
    columns.push(Arc::new(input.payload.rendered()));
    RecordBatch::try_new(schema(), columns)
}
