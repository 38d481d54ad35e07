//! Guards for DataFusion's analyzer and logical optimizer rules.

pub(crate) mod coalesce;
mod coercion;
mod evaluation;
mod filters;
mod grouping_keys;
pub(crate) mod maps;
pub(crate) mod opaque;
mod qualified_columns;
mod recursive_columns;
mod short_circuit;
mod simplify;
mod union_columns;

use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlan, Projection};
use datafusion::optimizer::{
    Analyzer, AnalyzerRule, ApplyOrder, Optimizer, OptimizerConfig, OptimizerRule,
};

use super::optional;
use crate::relations::dependencies;
use crate::relations::shared::prune_together;
use crate::walk::RewritePlan as _;

type Rule = Arc<dyn OptimizerRule + Send + Sync>;
type Rewritten = DfResult<Transformed<LogicalPlan>>;
/// Runs a rule in place of the optimizer.
type Guard = fn(&dyn OptimizerRule, LogicalPlan, &dyn OptimizerConfig) -> Rewritten;

/// Returns DataFusion's analyzer rules with their guards.
pub(crate) fn analyzer_rules() -> Vec<Arc<dyn AnalyzerRule + Send + Sync>> {
    let mut rules = Analyzer::new().rules;
    for rule in rules.iter_mut().filter(|rule| rule.name() == "type_coercion") {
        *rule = Arc::new(coercion::Coercion);
    }
    // Must run before any rule rewrites and aliases an expression.
    rules.insert(0, Arc::new(grouping_keys::GroupingKeys));
    rules.push(Arc::new(recursive_columns::RecursiveColumns));
    rules.push(Arc::new(qualified_columns::QualifiedColumns));
    rules.push(Arc::new(union_columns::UnionColumns));
    rules.push(Arc::new(evaluation::SafeEvaluation));
    rules
}

/// Returns DataFusion's optimizer rules with their guards.
pub(crate) fn optimizer_rules() -> Vec<Rule> {
    let last: Rule = Arc::new(short_circuit::ShortCircuit);
    Optimizer::new().rules.into_iter().map(guarded).chain([last]).collect()
}

/// Makes a rule traverse the plan with [`apply`], which is faster than the optimizer's traversal.
pub(crate) fn with_own_traversal(rule: Rule) -> Rule {
    Arc::new(Guarded { rule, guard: apply, order: None })
}

fn guarded(rule: Rule) -> Rule {
    let per_node = rule.apply_order();
    let (guard, order): (Guard, _) = match rule.name() {
        "simplify_expressions" => (simplify::guard, per_node),
        "push_down_filter" => (filters::guard, per_node),
        "eliminate_group_by_constant" => (keep_one_group_key, per_node),
        "eliminate_duplicated_expr" | "replace_distinct_aggregate" => (without_dependencies, None),
        "optimize_projections" => (prune_columns, None),
        "single_distinct_aggregation_to_group_by" => (coerce_widened_sums, None),
        "eliminate_outer_join" => (if_enabled, per_node),
        "common_sub_expression_eliminate" => (if_names_differ, per_node),
        _ => return rule,
    };
    Arc::new(Guarded { rule, guard, order })
}

#[derive(Debug)]
struct Guarded {
    rule: Rule,
    guard: Guard,
    /// `None` if the guard receives the whole plan.
    order: Option<ApplyOrder>,
}

impl OptimizerRule for Guarded {
    fn name(&self) -> &str {
        self.rule.name()
    }

    fn apply_order(&self) -> Option<ApplyOrder> {
        self.order
    }

    fn rewrite(&self, plan: LogicalPlan, config: &dyn OptimizerConfig) -> Rewritten {
        (self.guard)(self.rule.as_ref(), plan, config)
    }
}

fn if_enabled(
    rule: &dyn OptimizerRule,
    plan: LogicalPlan,
    config: &dyn OptimizerConfig,
) -> Rewritten {
    match optional::is_enabled(&config.options()) {
        true => rule.rewrite(plan, config),
        false => Ok(Transformed::no(plan)),
    }
}

