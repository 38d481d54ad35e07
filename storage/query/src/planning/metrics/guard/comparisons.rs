//! Rejects comparisons of a dimension that are valid SQL but would select the wrong rows.

use datafusion::common::plan_err;
use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{BinaryExpr, Expr, ExprSchemable as _};
use lakewright_metrics::Model;

use super::origins::{Inputs, Origin};

/// Checks the comparisons in an expression. `models` has the model of each scan.
pub(super) fn check(expr: &Expr, inputs: &Inputs, models: &[&Model]) -> DfResult<()> {
    expr.apply(|e| {
        for (left, right) in operands(e) {
            compare(left, right, inputs, models)?;
            compare(right, left, inputs, models)?;
        }
        Ok(TreeNodeRecursion::Continue)
    })?;
    Ok(())
}

/// Returns the pairs of values that an expression compares.
fn operands(expr: &Expr) -> Vec<(&Expr, &Expr)> {
    match expr {
        // Only comparison operators have a negation.
        Expr::BinaryExpr(BinaryExpr { left, op, right }) if op.negate().is_some() => {
            vec![(&**left, &**right)]
        }
        Expr::Between(e) => vec![(&*e.expr, &*e.low), (&*e.expr, &*e.high)],
        Expr::InList(e) => e.list.iter().map(|item| (&*e.expr, item)).collect(),
        Expr::Case(e) => {
            let cases = e.when_then_expr.iter();
            cases.filter_map(|(when, _)| Some((e.expr.as_deref()?, &**when))).collect()
        }
        _ => Vec::new(),
    }
}

fn compare(subject: &Expr, value: &Expr, inputs: &Inputs, models: &[&Model]) -> DfResult<()> {
    let Some(Origin::Dimension(scan, dimension)) = inputs.same(subject).map(|c| &c.origin) else {
        return Ok(());
    };
    let Some(column) = dimension.try_as_col() else { return Ok(()) };
    let model = models[*scan];
    let name = column.name.as_str();
    // DataFusion would read the number as days since 1970.
    if model.grains.iter().any(|grain| grain.name() == name)
        && value.get_type(&inputs.schema).is_ok_and(|of| of.is_numeric())
    {
        return plan_err!(
            "{name} is the first day of a period and cannot be compared with a number; use a \
             date, as in {name} >= '2026-01-01', or extract(year FROM {name})"
        );
    }
    let text = value.as_literal().and_then(|literal| literal.try_as_str().flatten());
    match text.and_then(|text| model.words.get(name)?.get_key_value(text)) {
        Some((word, condition)) => plan_err!(
            "'{word}' is a word for the condition {condition}, and only definitions can use words; \
             list the values of {name} instead, or write {name}::text to compare literally"
        ),
        None => Ok(()),
    }
}
