//! Writes the data file of a build.

use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use futures::TryStreamExt as _;
use lakewright_catalog::command::TableSpec;
use lakewright_proto::{CommitSeq, Error, ErrorCode, FileId, Layer, ShardEpoch};
use lakewright_storage::pack::{Days, Mart};
use lakewright_storage::parquet::{FileWriter, Owner, Profile, Span};
use lakewright_storage::paths::{Day, Key};
use lakewright_storage::table::stored_schema::decode_schema;
use lakewright_storage::table::{DataFile, DeletionVectorRef};

use super::job::Job;
use super::schema::{columns, keep_numeric_types, spec, with_own_columns, with_sql_types};
use super::stored::{conform, Part, Stored};
use super::unchanged::{Replaced, RowSum};

/// Maximum rows of a mart that every change rewrites.
const MAX_ROWS: u64 = 10_000_000;
/// Maximum rows of a mart with a `by` key.
const MAX_KEYED_ROWS: u64 = 200_000_000;

/// Fails if a mart has too many rows.
fn check_size(mart: &Mart, rows: u64) -> Result<(), Error> {
    let max = if mart.by.is_empty() { MAX_ROWS } else { MAX_KEYED_ROWS };
    if rows <= max {
        return Ok(());
    }
    let message = format!("mart {} has more than {max} rows; group by fewer columns", mart.name);
    Err(Error::new(ErrorCode::InvalidArgument, message))
}

/// What a build wrote in addition to the files of the previous one.
pub(super) struct Extended {
    pub spec: TableSpec,
    pub file: Option<DataFile>,
    pub vectors: Vec<DeletionVectorRef>,
    /// All files of the build. The new one is last.
    pub parts: Vec<Part>,
}

/// An open data file. If the build fails, the file is garbage-collected as an orphan.
pub(super) struct Output<'a> {
    job: &'a Job<'a>,
    spec: TableSpec,
    /// The table's columns.
    pub schema: SchemaRef,
    file: FileId,
    writer: FileWriter,
    /// The sum of the query's rows, if they are to be compared and can be hashed.
    sum: Option<RowSum>,
}

impl<'a> Output<'a> {
    /// Opens a file for a query with these columns. `compares` enables [`Self::repeats`].
    pub fn new(job: &'a Job<'a>, query: &SchemaRef, compares: bool) -> Result<Self, Error> {
        let (services, tenant, mart) = (job.services, job.session.tenant(), job.mart);
        let table = job.table()?;
        let wanted = keep_numeric_types(table.as_ref(), columns(mart, query)?)?;
        let wanted = with_sql_types(job, table.as_ref(), wanted)?;
        let spec = spec(table.as_ref(), tenant, mart, &wanted)?;
        let schema = decode_schema(&spec.name, &spec.schema_ipc)?;
        let (file, name) = (FileId::generate(), mart.name.clone());
        let key = match mart.layer {
            Layer::Platinum => Key::Platinum {
                tenant,
                table: name,
                version: job.pack.chars().take(12).collect(),
                file,
            },
            _ => Key::Gold { tenant, mart: name, date: Day::of_micros(job.now), file },
        };
        let writer = FileWriter::start(&services.store, key, &schema, &Profile::Gold)?;
        Ok(Self { job, spec, schema, file, writer, sum: compares.then(RowSum::default) })
    }

    /// Converts rows of the query to the table's columns.
    pub fn stored_form(&self, batch: &RecordBatch) -> Result<RecordBatch, Error> {
        with_own_columns(&self.schema, batch, self.job.now, self.job.snapshot, self.job.date())
    }

    /// Writes rows of the query.
    pub async fn write(&mut self, batch: &RecordBatch) -> Result<(), Error> {
        let rows = self.stored_form(batch)?;
        self.sum.take_if(|sum| sum.add(&rows).is_err());
        self.copy(rows).await
    }

    /// Returns whether the query's rows equal those that they replace. Unreadable rows differ.
    pub async fn repeats(&mut self, replaced: &[Replaced<'_>]) -> bool {
        let Some(sum) = self.sum.take() else { return false };
        let compared = sum.matches(&self.job.services.store, &self.schema, replaced);
        Box::pin(compared).await.unwrap_or(false)
    }

    /// Discards the file.
    pub async fn discard(self) -> TableSpec {
        self.writer.abort().await;
        self.spec
    }

    /// Writes rows that already have the table's columns.
    pub async fn copy(&mut self, rows: RecordBatch) -> Result<(), Error> {
        check_size(self.job.mart, self.writer.rows() + rows.num_rows() as u64)?;
        Ok(self.writer.write(rows).await?)
    }

    /// Closes the file as an addition to `parts`, the files of `last` without the replaced rows.
    pub async fn extend(mut self, last: &Stored, parts: Vec<Part>) -> Result<Extended, Error> {
        let job = self.job;
        let store = &job.services.store;
        let (mut parts, merged) = Part::compaction(parts);
        for part in merged {
            let mut rows = part.read(store, None).await?;
            while let Some(batch) = rows.try_next().await? {
                let batch = conform(&batch, &self.schema)?;
                self.copy(batch).await?;
            }
        }
        let table = (last.table.tenant_id, job.mart.name.as_str());
        let vectors = Part::write_vectors(store, table, &last.files, &parts).await?;
        let (spec, file) = self.finish((!parts.is_empty()).then_some(last.build.snapshot)).await?;
        parts.extend(file.as_ref().map(Part::whole));
        check_size(job.mart, parts.iter().map(Part::rows).sum())?;
        Ok(Extended { spec, file, vectors, parts })
    }

    /// Closes the file. `extends` is the snapshot of an earlier build whose files are kept.
    pub async fn finish(
        self,
        extends: Option<u64>,
    ) -> Result<(TableSpec, Option<DataFile>), Error> {
        let Self { job, spec, file, writer, .. } = self;
        // Readers find the latest day by its files, so that day needs one even without rows.
        if writer.rows() == 0 && (extends.is_some() || job.mart.days != Days::Latest) {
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
