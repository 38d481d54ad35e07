//! Digests of a bucket's live rows in key order. An external merge sort bounds memory use.

use std::sync::Arc;

use arrow::row::{RowConverter, SortField};
use arrow_array::RecordBatch;
use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use arrow_schema::{Field, SchemaRef};
use futures::TryStreamExt;
use lakewright_proto::{CommitSeq, FileId, RecordAddress, ShardId, boxed};
use roaring::RoaringTreemap;
use xxhash_rust::xxh3::xxh3_128;

use super::conformance::conform;
use crate::deletion_vector;
use crate::error::{Result, StorageError};
use crate::keyindex::{
    Entry, IndexTarget, Key, KeyIndex, LayerWriter, Merged, Ordinals, State, record_id,
};
use crate::silver::merge::batch::column;
use crate::silver::merge::context::SilverContext;
use crate::silver::merge::finish::DeadRows;
use crate::silver::read::{RowNumbers, current_rows_at, except, select};
use crate::table::{BucketState, DataFile, IndexRun};

/// Rows sorted in memory at a time, 48 bytes each.
const SORT_BUFFER_ROWS: usize = 400_000;
/// Layers of one tier that are merged into one, because reading takes about 1 MiB for each.
const FAN_IN: usize = 32;

/// Maximum number of duplicate keys reported individually.
const MAX_DUPLICATES: usize = 20;

/// A row's key, content hash and location.
struct Digest {
    key: Key,
    hash: u128,
    file: u32,
    row: u32,
}

/// What digests are for, which decides how much work they take.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// Comparison with the key index, which needs the row IDs.
    Index,
    /// Comparison with other digests, for which a cheaper hash of the key is enough.
    Pairs,
    /// Only [`Digests::sum`], so nothing is sorted.
    Sum,
}

/// The digests of a bucket, ready to be read in key order.
pub(crate) struct Digests {
    /// The number of live rows, including duplicates.
    pub rows: u64,
    /// With [`Purpose::Sum`], a checksum of the rows that does not depend on their order.
    pub sum: u128,
    target: IndexTarget,
    /// Sorted layers, by the number of times that they were merged.
    tiers: Vec<Vec<Vec<IndexRun>>>,
    /// The first duplicate pairs found within a single layer.
    duplicates: Vec<(State, State)>,
}

impl Digests {
    /// Hashes `columns` of every live row and writes sorted runs to `scratch`.
    #[boxed]
    pub async fn of(
        context: &SilverContext,
        state: &BucketState,
        scratch: &SilverContext,
        columns: &[usize],
        read: &(dyn Fn(u64) + Sync),
    ) -> Result<Self> {
        Self::of_rows(context, state, None, scratch, columns, Purpose::Index, read).await
    }

