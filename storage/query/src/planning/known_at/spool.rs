//! Runs a query once and serves its rows from a spill file, within the tenant's disk budget.

use std::sync::Arc;

use arrow_schema::SchemaRef;
use datafusion::common::config::SpillCompression;
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::execution::disk_manager::RefCountedTempFile;
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_plan::metrics::{ExecutionPlanMetricsSet, SpillMetrics};
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::streaming::{PartitionStream, StreamingTableExec};
use datafusion::physical_plan::{ExecutionPlan, SpillManager};
use futures::future::BoxFuture;
use futures::{FutureExt as _, TryStreamExt as _};

use crate::execution::stream::client_batch;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::marts::computed::Spool;

/// Returns a scan of the result. Every call must pass the same query and schema.
pub(crate) async fn scan(
    spool: &Spool,
    planner: &Planner,
    planned: &Planned,
    schema: SchemaRef,
    projection: Option<&Vec<usize>>,
    limit: Option<usize>,
) -> DfResult<Arc<dyn ExecutionPlan>> {
    let rows = spool.rows.get_or_try_init(|| write(planner, planned, schema.clone())).await?;
    let rows = vec![Arc::clone(rows)];
    Ok(Arc::new(StreamingTableExec::try_new(schema, rows, projection, [], false, limit)?))
}

fn write<'a>(
    planner: &'a Planner,
    planned: &'a Planned,
    schema: SchemaRef,
) -> BoxFuture<'a, DfResult<Arc<dyn PartitionStream>>> {
    async move {
        let failed = |e: lakewright_proto::Error| DataFusionError::External(Box::new(e));
        let metrics = SpillMetrics::new(&ExecutionPlanMetricsSet::new(), 0);
        let files = SpillManager::new(Arc::clone(planner.state.runtime_env()), metrics, schema)
            .with_compression_type(SpillCompression::Lz4Frame);
        let mut file = files.create_in_progress_file("a mart at an earlier instant")?;
        let mut rows = planner.run(planned.clone()).await.map_err(failed)?;
        while let Some(batch) = rows.try_next().await.map_err(failed)? {
            file.append_batch(&client_batch(files.schema(), &batch)?)?;
        }
        Ok(Arc::new(Spilled { file: file.finish()?, files }) as Arc<dyn PartitionStream>)
    }
    .boxed()
}

#[derive(Debug)]
struct Spilled {
    files: SpillManager,
    /// `None` if the result is empty.
    file: Option<RefCountedTempFile>,
}

impl PartitionStream for Spilled {
    fn schema(&self) -> &SchemaRef {
        self.files.schema()
    }

    fn execute(&self, _: Arc<TaskContext>) -> SendableRecordBatchStream {
        let opened = self.file.clone().map(|f| self.files.read_spill_as_stream_unbuffered(f, None));
        let rows = futures::stream::iter(opened).try_flatten();
        Box::pin(RecordBatchStreamAdapter::new(self.schema().clone(), rows))
    }
}
