//! Finds the subject's records in Bronze and replaces them with stubs at the same addresses. Records
//! that refer to the subject lose the reference.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow::array::{RecordBatch, StringArray};
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_actors::pipeline::bronze::ERASED;
use lakewright_actors::pipeline::subject::{FormerColumn, Role};
use lakewright_actors::pipeline::{Pipeline, PipelineOutput, pack_cache};
use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{RewriteAppended, RewriteReceipt};
use lakewright_catalog::keyspace::Shards;
use lakewright_catalog::records::{FileEntry, FileRange, Table};
use lakewright_proto::{CommitSeq, Error, ErrorCode, RecordAddress, RecordOperation, TableId};
use lakewright_storage::error::Result;
use lakewright_storage::keyindex::Key;
use lakewright_storage::parquet::Profile;
use lakewright_storage::silver::conform;
use lakewright_storage::table::schemas;
use roaring::RoaringTreemap;

use super::files::{self, Replacement, column, concurrently, unavailable};
use super::search::{Search, addresses};
use super::target::Target;

/// The subject's records in one file.
#[derive(Default)]
struct Records {
    offsets: RoaringTreemap,
    /// The other records that refer to the subject.
    referring: RoaringTreemap,
    /// Whether one of those would be rejected without the reference.
    is_required: bool,
    /// The tables to rebuild: those that have the referring records, and those in which the
    /// subject's have keys that other people's records may share.
    rebuilt: BTreeSet<TableId>,
}

/// The result of a record for one entity.
enum Outcome<'a> {
    Row(&'a RecordBatch, usize),
    Rejected(Key),
}

/// Searches one Bronze table and, for an erasure, rewrites the files that have hits.
pub(super) async fn visit(search: &mut Search, table: &Table, targets: &[Target]) -> Result<()> {
    for entry in files::live(&search.services, table.id).await? {
        let FileRange::Offsets { shard, first, count } = entry.range else { continue };
        search.stored.insert((shard.0, first), first + count.saturating_sub(1));
        if search.clean_bronze.contains(&entry.file.id) {
            continue;
        }
        let (stream, pipeline) =
            pipeline(&search.services, RecordAddress { shard, offset: first })?;
        let former = search.former.columns(
            &search.services,
            (shard, first..first + count),
            (stream.as_str(), pipeline.as_ref()),
        )?;
        let records = scan(search, table, &entry, &pipeline, &former, targets).await?;
        search.count(table, &entry.file, records.offsets.len(), records.referring.len());
        let fed = targets.iter().filter(|target| records.rebuilt.contains(&target.table.id));
        let required = fed.filter(|_| records.is_required);
        search
            .matches
            .required
            .extend(required.map(|target| format!("silver.{}", target.table.name)));
        if records.offsets.is_empty() && records.referring.is_empty() {
            search.clean_bronze.insert(entry.file.id);
        } else if let Some(request) = search.request {
            if records.is_required {
                let why = format!(
                    "records of stream {stream} refer to the subject, and would be rejected without \
                     the value; pin a pack that does not require it"
                );
                return Err(Error::new(ErrorCode::Unmet, why).into());
            }
            search.clean.clear();
            search.is_first_pass = true;
            // A merge that read a stub instead of an accepted record would unbalance the ledger.
            wait_for_merges(search, |table| table.streams.contains(&stream)).await?;
            Box::pin(rewrite(search, table, entry, &pipeline, records, request)).await?;
        }
    }
    Ok(())
}

