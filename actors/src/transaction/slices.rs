//! Finds the records that exports replace, and commits the loads of exports.
//!
//! The records of an export stay withdrawn while it is read. One revision then releases them and
//! withdraws those of its slice, so it is undone, restored and verified like any other.

use std::collections::{BTreeMap, HashMap};

use arrow::util::display::array_value_to_string;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::Array as _;
use lakewright_catalog::command::OperationStep as Step;
use lakewright_catalog::keyspace::{Connectors, Shards};
use lakewright_catalog::records::{
    Delivery, Effect, LoadedFile, OffsetSet, Operation, OperationState, RecordSet, Slice, Table,
};
use lakewright_catalog::Read as _;
use lakewright_connector::delivery::exports::{covers, share_series};
use lakewright_connector::delivery::names::uploaded_name;
use lakewright_connector::delivery::{Delivered, Ledger};
use lakewright_proto::{boxed, Error, RecordAddress, ShardId};
use lakewright_storage::clock::now_us;
use lakewright_storage::crash;
use lakewright_storage::table::evolve::id_of;
use lakewright_storage::table::stored_schema::decode_schema;
use roaring::RoaringTreemap;

use super::corrections::with_corrections;
use super::{conflict, revision, Transaction};
use crate::pipeline::PipelineOutput;
use crate::reprocess::commits::Commits;
use crate::reprocess::selection::texts;
use crate::services::Services;
use crate::supervision::merge::from_bronze::{offsets_of, ranges, revalidate_all};
use crate::supervision::shard::intake::ledger;

/// The most values that the exports of one transaction may have in the column of a slice.
const MAX_VALUES: usize = 100_000;
/// The most runs of consecutive records that they may replace. The catalog stores each.
const MAX_RANGES: usize = 20_000;

/// An export in Bronze.
struct Staged {
    /// The name of its first file.
    name: String,
    series: String,
    records: RecordSet,
}

/// Collects records one at a time.
#[derive(Default)]
struct Collected(BTreeMap<ShardId, RoaringTreemap>);

fn offset_set(ranges: &[(u64, u64)]) -> OffsetSet {
    if let [(first, count)] = ranges {
        return (*first..first + count).into();
    }
    let (mut all, (low, high)) = (OffsetSet::default(), ranges.split_at(ranges.len() / 2));
    [low, high].into_iter().filter(|half| !half.is_empty()).for_each(|h| all.add(&offset_set(h)));
    all
}

impl Collected {
    fn add(&mut self, record: RecordAddress) {
        self.0.entry(record.shard).or_default().insert(record.offset);
    }

    fn finish(self) -> Result<RecordSet, Error> {
        let mut records = RecordSet::default();
        for (shard, offsets) in self.0 {
            let ranges = ranges(&Vec::from_iter(offsets));
            if ranges.len() > MAX_RANGES {
                return Err(conflict(format!(
                    "the records to replace are in over {MAX_RANGES} separate places of earlier \
                     files; sort the files by the column of the slice"
                )));
            }
            records.insert(shard, &offset_set(&ranges));
        }
        Ok(records)
    }
}

/// Returns the name of the column with an ID.
fn column_name(table: &Table, id: i32) -> Result<Option<String>, Error> {
    let schema = decode_schema(&table.name, &table.schema_ipc)?;
    Ok(schema.fields().iter().find(|own| id_of(own) == Some(id)).map(|own| own.name().clone()))
}

/// Returns the slice that consists of a column's values.
pub fn by_column(table: &Table, name: &str) -> Result<Slice, Error> {
    let schema = decode_schema(&table.name, &table.schema_ipc)?;
    let id = schema.field_with_name(name).ok().and_then(id_of);
    id.map(Slice::Column).ok_or_else(|| conflict(format!("{} has no column {name}", table.name)))
}

/// Returns a slice of a table as `load --slice` names it.
pub fn name_of(table: Option<&Table>, slice: Slice) -> Result<String, Error> {
    Ok(match slice {
        Slice::Manifest => "manifest".to_owned(),
        Slice::Folder => "folder".to_owned(),
        Slice::File => "file".to_owned(),
        Slice::Column(id) => {
            let name = table.map(|table| column_name(table, id)).transpose()?.flatten();
            format!("column:{}", name.unwrap_or_default())
        }
    })
}

