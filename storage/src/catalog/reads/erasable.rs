//! What the catalog holds of a deleted tenant, in an order in which it can go bit by bit: what
//! hangs on something goes before it.

use lakewright_proto::{ShardId, TableId, TenantId};

use super::slices::end_of;
use crate::catalog::keyspace::*;
use crate::catalog::records::Erasure;
use crate::catalog::state::codec::KeyPart;
use crate::catalog::state::view::{Read, View};
use crate::error::Result;

/// Whoever was cut off from the cluster writes for so long at most what it does not know to be
/// deleted, microseconds.
pub const LATE_US: i64 = 3_600 * 1_000_000;

/// Keys that are to be removed, at least `limit` of them where there are so many.
pub(crate) struct Remains<'a, R> {
    catalog: &'a R,
    limit: usize,
    keys: Vec<Vec<u8>>,
}

/// The first keys of a deleted tenant.
pub(crate) fn remains(catalog: &impl Read, tenant: TenantId, limit: usize) -> Result<Vec<Vec<u8>>> {
    let mut found = Remains { catalog, limit, keys: Vec::new() };
    for (key, hash) in found.under::<TokenIds>(&tenant)? {
        found.keys.extend([Tokens::key(&hash), TokenIds::key(&key)]);
    }
    for (key, user) in found.under::<Users>(&tenant)? {
        found.keys.extend([UserEmails::key(&(user.email, tenant)), Users::key(&key)]);
    }
    for (key, shard) in found.under::<SourceShards>(&tenant)? {
        found.shard(shard)?;
        found.last([Shards::key(&shard), SourceShards::key(&key)]);
    }
    for (key, table) in found.under::<Tables>(&tenant)? {
        found.table(table.id)?;
        found.last([TableIds::key(&table.id), Tables::key(&key)]);
    }
    for (key, run) in found.under::<Runs>(&tenant)? {
        found.all::<ShardsRead>(&run.id)?;
        found.last([Runs::key(&key)]);
    }
    macro_rules! all {
        ($($space:ident),*) => { $(found.all::<$space>(&tenant)?;)* };
    }
    all!(
        Connectors,
        ConnectorNames,
        Secrets,
        Schedules,
        Webhooks,
        Sinks,
        PackPins,
        OpenRuns,
        QuietRuns,
        PastRuns,
        RunProfiles
    );
    all!(Histories, TableFreshness, TableQuality, Alerts, AlertCounts, Conditions, Counts);
    Ok(found.keys)
}

/// The first keys of a deleted table.
pub(crate) fn remains_of_table(
    catalog: &impl Read,
    table: TableId,
    limit: usize,
) -> Result<Vec<Vec<u8>>> {
    let mut found = Remains { catalog, limit, keys: Vec::new() };
    found.table(table)?;
    Ok(found.keys)
}

impl<R: Read> Remains<'_, R> {
    fn is_full(&self) -> bool {
        self.keys.len() >= self.limit
    }

    /// The first pairs whose keys begin so, as many as are still wanted.
    fn under<S: KeySpace>(&self, parts: &impl KeyPart) -> Result<Vec<(S::Key, S::Value)>> {
        let from = prefix_key::<S>(parts);
        let pairs = self.catalog.raw_range(
            &from,
            &end_of(&from),
            self.limit.saturating_sub(self.keys.len()),
        )?;
        pairs
            .into_iter()
            .map(|(key, value)| Ok((S::decode_key(&key)?, S::decode(&value)?)))
            .collect()
    }

    fn all<S: KeySpace>(&mut self, parts: &impl KeyPart) -> Result<()> {
        let keys = self.under::<S>(parts)?.into_iter().map(|(key, _)| S::key(&key));
        self.keys.extend(keys);
        Ok(())
    }

    /// Adds what others hung on, once they are all found.
    fn last<const N: usize>(&mut self, keys: [Vec<u8>; N]) {
        if !self.is_full() {
            self.keys.extend(keys);
        }
    }

    fn shard(&mut self, shard: ShardId) -> Result<()> {
        for (key, seq) in self.under::<Offsets>(&shard)? {
            self.keys.extend([BronzeCommits::key(&seq), Offsets::key(&key)]);
        }
        for (key, ()) in self.under::<Replays>(&shard)? {
            self.keys.extend([BronzeCommits::key(&key.1), Replays::key(&key)]);
        }
        self.all::<Packed>(&shard)
    }

    fn table(&mut self, table: TableId) -> Result<()> {
        macro_rules! all {
            ($($space:ident),*) => { $(self.all::<$space>(&table)?;)* };
        }
        all!(
            Files,
            DeletionVectors,
            IndexRuns,
            Manifests,
            EndedFiles,
            EndedVectors,
            Buckets,
            Queue,
            SilverCommits,
            GoldBuilds,
            IndexProbes,
            LookupCommits
        );
        Ok(())
    }
}

impl Erasure {
    /// Whether the store is to be looked through now.
    pub fn is_due(&self, now_us: i64) -> bool {
        self.gone_at.is_none()
            && self.looked_at.is_none_or(|at| now_us.saturating_sub(at) >= LATE_US)
    }
}

impl View<'_> {
    /// Whether the catalog still holds something of a deleted tenant.
    pub fn has_remains(&self, tenant: TenantId) -> Result<bool> {
        Ok(!remains(self, tenant, 1)?.is_empty())
    }

    /// Whether the catalog still holds something of a deleted table.
    pub fn has_remains_of_table(&self, table: TableId) -> Result<bool> {
        Ok(!remains_of_table(self, table, 1)?.is_empty())
    }
}
