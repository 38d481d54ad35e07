//! DataFusion's analyzer and optimizer rules, interleaved with custom ones.

pub(crate) mod checked;
pub mod dependencies;
pub(crate) mod grouping_keys;
pub(crate) mod null_keys;
pub(crate) mod recursive_columns;
pub(crate) mod same_names;
pub mod set_operations;
pub(crate) mod top_order;

use std::sync::Arc;

use datafusion::optimizer::{Analyzer, AnalyzerRule, Optimizer, OptimizerRule};
use datafusion::physical_optimizer::optimizer::PhysicalOptimizer;
use datafusion::physical_optimizer::PhysicalOptimizerRule;

use super::functions::postgres::AggregateFilterBarrier;
use crate::cancel::YieldAfterJoins;
use checked::Checked;
use dependencies::WithFixedDependencies;
use grouping_keys::GroupingKeys;
use null_keys::NullKeys;
use recursive_columns::RecursiveColumns;
use same_names::GuardedPushdown;
use top_order::TopOrder;

/// Returns the analyzer rules.
pub fn analysis() -> Vec<Arc<dyn AnalyzerRule + Send + Sync>> {
    let mut rules = Analyzer::new().rules;
    // Must run before any rule rewrites and aliases an expression.
    rules.insert(0, Arc::new(GroupingKeys));
    rules.push(Arc::new(RecursiveColumns));
    rules
}

/// Returns the logical optimizer rules.
pub fn logical() -> Vec<Arc<dyn OptimizerRule + Send + Sync>> {
    let mut rules = Optimizer::new().rules;
    // Must run before join conditions become equijoin keys.
    let keys = rules.iter().position(|r| r.name() == "extract_equijoin_predicate").unwrap_or(0);
    rules.insert(keys, Arc::new(NullKeys));
    // Must run before filter pushdown.
    let moves = rules.iter().position(|r| r.name() == "push_down_filter").unwrap_or(0);
    rules.insert(moves, Arc::new(AggregateFilterBarrier));
    for rule in &mut rules {
        if matches!(
            rule.name(),
            "eliminate_duplicated_expr" | "replace_distinct_aggregate" | "optimize_projections"
        ) {
            *rule = Arc::new(WithFixedDependencies(Arc::clone(rule)));
        }
    }
    // Must run after all rules that recognize arithmetic operators.
    rules.push(Arc::new(Checked::default()));
    rules
}

/// Returns the physical optimizer rules.
pub fn physical() -> Vec<Arc<dyn PhysicalOptimizerRule + Send + Sync>> {
    let mut rules = PhysicalOptimizer::new().rules;
    // Must run before dynamic filter pushdown, because later plan changes would disconnect the
    // filters.
    let yields =
        rules.iter().position(|r| r.name() == "EnsureCooperative").map_or(rules.len(), |at| at + 1);
    rules.insert(yields, Arc::new(YieldAfterJoins));
    for rule in &mut rules {
        if rule.name().starts_with("FilterPushdown") {
            *rule = Arc::new(GuardedPushdown {
                rule: Arc::clone(rule),
                is_last: rule.name() != "FilterPushdown",
            });
        }
    }
    // Must run before redundant sorts are removed.
    rules.insert(0, Arc::new(TopOrder));
    rules
}
