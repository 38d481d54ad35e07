//! Merges a child table, whose rows are the elements of a list in the records of its parent.
//!
//! Each record gives a *head*, followed by its elements. A head never becomes a row. It has the
//! parent's version and operation, and [`KeyState`] orders it exactly as it orders the parent. The
//! elements of a head that wins replace the earlier ones, and those of any other are stale. The
//! head's index entry is a tombstone that holds the length of the list.

use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{
    Array as _, ArrayRef, FixedSizeBinaryArray, Int64Array, RecordBatch, StringArray, UInt32Array,
};
use lakewright_proto::{CommitSeq, RecordAddress, RecordOperation, ShardId};

use super::MergeSession;
use crate::error::Result;
use crate::keyindex::{Entry, State, record_id};
use crate::silver::merge::batch::{MergeBatch, column, key};
use crate::silver::merge::key_state::{Incoming, KeyState, NO_PARTITION, Place};
use crate::table::OutcomeCounts;

/// The `_origin` of a head.
pub const HEAD_ORIGIN: &str = "parent";

/// Starts the hash of a head's entry while the parent exists. The length of the list follows.
const LIVE_HEAD: u128 = u128::from_be_bytes(*b"list-length:\0\0\0\0");

/// Returns the source key of an element. That of the head has no number.
pub fn element_key(parent: &str, number: Option<u32>) -> String {
    match number {
        Some(number) => format!("{parent}[{number}]"),
        None => format!("{parent}[]"),
    }
}

/// Returns the parent's part of an element's source key.
pub fn parent_key(element: &str) -> &str {
    element.rsplit_once('[').map_or(element, |(parent, _)| parent)
}

/// What a record says about its list. A batch has it in place of the head's content hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ListHead {
    /// The number of elements that follow, or `None` if the file lacks the list, which then stays.
    pub length: Option<u32>,
    /// Whether the record counts as accepted. Otherwise some element is a dead letter.
    pub is_accepted: bool,
}

impl From<ListHead> for u128 {
    fn from(head: ListHead) -> Self {
        head.length.map_or(0, |length| Self::from(length) + 1) << 1 | Self::from(head.is_accepted)
    }
}

impl From<u128> for ListHead {
    fn from(bits: u128) -> Self {
        Self { length: (bits >> 1).checked_sub(1).map(|n| n as u32), is_accepted: bits & 1 == 1 }
    }
}

impl Entry {
    /// Returns the length of the list, if this is the head of a parent that exists.
    pub(crate) fn list_length(&self) -> Option<u32> {
        (self.hash >> 32 == LIVE_HEAD >> 32).then_some(self.hash as u32)
    }
}

/// The outcome of a session's last head, whose elements may continue in the next batch.
#[derive(Clone, Copy)]
pub(crate) enum LastHead {
    Stale,
    /// It has won with this version.
    Current(i64),
}

/// A change to one element.
struct Change {
    /// The element's row in the batch, or that of the head that removes it.
    row: u32,
    /// The number of the element to remove.
    removes: Option<u32>,
    version: i64,
}

fn texts<'a>(batch: &'a MergeBatch, name: &str) -> Result<&'a StringArray> {
    Ok(column(&batch.rows, name)?.as_string::<i32>())
}

impl MergeSession {
    /// Returns whether a batch belongs to a child table. A session of one starts with a head.
    pub(crate) fn has_lists(&self, batch: &MergeBatch) -> Result<bool> {
        let first = texts(batch, "_origin")?.iter().next().flatten();
        Ok(self.last_head.is_some() || first == Some(HEAD_ORIGIN))
    }

    /// Applies the heads of a batch. Returns the upserts and deletes of elements that follow from
    /// them, and counts the stale elements under the outcomes at `at`.
    pub(crate) async fn apply_heads(
        &mut self,
        commit: CommitSeq,
        batch: MergeBatch,
        at: usize,
    ) -> Result<MergeBatch> {
        let origins = texts(&batch, "_origin")?;
        let is_head = |row: &u32| origins.value(*row as usize) == HEAD_ORIGIN;
        let rows = 0..origins.len() as u32;
        let mut heads = batch.take(&UInt32Array::from_iter_values(rows.clone().filter(is_head)))?;
        let slots = self.load_key_states(&heads.keys, &heads.rows).await?;
        self.inherit_versions(&mut heads, &slots)?;
        let orphans = self.count_orphans(&heads, &slots).await?;
        let late = self.late_records(commit)?;
        let shards = column(&heads.rows, "_address_shard")?.as_primitive::<Int64Type>();
        let offsets = column(&heads.rows, "_address_offset")?.as_primitive::<Int64Type>();
        let mut changes = Vec::new();
        let mut stale = 0;
        let mut accepted = 0;
        let mut head = 0;
        for row in rows {
            if !is_head(&row) {
                match self.last_head {
                    Some(LastHead::Current(version)) => {
                        changes.push(Change { row, removes: None, version });
                    }
                    _ => stale += 1,
                }
                continue;
            }
            let list = ListHead::from(heads.content_hash[head]);
            let version = heads.versions.value(head);
            let address = RecordAddress {
                shard: ShardId(shards.value(head) as u64),
                offset: offsets.value(head) as u64,
            };
            let slot = &mut self.slots.states[slots[head]];
            let before = slot.entry.map_or(orphans[head], |old| old.list_length().unwrap_or(0));
            let incoming = Incoming {
                entry: Entry {
                    key: key(&heads.keys, head)?,
                    version,
                    commit,
                    address,
                    hash: 0,
                    partition_at: NO_PARTITION,
                    state: State::Tombstone,
                },
                operation: heads.operations[head],
                row,
                by_content: self.context.by_content,
                by_position: self.context.by_content && commit >= self.context.revised_from,
                is_earlier: late.as_ref().and_then(|l| l.precedes(address, slot.entry?.address)),
            };
            let is_current = apply_head(slot, incoming, list.length.unwrap_or(before));
            let after = slot.entry.and_then(|now| now.list_length()).unwrap_or(0);
            changes.extend((after..before).map(|n| Change { row, removes: Some(n), version }));
            self.last_head =
                Some(if is_current { LastHead::Current(version) } else { LastHead::Stale });
            accepted += i64::from(list.is_accepted);
            head += 1;
        }
        let counts = &mut self.outcomes[at].1;
        counts.stale += stale;
        counts.surplus += stale as i64 + changes.len() as i64 - accepted;
        self.changed_elements(&batch, &changes)
    }

