//! The short path, for a constant or a lookup by key that a client repeats with other values.
//!
//! The general path plans the first statement, and so resolves its names, checks its rights and
//! chooses its types. A short plan is derived from that plan, and runs without operators.

mod text;

use std::any::Any;
use std::sync::{Arc, OnceLock};

use arrow_array::RecordBatch;
use arrow_schema::{DataType, SchemaRef};
use datafusion::catalog::default_table_source::source_as_provider;
use datafusion::common::ScalarValue;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::utils::split_conjunction;
use datafusion::logical_expr::{
    Expr, FetchType, Filter, LogicalPlan, Operator, SkipType, TableScan,
};
use datafusion::physical_expr::{PhysicalExprRef, create_physical_exprs};
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use futures::FutureExt as _;
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::{Error, boxed};
use lakewright_sql::cancel::CancelGuard;
use lakewright_sql::declared;
use uuid::Uuid;

use crate::execution::small::constant_row;
use crate::execution::stream::{QueryStream, timeout_error};
use crate::execution::table::scan::SnapshotTable;
use crate::execution::table::scan::by_key::KeyReader;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::statements::origins;
use text::{Condition, Constants};

pub use text::{Pattern, ShortText};

/// The types of column in which a written constant is compared as it is.
#[derive(Clone, Copy)]
enum KeyType {
    Integer,
    BigInt,
    Text,
    Uuid,
}

impl KeyType {
    fn of(scan: &TableScan, column: &str) -> Option<Self> {
        let (_, field) = scan.projected_schema.fields().find(column)?;
        let is_declared = scan.source.get_column_default(column).is_some();
        match (field.data_type(), declared::of_scan(scan, column)) {
            (DataType::Int32, _) => Some(Self::Integer),
            (DataType::Int64, _) => Some(Self::BigInt),
            (DataType::Utf8, None) if !is_declared => Some(Self::Text),
            (DataType::Utf8, Some(SqlType::Varchar)) => Some(Self::Text),
            (DataType::Utf8, Some(SqlType::Uuid)) => Some(Self::Uuid),
            _ => None,
        }
    }

    /// Returns `None` for a constant that only the planner can interpret.
    fn convert(self, written: &ScalarValue) -> Option<ScalarValue> {
        match (self, written) {
            (Self::Integer, ScalarValue::Int64(Some(number))) => {
                Some(ScalarValue::Int32(Some(i32::try_from(*number).ok()?)))
            }
            (Self::BigInt, ScalarValue::Int64(_)) | (Self::Text, ScalarValue::Utf8(_)) => {
                Some(written.clone())
            }
            (Self::Uuid, ScalarValue::Utf8(Some(text))) => {
                let canonical = Uuid::try_parse(text).ok()?.to_string();
                (canonical == *text).then(|| written.clone())
            }
            _ => None,
        }
    }
}

struct KeyLookup {
    reader: Arc<KeyReader>,
    types: Vec<KeyType>,
    /// The outermost comes first.
    projections: Vec<Vec<PhysicalExprRef>>,
    limit: usize,
}

enum Form {
    /// Flight SQL names a column after its value, so there the plan serves `only` one.
    Constant {
        only: Option<i64>,
    },
    Lookup(KeyLookup),
}

/// The plan of all statements that have one [`Pattern`], in the session that planned the first.
pub struct ShortPlan {
    planner: Planner,
    first: Planned,
    schema: SchemaRef,
    origins: OnceLock<SchemaRef>,
    form: Form,
}

/// A short plan with the constants of one statement.
#[derive(Clone)]
pub struct ShortQuery {
    plan: Arc<ShortPlan>,
    values: Vec<ScalarValue>,
}

