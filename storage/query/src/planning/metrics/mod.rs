//! The schema `metrics` and the aggregate `MEASURE`.
//!
//! A **part** is one aggregate over a model's rows. A metric's **formula** combines its parts.
//!
//! A query is first planned as if a model were a table and its metrics were columns ([`provider`]).
//! [`guard`] then rejects any use of a metric that would return a wrong number. Finally, each read
//! of a model ([`selection`]) is replaced by a plan over the model's tables ([`rows`]) that
//! aggregates the parts of each metric ([`aggregate`], [`time`]) and combines them ([`formula`]).
//!
//! ```text
//! Before: SELECT region, MEASURE(margin) FROM metrics.sales GROUP BY region
//! After:  SELECT region, sum(profit) / sum(amount) FROM silver.sale GROUP BY region
//! ```

mod across;
mod aggregate;
pub(crate) mod cell;
pub(crate) mod check;
mod formula;
mod functions;
pub(crate) mod guard;
mod instants;
mod plans;
mod provider;
mod reaggregated;
mod rows;
mod selection;
pub(crate) mod table;
mod time;
mod top;

use std::collections::BTreeSet;
use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TreeNodeRecursion};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::LogicalPlan;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_metrics::Definitions;
use lakewright_proto::Error;

use crate::execution::failure::{external, query_error};
use crate::planning::known_at;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::scope::Scope;
use aggregate::Grouping;
use instants::Instants;
use provider::model_of;
use selection::Selection;

pub use cell::MetricCell;
pub(crate) use functions::{SingleMatch, register};
pub(crate) use provider::{schema, untyped_models};
pub(crate) use time::calendar::PeriodStart;

/// Returns the tenant's models and metrics.
pub(crate) fn current_definitions(scope: &Scope) -> Result<Arc<Definitions>, Error> {
    provider::definitions(scope)
}

/// Replaces the models in a plan with queries of their tables.
pub(crate) fn expand_metrics(
    planner: &Planner,
    plan: LogicalPlan,
) -> BoxFuture<'_, Result<Planned, Error>> {
    async move { expand(planner, plan).await.map_err(|e| query_error(&e)) }.boxed()
}

async fn expand(planner: &Planner, written: LogicalPlan) -> DfResult<Planned> {
    let is_model = |node: &LogicalPlan| matches!(node, LogicalPlan::TableScan(scan) if model_of(scan).is_some());
    if find(&written, is_model)?.is_none() {
        return Ok(Planned::new(written));
    }
    let mut plan = written.clone();
    if guard::check(&plan).is_err() {
        plan = top::joins_to_filters(plan)?;
        guard::check(&plan)?;
    }
    let reaggregated = reaggregated::find(&plan)?;
    let mut instants = Instants::new(planner);
    let mut notices = BTreeSet::new();
    // A replacement keeps the subqueries of its conditions, so a later round finds their models.
    for number in 0_usize.. {
        let Some(read) = find(&plan, selection::is_read)? else { break };
        let mut replacement =
            Some(replace(&read, number, &reaggregated, &mut instants, &mut notices).await?);
        let replaced = plan.transform_down_with_subqueries(|node| {
            Ok(match replacement.take_if(|_| selection::is_read(&node)) {
                Some(new) => Transformed::yes(new),
                None => Transformed::no(node),
            })
        });
        plan = replaced?.data;
    }
    let is_final =
        !instants.is_unbound && plan.get_parameter_names()? == written.get_parameter_names()?;
    let mut planned = Planned::new(plan);
    planned.metric_notices.extend(notices);
    Ok(if is_final { planned } else { planned.defer(written) })
}

/// Returns the first matching node, from the top down.
fn find(plan: &LogicalPlan, matches: fn(&LogicalPlan) -> bool) -> DfResult<Option<LogicalPlan>> {
    let mut first_match = None;
    plan.apply_with_subqueries(|node| {
        if first_match.is_none() && matches(node) {
            first_match = Some(node.clone());
        }
        Ok(if first_match.is_some() {
            TreeNodeRecursion::Stop
        } else {
            TreeNodeRecursion::Continue
        })
    })?;
    Ok(first_match)
}

/// Returns a plan with the columns of `read` that has one branch for each `known_at` instant.
async fn replace(
    read: &LogicalPlan,
    number: usize,
    reaggregated: &reaggregated::Names,
    instants: &mut Instants<'_>,
    notices: &mut BTreeSet<String>,
) -> DfResult<LogicalPlan> {
    let mut selection = Selection::of(read, number)?;
    let chosen = instants.take(&mut selection)?;
    let grouping = match read {
        LogicalPlan::Aggregate(aggregate) => {
            Some(Grouping::new(aggregate, &selection, reaggregated)?)
        }
        _ => None,
    };
    if let Some(grouping) = grouping.as_ref().filter(|_| chosen.len() > 1) {
        grouping.require_known_at(&chosen)?;
    }
    let mut branches = Vec::new();
    for instant in chosen {
        let planner = instants.planner(instant)?;
        notices.extend(known_at::history_notice(&planner.scope).map_err(external)?);
        match &grouping {
            Some(grouping) => {
                let rows = rows::plan(planner, &selection, &grouping.needs(), instant).await?;
                branches.extend(grouping.plan(planner, &rows)?);
            }
            None => {
                let (needs, columns) = selection.preview()?;
                let rows = rows::plan(planner, &selection, &needs, instant).await?;
                branches.push((plans::filter(rows.plan, selection.conditions.clone())?, columns));
            }
        }
    }
    plans::conform(branches, read.schema())
}
