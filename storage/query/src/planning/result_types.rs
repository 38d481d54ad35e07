//! Chooses the meaning of a text's expressions and the types of its results.

use arrow_schema::{DataType, Schema};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::LogicalPlan;
use lakewright_proto::{Behaviour, Error};
use lakewright_sql::typing::{self, earlier, ResultTypes};

use crate::execution::failure::query_error;
use crate::planning::planner::Planner;
use crate::relations::scope::Scope;

/// Returns the result types of the statements that this session plans.
pub(crate) fn result_types(scope: &Scope) -> ResultTypes {
    let settings = &scope.session_settings;
    match (settings.is_postgres, settings.has_postgres_types()) {
        // Planning has already reported any error.
        _ if scope.is_in_model().unwrap_or(false) => ResultTypes::Model,
        _ if scope.overlay.pack.is_some() || !scope.views.enclosing.is_empty() => {
            ResultTypes::Stored
        }
        (false, _) => ResultTypes::Arrow,
        (true, false) => ResultTypes::Listener,
        (true, true) => ResultTypes::Postgres,
    }
}

/// Returns whether the client gets a behaviour of PostgreSQL, by its tenant or its own option.
pub(crate) fn follows_postgres(scope: &Scope, behaviour: Behaviour) -> bool {
    scope.follows_postgres(behaviour)
}

/// Returns whether the text being planned has [`Behaviour::PostgresExpressions`]. For stored
/// text, that never depends on who reads it.
pub(crate) fn has_postgres_expressions(scope: &Scope) -> Result<bool, Error> {
    let of_tenant = scope.compatibility.has(Behaviour::PostgresExpressions);
    if let Some(pack) = scope.overlay.pack.as_ref().filter(|_| scope.is_in_other_pack()) {
        return Ok(of_tenant || pack.has_builtin_name(scope.options.builtin));
    }
    let mart = scope.overlay.chain.last().map(|(_, name)| name);
    if let Some(name) = scope.views.enclosing.last().or(mart) {
        let views = scope.saved_views()?;
        let view = views.all.get(name);
        return Ok(view.map_or(of_tenant, |view| view.postgres_division || view.is_model()));
    }
    // The setting must not change which rows a policy admits.
    Ok(scope.access.subject.is_some()
        || scope.views.is_writing
        || scope.follows_postgres(Behaviour::PostgresExpressions))
}

/// Gives a plan the meaning of its text, and makes stored columns keep their types.
pub(crate) fn keep_stored_types(
    planner: &Planner,
    plan: LogicalPlan,
) -> Result<LogicalPlan, Error> {
    let (scope, is_postgres) = (&planner.scope, has_postgres_expressions(&planner.scope)?);
    let adapted = if scope.is_in_other_pack() {
        adapt_pack(planner, plan, is_postgres)
    } else if planner.scope.is_in_model()? {
        typing::keep_model_types(plan)
    } else {
        let plan = if is_postgres { Ok(plan) } else { keep_earlier_results(&planner.scope, plan) };
        match scope.views.enclosing.len() == 1 && scope.session_settings.has_postgres_types() {
            true => plan.and_then(|plan| typing::keep_listed_types(plan, &planner.state)),
            false => plan,
        }
    };
    adapted.map_err(|e| query_error(&e))
}

/// Release 0.1 had no views, so all of them have [`Behaviour::PostgresText`].
fn keep_earlier_results(scope: &Scope, plan: LogicalPlan) -> DfResult<LogicalPlan> {
    let is_query = scope.views.enclosing.is_empty() && scope.overlay.chain.is_empty();
    let is_view = !(is_query || scope.is_in_other_pack());
    earlier::keep_results(plan, is_view || scope.compatibility.has(Behaviour::PostgresText))
}

/// In a pack, every release keeps the fraction of a sum. A mart also keeps the division that its
/// stored columns need.
fn adapt_pack(planner: &Planner, plan: LogicalPlan, is_postgres: bool) -> DfResult<LogicalPlan> {
    let mart = planner.scope.overlay.chain.last();
    let stored = mart.and_then(|(layer, name)| planner.scope.table_schema(*layer, name).ok());
    let stores_as = |plan: &LogicalPlan, is_kind: fn(&DataType) -> bool| match &stored {
        Some(stored) => stores_quotient(planner, plan, stored, is_kind),
        None => Ok(false),
    };
    if !is_postgres && !stores_as(&plan, DataType::is_floating)? {
        return keep_earlier_results(&planner.scope, plan);
    }
    let plan = typing::keep_fractions(plan)?;
    match mart.is_none() || is_postgres && stores_as(&plan, DataType::is_integer)? {
        true => Ok(typing::keep_integers(plan)?.data),
        false => Ok(plan),
    }
}

/// Returns whether a column that has a fraction only in PostgreSQL is stored in such a type.
fn stores_quotient(
    planner: &Planner,
    plan: &LogicalPlan,
    stored: &Schema,
    is_kind: fn(&DataType) -> bool,
) -> DfResult<bool> {
    if !typing::keep_integers(plan.clone())?.transformed {
        return Ok(false);
    }
    let typed = typing::assign(plan, &planner.state, ResultTypes::Stored)?.plan;
    let mut columns = typed.schema().fields().iter().zip(plan.schema().fields());
    Ok(columns.any(|(new, declared)| {
        new.data_type().is_floating()
            && declared.data_type().is_integer()
            && stored.field_with_name(new.name()).is_ok_and(|old| is_kind(old.data_type()))
    }))
}