/// The exports of one transaction, oldest first, and what they are compared with.
struct Comparison<'a> {
    services: &'a Services,
    table: &'a Table,
    slice: Slice,
    exports: &'a [Staged],
    ledger: Ledger,
    /// The records in effect in their key scope.
    in_effect: RecordSet,
    /// The shards of their connector.
    shards: Vec<ShardId>,
}

impl Comparison<'_> {
    /// Visits the value of a column in each accepted one of `records`.
    async fn values(
        &self,
        records: &RecordSet,
        column: &str,
        mut visit: impl FnMut(RecordAddress, Option<String>),
    ) -> Result<(), Error> {
        let Self { services, table, .. } = *self;
        let pack = services.packs.pack(&services.catalog, table.pack.as_deref().unwrap_or(""))?;
        let skipped = services.catalog.view().all_records(table)?.without(records);
        let mut commits = Commits::of(services, table)?;
        while let Some(commit) = commits.next().await? {
            let take = |outputs: Vec<PipelineOutput>| {
                let all = outputs.iter().flat_map(|output| &output.entities);
                for rows in all.filter(|own| own.entity == table.subject).map(|own| &own.rows) {
                    let Some(values) = rows.column_by_name(column) else { continue };
                    let offsets = rows["_address_offset"].as_primitive::<Int64Type>().values();
                    for (row, offset) in offsets.iter().enumerate() {
                        let value = array_value_to_string(values, row).ok();
                        let address = RecordAddress { shard: commit.shard, offset: *offset as u64 };
                        visit(address, value.filter(|_| values.is_valid(row)));
                    }
                }
            };
            let wanted = skipped.exclude(commit.shard, &offsets_of(&commit));
            revalidate_all(services, &commit, &wanted, std::slice::from_ref(&pack), take).await?;
        }
        Ok(())
    }

    /// Returns the records that share a value with a later export.
    async fn by_values(&self, id: i32, overwrites: bool) -> Result<RecordSet, Error> {
        let (table, exports) = (self.table, self.exports);
        let column = column_name(table, id)?.ok_or_else(|| {
            conflict(format!("the column of the slice of {} was dropped", table.name))
        })?;
        for (shard, offsets) in self.in_effect.shards() {
            let retained = self.services.catalog.view().first_retained(*shard)?;
            if offsets.ranges().any(|range| range.start < retained) {
                let why =
                    format!("the values of {column} in earlier records have expired from Bronze");
                return Err(conflict(why));
            }
        }
        let export_of = |record| exports.iter().position(|own| own.records.contains(record));
        let own = exports.iter().fold(RecordSet::default(), |all, of| all.with(&of.records));
        let mut last = HashMap::<Option<String>, Option<usize>>::new();
        let note = |record, value| {
            if last.len() <= MAX_VALUES {
                let at = last.entry(value).or_default();
                *at = export_of(record).max(*at);
            }
        };
        Box::pin(self.values(&own, &column, note)).await?;
        if last.len() > MAX_VALUES {
            return Err(conflict(format!("it has over {MAX_VALUES} values of {column}")));
        }
        let later = exports.iter().map(|own| self.ledger.later_records(&own.name, now_us()));
        let (later, mut found, mut late) = (Vec::from_iter(later), Collected::default(), None);
        let compare = |record, value| {
            if let Some(at) = last.get(&value).copied().flatten() {
                if export_of(record) < Some(at) {
                    found.add(record);
                    late = late.or(later[at].contains(record).then_some(at));
                }
            }
        };
        Box::pin(self.values(&own.with(&self.in_effect), &column, compare)).await?;
        if let Some(at) = late.filter(|_| !overwrites) {
            let name = &exports[at].name;
            return Err(conflict(format!("{name} would replace rows of a later file")));
        }
        let mut records = found.finish()?;
        // Their values are unknown, so they must not be redone.
        for operation in self.services.catalog.view().operations(table.id) {
            if let Operation { state: OperationState::Undone, records: undone, .. } = operation? {
                records = records.with(&undone.without(&self.in_effect));
            }
        }
        Ok(records)
    }

    /// Returns the records of the exports' earlier versions.
    async fn by_series(&self) -> Result<RecordSet, Error> {
        let is_covered =
            |file: &str| self.exports.iter().any(|of| covers(self.slice, &of.name, file));
        let (mut records, mut unlisted) = (RecordSet::default(), self.in_effect.clone());
        for export in self.exports {
            let earlier = self.ledger.exports(&export.series).into_iter();
            records = earlier.fold(records, |all, (_, old)| all.with(&old.records));
        }
        if self.slice == Slice::File && !self.shards.is_empty() {
            // A file at the top of a folder continues one that was loaded before the slice was set.
            let is_earlier = |old: &&Delivered| {
                old.is_loaded && old.file.export.is_none() && is_covered(&old.name)
            };
            let loaded = self.ledger.files().iter().filter(is_earlier);
            records = loaded.fold(records, |all, old| all.with(&old.records));
        }
        let all = self.services.catalog.view().deliveries_to(self.table)?;
        for old in all {
            if self.shards.contains(&old.shard) && is_covered(&old.file.name) {
                records.insert(old.shard, &old.offsets);
            }
            unlisted = unlisted.without(&old.records());
        }
        // Only Bronze has the names of the files that have left the ledger.
        let (mut found, mut last) = (Collected::default(), (String::new(), false));
        let compare = |record: RecordAddress, location: &str| {
            let file = location.rsplit_once('@').map_or(location, |(file, _)| file);
            if last.0 != file {
                last = (file.to_owned(), is_covered(file));
            }
            if last.1 && self.shards.contains(&record.shard) {
                found.add(record);
            }
        };
        Box::pin(texts(self.services, &unlisted, "_location", compare)).await?;
        let records = records.with(&found.finish()?);
        Ok(self.exports.iter().fold(records, |rest, own| rest.without(&own.records)))
    }
}

