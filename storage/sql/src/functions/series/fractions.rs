//! Series of decimals, such as `generate_series(0, 1, 0.25)`.

use std::sync::Arc;

use arrow::array::{AsArray as _, Decimal128Builder, ListBuilder};
use arrow::datatypes::Decimal128Type;
use arrow_array::{ArrayRef, RecordBatch};
use arrow_schema::DataType;
use datafusion::catalog::{MemTable, TableProvider};
use datafusion::common::{ScalarValue, plan_err};
use datafusion::error::Result as DfResult;

use crate::functions::casts::checked;
use crate::scalar::RowValues;

/// The scale of the type `numeric`.
const SCALE: i8 = 10;
/// Maximum values per batch.
const MAX_VALUES: usize = 1_000_000;

/// Returns the type of a series that has a fractional argument.
pub(super) fn common_type(types: &[DataType]) -> Option<DataType> {
    let has_fraction =
        types.iter().any(|data_type| data_type.is_decimal() || data_type.is_floating());
    (has_fraction && matches!(types.len(), 2 | 3)).then_some(DataType::Decimal128(38, SCALE))
}

pub(super) fn lists(columns: &[ArrayRef], rows: usize, has_end: bool) -> DfResult<ArrayRef> {
    let mut lists = ListBuilder::new(Decimal128Builder::new().with_precision_and_scale(38, SCALE)?);
    let mut budget = 0..MAX_VALUES;
    for row in 0..rows {
        let [mut next, end, step] = [0, 1, 2].map(|at| match columns.get(at) {
            Some(column) => RowValues::<Decimal128Type>::new(column).at(row),
            None => Some(10_i128.pow(SCALE as u32)),
        });
        while let (Some(value), Some(end), Some(step)) = (next, end, step) {
            if step == 0 || budget.next().is_none() {
                return plan_err!(
                    "a decimal series needs a nonzero step and at most {MAX_VALUES} values"
                );
            }
            if value.cmp(&end) == step.cmp(&0) || value == end && !has_end {
                break;
            }
            lists.values().append_value(value);
            next = value.checked_add(step);
        }
        lists.append(true);
    }
    Ok(Arc::new(lists.finish()))
}

pub(super) fn table(
    arguments: &[ScalarValue],
    data_type: &DataType,
    has_end: bool,
) -> DfResult<Arc<dyn TableProvider>> {
    let columns = arguments.iter().map(|value| checked(&value.to_array()?, data_type));
    let list = lists(&columns.collect::<DfResult<Vec<_>>>()?, 1, has_end)?;
    let rows = RecordBatch::try_from_iter([("value", list.as_list::<i32>().value(0))])?;
    Ok(Arc::new(MemTable::try_new(rows.schema(), vec![vec![rows]])?))
}