/// Returns the short plan of a statement that this session has planned, if it can have one.
pub(crate) fn short_plan(
    caller: &Planner,
    text: &ShortText,
    planned: &Planned,
) -> Option<Arc<ShortPlan>> {
    let settings = &caller.scope.session_settings;
    if caller.scope.access.rights.is_some()
        || !settings.is_on("optional_optimizations")
        || caller.forces_parallel_mode()
        || planned.deferred().is_some()
    {
        return None;
    }
    let optimized = planned.optimized(&caller.state).ok()?;
    let form = match &text.constants {
        Constants::Selected(number) => {
            constant_row(optimized)?;
            Form::Constant { only: (!settings.is_postgres).then_some(*number) }
        }
        Constants::Compared(conditions) if only_selects(planned.plan()) => {
            Form::Lookup(key_lookup(caller, optimized, conditions)?)
        }
        Constants::Compared(_) => return None,
    };
    Some(Arc::new(ShortPlan {
        planner: caller.clone(),
        first: planned.clone(),
        schema: Arc::clone(optimized.schema().inner()),
        origins: OnceLock::new(),
        form,
    }))
}

/// Matches an optimized plan that filters a stored table by exactly these conditions.
fn key_lookup(
    planner: &Planner,
    mut plan: &LogicalPlan,
    conditions: &[Condition],
) -> Option<KeyLookup> {
    let mut projections = Vec::new();
    let mut limit = usize::MAX;
    let filter: &Filter = loop {
        plan = match plan {
            LogicalPlan::Filter(filter) => break filter,
            LogicalPlan::SubqueryAlias(node) => node.input.as_ref(),
            LogicalPlan::Projection(node) => {
                let properties = planner.state.execution_props();
                let columns = create_physical_exprs(&node.expr, node.input.schema(), properties);
                projections.push(columns.ok()?);
                node.input.as_ref()
            }
            LogicalPlan::Limit(node) => {
                let (Ok(SkipType::Literal(0)), Ok(FetchType::Literal(Some(count)))) =
                    (node.get_skip_type(), node.get_fetch_type())
                else {
                    return None;
                };
                limit = limit.min(count);
                node.input.as_ref()
            }
            _ => return None,
        };
    };
    let LogicalPlan::TableScan(scan) = filter.input.as_ref() else { return None };
    let terms = split_conjunction(&filter.predicate);
    if terms.len() != conditions.len() || scan.fetch.is_some() {
        return None;
    }
    let mut types = Vec::new();
    for Condition { column, value } in conditions {
        let of = KeyType::of(scan, column)?;
        let value = of.convert(value)?;
        if !terms.iter().any(|term| is_equality(term, column, &value)) {
            return None;
        }
        types.push(of);
    }
    let provider = source_as_provider(&scan.source).ok()?;
    let table = (provider as Arc<dyn Any + Send + Sync>).downcast::<SnapshotTable>().ok()?;
    let keys: Vec<&str> = conditions.iter().map(|test| test.column.as_str()).collect();
    let columns = Arc::clone(scan.projected_schema.inner());
    let reader = Arc::new(KeyReader::new(table, planner.state.clone(), columns, &keys)?);
    Some(KeyLookup { reader, types, projections, limit })
}

/// Returns whether a plan, as written, has only columns and one filter of a table. After
/// optimization, a view's condition could not be distinguished from the statement's.
fn only_selects(plan: &LogicalPlan) -> bool {
    match plan {
        LogicalPlan::Limit(node) => only_selects(&node.input),
        LogicalPlan::Projection(node) => {
            node.expr.iter().all(|expr| expr.clone().unalias().try_as_col().is_some())
                && only_selects(&node.input)
        }
        LogicalPlan::Filter(node) => is_table(&node.input),
        _ => false,
    }
}

fn is_table(plan: &LogicalPlan) -> bool {
    match plan {
        LogicalPlan::SubqueryAlias(node) => is_table(&node.input),
        LogicalPlan::Projection(node) => {
            node.expr.iter().all(|expr| expr.try_as_col().is_some()) && is_table(&node.input)
        }
        other => matches!(other, LogicalPlan::TableScan(_)),
    }
}

fn is_equality(term: &Expr, column: &str, value: &ScalarValue) -> bool {
    let Expr::BinaryExpr(test) = term else { return false };
    test.op == Operator::Eq
        && test.left.try_as_col().is_some_and(|tested| tested.name() == column)
        && test.right.as_literal() == Some(value)
}

