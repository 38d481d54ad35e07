//! PostgreSQL names and OIDs for column types.

use arrow_schema::{DataType, Field};
use lakewright_proto::sql_type::SqlType;

/// A type's OID, short and SQL names, array type OID, size in bytes (-1 if variable) and
/// `typcategory`.
pub(crate) struct PgType {
    pub(crate) oid: i64,
    pub(crate) name: &'static str,
    pub(crate) sql_name: &'static str,
    pub(crate) list: i64,
    pub(crate) length: i64,
    pub(super) category: &'static str,
}

const fn one(
    oid: i64,
    name: &'static str,
    sql_name: &'static str,
    list: i64,
    length: i64,
    category: &'static str,
) -> PgType {
    PgType { oid, name, sql_name, list, length, category }
}

/// The element types used by columns and catalog tables.
pub(super) static TYPES: [PgType; 34] = [
    one(16, "bool", "boolean", 1_000, 1, "B"),
    one(17, "bytea", "bytea", 1_001, -1, "U"),
    one(18, "char", "\"char\"", 1_002, 1, "Z"),
    one(19, "name", "name", 1_003, 64, "S"),
    one(20, "int8", "bigint", 1_016, 8, "N"),
    one(21, "int2", "smallint", 1_005, 2, "N"),
    one(22, "int2vector", "int2vector", 1_006, -1, "A"),
    one(23, "int4", "integer", 1_007, 4, "N"),
    one(24, "regproc", "regproc", 1_008, 4, "N"),
    one(25, "text", "text", 1_009, -1, "S"),
    one(26, "oid", "oid", 1_028, 4, "N"),
    one(27, "tid", "tid", 1_010, 6, "U"),
    one(28, "xid", "xid", 1_011, 4, "U"),
    one(30, "oidvector", "oidvector", 1_013, -1, "A"),
    one(114, "json", "json", 199, -1, "U"),
    one(700, "float4", "real", 1_021, 4, "N"),
    one(701, "float8", "double precision", 1_022, 8, "N"),
    one(705, "unknown", "unknown", 0, -2, "X"),
    one(1_042, "bpchar", "character", 1_014, -1, "S"),
    one(1_043, "varchar", "character varying", 1_015, -1, "S"),
    one(1_082, "date", "date", 1_182, 4, "D"),
    one(1_083, "time", "time without time zone", 1_183, 8, "D"),
    one(1_114, "timestamp", "timestamp without time zone", 1_115, 8, "D"),
    one(1_184, "timestamptz", "timestamp with time zone", 1_185, 8, "D"),
    one(1_186, "interval", "interval", 1_187, 16, "T"),
    one(1_266, "timetz", "time with time zone", 1_270, 12, "D"),
    one(1_700, "numeric", "numeric", 1_231, -1, "N"),
    one(2_205, "regclass", "regclass", 2_210, 4, "N"),
    one(2_206, "regtype", "regtype", 2_211, 4, "N"),
    one(2_249, "record", "record", 2_287, -1, "P"),
    one(2_278, "void", "void", 0, 4, "P"),
    one(2_279, "trigger", "trigger", 0, 4, "P"),
    one(2_950, "uuid", "uuid", 2_951, 16, "U"),
    one(3_802, "jsonb", "jsonb", 3_807, -1, "U"),
];

/// Returns the OID and type modifier (-1 if none) of an Arrow type.
pub(super) fn of(data_type: &DataType) -> (i64, i64) {
    let oid = match data_type {
        DataType::Boolean => 16,
        DataType::Int8 | DataType::UInt8 | DataType::Int16 => 21,
        DataType::UInt16 | DataType::Int32 => 23,
        DataType::UInt32 | DataType::Int64 => 20,
        DataType::Float16 | DataType::Float32 => 700,
        DataType::Float64 => 701,
        DataType::Decimal32(p, s)
        | DataType::Decimal64(p, s)
        | DataType::Decimal128(p, s)
        | DataType::Decimal256(p, s) => {
            return (1_700, (i64::from(*p) << 16 | i64::from(*s) & 0xffff) + 4);
        }
        // Only `numeric` can hold an unsigned 64-bit integer.
        DataType::UInt64 => 1_700,
        DataType::Binary
        | DataType::LargeBinary
        | DataType::BinaryView
        | DataType::FixedSizeBinary(_) => 17,
        DataType::Date32 | DataType::Date64 => 1_082,
        DataType::Time32(_) | DataType::Time64(_) => 1_083,
        DataType::Timestamp(_, None) => 1_114,
        DataType::Timestamp(_, Some(_)) => 1_184,
        DataType::Interval(_) | DataType::Duration(_) => 1_186,
        DataType::List(f) if f.name() == "int2vector" => 22,
        DataType::List(f) if f.name() == "oidvector" => 30,
        DataType::List(f) | DataType::LargeList(f) | DataType::FixedSizeList(f, _)
            if !f.data_type().is_nested() =>
        {
            let (inner, digits) = of(f.data_type());
            return (by_oid(inner).map_or(1_009, |t| t.list), digits);
        }
        DataType::Dictionary(_, values) => return of(values),
        // PostgreSQL has no ragged arrays, and its anonymous records have no field names.
        nested if nested.is_nested() => 114,
        _ => 25,
    };
    (oid, -1)
}

