//! Decodes batches of a row group.

use datafusion::error::Result as DfResult;
use parquet::arrow::arrow_reader::{ArrowReaderMetadata, RowSelection, RowSelectionPolicy};
use parquet::arrow::async_reader::{AsyncFileReader, ParquetRecordBatchStream};
use parquet::arrow::{ParquetRecordBatchStreamBuilder, ProjectionMask};

pub(super) type Decoder = ParquetRecordBatchStream<Box<dyn AsyncFileReader>>;

/// Returns a decoder of some columns of a row group, and of some of its batches of `size` rows.
pub(super) fn decoder(
    reader: Box<dyn AsyncFileReader>,
    footer: &ArrowReaderMetadata,
    group: usize,
    columns: &[usize],
    batches: &[usize],
    size: usize,
) -> DfResult<Decoder> {
    let rows = footer.metadata().row_group(group).num_rows().max(0) as usize;
    let ranges = batches.iter().map(|batch| batch * size..rows.min((batch + 1) * size));
    let builder = ParquetRecordBatchStreamBuilder::new_with_metadata(reader, footer.clone())
        .with_row_groups(vec![group])
        .with_projection(ProjectionMask::roots(footer.parquet_schema(), columns.iter().copied()))
        .with_row_selection(RowSelection::from_consecutive_ranges(ranges, rows))
        // With selectors, every batch but the last is full, and skipped rows are not decoded.
        .with_row_selection_policy(RowSelectionPolicy::Selectors)
        .with_batch_size(size);
    Ok(builder.build()?)
}
