//! Determines whether a float is binary, which means derived from a stored float or a cast to a
//! float type. All other floats are derived from integers, decimals and literals.

use std::collections::HashSet;
use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::tree_node::{Transformed, TreeNode as _, TreeNodeRecursion};
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlan, TableType};

use crate::functions::scalar::Scalar;
use crate::walk::columns::{locate, sources, Source};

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
                Expr::Column(column) => {
                    locate(column, inputs).is_none_or(|(plan, at)| self.output(plan, at))
                }
                Expr::OuterReferenceColumn(field, _) => field.data_type().is_floating(),
                Expr::ScalarSubquery(query) => self.output(&query.subquery, 0),
                _ => false,
            };
            Ok(if is_binary { TreeNodeRecursion::Stop } else { TreeNodeRecursion::Continue })
        });
        matches!(walk, Ok(TreeNodeRecursion::Stop))
    }

    fn output(&mut self, plan: &LogicalPlan, at: usize) -> bool {
        let Some(own) = plan.schema().fields().get(at).map(|f| f.data_type()) else { return true };
        if !has_floats(own) || !self.visited.insert((std::ptr::from_ref(plan), at)) {
            return false;
        }
        if let LogicalPlan::TableScan(scan) = plan {
            // The work table of a recursive query holds computed values.
            return scan.source.table_type() != TableType::Temporary;
        }
        let inputs = plan.inputs();
        let sources = sources(plan, at);
        sources.is_empty()
            || sources.into_iter().any(|source| match source {
                Source::Computed(expr) => self.expression(expr, &inputs),
                Source::Input(input, at) => self.output(inputs[input], at),
                Source::Unnested(at) => self.output(inputs[0], at),
            })
    }
}
