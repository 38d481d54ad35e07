//! Evaluates a volatile argument of `coalesce` once. DataFusion turns the call into a CASE, which
//! evaluates it for the test and again for the result.
//!
//! ```text
//! Before: coalesce(id, nextval('s'), 0)
//! After:  coalesce(id, <first known>(nextval('s'), 0))
//! ```

use std::sync::Arc;

use arrow::compute::kernels::zip::zip;
use arrow::compute::{cast, is_null};
use arrow_schema::{DataType, Field, FieldRef};
use datafusion::common::DFSchema;
use datafusion::common::internal_datafusion_err;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr::ScalarFunction;
use datafusion::logical_expr::{
    ColumnarValue, Expr, ReturnFieldArgs, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature,
    Volatility,
};

use crate::relations::deferred::varies;
use crate::walk::failures::{Input, can_fail};

/// Returns a `coalesce` that evaluates all its arguments.
pub(crate) fn first_known() -> ScalarUDF {
    FirstKnown(Signature::variadic_any(Volatility::Immutable)).into()
}

/// Rewrites a call of `coalesce` whose arguments have a common type.
pub(super) fn evaluate_once(mut call: ScalarFunction) -> Transformed<Expr> {
    let tested = &call.args[..call.args.len().saturating_sub(1)];
    let Some(at) = tested.iter().position(is_volatile) else {
        return Transformed::no(Expr::ScalarFunction(call));
    };
    let mut rest = call.args.split_off(at);
    if let Some(last) = rest.iter().position(is_never_null) {
        // The harmless ones stay, because they can make the result's column `NOT NULL`.
        let is_harmless = |argument: &Expr| {
            !is_volatile(argument) && !can_fail(argument, &DFSchema::empty(), Input::Any)
        };
        let unreachable = rest.split_off(last + 1);
        rest.extend(unreachable.into_iter().filter(is_harmless));
    }
    let once = first_known().call(rest);
    Transformed::yes(match at {
        0 => once,
        _ => {
            call.args.push(once);
            Expr::ScalarFunction(call)
        }
    })
}

fn is_volatile(expr: &Expr) -> bool {
    expr.exists(|part| Ok(varies(part))).unwrap_or(false)
}

fn is_never_null(expr: &Expr) -> bool {
    match expr {
        Expr::Literal(value, _) => !value.is_null(),
        Expr::Cast(cast) => is_never_null(&cast.expr),
        Expr::ScalarFunction(call) => {
            matches!(call.name(), "nextval" | "random" | "setval" | "uuid")
                && call.args.iter().all(is_never_null)
        }
        _ => false,
    }
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct FirstKnown(Signature);

impl FirstKnown {
    fn first<'a, T>(&self, all: &'a [T]) -> DfResult<&'a T> {
        all.first().ok_or_else(|| internal_datafusion_err!("{} has no argument", self.name()))
    }
}

impl ScalarUDFImpl for FirstKnown {
    fn name(&self) -> &'static str {
        "first_known"
    }

    fn signature(&self) -> &Signature {
        &self.0
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        self.first(types).cloned()
    }

    fn return_field_from_args(&self, args: ReturnFieldArgs<'_>) -> DfResult<FieldRef> {
        let of = self.first(args.arg_fields)?.data_type().clone();
        let is_nullable = args.arg_fields.iter().all(|field| field.is_nullable());
        Ok(Arc::new(Field::new(self.name(), of, is_nullable)))
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let mut result = self.first(&args.args)?.to_array(args.number_rows)?;
        for next in &args.args[1..] {
            let next = cast(&next.to_array(args.number_rows)?, result.data_type())?;
            result = zip(&is_null(&result)?, &next, &result)?;
        }
        Ok(ColumnarValue::Array(result))
    }
}
