//! `x = ANY(list)` with PostgreSQL semantics. An empty list returns false, and a list that has a
//! NULL but no match returns NULL.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::{cast, take};
use arrow_array::{Array as _, ArrayRef, BooleanArray, UInt64Array};
use arrow_schema::{ArrowError, DataType};
use datafusion::common::plan_err;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::ScalarUDF;
use datafusion::logical_expr::type_coercion::binary::comparison_coercion;

use crate::scalar::{Fails, ResultType, Scalar};

/// The function's SQL name.
pub(super) const AMONG: &str = "is_among";

/// `is_among(x, list)`.
pub(super) fn is_among() -> ScalarUDF {
    Scalar {
        name: AMONG,
        coerce,
        returns: |_| DataType::Boolean,
        sql_type: ResultType::OfResult,
        fails: Fails::Never,
        work,
    }
    .udf()
}

fn coerce(types: &[DataType]) -> DfResult<Vec<DataType>> {
    let [
        value,
        DataType::List(element)
        | DataType::LargeList(element)
        | DataType::FixedSizeList(element, _),
    ] = types
    else {
        return plan_err!("ANY requires an array or a subquery");
    };
    let Some(common) = comparison_coercion(value, element.data_type()) else {
        return plan_err!(
            "cannot compare {value} with array elements of type {}",
            element.data_type()
        );
    };
    Ok(vec![common.clone(), DataType::new_list(common, true)])
}

fn work(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    any_element(columns, rows, |values, elements| {
        arrow::compute::kernels::cmp::eq(values, elements)
    })
}

/// Returns whether `test` holds for the first column and any element of the second.
pub(in crate::functions) fn any_element(
    columns: &[ArrayRef],
    rows: usize,
    test: impl Fn(&ArrayRef, &ArrayRef) -> Result<BooleanArray, ArrowError>,
) -> DfResult<ArrayRef> {
    let values = &columns[0];
    let lists = columns[1].as_list::<i32>();
    // Broadcast a scalar to every row.
    let at = |column: &dyn arrow_array::Array, row| if column.len() == 1 { 0 } else { row };
    let mut of_value = Vec::new();
    let mut of_list = Vec::new();
    for row in 0..rows {
        let list = at(lists, row);
        if lists.is_valid(list) {
            let entries =
                lists.value_offsets()[list] as u64..lists.value_offsets()[list + 1] as u64;
            of_value.extend(entries.clone().map(|_| at(values, row) as u64));
            of_list.extend(entries);
        }
    }
    let entries = take(lists.values(), &UInt64Array::from(of_list), None)?;
    let values = take(values, &UInt64Array::from(of_value), None)?;
    let equal = test(&cast(&values, entries.data_type())?, &entries)?;
    let mut next = 0;
    let answers = (0..rows).map(|row| {
        let list = at(lists, row);
        if lists.is_null(list) {
            return None;
        }
        let mut entries = next..next + lists.value_length(list) as usize;
        next = entries.end;
        match entries.clone().any(|entry| equal.is_valid(entry) && equal.value(entry)) {
            true => Some(true),
            false => entries.all(|entry| equal.is_valid(entry)).then_some(false),
        }
    });
    Ok(Arc::new(answers.collect::<BooleanArray>()))
}
