//! Runs a query once and serves its rows from a spill file, within the tenant's disk budget.

use std::sync::{Arc, Weak};

use arrow_schema::SchemaRef;
use datafusion::catalog::TableProvider;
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
use parking_lot::Mutex;
use tokio::sync::OnceCell;

use crate::stream::client_batch;
use crate::{Planned, QuerySession, Relation};

/// The result of a query, computed by the first scan.
#[derive(Debug, Default)]
pub(crate) struct Spool {
    rows: OnceCell<Arc<dyn PartitionStream>>,
    /// Weak, because the provider holds the session that holds this spool.
    provider: Mutex<Option<Weak<dyn TableProvider>>>,
}

impl Spool {
    /// Returns the planned query, as long as some plan still reads it.
    pub(crate) fn planned(&self) -> Option<Relation> {
        self.provider.lock().as_ref()?.upgrade().map(Relation::from_provider)
    }

    /// Lets later plans reuse a relation.
    pub(crate) fn share(&self, relation: &Relation) {
        *self.provider.lock() = Some(Arc::downgrade(&relation.provider()));
    }

    /// Returns a scan of the result. Every call must pass the same query and schema.
    pub(crate) async fn scan(
        &self,
        session: &QuerySession,
        planned: &Planned,
        schema: SchemaRef,
        projection: Option<&Vec<usize>>,
        limit: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        let rows = self.rows.get_or_try_init(|| write(session, planned, schema.clone())).await?;
        let rows = vec![Arc::clone(rows)];
        Ok(Arc::new(StreamingTableExec::try_new(schema, rows, projection, [], false, limit)?))
    }
}

fn write<'a>(
    session: &'a QuerySession,
    planned: &'a Planned,
    schema: SchemaRef,
) -> BoxFuture<'a, DfResult<Arc<dyn PartitionStream>>> {
    async move {
        let failed = |e: lakewright_proto::Error| DataFusionError::External(Box::new(e));
        let metrics = SpillMetrics::new(&ExecutionPlanMetricsSet::new(), 0);
        let files = SpillManager::new(Arc::clone(session.state.runtime_env()), metrics, schema)
            .with_compression_type(SpillCompression::Lz4Frame);
        let mut file = files.create_in_progress_file("a mart at an earlier instant")?;
        let mut rows = session.run(planned.clone()).await.map_err(failed)?;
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
