//! The numeric types of stored columns. A USING key has the wider type of its two columns.

use arrow_schema::DataType as Stored;
use datafusion::sql::sqlparser::ast::{CastKind, DataType, ExactNumberInfo, Expr};
use lakewright_proto::sql_type::SqlType;

/// A numeric type. PostgreSQL converts each implicitly to the later ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Width {
    SmallInt,
    Integer,
    BigInt,
    Numeric,
    Real,
    Double,
}

impl Width {
    pub(super) fn of(stored: &Stored, declared: Option<SqlType>) -> Option<Self> {
        Some(match (stored, declared) {
            (Stored::Int16, _) | (Stored::Int64, Some(SqlType::SmallInt)) => Self::SmallInt,
            (Stored::Int32, _) | (Stored::Int64, Some(SqlType::Integer)) => Self::Integer,
            (Stored::Int64, _) => Self::BigInt,
            (Stored::Decimal128(..), _) => Self::Numeric,
            (Stored::Float32, _) | (Stored::Float64, Some(SqlType::Real)) => Self::Real,
            (Stored::Float64, _) => Self::Double,
            _ => return None,
        })
    }

    pub(super) fn cast(self, value: Expr) -> Expr {
        let data_type = match self {
            Self::SmallInt => DataType::SmallInt(None),
            Self::Integer => DataType::Integer(None),
            Self::BigInt => DataType::BigInt(None),
            Self::Numeric => DataType::Numeric(ExactNumberInfo::None),
            Self::Real => DataType::Real,
            Self::Double => DataType::DoublePrecision,
        };
        let expr = Box::new(value);
        Expr::Cast { kind: CastKind::Cast, expr, data_type, array: false, format: None }
    }
}
