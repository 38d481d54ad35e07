//! Reads Parquet and Avro rows. Flat ones stay columns, and the others become JSON.

use std::io::BufReader;
use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_json::writer::EncoderOptions;
use arrow_schema::{ArrowError, Schema};
use lakewright_connector::bulk::{WholeFloats, is_staged};
use lakewright_connector::schema::from_arrow;
use lakewright_connector::{DeclaredColumn, PayloadFormat, SourceError};
use lakewright_storage::records::{AllValues, RecordColumns, write_objects};
use parquet::arrow::arrow_reader::ParquetRecordBatchReaderBuilder;
use parquet::errors::ParquetError;

use super::binary::{BinaryColumns, is_binary};
use super::framer::Pull;
use super::leaves::{self, Leaf};
use super::{avro_schema, parquet_footer};
use crate::common::batch::{BatchBuilder, Oversize, Span};
use crate::files::find::source::{FileError, SourceFile, check_columns};

const BATCH_ROWS: usize = 1024;

/// A file's rows.
pub struct Rows {
    reader: Box<dyn Iterator<Item = Result<RecordBatch, ArrowError>> + Send>,
    leaves: Vec<Leaf>,
    /// The column types that the file declares.
    pub columns: Vec<DeclaredColumn>,
    pub(crate) binary: BinaryColumns,
    /// Whether the file holds the rows of an ADBC ingestion, which count as JSON records.
    is_staged: bool,
    /// The notice kind for invalid content.
    kind: &'static str,
    file: Option<SourceFile>,
    /// The next row to deliver.
    pub at: u64,
    limit: usize,
}

impl Rows {
    /// Opens a Parquet file at row `at`.
    pub fn parquet(file: &SourceFile, at: u64, limit: usize) -> Result<Self, FileError> {
        let bad = |e: ParquetError| FileError::from_parquet(&e);
        let parquet_footer::Footer { declared, readable } = parquet_footer::read(file)?;
        let file = file.cached(declared.parquet_schema().num_columns());
        let builder = ParquetRecordBatchReaderBuilder::new_with_metadata(file.clone(), readable);
        let leaves = leaves::of_parquet(declared.parquet_schema(), declared.schema().fields());
        let columns = from_arrow(declared.schema());
        let has_binary = builder.schema().fields().iter().any(|f| is_binary(f.data_type()));
        let binary = match at > 0 && has_binary {
            true => Self::parquet(&file, 0, limit)?.first_binary()?,
            false => BinaryColumns::default(),
        };
        let is_staged = is_staged(builder.schema());
        let skip = usize::try_from(at).unwrap_or(usize::MAX);
        let reader = builder.with_batch_size(BATCH_ROWS).with_offset(skip).build().map_err(bad)?;
        Ok(Self {
            binary,
            reader: Box::new(reader),
            leaves,
            columns,
            is_staged,
            kind: "bad_parquet",
            file: Some(file),
            at,
            limit,
        })
    }

    /// Opens an Avro file at row `at`.
    pub fn avro(file: &SourceFile, at: u64, limit: usize) -> Result<Self, FileError> {
        let file = file.cached(1);
        let kind = "bad_avro";
        let header = arrow_avro::reader::read_header_info(BufReader::new(file.reader(0)));
        let schema = header.and_then(|header| header.writer_schema());
        avro_schema::check(
            &schema.map_err(|e| read_error(Some(&file), kind, &e.into()))?.json_string,
        )?;
        let read = BufReader::with_capacity(256 << 10, file.reader(0));
        let builder = arrow_avro::reader::ReaderBuilder::new().with_batch_size(BATCH_ROWS);
        let reader = builder.build(read).map_err(|e| read_error(Some(&file), kind, &e))?;
        let columns = from_arrow(&reader.schema());
        let leaves = leaves::of_avro(reader.schema().fields());
        check_columns(columns.len())?;
        let has_binary = reader.schema().fields().iter().any(|f| is_binary(f.data_type()));
        let binary = match at > 0 && has_binary {
            true => Self::avro(&file, 0, limit)?.first_binary()?,
            false => BinaryColumns::default(),
        };
        // The reader ignores an incomplete last block. Every complete one ends with the marker.
        let marker = reader.avro_header().sync();
        let last = file.read_at(file.size.saturating_sub(marker.len() as u64), marker.len());
        let is_truncated = last.map_err(|e| FileError::of(&e))?[..] != marker;
        let truncated = || Err(ArrowError::ParseError("the Avro file is truncated".to_owned()));
        let reader = reader.chain(is_truncated.then(truncated));
        let mut skip = usize::try_from(at).unwrap_or(usize::MAX);
        let rest = reader.filter_map(move |rows| match rows {
            Ok(rows) => {
                let passed = skip.min(rows.num_rows());
                skip -= passed;
                (passed < rows.num_rows()).then(|| Ok(rows.slice(passed, rows.num_rows() - passed)))
            }
            Err(e) => Some(Err(e)),
        });
        Ok(Self {
            binary,
            reader: Box::new(rest),
            leaves,
            is_staged: false,
            columns,
            kind,
            file: Some(file),
            at,
            limit,
        })
    }

