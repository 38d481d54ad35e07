//! The column types of a table that is filled from Arrow, and the conversion of the values.

use std::sync::Arc;

use arrow::compute::can_cast_types;
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Decimal128Type, Decimal256Type};
use arrow_array::{Array as _, ArrayRef, StringArray, make_array};
use arrow_schema::{DataType, Field, FieldRef, IntervalUnit, TimeUnit};
use lakewright_proto::Error;
use uuid::Uuid;

use crate::relations::tables::files::{failed, strict_cast};
use crate::relations::views::invalid;

/// The extension types that SQL has too.
const JSON: &str = "arrow.json";
const UUID: &str = "arrow.uuid";

/// A column that a client sends.
pub(super) struct SentColumn {
    pub field: FieldRef,
    /// The type in which a new table stores it.
    pub stored: DataType,
}

impl SentColumn {
    /// Fails if no table can store the field's type.
    pub fn new(field: &FieldRef) -> Result<Self, Error> {
        let name = field.name();
        let sent = field.data_type();
        let stored = match field.extension_type_name() {
            Some(JSON) if sent.is_string() => Ok(DataType::Utf8),
            Some(UUID) if *sent == DataType::FixedSizeBinary(16) => Ok(DataType::Utf8),
            _ => plain_field(field, true).and_then(|converted| {
                let of = converted.data_type();
                // A definition keeps its types as text.
                let is_kept = of.to_string().parse::<DataType>().is_ok_and(|read| read == *of);
                match is_kept && can_cast_types(sent, of) {
                    true => Ok(of.clone()),
                    false => Err(format!("the type {sent}")),
                }
            }),
        };
        let refuse = |what| {
            invalid(format!(
                "a table cannot store {what} in column {name}; cast it to another type"
            ))
        };
        Ok(Self { field: Arc::clone(field), stored: stored.map_err(refuse)? })
    }

    /// Returns the name of the type in SQL, if it has one.
    pub fn sql_type(&self) -> Option<String> {
        match self.field.extension_type_name() {
            Some(JSON) => Some("json".to_owned()),
            Some(UUID) => Some("uuid".to_owned()),
            _ => sql_type(&self.stored),
        }
    }

    /// Converts values to [`Self::stored`].
    pub fn decode(&self, values: &ArrayRef) -> Result<ArrayRef, Error> {
        let is_uuid = self.field.extension_type_name() == Some(UUID);
        match values.as_fixed_size_binary_opt().filter(|_| is_uuid) {
            Some(all) => {
                let text = |bytes: Option<&[u8]>| Some(Uuid::from_slice(bytes?).ok()?.to_string());
                Ok(Arc::new(all.iter().map(text).collect::<StringArray>()))
            }
            None if *values.data_type() == DataType::Date64 => exactly(values, &self.stored),
            None => strict_cast(values, &self.stored),
        }
    }
}

fn plain_field(field: &Field, has_intervals: bool) -> Result<Field, String> {
    match field.extension_type_name() {
        // Its storage alone, such as the number of a period, would mean something else.
        Some(name) => Err(format!("the extension type {name}")),
        None => Ok(Field::new(field.name(), plain(field.data_type(), has_intervals)?, true)),
    }
}

