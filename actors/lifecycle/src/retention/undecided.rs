//! Finds the records that have not reached Silver and await a user's decision. Bronze has their
//! only copy, so they outlast its period.

use std::collections::{BTreeSet, HashMap};

use futures::future::BoxFuture;
use lakewright_actors::runs::mapped_streams;
use lakewright_catalog::keyspace::{Deliveries, Offsets, Shards, SourceShards};
use lakewright_catalog::records::Shard;
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, Layer, ShardId, TenantId, boxed};
use lakewright_storage::error::Result;

use crate::pass::{Pass, Undecided};

const HELD: &str = "a held file";
const REJECTED: &str = "open dead letters";
const UNMAPPED: &str = "a stream that no pack maps";

/// A tenant's open dead letters whose records are still in Bronze.
#[derive(Debug, Default)]
pub struct OpenLetters {
    /// The lowest offset in each shard.
    pub first: HashMap<ShardId, u64>,
    /// When the oldest of each shard was rejected, in microseconds since 1970.
    pub oldest: HashMap<ShardId, i64>,
}

/// Determines which dead letters are open, which takes the query engine.
pub trait DeadLetters: Send + Sync {
    /// Reads all dead letters of a tenant.
    fn open_letters(&self, tenant: TenantId) -> BoxFuture<'_, Result<OpenLetters, Error>>;
}

impl Undecided {
    /// Returns what keeps a Bronze file that ends before this offset.
    pub(super) fn in_shard(&self, shard: ShardId, end: u64) -> Option<&'static str> {
        self.first.get(&shard).filter(|(offset, _)| *offset < end).map(|(_, cause)| *cause)
    }

    /// Returns what keeps a file of dead letters whose newest row has this time.
    pub(super) fn in_letters(&self, newest: i64) -> Option<&'static str> {
        self.oldest_letter.filter(|oldest| *oldest <= newest).map(|_| REJECTED)
    }
}

impl Pass {
    /// Finds the undecided records that the policy keeps. Call it after setting the policy and time.
    #[boxed]
    pub async fn keep_undecided(&mut self, dead_letters: &dyn DeadLetters) -> Result<(), Error> {
        let Some(before) = self.policy.cutoff(Layer::Bronze, self.now) else { return Ok(()) };
        if self.policy.expires_undecided
            || self.tables()?.iter().all(|table| table.created_at >= before)
        {
            return Ok(());
        }
        // A record is undecided when it arrives, so a later one is too recent to expire.
        let letters = dead_letters.open_letters(self.tenant).await?;
        let mapped = mapped_streams(&self.services, self.tenant)?;
        let view = self.services.catalog.view();
        let streams_on_hold = held_streams(&view, self.tenant)?;
        let mut first = HashMap::new();
        let mut streams = Vec::new();
        for (_, id) in view.scan::<SourceShards>(&self.tenant)? {
            let Some(shard) = view.get::<Shards>(&id)? else { continue };
            streams.push((id, shard.stream.clone()));
            let causes = [
                streams_on_hold.contains(&shard.stream).then_some((0, HELD)),
                letters.first.get(&id).map(|offset| (*offset, REJECTED)),
                first_unmapped(&view, &shard, &mapped)?.map(|offset| (offset, UNMAPPED)),
            ];
            first.extend(causes.into_iter().flatten().min().map(|cause| (id, cause)));
        }
        drop(view);
        // If only some shards of a table expired, a rebuild would revive rows that they replaced.
        let has_old_letter = |id: &ShardId| letters.oldest.get(id).is_some_and(|at| *at < before);
        for table in self.tables()?.iter().filter(|table| table.layer == Layer::Silver) {
            let feeding = streams.iter().filter(|(_, stream)| table.streams.contains(stream));
            let shards: Vec<ShardId> = feeding.map(|(id, _)| *id).collect();
            if shards.len() > 1 && shards.iter().any(has_old_letter) {
                first.extend(shards.into_iter().map(|id| (id, (0, REJECTED))));
            }
        }
        let oldest_letter = letters.oldest.values().copied().min();
        self.undecided = Undecided { first, oldest_letter };
        Ok(())
    }
}

/// Returns the streams of the tables that have a held file. The answer can give such a table another
/// key, which takes all of its records.
fn held_streams(view: &View<'_>, tenant: TenantId) -> Result<BTreeSet<String>> {
    let mut streams_on_hold = BTreeSet::new();
    for ((_, _, stream, _), shard) in view.scan::<SourceShards>(&tenant)? {
        let retained = view.first_retained(shard)?;
        let deliveries = view.scan::<Deliveries>(&shard)?;
        let pending = deliveries.iter().filter(|(_, delivery)| delivery.is_pending());
        let mut ranges = pending.flat_map(|(_, delivery)| delivery.offsets.ranges());
        streams_on_hold.extend(ranges.any(|range| range.end > retained).then_some(stream));
    }
    let mut tables = view.tables(tenant)?;
    tables.retain(|table| table.streams.iter().any(|stream| streams_on_hold.contains(stream)));
    streams_on_hold.extend(tables.into_iter().flat_map(|table| table.streams));
    Ok(streams_on_hold)
}

/// Records that a table once consumed have reached Silver, even if that table is gone.
fn first_unmapped(
    view: &View<'_>,
    shard: &Shard,
    mapped: &BTreeSet<String>,
) -> Result<Option<u64>> {
    if mapped.contains(&shard.stream) {
        return Ok(None);
    }
    let mut from = view.first_retained(shard.id)?;
    while let Some(((_, offset), seq)) = view.next::<Offsets>(&shard.id, &(shard.id, from))? {
        let commit = view.bronze_commit(seq)?;
        if commit.feeds.is_empty() && !view.is_withdrawn(&commit)? {
            return Ok(Some(offset));
        }
        from = offset + 1;
    }
    Ok(None)
}
