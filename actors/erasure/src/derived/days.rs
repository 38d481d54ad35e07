//! The stored days of marts, and the plans and results that their recomputations share.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use arrow::array::RecordBatch;
use futures::{FutureExt as _, StreamExt as _, TryStreamExt as _};
use lakewright_actors::services::Services;
use lakewright_catalog::keyspace::{GoldBuilds, Packs};
use lakewright_catalog::records::{GoldBuild, Table};
use lakewright_catalog::{Read as _, SilverFile};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{ErrorCode, FileId, TableId};
use lakewright_query::QueryEngine;
use lakewright_query::marts::Replay;
use lakewright_storage::Result;
use lakewright_storage::object::Store;
use lakewright_storage::parquet::FileReader;
use lakewright_storage::paths::Key;
use lakewright_storage::silver::live_rows;

use super::recompute::{self, Batches, Difference, Lineage, if_possible};
use crate::journal::{Baseline, DayId};
use crate::rewrite::deleted;

/// One day of a table.
pub(super) struct Day {
    pub table: Arc<Table>,
    pub build: GoldBuild,
    /// The last build of a SQL table, whose queries are tried for an earlier day that has lost its
    /// own. Only tables of releases before 2.0 have earlier days.
    substitute: Option<GoldBuild>,
    pub files: Vec<SilverFile>,
}

impl Day {
    pub fn id(&self) -> DayId {
        // A statement that reads no table changes the rows but not the snapshot.
        let build = &self.build;
        let committed = self.build.built_at as u64;
        (self.table.id, build.date, if build.is_frozen() { committed } else { build.snapshot })
    }

    /// Returns whether it belongs to a SQL table and still has the queries that supplied its rows.
    pub fn has_statements(&self) -> bool {
        self.build.is_frozen() && self.substitute.is_none()
    }

    /// Returns the build to repeat.
    fn replayed(&self) -> GoldBuild {
        let mut build = self.build.clone();
        if let Some(last) = &self.substitute {
            build.pack.clone_from(&last.pack);
            build.refresh.get_or_insert_default().lineage = last.lineage().cloned();
        }
        build
    }

    /// Returns the UTC day of the build's commit. A recomputation reads no stored rows of a later
    /// one, so a stable sort by it keeps each day after those that it reads.
    pub fn built_on(&self) -> i64 {
        self.build.built_at.div_euclid(DAY_US)
    }

    pub fn is_index(&self) -> bool {
        self.files.iter().any(|f| matches!(f.file.path.parse::<Key>(), Ok(Key::Segment { .. })))
    }

    pub fn live_rows(&self, store: &Store) -> Batches {
        let store = store.clone();
        let files = futures::stream::iter(self.files.clone()).then(move |stored| {
            let store = store.clone();
            async move {
                let gone = deleted(&store, stored.vector.as_ref()).await?;
                live_rows(&store, &stored.file, &gone, None).await
            }
        });
        files.try_flatten().boxed()
    }

    /// Counts the selected rows of each file, including deleted ones.
    pub async fn count(&self, store: &Store, select: Select<'_>) -> Result<Vec<u64>> {
        let mut counts = Vec::new();
        for SilverFile { file, .. } in &self.files {
            counts.push(hits(store, select, &file.path, file.size).await?);
        }
        Ok(counts)
    }
}

/// Marks the rows to remove.
pub(super) type Select<'a> = &'a (dyn Fn(&RecordBatch) -> Result<Vec<bool>> + Sync);

pub(super) fn days(services: &Services, table: &Table) -> Result<Vec<Day>> {
    let view = services.catalog.view();
    let files = view.table_snapshot(table, None)?.files.into_iter();
    let mut files: BTreeMap<FileId, SilverFile> = files.map(|f| (f.file.id, f)).collect();
    let shared = Arc::new(table.clone());
    let mut days = Vec::new();
    let builds = view.scan::<GoldBuilds>(&table.id)?;
    let last = builds.last().map(|(_, build)| build.clone());
    for (_, build) in builds {
        let has_lost_pack = build.is_frozen()
            && build.lineage().is_none()
            && view.get::<Packs>(&build.pack)?.is_none();
        days.push(Day {
            table: Arc::clone(&shared),
            substitute: last.clone().filter(|_| has_lost_pack),
            files: build.files.iter().filter_map(|id| files.remove(id)).collect(),
            build,
        });
    }
    Ok(days)
}

