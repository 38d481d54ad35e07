//! Table providers that generate `pg_catalog` and `information_schema` from the tenant's catalog.

use std::fmt;
use std::sync::Arc;

use arrow_schema::SchemaRef;
use async_trait::async_trait;
use datafusion::catalog::{Session, TableProvider};
use datafusion::datasource::memory::MemorySourceConfig;
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::logical_expr::{Expr, Operator, TableProviderFilterPushDown, TableType};
use datafusion::physical_plan::ExecutionPlan;
use lakewright_storage::error::{Result, StorageError};

use super::pg_catalog::{empty, keys, views};
use super::relations::{plan_models, relations, Relation, METRICS};
use super::{information, pg_catalog};
use crate::system::cells::{batch, schema, Cell, Kind};
use crate::system::pages::in_catalog;
use crate::table::resolve::Scope;

/// A row given as its non-default values.
pub(super) type SparseRow = Vec<(&'static str, Cell)>;

/// The inputs from which rows are generated.
pub(crate) struct Metadata<'a> {
    pub(super) scope: &'a Scope,
    pub(super) relations: Vec<Relation>,
}

/// The definition of a metadata table.
pub(crate) struct MetaTable {
    pub(super) name: &'static str,
    pub(super) columns: &'static [(&'static str, Kind)],
    pub(super) rows: fn(&Metadata<'_>) -> Result<Vec<SparseRow>>,
}

/// The metadata schemas and their tables.
pub(super) static SCHEMAS: [(&str, &[&[MetaTable]]); 2] = [
    ("information_schema", &[&information::TABLES]),
    ("pg_catalog", &[&pg_catalog::TABLES, &keys::TABLES, &views::TABLES, &empty::TABLES]),
];

/// Looks up a table by name, ignoring case.
pub(super) fn table(schema: &str, name: &str) -> Option<&'static MetaTable> {
    let (_, tables) = SCHEMAS.iter().find(|(known, _)| known.eq_ignore_ascii_case(schema))?;
    tables.iter().flat_map(|some| some.iter()).find(|t| t.name.eq_ignore_ascii_case(name))
}

impl MetaTable {
    fn read(&self, scope: &Scope, relations: Vec<Relation>) -> Result<Vec<Vec<Cell>>> {
        let known = Metadata { scope, relations };
        (self.rows)(&known)?.into_iter().map(|given| self.row(given)).collect()
    }

    /// Completes a row with PostgreSQL's usual defaults: false, 0, the empty string or NULL.
    fn row(&self, given: SparseRow) -> Result<Vec<Cell>> {
        let usual = |(_, kind): &(&str, Kind)| match kind {
            Kind::Flag => Cell::Flag(false),
            Kind::Number => Cell::Number(0),
            Kind::Text => Cell::Text(String::new()),
            _ => Cell::Null,
        };
        let mut row: Vec<Cell> = self.columns.iter().map(usual).collect();
        for (name, cell) in given {
            let at = self.columns.iter().position(|(column, _)| *column == name);
            let at = at.ok_or_else(|| {
                StorageError::corrupt(
                    format!("table {}", self.name),
                    format!("column {name} does not exist"),
                )
            })?;
            row[at] = cell;
        }
        Ok(row)
    }
}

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

#[async_trait]
impl TableProvider for MetaProvider {
    fn schema(&self) -> SchemaRef {
        schema(self.table.columns)
    }

    fn table_type(&self) -> TableType {
        TableType::View
    }

    fn supports_filters_pushdown(
        &self,
        filters: &[&Expr],
    ) -> DfResult<Vec<TableProviderFilterPushDown>> {
        let support = |filter: &&Expr| match equality(filter) {
            Some(_) if self.table.name == "columns" => TableProviderFilterPushDown::Inexact,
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
        let (table, scope) = (self.table, self.scope.clone());
        let all = in_catalog(move || relations(&scope)).await;
        let mut all = all.map_err(|e| DataFusionError::External(Box::new(e)))?;
        if ["columns", "pg_attribute"].contains(&table.name) {
            // Planning models is slow, so skip those that the query excludes.
            let is_selected = |model: &str| {
                filters.iter().filter_map(equality).all(|(column, value)| match column {
                    "table_schema" => value == METRICS,
                    "table_name" => value == model,
                    _ => true,
                })
            };
            let planned = plan_models(&self.scope, &mut all, &is_selected).await;
            planned.map_err(|e| DataFusionError::External(Box::new(e)))?;
        }
        let scope = self.scope.clone();
        let read = in_catalog(move || batch(table.columns, &table.read(&scope, all)?)).await;
        let batch = read.map_err(|e| DataFusionError::External(Box::new(e)))?;
        Ok(MemorySourceConfig::try_new_exec(&[vec![batch]], self.schema(), projection.cloned())?)
    }
}

/// Returns the two sides of `column = 'text'`.
fn equality(filter: &Expr) -> Option<(&str, &str)> {
    let Expr::BinaryExpr(sides) = filter else { return None };
    let value = sides.right.as_literal()?.try_as_str()??;
    (sides.op == Operator::Eq).then_some((sides.left.try_as_col()?.name.as_str(), value))
}
