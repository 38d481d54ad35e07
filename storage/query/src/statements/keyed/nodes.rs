//! Decides whether a single plan node keeps the rows of different keys apart.

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::common::{plan_err, DFSchema};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::type_coercion::other::get_coerce_type_for_case_expression;
use datafusion::logical_expr::utils::{find_window_exprs, split_conjunction};
use datafusion::logical_expr::{Distinct, Expr, ExprSchemable as _, Join, LogicalPlan, Window};

use super::columns::{are_interchangeable, below, column, rename};
use super::equality::{determines, translate, Equality};

/// Rewrites every part of a key.
pub(super) fn each(key: &[Expr], rewrite: impl Fn(&Expr) -> Option<Expr>) -> Option<Vec<Expr>> {
    key.iter().map(rewrite).collect()
}

pub(super) fn positions(schema: &DFSchema, key: &[Expr]) -> Option<Vec<usize>> {
    key.iter().map(|part| schema.maybe_index_of_column(part.try_as_col()?)).collect()
}

pub(super) fn has_subqueries(plan: &LogicalPlan) -> bool {
    !matches!(
        plan.apply_subqueries(|_| Ok(TreeNodeRecursion::Stop)),
        Ok(TreeNodeRecursion::Continue)
    )
}

/// Returns the key over a node's only input, or the reason why the node mixes keys.
pub(super) fn input_key(plan: &LogicalPlan, key: &[Expr]) -> DfResult<Vec<Expr>> {
    let limit = "LIMIT and OFFSET choose among the rows of all keys; use row_number() instead";
    let why = match (plan, each(key, |part| below(plan, part))) {
        (LogicalPlan::Limit(_), _) => limit,
        (LogicalPlan::Sort(sort), _) if sort.fetch.is_some() => limit,
        (LogicalPlan::Distinct(Distinct::On(node)), Some(key)) if !determines(&node.input, &node.on_expr, &key) => {
            "DISTINCT ON chooses among rows of different keys; add the key to it"
        }
        (_, Some(key)) => return Ok(key),
        (LogicalPlan::Aggregate(_), None) => {
            "an aggregate combines rows of different keys; add the key to its GROUP BY, outside any ROLLUP or CUBE"
        }
        (LogicalPlan::Window(_), None) => "the key is the result of a window function",
        (LogicalPlan::Unnest(_), None) => "the key is the result of unnest",
        (_, None) => "the key is the result of a subquery",
    };
    plan_err!("{why}")
}

pub(super) fn is_partitioned_by(window: &Window, key: &[Expr]) -> bool {
    find_window_exprs(&window.window_expr).iter().all(|call| {
        matches!(call, Expr::WindowFunction(call) if determines(&window.input, &call.params.partition_by, key))
    })
}

/// If a window partitions one table by `_source_key`, returns that column and the key at the scan.
pub(super) fn record_of(window: &Window, key: &[Expr]) -> Option<(Expr, Vec<Expr>)> {
    let mut plan = window.input.as_ref();
    let record = Expr::from(plan.schema().iter().find(|(_, f)| f.name() == "_source_key")?);
    let mut key = key.to_vec();
    while !matches!(plan, LogicalPlan::TableScan(_)) {
        key = each(&key, |part| below(plan, part)).filter(|_| !has_subqueries(plan))?;
        plan = plan.inputs().pop()?;
    }
    is_partitioned_by(window, std::slice::from_ref(&record)).then_some((record, key))
}

