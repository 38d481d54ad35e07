//! Estimates how much of a plan's work other nodes could take over.

use datafusion::datasource::physical_plan::FileSource as _;
use datafusion::physical_expr::expressions::Column;
use datafusion::physical_expr_common::physical_expr::is_dynamic_physical_expr;
use datafusion::physical_plan::joins::HashJoinExec;
use datafusion::physical_plan::sorts::sort::SortExec;

use super::Plan;
use crate::execution::statistics::Estimator;
use crate::execution::table::source::as_lake_scan;

/// The scanned rows that justify the cost of involving a node.
pub(super) const ROWS_PER_NODE: usize = 500_000;
/// A join of one row is a lookup if it has at most this many matches.
const MAX_MATCHES: f64 = 1_000.0;

/// Estimates the rows in the files that a plan reads. It omits scans that a dynamic filter can
/// reduce to a few pages, because workers have no such filters and would read every row.
pub(crate) fn scanned_rows(plan: &Plan) -> usize {
    if let Some((scan, _)) = as_lake_scan(plan) {
        let rows = scan.statistics().num_rows.get_value().copied().unwrap_or(0);
        return rows.min(scan.limit.unwrap_or(usize::MAX));
    }
    let mut inputs = plan.children();
    if inputs.last().copied().is_some_and(has_dynamic_filter) && (is_top(plan) || is_lookup(plan)) {
        inputs.pop();
    }
    inputs.into_iter().map(scanned_rows).sum()
}

/// Returns whether a plan reads one table, with a filter that another operator sets at run time.
fn has_dynamic_filter(plan: &Plan) -> bool {
    if let [input] = plan.children().as_slice() {
        return has_dynamic_filter(input);
    }
    let filter = as_lake_scan(plan).and_then(|(_, parquet)| parquet.filter());
    filter.as_ref().is_some_and(is_dynamic_physical_expr)
}

/// Returns whether an operator keeps the first rows by a column, over an input without aggregates.
fn is_top(plan: &Plan) -> bool {
    fn aggregates(plan: &Plan) -> bool {
        plan.name() == "AggregateExec" || plan.children().into_iter().any(aggregates)
    }
    let key = plan.downcast_ref::<SortExec>().map(|sort| &sort.expr().first().expr);
    key.is_some_and(|key| key.downcast_ref::<Column>().is_some())
        && plan.fetch().is_some()
        && !aggregates(plan)
}

fn is_lookup(plan: &Plan) -> bool {
    let Some(join) = plan.downcast_ref::<HashJoinExec>() else { return false };
    let mut estimator = Estimator::default();
    estimator.estimate(&join.left).rows < 2.0 && estimator.estimate(plan).rows <= MAX_MATCHES
}