/// Returns the one layout of a type that queries use, or else the part that cannot be stored.
/// Files have intervals only in columns and lists.
fn plain(of: &DataType, has_intervals: bool) -> Result<DataType, String> {
    use DataType as T;
    let item = |field: &Field, has_intervals| {
        plain_field(field, has_intervals).map(|converted| Arc::new(converted.with_name("item")))
    };
    Ok(match of {
        T::Dictionary(_, values) => plain(values, has_intervals)?,
        T::RunEndEncoded(_, values) => plain(values.data_type(), has_intervals)?,
        T::LargeUtf8 | T::Utf8View => T::Utf8,
        T::LargeBinary | T::BinaryView | T::FixedSizeBinary(_) => T::Binary,
        T::Decimal32(_, ..0)
        | T::Decimal64(_, ..0)
        | T::Decimal128(_, ..0)
        | T::Decimal256(_, ..0) => return Err("a decimal with a negative scale".to_owned()),
        T::Decimal32(digits, scale)
        | T::Decimal64(digits, scale)
        | T::Decimal256(digits @ ..=38, scale) => T::Decimal128(*digits, *scale),
        T::Decimal256(..) => return Err("a decimal with more than 38 digits".to_owned()),
        T::Date64 => T::Date32,
        // The session's zone determines the day of an instant, and how it is shown.
        T::Timestamp(unit, Some(_)) => T::Timestamp(*unit, Some("UTC".into())),
        T::Interval(_) if has_intervals => T::Interval(IntervalUnit::MonthDayNano),
        T::Interval(_) => return Err("an interval in this nested type".to_owned()),
        T::List(element)
        | T::LargeList(element)
        | T::ListView(element)
        | T::LargeListView(element) => T::List(item(element, has_intervals)?),
        T::FixedSizeList(element, length @ 1..) => T::FixedSizeList(item(element, false)?, *length),
        T::Struct(fields) if !fields.is_empty() => {
            let fields = fields.iter().map(|field| plain_field(field, false));
            T::Struct(fields.collect::<Result<Vec<_>, _>>()?.into())
        }
        T::Map(entries, is_sorted) => {
            let T::Struct(pair) = entries.data_type() else { return Err(format!("the type {of}")) };
            let [key, value] = &pair[..] else { return Err(format!("the type {of}")) };
            let key = plain_field(key, false)?.with_name("key").with_nullable(false);
            let pair = vec![key, plain_field(value, false)?.with_name("value")];
            T::Map(Arc::new(Field::new("entries", T::Struct(pair.into()), false)), *is_sorted)
        }
        T::FixedSizeList(..) | T::Struct(_) | T::Union(..) => return Err(format!("the type {of}")),
        other => other.clone(),
    })
}

/// Returns the SQL type to which statements cast the values of a column.
fn sql_type(of: &DataType) -> Option<String> {
    let timed = |name: &str, unit: &TimeUnit| match unit {
        TimeUnit::Second => Some(format!("{name}(0)")),
        TimeUnit::Millisecond => Some(format!("{name}(3)")),
        TimeUnit::Microsecond => Some(name.to_owned()),
        TimeUnit::Nanosecond => Some(format!("{name}(9)")),
    };
    let name = match of {
        DataType::Boolean => "boolean",
        DataType::Int16 => "smallint",
        DataType::Int32 => "integer",
        DataType::Int64 => "bigint",
        DataType::UInt64 => "numeric(20, 0)",
        DataType::Float32 => "real",
        DataType::Float64 => "double precision",
        DataType::Utf8 => "text",
        DataType::Binary => "bytea",
        DataType::Date32 => "date",
        DataType::Interval(_) => "interval",
        DataType::Decimal128(digits, scale) => return Some(format!("numeric({digits}, {scale})")),
        DataType::Time32(unit) | DataType::Time64(unit) => return timed("time", unit),
        DataType::Timestamp(unit, None) => return timed("timestamp", unit),
        DataType::Timestamp(unit, Some(_)) => return timed("timestamptz", unit),
        DataType::List(item) if !item.data_type().is_nested() => {
            return sql_type(item.data_type()).map(|name| format!("{name}[]"));
        }
        _ => return None,
    };
    Some(name.to_owned())
}

/// Returns the SQL type of a column of nanoseconds, which a cast to its PostgreSQL type would cut.
pub(super) fn nanosecond_type(of: &DataType) -> Option<String> {
    let (element, _) = elements(of, of);
    let has_nanoseconds = matches!(
        element,
        DataType::Timestamp(TimeUnit::Nanosecond, _) | DataType::Time64(TimeUnit::Nanosecond)
    );
    sql_type(of).filter(|_| has_nanoseconds)
}

/// Refuses decimals with more digits than their type declares, because a file would cut them.
pub(super) fn check_precision(values: &ArrayRef) -> Result<(), Error> {
    match values.data_type() {
        DataType::Decimal32(digits, scale) | DataType::Decimal64(digits, scale) => {
            check_precision(&strict_cast(values, &DataType::Decimal128(*digits, *scale))?)
        }
        DataType::Decimal128(digits, _) => values
            .as_primitive::<Decimal128Type>()
            .validate_decimal_precision(*digits)
            .map_err(failed),
        DataType::Decimal256(digits, _) => values
            .as_primitive::<Decimal256Type>()
            .validate_decimal_precision(*digits)
            .map_err(failed),
        _ => {
            let data = values.to_data();
            data.child_data()
                .iter()
                .try_for_each(|child| check_precision(&make_array(child.clone())))
        }
    }
}

