//! Determines whether a float is binary, which means derived from a stored float or a cast to a
//! float type. All other floats are derived from integers, decimals and literals.

use std::collections::HashSet;
use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::tree_node::{Transformed, TreeNode as _, TreeNodeRecursion};
use datafusion::common::Column;
use datafusion::logical_expr::{Distinct, Expr, ExprSchemable as _, LogicalPlan, TableType};

use crate::functions::scalar::Scalar;

/// An identity function that distinguishes written casts from those that type coercion adds.
const MARK: &str = "binary_float";

/// Marks a cast to a float type. In VALUES, the planner has already cast integers and lists.
pub(in crate::dialect) fn mark_cast(expr: Expr, is_values: bool) -> Transformed<Expr> {
    let is_integer =
        |e: &Expr| e.as_literal().is_some_and(|v| v.is_null() || v.data_type().is_integer());
    match &expr {
        Expr::Cast(e)
            if has_floats(e.field.data_type())
                && !(is_values && (is_integer(&e.expr) || e.field.data_type().is_nested())) =>
        {
            Transformed::yes(Scalar::internal(MARK, |c, _| Ok(Arc::clone(&c[0]))).call(vec![expr]))
        }
        // The arguments of `power` are always cast.
        Expr::ScalarFunction(call) if call.name() == "power" => {
            let args = call.args.iter().map(|arg| unmark(arg.clone()).data);
            Transformed::yes(call.func.call(args.collect()))
        }
        _ => Transformed::no(expr),
    }
}

/// Removes the mark from a cast.
pub(super) fn unmark(expr: Expr) -> Transformed<Expr> {
    match expr {
        Expr::ScalarFunction(mut call) if call.func.name() == MARK => {
            Transformed::yes(call.args.swap_remove(0))
        }
        other => Transformed::no(other),
    }
}

/// Returns whether an expression over the given inputs is binary.
pub(super) fn is_binary(expr: &Expr, inputs: &[LogicalPlan]) -> bool {
    Search::default().expression(expr, &inputs.iter().collect::<Vec<_>>())
}

/// Returns whether a type is a float or may contain one.
fn has_floats(own: &DataType) -> bool {
    match own {
        DataType::List(item)
        | DataType::LargeList(item)
        | DataType::FixedSizeList(item, _)
        | DataType::Map(item, _) => has_floats(item.data_type()),
        DataType::Struct(fields) => fields.iter().any(|field| has_floats(field.data_type())),
        other => other.is_floating() || other.is_nested(),
    }
}

#[derive(Default)]
struct Search {
    visited: HashSet<(*const LogicalPlan, usize)>,
}

impl Search {
    fn expression(&mut self, expr: &Expr, inputs: &[&LogicalPlan]) -> bool {
        let is_integer = |e: &Expr| {
            inputs.iter().any(|input| e.get_type(input.schema()).is_ok_and(|own| own.is_integer()))
        };
        let walk = expr.apply(|part| {
            let is_binary = match part {
                Expr::BinaryExpr(e) if !e.op.is_numerical_operators() => {
                    return Ok(TreeNodeRecursion::Jump)
                }
                Expr::Cast(e)
                    if e.field.data_type().is_integer() || e.field.data_type().is_decimal() =>
                {
                    return Ok(TreeNodeRecursion::Jump)
                }
                Expr::ScalarFunction(_) if is_integer(part) => return Ok(TreeNodeRecursion::Jump),
                Expr::ScalarFunction(call) => [MARK, "json_get_float"].contains(&call.func.name()),
                Expr::Column(column) => self.input(column, inputs),
                Expr::OuterReferenceColumn(field, _) => field.data_type().is_floating(),
                Expr::ScalarSubquery(query) => self.output(&query.subquery, 0),
                _ => false,
            };
            Ok(if is_binary { TreeNodeRecursion::Stop } else { TreeNodeRecursion::Continue })
        });
        matches!(walk, Ok(TreeNodeRecursion::Stop))
    }

    fn input(&mut self, column: &Column, inputs: &[&LogicalPlan]) -> bool {
        let found =
            inputs.iter().find_map(|p| Some((*p, p.schema().maybe_index_of_column(column)?)));
        found.is_none_or(|(plan, at)| self.output(plan, at))
    }

    fn output(&mut self, plan: &LogicalPlan, at: usize) -> bool {
        let Some(own) = plan.schema().fields().get(at).map(|f| f.data_type()) else { return true };
        if !has_floats(own) || !self.visited.insert((std::ptr::from_ref(plan), at)) {
            return false;
        }
        let inputs = plan.inputs();
        let from_end = plan.schema().fields().len() - 1 - at;
        let computed = match plan {
            LogicalPlan::Projection(select) => select.expr.get(at),
            LogicalPlan::Distinct(Distinct::On(select)) => select.select_expr.get(at),
            LogicalPlan::Window(window) => window.window_expr.iter().nth_back(from_end),
            LogicalPlan::Aggregate(all) => {
                all.aggr_expr.iter().nth_back(from_end).or(all.group_expr.get(at))
            }
            LogicalPlan::Values(rows) => {
                return rows.values.iter().any(|row| self.expression(&row[at], &[]))
            }
            LogicalPlan::Unnest(unnest) => {
                let source = unnest.dependency_indices.get(at);
                return source.is_none_or(|at| self.output(&unnest.input, *at));
            }
            // The work table of a recursive query holds computed values.
            LogicalPlan::TableScan(scan) => {
                return scan.source.table_type() != TableType::Temporary
            }
            LogicalPlan::SubqueryAlias(_)
            | LogicalPlan::Union(_)
            | LogicalPlan::RecursiveQuery(_) => {
                return inputs.iter().any(|input| self.output(input, at))
            }
            _ => None,
        };
        match computed {
            Some(expr) => self.expression(expr, &inputs),
            None => self.input(&Column::from(plan.schema().qualified_field(at)), &inputs),
        }
    }
}
