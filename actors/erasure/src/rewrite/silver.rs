//! Searches a Silver table and its history, and removes the subject from its files and key index.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use lakewright_catalog::command::RewriteReceipt;
use lakewright_proto::FileId;
use lakewright_storage::error::Result;
use lakewright_storage::keyindex::{Entry, Key, KeyIndex, Merged, State};
use lakewright_storage::silver::Copies;
use lakewright_storage::table::{BucketState, IndexRun};

use super::bucket::{BucketRewrite, paused};
use super::files;
use super::scan::{FileHits, entity_file};
use super::search::Search;
use super::target::Target;

struct Visit<'a> {
    search: &'a mut Search,
    target: &'a Target,
    copies: Option<Copies>,
    /// The data files that have hits.
    hits: HashMap<FileId, FileHits>,
    /// The IDs of the subject's keys.
    keys: HashSet<Key>,
}

/// Searches the target's files and, for an erasure, rewrites its buckets but not its history.
pub(super) async fn visit(search: &mut Search, target: &Target) -> Result<()> {
    let services = Arc::clone(&search.services);
    let copies = target.copies(search).await?;
    let mut visit = Visit { search, target, copies, hits: HashMap::new(), keys: HashSet::new() };
    for entry in files::live(&services, target.changes.id).await? {
        visit.forget(entry.file.id);
        let vector = entry.file.hidden_vector();
        let scope = (target, visit.copies.as_ref());
        let file = (&entry.file, vector.as_ref());
        visit.keys.extend(entity_file(visit.search, scope, &target.changes, file).await?.keys);
    }
    for bucket in 0..target.table.buckets {
        let state = services.catalog.view().bucket_state(target.table.id, bucket)?;
        state.files.iter().for_each(|file| visit.forget(file.id));
        visit.hits.clear();
        visit.scan(&state).await?;
        let Some(request) = visit.search.request else { continue };
        if !visit.hits.is_empty() || visit.has_tombstones(&state).await? {
            paused(&services, target.table.id, bucket, |b| visit.rewrite(b, request)).await?;
        }
    }
    Ok(())
}

impl Visit<'_> {
    /// Discards the result of an earlier pass, which may have looked for fewer copies.
    fn forget(&mut self, file: FileId) {
        if self.copies.is_some() {
            self.search.clean.remove(&file);
        }
    }

    /// Scans the data files that have not been scanned yet.
    async fn scan(&mut self, state: &BucketState) -> Result<()> {
        for file in &state.files {
            if self.hits.contains_key(&file.id) {
                continue;
            }
            let vector = state.deletion_vectors.iter().find(|v| v.data_file == file.id);
            let scope = (self.target, self.copies.as_ref());
            let hits = entity_file(self.search, scope, &self.target.table, (file, vector)).await?;
            if !hits.is_clean() {
                self.keys.extend(&hits.keys);
                self.hits.insert(file.id, hits);
            }
        }
        Ok(())
    }

    /// Returns whether a tombstone is the subject's. The stub of a positional key leaves an absence
    /// marker, which is kept.
    fn is_erased(&self, entry: &Entry) -> bool {
        let address = (entry.address.shard.0, entry.address.offset);
        // An element is also absent after a record with a shorter list.
        let is_marker = entry.is_absent()
            && (self.target.parent.is_none() || self.search.markers.contains(address));
        // A head is a tombstone even if its key has a new owner, so its record decides if it can.
        let is_by_key = self.target.parent.is_none() || self.search.bronze_file(address).is_none();
        is_by_key && self.keys.contains(&entry.key)
            || !is_marker && self.search.records.contains(address)
    }

    /// Returns whether the index may hold a key of the subject that has no row.
    async fn has_tombstones(&self, state: &BucketState) -> Result<bool> {
        let services = &self.search.services;
        let index = KeyIndex::open(&services.store, &state.index, &services.blocks).await?;
        let mut entries = Merged::open(&index.sorted_runs()).await?;
        let mut is_any_deleted = false;
        while let Some(entry) = entries.next().await? {
            if entry.state == State::Tombstone && self.is_erased(&entry) {
                return Ok(true);
            }
            is_any_deleted |= entry.state == State::Tombstone;
        }
        // A range run spells its keys, and keeps those of deleted rows after all else that could
        // link them to the subject has expired. A rewrite leaves no such run.
        Ok(is_any_deleted && state.index.iter().any(IndexRun::is_range))
    }

    async fn rewrite(&mut self, mut bucket: BucketRewrite, request: u32) -> Result<()> {
        // Merges, refreshes and compactions may have run since the first scan.
        self.copies = self.target.copies(self.search).await?;
        self.scan(&bucket.state).await?;
        bucket.cleared = Some(Arc::clone(&self.search.subject));
        let mut receipt = RewriteReceipt { request, files: Vec::new() };
        for file in bucket.state.files.clone() {
            let Some(hits) = self.hits.get(&file.id) else { continue };
            let output = bucket.replace(&file, &hits.rows, self.copies.as_ref()).await?;
            let store = &self.search.services.store;
            let pair = (&file, output.as_ref());
            receipt.files.push(files::describe(store, &bucket.table, pair, hits.count()).await?);
        }
        let keep = |e: Entry| (e.state == State::Tombstone && !self.is_erased(&e)).then_some(e);
        bucket.commit(Some(receipt), keep).await
    }
}
