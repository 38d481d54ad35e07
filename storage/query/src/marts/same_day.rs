//! Limits a mart that ignores the days of an upstream mart to the day of its own build. Otherwise
//! it would have each upstream row once for every day.

use std::sync::atomic::Ordering;
use std::sync::Arc;

use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::logical_expr::LogicalPlan;
use lakewright_catalog::keyspace::GoldBuilds;
use lakewright_catalog::Read as _;
use lakewright_proto::{Error, Layer};
use lakewright_storage::error::Result as StorageResult;
use lakewright_storage::pack::{Days, Mart};
use lakewright_storage::paths::Key;

use super::overlay::MartRows;
use super::shape::DAY_US;
use super::{days, last_build, table_of, Relation, Role};
use crate::table::resolve::Scope;
use crate::table::scan::SnapshotTable;
use crate::{Planned, QuerySession};

impl QuerySession {
    /// Returns whether a mart's query treats an upstream mart as if it had one set of rows.
    pub(super) async fn ignores_days(
        &self,
        planned: &Planned,
        upstream: &Mart,
    ) -> Result<bool, Error> {
        // A model chooses its days in its definition.
        let is_model = self.scope.overlay.uses_definitions.load(Ordering::Relaxed)
            && self
                .definitions()?
                .models
                .iter()
                .flat_map(|model| model.tables())
                .any(|(_, table)| *table == upstream.name);
        // The peak or average of a mart that explicitly keeps all days is a question about them.
        let is_history =
            upstream.has_level_10_keys && !repeats_rows(planned.plan(), &upstream.name);
        let lineage = self.column_lineage(planned).await?;
        let mut origins = lineage.columns.iter().flat_map(|(_, all)| all).chain(&lineage.rows);
        let uses_day = origins.any(|origin| {
            upstream.is(origin.table.0, &origin.table.1)
                && days::BUILD_COLUMNS.contains(&origin.column.as_str())
// Copying the time of a build does not ask for other builds.
&& (origin.column == days::COLUMN || origin.role != Role::Identity)
        });
        Ok(!(is_model || is_history || uses_day))
    }
}

/// Returns whether a second, identical day of a Gold table could change a plan's result.
fn repeats_rows(plan: &LogicalPlan, name: &str) -> bool {
    let mut repeats = days::summed_over_days(plan).iter().any(|summed| summed == name);
    let _ = plan.apply_with_subqueries(|node| {
        if let LogicalPlan::TableScan(scan) = node {
            repeats |=
                table_of(scan).is_some_and(|(layer, read)| layer == Layer::Gold && read == name);
        }
        Ok(match node {
            LogicalPlan::Aggregate(_) | LogicalPlan::Distinct(_) => TreeNodeRecursion::Jump,
            _ => TreeNodeRecursion::Continue,
        })
    });
    repeats
}

impl Scope {
    /// Returns whether the mart being planned reads one day of `upstream`, which it calls `name`.
    pub(super) async fn reads_same_day(&self, upstream: &Mart, name: &str) -> Result<bool, Error> {
        if upstream.days != Days::All || self.overlay.rows == MartRows::Empty {
            return Ok(false);
        }
        let mut outer = Box::new(self.clone());
        let reader = self.overlay.pack.as_ref().zip(outer.overlay.chain.pop());
        let reader = reader.and_then(|(pack, (layer, own))| Some((pack, pack.mart(layer, &own)?)));
        let Some((pack, mart)) = reader.filter(|_| upstream.layer == Layer::Gold) else {
            return Ok(false);
        };
        let shape = outer.shape(pack, mart).await?;
        Ok(shape.same_day.iter().any(|read| read == name))
    }

    /// Returns the rows of a Gold mart on the session's day or, without a build then, its newest.
    pub(super) async fn stored_day(&self, name: &str) -> StorageResult<Option<Relation>> {
        let Some(table) = self.find(Layer::Gold, name)? else { return Ok(None) };
        let today = u32::try_from(self.overlay.now_us.div_euclid(DAY_US)).unwrap_or_default();
        let (snapshot, build) = {
            let (view, version) =
                (self.catalog.view(), self.overlay.version_of(&table, self.version));
            let build =
                view.get::<GoldBuilds>(&(table.id, today))?.or(last_build(&view, table.id)?);
            (view.table_snapshot(&table, Some(version))?, build)
        };
        let day = chrono::DateTime::from_timestamp_micros(
            i64::from(build.map_or(today, |b| b.date)) * DAY_US,
        );
        let day = day.unwrap_or_default().date_naive();
        let mut snapshot = snapshot.with_folded(self.store.as_ref(), &self.manifests).await?;
        snapshot
            .files
            .retain(|f| matches!(f.file.path.parse(), Ok(Key::Gold { date, .. }) if date.0 == day));
        let rows = SnapshotTable::new(snapshot, self.tenant, self.deletes.clone())?;
        Ok(Some(Relation::from_provider(Arc::new(rows))))
    }
}
