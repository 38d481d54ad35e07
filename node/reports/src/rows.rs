//! The result of a query, as Arrow data and as the text from which answers are shown.

use std::sync::Arc;

use arrow::array::{Array as _, AsArray as _, BooleanArray, RecordBatch, StringArray};
use arrow::compute::{cast, concat_batches, filter_record_batch};
use arrow::datatypes::{Schema, SchemaRef};
use arrow::error::ArrowError;
use arrow::util::display::{ArrayFormatter, FormatOptions};
use futures::TryStreamExt as _;
use futures::stream::BoxStream;
use lakewright_metrics::report::{Block, BlockQuery};
use lakewright_proto::{Error, ErrorCode, boxed};
use serde::Deserialize;

/// The bytes that a cell is assumed to take beside its text.
const CELL_BYTES: usize = 16;

/// The values of a row as text. `None` is null.
pub type Row = Vec<Option<String>>;

pub(crate) fn unreadable(e: ArrowError) -> Error {
    Error::new(ErrorCode::Internal, "cannot read the result of the query").caused_by(&e)
}

/// The parts of a query's passport that affect an answer.
#[derive(Clone, Default, Deserialize)]
#[serde(default)]
pub struct Passport {
    /// The whole passport.
    #[serde(skip)]
    pub json: String,
    /// Warnings about the query and its tables.
    pub notices: Vec<String>,
    /// The columns whose values are hidden from the reader.
    pub masked: Vec<String>,
    tables: Vec<Freshness>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default)]
struct Freshness {
    fresh_as_of: Option<String>,
    last_read_at: Option<String>,
}

impl Passport {
    /// Reads a passport in the form in which clients get it.
    pub fn parse(json: String) -> Result<Self, Error> {
        let parsed: Self = serde_json::from_str(&json)
            .map_err(|e| Error::new(ErrorCode::Internal, "invalid passport").caused_by(&e))?;
        Ok(Self { json, ..parsed })
    }

    /// Returns whether a column is hidden from the reader.
    pub fn is_masked(&self, column: &str) -> bool {
        self.masked.iter().any(|name| name == column)
    }

    /// Returns the oldest read of the sources of some queries. An upload has the time of its load.
    pub fn current_at<'a>(all: impl Iterator<Item = &'a Self>) -> Option<&'a str> {
        let tables = Vec::from_iter(all.flat_map(|passport| &passport.tables));
        let read = tables.iter().filter_map(|table| table.last_read_at.as_deref()).min();
        read.or_else(|| tables.iter().filter_map(|table| table.fresh_as_of.as_deref()).min())
    }
}

/// A running query. Dropping it cancels the query.
pub struct Query {
    /// The columns.
    pub schema: SchemaRef,
    /// What it reads.
    pub passport: Passport,
    /// The rows.
    pub batches: BoxStream<'static, Result<RecordBatch, Error>>,
}

impl Query {
    /// Reads the first rows, within a number of rows and of bytes.
    #[boxed]
    pub async fn fetch(self, max_rows: usize, max_bytes: usize) -> Result<Rows, Error> {
        let Self { mut schema, passport, mut batches } = self;
        let mut kept = Vec::new();
        let mut rows = Vec::new();
        let mut bytes = 0;
        let mut is_truncated = false;
        while !is_truncated && let Some(batch) = batches.try_next().await? {
            let start = rows.len();
            for row in text_rows(&batch)? {
                is_truncated = rows.len() == max_rows || bytes > max_bytes;
                if is_truncated {
                    break;
                }
                let row = row?;
                let text = row.iter().flatten().map(String::len).sum::<usize>();
                bytes += row.len() * CELL_BYTES + text;
                rows.push(row);
            }
            schema = batch.schema();
            kept.push(batch.slice(0, rows.len() - start));
        }
        let batch = concat_batches(&schema, &kept).map_err(unreadable)?;
        Ok(Rows { schema, passport, rows, is_truncated, batch })
    }
}

/// The first rows of a result.
pub struct Rows {
    /// The columns.
    pub schema: SchemaRef,
    /// What the query read.
    pub passport: Passport,
    /// The values as text.
    pub rows: Vec<Row>,
    /// Whether there are further rows.
    pub is_truncated: bool,
    /// It can have rows beyond `rows`, which is only ever shortened at its end.
    batch: RecordBatch,
}