/// Returns the records that exports replace, which may include those of one another. Unless it
/// `overwrites`, an export must not replace the records of a later file.
async fn replaced_by(
    services: &Services,
    table: &Table,
    slice: Slice,
    exports: &[Staged],
    overwrites: bool,
) -> Result<RecordSet, Error> {
    let first = exports.iter().find_map(|own| own.records.shards().keys().next());
    let (stream, scope, in_effect, shards) = {
        let view = services.catalog.view();
        let shard = first.map(|id| view.get::<Shards>(id)).transpose()?.flatten();
        let Some(shard) = shard else { return Ok(RecordSet::default()) };
        let connector = view.get::<Connectors>(&(shard.tenant_id, shard.connector_id))?;
        let connector = connector.ok_or_else(|| conflict("its connector no longer exists"))?;
        let own = view.records_of(table, connector.id)?;
        // The names in an upload have no folders.
        let shards = own.shards().keys().copied().filter(|_| !connector.reads_uploads());
        let in_effect =
            view.scope_records(table, &connector)?.without(&view.withdrawn_from(table)?);
        (shard.stream.clone(), view.key_scope(&shard)?, in_effect, Vec::from_iter(shards))
    };
    let ledger = ledger(services, table, &stream, &scope).await?;
    let comparison = Comparison { services, table, slice, exports, ledger, in_effect, shards };
    let records = match slice {
        Slice::Column(id) => Box::pin(comparison.by_values(id, overwrites)).await?,
        _ => Box::pin(comparison.by_series()).await?,
    };
    let log: Vec<Operation> =
        services.catalog.view().operations(table.id).collect::<Result<_, _>>()?;
    Ok(with_corrections(&log, &records))
}

/// Returns the records that a folder's export replaces, or `None` for any other delivery.
pub(super) async fn boundary(
    services: &Services,
    table: &Table,
    of: &Delivery,
    overwrites: bool,
) -> Result<Option<RecordSet>, Error> {
    let Some(export) = &of.file.export else { return Ok(None) };
    let (name, series) = (of.file.name.clone(), export.series.clone());
    let own = [Staged { name, series, records: of.records() }];
    let slice = table.slice.unwrap_or(Slice::Manifest);
    let records = Box::pin(replaced_by(services, table, slice, &own, overwrites)).await?;
    Ok(Some(records.without(&own[0].records)))
}

