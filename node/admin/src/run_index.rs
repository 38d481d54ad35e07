//! Finds runs by connector, status or original run. The catalog orders runs only by ID, so those
//! that are not archived are indexed in memory.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

pub(crate) use lakewright_catalog::archive::RunFilter;
use lakewright_catalog::keyspace::{OpenRuns, Runs};
use lakewright_catalog::records::{Run, RunStatus};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::{ConnectorId, Error, ErrorCode, RunId, TenantId};
use lakewright_storage::clock::now_us;
use moka::sync::Cache;
use parking_lot::Mutex;
use uuid::Uuid;

/// Shorter histories are read on every request.
const MIN_INDEXED_RUNS: u32 = 100;
/// The budget for all tenants, at about 100 bytes per run.
const MAX_INDEXED_RUNS: u64 = 1_000_000;
/// A run's ID is older than its commit, so an update also reads this many earlier milliseconds.
const OVERLAP_MS: i64 = 60_000;
/// Rebuilding drops deleted runs, and finds any from a node whose clock lags by more than the overlap.
const LIFETIME: Duration = Duration::from_secs(900);
/// Runs read from one catalog view.
const BATCH: usize = 500;

/// One tenant's runs. It may list deleted runs, so results are read from the catalog.
#[derive(Default)]
struct Index {
    by_connector: HashMap<ConnectorId, BTreeSet<RunId>>,
    by_original: HashMap<RunId, BTreeSet<RunId>>,
    statuses: BTreeMap<RunId, RunStatus>,
    unfinished: BTreeSet<RunId>,
    /// The number of runs that the cluster had started at the last update.
    started: u64,
    updated_ms: i64,
}

impl Index {
    fn insert(&mut self, run: &Run) {
        self.by_connector.entry(run.connector_id).or_default().insert(run.id);
        if let Some(original) = run.replay_of {
            self.by_original.entry(original).or_default().insert(run.id);
        }
        self.statuses.insert(run.id, run.status);
        if run.ended_at.is_none() {
            self.unfinished.insert(run.id);
        } else {
            self.unfinished.remove(&run.id);
        }
    }

    /// Reads the new and the unfinished runs.
    fn update(&mut self, catalog: &Catalog, tenant: TenantId) -> Result<(), Error> {
        let now_ms = now_us() / 1_000;
        let started = catalog.view().cluster()?.map_or(0, |cluster| cluster.last_scan);
        if started != self.started {
            // The first 48 bits of an ID are its time.
            let mut from = u128::try_from(self.updated_ms - OVERLAP_MS).unwrap_or(0) << 80;
            let key = |id: u128| (tenant, RunId(Uuid::from_u128(id)));
            loop {
                let runs = catalog.view().resident().between::<Runs>(
                    &key(from),
                    &key(u128::MAX),
                    BATCH,
                )?;
                let Some((_, last)) = runs.last() else { break };
                from = last.id.0.as_u128() + 1;
                runs.iter().for_each(|(_, run)| self.insert(run));
            }
            let open = catalog.view().scan::<OpenRuns>(&tenant)?;
            self.unfinished.extend(open.into_iter().map(|(_, id)| id));
        }
        self.started = started;
        self.updated_ms = now_ms;
        for id in self.unfinished.clone() {
            let run = catalog.view().get::<Runs>(&(tenant, id))?;
            if let Some(run) = run {
                self.insert(&run);
            } else {
                self.unfinished.remove(&id);
            }
        }
        Ok(())
    }

    fn find(
        &self,
        catalog: &Catalog,
        tenant: TenantId,
        filter: RunFilter,
    ) -> Result<Vec<Run>, Error> {
        let range = ..filter.before.unwrap_or(RunId(Uuid::max()));
        let none = BTreeSet::new();
        let candidates: Box<dyn DoubleEndedIterator<Item = &RunId> + '_> = match filter {
            RunFilter { replay_of: Some(id), .. } => {
                Box::new(self.by_original.get(&id).unwrap_or(&none).range(range))
            }
            RunFilter { status: Some(RunStatus::Running | RunStatus::Settling), .. } => {
                Box::new(self.unfinished.range(range))
            }
            RunFilter { connector: Some(id), .. } => {
                Box::new(self.by_connector.get(&id).unwrap_or(&none).range(range))
            }
            _ => Box::new(
                self.statuses
                    .range(range)
                    .filter(|(_, status)| filter.status.is_none_or(|s| s == **status))
                    .map(|(id, _)| id),
            ),
        };
        let mut runs = Vec::new();
        for id in candidates.rev() {
            if runs.len() == filter.limit {
                break;
            }
            if filter.status.is_none_or(|status| self.statuses.get(id) == Some(&status)) {
                runs.extend(
                    catalog.view().get::<Runs>(&(tenant, *id))?.filter(|run| filter.matches(run)),
                );
            }
        }
        Ok(catalog.with_archived_runs(tenant, filter, runs)?)
    }
}

/// The indexes of recently listed tenants, with their sizes.
#[derive(Clone)]
pub(crate) struct RunIndexes(Cache<TenantId, (u32, Arc<Mutex<Index>>)>);

impl Default for RunIndexes {
    fn default() -> Self {
        let size = |_: &TenantId, entry: &(u32, Arc<Mutex<Index>>)| entry.0;
        Self(
            Cache::builder()
                .max_capacity(MAX_INDEXED_RUNS)
                .weigher(size)
                .time_to_live(LIFETIME)
                .build(),
        )
    }
}

impl RunIndexes {
    /// Returns the runs of each filter, newest first.
    pub(crate) async fn find(
        &self,
        catalog: &Catalog,
        tenant: TenantId,
        filters: Vec<RunFilter>,
    ) -> Result<Vec<Vec<Run>>, Error> {
        let cache = self.0.clone();
        let catalog = catalog.clone();
        let search = move || -> Result<Vec<Vec<Run>>, Error> {
            let (cached, shared) = cache.get(&tenant).unwrap_or_default();
            let mut index = shared.lock();
            index.update(&catalog, tenant)?;
            let size = u32::try_from(index.statuses.len()).unwrap_or(u32::MAX);
            if cached == 0 && size >= MIN_INDEXED_RUNS {
                cache.insert(tenant, (size, Arc::clone(&shared)));
            }
            filters.into_iter().map(|filter| index.find(&catalog, tenant, filter)).collect()
        };
        let failed = |e| Error::new(ErrorCode::Internal, format!("cannot list runs: {e}"));
        tokio::task::spawn_blocking(search).await.map_err(failed)?
    }
}

/// Returns the newest runs of all kinds, which needs no index.
pub(crate) fn newest(
    catalog: &Catalog,
    tenant: TenantId,
    before: Option<RunId>,
    limit: usize,
) -> Result<Vec<Run>, Error> {
    let mut runs: Vec<Run> = Vec::new();
    while runs.len() < limit {
        let above = runs.last().map(|run| run.id).or(before).map_or(u128::MAX, |id| id.0.as_u128());
        let to = (tenant, RunId(Uuid::from_u128(above.saturating_sub(1))));
        let Some((_, run)) = catalog.view().previous::<Runs>(&tenant, &to)? else { break };
        runs.push(run);
    }
    Ok(runs)
}
