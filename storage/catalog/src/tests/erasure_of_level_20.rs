//! The batches in which builds up to level 20 erase tenants and tables. Such nodes apply the same
//! log during an upgrade, so this reference is never edited.

use lakewright_proto::{ShardId, TableId, TenantId};
use lakewright_storage::error::Result;

use crate::codec::{KeyPart, end_of};
use crate::keyspace::*;
use crate::state::view::Read;

/// Collects keys to erase until there are at least `limit`.
struct KeyCollector<'a, R> {
    catalog: &'a R,
    limit: usize,
    keys: Vec<Vec<u8>>,
}

/// Returns the next keys to erase for a deleted tenant.
pub(super) fn remaining_keys(
    catalog: &impl Read,
    tenant: TenantId,
    limit: usize,
) -> Result<Vec<Vec<u8>>> {
    let mut collector = KeyCollector { catalog, limit, keys: Vec::new() };
    for (key, hash) in collector.under::<TokenIds>(&tenant)? {
        if let Some(detail) = catalog.get::<TokenDetails>(&key)? {
            collector.keys.extend(detail.parent.map(|(_, id)| TokenChildren::key(&(id, key.1))));
            collector.keys.push(TokenDetails::key(&key));
        }
        collector.keys.extend([Tokens::key(&hash), TokenIds::key(&key)]);
    }
    for (key, user) in collector.under::<Users>(&tenant)? {
        let password = crate::records::Password::key(&user);
        collector
            .keys
            .extend(catalog.get::<Passwords>(&password)?.map(|_| Passwords::key(&password)));
        collector.keys.extend([UserEmails::key(&(user.email, tenant)), Users::key(&key)]);
    }
    for (key, shard) in collector.under::<SourceShards>(&tenant)? {
        collector.shard(shard)?;
        collector.last([Shards::key(&shard), SourceShards::key(&key)]);
    }
    for (key, table) in collector.under::<Tables>(&tenant)? {
        collector.table(table.id)?;
        collector.last([TableIds::key(&table.id), Tables::key(&key)]);
    }
    for (key, run) in collector.under::<Runs>(&tenant)? {
        collector.all::<ShardsRead>(&run.id)?;
        collector.last([Runs::key(&key)]);
    }
    macro_rules! all {
        ($($space:ident),*) => { $(collector.all::<$space>(&tenant)?;)* };
    }
    all!(Connectors, ConnectorNames, Secrets, Schedules, Webhooks);
    all!(LineageQueues, LineageEvents, Sinks, LifecyclePolicies);
    all!(TenantRules, Holds, Closings, PackPins, PastRates);
    all!(OpenRuns, QuietRuns, StreamReads, PastRuns, RunProfiles);
    all!(StreamStates, Histories, TableFreshness, TableQuality);
    all!(Alerts, AlertCounts, Conditions, Counts);
    all!(AccessDays, AccessPeriods, AccessTallies);
    all!(Dismissals, ViewVersions, AuditDays, AuditTallies, OpenOperations, OperationRuns);
    all!(IdentityProviders, ExternalAccounts, TokenLimits, Bookmarks, DeletedTables, Damages);
    all!(Watches);
    all!(SubjectErasures, ErasedKeys, RewrittenFiles, ErasureCounters, BannedFiles, Renamings);
    Ok(collector.keys)
}

/// Returns the next keys to erase for a deleted table.
pub(super) fn remaining_table_keys(
    catalog: &impl Read,
    table: TableId,
    limit: usize,
) -> Result<Vec<Vec<u8>>> {
    let mut collector = KeyCollector { catalog, limit, keys: Vec::new() };
    collector.table(table)?;
    Ok(collector.keys)
}

impl<R: Read> KeyCollector<'_, R> {
    fn is_full(&self) -> bool {
        self.keys.len() >= self.limit
    }

    /// Returns the first pairs with a prefix, up to the remaining limit.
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

    /// Adds parent keys if all their children have been collected.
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
        self.all::<ExpiredRanges>(&shard)?;
        self.all::<Withdrawals>(&shard)?;
        self.all::<Deliveries>(&shard)?;
        if let Some(stored) = self.catalog.get::<Shards>(&shard)? {
            self.all::<LateDeliveries>(&(stored.tenant_id, stored.stream, shard))?;
        }
        self.all::<Packed>(&shard)
    }

    fn table(&mut self, table: TableId) -> Result<()> {
        macro_rules! all {
            ($($space:ident),*) => { $(self.all::<$space>(&table)?;)* };
        }
        all!(Files, DeletionVectors, IndexRuns, RebuildStages);
        all!(Manifests, EndedFiles, EndedVectors, Buckets, Queue);
        all!(SilverCommits, GoldBuilds, IndexProbes, TableEvents);
        all!(Operations, Expiries, FileTiers, LookupCommits);
        Ok(())
    }
}
