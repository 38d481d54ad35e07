//! Splits one merge into key buckets, each with its own session. The sessions open the same state
//! and share no key, so their outputs combine into one delta. Nothing stored depends on the number
//! of key buckets.

use std::collections::{BTreeMap, BTreeSet};

use arrow::compute::{take, take_record_batch};
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Int64Type, TimestampMicrosecondType};
use arrow_array::{Array as _, ArrayRef, RecordBatch, UInt32Array};
use lakewright_proto::{CommitSeq, FileId, boxed};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use super::merge::batch::{MergeBatch, column, key};
use super::merge::context::SilverContext;
use super::merge::finish::{DeadRows, Ending, write_vectors};
use super::merge::session::MergeSession;
use crate::deletion_vector::{decode_blob, encode_blob};
use crate::error::Result;
use crate::keyindex::{KeyParts, NameColumns};
use crate::parquet::is_constant;
use crate::paths::Month;
use crate::table::{BucketState, OutcomeCounts, SilverDelta};

/// How the rows of a merge are shared among its key buckets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Division {
    /// Each takes an equal range of IDs from every commit.
    ById,
    /// Each takes whole commits, whose [stretches](KeyStretch) must not overlap.
    ByCommit,
}

/// Source keys that have one prefix and end in ascending numbers.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct KeyStretch {
    prefix_hash: u64,
    first: u64,
    last: u64,
    /// The number of keys.
    pub rows: u64,
}

impl KeyStretch {
    /// Returns `None` unless the batches have rows, and all their keys form one stretch.
    pub fn of(batches: &[MergeBatch]) -> Option<Self> {
        let mut span: Option<(&str, Self)> = None;
        for batch in batches {
            let names = NameColumns::of(&batch.rows);
            for row in 0..batch.rows.num_rows() {
                let KeyParts { prefix, number, .. } = KeyParts::of(names.texts(row)?.1);
                match &mut span {
                    Some((span_prefix, keys)) if *span_prefix == prefix && keys.last < number => {
                        keys.last = number;
                        keys.rows += 1;
                    }
                    Some(_) => return None,
                    None => {
                        let prefix_hash = xxh3_64(prefix.as_bytes());
                        let keys = Self { prefix_hash, first: number, last: number, rows: 1 };
                        span = Some((prefix, keys));
                    }
                }
            }
        }
        span.map(|(_, keys)| keys)
    }

    /// Returns false if no key can be in both.
    pub fn overlaps(self, other: Self) -> bool {
        self.prefix_hash == other.prefix_hash
            && self.first <= other.last
            && other.first <= self.last
    }
}

impl MergeBatch {
    /// Counts the months in a sample of the rows. Each key bucket needs a file for each.
    pub fn months(&self) -> Result<u64> {
        let times = column(&self.rows, "_partition_at")?.as_primitive::<TimestampMicrosecondType>();
        let sample = times.values().iter().step_by(times.len() / 1_000 + 1);
        Ok(sample.map(|at| Month::of_micros(*at)).collect::<BTreeSet<_>>().len() as u64)
    }

    /// Returns the rows of each of `count` key buckets. `count` must not be 0.
    pub fn divide(self, count: usize) -> Result<Vec<Self>> {
        let mut rows = vec![Vec::<u32>::new(); count];
        for row in 0..self.keys.len() {
            let [prefix, ..] = key(&self.keys, row)?;
            rows[usize::from(prefix) * count / 256].push(row as u32);
        }
        let all = self.with_inline_payloads()?;
        let constant = Vec::from_iter(all.rows.columns().iter().map(is_constant));
        let share = |rows: Vec<u32>| {
            let rows = UInt32Array::from(rows);
            let pick = |(column, is_constant): (&ArrayRef, &bool)| match is_constant {
                true => Ok(column.slice(0, rows.len())),
                false => take(column, &rows, None),
            };
            let columns = all.rows.columns().iter().zip(&constant).map(pick);
            let columns = columns.collect::<std::result::Result<_, _>>()?;
            all.with_rows(RecordBatch::try_new(all.rows.schema(), columns)?, &rows)
        };
        rows.into_iter().map(share).collect()
    }

