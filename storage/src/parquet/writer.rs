//! Streams a data file to the store. Encoding runs on the blocking pool, output is uploaded in
//! parts, and at most one row group is held in memory.

use std::sync::Arc;

use arrow_array::{Array, ArrayRef, RecordBatch, TimestampMicrosecondArray};
use arrow_schema::{FieldRef, Schema, SchemaRef};
use lakewright_proto::{Error, ErrorCode, boxed};
use roaring::RoaringTreemap;

use super::footer::Footer;
use super::groups::{GroupColumn, Groups};
use super::intervals;
use super::pages::Pages;
use super::profile::{Profile, file_schema};
use super::summaries::Summaries;
use crate::deletion_vector;
use crate::error::{Result, StorageError};
use crate::object::Store;
use crate::object::parts::{PART_BYTES, PartWriter};
use crate::paths::Key;
use crate::records::{self, is_member};
use crate::table::{DataFile, HiddenRows};

/// Writes a data file, which is invisible until [`FileWriter::finish`]. If the writer is dropped,
/// its upload is aborted after a day.
pub struct FileWriter {
    key: Key,
    schema: SchemaRef,
    time_column: usize,
    profile: Profile,
    encoder: Encoder,
    parts: PartWriter,
    rows: u64,
    time_range: Option<(i64, i64)>,
    memory: usize,
    hidden: RoaringTreemap,
    summaries: Summaries,
}

/// The encoder is created with the first rows and moved to the blocking pool while busy.
enum Encoder {
    None,
    Idle(Box<Groups>),
    Busy,
}

fn cancelled_error() -> StorageError {
    Error::new(
        ErrorCode::Cancelled,
        "the file's writer was cancelled in the middle of a write; write the file again",
    )
    .into()
}

impl FileWriter {
    /// Starts the file `key` of rows with this schema (views allowed).
    pub fn start(store: &Store, key: Key, schema: &Schema, profile: &Profile) -> Result<Self> {
        let schema = intervals::schema(&file_schema(schema));
        let time_column = schema.index_of(profile.time_column())?;
        Ok(Self {
            parts: PartWriter::new(store, key.to_string()),
            summaries: if profile.has_summaries() {
                Summaries::of(&schema)
            } else {
                Summaries::default()
            },
            key,
            schema,
            time_column,
            profile: profile.clone(),
            encoder: Encoder::None,
            rows: 0,
            time_range: None,
            memory: 0,
            hidden: RoaringTreemap::new(),
        })
    }

    /// Returns the uploaded plus buffered bytes.
    pub fn bytes(&self) -> u64 {
        self.parts.sent() + self.memory as u64
    }

    /// Returns the buffered bytes.
    pub fn memory(&self) -> usize {
        self.memory
    }

    /// Rows so far.
    pub fn rows(&self) -> u64 {
        self.rows
    }

    /// Adds rows. Columns are matched by position; view columns are written as plain ones.
    #[boxed]
    pub async fn write(&mut self, batch: RecordBatch) -> Result<()> {
        self.write_packed(batch, Vec::new()).await
    }

    /// Adds rows with precompressed columns, given by column index.
    #[boxed]
    pub async fn write_packed(
        &mut self,
        batch: RecordBatch,
        mut packed: Vec<(usize, Arc<Pages>)>,
    ) -> Result<()> {
        if batch.num_rows() == 0 {
            return Ok(());
        }
        self.widen_time_range(batch.columns().get(self.time_column))?;
        self.rows += batch.num_rows() as u64;
        self.summaries.add(&batch);
        // The pages are those of a required column, and `payload` is optional beside members.
        if self.schema.fields().iter().any(|field| is_member(field)) {
            packed.clear();
        }
        let schema = self.schema.clone();
        let profile = self.profile.clone();
        self.encode(move |encoder| {
            let batch = match profile {
                Profile::Bronze => records::conform(batch, &schema)?,
                _ => intervals::batch(batch)?,
            };
            let mut groups = match encoder {
                Some(groups) => groups,
                None => Box::new(Groups::start(&schema, profile.properties(&batch)?)?),
            };
            groups.write(&batch, &packed)?;
            if groups.open_bytes() > profile.row_group_memory() {
                groups.end()?;
            }
            Ok(groups)
        })
        .await
    }

    /// Adds a complete row group, whose columns may be copied from another file.
    #[boxed]
    pub async fn write_group(&mut self, mut columns: Vec<GroupColumn>, rows: u64) -> Result<()> {
        for column in &mut columns {
            if let GroupColumn::Values(values) = column {
                *values = intervals::column(values)?;
            }
        }
        let time = match columns.get(self.time_column) {
            Some(GroupColumn::Values(values)) => Some(values),
            _ => None,
        };
        self.widen_time_range(time)?;
        self.rows += rows;
        let schema = self.schema.clone();
        let profile = self.profile.clone();
        self.encode(move |encoder| {
            let mut groups = match encoder {
                Some(groups) => groups,
                None => Box::new(Groups::start(
                    &schema,
                    profile.properties(&values(&schema, &columns)?)?,
                )?),
            };
            groups.add(columns)?;
            Ok(groups)
        })
        .await
    }