/// Returns the OID and modifier of the PostgreSQL type that represents an Arrow type.
pub fn pg_type(data_type: &DataType) -> (u32, i32) {
    let (oid, modifier) = of(data_type);
    (oid.try_into().unwrap_or_default(), modifier.try_into().unwrap_or(-1))
}

/// Like [`pg_type`], but prefers the type that the field's metadata names.
pub fn pg_field_type(field: &Field) -> (u32, i32) {
    let named = field.metadata().get("pg_type").and_then(|name| pg_type_named(name));
    named.map_or_else(|| pg_type(field.data_type()), |oid| (oid, -1))
}

/// Returns the OID and modifier of a column. The results of the PostgreSQL listener have its declared
/// type, and others its stored type.
pub(super) fn of_column(field: &Field, is_listener: bool) -> (i64, i64) {
    let stored = of(field.data_type());
    let Some(name) = field.metadata().get(SqlType::KEY).filter(|_| is_listener) else {
        return stored;
    };
    let Some(oid) =
        by_name(SqlType::parse(name).map_or(name.as_str(), |sql_type| sql_type.pg_name()))
    else {
        return stored;
    };
    let modifier = name.strip_suffix(')').and_then(|name| name.split_once('('));
    let length = modifier.and_then(|(_, length)| length.parse::<i64>().ok());
    match by_oid(oid) {
        Some(element) if field.data_type().is_nested() => (element.list, -1),
        _ => (oid, length.map_or(-1, |length| length + 4)),
    }
}

pub(super) fn is_string(oid: i64) -> bool {
    by_oid(oid).is_some_and(|pg_type| pg_type.category == "S")
}

/// Returns the OID of a PostgreSQL type, given its short or SQL name.
pub fn pg_type_named(name: &str) -> Option<u32> {
    by_name(name)?.try_into().ok()
}

/// Returns the SQL name of a type, without a modifier.
pub(crate) fn pg_type_name(oid: u32) -> String {
    sql_name(oid.into(), None)
}

/// Returns the `typstorage` of a type: plain, main or extended.
pub(super) fn storage(oid: i64) -> &'static str {
    match by_oid(oid) {
        Some(t) if t.length != -1 => "p",
        Some(t) if t.category == "N" => "m",
        _ => "x",
    }
}

/// Looks up a non-array type.
pub(super) fn by_oid(oid: i64) -> Option<&'static PgType> {
    TYPES.iter().find(|t| t.oid == oid)
}

/// Looks up the element type of an array.
pub(super) fn by_list(oid: i64) -> Option<&'static PgType> {
    TYPES.iter().find(|t| t.list == oid && oid != 0)
}

/// Returns the short name of a type, such as `int8` or `_text`.
pub(super) fn name(oid: i64) -> Option<String> {
    by_oid(oid).map(|t| t.name.to_owned()).or_else(|| by_list(oid).map(|t| format!("_{}", t.name)))
}

/// Looks up a type by its short or SQL name.
pub(super) fn by_name(name: &str) -> Option<i64> {
    let name = name.trim().to_ascii_lowercase();
    let name = name.strip_prefix("pg_catalog.").unwrap_or(&name);
    let lookup = |name: &str| {
        let name = match name.split('(').next().unwrap_or(name).trim_matches(['"', ' ']) {
            "int" => "int4",
            "decimal" => "numeric",
            "float" => "float8",
            other => other,
        };
        TYPES.iter().find(|t| t.name == name || t.sql_name == name)
    };
    match name.strip_suffix("[]").or_else(|| name.strip_prefix('_')) {
        Some(inner) => lookup(inner).map(|t| t.list),
        None => lookup(name).map(|t| t.oid),
    }
}

/// Returns the SQL name of a type, including precision and scale.
pub(super) fn sql_name(oid: i64, digits: Option<i64>) -> String {
    let (pg_type, suffix) = match by_oid(oid) {
        Some(t) => (Some(t), ""),
        None => (by_list(oid), "[]"),
    };
    match (pg_type, digits.filter(|d| *d >= 4)) {
        (Some(t), Some(d)) if t.oid == 1_700 => {
            format!("numeric({},{}){suffix}", (d - 4) >> 16, (d - 4) & 0xffff)
        }
        (Some(t), Some(d)) if t.category == "S" => format!("{}({}){suffix}", t.sql_name, d - 4),
        (Some(t), _) => format!("{}{suffix}", t.sql_name),
        (None, _) if oid == 0 => "-".to_owned(),
        (None, _) => "???".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn type_names_match_postgres() {
        let sql_name = |t: &DataType| {
            let (oid, digits) = of(t);
            sql_name(oid, Some(digits))
        };
        assert_eq!(sql_name(&DataType::Decimal128(20, 2)), "numeric(20,2)");
        assert_eq!(sql_name(&DataType::new_list(DataType::Utf8, true)), "text[]");
        assert_eq!(
            sql_name(&DataType::Timestamp(arrow_schema::TimeUnit::Microsecond, Some("UTC".into()))),
            "timestamp with time zone"
        );
        assert_eq!(
            (by_name("bigint"), by_name("text[]"), by_name("_int8"), by_name("nothing")),
            (Some(20), Some(1_009), Some(1_016), None)
        );
        assert_eq!((name(1_009).as_deref(), name(0)), (Some("_text"), None));
    }
}
