//! Builds one Bronze commit during a restore by revalidating records and writing its files.

use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_array::cast::AsArray as _;
use arrow_array::types::TimestampMicrosecondType;
use lakewright_actors::error::WorkError;
use lakewright_actors::pipeline::{EntityBatch, Pipeline};
use lakewright_actors::services::Services;
use lakewright_actors::supervision::shard::open_file::{OpenFile, append, finish, packed_payload};
use lakewright_catalog::command::CommitBronze;
use lakewright_catalog::records::{Delivery, EntityCounts, EntityProfile, Shard};
use lakewright_proto::{Error, FileId, Layer, ShardEpoch, SourcePosition, TableId};
use lakewright_server::backup::inventory::UnreferencedFile;
use lakewright_storage::parquet::{Footer, Origin, OriginRun, Owner, Profile, Span};
use lakewright_storage::paths::{Day, Key, Month};
use lakewright_storage::table::{DataFile, StreamCounts, schemas};

/// Context shared by all commits of one file.
pub(crate) struct Target<'a> {
    pub services: &'a Services,
    pub unreferenced: &'a UnreferencedFile,
    pub origin: &'a Origin,
    pub shard: &'a Shard,
    pub epoch: ShardEpoch,
    /// The source position after the last record.
    pub position: &'a SourcePosition,
    /// The offset after the last record.
    pub end: u64,
}

/// A commit being built.
pub(crate) struct CommitBuilder<'a> {
    target: &'a Target<'a>,
    run: OriginRun,
    checks: Arc<Pipeline>,
    first: u64,
    next: u64,
    /// The ingestion time of the first record.
    ingested_at: i64,
    time_range: (i64, i64),
    bronze: Option<OpenFile>,
    quality: Option<OpenFile>,
    dead_letters: Option<OpenFile>,
    counts: StreamCounts,
    entities: Vec<(TableId, EntityCounts, EntityProfile)>,
}

impl<'a> CommitBuilder<'a> {
    /// Starts a commit for one run's records at offset `first`.
    pub fn new(target: &'a Target<'a>, run: OriginRun, checks: Arc<Pipeline>, first: u64) -> Self {
        Self {
            target,
            run,
            checks,
            first,
            next: first,
            ingested_at: 0,
            time_range: (i64::MAX, i64::MIN),
            bronze: None,
            quality: None,
            dead_letters: None,
            counts: StreamCounts::default(),
            entities: Vec::new(),
        }
    }

    /// Returns whether more records of `run` fit. An original file always stays one commit.
    pub fn accepts(&self, run: &OriginRun) -> bool {
        let options = &self.target.services.options;
        let full = self.next - self.first >= options.commit_rows
            || self.counts.bytes >= options.commit_bytes as u64;
        !self.target.origin.packed
            || (!full && (run.run, &run.pack) == (self.run.run, &self.run.pack))
    }

    /// Validates and adds the next Bronze rows.
    pub async fn add(&mut self, rows: RecordBatch) -> Result<(), WorkError> {
        let times = rows
            .column_by_name("_ingested_at")
            .and_then(|c| c.as_primitive_opt::<TimestampMicrosecondType>());
        let times = times
            .ok_or_else(|| WorkError::Broken("its records have no ingestion time".into()))?
            .values();
        if self.next == self.first {
            self.ingested_at = times.first().copied().unwrap_or_default();
        }
        for t in times {
            self.time_range = (self.time_range.0.min(*t), self.time_range.1.max(*t));
        }
        self.next += rows.num_rows() as u64;
        let checks = Arc::clone(&self.checks);
        let checked = tokio::task::spawn_blocking(move || checks.normalise_bronze(&rows));
        let output = checked
            .await
            .map_err(|e| WorkError::broken(format!("record validation failed: {e}")))??;
        let store = &self.target.services.store;
        let tenant = self.target.shard.tenant_id;
        let at = self.ingested_at;
        if self.target.origin.packed {
            let (source, day) = bronze_place(&self.target.unreferenced.path)?;
            let key = |file| Key::Bronze { tenant, source, day, file };
            append(
                &mut self.bronze,
                store,
                key,
                (output.bronze, packed_payload(output.payload)?),
                schemas::bronze(),
                Profile::Bronze,
            )
            .await?;
        }
        let system = |name: &str| {
            let table = name.to_owned();
            move |file| Key::System { tenant, table, month: Month::of_micros(at), file }
        };
        let by = |column: &str| Profile::System { time_column: column.to_owned() };
        let quality = (schemas::quality_results(), by("checked_at"));
        append(
            &mut self.quality,
            store,
            system("data_quality_results"),
            (output.quality, Vec::new()),
            quality.0,
            quality.1,
        )
        .await?;
        let letters = (schemas::dead_letters(), by("rejected_at"));
        append(
            &mut self.dead_letters,
            store,
            system("dead_letters"),
            (output.dead_letters, Vec::new()),
            letters.0,
            letters.1,
        )
        .await?;
        self.counts.add(&output.counts);
        output.entities.iter().chain(&output.lists).try_for_each(|batch| self.count(batch))
    }