    /// Discards the file and any parts that were uploaded.
    #[boxed]
    pub async fn abort(mut self) {
        self.parts.abort().await;
    }

    /// Hides the rows at these file positions from readers.
    pub fn hide(&mut self, rows: impl IntoIterator<Item = u64>) {
        self.hidden.extend(rows);
    }

    /// Finishes the current row group to release its memory.
    pub async fn end_row_group(&mut self) -> Result<()> {
        if matches!(self.encoder, Encoder::None) {
            return Ok(());
        }
        self.encode(|encoder| {
            let mut groups = encoder.ok_or_else(cancelled_error)?;
            groups.end()?;
            Ok(groups)
        })
        .await
    }

    /// Runs the encoder on the blocking pool and uploads any complete parts.
    async fn encode(
        &mut self,
        work: impl FnOnce(Option<Box<Groups>>) -> Result<Box<Groups>> + Send + 'static,
    ) -> Result<()> {
        let encoder = match std::mem::replace(&mut self.encoder, Encoder::Busy) {
            Encoder::Idle(groups) => Some(groups),
            Encoder::None => None,
            Encoder::Busy => return Err(cancelled_error()),
        };
        let (groups, full) = blocking(move || {
            let mut groups = work(encoder)?;
            let full = (groups.ready() >= PART_BYTES).then(|| groups.take_parts(PART_BYTES));
            Ok((groups, full))
        })
        .await?;
        self.memory = groups.open_bytes() + groups.ready();
        self.encoder = Encoder::Idle(groups);
        match full {
            Some(mut parts) => self.parts.send(&mut parts).await,
            None => Ok(()),
        }
    }

    fn widen_time_range(&mut self, column: Option<&ArrayRef>) -> Result<()> {
        let column = column.and_then(|c| c.as_any().downcast_ref::<TimestampMicrosecondArray>());
        let times = column.ok_or_else(|| {
            StorageError::Coded(Error::new(
                ErrorCode::Internal,
                format!(
                    "column {} of {} must be Timestamp(us)",
                    self.schema.field(self.time_column).name(),
                    self.key
                ),
            ))
        })?;
        if times.len() > times.null_count() {
            for t in times.iter().flatten() {
                let (a, b) = self.time_range.unwrap_or((t, t));
                self.time_range = Some((a.min(t), b.max(t)));
            }
        }
        Ok(())
    }

    /// Writes the footer and durably publishes the file.
    #[boxed]
    pub async fn finish(mut self, footer: &Footer) -> Result<DataFile> {
        let mut encoder = match std::mem::replace(&mut self.encoder, Encoder::Busy) {
            Encoder::Idle(groups) => groups,
            Encoder::None => {
                let none = RecordBatch::new_empty(self.schema.clone());
                Box::new(Groups::start(&self.schema, self.profile.properties(&none)?)?)
            }
            Encoder::Busy => return Err(cancelled_error()),
        };
        let label = footer.encode();
        let hidden = std::mem::take(&mut self.hidden);
        let (rest, hidden) = blocking(move || {
            let mut place = None;
            if !hidden.is_empty() {
                let vector = deletion_vector::encode_blob(&hidden)?;
                place = Some(HiddenRows {
                    offset: encoder.put(&vector)?,
                    length: vector.len() as u64,
                    rows: hidden.len(),
                });
            }
            Ok((encoder.finish(label)?, place))
        })
        .await?;
        let path = self.parts.key().to_owned();
        let size = self.parts.finish_parquet(rest).await?;
        let created_at =
            i64::try_from(lakewright_proto::ids::now().as_micros()).unwrap_or(i64::MAX);
        Ok(DataFile {
            id: self.key.file(),
            path,
            size,
            rows: self.rows,
            partition: self.key.partition(),
            time_range: self.time_range.unwrap_or((0, 0)),
            created_at,
            hidden,
            statistics: self.summaries.finish(self.rows),
        })
    }
}

/// The columns of a row group that are to be encoded.
fn values(schema: &SchemaRef, columns: &[GroupColumn]) -> Result<RecordBatch> {
    let values = schema.fields().iter().zip(columns).filter_map(|(field, column)| match column {
        GroupColumn::Values(values) => Some((field.clone(), values.clone())),
        GroupColumn::Chunk(_) => None,
    });
    let (fields, columns): (Vec<FieldRef>, Vec<ArrayRef>) = values.unzip();
    Ok(RecordBatch::try_new(Arc::new(Schema::new(fields)), columns)?)
}

async fn blocking<T: Send + 'static>(f: impl FnOnce() -> Result<T> + Send + 'static) -> Result<T> {
    match tokio::task::spawn_blocking(f).await {
        Ok(r) => r,
        Err(e) => Err(Error::new(ErrorCode::Internal, format!("encoding a data file: {e}")).into()),
    }
}

/// Writes a file from in-memory batches.
pub async fn write_file(
    store: &Store,
    key: Key,
    schema: &Schema,
    batches: impl IntoIterator<Item = RecordBatch>,
    footer: &Footer,
    profile: &Profile,
) -> Result<DataFile> {
    let mut w = FileWriter::start(store, key, schema, profile)?;
    for batch in batches {
        w.write(batch).await?;
    }
    w.finish(footer).await
}
