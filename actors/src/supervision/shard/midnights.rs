//! Finds instants that arrive in a column whose midnights are read as dates.

use arrow_array::RecordBatch;
use lakewright_catalog::command::{AlterTable, TableChange};
use lakewright_catalog::records::Shard;
use lakewright_connector::SourceNotice;
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, Layer};
use lakewright_storage::pack::{FieldDef, FieldSource, FieldType, Format, Pack};
use lakewright_storage::table::evolve::{has_dates, id_of};
use lakewright_storage::table::stored_schema::decode_schema;

use crate::pipeline::values::extract::texts;
use crate::pipeline::values::parse;
use crate::pipeline::values::typed::canonicalize;
use crate::services::Services;

/// A timestamp column that holds dates.
pub(super) struct DatedColumn {
    def: FieldDef,
    /// The command that marks it as also holding instants.
    mix: AlterTable,
}

/// Times at midnight UTC in a batch.
pub(super) struct Midnights {
    pub notice: SourceNotice,
    /// Set if they state their offset, and so cannot be read as local dates.
    pub mix: Option<AlterTable>,
}

/// Parses a timestamp to microseconds since 1970.
pub(super) fn instant(format: Option<&Format>, text: &str) -> Option<i64> {
    parse::timestamp(&canonicalize(format, text).ok()?).ok()?
}

fn is_unix_time(text: &str) -> bool {
    text.parse::<f64>().is_ok_and(|seconds| seconds >= 1e8)
}

fn has_offset(text: &str) -> bool {
    let time = text.split_once(':').map_or("", |(_, time)| time);
    ["Z", "z", "+", "-", "UTC", "GMT"].iter().any(|mark| time.contains(mark))
}

impl DatedColumn {
    /// Returns those that a shard feeds.
    pub fn all(services: &Services, shard: &Shard, pack: &Pack) -> Result<Vec<Self>, Error> {
        let view = services.catalog.view();
        let mut all = Vec::new();
        for entity in pack.entities_for(&shard.stream) {
            let table = view.table_by_name(shard.tenant_id, Layer::Silver, entity.table())?;
            let Some(table) = table else { continue };
            let schema = decode_schema(&table.name, &table.schema_ipc)?;
            for def in entity.fields().iter().filter(|def| def.kind == FieldType::Timestamp) {
                let Ok(field) = schema.field_with_name(&def.name) else { continue };
                if let Some(id) = id_of(field).filter(|_| def.has_dates.unwrap_or(has_dates(field)))
                {
                    let mix = AlterTable {
                        tenant: shard.tenant_id,
                        table: table.id,
                        name: table.name.clone(),
                        change: TableChange::MixMidnights(id),
                    };
                    all.push(Self { def: def.clone(), mix });
                }
            }
        }
        Ok(all)
    }

    /// Looks for records that state midnight UTC as a time of day or as Unix time.
    pub fn midnights(&self, decoded: &RecordBatch) -> Option<Midnights> {
        let FieldSource::Path(path, how) = &self.def.source else { return None };
        let values = texts(decoded, path).ok()?;
        let times = values.iter().flatten().filter(|text| text.contains(':') || is_unix_time(text));
        let midnights = times
            .filter(|text| instant(how.format.as_ref(), text).is_some_and(|at| at % DAY_US == 0));
        let is_mixed = midnights.map(|text| has_offset(text) || is_unix_time(text)).max()?;
        let (kind, effect) = match is_mixed {
            true => ("midnight_ambiguous", "so it cannot be read in time zones west of UTC"),
            false => ("midnight_read_as_date", "which keeps its day in all time zones"),
        };
        let message = format!(
            "{}.{} was widened from dates and has received a time at midnight UTC, {effect}; to \
             read all values as instants, set `dates: false` and the `zone` and `format` of its dates",
            self.mix.name, self.def.name
        );
        let mix = is_mixed.then(|| self.mix.clone());
        Some(Midnights { notice: SourceNotice::new(kind, message), mix })
    }
}
