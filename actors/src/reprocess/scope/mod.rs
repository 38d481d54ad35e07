//! Limits a rebuild to the keys that a change can affect.
//!
//! A key's row depends only on that key's records. So a rebuild may keep every row except those of
//! *touched* records: the ones that a revision withdraws or restores, and the ones that the new pack
//! version reads differently. It merges all records of their keys again. Whenever the others cannot
//! be shown to be unaffected, there is no scope and the whole table is rebuilt.

mod addresses;
mod affected;
mod alteration;
mod expired;
mod results;

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, RecordBatch};
use arrow_schema::Schema;
use lakewright_catalog::records::{BronzeCommit, Expiry, RecordSet, Table};
use lakewright_proto::{CommitSeq, RecordAddress, boxed};
use lakewright_storage::keyindex::Key;
use lakewright_storage::pack::Pack;
use lakewright_storage::silver::rebuild::patch::Patch;
use lakewright_storage::silver::{HEAD_ORIGIN, MergeBatch, SilverContext};
use lakewright_storage::table::BucketState;
use lakewright_storage::table::adapt::{former_names, user_id};
use lakewright_storage::table::stored_schema::decode_schema;

pub(crate) use self::addresses::Addresses;
use self::affected::{Affected, Version};
use self::alteration::{Alteration, Successors, keeps_keys};
use self::results::{Search, Wanted, results_of};
use super::commits::{Commits, feeds, is_of, rebuild_pack};
use super::selection::Selection;
use crate::error::WorkError;
use crate::pipeline::PipelineOutput;
use crate::services::Services;
use crate::supervision::merge::from_bronze::{offsets_of, revalidate_all};

/// The most touched records. Each key takes a few hundred bytes of memory.
const MAX_TOUCHED: u64 = 500_000;
/// The most records to merge again, during which the table's other merges wait.
const MAX_RECORDS: u64 = 2_000_000;
/// The most heads and elements that those records may have in a child table.
const MAX_ELEMENTS: usize = 2_000_000;

/// The keys to rebuild.
#[derive(Default)]
pub(crate) struct Scope {
    /// The last commit whose rows may then come from a pack version with other columns.
    pub kept_upto: Option<CommitSeq>,
    /// The touched records, and all records in effect that share a source key with one.
    records: Addresses,
    /// Those source keys, sorted.
    source_keys: Arc<[String]>,
    /// The row IDs of the touched records.
    keys: Vec<Key>,
    /// The withdrawn records, if others have expired. Only their rows may then be replaced, because
    /// any other row may have values from an expired record.
    replaceable: Option<RecordSet>,
    /// The touched records that have expired.
    expired: RecordSet,
    is_child: bool,
}

impl Scope {
    /// Returns whether all rows stay as they are.
    pub fn is_empty(&self) -> bool {
        self.source_keys.is_empty()
    }

    /// Returns those of a commit's offsets that must be merged again.
    pub fn limit(&self, commit: &BronzeCommit, offsets: &[(u64, u64)]) -> Vec<(u64, u64)> {
        self.records.among(commit.shard, offsets)
    }

    /// Returns whether rows have the expected keys. A quality result that a replay or rebuild wrote
    /// under another key definition can name a record of any other key.
    pub fn covers(&self, batches: &[MergeBatch]) -> bool {
        let mut keys = batches.iter().flat_map(|batch| record_keys(&batch.rows, self.is_child));
        keys.all(|key| key.is_some_and(|key| is_listed(&self.source_keys, key)))
    }

    fn is_small(&self) -> bool {
        self.records.count() <= MAX_RECORDS && (!self.is_child || self.keys.len() <= MAX_ELEMENTS)
    }

    /// Compares the rebuilt keys with the live ones. Returns `None` if the search missed a record.
    pub async fn patch(
        &self,
        context: &SilverContext,
        live: &BucketState,
        rebuilt: &BucketState,
    ) -> Result<Option<Patch>, WorkError> {
        let patch = Patch::of(context, live, rebuilt, self.keys.clone()).await?;
        let is_complete = patch.sources.iter().all(|source| {
            self.records.contains(*source)
                && self.replaceable.as_ref().is_none_or(|records| records.contains(*source))
        });
        Ok(is_complete.then_some(patch))
    }
}