    /// Like [`Self::of`], but hashes only the `listed` rows, if any are given.
    #[boxed]
    pub(super) async fn of_rows(
        context: &SilverContext,
        state: &BucketState,
        listed: Option<&DeadRows>,
        scratch: &SilverContext,
        columns: &[usize],
        purpose: Purpose,
        read: &(dyn Fn(u64) + Sync),
    ) -> Result<Self> {
        let target = scratch.index_target();
        let mut me = Self { rows: 0, sum: 0, target, tiers: Vec::new(), duplicates: Vec::new() };
        let mut piece: Vec<Digest> = Vec::new();
        let hasher = Hasher::new(context, columns)?;
        let names = hasher.names();
        for (number, file) in (0u32..).zip(&state.files) {
            let (mut places, rows): (RowNumbers, RowNumbers) =
                match listed.map(|all| all.get(&file.id)) {
                    Some(None) => continue,
                    Some(Some(rows)) => {
                        (Box::new(rows.clone().into_iter()), Box::new(rows.clone().into_iter()))
                    }
                    None => {
                        let deleted = deleted(context, state, file).await?;
                        (except(0..file.rows, deleted.clone()), except(0..file.rows, deleted))
                    }
                };
            let mut batches =
                select(&context.store, file, rows, Some(&names), Some(&context.schema)).await?;
            while let Some(batch) = batches.try_next().await? {
                let batch = conform(&batch, &hasher.read)?;
                add(context, &hasher, purpose, &batch, number, &mut places, &mut piece)
                    .map_err(|e| StorageError::corrupt(&file.path, e.to_string()))?;
                me.rows += batch.num_rows() as u64;
                read(batch.num_rows() as u64);
                if purpose == Purpose::Sum {
                    let rows = piece
                        .drain(..)
                        .map(|d| xxh3_128([d.key, d.hash.to_le_bytes()].as_flattened()));
                    me.sum = rows.fold(me.sum, u128::wrapping_add);
                } else if piece.len() >= SORT_BUFFER_ROWS {
                    me.spill(&state.files, &mut piece).await?;
                }
            }
            if places.next().is_some() {
                return Err(StorageError::corrupt(
                    &file.path,
                    "the file has fewer rows than the catalog records",
                ));
            }
        }
        me.spill(&state.files, &mut piece).await?;
        Ok(me)
    }

    /// Sorts the buffer and writes it as a layer.
    async fn spill(&mut self, files: &[DataFile], piece: &mut Vec<Digest>) -> Result<()> {
        piece.sort_unstable_by_key(|d| u128::from_be_bytes(d.key));
        let place =
            |d: &Digest| files.get(d.file as usize).map(|f| State::Live { file: f.id, row: d.row });
        let duplicate = piece
            .windows(2)
            .filter(|w| w[0].key == w[1].key)
            .filter_map(|w| place(&w[0]).zip(place(&w[1])));
        self.duplicates
            .extend(duplicate.take(MAX_DUPLICATES.saturating_sub(self.duplicates.len())));
        // Keep one row per key. The row count reveals any duplicates.
        piece.dedup_by_key(|d| d.key);
        if piece.is_empty() {
            return Ok(());
        }
        let mut writer = LayerWriter::new(&self.target, 1, piece.len() as u64, Ordinals::ANY);
        for d in piece.drain(..) {
            let file = files.get(d.file as usize).map(|f| f.id);
            let file =
                file.ok_or_else(|| StorageError::corrupt("a digest", "its file is not listed"))?;
            writer.add(&entry(&d, file)).await?;
        }
        let layer = writer.finish().await?;
        Box::pin(self.push(layer)).await
    }

    /// Adds a layer and merges each tier that becomes full.
    async fn push(&mut self, mut layer: Vec<IndexRun>) -> Result<()> {
        for tier in 0..self.tiers.len() {
            self.tiers[tier].push(layer);
            if self.tiers[tier].len() < FAN_IN {
                return Ok(());
            }
            let runs = std::mem::take(&mut self.tiers[tier]).concat();
            let expected = runs.iter().map(|run| run.entries).sum();
            let mut writer = LayerWriter::new(&self.target, 1, expected, Ordinals::ANY);
            let mut merged = self.merged(&runs).await?;
            let mut others = Vec::new();
            while let Some(kept) = merged.next_with(|e| others.push(e.state)).await? {
                self.duplicates.extend(others.drain(..).map(|other| (other, kept.state)));
                self.duplicates.truncate(MAX_DUPLICATES);
                writer.add(&kept).await?;
            }
            layer = writer.finish().await?;
        }
        self.tiers.push(vec![layer]);
        Ok(())
    }

    async fn merged(&self, runs: &[IndexRun]) -> Result<Merged> {
        let index = KeyIndex::open(&self.target.store, runs, &self.target.cache).await?;
        Merged::open(index.runs()).await
    }

    /// Reads the digests in key order.
    #[boxed]
    pub async fn in_order(&self) -> Result<Merged> {
        self.merged(&self.tiers.concat().concat()).await
    }

