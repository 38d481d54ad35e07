//! Scans a mart whose days share files. The files of each day are read without `as_of_date`, which
//! has the day on which they were written.

use std::collections::BTreeMap;
use std::sync::Arc;

use datafusion::catalog::{Session, TableProvider as _};
use datafusion::common::ScalarValue;
use datafusion::common::metadata::FieldMetadata;
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::logical_expr::Expr;
use datafusion::physical_expr::PhysicalExpr;
use datafusion::physical_expr::expressions::{Column, Literal};
use datafusion::physical_plan::ExecutionPlan;
use datafusion::physical_plan::projection::ProjectionExec;
use datafusion::physical_plan::union::UnionExec;
use lakewright_catalog::reads::lake::days::COLUMN;
use lakewright_catalog::{SilverFile, TableSnapshot};
use lakewright_proto::{Error, Layer};

use super::SnapshotTable;
use crate::execution::table::prune::Bounds;

type Plan = Arc<dyn ExecutionPlan>;

/// Returns whether a file is listed for another day than that of its rows.
pub(super) fn are_shared(snapshot: &TableSnapshot) -> bool {
    snapshot.table.layer == Layer::Gold && snapshot.files.iter().any(|f| f.day() != f.stored_on())
}

pub(super) async fn scan(
    table: &SnapshotTable,
    state: &dyn Session,
    projection: Option<&Vec<usize>>,
    filters: &[Expr],
    limit: Option<usize>,
) -> DfResult<Plan> {
    let wanted = Bounds::of(COLUMN, filters);
    let mut unshared_files = Vec::new();
    let mut shared = BTreeMap::<u32, Vec<SilverFile>>::new();
    for file in table.data_files() {
        match file.day().zip(file.stored_on()).filter(|(day, stored)| day != stored) {
            None => unshared_files.push(file.clone()),
            Some((day, stored)) if wanted.meets((day.into(), day.into())) => {
                shared.entry(day).or_default().push(file.clone().listed_on(stored));
            }
            Some(_) => {}
        }
    }
    let limit = limit.filter(|_| filters.is_empty());
    let mut plans = Vec::new();
    if !unshared_files.is_empty() || shared.is_empty() {
        plans.push(part(table, unshared_files)?.scan(state, projection, filters, limit).await?);
    }
    let schema = table.schema();
    let columns = projection.cloned().unwrap_or_else(|| (0..schema.fields().len()).collect());
    let is_day = |at: usize| schema.field(at).name() == COLUMN;
    let stored: Vec<usize> = columns.iter().copied().filter(|at| !is_day(*at)).collect();
    let mut filters = filters.to_vec();
    filters.retain(|filter| filter.column_refs().iter().all(|column| column.name != COLUMN));
    for (day, files) in shared {
        let rows = part(table, files)?.scan(state, Some(&stored), &filters, limit).await?;
        let mut values: Vec<(Arc<dyn PhysicalExpr>, String)> = Vec::new();
        for field in columns.iter().map(|at| schema.field(*at)) {
            let value: Arc<dyn PhysicalExpr> = match field.name() == COLUMN {
                true => Arc::new(Literal::new_with_metadata(
                    ScalarValue::Date32(i32::try_from(day).ok()),
                    Some(FieldMetadata::from(field)),
                )),
                false => Arc::new(Column::new_with_schema(field.name(), &rows.schema())?),
            };
            values.push((value, field.name().clone()));
        }
        plans.push(match stored.len() == columns.len() {
            true => rows,
            false => Arc::new(ProjectionExec::try_new(values, rows)?),
        });
    }
    UnionExec::try_new(plans)
}

fn part(table: &SnapshotTable, files: Vec<SilverFile>) -> DfResult<SnapshotTable> {
    let record = table.table().clone();
    let version = table.snapshot.version;
    let snapshot = TableSnapshot { table: record, version, files, manifests: Vec::new() };
    SnapshotTable::new(snapshot, table.table().tenant_id, Arc::clone(&table.deletes))
        .map_err(|e| DataFusionError::External(Box::new(Error::from(e))))
}
