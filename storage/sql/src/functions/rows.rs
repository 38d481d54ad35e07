//! Defines a scalar function row by row. Its result is null if any argument is null.

use std::sync::Arc;

use arrow::array::{AsArray as _, ListBuilder, StringBuilder};
use arrow::datatypes::Int64Type;
use arrow_array::{Array as _, ArrayRef, BooleanArray, Int64Array, StringArray};
use arrow_schema::DataType;
use datafusion::common::resources_err;
use datafusion::error::Result as DfResult;

/// Maximum bytes that a function returns for one batch.
const MAX_RESULT_BYTES: usize = 256 << 20;

/// The value of a `text[]`.
pub(crate) type Texts = Vec<Option<String>>;

/// Defines a function by its name, when it fails, the number of required arguments, their types,
/// and its result.
macro_rules! by_row {
    ($name:expr, $fails:expr, $required:expr, $types:expr, $result:ty, $body:expr) => {
        $crate::scalar::Scalar {
            name: $name,
            coerce: |types| $crate::scalar::expect_arguments($name, types, $required, &$types),
            returns: |_| <$result as $crate::functions::rows::Output>::data_type(),
            sql_type: $crate::scalar::ResultType::OfResult,
            fails: $fails,
            work: |columns, rows| {
                $crate::functions::rows::map_rows::<$result>(columns, rows, &mut $body)
            },
        }
    };
}
pub(crate) use by_row;

/// The arguments of one row, none of which is null.
#[derive(Clone, Copy)]
pub(crate) struct Row<'a> {
    columns: &'a [ArrayRef],
    row: usize,
}

impl<'a> Row<'a> {
    fn cell(self, at: usize) -> Option<(&'a ArrayRef, usize)> {
        self.columns.get(at).map(|column| (column, self.row.min(column.len() - 1)))
    }

    /// Returns a string argument, which is empty if it was omitted.
    pub(crate) fn text(self, at: usize) -> &'a str {
        self.cell(at).map_or("", |(column, row)| column.as_string::<i32>().value(row))
    }

    pub(crate) fn integer(self, at: usize) -> Option<i64> {
        self.cell(at).map(|(column, row)| column.as_primitive::<Int64Type>().value(row))
    }

    pub(crate) fn flag(self, at: usize) -> Option<bool> {
        self.cell(at).map(|(column, row)| column.as_boolean().value(row))
    }

    pub(crate) fn texts(self, at: usize) -> Texts {
        let list = self.cell(at).map(|(column, row)| column.as_list::<i32>().value(row));
        let items = list.iter().flat_map(|list| list.as_string::<i32>());
        items.map(|item| item.map(str::to_owned)).collect()
    }
}

/// A type that a function can return.
pub(crate) trait Output: Sized {
    fn collect(values: Vec<Option<Self>>) -> ArrayRef;

    fn bytes(&self) -> usize {
        0
    }

    fn data_type() -> DataType {
        Self::collect(Vec::new()).data_type().clone()
    }
}

impl Output for bool {
    fn collect(values: Vec<Option<Self>>) -> ArrayRef {
        Arc::new(BooleanArray::from(values))
    }
}

impl Output for i64 {
    fn collect(values: Vec<Option<Self>>) -> ArrayRef {
        Arc::new(Int64Array::from(values))
    }
}

impl Output for String {
    fn collect(values: Vec<Option<Self>>) -> ArrayRef {
        Arc::new(StringArray::from(values))
    }

    fn bytes(&self) -> usize {
        self.len()
    }
}

impl Output for Texts {
    fn collect(values: Vec<Option<Self>>) -> ArrayRef {
        let mut lists = ListBuilder::new(StringBuilder::new());
        lists.extend(values);
        Arc::new(lists.finish())
    }

    fn bytes(&self) -> usize {
        size_of_val(self.as_slice()) + self.iter().flatten().map(String::len).sum::<usize>()
    }
}

impl Output for Vec<Option<Texts>> {
    fn collect(values: Vec<Option<Self>>) -> ArrayRef {
        let mut lists = ListBuilder::new(ListBuilder::new(StringBuilder::new()));
        lists.extend(values);
        Arc::new(lists.finish())
    }

    fn bytes(&self) -> usize {
        self.iter().flatten().map(Output::bytes).sum()
    }
}

/// Fails if a result has grown beyond the limit.
pub(crate) fn check_size(bytes: usize) -> DfResult<()> {
    if bytes > MAX_RESULT_BYTES {
        return resources_err!("a function would return over {MAX_RESULT_BYTES} bytes at once");
    }
    Ok(())
}

/// Builds an array from the value of each row.
pub(crate) fn build<T: Output>(
    rows: usize,
    value: &mut dyn FnMut(usize) -> DfResult<Option<T>>,
) -> DfResult<ArrayRef> {
    let mut values = Vec::with_capacity(rows);
    let mut bytes = 0;
    for row in 0..rows {
        let next = value(row)?;
        bytes += next.as_ref().map_or(0, T::bytes);
        check_size(bytes)?;
        values.push(next);
    }
    Ok(T::collect(values))
}

/// Evaluates `body` for the rows that have no null argument.
pub(crate) fn map_rows<T: Output>(
    columns: &[ArrayRef],
    rows: usize,
    body: &mut dyn FnMut(Row<'_>) -> DfResult<Option<T>>,
) -> DfResult<ArrayRef> {
    let nulls: Vec<_> = columns.iter().filter_map(|column| column.logical_nulls()).collect();
    build(rows, &mut |row| match nulls.iter().any(|n| n.is_null(row.min(n.len() - 1))) {
        true => Ok(None),
        false => body(Row { columns, row }),
    })
}