    /// Returns roughly the first 20 pairs of rows with duplicate keys.
    #[boxed]
    pub async fn duplicates(&self) -> Result<Vec<(State, State)>> {
        let mut duplicates = self.duplicates.clone();
        let mut merged = self.in_order().await?;
        let mut others = Vec::new();
        while duplicates.len() < MAX_DUPLICATES {
            let Some(newest) = merged.next_with(|e| others.push(e.state)).await? else { break };
            duplicates.extend(others.drain(..).map(|other| (other, newest.state)));
        }
        Ok(duplicates)
    }
}

/// Hashes the compared columns of each row.
struct Hasher {
    /// The columns to read, starting with the key.
    read: SchemaRef,
    /// Indexes of the hashed columns in a batch.
    hashed: Vec<usize>,
}

impl Hasher {
    fn new(context: &SilverContext, columns: &[usize]) -> Result<Self> {
        let mut wanted =
            vec![context.schema.index_of("_key_scope")?, context.schema.index_of("_source_key")?];
        let hashed = columns.iter().map(|i| {
            wanted.iter().position(|w| w == i).unwrap_or_else(|| {
                wanted.push(*i);
                wanted.len() - 1
            })
        });
        let hashed = hashed.collect();
        Ok(Self { read: Arc::new(context.schema.project(&wanted)?), hashed })
    }

    fn names(&self) -> Vec<&str> {
        self.read.fields().iter().map(|f| f.name().as_str()).collect()
    }

    /// Returns each row's hash.
    fn hashes(&self, context: &SilverContext, batch: &RecordBatch) -> Result<Vec<u128>> {
        let mut hashes = hash_columns(batch, &self.hashed)?;
        if context.kept_upto.is_none() || batch.column_by_name("_commit_seq").is_none() {
            return Ok(hashes);
        }
        let mut columns = self.hashed.clone();
        columns.retain(|at| survives_alteration(context, self.read.field(*at)));
        let partial = hash_columns(batch, &columns)?;
        for (row, is_kept) in kept_rows(context, batch)?.into_iter().enumerate() {
            if is_kept {
                hashes[row] = partial[row];
            }
        }
        Ok(hashes)
    }
}

/// Returns each row's hash, or zeros if no columns are compared.
fn hash_columns(batch: &RecordBatch, columns: &[usize]) -> Result<Vec<u128>> {
    if columns.is_empty() {
        return Ok(vec![0; batch.num_rows()]);
    }
    let picked: Vec<_> = columns.iter().map(|i| Arc::clone(batch.column(*i))).collect();
    let fields = picked.iter().map(|values| SortField::new(values.data_type().clone()));
    let rows = RowConverter::new(fields.collect())?.convert_columns(&picked)?;
    Ok(rows.iter().map(|row| xxh3_128(row.as_ref())).collect())
}

/// Returns for each row whether a column change has kept it.
pub(super) fn kept_rows(context: &SilverContext, rows: &RecordBatch) -> Result<Vec<bool>> {
    let commits = column(rows, "_commit_seq")?.as_primitive::<Int64Type>();
    Ok(commits.values().iter().map(|seq| context.is_kept(CommitSeq(*seq as u64))).collect())
}

/// Returns whether a kept row has the value that a rebuild gives it. It names an earlier pack
/// version, and may come from a record that changed only a dropped column.
pub(super) fn survives_alteration(context: &SilverContext, field: &Field) -> bool {
    context.is_content(field) || field.name() == "_partition_at"
}

/// Returns the columns to compare. Lookup columns are included only if they are up to date.
pub(crate) fn compared_columns(context: &SilverContext) -> Vec<usize> {
    let unsettled = context.lookups.as_ref().filter(|l| !l.is_settled());
    let is_compared = |name: &str| unsettled.is_none_or(|l| !l.columns().any(|c| c == name));
    (0..context.schema.fields().len())
        .filter(|i| is_compared(context.schema.field(*i).name()))
        .collect()
}

