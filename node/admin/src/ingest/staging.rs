//! Writes the rows of a bulk ingestion to files in the object store, and derives their table.

use std::sync::Arc;

use arrow::compute::{cast, sum};
use arrow::json::writer::{LineDelimited, WriterBuilder};
use arrow_array::{Array as _, BinaryViewArray, RecordBatch};
use arrow_schema::{ArrowError, DataType, Field, SchemaRef};
use bytes::Bytes;
use lakewright_actors::packs::infer::{
    FormatHints, Inference, Sizes, Table, is_flat, text_lengths,
};
use lakewright_connector::bulk::{WholeFloats, staged_schema};
use lakewright_connector::{PayloadFormat, RawBatch};
use lakewright_proto::{Error, SourcePosition};
use lakewright_storage::object::Store;
use parquet::arrow::ArrowWriter;
use parquet::file::properties::{EnabledStatistics, WriterProperties};
use uuid::Uuid;

use super::invalid;

/// Target size of a staged file, in bytes of JSON.
const FILE: usize = 16 << 20;
/// Maximum size of a request, in bytes of JSON.
const MAX_BYTES: usize = 8 << 30;
/// Rows converted at a time. A small message can encode many rows.
const SLICE: usize = 4_096;
/// The shortest JSON member without its name: `"":1,`.
const MEMBER_BYTES: usize = 5;

pub(super) fn unfit(e: impl std::fmt::Display) -> Error {
    invalid(format!("cannot convert the rows: {e}"))
}

/// Rows being staged: as Parquet if their schema is flat, and otherwise as NDJSON.
pub(super) struct Upload {
    place: Store,
    inference: Inference,
    sizes: Sizes,
    schema: Option<SchemaRef>,
    parquet: Option<Box<ArrowWriter<Vec<u8>>>>,
    lines: Vec<u8>,
    file_bytes: usize,
    bytes: usize,
    rows: u64,
}

impl Upload {
    pub fn new(place: Store) -> Self {
        Self {
            place,
            inference: Inference::default(),
            sizes: Sizes::default(),
            schema: None,
            parquet: None,
            lines: Vec::new(),
            file_bytes: 0,
            bytes: 0,
            rows: 0,
        }
    }

    pub async fn take(&mut self, batch: &RecordBatch) -> Result<(), Error> {
        if self.schema.get_or_insert_with(|| batch.schema()).fields() != batch.schema_ref().fields()
        {
            return Err(invalid("all batches of a request must have the same schema"));
        }
        for first in (0..batch.num_rows()).step_by(SLICE) {
            let slice = batch.slice(first, SLICE.min(batch.num_rows() - first));
            tokio::task::block_in_place(|| self.add(&slice))?;
            if self.file_bytes >= FILE {
                self.end_file().await?;
            }
        }
        Ok(())
    }

    /// Writes the last file. Returns the table and its number of rows.
    pub async fn finish(mut self, name: &str) -> Result<(Table, u64), Error> {
        if self.rows == 0 {
            // A replacement needs a file, even one without records.
            self.lines.push(b'\n');
        }
        self.end_file().await?;
        let Some(schema) = self.schema.filter(|schema| !schema.fields().is_empty()) else {
            return Err(invalid("no columns were sent; bulk ingestion requires at least one"));
        };
        let table = self.inference.finish(name, FormatHints::default());
        Ok((table.typed(&schema, &self.sizes), self.rows))
    }

    fn add(&mut self, batch: &RecordBatch) -> Result<(), Error> {
        self.sizes.take(batch).map_err(invalid)?;
        let is_columnar = is_flat(batch.schema_ref());
        let added = if is_columnar { self.add_columns(batch) } else { self.add_lines(batch) };
        let bytes = added.map_err(unfit)?;
        self.rows += batch.num_rows() as u64;
        self.file_bytes += bytes;
        self.bytes += bytes;
        if self.bytes > MAX_BYTES {
            return Err(invalid(format!(
                "bulk ingestion is limited to {} GiB of JSON per request; send the table in parts",
                MAX_BYTES >> 30
            )));
        }
        Ok(())
    }

    /// Adds rows to the Parquet file, and returns a lower bound of their size as JSON.
    fn add_columns(&mut self, batch: &RecordBatch) -> Result<usize, ArrowError> {
        let mut fields = Vec::new();
        let mut columns = Vec::new();
        let mut bytes = 0;
        for (field, column) in batch.schema_ref().fields().iter().zip(batch.columns()) {
            // The dictionaries of several batches could together overflow their index type.
            let column = match column.data_type() {
                DataType::Dictionary(..) => cast(column, &DataType::LargeUtf8)?,
                _ => Arc::clone(column),
            };
            let text = text_lengths(&column)?.and_then(|lengths| sum(&lengths)).unwrap_or(0);
            bytes += text as usize + column.len() * (field.name().len() + MEMBER_BYTES);
            fields.push(Field::new(field.name(), column.data_type().clone(), true));
            columns.push(column);
        }
        let rows = RecordBatch::try_new(staged_schema(fields), columns)?;
        self.inference.take_rows(&rows, |_| false, |_, _, _| {})?;
        let writer = match self.parquet.take() {
            Some(writer) => writer,
            None => {
                // The file is read once, in full.
                let plain = WriterProperties::builder()
                    .set_dictionary_enabled(false)
                    .set_statistics_enabled(EnabledStatistics::None);
                Box::new(ArrowWriter::try_new(Vec::new(), rows.schema(), Some(plain.build()))?)
            }
        };
        self.parquet.insert(writer).write(&rows)?;
        Ok(bytes)
    }

    /// Adds rows to the NDJSON file, and returns their size.
    fn add_lines(&mut self, batch: &RecordBatch) -> Result<usize, ArrowError> {
        // Preserve columns that contain only nulls.
        let builder = WriterBuilder::new().with_explicit_nulls(true);
        let builder = builder.with_encoder_factory(Arc::new(WholeFloats));
        let start = self.lines.len();
        let mut writer = builder.build::<_, LineDelimited>(&mut self.lines);
        writer.write(batch).and_then(|()| writer.finish())?;
        drop(writer);
        let records = self.lines[start..].split(|b| *b == b'\n').filter(|line| !line.is_empty());
        let records = BinaryViewArray::from_iter_values(records);
        let records = RawBatch::new(PayloadFormat::Json, records, SourcePosition(String::new()));
        self.inference.take_with(&records, |_, _, _| {});
        Ok(self.lines.len() - start)
    }

    /// Writes the buffered rows to a file. Its name must be unique because row keys include it.
    async fn end_file(&mut self) -> Result<(), Error> {
        let (content, extension) = match self.parquet.take() {
            Some(writer) => {
                (tokio::task::block_in_place(|| writer.into_inner()).map_err(unfit)?, "parquet")
            }
            None => (std::mem::take(&mut self.lines), "ndjson"),
        };
        self.file_bytes = 0;
        if !content.is_empty() {
            let name = format!("{}.{extension}", Uuid::now_v7());
            self.place.put(&name, Bytes::from(content)).await?;
        }
        Ok(())
    }
}
