//! Typed expressions: literals, conversions and the common type of several values.

use std::mem::take;

use arrow_schema::DataType;
use datafusion::common::ScalarValue;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, cast, lit};

use super::types::{Kind, Origin, Type, UNCONSTRAINED, decimal, with_element};
use crate::functions::numeric::convert::{APPROXIMATE, CONVERT, convert, is_plain};
use crate::functions::numeric::decimals::{Numbers, dimensions};
use crate::functions::numeric::floats::SHORTEN;
use crate::functions::numeric::number::{MAX_SCALE, Number};

/// Literals outside this range are held as floats, because their products would not fit a decimal.
const EXACT_LITERALS: std::ops::Range<f64> = 1e-20..1e30;

#[derive(Clone, Debug, Default)]
pub(super) struct Value {
    pub(super) expr: Expr,
    pub(super) of: Type,
}

impl Value {
    pub(super) fn new(expr: Expr, kind: Kind, held: DataType) -> Self {
        Self { expr, of: Type::new(kind, held) }
    }

    pub(super) fn literal(value: ScalarValue) -> Self {
        let (kind, digits) = match &value {
            ScalarValue::Int64(Some(n)) if i32::try_from(*n).is_ok() => (Kind::Int4, None),
            ScalarValue::UInt64(Some(n)) => (Kind::Decimal, Some(n.to_string())),
            ScalarValue::Float64(Some(x)) => {
                let is_exact = *x == 0.0 || EXACT_LITERALS.contains(&x.abs());
                (Kind::Numeric, is_exact.then(|| format!("{x:?}")))
            }
            other => (Type::of(other.data_type()).kind, None),
        };
        let data_type = value.data_type();
        digits
            .and_then(|d| Self::decimal(&d))
            .unwrap_or_else(|| Self::new(lit(value), kind, data_type))
    }

    /// Reads a `numeric` literal.
    pub(super) fn decimal(text: &str) -> Option<Self> {
        let number = Number::parse(text.trim()).filter(|number| number.scale <= MAX_SCALE)?;
        let whole = number.length() - number.scale;
        let scale = number.scale.max(0);
        let digits = number.at(scale).filter(|_| whole + scale <= 76)?;
        // A value beyond `bigint` is likely to overflow 128 bits in a product.
        let value = match (whole.max(0) + scale).max(1) as u8 {
            precision @ ..=38 if whole <= 20 => {
                ScalarValue::Decimal128(Some(digits.as_i128()), precision, scale as i8)
            }
            precision => ScalarValue::Decimal256(Some(digits), precision, scale as i8),
        };
        let origin = if number.ends_within(scale - 1) { Origin::Other } else { Origin::Literal };
        let of = Type { kind: Kind::Decimal, held: value.data_type(), origin };
        Some(Self { expr: lit(value), of })
    }

    /// Reads an integer or `numeric` literal.
    pub(super) fn number(text: &str) -> Option<Self> {
        match text.trim().parse::<i64>() {
            Ok(integer) => Some(Self::literal(integer.into())),
            Err(_) => Self::decimal(text),
        }
    }

    pub(super) fn as_text(&self) -> Option<&str> {
        self.expr.as_literal()?.try_as_str()?
    }

    pub(super) fn as_number(&self) -> Option<Number> {
        let value = self.expr.as_literal().filter(|v| dimensions(&v.data_type()).is_some())?;
        Numbers::new(&value.to_array().ok()?).ok()?.at(0)
    }

    pub(super) fn as_integer(&self) -> Option<i32> {
        self.as_number().filter(|n| n.ends_within(0))?.at(0)?.to_i128()?.try_into().ok()
    }

    /// Returns the most digits that the value can have before the point.
    pub(super) fn whole(&self) -> i32 {
        match self.as_number() {
            Some(number) => (number.length() - number.scale).max(0),
            None => dimensions(self.of.element()).map_or(0, |(precision, scale)| precision - scale),
        }
    }

