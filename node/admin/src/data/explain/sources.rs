//! Lists the rows behind a derived value, with their source records.

use arrow_array::RecordBatch;
use futures::TryStreamExt as _;
use lakewright_api::admin as pb;
use lakewright_proto::Error;
use lakewright_query::marts::Traced;
use lakewright_query::{Planned, QuerySession};
use serde_json::value::to_raw_value;

use super::{failed, json, one_batch, text};
use crate::service::AdminService;

/// Maximum records read from Bronze per request. Further sources have only their address.
const MAX_RECORDS: usize = 100;
/// Maximum payload bytes of each of them.
const MAX_PAYLOAD: usize = 16 << 10;

impl AdminService {
    /// Returns the first rows of a query as the contributing rows, and their sources.
    pub(super) async fn rows_and_sources(
        &self,
        session: &QuerySession,
        planned: Planned,
        limit: usize,
    ) -> Result<pb::ExplainResponse, Error> {
        let mut stream = session.run(planned.clone()).await?;
        let (mut batches, mut count) = (Vec::new(), 0);
        while count <= limit {
            let Some(batch) = stream.try_next().await? else { break };
            count += batch.num_rows();
            batches.push(batch);
        }
        drop(stream);
        let rows = one_batch(batches)?.slice(0, count.min(limit));
        let mut found = self.sources(session, &planned, &rows, limit).await.unwrap_or_else(|e| {
            let notices =
                vec![format!("the rows could not be traced to their sources: {}", e.message)];
            pb::ExplainResponse { notices, ..pb::ExplainResponse::default() }
        });
        found.sources_truncated = found.truncated && count <= limit;
        if found.sources_truncated {
            found
                .notices
                .push(format!("only the first {limit} sources are listed; increase --limit"));
        }
        let contributing_json = json(&rows)?.into_iter().map(text).collect::<Result<_, _>>()?;
        Ok(pb::ExplainResponse { contributing_json, truncated: count > limit, ..found })
    }

    /// Traces rows of a query. The Silver rows are both the contributing rows and the sources.
    pub(super) async fn sources(
        &self,
        session: &QuerySession,
        planned: &Planned,
        rows: &RecordBatch,
        limit: usize,
    ) -> Result<pb::ExplainResponse, Error> {
        self.with_records(session, session.trace(planned, rows, limit + 1).await?, limit).await
    }

    /// Lists the first `limit` rows of a trace with their source records.
    pub(super) async fn with_records(
        &self,
        session: &QuerySession,
        (traced, notices): (Vec<Traced>, Vec<String>),
        limit: usize,
    ) -> Result<pb::ExplainResponse, Error> {
        let mut found = pb::ExplainResponse {
            notices,
            truncated: traced.len() > limit,
            ..pb::ExplainResponse::default()
        };
        for source in traced.into_iter().take(limit) {
            for mut cells in json(&source.row)? {
                cells.retain(|column, _| !column.starts_with("_address_"));
                cells.insert("_table".to_owned(), to_raw_value(&source.table).map_err(failed)?);
                found.contributing_json.push(text(cells)?);
            }
            let mut origin = match found.sources.len() < MAX_RECORDS {
                true => self.source_record(session.tenant(), source.address).await?,
                false => pb::RecordOrigin {
                    address: source.address.to_string(),
                    ..pb::RecordOrigin::default()
                },
            };
            origin.payload.truncate(MAX_PAYLOAD);
            found.sources.push(pb::SourceRow {
                table: source.table,
                key: source.key,
                scope: source.scope,
                through: source.through,
                origin: Some(origin),
                columns: Vec::new(),
            });
        }
        Ok(found)
    }
}
