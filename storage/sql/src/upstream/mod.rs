//! Switches off or guards the DataFusion 54 optimisations that return wrong results.
//!
//! Numbers refer to pull requests in `apache/datafusion`. After an upgrade, delete the guards whose
//! fixes it contains, and run `make sql-compare`. A guard without a number has no known fix.

pub(crate) mod logical;
mod optional;
pub(crate) mod physical;

use datafusion::common::config::ConfigOptions;

pub use crate::relations::barrier::Barrier;
pub use optional::disable_optional;

/// Switches off the faulty optimisations that have a setting.
pub(crate) fn disable_faulty(options: &mut ConfigOptions) {
    let optimizer = &mut options.optimizer;
    // #23684: `ORDER BY max(x) LIMIT n` drops the groups whose maximum is NULL.
    optimizer.enable_topk_aggregation = false;
    // #24932, #25349: DISTINCT with a LIMIT returns too few rows.
    optimizer.enable_distinct_aggregation_soft_limit = false;
    // #24817: the bound of one `min` or `max` skips rows that other aggregates need.
    optimizer.enable_aggregate_dynamic_filter_pushdown = false;
    // #25472: a LIMIT cuts off rows that a window function reads.
    optimizer.enable_window_limits = false;
    // #24720, #25445: extracting struct fields repeats volatile calls and loses computed columns.
    optimizer.enable_leaf_expression_pushdown = false;
}