/// Returns a record's stream and a pipeline for it. The pinned pack is preferred, because it
/// defines the current keys and personal columns.
fn pipeline(services: &Services, address: RecordAddress) -> Result<(String, Arc<Pipeline>)> {
    let catalog = &services.catalog;
    let commit = catalog.view().commit_of(address)?;
    let shard = catalog.view().get::<Shards>(&address.shard)?;
    let run = catalog.view().run(commit.tenant_id, commit.run)?;
    let (shard, run) = shard.zip(run).ok_or_else(|| {
        Error::new(ErrorCode::NotFound, format!("the run of record {address} does not exist"))
    })?;
    let pipeline = services.packs.pipeline(catalog, &shard, &run).or_else(|_| {
        let pack = services.packs.pack(catalog, &commit.pack)?;
        pack_cache::pipeline(catalog, &shard, &run, &pack)
    });
    Ok((shard.stream, Arc::new(pipeline.map_err(unavailable)?)))
}

async fn scan(
    search: &mut Search,
    table: &Table,
    entry: &FileEntry,
    pipeline: &Arc<Pipeline>,
    former: &[FormerColumn],
    targets: &[Target],
) -> Result<Records> {
    let mut records = Records::default();
    let subject = Arc::clone(&search.subject);
    let batches = files::open(&search.services.store, &entry.file).await?.stream(None)?;
    let mut matched = concurrently(batches.map(|batch| {
        let rows = conform(&batch?, &schemas::bronze())?;
        let pipeline = Arc::clone(pipeline);
        let subject = Arc::clone(&subject);
        let former = former.to_vec();
        Ok(move || {
            let (mut hits, output) = pipeline.matches(&subject, &rows)?;
            subject.mark_former(&former, &rows, &mut hits)?;
            let references = pipeline.references(&subject, &output, &hits)?;
            let marked = Vec::from_iter(references.iter().map(Option::is_some));
            let is_required =
                marked.contains(&true) && !pipeline.can_clear(&subject, &output, &marked)?;
            Ok((rows, hits, references, is_required, output))
        })
    }));
    while let Some((batch, hits, references, is_required, output)) = matched.try_next().await? {
        records.is_required |= is_required;
        let operations = column::<StringArray>(&batch, "_operation")?;
        let formats = column::<StringArray>(&batch, "_payload_format")?;
        let places = addresses(&batch, "")?;
        for (row, &address) in places.iter().enumerate() {
            if formats.value(row) == ERASED {
                search.records.insert(address);
                if operations.value(row) == RecordOperation::Absent.as_str() {
                    search.markers.insert(address);
                }
            } else if hits[row] {
                search.records.insert(address);
                search.matches.records.insert(address);
                records.offsets.insert(address.1);
            } else if let Some(role) = references[row] {
                records.referring.insert(address.1);
                if role == Role::Unknown {
                    search.matches.undecided.insert(format!("bronze.{}", table.name));
                } else {
                    search.referring.insert(address);
                }
            }
        }
        for batch in output.entities.iter().chain(&output.lists) {
            let row_addresses = addresses(&batch.rows, "_address")?;
            // A child table whose rows were too large to keep may have any of the records.
            let is_unknown = !output.portions.is_empty() && !records.referring.is_empty();
            if is_unknown
                || row_addresses.iter().any(|(_, offset)| records.referring.contains(*offset))
            {
                let fed = targets.iter().filter(|target| target.table.name == batch.table);
                records.rebuilt.extend(fed.map(|target| target.table.id));
            }
        }
        if hits.contains(&true) {
            collect_keys(search, (places[0].0, &output), targets, &mut records)?;
        }
    }
    Ok(records)
}

