//! Adds and subtracts decimals whose digits fit in 64 bits, as nearly all amounts do. Arrow aligns
//! their scales with two checked 128-bit multiplications per row.
//!
//! Also converts the integers of a `sum` or `avg` to decimals, without Arrow's check of each value.

use std::sync::Arc;

use arrow::compute::kernels::numeric::{add, sub};
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Decimal128Type, Int64Type};
use arrow_array::{Array as _, ArrayRef, Datum, Decimal128Array, RecordBatch};
use arrow_buffer::NullBuffer;
use arrow_schema::{ArrowError, DataType, Schema};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{ColumnarValue, Operator};
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_expr::expressions::{BinaryExpr, CastExpr};

/// A cast of 64-bit integers to decimals that hold them all.
#[derive(Debug)]
pub(super) struct Widening {
    integers: PhysicalExprRef,
    result: DataType,
}

impl Widening {
    pub fn of(expr: &PhysicalExprRef, input: &Schema) -> Option<Self> {
        let cast = expr.downcast_ref::<CastExpr>()?;
        let fits = matches!(cast.cast_type(), DataType::Decimal128(19.., 0))
            && cast.expr().data_type(input).ok()? == DataType::Int64;
        fits.then(|| Self { integers: Arc::clone(cast.expr()), result: cast.cast_type().clone() })
    }

    /// Returns `None` for a constant.
    pub fn evaluate(&self, batch: &RecordBatch) -> DfResult<Option<ArrayRef>> {
        let ColumnarValue::Array(values) = self.integers.evaluate(batch)? else { return Ok(None) };
        let Some(integers) = values.as_primitive_opt::<Int64Type>() else { return Ok(None) };
        let decimals: Decimal128Array = integers.unary(i128::from);
        Ok(Some(Arc::new(decimals.with_data_type(self.result.clone()))))
    }
}

#[derive(Debug)]
pub(super) struct Addition {
    result: DataType,
    scale: i8,
    subtracts: bool,
}

impl Addition {
    pub fn of(expr: &PhysicalExprRef, input: &Schema) -> Option<Self> {
        let subtracts = match expr.downcast_ref::<BinaryExpr>()?.op() {
            Operator::Plus => false,
            Operator::Minus => true,
            _ => return None,
        };
        let result = expr.data_type(input).ok()?;
        let DataType::Decimal128(_, scale) = result else { return None };
        Some(Self { result, scale, subtracts })
    }

    pub fn evaluate(&self, left: &dyn Datum, right: &dyn Datum) -> Result<ArrayRef, ArrowError> {
        match self.of_small(left, right) {
            Some(sums) => Ok(Arc::new(sums)),
            None if self.subtracts => sub(left, right),
            None => add(left, right),
        }
    }

    fn of_small(&self, left: &dyn Datum, right: &dyn Datum) -> Option<Decimal128Array> {
        let left = left.get().0.as_primitive_opt::<Decimal128Type>()?;
        let right = right.get().0.as_primitive_opt::<Decimal128Type>()?;
        let factor = |of: &Decimal128Array| {
            10_i64.checked_pow(u32::try_from(self.scale.checked_sub(of.scale())?).ok()?)
        };
        let sign: i64 = if self.subtracts { -1 } else { 1 };
        let left_factor = factor(left)?;
        let right_factor = sign * factor(right)?;
        let mut fits = true;
        // The factors are below 2^60, so this cannot overflow.
        let mut sum = |a: i128, b: i128| {
            let small_a = i128::from(a as i64);
            let small_b = i128::from(b as i64);
            fits &= (small_a == a) & (small_b == b);
            small_a * i128::from(left_factor) + small_b * i128::from(right_factor)
        };
        let lefts: &[i128] = left.values();
        let rights: &[i128] = right.values();
        let (sums, nulls): (Vec<i128>, Option<NullBuffer>) = match (lefts, rights) {
            _ if lefts.len() == rights.len() => (
                lefts.iter().zip(rights).map(|(a, b)| sum(*a, *b)).collect(),
                NullBuffer::union(left.nulls(), right.nulls()),
            ),
            (&[a], _) if left.is_valid(0) => {
                (rights.iter().map(|b| sum(a, *b)).collect(), right.nulls().cloned())
            }
            (_, &[b]) if right.is_valid(0) => {
                (lefts.iter().map(|a| sum(*a, b)).collect(), left.nulls().cloned())
            }
            _ => return None,
        };
        fits.then(|| Decimal128Array::new(sums.into(), nulls).with_data_type(self.result.clone()))
    }
}
