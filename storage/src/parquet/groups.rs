//! Writes row groups by encoding columns or copying them from another file.

use std::sync::Arc;

use arrow_array::{ArrayRef, RecordBatch};
use arrow_schema::{FieldRef, Schema, SchemaRef};
use parquet::arrow::arrow_writer::{
    ArrowColumnChunk, ArrowColumnWriter, ArrowRowGroupWriterFactory, compute_leaves,
};
use parquet::arrow::{ArrowSchemaConverter, ArrowWriter};
use parquet::file::metadata::KeyValue;
use parquet::file::properties::WriterProperties;
use parquet::file::writer::SerializedFileWriter;

use super::chunk::Chunk;
use super::derived::Derived;
use super::pages::Pages;
use crate::error::{Result, StorageError};

/// A column of a whole row group.
pub enum GroupColumn {
    /// Its values, to be encoded.
    Values(ArrayRef),
    /// A column chunk of another file: nothing is encoded again.
    Chunk(Box<Chunk>),
}

/// Encodes row groups into a buffer that the caller drains.
pub(super) struct Groups {
    file: SerializedFileWriter<Vec<u8>>,
    factory: ArrowRowGroupWriterFactory,
    schema: SchemaRef,
    /// Column writers of the current row group. Empty if none is open.
    open: Vec<ArrowColumnWriter>,
    /// Precompressed columns of the current row group.
    packed: Vec<(usize, Pages)>,
    /// For each column, its rows in the current row group for as long as they can be derived.
    derived: Vec<Option<Derived>>,
}

/// Precompressed columns of a batch, by column index.
pub type Packed = [(usize, Arc<Pages>)];

fn schema_mismatch() -> StorageError {
    StorageError::corrupt("a batch", "its columns do not match the file's schema")
}

impl Groups {
    /// Begins a file of this schema.
    pub fn start(schema: &SchemaRef, properties: WriterProperties) -> Result<Self> {
        let writer = ArrowWriter::try_new(Vec::new(), schema.clone(), Some(properties))?;
        let (file, factory) = writer.into_serialized_writer()?;
        Ok(Self {
            file,
            factory,
            schema: schema.clone(),
            open: Vec::new(),
            packed: Vec::new(),
            derived: Vec::new(),
        })
    }

    /// Tries to derive a column from its first rows, unless the schema has one of several leaves.
    fn derive(&self, at: usize, values: &ArrayRef) -> Result<Option<Derived>> {
        let leaves = self.file.schema_descr().columns();
        match leaves.get(at).filter(|_| leaves.len() == self.schema.fields().len()) {
            Some(leaf) => Derived::start(Arc::clone(leaf), self.schema.field(at), values),
            None => Ok(None),
        }
    }

    /// Appends rows. Starts a new row group if the set of precompressed columns changes.
    pub fn write(&mut self, batch: &RecordBatch, packed: &Packed) -> Result<()> {
        if !self.packed.iter().map(|(at, _)| at).eq(packed.iter().map(|(at, _)| at)) {
            self.end()?;
        }
        if batch.num_columns() != self.schema.fields().len() {
            return Err(schema_mismatch());
        }
        let is_packed = |at: usize| packed.iter().any(|(packed, _)| *packed == at);
        let is_first = self.open.is_empty();
        if is_first {
            self.open = self.factory.create_column_writers(self.file.flushed_row_groups().len())?;
            self.packed = packed.iter().map(|(at, _)| (*at, Pages::default())).collect();
            let derive = |(at, values): (usize, &ArrayRef)| match is_packed(at) {
                true => Ok(None),
                false => self.derive(at, values),
            };
            self.derived = batch.columns().iter().enumerate().map(derive).collect::<Result<_>>()?;
        }
        for ((_, existing), (_, more)) in self.packed.iter_mut().zip(packed) {
            if more.rows() as usize != batch.num_rows() {
                return Err(schema_mismatch());
            }
            existing.append(more);
        }
        let mut writers = self.open.iter_mut();
        for (at, (field, column)) in self.schema.fields().iter().zip(batch.columns()).enumerate() {
            let is_derived = match &mut self.derived[at] {
                Some(derived) => is_first || derived.push(field, column)?,
                None => false,
            };
            if is_derived || is_packed(at) {
                writers.next();
                continue;
            }
            let derived = self.derived[at].take();
            for leaf in compute_leaves(field, column)? {
                let writer = writers.next().ok_or_else(schema_mismatch)?;
                if let Some(earlier) = &derived {
                    earlier.replay(field, writer)?;
                }
                writer.write(&leaf)?;
            }
        }
        Ok(())
    }

