//! `percentile_cont` with full-precision interpolation. DataFusion's version keeps six digits.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::cast;
use arrow::datatypes::Float64Type;
use arrow_array::ArrayRef;
use arrow_schema::{DataType, Field, FieldRef, TimeUnit};
use datafusion::common::{ScalarValue, exec_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions_aggregate::percentile_cont::percentile_cont_udaf;
use datafusion::logical_expr::function::{AccumulatorArgs, StateFieldsArgs};
use datafusion::logical_expr::utils::format_state_name;
use datafusion::logical_expr::{
    Accumulator, AggregateUDF, AggregateUDFImpl, Signature, Volatility,
};
use datafusion::physical_expr::expressions::Literal;

/// Returns the replacement for DataFusion's `percentile_cont`.
pub(super) fn percentile_cont() -> AggregateUDF {
    AggregateUDF::from(PercentileCont(
        percentile_cont_udaf(),
        Signature::user_defined(Volatility::Immutable),
    ))
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct PercentileCont(Arc<AggregateUDF>, Signature);

impl AggregateUDFImpl for PercentileCont {
    fn name(&self) -> &str {
        self.0.name()
    }

    fn aliases(&self) -> &[String] {
        self.0.aliases()
    }

    fn signature(&self) -> &Signature {
        &self.1
    }

    fn coerce_types(&self, types: &[DataType]) -> DfResult<Vec<DataType>> {
        Ok(vec![self.return_type(types)?, DataType::Float64])
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        match types {
            [DataType::Duration(_) | DataType::Interval(_), _] => {
                Ok(DataType::Duration(TimeUnit::Microsecond))
            }
            [value, _] if value.is_numeric() || value.is_null() => Ok(DataType::Float64),
            _ => plan_err!("percentile_cont requires a fraction, and numbers or intervals"),
        }
    }

    fn state_fields(&self, args: StateFieldsArgs<'_>) -> DfResult<Vec<FieldRef>> {
        let values = DataType::new_list(DataType::Float64, true);
        Ok(vec![Arc::new(Field::new(format_state_name(args.name, "values"), values, true))])
    }

    fn accumulator(&self, args: AccumulatorArgs<'_>) -> DfResult<Box<dyn Accumulator>> {
        if args.is_distinct {
            return exec_err!("percentile_cont does not support DISTINCT");
        }
        let fraction = args
            .exprs
            .get(1)
            .and_then(|fraction| fraction.downcast_ref::<Literal>())
            .map(|fraction| fraction.value().cast_to(&DataType::Float64));
        let Some(Ok(ScalarValue::Float64(Some(fraction)))) = fraction else {
            return exec_err!("percentile_cont requires a constant from 0 to 1, such as 0.5");
        };
        if !(0.0..=1.0).contains(&fraction) {
            return exec_err!(
                "percentile_cont requires a fraction from 0 to 1, but got {fraction}"
            );
        }
        let is_descending = args.order_bys.first().is_some_and(|by| by.options.descending);
        Ok(Box::new(PercentileAccumulator {
            values: Vec::new(),
            is_interval: args.return_field.data_type().is_temporal(),
            fraction: if is_descending { 1.0 - fraction } else { fraction },
        }))
    }

    fn supports_within_group_clause(&self) -> bool {
        true
    }
}

/// Accumulates all values for the requested percentile.
#[derive(Debug)]
struct PercentileAccumulator {
    values: Vec<f64>,
    is_interval: bool,
    fraction: f64,
}

impl Accumulator for PercentileAccumulator {
    fn update_batch(&mut self, values: &[ArrayRef]) -> DfResult<()> {
        let values = cast(&values[0], &DataType::Float64)?;
        self.values.extend(values.as_primitive::<Float64Type>().iter().flatten());
        Ok(())
    }

    fn merge_batch(&mut self, states: &[ArrayRef]) -> DfResult<()> {
        for values in states[0].as_list::<i32>().iter().flatten() {
            self.update_batch(&[values])?;
        }
        Ok(())
    }

    fn state(&mut self) -> DfResult<Vec<ScalarValue>> {
        let values: Vec<ScalarValue> =
            std::mem::take(&mut self.values).into_iter().map(ScalarValue::from).collect();
        Ok(vec![ScalarValue::List(ScalarValue::new_list_nullable(&values, &DataType::Float64))])
    }

    fn evaluate(&mut self) -> DfResult<ScalarValue> {
        let value = between(&mut self.values, self.fraction);
        Ok(match self.is_interval {
            true => ScalarValue::DurationMicrosecond(value.map(|micros| micros.round() as i64)),
            false => ScalarValue::Float64(value),
        })
    }

    fn size(&self) -> usize {
        size_of_val(self) + self.values.capacity() * size_of::<f64>()
    }
}

/// Sorts the values and interpolates linearly at the given fraction.
pub(super) fn between(values: &mut [f64], fraction: f64) -> Option<f64> {
    values.sort_unstable_by(f64::total_cmp);
    let place = fraction * values.len().checked_sub(1)? as f64;
    let low = values[place.floor() as usize];
    let high = values[place.ceil() as usize];
    Some(low + (high - low) * place.fract())
}
