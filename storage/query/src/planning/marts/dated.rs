//! Decides whether the date is an input of a mart. In doubt, it is.

use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::logical_expr::LogicalPlan;
use lakewright_proto::{Error, Layer};

use super::columns::origins_of;
use crate::planning::planned::Planned;
use crate::planning::stability::is_series;
use crate::relations::marts::{closed_rows, days, rates};

/// Returns whether a query that reads one day of each upstream mart depends on the date.
pub(super) fn uses_date(planned: &Planned, reads: &[(Layer, String)]) -> Result<bool, Error> {
    let plan = planned.plan();
    let grows_daily = |(layer, name): &(Layer, String)| {
        *layer == Layer::System && name != rates::NAME && !closed_rows::is(*layer, name)
    };
    Ok(planned.depends_on_now()?
        || has_series(plan)
        || reads.iter().any(grows_daily)
        || reads.iter().any(|(layer, _)| *layer == Layer::Gold) && uses_build_columns(plan))
}

/// The planner has already evaluated the bounds of a series, which may have used the date.
fn has_series(plan: &LogicalPlan) -> bool {
    let mut has_series = false;
    let walk = plan.apply_with_subqueries(|node| {
        has_series |= matches!(node, LogicalPlan::TableScan(scan) if is_series(scan));
        Ok(TreeNodeRecursion::Continue)
    });
    has_series || walk.is_err()
}

fn uses_build_columns(plan: &LogicalPlan) -> bool {
    let Ok((columns, rows)) = origins_of(plan) else { return true };
    columns.iter().flatten().chain(&rows).any(|origin| {
        origin.table.0 == Layer::Gold && days::BUILD_COLUMNS.contains(&origin.column.as_str())
    })
}
