//! Minor PostgreSQL features: string output formats, array and JSON operators, and function
//! aliases.

pub(super) mod among;
mod column_names;
mod forms;
mod operators;
mod ordered;
mod percentile;
mod sort_keys;
#[cfg(test)]
mod tests;
pub(super) mod texts;
mod to_timestamp;

use std::sync::Arc;

use datafusion::error::Result as DfResult;
use datafusion::execution::{FunctionRegistry as _, SessionState};
use datafusion::sql::sqlparser::ast::Statement;

/// Rewrites PostgreSQL syntax that DataFusion cannot plan.
pub(crate) fn rewrite(statement: &mut Statement) {
    column_names::name_columns(statement);
    forms::rewrite(statement);
}

/// Adds the functions and operators to a session.
pub(crate) fn register(state: &mut SessionState) -> DfResult<()> {
    state.register_udf(Arc::new(among::is_among()))?;
    state.register_udf(Arc::new(forms::SIMILAR.udf()))?;
    state.register_udf(Arc::new(forms::POSITION.udf()))?;
    state.register_udf(Arc::new(forms::BPCHAR.udf()))?;
    to_timestamp::register(state)?;
    state.register_udaf(Arc::new(percentile::percentile_cont()))?;
    for function in ordered::functions() {
        state.register_udaf(Arc::new(function))?;
    }
    state.add_analyzer_rule(Arc::new(sort_keys::SortKeys));
    state.register_expr_planner(Arc::new(operators::Operators))?;
    state.register_function_rewrite(Arc::new(texts::AsText))
}
