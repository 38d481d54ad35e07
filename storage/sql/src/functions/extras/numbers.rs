//! `width_bucket`, `div`, `num_nulls`, `num_nonnulls` and the last step of `mode`.

use std::sync::Arc;

use arrow::array::{AsArray as _, make_comparator};
use arrow::compute::{SortOptions, take};
use arrow::datatypes::{Decimal128Type, i256};
use arrow_array::{Array as _, ArrayRef, Decimal128Array, Int64Array, UInt64Array};
use arrow_schema::DataType::{self, Decimal128, Int64};
use datafusion::common::{exec_datafusion_err, exec_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::type_coercion::binary::comparison_coercion;

use crate::scalar::{Fails, ResultType, RowValues, Scalar, expect_arguments};

/// Holds every 64-bit integer and the digits of an ordinary float.
const NUMBER: DataType = Decimal128(38, 18);

pub(super) const FUNCTIONS: [Scalar; 5] = [
    Scalar {
        name: "width_bucket",
        coerce: coerce_buckets,
        returns: |_| Int64,
        sql_type: ResultType::Integer,
        fails: Fails::ForParameters,
        work: |c, rows| if c.len() == 2 { listed_buckets(c, rows) } else { equal_buckets(c, rows) },
    },
    Scalar {
        name: "div",
        coerce: |types| expect_arguments("div", types, 2, &[NUMBER, NUMBER]),
        returns: |_| Decimal128(38, 0),
        sql_type: ResultType::OfResult,
        fails: Fails::ForAny,
        work: div,
    },
    Scalar {
        name: "num_nulls",
        coerce: |types| Ok(types.to_vec()),
        returns: |_| Int64,
        sql_type: ResultType::Integer,
        fails: Fails::Never,
        work: |columns, rows| Ok(count_nulls(columns, rows, true)),
    },
    Scalar {
        name: "num_nonnulls",
        coerce: |types| Ok(types.to_vec()),
        returns: |_| Int64,
        sql_type: ResultType::Integer,
        fails: Fails::Never,
        work: |columns, rows| Ok(count_nulls(columns, rows, false)),
    },
    Scalar {
        name: "longest_run",
        coerce: |types| match types {
            [DataType::List(_)] => Ok(types.to_vec()),
            _ => plan_err!("longest_run requires an array"),
        },
        returns: |types| match &types[0] {
            DataType::List(element) => element.data_type().clone(),
            other => other.clone(),
        },
        sql_type: ResultType::OfArgument,
        fails: Fails::Never,
        work: longest_run,
    },
];

fn coerce_buckets(types: &[DataType]) -> DfResult<Vec<DataType>> {
    let [value, DataType::List(bound)] = types else {
        return expect_arguments(
            "width_bucket",
            types,
            4,
            &[NUMBER, NUMBER, NUMBER, Decimal128(9, 0)],
        );
    };
    match comparison_coercion(value, bound.data_type()) {
        // A cast of the array to decimals would not be exact.
        Some(_) if bound.data_type().is_floating() => {
            Ok(vec![bound.data_type().clone(), types[1].clone()])
        }
        Some(common) => Ok(vec![common.clone(), DataType::new_list(common, true)]),
        None => plan_err!("width_bucket cannot compare {value} with {}", bound.data_type()),
    }
}

fn equal_buckets(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let [value, low, high, count] =
        [0, 1, 2, 3].map(|at| RowValues::<Decimal128Type>::new(&columns[at]));
    let bucket = |arguments: [i128; 4]| {
        let [value, low, high, count] = arguments.map(i256::from_i128);
        if count <= i256::ZERO || low == high {
            return exec_err!("width_bucket requires different bounds and a positive count");
        }
        let is_below = value != low && (value < low) == (low < high);
        let before = ((value - low) * count / (high - low)).min(count);
        Ok(if is_below { 0 } else { before.as_i128() as i64 + 1 })
    };
    let arguments = |row| Some([value.at(row)?, low.at(row)?, high.at(row)?, count.at(row)?]);
    let buckets = (0..rows).map(|row| arguments(row).map(bucket).transpose());
    Ok(Arc::new(buckets.collect::<DfResult<Int64Array>>()?))
}

fn listed_buckets(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let values = &columns[0];
    let lists = columns[1].as_list::<i32>();
    if lists.iter().flatten().any(|bounds| bounds.null_count() > 0) {
        return exec_err!("the bounds of width_bucket must not contain NULL");
    }
    let compare = make_comparator(lists.values(), values, SortOptions::default())?;
    let bucket = |row: usize| {
        let value = row.min(values.len() - 1);
        let list = row.min(lists.len() - 1);
        let bounds = lists.value_offsets()[list]..lists.value_offsets()[list + 1];
        let passed = bounds.take_while(|bound| compare(*bound as usize, value).is_le());
        (values.is_valid(value) && lists.is_valid(list)).then(|| passed.count() as i64)
    };
    Ok(Arc::new((0..rows).map(bucket).collect::<Int64Array>()))
}

fn div(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let [a, b] = [&columns[0], &columns[1]].map(RowValues::<Decimal128Type>::new);
    let divide = |(a, b): (i128, i128)| {
        a.checked_div(b).ok_or_else(|| exec_datafusion_err!("division by zero"))
    };
    let quotients = (0..rows).map(|row| a.at(row).zip(b.at(row)).map(divide).transpose());
    Ok(Arc::new(quotients.collect::<DfResult<Decimal128Array>>()?.with_precision_and_scale(38, 0)?))
}

fn count_nulls(columns: &[ArrayRef], rows: usize, wants_null: bool) -> ArrayRef {
    let mut counts = vec![0_i64; rows];
    for nulls in columns.iter().map(|column| column.logical_nulls()) {
        for (row, count) in counts.iter_mut().enumerate() {
            let is_null = nulls.as_ref().is_some_and(|n| n.is_null(row.min(n.len() - 1)));
            *count += i64::from(is_null == wants_null);
        }
    }
    Arc::new(Int64Array::from(counts))
}

/// Returns the value of the first longest run of equal elements in each array.
fn longest_run(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let lists = columns[0].as_list::<i32>();
    let compare = make_comparator(lists.values(), lists.values(), SortOptions::default())?;
    let longest = |row: usize| {
        let [mut start, end] = [row, row + 1].map(|at| lists.value_offsets()[at] as usize);
        let mut best = 0..0;
        while start < end && lists.is_valid(row) {
            let run = start..(start..end).find(|at| compare(start, *at).is_ne()).unwrap_or(end);
            start = run.end;
            if run.len() > best.len() {
                best = run;
            }
        }
        best.next().map(|at| at as u64)
    };
    Ok(take(lists.values(), &(0..rows).map(longest).collect::<UInt64Array>(), None)?)
}