/// Values on their way into a column.
pub(super) enum Fitted {
    /// They are ready to be stored.
    Stored(ArrayRef),
    /// They need the column's SQL cast, as in `COPY`.
    Assigned(ArrayRef),
}

/// Prepares decoded values for a column that has the type `stored`, and `declared` in SQL.
pub(super) fn fit(
    values: ArrayRef,
    stored: &DataType,
    declared: Option<&str>,
) -> Result<Fitted, Error> {
    use DataType as T;
    let sent = values.data_type().clone();
    if values.logical_null_count() == values.len() {
        return Ok(Fitted::Stored(arrow_array::new_null_array(stored, values.len())));
    }
    let is_same = plain(stored, true).is_ok_and(|plain_type| plain_type == sent);
    let is_text = declared.is_some_and(|of| of.trim_end_matches("[]").eq_ignore_ascii_case("text"));
    let (from, to) = elements(&sent, stored);
    Ok(match (from, to) {
        (T::Utf8, T::Utf8 | T::Null) if is_text => Fitted::Stored(values),
        // Types such as `uuid` are stored as text, and only their cast validates it.
        (T::Utf8, _) if declared.is_some() => Fitted::Assigned(values),
        _ if is_same => Fitted::Stored(values),
        // The shortest text of a float is the number that its sender meant.
        (_, T::Decimal128(..)) if declared.is_some() && sent.is_numeric() => {
            Fitted::Assigned(strict_cast(&values, &T::Utf8)?)
        }
        (T::Float64, T::Float32) if declared.is_some() => Fitted::Assigned(values),
        // These depend on the session's time zone.
        (T::Date32, T::Timestamp(_, Some(_))) if declared.is_some() => Fitted::Assigned(values),
        (T::Timestamp(_, sent_zone), T::Timestamp(unit, zone))
            if sent_zone.is_some() != zone.is_some() =>
        {
            let unit = (*unit).min(TimeUnit::Microsecond);
            Fitted::Assigned(exactly(&values, &T::Timestamp(unit, sent_zone.clone()))?)
        }
        _ if is_related(from, to) => Fitted::Stored(exactly(&values, stored)?),
        _ => {
            let of = declared.map_or_else(|| stored.to_string(), str::to_owned);
            return Err(invalid(format!("values of type {sent} cannot be stored as {of}")));
        }
    })
}

/// Removes the levels of lists that both types have.
fn elements<'a>(a: &'a DataType, b: &'a DataType) -> (&'a DataType, &'a DataType) {
    match (a, b) {
        (
            DataType::List(a) | DataType::FixedSizeList(a, _),
            DataType::List(b) | DataType::FixedSizeList(b, _),
        ) => elements(a.data_type(), b.data_type()),
        other => other,
    }
}

/// Returns whether two types hold the same kind of value.
fn is_related(from: &DataType, to: &DataType) -> bool {
    use DataType as T;
    match (from, to) {
        (T::Timestamp(_, from_zone), T::Timestamp(_, zone)) => {
            from_zone.is_some() == zone.is_some()
        }
        (T::Null, _)
        | (T::Timestamp(_, None), T::Date32)
        | (T::Date32, T::Timestamp(_, None))
        | (T::Time32(_) | T::Time64(_), T::Time32(_) | T::Time64(_))
        | (T::Duration(_) | T::Interval(_), T::Duration(_) | T::Interval(_)) => true,
        _ => from == to || from.is_numeric() && to.is_numeric(),
    }
}

/// Casts values, and fails if that changes one of them.
fn exactly(values: &ArrayRef, to: &DataType) -> Result<ArrayRef, Error> {
    let converted = strict_cast(values, to)?;
    let has_nulls_only = elements(values.data_type(), to).0.is_null();
    match has_nulls_only
        || strict_cast(&converted, values.data_type())?.to_data() == values.to_data()
    {
        true => Ok(converted),
        false => Err(invalid(format!(
            "a value of type {} would be changed by storing it as {to}; round it",
            values.data_type()
        ))),
    }
}