/// Returns the key over a subquery's output if `node` requires `key IN (subquery)`.
pub(super) fn listed_key(
    node: &LogicalPlan,
    key: &[Expr],
    subquery: &LogicalPlan,
) -> Option<Vec<Expr>> {
    let (LogicalPlan::Filter(filter), LogicalPlan::Subquery(wanted)) = (node, subquery) else {
        return None;
    };
    let operand = split_conjunction(&filter.predicate).into_iter().find_map(|part| match part {
        Expr::InSubquery(list)
            if !list.negated && Arc::ptr_eq(&list.subquery.subquery, &wanted.subquery) =>
        {
            Some(list.expr.as_ref())
        }
        _ => None,
    })?;
    let listed = column(subquery.schema(), 0)?;
    let equalities = [Equality::new((filter.input.as_ref(), operand), (subquery, &listed), true)?];
    each(key, |part| translate(&filter.input, part, &equalities))
}

/// Returns whether one side of a join has columns named `by` that the condition does not use.
pub(super) fn ignores_key(join: &Join, side: &DFSchema, by: &[String]) -> bool {
    let conditions = join.on.iter().flat_map(|(left, right)| [left, right]).chain(&join.filter);
    let used: Vec<_> =
        conditions.flat_map(Expr::column_refs).filter(|c| side.has_column(c)).collect();
    by.iter().all(|name| side.has_column_with_unqualified_name(name))
        && by.iter().any(|name| used.iter().all(|c| c.name != *name))
}

/// Returns the types of an expression in a node's inputs. A nested union reports the type of its
/// first branch, so a null type is followed further.
fn branch_types(plan: &LogicalPlan, expr: &Expr) -> Vec<DataType> {
    let mut types = Vec::new();
    for input in plan.inputs() {
        let own = match plan {
            LogicalPlan::Union(_) | LogicalPlan::RecursiveQuery(_) => {
                rename(expr, plan.schema(), input.schema())
            }
            _ => below(plan, expr),
        };
        let Some(own) = own else { continue };
        match own.get_type(input.schema()) {
            Ok(DataType::Null) => types.extend(branch_types(input, &own)),
            found => types.extend(found.ok()),
        }
    }
    types
}

/// Rejects a union that converts the key, because its scans would be filtered by other values.
pub(super) fn check_branch_types(plan: &LogicalPlan, key: &[Expr]) -> DfResult<()> {
    for name in key.iter().flat_map(Expr::column_refs) {
        let mut types = branch_types(plan, &Expr::Column(name.clone())).into_iter();
        let Some(first) = types.next() else { continue };
        if let Some(other) = types.find(|other| !are_interchangeable(&first, other)) {
            return plan_err!("{name} has types {first} and {other} in the branches of a UNION; cast them to one type");
        }
    }
    Ok(())
}

/// Rejects a key that is computed from a CASE whose first result is converted. The plan reports the
/// type of that result, which hides the conversion from the checks of joins and unions.
pub(super) fn check_case_types(schema: &DFSchema, key: &[Expr]) -> DfResult<()> {
    let check = |expr: &Expr| {
        if let (Expr::Case(case), Ok(first)) = (expr, expr.get_type(schema)) {
            let results = case.when_then_expr.iter().map(|(_, then)| then).chain(&case.else_expr);
            let types: Vec<_> = results.filter_map(|e| e.get_type(schema).ok()).collect();
            let common = get_coerce_type_for_case_expression(&types, None);
            if let Some(other) =
                common.filter(|of| *of != first && !are_interchangeable(&first, of))
            {
                return plan_err!(
                    "the key depends on a CASE that converts {first} to {other}; cast its results \
                     to one type"
                );
            }
        }
        Ok(TreeNodeRecursion::Continue)
    };
    key.iter().try_for_each(|part| part.apply_children(|operand| operand.apply(check)).map(drop))
}

/// Returns a node's inputs for changes that keep their schemas.
pub(super) fn inputs_mut(plan: &mut LogicalPlan) -> DfResult<Vec<&mut LogicalPlan>> {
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
        LogicalPlan::TableScan(_) | LogicalPlan::Values(_) | LogicalPlan::EmptyRelation(_) => {
            Vec::new()
        }
        other => return plan_err!("{} is not supported", other.display()),
    };
    Ok(inputs.into_iter().map(Arc::make_mut).collect())
}