impl Rows {
    /// Holds all rows of a batch.
    pub fn new(batch: RecordBatch, passport: Passport, is_truncated: bool) -> Result<Self, Error> {
        let rows = text_rows(&batch)?.collect::<Result<_, _>>()?;
        Ok(Self { schema: batch.schema(), passport, rows, is_truncated, batch })
    }

    /// Returns the rows with their types.
    pub fn batch(&self) -> RecordBatch {
        self.batch.slice(0, self.rows.len())
    }

    /// Adds up the numbers in a column.
    pub fn total(&self, column: &str) -> f64 {
        self.rows.iter().filter_map(|row| self.get(row, column)?.parse::<f64>().ok()).sum()
    }

    /// Returns a row's value in the named column, or `None` if it is null or absent.
    pub fn get<'a>(&self, row: &'a [Option<String>], column: &str) -> Option<&'a str> {
        row.get(self.schema.index_of(column).ok()?)?.as_deref()
    }

    /// Removes the groups that a block selects only for their counts of omitted rows.
    pub(crate) fn drop_zeros(&mut self, block: &Block, query: &BlockQuery) -> Result<(), Error> {
        if !block.omits_zeros {
            return Ok(());
        }
        let remains = |row: &Row| Some(!block.drop_zeros(query, &mut vec![row.clone()]));
        let mask = BooleanArray::from_iter(self.rows.iter().map(remains));
        self.batch = filter_record_batch(&self.batch(), &mask).map_err(unreadable)?;
        // They come last, so no other row is then beyond the limit.
        self.is_truncated &= !block.drop_zeros(query, &mut self.rows);
        Ok(())
    }

    /// Converts the changed text of some columns back to their types.
    pub(crate) fn retype(&mut self, changed: std::ops::Range<usize>) -> Result<(), Error> {
        let mut columns = self.batch().columns().to_vec();
        for at in changed {
            let texts = StringArray::from_iter(self.rows.iter().map(|row| row[at].as_deref()));
            columns[at] = cast(&texts, columns[at].data_type()).map_err(unreadable)?;
        }
        // A closed figure can be null where a count never is.
        let fields = self.schema.fields().iter();
        let fields = Vec::from_iter(fields.map(|field| field.as_ref().clone().with_nullable(true)));
        let batch = RecordBatch::try_new(Arc::new(Schema::new(fields)), columns);
        *self = Self::new(batch.map_err(unreadable)?, self.passport.clone(), self.is_truncated)?;
        Ok(())
    }
}

/// Formats the rows of a batch. Binary values are shown as text.
pub fn text_rows(
    batch: &RecordBatch,
) -> Result<impl Iterator<Item = Result<Row, Error>> + '_, Error> {
    const OPTIONS: &FormatOptions<'static> = &FormatOptions::new().with_null("NULL");
    let mut columns = Vec::new();
    for column in batch.columns() {
        let formatter = ArrayFormatter::try_new(column.as_ref(), OPTIONS).map_err(unreadable)?;
        columns.push((column.logical_nulls(), column.as_binary_opt::<i32>(), formatter));
    }
    Ok((0..batch.num_rows()).map(move |at| -> Result<Row, Error> {
        let mut row = Vec::with_capacity(columns.len());
        for (nulls, binary, formatter) in &columns {
            row.push(match binary {
                _ if nulls.as_ref().is_some_and(|nulls| nulls.is_null(at)) => None,
                Some(binary) => Some(printable(binary.value(at))),
                None => Some(formatter.value(at).try_to_string().map_err(unreadable)?),
            });
        }
        Ok(row)
    }))
}

/// Decodes UTF-8, and writes invalid bytes and control characters as `\xNN`.
pub fn printable(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        for c in chunk.valid().chars() {
            match c.is_ascii_control() && !c.is_ascii_whitespace() {
                true => text.push_str(&format!("\\x{:02x}", u32::from(c))),
                false => text.push(c),
            }
        }
        text.extend(chunk.invalid().iter().map(|byte| format!("\\x{byte:02x}")));
    }
    text
}