    fn count(&mut self, batch: &EntityBatch) -> Result<(), WorkError> {
        let tenant = self.target.shard.tenant_id;
        let table = self.target.services.catalog.view().table_by_name(
            tenant,
            Layer::Silver,
            &batch.table,
        )?;
        let table = table
            .ok_or_else(|| {
                WorkError::broken(format!("table silver.{} is not in the backup", batch.table))
            })?
            .id;
        let at = self.entities.iter().position(|(t, ..)| *t == table).unwrap_or_else(|| {
            self.entities.push((table, EntityCounts::default(), EntityProfile::default()));
            self.entities.len() - 1
        });
        let (_, counts, profile) = &mut self.entities[at];
        counts.add(&batch.counts);
        profile.add(&batch.profile);
        Ok(())
    }

    /// Finishes the files and returns the commit command.
    pub async fn finish(mut self) -> Result<CommitBronze, WorkError> {
        let Target { services, unreferenced, origin, shard, epoch, position, end } = *self.target;
        let span = Span::Offsets { first: self.first, end: self.next };
        let run =
            OriginRun { from: 0, pack: self.checks.pack_hash().to_owned(), ..self.run.clone() };
        let mut deliveries = Delivery::recorded_in(origin, &unreferenced.path)?;
        deliveries.retain_mut(|part| {
            let others = part.offsets.without(&(self.first..self.next).into());
            part.offsets = part.offsets.without(&others);
            !origin.packed || !part.offsets.is_empty()
        });
        let run_origin = Origin { runs: vec![run.clone()], packed: true, ..origin.clone() };
        let run_origin = Delivery::record_in(run_origin, &deliveries);
        let footer = |file: FileId| Footer {
            // Only the last part of a split file has a known source position.
            next: (self.next == end).then(|| position.clone()),
            run: Some(run.run),
            pack: Some(run.pack.clone()),
            origin: Some(run_origin.clone()),
            ..services.footer(
                shard.tenant_id,
                shard.bronze_table,
                file,
                Owner::Shard(shard.id),
                epoch,
                span,
            )
        };
        let mut files = finish(self.bronze.take(), &footer).await?;
        if !origin.packed {
            files.push(DataFile {
                id: unreferenced.footer.file,
                path: unreferenced.path.clone(),
                size: unreferenced.size,
                rows: unreferenced.rows,
                partition: unreferenced.path.parse::<Key>()?.partition(),
                time_range: self.time_range,
                created_at: unreferenced.written_at,
                hidden: None,
                statistics: Vec::new(),
            });
        }
        Ok(CommitBronze {
            shard: shard.id,
            epoch,
            run: run.run,
            first_offset: self.first,
            count: self.next - self.first,
            files,
            quality: finish(self.quality.take(), &footer).await?,
            dead_letters: finish(self.dead_letters.take(), &footer).await?,
            position: position.clone(),
            counts: self.counts,
            entities: self.entities.iter().map(|(table, counts, _)| (*table, *counts)).collect(),
            deliveries,
            profiles: self
                .entities
                .into_iter()
                .map(|(table, _, profile)| (table, profile))
                .collect(),
            pack: run.pack.clone(),
            ingested_at: self.ingested_at,
        })
    }
}

/// Returns the source and ingestion day of a Bronze file.
pub(crate) fn bronze_place(path: &str) -> Result<(String, Day), Error> {
    match path.parse::<Key>()? {
        Key::Bronze { source, day, .. } => Ok((source, day)),
        _ => Err(Error::new(
            lakewright_proto::ErrorCode::DataLoss,
            format!("{path} is not a Bronze file"),
        )),
    }
}
