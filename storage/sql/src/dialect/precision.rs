//! Combines timestamps of different precisions in the finest one. DataFusion truncates them to
//! the coarsest unit, so that `at = at::timestamp(0)` ignores the fraction.
//!
//! ```text
//! Before: at = at::timestamp(0)
//! After:  at = at::timestamp(0)::timestamp(6)
//! ```

use std::sync::Arc;

use arrow_schema::{DataType, TimeUnit};
use datafusion::common::tree_node::Transformed;
use datafusion::common::DFSchema;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{cast, Expr, ExprSchemable as _, LogicalPlan, Projection, Union};

use super::quoted::UNIFORM;

/// Widens the coarse timestamps among the direct operands of an expression.
pub(super) fn widen(mut expr: Expr, schema: &DFSchema) -> Transformed<Expr> {
    let changed = match &mut expr {
        Expr::BinaryExpr(e) if !e.op.is_logic_operator() => {
            align(vec![e.right.as_mut(), e.left.as_mut()], schema)
        }
        Expr::InList(e) => align(e.list.iter_mut().chain([e.expr.as_mut()]).collect(), schema),
        Expr::Between(e) => align(vec![e.expr.as_mut(), e.low.as_mut(), e.high.as_mut()], schema),
        Expr::Case(case) => {
            let (mut tests, mut results): (Vec<_>, Vec<_>) =
                case.when_then_expr.iter_mut().map(|(a, b)| (a.as_mut(), b.as_mut())).unzip();
            tests.extend(case.expr.as_deref_mut());
            results.extend(case.else_expr.as_deref_mut());
            align(tests, schema) | align(results, schema)
        }
        Expr::ScalarFunction(call) if UNIFORM.contains(&call.func.name()) => {
            align(call.args.iter_mut().collect(), schema)
        }
        _ => false,
    };
    Transformed::new_transformed(expr, changed)
}

fn align(values: Vec<&mut Expr>, schema: &DFSchema) -> bool {
    let mut types = Vec::new();
    for value in &values {
        match value.get_type(schema) {
            // Stopping early avoids typing a chain of operators again at each of them.
            Ok(own) if own.is_temporal() || own.is_null() || own.is_string() => types.push(own),
            _ => return false,
        }
    }
    cast_coarse(values, &types)
}

fn cast_coarse(values: Vec<&mut Expr>, types: &[DataType]) -> bool {
    let (finest, mut changed) = (types.iter().filter_map(unit).max(), false);
    for (value, own) in values.into_iter().zip(types) {
        if let Some(wide) = wider(own, finest) {
            *value = cast(std::mem::take(value), wide);
            changed = true;
        }
    }
    changed
}

/// Widens the coarse timestamps in the keys of a join or the branches of a union.
pub(super) fn widen_inputs(plan: LogicalPlan) -> DfResult<Transformed<LogicalPlan>> {
    let LogicalPlan::Join(mut join) = plan else { return widen_union(plan) };
    let mut changed = false;
    for (left, right) in &mut join.on {
        let types = [left.get_type(join.left.schema())?, right.get_type(join.right.schema())?];
        changed |= cast_coarse(vec![left, right], &types);
    }
    Ok(Transformed::new_transformed(LogicalPlan::Join(join), changed))
}

fn widen_union(plan: LogicalPlan) -> DfResult<Transformed<LogicalPlan>> {
    let LogicalPlan::Union(union) = &plan else { return Ok(Transformed::no(plan)) };
    let wanted = |at: usize, own: &DataType| {
        let fields = union.inputs.iter().filter_map(|input| input.schema().fields().get(at));
        wider(own, fields.filter_map(|field| unit(field.data_type())).max())
    };
    let (mut inputs, mut changed) = (union.inputs.clone(), false);
    for input in &mut inputs {
        let mut columns = Vec::new();
        for (at, (table, field)) in input.schema().iter().enumerate() {
            let column = Expr::from((table, field));
            columns.push(match wanted(at, field.data_type()) {
                Some(wide) => cast(column, wide).alias_qualified(table.cloned(), field.name()),
                None => column,
            });
        }
        if columns.iter().any(|column| matches!(column, Expr::Alias(_))) {
            *input =
                Arc::new(LogicalPlan::Projection(Projection::try_new(columns, Arc::clone(input))?));
            changed = true;
        }
    }
    Ok(match changed {
        true => Transformed::yes(LogicalPlan::Union(Union::try_new_with_loose_types(inputs)?)),
        false => Transformed::no(plan),
    })
}

fn unit(own: &DataType) -> Option<TimeUnit> {
    match own {
        DataType::Timestamp(unit, _) => Some(*unit),
        _ => None,
    }
}

fn wider(own: &DataType, finest: Option<TimeUnit>) -> Option<DataType> {
    let DataType::Timestamp(unit, zone) = own else { return None };
    let wanted = finest?.min(TimeUnit::Microsecond);
    (*unit < wanted).then(|| DataType::Timestamp(wanted, zone.clone()))
}
