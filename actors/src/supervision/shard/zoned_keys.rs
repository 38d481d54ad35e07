//! Finds keys that are compared without their column's time zone. The IDs of stored rows derive from
//! that form, so only a new `format`, which rebuilds the table, can change it.

use arrow_array::RecordBatch;
use lakewright_catalog::records::Shard;
use lakewright_proto::{Error, Layer};
use lakewright_storage::pack::{FieldSource, Format, Pack, Path};

use super::midnights::instant;
use crate::pipeline::values::extract::texts;
use crate::services::Services;

/// A part of a key that reads standard timestamps in a time zone.
pub(super) struct ZonedKey {
    /// `TABLE.COLUMN`.
    name: String,
    path: Path,
    format: Format,
}

fn has_zone(format: &Format) -> bool {
    match format {
        Format::Any(all) => all.iter().any(has_zone),
        other => matches!(other, Format::Clocks(_)),
    }
}

impl ZonedKey {
    /// Returns those that a shard feeds.
    pub fn all(services: &Services, shard: &Shard, pack: &Pack) -> Result<Vec<Self>, Error> {
        let view = services.catalog.view();
        let mut all = Vec::new();
        for entity in pack.entities_for(&shard.stream) {
            for def in entity.key_paths().filter_map(|path| entity.key_column(path)) {
                let FieldSource::Path(path, how) = &def.source else { continue };
                let Some(format) = how.format.clone().filter(has_zone) else { continue };
                let table = view.table_by_name(shard.tenant_id, Layer::Silver, entity.table())?;
                if table.is_none_or(|table| !entity.compares_spelling(table.key_types.as_deref())) {
                    let name = format!("{}.{}", entity.table(), def.name);
                    all.push(Self { name, path: path.clone(), format });
                }
            }
        }
        Ok(all)
    }

    /// Returns the change that the pack needs if a record's key is another instant than its column.
    pub fn check(&self, decoded: &RecordBatch) -> Option<String> {
        let values = texts(decoded, &self.path).ok()?;
        let as_key = self.format.clone().for_keys();
        let differs =
            |text: &str| instant(Some(&self.format), text) != instant(Some(&as_key), text);
        let is_affected = values.iter().flatten().any(differs);
        is_affected.then(|| {
            format!(
                "the key {} has times that are not spelled like 2024-07-05 17:15:00 and would be \
                 compared without its `zone`, so list their pattern in the field's `format`, as in \
                 '%Y-%m-%d %H:%M | iso'",
                self.name
            )
        })
    }
}