/// Counts the selected rows of a Parquet file, including deleted ones.
pub(super) async fn hits(store: &Store, select: Select<'_>, path: &str, size: u64) -> Result<u64> {
    let mut batches = FileReader::open(store, path, size).await?.stream(None)?;
    let mut count = 0;
    while let Some(batch) = batches.try_next().await? {
        count += select(&batch)?.into_iter().map(u64::from).sum::<u64>();
        tokio::task::yield_now().await;
    }
    Ok(count)
}

/// Traces each definition of a mart once.
pub(super) struct Lineages<'a> {
    engine: &'a QueryEngine,
    plans: Arc<Replay>,
    /// By table and pack version.
    known: HashMap<TableId, HashMap<String, Option<Arc<Lineage>>>>,
}

impl<'a> Lineages<'a> {
    pub fn new(engine: &'a QueryEngine) -> Self {
        Self { engine, plans: Arc::default(), known: HashMap::new() }
    }

    /// Returns `None` if the day's query can no longer be planned.
    pub async fn of(&mut self, day: &Day) -> Result<Option<Arc<Lineage>>> {
        let versions = self.known.entry(day.table.id).or_default();
        if let Some(lineage) = versions.get(&day.build.pack) {
            return Ok(lineage.clone());
        }
        let build = day.replayed();
        let traced = Lineage::of(self.engine, &self.plans, &day.table, &build).boxed().await;
        let lineage = if_possible(traced)?.map(|mut lineage| {
            // The queries of another day count only if they reproduce all of this one.
            lineage.is_edited &= day.substitute.is_none();
            Arc::new(lineage)
        });
        // Most versions of a pack leave a mart unchanged, and need no copy of their own.
        let lineage = versions
            .values()
            .find(|stored_lineage| **stored_lineage == lineage)
            .cloned()
            .unwrap_or(lineage);
        versions.insert(day.build.pack.clone(), lineage.clone());
        Ok(lineage)
    }
}

/// Runs the queries of days, either before or after the history is rewritten. Consecutive days with
/// the same [`Day::built_on`] share the marts that they compute.
pub(super) struct Queries<'a> {
    engine: &'a QueryEngine,
    store: &'a Store,
    built_on: i64,
    /// `None` for a query that needs the space that the shared marts took.
    replay: Option<Arc<Replay>>,
}

impl<'a> Queries<'a> {
    pub fn new(engine: &'a QueryEngine, store: &'a Store) -> Self {
        Self { engine, store, built_on: 0, replay: None }
    }

    /// Compares a stored day with its query.
    pub async fn compare<'b>(
        &mut self,
        lineage: &'b Lineage,
        baseline: &'b Baseline,
        day: &Day,
    ) -> Result<Difference<'b>> {
        if self.replay.is_none() || self.built_on != day.built_on() {
            self.replay = Some(Arc::default());
            self.built_on = day.built_on();
        }
        loop {
            let difference = match self.rows(day).await {
                Ok(rows) => {
                    Difference::of(lineage, baseline, day.live_rows(self.store), rows).await
                }
                Err(e) => Err(e),
            };
            let lacks_space =
                matches!(&difference, Err(e) if e.code() == ErrorCode::ResourceExhausted);
            if !lacks_space || self.replay.take().is_none() {
                return difference;
            }
        }
    }

    /// Returns the result of the query of the day that was last compared.
    pub async fn rows(&self, day: &Day) -> Result<Batches> {
        let mut stored = day.live_rows(self.store);
        while let Some(sample) = stored.try_next().await? {
            if sample.num_rows() > 0 {
                let replay = self.replay.as_ref();
                let build = day.replayed();
                return recompute::run(self.engine, replay, &day.table, &build, sample)
                    .boxed()
                    .await;
            }
        }
        Ok(futures::stream::empty().boxed())
    }
}
