//! Finds the subject's rows in one file of a Silver, change or system table.

use std::collections::HashSet;
use std::sync::Arc;

use arrow::array::{BooleanArray, Int64Array, RecordBatch, StringArray};
use arrow::compute::filter_record_batch;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_actors::pipeline::subject::{Role, Subject, cells};
use lakewright_catalog::records::Table;
use lakewright_proto::ShardId;
use lakewright_storage::error::Result;
use lakewright_storage::keyindex::{Key, record_id};
use lakewright_storage::silver::{Copies, conform, element_key, parent_key};
use lakewright_storage::table::adapt::rename;
use lakewright_storage::table::stored_schema::decode_schema;
use lakewright_storage::table::{DataFile, DeletionVectorRef};
use roaring::RoaringTreemap;

use super::closed_rows;
use super::files::{self, blocking, column, concurrently};
use super::search::{Address, Addresses, Search, addresses, key_of, project};
use super::target::Target;

/// Identifies both images of an update by key scope, source key, commit and time.
pub(super) type Update = (String, String, i64, i64);

/// The hits in one file.
#[derive(Default)]
pub(super) struct FileHits {
    /// The rows to remove.
    pub rows: RoaringTreemap,
    /// The rows whose lookup values must be replaced.
    pub copies: RoaringTreemap,
    /// The other rows that refer to the subject.
    pub references: RoaringTreemap,
    /// Whether a filler may hold one of the subject's payloads. A filler is a deleted row that has
    /// the payload of a rejected or superseded record, and the other columns of an adjacent row.
    pub has_fillers: bool,
    /// The IDs of the subject's keys.
    pub keys: HashSet<Key>,
    /// The updates that lose an image while the other may be someone else's.
    pub updates: HashSet<Update>,
}

impl FileHits {
    pub fn count(&self) -> u64 {
        (&self.rows | &self.copies).len()
    }

    pub fn is_clean(&self) -> bool {
        self.count() == 0 && self.references.is_empty() && !self.has_fillers
    }
}

/// Returns the update to which a change row belongs, if any.
pub(super) fn update_of(rows: &RecordBatch, row: usize) -> Result<Option<Update>> {
    if !column::<StringArray>(rows, "_change")?.value(row).starts_with("update") {
        return Ok(None);
    }
    let (scope, key) = key_of(rows, row)?;
    let commit = column::<Int64Array>(rows, "_change_commit")?.value(row);
    let at = column::<arrow::array::TimestampMicrosecondArray>(rows, "_changed_at")?.value(row);
    Ok(Some((scope.to_owned(), key.to_owned(), commit, at)))
}

