//! A table as a restricted user reads it.
//!
//! The visible rows come from a query of their own. No optimizer can move the user's expressions
//! into it, so neither their errors nor `EXPLAIN ANALYZE` depend on a hidden value.

use std::any::Any;
use std::fmt;
use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::{RecordBatch, RecordBatchOptions, new_null_array};
use arrow_schema::{Fields, Schema, SchemaRef};
use datafusion::catalog::default_table_source::source_as_provider;
use datafusion::catalog::{Session, TableProvider};
use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::logical_expr::{
    Expr, LogicalPlan, LogicalPlanBuilder, Operator, TableProviderFilterPushDown, TableType,
};
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::streaming::{PartitionStream, StreamingTableExec};
use datafusion::physical_plan::{ExecutionPlan, project_schema};
use futures::{FutureExt as _, StreamExt as _, TryFutureExt as _};
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::OpenOperations;
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::{Error, ErrorCode, Layer, async_impl, quote};

use super::binding::{self, fault};
use super::protection::Protection;
use crate::execution::failure::{external, query_error};
use crate::planning::computed::Computed;
use crate::planning::metrics;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::access::Rights;
use crate::relations::marts::Overlay;
use crate::relations::scope::{Scope, search};

/// The name under which the query of the visible rows reads all rows.
pub(crate) const SUBJECT: &str = "lakewright_protected_rows";

/// Rows with a user's masks and policies.
pub(crate) struct Guarded {
    /// The reader's scope, without restrictions.
    scope: Scope,
    rights: Arc<Rights>,
    pub(crate) name: (Layer, String),
    rows: Arc<dyn TableProvider>,
    schema: SchemaRef,
    pub(crate) protection: Protection,
}

impl fmt::Debug for Guarded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.name.0, self.name.1)
    }
}

impl Guarded {
    pub(crate) fn new(
        scope: Scope,
        rights: Arc<Rights>,
        name: (Layer, String),
        rows: Arc<dyn TableProvider>,
        protection: Protection,
    ) -> Self {
        let all = rows.schema();
        let fields = all.fields().iter().map(|field| {
            let is_nullable = field.is_nullable() || protection.masked.contains_key(field.name());
            field.as_ref().clone().with_nullable(is_nullable)
        });
        let schema =
            Arc::new(Schema::new_with_metadata(fields.collect::<Fields>(), all.metadata().clone()));
        Self { scope, rights, name, rows, schema, protection }
    }

    fn is_masked(&self, column: &str) -> bool {
        self.protection.masked.contains_key(column)
    }

    /// Returns whether a result would pad a column, which only the user's query may do.
    fn is_padded(&self, column: &str) -> bool {
        let Some(Expr::Literal(_, Some(of))) = self.get_column_default(column) else {
            return false;
        };
        matches!(
            of.inner().get(SqlType::KEY).and_then(|of| SqlType::parse(of)),
            Some(SqlType::Char(_))
        )
    }

    /// Returns whether a condition cannot fail, and keeps its meaning when it is typed again.
    fn is_leakproof(&self, condition: &Expr, read: &Schema) -> bool {
        use Operator::{And, Eq, Gt, GtEq, Lt, LtEq, Or};
        let safe = |operand: &Expr| self.is_leakproof(operand, read);
        match condition {
            Expr::Literal(..) => true,
            Expr::Column(column) => read.field_with_name(&column.name).is_ok_and(|field| {
                let of = field.data_type();
                let is_plain = self.get_column_default(&column.name).is_none();
                of.is_integer() || is_plain && (of.is_temporal() || of.is_string())
            }),
            Expr::BinaryExpr(e) => {
                matches!(e.op, And | Or | Eq | Gt | GtEq | Lt | LtEq)
                    && safe(&e.left)
                    && safe(&e.right)
            }
            Expr::InList(e) => safe(&e.expr) && e.list.iter().all(safe),
            _ => false,
        }
    }

