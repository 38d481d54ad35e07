//! Gives null-safe joins (`IS NOT DISTINCT FROM`, `EXCEPT`, `INTERSECT`) two non-null keys per
//! value: a null flag, and the value or its type's zero.
//!
//! DataFusion uses one flag for the whole join instead. Conditions that it adds later then become
//! null-safe too, and its dynamic filters drop rows with NULL keys.
//!
//! ```text
//! Before: ON a IS NOT DISTINCT FROM b
//! After:  ON (a IS NULL) = (b IS NULL) AND coalesce(a, 0) = coalesce(b, 0)
//! ```

use std::sync::{Arc, LazyLock};

use arrow::compute::is_null;
use arrow_schema::DataType;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::common::{NullEquality, ScalarValue, exec_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::utils::{conjunction, split_conjunction_owned};
use datafusion::logical_expr::{
    BinaryExpr, ColumnarValue, Expr, ExprSchemable as _, Join, LogicalPlan, Operator,
    ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature, Volatility, lit, when,
};
use datafusion::optimizer::{ApplyOrder, OptimizerConfig, OptimizerRule};

#[derive(Debug)]
pub(crate) struct NullKeys;

impl OptimizerRule for NullKeys {
    fn name(&self) -> &'static str {
        "null_keys"
    }

    fn apply_order(&self) -> Option<ApplyOrder> {
        Some(ApplyOrder::BottomUp)
    }

    fn supports_rewrite(&self) -> bool {
        true
    }

    fn rewrite(
        &self,
        plan: LogicalPlan,
        _: &dyn OptimizerConfig,
    ) -> DfResult<Transformed<LogicalPlan>> {
        let LogicalPlan::Join(mut join) = plan else { return Ok(Transformed::no(plan)) };
        let mut changes = false;
        if join.null_equality == NullEquality::NullEqualsNull {
            let pairs: Option<Vec<_>> = join.on.iter().map(|(l, r)| keys(l, r, &join)).collect();
            if let Some(pairs) = pairs {
                join.on = pairs.into_iter().flatten().collect();
                join.null_equality = NullEquality::NullEqualsNothing;
                changes = true;
            }
        }
        if let Some(filter) =
            join.filter.take_if(|f| f.exists(|e| Ok(is_null_safe(e))).unwrap_or(false))
        {
            let mut conditions = Vec::new();
            for condition in split_conjunction_owned(filter) {
                let pairs = match &condition {
                    Expr::BinaryExpr(BinaryExpr {
                        left,
                        op: Operator::IsNotDistinctFrom,
                        right,
                    }) => keys(left, right, &join).or_else(|| keys(right, left, &join)),
                    _ => None,
                };
                match pairs {
                    Some(pairs) => {
                        changes = true;
                        conditions.extend(pairs.into_iter().map(|(l, r)| l.eq(r)));
                    }
                    None => conditions.push(condition),
                }
            }
            join.filter = conjunction(conditions);
        }
        Ok(Transformed::new_transformed(LogicalPlan::Join(join), changes))
    }
}

fn is_null_safe(e: &Expr) -> bool {
    matches!(e, Expr::BinaryExpr(BinaryExpr { op: Operator::IsNotDistinctFrom, .. }))
}

/// Returns the key pairs for a null-safe equality, or `None` if the operands are not from opposite
/// sides or their type has no zero.
fn keys(left: &Expr, right: &Expr, join: &Join) -> Option<Vec<(Expr, Expr)>> {
    let of_left = join.left.schema();
    let of_right = join.right.schema();
    let is_of = |e: &Expr, schema: &Arc<datafusion::common::DFSchema>| {
        e.any_column_refs() && e.column_refs().iter().all(|c| schema.has_column(c))
    };
    if !is_of(left, of_left) || !is_of(right, of_right) {
        return None;
    }
    // Plain equality suffices if either side is non-nullable.
    if !left.nullable(of_left).ok()? || !right.nullable(of_right).ok()? {
        return Some(vec![(left.clone(), right.clone())]);
    }
    let zero = |e: &Expr, schema| {
        ScalarValue::new_default(&e.get_type(schema).ok()?).ok().filter(|zero| !zero.is_null())
    };
    let left_zero = zero(left, of_left)?;
    let right_zero = zero(right, of_right)?;
    let or_zero = |e: &Expr, zero| when(e.clone().is_null(), lit(zero)).otherwise(e.clone()).ok();
    let unknown = |e: &Expr| UNKNOWN.call(vec![e.clone()]);
    Some(vec![
        (unknown(left), unknown(right)),
        (or_zero(left, left_zero)?, or_zero(right, right_zero)?),
    ])
}

/// `IS NULL` as an opaque function. The optimizer drops keys that fold to a constant, which would
/// make NULL equal zero.
pub(super) static UNKNOWN: LazyLock<Arc<ScalarUDF>> =
    LazyLock::new(|| Arc::new(Unknown(Signature::any(1, Volatility::Immutable)).into()));

#[derive(Debug, PartialEq, Eq, Hash)]
struct Unknown(Signature);

impl ScalarUDFImpl for Unknown {
    fn name(&self) -> &'static str {
        "unknown"
    }

    fn signature(&self) -> &Signature {
        &self.0
    }

    fn return_type(&self, _: &[DataType]) -> DfResult<DataType> {
        Ok(DataType::Boolean)
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        match args.args.as_slice() {
            [ColumnarValue::Scalar(value)] => Ok(ColumnarValue::Scalar(value.is_null().into())),
            [ColumnarValue::Array(values)] => Ok(ColumnarValue::Array(Arc::new(is_null(values)?))),
            _ => exec_err!("function `unknown` requires one argument"),
        }
    }
}
