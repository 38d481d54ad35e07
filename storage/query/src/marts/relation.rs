//! Relations that replace stored tables, and the names under which plans report them.

use std::any::Any;
use std::collections::HashMap;
use std::fmt;
use std::sync::{Arc, OnceLock};

use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use datafusion::catalog::default_table_source::source_as_provider;
use datafusion::catalog::{Session, TableProvider};
use datafusion::datasource::empty::EmptyTable;
use datafusion::datasource::MemTable;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, TableProviderFilterPushDown, TableScan, TableType};
use datafusion::physical_plan::ExecutionPlan;
use lakewright_proto::{async_impl, Error, Layer};
use lakewright_sql::declared;

use super::Origins;
use crate::access::Guarded;
use crate::failure::query_error;
use crate::known_at::Spool;
use crate::system::SystemProvider;
use crate::table::chunks::SegmentTable;
use crate::table::scan::SnapshotTable;
use crate::{Planned, QuerySession};

/// Rows that can replace a table.
#[derive(Clone, Debug)]
pub struct Relation(Arc<dyn TableProvider>);

impl Relation {
    /// Wraps a provider.
    pub fn from_provider(provider: Arc<dyn TableProvider>) -> Self {
        Self(provider)
    }

    /// Holds rows in memory.
    pub fn from_batches(schema: SchemaRef, batches: Vec<RecordBatch>) -> Result<Self, Error> {
        Ok(Self(Arc::new(MemTable::try_new(schema, vec![batches]).map_err(|e| query_error(&e))?)))
    }

    /// Runs a query once, in its own session.
    pub async fn isolated(session: &QuerySession, planned: Planned) -> Result<Self, Error> {
        Self::spooled(session.clone(), planned, Arc::default(), false).await
    }

    /// Runs a query in its own session, unless `spool` has its rows. The dates of a mart are
    /// still to be read in the reader's time zone.
    pub(super) async fn spooled(
        session: QuerySession,
        planned: Planned,
        spool: Arc<Spool>,
        is_mart: bool,
    ) -> Result<Self, Error> {
        let (schema, reads) = (session.schema(&planned).await?, session.tables_of(&planned)?);
        let defaults = schema.fields().iter().filter_map(|field| {
            let default = match is_mart && planned.has_dates(field.name()) {
                true => declared::dates::marker(planned.has_mixed_midnights(field.name())),
                false => declared::default_of(&planned.sql_type(field.name())?),
            };
            Some((field.name().clone(), default))
        });
        let defaults: HashMap<_, _> = defaults.collect();
        let origins = OnceLock::new();
        Ok(Self(Arc::new(Computed { session, planned, origins, schema, defaults, reads, spool })))
    }

    pub(super) fn empty(layer: Layer, name: &str, schema: SchemaRef) -> Self {
        Self(Arc::new(EmptyTable::new(schema))).named(layer, name)
    }

    pub(super) fn named(self, layer: Layer, name: &str) -> Self {
        Self(Arc::new(Named::new(layer, name, self.0)))
    }

    /// Returns the provider.
    pub fn provider(&self) -> Arc<dyn TableProvider> {
        Arc::clone(&self.0)
    }
}

/// Returns the table that a scan reads. Table functions and views of the catalog's current state,
/// such as `system.runs`, have no name.
pub fn table_of(scan: &TableScan) -> Option<(Layer, String)> {
    let provider = source_as_provider(&scan.source).ok()?;
    let provider = provider.as_ref() as &dyn Any;
    let system = provider.downcast_ref().map(SystemProvider::name);
    (provider.downcast_ref().map(SnapshotTable::name))
        .or_else(|| provider.downcast_ref().map(SegmentTable::name))
        .or_else(|| provider.downcast_ref::<Named>().map(|named| named.name.clone()))
        .or_else(|| provider.downcast_ref::<Guarded>().map(|table| table.name.clone()))
        .or_else(|| {
            system
                .filter(|name| super::inputs::counts_input(name).is_some())
                .map(|name| (Layer::System, name.to_owned()))
        })
}

/// A provider whose name has no catalog record.
#[derive(Debug)]
pub(crate) struct Named {
    name: (Layer, String),
    rows: Arc<dyn TableProvider>,
}

impl Named {
    pub(crate) fn new(layer: Layer, name: &str, rows: Arc<dyn TableProvider>) -> Self {
        Self { name: (layer, name.to_owned()), rows }
    }
}

#[async_impl]
impl TableProvider for Named {
    fn schema(&self) -> SchemaRef {
        self.rows.schema()
    }

    fn table_type(&self) -> TableType {
        TableType::Base
    }

    fn get_column_default(&self, column: &str) -> Option<&Expr> {
        self.rows.get_column_default(column)
    }

    fn supports_filters_pushdown(
        &self,
        filters: &[&Expr],
    ) -> DfResult<Vec<TableProviderFilterPushDown>> {
        self.rows.supports_filters_pushdown(filters)
    }

    async fn scan(
        &self,
        state: &dyn Session,
        projection: Option<&Vec<usize>>,
        filters: &[Expr],
        limit: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        self.rows.scan(state, projection, filters, limit).await
    }
}

/// The result of a query in another session.
pub(crate) struct Computed {
    pub(crate) session: QuerySession,
    pub(crate) planned: Planned,
    /// The origins of its columns and of its rows. Many paths through a chain can lead to it.
    pub(super) origins: OnceLock<(Vec<Origins>, Origins)>,
    schema: SchemaRef,
    defaults: HashMap<String, Expr>,
    reads: Vec<(Layer, String)>,
    spool: Arc<Spool>,
}

impl Computed {
    /// Returns the tables that the query reads.
    pub(crate) fn reads(&self) -> Vec<(Layer, String)> {
        self.reads.clone()
    }
}

impl fmt::Debug for Computed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a query of {:?}", self.reads)
    }
}

#[async_impl]
impl TableProvider for Computed {
    fn schema(&self) -> SchemaRef {
        Arc::clone(&self.schema)
    }

    fn table_type(&self) -> TableType {
        TableType::View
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
        self.spool
            .scan(&self.session, &self.planned, Arc::clone(&self.schema), projection, limit)
            .await
    }
}
