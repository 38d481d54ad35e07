//! The state of one aggregate function for all groups of a stage.
//!
//! The final stage adds partial counts and sums in [`Blocks`]. The function's own accumulator still
//! decides what an overflow means, and finishes each block.

use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::types::{Decimal128Type, Int64Type};
use arrow_array::{
    Array as _, ArrayRef, ArrowNativeTypeOp as _, ArrowPrimitiveType, PrimitiveArray,
};
use arrow_buffer::NullBuffer;
use arrow_schema::DataType;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{EmitTo, GroupsAccumulator};
use datafusion::physical_expr::aggregate::AggregateFunctionExpr;

use super::blocks::{BLOCK, Blocks, Column, divide};

pub(super) enum State {
    Accumulator(Box<dyn GroupsAccumulator>),
    Integers(Sums<Int64Type>),
    Decimals(Sums<Decimal128Type>),
}

impl State {
    pub fn new(call: &Arc<AggregateFunctionExpr>, is_final: bool) -> DfResult<Self> {
        let adds = is_final && matches!(call.fun().name(), "count" | "sum");
        Ok(match call.field().data_type() {
            DataType::Int64 if adds => Self::Integers(Sums::new(call)),
            DataType::Decimal128(..) if adds => Self::Decimals(Sums::new(call)),
            _ => Self::Accumulator(call.create_groups_accumulator()?),
        })
    }

    /// Returns whether the partial stage can pass a row on as a group of its own.
    pub fn converts_rows(&self) -> bool {
        matches!(self, Self::Accumulator(accumulator) if accumulator.supports_convert_to_state())
    }

    pub fn bytes(&self) -> usize {
        match self {
            Self::Accumulator(accumulator) => accumulator.size(),
            Self::Integers(sums) => sums.bytes(),
            Self::Decimals(sums) => sums.bytes(),
        }
    }

    /// Adds partial states. There are now `count` groups, and each new one occurs in `groups`.
    pub fn merge(&mut self, states: &[ArrayRef], groups: &[usize], count: usize) -> DfResult<()> {
        match self {
            Self::Accumulator(accumulator) => accumulator.merge_batch(states, groups, None, count),
            Self::Integers(sums) => sums.add(states[0].as_primitive(), groups, count),
            Self::Decimals(sums) => sums.add(states[0].as_primitive(), groups, count),
        }
    }

    /// Returns the intermediate states or the results.
    pub fn into_columns(self, as_states: bool) -> DfResult<Vec<Column>> {
        Ok(match self {
            Self::Accumulator(mut accumulator) if as_states => {
                accumulator.state(EmitTo::All)?.iter().map(divide).collect()
            }
            Self::Accumulator(mut accumulator) => vec![divide(&accumulator.evaluate(EmitTo::All)?)],
            Self::Integers(sums) => vec![sums.into_column(as_states)?],
            Self::Decimals(sums) => vec![sums.into_column(as_states)?],
        })
    }
}

pub(super) struct Sums<T: ArrowPrimitiveType> {
    call: Arc<AggregateFunctionExpr>,
    sums: Blocks<T::Native>,
    /// Whether each group has a value. It is `None` until a null arrives.
    valid: Option<Blocks<bool>>,
}

impl<T: ArrowPrimitiveType> Sums<T> {
    fn new(call: &Arc<AggregateFunctionExpr>) -> Self {
        Self { call: Arc::clone(call), sums: Blocks::default(), valid: None }
    }

    fn bytes(&self) -> usize {
        self.sums.bytes() + self.valid.as_ref().map_or(0, Blocks::bytes)
    }

    fn add(&mut self, parts: &PrimitiveArray<T>, groups: &[usize], count: usize) -> DfResult<()> {
        if parts.null_count() > 0 && self.valid.is_none() {
            self.valid.insert(Blocks::default()).fill_to(self.sums.count(), true);
        }
        if let Some(valid) = &mut self.valid {
            valid.fill_to(count, false);
            for (row, group) in groups.iter().enumerate() {
                valid[*group] |= parts.is_valid(row);
            }
        }
        self.sums.fill_to(count, T::default_value());
        for (part, group) in parts.iter().zip(groups) {
            let Some(part) = part else { continue };
            let sum = &mut self.sums[*group];
            *sum = match sum.add_checked(part) {
                Ok(added) => added,
                Err(_) => Self::overflow(&self.call, *sum, part)?,
            };
        }
        Ok(())
    }

