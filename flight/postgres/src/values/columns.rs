//! The names, types and formats of result columns.

use arrow::datatypes::{DataType, Field, Schema};
use lakewright_query::{is_padded, origin, pg_field_type, pg_type, pg_type_named};
use pgwire::api::Type;
use pgwire::messages::data::{FieldDescription, RowDescription};

use crate::error::{Result, SqlError, SqlState};

#[derive(Clone, Debug)]
pub(crate) struct Column {
    pub(crate) name: String,
    pub(crate) of: Type,
    modifier: i32,
    /// The table's OID and the column's number, or zeros for a computed value.
    origin: (i32, i16),
    /// Whether its numbers are stored with more places than they were written with.
    pub(super) is_padded: bool,
}

impl Column {
    pub(crate) fn text(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            of: Type::TEXT,
            modifier: -1,
            origin: (0, 0),
            is_padded: false,
        }
    }

    pub(crate) fn all(schema: &Schema) -> Result<Vec<Self>> {
        if i16::try_from(schema.fields().len()).is_err() {
            return Err(SqlState::LIMIT_EXCEEDED.error("the result has too many columns"));
        }
        let columns = schema.fields().iter().map(|field| {
            let (oid, modifier) = pg_field_type(field);
            Self {
                name: field.name().replace('\0', ""),
                of: Type::from_oid(oid).unwrap_or(Type::TEXT),
                modifier,
                origin: origin(field).unwrap_or_default(),
                is_padded: is_padded(field),
            }
        });
        let mut columns: Vec<Self> = columns.collect();
        correct_type_lookup(&mut columns);
        correct_malloy_lookup(&mut columns);
        Ok(columns)
    }

    fn size(&self) -> i16 {
        match self.of {
            Type::BOOL => 1,
            Type::INT2 => 2,
            Type::INT4 | Type::OID | Type::FLOAT4 | Type::DATE => 4,
            Type::INT8 | Type::FLOAT8 | Type::TIME | Type::TIMESTAMP | Type::TIMESTAMPTZ => 8,
            Type::TID => 6,
            Type::INTERVAL | Type::UUID => 16,
            _ => -1,
        }
    }

    /// Keeps the precision and scale only if other parameter values give the same.
    pub(crate) fn agreeing(self, other: Option<&Self>) -> Self {
        match other.is_some_and(|other| other.modifier == self.modifier) {
            true => self,
            false => self.unconstrained(),
        }
    }

    /// Removes the precision and scale, which can depend on the values of parameters.
    pub(crate) fn unconstrained(self) -> Self {
        Self { modifier: -1, ..self }
    }
}

/// The catalog has `bigint` for `oid` and `text` for `"char"`, but asyncpg's type lookups need the
/// exact types. With a `bigint[]` in its result, a lookup would start another without end.
fn correct_type_lookup(columns: &mut [Column]) {
    if !["oid", "elemtype", "kind"].iter().all(|name| columns.iter().any(|c| c.name == *name)) {
        return;
    }
    for column in columns.iter_mut().filter(|column| column.origin == (0, 0)) {
        match column.name.as_str() {
            "attrtypoids" if column.of == Type::INT8_ARRAY => column.of = Type::OID_ARRAY,
            "kind" | "elemdelim" if column.of == Type::TEXT => column.of = Type::CHAR,
            _ => {}
        }
    }
}

/// Malloy finds types by their OIDs as numbers, and its driver returns a `bigint` as a string.
fn correct_malloy_lookup(columns: &mut [Column]) {
    let lookup =
        ["oid", "typname", "typtype", "typcategory", "typelem", "typbasetype", "formatted"];
    if columns.iter().map(|column| column.name.as_str()).eq(lookup) {
        columns.iter_mut().filter(|c| c.of == Type::INT8).for_each(|c| c.of = Type::OID);
    }
}

pub(crate) fn type_of(data_type: &DataType) -> Type {
    Type::from_oid(pg_type(data_type).0).unwrap_or(Type::TEXT)
}

pub(crate) fn field_type(field: &Field) -> Type {
    Type::from_oid(pg_field_type(field).0).unwrap_or(Type::TEXT)
}

/// Returns the type of an array of a field's values.
pub(crate) fn array_type(element: &Field) -> Type {
    let oid = pg_type_named(&format!("{}[]", field_type(element).name()));
    oid.and_then(Type::from_oid).unwrap_or(Type::TEXT_ARRAY)
}

/// Fails unless a new plan's columns can be sent as those that the client already knows.
pub(crate) fn check_unchanged(described: &[Column], now: &[Column]) -> Result<()> {
    let fits = |(earlier, now): (&Column, &Column)| {
        // The scale of a parameter can decide whether decimal arithmetic returns a float.
        let is_number = earlier.of == Type::NUMERIC && matches!(now.of, Type::INT8 | Type::FLOAT8);
        // An untyped parameter is described as text, which can represent any value.
        earlier.of == now.of || is_number || earlier.of == Type::TEXT
    };
    if described.len() == now.len() && described.iter().zip(now).all(fits) {
        return Ok(());
    }
    Err(SqlError::changed_result())
}

/// Format codes: none for text, one for all values, or one for each.
#[derive(Clone, Debug, Default)]
pub(crate) struct Formats(Vec<i16>);

impl Formats {
    pub(crate) fn new(codes: Vec<i16>, values: usize) -> Result<Self> {
        if codes.len() > 1 && codes.len() != values {
            let message = format!("the message has {} formats for {values} values", codes.len());
            return Err(SqlState::PROTOCOL_VIOLATION.error(message));
        }
        match codes.iter().find(|code| !matches!(code, 0 | 1)) {
            Some(code) => Err(SqlState::INVALID_VALUE.error(format!("unknown format code {code}"))),
            None => Ok(Self(codes)),
        }
    }

    pub(crate) fn all(is_binary: bool) -> Self {
        Self(vec![is_binary.into()])
    }

    pub(crate) fn is_binary(&self, at: usize) -> bool {
        self.0.get(at).or(self.0.first()) == Some(&1)
    }

    pub(crate) fn describe(&self, columns: &[Column]) -> RowDescription {
        let fields = columns.iter().enumerate().map(|(at, c)| {
            let format = self.is_binary(at).into();
            FieldDescription::new(
                c.name.clone(),
                c.origin.0,
                c.origin.1,
                c.of.oid(),
                c.size(),
                c.modifier,
                format,
            )
        });
        RowDescription::new(fields.collect())
    }
}
