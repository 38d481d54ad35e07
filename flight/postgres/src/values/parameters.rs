//! Converts parameter values to the constants that are bound in a syntax tree.
//!
//! The planner needs constants for table functions, date parts and the scale of decimals, and gives
//! a quoted string the type of its context, as PostgreSQL does for an untyped parameter.

use bigdecimal::BigDecimal;
use bytes::Buf as _;
use chrono::{DateTime, NaiveDateTime};
use lakewright_proto::time::DAY_US;
use lakewright_sql::dialect::BIGINT_DIGITS;
use lakewright_sql::functions::{array_elements, parse_bytea};
use lakewright_sql::statement::constant;
use pgwire::api::Type;
use sqlparser::ast::{DataType, Expr};
use tokio_postgres::types::Kind;
use uuid::Uuid;

use super::{EPOCH_MICROS, numeric};
use crate::error::{Result, SqlError, SqlState};

/// The largest precision of the engine's decimals.
const MAX_PRECISION: u64 = 76;

pub(crate) fn utf8(bytes: &[u8]) -> Result<&str> {
    let text = str::from_utf8(bytes).ok().filter(|text| !text.contains('\0'));
    text.ok_or_else(|| SqlState::INVALID_CHARACTER.error("a parameter is not valid UTF-8 text"))
}

pub(super) fn element_type(of: &Type) -> Option<&Type> {
    match of.kind() {
        Kind::Array(element) => Some(element),
        _ => None,
    }
}

/// Casts an expression to the engine's equivalent of a type.
pub(crate) fn cast(expression: Expr, of: &Type) -> Expr {
    constant::cast(expression, engine_type(of))
}

fn engine_type(of: &Type) -> DataType {
    match *of {
        Type::INT2 | Type::INT4 | Type::INT8 | Type::OID => constant::BIGINT,
        Type::NUMERIC => constant::numeric(1, 0),
        Type::BOOL => DataType::Bool,
        Type::FLOAT4 => DataType::Float4,
        Type::FLOAT8 => DataType::Float8,
        Type::BYTEA => DataType::Bytea,
        Type::DATE => DataType::Date,
        Type::TIME => constant::TIME,
        Type::TIMESTAMP => constant::TIMESTAMP,
        Type::TIMESTAMPTZ => constant::TIMESTAMPTZ,
        Type::INTERVAL => constant::INTERVAL,
        _ => element_type(of).map_or(DataType::Text, |of| constant::array_of(engine_type(of))),
    }
}

/// Returns a constant with which a statement can be described before it has values.
pub(crate) fn sample(of: &Type) -> Expr {
    match *of {
        // Row counts and the bounds of a series cannot be null.
        Type::INT2 | Type::INT4 | Type::INT8 => constant::integer(1),
        _ => cast(constant::null(), of),
    }
}

/// Returns a constant that gives a decimal result another precision or scale than [`sample`].
pub(crate) fn other_sample(of: &Type) -> Expr {
    let wide = constant::numeric(38, 19);
    match *of {
        Type::INT2 | Type::INT4 | Type::INT8 => constant::integer(100),
        Type::NUMERIC => constant::cast(constant::null(), wide),
        Type::NUMERIC_ARRAY => constant::cast(constant::null(), constant::array_of(wide)),
        _ => sample(of),
    }
}

/// Rewrites an integer constant so that its PostgreSQL type does not depend on its value.
pub(crate) fn with_width(value: Expr, of: &Type) -> Expr {
    let is_bigint =
        matches!(&value, Expr::Cast { data_type, .. } if *data_type == constant::BIGINT);
    match (of.clone(), constant::as_integer(&value)) {
        // Leading zeros keep it a literal, which some functions require.
        (Type::INT8, Some(number @ 0..)) => constant::digits(format!("{number:0BIGINT_DIGITS$}")),
        (Type::INT2 | Type::INT4, None) if is_bigint => constant::cast(value, DataType::Int(None)),
        (Type::INT8, Some(_)) | (Type::INT8_ARRAY | Type::OID_ARRAY | Type::OID, _) => {
            cast(value, of)
        }
        (Type::INT2_ARRAY | Type::INT4_ARRAY, _) => {
            constant::cast(value, constant::array_of(DataType::Int(None)))
        }
        _ => value,
    }
}

