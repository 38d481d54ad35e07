//! PostgreSQL's argument types for the functions from which the engine infers none or others,
//! because it rewrites them or accepts more types.

use pgwire::api::Type;

/// Returns whether an argument must be an integer for the statement to be planned.
pub(super) fn takes_integer(&(function, position): &(&str, usize)) -> bool {
    matches!(
        (function.to_ascii_lowercase().as_str(), position),
        ("ntile" | "chr", 0)
            | ("round" | "trunc" | "lag" | "lead" | "nth_value", 1)
            | ("left" | "right" | "lpad" | "rpad" | "repeat" | "substr", 1)
            | ("substr" | "split_part", 2)
    )
}

/// Returns the type of an argument. `is_last` distinguishes the forms of a function.
pub(super) fn argument_type(&(function, position): &(&str, usize), is_last: bool) -> Option<Type> {
    Some(match (function.to_ascii_lowercase().as_str(), position) {
        ("round" | "trunc" | "log", 0) if !is_last => Type::NUMERIC,
        ("log", 1) | ("div", _) | ("scale" | "min_scale" | "trim_scale", 0) => Type::NUMERIC,
        ("round" | "trunc" | "log" | "to_timestamp", 0) if is_last => Type::FLOAT8,
        (
            "ceil" | "ceiling" | "floor" | "pow" | "power" | "atan2" | "pg_sleep"
            | "percentile_cont" | "percentile_disc" | "abs" | "sign",
            _,
        )
        | ("width_bucket", ..=2)
        | ("make_time", 2)
        | ("make_timestamp" | "make_timestamptz", 5)
        | ("make_interval", 6) => Type::FLOAT8,
        ("make_date" | "make_time" | "make_interval", _)
        | ("col_description" | "pg_get_indexdef", 1)
        | ("make_timestamp" | "make_timestamptz", ..=4)
        | ("array_length" | "array_lower" | "array_upper" | "format_type", 1)
        | ("width_bucket", 3) => Type::INT4,
        ("generate_series", 2) => Type::INTERVAL,
        ("date_trunc", 1) if !is_last => Type::TIMESTAMPTZ,
        ("jsonb_set" | "jsonb_insert", 1) => Type::TEXT_ARRAY,
        ("jsonb_set" | "jsonb_insert", 2) => Type::JSONB,
        (name, 0) if name.strip_prefix("jsonb_").is_some_and(reads_document) => Type::JSONB,
        (name, 0) if name.strip_prefix("json_").is_some_and(reads_document) => Type::JSON,
        (
            "col_description"
            | "format_type"
            | "obj_description"
            | "pg_get_constraintdef"
            | "pg_get_indexdef",
            0,
        ) => Type::OID,
        ("obj_description", 1) => Type::NAME,
        ("setval", 1) => Type::INT8,
        ("current_setting" | "pg_get_constraintdef", 1)
        | ("pg_get_indexdef" | "set_config" | "setval", 2) => Type::BOOL,
        ("date_bin" | "justify_days" | "justify_hours" | "justify_interval", 0) => Type::INTERVAL,
        ("age" | "date_bin", _) | ("timezone", 1) => Type::TIMESTAMPTZ,
        ("encode" | "convert_from" | "sha224" | "sha256" | "sha384" | "sha512", 0) => Type::BYTEA,
        _ => return None,
    })
}

/// Returns the type of a named argument of `make_interval`.
pub(super) fn named_argument_type(function: &str, name: &str) -> Option<Type> {
    let of = if name.eq_ignore_ascii_case("secs") { Type::FLOAT8 } else { Type::INT4 };
    function.eq_ignore_ascii_case("make_interval").then_some(of)
}

fn reads_document(function: &str) -> bool {
    let starts = [
        "array_",
        "each",
        "extract_path",
        "insert",
        "object_keys",
        "pretty",
        "set",
        "strip_nulls",
        "to_record",
        "typeof",
    ];
    starts.iter().any(|start| function.starts_with(*start))
}

/// The position of another argument.
pub(super) enum Peer {
    /// It has the same type.
    Same(usize),
    /// It is an array of the same type.
    Array(usize),
}

/// Returns the argument from which this one takes its type.
pub(super) fn peer(&(function, position): &(&str, usize)) -> Option<Peer> {
    match (function.to_ascii_lowercase().as_str(), position) {
        ("age" | "array_cat" | "generate_series" | "gcd" | "lcm" | "mod", 0 | 1) => {
            Some(Peer::Same(1 - position))
        }
        ("date_bin", 1 | 2) => Some(Peer::Same(3 - position)),
        ("generate_series" | "lag" | "lead", 2) => Some(Peer::Same(0)),
        ("array_append" | "array_position" | "array_positions" | "array_remove", 1)
        | ("array_replace", 1 | 2) => Some(Peer::Array(0)),
        ("array_prepend", 0) => Some(Peer::Array(1)),
        _ => None,
    }
}
