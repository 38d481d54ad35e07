//! The window function `amortize(amount, start, end, carries)`, which spreads amounts over months.
//!
//! Each result depends on the rounded result of the previous row. In SQL that needs a recursive
//! query, which cannot spill and repeats its joins once per row of the longest partition.

use std::ops::Range;

use arrow_array::{Array as _, ArrayRef, Date32Array};
use arrow_schema::{DataType, Field, FieldRef};
use chrono::{Datelike as _, Months, NaiveDate};
use datafusion::common::ScalarValue;
use datafusion::common::cast::{as_boolean_array, as_date32_array, as_int64_array};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::logical_expr::function::{PartitionEvaluatorArgs, WindowUDFFieldArgs};
use datafusion::logical_expr::{
    PartitionEvaluator, Signature, Volatility, WindowUDF, WindowUDFImpl,
};

/// The number of days that count as a month.
const MONTH: i128 = 30;

/// Returns the function.
pub fn amortize() -> WindowUDF {
    let types = vec![DataType::Int64, DataType::Date32, DataType::Date32, DataType::Boolean];
    WindowUDF::from(Amortize(Signature::exact(types, Volatility::Immutable)))
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct Amortize(Signature);

impl WindowUDFImpl for Amortize {
    fn name(&self) -> &'static str {
        "amortize"
    }

    fn signature(&self) -> &Signature {
        &self.0
    }

    fn partition_evaluator(
        &self,
        _: PartitionEvaluatorArgs<'_>,
    ) -> DfResult<Box<dyn PartitionEvaluator>> {
        Ok(Box::<Term>::default())
    }

    fn field(&self, args: WindowUDFFieldArgs<'_>) -> DfResult<FieldRef> {
        Ok(Field::new(args.name(), DataType::Int64, true).into())
    }
}

/// The previous row's result and end.
#[derive(Debug, Default)]
struct Term {
    monthly: Option<i64>,
    end: Option<NaiveDate>,
}

impl Term {
    /// Returns the monthly amount of the next term, or `None` if it depends on an unknown amount.
    fn next(
        &self,
        amount: Option<i64>,
        start: NaiveDate,
        end: Option<NaiveDate>,
        carries: bool,
    ) -> Option<i128> {
        let Some(length) = thirtieths(start, end) else { return Some(0) };
        let carried = match thirtieths(start, self.end).filter(|_| carries) {
            Some(left) => i128::from(self.monthly?) * left,
            None => 0,
        };
        let total = (carried + i128::from(amount?) * MONTH).max(0);
        Some((2 * total + length) / (2 * length))
    }
}

impl PartitionEvaluator for Term {
    fn evaluate(&mut self, values: &[ArrayRef], range: &Range<usize>) -> DfResult<ScalarValue> {
        let [amounts, starts, ends, carries, ..] = values else {
            return Err(DataFusionError::Execution("amortize requires four arguments".into()));
        };
        let row = range.start;
        let date = |days: &Date32Array| days.value_as_date(row).filter(|_| days.is_valid(row));
        let start = date(as_date32_array(starts)?);
        let end = date(as_date32_array(ends)?);
        let amounts = as_int64_array(amounts)?;
        let carries = as_boolean_array(carries)?;
        let amount = amounts.is_valid(row).then(|| amounts.value(row));
        let carries = carries.is_valid(row) && carries.value(row);
        let monthly = start.and_then(|start| self.next(amount, start, end, carries));
        let monthly = monthly.map(i64::try_from).transpose().map_err(|_| {
            DataFusionError::Execution("the result of amortize is out of range for bigint".into())
        })?;
        *self = Self { monthly, end };
        Ok(ScalarValue::Int64(monthly))
    }

    fn is_causal(&self) -> bool {
        true
    }

    fn supports_bounded_execution(&self) -> bool {
        true
    }
}

/// Counts 30 for each whole calendar month and 1 for each remaining day. Returns `None` for a
/// period that is empty or has no end.
fn thirtieths(start: NaiveDate, end: Option<NaiveDate>) -> Option<i128> {
    let end = end.filter(|end| *end > start)?;
    let most = end.year().abs_diff(start.year()) * 12 + end.month() - start.month();
    (0..=most).rev().find_map(|whole| {
        let reached = start.checked_add_months(Months::new(whole)).filter(|day| *day <= end)?;
        Some(i128::from(whole) * MONTH + i128::from((end - reached).num_days()))
    })
}
