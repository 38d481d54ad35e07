//! Makes the scan below `ORDER BY … LIMIT` read its other columns only for rows that can be in the
//! result. The sort publishes the key of its last row as a filter, which the scan applies first.
//!
//! ```text
//! Before: Sort with a limit <- Filter <- Scan
//! After:  Sort with a limit <- Filter <- Scan <that accepts the filters of both>
//! ```

use std::sync::Arc;

use arrow_schema::Schema;
use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::Transformed;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::Operator;
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_expr::expressions::{
    BinaryExpr, Column, InListExpr, IsNotNullExpr, IsNullExpr, LikeExpr, Literal, NotExpr,
};
use datafusion::physical_optimizer::PhysicalOptimizerRule;
use datafusion::physical_plan::filter::FilterExec;
use datafusion::physical_plan::projection::ProjectionExec;
use datafusion::physical_plan::sorts::sort::SortExec;
use datafusion_datasource::file_groups::FileGroup;
use datafusion_datasource::source::DataSourceExec;
use lakewright_sql::walk::Rewrite as _;

use super::table::columns::scan::TopRows;
use crate::execution::Plan;
use crate::execution::table::source::{LakeSource, as_lake_scan};

/// With a higher limit, the first batches set a bound that too many rows pass.
const MAX_LIMIT: usize = 1_024;

#[derive(Debug)]
pub(crate) struct FilterTopRows;

impl PhysicalOptimizerRule for FilterTopRows {
    fn name(&self) -> &'static str {
        "filter_top_rows"
    }

    fn schema_check(&self) -> bool {
        true
    }

    fn optimize(&self, plan: Plan, config: &ConfigOptions) -> DfResult<Plan> {
        if !config.optimizer.enable_topk_dynamic_filter_pushdown {
            return Ok(plan);
        }
        let rewritten = plan.rewrite_up(|node| {
            let is_top = |sort: &&SortExec| sort.fetch().is_some_and(|rows| rows <= MAX_LIMIT);
            let Some(sort) = node.downcast_ref::<SortExec>().filter(is_top) else {
                return Ok(Transformed::no(node));
            };
            let top = TopRows { is_descending: sort.expr().first().options.descending };
            let keys: Vec<_> = sort.expr().iter().map(|key| &key.expr).collect();
            match mark_scan(sort.input(), &keys, top, config.execution.batch_size)? {
                Some(input) => node.with_new_children(vec![input]).map(Transformed::yes),
                None => Ok(Transformed::no(node)),
            }
        });
        Ok(rewritten?.data)
    }
}

/// Returns `None` unless all keys are columns of one scan of several batches.
fn mark_scan(
    plan: &Plan,
    keys: &[&PhysicalExprRef],
    top: TopRows,
    batch_rows: usize,
) -> DfResult<Option<Plan>> {
    let columns = keys.iter().map(|key| key.downcast_ref::<Column>().map(Column::index));
    let Some(columns) = columns.collect::<Option<Vec<_>>>() else { return Ok(None) };
    let input = if let Some(projection) = plan.downcast_ref::<ProjectionExec>() {
        let keys: Vec<_> = columns.iter().map(|at| &projection.expr()[*at].expr).collect();
        mark_scan(projection.input(), &keys, top, batch_rows)?
    } else if let Some(filter) = plan.downcast_ref::<FilterExec>() {
        let is_safe = can_move(filter.predicate(), &filter.input().schema());
        is_safe.then(|| marked(filter.input(), top, batch_rows)).flatten()
    } else {
        return Ok(marked(plan, top, batch_rows));
    };
    input.map(|input| Arc::clone(plan).with_new_children(vec![input])).transpose()
}

/// Returns whether the Parquet reader may apply a condition. It reorders terms, so none may fail,
/// and it trusts statistics, which ignore NaN.
fn can_move(expr: &PhysicalExprRef, input: &Schema) -> bool {
    use Operator::{And, Eq, Gt, GtEq, Lt, LtEq, NotEq, Or};
    let is_safe = if let Some(both) = expr.downcast_ref::<BinaryExpr>() {
        matches!(both.op(), And | Or | Eq | NotEq | Lt | LtEq | Gt | GtEq)
    } else if let Some(like) = expr.downcast_ref::<LikeExpr>() {
        like.pattern().is::<Literal>()
    } else if expr.is::<Column>() {
        expr.data_type(input)
            .is_ok_and(|data_type| !data_type.is_floating() && !data_type.is_nested())
    } else {
        expr.is::<Literal>()
            || expr.is::<InListExpr>()
            || expr.is::<NotExpr>()
            || expr.is::<IsNullExpr>()
            || expr.is::<IsNotNullExpr>()
    };
    is_safe && expr.children().into_iter().all(|operand| can_move(operand, input))
}

fn marked(plan: &Plan, top: TopRows, batch_rows: usize) -> Option<Plan> {
    let (scan, _) = as_lake_scan(plan)?;
    if scan.limit.is_some() || *scan.statistics().num_rows.get_value()? <= 2 * batch_rows {
        return None;
    }
    let mut scan = scan.clone();
    scan.file_source = scan.file_source.downcast_ref::<LakeSource>()?.for_top_rows(top)?;
    if top.is_descending {
        let reversed = |group: &FileGroup| group.files().iter().rev().cloned().collect();
        scan.file_groups = scan.file_groups.iter().rev().map(reversed).collect();
    }
    Some(DataSourceExec::from_data_source(scan))
}
