//! Orders the records of a load and a connector that update the same rows.
//!
//! A record without a version has the scan number of its run. That is too low for a run that was
//! streaming before the load began, and for a load into the table of a database, whose versions are
//! commit times. Such records get a higher version, which Bronze stores. The later commit wins a tie.

use arrow_array::Int64Array;
use lakewright_catalog::View;
use lakewright_catalog::reads::lake::scopes::{Feed, source_scope};
use lakewright_catalog::records::{Connector, Run, RunScope, Shard};
use lakewright_connector::RawBatch;
use lakewright_proto::Error;

/// Scan numbers are below this, and commit times above.
pub(super) const MAX_SCAN: i64 = 1 << 40;

/// Returns whether a source supplies versions beside its records.
pub(super) fn has_own_versions(connector: &Connector) -> bool {
    matches!(connector.kind.as_str(), "postgres" | "partner_central" | "data_subscriptions")
}

/// Returns the shards of the database whose rows the loads into a stream update.
pub fn database_of(feeds: &[Feed]) -> impl Iterator<Item = &Shard> {
    let joined = feeds.iter().filter(|of| of.is_loaded()).find_map(|of| of.shard.key_scope.clone());
    let scope = joined.or_else(|| source_scope(feeds));
    let is_own = move |of: &&Feed| of.connector.kind == "postgres" && Some(of.scope()) == scope;
    feeds.iter().filter(is_own).map(|of| &of.shard)
}

/// Returns the version of a load: its scan number, or that of the database's last change.
pub fn load_version(feeds: &[Feed], scan: u64) -> i64 {
    let last_change = |shard: &Shard| {
        let position = shard.position.as_ref().or(shard.former_position.as_ref())?;
        serde_json::from_str::<serde_json::Value>(&position.0).ok()?["version"].as_i64()
    };
    database_of(feeds).filter_map(last_change).fold(scan as i64, i64::max)
}

/// The version of the records that a shard reads now.
#[derive(Default)]
pub(crate) struct Arrival {
    version: i64,
    /// The cluster's last scan number when `version` was determined.
    last_scan: u64,
}

impl Arrival {
    /// Gives a batch that version, unless it has its own or the run's scan number suffices.
    pub fn stamp(
        &mut self,
        view: &View<'_>,
        shard: &Shard,
        run: &Run,
        batch: &mut RawBatch,
    ) -> Result<(), Error> {
        if batch.version.is_some() || run.scope == RunScope::Backfill {
            return Ok(());
        }
        let last_scan = view.cluster()?.map_or(0, |cluster| cluster.last_scan);
        if last_scan != self.last_scan {
            let feeds = view.feeds(shard.tenant_id, &shard.stream)?;
            let version = match feeds.iter().find(|of| of.shard.id == shard.id) {
                Some(feed) if feed.is_loaded() => load_version(&feeds, run.scan),
                Some(feed) if has_own_versions(&feed.connector) => 0,
                _ if feeds.iter().any(Feed::is_loaded) => last_scan as i64,
                _ => 0,
            };
            *self = Self { version: self.version.max(version), last_scan };
        }
        if self.version > run.scan as i64 {
            batch.version = Some(Int64Array::from_value(self.version, batch.payload.len()));
        }
        Ok(())
    }
}
