//! Writes the data file of a build.

use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use futures::TryStreamExt as _;
use lakewright_catalog::command::TableSpec;
use lakewright_catalog::reads::lake::days::COLUMN as DAY;
use lakewright_proto::{CommitSeq, Error, ErrorCode, FileId, Layer, ShardEpoch};
use lakewright_storage::error::{Result as StorageResult, StorageError};
use lakewright_storage::pack::Mart;
use lakewright_storage::parquet::{FileWriter, Owner, Profile, Span};
use lakewright_storage::paths::{Day, Key};
use lakewright_storage::table::DataFile;
use lakewright_storage::table::stored_schema::decode_schema;

use super::job::Job;
use super::places;
use super::schema::{columns, keep_numeric_types, spec, with_own_columns, with_sql_types};
use super::stored::{Part, conform};

/// Maximum rows of a mart without a `by` key.
const MAX_ROWS: u64 = 10_000_000;
/// Maximum rows of a mart with a `by` key.
const MAX_KEYED_ROWS: u64 = 200_000_000;

/// The columns that identify the build that wrote a row, besides its day.
const BUILD_COLUMNS: [&str; 2] = ["_built_at", "_snapshot"];

/// Fails if a mart has too many rows.
pub(super) fn check_size(mart: &Mart, rows: u64) -> Result<(), Error> {
    let max = if mart.by.is_empty() { MAX_ROWS } else { MAX_KEYED_ROWS };
    if rows <= max {
        return Ok(());
    }
    let message = format!("mart {} has more than {max} rows; group by fewer columns", mart.name);
    Err(Error::new(ErrorCode::InvalidArgument, message))
}

/// The columns of a mart's table.
#[derive(Clone)]
pub(super) struct Columns {
    pub schema: SchemaRef,
    /// The positions of those that do not identify the build.
    values: Vec<usize>,
}

impl Columns {
    /// Removes the columns that identify the build from rows of the table.
    pub fn without_build(&self, rows: &RecordBatch) -> StorageResult<RecordBatch> {
        Ok(rows.project(&self.values)?)
    }
}

/// An open data file. If the build fails, the file is garbage-collected as an orphan.
pub(super) struct Output<'a> {
    job: &'a Job<'a>,
    spec: TableSpec,
    pub columns: Columns,
    file: FileId,
    writer: FileWriter,
}

impl<'a> Output<'a> {
    /// Opens a file for a query with these columns.
    pub async fn new(job: &'a Job<'a>, query: &SchemaRef) -> Result<Self, Error> {
        let services = job.services;
        let tenant = job.session.tenant();
        let mart = job.mart;
        let table = job.table()?;
        let wanted = keep_numeric_types(table.as_ref(), columns(mart, query)?)?;
        let wanted = with_sql_types(job, table.as_ref(), wanted)?;
        let spec = spec(table.as_ref(), tenant, mart, &wanted)?;
        if let Some(table) = &table {
            places::require_room(job, table, &wanted).await?;
        }
        let schema = decode_schema(&spec.name, &spec.schema_ipc)?;
        let file = FileId::generate();
        let name = mart.name.clone();
        let key = match mart.layer {
            Layer::Platinum => Key::Platinum {
                tenant,
                table: name,
                version: job.pack.chars().take(12).collect(),
                file,
            },
            _ => Key::Gold { tenant, mart: name, date: Day::of_micros(job.now), file },
        };
        let writer = FileWriter::start(&services.caching_store, key, &schema, &Profile::Gold)?;
        let is_value = |at: &usize| match schema.field(*at).name().as_str() {
            DAY => query.index_of(DAY).is_ok(),
            name => !BUILD_COLUMNS.contains(&name),
        };
        let values = (0..schema.fields().len()).filter(is_value).collect();
        Ok(Self { job, spec, columns: Columns { schema, values }, file, writer })
    }

    /// Converts rows of the query to the table's columns.
    pub fn stored_form(&self, batch: &RecordBatch) -> Result<RecordBatch, Error> {
        with_own_columns(
            &self.columns.schema,
            batch,
            self.job.now,
            self.job.snapshot,
            self.job.date(),
        )
    }

    /// Discards the file.
    pub async fn discard(self) -> TableSpec {
        self.writer.abort().await;
        self.spec
    }

    /// Writes rows that have the table's columns.
    pub async fn write(&mut self, rows: RecordBatch) -> Result<(), Error> {
        match rows.num_rows() {
            0 => Ok(()),
            _ => Ok(self.writer.write(rows).await?),
        }
    }

    /// Writes the live rows of a stored file for the build's day. With `as_new`, they also get its
    /// time and snapshot.
    pub async fn copy(&mut self, part: &Part, as_new: bool) -> Result<(), Error> {
        let mut batches = part.read(&self.job.services.caching_store, None).await?;
        while let Some(batch) = batches.try_next().await? {
            let old = conform(&batch, &self.columns.schema)?;
            let mut columns =
                self.stored_form(&self.columns.without_build(&old)?)?.columns().to_vec();
            for (at, field) in old.schema_ref().fields().iter().enumerate() {
                if !as_new && BUILD_COLUMNS.contains(&field.name().as_str()) {
                    columns[at] = old.column(at).clone();
                }
            }
            self.write(RecordBatch::try_new(old.schema(), columns).map_err(StorageError::from)?)
                .await?;
        }
        Ok(())
    }

    /// Closes the file. `extends` is the snapshot of an earlier build whose files are kept.
    pub async fn finish(
        self,
        extends: Option<u64>,
    ) -> Result<(TableSpec, Option<DataFile>), Error> {
        let Self { job, spec, file, writer, .. } = self;
        // Readers find the latest day by its files, so that day needs one even without rows.
        if writer.rows() == 0 && (extends.is_some() || job.mart.layer != Layer::Gold) {
            return Ok((spec, None));
        }
        let tenant = job.session.tenant();
        let table = job.table()?;
        let table = table.map_or(spec.id, |table| table.id);
        let span =
            Span::Watermark { from: CommitSeq(extends.unwrap_or(0)), to: CommitSeq(job.snapshot) };
        let mut footer =
            job.services.footer(tenant, table, file, Owner::Bucket(0), ShardEpoch(0), span);
        footer.pack = Some(job.pack.to_owned());
        Ok((spec, Some(writer.finish(&footer).await?)))
    }
}
