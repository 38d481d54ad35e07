//! Lists the rows behind a derived value, with their source records.

use arrow::util::display::array_value_to_string;
use arrow_array::RecordBatch;
use futures::TryStreamExt as _;
use lakewright_api::admin as pb;
use lakewright_marts::why::BigDecimal;
use lakewright_proto::Error;
use lakewright_query::marts::{Largest, TracedRows};
use lakewright_query::{Planned, QuerySession};
use serde_json::value::to_raw_value;

use super::{ExplainHandler, failed, json, one_batch, text};

/// The column that ranks the rows of a metric.
pub(super) const AMOUNT: &str = "_amount";
/// Maximum records read from Bronze per request. Further sources have only their address.
const MAX_RECORDS: usize = 100;
/// Maximum payload bytes of each of them.
const MAX_PAYLOAD: usize = 16 << 10;

impl ExplainHandler {
    /// Returns the largest rows of a query as the contributing rows, and their sources. `total` is
    /// the sum of `column` over all rows, if it is known.
    pub(super) async fn rows_and_sources(
        &self,
        session: &QuerySession,
        planned: Planned,
        (column, total): (&str, Option<BigDecimal>),
        limit: usize,
    ) -> Result<pb::ExplainResponse, Error> {
        let schema = session.schema(&planned).await?;
        let kind = |at: &usize| schema.field(*at).data_type();
        let by: Vec<usize> = match schema.index_of(column).ok().filter(|at| kind(at).is_numeric()) {
            Some(at) => vec![at],
            // Integers are often identifiers.
            None => (0..schema.fields().len())
                .filter(|at| kind(at).is_numeric() && !kind(at).is_integer())
                .collect(),
        };
        let mut stream = session.run(planned.clone()).await?;
        let mut largest = Largest::new(limit);
        while let Some(batch) = stream.try_next().await? {
            // A complete result of a mart's `explain` query keeps its own order.
            let count = batch.num_rows() + largest.rows.as_ref().map_or(0, RecordBatch::num_rows);
            let by = if column == AMOUNT || count > limit { by.as_slice() } else { &[] };
            largest.add(&batch, by).map_err(failed)?;
        }
        drop(stream);
        let mut rows = one_batch(Vec::from_iter(largest.rows))?;
        let truncated = largest.others > 0;
        let mut other_amount = String::new();
        if let (AMOUNT, Ok(at)) = (column, rows.schema().index_of(AMOUNT)) {
            let amounts = rows.remove_column(at);
            let amount =
                |row| array_value_to_string(&amounts, row).ok()?.parse::<BigDecimal>().ok();
            let listed: BigDecimal = (0..rows.num_rows()).filter_map(amount).sum();
            other_amount.extend(
                total.filter(|_| truncated).map(|total| (total - listed).to_plain_string()),
            );
        }
        // The sources of zeros must not displace those of the rows that count.
        let traced = if truncated && largest.nonzero > 0 {
            rows.slice(0, largest.nonzero)
        } else {
            rows.clone()
        };
        let listed = match session.trace_largest(&planned, &traced, column, limit).await {
            Ok(sources) => self.with_records(session, sources).await,
            Err(e) => Err(e),
        };
        let mut explanation = listed.unwrap_or_else(|e| {
            let notices =
                vec![format!("the rows could not be traced to their sources: {}", e.message)];
            pb::ExplainResponse { notices, ..pb::ExplainResponse::default() }
        });
        explanation.sources_truncated = explanation.truncated && !truncated;
        if explanation.sources_truncated {
            explanation.notices.push(format!("only the first {limit} sources are listed"));
        }
        let contributing_json = json(&rows)?.into_iter().map(text).collect::<Result<_, _>>()?;
        Ok(pb::ExplainResponse {
            contributing_json,
            truncated,
            other_rows: largest.others as u64,
            other_amount,
            ..explanation
        })
    }

    /// Lists the Silver rows of a trace as both the contributing rows and the sources, and counts
    /// the others.
    pub(super) async fn sources(
        &self,
        session: &QuerySession,
        traced: TracedRows,
    ) -> Result<pb::ExplainResponse, Error> {
        let others = traced.others;
        let is_exact = traced.is_exact;
        let mut explanation = self.with_records(session, traced).await?;
        if is_exact {
            explanation.other_rows = others as u64;
        } else if others > 0 {
            explanation.notices.push(format!("other rows that are not listed: at least {others}"));
        }
        Ok(explanation)
    }

    /// Lists the rows of a trace with their source records.
    async fn with_records(
        &self,
        session: &QuerySession,
        traced: TracedRows,
    ) -> Result<pb::ExplainResponse, Error> {
        let mut explanation = pb::ExplainResponse {
            notices: traced.notices,
            truncated: traced.others > 0,
            ..pb::ExplainResponse::default()
        };
        for source in traced.rows {
            for mut cells in json(&source.row)? {
                cells.retain(|column, _| !column.starts_with("_address_"));
                cells.insert("_table".to_owned(), to_raw_value(&source.table).map_err(failed)?);
                explanation.contributing_json.push(text(cells)?);
            }
            let mut origin = match explanation.sources.len() < MAX_RECORDS {
                true => self.source_record(session.tenant(), source.address).await?,
                false => pb::RecordOrigin {
                    address: source.address.to_string(),
                    ..pb::RecordOrigin::default()
                },
            };
            origin.payload.truncate(MAX_PAYLOAD);
            explanation.sources.push(pb::SourceRow {
                table: source.table,
                key: source.key,
                scope: source.scope,
                through: source.through,
                origin: Some(origin),
                columns: Vec::new(),
            });
        }
        Ok(explanation)
    }
}