/// Stores a digest as an index entry. Only the key, hash and location are meaningful.
fn entry(d: &Digest, file: FileId) -> Entry {
    Entry {
        key: d.key,
        version: 0,
        commit: CommitSeq(0),
        address: RecordAddress { shard: ShardId(0), offset: 0 },
        hash: d.hash,
        partition_at: 0,
        state: State::Live { file, row: d.row },
    }
}

async fn deleted(
    context: &SilverContext,
    state: &BucketState,
    file: &DataFile,
) -> Result<RoaringTreemap> {
    match state.deletion_vectors.iter().find(|v| v.data_file == file.id) {
        Some(v) => deletion_vector::read(&context.store, v).await,
        None => Ok(RoaringTreemap::new()),
    }
}

fn add(
    context: &SilverContext,
    hasher: &Hasher,
    purpose: Purpose,
    batch: &RecordBatch,
    file: u32,
    places: &mut impl Iterator<Item = u64>,
    out: &mut Vec<Digest>,
) -> Result<()> {
    let scopes = column(batch, "_key_scope")?.as_string::<i32>();
    let keys = column(batch, "_source_key")?.as_string::<i32>();
    let mut scratch = Vec::new();
    for (row, hash) in hasher.hashes(context, batch)?.into_iter().enumerate() {
        let place = places.next().ok_or_else(|| {
            StorageError::corrupt("the file", "it has more rows than the catalog records")
        })?;
        let scope = scopes.value(row);
        let key = keys.value(row);
        let key = match purpose {
            Purpose::Index => record_id(context.tenant, &context.entity, scope, key, &mut scratch),
            Purpose::Pairs | Purpose::Sum => {
                (xxh3_128(key.as_bytes()) ^ xxh3_128(scope.as_bytes()).rotate_left(1)).to_be_bytes()
            }
        };
        out.push(Digest { key, hash, file, row: place as u32 });
    }
    Ok(())
}

/// Reads one live row of a bucket.
pub(crate) async fn row_at(
    context: &SilverContext,
    state: &BucketState,
    place: State,
) -> Result<Option<RecordBatch>> {
    let State::Live { file, row } = place else { return Ok(None) };
    let Some(file) = state.files.iter().find(|f| f.id == file) else { return Ok(None) };
    let wanted: RoaringTreemap = std::iter::once(u64::from(row)).collect();
    let mut batches = current_rows_at(&context.store, file, &wanted, None, &context.schema).await?;
    match batches.try_next().await? {
        Some(batch) => Ok(Some(conform(&batch, &context.schema)?)),
        None => Ok(None),
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;
    use crate::silver::tests::context;

    #[tokio::test]
    async fn merged_tiers_keep_every_key_and_duplicate() {
        let c = context();
        let state = BucketState::default();
        let file = FileId::generate();
        let mut digests = Digests::of(&c, &state, &c, &[], &|_| ()).await.unwrap();
        // One duplicate is within a merged tier, and one spans two tiers.
        for key in [60].into_iter().chain((0..70).rev()).chain([61]) {
            let mut writer = LayerWriter::new(&digests.target, 1, 1, Ordinals::ANY);
            let digest = Digest { key: [key; 16], hash: u128::from(key), file: 0, row: 0 };
            writer.add(&entry(&digest, file)).await.unwrap();
            digests.push(writer.finish().await.unwrap()).await.unwrap();
        }
        assert_eq!(digests.tiers.iter().map(Vec::len).collect::<Vec<_>>(), [8, 2]);
        let mut sorted = digests.in_order().await.unwrap();
        for hash in (0..70).map(Some).chain([None]) {
            assert_eq!(sorted.next().await.unwrap().map(|entry| entry.hash), hash);
        }
        assert_eq!(digests.duplicates().await.unwrap().len(), 2);
    }
}
