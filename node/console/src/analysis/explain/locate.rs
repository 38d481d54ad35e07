//! Finds the selected row of a result by running its query again, so that nodes keep no results.

use arrow::array::RecordBatch;
use arrow::ipc::writer::StreamWriter;
use futures::TryStreamExt as _;
use lakewright_api::admin as pb;

use crate::analysis::result::{Query, fingerprint, rows};
use crate::web::{Context, Error, Result};

/// The rows that are examined. An unordered result can start with other rows in each run.
const MAX_SCANNED: usize = 200_000;

/// Builds the request for a cell, which the grid identifies by its column and row fingerprint.
pub(super) async fn request(
    cx: &Context,
    sql: String,
    cell: &str,
) -> Result<pb::ExplainQueryRequest> {
    let parts: Option<Vec<u64>> =
        cell.split('-').map(|part| u64::from_str_radix(part, 16).ok()).collect();
    let Some(&[column, exact, rounded]) = parts.as_deref() else {
        return Err(Error::invalid("select a cell of a result to trace it"));
    };
    let query = Query::plan(cx.flight()?, &sql).await?;
    let snapshot = query.passport.snapshot;
    let row = find(query, [exact, rounded]).await?.ok_or_else(|| {
        Error::not_found("the query no longer returns this row; run it again, with ORDER BY if it has a LIMIT and without values such as now()")
    })?;
    let mut writer = StreamWriter::try_new(Vec::new(), row.schema_ref())?;
    writer.write(&row)?;
    let column = u32::try_from(column).unwrap_or(u32::MAX);
    Ok(pb::ExplainQueryRequest {
        tenant: cx.tenant(),
        sql,
        snapshot,
        row: writer.into_inner()?,
        column,
        limit: super::SOURCES,
    })
}

/// Returns the row with the exact values, or else the only one that differs by rounding.
async fn find(mut query: Query, [exact, rounded]: [u64; 2]) -> Result<Option<RecordBatch>> {
    let mut similar = None;
    let mut candidates = 0;
    let mut scanned = 0;
    while scanned < MAX_SCANNED {
        let Some(batch) = query.batches.try_next().await? else { break };
        scanned += batch.num_rows();
        let owned = batch.clone();
        let hash = move || -> Result<Vec<[u64; 2]>> {
            rows(&owned)?.map(|row| Ok(fingerprint(owned.schema_ref(), &row?))).collect()
        };
        let hashes = tokio::task::spawn_blocking(hash)
            .await
            .map_err(|e| Error::internal(e.to_string()))??;
        for (at, row_hashes) in hashes.into_iter().enumerate() {
            if row_hashes[0] == exact {
                return Ok(Some(batch.slice(at, 1)));
            }
            if row_hashes[1] == rounded {
                similar = Some(batch.slice(at, 1));
                candidates += 1;
            }
        }
    }
    Ok(similar.filter(|_| candidates == 1))
}
