//! The columns that tables no longer have, but that `undo` or a pin can bring back.

use std::collections::BTreeSet;
use std::ops::Range;

use lakewright_actors::pipeline::Pipeline;
use lakewright_actors::pipeline::subject::FormerColumn;
use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Offsets, Packs};
use lakewright_proto::{ShardId, TableId};
use lakewright_storage::error::Result;

use super::files::unavailable;

/// What the operations on a tenant's tables have left behind.
#[derive(Default)]
pub(super) struct Former {
    /// The pack versions that the operations used.
    packs: BTreeSet<String>,
}

impl Former {
    pub fn of(services: &Services, tables: impl Iterator<Item = TableId>) -> Result<Self> {
        let mut packs = BTreeSet::new();
        for table in tables {
            let view = services.catalog.view();
            for operation in view.operations(table) {
                let operation = operation?;
                packs.extend(operation.pack_before.into_iter().chain(operation.pack_after));
            }
        }
        Ok(Self { packs })
    }

    /// Returns the columns that other pack versions read from these records, but `current` does not.
    pub fn columns(
        &self,
        services: &Services,
        (shard, offsets): (ShardId, Range<u64>),
        (stream, current): (&str, &Pipeline),
    ) -> Result<Vec<FormerColumn>> {
        let catalog = &services.catalog;
        let mut hashes = self.packs.clone();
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
            for column in pack.readers_of(stream).flat_map(|old| current.former_columns(old)) {
                if !columns.contains(&column) {
                    columns.push(column);
                }
            }
        }
        Ok(columns)
    }
}