    /// Changes the Arrow type. Literals remain literals, which some functions require.
    pub(super) fn convert(&mut self, to: DataType) -> DfResult<()> {
        if self.of.held == to {
            return Ok(());
        }
        let folded = self.expr.as_literal().and_then(|value| {
            ScalarValue::try_from_array(&convert(&value.to_array().ok()?, &to, false).ok()?, 0).ok()
        });
        self.expr = match folded {
            Some(value) => lit(value),
            None if is_plain(&self.of.held, &to) => cast(take(&mut self.expr), to.clone()),
            None => CONVERT.returning(&to, vec![take(&mut self.expr)])?,
        };
        self.of.held = to;
        Ok(())
    }

    /// Holds a timestamp in PostgreSQL's type, where its text or its instant is observed.
    pub(super) fn make_timestamp(&mut self) {
        // The analyzer replaces UTC with the session's zone.
        let zone = match (self.of.kind, &self.of.held) {
            (Kind::Timestamp, DataType::Date32) => None,
            (Kind::Timestamptz, DataType::Date32 | DataType::Timestamp(_, None)) => {
                Some("UTC".into())
            }
            _ => return,
        };
        self.of.held = DataType::Timestamp(arrow_schema::TimeUnit::Microsecond, zone);
        self.expr = cast(take(&mut self.expr), self.of.held.clone());
    }

    /// Changes the Arrow type of a value or of its elements.
    pub(super) fn hold_as(&mut self, element: &DataType) -> DfResult<()> {
        self.convert(with_element(&self.of.held, element))
    }

    pub(super) fn into_expr(mut self, element: &DataType) -> DfResult<Expr> {
        self.hold_as(element)?;
        Ok(self.expr)
    }

    /// Converts a number to a decimal type as a cast does.
    pub(super) fn approximate(&mut self, to: &DataType) -> DfResult<()> {
        if !self.of.element().is_floating() {
            return self.hold_as(to);
        }
        self.of.held = with_element(&self.of.held, to);
        self.expr = APPROXIMATE.returning(&self.of.held, vec![take(&mut self.expr)])?;
        Ok(())
    }

    /// Holds a number as a decimal, of whatever scale it needs.
    pub(super) fn make_decimal(&mut self) -> DfResult<()> {
        match self.of.element() {
            data_type if data_type.is_floating() => self.approximate(&UNCONSTRAINED),
            data_type if data_type.is_integer() => self.hold_as(&decimal(self.whole(), 0, false)),
            _ => Ok(()),
        }
    }

    /// Holds a decimal as a float.
    pub(super) fn make_float(&mut self) -> DfResult<()> {
        match self.of.element().is_decimal() {
            true => self.hold_as(&DataType::Float64),
            false => Ok(()),
        }
    }

    /// Returns whether the Arrow type adds trailing zeros that the value does not have.
    pub(super) fn is_padded(&self) -> bool {
        self.of.kind == Kind::Numeric && self.of.element().is_decimal()
    }

    /// Converts a value that is about to become text, if Arrow would pad it.
    pub(super) fn trim(&mut self) -> DfResult<()> {
        if self.is_padded() {
            self.hold_as(&DataType::Utf8)?;
            self.of.kind = Kind::Other;
        }
        Ok(())
    }
}

/// Why values need a common type.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Purpose {
    Comparison,
    /// The arguments of a function such as `coalesce`.
    Arguments,
    /// The branches of CASE or UNION, which become text if any is a string.
    Branches,
}

/// Converts numbers, and the elements of arrays of numbers, to their common type, and returns it.
/// DataFusion converts other values later.
pub(super) fn unify(values: &mut [&mut Value], purpose: Purpose) -> DfResult<Type> {
    let has_numbers = values.iter().any(|value| value.of.kind.is_number());
    let number = |value: &Value| value.as_text().and_then(Value::number);
    if has_numbers && values.iter().all(|v| v.of.kind <= Kind::Float8 || number(v).is_some()) {
        let is_integer = values.iter().all(|v| v.of.kind <= Kind::Rank || v.as_text().is_some());
        for value in values.iter_mut() {
            if let Some(new) = number(value).filter(|n| !is_integer || n.of.kind.is_integer()) {
                **value = new;
            }
        }
    }
    if has_numbers && values.iter().all(|value| value.of.kind <= Kind::Float8) {
        return unify_numbers(values, purpose);
    }
    for value in values.iter_mut() {
        match purpose {
            Purpose::Branches => value.trim()?,
            // A string would be rounded to the scale of a literal.
            Purpose::Comparison if value.of.origin != Origin::Table => value.make_float()?,
            _ if value.expr.as_literal().is_some() => value.make_float()?,
            _ => {}
        }
    }
    let is_typed = |v: &Value| v.of.kind != Kind::Unknown && (has_numbers || v.as_text().is_none());
    let greatest = values.iter().max_by_key(|value| (is_typed(value), value.of.kind));
    Ok(greatest.map(|value| Type::new(value.of.kind, value.of.held.clone())).unwrap_or_default())
}

