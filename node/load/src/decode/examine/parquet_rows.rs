//! Reads a local Parquet file as Arrow rows, after the connector's reader has read its beginning.

use std::fs::File;
use std::panic::{AssertUnwindSafe, catch_unwind};

use arrow::compute::max;
use arrow_array::RecordBatch;
use arrow_schema::{ArrowError, DataType, TimeUnit};
use lakewright_actors::packs::infer::keys::FirstRows;
use lakewright_actors::packs::infer::{is_flat, text_lengths};
use lakewright_connector::records_path::RecordsPath;
use lakewright_connector::suspects::Decoding;
use lakewright_connector::{PayloadFormat, RawBatch, SourceNotice};
use lakewright_proto::Error;
use lakewright_sources::files::{FilesConfig, parquet_metadata};
use parquet::arrow::ProjectionMask;
use parquet::arrow::arrow_reader::ParquetRecordBatchReaderBuilder;

use crate::decode::input::{Batches, Input};

const BATCH_ROWS: usize = 1_024;
/// JSON needs at most this many bytes for a byte of text.
const ESCAPED_BYTES: usize = 6;
/// An upper bound for a member's punctuation and any value other than text.
const MEMBER_BYTES: usize = 256;

/// The unread rows of a Parquet file.
pub(super) struct Rest {
    rows: ParquetRecordBatchReaderBuilder<File>,
    /// The size limit of a record.
    limit: usize,
}

/// The batches of an input, which end early if the rest can be read as Arrow.
pub(super) struct Records<'a> {
    input: &'a Input,
    batches: Batches,
    _decoding: Option<Decoding>,
    may_stop: bool,
    rows: u64,
    accepted: u64,
    rest: Option<Rest>,
}

impl<'a> Records<'a> {
    pub async fn open(input: &'a Input, may_stop: bool) -> Result<Self, Error> {
        let path = RecordsPath::new(input.records_path.clone());
        let (batches, _decoding) = input.open(&path).await?;
        Ok(Self { input, batches, _decoding, may_stop, rows: 0, accepted: 0, rest: None })
    }

    pub async fn next(&mut self) -> Result<Option<RawBatch>, Error> {
        if self.may_stop && self.accepted >= FirstRows::LAST {
            self.may_stop = false;
            self.rest = Rest::open(self.input, self.rows);
        }
        if self.rest.is_some() {
            return Ok(None);
        }
        let Some(batch) = self.batches.next().await? else { return Ok(None) };
        self.may_stop &= batch.format == PayloadFormat::ParquetJson;
        self.rows += batch.records();
        self.accepted += batch.records() - batch.oversize.len() as u64;
        Ok(Some(batch))
    }

    /// Returns the source's notices and the unread rows.
    pub fn finish(self) -> (Vec<SourceNotice>, Option<Rest>) {
        (self.batches.notices, self.rest)
    }
}

impl Rest {
    fn open(input: &Input, offset: u64) -> Option<Self> {
        let is_plain = input.member.is_none() && input.file.origin.partitions.is_empty();
        let path = input.file.path.as_ref().filter(|_| is_plain)?;
        // An Avro file has the same payload format, but no such footer.
        let metadata = parquet_metadata(path)?;
        let builder =
            ParquetRecordBatchReaderBuilder::new_with_metadata(File::open(path).ok()?, metadata);
        let has_more = builder.metadata().file_metadata().num_rows() > offset as i64;
        let limit = input.config["max_record_bytes"].as_u64();
        let limit = limit.map_or(FilesConfig::default().max_record_bytes, |bytes| bytes as usize);
        (has_more && is_flat(builder.schema())).then(|| Self {
            rows: builder.with_batch_size(BATCH_ROWS).with_offset(offset as usize),
            limit,
        })
    }

    /// Returns whether a column's values can be more precise than a table stores them.
    pub fn has_nanoseconds(&self) -> bool {
        let mut kinds = self.rows.schema().fields().iter().map(|field| field.data_type());
        kinds.any(|kind| matches!(kind, DataType::Timestamp(TimeUnit::Nanosecond, _)))
    }

    /// Reads only these columns. Without any, the first one is read to count the rows.
    pub fn project(self, mut columns: Vec<usize>) -> Self {
        if columns.is_empty() {
            columns.push(0);
        }
        let mask = ProjectionMask::roots(self.rows.parquet_schema(), columns);
        Self { rows: self.rows.with_projection(mask), ..self }
    }

    /// Reads batches until `take` returns false. Returns false if it fails, or if the connector may
    /// reject some rows, which only its own reader can determine.
    pub fn read(self, mut take: impl FnMut(&RecordBatch) -> Result<bool, ArrowError>) -> bool {
        let read = move || -> Result<(), ArrowError> {
            for rows in self.rows.build()? {
                let rows = rows?;
                if largest_record(&rows)? > self.limit {
                    return Err(ArrowError::JsonError("a record may be too large".to_owned()));
                }
                if !take(&rows)? {
                    break;
                }
            }
            Ok(())
        };
        // The decoder panics on some damaged pages.
        let outcome = catch_unwind(AssertUnwindSafe(read));
        if let Ok(Err(e)) = &outcome {
            tracing::debug!(error = %e, "examining the file as records instead of columns");
        }
        matches!(outcome, Ok(Ok(())))
    }
}

/// Returns an upper bound for the size of a row as JSON.
fn largest_record(rows: &RecordBatch) -> Result<usize, ArrowError> {
    let mut bytes = 0;
    for (field, column) in rows.schema_ref().fields().iter().zip(rows.columns()) {
        let longest = text_lengths(column)?.and_then(|lengths| max(&lengths)).unwrap_or(0);
        bytes += (field.name().len() + longest as usize) * ESCAPED_BYTES + MEMBER_BYTES;
    }
    Ok(bytes)
}