/// Returns the source keys of the records of some rows. In a child table, the heads have them.
fn record_keys(rows: &RecordBatch, is_child: bool) -> impl Iterator<Item = Option<&str>> {
    let origins = rows["_origin"].as_string::<i32>();
    let keys = rows["_source_key"].as_string::<i32>().iter().zip(origins);
    keys.filter(move |(_, origin)| !is_child || *origin == Some(HEAD_ORIGIN)).map(|(key, _)| key)
}

fn is_listed(sorted: &[String], key: &str) -> bool {
    sorted.binary_search_by(|other| other.as_str().cmp(key)).is_ok()
}

/// Visits the records of an entity that have a key, even if they are rejected.
fn each_key(output: &PipelineOutput, entity: &str, mut visit: impl FnMut(RecordAddress, &str)) {
    let keys = output.quality["source_key"].as_string::<i32>();
    for (row, address) in results_of(&output.quality, entity).filter(|(row, _)| keys.is_valid(*row))
    {
        visit(address, keys.value(row));
    }
}

/// Matches columns by ID. Returns `None` if the files may have wrong values for a column of `new`.
fn successors(old: &Schema, new: &Schema) -> Result<Option<Successors>, WorkError> {
    let former = former_names(old)?;
    let mut successors: Successors =
        old.fields().iter().map(|was| (was.name().clone(), None)).collect();
    for is in new.fields() {
        let Some(id) = user_id(is) else { continue };
        match old.fields().iter().find(|was| user_id(was) == Some(id)) {
            Some(was) if was.data_type() == is.data_type() => {
                successors.insert(was.name().clone(), Some(is.name().clone()));
            }
            None if former.iter().all(|dropped| dropped.id != id) => {}
            _ => return Ok(None),
        }
    }
    Ok(Some(successors))
}

/// A table, and the pack version, columns and records that it is to have.
pub(crate) struct Change<'a> {
    pub services: &'a Services,
    pub table: &'a Table,
    pub live: &'a BucketState,
    pub pack: &'a Arc<Pack>,
    pub schema: &'a Schema,
    pub selection: &'a Selection,
    /// Whether it is an export that replaces a part of the table.
    pub replaces_slice: bool,
}