fn unify_numbers(values: &mut [&mut Value], purpose: Purpose) -> DfResult<Type> {
    if purpose == Purpose::Comparison {
        keep_column(values)?;
    }
    let numbers: Vec<&Value> =
        values.iter().map(|v| &**v).filter(|v| v.of.kind.is_number()).collect();
    let most = |of: fn(&Value) -> i32| numbers.iter().map(|value| of(value)).max().unwrap_or(0);
    let mut kind = numbers.iter().map(|value| value.of.kind).max().unwrap_or_default();
    let element = if numbers.iter().all(|value| value.of.element() == numbers[0].of.element()) {
        numbers[0].of.element().clone()
    } else if numbers.iter().all(|value| value.of.element().is_integer()) {
        if purpose == Purpose::Comparison {
            return Ok(Type::new(kind, DataType::Int64));
        }
        DataType::Int64
    } else if numbers.iter().all(|value| value.of.kind == Kind::Float4) {
        DataType::Float32
    } else if kind.is_float() || numbers.iter().any(|value| value.of.element().is_floating()) {
        DataType::Float64
    } else {
        let scale = most(|value| value.of.scale());
        let (longest, shorter): (Vec<&Value>, Vec<&Value>) =
            numbers.iter().copied().partition(|value| value.of.scale() == scale);
        if !shorter.is_empty() && longest.iter().all(|value| value.of.origin == Origin::Literal) {
            kind = Kind::Numeric;
        }
        decimal(most(Value::whole), scale, numbers.iter().any(|value| value.of.is_wide()))
    };
    let shared = numbers.iter().all(|value| value.of.origin == Origin::Literal);
    let origin = if shared { Origin::Literal } else { Origin::Other };
    let data_type = with_element(&numbers[0].of.held, &element);
    // Otherwise `sqrt(0.01) + 0.2` would differ from `0.3`.
    let shortens = purpose == Purpose::Comparison
        && kind.is_numeric()
        && numbers.iter().any(|v| v.of.held.is_floating() && v.expr.as_literal().is_none());
    for value in values {
        // An untyped NULL may stand for an array or for an element.
        if !value.of.held.is_null() {
            value.hold_as(&element)?;
        }
        if shortens && value.of.held == DataType::Float64 {
            value.expr = SHORTEN.call(vec![take(&mut value.expr)]);
        }
    }
    Ok(Type { kind, held: data_type, origin })
}

/// Gives literals the type of the column that they are compared with, so that it prunes files.
fn keep_column(values: &mut [&mut Value]) -> DfResult<()> {
    let column = values.iter().find(|value| value.of.origin == Origin::Table);
    let Some(column_type) = column.map(|column| column.of.held.clone()) else { return Ok(()) };
    let Some((precision, scale)) = dimensions(&column_type) else { return Ok(()) };
    for value in values.iter_mut().filter(|value| !value.of.held.is_integer()) {
        if let Some(ScalarValue::Float64(Some(x))) = value.expr.as_literal() {
            // Floats distinguish all decimals of 15 digits.
            let is_short = |new: &Value| new.whole() + new.of.scale().max(scale) <= 15;
            if let Some(new) = Value::decimal(&x.to_string()).filter(is_short) {
                **value = new;
            }
        }
        if value.as_number().is_some_and(|number| number.ends_within(scale))
            && value.whole() < precision - scale
            && (column_type.is_decimal() || column_type == DataType::Int64)
        {
            value.convert(column_type.clone())?;
        }
    }
    Ok(())
}
