//! Plans the models and metrics that a pack affects, before the pack is pinned.

use datafusion::error::Result as DfResult;
use datafusion::logical_expr::LogicalPlan;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_metrics::{Model, Origin};
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::pack::{Pack, PackFault};

use super::provider::totals;
use super::rows::{self, Needs};
use crate::execution::failure::query_error;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::marts::LoadedPack;

/// Returns the definitions that could not be planned if `candidate` were pinned. The session
/// must already have the candidate's tables and definitions.
pub(crate) fn check_metrics<'a>(
    planner: &'a Planner,
    candidate: &'a LoadedPack,
) -> BoxFuture<'a, Result<Vec<PackFault>, Error>> {
    check(planner, candidate).boxed()
}

async fn check(planner: &Planner, candidate: &LoadedPack) -> Result<Vec<PackFault>, Error> {
    let scope = &planner.scope;
    let pack = &candidate.pack;
    let definitions = super::current_definitions(scope)?;
    let mut models = definitions.models.clone();
    models.retain(|model| is_affected(model, pack));
    let derived: Vec<_> = models.iter().filter_map(|model| model.unconverted.clone()).collect();
    models.extend(derived);
    let planner = planner.with_definitions(definitions)?;
    let fault = |origin: &Origin, message: String| {
        let mut fault = origin.fault(message);
        if origin.pack != pack.name() {
            fault.file = format!("{}/{}", origin.pack, origin.file);
        }
        fault
    };
    let mut faults = Vec::new();
    let views = planner.scope.saved_views()?;
    for model in &models {
        let view = model.tables().find(|(schema, table)| {
            schema.as_deref().is_none_or(|schema| schema == "gold")
                && views.all.get(table.trim_end_matches("__days")).is_some_and(|v| !v.is_model())
                && !matches!(planner.scope.has_builtin_mart(table), Ok(true))
        });
        if let Some((_, view)) = view {
            let cause = format!("it cannot read view {view}, which an analyst may change");
            faults.push(fault(&model.origin, format!("model {}: {cause}; use a mart", model.name)));
            continue;
        }
        let rows = rows::select(&planner, model, &Needs::dimensions(model), None).await;
        if let Some(cause) = failure(&planner, rows)? {
            faults.push(fault(&model.origin, format!("model {}: {cause}", model.name)));
            continue;
        }
        if failure(&planner, totals(&planner, model, &model.metrics).await)?.is_none() {
            continue;
        }
        for metric in &model.metrics {
            let plan = totals(&planner, model, std::slice::from_ref(metric)).await;
            if let Some(cause) = failure(&planner, plan)? {
                faults.push(fault(&metric.origin, format!("metric {}: {cause}", metric.name)));
            }
        }
    }
    Ok(faults)
}

/// Returns whether a pack defines a model, one of its metrics or one of its tables.
fn is_affected(model: &Model, pack: &Pack) -> bool {
    let defines = |table: &String| {
        pack.entities().iter().any(|entity| entity.table() == table)
            || pack.marts().iter().any(|mart| mart.name == *table)
    };
    model.origin.pack == pack.name()
        || model.metrics.iter().any(|metric| metric.origin.pack == pack.name())
        || model.tables().any(|(_, table)| defines(table))
}

/// Returns why a plan is invalid. Types are checked only when it is optimized.
fn failure(planner: &Planner, plan: DfResult<LogicalPlan>) -> Result<Option<String>, Error> {
    let optimize = |plan| Planned::new(plan).optimized(&planner.state).map(|_| ());
    match plan.map_err(|e| query_error(&e)).and_then(optimize) {
        Ok(()) => Ok(None),
        Err(error) if error.code == ErrorCode::Unavailable => Err(error),
        Err(error) => Ok(Some(error.message)),
    }
}
