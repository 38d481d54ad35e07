//! Writes dead letters for previously accepted records that a rebuild rejects.

use std::sync::Arc;
use std::time::{Duration, Instant};

use arrow::compute::{filter_record_batch, not};
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{ArrayRef, RecordBatch, TimestampMicrosecondArray};
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{BronzeCommits, Packs};
use lakewright_catalog::records::{BronzeCommit, Table};
use lakewright_proto::CommitSeq;
use lakewright_storage::clock::now_us;
use lakewright_storage::object::parts::FILE_BYTES;
use lakewright_storage::parquet::{Footer, Owner, Profile, Span};
use lakewright_storage::paths::{Key, Month};
use lakewright_storage::table::{BucketState, DataFile, schemas};
use roaring::RoaringTreemap;

use crate::error::WorkError;
use crate::pipeline::PipelineOutput;
use crate::reprocess::commits::{feeds, rebuild_pack};
use crate::services::Services;
use crate::supervision::merge::from_bronze::{ranges, revalidate_all};
use crate::supervision::shard::open_file::{OpenFile, append, finish};

/// Files of this age are rewritten, because the catalog rejects those started 12 hours ago.
const MAX_FILE_AGE: Duration = Duration::from_secs(6 * 3_600);

/// Newly rejected records. They are written near the end, because a rebuild may take days.
#[derive(Default)]
pub(super) struct RejectedRecords {
    commits: Vec<(CommitSeq, RoaringTreemap)>,
    /// The number of entries of `commits` already written.
    written: usize,
    begun: Option<Instant>,
    letters: Option<OpenFile>,
    quality: Option<OpenFile>,
    /// The size of the open files before encoding.
    bytes: u64,
    /// Earlier quality result and dead letter files that reached the size limit.
    full: Vec<[Option<OpenFile>; 2]>,
    /// The number of rejected records that the table previously contained.
    pub records: u64,
}

impl RejectedRecords {
    /// Adds the offsets that `pack` rejects but the table's previous pack version accepted.
    pub async fn add(
        &mut self,
        services: &Services,
        table: &Table,
        pack: &str,
        commit: &BronzeCommit,
        offsets: RoaringTreemap,
    ) -> Result<(), WorkError> {
        // No rebuild has validated the records that a revision releases.
        let is_released = services.catalog.view().is_withdrawn(commit)?;
        let before = rebuild_pack(commit, table).filter(|_| !is_released).unwrap_or(&commit.pack);
        if offsets.is_empty() || before == pack {
            return Ok(());
        }
        // If the previous version was deleted, no comparison is possible. Keep the old results.
        if services.catalog.view().get::<Packs>(&before.to_owned())?.is_none() {
            return Ok(());
        }
        let mut already_rejected = RoaringTreemap::new();
        let mut taken = Ok(());
        let validators = [services.packs.pack(&services.catalog, before)?];
        revalidate_all(
            services,
            commit,
            &ranges(&offsets.iter().collect::<Vec<_>>()),
            &validators,
            |outputs| {
                for output in &outputs {
                    taken = std::mem::replace(&mut taken, Ok(()))
                        .and_then(|()| rejected_in(output, &table.subject, &mut already_rejected));
                }
            },
        )
        .await?;
        taken?;
        let new = offsets - already_rejected;
        if new.is_empty() {
            return Ok(());
        }
        // A new table never contained these records.
        self.records += if feeds(commit, table) { new.len() } else { 0 };
        self.commits.push((commit.seq, new));
        Ok(())
    }

    /// Writes quality results and dead letters for the records added since the last call.
    pub async fn write(
        &mut self,
        services: &Services,
        table: &Table,
        pack: &str,
    ) -> Result<(), WorkError> {
        let tenant = table.tenant_id;
        let now = now_us();
        let validators = [services.packs.pack(&services.catalog, pack)?];
        self.begun.get_or_insert_with(Instant::now);
        for (seq, offsets) in &self.commits[self.written..] {
            let commit = services.catalog.view().get::<BronzeCommits>(seq)?;
            let commit = commit.ok_or_else(|| {
                WorkError::restart(format!("Bronze commit {seq} is not in the catalog"))
            })?;
            let mut rejections = Vec::new();
            revalidate_all(
                services,
                &commit,
                &ranges(&offsets.iter().collect::<Vec<_>>()),
                &validators,
                |outputs| {
                    rejections.extend(
                        outputs.iter().map(|output| rejection_rows(output, &table.subject)),
                    );
                },
            )
            .await?;
            for rejections in rejections {
                let (letter, result) = rejections?;
                if self.bytes >= FILE_BYTES {
                    self.full.push([self.quality.take(), self.letters.take()]);
                    self.bytes = 0;
                }
                self.bytes += letter.get_array_memory_size() as u64;
                for (slot, batch, name, schema, time) in [
                    (
                        &mut self.letters,
                        letter,
                        "dead_letters",
                        schemas::dead_letters(),
                        "rejected_at",
                    ),
                    (
                        &mut self.quality,
                        result,
                        "data_quality_results",
                        schemas::quality_results(),
                        "checked_at",
                    ),
                ] {
                    let key = |file| Key::System {
                        tenant,
                        table: name.to_owned(),
                        month: Month::of_micros(now),
                        file,
                    };
                    let profile = Profile::System { time_column: time.to_owned() };
                    append(
                        slot,
                        &services.store,
                        key,
                        (with_timestamp(batch, time, now)?, Vec::new()),
                        schema,
                        profile,
                    )
                    .await?;
                }
            }
        }
        self.written = self.commits.len();
        Ok(())
    }

