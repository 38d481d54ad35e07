//! Declares the types of parameters.
//!
//! The Arrow JDBC driver converts each value to the declared type. It truncates a fraction for an
//! integer, and refuses a decimal of another scale. Only a double takes all numbers, so it *stands in*
//! for the exact types. The driver returns the field's metadata with the values, which are then read
//! as the decimal digits that they stand for.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use arrow::compute::{CastOptions, cast_with_options};
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Float64Type, Int64Type};
use arrow_array::{ArrayRef, Float64Array, RecordBatch, StringArray};
use arrow_schema::{DataType, Field, IntervalUnit, Schema, TimeUnit};
use lakewright_proto::{Error, invalid};
use lakewright_query::statement::{Sql, Use, Value, Values, constant};
use lakewright_query::{Planned, QuerySession, pg_type_named};

/// The metadata key of a parameter for which a double can stand in. Its value is one of the next three.
const STANDS_FOR: &str = "lakewright:number";
/// An operand of `*` or `/`. It stays a decimal when it is whole, so that no quotient is truncated.
const FACTOR: &str = "factor";
/// A decimal of a type that has more digits than a double.
const LONG_DECIMAL: &str = "long_decimal";
/// Any other integer or decimal.
const EXACT: &str = "exact";

/// Every decimal with so many significant digits has a double of its own.
const DOUBLE_DIGITS: usize = 15;
/// From this magnitude on, several integers have the same double.
const DOUBLE_INTEGERS: f64 = 9_007_199_254_740_992.0;
/// The precision of the decimals that the engine computes with.
const DECIMAL_DIGITS: u8 = 38;

/// What is known of a statement's parameters.
pub(crate) struct Inferred {
    uses: Vec<Vec<Use>>,
    types: HashMap<String, DataType>,
    /// The columns of the primary keys of the tables that it reads.
    keys: HashSet<String>,
}

impl Inferred {
    pub(crate) fn new(count: usize) -> Self {
        Self { uses: vec![Vec::new(); count], types: HashMap::new(), keys: HashSet::new() }
    }

    /// Adds the uses in a query. Returns whether its plan is needed for their types.
    pub(crate) fn add_uses(&mut self, query: &Sql) -> bool {
        let mut needs_plan = false;
        for (index, used) in query.uses() {
            needs_plan |= !matches!(used, Use::Cast(_) | Use::Count);
            if let Some(uses) = self.uses.get_mut(index) {
                uses.push(used);
            }
        }
        needs_plan
    }

    /// Adds the types that the planner infers. The first type of a parameter counts.
    pub(crate) fn add_plan(&mut self, query: &QuerySession, planned: &Planned) {
        if self.uses.iter().flatten().any(|used| matches!(used, Use::Order(Some(_)))) {
            for (_, table) in query.tables_of(planned).unwrap_or_default() {
                let keys = query.primary_keys(&table).unwrap_or_default();
                self.keys.extend(keys.into_iter().flat_map(|key| key.columns));
            }
        }
        let typed = planned.typed_parameters().unwrap_or_default().into_iter();
        let typed = typed.map(|(name, field)| (name, field.map(|of| of.data_type().clone())));
        for (name, of) in typed.chain(planned.parameters().unwrap_or_default()) {
            if let Some(of) = of.filter(|of| !of.is_null()) {
                self.types.entry(name).or_insert(of);
            }
        }
    }

    /// Returns values with which the statement can be described.
    pub(crate) fn samples(&self, keeps_compared: bool) -> Values {
        let sample = |uses: &Vec<Use>| match uses.as_slice() {
            [Use::Equality | Use::Order(_), ..] if keeps_compared => Value::Unbound,
            [Use::Count | Use::Factor, ..] => Value::Constant(constant::integer(1)),
            _ => Value::Constant(constant::null()),
        };
        self.uses.iter().map(sample).collect()
    }

    pub(crate) fn schema(&self) -> Schema {
        let fields = (1..).zip(&self.uses).map(|(number, uses): (usize, _)| {
            let name = format!("${number}");
            let (of, stands_for) = declared(uses, self.types.get(&name), &self.keys);
            let metadata = stands_for.map(|kind| (STANDS_FOR.to_owned(), kind.to_owned()));
            Field::new(name, of, true).with_metadata(metadata.into_iter().collect())
        });
        Schema::new(fields.collect::<Vec<_>>())
    }
}

