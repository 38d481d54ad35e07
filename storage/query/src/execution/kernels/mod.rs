//! Faster ways to evaluate common expressions. They are inserted just before a plan runs, so
//! pruning, estimates and other nodes see only the original expressions.
//!
//! A **kernel** is one such implementation. It may decline a batch, which the original expression
//! then evaluates.

mod blocks;
mod days;
mod decimals;
mod grouping;
mod groups;
mod integers;
mod operator;
mod row_numbers;
mod sparse;
mod states;
#[cfg(test)]
mod tests;
mod text;
mod whole_partitions;
mod windows;

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use arrow::compute::and_kleene;
use arrow_array::cast::AsArray as _;
use arrow_array::{BooleanArray, RecordBatch};
use arrow_schema::{DataType, FieldRef, Schema};
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{ColumnarValue, Operator};
use datafusion::physical_expr::expressions::{BinaryExpr, Column, LikeExpr, Literal, NotExpr};
use datafusion::physical_expr::{PhysicalExpr, PhysicalExprRef, ScalarFunctionExpr};
use datafusion::physical_expr_common::datum::apply;

use days::PerDay;
use decimals::{Addition, Widening};
use text::TextTest;

pub(crate) use operator::with_kernels;

/// Returns an equivalent expression that uses kernels where it can.
pub(crate) fn accelerate(
    expr: PhysicalExprRef,
    input: &Schema,
) -> DfResult<Transformed<PhysicalExprRef>> {
    let kernel = text_kernel(&expr, input).or_else(|| PerDay::of(&expr, input).map(Kernel::PerDay));
    let kernel = kernel.or_else(|| Widening::of(&expr, input).map(Kernel::Widening));
    if let Some(kernel) = kernel {
        return Ok(Transformed::yes(Arc::new(Accelerated { original: expr, kernel })));
    }
    let is_arithmetic = (expr.downcast_ref::<ScalarFunctionExpr>())
        .is_some_and(|call| call.return_type().is_decimal());
    // Other expressions can give their operands a different input.
    if !(is_arithmetic || expr.is::<BinaryExpr>() || expr.is::<NotExpr>()) {
        return Ok(Transformed::no(expr));
    }
    let is_cheap_and = (expr.downcast_ref::<BinaryExpr>())
        .is_some_and(|both| *both.op() == Operator::And && is_cheap(both.right(), input));
    let kernel = match is_cheap_and {
        true => Some(Kernel::And),
        false => Addition::of(&expr, input).map(Kernel::Addition),
    };
    let expr = expr.map_children(|operand| accelerate(operand, input))?;
    Ok(match kernel {
        Some(kernel) => Transformed::yes(Arc::new(Accelerated { original: expr.data, kernel })),
        None => expr,
    })
}

/// Returns whether a condition compares fixed-width columns or constants, which cannot fail.
fn is_cheap(condition: &PhysicalExprRef, input: &Schema) -> bool {
    use Operator::{Eq, Gt, GtEq, Lt, LtEq, NotEq};
    let is_plain = |operand: &PhysicalExprRef| {
        (operand.is::<Column>() || operand.is::<Literal>())
            && operand.data_type(input).is_ok_and(|data_type| data_type.is_primitive())
    };
    condition.downcast_ref::<BinaryExpr>().is_some_and(|test| {
        matches!(test.op(), Eq | NotEq | Lt | LtEq | Gt | GtEq)
            && is_plain(test.left())
            && is_plain(test.right())
    })
}

fn text_kernel(expr: &PhysicalExprRef, input: &Schema) -> Option<Kernel> {
    fn constant(expr: &PhysicalExprRef) -> Option<&str> {
        expr.downcast_ref::<Literal>()?.value().try_as_str()?
    }
    let (operand, test, is_negated) = match expr.downcast_ref::<LikeExpr>() {
        Some(like) => {
            let test = TextTest::like(constant(like.pattern())?, like.case_insensitive())?;
            (like.expr(), test, like.negated())
        }
        None => {
            let both = expr.downcast_ref::<BinaryExpr>()?;
            let both = Some(both).filter(|b| matches!(b.op(), Operator::Eq | Operator::NotEq))?;
            let test = TextTest::Equals(constant(both.right())?.to_owned());
            (both.left(), test, *both.op() == Operator::NotEq)
        }
    };
    let column = operand.downcast_ref::<Column>()?.index();
    (operand.data_type(input).ok()? == DataType::Utf8).then_some(Kernel::Text {
        column,
        test,
        is_negated,
    })
}

