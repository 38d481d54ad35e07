//! Converts the result of a typed plan to the types that its reader expects.

use arrow_schema::DataType;
use datafusion::common::DFSchemaRef;
use datafusion::error::Result as DfResult;
use datafusion::execution::SessionState;
use datafusion::logical_expr::LogicalPlan;

use super::types::{Kind, Origin, Type, decimal, element, with_element};
use super::values::Value;
use crate::declared::UNIFORM_NUMERIC;
use crate::functions::numeric::convert::parts;
use crate::functions::numeric::decimals::dimensions;
use crate::functions::numeric::floats::SHORTEN;
use crate::functions::operands::PRODUCT;

/// From this scale on, 128 bits leave too few digits before the point.
const CRAMPED_SCALE: i8 = 30;
/// The places of a `numeric` whose scale varies, in 128 bits.
const STORED_SCALE: i32 = 20;

/// Returns whether a column's declared type can differ from the one that holds it.
pub(super) fn may_differ(of: &Type) -> bool {
    fn has_numbers(data_type: &DataType) -> bool {
        data_type.is_numeric() || parts(data_type).iter().any(|part| has_numbers(part.data_type()))
    }
    of.origin != Origin::Table && has_numbers(&of.held)
}

/// Returns the types that DataFusion derives for an untyped plan.
pub(super) fn declared(plan: &LogicalPlan, state: &SessionState) -> DFSchemaRef {
    let rules = &state.analyzer().rules;
    let last = rules.iter().position(|rule| rule.name() == "type_coercion").unwrap_or(0);
    let mut rules = rules.iter().take(last + 1);
    let coerced =
        rules.try_fold(plan.clone(), |plan, rule| rule.analyze(plan, state.config_options()));
    // The typed plan may be valid all the same, and reports its own errors.
    coerced.as_ref().unwrap_or(plan).schema().clone()
}

/// Converts a column to its declared type, unless that cannot represent the result.
pub(super) fn to_declared(value: &mut Value, declared: &DataType) -> DfResult<()> {
    let of = &value.of;
    let wanted = element(declared);
    if of.element().is_nested() && wanted.is_nested() {
        return value.convert(declared.clone());
    }
    if !of.element().is_numeric() || !wanted.is_numeric() {
        return Ok(());
    }
    let is_whole = of.element().is_integer();
    let scale = dimensions(wanted).map(|(_, scale)| scale);
    let wanted = match (wanted, scale) {
        // DataFusion combines signed and unsigned integers as decimals.
        (_, Some(1..)) if is_whole => DataType::Int64,
        (_, None) if of.kind == Kind::Rank => DataType::Int64,
        // DataFusion would have truncated a quotient.
        (_, Some(0))
            if of.kind >= Kind::Numeric && (of.scale() > 0 || of.element().is_floating()) =>
        {
            DataType::Float64
        }
        // The declared scale would round `0.40 / 1000000` to zero.
        (DataType::Decimal128(..), Some(scale)) if scale < of.scale().min(STORED_SCALE) => {
            DataType::Decimal128(38, of.scale().min(STORED_SCALE) as i8)
        }
        (DataType::Decimal256(..), Some(scale)) if scale < of.scale() => of.element().clone(),
        (DataType::Decimal128(38, CRAMPED_SCALE..), _) if of.is_wide() => PRODUCT,
        (other, _) => other.clone(),
    };
    value.hold_as(&wanted)
}

/// Returns PostgreSQL's type, limited to the 38 digits that Iceberg has.
pub(super) fn storable(of: &Type) -> DataType {
    match of.element() {
        DataType::Decimal256(_, 20..) => with_element(&of.held, &PRODUCT),
        DataType::Decimal256(_, scale) => with_element(&of.held, &DataType::Decimal128(38, *scale)),
        _ => of.shown(),
    }
}

/// Converts a column to its [`storable`] type, and returns its name if that type implies another.
/// `modified` returns the type with its declared precision or length.
pub(super) fn to_model(
    value: &mut Value,
    modified: impl FnOnce() -> Option<String>,
) -> DfResult<Option<String>> {
    value.make_timestamp();
    let kind = value.of.kind;
    value.convert(storable(&value.of))?;
    Ok(match kind {
        Kind::Numeric => Some("numeric".to_owned()),
        Kind::Decimal => modified().is_none().then(|| UNIFORM_NUMERIC.to_owned()),
        Kind::Named(name) if !value.of.held.is_nested() => modified().or(Some(name.to_owned())),
        _ => None,
    })
}

/// Converts a column to PostgreSQL's type, and returns its name if the Arrow type implies another.
/// A `numeric` whose scale varies is held as text.
pub(super) fn to_postgres(value: &mut Value) -> DfResult<Option<String>> {
    value.make_timestamp();
    let of = &value.of;
    let (shown, name) = match of.kind {
        Kind::Rank if of.origin == Origin::Table => {
            (with_element(&of.held, &decimal(20, 0, false)), None)
        }
        Kind::Numeric => (of.shown(), Some("numeric")),
        Kind::Named(name) => (of.shown(), Some(name)),
        _ => (of.shown(), None),
    };
    let prefix = match parts(&shown) {
        [] => Some(""),
        [item] if !item.data_type().is_nested() => Some("_"),
        _ => None,
    };
    value.convert(shown)?;
    // The last two digits of a float would be wrong in a `numeric`.
    if name == Some("numeric") && value.of.held == DataType::Float64 {
        value.expr = SHORTEN.call(vec![std::mem::take(&mut value.expr)]);
    }
    if prefix.is_some() {
        value.trim()?;
    }
    Ok(prefix.zip(name).map(|(prefix, name)| format!("{prefix}{name}")))
}
