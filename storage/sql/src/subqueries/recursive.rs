//! Decorrelates `WITH RECURSIVE`. The work table gains the correlation keys, so that each row is
//! extended only for the outer row that it belongs to.
//!
//! ```text
//! Before: SELECT 1 AS n UNION ALL SELECT n + 1 FROM r WHERE n < outer.k
//! After:  SELECT 1 AS n, k FROM <outer values>
//!         UNION ALL SELECT n + 1, k FROM r JOIN <outer values> USING (k) WHERE n < k
//! ```

use std::sync::Arc;

use arrow_schema::{Field, Schema};
use datafusion::catalog::cte_worktable::CteWorkTable;
use datafusion::common::Column;
use datafusion::common::tree_node::Transformed;
use datafusion::datasource::{provider_as_source, source_as_provider};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    LogicalPlan, LogicalPlanBuilder, Operator, RecursiveQuery, TableScan, binary_expr,
};

use super::dependent::{Dependent, OuterColumns};
use super::plans::{columns, named, projected};
use super::{Unnest, filtered};
use crate::walk::RewritePlan as _;

impl Unnest {
    pub(super) fn push_recursive(
        &mut self,
        query: RecursiveQuery,
        outer: &OuterColumns,
    ) -> DfResult<Dependent> {
        let RecursiveQuery { name, static_term, recursive_term, is_distinct, .. } = query;
        let keys = self.keys(outer.columns.len());
        let is_work_table = |scan: &TableScan| {
            source_as_provider(&scan.source).is_ok_and(|table| {
                table.downcast_ref::<CteWorkTable>().is_some_and(|table| table.name() == name)
            })
        };
        let step = Arc::unwrap_or_clone(recursive_term).rewrite_all_up(|plan| match plan {
            LogicalPlan::TableScan(scan) if is_work_table(&scan) => {
                correlated_scan(&scan, &name, &keys, outer).map(Transformed::yes)
            }
            other => Ok(Transformed::no(other)),
        })?;
        let mut with_keys = |term: LogicalPlan| {
            let term_columns = term.schema().columns();
            let pushed = self.push(term, outer)?;
            let renamed = columns(&pushed.keys).zip(&keys).map(|(value, key)| named(value, key));
            projected(pushed.plan, columns(&term_columns).chain(renamed).collect()).map(Arc::new)
        };
        let first = with_keys(Arc::unwrap_or_clone(static_term))?;
        let step = with_keys(step.data)?;
        let plan =
            LogicalPlan::RecursiveQuery(RecursiveQuery::try_new(name, first, step, is_distinct)?);
        Ok(Dependent { plan, keys, keys_are_non_null: false })
    }
}

/// Reads the rows of the work table whose keys equal the outer values.
fn correlated_scan(
    scan: &TableScan,
    name: &str,
    keys: &[Column],
    outer: &OuterColumns,
) -> DfResult<LogicalPlan> {
    let mut fields = scan.source.schema().fields().to_vec();
    let width = fields.len();
    for (key, (field, _)) in keys.iter().zip(&outer.columns) {
        fields.push(Arc::new(Field::new(&key.name, field.data_type().clone(), true)));
    }
    let table =
        provider_as_source(Arc::new(CteWorkTable::new(name, Arc::new(Schema::new(fields)))));
    let rows = LogicalPlanBuilder::scan(scan.table_name.clone(), table, None)?.build()?;
    let keys = rows.schema().columns().split_off(width);
    let equal = columns(&keys)
        .zip(outer.references())
        .map(|(key, value)| binary_expr(key, Operator::IsNotDistinctFrom, value));
    projected(filtered(rows, equal.collect())?, columns(&scan.projected_schema.columns()).collect())
}
