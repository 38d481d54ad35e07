//! Finds the records that exports replace, and commits the loads of exports.
//!
//! The records of an export stay withdrawn while it is read. One revision then releases them and
//! withdraws those of its slice, so it is undone, restored and verified like any other.

mod by_column;
mod doubts;

use std::collections::{BTreeMap, HashMap};

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::OperationStep as Step;
use lakewright_catalog::keyspace::{Connectors, Shards};
use lakewright_catalog::records::{
    Delivery, Effect, Export, LoadedFile, OffsetSet, Operation, OperationState, RecordSet, Slice,
    Table,
};
use lakewright_connector::delivery::exports::{covers, series_of, share_series};
use lakewright_connector::delivery::names::{folder_of, without_number, without_tag};
use lakewright_connector::delivery::{Delivered, Ledger};
use lakewright_proto::{Error, RecordAddress, ShardId, boxed};
use lakewright_storage::crash;
use lakewright_storage::table::evolve::id_of;
use lakewright_storage::table::stored_schema::decode_schema;
use roaring::RoaringTreemap;

use super::corrections::with_corrections;
use super::{Transaction, conflict, revision};
use crate::pipeline::{EntityBatch, PipelineOutput};
use crate::reprocess::commits::Commits;
use crate::reprocess::selection::texts;
use crate::services::Services;
use crate::supervision::merge::from_bronze::{offsets_of, revalidate_all};
use crate::supervision::shard::intake::{ledger, path_in, url_of};

/// An export in Bronze.
struct Staged {
    /// The name of its first file.
    name: String,
    /// The path of that file, by which it is ordered.
    path: String,
    export: Export,
    records: RecordSet,
}

/// What exports replace.
struct Replaced {
    /// The records, which may include those of one another.
    records: RecordSet,
    /// Why they may lose rows.
    doubt: Option<String>,
}

/// Collects records one at a time.
#[derive(Default)]
struct Collected(BTreeMap<ShardId, RoaringTreemap>);

impl Collected {
    fn add(&mut self, record: RecordAddress) {
        self.0.entry(record.shard).or_default().insert(record.offset);
    }

    fn finish(self) -> RecordSet {
        let mut records = RecordSet::default();
        for (shard, offsets) in self.0 {
            records.insert(shard, &OffsetSet::from_iter(offsets));
        }
        records
    }
}

