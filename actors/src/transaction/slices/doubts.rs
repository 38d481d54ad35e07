//! Keeps an export from overwriting the rows of another slice by a guessed key.

use std::collections::HashMap;

use lakewright_catalog::records::RecordSet;
use lakewright_proto::{Error, ShardId};
use lakewright_storage::keyindex::{Entry, Key, KeyIndex, NameColumns, Names, State};
use lakewright_storage::pack::KeyOrigin;
use xxhash_rust::xxh3::xxh3_64;

use super::Comparison;
use crate::packs::tables::entity_of;
use crate::pipeline::PipelineOutput;

/// Of more keys than this, a sample is compared with the table.
const MAX_KEYS: u64 = 1_000_000;

impl Comparison<'_> {
    /// Returns a doubt about the rows that remain beside the `replaced` records.
    pub(super) async fn doubt(&self, replaced: &RecordSet) -> Result<Option<String>, Error> {
        let table = &self.table.name;
        Ok(self.overwriting(replaced).await?.map(|name| {
            format!(
                "{name} would overwrite rows of another slice by a guessed key; remove the key of \
                 {table} to keep both, or confirm a key"
            )
        }))
    }

    /// Returns the name of an export that shares a guessed key with a row of another slice.
    async fn overwriting(&self, replaced: &RecordSet) -> Result<Option<&str>, Error> {
        let Self { services, table, .. } = *self;
        let pack = services.packs.pack(&services.catalog, table.pack.as_deref().unwrap_or(""))?;
        let entity = entity_of(&pack, table)?;
        let is_keyless = entity.is_per_record() || entity.decisions().is_positional;
        if entity.key_origin() != KeyOrigin::Guessed || entity.is_rekeyed() || is_keyless {
            return Ok(None);
        }
        let export_records = self.own_records().without(replaced);
        let step = export_records.count() / MAX_KEYS + 1;
        let mut owners = HashMap::<Key, Option<usize>>::new();
        let mut culprit = None;
        let mut names = Names::default();
        let note = |shard: ShardId, output: &PipelineOutput| {
            for (record, batch, row) in self.rows(shard, output) {
                let Ok(key) = Key::try_from(batch.keys.value(row)) else { continue };
                if xxh3_64(&key).is_multiple_of(step) {
                    let at = self.export_of(record);
                    if !owners.contains_key(&key) {
                        names.add(key, NameColumns::of(&batch.rows).name(row));
                    }
                    if *owners.entry(key).or_insert(at) != at {
                        culprit = culprit.or(at);
                    }
                }
            }
            Ok(())
        };
        Box::pin(self.validate(&export_records, note)).await?;
        let mut keys = Vec::from_iter(owners.keys().copied());
        keys.sort_unstable();
        let state = services.catalog.view().bucket_state(table.id, 0)?;
        let index = KeyIndex::open(&services.store, &state.index, &services.blocks).await?;
        let compare = |old: Entry| {
            if matches!(old.state, State::Live { .. }) && !replaced.contains(old.address) {
                culprit = culprit.or(owners.get(&old.key).copied().flatten());
            }
        };
        index.lookup_named(&keys, &names, compare).await?;
        Ok(culprit.map(|at| self.exports[at].name.as_str()))
    }
}
