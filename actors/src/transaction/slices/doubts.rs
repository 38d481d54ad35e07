//! Finds the reasons why an export needs a person's confirmation to replace its slice.

use std::collections::HashMap;

use lakewright_catalog::records::{Export, RecordSet, Slice};
use lakewright_connector::delivery::exports::{has_date, is_moved, is_undated, share_series};
use lakewright_connector::delivery::names::without_number;
use lakewright_connector::delivery::{Delivered, Ledger};
use lakewright_proto::{Error, RecordAddress, ShardId};
use lakewright_storage::clock::now_us;
use lakewright_storage::keyindex::{Entry, Key, KeyIndex, State};
use lakewright_storage::pack::KeyOrigin;
use xxhash_rust::xxh3::xxh3_64;

use super::{Comparison, Staged};
use crate::packs::tables::entity_of;
use crate::pipeline::PipelineOutput;

/// Of more keys than this, a sample is compared with the table.
const MAX_KEYS: u64 = 1_000_000;

/// The records that an export must not replace only because they share a value with it.
pub(super) struct Protected {
    /// Those of files with later dates.
    later: RecordSet,
    /// Those of files that may be other parts of the same export.
    parts: RecordSet,
}

impl Protected {
    /// Returns the doubt if the export `name` would replace a record.
    pub fn doubt(&self, name: &str, record: RecordAddress) -> Option<String> {
        if self.later.contains(record) {
            return Some(format!("{name} would replace rows of a later file"));
        }
        self.parts.contains(record).then(|| {
            format!(
                "{name} would replace rows of another file, but both may be parts of one export; \
                 parts must be delivered together, in a folder with a date in its name"
            )
        })
    }
}

fn union<'a>(all: impl Iterator<Item = &'a RecordSet>) -> RecordSet {
    all.fold(RecordSet::default(), RecordSet::with)
}

impl Comparison<'_> {
    /// Returns the exports that are in effect.
    fn delivered(&self) -> impl Iterator<Item = (&Export, &Delivered)> {
        self.ledger.files().iter().filter_map(|old| Some((old.file.export.as_deref()?, old)))
    }

    /// Returns what each export of a column's slice must leave alone.
    pub(super) fn protected(&self) -> Vec<Protected> {
        // A loaded file has only its name in the ledger, but its date may be that of its folder.
        let by_folder = self.delivered().map(|(export, old)| Delivered {
            name: export.series.clone(),
            records: old.records.clone(),
            arrived: old.arrived,
            ..Delivered::default()
        });
        let (by_folder, now) = (Ledger::new(by_folder.collect()), now_us());
        let undated = self.exports.iter().filter(|own| is_undated(&own.export, &own.name));
        let undated = union(undated.map(|own| &own.records));
        let protected = |own: &Staged| {
            let is_single = is_undated(&own.export, &own.name);
            let is_part = |old: &&Delivered| match (old.file.export.as_deref(), is_single) {
                (Some(export), true) => {
                    is_undated(export, &old.name)
                        && !share_series(&export.series, &own.export.series)
                }
                (None, true) => {
                    !has_date(&old.name) && !share_series(without_number(&old.name), &own.name)
                }
                // A folder reads all files of a date again, whereas a load may have only some.
                (Some(export), false) => {
                    old.is_loaded
                        && export.series == own.export.series
                        && !own.uploaded.is_empty()
                        && !own.uploaded.contains(&old.name)
                }
                (None, false) => false,
            };
            let parts = union(self.ledger.files().iter().filter(is_part).map(|old| &old.records));
            let later = self.ledger.records_after_export(&own.name, now);
            Protected {
                later: later.with(&by_folder.records_after_export(&own.export.series, now)),
                parts: if is_single { parts.with(&undated) } else { parts },
            }
        };
        self.exports.iter().map(protected).collect()
    }

    /// Returns a doubt about the rows that remain beside the `replaced` records.
    pub(super) async fn doubt(&self, replaced: &RecordSet) -> Result<Option<String>, Error> {
        if let Some(name) = self.moved(replaced) {
            return Ok(Some(format!(
                "{name} equals an export of the same name in another folder, whose rows would \
                 count twice"
            )));
        }
        let table = &self.table.name;
        Ok(self.overwriting(replaced).await?.map(|name| {
            format!(
                "{name} would overwrite rows of another slice by a guessed key; run `lakewright \
                 load --name {table} --key none` to keep both, or `--key COLUMNS` to confirm a key"
            )
        }))
    }

    /// Returns the name of an export that was moved or copied from where its rows already came.
    fn moved(&self, replaced: &RecordSet) -> Option<&str> {
        if !matches!(self.slice, Slice::Folder | Slice::File) {
            return None;
        }
        let mut by_content = HashMap::<u64, Vec<&Export>>::new();
        let remaining =
            self.delivered().filter(|(_, old)| !old.records.without(replaced).is_empty());
        for (export, _) in remaining {
            by_content.entry(export.version).or_default().push(export);
        }
        for Staged { name, export, .. } in self.exports {
            let equal = by_content.entry(export.version).or_default();
            if equal.iter().any(|other| is_moved(export, other)) {
                return Some(name);
            }
            equal.push(export);
        }
        None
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
        let own = self.own_records().without(replaced);
        let step = own.count() / MAX_KEYS + 1;
        let (mut owners, mut culprit) = (HashMap::<Key, Option<usize>>::new(), None);
        let note = |shard: ShardId, output: &PipelineOutput| {
            for (record, batch, row) in self.rows(shard, output) {
                let Ok(key) = Key::try_from(batch.keys.value(row)) else { continue };
                if xxh3_64(&key).is_multiple_of(step) {
                    let at = self.export_of(record);
                    if *owners.entry(key).or_insert(at) != at {
                        culprit = culprit.or(at);
                    }
                }
            }
            Ok(())
        };
        Box::pin(self.validate(&own, note)).await?;
        let mut keys = Vec::from_iter(owners.keys().copied());
        keys.sort_unstable();
        let state = services.catalog.view().bucket_state(table.id, 0)?;
        let index = KeyIndex::open(&services.store, &state.index, &services.blocks).await?;
        let compare = |old: Entry| {
            if matches!(old.state, State::Live { .. }) && !replaced.contains(old.address) {
                culprit = culprit.or(owners.get(&old.key).copied().flatten());
            }
        };
        index.lookup(&keys, compare).await?;
        Ok(culprit.map(|at| self.exports[at].name.as_str()))
    }
}