/// Returns the name of the column with an ID.
fn column_name(table: &Table, id: i32) -> Result<Option<String>, Error> {
    let schema = decode_schema(&table.name, &table.schema_ipc)?;
    Ok(schema
        .fields()
        .iter()
        .find(|field| id_of(field) == Some(id))
        .map(|field| field.name().clone()))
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
        Slice::Table => "table".to_owned(),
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
    /// Validates `records` with the table's pack, and visits each batch.
    async fn validate(
        &self,
        records: &RecordSet,
        mut visit: impl FnMut(ShardId, &PipelineOutput) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let Self { services, table, .. } = *self;
        let pack = services.packs.pack(&services.catalog, table.pack.as_deref().unwrap_or(""))?;
        let skipped = services.catalog.view().all_records(table)?.without(records);
        let mut commits = Commits::of(services, table)?;
        while let Some(commit) = commits.next().await? {
            let mut outcome = Ok(());
            let take = |outputs: Vec<PipelineOutput>| {
                if outcome.is_ok() {
                    outcome = outputs.iter().try_for_each(|output| visit(commit.shard, output));
                }
            };
            let wanted = skipped.exclude(commit.shard, &offsets_of(&commit));
            revalidate_all(services, &commit, &wanted, std::slice::from_ref(&pack), take).await?;
            outcome?;
        }
        Ok(())
    }

    /// Returns the accepted records of a batch, each as a row of the table.
    fn rows<'o>(
        &'o self,
        shard: ShardId,
        output: &'o PipelineOutput,
    ) -> impl Iterator<Item = (RecordAddress, &'o EntityBatch, usize)> + 'o {
        let table_batches =
            output.entities.iter().filter(|batch| batch.entity == self.table.subject);
        table_batches.flat_map(move |batch| {
            let offsets = batch.rows["_address_offset"].as_primitive::<Int64Type>().values();
            let row = move |(row, offset): (usize, &i64)| {
                (RecordAddress { shard, offset: *offset as u64 }, batch, row)
            };
            offsets.iter().enumerate().map(row)
        })
    }

    /// Returns the records of all exports.
    fn own_records(&self) -> RecordSet {
        self.exports.iter().fold(RecordSet::default(), |all, of| all.with(&of.records))
    }

    /// Returns the index of the export that has a record.
    fn export_of(&self, record: RecordAddress) -> Option<usize> {
        self.exports.iter().position(|export| export.records.contains(record))
    }

    /// Returns the records in effect of the files whose names are later than that of an export.
    fn later_than(&self, export: usize) -> RecordSet {
        let staged = &self.exports[export];
        let later = self.ledger.later(&staged.path).into_iter().filter(|old| !old.is_withdrawn);
        let records = later.fold(RecordSet::default(), |all, old| all.with(&old.records));
        records.without(&staged.records)
    }

    /// Returns the records of the exports' earlier versions.
    async fn by_series(&self) -> Result<RecordSet, Error> {
        let is_covered =
            |file: &str| self.exports.iter().any(|of| covers(self.slice, &of.name, file));
        let is_version = |old: &&Delivered| {
            self.exports.iter().any(|new| match (&old.file.export, self.slice) {
                (Some(export), _) => share_series(&export.series, &new.export.series),
                (None, Slice::File) => old.has_path(&new.path),
                (None, Slice::Folder) => old.is_in(folder_of(&new.path)),
                (None, _) => false,
            })
        };
        let versions = self.ledger.all().iter().filter(is_version);
        let mut records = versions.fold(RecordSet::default(), |all, old| all.with(&old.records));
        let mut unlisted = self.in_effect.clone();
        let all = self.services.catalog.view().deliveries_to(self.table)?;
        for old in all {
            if self.shards.contains(&old.shard) && is_covered(&old.file.name) {
                records.insert(old.shard, &old.offsets);
            }
            unlisted = unlisted.without(&old.records());
        }
        // Only Bronze has the names of the files that have left the ledger.
        let mut collected = Collected::default();
        let mut last = (String::new(), false);
        let compare = |record: RecordAddress, location: &str| {
            let file = location.rsplit_once('@').map_or(location, |(file, _)| file);
            if last.0 != file {
                last = (file.to_owned(), is_covered(file));
            }
            if last.1 && self.shards.contains(&record.shard) {
                collected.add(record);
            }
        };
        Box::pin(texts(self.services, &unlisted, "_location", compare)).await?;
        let records = records.with(&collected.finish());
        Ok(self.exports.iter().fold(records, |rest, export| rest.without(&export.records)))
    }
}

/// Finds what exports replace, besides the `earlier` records that the caller knows. There is no
/// doubt about exports that a person has confirmed.
async fn replaced_by(
    services: &Services,
    table: &Table,
    slice: Slice,
    exports: &[Staged],
    earlier: &RecordSet,
    is_confirmed: bool,
) -> Result<Replaced, Error> {
    let first = exports.iter().find_map(|export| export.records.shards().keys().next());
    let (stream, scope, in_effect, shards) = {
        let view = services.catalog.view();
        let shard = first.map(|id| view.get::<Shards>(id)).transpose()?.flatten();
        let Some(shard) = shard else {
            return Ok(Replaced { records: earlier.clone(), doubt: None });
        };
        let connector = view.get::<Connectors>(&(shard.tenant_id, shard.connector_id))?;
        let connector = connector.ok_or_else(|| conflict("its connector no longer exists"))?;
        if slice == Slice::Table {
            let all = view.scope_records(table, &connector)?;
            let records = exports.last().map_or_else(|| all.clone(), |of| all.without(&of.records));
            return Ok(Replaced { records, doubt: None });
        }
        let connector_records = view.records_of(table, connector.id)?;
        // The names in an upload have no folders.
        let shards =
            connector_records.shards().keys().copied().filter(|_| !connector.reads_uploads());
        let in_effect =
            view.scope_records(table, &connector)?.without(&view.withdrawn_from(table)?);
        (shard.stream.clone(), view.key_scope(&shard)?, in_effect, Vec::from_iter(shards))
    };
    let ledger = ledger(services, table, &stream, &scope).await?;
    let comparison = Comparison { services, table, slice, exports, ledger, in_effect, shards };
    let records = match slice {
        Slice::Column(id) => Box::pin(comparison.by_values(id)).await?,
        _ => Box::pin(comparison.by_series()).await?,
    };
    let records = corrected(services, table, &records.with(earlier))?;
    let doubt = if is_confirmed { None } else { Box::pin(comparison.doubt(&records)).await? };
    Ok(Replaced { records, doubt })
}