/// The rule loses one of the columns `t.a` and `"t.a"`, which is the name of a cast of the first.
fn if_names_differ(
    rule: &dyn OptimizerRule,
    plan: LogicalPlan,
    config: &dyn OptimizerConfig,
) -> Rewritten {
    let collides = plan.exists(|node| {
        let columns = node.schema();
        let mut dotted = columns.fields().iter().filter_map(|field| field.name().rsplit_once('.'));
        Ok(dotted.any(|(table, name)| {
            columns.iter().any(|(of, field)| {
                field.name() == name && of.is_some_and(|of| of.to_string() == table)
            })
        }))
    })?;
    match collides {
        true => Ok(Transformed::no(plan)),
        false => if_enabled(rule, plan, config),
    }
}

/// Beside a DISTINCT aggregate, a decimal is summed twice. Its precision grows, so that it no longer
/// matches the values that it is compared with.
fn coerce_widened_sums(
    rule: &dyn OptimizerRule,
    plan: LogicalPlan,
    config: &dyn OptimizerConfig,
) -> Rewritten {
    let mut is_widened = false;
    let plan = plan.rewrite_all_down(|node| {
        let before = Arc::clone(node.schema());
        let node = if_enabled(rule, node, config)?;
        let mut fields = before.fields().iter().zip(node.data.schema().fields().iter());
        is_widened |= node.transformed && fields.any(|(a, b)| a.data_type() != b.data_type());
        Ok(node)
    })?;
    match is_widened {
        true => plan.map_data(|plan| coercion::Coercion.analyze(plan, &config.options())),
        false => Ok(plan),
    }
}

/// #22132: an aggregate that loses all its keys returns a row for empty input.
fn keep_one_group_key(
    rule: &dyn OptimizerRule,
    plan: LogicalPlan,
    config: &dyn OptimizerConfig,
) -> Rewritten {
    match &plan {
        LogicalPlan::Aggregate(node) if node.group_expr.iter().any(Expr::any_column_refs) => {
            if_enabled(rule, plan, config)
        }
        _ => Ok(Transformed::no(plan)),
    }
}

/// #23548: DISTINCT is removed although a join repeats the key. Sort keys are also removed after a
/// cast of a key, which has the key's name.
fn without_dependencies(
    rule: &dyn OptimizerRule,
    plan: LogicalPlan,
    config: &dyn OptimizerConfig,
) -> Rewritten {
    apply(rule, dependencies::cleared(plan)?, config)
}

fn prune_columns(
    rule: &dyn OptimizerRule,
    plan: LogicalPlan,
    config: &dyn OptimizerConfig,
) -> Rewritten {
    let plan = plan.rewrite_all_up(separate_equal_projections)?.data;
    prune_together(dependencies::corrected(plan)?, &|plan| apply(rule, plan, config))
}

/// #24686: of two adjacent projections `x + 1 AS x`, only one is kept.
fn separate_equal_projections(plan: LogicalPlan) -> Rewritten {
    let LogicalPlan::Projection(mut outer) = plan else { return Ok(Transformed::no(plan)) };
    let repeats = matches!(&*outer.input, LogicalPlan::Projection(inner) if inner.expr == outer.expr)
        && outer.expr.iter().any(|expr| !matches!(expr, Expr::Column(_)));
    if repeats {
        let schema = Arc::clone(outer.input.schema());
        outer.input =
            Arc::new(LogicalPlan::Projection(Projection::new_from_schema(outer.input, schema)));
    }
    Ok(Transformed::new_transformed(LogicalPlan::Projection(outer), repeats))
}

/// Applies a rule to a whole plan.
fn apply(rule: &dyn OptimizerRule, plan: LogicalPlan, config: &dyn OptimizerConfig) -> Rewritten {
    let rewrite = |node| rule.rewrite(node, config);
    match rule.apply_order() {
        Some(ApplyOrder::TopDown) => plan.rewrite_all_down(rewrite),
        Some(ApplyOrder::BottomUp) => plan.rewrite_all_up(rewrite),
        None => rewrite(plan),
    }
}
