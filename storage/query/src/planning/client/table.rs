//! Table providers that generate `pg_catalog` and `information_schema` from the tenant's catalog.

mod definition;

use std::fmt;
use std::sync::Arc;

use arrow_schema::SchemaRef;
use datafusion::catalog::{Session, TableProvider};
use datafusion::common::ScalarValue;
use datafusion::datasource::memory::MemorySourceConfig;
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::logical_expr::{Expr, Operator, TableProviderFilterPushDown, TableType};
use datafusion::physical_plan::ExecutionPlan;
use lakewright_proto::async_impl;
use lakewright_storage::error::{Result, StorageError};

use super::functions::{as_integer, as_string};
use super::pg_catalog::statistics;
use super::relations::{Relation, plan_models, relations_including};
use crate::relations::scope::Scope;
use crate::relations::system::cells::Cell;
use crate::relations::system::pages::in_catalog;
use definition::MetaTable;

pub(crate) use definition::{FIRST_VIEW, KEYWORDS, SCHEMAS, TABLES, table};

/// A row given as its non-default values.
pub(super) type SparseRow = Vec<(&'static str, Cell)>;

/// The inputs from which rows are generated.
pub(crate) struct Metadata<'a> {
    pub(super) scope: &'a Scope,
    pub(super) relations: Vec<Relation>,
}

impl Metadata<'_> {
    /// Returns whether the user can create and change SQL tables.
    pub(super) fn can_write(&self) -> Result<bool> {
        Ok(self.scope.own_holder().map_err(|e| StorageError::Query(Box::new(e)))?.can_write())
    }

    pub(super) fn by_oid(&self, oid: i64) -> Option<&Relation> {
        self.relations.iter().find(|r| r.oid == oid)
    }
}

/// Generates the rows of the metadata table with this name.
pub(crate) struct Generator {
    pub(super) name: &'static str,
    pub(super) rows: fn(&Metadata<'_>) -> Result<Vec<SparseRow>>,
}

/// The tables that have a row per column. They are slow to generate, so they skip the relations
/// that a query excludes.
const PER_COLUMN: [&str; 3] = ["columns", "pg_attribute", "pg_stats"];

/// A metadata table bound to a session.
pub(super) struct MetaProvider {
    pub(super) table: &'static MetaTable,
    pub(super) scope: Scope,
}

impl fmt::Debug for MetaProvider {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.table.name)
    }
}

#[async_impl]
impl TableProvider for MetaProvider {
    fn schema(&self) -> SchemaRef {
        self.table.arrow_schema(&self.scope)
    }

    fn table_type(&self) -> TableType {
        TableType::View
    }

    fn get_column_default(&self, column: &str) -> Option<&Expr> {
        self.table.narrow.get(column).filter(|_| self.scope.answers_listener())
    }

    fn supports_filters_pushdown(
        &self,
        filters: &[&Expr],
    ) -> DfResult<Vec<TableProviderFilterPushDown>> {
        let support = |filter: &&Expr| match equality(filter) {
            Some(_) if PER_COLUMN.contains(&self.table.name) => {
                TableProviderFilterPushDown::Inexact
            }
            _ => TableProviderFilterPushDown::Unsupported,
        };
        Ok(filters.iter().map(support).collect())
    }

    async fn scan(
        &self,
        _state: &dyn Session,
        projection: Option<&Vec<usize>>,
        filters: &[Expr],
        _limit: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        let table = self.table;
        let scope = self.scope.clone();
        if table.is_empty() {
            return Ok(MemorySourceConfig::try_new_exec(
                &[vec![]],
                self.schema(),
                projection.cloned(),
            )?);
        }
        let within = required(filters, ["table_schema", "schemaname"]);
        let only = required(filters, ["table_name", "tablename"]);
        let list = move || relations_including(&scope, within.as_deref(), only.as_deref());
        let all = match table.lists_relations() {
            true => in_catalog(list).await,
            false => Ok(Vec::new()),
        };
        let mut all = all.map_err(|e| DataFusionError::External(Box::new(e)))?;
        let is_selected = |r: &Relation| {
            filters.iter().filter_map(equality).all(|(column, value)| match column {
                "table_schema" | "schemaname" => as_string(value).is_none_or(|v| v == r.schema),
                "table_name" | "tablename" => as_string(value).is_none_or(|v| v == r.name),
                "attrelid" => as_integer(value).is_none_or(|oid| oid == r.oid),
                _ => true,
            })
        };
        // An OID that no relation has can be an index's, and indexes are numbered across all tables.
        if table.name != "pg_attribute" || all.iter().any(is_selected) {
            all.retain(is_selected);
        }
        if table.name == "pg_stats" {
            let loaded = statistics::load(&self.scope, &mut all).await;
            loaded.map_err(|e| DataFusionError::External(Box::new(e)))?;
        } else if PER_COLUMN.contains(&table.name) {
            let planned = plan_models(&self.scope, &mut all, &is_selected).await;
            planned.map_err(|e| DataFusionError::External(Box::new(e)))?;
        }
        let scope = self.scope.clone();
        let projection =
            projection.cloned().unwrap_or_else(|| (0..self.schema().fields().len()).collect());
        let read = in_catalog(move || {
            table.read(&Metadata { scope: &scope, relations: all }, &projection)
        })
        .await;
        let batch = read.map_err(|e| DataFusionError::External(Box::new(e)))?;
        let schema = batch.schema();
        Ok(MemorySourceConfig::try_new_exec(&[vec![batch]], schema, None)?)
    }
}

/// Returns the text that a filter requires in one of these columns.
fn required(filters: &[Expr], columns: [&str; 2]) -> Option<String> {
    let mut tests = filters.iter().filter_map(equality);
    as_string(tests.find(|(column, _)| columns.contains(column))?.1)
}

/// Returns the two sides of `column = constant`.
fn equality(filter: &Expr) -> Option<(&str, &ScalarValue)> {
    let Expr::BinaryExpr(sides) = filter else { return None };
    let value = sides.right.as_literal()?;
    (sides.op == Operator::Eq).then_some((sides.left.try_as_col()?.name.as_str(), value))
}