/// Returns what the `records` of held files replace as an export. `first` is one of those files.
#[boxed]
pub(super) async fn replaced_by_held(
    services: &Services,
    table: &Table,
    slice: Slice,
    first: &Delivered,
    records: RecordSet,
) -> Result<RecordSet, Error> {
    let export = Export { series: series_of(slice, &first.path), ..Export::default() };
    let staged = [Staged { name: first.name.clone(), path: first.path.clone(), export, records }];
    let none = RecordSet::default();
    Ok(Box::pin(replaced_by(services, table, slice, &staged, &none, true)).await?.records)
}

/// Returns records together with their corrections.
fn corrected(services: &Services, table: &Table, records: &RecordSet) -> Result<RecordSet, Error> {
    let log: Vec<Operation> =
        services.catalog.view().operations(table.id).collect::<Result<_, _>>()?;
    Ok(with_corrections(&log, records))
}

/// Returns the records that a folder's export replaces, or `None` for any other delivery. They
/// include its own that a later export has already replaced.
pub(super) async fn boundary(
    services: &Services,
    table: &Table,
    of: &Delivery,
    is_confirmed: bool,
) -> Result<Option<RecordSet>, Error> {
    let Some(export) = of.file.export.as_deref().cloned() else { return Ok(None) };
    let name = without_number(&of.file.name).to_owned();
    let connector = {
        let view = services.catalog.view();
        let shard = view.get::<Shards>(&of.shard)?;
        shard.map(|of| view.get::<Connectors>(&(of.tenant_id, of.connector_id))).transpose()?
    };
    let path = connector.flatten().map(|connector| path_in(&url_of(&connector), &name));
    let staged = [Staged { path: path.unwrap_or_default(), name, export, records: of.records() }];
    let slice = table.export_slice();
    let none = RecordSet::default();
    match Box::pin(replaced_by(services, table, slice, &staged, &none, is_confirmed)).await? {
        Replaced { doubt: Some(why), .. } => Err(conflict(why)),
        Replaced { records, .. } => Ok(Some(records)),
    }
}

/// Returns whether an export makes it needless to decide about a held delivery.
pub(super) fn settles(table: &Table, new: &Delivery, held_file: &Delivery) -> bool {
    let both = new.file.export.as_ref().zip(held_file.file.export.as_ref());
    let is_whole = table.export_slice() == Slice::Table;
    both.is_some_and(|(new, held_export)| {
        is_whole || share_series(&new.series, &held_export.series)
    })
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
            let file = place(of).map(|at| &files[at]);
            let Some(export) = file.unwrap_or(&of.file).export.as_deref() else { continue };
            let name = file.map_or(of.file.name.as_str(), |file| without_tag(&file.name));
            let path = file.map(|file| file.source.as_str()).filter(|path| !path.is_empty());
            let is_part = |staged: &&mut Staged| staged.export == *export;
            match all.iter_mut().find(is_part) {
                Some(staged) => staged.records.insert(of.shard, &of.offsets),
                None => all.push(Staged {
                    name: name.to_owned(),
                    path: path.unwrap_or(name).to_owned(),
                    export: export.clone(),
                    records: of.records(),
                }),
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
            let services = &self.services;
            let loaded_records = open.operation.records.clone();
            let replaced =
                replaced_by(services, &table, load.slice, &exports, &load.earlier, false);
            let Replaced { records: boundary, doubt } = Box::pin(replaced).await?;
            if let Some(why) = doubt {
                return Err(conflict(format!("nothing was loaded, because {why}")));
            }
            let mut files = load.entries;
            let records = loaded_records.without(&boundary);
            // The entry that stands for a long list, or for a URL, must also mark the load.
            files.resize(files.len().max(1), LoadedFile::default());
            files[0].export.get_or_insert_default();
            let superseded = loaded_records.count() - records.count();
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

    /// Commits a load of an export without records, which withdraws its `earlier` versions.
    #[boxed]
    pub async fn commit_empty_export(
        mut self,
        file: LoadedFile,
        earlier: &RecordSet,
    ) -> Result<Effect, Error> {
        self.withhold().await?;
        let (table, open) = self.state()?;
        let boundary = corrected(&self.services, &table, earlier)?;
        let operation = Operation { files: vec![file], boundary, ..open.operation };
        let revision = revision::of(&self.services, &table, operation, OperationState::Committed)?;
        Box::pin(self.revise(revision)).await
    }
}