    /// Reads an in-memory batch starting at row `at`.
    pub fn of(rows: RecordBatch, at: u64, limit: usize) -> Self {
        let passed = usize::try_from(at).unwrap_or(usize::MAX).min(rows.num_rows());
        let rest = rows.slice(passed, rows.num_rows() - passed);
        let reader = (rest.num_rows() > 0).then_some(Ok(rest)).into_iter();
        let columns = from_arrow(rows.schema_ref());
        let kind = "bad_document";
        Self {
            binary: BinaryColumns::default(),
            reader: Box::new(reader),
            leaves: Vec::new(),
            is_staged: false,
            columns,
            kind,
            file: None,
            at,
            limit,
        }
    }

    /// Reads the first batch, so that a reader that resumes later converts bytes in the same way.
    fn first_binary(mut self) -> Result<BinaryColumns, FileError> {
        if let Some(rows) = self.reader.next() {
            rows.and_then(|rows| stringify_columns(rows, &self.leaves, &mut self.binary))
                .map_err(|e| read_error(self.file.as_ref(), self.kind, &e))?;
        }
        Ok(self.binary)
    }

    /// Decodes and discards the remaining rows, and fails if they are damaged.
    pub fn check(&mut self) -> Result<(), FileError> {
        let decoded = self.reader.try_for_each(|rows| rows.map(drop));
        decoded.map_err(|e| read_error(self.file.as_ref(), self.kind, &e))
    }

    /// Returns the payload format of a Parquet or Avro file.
    pub fn format(&self) -> PayloadFormat {
        match self.is_staged {
            true => PayloadFormat::Json,
            false => PayloadFormat::ParquetJson,
        }
    }

    /// Returns the binary columns that were text in only some rows.
    pub fn mixed_binary(&self) -> Vec<&String> {
        self.binary.mixed()
    }

    /// Adds the next rows to the batch. `suffix` identifies the file version in each location.
    pub fn pull(
        &mut self,
        batch: &mut BatchBuilder,
        label: &str,
        suffix: &str,
    ) -> Result<Pull, SourceError> {
        let Some(rows) = self.reader.next() else { return Ok(Pull::End(0)) };
        let rows =
            match rows.and_then(|rows| stringify_columns(rows, &self.leaves, &mut self.binary)) {
                Ok(rows) => rows,
                Err(ArrowError::CastError(why)) if self.binary.has_collided => {
                    return Ok(Pull::Fault(FileError::Bad("bad_binary", why)));
                }
                Err(e) => return Ok(Pull::Fault(read_error(self.file.as_ref(), self.kind, &e))),
            };
        let options = match self.is_staged {
            true => EncoderOptions::default().with_encoder_factory(Arc::new(WholeFloats)),
            false => AllValues::options(),
        };
        let flat = RecordColumns::from_arrow(&rows, self.is_staged.then_some(&options));
        if let Some(records) = flat.filter(|records| records.largest_payload() <= self.limit) {
            let first = self.at;
            self.at += rows.num_rows() as u64;
            batch.push_columns(records, first..self.at, label, suffix);
            return Ok(Pull::More);
        }
        let mut out = Vec::new();
        let mut spans = Vec::with_capacity(rows.num_rows());
        let written = write_objects(&rows, options, &mut |record| {
            if record.len() > self.limit {
                let before_row = batch.rows + spans.len();
                batch.push_oversize(Oversize::whole(record), before_row, label, self.at);
            } else {
                spans.push(Span { at: out.len(), len: record.len(), place: self.at });
                out.extend_from_slice(record);
            }
            self.at += 1;
        });
        if let Err(e) = written {
            let why = format!("cannot convert the rows to JSON: {e}");
            return Ok(Pull::Fault(FileError::Bad(self.kind, why)));
        }
        batch.push(out, &spans, label, suffix)?;
        Ok(Pull::More)
    }
}

/// Converts binary columns, and the leaves that need it, to strings.
fn stringify_columns(
    rows: RecordBatch,
    leaves: &[Leaf],
    binary: &mut BinaryColumns,
) -> Result<RecordBatch, ArrowError> {
    if rows.num_columns() == 0 {
        return Ok(rows);
    }
    let mut leaves = leaves.iter().copied();
    let mut fields = Vec::new();
    let mut columns = Vec::new();
    for (field, column) in rows.schema_ref().fields().iter().zip(rows.columns()) {
        let mut column = leaves::with_texts(column, &mut leaves)?;
        if is_binary(field.data_type()) {
            column = binary.convert(field.name(), &column)?;
        }
        fields.push(field.as_ref().clone().with_data_type(column.data_type().clone()));
        columns.push(column);
    }
    RecordBatch::try_new(Arc::new(Schema::new(fields)), columns)
}

fn read_error(file: Option<&SourceFile>, kind: &'static str, e: &ArrowError) -> FileError {
    let why = format!("the file is damaged or unsupported ({e}); export or copy it again");
    file.and_then(SourceFile::take_failure).unwrap_or(FileError::Bad(kind, why))
}
