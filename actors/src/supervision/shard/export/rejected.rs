//! Finds the rejected records that a complete listing lacks. They have no row, but need an absence
//! marker, or else a more lenient pack would revive them.

use std::collections::{BTreeSet, HashMap};

use lakewright_proto::{RecordAddress, TableId};
use xxhash_rust::xxh3::xxh3_64;

use crate::error::WorkError;
use crate::runs::live_keys::LiveKeys;
use crate::services::Services;
use crate::supervision::merge::resolved::resolutions;

/// Keys with their last rejected record, by hash.
pub(super) type Rejected = HashMap<u64, (String, RecordAddress)>;

/// Returns those of the shards that a scan selects.
pub(super) async fn read(live: &mut LiveKeys) -> Result<Rejected, WorkError> {
    let all = live.rejected().await?.into_iter();
    Ok(all.map(|(key, address)| (xxh3_64(key.as_bytes()), (key, address))).collect())
}

/// Returns the keys whose records are in effect and have no marker yet.
pub(super) async fn unmarked(
    services: &Services,
    tables: Vec<TableId>,
    rejected: Rejected,
) -> Result<Vec<String>, WorkError> {
    let mut open = BTreeSet::new();
    for (_, address) in rejected.values() {
        let view = services.catalog.view();
        let RecordAddress { shard, offset } = *address;
        if offset >= view.first_retained(shard)? && !view.withdrawn(shard)?.contains(offset) {
            open.insert(*address);
        }
    }
    for id in tables {
        let table = services.catalog.view().table(id)?;
        if table.buckets > 0 && !open.is_empty() {
            let resolved = resolutions(services, &table, &open).await?;
            open.retain(|address| !resolved.contains_key(address));
        }
    }
    Ok(rejected.into_values().filter_map(|(key, at)| open.contains(&at).then_some(key)).collect())
}
