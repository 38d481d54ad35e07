//! The table provider for searches, and binding of their parameters, which DataFusion cannot see.

use std::any::Any;
use std::fmt;
use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use datafusion::catalog::default_table_source::{provider_as_source, source_as_provider};
use datafusion::catalog::{Session, TableProvider};
use datafusion::common::ScalarValue;
use datafusion::common::tree_node::{Transformed, TransformedResult as _, TreeNodeRecursion};
use datafusion::datasource::memory::MemorySourceConfig;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlan, TableType};
use datafusion::physical_plan::{ExecutionPlan, project_schema};
use futures::future::{BoxFuture, FutureExt as _};
use lakewright_proto::{Error, Layer, async_impl};
use lakewright_sql::rewrite::names::star::is_hidden;

use super::call::{Call, Function};
use super::searcher::{ALIKE, KEY, PASSAGE, RANK, SCORE, Searcher};
use crate::execution::failure::external;
use crate::planning::access::indexes::for_search;
use crate::planning::planner::Planner;
use crate::relations::indexes::OpenIndex;

/// One call of `search` or `similar`.
#[derive(Clone)]
pub(crate) struct SearchTable {
    searcher: Arc<Searcher>,
    call: Call,
    schema: SchemaRef,
}

impl fmt::Debug for SearchTable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a search of {}", self.call.index)
    }
}

impl SearchTable {
    pub(super) async fn new(planner: &Planner, open: OpenIndex, call: Call) -> Result<Self, Error> {
        let hit_columns =
            [(RANK, DataType::Int64), (SCORE, DataType::Float64), (PASSAGE, DataType::Utf8)];
        let alike = (call.function == Function::Similar).then_some((ALIKE, DataType::Utf8));
        let mut fields: Vec<Field> = hit_columns
            .into_iter()
            .chain(alike)
            .map(|(name, of)| Field::new(name, of, true))
            .collect();
        let index = &open.definition;
        let (search_planner, hides_rows) =
            for_search(planner, index, call.function == Function::Similar).await?;
        let rows = planner.scope.indexed_rows(index)?;
        for field in rows.schema.fields().iter().filter(|field| !is_hidden(field.name())) {
            if fields.iter().all(|listed| listed.name() != field.name()) {
                fields.push(field.as_ref().clone());
            }
        }
        fields.push(Field::new(KEY, DataType::Utf8, true));
        let reader = search_planner.scope.access.sees_keys.then(|| planner.clone());
        let searcher =
            Arc::new(Searcher { planner: search_planner, reader, hides_rows, open, rows });
        Ok(Self { searcher, call, schema: Arc::new(Schema::new(fields)) })
    }

    /// Returns the stored tables that the search reads.
    pub(crate) fn reads(&self) -> [(Layer, String); 2] {
        let index = &self.searcher.open.definition;
        [(index.layer, index.table.clone()), (Layer::Platinum, index.name.clone())]
    }

    /// Runs the search and returns the projected columns. Boxed because a search runs queries
    /// recursively.
    pub(crate) fn rows<'a>(
        &'a self,
        projection: Option<&'a Vec<usize>>,
    ) -> BoxFuture<'a, DfResult<RecordBatch>> {
        let rows = async move {
            let schema = project_schema(&self.schema, projection)?;
            match self.call.request().map_err(external)? {
                Some(request) => self.searcher.execute(&request, &schema).await.map_err(external),
                None => Ok(RecordBatch::new_empty(schema)),
            }
        };
        rows.boxed()
    }

    fn scanned_by(node: &LogicalPlan) -> Option<Arc<Self>> {
        let LogicalPlan::TableScan(scan) = node else { return None };
        let provider: Arc<dyn Any + Send + Sync> = source_as_provider(&scan.source).ok()?;
        provider.downcast().ok()
    }
}

/// Returns the search and its column indexes if the plan only projects columns of a search.
pub(crate) fn as_plain_search(plan: &LogicalPlan) -> Option<(Arc<SearchTable>, Vec<usize>)> {
    match plan {
        LogicalPlan::SubqueryAlias(alias) => as_plain_search(&alias.input),
        LogicalPlan::Projection(projected) => {
            let (search, below) = as_plain_search(&projected.input)?;
            let place = |e: &Expr| {
                below.get(projected.input.schema().maybe_index_of_column(e.try_as_col()?)?).copied()
            };
            Some((search, projected.expr.iter().map(place).collect::<Option<_>>()?))
        }
        LogicalPlan::TableScan(scan) if scan.filters.is_empty() && scan.fetch.is_none() => {
            let search = SearchTable::scanned_by(plan)?;
            let all = || (0..search.schema.fields().len()).collect();
            let places = scan.projection.clone().unwrap_or_else(all);
            Some((search, places))
        }
        _ => None,
    }
}

/// Returns whether a plan node is a filtered search.
pub(crate) fn has_condition(node: &LogicalPlan) -> bool {
    SearchTable::scanned_by(node).is_some_and(|search| search.call.has_filter())
}

/// Returns the names and types of a plan's search parameters.
pub(crate) fn parameters(plan: &LogicalPlan) -> DfResult<Vec<(String, Option<DataType>)>> {
    let mut parameters = Vec::new();
    plan.apply_with_subqueries(|node| {
        if let Some(search) = SearchTable::scanned_by(node) {
            parameters.extend(search.call.parameters().map(|(n, of)| (format!("${n}"), of)));
        }
        Ok(TreeNodeRecursion::Continue)
    })?;
    Ok(parameters)
}

/// Binds values to a plan's search parameters.
pub(crate) fn bind(plan: LogicalPlan, values: &[ScalarValue]) -> DfResult<LogicalPlan> {
    let bound =
        plan.transform_up_with_subqueries(|node| match (SearchTable::scanned_by(&node), node) {
            (Some(search), LogicalPlan::TableScan(mut scan)) => {
                let call = search.call.bind(values).map_err(external)?;
                scan.source =
                    provider_as_source(Arc::new(SearchTable { call, ..(*search).clone() }));
                Ok(Transformed::yes(LogicalPlan::TableScan(scan)))
            }
            (_, other) => Ok(Transformed::no(other)),
        });
    bound.data()
}

#[async_impl]
impl TableProvider for SearchTable {
    fn schema(&self) -> SchemaRef {
        Arc::clone(&self.schema)
    }

    fn table_type(&self) -> TableType {
        TableType::Temporary
    }

    async fn scan(
        &self,
        _: &dyn Session,
        projection: Option<&Vec<usize>>,
        _: &[Expr],
        _: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        let batch = self.rows(projection).await?;
        let schema = batch.schema();
        Ok(MemorySourceConfig::try_new_exec(&[vec![batch]], schema, None)?)
    }
}
