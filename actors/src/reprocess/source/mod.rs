//! Compares a source table with Silver, and copies the key ranges that differ again.
//!
//! The source's rows pass through the pack, so both sides have the same types. No snapshot is
//! needed: the stream catches up before and after the scan, and the keys that it delivered in
//! between are left out. The stream's own reader makes the repair, which keeps it in order with the
//! source's log.

mod catch_up;
mod digests;
mod losses;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use arrow_schema::Schema;
use futures::TryStreamExt as _;
use lakewright_catalog::records::{Connector as Record, Run, RunScope, Shard};
use lakewright_catalog::{SilverFile, TableSnapshot};
use lakewright_connector::{Connector, Fetch, OpenShard, SourceError, SourceShard};
use lakewright_proto::{Advise as _, Error, ErrorCode, Layer, Step, boxed};
use lakewright_storage::deletion_vector;
use lakewright_storage::silver::current_rows;
use lakewright_storage::table::stored_schema::decode_schema;
use roaring::RoaringTreemap;

pub use self::digests::Comparison;
use self::digests::Digests;
pub use self::losses::Losses;
use crate::error::WorkError;
use crate::pipeline::Pipeline;
use crate::services::Services;
use crate::supervision::merge::from_bronze::{bronze_files, rows};

/// How long the source or a run may wait without progress.
const MAX_WAIT: Duration = Duration::from_secs(300);

/// The verification of one stream.
pub struct Verification<'a> {
    /// The node's services.
    pub services: &'a Arc<Services>,
    /// The user on whose behalf runs are started.
    pub principal: &'a str,
    /// The connector.
    pub record: &'a Record,
    /// Its source.
    pub source: &'a dyn Connector,
    /// The stream.
    pub stream: &'a str,
}

