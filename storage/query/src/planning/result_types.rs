//! Chooses the types of a text's results.

use datafusion::error::Result as DfResult;
use datafusion::logical_expr::LogicalPlan;
use lakewright_proto::Error;
use lakewright_sql::typing::{self, ResultTypes};

use crate::execution::failure::query_error;
use crate::planning::planner::Planner;
use crate::relations::scope::Scope;

/// Returns the result types of the statements that this session plans.
pub(crate) fn result_types(scope: &Scope) -> ResultTypes {
    match scope.session_settings.is_postgres {
        // Planning has already reported any error.
        _ if scope.is_in_model().unwrap_or(false) => ResultTypes::Model,
        _ if scope.overlay.pack.is_some() || !scope.views.enclosing.is_empty() => {
            ResultTypes::Stored
        }
        true => ResultTypes::Postgres,
        false => ResultTypes::Arrow,
    }
}

/// Makes the columns of a stored definition have the types that the catalog lists.
pub(crate) fn keep_stored_types(
    planner: &Planner,
    plan: LogicalPlan,
) -> Result<LogicalPlan, Error> {
    let scope = &planner.scope;
    let adapted = if scope.is_in_other_pack() {
        adapt_pack(scope, plan)
    } else if scope.is_in_model()? {
        typing::keep_model_types(plan)
    } else if scope.views.enclosing.len() == 1 && scope.answers_listener() {
        typing::keep_listed_types(plan, &planner.state)
    } else {
        Ok(plan)
    };
    adapted.map_err(|e| query_error(&e))
}

/// In a pack, a quotient of a sum keeps its fraction, and the dimensions of a model are integers.
fn adapt_pack(scope: &Scope, plan: LogicalPlan) -> DfResult<LogicalPlan> {
    let plan = typing::keep_fractions(plan)?;
    match scope.overlay.chain.is_empty() {
        true => Ok(typing::keep_integers(plan)?.data),
        false => Ok(plan),
    }
}
