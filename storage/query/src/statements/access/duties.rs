//! Authorizes a viewer to compare, trace and close.
//!
//! A comparison runs with the viewer's rights. Traces and closings read without masks or policies,
//! so their privileges count only for a relation that the viewer reads in full.

use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::logical_expr::LogicalPlan;
use lakewright_catalog::records::Privilege;
use lakewright_metrics::SCHEMA as METRICS;
use lakewright_proto::{Error, Layer, boxed, quote};

use super::statement::keywords;
use crate::execution::failure::query_error;
use crate::planning::access::applied::{self, TableAccess};
use crate::planning::access::guarded;
use crate::planning::metrics::table;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::access::privileges::lacking;
use crate::relations::access::{denied, granted_as};
use crate::relations::scope::Scope;

fn require_duty(scope: &Scope, duty: Privilege, schema: &str, name: &str) -> Result<(), Error> {
    let Some(rights) = scope.access.rights.as_ref() else { return Ok(()) };
    let (schema, name) = granted_as(schema, name);
    scope.access.require(schema, name)?;
    match lacking(&rights.on_table(schema, name), duty).as_slice() {
        [] => Ok(()),
        missing => Err(denied(
            &format!("table {schema}.{name}"),
            &format!("it requires {}", keywords(missing)),
        )),
    }
}

/// Fails unless the user may trace the rows of a stored table.
pub(crate) fn require_trace(scope: &Scope, layer: Layer, name: &str) -> Result<(), Error> {
    if scope.access.rights.is_none() {
        return Ok(());
    }
    let (schema, name) = scope.address(layer, name)?;
    require_duty(scope, Privilege::Trace, &schema, &name)
}

/// Fails unless the user has `COMPARE`, `TRACE` or `CLOSE` on every model that a metric reads.
pub(crate) fn require_for_metric(
    scope: &Scope,
    duty: Privilege,
    metric: &str,
) -> Result<(), Error> {
    if scope.access.rights.is_none() {
        return Ok(());
    }
    let definitions = table::definitions_containing(scope, metric)?;
    let (model, metric) = definitions.metric(metric)?;
    require_duty(scope, duty, METRICS, &model.name)?;
    for other in metric.formula.parts().iter().filter_map(|part| part.model.as_ref()) {
        require_duty(scope, duty, METRICS, other)?;
    }
    Ok(())
}

/// Returns whether the user can query the monthly totals of `MODEL.METRIC`, and no policy or mask
/// affects them.
#[boxed]
pub(crate) async fn reads_whole_metric(planner: &Planner, metric: &str) -> Result<bool, Error> {
    let Some((model, metric)) = metric.split_once('.') else { return Ok(false) };
    let sql = format!(
        "SELECT month, MEASURE({}) FROM metrics.{} GROUP BY month",
        quote::identifier(metric),
        quote::identifier(model)
    );
    // The user's own query reports the cause.
    let Ok(planned) = planner.plan(&sql).await else { return Ok(false) };
    let mut access = TableAccess::default();
    applied::add_protections(planner, &planned, &mut access)?;
    Ok(access.policies.is_empty() && access.masked.is_empty())
}

/// Fails if a viewer's conditions on a metric read other rows, to which `TRACE` does not extend.
#[boxed]
pub(crate) async fn require_own_rows(
    caller: &Planner,
    metric: &str,
    filters: &[String],
) -> Result<(), Error> {
    if caller.scope.access.rights.is_none() || filters.is_empty() {
        return Ok(());
    }
    let definitions = table::definitions_containing(&caller.scope, metric)?;
    let (model, metric) = definitions.metric(metric)?;
    let conditions: Vec<String> = filters.iter().map(|sql| format!("({sql}\n)")).collect();
    let sql = format!(
        "SELECT MEASURE({}) FROM metrics.{} WHERE {}",
        quote::identifier(&metric.name),
        quote::identifier(&model.name),
        conditions.join(" AND ")
    );
    let planner = caller.clone();
    let count = caller.run_on_query_pool(Box::pin(async move {
        let plan = planner.logical_plan(&sql).await?;
        let mut inputs = 0_usize;
        let walk = plan.apply_with_subqueries(|node| {
            let is_subquery = matches!(node, LogicalPlan::Subquery(_));
            inputs += usize::from(is_subquery || node.inputs().is_empty());
            Ok(TreeNodeRecursion::Continue)
        });
        walk.map_err(|e| query_error(&e))?;
        Ok(inputs)
    }));
    if count.await? > 1 {
        let what = format!("table metrics.{}", model.name);
        return Err(denied(&what, "a viewer's condition cannot contain a subquery here"));
    }
    Ok(())
}

/// Returns whether the user may trace the result of a query.
pub(crate) fn is_traceable(planner: &Planner, planned: &Planned) -> Result<bool, Error> {
    let Some(rights) = planner.scope.access.rights.as_ref() else { return Ok(true) };
    let mut all = rights.holds_any(Privilege::Trace);
    if all {
        guarded::visit_guarded(planner, planned, &mut |table, _| {
            all &= table.protection.is_traceable
        })?;
    }
    Ok(all)
}
