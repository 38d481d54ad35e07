//! The results of the commands for primary and foreign keys.

use std::sync::Arc;

use arrow_array::{ArrayRef, Int32Array, RecordBatch, StringArray, UInt8Array};
use arrow_flight::sql::CommandGetPrimaryKeys;
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use lakewright_query::KeyListing;

use super::{MetadataResponse, encoding_error};
use crate::execution::result_stream;
use crate::session::store::Caller;
use crate::state::FlightState;

/// Returns the result schema of GetPrimaryKeys.
pub(crate) fn primary_keys() -> SchemaRef {
    Arc::new(Schema::new(vec![
        Field::new("catalog_name", DataType::Utf8, true),
        Field::new("db_schema_name", DataType::Utf8, true),
        Field::new("table_name", DataType::Utf8, false),
        Field::new("column_name", DataType::Utf8, false),
        Field::new("key_name", DataType::Utf8, true),
        Field::new("key_sequence", DataType::Int32, false),
    ]))
}

/// Returns the result schema of the three foreign key commands.
pub(crate) fn foreign_keys() -> SchemaRef {
    let text = |name: &str, nullable| Field::new(name, DataType::Utf8, nullable);
    Arc::new(Schema::new(vec![
        text("pk_catalog_name", true),
        text("pk_db_schema_name", true),
        text("pk_table_name", false),
        text("pk_column_name", false),
        text("fk_catalog_name", true),
        text("fk_db_schema_name", true),
        text("fk_table_name", false),
        text("fk_column_name", false),
        Field::new("key_sequence", DataType::Int32, false),
        text("fk_key_name", true),
        text("pk_key_name", true),
        Field::new("update_rule", DataType::UInt8, false),
        Field::new("delete_rule", DataType::UInt8, false),
    ]))
}

/// The table named in a request.
pub(crate) struct TableFilter {
    pub(crate) catalog: Option<String>,
    pub(crate) schema: Option<String>,
    pub(crate) table: String,
}

impl TableFilter {
    fn admits(&self, catalog: &str, key: &KeyListing) -> bool {
        self.catalog.as_deref().is_none_or(|wanted| wanted == catalog)
            && self.schema.as_deref().is_none_or(|wanted| wanted == key.schema)
            && self.table == key.table
    }
}

/// Returns a value for each column of each key.
fn per_column<'a, T>(
    keys: &[&'a KeyListing],
    value: impl Fn(&'a KeyListing, usize) -> T,
) -> Vec<T> {
    let positions = keys.iter().flat_map(|key| (0..key.columns.len()).map(move |at| (*key, at)));
    positions.map(|(key, at)| value(key, at)).collect()
}

/// Returns the catalog, schema, table and name of each column.
fn places(catalog: &str, keys: &[&KeyListing]) -> Vec<ArrayRef> {
    let all = [
        per_column(keys, |_, _| catalog),
        per_column(keys, |key, _| key.schema.as_str()),
        per_column(keys, |key, _| key.table.as_str()),
        per_column(keys, |key, at| key.columns[at].as_str()),
    ];
    all.into_iter().map(|texts| Arc::new(StringArray::from(texts)) as ArrayRef).collect()
}

fn names(keys: &[&KeyListing]) -> ArrayRef {
    Arc::new(StringArray::from(per_column(keys, |key, _| key.name.as_str())))
}

fn numbers(keys: &[&KeyListing]) -> ArrayRef {
    Arc::new(Int32Array::from(per_column(keys, |_, at| at as i32 + 1)))
}

/// Returns a table's primary key.
pub(crate) fn primary_key_rows(
    parts: &FlightState,
    caller: &Caller,
    query: &CommandGetPrimaryKeys,
) -> MetadataResponse {
    let side = TableFilter {
        catalog: query.catalog.clone(),
        schema: query.db_schema.clone(),
        table: query.table.clone(),
    };
    let all = parts.session(caller)?.primary_keys(&side.table)?;
    let keys: Vec<_> = all.iter().filter(|key| side.admits(&caller.slug, key)).collect();
    let mut arrays = places(&caller.slug, &keys);
    arrays.extend([names(&keys), numbers(&keys)]);
    RecordBatch::try_new(primary_keys(), arrays).map(result_stream::batch).map_err(encoding_error)
}

/// Returns the foreign keys that match the referenced and referencing tables.
pub(crate) fn foreign_key_rows(
    parts: &FlightState,
    caller: &Caller,
    to: Option<TableFilter>,
    from: Option<TableFilter>,
) -> MetadataResponse {
    let mut all = parts.session(caller)?.references()?;
    all.retain(|foreign_key| {
        to.as_ref().is_none_or(|side| side.admits(&caller.slug, &foreign_key.to))
            && from.as_ref().is_none_or(|side| side.admits(&caller.slug, &foreign_key.from))
    });
    // Flight SQL orders exported keys by the referencing table, and the others by the referenced one.
    match from {
        None => all.sort_by(|a, b| a.from.cmp(&b.from)),
        Some(_) => all.sort_by(|a, b| a.to.cmp(&b.to)),
    }
    let (parents, children): (Vec<_>, Vec<_>) =
        all.iter().map(|foreign_key| (&foreign_key.to, &foreign_key.from)).unzip();
    let rules = all.iter().flat_map(|foreign_key| {
        foreign_key.from.columns.iter().map(|_| (foreign_key.update_rule, foreign_key.delete_rule))
    });
    let (updates, deletes): (Vec<u8>, Vec<u8>) = rules.unzip();
    let mut arrays = places(&caller.slug, &parents);
    arrays.extend(places(&caller.slug, &children));
    arrays.extend([numbers(&children), names(&children), names(&parents)]);
    arrays.extend([updates, deletes].map(|rules| Arc::new(UInt8Array::from(rules)) as ArrayRef));
    RecordBatch::try_new(foreign_keys(), arrays).map(result_stream::batch).map_err(encoding_error)
}
