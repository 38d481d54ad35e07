//! Shows without a query that a few new rows satisfy the most common constraints.
//!
//! Planning a query would cost more than the rest of a small `INSERT`. Where these checks find a
//! violation or cannot decide, the query runs and reports the result.

use std::collections::HashMap;
use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, ArrayRef, RecordBatch};
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::{Error, boxed};

use crate::planning::planner::Planner;
use crate::relations::tables::constraints::column_named;
use crate::relations::tables::definition::Constraint;
use crate::relations::tables::files::conform;
use crate::relations::tables::rows::{MAX_LOOKUPS, Rows, digests};

/// Returns the checks and unique keys that the `added` ones among a table's `rows` may violate.
#[boxed]
pub(super) async fn unproven(
    planner: &Planner,
    rows: &Rows,
    added: &Rows,
    constraints: &[Constraint],
) -> Result<Vec<Constraint>, Error> {
    let count: usize = added.buffer.iter().map(RecordBatch::num_rows).sum();
    let is_few = added.files.is_empty() && count <= MAX_LOOKUPS;
    let mut unproven = Vec::new();
    for constraint in constraints {
        let is_proven = match constraint {
            Constraint::Foreign { .. } => true,
            Constraint::Check(sql) => {
                is_few && added.buffer.iter().all(|batch| satisfies(batch, constraint, sql))
            }
            Constraint::Unique(key) => is_few && is_unique(planner, rows, added, key).await?,
        };
        unproven.extend((!is_proven).then(|| constraint.clone()));
    }
    Ok(unproven)
}

/// Knows `NOT NULL` and the length of a `varchar`.
fn satisfies(rows: &RecordBatch, check: &Constraint, sql: &str) -> bool {
    if let Some(column) = check.required_column() {
        let values = rows.column_by_name(&column).filter(|values| !values.data_type().is_nested());
        return values.is_some_and(|values| values.logical_null_count() == 0);
    }
    let limit = sql.rsplit(' ').next().and_then(|limit| limit.parse::<usize>().ok());
    let column =
        rows.schema_ref().fields().iter().position(|field| check.is_length_of(field.name()));
    let texts = column.and_then(|at| rows.column(at).as_string_opt::<i32>());
    texts
        .zip(limit)
        .is_some_and(|(texts, limit)| texts.iter().flatten().all(|text| text.len() <= limit))
}

/// Returns whether equal values of a column are stored as the same bytes.
fn is_exact(field: &Field) -> bool {
    let is_plain = match field.data_type() {
        DataType::Utf8 | DataType::Date32 | DataType::Timestamp(..) | DataType::Decimal128(..) => {
            true
        }
        other => other.is_integer(),
    };
    let named = SqlType::of(field.metadata());
    is_plain && !matches!(named, Some(SqlType::Char(_) | SqlType::Json | SqlType::Jsonb))
}

/// Returns the digests of the keys without a null.
fn keys_of(rows: &RecordBatch, key: &SchemaRef) -> Result<Vec<u128>, Error> {
    let rows = conform(rows, key, |_| None)?;
    let is_known = |row: usize| rows.columns().iter().all(|values: &ArrayRef| values.is_valid(row));
    let all = digests(rows.columns())?.into_iter().enumerate();
    Ok(all.filter(|(row, _)| is_known(*row)).map(|(_, digest)| digest).collect())
}

async fn is_unique(
    caller: &Planner,
    rows: &Rows,
    added: &Rows,
    key: &[String],
) -> Result<bool, Error> {
    let field = |sql: &String| {
        let field = rows.layout.schema.field_with_name(&column_named(sql)?).ok()?;
        is_exact(field).then(|| field.clone())
    };
    let Some(fields) = key.iter().map(field).collect::<Option<Vec<_>>>() else { return Ok(false) };
    let schema = Arc::new(Schema::new(fields));
    // Whether a row with each new key has been seen. The new rows are among those that are read.
    let mut seen = HashMap::new();
    for batch in &added.buffer {
        seen.extend(keys_of(batch, &schema)?.into_iter().map(|digest| (digest, false)));
    }
    let near = Arc::new(rows.sharing_keys(added, &[key.to_vec()])?);
    let planner = caller.clone();
    let search = async move {
        let mut batches =
            near.read_selected(&planner.scope, &*planner.template, Arc::clone(&schema)).await?;
        while let Some(batch) = batches.try_next().await? {
            for digest in keys_of(&batch, &schema)? {
                if seen.get_mut(&digest).is_some_and(|was_seen| std::mem::replace(was_seen, true)) {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    };
    caller.run_on_query_pool(search.boxed()).await
}
