//! Variants of DataFusion's aggregates that replace them once the argument types are known.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::datatypes::Float64Type;
use arrow_array::{ArrayRef, BooleanArray};
use arrow_schema::{DataType, Field, FieldRef};
use datafusion::common::ScalarValue;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::function::{AccumulatorArgs, StateFieldsArgs};
use datafusion::logical_expr::utils::AggregateOrderSensitivity;
use datafusion::logical_expr::{
    Accumulator, AggregateUDF, AggregateUDFImpl, ColumnarValue, EmitTo, GroupsAccumulator,
    Signature,
};
use datafusion_functions_aggregate_common::aggregate::groups_accumulator::prim_op::PrimitiveGroupsAccumulator;
use serde::{Deserialize, Serialize};

use super::exact;
use crate::functions::finished::{over_distinct, Finished};

/// A change to an aggregate. The optimizer cannot reverse the window frame of any variant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) enum Variant {
    /// `avg` of decimals, rounded instead of truncated.
    RoundedAverage,
    /// `sum` of floats that represent decimals.
    ExactSum,
    /// `median` of decimals that have one more place than this precision and scale.
    RoundedMedian(u8, i8),
    /// `regr_r2` that is 1 instead of NULL if only the dependent values are constant.
    ConstantFit,
    /// One accumulator per group. The vectorized `corr` loses all precision for large values, and
    /// the vectorized `bit_xor` ignores DISTINCT.
    PerGroup,
    /// No other change.
    Irreversible,
}

impl Variant {
    /// Returns this variant of a function.
    pub(crate) fn of(self, function: &Arc<AggregateUDF>) -> Arc<AggregateUDF> {
        Arc::new(Varied { inner: Arc::clone(function), variant: self }.into())
    }
}

#[derive(Debug, PartialEq, Eq, Hash)]
pub(crate) struct Varied {
    pub(crate) inner: Arc<AggregateUDF>,
    pub(crate) variant: Variant,
}

impl AggregateUDFImpl for Varied {
    fn name(&self) -> &str {
        self.inner.name()
    }

    fn signature(&self) -> &Signature {
        self.inner.signature()
    }

    fn coerce_types(&self, types: &[DataType]) -> DfResult<Vec<DataType>> {
        self.inner.coerce_types(types)
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        match self.variant {
            Variant::RoundedMedian(precision, scale) => Ok(DataType::Decimal128(precision, scale)),
            _ => self.inner.return_type(types),
        }
    }

    fn return_field(&self, args: &[FieldRef]) -> DfResult<FieldRef> {
        match self.variant {
            Variant::RoundedMedian(..) => {
                Ok(Arc::new(Field::new(self.name(), self.return_type(&[])?, true)))
            }
            _ => self.inner.return_field(args),
        }
    }

    fn state_fields(&self, args: StateFieldsArgs<'_>) -> DfResult<Vec<FieldRef>> {
        self.inner.state_fields(args)
    }

    fn default_value(&self, data_type: &DataType) -> DfResult<ScalarValue> {
        self.inner.default_value(data_type)
    }

    fn order_sensitivity(&self) -> AggregateOrderSensitivity {
        AggregateOrderSensitivity::Insensitive
    }

    fn accumulator(&self, args: AccumulatorArgs<'_>) -> DfResult<Box<dyn Accumulator>> {
        Ok(match self.variant {
            Variant::RoundedAverage | Variant::RoundedMedian(..) => {
                Box::new(Rounded::new(args, |a| self.inner.accumulator(a))?)
            }
            Variant::ExactSum if args.is_distinct => Box::new(Finished {
                inner: self.inner.accumulator(args)?,
                finish: over_distinct::<ExactSum>,
            }),
            Variant::ExactSum => Box::new(ExactSum(None)),
            Variant::ConstantFit => {
                Box::new(Finished { inner: self.inner.accumulator(args)?, finish: fit })
            }
            Variant::PerGroup | Variant::Irreversible => self.inner.accumulator(args)?,
        })
    }

    fn groups_accumulator_supported(&self, args: AccumulatorArgs<'_>) -> bool {
        !matches!(self.variant, Variant::PerGroup | Variant::ConstantFit)
            && self.inner.groups_accumulator_supported(args)
    }

