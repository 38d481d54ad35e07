//! `sum` and `avg` of intervals, which add months, days and time separately.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::datatypes::{Int64Type, IntervalMonthDayNanoType};
use arrow_array::ArrayRef;
use arrow_buffer::IntervalMonthDayNano;
use arrow_schema::{DataType, Field, FieldRef};
use datafusion::common::{ScalarValue, not_impl_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::function::{AccumulatorArgs, StateFieldsArgs};
use datafusion::logical_expr::utils::{AggregateOrderSensitivity, format_state_name};
use datafusion::logical_expr::{
    Accumulator, AggregateUDF, AggregateUDFImpl, Coercion, Documentation, GroupsAccumulator,
    ReversedUDAF, Signature, TypeSignature, TypeSignatureClass, Volatility,
};
use lakewright_proto::time::DAY_US;

use super::{INTERVAL, interval_out_of_range, scale_fields};

/// Extends DataFusion's `avg` or `sum`.
pub(crate) fn with_intervals(inner: Arc<AggregateUDF>) -> Arc<AggregateUDF> {
    let mut forms = match inner.signature().type_signature.clone() {
        TypeSignature::OneOf(forms) => forms,
        only => vec![only],
    };
    // The typing pass converts times to intervals.
    for class in [TypeSignatureClass::Interval, TypeSignatureClass::Time] {
        forms.push(TypeSignature::Coercible(vec![Coercion::new_exact(class)]));
    }
    Arc::new(Total(inner, Signature::one_of(forms, Volatility::Immutable)).into())
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct Total(Arc<AggregateUDF>, Signature);

fn is_interval(result: &Field) -> bool {
    *result.data_type() == INTERVAL
}

impl AggregateUDFImpl for Total {
    fn name(&self) -> &str {
        self.0.name()
    }

    fn aliases(&self) -> &[String] {
        self.0.aliases()
    }

    fn signature(&self) -> &Signature {
        &self.1
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        if types == [INTERVAL] || matches!(types, [DataType::Time64(_)]) {
            Ok(INTERVAL)
        } else {
            self.0.return_type(types)
        }
    }

    fn state_fields(&self, args: StateFieldsArgs<'_>) -> DfResult<Vec<FieldRef>> {
        if !is_interval(&args.return_field) {
            return self.0.state_fields(args);
        }
        let field =
            |part| Arc::new(Field::new(format_state_name(args.name, part), DataType::Int64, true));
        Ok(["count", "months", "days", "microseconds"].map(field).into())
    }

    fn accumulator(&self, args: AccumulatorArgs<'_>) -> DfResult<Box<dyn Accumulator>> {
        match is_interval(&args.return_field) {
            false => self.0.accumulator(args),
            true if args.is_distinct => not_impl_err!("DISTINCT in a sum or average of intervals"),
            true => Ok(Box::new(Sums { is_mean: self.name() == "avg", parts: [0; 4] })),
        }
    }

    fn create_sliding_accumulator(
        &self,
        args: AccumulatorArgs<'_>,
    ) -> DfResult<Box<dyn Accumulator>> {
        match is_interval(&args.return_field) {
            true => self.accumulator(args),
            false => self.0.create_sliding_accumulator(args),
        }
    }

    fn groups_accumulator_supported(&self, args: AccumulatorArgs<'_>) -> bool {
        !is_interval(&args.return_field) && self.0.groups_accumulator_supported(args)
    }

    fn create_groups_accumulator(
        &self,
        args: AccumulatorArgs<'_>,
    ) -> DfResult<Box<dyn GroupsAccumulator>> {
        self.0.create_groups_accumulator(args)
    }

    fn reverse_expr(&self) -> ReversedUDAF {
        self.0.reverse_udf()
    }

    fn order_sensitivity(&self) -> AggregateOrderSensitivity {
        self.0.order_sensitivity()
    }

    fn documentation(&self) -> Option<&Documentation> {
        self.0.documentation()
    }
}

#[derive(Debug)]
struct Sums {
    is_mean: bool,
    /// In the order of the state fields.
    parts: [i64; 4],
}

impl Sums {
    fn add(&mut self, spans: &ArrayRef, sign: i64) -> DfResult<()> {
        for span in spans.as_primitive::<IntervalMonthDayNanoType>().iter().flatten() {
            let span_parts =
                [1, i64::from(span.months), i64::from(span.days), span.nanoseconds / 1_000];
            for (sum, part) in self.parts.iter_mut().zip(span_parts) {
                *sum = sum.checked_add(sign * part).ok_or_else(interval_out_of_range)?;
            }
        }
        Ok(())
    }
}

impl Accumulator for Sums {
    fn update_batch(&mut self, values: &[ArrayRef]) -> DfResult<()> {
        self.add(&values[0], 1)
    }

    fn retract_batch(&mut self, values: &[ArrayRef]) -> DfResult<()> {
        self.add(&values[0], -1)
    }

    fn supports_retract_batch(&self) -> bool {
        true
    }

    fn merge_batch(&mut self, states: &[ArrayRef]) -> DfResult<()> {
        for (sum, parts) in self.parts.iter_mut().zip(states) {
            let mut parts = parts.as_primitive::<Int64Type>().iter().flatten();
            *sum = parts.try_fold(*sum, i64::checked_add).ok_or_else(interval_out_of_range)?;
        }
        Ok(())
    }

    fn state(&mut self) -> DfResult<Vec<ScalarValue>> {
        Ok(self.parts.map(ScalarValue::from).into())
    }

    fn evaluate(&mut self) -> DfResult<ScalarValue> {
        let [count, months, days, micros] = self.parts;
        let result = || match self.is_mean {
            true => scale_fields([months, days, micros].map(|sum| sum as f64 / count as f64)),
            false => {
                // The time of an interval holds only 292 years.
                let carried = if micros.checked_mul(1_000).is_some() { 0 } else { micros / DAY_US };
                Some(IntervalMonthDayNano::new(
                    months.try_into().ok()?,
                    days.checked_add(carried)?.try_into().ok()?,
                    (micros - carried * DAY_US) * 1_000,
                ))
            }
        };
        let span = (count > 0).then(|| result().ok_or_else(interval_out_of_range));
        span.transpose().map(ScalarValue::IntervalMonthDayNano)
    }

    fn size(&self) -> usize {
        size_of_val(self)
    }
}
