//! Reads retention policies, legal holds and the extent of expired data.

use std::collections::HashMap;

use lakewright_proto::{CommitSeq, FileId, Layer, RecordAddress, ShardId, TableId, TenantId};
use lakewright_storage::error::Result;

use crate::keyspace::*;
use crate::records::*;
use crate::state::view::{Read, View};

/// Returns the shards that feed a Silver table.
pub(crate) fn shards_of(catalog: &impl Read, table: &Table) -> Result<Vec<Shard>> {
    let mut shards = Vec::new();
    for ((_, _, stream, _), id) in catalog.scan::<SourceShards>(&table.tenant_id)? {
        if table.streams.contains(&stream) {
            shards.extend(catalog.get::<Shards>(&id)?);
        }
    }
    Ok(shards)
}

/// Returns a hold that covers a table. Holds on subjects count only if `subjects` is set, for
/// callers that cannot examine the rows.
pub(crate) fn hold_on(catalog: &impl Read, table: &Table, subjects: bool) -> Result<Option<Hold>> {
    for (_, hold) in catalog.scan::<Holds>(&table.tenant_id)? {
        let covers = match &hold.scope {
            HoldScope::Tenant => true,
            HoldScope::Subject(_) => subjects,
            HoldScope::Table(layer, name) => {
                match catalog.get::<Tables>(&(table.tenant_id, *layer, name.clone()))? {
                    Some(stored) if stored.id == table.id || stored.changes == Some(table.id) => {
                        true
                    }
                    Some(stored) if table.layer == Layer::Bronze => {
                        shards_of(catalog, &stored)?.iter().any(|s| s.bronze_table == table.id)
                    }
                    _ => false,
                }
            }
        };
        if covers {
            return Ok(Some(hold));
        }
    }
    Ok(None)
}

/// Returns the first commit of a shard that a merge or a rebuild has yet to read.
pub fn first_needed(catalog: &impl Read, shard: &Shard) -> Result<CommitSeq> {
    let zero = CommitSeq(0);
    let mut first = CommitSeq(u64::MAX);
    for (_, table) in catalog.scan::<Tables>(&(shard.tenant_id, Layer::Silver))? {
        let is_fed = table.streams.contains(&shard.stream);
        let is_held = catalog.get::<OpenOperations>(&(table.tenant_id, table.name))?.is_some();
        if is_fed && (is_held || table.pending_rebuild.is_some()) {
            return Ok(zero);
        }
        let queued = catalog.between::<Queue>(&(table.id, zero), &(table.id, first), 1)?;
        first = queued.first().map_or(first, |((_, seq), ())| *seq);
        // A queued replay reads records that are older than its own commit.
        if let Some(((_, seq), ())) = queued.first().filter(|_| is_fed) {
            let later = (shard.id, CommitSeq(u64::MAX));
            if !catalog.between::<Replays>(&(shard.id, *seq), &later, 1)?.is_empty() {
                return Ok(zero);
            }
        }
    }
    Ok(first)
}

impl View<'_> {
    /// Returns a tenant's retention and tiering policy.
    pub fn lifecycle_policy(&self, tenant: TenantId) -> Result<LifecyclePolicy> {
        Ok(self.get::<LifecyclePolicies>(&tenant)?.unwrap_or_default())
    }

    /// Returns a tenant's legal holds.
    pub fn holds(&self, tenant: TenantId) -> Result<Vec<Hold>> {
        Ok(self.scan::<Holds>(&tenant)?.into_iter().map(|(_, hold)| hold).collect())
    }

    /// Returns a tenant hold or table hold that covers a table.
    pub fn hold_on(&self, table: &Table) -> Result<Option<Hold>> {
        hold_on(self, table, false)
    }

    /// Returns the first offset of a shard that has not expired.
    pub fn first_retained(&self, shard: ShardId) -> Result<u64> {
        Ok(self.get::<ExpiredRanges>(&shard)?.unwrap_or_default().last().map_or(0, |r| r.end))
    }

    /// Returns a message that says when a record expired, if it has.
    pub fn expiry_notice(&self, address: RecordAddress) -> Result<Option<String>> {
        let ranges = self.get::<ExpiredRanges>(&address.shard)?.unwrap_or_default();
        let day = |at| chrono::DateTime::from_timestamp_micros(at).unwrap_or_default().date_naive();
        Ok(ranges.iter().find(|range| address.offset < range.end).map(|range| {
            let when = match (day(range.expired.first), day(range.expired.last)) {
                (first, last) if first == last => format!("on {first}"),
                (first, last) => format!("between {first} and {last}"),
            };
            format!("source record {address} expired {when} under the Bronze retention period")
        }))
    }

    /// Returns the first retained offset of each shard of a Silver table, or `None` if nothing has
    /// expired, so that Bronze alone reproduces the table.
    pub fn retained_offsets(&self, table: &Table) -> Result<Option<HashMap<ShardId, u64>>> {
        self.retained_without(table, &self.withdrawn_from(table)?)
    }

    /// Like [`Self::retained_offsets`], for a table that does not need the `withdrawn` records.
    pub fn retained_without(
        &self,
        table: &Table,
        withdrawn: &RecordSet,
    ) -> Result<Option<HashMap<ShardId, u64>>> {
        let mut offsets = HashMap::new();
        for shard in shards_of(self, table)? {
            offsets.insert(shard.id, self.first_retained(shard.id)?);
        }
        offsets.retain(|shard, first| {
            *first > 0 && !withdrawn.exclude(*shard, &[(0, *first)]).is_empty()
        });
        let has_expired = Expiry { notice: None, ..self.expiry(table.id)? } != Expiry::default();
        Ok((!offsets.is_empty() || has_expired).then_some(offsets))
    }

    /// Returns what retention has removed from a table.
    pub fn expiry(&self, table: TableId) -> Result<Expiry> {
        Ok(self.get::<Expiries>(&table)?.unwrap_or_default())
    }

    /// Returns when retention last removed rows from a table or from its changes.
    pub fn last_expiry(&self, table: &Table) -> Result<Option<i64>> {
        let changes = table.changes.map(|id| self.expiry(id)).transpose()?.unwrap_or_default();
        Ok(self.expiry(table.id)?.removed_at.max(changes.removed_at))
    }

    /// Returns a data file's tier, unless it is in Standard.
    pub fn tier(&self, table: TableId, file: FileId) -> Result<Option<FileTier>> {
        self.get::<FileTiers>(&(table, file))
    }
}
