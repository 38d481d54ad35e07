//! Recomputes the rows of changed keys. Their previous rows are marked in deletion vectors, and
//! the new rows are appended as one file.

use std::sync::Arc;

use arrow::compute::filter_record_batch;
use arrow_schema::{Schema, SchemaRef};
use futures::future::try_join;
use futures::TryStreamExt as _;
use lakewright_catalog::command::CommitGold;
use lakewright_catalog::records::Refresh;
use lakewright_query::keyed::{KeySet, KeyedQuery};
use lakewright_storage::table::stored_schema::{decode_schema, query_schema};

use super::changes;
use super::job::{Fallback, Job};
use super::output::{Extended, Output};
use super::stored::{check_grain, Part, Stored};
use super::unchanged::Replaced;
use crate::grain::select;

/// Computes the changes that bring `last` up to date.
pub(crate) async fn build(job: &Job<'_>, last: &Stored) -> Result<CommitGold, Fallback> {
    let (store, mart) = (&job.services.store, job.mart);
    let (query, all_keys) = continued(job, last)?;
    let mut output = Output::new(job, &columns(job, last).await?, true)?;
    let mut types = Vec::new();
    for name in &mart.by {
        types.push(output.schema.field_with_name(name)?.data_type().clone());
    }
    let mut keys = KeySet::new(types)?;
    changes::find(job, query, &last.build, &mut keys).await?;
    let (changed_keys, keys) = (keys.count(), Arc::new(keys));
    if changed_keys > 0 && changed_keys * 5 >= all_keys {
        return Err(Fallback(format!(
            "at least a fifth of the keys changed ({changed_keys} of {all_keys})"
        )));
    }

    let ((), (parts, replaced)) =
        try_join(recompute(job, query, &keys, &mut output), delete(job, last, &keys)).await?;
    let (tenant, base) = (last.table.tenant_id, Some(last.table.version));
    let refresh = Refresh { base, changed_keys, keys: all_keys, ..Refresh::default() };
    if output.repeats(&replaced).await {
        let build = job.record(last.files.iter().map(|f| &f.file), last.build.rows, refresh)?;
        let spec = output.discard().await;
        return Ok(CommitGold { tenant, spec, build, files: Vec::new(), vectors: Vec::new() });
    }
    let Extended { spec, file, vectors, parts } = output.extend(last, parts).await?;
    if file.is_some() {
        // If the grain includes the key, new rows cannot collide with those of other keys.
        let is_local = mart.grain.is_empty() || mart.by.iter().all(|c| mart.grain.contains(c));
        check_grain(store, mart, &parts[if is_local { parts.len() - 1 } else { 0 }..]).await?;
    }
    let rows = parts.iter().map(Part::rows).sum();
    let build = job.record(parts.iter().map(|part| &part.file), rows, refresh)?;
    Ok(CommitGold { tenant, spec, build, files: Vec::from_iter(file), vectors })
}

/// Returns the query and the mart's number of keys if only input rows have changed since `last`.
fn continued<'a>(job: &'a Job<'_>, last: &Stored) -> Result<(&'a KeyedQuery, u64), Fallback> {
    let query = job.keyed.as_ref().map_err(|e| Fallback(e.message.clone()))?;
    if let Some(name) = query.untracked() {
        return Err(Fallback(format!("the query uses {name}, which can change at any time")));
    }
    let oldest = job.services.catalog.view().cluster()?.map_or(0, |c| c.oldest_readable);
    let why = match &last.build.refresh {
        None => "the last build ran before all nodes were upgraded",
        Some(_) if last.build.snapshot < oldest => "the snapshot of the last build has expired",
        Some(refresh) if refresh.definition == job.definition() => {
            return Ok((query, refresh.keys))
        }
        Some(_) => "the query or the columns of an input changed",
    };
    Err(Fallback(why.to_owned()))
}

/// Returns the query's columns. Its definition has not changed, so they have the stored types.
async fn columns(job: &Job<'_>, last: &Stored) -> Result<SchemaRef, Fallback> {
    // The SQL types of a model's computed columns are known only from its optimized plan.
    if job.mart.is_in_project {
        return Ok(job.session.schema(&job.planned).await?);
    }
    let stored = query_schema(decode_schema(&last.table.name, &last.table.schema_ipc)?.as_ref());
    let mut fields = Vec::new();
    for name in job.planned.column_names() {
        fields.push(stored.field_with_name(&name)?.clone());
    }
    Ok(Arc::new(Schema::new(fields)))
}

/// Writes the current rows of `keys`.
async fn recompute(
    job: &Job<'_>,
    query: &KeyedQuery,
    keys: &Arc<KeySet>,
    output: &mut Output<'_>,
) -> Result<(), Fallback> {
    if keys.count() == 0 {
        return Ok(());
    }
    let mut rows = job.session.run(query.restrict(keys).await?).await?;
    while let Some(batch) = rows.try_next().await? {
        let wanted = keys.contains(select(&batch, &job.mart.by)?.columns())?;
        output.write(&filter_record_batch(&batch, &wanted)?).await?;
    }
    Ok(())
}

/// Returns the files of `last` with the rows of `keys` deleted, and those rows.
async fn delete<'a>(
    job: &Job<'_>,
    last: &'a Stored,
    keys: &KeySet,
) -> Result<(Vec<Part>, Vec<Replaced<'a>>), Fallback> {
    let (store, by) = (&job.services.store, job.mart.by.as_slice());
    let (mut parts, mut replaced) = (Vec::new(), Vec::new());
    for file in &last.files {
        let mut part = Part::open(store, file).await?;
        let before = part.deleted.clone();
        if keys.count() > 0 {
            let (mut rows, mut first) = (Part::whole(&file.file).read(store, Some(by)).await?, 0);
            while let Some(batch) = rows.try_next().await? {
                let found = keys.contains(select(&batch, by)?.columns())?;
                part.deleted.extend(found.values().set_indices().map(|row| first + row as u64));
                first += batch.num_rows() as u64;
                tokio::task::yield_now().await;
            }
        }
        replaced.push((&file.file, &part.deleted - &before));
        parts.push(part);
    }
    Ok((parts, replaced))
}