/// Returns a parameter's type, and what a double stands for if it may take its place.
fn declared(
    uses: &[Use],
    inferred: Option<&DataType>,
    keys: &HashSet<String>,
) -> (DataType, Option<&'static str>) {
    let cast = uses.iter().find_map(|used| match used {
        Use::Cast(name) => Some(type_named(name)),
        _ => None,
    });
    // Any client can send a string, which is converted on use. Drivers cannot bind every kind.
    let of = cast.or_else(|| inferred.cloned()).filter(|of| !of.is_string());
    let of = of.unwrap_or(DataType::Utf8);
    // No other type holds every `bigint`, and identifiers need them all.
    let identifies = |used: &Use| match used {
        Use::Order(Some(column)) => keys.contains(column),
        other => matches!(other, Use::Equality | Use::Cast(_) | Use::Search),
    };
    let stands_for = match &of {
        _ if uses.contains(&Use::Count) => return (DataType::Int64, None),
        of if of.is_floating() => None,
        _ if uses.contains(&Use::Factor) => return (DataType::Float64, Some(FACTOR)),
        DataType::Int64 | DataType::UInt64 if uses.iter().all(identifies) => None,
        DataType::Decimal128(digits, _) | DataType::Decimal256(digits, _)
            if usize::from(*digits) > DOUBLE_DIGITS =>
        {
            Some(LONG_DECIMAL)
        }
        of => of.is_numeric().then_some(EXACT),
    };
    (of, stands_for)
}

/// Returns the Arrow type for a cast. Types that are stored as text, and unknown ones, are strings.
fn type_named(name: &str) -> DataType {
    if let Some(element) = name.strip_suffix("[]") {
        return DataType::new_list(type_named(element), true);
    }
    let name = match name.to_ascii_lowercase() {
        name if name == "double" => "float8".to_owned(),
        // The precision precedes these words.
        name if name.starts_with("timestamp") && name.ends_with("with time zone") => {
            "timestamptz".to_owned()
        }
        name => name,
    };
    let is = |other: &str| pg_type_named(&name) == pg_type_named(other);
    if is("numeric") {
        let mut numbers = name.split(['(', ',', ')']).filter_map(|n| n.trim().parse::<i8>().ok());
        return match (numbers.next().map(i8::unsigned_abs), numbers.next().unwrap_or(0)) {
            (None, _) => DataType::Decimal128(DECIMAL_DIGITS, 10),
            (Some(digits @ ..=DECIMAL_DIGITS), scale) => DataType::Decimal128(digits, scale),
            (Some(digits), scale) => DataType::Decimal256(digits, scale),
        };
    }
    let named_types = [
        ("bigint", DataType::Int64),
        ("boolean", DataType::Boolean),
        ("bytea", DataType::Binary),
        ("date", DataType::Date32),
        ("float4", DataType::Float32),
        ("float8", DataType::Float64),
        ("integer", DataType::Int32),
        ("interval", DataType::Interval(IntervalUnit::MonthDayNano)),
        ("smallint", DataType::Int16),
        ("time", DataType::Time64(TimeUnit::Microsecond)),
        ("timestamp", DataType::Timestamp(TimeUnit::Microsecond, None)),
        ("timestamptz", DataType::Timestamp(TimeUnit::Microsecond, Some("UTC".into()))),
    ];
    named_types.into_iter().find(|(other, _)| is(other)).map_or(DataType::Utf8, |(_, of)| of)
}

/// Returns the field that is declared to the Arrow JDBC driver. Times are in milliseconds, because it
/// writes those into a parameter of any unit.
pub(crate) fn for_jdbc(field: &Field) -> Field {
    field.clone().with_data_type(match field.data_type() {
        _ if field.metadata().contains_key(STANDS_FOR) => DataType::Float64,
        of if of.is_floating() => DataType::Float64,
        DataType::Timestamp(_, zone) => DataType::Timestamp(TimeUnit::Millisecond, zone.clone()),
        DataType::Time32(_) | DataType::Time64(_) => DataType::Time32(TimeUnit::Millisecond),
        // The driver cannot bind an interval.
        DataType::Interval(_) | DataType::Duration(_) => DataType::Utf8,
        other => other.clone(),
    })
}

/// Replaces the doubles that stand in for exact numbers.
pub(crate) fn with_exact_numbers(rows: &RecordBatch) -> Result<RecordBatch, Error> {
    let mut columns = Vec::new();
    for (number, (field, values)) in
        (1..).zip(rows.schema_ref().fields().iter().zip(rows.columns()))
    {
        let doubles = values.as_primitive_opt::<Float64Type>();
        let exact = match doubles.zip(field.metadata().get(STANDS_FOR)) {
            Some((doubles, kind)) => exact_numbers(doubles, kind).map_err(|()| too_long(number))?,
            None => None,
        };
        columns.push((field.name(), exact.unwrap_or_else(|| Arc::clone(values))));
    }
    RecordBatch::try_from_iter(columns).map_err(|e| invalid(e.to_string()))
}

fn too_long(number: usize) -> Error {
    invalid(format!(
        "parameter ${number} has more than {DOUBLE_DIGITS} digits and was sent as a double, which may \
         have rounded it; write CAST(? AS bigint) for an integer, CAST(? AS double precision) for a \
         double, or CAST(CAST(? AS text) AS numeric) and bind a string"
    ))
}

