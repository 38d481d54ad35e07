//! Traces one row of any query's result to its source records.

use std::collections::BTreeSet;

use arrow::ipc::reader::StreamReader;
use arrow_array::RecordBatch;
use lakewright_api::admin as pb;
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_query::marts::stored_table;
use lakewright_server::auth::Action;
use tonic::Request;

use super::granted::granted;
use super::{ExplainHandler, failed, json, row_limit, text};

impl ExplainHandler {
    pub(crate) async fn explain_query(
        &self,
        request: Request<pb::ExplainQueryRequest>,
    ) -> Result<pb::ExplainResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::TraceValues)?;
        let r = request.into_inner();
        let row = decode(&r.row).ok_or_else(|| {
            invalid("`row` must be an uncompressed Arrow IPC stream with one row")
        })?;
        let session = self.base.session_of(&caller, (r.snapshot > 0).then_some(r.snapshot))?;
        let planned = session.plan(&r.sql).await?;
        if !session.is_traceable(&planned)? {
            let message = "tracing a query requires TRACE, UNMASK and BYPASSRLS on all its tables";
            return Err(Error::new(ErrorCode::PermissionDenied, message));
        }
        let columns = session.column_lineage(&planned).await?.columns;
        if columns.len() != row.num_columns() {
            return Err(invalid("`row` must have the columns of the query"));
        }
        let at = r.column as usize;
        let (column, origins) =
            columns.get(at).ok_or_else(|| invalid("the query has no column at this position"))?;
        let mut inputs = BTreeSet::new();
        for origin in origins {
            let (layer, table) = &origin.table;
            inputs.insert((format!("{layer}.{}", stored_table(*layer, table)), &origin.column));
        }

        let limit = row_limit(r.limit) as usize;
        let traced = session.trace_row(&planned, &row, at, limit).await?;
        let mut explanation = granted(&session, Box::pin(self.sources(&session, traced)).await?);
        for source in explanation.sources.iter_mut().filter(|source| source.through.is_empty()) {
            let source_inputs = inputs.iter().filter(|(table, _)| *table == source.table);
            source.columns = source_inputs.map(|(_, column)| (*column).clone()).collect();
        }
        explanation.sources.sort_by_key(|source| source.columns.is_empty());
        if !inputs.is_empty() {
            let names: Vec<String> =
                inputs.iter().map(|(table, column)| format!("{table}.{column}")).collect();
            explanation.made_by = format!("computed from {}", names.join(", "));
        }
        let value = json(&row.project(&[at]).map_err(failed)?)?;
        let value_json = text(value.first().and_then(|cells| cells.values().next()))?;
        Ok(pb::ExplainResponse { column: column.clone(), value_json, ..explanation })
    }
}

fn decode(ipc: &[u8]) -> Option<RecordBatch> {
    // The reader allocates the lengths that the messages declare, so check them first.
    let mut rest = ipc;
    for _ in 0..2 {
        let (length, after) = rest.strip_prefix(&[0xff; 4])?.split_first_chunk::<4>()?;
        let (header, after) = after.split_at_checked(u32::from_le_bytes(*length) as usize)?;
        let message = arrow::ipc::root_as_message(header).ok()?;
        rest = after.get(usize::try_from(message.bodyLength()).ok()?..)?;
        if message.header_as_schema().is_none() {
            let batch = message.header_as_record_batch()?;
            let is_small = batch.nodes()?.iter().all(|node| node.length() <= 8 * ipc.len() as i64);
            if batch.compression().is_some() || !is_small {
                return None;
            }
        }
    }
    let checked = &ipc[..ipc.len() - rest.len()];
    // It also panics on some malformed messages.
    let read = std::panic::catch_unwind(|| StreamReader::try_new(checked, None).ok()?.next()?.ok());
    read.ok()?.filter(|batch| batch.num_rows() == 1)
}
