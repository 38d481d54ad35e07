//! Selects the Bronze records from which a table is built.

use std::collections::HashMap;

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use futures::TryStreamExt as _;
use lakewright_catalog::keyspace::{Offsets, Operations, Shards};
use lakewright_catalog::reads::lake::damage::Unreadable;
use lakewright_catalog::records::{
    BronzeCommit, Operation, OperationKind, OperationState, RecordSet, Revision, Table,
};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{CommitSeq, Layer, RecordAddress, RecordOperation, ShardId, boxed};
use lakewright_storage::pack::Pack;
use lakewright_storage::parquet::FileReader;
use lakewright_storage::silver::MergeBatch;
use lakewright_storage::silver::rebuild::carry::Retained;

use super::requirements::{require_readable, withdrawn_after};
use crate::error::WorkError;
use crate::services::Services;
use crate::supervision::merge::from_bronze::{bronze_files, offsets_of};

/// The records in effect, now or after a revision.
pub(crate) struct Selection {
    pub withdrawn: RecordSet,
    /// The last commit that `withdrawn` covers.
    pub upto: CommitSeq,
    /// The records in effect whose rows are carried over, because files have been lost.
    pub unreadable: Unreadable,
    /// The first record of the last load of each keyless file.
    ///
    /// A load deletes the surplus rows of the file's previous version. An undo changes which version
    /// that is, so from then on the load supersedes all earlier ones. So does a load with a rejected
    /// record in the place of a row.
    versions: HashMap<String, (ShardId, u64)>,
}

/// Returns the file of a key such as `a.csv#7`.
pub(crate) fn file_of(key: &str) -> Option<&str> {
    key.rsplit_once('#').map(|(file, _)| file)
}

fn start_of(records: &RecordSet) -> Option<(ShardId, u64)> {
    let (shard, offsets) = records.shards().first_key_value()?;
    Some((*shard, offsets.ranges().next()?.start))
}

/// Visits the values of a text column of Bronze, in the records that are retained.
pub(crate) async fn texts(
    services: &Services,
    records: &RecordSet,
    column: &str,
    mut visit: impl FnMut(RecordAddress, &str),
) -> Result<(), WorkError> {
    for (id, offsets) in records.shards() {
        let Some(shard) = services.catalog.view().get::<Shards>(id)? else { continue };
        let ranges: Vec<_> = offsets.ranges().collect();
        for range in &ranges {
            let wanted = [(range.start, range.end - range.start)];
            for file in bronze_files(services, &shard, &wanted).await? {
                let reader = FileReader::open(&services.store, &file.path, file.size).await?;
                let mut batches =
                    reader.read_range(range.clone(), Some(&["_offset", column])).await?;
                while let Some(batch) = batches.try_next().await? {
                    let columns = batch.column_by_name("_offset").zip(batch.column_by_name(column));
                    let Some((numbers, keys)) = columns else { continue };
                    let numbers = numbers.as_primitive::<Int64Type>().values();
                    for (offset, key) in numbers.iter().zip(keys.as_string::<i32>()) {
                        if let Some(key) = key {
                            visit(RecordAddress { shard: *id, offset: *offset as u64 }, key);
                        }
                    }
                }
            }
        }
    }
    Ok(())
}

impl Selection {
    /// Returns the selection for building a table with `pack`.
    #[boxed]
    pub async fn of(
        services: &Services,
        table: &Table,
        pack: &Pack,
        revision: Option<&Revision>,
    ) -> Result<Self, WorkError> {
        Box::pin(Self::new(services, table, pack, revision, Unreadable::default())).await
    }

    /// Like [`Self::of`], but leaves out the records that lost files have made unreadable.
    #[boxed]
    pub async fn readable(
        services: &Services,
        table: &Table,
        pack: &Pack,
        revision: Option<&Revision>,
    ) -> Result<Self, WorkError> {
        let unreadable = {
            let view = services.catalog.view();
            let withdrawn = match revision {
                Some(revision) => withdrawn_after(&view, table, revision)?,
                None => view.withdrawn_from(table)?,
            };
            view.unreadable(table, &withdrawn)?
        };
        if let Some(revision) = revision {
            require_readable(services, table, revision, &unreadable)?;
        }
        Box::pin(Self::new(services, table, pack, revision, unreadable)).await
    }

