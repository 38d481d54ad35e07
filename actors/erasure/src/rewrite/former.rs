//! The columns and records that tables no longer have, but that `undo` or a pin can bring back.

use std::collections::BTreeSet;
use std::ops::Range;

use lakewright_actors::pipeline::subject::FormerColumn;
use lakewright_actors::pipeline::Pipeline;
use lakewright_actors::services::Services;
use lakewright_catalog::keyspace::{Offsets, Packs};
use lakewright_catalog::records::{OperationState, RecordSet};
use lakewright_catalog::Read as _;
use lakewright_proto::ShardId;
use lakewright_storage::error::Result;

use super::files::unavailable;
use super::target::Target;

/// What the operations on a tenant's tables have left behind.
#[derive(Default)]
pub(super) struct Former {
    /// The records of undone and failed loads and of dropped tables. Their keys may now be those of
    /// other people. A replaced record, in contrast, is an earlier version of its key.
    pub revoked: RecordSet,
    /// The pack versions that the operations used.
    packs: BTreeSet<String>,
}

impl Former {
    pub fn of(services: &Services, targets: &[Target]) -> Result<Self> {
        let (mut packs, mut withdrawn) = (BTreeSet::new(), RecordSet::default());
        let (mut replaced, mut undone) = (RecordSet::default(), RecordSet::default());
        for Target { table, .. } in targets {
            let view = services.catalog.view();
            withdrawn = withdrawn.with(&view.withdrawn_from(table)?);
            for operation in view.operations(table.id) {
                let operation = operation?;
                match operation.state {
                    OperationState::Committed => replaced = replaced.with(&operation.replaced),
                    _ => undone = undone.with(&operation.records),
                }
                packs.extend(operation.pack_before.into_iter().chain(operation.pack_after));
            }
        }
        Ok(Self { revoked: withdrawn.without(&replaced.without(&undone)), packs })
    }

    /// Returns the columns that other pack versions read from these records, but `current` does not.
    pub fn columns(
        &self,
        services: &Services,
        (shard, offsets): (ShardId, Range<u64>),
        (stream, current): (&str, &Pipeline),
    ) -> Result<Vec<FormerColumn>> {
        let (catalog, mut hashes) = (&services.catalog, self.packs.clone());
        let mut end = offsets.end;
        while end > offsets.start {
            let view = catalog.view();
            let Some(((_, first), seq)) = view.previous::<Offsets>(&shard, &(shard, end - 1))?
            else {
                break;
            };
            hashes.insert(view.bronze_commit(seq)?.pack);
            end = first;
        }
        let mut columns = Vec::new();
        for hash in hashes.iter().filter(|hash| hash.as_str() != current.pack_hash()) {
            let pack = match services.packs.pack(catalog, hash) {
                // A deleted version cannot be pinned again.
                Err(_) if catalog.view().get::<Packs>(hash)?.is_none() => continue,
                pack => pack.map_err(unavailable)?,
            };
            for column in pack.entities_for(stream).flat_map(|old| current.former_columns(old)) {
                if !columns.contains(&column) {
                    columns.push(column);
                }
            }
        }
        Ok(columns)
    }
}
