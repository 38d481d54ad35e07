//! The types of a pack's columns.

use std::sync::Arc;

use arrow_schema::{DataType, IntervalUnit, TimeUnit};
use serde::{Deserialize, Serialize};

use crate::table::schemas::{column, text_list, timestamp_type};

/// A field's type.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FieldType {
    /// A string, enum or UUID.
    Text,
    /// JSON as text.
    Json,
    /// 64-bit integer.
    Int,
    /// A boolean.
    Bool,
    /// A date without a time zone.
    Date,
    /// An instant.
    Timestamp,
    /// A date and time without a time zone.
    LocalTimestamp,
    /// A time of day.
    Time,
    /// Months, days and microseconds.
    Interval,
    /// An exact number.
    Decimal {
        /// Total number of digits.
        precision: u8,
        /// Digits after the point.
        scale: i8,
    },
    /// A finite 64-bit floating-point number.
    Float,
    /// A list of strings.
    TextList,
    /// A list of another scalar type.
    List(Element),
}

/// The type of a list's elements, which [`FieldType::element`] returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "FieldType", try_from = "FieldType")]
pub enum Element {
    /// A type without parameters.
    Plain(&'static FieldType),
    /// A decimal with this precision and scale.
    Decimal(u8, i8),
}

impl From<Element> for FieldType {
    fn from(element: Element) -> Self {
        Self::List(element).element()
    }
}

impl TryFrom<FieldType> for Element {
    type Error = &'static str;

    fn try_from(kind: FieldType) -> Result<Self, Self::Error> {
        match kind.list() {
            Some(FieldType::List(element)) => Ok(element),
            _ => Err("a list cannot have elements of this type"),
        }
    }
}

static PLAIN_ELEMENTS: [FieldType; 8] = {
    use FieldType::{Bool, Date, Float, Int, Interval, LocalTimestamp, Time, Timestamp};
    [Int, Float, Bool, Date, Timestamp, LocalTimestamp, Time, Interval]
};

impl FieldType {
    /// Returns the Arrow type, using `element_id` for list elements.
    pub fn arrow(self, element_id: i32) -> DataType {
        match self {
            Self::Text | Self::Json => DataType::Utf8,
            Self::Int => DataType::Int64,
            Self::Bool => DataType::Boolean,
            Self::Date => DataType::Date32,
            Self::Timestamp => timestamp_type(),
            Self::LocalTimestamp => DataType::Timestamp(TimeUnit::Microsecond, None),
            Self::Time => DataType::Time64(TimeUnit::Microsecond),
            Self::Interval => DataType::Interval(IntervalUnit::MonthDayNano),
            Self::Decimal { precision, scale } => DataType::Decimal128(precision, scale),
            Self::Float => DataType::Float64,
            Self::TextList => text_list(element_id),
            Self::List(_) => {
                DataType::List(Arc::new(column(element_id, "item", self.element().arrow(0), true)))
            }
        }
    }

    /// Returns the list of this type, unless it is a list or JSON.
    pub fn list(self) -> Option<Self> {
        Some(Self::List(match self {
            Self::Text => return Some(Self::TextList),
            Self::Decimal { precision, scale } => Element::Decimal(precision, scale),
            _ => Element::Plain(PLAIN_ELEMENTS.iter().find(|plain| **plain == self)?),
        }))
    }

    /// Returns whether this is a list.
    pub fn is_list(self) -> bool {
        matches!(self, Self::TextList | Self::List(_))
    }

    /// Returns the type of a list's elements, or else the type itself.
    pub fn element(self) -> Self {
        match self {
            Self::TextList => Self::Text,
            Self::List(Element::Plain(plain)) => *plain,
            Self::List(Element::Decimal(precision, scale)) => Self::Decimal { precision, scale },
            scalar => scalar,
        }
    }
}

/// Parses a pack type name.
pub fn field_type(text: &str) -> Option<FieldType> {
    Some(match text {
        "string" | "enum" | "uuid" => FieldType::Text,
        "jsonb" => FieldType::Json,
        "int64" => FieldType::Int,
        "float64" => FieldType::Float,
        "bool" => FieldType::Bool,
        "date" => FieldType::Date,
        "timestamp" => FieldType::Timestamp,
        "local_timestamp" => FieldType::LocalTimestamp,
        "time" => FieldType::Time,
        "interval" => FieldType::Interval,
        other => {
            if let Some(element) = other.strip_prefix("list<").filter(|rest| !rest.contains('<')) {
                return field_type(element.strip_suffix('>')?)?.list();
            }
            let (p, s) = other.strip_prefix("decimal(")?.strip_suffix(')')?.split_once(',')?;
            let precision = p.trim().parse().ok()?;
            let scale = s.trim().parse().ok()?;
            if !(1..=38).contains(&precision) || scale < 0 || scale as u8 > precision {
                return None;
            }
            FieldType::Decimal { precision, scale }
        }
    })
}

/// Formats a type as packs spell it.
impl std::fmt::Display for FieldType {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Decimal { precision, scale } => return write!(f, "decimal({precision},{scale})"),
            Self::Text => "string",
            Self::Json => "jsonb",
            Self::Int => "int64",
            Self::Bool => "bool",
            Self::Date => "date",
            Self::Timestamp => "timestamp",
            Self::Float => "float64",
            Self::LocalTimestamp => "local_timestamp",
            Self::Time => "time",
            Self::Interval => "interval",
            Self::TextList | Self::List(_) => return write!(f, "list<{}>", self.element()),
        })
    }
}
