//! Hashes a row's typed values, so that formatting differences do not count as changes.

use arrow_array::cast::AsArray;
use arrow_array::types::{
    Date32Type, Decimal128Type, Float64Type, Int64Type, IntervalMonthDayNanoType,
    Time64MicrosecondType, TimestampMicrosecondType,
};
use arrow_array::{Array, ArrayRef};
use arrow_schema::{ArrowError, DataType};
use xxhash_rust::xxh3::xxh3_128;

enum Column<'a> {
    Text(&'a arrow_array::StringArray),
    Long(&'a [i64]),
    Float(&'a [f64]),
    Days(&'a [i32]),
    Wide(&'a [i128]),
    Bool(&'a arrow_array::BooleanArray),
    List(&'a arrow_array::ListArray, Box<Column<'a>>),
    Span(&'a [arrow_buffer::IntervalMonthDayNano]),
}

/// Returns one hash per row. Null tags and length prefixes make the hashed bytes unambiguous.
pub fn rows(columns: &[&ArrayRef], len: usize) -> Result<Vec<u128>, ArrowError> {
    let nulls: Vec<_> = columns.iter().map(|column| column.nulls()).collect();
    let columns = columns.iter().map(|c| Column::of(c)).collect::<Result<Vec<_>, _>>()?;
    let mut bytes = Vec::with_capacity(4 << 10);
    Ok((0..len)
        .map(|row| {
            bytes.clear();
            for (column, nulls) in columns.iter().zip(&nulls) {
                match nulls {
                    Some(nulls) if nulls.is_null(row) => bytes.push(NULL),
                    _ => column.put(row, &mut bytes),
                }
            }
            xxh3_128(&bytes)
        })
        .collect())
}

const NULL: u8 = 0;
const VALUE: u8 = 1;

impl<'a> Column<'a> {
    fn of(c: &'a ArrayRef) -> Result<Self, ArrowError> {
        Ok(match c.data_type() {
            DataType::Utf8 => Self::Text(c.as_string()),
            DataType::Int64 => Self::Long(c.as_primitive::<Int64Type>().values()),
            DataType::Timestamp(..) => {
                Self::Long(c.as_primitive::<TimestampMicrosecondType>().values())
            }
            DataType::Time64(_) => Self::Long(c.as_primitive::<Time64MicrosecondType>().values()),
            DataType::Interval(_) => {
                Self::Span(c.as_primitive::<IntervalMonthDayNanoType>().values())
            }
            DataType::Float64 => Self::Float(c.as_primitive::<Float64Type>().values()),
            DataType::Date32 => Self::Days(c.as_primitive::<Date32Type>().values()),
            DataType::Decimal128(..) => Self::Wide(c.as_primitive::<Decimal128Type>().values()),
            DataType::Boolean => Self::Bool(c.as_boolean()),
            DataType::List(_) => {
                let list = c.as_list::<i32>();
                Self::List(list, Box::new(Self::of(list.values())?))
            }
            other => {
                return Err(ArrowError::NotYetImplemented(format!("hashing a column of {other}")));
            }
        })
    }

    #[inline(always)]
    fn put(&self, row: usize, out: &mut Vec<u8>) {
        match self {
            Self::Text(a) => text(a.value(row), out),
            Self::Long(values) => fixed(&values[row].to_le_bytes(), out),
            Self::Float(values) => fixed(&values[row].to_le_bytes(), out),
            Self::Days(values) => fixed(&values[row].to_le_bytes(), out),
            Self::Wide(values) => fixed(&values[row].to_le_bytes(), out),
            Self::Span(values) => {
                fixed(&values[row].months.to_le_bytes(), out);
                fixed(&values[row].days.to_le_bytes(), out);
                fixed(&values[row].nanoseconds.to_le_bytes(), out);
            }
            Self::Bool(a) => fixed(&[u8::from(a.value(row))], out),
            Self::List(list, values) => values.put_list(list, row, out),
        }
    }

    /// Appends a list whose elements are in this column.
    fn put_list(&self, list: &arrow_array::ListArray, row: usize, out: &mut Vec<u8>) {
        let from = list.value_offsets()[row] as usize;
        let to = list.value_offsets()[row + 1] as usize;
        fixed(&((to - from) as u32).to_le_bytes(), out);
        for i in from..to {
            if list.values().is_valid(i) {
                self.put(i, out);
            } else {
                out.push(NULL);
            }
        }
    }
}

fn text(value: &str, out: &mut Vec<u8>) {
    fixed(&(value.len() as u32).to_le_bytes(), out);
    out.extend_from_slice(value.as_bytes());
}

#[inline]
fn fixed<const N: usize>(bytes: &[u8; N], out: &mut Vec<u8>) {
    // One append of a known length needs one check of the capacity, and no call.
    let mut tagged = [VALUE; 1 + size_of::<i128>()];
    tagged[1..=N].copy_from_slice(bytes);
    out.extend_from_slice(&tagged[..=N]);
}