    /// Writes the remaining records and returns the quality result and dead letter files.
    pub async fn finish(
        mut self,
        services: &Services,
        table: &Table,
        pack: &str,
        live: &BucketState,
    ) -> Result<[Vec<DataFile>; 2], WorkError> {
        if self.begun.is_some_and(|begun| begun.elapsed() > MAX_FILE_AGE) {
            self.written = 0;
            self.letters = None;
            self.quality = None;
            self.full.clear();
        }
        self.write(services, table, pack).await?;
        let span = Span::Watermark { from: CommitSeq(0), to: live.watermark };
        let footer = |file| Footer {
            pack: Some(pack.to_owned()),
            ..services.footer(
                table.tenant_id,
                table.id,
                file,
                Owner::Bucket(live.bucket),
                live.epoch,
                span,
            )
        };
        self.full.push([self.quality, self.letters]);
        let mut files = [Vec::new(), Vec::new()];
        for [quality, letters] in self.full {
            files[0].extend(finish(quality, footer).await?);
            files[1].extend(finish(letters, footer).await?);
        }
        Ok(files)
    }
}

/// Adds the offsets of an entity's records that were rejected.
pub(super) fn rejected_in(
    output: &PipelineOutput,
    entity: &str,
    offsets: &mut RoaringTreemap,
) -> Result<(), WorkError> {
    let letters = of_entity(&output.dead_letters, entity)?;
    let column =
        letters.column_by_name("address_offset").and_then(|c| c.as_primitive_opt::<Int64Type>());
    offsets.extend(
        column.ok_or_else(|| lacks("address_offset"))?.values().iter().map(|o| o.unsigned_abs()),
    );
    Ok(())
}

/// Returns an entity's dead letters and failed quality results.
fn rejection_rows(
    output: &PipelineOutput,
    entity: &str,
) -> Result<(RecordBatch, RecordBatch), WorkError> {
    let quality = of_entity(&output.quality, entity)?;
    let valid = quality
        .column_by_name("is_valid")
        .and_then(|c| c.as_boolean_opt())
        .ok_or_else(|| lacks("is_valid"))?;
    let wrong = not(valid).map_err(|e| WorkError::restart(e.to_string()))?;
    Ok((of_entity(&output.dead_letters, entity)?, filtered(&quality, &wrong)?))
}

fn lacks(column: &str) -> WorkError {
    WorkError::restart(format!("the validation output has no column {column}"))
}

fn filtered(
    batch: &RecordBatch,
    keep: &arrow_array::BooleanArray,
) -> Result<RecordBatch, WorkError> {
    filter_record_batch(batch, keep).map_err(|e| WorkError::restart(e.to_string()))
}

fn of_entity(batch: &RecordBatch, entity: &str) -> Result<RecordBatch, WorkError> {
    let entities = batch
        .column_by_name("entity")
        .and_then(|c| c.as_string_opt::<i32>())
        .ok_or_else(|| lacks("entity"))?;
    filtered(batch, &entities.iter().map(|e| Some(e == Some(entity))).collect())
}

/// Sets a timestamp column to `now`.
fn with_timestamp(batch: RecordBatch, column: &str, now: i64) -> Result<RecordBatch, WorkError> {
    let place = batch.schema().index_of(column).map_err(|_| lacks(column))?;
    let mut columns: Vec<ArrayRef> = batch.columns().to_vec();
    columns[place] =
        Arc::new(TimestampMicrosecondArray::from_value(now, batch.num_rows()).with_timezone("UTC"));
    RecordBatch::try_new(batch.schema(), columns).map_err(|e| WorkError::restart(e.to_string()))
}