pub(crate) fn from_text(text: &str, of: &Type) -> Result<Expr> {
    let invalid =
        || SqlState::INVALID_TEXT.error(format!("invalid input syntax for type {of}: {text:?}"));
    if let Some(element) = element_type(of) {
        let items = array_elements(text).ok_or_else(invalid)?;
        let items =
            items.iter().map(|item| item.as_ref().map(|t| from_text(t, element)).transpose());
        return Ok(array(items.collect::<Result<_>>()?, of, element));
    }
    Ok(match *of {
        Type::BOOL => constant::boolean(boolean(text).ok_or_else(invalid)?),
        Type::INT2 | Type::INT4 | Type::INT8 | Type::OID => {
            constant::integer(text.trim().parse().map_err(|_| invalid())?)
        }
        Type::NUMERIC => match text.trim().to_lowercase().trim_start_matches(['+', '-']) {
            "nan" | "inf" | "infinity" => cast(constant::text(text.trim()), &Type::FLOAT8),
            _ => decimal(text.trim())?,
        },
        Type::BYTEA => constant::bytes(hex::encode(parse_bytea(text).ok_or_else(invalid)?)),
        Type::DATE | Type::TIME | Type::TIMESTAMP => {
            cast(constant::text(without_offset(text.trim())), of)
        }
        Type::FLOAT4 | Type::FLOAT8 if is_out_of_range(text.trim(), of) => {
            return Err(
                SqlState::OUT_OF_RANGE.error(format!("{text:?} is out of range for type {of}"))
            );
        }
        Type::FLOAT4 | Type::FLOAT8 | Type::TIMESTAMPTZ | Type::INTERVAL => {
            cast(constant::text(text.trim()), of)
        }
        Type::UUID => constant::text(Uuid::try_parse(text).map_err(|_| invalid())?.to_string()),
        _ => constant::text(text),
    })
}

pub(super) fn invalid_binary(of: &Type) -> SqlError {
    SqlState::INVALID_BINARY.error(format!("invalid or unsupported binary value of type {of}"))
}

pub(crate) fn from_binary(bytes: &[u8], of: &Type) -> Result<Expr> {
    let invalid = || invalid_binary(of);
    if let Some(element) = element_type(of) {
        let items = binary_elements(bytes, element).ok_or_else(invalid)?;
        let items = items.iter().map(|item| item.map(|b| from_binary(b, element)).transpose());
        return Ok(array(items.collect::<Result<_>>()?, of, element));
    }
    match *of {
        Type::TEXT | Type::VARCHAR | Type::BPCHAR | Type::NAME | Type::CHAR | Type::JSON => {
            utf8(bytes).map(constant::text)
        }
        Type::JSONB => utf8(bytes.strip_prefix(&[1]).ok_or_else(invalid)?).map(constant::text),
        _ => from_text(&binary_to_text(bytes, of).ok_or_else(invalid)?, of),
    }
}

fn array(items: Vec<Option<Expr>>, of: &Type, element: &Type) -> Expr {
    if items.is_empty() {
        return cast(constant::array(Vec::new()), of);
    }
    let or_null = |item: Option<Expr>| item.unwrap_or_else(|| cast(constant::null(), element));
    constant::array(items.into_iter().map(or_null).collect())
}

pub(crate) fn boolean(text: &str) -> Option<bool> {
    match text.trim().to_lowercase().as_str() {
        "t" | "true" | "y" | "yes" | "on" | "1" => Some(true),
        "f" | "false" | "n" | "no" | "off" | "0" => Some(false),
        _ => None,
    }
}

/// Returns whether a finite number other than zero would become infinite or zero as a float.
fn is_out_of_range(text: &str, of: &Type) -> bool {
    let value =
        if *of == Type::FLOAT4 { text.parse::<f32>().map(f64::from) } else { text.parse::<f64>() };
    let mut mantissa = text.bytes().take_while(|c| !matches!(c, b'e' | b'E'));
    value.is_ok_and(|v| v.is_infinite() || v == 0.0) && mantissa.any(|c| matches!(c, b'1'..=b'9'))
}

