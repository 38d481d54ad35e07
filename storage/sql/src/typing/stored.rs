//! Keeps the meaning of stored SQL that relies on how DataFusion's types divide.

use arrow_schema::DataType;
use datafusion::common::DFSchema;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlan, Operator};

use crate::dialect::rewrite_expressions;
use crate::functions::numeric::notes::{self, noted};
use crate::walk::{Rewrite as _, RewritePlan as _};

/// Gives `sum(n) / 4` a fraction for all integer types.
pub fn keep_fractions(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    let operand = |expr: Expr| Ok(keep_fraction(expr));
    Ok(plan.rewrite_all_up(|node| rewrite_expressions(node, |e, _| e.rewrite_up(operand)))?.data)
}

fn keep_fraction(operand: Expr) -> Transformed<Expr> {
    match notes::split(&operand) {
        (Some(notes::SHARE), value) => {
            Transformed::yes(noted(value.clone(), DataType::Float64, notes::NUMERIC))
        }
        _ => Transformed::no(operand),
    }
}

/// Truncates the quotients, such as `extract(year FROM d) / 10`, in columns declared as integers.
pub fn keep_integers(plan: LogicalPlan) -> DfResult<Transformed<LogicalPlan>> {
    let column = |expr: Expr, schema: &DFSchema| match integer_type(&expr, schema) {
        Some(_) => truncate(expr, schema),
        None => Ok(Transformed::no(expr)),
    };
    plan.rewrite_all_up(|node| {
        rewrite_expressions(node, |expr, schema| match expr {
            Expr::GroupingSet(_) => expr.map_children(|key| column(key, schema)),
            _ => column(expr, schema),
        })
    })
}

fn integer_type(expr: &Expr, schema: &DFSchema) -> Option<DataType> {
    expr.get_type(schema).ok().filter(DataType::is_integer)
}

/// Makes each division of two values that are held as integers truncate.
pub(super) fn truncate(expr: Expr, schema: &DFSchema) -> DfResult<Transformed<Expr>> {
    expr.rewrite_up(|expr| {
        let divides = matches!(&expr, Expr::BinaryExpr(both) if both.op == Operator::Divide);
        match divides.then(|| integer_type(&expr, schema)).flatten() {
            Some(data_type) => expr
                .map_children(|e| Ok(Transformed::yes(noted(e, data_type.clone(), notes::BIGINT)))),
            None => Ok(Transformed::no(expr)),
        }
    })
}
