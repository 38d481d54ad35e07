//! Takes the keys out of a restricted plan while it is optimized, so that the result serves any keys.
//!
//! ```text
//! Restricted: WHERE <hint of the keys>(account) AND <one of the keys>(account)
//! Optimized:  WHERE <parameter 0>(account) AND <parameter 1>(account)
//! Bound:      WHERE account IN ('a', 'b') AND <one of the keys>(account)
//! ```

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::exec_err;
use datafusion::common::tree_node::{Transformed, TreeNode as _, TreeNodeRecursion};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr::ScalarFunction;
use datafusion::logical_expr::utils::{conjunction, split_conjunction};
use datafusion::logical_expr::{
    ColumnarValue, Expr, LogicalPlan, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature, lit,
};
use lakewright_sql::walk::{Rewrite as _, RewritePlan as _};

use super::key_set::{HAS_KEY, HasKey};
use super::pruning::Hint;

/// Returns the replacement of a call, if it has one.
type Replace<'a> = &'a mut dyn FnMut(&ScalarFunction) -> DfResult<Option<Expr>>;

/// The functions that the parameters of a plan stand for.
pub(super) struct Arguments(Vec<Arc<ScalarUDF>>);

impl Arguments {
    /// Replaces each function of keys with a parameter. Equal functions get the same one, so the
    /// references to a WITH query stay equal.
    pub fn extract(plan: LogicalPlan) -> DfResult<(LogicalPlan, Self)> {
        let mut functions: Vec<Arc<ScalarUDF>> = Vec::new();
        let plan = replace_calls(plan, &mut |call| {
            let function = call.func.inner();
            if let Some(test) = function.downcast_ref::<HasKey>() {
                // With the answer in the plan, the optimizer removes whole branches of a union.
                if let Some(is_wanted) = test.of_constants(&call.args) {
                    return Ok(Some(lit(is_wanted)));
                }
            } else if function.downcast_ref::<Hint>().is_none() {
                return Ok(None);
            }
            let registered = functions.iter().position(|other| *other == call.func);
            let position = registered.unwrap_or(functions.len());
            if registered.is_none() {
                functions.push(Arc::clone(&call.func));
            }
            let parameter = Parameter { position, signature: call.func.signature().clone() };
            Ok(Some(ScalarUDF::from(parameter).call(call.args.clone())))
        })?;
        Ok((plan, Self(functions)))
    }

    /// Replaces the parameters of an optimized plan.
    pub fn bind(&self, plan: LogicalPlan) -> DfResult<LogicalPlan> {
        replace_calls(plan, &mut |call| {
            let Some(parameter) = call.func.inner().downcast_ref::<Parameter>() else {
                return Ok(None);
            };
            let Some(function) = self.0.get(parameter.position) else {
                return exec_err!("a parameter of the plan has no keys");
            };
            Ok(Some(match function.inner().downcast_ref::<Hint>() {
                Some(hint) => conjunction(hint.conditions(&call.args)?).unwrap_or(lit(true)),
                None => function.call(call.args.clone()),
            }))
        })
    }
}

fn has_call(node: &LogicalPlan) -> DfResult<bool> {
    let is_call = |expr: &Expr| matches!(expr, Expr::ScalarFunction(f) if f.name() == HAS_KEY);
    let mut has_call = false;
    node.apply_expressions(|expr| {
        has_call |= expr.exists(|part| Ok(is_call(part)))?;
        Ok(TreeNodeRecursion::Continue)
    })?;
    Ok(has_call)
}

fn replace_calls(plan: LogicalPlan, replace: Replace<'_>) -> DfResult<LogicalPlan> {
    let mut step = |expr: Expr| -> DfResult<Transformed<Expr>> {
        let new = match &expr {
            Expr::ScalarFunction(call) => replace(call)?,
            _ => None,
        };
        Ok(new.map_or(Transformed::no(expr), Transformed::yes))
    };
    let replaced = plan.rewrite_all_up(|node| {
        if !has_call(&node)? {
            return Ok(Transformed::no(node));
        }
        let mut node = node.map_expressions(|expr| expr.rewrite_up(&mut step))?.data;
        match &mut node {
            LogicalPlan::Filter(filter) => {
                filter.predicate = conjunction(terms(&filter.predicate)).unwrap_or(lit(true));
            }
            // An index serves only a condition that stands alone.
            LogicalPlan::TableScan(scan) => {
                scan.filters = scan.filters.iter().flat_map(terms).collect();
            }
            _ => {}
        }
        Ok(Transformed::yes(node))
    });
    Ok(replaced?.data)
}

/// Splits a conjunction, and omits `true`, which would lower the estimate of its rows.
fn terms(predicate: &Expr) -> Vec<Expr> {
    let always = lit(true);
    split_conjunction(predicate).into_iter().filter(|term| **term != always).cloned().collect()
}

/// A condition of which the optimizer knows only that it is deterministic.
#[derive(Debug, PartialEq, Eq, Hash)]
struct Parameter {
    position: usize,
    signature: Signature,
}

impl ScalarUDFImpl for Parameter {
    fn name(&self) -> &'static str {
        HAS_KEY
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn return_type(&self, _: &[DataType]) -> DfResult<DataType> {
        Ok(DataType::Boolean)
    }

    /// The optimizer tries conditions on constants and nulls, and concludes nothing from an error.
    fn invoke_with_args(&self, _: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        exec_err!("the keys of the plan are not bound")
    }
}

#[cfg(test)]
mod tests {
    //! Tests of a filtered scan.

    use arrow_array::{ArrayRef, Int64Array};
    use arrow_schema::{Field, Schema};
    use datafusion::logical_expr::{col, table_scan};

    use super::super::key_set::KeySet;
    use super::super::pruning::hints;
    use super::*;

    fn restricted(ids: Vec<Option<i64>>) -> DfResult<(LogicalPlan, Arguments)> {
        let column: ArrayRef = Arc::new(Int64Array::from(ids));
        let mut set = KeySet::new(vec![DataType::Int64])?;
        set.insert(&[column], &[])?;
        let set = Arc::new(set);
        let schema = Schema::new(vec![Field::new("id", DataType::Int64, true)]);
        let builder = table_scan(Some("t"), &schema, None)?;
        let LogicalPlan::TableScan(scan) = builder.plan() else { return exec_err!("no scan") };
        let key = [col("t.id")];
        let hint = hints(scan, &key, &set)?.remove(0);
        Arguments::extract(builder.filter(hint.and(set.predicate(&key)))?.build()?)
    }

    #[test]
    fn one_plan_serves_any_keys_with_their_own_hints() -> DfResult<()> {
        let (plan, _) = restricted(vec![Some(1), Some(2)])?;
        let (of_seven, seven) = restricted(vec![Some(7)])?;
        let (of_null, null) = restricted(vec![None, Some(7)])?;
        assert_eq!(plan, of_seven);
        assert_eq!(plan, of_null);

        let filter = seven.bind(plan.clone())?.display().to_string();
        assert!(filter.contains("t.id >= Int64(7) AND t.id <= Int64(7) AND t.id IN"), "{filter}");
        let (_, none) = restricted(Vec::new())?;
        let filter = none.bind(plan.clone())?.display().to_string();
        assert_eq!(filter, "Filter: Boolean(false) AND has_changed_key(t.id)");
        let filter = null.bind(plan)?.display().to_string();
        assert_eq!(filter, "Filter: has_changed_key(t.id)");
        Ok(())
    }
}