impl Change<'_> {
    /// Returns the keys to rebuild, or `None` for all.
    #[boxed]
    pub async fn scope(&self) -> Result<Option<Scope>, WorkError> {
        let Some(new) = Version::of(self.pack, self.table) else { return Ok(None) };
        if !self.may_keep_rows(&new)? {
            return Ok(None);
        }
        let Some(mut scope) = self.touched(&new, CommitSeq(0)).await? else { return Ok(None) };
        if scope.records.count() > 0 {
            self.read_keys(&mut scope).await?;
            self.add_records_of_keys(&new, CommitSeq(0), &mut scope).await?;
        }
        Ok(scope.is_small().then_some(scope))
    }

    /// Updates a scope that was computed at an `earlier` watermark.
    #[boxed]
    pub async fn extend(
        &self,
        mut scope: Scope,
        earlier: CommitSeq,
    ) -> Result<Option<Scope>, WorkError> {
        let Some(new) = Version::of(self.pack, self.table) else { return Ok(None) };
        let from = CommitSeq(earlier.0 + 1);
        let Some(later) = self.touched(&new, from).await? else { return Ok(None) };
        if !later.records.is_subset(&scope.records) {
            return self.scope().await;
        }
        // The later commits were compared with outdated content hashes.
        let is_altered = scope.kept_upto == Some(earlier);
        scope.kept_upto = if is_altered { Some(self.live.watermark) } else { later.kept_upto };
        self.add_records_of_keys(&new, from, &mut scope).await?;
        Ok(scope.is_small().then_some(scope))
    }

    fn commits(&self, from: CommitSeq) -> Commits<'_> {
        Commits::between(self.services, self.table, from, self.live.watermark)
    }

    /// Returns the version that produced the live rows of a commit.
    fn producer(&self, commit: &BronzeCommit) -> Result<Option<Version>, WorkError> {
        Version::stored(
            self.services,
            self.table,
            rebuild_pack(commit, self.table).unwrap_or(&commit.pack),
        )
    }

    fn may_keep_rows(&self, new: &Version) -> Result<bool, WorkError> {
        let Self { services, table, .. } = *self;
        let streams = new.entity().streams();
        if let Some(last) = &table.last_rebuild {
            let rebuilt = Version::stored(services, table, &last.pack)?;
            if rebuilt.is_none_or(|rebuilt| rebuilt.entity().streams() != streams) {
                return Ok(false);
            }
        }
        let view = services.catalog.view();
        let spares_expired = self.replaces_slice
            && table.pack.as_deref() == Some(self.pack.hash())
            && new.entity().operation().is_none()
            && Expiry { notice: None, ..view.expiry(table.id)? } == Expiry::default();
        // With `versions: all`, a rebuild writes each version to the change table again.
        Ok(!self.live.files.is_empty()
            && table.streams == streams
            && !new.entity().keeps_versions()
            && (table.parent.is_none() || self.replaces_slice)
            && table.pending_rebuild.as_ref().is_none_or(|request| request.may_keep_rows)
            && (spares_expired || self.expired()?.is_none()))
    }

    /// Returns the expired records, if the table depends on any before or after the change.
    fn expired(&self) -> Result<Option<RecordSet>, WorkError> {
        let view = self.services.catalog.view();
        let before = view.retained_offsets(self.table)?;
        let after = view.retained_without(self.table, &self.selection.withdrawn)?;
        let mut expired = None;
        for shards in [before, after].into_iter().flatten() {
            let all: &mut RecordSet = expired.get_or_insert_default();
            shards.into_iter().for_each(|(shard, first)| all.insert(shard, &(0..first).into()));
        }
        Ok(expired)
    }

    /// Returns a scope with the touched records, if they are fewer than the table's records.
    #[boxed]
    async fn touched(&self, new: &Version, from: CommitSeq) -> Result<Option<Scope>, WorkError> {
        let Self { services, table, selection: after, .. } = *self;
        let stored = decode_schema(&table.name, &table.schema_ipc)?;
        let Some(successors) = successors(&stored, self.schema)? else { return Ok(None) };
        let before = Selection::of(services, table, self.pack, None).await?;
        let revised_from = services.catalog.view().revised_from(table)?;
        let in_effect =
            services.catalog.view().all_records(table)?.without(&after.withdrawn).count();
        let limit = in_effect.saturating_sub(1).min(MAX_TOUCHED);
        let moved = after
            .withdrawn
            .without(&before.withdrawn)
            .with(&before.withdrawn.without(&after.withdrawn));
        let all_expired = self.expired()?;
        let retained = all_expired.as_ref().map_or_else(|| moved.clone(), |all| moved.without(all));
        let expired = moved.without(&retained);
        // The key of an expired record is in its row, but an empty list has none.
        let is_child = table.parent.is_some();
        if moved.count() > limit || is_child && !expired.is_empty() {
            return Ok(None);
        }
        let mut records = Addresses::default();
        for (shard, offsets) in moved.shards() {
            for range in offsets.ranges() {
                records.insert_ranges(*shard, &[(range.start, range.end - range.start)]);
            }
        }
        after.superseded_differently(&before, services, table, |at| records.insert(at)).await?;
        let mut invalid = Search::new(services, table).await?;
        let mut commits = self.commits(from);
        let mut altered: HashMap<String, Affected<'_>> = HashMap::new();
        while let Some(commit) = commits.next_where(|c, t| is_of(c, t) || feeds(c, t)).await? {
            let merged = before.offsets(&commit);
            if merged.is_empty() {
                continue;
            }
            let is_regular =
                is_of(&commit, table) && feeds(&commit, table) && commit.seq >= revised_from;
            let old = self.producer(&commit)?.filter(|_| is_regular && records.count() <= limit);
            let Some(old) = old else { return Ok(None) };
            let hash = old.pack.hash().to_owned();
            let kept = after.withdrawn.exclude(commit.shard, &merged);
            if hash == self.pack.hash() || kept.is_empty() && keeps_keys(old.entity(), new.entity())
            {
                continue;
            }
            let mut affected = match altered.remove(&hash) {
                Some(cached) => cached,
                None => match Alteration::between(old.entity(), new.entity(), &successors) {
                    Some(alteration) => Affected::new(services, table, old, alteration),
                    None => return Ok(None),
                },
            };
            affected.find(&commit, &kept, &mut invalid, &mut records).await?;
            altered.insert(hash, affected);
        }
        invalid.run(Wanted::Invalid, &mut records, limit).await?;
        let kept_upto = match altered.is_empty() {
            true => table.last_rebuild.as_ref().and_then(|rebuilt| rebuilt.kept_upto),
            false => Some(self.live.watermark),
        };
        let replaceable = all_expired.map(|_| after.withdrawn.clone());
        let scope =
            Scope { kept_upto, records, replaceable, expired, is_child, ..Scope::default() };
        Ok((scope.records.count() <= limit).then_some(scope))
    }

    /// Reads the keys that the touched records have had or will have.
    #[boxed]
    async fn read_keys(&self, scope: &mut Scope) -> Result<(), WorkError> {
        let mut source_keys = BTreeSet::new();
        let mut commits = self.commits(CommitSeq(0));
        let entity = self.table.subject.as_str();
        scope.keys.clear();
        self.add_expired_keys(scope, &mut source_keys).await?;
        while let Some(commit) = commits.next().await? {
            let offsets = scope.limit(&commit, &offsets_of(&commit));
            let mut packs = vec![Arc::clone(self.pack)];
            packs.extend(
                self.producer(&commit)?
                    .map(|old| old.pack)
                    .filter(|old| old.hash() != self.pack.hash()),
            );
            let collect = |outputs: Vec<PipelineOutput>| {
                let batches = outputs.iter().flat_map(PipelineOutput::batches);
                for batch in batches.filter(|batch| batch.entity == entity) {
                    if !scope.is_small() {
                        return;
                    }
                    let keys = record_keys(&batch.rows, scope.is_child);
                    source_keys.extend(keys.flatten().map(str::to_owned));
                    scope.keys.extend(batch.keys.iter().filter_map(|id| Key::try_from(id?).ok()));
                }
            };
            revalidate_all(self.services, &commit, &offsets, &packs, collect).await?;
        }
        scope.source_keys = source_keys.into_iter().collect();
        Ok(())
    }

    #[boxed]
    async fn add_records_of_keys(
        &self,
        new: &Version,
        from: CommitSeq,
        scope: &mut Scope,
    ) -> Result<(), WorkError> {
        let Self { services, table, .. } = self;
        let keys = Arc::clone(&scope.source_keys);
        let mut search = Search::new(services, table).await?;
        let mut commits = self.commits(from);
        while let Some(commit) = commits.next().await? {
            let offsets = self.selection.offsets(&commit);
            if offsets.is_empty() || keys.is_empty() || scope.records.count() > MAX_RECORDS {
                continue;
            }
            // A fallback that was added later can give a rejected record a key.
            let has_same_keys =
                Version::stored(services, table, &commit.pack)?.is_some_and(|first| {
                    keeps_keys(first.entity(), new.entity())
                        && (commit.counts.rejected == 0 || keeps_keys(new.entity(), first.entity()))
                });
            if has_same_keys && search.include(&commit, &offsets) {
                continue;
            }
            let collect = |outputs: Vec<PipelineOutput>| {
                each_key(&outputs[0], &table.subject, |address, key| {
                    if is_listed(&keys, key) {
                        scope.records.insert(address);
                    }
                });
            };
            revalidate_all(services, &commit, &offsets, std::slice::from_ref(self.pack), collect)
                .await?;
        }
        search.run(Wanted::Keys(keys), &mut scope.records, MAX_RECORDS).await?;
        // Any record of a parent may have written its live elements.
        if scope.is_child && scope.is_small() {
            self.read_keys(scope).await?;
        }
        Ok(())
    }
}

