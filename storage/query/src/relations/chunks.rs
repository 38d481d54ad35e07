//! The tables of a search index: its live chunks, and their vectors.

use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use datafusion::catalog::streaming::StreamingTable;
use datafusion::catalog::{Session, TableProvider};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::logical_expr::{Expr, TableType};
use datafusion::physical_plan::ExecutionPlan;
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::streaming::PartitionStream;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_catalog::TableSnapshot;
use lakewright_proto::{Layer, async_impl};
use lakewright_search::index::{Index, cast_to};
use lakewright_search::segment::blocking;
use lakewright_search::{index_of, vectors};
use lakewright_storage::error::Result;
use lakewright_storage::table::stored_schema::{decode_schema, query_schema};

use crate::relations::scope::Scope;

/// A table that is read one segment at a time.
#[derive(Clone, Debug)]
pub(crate) struct SegmentTable {
    name: String,
    index: Arc<Index>,
    schema: SchemaRef,
}

impl SegmentTable {
    pub(crate) async fn open(scope: &Scope, snapshot: TableSnapshot) -> Result<Self> {
        let TableSnapshot { table, files, .. } = snapshot;
        let schema = query_schema(decode_schema(&table.name, &table.schema_ipc)?.as_ref());
        let chunks = |files| scope.segments.open(scope.store.as_ref(), files, Vec::new());
        let index = match index_of(&table.name) {
            None => chunks(files.into_iter().map(|f| f.file).collect()).await?,
            Some(index) => match scope.search_index(index).await? {
                Some(open) => open.index,
                None => chunks(Vec::new()).await?,
            },
        };
        Ok(Self { name: table.name, index, schema })
    }

    /// Returns the table's schema and name.
    pub(crate) fn name(&self) -> (Layer, String) {
        (Layer::Platinum, self.name.clone())
    }

    async fn read(self, segment: usize) -> Result<RecordBatch> {
        let Some(width) = self.index.vectors().width() else {
            return self.index.chunks(segment, false, &self.schema).await;
        };
        blocking(move || {
            let mut texts = Vec::new();
            let mut numbers = Vec::new();
            self.index.vectors().read(segment, &mut texts, &mut numbers)?;
            cast_to(&vectors::batch(texts, numbers, width)?, &self.schema)
        })
        .await
    }
}

impl PartitionStream for SegmentTable {
    fn schema(&self) -> &SchemaRef {
        &self.schema
    }

    fn execute(&self, _: Arc<TaskContext>) -> SendableRecordBatchStream {
        let sizes = match index_of(&self.name) {
            Some(_) => self.index.vectors().sizes(),
            None => self.index.sizes(),
        };
        let table = self.clone();
        let batches = futures::stream::iter(0..sizes.len()).then(move |at| table.clone().read(at));
        let batches = batches.map_err(|e| DataFusionError::External(Box::new(e)));
        Box::pin(RecordBatchStreamAdapter::new(Arc::clone(&self.schema), batches))
    }
}

#[async_impl]
impl TableProvider for SegmentTable {
    fn schema(&self) -> SchemaRef {
        Arc::clone(&self.schema)
    }

    fn table_type(&self) -> TableType {
        TableType::Base
    }

    async fn scan(
        &self,
        state: &dyn Session,
        projection: Option<&Vec<usize>>,
        filters: &[Expr],
        limit: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        let stream =
            StreamingTable::try_new(Arc::clone(&self.schema), vec![Arc::new(self.clone())])?;
        stream.scan(state, projection, filters, limit).await
    }
}
