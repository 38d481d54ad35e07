//! Selects the newest Bronze records of a set of streams, up to a limit.

use std::collections::BinaryHeap;

use lakewright_actors::error::WorkError;
use lakewright_actors::packs::tables::shards;
use lakewright_actors::services::Services;
use lakewright_actors::supervision::merge::from_bronze::offsets_of;
use lakewright_catalog::keyspace::{BronzeCommits, Offsets};
use lakewright_catalog::records::{BronzeCommit, BronzeSource};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{CommitSeq, ShardId, TenantId};

/// Commits read from the catalog at a time.
const PAGE: usize = 64;

/// A range of Bronze records in a set of streams.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Window {
    tenant: TenantId,
    streams: Vec<String>,
    /// The first commit, or 0 for all.
    from: CommitSeq,
    /// The number of leading records to skip in the first commit.
    skip: u64,
    /// The last commit.
    upto: CommitSeq,
    /// The total number of Bronze records in the streams.
    pub of: u64,
}

impl Window {
    /// Selects a limited number of the newest records up to `upto`. Walks back through each shard's
    /// commits to avoid scanning those of other tenants.
    pub fn newest(
        services: &Services,
        tenant: TenantId,
        streams: &[String],
        upto: CommitSeq,
        limit: u64,
    ) -> Result<Self, WorkError> {
        let shards = shards(&services.catalog.view(), tenant, streams)?;
        let of = shards.iter().map(|s| s.next_offset).sum();
        // Once records have expired, no window is whole.
        let mut from = CommitSeq(0);
        for shard in &shards {
            if services.catalog.view().first_retained(shard.id)? > 0 {
                from = CommitSeq(1);
            }
        }
        let whole = Self { tenant, streams: streams.to_vec(), from, skip: 0, upto, of };
        if of <= limit {
            return Ok(whole);
        }
        // The newest unvisited commit of each shard.
        let mut heads: BinaryHeap<(CommitSeq, ShardId, u64)> = BinaryHeap::new();
        for shard in &shards {
            heads.extend(before(services, shard.id, u64::MAX)?);
        }
        let mut taken = 0;
        while let Some((seq, shard, first)) = heads.pop() {
            if let Some(next) = first.checked_sub(1) {
                heads.extend(before(services, shard, next)?);
            }
            if seq > upto {
                continue;
            }
            if let BronzeSource::Read { count, .. } =
                services.catalog.view().bronze_commit(seq)?.source
            {
                taken += count;
            }
            if taken >= limit {
                return Ok(Self { from: seq, skip: taken - limit, ..whole });
            }
        }
        Ok(whole)
    }

    /// Returns whether the window covers all records.
    pub fn is_whole(&self) -> bool {
        self.from == CommitSeq(0)
    }

    /// Returns the next page of commits and the cursor after it, or `None` at the end.
    pub fn page(
        &self,
        services: &Services,
        after: CommitSeq,
    ) -> Result<Option<(Vec<BronzeCommit>, CommitSeq)>, WorkError> {
        let from = self.from.max(CommitSeq(after.0 + 1));
        if from > self.upto {
            return Ok(None);
        }
        let commits = services.catalog.view().between::<BronzeCommits>(&from, &self.upto, PAGE)?;
        let next =
            commits.last().filter(|_| commits.len() == PAGE).map_or(self.upto, |(seq, _)| *seq);
        let stream_commits = commits
            .into_iter()
            .map(|(_, c)| c)
            .filter(|c| c.tenant_id == self.tenant && self.streams.contains(&c.stream));
        Ok(Some((stream_commits.collect(), next)))
    }

    /// Returns a commit's records within the window as (first, count) ranges.
    pub fn offsets(&self, commit: &BronzeCommit) -> Vec<(u64, u64)> {
        let mut ranges = offsets_of(commit);
        if commit.seq == self.from {
            ranges.iter_mut().for_each(|(first, count)| {
                (*first, *count) = (*first + self.skip, *count - self.skip)
            });
        }
        ranges
    }
}

/// Returns the latest Bronze commit across all tenants.
pub fn head(view: &View<'_>) -> Result<CommitSeq, WorkError> {
    Ok(view
        .previous::<BronzeCommits>(&(), &CommitSeq(u64::MAX))?
        .map_or(CommitSeq(0), |(seq, _)| seq))
}

/// Returns the shard's commit that contains `offset`, or the last one before it.
fn before(
    services: &Services,
    shard: ShardId,
    offset: u64,
) -> Result<Option<(CommitSeq, ShardId, u64)>, WorkError> {
    let entry = services.catalog.view().previous::<Offsets>(&shard, &(shard, offset))?;
    Ok(entry.map(|((_, first), seq)| (seq, shard, first)))
}
