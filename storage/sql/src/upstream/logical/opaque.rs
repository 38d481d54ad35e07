//! Identity functions that hide an expression from DataFusion's pattern matching.

use std::sync::Arc;

use arrow_schema::{DataType, FieldRef};
use datafusion::common::internal_datafusion_err;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr_rewriter::NamePreserver;
use datafusion::logical_expr::{
    ColumnarValue, Expr, LogicalPlan, ReturnFieldArgs, ScalarFunctionArgs, ScalarUDF,
    ScalarUDFImpl, Signature, Volatility,
};

/// Wraps an expression in an identity function. A volatile one also hides constants.
pub(super) fn wrap(name: &'static str, volatility: Volatility, expr: Expr) -> Expr {
    ScalarUDF::from(Identity { name, signature: Signature::any(1, volatility) }).call(vec![expr])
}

/// Returns the identity function that stays in the final plan.
pub(crate) fn exactly() -> ScalarUDF {
    Identity { name: "exactly", signature: Signature::any(1, Volatility::Immutable) }.into()
}

/// Rewrites the expressions of a node, preserving its column names.
pub(super) fn rewrite_expressions(
    node: LogicalPlan,
    rewrite: impl Fn(Expr) -> DfResult<Transformed<Expr>>,
) -> DfResult<Transformed<LogicalPlan>> {
    let names = NamePreserver::new(&node);
    let has_names = !matches!(node, LogicalPlan::Sort(_) | LogicalPlan::Values(_));
    let named = |expr: Expr| {
        let new = rewrite(expr.clone())?;
        Ok(match new.transformed && has_names {
            true => new.update_data(|new| names.save(&expr).restore(new)),
            false => new,
        })
    };
    node.map_expressions(|expr| match expr {
        Expr::GroupingSet(_) => expr.map_children(named),
        _ => named(expr),
    })
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct Identity {
    name: &'static str,
    signature: Signature,
}

impl Identity {
    fn argument<'a, T>(&self, all: &'a [T]) -> DfResult<&'a T> {
        all.first().ok_or_else(|| internal_datafusion_err!("{} has no argument", self.name))
    }
}

impl ScalarUDFImpl for Identity {
    fn name(&self) -> &str {
        self.name
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        self.argument(types).cloned()
    }

    fn return_field_from_args(&self, args: ReturnFieldArgs<'_>) -> DfResult<FieldRef> {
        self.argument(args.arg_fields).map(Arc::clone)
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        self.argument(&args.args).cloned()
    }
}