    /// Counts the elements of each parent that has no head. Such rows exist if they were carried
    /// over from a table whose index is lost and whose records have expired.
    async fn count_orphans(&mut self, heads: &MergeBatch, slots: &[usize]) -> Result<Vec<u32>> {
        let scopes = texts(heads, "_key_scope")?;
        let parents = texts(heads, "_source_key")?;
        let mut lengths = vec![0; slots.len()];
        let mut open = Vec::from_iter(0..slots.len());
        open.retain(|head| self.slots.states[slots[*head]].entry.is_none());
        while !open.is_empty() {
            let name = |head: &usize| element_key(parents.value(*head), Some(lengths[*head]));
            let names = StringArray::from_iter_values(open.iter().map(name));
            let head_scopes =
                StringArray::from_iter_values(open.iter().map(|head| scopes.value(*head)));
            let keys = self.ids(head_scopes.iter().flatten(), &names)?;
            let columns: [(&str, ArrayRef); 2] =
                [("_key_scope", Arc::new(head_scopes)), ("_source_key", Arc::new(names))];
            let rows = RecordBatch::try_from_iter(columns)?;
            let mut slot_numbers = self.load_key_states(&keys, &rows).await?.into_iter();
            open.retain(|_| {
                slot_numbers.next().is_some_and(|at| self.slots.states[at].entry.is_some())
            });
            open.iter().for_each(|head| lengths[*head] += 1);
        }
        Ok(lengths)
    }

    fn ids<'a>(
        &self,
        scopes: impl Iterator<Item = &'a str>,
        names: &StringArray,
    ) -> Result<FixedSizeBinaryArray> {
        let c = &self.context;
        let mut scratch = Vec::new();
        let ids = scopes.zip(names).flat_map(|(scope, name)| {
            record_id(c.tenant, &c.entity, scope, name.unwrap_or_default(), &mut scratch)
        });
        Ok(FixedSizeBinaryArray::try_new(16, ids.collect::<Vec<u8>>().into(), None)?)
    }

    fn changed_elements(&self, batch: &MergeBatch, changes: &[Change]) -> Result<MergeBatch> {
        let mut out = batch.take(&UInt32Array::from_iter_values(changes.iter().map(|c| c.row)))?;
        let mut columns = out.rows.columns().to_vec();
        out.versions = Int64Array::from_iter_values(changes.iter().map(|c| c.version));
        columns[out.rows.schema_ref().index_of("_version")?] = Arc::new(out.versions.clone());
        if changes.iter().any(|change| change.removes.is_some()) {
            let source_keys = texts(&out, "_source_key")?;
            let names = changes.iter().enumerate().map(|(row, change)| match change.removes {
                Some(_) => element_key(source_keys.value(row), change.removes),
                None => source_keys.value(row).to_owned(),
            });
            let names = StringArray::from_iter_values(names);
            out.keys = self.ids(texts(&out, "_key_scope")?.iter().flatten(), &names)?;
            columns[out.rows.schema_ref().index_of("_source_key")?] = Arc::new(names);
        }
        // After an absence, any version restores the element.
        let operation =
            |c: &Change| c.removes.map_or(RecordOperation::Upsert, |_| RecordOperation::Absent);
        out.operations = changes.iter().map(operation).collect();
        out.rows = RecordBatch::try_new(out.rows.schema(), columns)?;
        Ok(out)
    }
}

/// Applies a head as if it were the parent's row. Returns whether its elements are now current.
fn apply_head(slot: &mut KeyState, head: Incoming, length: u32) -> bool {
    slot.place = slot.entry.and_then(|old| old.list_length()).map(|_| Place::Batch(head.row));
    let is_current = slot.apply(head, &mut OutcomeCounts::default()).writes;
    slot.place = None;
    if let Some(entry) = slot.entry.as_mut().filter(|_| is_current) {
        entry.hash = LIVE_HEAD | u128::from(length);
    }
    is_current
}
