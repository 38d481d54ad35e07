//! A relation whose rows a query computes once, when it is first scanned.

use std::collections::HashMap;
use std::fmt;
use std::sync::{Arc, OnceLock};

use arrow_schema::SchemaRef;
use datafusion::catalog::{Session, TableProvider};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, TableType};
use datafusion::physical_plan::ExecutionPlan;
use lakewright_proto::{Error, Layer, async_impl};
use lakewright_sql::declared;

use crate::planning::catalog;
use crate::planning::known_at::spool;
use crate::planning::marts::columns::Origins;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::marts::computed::Spool;
use crate::relations::relation::Relation;

/// The result of a query in another session.
pub(crate) struct Computed {
    pub(crate) planner: Planner,
    pub(crate) planned: Planned,
    /// The origins of its columns and of its rows. Many paths through a chain can lead to it.
    pub(crate) origins: OnceLock<(Vec<Origins>, Origins)>,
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
        let schema = Arc::clone(&self.schema);
        spool::scan(&self.spool, &self.planner, &self.planned, schema, projection, limit).await
    }
}

impl Relation {
    /// Runs a query once, in its own session.
    pub(crate) async fn isolated(planner: &Planner, planned: Planned) -> Result<Self, Error> {
        Self::spooled(planner.clone(), planned, Arc::default(), false).await
    }

    /// Runs a query in its own session, unless `spool` has its rows. The dates of a mart are
    /// still to be read in the reader's time zone.
    pub(crate) async fn spooled(
        planner: Planner,
        planned: Planned,
        spool: Arc<Spool>,
        is_mart: bool,
    ) -> Result<Self, Error> {
        let schema = planner.schema(&planned).await?;
        let reads = catalog::tables_read(planned.plan())?;
        let defaults = schema.fields().iter().filter_map(|field| {
            let default = match is_mart && planned.has_dates(field.name()) {
                true => declared::dates::marker(planned.has_mixed_midnights(field.name())),
                false => declared::default_of(&planned.sql_type(field.name())?),
            };
            Some((field.name().clone(), default))
        });
        let defaults: HashMap<_, _> = defaults.collect();
        let origins = OnceLock::new();
        Ok(Self::from_provider(Arc::new(Computed {
            planner,
            planned,
            origins,
            schema,
            defaults,
            reads,
            spool,
        })))
    }
}
