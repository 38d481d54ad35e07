//! Selects the Bronze records from which a table is built.

use std::collections::HashMap;

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use futures::TryStreamExt as _;
use lakewright_catalog::keyspace::{Offsets, Shards};
use lakewright_catalog::records::{
    BronzeCommit, Operation, OperationState, RecordSet, Revision, Table,
};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{CommitSeq, RecordOperation, ShardId};
use lakewright_storage::pack::Pack;
use lakewright_storage::parquet::FileReader;
use lakewright_storage::silver::MergeBatch;

use crate::error::WorkError;
use crate::services::Services;
use crate::supervision::merge::from_bronze::{bronze_files, offsets_of};

/// The records in effect, now or after a revision.
pub(crate) struct Selection {
    pub withdrawn: RecordSet,
    /// The last commit that `withdrawn` covers.
    pub upto: CommitSeq,
    /// The first record of the last load of each keyless file.
    ///
    /// A load deletes the surplus rows of the file's previous version. An undo changes which version
    /// that is, so from then on the load supersedes all earlier ones. So does a load with a rejected
    /// record in the place of a row.
    versions: HashMap<String, (ShardId, u64)>,
}

fn file_of(key: &str) -> Option<&str> {
    key.rsplit_once('#').map(|(file, _)| file)
}

impl Selection {
    /// Returns the selection for building a table with `pack`.
    pub async fn of(
        services: &Services,
        table: &Table,
        pack: &Pack,
        revision: Option<&Revision>,
    ) -> Result<Self, WorkError> {
        let (mut withdrawn, mut log, upto) = {
            let view = services.catalog.view();
            let log: Vec<Operation> = view.operations(table.id).collect::<Result<_, _>>()?;
            (view.withdrawn_from(table)?, log, view.last_commit()?)
        };
        if let Some(revision) = revision {
            withdrawn = withdrawn.without(&revision.release).with(&revision.withdraw);
            log.retain(|operation| operation.id != revision.operation.id);
            log.push(revision.operation.clone());
        }
        let mut selection = Self { withdrawn, upto, versions: HashMap::new() };
        let entity = pack.entities().iter().find(|entity| entity.name() == table.subject);
        if entity.is_some_and(|entity| !entity.is_rekeyed() && !entity.is_per_record()) {
            let last_undo = log.iter().map(|operation| operation.reversed).max().unwrap_or(0);
            log.retain(|of| {
                of.rewrites_files && of.state == OperationState::Committed && of.number <= last_undo
            });
            log.sort_by_key(|operation| operation.number);
            for load in &log {
                let records = load.records.without(&selection.withdrawn);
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
        for (id, offsets) in load.shards() {
            let Some(shard) = services.catalog.view().get::<Shards>(id)? else { continue };
            let ranges: Vec<_> = offsets.ranges().collect();
            for range in &ranges {
                for file in
                    bronze_files(services, &shard, &[(range.start, range.end - range.start)])
                        .await?
                {
                    let reader = FileReader::open(&services.store, &file.path, file.size).await?;
                    let mut batches =
                        reader.read_range(range.clone(), Some(&["_source_key"])).await?;
                    while let Some(batch) = batches.try_next().await? {
                        let keys =
                            batch.column_by_name("_source_key").map(|keys| keys.as_string::<i32>());
                        let mut files: Vec<&str> =
                            keys.into_iter().flatten().flatten().filter_map(file_of).collect();
                        files.dedup();
                        self.versions.extend(
                            files.into_iter().map(|file| (file.to_owned(), (*id, ranges[0].start))),
                        );
                    }
                }
            }
        }
        Ok(())
    }

    /// Returns the last commit before any record in effect, from which a rebuild starts.
    pub fn last_skipped(&self, view: &View<'_>, table: &Table) -> Result<CommitSeq, WorkError> {
        let mut last = self.upto.0;
        for (shard, offsets) in view.all_records(table)?.without(&self.withdrawn).shards() {
            let first = offsets.ranges().next().map_or(0, |range| range.start);
            let commit = view.previous::<Offsets>(shard, &(*shard, first))?;
            last = last.min(commit.map_or(0, |(_, seq)| seq.0 - 1));
        }
        Ok(CommitSeq(last))
    }

    /// Returns a commit's records that are in effect, as (first, count) ranges.
    pub fn offsets(&self, commit: &BronzeCommit) -> Vec<(u64, u64)> {
        self.withdrawn.exclude(commit.shard, &offsets_of(commit))
    }

    /// Turns the rows of superseded files into absences.
    pub fn supersede(&self, shard: ShardId, batches: &mut [MergeBatch]) {
        for MergeBatch { rows, operations, .. } in
            batches.iter_mut().filter(|_| !self.versions.is_empty())
        {
            let columns =
                rows.column_by_name("_source_key").zip(rows.column_by_name("_address_offset"));
            let Some((keys, offsets)) = columns else { continue };
            let (keys, offsets) = (keys.as_string::<i32>(), offsets.as_primitive::<Int64Type>());
            for (row, operation) in operations.iter_mut().enumerate() {
                let last = file_of(keys.value(row)).and_then(|file| self.versions.get(file));
                if last.is_some_and(|last| (shard, offsets.value(row) as u64) < *last) {
                    *operation = RecordOperation::Absent;
                }
            }
        }
    }
}