    fn create_groups_accumulator(
        &self,
        args: AccumulatorArgs<'_>,
    ) -> DfResult<Box<dyn GroupsAccumulator>> {
        Ok(match self.variant {
            Variant::RoundedAverage | Variant::RoundedMedian(..) => {
                Box::new(Rounded::new(args, |a| self.inner.create_groups_accumulator(a))?)
            }
            Variant::ExactSum => Box::new(PrimitiveGroupsAccumulator::<Float64Type, _>::new(
                &DataType::Float64,
                |sum: &mut f64, value: f64| *sum = exact::add(*sum, value),
            )),
            _ => self.inner.create_groups_accumulator(args)?,
        })
    }
}

fn fit(regression: &mut dyn Accumulator) -> DfResult<ScalarValue> {
    use ScalarValue::Float64;
    match regression.state()?.as_slice() {
        [.., Float64(Some(sxx)), Float64(Some(syy)), _] if *sxx > 0.0 && *syy == 0.0 => {
            Ok(Float64(Some(1.0)))
        }
        _ => regression.evaluate(),
    }
}

#[derive(Debug, Default)]
struct ExactSum(Option<f64>);

impl Accumulator for ExactSum {
    fn update_batch(&mut self, values: &[ArrayRef]) -> DfResult<()> {
        let values = values[0].as_primitive::<Float64Type>().iter().flatten();
        self.0 = self.0.into_iter().chain(values).reduce(exact::add);
        Ok(())
    }

    fn merge_batch(&mut self, states: &[ArrayRef]) -> DfResult<()> {
        self.update_batch(states)
    }

    fn evaluate(&mut self) -> DfResult<ScalarValue> {
        Ok(ScalarValue::Float64(self.0))
    }

    fn state(&mut self) -> DfResult<Vec<ScalarValue>> {
        Ok(vec![self.evaluate()?])
    }

    fn size(&self) -> usize {
        size_of_val(self)
    }
}

/// Computes one more decimal place than the result has, and rounds by casting.
#[derive(Debug)]
struct Rounded<A> {
    inner: A,
    result: DataType,
}

impl<A> Rounded<A> {
    fn new(
        mut args: AccumulatorArgs<'_>,
        create: impl FnOnce(AccumulatorArgs<'_>) -> DfResult<A>,
    ) -> DfResult<Self> {
        let result = args.return_field.data_type().clone();
        if let DataType::Decimal128(_, scale) = result {
            args.return_field = Arc::new(Field::new("", DataType::Decimal128(38, scale + 1), true));
        }
        Ok(Self { inner: create(args)?, result })
    }
}

impl Accumulator for Rounded<Box<dyn Accumulator>> {
    fn update_batch(&mut self, values: &[ArrayRef]) -> DfResult<()> {
        self.inner.update_batch(values)
    }

    fn merge_batch(&mut self, states: &[ArrayRef]) -> DfResult<()> {
        self.inner.merge_batch(states)
    }

    fn evaluate(&mut self) -> DfResult<ScalarValue> {
        self.inner.evaluate()?.cast_to(&self.result)
    }

    fn state(&mut self) -> DfResult<Vec<ScalarValue>> {
        self.inner.state()
    }

    fn size(&self) -> usize {
        self.inner.size()
    }
}

impl GroupsAccumulator for Rounded<Box<dyn GroupsAccumulator>> {
    fn update_batch(
        &mut self,
        values: &[ArrayRef],
        groups: &[usize],
        filter: Option<&BooleanArray>,
        total: usize,
    ) -> DfResult<()> {
        self.inner.update_batch(values, groups, filter, total)
    }

    fn merge_batch(
        &mut self,
        values: &[ArrayRef],
        groups: &[usize],
        filter: Option<&BooleanArray>,
        total: usize,
    ) -> DfResult<()> {
        self.inner.merge_batch(values, groups, filter, total)
    }

    fn evaluate(&mut self, emit: EmitTo) -> DfResult<ArrayRef> {
        ColumnarValue::Array(self.inner.evaluate(emit)?).cast_to(&self.result, None)?.into_array(0)
    }

    fn state(&mut self, emit: EmitTo) -> DfResult<Vec<ArrayRef>> {
        self.inner.state(emit)
    }

    fn convert_to_state(
        &self,
        values: &[ArrayRef],
        filter: Option<&BooleanArray>,
    ) -> DfResult<Vec<ArrayRef>> {
        self.inner.convert_to_state(values, filter)
    }

    fn supports_convert_to_state(&self) -> bool {
        self.inner.supports_convert_to_state()
    }

    fn size(&self) -> usize {
        self.inner.size()
    }
}
