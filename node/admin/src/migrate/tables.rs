//! Converts the SQL tables of release 1.0 and earlier. Their definitions move from the pack of views
//! to records, and each `serial` column gets a sequence in place of the counter in its definition.

use std::sync::Arc;

use lakewright_catalog::records::Tenant;
use lakewright_proto::{Error, ErrorCode};
use lakewright_query::tables::{SavedTable, sequence_name};
use lakewright_query::views::{SavedRelation, ViewChange, Views};
use serde_json::{Value, json};
use xxhash_rust::xxh3::xxh3_128;

use super::MigrationHandler;

/// Converts a tenant's tables.
pub(super) async fn run(handler: &MigrationHandler, tenant: &Tenant) -> Result<(), Error> {
    let old = handler.base.views(tenant.id)?;
    let mut new = Views::clone(&old);
    for (key, view) in
        new.all.iter_mut().filter(|(_, view)| view.as_table().is_some_and(SavedTable::has_serials))
    {
        *view = Arc::new(with_sequences(key, view)?);
    }
    let is_in_pack = old.records.is_none() && old.all.values().any(|view| view.is_table());
    if !is_in_pack && new.all == old.all {
        return Ok(());
    }
    let change = ViewChange::in_place(&old, new);
    let action = "convert the tables of an earlier release".to_owned();
    handler.packs.pin_views(&"node".into(), tenant.id, &change, action).await
}

/// Returns a table whose `serial` columns have sequences.
fn with_sequences(key: &str, view: &SavedRelation) -> Result<SavedRelation, Error> {
    let failed = |e: serde_json::Error| {
        Error::new(ErrorCode::Internal, format!("cannot convert table {key}: {e}"))
    };
    let mut stored = serde_json::to_value(view).map_err(failed)?;
    let name = stored["model"][1].as_str().unwrap_or(key).to_owned();
    let counters = std::mem::replace(&mut stored["table"]["sequences"], json!({}));
    let mut owned = stored["table"]["owned"].as_array().cloned().unwrap_or_default();
    for (column, last) in counters.as_object().into_iter().flatten() {
        let last = last.as_i64().unwrap_or_default();
        // Release 1.1 derives the same IDs, and may already have counted under them.
        let id = format!("{:032x}", xxh3_128(format!("{key}\0{column}\0{last}").as_bytes()));
        let (kind, max) = integer_type(&stored, column);
        owned.push(json!({
            "id": format!("#{id}"),
            "name": sequence_name(&name, column, 0),
            "column": column,
            "kind": kind,
            "start": 1,
            "rule": { "increment": 1, "min": 1, "max": max, "cycles": false },
            "cache": 1,
            "counter": {
                "id": format!("serial{id}"),
                "initial": { "value": last.max(1), "is_called": last > 0 },
            },
        }));
        stored["table"]["defaults"][column] = format!("nextval('#{id}')").into();
    }
    stored["table"]["owned"] = owned.into();
    serde_json::from_value(stored).map_err(failed)
}

/// Returns the stored name and the highest value of the type of a column's sequence.
fn integer_type(table: &Value, column: &str) -> (&'static str, i64) {
    let mut columns = table["columns"].as_array().into_iter().flatten();
    match columns
        .find(|described| described[0] == column)
        .and_then(|described| described[1].as_str())
    {
        Some("Int16") => ("Small", i16::MAX.into()),
        Some("Int32") => ("Integer", i32::MAX.into()),
        _ => ("Big", i64::MAX),
    }
}
