//! An integer `sum` that fails on 64-bit overflow. DataFusion's wraps around.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::datatypes::Int64Type;
use arrow_array::{Array as _, ArrayRef, BooleanArray};
use arrow_schema::{DataType, FieldRef};
use datafusion::common::{exec_err, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::functions_aggregate::sum::sum_udaf;
use datafusion::logical_expr::expr::AggregateFunction;
use datafusion::logical_expr::function::{AccumulatorArgs, StateFieldsArgs};
use datafusion::logical_expr::utils::AggregateOrderSensitivity;
use datafusion::logical_expr::{
    Accumulator, AggregateUDF, AggregateUDFImpl, Documentation, EmitTo, Expr, GroupsAccumulator,
    Operator, ReversedUDAF, SetMonotonicity, Signature,
};
use datafusion_functions_aggregate_common::aggregate::groups_accumulator::prim_op::PrimitiveGroupsAccumulator;

use super::finished::{over_distinct, Finished};

/// Field metadata key that marks an integer sum. PostgreSQL returns `numeric` for it, so division
/// must not truncate.
pub const TOTAL: &str = "lakewright.total";

/// Returns the replacement for DataFusion's `sum`.
pub fn sum() -> AggregateUDF {
    AggregateUDF::from(Sum(sum_udaf()))
}

fn overflow_error<T>() -> DfResult<T> {
    exec_err!("sum is out of range for a 64-bit integer; cast the values to decimal(38, 0)")
}

/// Delegates to DataFusion's `sum` for all types except integers.
#[derive(Debug, PartialEq, Eq, Hash)]
struct Sum(Arc<AggregateUDF>);

fn has_integer_type(args: &AccumulatorArgs<'_>) -> bool {
    !args.is_distinct && *args.return_field.data_type() == DataType::Int64
}

impl AggregateUDFImpl for Sum {
    fn name(&self) -> &str {
        self.0.name()
    }

    fn signature(&self) -> &Signature {
        self.0.signature()
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        self.0.return_type(types)
    }

    fn return_field(&self, args: &[FieldRef]) -> DfResult<FieldRef> {
        let field = self.0.return_field(args)?;
        if *field.data_type() != DataType::Int64 {
            return Ok(field);
        }
        Ok(Arc::new(
            field.as_ref().clone().with_metadata([(TOTAL.to_owned(), String::new())].into()),
        ))
    }

    fn state_fields(&self, args: StateFieldsArgs<'_>) -> DfResult<Vec<FieldRef>> {
        self.0.state_fields(args)
    }

    fn accumulator(&self, args: AccumulatorArgs<'_>) -> DfResult<Box<dyn Accumulator>> {
        if has_integer_type(&args) {
            Ok(Box::<Total>::default())
        } else if *args.return_field.data_type() == DataType::Int64 {
            Ok(Box::new(Finished {
                inner: self.0.accumulator(args)?,
                finish: over_distinct::<Total>,
            }))
        } else {
            self.0.accumulator(args)
        }
    }

    fn create_sliding_accumulator(
        &self,
        args: AccumulatorArgs<'_>,
    ) -> DfResult<Box<dyn Accumulator>> {
        if has_integer_type(&args) {
            Ok(Box::<Total>::default())
        } else {
            self.0.create_sliding_accumulator(args)
        }
    }

    fn groups_accumulator_supported(&self, args: AccumulatorArgs<'_>) -> bool {
        self.0.groups_accumulator_supported(args)
    }

    fn create_groups_accumulator(
        &self,
        args: AccumulatorArgs<'_>,
    ) -> DfResult<Box<dyn GroupsAccumulator>> {
        if has_integer_type(&args) {
            Ok(Box::new(Totals::new()))
        } else {
            self.0.create_groups_accumulator(args)
        }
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

    fn set_monotonicity(&self, data_type: &DataType) -> SetMonotonicity {
        self.0.inner().set_monotonicity(data_type)
    }

    fn simplify_expr_op_literal(
        &self,
        call: &AggregateFunction,
        arg: &Expr,
        op: Operator,
        lit: &Expr,
        is_left: bool,
    ) -> DfResult<Option<Expr>> {
        self.0.inner().simplify_expr_op_literal(call, arg, op, lit, is_left)
    }
}

/// Accumulates in 128 bits, so that intermediate sums cannot overflow.
#[derive(Debug, Default)]
struct Total {
    sum: i128,
    values: i64,
}

impl Total {
    fn add(&mut self, values: &[ArrayRef], sign: i64) {
        let Some(values) = values.first() else { return };
        let values = values.as_primitive::<Int64Type>();
        self.values += sign * (values.len() - values.null_count()) as i64;
        let sum: i128 = match values.null_count() {
            0 => values.values().iter().map(|v| i128::from(*v)).sum(),
            _ => values.iter().flatten().map(i128::from).sum(),
        };
        self.sum += i128::from(sign) * sum;
    }
}

impl Accumulator for Total {
    fn update_batch(&mut self, values: &[ArrayRef]) -> DfResult<()> {
        self.add(values, 1);
        Ok(())
    }

    fn retract_batch(&mut self, values: &[ArrayRef]) -> DfResult<()> {
        self.add(values, -1);
        Ok(())
    }

    fn supports_retract_batch(&self) -> bool {
        true
    }

    fn merge_batch(&mut self, states: &[ArrayRef]) -> DfResult<()> {
        self.add(states, 1);
        Ok(())
    }

    fn evaluate(&mut self) -> DfResult<ScalarValue> {
        match i64::try_from(self.sum) {
            Ok(sum) => Ok(ScalarValue::Int64((self.values > 0).then_some(sum))),
            Err(_) => overflow_error(),
        }
    }

    fn state(&mut self) -> DfResult<Vec<ScalarValue>> {
        Ok(vec![self.evaluate()?])
    }

    fn size(&self) -> usize {
        size_of_val(self)
    }
}

/// DataFusion's grouped accumulator with an overflow flag.
struct Totals {
    sums: Box<dyn GroupsAccumulator>,
    overflowed: Arc<AtomicBool>,
}

impl Totals {
    fn new() -> Self {
        let overflowed = Arc::new(AtomicBool::new(false));
        let note = Arc::clone(&overflowed);
        let add = move |sum: &mut i64, value: i64| {
            let (added, overflows) = sum.overflowing_add(value);
            *sum = added;
            if overflows {
                note.store(true, Ordering::Relaxed);
            }
        };
        Self {
            sums: Box::new(PrimitiveGroupsAccumulator::<Int64Type, _>::new(&DataType::Int64, add)),
            overflowed,
        }
    }

    fn checked(&self) -> DfResult<()> {
        if self.overflowed.load(Ordering::Relaxed) {
            overflow_error()
        } else {
            Ok(())
        }
    }
}

impl GroupsAccumulator for Totals {
    fn update_batch(
        &mut self,
        values: &[ArrayRef],
        groups: &[usize],
        filter: Option<&BooleanArray>,
        total: usize,
    ) -> DfResult<()> {
        self.sums.update_batch(values, groups, filter, total)?;
        self.checked()
    }

    fn merge_batch(
        &mut self,
        values: &[ArrayRef],
        groups: &[usize],
        filter: Option<&BooleanArray>,
        total: usize,
    ) -> DfResult<()> {
        self.sums.merge_batch(values, groups, filter, total)?;
        self.checked()
    }

    fn evaluate(&mut self, emit: EmitTo) -> DfResult<ArrayRef> {
        self.sums.evaluate(emit)
    }

    fn state(&mut self, emit: EmitTo) -> DfResult<Vec<ArrayRef>> {
        self.sums.state(emit)
    }

    fn convert_to_state(
        &self,
        values: &[ArrayRef],
        filter: Option<&BooleanArray>,
    ) -> DfResult<Vec<ArrayRef>> {
        self.sums.convert_to_state(values, filter)
    }

    fn supports_convert_to_state(&self) -> bool {
        self.sums.supports_convert_to_state()
    }

    fn size(&self) -> usize {
        self.sums.size()
    }
}
