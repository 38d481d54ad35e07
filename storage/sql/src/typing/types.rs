//! PostgreSQL's type of a value, and the Arrow type that holds it.

use std::sync::Arc;

use arrow_schema::{DataType, Field, FieldRef};

use crate::functions::numeric::decimals::dimensions;
use crate::functions::numeric::number::MAX_SCALE;

/// The field metadata that names a type which Arrow lacks.
pub const PG_TYPE: &str = "pg_type";
/// Holds a `numeric` whose scale is not known in advance.
pub(super) const UNCONSTRAINED: DataType = DataType::Decimal256(76, MAX_SCALE as i8);
/// Up to this scale, 128 bits leave room for any `bigint`.
const NARROW_SCALE: i32 = 18;
const NAMES: [&str; 9] =
    ["bpchar", "char", "json", "jsonb", "name", "oid", "tid", "uuid", "varchar"];

/// A PostgreSQL type, or that of an array's elements. The common type of several is the greatest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// NULL or a parameter.
    #[default]
    Unknown,
    Int2,
    Int4,
    Int8,
    /// A `bigint` that derives from an unsigned value.
    Rank,
    /// A `numeric` with the scale of its Arrow type.
    Decimal,
    /// A `numeric` whose scale varies by row.
    Numeric,
    Float4,
    Float8,
    Date,
    Timestamp,
    Timestamptz,
    Named(&'static str),
    /// The Arrow type says everything.
    Other,
}

impl Kind {
    pub(super) fn named(name: &str) -> Option<Self> {
        match name.trim_start_matches('_') {
            "int2" => Some(Self::Int2),
            "int4" => Some(Self::Int4),
            "numeric" => Some(Self::Numeric),
            "float4" => Some(Self::Float4),
            name if name.starts_with("varchar(") => Some(Self::Named("varchar")),
            name => NAMES.into_iter().find(|listed| *listed == name).map(Self::Named),
        }
    }

    pub(super) fn is_number(self) -> bool {
        (Self::Int2..=Self::Float8).contains(&self)
    }

    pub(super) fn is_integer(self) -> bool {
        (Self::Int2..=Self::Rank).contains(&self)
    }

    pub(super) fn is_numeric(self) -> bool {
        matches!(self, Self::Decimal | Self::Numeric)
    }

    pub(super) fn is_float(self) -> bool {
        matches!(self, Self::Float4 | Self::Float8)
    }
}

/// What produced a value. It is known only until the value is computed with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Origin {
    Table,
    View,
    /// A literal whose fraction does not end in zero.
    Literal,
    /// A quoted number beside a float, whose precision it takes.
    Quoted,
    Other,
}

/// The Arrow type is the cheapest that gives the right results. `sum(bigint)` is a `numeric` that is
/// held as an integer, and `sqrt(numeric)` is one that is held as a float.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Type {
    pub(super) kind: Kind,
    pub(super) held: DataType,
    pub(super) origin: Origin,
}

impl Default for Type {
    fn default() -> Self {
        Self::of(DataType::Null)
    }
}

impl Type {
    pub(super) fn new(kind: Kind, held: DataType) -> Self {
        Self { kind, held, origin: Origin::Other }
    }

    pub(super) fn of(held: DataType) -> Self {
        let kind = match element(&held) {
            DataType::Null => Kind::Unknown,
            DataType::Int8 | DataType::UInt8 | DataType::Int16 => Kind::Int2,
            DataType::UInt16 | DataType::Int32 => Kind::Int4,
            DataType::UInt32 | DataType::Int64 => Kind::Int8,
            DataType::UInt64 => Kind::Rank,
            DataType::Float16 | DataType::Float32 => Kind::Float4,
            DataType::Float64 => Kind::Float8,
            DataType::Date32 => Kind::Date,
            DataType::Timestamp(_, None) => Kind::Timestamp,
            DataType::Timestamp(..) => Kind::Timestamptz,
            data_type if *data_type == UNCONSTRAINED => Kind::Numeric,
            data_type if data_type.is_decimal() => Kind::Decimal,
            _ => Kind::Other,
        };
        Self::new(kind, held)
    }

    pub(super) fn of_field(field: &Field) -> Self {
        let plain = Self::of(field.data_type().clone());
        let named = field.metadata().get(PG_TYPE).and_then(|name| Kind::named(name));
        Self { kind: named.unwrap_or(plain.kind), ..plain }
    }

    pub(super) fn element(&self) -> &DataType {
        element(&self.held)
    }

    pub(super) fn scale(&self) -> i32 {
        dimensions(self.element()).map_or(0, |(_, scale)| scale)
    }

    pub(super) fn is_wide(&self) -> bool {
        matches!(self.element(), DataType::Decimal256(..))
    }

    pub(super) fn is_scalar_number(&self) -> bool {
        self.kind.is_number() && self.held.is_numeric()
    }

    /// Returns the Arrow type that represents a number to a PostgreSQL client.
    pub(super) fn shown(&self) -> DataType {
        let shown = match self.kind {
            Kind::Int2 => DataType::Int16,
            Kind::Int4 => DataType::Int32,
            Kind::Int8 | Kind::Rank => DataType::Int64,
            Kind::Decimal | Kind::Numeric if self.element().is_integer() => decimal(20, 0, false),
            Kind::Float4 => DataType::Float32,
            Kind::Float8 => DataType::Float64,
            _ => return self.held.clone(),
        };
        with_element(&self.held, &shown)
    }
}

/// Returns the type of an array's innermost elements, or the type itself.
pub(super) fn element(data_type: &DataType) -> &DataType {
    match data_type {
        DataType::List(item) | DataType::LargeList(item) | DataType::FixedSizeList(item, _) => {
            element(item.data_type())
        }
        other => other,
    }
}

/// Replaces what [`element`] returns.
pub(super) fn with_element(data_type: &DataType, new: &DataType) -> DataType {
    let inner = |item: &FieldRef| retyped(item, with_element(item.data_type(), new));
    match data_type {
        DataType::List(item) => DataType::List(inner(item)),
        DataType::LargeList(item) => DataType::LargeList(inner(item)),
        DataType::FixedSizeList(item, length) => DataType::FixedSizeList(inner(item), *length),
        _ => new.clone(),
    }
}

pub(super) fn retyped(field: &Field, new: DataType) -> FieldRef {
    Arc::new(field.clone().with_data_type(new))
}

/// Returns a type for so many digits before and after the point. The first is an upper bound that
/// real values rarely approach, so it alone does not select 256 bits unless an operand `is_wide`.
pub(super) fn decimal(whole: i32, scale: i32, is_wide: bool) -> DataType {
    let scale = scale.clamp(0, MAX_SCALE);
    match (whole.max(0) + scale).max(1) {
        precision if precision > 38 && (is_wide || scale > NARROW_SCALE) => {
            DataType::Decimal256(precision.min(76) as u8, scale as i8)
        }
        precision => DataType::Decimal128(precision.min(38) as u8, scale as i8),
    }
}
