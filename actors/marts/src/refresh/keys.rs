//! Chooses the key of a refresh, and finds its affected values and their stored rows.

use std::sync::Arc;

use arrow_schema::{Schema, SchemaRef};
use lakewright_proto::{Error, ErrorCode};
use lakewright_query::keyed::{Changed, Choice, DerivedKey, KeySet, KeyedQuery, Search};
use lakewright_storage::table::stored_schema::{decode_schema, query_schema};

use super::cost;
use super::difference::Replaced;
use super::job::{Fallback, Job};
use super::stored::Stored;

/// The rows that a refresh computes again.
pub(super) struct Affected<'a> {
    pub key: DerivedKey,
    pub values: Arc<KeySet>,
    pub replaced: Replaced<'a>,
}

fn stored_columns(last: &Stored) -> Result<SchemaRef, Error> {
    Ok(query_schema(decode_schema(&last.table.name, &last.table.schema_ipc)?.as_ref()))
}

/// Returns the query's columns. Its definition has not changed, so they have the stored types.
pub(super) async fn columns(job: &Job<'_>, last: &Stored) -> Result<SchemaRef, Fallback> {
    // The SQL types of a model's computed columns are known only from its optimized plan.
    if job.mart.is_in_project {
        return Ok(job.session.schema(&job.planned).await?);
    }
    let stored = stored_columns(last)?;
    let mut fields = Vec::new();
    for name in job.planned.column_names() {
        fields.push(stored.field_with_name(&name)?.clone());
    }
    Ok(Arc::new(Schema::new(fields)))
}

fn tables(query: &KeyedQuery, changed: &[Changed]) -> String {
    let inputs = query.inputs();
    let names = changed.iter().map(|of| &inputs[of.input].name);
    Vec::from_iter(names.map(|(layer, name)| format!("{layer}.{name}"))).join(", ")
}

/// Returns the first key that costs less than all rows: the mart's `by`, the columns of its grain
/// that the changed rows determine, or those that take further queries too.
pub(super) async fn find<'a>(
    job: &Job<'_>,
    (query, search): (&KeyedQuery, &mut Search<'_>),
    changed: &[Changed],
    last: &'a Stored,
) -> Result<Affected<'a>, Fallback> {
    let mart = job.mart;
    let stored = stored_columns(last)?;
    let grain = if mart.grain.is_empty() { job.planned.column_names() } else { mart.grain.clone() };
    let mut tried = Vec::new();
    let mut reason = None;
    for (choice, names) in
        [(Choice::All, &mart.by), (Choice::Direct, &grain), (Choice::Linked, &grain)]
    {
        let key = match query.derive(changed, (choice, names), &stored) {
            Ok(key) if tried.contains(&key.columns) => continue,
            Ok(key) => key,
            Err(why) => {
                reason = reason
                    .filter(|_| !tried.is_empty())
                    .or_else(|| Some(format!("{} changed: {why}", tables(query, changed))));
                continue;
            }
        };
        tried.push(key.columns.clone());
        let values = match search.affected(&key).await {
            Err(e) if e.code == ErrorCode::ResourceExhausted => {
                reason = Some(e.message);
                continue;
            }
            values => values?,
        };
        let replaced = Replaced::of_keys(job, last, &key.columns, &values).await?;
        match cost::check_rows(last, replaced.count()) {
            Ok(()) => return Ok(Affected { key, values, replaced }),
            Err(Fallback(why)) => reason = Some(why),
        }
    }
    Err(Fallback(reason.unwrap_or_default()))
}
