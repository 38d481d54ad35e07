//! Resolves a table name to its rows at an earlier instant.

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow_schema::{DataType, Field};
use datafusion::common::ScalarValue;
use datafusion::datasource::ViewTable;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    ColumnarValue, Expr, LogicalPlanBuilder, Volatility, create_udf, ident, lit,
};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_catalog::reads::known_at::{Cut, Unknown};
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, ErrorCode, Layer};
use lakewright_sql::relations::deferred;
use lakewright_storage::table::stored_schema::{decode_schema, query_schema};

use super::appended::{ADDED, Appended};
use super::{require_retained, silver};
use crate::execution::failure::{external, query_error};
use crate::planning::planner::Planner;
use crate::relations::marts::{Substitute, last_build};
use crate::relations::relation::Relation;
use crate::relations::system::pages::in_catalog;
use crate::relations::system::{
    SystemTable, access_days_at, audit_days_at, removed_samples_at, unknown,
};

const UNKNOWN_COLUMN: &str = "unknown_column";

/// The tables of a session at an instant.
pub(crate) struct PastTables {
    /// Reads the current tables.
    pub(crate) planner: Planner,
    /// If set, change tables omit the commits up to this instant.
    pub(crate) since: Option<i64>,
    pub(crate) at: i64,
    /// If set, only this Silver table and its change table are replaced.
    pub(crate) only: Option<String>,
}

impl Substitute for PastTables {
    fn table<'a>(
        &'a self,
        layer: Layer,
        name: &'a str,
    ) -> BoxFuture<'a, Result<Option<Relation>, Error>> {
        self.resolve(layer, name).boxed()
    }
}

impl PastTables {
    async fn resolve(&self, layer: Layer, name: &str) -> Result<Option<Relation>, Error> {
        let scope = &self.planner.scope;
        let at = self.at;
        let base = (layer == Layer::Silver).then(|| name.trim_end_matches("__changes"));
        if self.only.is_some() && self.only.as_deref() != base {
            return Ok(None);
        }
        if layer == Layer::System && SystemTable::by_name(name).is_some() {
            let read = match name {
                "audit_days" => audit_days_at,
                "access_days" => access_days_at,
                "removed_samples" => removed_samples_at,
                _ => return Err(without_history(&format!("system.{name}"))),
            };
            let scope = scope.clone();
            let rows = in_catalog(move || Ok(read(&scope, at))).await??;
            return Relation::from_batches(rows.schema(), vec![rows]).map(Some);
        }
        if self
            .planner
            .scope
            .definition(layer, name)?
            .is_some_and(|(_, mart)| mart.clustering.is_none())
        {
            return Ok(None);
        }
        let Some(table) = self.stored(layer, name)? else { return Ok(None) };
        if self.since.is_none() {
            require_retained(scope, &table, at)?;
        }
        // An erasure changes a frozen table's rows for all times.
        let frozen = last_build(&scope.catalog.view(), table.id)?.filter(|last| last.is_frozen());
        let changed_at = frozen.map_or(table.updated_at, |last| last.built_at);
        match layer {
            Layer::Silver => self.silver(&table).await.map(Some),
            Layer::System if table.has_closed_rows() => {
                let versions = 0..=self.version(&table, at, Ok(u64::MAX))?;
                let instant = lit(ScalarValue::TimestampMicrosecond(Some(at), Some("UTC".into())));
                let rows = Appended::open(scope, table.clone()).await?.scan(&versions);
                let rows = rows.and_then(|rows| rows.filter(ident("closed_at").lt_eq(instant)));
                self.relation(&table, rows, &BTreeMap::new()).map(Some)
            }
            Layer::System => {
                let cut = scope.catalog.view().system_cut(&table, at)?;
                let versions = 0..=self.version(&table, at, cut)?;
                let rows = Appended::open(scope, table.clone()).await?.scan(&versions);
                self.relation(&table, rows, &BTreeMap::new()).map(Some)
            }
            _ if changed_at <= at => Ok(None),
            _ => {
                let why = "its earlier rows are not kept";
                Err(unknown(&format!("{layer}.{name}"), at, why, Some(changed_at)))
            }
        }
    }

    fn stored(&self, layer: Layer, name: &str) -> Result<Option<Table>, Error> {
        let scope = &self.planner.scope;
        let view = scope.catalog.view();
        let Some(table) = view.table_by_name(scope.tenant, layer, name)? else { return Ok(None) };
        // Its history is that of the stored record.
        let schema_ipc = view.committed_table_at(table.clone(), scope.version)?.schema_ipc;
        Ok(Some(Table { schema_ipc, ..table }))
    }