/// Returns whether an export makes it needless to decide about a held delivery.
pub(super) fn settles(table: &Table, new: &Delivery, held: &Delivery) -> bool {
    let both = new.file.export.as_ref().zip(held.file.export.as_ref());
    both.is_some_and(|(new, held)| share_series(&new.series, &held.series))
        || covers(table.slice.unwrap_or(Slice::Manifest), &new.file.name, &held.file.name)
}

/// Returns whether an operation is a load of exports.
pub(super) fn has_exports(load: &Operation) -> bool {
    load.files.iter().any(|file| file.export.is_some())
}

/// What a load of exports commits.
pub struct SlicedLoad<'a> {
    /// The slice that each export replaces.
    pub slice: Slice,
    /// All of its files, in order.
    pub files: &'a [LoadedFile],
    /// Their entries in the log.
    pub entries: Vec<LoadedFile>,
    /// The records of earlier versions that only the load can recognize.
    pub earlier: RecordSet,
    /// A pack version that gives types to empty columns.
    pub typed: Option<&'a str>,
    /// Whether an export may replace the records of a later file.
    pub overwrites: bool,
}

impl Transaction {
    /// Hides the load's records until it commits. Call this before its first run.
    #[boxed]
    pub async fn withhold(&mut self) -> Result<(), Error> {
        Ok(self.step(Step::Withhold).await?)
    }

    /// Groups the deliveries of a load by export. A run that reads a URL has described its own.
    fn staged(
        &self,
        table: &Table,
        load: &Operation,
        files: &[LoadedFile],
    ) -> Result<Vec<Staged>, Error> {
        let mut delivered = self.services.catalog.view().deliveries_to(table)?;
        delivered.retain(|of| load.runs.contains(&of.run));
        let place =
            |file: &LoadedFile| object_store::path::Path::from(file.name.as_str()).to_string();
        let places: HashMap<String, usize> =
            files.iter().enumerate().map(|(at, file)| (place(file), at)).collect();
        let place = |of: &Delivery| places.get(of.file.name.split('/').next()?).copied();
        delivered.sort_by_key(place);
        let mut all = Vec::<Staged>::new();
        for of in &delivered {
            let (export, name) = match place(of) {
                Some(at) => (&files[at].export, uploaded_name(&of.file.name)),
                None => (&of.file.export, of.file.name.clone()),
            };
            let Some(export) = export else { continue };
            match all.iter_mut().find(|own| own.series == export.series) {
                Some(own) => own.records.insert(of.shard, &of.offsets),
                None => {
                    all.push(Staged { name, series: export.series.clone(), records: of.records() })
                }
            }
        }
        Ok(all)
    }

    /// Puts a withheld load in the place of its slices. Returns the effect, and the number of its
    /// records that its own later files replace.
    #[boxed]
    pub async fn commit_exports(self, load: SlicedLoad<'_>) -> Result<(Effect, u64), Error> {
        crash::point("load.commit.before");
        let planned = async {
            let (table, open) = self.state()?;
            let exports = self.staged(&table, &open.operation, load.files)?;
            let (services, own) = (&self.services, open.operation.records.clone());
            let replaced = replaced_by(services, &table, load.slice, &exports, load.overwrites);
            let boundary = Box::pin(replaced).await?.with(&load.earlier);
            let (mut files, records) = (load.entries, own.without(&boundary));
            // The entry that stands for a long list, or for a URL, must also mark the load.
            files.resize(files.len().max(1), LoadedFile::default());
            files[0].export.get_or_insert_default();
            let superseded = own.count() - records.count();
            let operation = Operation { files, records, boundary, ..open.operation };
            let mut revision =
                revision::of(services, &table, operation, OperationState::Committed)?;
            if let Some(hash) = load.typed {
                revision.from_pack =
                    revision.operation.pack_after.replace(hash.to_owned()).unwrap_or_default();
                revision::set_pack(services, &table, &mut revision, hash, &[])?;
            }
            Ok::<_, Error>((revision, superseded))
        };
        match Box::pin(planned).await {
            Ok((revision, superseded)) => Ok((Box::pin(self.revise(revision)).await?, superseded)),
            Err(e) => self.rollback().await.and(Err(e)),
        }
    }
}
