//! Decides how a single plan node treats the rows of different keys.

use std::slice::from_ref;
use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::DFSchema;
use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::logical_expr::type_coercion::other::get_coerce_type_for_case_expression;
use datafusion::logical_expr::utils::{find_window_exprs, split_conjunction};
use datafusion::logical_expr::{Distinct, Expr, ExprSchemable as _, LogicalPlan, Subquery};

use super::columns::{are_interchangeable, below, column, ignores_conversion, rename};
use super::equality::{Equality, determines, operands_in_output};

/// Rewrites every part of a key.
pub(super) fn each(key: &[Expr], rewrite: impl Fn(&Expr) -> Option<Expr>) -> Option<Vec<Expr>> {
    key.iter().map(rewrite).collect()
}

/// Returns the subqueries in a node's expressions.
pub(super) fn subqueries(plan: &LogicalPlan) -> Vec<Subquery> {
    let mut subqueries = Vec::new();
    // The visitor cannot fail.
    let _ = plan.apply_subqueries(|node| {
        if let LogicalPlan::Subquery(subquery) = node {
            subqueries.push(subquery.clone());
        }
        Ok(TreeNodeRecursion::Continue)
    });
    subqueries
}

/// Returns the query of a join's right input if that can read the left one.
pub(super) fn lateral(plan: &LogicalPlan) -> Option<&LogicalPlan> {
    match plan {
        LogicalPlan::Subquery(node) => Some(&node.subquery),
        LogicalPlan::SubqueryAlias(node) => lateral(&node.input),
        // Its changes can then be traced to no key.
        _ => match plan.inputs().as_slice() {
            [input] => lateral(input).map(|_| plan),
            _ => None,
        },
    }
}

/// Returns whether the order of a plan's rows is defined.
pub(super) fn is_sorted(plan: &LogicalPlan) -> bool {
    match plan {
        LogicalPlan::Sort(_) => true,
        LogicalPlan::Distinct(Distinct::On(node)) => node.sort_expr.is_some(),
        LogicalPlan::Aggregate(_) => false,
        _ => matches!(plan.inputs().as_slice(), [input] if is_sorted(input)),
    }
}

/// Rewrites a part of a key over a node's only input. Returns `None` if the node computes it from
/// several rows, or chooses among all its rows.
pub(super) fn passed(plan: &LogicalPlan, part: &Expr) -> Option<Expr> {
    match plan {
        LogicalPlan::Limit(_) => None,
        LogicalPlan::Sort(sort) if sort.fetch.is_some() => None,
        _ => below(plan, part)
            .filter(|part| plan.inputs().iter().all(|input| !converts_case(input.schema(), part))),
    }
}