    /// Returns the names of the policies that have lost their meaning, and so admit no row.
    async fn broken_policies(&self, planner: &Planner) -> Result<Vec<String>, Error> {
        let table = &self.protection.address.1;
        let mut broken = Vec::new();
        for (name, policy) in self.protection.policies.as_deref().unwrap_or_default() {
            let checked =
                binding::require_bound(planner, &self.rights.rules, policy, table, &self.schema);
            if fault(checked.await)?.is_err() {
                broken.push(name.clone());
            }
        }
        Ok(broken)
    }

    /// Fails while a restored table still has its earlier rows, by which a policy may admit more.
    fn require_restored(&self) -> Result<(), Error> {
        if self.protection.policies.is_none() {
            return Ok(());
        }
        let open = self.scope.catalog.view().scan::<OpenOperations>(&self.scope.tenant)?;
        match open.iter().any(|(_, running)| running.operation.principal == "restore") {
            true => Err(Error::new(ErrorCode::Unavailable, "tables are being restored; try again")),
            false => Ok(()),
        }
    }

    /// Returns the query of the visible rows, with the unmasked columns of `schema`.
    fn statement(&self, schema: &Schema, broken: &[String]) -> String {
        let names = schema.fields().iter().map(|f| f.name()).filter(|name| !self.is_masked(name));
        let items = names.map(|name| match (quote::identifier(name), self.is_padded(name)) {
            (name, true) => format!("CAST({name} AS text) AS {name}"),
            (name, false) => name,
        });
        let items = items.reduce(|a, b| format!("{a}, {b}")).unwrap_or_else(|| "1".to_owned());
        let alias = quote::identifier(&self.protection.address.1);
        let sql = format!("SELECT {items} FROM {SUBJECT} AS {alias}");
        let Some(policies) = &self.protection.policies else { return sql };
        let terms = |is_restrictive: bool, operator: &str| -> String {
            let of_kind = policies.iter().filter(|(_, p)| p.is_restrictive == is_restrictive);
            of_kind
                .map(|(name, policy)| match broken.contains(name) {
                    true => [operator, "false"].concat(),
                    false => [operator, "(", policy.condition.as_str(), ")"].concat(),
                })
                .collect()
        };
        format!("{sql} WHERE (false{}){}", terms(false, " OR "), terms(true, " AND "))
    }

    async fn plan(&self, schema: &Schema, filters: &[Expr]) -> Result<(Planner, Planned), Error> {
        self.require_restored()?;
        // A policy reads other tables as they are now, so that time travel restores no access.
        let mut scope = self.scope.clone();
        scope.version = scope.resources.version()?;
        scope.overlay = Overlay::new(None, scope.overlay.partitions, false);
        scope.views = Default::default();
        scope.definitions = None;
        scope.search = search(None);
        // The reader's time zone or date style must not move a policy's bounds.
        let user = scope.session_settings.user.clone();
        scope.session_settings = Arc::default();
        Arc::make_mut(&mut scope.session_settings).user = user;
        scope.access.subject = Some((Arc::clone(&self.rows), Arc::clone(&self.rights)));
        let planner = Planner::of(&scope)?;
        let broken = self.broken_policies(&planner).await?;
        let plan = planner.logical_plan(&self.statement(schema, &broken)).await?;
        // Columns are not part of the snapshot, so they can change between the check and the plan.
        let has_changed = scope.resources.version()? != scope.version;
        if has_changed && self.broken_policies(&planner).await? != broken {
            return Err(Error::new(
                ErrorCode::Conflict,
                "a table that it reads changed; try again",
            ));
        }
        let read = Arc::clone(plan.schema().inner());
        let plan = filters
            .iter()
            .filter(|filter| self.is_leakproof(filter, &read))
            .try_fold(LogicalPlanBuilder::from(plan), |plan, filter| plan.filter(filter.clone()))
            .and_then(LogicalPlanBuilder::build);
        let planned = metrics::expand_metrics(&planner, plan.map_err(|e| query_error(&e))?).await?;
        Ok((planner, planned))
    }
}

#[async_impl]
impl TableProvider for Guarded {
    fn schema(&self) -> SchemaRef {
        Arc::clone(&self.schema)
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
        let support =
            |filter: &&Expr| match filter.column_refs().iter().any(|c| self.is_masked(&c.name)) {
                true => TableProviderFilterPushDown::Unsupported,
                false => TableProviderFilterPushDown::Inexact,
            };
        Ok(filters.iter().map(support).collect())
    }