#[derive(Debug)]
enum Kernel {
    Text {
        column: usize,
        test: TextTest,
        is_negated: bool,
    },
    PerDay(PerDay),
    Addition(Addition),
    Widening(Widening),
    /// Evaluates both operands for all rows. DataFusion would first copy every column of the rows
    /// that pass the left one.
    And,
}

/// An expression and its kernel, which may decline any batch.
#[derive(Debug)]
struct Accelerated {
    original: PhysicalExprRef,
    kernel: Kernel,
}

impl Accelerated {
    fn run_kernel(&self, batch: &RecordBatch) -> DfResult<Option<ColumnarValue>> {
        match &self.kernel {
            Kernel::Text { column, test, is_negated } => {
                let values = batch.column(*column);
                let matches = values.as_string_opt().and_then(|texts| test.matches(texts));
                let matches = matches.map(|bits| if *is_negated { !&bits } else { bits });
                Ok(matches.map(|bits| {
                    ColumnarValue::Array(Arc::new(BooleanArray::new(bits, values.logical_nulls())))
                }))
            }
            Kernel::PerDay(function) => Ok(function.evaluate(batch).map(ColumnarValue::Array)),
            Kernel::Addition(addition) => {
                let [left, right] = self.original.children()[..] else { return Ok(None) };
                let left = left.evaluate(batch)?;
                let right = right.evaluate(batch)?;
                apply(&left, &right, |left, right| addition.evaluate(left, right)).map(Some)
            }
            Kernel::Widening(cast) => Ok(cast.evaluate(batch)?.map(ColumnarValue::Array)),
            Kernel::And => {
                let [left, right] = self.original.children()[..] else { return Ok(None) };
                let left = left.evaluate(batch)?.into_array(batch.num_rows())?;
                let Some(passed) = left.as_boolean_opt() else { return Ok(None) };
                if passed.false_count() == passed.len() {
                    return Ok(Some(ColumnarValue::Array(left)));
                }
                let right = right.evaluate(batch)?.into_array(batch.num_rows())?;
                Ok(Some(ColumnarValue::Array(Arc::new(and_kleene(passed, right.as_boolean())?))))
            }
        }
    }
}

impl PhysicalExpr for Accelerated {
    fn return_field(&self, input: &Schema) -> DfResult<FieldRef> {
        self.original.return_field(input)
    }

    fn data_type(&self, input: &Schema) -> DfResult<DataType> {
        self.original.data_type(input)
    }

    fn nullable(&self, input: &Schema) -> DfResult<bool> {
        self.original.nullable(input)
    }

    fn evaluate(&self, batch: &RecordBatch) -> DfResult<ColumnarValue> {
        match self.run_kernel(batch)? {
            Some(values) => Ok(values),
            None => self.original.evaluate(batch),
        }
    }

    fn children(&self) -> Vec<&PhysicalExprRef> {
        self.original.children()
    }

    fn with_new_children(
        self: Arc<Self>,
        children: Vec<PhysicalExprRef>,
    ) -> DfResult<PhysicalExprRef> {
        Arc::clone(&self.original).with_new_children(children)
    }

    fn fmt_sql(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.original.fmt_sql(f)
    }
}

impl fmt::Display for Accelerated {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.original.fmt(f)
    }
}

impl PartialEq for Accelerated {
    fn eq(&self, other: &Self) -> bool {
        self.original.eq(&other.original)
    }
}

impl Eq for Accelerated {}

impl Hash for Accelerated {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.original.hash(state);
    }
}
