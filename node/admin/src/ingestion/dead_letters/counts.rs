//! Keeps each table's count of open dead letters current.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_actors::packs::tables::shards;
use lakewright_actors::reprocess::replay::MAX_ADDRESSES;
use lakewright_actors::reprocess::resolved::Resolution::{Accepted, Superseded};
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Dismissals, TableQuality, Tenants};
use lakewright_catalog::records::{OffsetSet, QualitySummary, Table};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, Layer, TableId, boxed, quote};

use super::{DeadLetterHandler, History, NEWEST_FIRST, REPLAYED, close_resolved};
use crate::sql::{Cursor, Rows};

/// The minimum interval between counts of resolved dead letters.
const COUNT_INTERVAL: Duration = Duration::from_secs(10);
/// After counting a table, the node pauses for this multiple of the time that it took.
const COUNT_PAUSE: u32 = 20;

/// The state on which a count depends.
#[derive(PartialEq)]
struct Inputs {
    version: u64,
    letters: u64,
    /// Each shard's end, last dismissal and withdrawn records.
    shards: Vec<(u64, Option<u64>, OffsetSet)>,
}

impl Inputs {
    fn read(view: &View<'_>, table: &Table, summary: &QualitySummary) -> Result<Self, Error> {
        let tenant = table.tenant_id;
        let mut all = Vec::new();
        for shard in shards(view, tenant, &table.streams)? {
            let end = (tenant, shard.id, u64::MAX, 0);
            let last = view.previous::<Dismissals>(&(tenant, shard.id), &end)?;
            all.push((shard.next_offset, last.map(|(key, _)| key.2), view.withdrawn(shard.id)?));
        }
        Ok(Self { version: table.version, letters: summary.open_letters, shards: all })
    }
}

impl DeadLetterHandler {
    /// Keeps the catalog's counts of resolved dead letters current until the node stops. Passports
    /// read these counts, because they must not scan tables.
    #[boxed]
    pub async fn watch_dead_letters(self: Arc<Self>) {
        let watch = async {
            let mut changed = self.base.services().catalog.store().subscribe();
            let mut counted = HashMap::new();
            loop {
                tokio::time::sleep(COUNT_INTERVAL).await;
                changed.borrow_and_update();
                match self.count_changed_tables(&counted).await {
                    Ok(now) => counted = now,
                    Err(e) => tracing::warn!(error = %e, "failed to list tables with dead letters"),
                }
                if changed.changed().await.is_err() {
                    return;
                }
            }
        };
        self.base.services().stop_merging.run_until_cancelled(Box::pin(watch)).await;
    }

    /// Counts the tables whose inputs differ from those in `before`.
    async fn count_changed_tables(
        &self,
        before: &HashMap<TableId, Inputs>,
    ) -> Result<HashMap<TableId, Inputs>, Error> {
        let catalog = &self.base.services().catalog;
        let mut counted = HashMap::new();
        let summaries = catalog.view().all::<TableQuality>()?;
        for ((tenant, name), summary) in summaries {
            if summary.open_letters + summary.resolved.unwrap_or(0) == 0
                || !self.base.services().is_home(tenant)
            {
                continue;
            }
            let Some(table) = catalog.view().table_by_name(tenant, Layer::Silver, &name)? else {
                continue;
            };
            let state = Inputs::read(&catalog.view(), &table, &summary)?;
            if before.get(&table.id) != Some(&state) {
                let started = Instant::now();
                let result = self.count_resolved(&table, &summary).await;
                tokio::time::sleep(started.elapsed() * COUNT_PAUSE).await;
                if let Err(e) = result {
                    tracing::warn!(table = name, error = %e, "failed to count resolved dead letters");
                    continue;
                }
            }
            counted.insert(table.id, state);
        }
        Ok(counted)
    }

    /// Stores how many of a table's dead letters are closed without a replay. Pages are read from
    /// the newest, and those after a page with an open dead letter count as open.
    pub(super) async fn count_resolved(
        &self,
        table: &Table,
        summary: &QualitySummary,
    ) -> Result<(), Error> {
        let catalog = &self.base.services().catalog;
        let Some(tenant) = catalog.view().get::<Tenants>(&table.tenant_id)? else { return Ok(()) };
        let wanted = format!("WHERE entity = {}", quote::literal(&table.subject));
        let mut history = History::default();
        let mut cursor = Cursor::new(NEWEST_FIRST);
        let mut closed = 0_u64;
        let resolved = loop {
            let Rows { entries: mut letters, keys, has_more } =
                self.letters(&tenant, &wanted, &cursor, MAX_ADDRESSES).await?;
            self.mark_letters(&tenant, &mut history, &mut letters).await?;
            close_resolved(self.base.services(), tenant.id, &mut letters, &[Accepted, Superseded])
                .await?;
            let open = letters.iter().filter(|letter| letter.open).count() as u64;
            closed += letters.iter().filter(|l| !l.open && l.closed_as != REPLAYED).count() as u64;
            // The closed ones may include those of a dropped table with the same name.
            let at_most = summary.open_letters.saturating_sub(open);
            if !has_more {
                break at_most;
            } else if open > 0 {
                break closed.min(at_most);
            }
            cursor.advance(keys);
        };
        if resolved != summary.resolved.unwrap_or(0) {
            catalog.propose("node", Command::NoteResolved(table.id, resolved)).await?;
        }
        Ok(())
    }
}