    async fn scan(
        &self,
        state: &dyn Session,
        projection: Option<&Vec<usize>>,
        filters: &[Expr],
        limit: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        let schema = project_schema(&self.schema, projection)?;
        let masked: Vec<bool> = schema.fields().iter().map(|f| self.is_masked(f.name())).collect();
        let is_stored = self.rows.table_type() == TableType::Base;
        if is_stored && self.protection.policies.is_none() && !masked.contains(&true) {
            return self.rows.scan(state, projection, filters, limit).await;
        }
        let table = format!("{self:?}");
        let invalid =
            |e: Error| external(Error::new(e.code, format!("a policy of {table}: {}", e.message)));
        let (planner, planned) = Box::pin(self.plan(&schema, filters)).await.map_err(invalid)?;
        let rows: Arc<dyn PartitionStream> =
            Arc::new(Visible { table, planner, planned, schema: Arc::clone(&schema), masked });
        Ok(Arc::new(StreamingTableExec::try_new(schema, vec![rows], None, [], false, limit)?))
    }
}

/// The query of the visible rows.
#[derive(Clone)]
struct Visible {
    table: String,
    planner: Planner,
    planned: Planned,
    schema: SchemaRef,
    /// Whether each column is masked, and so absent from the query.
    masked: Vec<bool>,
}

impl fmt::Debug for Visible {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.table)
    }
}

impl Visible {
    fn with_nulls(&self, batch: &RecordBatch) -> DfResult<RecordBatch> {
        let mut read = batch.columns().iter();
        let mut columns = Vec::new();
        for (field, is_masked) in self.schema.fields().iter().zip(&self.masked) {
            columns.push(match (!is_masked).then(|| read.next()).flatten() {
                Some(values) => cast(values, field.data_type())?,
                None => new_null_array(field.data_type(), batch.num_rows()),
            });
        }
        let options = RecordBatchOptions::new().with_row_count(Some(batch.num_rows()));
        Ok(RecordBatch::try_new_with_options(Arc::clone(&self.schema), columns, &options)?)
    }

    fn without_values(&self, error: Error) -> DataFusionError {
        if !matches!(error.code, ErrorCode::InvalidArgument | ErrorCode::Internal) {
            return external(error);
        }
        let message = format!(
            "the query or a policy of {} failed; only an analyst can see the cause, because it may \
             quote a hidden value",
            self.table
        );
        external(Error::new(error.code, message))
    }
}

impl PartitionStream for Visible {
    fn schema(&self) -> &SchemaRef {
        &self.schema
    }

    fn execute(&self, _: Arc<TaskContext>) -> SendableRecordBatchStream {
        let planner = self.planner.clone();
        let planned = self.planned.clone();
        let guarded = self.clone();
        let rows = async move { planner.run(planned).await }.boxed().try_flatten_stream();
        let rows = rows
            .map(move |batch| guarded.with_nulls(&batch.map_err(|e| guarded.without_values(e))?));
        Box::pin(RecordBatchStreamAdapter::new(Arc::clone(&self.schema), rows))
    }
}

/// Calls `visit` with each guarded table that a query scans, and the columns that it reads.
pub(crate) fn visit_guarded(
    planner: &Planner,
    planned: &Planned,
    visit: &mut dyn FnMut(&Guarded, &Schema),
) -> Result<(), Error> {
    let plan = planned.optimized(&planner.state).unwrap_or(planned.plan());
    let walk = plan.apply_with_subqueries(|node| {
        if let LogicalPlan::TableScan(scan) = node {
            let provider = source_as_provider(&scan.source)?;
            let provider = provider.as_ref() as &dyn Any;
            if let Some(table) = provider.downcast_ref::<Guarded>() {
                visit(table, scan.projected_schema.as_arrow());
            } else if let Some(rows) = provider.downcast_ref::<Computed>() {
                visit_guarded(&rows.planner, &rows.planned, visit).map_err(external)?;
            }
        }
        Ok(TreeNodeRecursion::Continue)
    });
    walk.map(drop).map_err(|e| query_error(&e))
}
