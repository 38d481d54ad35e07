//! PostgreSQL, Redshift, Snowflake and Athena functions and syntax that DataFusion lacks.
//!
//! - [`forms`], [`series`] and [`sorted`] rewrite the AST, [`pivot`] plans PIVOT, and [`spans`]
//!   handles intervals.
//! - The other modules implement functions, with shared helpers in `crate::scalar` and `time`.

pub(crate) mod casts;
mod extras;
pub(crate) mod finished;
pub mod forms;
pub mod json;
pub mod numeric;
pub mod operands;
mod pivot;
pub(crate) mod postgres;
mod replace;
pub(crate) mod rows;
pub(crate) mod series;
mod sets;
pub(crate) mod sorted;
pub(crate) mod spans;
pub(crate) mod syntax;
pub mod time;
mod to_char;
pub mod total;

pub use casts::bytes::parse_bytea;
pub use extras::{RUST_PATTERN, RUST_REPLACEMENT, array_elements, convert_replacement};
pub use postgres::texts::format_array;

use std::sync::Arc;

use datafusion::error::Result as DfResult;
use datafusion::execution::{FunctionRegistry as _, SessionState};
use datafusion::functions_aggregate::average::avg_udaf;
use datafusion::logical_expr::ScalarUDF;
use datafusion::sql::sqlparser::ast::Statement;

use crate::rewrite::relations::Tables;
use crate::rewrite::relations::using::aliases::resolve_series;

/// Adds the functions to a session.
pub fn register(state: &mut SessionState) -> DfResult<()> {
    let functions = time::between::functions()
        .into_iter()
        .chain(time::shifted::functions())
        .chain(spans::functions())
        .chain(extras::functions());
    let functions = functions
        .chain([
            time::zones::at_time_zone(),
            casts::bytes::OCTET_LENGTH,
            casts::bits::BITS_TO_INTEGER,
        ])
        .map(crate::scalar::Scalar::udf);
    for function in
        functions.chain([time::parts::date_part(), time::bins::date_bin(), to_char::to_char()])
    {
        state.register_udf(Arc::new(function))?;
    }
    state.register_udaf(spans::total::with_intervals(avg_udaf()))?;
    state.register_udwf(Arc::new(time::amortize::amortize()))?;
    state.register_udtf("generate_series", Arc::new(series::SeriesTable { has_end: true }));
    state.register_udtf("range", Arc::new(series::SeriesTable { has_end: false }));
    state.register_relation_planner(Arc::new(pivot::Pivots))?;
    state.add_analyzer_rule(Arc::new(spans::compared::CompareIntervals));
    state.register_expr_planner(Arc::new(sorted::InputsFirst))?;
    postgres::register(state)
}

/// Returns the functions that only rewrites can call.
pub(crate) fn unregistered() -> [Arc<ScalarUDF>; 9] {
    [
        Arc::new(casts::bytes::PARSE_BYTES.udf()),
        Arc::clone(&postgres::texts::TEXT),
        Arc::clone(&spans::MULTIPLY_INTERVAL),
        Arc::clone(&spans::DIVIDE_INTERVAL),
        Arc::clone(&spans::LENGTH),
        Arc::clone(&spans::LONGEST),
        Arc::clone(&spans::SHORTEST),
        Arc::new(time::zones::local_to_utc().udf()),
        Arc::new(time::zones::utc_to_local().udf()),
    ]
}

/// Rewrites syntax that DataFusion cannot plan.
pub(super) fn rewrite(statement: &mut Statement, tables: &Tables) -> DfResult<()> {
    sets::rewrite(statement);
    if series::names::rewrite(statement) {
        resolve_series(statement, tables)?;
    }
    forms::alias_casts(statement);
    syntax::rewrite(statement);
    forms::rewrite(statement);
    extras::rewrite(statement);
    sorted::rewrite(statement);
    postgres::rewrite(statement);
    Ok(())
}
