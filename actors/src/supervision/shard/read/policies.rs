//! Stops the files whose missing columns would make a row policy admit more rows.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow_array::Array as _;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use futures::TryStreamExt as _;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Connectors;
use lakewright_catalog::records::{Disposition, Question, Table};
use lakewright_connector::RawBatch;
use lakewright_proto::{FileId, Layer, RecordOperation, ShardId};
use lakewright_storage::keyindex::{Entry, Key, KeyIndex, Name, NameColumns, Names, State};
use lakewright_storage::pack::marks::source_path;
use lakewright_storage::pack::{Entity, Path, Segment};
use lakewright_storage::parquet::FileReader;
use lakewright_storage::table::adapt::source_of;
use lakewright_storage::table::stored_schema::decode_schema;
use serde_json::Value;

use super::{ReadLoop, shard_record};
use crate::error::WorkError;
use crate::pipeline::PipelineOutput;
use crate::pipeline::bronze::from_rows;
use crate::pipeline::scan::names::fold_name;
use crate::pipeline::verdict::missing_columns::names;
use crate::services::Services;

/// Returns whether a record has a path, if only as an explicit null on the way.
fn mentions(format: &str, record: &str, path: &Path) -> bool {
    fn follows(value: &Value, way: &[Segment]) -> bool {
        let (Value::Object(fields), [Segment::Field(name), rest @ ..]) = (value, way) else {
            return true;
        };
        fields.iter().any(|(field_name, value)| {
            fold_name(field_name) == fold_name(name) && follows(value, rest)
        })
    }
    if format == "json" {
        let document = serde_json::from_str(record).unwrap_or_default();
        return path.alternatives().any(|way| follows(&document, &way.0));
    }
    let field_names = names(format, record);
    path.alternatives()
        .any(|way| way.field_names().next().is_none_or(|f| field_names.contains(&fold_name(f))))
}

/// What the accepted records of one file say about a column.
#[derive(Default)]
struct Coverage {
    is_json: bool,
    is_mentioned: bool,
    /// The keys, versions and source keys of the records that omit it.
    omitted: BTreeMap<Key, (i64, Name)>,
}

/// Returns the coverage of a column by file. The batch is validated from offset 0.
fn coverage(
    output: &PipelineOutput,
    batch: &RawBatch,
    table: &str,
    path: &Path,
) -> Result<BTreeMap<String, Coverage>, WorkError> {
    let mut files = BTreeMap::<String, Coverage>::new();
    let Some(table_batch) = output.entities.iter().find(|entity_batch| entity_batch.table == table)
    else {
        return Ok(files);
    };
    let records = from_rows(&output.bronze).map_err(|e| WorkError::restart(e.to_string()))?;
    let locations = output.bronze["_location"].as_string::<i32>();
    let arrived: BTreeSet<&str> =
        batch.arrivals.iter().map(|arrival| arrival.file.name.as_str()).collect();
    let offsets = table_batch.rows["_address_offset"].as_primitive::<Int64Type>().values();
    let columns = NameColumns::of(&table_batch.rows);
    for (row, at) in offsets.iter().map(|offset| *offset as usize).enumerate() {
        if table_batch.operations[row] != RecordOperation::Upsert || locations.is_null(at) {
            continue;
        }
        let location = locations.value(at);
        let format = records.format.value(at);
        let paths = || location.rmatch_indices(['@', '/']).map(|(end, _)| &location[..end]);
        let name = paths().find(|name| arrived.contains(name)).or_else(|| paths().next());
        let file = files.entry(name.unwrap_or(location).to_owned()).or_default();
        file.is_json = format == "json";
        // All rows of a table have the same columns.
        if file.is_mentioned && !file.is_json
            || mentions(format, &String::from_utf8_lossy(&records.payload.record(at)), path)
        {
            file.is_mentioned = true;
        } else if let Ok(key) = table_batch.keys.value(row).try_into() {
            file.omitted.insert(key, (table_batch.versions.value(row), columns.name(row)));
        }
    }
    Ok(files)
}

/// Returns whether one of the records would overwrite a row that has a value in a column.
async fn clears(
    services: &Services,
    table: &Table,
    column: &str,
    records: &BTreeMap<Key, (i64, Name)>,
) -> Result<bool, WorkError> {
    let schema = decode_schema(&table.name, &table.schema_ipc)?;
    let Ok(field) = schema.field_with_name(column) else { return Ok(false) };
    let state = services.catalog.view().bucket_state(table.id, 0)?;
    let index = KeyIndex::open(&services.store, &state.index, &services.blocks).await?;
    let keys = Vec::from_iter(records.keys().copied());
    let names = Names::from_iter(records.iter().map(|(key, (_, name))| (*key, *name)));
    let version = |key: &Key| records.get(key).map(|(version, _)| *version);
    let mut rows = BTreeMap::<FileId, BTreeSet<usize>>::new();
    let visit = |old: Entry| match old.state {
        State::Live { file, row } if version(&old.key) >= Some(old.version) => {
            rows.entry(file).or_default().insert(row as usize);
        }
        _ => {}
    };
    index.lookup_named(&keys, &names, visit).await?;
    for file in &state.files {
        let Some(wanted) = rows.get(&file.id) else { continue };
        let reader = FileReader::open(&services.store, &file.path, file.size).await?;
        let Some(at) = source_of(reader.schema(), &schema, field) else { continue };
        let mut batches = reader.stream(Some(&[reader.schema().field(at).name().as_str()]))?;
        let mut first = 0;
        while let Some(batch) = batches.try_next().await? {
            let end = first + batch.num_rows();
            if wanted.range(first..end).any(|row| batch.column(0).is_valid(row - first)) {
                return Ok(true);
            }
            first = end;
        }
    }
    Ok(false)
}