fn decimal(text: &str) -> Result<Expr> {
    let too_long = || {
        SqlState::OUT_OF_RANGE
            .error(format!("a numeric parameter has more than {MAX_PRECISION} digits"))
    };
    // Parsing takes quadratic time.
    if text.len() as u64 > 4 * MAX_PRECISION {
        return Err(too_long());
    }
    let number: BigDecimal = text.parse().map_err(|_| {
        SqlState::INVALID_TEXT.error(format!("invalid input syntax for type numeric: {text:?}"))
    })?;
    let scale = number.fractional_digit_count();
    let zeros = scale.min(0).unsigned_abs();
    let scale = scale.max(0).unsigned_abs();
    match (number.digits() + zeros).max(scale) {
        precision @ ..=MAX_PRECISION => {
            let of = constant::numeric(precision, scale.cast_signed());
            Ok(constant::cast(constant::text(number.to_plain_string()), of))
        }
        _ => Err(too_long()),
    }
}

/// Removes the UTC offset that JDBC appends to dates and local times, and that PostgreSQL ignores.
fn without_offset(text: &str) -> &str {
    match text.rsplit_once(['+', '-']) {
        Some((local, offset))
            if local.contains([' ', ':'])
                && offset.bytes().all(|c| c.is_ascii_digit() || c == b':') =>
        {
            local.trim_end()
        }
        _ => text.trim_end_matches('Z'),
    }
}

pub(super) fn binary_to_text(mut bytes: &[u8], of: &Type) -> Option<String> {
    let time = |micros: i64| -> Option<NaiveDateTime> {
        Some(DateTime::from_timestamp_micros(micros.checked_add(EPOCH_MICROS)?)?.naive_utc())
    };
    Some(match (of.clone(), bytes.len()) {
        (Type::BOOL, 1) => (bytes.get_u8() != 0).to_string(),
        (Type::INT2, 2) => bytes.get_i16().to_string(),
        (Type::INT4, 4) => bytes.get_i32().to_string(),
        (Type::INT8, 8) => bytes.get_i64().to_string(),
        (Type::OID, 4) => bytes.get_u32().to_string(),
        (Type::FLOAT4, 4) => format!("{:e}", bytes.get_f32()),
        (Type::FLOAT8, 8) => format!("{:e}", bytes.get_f64()),
        (Type::NUMERIC, _) => numeric::to_text(bytes)?,
        (Type::BYTEA, _) => format!("\\x{}", hex::encode(bytes)),
        (Type::TID, 6) => format!("({},{})", bytes.get_u32(), bytes.get_u16()),
        (Type::UUID, 16) => Uuid::from_slice(bytes).ok()?.to_string(),
        (Type::DATE, 4) => time(DAY_US.checked_mul(bytes.get_i32().into())?)?.date().to_string(),
        (Type::TIME, 8) => {
            let micros = Some(bytes.get_i64()).filter(|micros| (0..DAY_US).contains(micros));
            time(micros?)?.time().to_string()
        }
        (Type::TIMESTAMP, 8) => time(bytes.get_i64())?.to_string(),
        (Type::TIMESTAMPTZ, 8) => format!("{}+00:00", time(bytes.get_i64())?),
        (Type::INTERVAL, 16) => {
            let micros = bytes.get_i64();
            let days = bytes.get_i32();
            let months = bytes.get_i32();
            format!("{months} months {days} days {micros} microseconds")
        }
        _ => return None,
    })
}

/// Splits a binary array of at most one dimension.
pub(super) fn binary_elements<'a>(
    mut bytes: &'a [u8],
    element: &Type,
) -> Option<Vec<Option<&'a [u8]>>> {
    let mut header = || bytes.try_get_u32().ok();
    let dimensions = header()?;
    let _has_nulls = header()?;
    let oid = header()?;
    let (count, _lower_bound) = match dimensions {
        0 => (0, 1),
        1 if oid == element.oid() => (header()?, header()?),
        _ => return None,
    };
    let mut items = Vec::new();
    for _ in 0..count {
        items.push(match usize::try_from(bytes.try_get_i32().ok()?) {
            Ok(length) => Some(bytes.split_off(..length)?),
            Err(_) => None,
        });
    }
    bytes.is_empty().then_some(items)
}