impl Verification<'_> {
    /// Returns the differences of each table that the stream feeds, and how many remain.
    #[boxed]
    pub async fn run(&self, repairs: bool) -> Result<Vec<(Comparison, u64)>, Error> {
        if self.source.key(self.stream).await.is_ok_and(|key| key.is_empty()) {
            let why =
                format!("cannot verify stream {0}, because its table has no key", self.stream)
                    .advise(
                        "; to copy it again, start a run with {} {}",
                        [Step::ReadStream.on(self.stream), Step::ReadAgain.into()],
                    );
            return Err(Error::new(ErrorCode::Unmet, why));
        }
        // The comparison reads in key order, which skips rows whose key is null or repeated.
        self.source.check_key(self.stream).await.map_err(|e| {
            let code = match e {
                SourceError::Fatal(_) => ErrorCode::Unmet,
                _ => ErrorCode::Unavailable,
            };
            Error::new(code, format!("cannot verify stream {}: {e}", self.stream))
        })?;
        let compared = Box::pin(self.compare_after(Vec::new())).await?;
        let ranges: BTreeSet<u16> =
            compared.iter().flat_map(|table| &table.ranges).copied().collect();
        let after = match repairs && !ranges.is_empty() {
            true => Box::pin(self.compare_after(Vec::from_iter(ranges))).await?,
            false => Vec::new(),
        };
        let with_remaining = |table: Comparison| {
            let left = after.iter().find(|now| now.table == table.table).unwrap_or(&table);
            let remaining = left.missing + left.changed + left.surplus;
            (table, remaining)
        };
        Ok(compared.into_iter().map(with_remaining).collect())
    }

    async fn compare_after(&self, ranges: Vec<u16>) -> Result<Vec<Comparison>, Error> {
        let compared = async { Box::pin(self.compare(&self.catch_up(ranges).await?)).await };
        compared.await.map_err(|e| {
            let code = match e {
                WorkError::Broken(_) => ErrorCode::Unmet,
                _ => ErrorCode::Unavailable,
            };
            Error::new(code, format!("cannot verify stream {}: {e}", self.stream))
        })
    }

    fn shard(&self) -> Result<Shard, WorkError> {
        let view = self.services.catalog.view();
        let shard = view.shards(self.record.tenant_id, self.record.id, self.stream)?.pop();
        shard.ok_or_else(|| WorkError::Broken("the stream has never been read".into()))
    }

    async fn compare(&self, run: &Run) -> Result<Vec<Comparison>, WorkError> {
        let Services { catalog, packs, options, .. } = &**self.services;
        let shard = self.shard()?;
        let pipeline = Arc::new(packs.pipeline(catalog, &shard, run)?);
        let pack = packs.pack(catalog, pipeline.pack_hash())?;
        let replaced = catalog.view().replaced_shards(shard.id)?;
        let shard_ids: Vec<i64> = replaced.iter().chain([&shard]).map(|s| s.id.0 as i64).collect();
        let mut tables = Vec::new();
        for entity in pack.entities_for(self.stream) {
            tables.push(Digests::new(entity, shard_ids.clone(), &options.spill_dir)?);
        }
        tables = self.scan_source(&shard, &pipeline, tables).await?;
        self.catch_up(Vec::new()).await?;
        let snapshots = self.snapshots(&tables, pack.hash())?;
        let recent =
            [(shard.next_offset, self.shard()?.next_offset.saturating_sub(shard.next_offset))];
        for file in bronze_files(self.services, &shard, &recent).await? {
            for batch in rows(self.services, &file, &recent).await? {
                let pipeline = Arc::clone(&pipeline);
                tables = update(tables, move |tables| {
                    let output = pipeline.normalise_bronze(&batch)?;
                    tables.iter_mut().try_for_each(|table| table.add_recent(&output))
                })
                .await?;
            }
        }
        let mut compared = Vec::new();
        for (mut table, snapshot) in tables.into_iter().zip(snapshots) {
            let stored = decode_schema(&snapshot.table.name, &snapshot.table.schema_ipc)?;
            for file in snapshot.files {
                table = self.scan_silver(&file, &stored, table).await?;
            }
            compared.push(blocking(move || table.compare()).await?);
        }
        Ok(compared)
    }

    /// Lists the files of each table.
    fn snapshots(&self, tables: &[Digests], pack: &str) -> Result<Vec<TableSnapshot>, WorkError> {
        let view = self.services.catalog.view();
        let mut files = Vec::new();
        for digests in tables {
            let table =
                view.table_by_name(self.record.tenant_id, Layer::Silver, digests.table())?;
            let Some(table) = table.filter(|table| table.pack.as_deref() == Some(pack)) else {
                return Err(WorkError::restart("its pack changed meanwhile; try again"));
            };
            files.push(view.table_snapshot(&table, None)?);
        }
        Ok(files)
    }

    async fn scan_source(
        &self,
        shard: &Shard,
        pipeline: &Arc<Pipeline>,
        mut tables: Vec<Digests>,
    ) -> Result<Vec<Digests>, WorkError> {
        let sample = OpenShard {
            stream: self.stream.to_owned(),
            shard: SourceShard::only(),
            position: None,
            scope: RunScope::Incremental,
            scan: 0,
            offset: 0,
            shows_currencies: false,
        };
        let mut reader = self.source.open(sample).await?;
        let mut progressed = Instant::now();
        loop {
            let fetched = match reader.ready().await? {
                Some(fetched) => fetched,
                None => reader.next(self.services.options.fetch_bytes).await?,
            };
            match fetched {
                Fetch::Batch(batch) => {
                    let people = crate::services::erased::people(self.services, shard.tenant_id)?;
                    let pipeline = Arc::clone(pipeline);
                    let shard = shard.id;
                    tables = update(tables, move |tables| {
                        let mut output = pipeline.normalise(&batch, shard, 0, 0)?;
                        if let Some(people) = people {
                            output = pipeline.suppress(&people, output)?;
                        }
                        tables.iter_mut().try_for_each(|table| table.add_source(&output))
                    })
                    .await?;
                    progressed = Instant::now();
                }
                Fetch::Wait(_, why) if progressed.elapsed() > MAX_WAIT => {
                    return Err(WorkError::restart(why));
                }
                Fetch::Wait(delay, _) => tokio::time::sleep(delay).await,
                Fetch::Progress(..) | Fetch::Again | Fetch::Files(_) => {}
                Fetch::Idle(_) | Fetch::End => return Ok(tables),
            }
        }
    }

    async fn scan_silver(
        &self,
        file: &SilverFile,
        stored: &Schema,
        mut table: Digests,
    ) -> Result<Digests, WorkError> {
        let store = &self.services.store;
        let schema = table.schema();
        let deleted = match &file.vector {
            Some(vector) => deletion_vector::read(store, vector).await?,
            None => RoaringTreemap::new(),
        };
        let names: Vec<&str> = schema.fields().iter().map(|field| field.name().as_str()).collect();
        let mut batches = current_rows(store, &file.file, &deleted, Some(&names), stored).await?;
        while let Some(batch) = batches.try_next().await? {
            table = update(table, move |table| table.add_silver(&batch)).await?;
        }
        Ok(table)
    }
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, WorkError> + Send + 'static,
) -> Result<T, WorkError> {
    tokio::task::spawn_blocking(work).await.map_err(|e| WorkError::restart(e.to_string()))?
}

/// Changes a value on the blocking pool.
async fn update<T: Send + 'static>(
    mut value: T,
    change: impl FnOnce(&mut T) -> Result<(), WorkError> + Send + 'static,
) -> Result<T, WorkError> {
    blocking(move || change(&mut value).map(|()| value)).await
}
