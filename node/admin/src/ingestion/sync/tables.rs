//! Waits for the Silver tables of a sync, and for the marts and indexes that depend on them.

use lakewright_actors::reprocess::rebuild::await_table;
use lakewright_api::admin::{self as pb, SyncState};
use lakewright_catalog::View;
use lakewright_catalog::keyspace::Queue;
use lakewright_catalog::records::{Run, Table};
use lakewright_marts::dependents::{self, IndexGoal};
use lakewright_proto::{CommitSeq, Error, ErrorCode, Layer};

use super::ConnectorSync;

/// Selects the tables, the marts or the indexes of a sync.
type List = fn(&mut pb::SyncProgress) -> &mut Vec<pb::SyncedTable>;

const TABLES: List = |progress| &mut progress.tables;
const MARTS: List = |progress| &mut progress.marts;
const INDEXES: List = |progress| &mut progress.indexes;

impl ConnectorSync {
    /// Returns once everything that depends on these runs has their records.
    pub(super) async fn update_tables(&self, runs: &[Run]) -> Result<(), Error> {
        let services = self.handler.base.services();
        let tenant = self.connector.tenant_id;
        let tables = self.await_silver(runs).await?;
        let marts =
            dependents::marts(services, self.handler.base.engine(), tenant, &tables).await?;
        let indexes = dependents::indexes(services, self.handler.base.engine(), tenant, &tables)?;
        self.list(MARTS, marts.iter().map(|(layer, name)| format!("{layer}.{name}")));
        self.list(INDEXES, indexes.iter().map(IndexGoal::name));
        // A Platinum mart can read the vectors of an index.
        let (gold, platinum) = marts.into_iter().partition(|(layer, _)| *layer == Layer::Gold);
        self.build(gold).await?;
        for index in &indexes {
            let outcome = self.until(|| index.outcome(&services.catalog.view())).await?;
            self.settle(INDEXES, &index.name(), outcome.err());
        }
        self.build(platinum).await?;
        let progress = self.progress.borrow();
        let failed = progress.marts.iter().chain(&progress.indexes);
        let failed: Vec<_> = failed.filter(|table| table.state() == SyncState::Failed).collect();
        let Some(first) = failed.first() else { return Ok(()) };
        let names: Vec<&str> = failed.iter().map(|table| table.name.as_str()).collect();
        let message = format!("cannot build {}: {}", names.join(", "), first.error);
        Err(Error::new(ErrorCode::Unmet, message))
    }

    /// Waits for merges, rebuilds and lookups, and returns the tables that they change.
    async fn await_silver(&self, runs: &[Run]) -> Result<Vec<Table>, Error> {
        let catalog = &self.handler.base.services().catalog;
        let mut rest = catalog.view().tables(self.connector.tenant_id)?;
        // A change table is committed together with its table.
        rest.retain(|table| table.layer == Layer::Silver && !table.name.ends_with("__changes"));
        let is_fed = |table: &Table| {
            runs.iter()
                .any(|run| run.feeds.contains(&table.id) || table.streams.contains(&run.entity))
        };
        let (mut step, mut rest): (Vec<Table>, Vec<Table>) = rest.into_iter().partition(is_fed);
        let mut done = Vec::new();
        while !step.is_empty() {
            self.list(TABLES, step.iter().map(|table| format!("silver.{}", table.name)));
            for table in &step {
                // A streaming, failed or cancelled run does not wait for its merges.
                let last = last_queued(&catalog.view(), table)?;
                self.until(|| Ok(is_merged(&catalog.view(), table, last)?.then_some(()))).await?;
                await_table(self.handler.base.services(), table.id).await?;
            }
            let version = catalog.view().version()?;
            for table in &step {
                let check = || Ok(is_looked_up(&catalog.view(), table, version)?.then_some(()));
                self.until(check).await?;
                self.settle(TABLES, &format!("silver.{}", table.name), None);
            }
            done.append(&mut step);
            (step, rest) = rest.into_iter().partition(|table| {
                let mut sources = table.lookups.iter().flat_map(|lookups| &lookups.tables);
                sources.any(|source| done.iter().any(|finished: &Table| finished.name == *source))
            });
        }
        Ok(done)
    }

    async fn build(&self, marts: Vec<(Layer, String)>) -> Result<(), Error> {
        if marts.is_empty() {
            return Ok(());
        }
        let mut failures =
            self.handler.marts.make_current(self.connector.tenant_id, marts.clone()).await?;
        for (layer, name) in marts {
            let name = format!("{layer}.{name}");
            self.settle(MARTS, &name, failures.remove(&name).map(|e| e.message));
        }
        Ok(())
    }

    fn list(&self, list: List, names: impl Iterator<Item = String>) {
        let state = SyncState::Pending.into();
        let entries = names.map(|name| pb::SyncedTable { name, state, error: String::new() });
        self.update(|progress| list(progress).extend(entries));
    }

    fn settle(&self, list: List, name: &str, error: Option<String>) {
        let state = if error.is_none() { SyncState::Succeeded } else { SyncState::Failed };
        let mut error = error.unwrap_or_default();
        self.caller.withhold(&mut error);
        self.update(|progress| {
            if let Some(table) = list(progress).iter_mut().find(|table| table.name == name) {
                table.set_state(state);
                table.error = error;
            }
        });
    }
}

/// Returns the newest Bronze commit that a table has yet to merge.
fn last_queued(view: &View<'_>, table: &Table) -> Result<Option<CommitSeq>, Error> {
    let end = (table.id, CommitSeq(u64::MAX));
    Ok(view.previous::<Queue>(&table.id, &end)?.map(|(key, ())| key.1))
}

fn is_merged(view: &View<'_>, table: &Table, last: Option<CommitSeq>) -> Result<bool, Error> {
    let start = (table.id, CommitSeq(0));
    let first = view.next::<Queue>(&table.id, &start)?;
    Ok(first.is_none_or(|(key, ())| last.is_none_or(|last| key.1 > last)))
}

/// Returns whether a table's lookups have the changes of their sources up to a catalog version.
fn is_looked_up(view: &View<'_>, table: &Table, version: u64) -> Result<bool, Error> {
    let table = view.table(table.id)?;
    // A table without rows has nothing to look up.
    for bucket in (0..table.buckets).filter(|_| table.rows > 0) {
        let sources = view.lookup_sources(&table, bucket)?;
        if sources.iter().any(|source| source.has_changed() && source.since < version) {
            return Ok(false);
        }
    }
    Ok(true)
}