    /// Returns these rows. They cannot share the compressed payloads of the whole batch.
    pub fn take(&self, rows: &UInt32Array) -> Result<Self> {
        let all = match &self.payload {
            Some(payload) => payload.fill(self.rows.clone())?,
            None => self.rows.clone(),
        };
        self.with_rows(take_record_batch(&all, rows)?, rows)
    }

    /// Completes a selection of the rows, which have these numbers.
    fn with_rows(&self, selected: RecordBatch, rows: &UInt32Array) -> Result<Self> {
        let numbers = || rows.values().iter().map(|row| *row as usize);
        let missing = self.missing.as_ref().map(|missing| take(missing, rows, None)).transpose()?;
        Ok(Self {
            rows: selected,
            keys: take(&self.keys, rows, None)?.as_fixed_size_binary().clone(),
            versions: take(&self.versions, rows, None)?.as_primitive::<Int64Type>().clone(),
            operations: numbers().map(|row| self.operations[row]).collect(),
            content_hash: numbers().map(|row| self.content_hash[row]).collect(),
            payload: None,
            missing: missing.map(|missing| missing.as_string::<i32>().clone()),
        })
    }
}

/// The result of one key bucket's session.
#[derive(Debug, Serialize, Deserialize)]
pub struct KeyBucketOutput {
    /// It has deletion vectors only for the files that it adds.
    delta: SilverDelta,
    /// The replaced rows of older files, which all key buckets share, as deletion vector blobs.
    replaced: Vec<(FileId, Vec<u8>)>,
}

impl MergeSession {
    /// Finishes one key bucket of a merge whose last commit is `to`.
    #[boxed]
    pub async fn finish_key_bucket(mut self, to: CommitSeq) -> Result<KeyBucketOutput> {
        // All change rows of a merge name the same commit.
        self.apply_empty(to)?;
        let mut replaced = Vec::new();
        for (file, rows) in std::mem::take(&mut self.dead_old) {
            replaced.push((file, encode_blob(&rows)?));
        }
        Ok(KeyBucketOutput { delta: Box::pin(self.end(Ending::KeyBucket)).await?, replaced })
    }
}

/// Combines the outputs of all key buckets of a merge, and writes the older files' deletion vectors.
#[boxed]
pub async fn combine(
    context: &SilverContext,
    state: &BucketState,
    commits: &[CommitSeq],
    division: Division,
    outputs: Vec<KeyBucketOutput>,
) -> Result<SilverDelta> {
    let mut whole = SilverDelta::default();
    let mut dead = DeadRows::new();
    let mut outcomes: BTreeMap<_, _> =
        commits.iter().map(|commit| (*commit, OutcomeCounts::default())).collect();
    for (number, KeyBucketOutput { mut delta, replaced }) in (0..).zip(outputs) {
        if division == Division::ByCommit {
            // The sorted runs of one layer must have separate ranges of IDs.
            delta.index_added.iter_mut().for_each(|run| run.level_order += number);
        }
        whole.added.extend(delta.added);
        whole.changes.extend(delta.changes);
        whole.deletion_vectors.extend(delta.deletion_vectors);
        whole.index_added.extend(delta.index_added);
        for (commit, counts) in delta.outcomes {
            outcomes.entry(commit).or_default().add(&counts);
        }
        for (file, rows) in replaced {
            *dead.entry(file).or_default() |= decode_blob("a key bucket's output", &rows)?;
        }
    }
    whole.outcomes = outcomes.into_iter().collect();
    whole.deletion_vectors.extend(write_vectors(context, state, &[], dead).await?);
    Ok(whole)
}
