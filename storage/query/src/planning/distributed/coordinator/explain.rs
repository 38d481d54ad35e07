//! Shows the stages of a query in `EXPLAIN` and `EXPLAIN ANALYZE`.

use std::sync::Arc;
use std::time::Duration;

use arrow_array::{RecordBatch, StringArray};
use arrow_schema::SchemaRef;
use datafusion::error::Result as DfResult;
use datafusion::execution::SendableRecordBatchStream;
use datafusion::logical_expr::LogicalPlan;
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion_distributed::{
    DistributedExec, DistributedMetricsFormat, display_plan_ascii, explain_analyze,
};
use futures::{FutureExt as _, StreamExt as _, stream};

use super::{Query, is_forced};
use crate::execution::failure::external;
use crate::execution::physical_plan;
use crate::planning::distributed::errors::Failure;
use crate::planning::distributed::stages::{Staged, reason};

/// A task whose rows were never requested sends no metrics.
const METRICS_WAIT: Duration = Duration::from_secs(1);

/// Runs an `EXPLAIN` of `plan`, and appends the stages.
pub(super) async fn with_stages(
    query: &Query,
    plan: &LogicalPlan,
) -> DfResult<SendableRecordBatchStream> {
    let Ok(local) = physical_plan(plan, &query.planner.state).await else {
        return query.start_local();
    };
    match query.stage(plan, &local).await {
        Ok(staged) => {
            let summary = summary(&staged);
            let stages = display_plan_ascii(&DistributedExec::new(staged.plan), false);
            append(query, &[("distributed_plan", stages), ("distribution", summary)])
        }
        Err(e) => stay_local(query, &reason(&e)),
    }
}

/// Runs an `EXPLAIN ANALYZE` of `plan`.
pub(super) async fn analyze(
    query: &Query,
    plan: &LogicalPlan,
) -> DfResult<SendableRecordBatchStream> {
    let staged = match query.stage(plan, &query.local).await {
        Ok(staged) => staged,
        Err(e) => return stay_local(query, &reason(&e)),
    };
    let schema = query.local.schema();
    let summary = summary(&staged);
    let (plan, mut rows) = query.launch(staged)?;
    let report = async move {
        while let Some(batch) = rows.next().await {
            batch.map_err(|e| external(Failure::of(&e).error))?;
        }
        let measured = explain_analyze(Arc::clone(&plan), DistributedMetricsFormat::Aggregated);
        let stages = match tokio::time::timeout(METRICS_WAIT, measured.boxed()).await {
            Ok(measured) => ("Plan with Metrics", measured?),
            Err(_) => ("distributed_plan", display_plan_ascii(plan.as_ref(), false)),
        };
        batch_of(schema, &[stages, ("distribution", summary)])
    };
    Ok(Box::pin(RecordBatchStreamAdapter::new(query.local.schema(), stream::once(report))))
}

fn summary(staged: &Staged) -> String {
    let mut lines = vec![format!("runs on {} nodes", staged.nodes.len())];
    lines.extend(staged.notes.iter().cloned());
    lines.join("\n")
}

fn stay_local(query: &Query, reason: &str) -> DfResult<SendableRecordBatchStream> {
    match is_forced(&query.planner.scope) {
        true => append(query, &[("distribution", format!("runs on one node: {reason}"))]),
        false => query.start_local(),
    }
}

fn append(query: &Query, rows: &[(&str, String)]) -> DfResult<SendableRecordBatchStream> {
    let rows = query.start_local()?.chain(stream::iter([batch_of(query.local.schema(), rows)]));
    Ok(Box::pin(RecordBatchStreamAdapter::new(query.local.schema(), rows)))
}

fn batch_of(schema: SchemaRef, rows: &[(&str, String)]) -> DfResult<RecordBatch> {
    let kinds = StringArray::from_iter_values(rows.iter().map(|row| row.0));
    let texts = StringArray::from_iter_values(rows.iter().map(|row| &row.1));
    Ok(RecordBatch::try_new(schema, vec![Arc::new(kinds), Arc::new(texts)])?)
}