/// Returns `None` if the values remain doubles, and an error if one may have been rounded.
fn exact_numbers(doubles: &Float64Array, kind: &str) -> Result<Option<ArrayRef>, ()> {
    let mut whole_digits = 1;
    let mut scale = 0;
    let mut is_approximate = false;
    for value in doubles.iter().flatten() {
        // `Long.MAX_VALUE` and `Long.MIN_VALUE` are common as open bounds.
        if kind == EXACT && value.abs() == i64::MAX as f64 {
            continue;
        }
        let text = value.abs().to_string();
        let (whole, fraction) = text.split_once('.').unwrap_or((&text, ""));
        let is_long = text.replace('.', "").trim_start_matches('0').len() > DOUBLE_DIGITS;
        if value.is_finite() && value.abs() >= DOUBLE_INTEGERS || is_long && kind == LONG_DECIMAL {
            return Err(());
        }
        is_approximate |= !value.is_finite() || is_long && !fraction.is_empty();
        whole_digits = whole_digits.max(whole.len());
        scale = scale.max(fraction.len());
    }
    if is_approximate || whole_digits + scale > usize::from(DECIMAL_DIGITS) {
        return Ok(None);
    } else if scale == 0 && kind != FACTOR {
        return Ok(Some(Arc::new(doubles.unary::<_, Int64Type>(|value| value as i64))));
    }
    let texts: StringArray = doubles.iter().map(|value| Some(value?.to_string())).collect();
    let decimal = DataType::Decimal128((whole_digits + scale) as u8, scale as i8);
    let exact = CastOptions { safe: false, ..CastOptions::default() };
    Ok(cast_with_options(&texts, &decimal, &exact).ok())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use arrow::util::display::array_value_to_string;
    use arrow_array::Array as _;

    use super::*;

    fn for_driver(uses: &[Use], inferred: Option<DataType>) -> DataType {
        let types = inferred.map(|of| ("$1".to_owned(), of)).into_iter().collect();
        let schema =
            Inferred { uses: vec![uses.to_vec()], types, keys: ["id".to_owned()].into() }.schema();
        for_jdbc(schema.field(0)).data_type().clone()
    }

    #[test]
    fn the_declared_type_holds_the_values_of_its_use() {
        use DataType::{Date32, Decimal128, Float64, Int32, Int64, Utf8};
        let cast = |name: &str| Use::Cast(name.to_owned());
        for (used, inferred, expected) in [
            (Use::Factor, Some(Int64), Float64),
            (Use::Factor, None, Float64),
            (Use::Order(Some("cents".to_owned())), Some(Int64), Float64),
            (Use::Order(Some("id".to_owned())), Some(Int64), Int64),
            (Use::Equality, Some(Int64), Int64),
            (Use::Equality, Some(Int32), Float64),
            (Use::Equality, Some(Decimal128(12, 2)), Float64),
            (Use::Count, None, Int64),
            (cast("DOUBLE PRECISION"), None, Float64),
            (cast("NUMERIC(20,4)"), None, Float64),
            (cast("BIGINT"), None, Int64),
            (cast("DATE"), None, Date32),
            (cast("UUID"), None, Utf8),
            (Use::Other, None, Utf8),
        ] {
            assert_eq!(for_driver(std::slice::from_ref(&used), inferred), expected, "{used:?}");
        }
    }

    fn exact(value: f64, kind: &str) -> Result<Option<(String, bool)>, ()> {
        let numbers = exact_numbers(&Float64Array::from(vec![Some(value), None]), kind)?;
        Ok(numbers
            .map(|all| (array_value_to_string(&all, 0).unwrap(), all.data_type().is_decimal())))
    }

    #[test]
    fn a_double_is_read_as_the_digits_that_it_stands_for() {
        let read = |text: &str, is_decimal| Ok(Some((text.to_owned(), is_decimal)));
        assert_eq!(exact(0.2, FACTOR), read("0.2", true));
        assert_eq!(exact(2.0, FACTOR), read("2", true));
        assert_eq!(exact(-19.99, LONG_DECIMAL), read("-19.99", true));
        assert_eq!(exact(1_700_000_000_000_001.0, EXACT), read("1700000000000001", false));
        assert_eq!(exact(i64::MAX as f64, EXACT), read(&i64::MAX.to_string(), false));
        assert_eq!(exact(1.0 / 3.0, FACTOR), Ok(None));
        assert_eq!(exact(f64::NAN, EXACT), Ok(None));
    }

    #[test]
    fn a_number_that_may_have_been_rounded_is_refused() {
        assert_eq!(exact(9_007_199_254_740_993_i64 as f64, EXACT), Err(()));
        assert_eq!(exact(123_456_789_012_345.67, LONG_DECIMAL), Err(()));
    }
}