/// Returns the records that two pack versions with the same columns may read differently, or `None`
/// if that can be any record.
#[boxed]
pub(crate) async fn read_differently(
    services: &Services,
    table: &Table,
    packs: [&Arc<Pack>; 2],
) -> Result<Option<Addresses>, WorkError> {
    let [Some(a), Some(b)] = packs.map(|pack| Version::of(pack, table)) else { return Ok(None) };
    let (old, new) = if keeps_keys(a.entity(), b.entity()) { (a, b) } else { (b, a) };
    let same: Successors =
        old.entity().fields().iter().map(|f| (f.name.clone(), Some(f.name.clone()))).collect();
    let Some(alteration) = Alteration::between(old.entity(), new.entity(), &same) else {
        return Ok(None);
    };
    let mut affected = Affected::new(services, table, old, alteration);
    let mut addresses = Addresses::default();
    let mut invalid = Search::new(services, table).await?;
    let mut commits = Commits::of(services, table)?;
    let withdrawn = services.catalog.view().withdrawn_from(table)?;
    while let Some(commit) = commits.next().await? {
        let offsets = withdrawn.exclude(commit.shard, &offsets_of(&commit));
        affected.find(&commit, &offsets, &mut invalid, &mut addresses).await?;
    }
    invalid.run(Wanted::Invalid, &mut addresses, u64::MAX).await?;
    Ok(Some(addresses))
}