/// Scans a file of `table`, which is the target's Silver table or its change table.
pub(super) async fn entity_file(
    search: &mut Search,
    (target, copies): (&Target, Option<&Copies>),
    table: &Table,
    (file, vector): (&DataFile, Option<&DeletionVectorRef>),
) -> Result<FileHits> {
    let mut file_hits = FileHits::default();
    if search.clean.contains(&file.id) {
        return Ok(file_hits);
    }
    let schema = decode_schema(&target.table.name, &target.table.schema_ipc)?;
    let dead = files::deleted(&search.services.store, vector).await?;
    let may_have_fillers = search.is_first_pass
        && table.buckets > 0
        && !target.payloads.is_empty()
        && !dead.is_empty();
    let mut first = 0;
    let mut seen = Addresses::default();
    let subject = Arc::clone(&search.subject);
    let batches = files::open(&search.services.store, file).await?.stream(None)?;
    let mut matched = concurrently(batches.map(|batch| {
        let batch = rename(&batch?, &schema)?;
        let subject = Arc::clone(&subject);
        let name = target.table.name.clone();
        let subject_columns = project(&batch, |column| target.is_own(column))?;
        let all = project(&batch, |column| column != "_source_key")?;
        Ok(move || {
            let hits = subject.rows(&name, &subject_columns)?;
            let references = subject.references(&name, &all)?;
            Ok((batch, all.schema(), hits, references))
        })
    }));
    while let Some((batch, columns, mut hits, references)) = matched.try_next().await? {
        let parents =
            target.parent.as_deref().map(|of| Parents::of(search, of, &batch)).transpose()?;
        for (row, address) in addresses(&batch, "_address")?.into_iter().enumerate() {
            let position = first + row as u64;
            // An element's record may be another version than that of its parent's row.
            let expired = parents.as_ref().filter(|_| search.bronze_file(address).is_none());
            hits[row] |= expired.is_some_and(|parents| parents.are_owned[row]);
            file_hits.has_fillers |=
                may_have_fillers && !seen.insert(address) && search.is_near(address);
            if hits[row] || search.records.contains(address) {
                file_hits.rows.insert(position);
            } else if let Some(reference) = references[row] {
                file_hits.references.insert(position);
                let column = columns.field(reference.column).name();
                let is_undecided = reference.role == Role::Unknown
                    && target.is_own(column)
                    && !dead.contains(position)
                    && !search.referring.contains(address);
                if is_undecided {
                    search
                        .matches
                        .undecided
                        .insert(format!("silver.{}.{column}", target.table.name));
                }
            }
            let is_referring =
                references[row].is_some_and(|reference| reference.role == Role::Reference);
            if hits[row] && is_referring && target.key.len() > 1 && !dead.contains(position) {
                let name = &target.table.name;
                if search.subject.cell(name, "_source_key", key_of(&batch, row)?.1) {
                    search.matches.keyed.insert(format!("silver.{name}"));
                }
            }
            // A deleted row may be a filler, whose key and address belong to someone else.
            if dead.contains(position) {
                hits[row] = false;
                continue;
            }
            if hits[row] && search.bronze_file(address).is_none() {
                search.expired.insert(address);
            }
            match expired {
                _ if parents.is_none() => {
                    collect_key(search, target, (&batch, row, address), hits[row])?
                }
                Some(parents) if hits[row] && !target.is_shared => {
                    parents.collect_key(search, row, address)?
                }
                _ => {}
            }
            hits[row] = file_hits.rows.contains(position);
            if let Some(parents) = parents.as_ref().filter(|of| hits[row] && of.are_owned[row]) {
                let (scope, key) = key_of(&parents.keys, row)?;
                let Table { tenant_id, subject, .. } = &target.table;
                let head =
                    record_id(*tenant_id, subject, scope, &element_key(key, None), &mut Vec::new());
                file_hits.keys.extend([head, id_of(target, &batch, row)?]);
                search.entity_keys.insert((subject.clone(), key.to_owned()));
            } else if hits[row] && search.owns_key(&target.table.name, &batch, row)? {
                file_hits.keys.insert(id_of(target, &batch, row)?);
                let key = key_of(&batch, row)?.1.to_owned();
                search.entity_keys.insert((target.table.subject.clone(), key));
            }
            if hits[row] && table.buckets == 0 {
                let single = update_of(&batch, row)?.filter(|of| !file_hits.updates.remove(of));
                file_hits.updates.extend(single);
            }
        }
        if target.is_source && hits.contains(&true) {
            let rows = conform(&filter_record_batch(&batch, &BooleanArray::from(hits))?, &schema)?;
            search.origins.entry(target.table.name.clone()).or_default().push(rows);
        }
        if let Some(copies) = copies {
            let rows = conform(&batch, &schema)?;
            file_hits.copies.extend(copies.rows(&rows)?.into_iter().map(|row| first + row as u64));
        }
        first += batch.num_rows() as u64;
    }
    Ok(finish(search, table, file, file_hits))
}

/// The parents of a child table's rows.
struct Parents<'a> {
    table: &'a str,
    /// The key of each one, with the address of its element.
    keys: RecordBatch,
    /// Whether that key is the subject's.
    are_owned: Vec<bool>,
}

impl<'a> Parents<'a> {
    fn of(search: &Search, table: &'a str, elements: &RecordBatch) -> Result<Self> {
        let key_columns = project(elements, |name| {
            matches!(name, "_key_scope" | "_source_key" | "_address_shard" | "_address_offset")
        })?;
        let names = column::<StringArray>(&key_columns, "_source_key")?
            .iter()
            .map(|key| key.map(parent_key));
        let mut columns = key_columns.columns().to_vec();
        columns[key_columns.schema_ref().index_of("_source_key")?] =
            Arc::new(names.collect::<StringArray>());
        let keys = RecordBatch::try_new(key_columns.schema(), columns)?;
        Ok(Self { table, are_owned: search.subject.rows(table, &keys)?, keys })
    }

    /// Adds the key of a parent whose element identifies the subject.
    fn collect_key(&self, search: &mut Search, row: usize, address: Address) -> Result<()> {
        match search.generation(self.table, address)?.filter(|_| search.request.is_none()) {
            Some(generation) => search.add_key(self.table, (&self.keys, row), generation, false),
            None => Ok(()),
        }
    }
}

fn id_of(target: &Target, rows: &RecordBatch, row: usize) -> Result<Key> {
    let (scope, key) = key_of(rows, row)?;
    Ok(record_id(target.table.tenant_id, &target.table.subject, scope, key, &mut Vec::new()))
}