impl ShortPlan {
    /// Binds a statement that has the plan's pattern. Returns `None` if its constants do not fit.
    pub fn bind(self: &Arc<Self>, text: &ShortText) -> Option<ShortQuery> {
        let values = match (&self.form, &text.constants) {
            (Form::Constant { only }, Constants::Selected(number))
                if only.is_none_or(|only| only == *number) =>
            {
                let of = self.schema.fields().first()?.data_type();
                vec![ScalarValue::Int64(Some(*number)).cast_to(of).ok()?]
            }
            (Form::Lookup(lookup), Constants::Compared(conditions)) => {
                let pairs = lookup.types.iter().zip(conditions);
                pairs.map(|(of, test)| of.convert(&test.value)).collect::<Option<Vec<_>>>()?
            }
            _ => return None,
        };
        Some(ShortQuery { plan: Arc::clone(self), values })
    }
}

impl ShortQuery {
    /// See [`origins::schema_with_origins`].
    #[boxed]
    pub async fn schema_with_origins(&self) -> Result<SchemaRef, Error> {
        let plan = &self.plan;
        if let Some(cached) = plan.origins.get() {
            return Ok(Arc::clone(cached));
        }
        let schema = origins::schema_with_origins(&plan.planner, &plan.first).await?;
        Ok(Arc::clone(plan.origins.get_or_init(|| schema)))
    }

    /// Runs the query. Returns `None` if the general path must do so, which builds missing indexes
    /// and reports errors.
    #[boxed]
    pub async fn run(&self) -> Result<Option<QueryStream>, Error> {
        let planner = &self.plan.planner;
        let timeout = planner.scope.options.timeout;
        let rows = tokio::time::timeout(timeout, self.rows()).await;
        let Some(rows) = rows.map_err(|_| timeout_error(timeout))? else { return Ok(None) };
        ::metrics::counter!("lakewright_short_queries_total").increment(1);
        let batch: Option<DfResult<RecordBatch>> = (rows.num_rows() > 0).then_some(Ok(rows));
        let schema = Arc::clone(&self.plan.schema);
        let stream = Box::pin(RecordBatchStreamAdapter::new(schema, futures::stream::iter(batch)));
        Ok(Some(QueryStream::new(stream, timeout, planner.disk.clone(), CancelGuard::default())))
    }

    async fn rows(&self) -> Option<RecordBatch> {
        let Form::Lookup(lookup) = &self.plan.form else {
            let column = self.values.first()?.to_array().ok()?;
            return RecordBatch::try_from_iter([("", column)]).ok();
        };
        let planner = &self.plan.planner;
        let Some(addresses) = lookup.reader.locate(&self.values).await else {
            if lookup.reader.has_own_index(&self.values) {
                let reader = Arc::clone(&lookup.reader);
                let values = self.values.clone();
                let work = async move {
                    reader.request_indexes(&values).await;
                    Ok::<_, Error>(())
                };
                planner.run_on_query_pool(work.boxed()).await.ok()?;
            }
            return None;
        };
        let mut candidates = Vec::new();
        for address in addresses {
            candidates.push(match lookup.reader.cached(&address) {
                Some(row) => row,
                // Decoding takes too long for the threads of the listeners.
                None => {
                    let reader = Arc::clone(&lookup.reader);
                    let work = async move { Ok::<_, Error>(reader.decode(&address).await) };
                    planner.run_on_query_pool(work.boxed()).await.ok()??
                }
            });
        }
        let began = std::time::Instant::now();
        let mut rows = lookup.reader.matching(&candidates, &self.values, lookup.limit)?;
        for columns in lookup.projections.iter().rev() {
            rows = project(columns, &rows).ok()?;
        }
        planner.share().add(began.elapsed());
        Some(rows)
    }
}

fn project(columns: &[PhysicalExprRef], rows: &RecordBatch) -> DfResult<RecordBatch> {
    let mut arrays = Vec::with_capacity(columns.len());
    for column in columns {
        arrays.push(("", column.evaluate(rows)?.into_array(rows.num_rows())?, true));
    }
    Ok(RecordBatch::try_from_iter_with_nullable(arrays)?)
}
