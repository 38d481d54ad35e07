//! Takes batches of new keys without a slot for each. Their rows are indexed by a range run.
//!
//! The keys must end in numbers that ascend, which proves them unique. They are new if neither the
//! index nor the session reaches into those numbers, or if a lookup finds none of them.

use arrow_array::Array as _;
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Int64Type, TimestampMicrosecondType};
use lakewright_proto::{CommitSeq, RecordAddress, RecordOperation, ShardId};
use roaring::RoaringBitmap;

use super::MergeSession;
use super::versions::NO_VERSION;
use crate::error::{Result, StorageError};
use crate::keyindex::{NameColumns, Names, RangeRow, record_id};
use crate::silver::merge::appended::{Appended, Ascending, STRETCHES_PER_RUN, Stretch};
use crate::silver::merge::batch::{MergeBatch, column, key};

impl MergeSession {
    /// Returns the keys of a batch if each of its records inserts a row that a range run can index.
    pub(super) async fn new_keys(
        &mut self,
        commit: CommitSeq,
        batch: &MergeBatch,
    ) -> Result<Option<Ascending>> {
        let c = &self.context;
        let Some(min_range_rows) = c.min_range_rows else { return Ok(None) };
        // A row cannot show that its record omitted columns, or that its hash omits annotations.
        let is_plain = commit >= c.revised_from
            && batch.missing.is_none()
            && !self.kept.is_on
            && self.last_head.is_none()
            && batch.operations.iter().all(|operation| *operation == RecordOperation::Upsert)
            && !batch.versions.values().contains(&NO_VERSION);
        let limit = batch.keys.len() as u64 * STRETCHES_PER_RUN / min_range_rows.max(1);
        if !is_plain || limit == 0 {
            return Ok(None);
        }
        let Some(keys) = Ascending::of(batch, &self.appends, limit as usize) else {
            return Ok(None);
        };
        let ids = batch.keys.value_data().as_chunks::<16>().0;
        if self.ordinals.overlaps(keys.ordinals)
            && ids.iter().any(|id| self.slots.get(id).is_some())
        {
            return Ok(None);
        }
        // Keys in the gaps of a range run take slots too, so that such runs do not pile up.
        for stretch in &keys.stretches {
            let (first, last) = keys.bounds(stretch);
            if self.index.has_range(&stretch.series, first, last).await? {
                return Ok(None);
            }
        }
        if self.index.overlaps_sorted(keys.ordinals) {
            let names = Names::outside_ranges(keys.ordinals);
            // The first key alone reveals most updates.
            for ids in [&ids[..1], ids] {
                let mut ids = ids.to_vec();
                ids.sort_unstable_by_key(|id| u128::from_be_bytes(*id));
                let mut is_known = false;
                self.index.newest(&ids, &names, |_, _| is_known = true).await?;
                if is_known {
                    return Ok(None);
                }
            }
        }
        Ok(Some(keys))
    }

    /// Inserts all rows of a batch, and counts them under the outcomes at `at`.
    pub(super) async fn append(
        &mut self,
        commit: CommitSeq,
        mut batch: MergeBatch,
        keys: Ascending,
        at: usize,
    ) -> Result<()> {
        self.require_own_ids(&batch)?;
        batch.hash_annotations()?;
        let column = |name: &str| column(&batch.rows, name);
        let shards = column("_address_shard")?.as_primitive::<Int64Type>().values();
        let offsets = column("_address_offset")?.as_primitive::<Int64Type>().values();
        let times = column("_partition_at")?.as_primitive::<TimestampMicrosecondType>().values();
        let all = Vec::from_iter(0..batch.keys.len() as u32);
        let locations = self.write(commit, &batch, &all, times.to_vec()).await?;
        let files = self.files.ids();
        let appended = |row: usize| RangeRow {
            number: keys.numbers[row],
            version: batch.versions.value(row),
            commit,
            address: RecordAddress {
                shard: ShardId(shards[row] as u64),
                offset: offsets[row] as u64,
            },
            partition_at: times[row],
            file: files[locations[row].0 as usize],
            row: locations[row].1,
        };
        for Stretch { series, rows } in keys.stretches {
            self.appends.0.entry(series.id).or_default().push(Appended {
                series,
                hashes: batch.content_hash[rows.clone()].to_vec(),
                rows: rows.map(appended).collect(),
                moved: RoaringBitmap::new(),
            });
        }
        self.outcomes[at].1.inserted += all.len() as u64;
        Ok(())
    }

    /// Checks on the first row that a range run will compute the IDs that the batch has.
    fn require_own_ids(&self, batch: &MergeBatch) -> Result<()> {
        let c = &self.context;
        let id = |(scope, key)| record_id(c.tenant, &c.entity, scope, key, &mut Vec::new());
        if NameColumns::of(&batch.rows).texts(0).map(id) != Some(key(&batch.keys, 0)?) {
            let why = format!("its IDs do not belong to the entity {}", c.entity);
            return Err(StorageError::corrupt("a batch", why));
        }
        Ok(())
    }
}