/// Returns each list of expressions by which a window or `DISTINCT ON` divides its input.
fn partitions(plan: &LogicalPlan) -> Vec<Vec<Expr>> {
    match plan {
        LogicalPlan::Distinct(Distinct::On(node)) => vec![node.on_expr.clone()],
        LogicalPlan::Window(node) => {
            let of_call = |call: Expr| match call {
                Expr::WindowFunction(call) => call.params.partition_by,
                _ => Vec::new(),
            };
            find_window_exprs(&node.window_expr).into_iter().map(of_call).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns the expressions that all those lists have.
pub(super) fn partition(plan: &LogicalPlan) -> Vec<Expr> {
    let mut all = partitions(plan);
    let mut common = all.pop().unwrap_or_default();
    common.retain(|expr| all.iter().all(|other| other.contains(expr)));
    common
}

/// Returns whether a node never combines input rows that differ in a [`passed`] part of a key.
pub(super) fn keeps_apart(plan: &LogicalPlan, part: &Expr) -> bool {
    let is_determined = |group: &Vec<Expr>| {
        plan.inputs().iter().all(|input| determines(input, group, from_ref(part)))
    };
    partitions(plan).iter().all(is_determined)
}

/// Returns the values by which a node groups or matches its rows, over its output.
pub(super) fn natural_link(plan: &LogicalPlan) -> Vec<Expr> {
    match plan {
        LogicalPlan::Join(join) => operands_in_output(join),
        LogicalPlan::Window(_) => partition(plan),
        LogicalPlan::Aggregate(_) => {
            let columns = plan.schema().iter().map(Expr::from);
            columns.filter(|column| passed(plan, column).is_some()).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns the equality from a filter's input to the output of an uncorrelated subquery, if the
/// filter requires `value IN (subquery)`.
pub(super) fn listed(node: &LogicalPlan, wanted: &Subquery) -> Option<Equality> {
    let LogicalPlan::Filter(filter) = node else { return None };
    let is_wanted = |other: &Subquery| Arc::ptr_eq(&other.subquery, &wanted.subquery);
    // BETWEEN and the like can repeat a subquery in another role.
    if !wanted.outer_ref_columns.is_empty()
        || subqueries(node).iter().filter(|other| is_wanted(other)).count() != 1
    {
        return None;
    }
    let operand = split_conjunction(&filter.predicate).into_iter().find_map(|part| match part {
        Expr::InSubquery(list) if !list.negated && is_wanted(&list.subquery) => Some(&list.expr),
        _ => None,
    })?;
    let listed = column(wanted.subquery.schema(), 0)?;
    Equality::new((&filter.input, operand), (&wanted.subquery, &listed), true)
}

/// Returns the types of an expression in a node's inputs. A nested union reports the type of its
/// first branch, so a null type is followed further.
fn branch_types(plan: &LogicalPlan, expr: &Expr) -> Vec<DataType> {
    let mut types = Vec::new();
    for input in plan.inputs() {
        let input_expr = match plan {
            LogicalPlan::Union(_) | LogicalPlan::RecursiveQuery(_) => {
                rename(expr, plan.schema(), input.schema())
            }
            _ => below(plan, expr),
        };
        let Some(input_expr) = input_expr else { continue };
        match input_expr.get_type(input.schema()) {
            Ok(DataType::Null) => types.extend(branch_types(input, &input_expr)),
            data_type => types.extend(data_type.ok()),
        }
    }
    types
}

/// Returns whether a union converts no column of a key. Its scans would otherwise be filtered by
/// other values than it returns.
pub(super) fn has_one_type(plan: &LogicalPlan, part: &Expr) -> bool {
    part.column_refs().into_iter().all(|name| {
        let column = Expr::Column(name.clone());
        let types = branch_types(plan, &column);
        types.iter().skip(1).all(|other| are_interchangeable(&types[0], other))
            && types.iter().all(|of| ignores_conversion(part, &column, of))
    })
}

/// Returns whether a key is computed from a CASE whose first result is converted. The plan reports
/// the type of that result, which hides the conversion from the checks of joins and unions.
fn converts_case(schema: &DFSchema, part: &Expr) -> bool {
    let converts = |expr: &Expr| {
        let Expr::Case(case) = expr else { return Ok(false) };
        let first = expr.get_type(schema)?;
        let results = case.when_then_expr.iter().map(|(_, then)| then).chain(&case.else_expr);
        let types: Vec<_> = results.filter_map(|e| e.get_type(schema).ok()).collect();
        let common = get_coerce_type_for_case_expression(&types, None);
        Ok(common.is_some_and(|of| of != first && !are_interchangeable(&first, &of)))
    };
    part.exists(converts).unwrap_or(true)
}

/// Returns a node's inputs for changes that keep their schemas. Other nodes are not changed.
pub(super) fn inputs_mut(plan: &mut LogicalPlan) -> Vec<&mut LogicalPlan> {
    let inputs = match plan {
        LogicalPlan::Projection(node) => vec![&mut node.input],
        LogicalPlan::Filter(node) => vec![&mut node.input],
        LogicalPlan::Window(node) => vec![&mut node.input],
        LogicalPlan::Aggregate(node) => vec![&mut node.input],
        LogicalPlan::Sort(node) => vec![&mut node.input],
        LogicalPlan::Limit(node) => vec![&mut node.input],
        LogicalPlan::Unnest(node) => vec![&mut node.input],
        LogicalPlan::SubqueryAlias(node) => vec![&mut node.input],
        LogicalPlan::Subquery(node) => vec![&mut node.subquery],
        LogicalPlan::Distinct(Distinct::All(input)) => vec![input],
        LogicalPlan::Distinct(Distinct::On(node)) => vec![&mut node.input],
        LogicalPlan::Join(node) => vec![&mut node.left, &mut node.right],
        LogicalPlan::Union(node) => node.inputs.iter_mut().collect(),
        LogicalPlan::RecursiveQuery(node) => vec![&mut node.static_term, &mut node.recursive_term],
        _ => Vec::new(),
    };
    inputs.into_iter().map(Arc::make_mut).collect()
}
