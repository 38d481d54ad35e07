//! Computes a function of one date column, such as its month, once per day instead of once per row.

use std::sync::Arc;

use arrow::compute::{max, min, take};
use arrow_array::cast::AsArray as _;
use arrow_array::types::Date32Type;
use arrow_array::{Array as _, ArrayRef, Date32Array, RecordBatch, UInt32Array};
use arrow_schema::{DataType, Schema, SchemaRef};
use datafusion::common::tree_node::TreeNode as _;
use datafusion::logical_expr::Volatility;
use datafusion::physical_expr::expressions::{CastExpr, Column, Literal};
use datafusion::physical_expr::utils::{collect_columns, reassign_expr_columns};
use datafusion::physical_expr::{PhysicalExprRef, ScalarFunctionExpr};

/// Longer text is left to its function, which limits the memory of its result.
const MAX_TEXT_BYTES: usize = 64;

#[derive(Debug)]
pub(super) struct PerDay {
    column: usize,
    /// The expression, rewritten to read a batch that has only the date.
    function: PhysicalExprRef,
    schema: SchemaRef,
}

impl PerDay {
    pub fn of(expr: &PhysicalExprRef, input: &Schema) -> Option<Self> {
        let is_pure = |part: &PhysicalExprRef| match part.downcast_ref::<ScalarFunctionExpr>() {
            Some(call) => call.fun().signature().volatility == Volatility::Immutable,
            None => part.is::<CastExpr>() || part.is::<Column>() || part.is::<Literal>(),
        };
        // A scan casts a date to its own type if only the metadata of its field differs.
        let is_copy = (expr.downcast_ref::<CastExpr>()).is_some_and(|cast| {
            cast.expr().is::<Column>() && *cast.cast_type() == DataType::Date32
        });
        if is_copy || expr.children().is_empty() || expr.exists(|part| Ok(!is_pure(part))).ok()? {
            return None;
        }
        let [column] = <[Column; 1]>::try_from(Vec::from_iter(collect_columns(expr))).ok()?;
        let field = input.fields().get(column.index())?;
        let result = expr.data_type(input).ok()?;
        if *field.data_type() != DataType::Date32
            || !(result.is_primitive() || result == DataType::Utf8)
        {
            return None;
        }
        let schema = Arc::new(Schema::new([Arc::clone(field)]));
        let function = reassign_expr_columns(Arc::clone(expr), &schema).ok()?;
        Some(Self { column: column.index(), function, schema })
    }

    /// Returns `None` if the dates are far apart, or if the function fails for a day between them.
    pub fn evaluate(&self, batch: &RecordBatch) -> Option<ArrayRef> {
        let dates = batch.column(self.column).as_primitive_opt::<Date32Type>()?;
        let (first, last) = min(dates).zip(max(dates))?;
        if last.abs_diff(first) as usize >= dates.len() / 2 {
            return None;
        }
        let null = (dates.null_count() > 0).then_some(None);
        let days: Date32Array = (first..=last).map(Some).chain(null).collect();
        let count = days.len();
        let days = RecordBatch::try_new(Arc::clone(&self.schema), vec![Arc::new(days)]).ok()?;
        let results = self.function.evaluate(&days).ok()?.into_array(count).ok()?;
        let texts = results.as_string_opt::<i32>();
        if texts.is_some_and(|all| all.offsets().lengths().any(|bytes| bytes > MAX_TEXT_BYTES)) {
            return None;
        }
        let mut positions: Vec<u32> =
            dates.values().iter().map(|day| day.wrapping_sub(first) as u32).collect();
        if let Some(valid) = dates.nulls() {
            (!valid.inner()).set_indices().for_each(|row| positions[row] = count as u32 - 1);
        }
        take(&results, &UInt32Array::from(positions), None).ok()
    }
}