    /// Finishes the current row group, if any.
    pub fn end(&mut self) -> Result<()> {
        if self.open.is_empty() {
            return Ok(());
        }
        let schema = self.file.schema_descr();
        let packed = std::mem::take(&mut self.packed)
            .into_iter()
            .map(|(at, pages)| Ok((at, pages.chunk(&schema.column(at))?)));
        let mut packed: Vec<(usize, Chunk)> = packed.collect::<Result<_>>()?;
        for (at, derived) in std::mem::take(&mut self.derived).into_iter().enumerate() {
            if let Some(derived) = derived {
                packed.push((at, derived.chunk()?));
            }
        }
        let mut group = self.file.next_row_group()?;
        for (at, writer) in std::mem::take(&mut self.open).into_iter().enumerate() {
            match packed.iter().find(|(packed, _)| *packed == at) {
                Some((_, chunk)) => group.append_column(chunk, chunk.close.clone())?,
                None => writer.close()?.append_to_row_group(&mut group)?,
            }
        }
        group.close()?;
        Ok(())
    }

    /// Adds a whole row group.
    pub fn add(&mut self, mut columns: Vec<GroupColumn>) -> Result<()> {
        self.end()?;
        if columns.len() != self.schema.fields().len() {
            return Err(schema_mismatch());
        }
        for (at, column) in columns.iter_mut().enumerate() {
            let GroupColumn::Values(values) = &*column else { continue };
            if let Some(derived) = self.derive(at, values)? {
                *column = GroupColumn::Chunk(Box::new(derived.chunk()?));
            }
        }
        let mut encoded = self.encode(&columns)?.into_iter();
        let mut group = self.file.next_row_group()?;
        for column in &columns {
            match column {
                GroupColumn::Chunk(chunk) => {
                    group.append_column(chunk.as_ref(), chunk.close.clone())?
                }
                GroupColumn::Values(_) => {
                    encoded.next().ok_or_else(schema_mismatch)?.append_to_row_group(&mut group)?
                }
            }
        }
        group.close()?;
        Ok(())
    }

    /// Encodes the `Values` columns. Only they get writers, as each writer allocates a compressor.
    fn encode(&self, columns: &[GroupColumn]) -> Result<Vec<ArrowColumnChunk>> {
        let values =
            self.schema.fields().iter().zip(columns).filter_map(|(field, column)| match column {
                GroupColumn::Values(values) => Some((field.clone(), values)),
                GroupColumn::Chunk(_) => None,
            });
        let (fields, values): (Vec<FieldRef>, Vec<&ArrayRef>) = values.unzip();
        if values.is_empty() {
            return Ok(Vec::new());
        }
        let schema = Arc::new(Schema::new(fields));
        let properties = self.file.properties();
        let root = ArrowSchemaConverter::new()
            .with_coerce_types(properties.coerce_types())
            .convert(&schema)?
            .root_schema_ptr();
        let scratch = SerializedFileWriter::new(Vec::new(), root, properties.clone())?;
        let mut writers = ArrowRowGroupWriterFactory::new(&scratch, schema.clone())
            .create_column_writers(0)?
            .into_iter();
        let mut out = Vec::with_capacity(values.len());
        for (field, values) in schema.fields().iter().zip(values) {
            for leaf in compute_leaves(field, values)? {
                let mut writer = writers.next().ok_or_else(schema_mismatch)?;
                writer.write(&leaf)?;
                out.push(writer.close()?);
            }
        }
        Ok(out)
    }

    /// Returns the memory used by the current row group.
    pub fn open_bytes(&self) -> usize {
        let pages: usize = self.packed.iter().map(|(_, pages)| pages.bytes()).sum();
        self.open.iter().map(ArrowColumnWriter::memory_size).sum::<usize>() + pages
    }

    /// Returns the number of buffered output bytes.
    pub fn ready(&self) -> usize {
        self.file.inner().len()
    }

    /// Drains all complete parts of `size` bytes and keeps the remainder.
    pub fn take_parts(&mut self, size: usize) -> Vec<u8> {
        let ready = self.file.inner_mut();
        let rest = ready.split_off(ready.len() / size * size);
        std::mem::replace(ready, rest)
    }

    /// Takes the finished bytes.
    pub fn take(&mut self) -> Vec<u8> {
        std::mem::take(self.file.inner_mut())
    }

    /// Writes raw bytes between row groups and returns their offset.
    pub fn put(&mut self, bytes: &[u8]) -> Result<u64> {
        self.end()?;
        let at = self.file.bytes_written() as u64;
        self.file.write_all(bytes).map_err(|e| StorageError::io("encoding a data file", e))?;
        Ok(at)
    }

    /// Writes the file's metadata and returns the remaining bytes.
    pub fn finish(mut self, label: Vec<KeyValue>) -> Result<Vec<u8>> {
        self.end()?;
        for entry in label {
            self.file.append_key_value_metadata(entry);
        }
        self.file.finish()?;
        Ok(self.take())
    }
}