    #[cold]
    fn overflow(
        call: &AggregateFunctionExpr,
        sum: T::Native,
        part: T::Native,
    ) -> DfResult<T::Native> {
        let both = Self::array(call, vec![sum, part], None);
        Ok(finish(call, both, &[0, 0], 1)?.as_primitive::<T>().value(0))
    }

    fn array(
        call: &AggregateFunctionExpr,
        sums: Vec<T::Native>,
        valid: Option<Vec<bool>>,
    ) -> ArrayRef {
        let sums = PrimitiveArray::<T>::new(sums.into(), valid.map(NullBuffer::from));
        Arc::new(sums.with_data_type(call.field().data_type().clone()))
    }

    fn into_column(self, as_states: bool) -> DfResult<Column> {
        let groups: Vec<usize> = (0..self.sums.count().min(BLOCK)).collect();
        let mut valid = self.valid.map(Blocks::into_blocks);
        let blocks = self.sums.into_blocks().map(|sums| {
            let count = sums.len();
            let states = Self::array(&self.call, sums, valid.as_mut().and_then(Iterator::next));
            match as_states {
                true => Ok(states),
                false => finish(&self.call, states, &groups[..count], count),
            }
        });
        blocks.collect()
    }
}

/// Returns the results of `count` groups from their states.
fn finish(
    call: &AggregateFunctionExpr,
    states: ArrayRef,
    groups: &[usize],
    count: usize,
) -> DfResult<ArrayRef> {
    let mut accumulator = call.create_groups_accumulator()?;
    accumulator.merge_batch(&[states], groups, None, count)?;
    accumulator.evaluate(EmitTo::All)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use arrow::compute::cast;
    use arrow_array::Int64Array;
    use arrow_schema::{Field, Schema};
    use datafusion::physical_expr::aggregate::AggregateExprBuilder;
    use datafusion::physical_expr::expressions::col;
    use lakewright_sql::functions::total::sum;

    use super::*;

    fn sum_of(values: &DataType) -> Arc<AggregateFunctionExpr> {
        let schema = Arc::new(Schema::new(vec![Field::new("x", values.clone(), true)]));
        let call = AggregateExprBuilder::new(Arc::new(sum()), vec![col("x", &schema).unwrap()]);
        Arc::new(call.schema(schema).alias("total").build().unwrap())
    }

    /// Sums batches of parts in blocks, or else in the function's accumulator.
    fn merged(of: &DataType, in_blocks: bool, as_states: bool) -> Vec<Column> {
        const GROUPS: usize = 2 * BLOCK + 7;
        let mut state = State::new(&sum_of(of), in_blocks).unwrap();
        assert_eq!(matches!(state, State::Accumulator(_)), !in_blocks);
        // The first null arrives late. Some of its groups get a value afterwards.
        for (first, end, null_step) in
            [(0, BLOCK + 5, None), (9, GROUPS, Some(2)), (0, GROUPS, Some(3))]
        {
            let groups: Vec<usize> = (first..end).collect();
            let part = |group: &usize| {
                null_step.is_none_or(|step| !group.is_multiple_of(step)).then_some(*group as i64)
            };
            let parts: Int64Array = groups.iter().map(part).collect();
            state.merge(&[cast(&parts, of).unwrap()], &groups, end).unwrap();
        }
        assert!(state.bytes() >= GROUPS * of.primitive_width().unwrap());
        state.into_columns(as_states).unwrap()
    }

    #[test]
    fn sums_in_blocks_equal_those_of_the_accumulator() {
        for of in [DataType::Int64, DataType::Decimal128(38, 2)] {
            for as_states in [false, true] {
                let actual = merged(&of, true, as_states);
                assert!(actual[0][1].null_count() > 0);
                assert!(actual == merged(&of, false, as_states), "{of}");
            }
        }
    }

    #[test]
    fn an_overflow_is_an_error() {
        let mut state = State::new(&sum_of(&DataType::Int64), true).unwrap();
        let parts: ArrayRef = Arc::new(Int64Array::from(vec![i64::MAX, 1]));
        let error = state.merge(&[parts], &[0, 0], 1).unwrap_err();
        assert!(error.to_string().contains("sum is out of range"), "{error}");
    }
}