/// Adds a row's key if the row, or a rejected version of it, identifies the subject.
fn collect_key(
    search: &mut Search,
    target: &Target,
    (rows, row, address): (&RecordBatch, usize, Address),
    is_match: bool,
) -> Result<()> {
    if search.request.is_some() || !is_match && search.rejected.is_empty() {
        return Ok(());
    }
    let name = &target.table.name;
    let id = id_of(target, rows, row)?;
    let is_own = match is_match {
        true => !target.is_shared || search.matches(name, (rows, row), |c| target.is_mapped(c))?,
        false => search.rejected.contains_key(&id),
    };
    let generation = if is_own { search.generation(name, address)? } else { None };
    if let Some(generation) = generation.filter(|of| is_match || search.rejected[&id].contains(of))
    {
        search.add_key(name, (rows, row), generation, is_match)?;
        // Rows are also matched without their lookup columns, which can hold a name.
        let subject_columns = project(rows, |column| target.is_own(column))?;
        search.add_key(name, (&subject_columns, row), generation, is_match)?;
    }
    Ok(())
}

/// Scans a file of `system.closed_rows`.
pub(super) async fn closed_file(
    search: &mut Search,
    table: &Table,
    file: &DataFile,
) -> Result<FileHits> {
    let mut file_hits = FileHits::default();
    if search.clean.contains(&file.id) {
        return Ok(file_hits);
    }
    let mut position = 0;
    let mut batches = files::open(&search.services.store, file).await?.stream(None)?;
    while let Some(batch) = batches.try_next().await? {
        let subject = Arc::clone(&search.subject);
        for replacement in blocking(move || closed_rows::replacements(&subject, &batch)).await? {
            file_hits.references.extend(replacement.map(|_| position));
            position += 1;
        }
    }
    Ok(finish(search, table, file, file_hits))
}

/// Scans a file of quality results or dead letters.
pub(super) async fn system_file(
    search: &mut Search,
    table: &Table,
    file: &DataFile,
) -> Result<FileHits> {
    let mut file_hits = FileHits::default();
    let mut first = 0;
    if search.clean.contains(&file.id) {
        return Ok(file_hits);
    }
    let is_quality = table.name == "data_quality_results";
    let columns = ["address_shard", "address_offset", "entity", "source_key", "payload", "detail"];
    let mut batches = files::open(&search.services.store, file).await?.stream(Some(&columns))?;
    while let Some(batch) = batches.try_next().await? {
        let texts = project(&batch, |name| name != "entity" && !name.starts_with("address"))?;
        let cleared = search.subject.clear_quotes(&texts)?;
        let has_quotes = cleared != texts;
        for (row, address) in addresses(&batch, "address")?.into_iter().enumerate() {
            let is_hit = match search.bronze_file(address) {
                Some(_) if is_quality && search.markers.contains(address) => false,
                Some(_) => search.records.contains(address),
                None => {
                    search.expired.contains(address)
                        || is_expired_version(search, (&batch, row), address)?
                        || has_text(&search.subject, &texts.slice(row, 1))?
                }
            };
            if is_hit {
                file_hits.rows.insert(first + row as u64);
            } else if has_quotes && cleared.slice(row, 1) != texts.slice(row, 1) {
                file_hits.references.insert(first + row as u64);
            }
        }
        first += batch.num_rows() as u64;
    }
    Ok(finish(search, table, file, file_hits))
}

fn has_text(subject: &Subject, rows: &RecordBatch) -> Result<bool> {
    let mut is_hit = false;
    for column in rows.columns() {
        cells(column, &mut |_, text| is_hit |= subject.text(text.as_bytes()))?;
    }
    Ok(is_hit)
}

/// Returns whether a result has outlived its Bronze record and has one of the subject's keys. Its
/// key scope is unknown, but it is past its retention period in any case.
fn is_expired_version(
    search: &Search,
    (rows, row): (&RecordBatch, usize),
    (shard, offset): Address,
) -> Result<bool> {
    let text = |name: &str| column::<StringArray>(rows, name).map(|all| all.value(row).to_owned());
    Ok(search.entity_keys.contains(&(text("entity")?, text("source_key")?))
        && offset < search.services.catalog.view().first_retained(ShardId(shard))?)
}

fn finish(search: &mut Search, table: &Table, file: &DataFile, file_hits: FileHits) -> FileHits {
    search.count(table, file, file_hits.count(), (&file_hits.references - &file_hits.copies).len());
    if file_hits.is_clean() {
        search.clean.insert(file.id);
    }
    file_hits
}