/// Returns whether the start of a file was held, and with it the rest.
fn is_held(services: &Services, shard: ShardId, file: &str) -> Result<bool, WorkError> {
    let shard = shard_record(services, shard)?;
    let all = services.catalog.view().deliveries(&shard, usize::MAX)?;
    Ok(all
        .iter()
        .find(|delivery| delivery.file.name == file)
        .is_some_and(|delivery| delivery.question.is_some()))
}

impl ReadLoop {
    /// Adds a question for each such file of the batch, or fails if it cannot be held. Returns false
    /// if reading was stopped.
    pub(super) async fn protect_policies(
        &mut self,
        batch: &RawBatch,
        offset: u64,
        questions: &mut Vec<Question>,
    ) -> Result<bool, WorkError> {
        let by = Arc::clone(&self.validator);
        let tenant = self.shard.tenant_id;
        let catalog = &by.services.catalog;
        let connector = catalog.view().get::<Connectors>(&(tenant, self.shard.connector_id))?;
        if connector.is_none_or(|record| record.kind != "files") {
            return Ok(true);
        }
        let entities: Vec<&Entity> = by.pipeline.entities().collect();
        let can_hold = entities.len() == 1 && !self.shard.is_loaded;
        for entity in entities {
            let needed = by.services.policies.inputs(catalog, tenant, entity.table()).await?;
            let table = catalog.view().table_by_name(tenant, Layer::Silver, entity.table())?;
            let Some(table) = table.filter(|_| !needed.is_empty()) else { continue };
            let is_keyed = !entity.is_per_record() && !by.pipeline.has_positional_keys;
            let replaces = batch.arrivals.iter().any(|arrival| arrival.file.export.is_some())
                || is_keyed && self.reader.follows_exports();
            let choice = match (replaces, is_keyed) {
                (true, _) => Disposition::Replace,
                (false, true) => Disposition::Merge,
                (false, false) => Disposition::Append,
            };
            let output = self.normalised(batch).await?;
            for field in entity.fields() {
                let column = &field.name;
                let Some((policy, path)) = needed.get(column).zip(source_path(field)) else {
                    continue;
                };
                for (file, covered) in coverage(&output, batch, &table.name, path)? {
                    let begins = batch
                        .arrivals
                        .iter()
                        .any(|arrival| arrival.file.name == file && arrival.file.size > 0);
                    if covered.omitted.is_empty() {
                        continue;
                    }
                    // JSON may omit a null, and the other formats keep the stored value by default.
                    let writes_null = covered.is_json || entity.missing_is_null();
                    let lacks = !covered.is_mentioned
                        && (replaces || !covered.is_json && (writes_null || !is_keyed));
                    // A load checks whole files before it starts.
                    if !lacks || self.shard.is_loaded || !begins && covered.is_json {
                        if !writes_null {
                            continue;
                        } else if !self.await_merge(offset).await? {
                            return Ok(false);
                        } else if !clears(&by.services, &table, column, &covered.omitted).await? {
                            continue;
                        }
                    }
                    let part = if covered.is_mentioned { " in some records" } else { "" };
                    let reason = format!(
                        "has no column {column}{part}, without which {policy} may admit more rows"
                    );
                    if can_hold && !begins {
                        if !self.await_merge(offset).await? {
                            return Ok(false);
                        } else if is_held(&by.services, self.shard.id, &file)? {
                            continue;
                        }
                    }
                    if !(can_hold && begins) {
                        let advice = "add the column, with explicit nulls if they are meant, or change the policy";
                        return Err(WorkError::broken(format!("{file} {reason}; {advice}")));
                    }
                    match questions.iter_mut().find(|asked| asked.file == file) {
                        // Confirming the table's rule must not apply it.
                        Some(asked) => {
                            let reason = format!("{}; it also {reason}", asked.reason);
                            *asked = Question::about_file(file, reason, choice);
                        }
                        None => questions.push(Question::about_file(
                            file,
                            format!("it {reason}"),
                            choice,
                        )),
                    }
                }
            }
        }
        Ok(true)
    }
}