/// Determines which keys of the matching records identify the subject. In a record that describes
/// both a customer and a product, for example, the product's key does not.
fn collect_keys(
    search: &mut Search,
    (shard, output): (u64, &PipelineOutput),
    targets: &[Target],
    records: &mut Records,
) -> Result<()> {
    let mut by_record: BTreeMap<u64, Vec<(&Target, Outcome<'_>)>> = BTreeMap::new();
    for batch in &output.entities {
        let Some(target) = targets.iter().find(|t| t.table.name == batch.table) else { continue };
        for (row, (_, offset)) in addresses(&batch.rows, "_address")?.into_iter().enumerate() {
            // A delete reaches every entity of its stream, so it identifies none of them.
            let is_specific =
                batch.operations[row] == RecordOperation::Upsert || output.entities.len() == 1;
            if is_specific && records.offsets.contains(offset) {
                by_record.entry(offset).or_default().push((target, Outcome::Row(&batch.rows, row)));
            }
        }
        for record in batch.rejected.iter().filter(|r| records.offsets.contains(r.offset)) {
            let outcomes = by_record.entry(record.offset).or_default();
            outcomes.push((target, Outcome::Rejected(record.key)));
        }
    }
    for (offset, outcomes) in &by_record {
        for (target, outcome) in outcomes {
            let is_only_key = outcomes.iter().all(|(other, _)| other.key == target.key);
            let name = &target.table.name;
            let Some(generation) = search.generation(name, (shard, *offset))? else { continue };
            match *outcome {
                Outcome::Rejected(key) if is_only_key => {
                    search.rejected.entry(key).or_default().insert(generation);
                }
                Outcome::Rejected(_) => {}
                Outcome::Row(rows, row) => {
                    if is_only_key || search.matches(name, (rows, row), |c| target.is_mapped(c))? {
                        search.add_key(name, (rows, row), generation, true)?;
                    } else {
                        search.matches.shared.insert(name.clone());
                    }
                    if !search.owns_key(name, rows, row)? {
                        let children = targets.iter().filter(|t| t.parent.as_ref() == Some(name));
                        records.rebuilt.extend(children.chain([*target]).map(|t| t.table.id));
                    }
                }
            }
        }
    }
    Ok(())
}

/// Waits until the selected tables have merged the commits that exist now.
pub(super) async fn wait_for_merges(
    search: &Search,
    selects: impl Fn(&Table) -> bool,
) -> Result<()> {
    let cluster = search.services.catalog.view().cluster()?;
    let last = CommitSeq(cluster.map_or(0, |cluster| cluster.last_commit_seq));
    let merged = search.wait("merge", |view, table| {
        Ok(selects(table) && view.queue(table.id, 1)?.iter().any(|c| c.seq <= last))
    });
    merged.await
}

async fn rewrite(
    search: &Search,
    table: &Table,
    entry: FileEntry,
    pipeline: &Pipeline,
    records: Records,
    request: u32,
) -> Result<()> {
    let store = &search.services.store;
    let file = &entry.file;
    let schema = schemas::bronze();
    let mut output = Replacement::start(store, file, &schema, &Profile::Bronze).await?;
    // A restore may use the file in place of any that it overlaps, since it is committed.
    if let Some(origin) = &mut output.footer.origin {
        origin.packed = true;
        // File names can identify the person, and the erasure's backup has the deliveries.
        origin.deliveries.clear();
    }
    let mut batches = files::open(store, file).await?.stream(None)?;
    while let Some(batch) = batches.try_next().await? {
        let mut batch = conform(&batch, &schema)?;
        let places = addresses(&batch, "")?;
        let among =
            |set: &RoaringTreemap| Vec::from_iter(places.iter().map(|at| set.contains(at.1)));
        let hits = among(&records.offsets);
        let referring = among(&records.referring);
        if referring.contains(&true) {
            batch = search.subject.clear_records(&batch, &referring)?;
        }
        if hits.contains(&true) {
            batch = conform(&pipeline.erase(&batch, &hits)?, &schema)?;
        }
        output.writer.write(batch).await?;
    }
    let output = output.finish(file.rows).await?;
    let rows = records.offsets.len();
    let described = files::describe(store, table, (file, output.as_ref()), rows).await?;
    let command = RewriteAppended {
        table: table.id,
        files: vec![(file.id, output)],
        rebuild: records.rebuilt.into_iter().collect(),
        receipt: RewriteReceipt { request, files: vec![described] },
    };
    files::replace(&search.services, &[entry], command).await
}
