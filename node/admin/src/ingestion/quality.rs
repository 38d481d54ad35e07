//! Quality scores and results.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_proto::Error;
use lakewright_server::auth::Action;
use tonic::Request;

use crate::base::Base;
use crate::convert::time;
use crate::pages::limit;
use crate::sql::{Columns, Cursor, Sort, equals, filter};

const SCORE_ORDER: &[Sort] = &[
    Sort::Newest("started"),
    Sort::Text("entity"),
    Sort::Text("ingestion_run_id"),
    Sort::Text("connector_id"),
];
const RESULT_ORDER: &[Sort] = &[
    Sort::Number("address_shard"),
    Sort::Number("address_offset"),
    Sort::Oldest("checked_at"),
    Sort::Text("entity"),
    Sort::Text("ingestion_run_id"),
    Sort::Flag("is_valid"),
];

/// Handles the calls on quality results.
#[derive(Clone)]
pub(crate) struct QualityHandler {
    pub base: Arc<Base>,
}

impl QualityHandler {
    pub(crate) async fn list_quality_scores(
        &self,
        request: Request<pb::ListQualityScoresRequest>,
    ) -> Result<pb::ListQualityScoresResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadQuality)?;
        let r = request.into_inner();
        let wanted = filter([equals("entity", &r.entity), equals("ingestion_run_id", &r.run_id)]);
        let size = limit(r.page_size);
        let cursor = Cursor::parse(SCORE_ORDER, &r.page_token)?;
        let sql = format!(
            "SELECT r.entity, r.ingestion_run_id, r.connector_id, COUNT(*) AS total,
                    SUM(CASE WHEN is_valid THEN 1 ELSE 0 END) AS valid,
                    SUM(CASE WHEN NOT is_valid AND d.address_offset IS NULL THEN 1 ELSE 0 END) AS flagged,
                    SUM(CASE WHEN cardinality(warnings) > 0 THEN 1 ELSE 0 END) AS warned,
                    MIN(checked_at) AS started
             FROM (SELECT * FROM system.data_quality_results {wanted}) r
             LEFT JOIN (SELECT DISTINCT ingestion_run_id, address_shard, address_offset FROM system.dead_letters) d
             ON d.ingestion_run_id = r.ingestion_run_id AND d.address_shard = r.address_shard AND d.address_offset = r.address_offset
             GROUP BY 1, 2, 3"
        );
        let score = |c: &Columns<'_>, row: usize| {
            let total = c.number("total", row)?;
            let valid = c.number("valid", row)?;
            Ok(pb::QualityScore {
                entity: c.text("entity", row)?,
                ingestion_run_id: c.text("ingestion_run_id", row)?,
                connector_id: c.text("connector_id", row)?,
                total_records: total as u64,
                valid_records: valid as u64,
                quality_score: if total > 0 { valid as f64 / total as f64 } else { 1.0 },
                flagged: c.number("flagged", row)? as u64,
                warned: c.number("warned", row)? as u64,
                run_started_at: Some(time(c.time("started", row)?)),
            })
        };
        let rows = self.base.rows_after(&caller.tenant, &sql, &cursor, size, score).await?;
        let (scores, next_page_token) = rows.into_page(cursor);
        Ok(pb::ListQualityScoresResponse { scores, next_page_token })
    }

    pub(crate) async fn list_quality_results(
        &self,
        request: Request<pb::ListQualityResultsRequest>,
    ) -> Result<pb::ListQualityResultsResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadQuality)?;
        let r = request.into_inner();
        let failed = r
            .failed_only
            .then(|| "(cardinality(failed_rules) > 0 OR cardinality(warnings) > 0)".to_owned());
        let wanted =
            filter([equals("entity", &r.entity), equals("ingestion_run_id", &r.run_id), failed]);
        let size = limit(r.page_size);
        let cursor = Cursor::parse(RESULT_ORDER, &r.page_token)?;
        let sql = format!("SELECT * FROM system.data_quality_results {wanted}");
        let shows_keys =
            self.base.permit(&caller.principal, Action::ReadRawData, caller.tenant.id).is_ok();
        let result = |c: &Columns<'_>, row: usize| {
            Ok(pb::QualityResult {
                tenant_id: c.text("tenant_id", row)?,
                connector_id: c.text("connector_id", row)?,
                ingestion_run_id: c.text("ingestion_run_id", row)?,
                entity: c.text("entity", row)?,
                address: format!(
                    "{}/{}",
                    c.number("address_shard", row)?,
                    c.number("address_offset", row)?
                ),
                source_key: if shows_keys { c.text("source_key", row)? } else { String::new() },
                is_valid: c.flag("is_valid", row)?,
                failed_rules: c.texts("failed_rules", row)?,
                warnings: c.texts("warnings", row)?,
                checked_at: Some(time(c.time("checked_at", row)?)),
            })
        };
        let rows = self.base.rows_after(&caller.tenant, &sql, &cursor, size, result).await?;
        let (results, next_page_token) = rows.into_page(cursor);
        Ok(pb::ListQualityResultsResponse { results, next_page_token })
    }
}