    /// Plans a Silver table or its change table.
    async fn silver(&self, table: &Table) -> Result<Relation, Error> {
        let scope = &self.planner.scope;
        let (base, changes) = match table.changes {
            Some(changes) => (table.clone(), scope.catalog.view().table(changes)?),
            None => {
                let name = table.name.strip_suffix("__changes").unwrap_or_default();
                let base = self.stored(Layer::Silver, name)?;
                (base.ok_or_else(|| without_history(&table.name))?, table.clone())
            }
        };
        let version_at = |at| -> Result<u64, Error> {
            let cut = scope.catalog.view().silver_cut(&base, at)?;
            self.version(&base, at, cut)
        };
        let last = version_at(self.at)?;
        let first = self.since.map(version_at).transpose()?.map_or(0, |version| version + 1);
        let changes = scope.catalog.view().committed_table_at(changes, scope.version)?;
        let changes = Appended::open(scope, changes).await?;
        let rows = match table.changes {
            Some(_) => silver::rows_at(scope, table, &changes, last).await,
            None => changes.scan(&(first..=last)),
        };
        let missing = match self.since {
            Some(_) => BTreeMap::new(),
            None => scope.catalog.view().unknown_columns(&base, self.at)?,
        };
        self.relation(table, rows, &missing)
    }

    fn version(&self, table: &Table, at: i64, cut: Cut) -> Result<u64, Error> {
        let name = format!("{}.{}", table.layer, table.name);
        let version = cut.map_err(|Unknown { why, first }| unknown(&name, at, why, first))?;
        let scope = &self.planner.scope;
        let version = version.min(scope.overlay.known_version.unwrap_or(scope.version));
        Ok(scope.catalog.view().committed_version(table, version)?)
    }

    /// Gives the rows the table's columns.
    fn relation(
        &self,
        table: &Table,
        rows: DfResult<LogicalPlanBuilder>,
        missing: &BTreeMap<String, Unknown>,
    ) -> Result<Relation, Error> {
        let rows = rows.map_err(|e| query_error(&e))?;
        let schema = query_schema(decode_schema(&table.name, &table.schema_ipc)?.as_ref());
        let column = |field: &Arc<Field>| {
            let name = field.name();
            let what = format!("column {name} of {}.{}", table.layer, table.name);
            let payload =
                Unknown { why: "the change table omits payloads", first: Some(table.updated_at) };
            let is_kept = rows.schema().has_column_with_unqualified_name(name);
            match missing.get(name).copied().or((!is_kept).then_some(payload)) {
                Some(Unknown { why, first }) => failing(field, unknown(&what, self.at, why, first)),
                None => ident(name),
            }
        };
        let mut columns: Vec<Expr> = schema.fields().iter().map(column).collect();
        if self.since.is_some() && table.is_appended() {
            columns.push(ident(ADDED));
        }
        let plan = rows.project(columns).and_then(LogicalPlanBuilder::build);
        let view = ViewTable::new(plan.map_err(|e| query_error(&e))?, None);
        Ok(Relation::from_provider(Arc::new(view)))
    }
}

/// Returns a column that fails when it is read. The optimizer removes it if the query does not need
/// it, and cannot evaluate it early because it is volatile.
fn failing(field: &Field, error: Error) -> Expr {
    let fail =
        move |_: &[ColumnarValue]| -> DfResult<ColumnarValue> { Err(external(error.clone())) };
    let arguments = vec![DataType::Utf8];
    let result = field.data_type().clone();
    deferred(create_udf(UNKNOWN_COLUMN, arguments, result, Volatility::Volatile, Arc::new(fail)))
        .call(vec![lit(field.name().as_str())])
        .alias(field.name())
}

/// Returns the name of a column that fails when it is read.
pub(crate) fn unknown_column(expr: &Expr) -> Option<String> {
    let Expr::Alias(alias) = expr else { return None };
    let Expr::ScalarFunction(call) = alias.expr.as_ref() else { return None };
    (call.name() == UNKNOWN_COLUMN).then(|| alias.name.clone())
}

fn without_history(name: &str) -> Error {
    let message = format!("{name} has no history, so it cannot be read as known at an instant");
    Error::new(ErrorCode::InvalidArgument, message)
}