    async fn new(
        services: &Services,
        table: &Table,
        pack: &Pack,
        revision: Option<&Revision>,
        unreadable: Unreadable,
    ) -> Result<Self, WorkError> {
        let entity = pack.entities().iter().find(|entity| entity.name() == table.subject);
        let (mut withdrawn, mut log, upto) = {
            let view = services.catalog.view();
            // The loads of a child table are logged with its parent.
            let mut id = table.id;
            let mut since = unreadable.operation;
            if let Some(child) = entity.filter(|entity| entity.list().is_some()) {
                let root = view.table_by_name(table.tenant_id, Layer::Silver, child.root().table());
                if let Some(root) = root? {
                    id = root.id;
                    since = view.unreadable(&root, &view.withdrawn_from(&root)?)?.operation;
                }
            }
            let first = (id, since);
            let last = (id, u64::MAX);
            let log = view.between::<Operations>(&first, &last, usize::MAX)?;
            let log: Vec<Operation> = log.into_iter().rev().map(|(_, of)| of).collect();
            (view.withdrawn_from(table)?, log, view.last_commit()?)
        };
        if let Some(revision) = revision {
            withdrawn = withdrawn.without(&revision.release).with(&revision.withdraw);
            log.retain(|operation| operation.id != revision.operation.id);
            log.push(revision.operation.clone());
        }
        let mut selection = Self { withdrawn, upto, unreadable, versions: HashMap::new() };
        if entity.is_some_and(|entity| !entity.is_rekeyed() && !entity.is_per_record()) {
            let last_undo = log.iter().map(|operation| operation.reversed).max().unwrap_or(0);
            let mut corrected = RecordSet::default();
            for of in log.iter().filter(|of| of.state == OperationState::Committed) {
                if of.kind == OperationKind::Load {
                    corrected = corrected.with(&of.replaced);
                }
            }
            log.retain(|of| {
                of.rewrites_files && of.state == OperationState::Committed && of.number <= last_undo
            });
            log.sort_by_key(|operation| operation.number);
            // A load that no record in effect precedes supersedes nothing.
            let in_effect =
                services.catalog.view().all_records(table)?.without(&selection.withdrawn);
            let is_first = log.first().is_some_and(|load| {
                load.records.shards().len() == 1 && start_of(&load.records) == start_of(&in_effect)
            });
            for load in &log[usize::from(is_first)..] {
                // A file is a version even if its only record was corrected.
                let records = load.records.without(&selection.withdrawn.without(&corrected));
                Box::pin(selection.add_versions(services, &records)).await?;
            }
        }
        Ok(selection)
    }

    async fn add_versions(
        &mut self,
        services: &Services,
        load: &RecordSet,
    ) -> Result<(), WorkError> {
        let mut last = String::new();
        let readable = load.without(&self.unreadable.records());
        let add = |address: RecordAddress, key: &str| {
            let Some(file) = file_of(key).filter(|file| *file != last) else { return };
            file.clone_into(&mut last);
            let first =
                load.shards().get(&address.shard).and_then(|offsets| offsets.ranges().next());
            self.versions.extend(first.map(|first| (last.clone(), (address.shard, first.start))));
        };
        texts(services, &readable, "_source_key", add).await
    }

    /// Returns the last commit before any record in effect, from which a rebuild starts.
    pub fn last_skipped(&self, view: &View<'_>, table: &Table) -> Result<CommitSeq, WorkError> {
        let mut last = self.upto.0;
        let skipped = self.unreadable.records().with(&self.withdrawn);
        for (shard, offsets) in view.all_records(table)?.without(&skipped).shards() {
            let first = offsets.ranges().next().map_or(0, |range| range.start);
            let commit = view.previous::<Offsets>(shard, &(*shard, first))?;
            last = last.min(commit.map_or(0, |(_, seq)| seq.0 - 1));
        }
        Ok(CommitSeq(last).max(self.unreadable.commit))
    }

    /// Returns the offsets before which rows must be carried over, unless Bronze alone suffices.
    pub fn retained(&self, view: &View<'_>, table: &Table) -> Result<Option<Retained>, WorkError> {
        let mut retained = view.retained_without(table, &self.withdrawn)?;
        for (shard, first) in &self.unreadable.offsets {
            if !self.withdrawn.exclude(*shard, &[(0, *first)]).is_empty() {
                retained.get_or_insert_default().insert(*shard, *first);
            }
        }
        Ok(retained)
    }

    /// Returns a commit's records that are in effect, as (first, count) ranges.
    pub fn offsets(&self, commit: &BronzeCommit) -> Vec<(u64, u64)> {
        let readable = self.unreadable.records().exclude(commit.shard, &offsets_of(commit));
        self.withdrawn.exclude(commit.shard, &readable)
    }

    /// Visits the records in effect that only one of two selections supersedes.
    pub async fn superseded_differently(
        &self,
        other: &Self,
        services: &Services,
        table: &Table,
        mut visit: impl FnMut(RecordAddress),
    ) -> Result<(), WorkError> {
        let versions = self.versions.iter().chain(&other.versions);
        let changed =
            versions.filter(|(file, _)| self.versions.get(*file) != other.versions.get(*file));
        let Some((last_shard, end)) = changed.map(|(_, first)| *first).max() else { return Ok(()) };
        let mut later = RecordSet::default();
        later.insert(last_shard, &(end..u64::MAX).into());
        let earlier =
            services.catalog.view().all_records(table)?.without(&later.with(&self.withdrawn));
        let compare = |address: RecordAddress, key: &str| {
            if self.supersedes(address, key) != other.supersedes(address, key) {
                visit(address);
            }
        };
        texts(services, &earlier, "_source_key", compare).await
    }

    fn supersedes(&self, address: RecordAddress, key: &str) -> bool {
        let last = file_of(key).and_then(|file| self.versions.get(file));
        last.is_some_and(|last| (address.shard, address.offset) < *last)
    }

    /// Turns the rows of superseded files into absences.
    pub fn supersede(&self, shard: ShardId, batches: &mut [MergeBatch]) {
        for MergeBatch { rows, operations, .. } in
            batches.iter_mut().filter(|_| !self.versions.is_empty())
        {
            let columns =
                rows.column_by_name("_source_key").zip(rows.column_by_name("_address_offset"));
            let Some((keys, offsets)) = columns else { continue };
            let keys = keys.as_string::<i32>();
            let offsets = offsets.as_primitive::<Int64Type>();
            for (row, operation) in operations.iter_mut().enumerate() {
                let address = RecordAddress { shard, offset: offsets.value(row) as u64 };
                if self.supersedes(address, keys.value(row)) {
                    *operation = RecordOperation::Absent;
                }
            }
        }
    }
}
