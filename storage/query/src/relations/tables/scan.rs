//! Reads a table that a transaction has changed, with the address of each row if a statement needs it.

use std::collections::HashMap;
use std::sync::Arc;

use arrow_array::{ArrayRef, Int64Array, RecordBatch};
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use datafusion::catalog::{Session, TableProvider};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::logical_expr::{Expr, TableType};
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::streaming::{PartitionStream, StreamingTableExec};
use datafusion::physical_plan::{project_schema, ExecutionPlan};
use futures::{stream, StreamExt as _, TryStreamExt as _};
use lakewright_proto::{async_impl, Error, Layer};
use lakewright_sql::declared;
use lakewright_storage::table::evolve::has_dates;
use lakewright_storage::table::schemas::MIXED_MIDNIGHTS;
use lakewright_storage::table::stored_schema::query_schema;

use super::files::conform;
use super::rows::{Rows, POSITION_BITS};
use super::Batches;
use crate::relations::marts::Part;
use crate::relations::relation::Named;
use crate::relations::scope::Scope;
use crate::relations::views::SavedView;

/// The hidden column with a row's address. PostgreSQL reserves this name for the same purpose.
pub(crate) const ADDRESS: &str = "ctid";

#[derive(Clone, Debug)]
struct Scan {
    rows: Arc<Rows>,
    parts: Arc<[Part]>,
    schema: SchemaRef,
    defaults: HashMap<String, Expr>,
}

impl Rows {
    /// Returns the column that `*` omits.
    pub(crate) fn address_column(&self) -> Option<Field> {
        self.addressed.as_ref().map(|_| Field::new(ADDRESS, DataType::Int64, true))
    }

    pub(crate) async fn provider(
        self: &Arc<Self>,
        scope: &Scope,
        key: &str,
        view: &SavedView,
    ) -> Result<Arc<dyn TableProvider>, Error> {
        let mut fields = self.fields(view)?;
        fields.extend(self.address_column());
        let stored = Schema::new(fields);
        let mut defaults = declared::defaults(&stored);
        // A statement must copy these values as they are stored.
        let shows_dates = !scope.views.is_writing || scope.session_settings.zone.is_none();
        for field in stored.fields().iter().filter(|f| has_dates(f) && shows_dates) {
            defaults.insert(
                field.name().clone(),
                declared::dates::marker(field.metadata().contains_key(MIXED_MIDNIGHTS)),
            );
        }
        let (parts, schema) = (self.parts(scope).await?.into(), query_schema(&stored));
        let scan: Arc<dyn TableProvider> =
            Arc::new(Scan { rows: Arc::clone(self), parts, schema, defaults });
        // Lineage needs every name, but passports know only committed tables.
        let committed = self.base.as_ref().map(|base| base.key.as_str());
        Ok(match if scope.views.is_writing { Some(key) } else { committed } {
            Some(name) => Arc::new(Named::new(Layer::Gold, name, scan)),
            None => scan,
        })
    }

    /// Streams the live rows of some parts and of the buffer.
    pub(crate) fn read(self: &Arc<Self>, parts: Vec<Part>, schema: &SchemaRef) -> Batches {
        let (rows, schema) = (Arc::clone(self), Arc::clone(schema));
        Scan { rows, parts: parts.into(), schema, defaults: HashMap::new() }.batches()
    }
}

impl Scan {
    fn batches(self) -> Batches {
        if let Some(e) = &self.rows.failure {
            return stream::iter([Err(e.clone())]).boxed();
        }
        let count = self.parts.len() + self.rows.buffer.len();
        stream::iter(0..count).then(move |number| self.clone().open(number)).try_flatten().boxed()
    }

    async fn open(self, number: usize) -> Result<Batches, Error> {
        let mut names: Vec<_> = self.schema.fields().iter().map(|f| f.name().clone()).collect();
        // A file may have none of the other columns.
        names.push("_snapshot".to_owned());
        let batches: Batches = match self.parts.get(number) {
            Some(part) => part.read(self.rows.host.store(), Some(&names)).await?.err_into().boxed(),
            None => stream::iter([Ok(self.rows.buffer[number - self.parts.len()].clone())]).boxed(),
        };
        let deleted = self.parts.get(number).map(|part| part.deleted.clone()).unwrap_or_default();
        let mut positions = (0..u64::MAX).filter(move |position| !deleted.contains(*position));
        let convert = move |rows: Result<RecordBatch, Error>| {
            let rows = rows?;
            conform(&rows, &self.schema, |name| {
                self.rows.addressed.as_ref().filter(|_| name == ADDRESS)?;
                let own = positions.by_ref().take(rows.num_rows());
                let addresses: Vec<_> =
                    own.map(|at| ((number as i64) << POSITION_BITS) + at as i64).collect();
                Some(Arc::new(Int64Array::from(addresses)) as ArrayRef)
            })
        };
        Ok(batches.map(convert).boxed())
    }
}

impl PartitionStream for Scan {
    fn schema(&self) -> &SchemaRef {
        &self.schema
    }

    fn execute(&self, _: Arc<TaskContext>) -> SendableRecordBatchStream {
        let batches = self.clone().batches().map_err(|e| DataFusionError::External(Box::new(e)));
        Box::pin(RecordBatchStreamAdapter::new(Arc::clone(&self.schema), batches))
    }
}

#[async_impl]
impl TableProvider for Scan {
    fn schema(&self) -> SchemaRef {
        Arc::clone(&self.schema)
    }

    fn table_type(&self) -> TableType {
        TableType::Base
    }

    fn get_column_default(&self, column: &str) -> Option<&Expr> {
        self.defaults.get(column)
    }

    async fn scan(
        &self,
        _: &dyn Session,
        projection: Option<&Vec<usize>>,
        _: &[Expr],
        limit: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        let schema = project_schema(&self.schema, projection)?;
        let rows: Arc<dyn PartitionStream> =
            Arc::new(Self { schema: Arc::clone(&schema), ..self.clone() });
        Ok(Arc::new(StreamingTableExec::try_new(schema, vec![rows], None, [], false, limit)?))
    }
}
