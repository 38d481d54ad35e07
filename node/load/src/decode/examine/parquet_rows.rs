//! Reads a local Parquet file as Arrow rows, after the connector's reader has read its beginning.

use std::fs::File;
use std::panic::{catch_unwind, AssertUnwindSafe};

use arrow::compute::max;
use arrow_array::RecordBatch;
use arrow_schema::{ArrowError, DataType, TimeUnit};
use lakewright_actors::packs::infer::keys::FirstRows;
use lakewright_actors::packs::infer::{is_flat, text_lengths};
use lakewright_connector::{PayloadFormat, RawBatch, SourceNotice};
use lakewright_proto::Error;
use lakewright_sources::files::{parquet_metadata, FilesConfig};
use parquet::arrow::arrow_reader::ParquetRecordBatchReaderBuilder;
use parquet::arrow::ProjectionMask;

use crate::decode::input::Input;

const BATCH_ROWS: usize = 1_024;
/// JSON needs at most this many bytes for a byte of text.
const ESCAPED_BYTES: usize = 6;
/// An upper bound for a member's punctuation and any value other than text.
const MEMBER_BYTES: usize = 256;

/// The unread rows of a Parquet file.
pub(super) struct Rest(ParquetRecordBatchReaderBuilder<File>);

/// Like [`Input::read`]. If `may_stop`, it stops early in a file whose rest can be read as Arrow.
pub(super) async fn read_records(
    input: &Input,
    mut may_stop: bool,
    mut take: impl FnMut(RawBatch) -> Result<bool, Error>,
) -> Result<(Vec<SourceNotice>, Option<Rest>), Error> {
    let (mut rows, mut accepted, mut rest) = (0_u64, 0_u64, None);
    let until_rest = |batch: RawBatch| -> Result<bool, Error> {
        may_stop &= batch.format == PayloadFormat::ParquetJson;
        rows += batch.records();
        accepted += batch.records() - batch.oversize.len() as u64;
        let wants_more = take(batch)?;
        if wants_more && may_stop && accepted >= FirstRows::LAST {
            may_stop = false;
            rest = Rest::open(input, rows);
        }
        Ok(wants_more && rest.is_none())
    };
    let notices = input.read(until_rest).await?;
    Ok((notices, rest))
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
        (has_more && is_flat(builder.schema()))
            .then(|| Self(builder.with_batch_size(BATCH_ROWS).with_offset(offset as usize)))
    }

    /// Returns whether a column's values can be more precise than a table stores them.
    pub fn has_nanoseconds(&self) -> bool {
        let mut kinds = self.0.schema().fields().iter().map(|field| field.data_type());
        kinds.any(|kind| matches!(kind, DataType::Timestamp(TimeUnit::Nanosecond, _)))
    }

    /// Reads only these columns. Without any, the first one is read to count the rows.
    pub fn project(self, mut columns: Vec<usize>) -> Self {
        if columns.is_empty() {
            columns.push(0);
        }
        let mask = ProjectionMask::roots(self.0.parquet_schema(), columns);
        Self(self.0.with_projection(mask))
    }

    /// Reads batches until `take` returns false. Returns false if it fails, or if the connector may
    /// reject some rows, which only its own reader can determine.
    pub fn read(self, mut take: impl FnMut(&RecordBatch) -> Result<bool, ArrowError>) -> bool {
        let limit = FilesConfig::default().max_record_bytes;
        let read = move || -> Result<(), ArrowError> {
            for rows in self.0.build()? {
                let rows = rows?;
                if largest_record(&rows)? > limit {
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
