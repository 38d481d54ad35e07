//! Converts query failures to client errors.

use arrow_schema::ArrowError;
use datafusion::common::{Column, SchemaError};
use datafusion::error::DataFusionError;
use datafusion::sql::sqlparser::parser::ParserError;
use lakewright_proto::{Error, ErrorCode, Layer, reasons};
use lakewright_storage::error::{MISSING, StorageError};
use lakewright_storage::nearest::{nearest, suggestion};

use crate::execution::memory::budget::NODE_LIMIT_PREFIX;

/// Maximum number of table names to suggest.
const MAX_SUGGESTIONS: usize = 3;

/// Phrases with which functions reject the type of an argument.
const TYPE_ERRORS: [&str; 4] = ["unsupported", "not support", "could not cast", "failed to match"];

/// The labels of DataFusion's and Arrow's kinds of errors, which mean nothing to a user.
const LABELS: [&str; 13] = [
    "Arithmetic overflow: ",
    "Arrow error: ",
    "Cast error: ",
    "Compute error: ",
    "Error during planning: ",
    "Execution error: ",
    "External error: ",
    "Invalid argument error: ",
    "Invalid or Unsupported Configuration: ",
    "Not yet implemented: ",
    "Parser error: ",
    "Schema error: ",
    "This feature is not implemented: ",
];

/// The reason of an error that a value has caused, such as an overflow.
pub const DATA_EXCEPTION: &str = "data_exception";

/// Wraps an error so that it passes through DataFusion unchanged.
pub(crate) fn external(error: impl Into<Error>) -> DataFusionError {
    DataFusionError::External(Box::new(error.into()))
}

/// Converts a DataFusion error to an error code and message.
pub fn query_error(e: &DataFusionError) -> Error {
    let error = classify(e);
    let error = match error.arguments(MISSING) {
        Some([key]) => missing_file(key),
        _ => error,
    };
    // The message explains an invalid query, and its causes could quote more of the tenant's data.
    match error.cause.is_some() || error.code == ErrorCode::InvalidArgument {
        true => error,
        false => error.caused_by(e),
    }
}

fn classify(e: &DataFusionError) -> Error {
    let root = e.find_root();
    match StorageError::find(root) {
        Some(StorageError::ObjectStore(e)) => return store_error(e),
        Some(e) => return e.to_error(),
        None => {}
    }
    let code = match root {
        DataFusionError::SQL(e, _) => {
            return Error::new(
                ErrorCode::InvalidArgument,
                format!("the query cannot be parsed: {}", parser(e)),
            )
            .because(reasons::SYNTAX, &[]);
        }
        DataFusionError::SchemaError(e, _) => {
            let message = match e.as_ref() {
                SchemaError::FieldNotFound { field, valid_fields } => {
                    return Error::new(ErrorCode::InvalidArgument, no_column(field, valid_fields))
                        .because(reasons::UNDEFINED_COLUMN, &[&field.flat_name()]);
                }
                e => strip_search_path(&e.to_string()),
            };
            return Error::new(ErrorCode::InvalidArgument, message);
        }
        DataFusionError::Plan(_)
        | DataFusionError::NotImplemented(_)
        | DataFusionError::Configuration(_)
        | DataFusionError::Diagnostic(..) => ErrorCode::InvalidArgument,
        // Overflow, bad casts and divisions by zero come from the query's own values.
        DataFusionError::ArrowError(..) | DataFusionError::Execution(_) => {
            ErrorCode::InvalidArgument
        }
        DataFusionError::ResourcesExhausted(m) => {
            let why = first_line(m).split(" with top memory consumers").next().unwrap_or_default();
            let setting = if why.contains(NODE_LIMIT_PREFIX) {
                "flight.node_query_memory_bytes"
            } else {
                "flight.query_memory_bytes"
            };
            let message = format!(
                "the query needs more memory than its tenant has available ({why}); filter or \
                 aggregate more, run fewer concurrent queries, or increase {setting}"
            );
            return Error::new(ErrorCode::ResourceExhausted, message)
                .because(reasons::QUERY_MEMORY, &[]);
        }
        DataFusionError::ObjectStore(e) => return store_error(e),
        DataFusionError::ParquetError(e) => {
            return match e.to_string().split_once("Error evaluating filter predicate: ") {
                Some((_, why)) => value_error(&debugged_message(why)),
                None => Error::new(ErrorCode::DataLoss, format!("a data file cannot be read: {e}")),
            };
        }
        DataFusionError::External(inner) => {
            if let Some(e) = inner.downcast_ref::<Error>() {
                return e.clone();
            }
            if let Some(e) = inner.downcast_ref::<object_store::Error>() {
                return store_error(e);
            }
            // Functions pass on the errors of the parsers that read their arguments.
            if inner.is::<std::num::ParseIntError>() || is_regex_error(&inner.to_string()) {
                return Error::new(ErrorCode::InvalidArgument, inner.to_string());
            }
            ErrorCode::Internal
        }
        DataFusionError::Internal(m) if is_type_error(e, m) => ErrorCode::InvalidArgument,
        _ => ErrorCode::Internal,
    };
    let text = root.strip_backtrace();
    if code != ErrorCode::InvalidArgument {
        return Error::new(code, strip_search_path(&text));
    }
    let error = as_mistake(&Error::new(code, strip_search_path(&text)));
    let plain = without_labels(&error.message);
    match root {
        DataFusionError::NotImplemented(_) => not_supported(plain),
        DataFusionError::ArrowError(e, _) if matches!(**e, ArrowError::NotYetImplemented(_)) => {
            not_supported(plain)
        }
        DataFusionError::ArrowError(..) => value_error(plain),
        _ => Error::new(code, in_postgres_words(plain)),
    }
}

/// Removes the labels that DataFusion and Arrow put before a message.
fn without_labels(mut message: &str) -> &str {
    while let Some(rest) = LABELS.iter().find_map(|label| message.strip_prefix(label)) {
        message = rest;
    }
    message
}

fn not_supported(what: &str) -> Error {
    let message = match what.contains("not supported") {
        true => what.to_owned(),
        false => format!("not supported: {}", what.trim_start_matches("Unsupported ")),
    };
    Error::new(ErrorCode::InvalidArgument, message)
}

fn value_error(message: &str) -> Error {
    Error::new(ErrorCode::InvalidArgument, in_postgres_words(without_labels(message)))
        .because(DATA_EXCEPTION, &[])
}

/// Returns the message of an error that was printed with `{:?}`.
fn debugged_message(printed: &str) -> String {
    if printed.starts_with("ArrowError(DivideByZero") {
        return ArrowError::DivideByZero.to_string();
    }
    let quoted = printed.find('"').and_then(|start| {
        serde_json::Deserializer::from_str(&printed[start..]).into_iter::<String>().next()?.ok()
    });
    quoted.filter(|message| !message.is_empty()).unwrap_or_else(|| printed.to_owned())
}

/// Rewords the errors that Arrow reports for a value. Other messages stay as they are.
fn in_postgres_words(message: &str) -> String {
    let reworded = || {
        if message == "Divide by zero error" {
            return Some("division by zero".to_owned());
        } else if let Some(rest) = message.strip_prefix("Invalid input syntax") {
            return Some(format!("invalid input syntax{rest}"));
        } else if let Some(operation) = message.strip_prefix("Overflow happened on: ") {
            return Some(format!("value out of range: overflow in {operation}"));
        } else if let Some(rest) = message.strip_prefix("Can't cast value ") {
            return Some(format!("{} out of range", sql_name(rest.rsplit_once(" to type ")?.1)?));
        } else if let Some(rest) = message.strip_prefix("Error parsing timestamp from '") {
            return Some(invalid_input(rest.rsplit_once("': ")?.0, "timestamp"));
        } else if let Some((value, of)) = message.split_once(" to store in a Decimal") {
            let (value, _) = value.split_once(" is too ")?;
            let (_, limit) = of.split_once(". M")?;
            let limit = limit.rsplit(' ').next()?;
            return Some(format!("numeric field overflow: {value} is beyond the limit {limit}"));
        }
        let starts = ["Cannot cast string '", "Cannot cast value '"];
        let rest = starts.iter().find_map(|start| message.strip_prefix(start))?;
        let (text, of) = rest.rsplit_once("' to value of ")?;
        let name = sql_name(of.strip_suffix(" type")?)?;
        let digits = text.trim().strip_prefix(['+', '-']).unwrap_or(text.trim());
        let is_whole = !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit());
        Some(match is_whole && of.starts_with("Int") {
            true => format!("value \"{text}\" is out of range for type {name}"),
            false => invalid_input(text, name),
        })
    };
    reworded().unwrap_or_else(|| message.to_owned())
}

fn invalid_input(text: &str, type_name: &str) -> String {
    format!("invalid input syntax for type {type_name}: \"{text}\"")
}

/// Returns the SQL name of a type that Arrow has printed.
fn sql_name(printed: &str) -> Option<&'static str> {
    Some(match printed.split('(').next()? {
        "Boolean" => "boolean",
        "Int16" => "smallint",
        "Int32" => "integer",
        "Int64" => "bigint",
        "Float32" => "real",
        "Float64" => "double precision",
        "Decimal128" | "Decimal256" => "numeric",
        "Date32" | "Date64" => "date",
        "Time32" | "Time64" => "time",
        _ => return None,
    })
}

/// Converts an error of the SQL planner, which reports some invalid statements as its own bugs.
pub(crate) fn planning_error(e: &DataFusionError) -> Error {
    match e.find_root() {
        DataFusionError::Internal(_) => as_mistake(&query_error(e)),
        _ => query_error(e),
    }
}

/// Removes DataFusion's request for a bug report from the error for an invalid query.
fn as_mistake(error: &Error) -> Error {
    let mut message = error.message.replace("Internal error: ", "");
    while let Some((before, request)) = message.split_once("\nThis issue was likely") {
        let after = request.split_once("/issues").map_or("", |(_, after)| after);
        message = format!("{before}{}", after.trim_start_matches('.'));
    }
    // DataFusion explains why each signature fails, and then lists them all.
    if let Some((before, causes)) = message.split_once(" failed to match any signature, errors: ")
        && let Some((start, end)) =
            before.rfind("Function '").zip(causes.find("No function matches"))
    {
        message = format!("{}{}", &before[..start], &causes[end..]);
    }
    Error::new(ErrorCode::InvalidArgument, message)
}

fn is_regex_error(message: &str) -> bool {
    message.starts_with("regex parse error") || message.starts_with("Compiled regex exceeds")
}

/// Returns whether an error that DataFusion calls internal is caused by the types in a query.
fn is_type_error(e: &DataFusionError, message: &str) -> bool {
    let message = message.to_lowercase();
    matches!(e, DataFusionError::Context(rule, _) if rule.ends_with("_coercion"))
        || TYPE_ERRORS.iter().any(|phrase| message.contains(phrase))
}

/// Returns the name of the column if an error may be due to two output columns of that name. The
/// name is empty if the error does not identify it.
pub(crate) fn duplicate_name(e: &DataFusionError) -> Option<String> {
    match e.find_root() {
        DataFusionError::SchemaError(e, _) => match e.as_ref() {
            SchemaError::AmbiguousReference { field } => Some(field.name.clone()),
            _ => None,
        },
        DataFusionError::Plan(m) if m.starts_with("Projections require unique") => {
            let alias = m.rsplit_once(" AS ").and_then(|(_, rest)| rest.split('"').next());
            Some(alias.unwrap_or_default().to_owned())
        }
        _ => None,
    }
}

/// Returns the parser's message, which includes the position.
fn parser(e: &ParserError) -> &str {
    match e {
        ParserError::ParserError(m) | ParserError::TokenizerError(m) => m,
        ParserError::RecursionLimitExceeded => "it is nested too deeply",
    }
}

fn no_column(wanted: &Column, valid_columns: &[Column]) -> String {
    let mut names: Vec<&str> =
        valid_columns.iter().map(Column::name).filter(|n| !n.starts_with('_')).collect();
    names.sort_unstable();
    names.dedup();
    format!(
        "column {} does not exist{}",
        strip_search_path(&wanted.quoted_flat_name()),
        suggestion(wanted.name(), &names)
    )
}

/// Adds suggestions to a "table not found" error.
pub(crate) fn with_tables(e: Error, list_tables: impl FnOnce() -> Vec<(Layer, String)>) -> Error {
    let named = e.message.strip_suffix("' not found").and_then(|m| m.rsplit_once("table '"));
    let Some((_, wanted)) = named else { return e };
    // Omit the catalog name.
    let wanted = wanted.split_once('.').map_or(wanted, |(_, rest)| rest);
    let tables = list_tables();
    let (has_layer, name) =
        wanted.rsplit_once('.').map_or((false, wanted), |(_, name)| (true, name));
    let near = nearest(name, tables.iter().map(|(_, name)| name.as_str()));
    let mut suggestions: Vec<String> = Vec::new();
    for (layer, name) in tables.iter().filter(|(_, name)| near.contains(&name.as_str())) {
        let sql_name = if has_layer { format!("{layer}.{name}") } else { name.clone() };
        if !suggestions.contains(&sql_name) {
            suggestions.push(sql_name);
        }
    }
    suggestions.truncate(MAX_SUGGESTIONS);
    let hint = if suggestions.is_empty() {
        "see information_schema.tables for the available tables".to_owned()
    } else {
        format!("did you mean {}?", suggestions.join(" or "))
    };
    Error::new(e.code, format!("table {wanted:?} not found; {hint}"))
        .because(reasons::UNDEFINED_TABLE, &[&wanted])
}

/// A retry can succeed, because the file may have been replaced, or may be rebuilt.
fn missing_file(key: &str) -> Error {
    let message = format!(
        "{key} is missing from the lake; unless it was erased or deleted during the query, it is \
         lost, and system.damaged_objects shows its repair"
    );
    Error::new(ErrorCode::Unavailable, message).because(MISSING, &[&key])
}

fn store_error(e: &object_store::Error) -> Error {
    match e {
        object_store::Error::NotFound { path, .. } => missing_file(path),
        e => Error::new(
            ErrorCode::Unavailable,
            format!("an object store request failed: {e}; run the query again"),
        ),
    }
}

fn first_line(m: &str) -> &str {
    m.lines().next().unwrap_or_default()
}

/// Removes the internal search path schema from the names in a message.
fn strip_search_path(message: &str) -> String {
    message.replace(&format!("{SEARCH_PATH}."), "")
}

/// The hidden schema that resolves unqualified names.
pub(crate) const SEARCH_PATH: &str = "lakewright_search_path";

#[cfg(test)]
mod tests {
    //! Tests for messages and name suggestions.

    use super::*;

    #[test]
    fn a_filter_inside_a_scan_fails_like_any_other_expression() {
        let errors = [
            ArrowError::DivideByZero,
            ArrowError::CastError("Cannot cast string 'a\"b' to value of Int32 type".into()),
        ];
        let messages = ["division by zero", "invalid input syntax for type integer: \"a\"b\""];
        for (error, message) in errors.into_iter().zip(messages) {
            let error = DataFusionError::from(error);
            let in_scan = format!("Error evaluating filter predicate: {error:?}");
            let in_scan = datafusion::parquet::errors::ParquetError::ArrowError(in_scan);
            assert_eq!(query_error(&error).message, message);
            assert_eq!(query_error(&in_scan.into()).message, message);
        }
    }

    fn not_found(name: &str) -> String {
        let list_tables = || {
            vec![
                (Layer::Gold, "pipeline_mart".to_owned()),
                (Layer::Silver, "opportunity".to_owned()),
                (Layer::Bronze, "opportunity".to_owned()),
            ]
        };
        with_tables(
            Error::new(
                ErrorCode::InvalidArgument,
                format!("Error during planning: {name} not found"),
            ),
            list_tables,
        )
        .message
    }

    #[test]
    fn table_suggestions_keep_the_qualification() {
        assert_eq!(
            not_found("table 'acme.oportunity'"),
            "table \"oportunity\" not found; did you mean opportunity?"
        );
        assert_eq!(
            not_found("table 'acme.gold.opportunity'"),
            "table \"gold.opportunity\" not found; did you mean silver.opportunity or bronze.opportunity?"
        );
        assert_eq!(
            not_found("table 'acme.foo'"),
            "table \"foo\" not found; see information_schema.tables for the available tables"
        );
        assert!(
            not_found("table function 'opportunity'")
                .ends_with("table function 'opportunity' not found")
        );
    }

    #[test]
    fn a_missing_column_error_suggests_alternatives() {
        let text = |name: &str, column_names: &[&str]| {
            let valid_fields = column_names.iter().map(|n| Column::new_unqualified(*n)).collect();
            let e = SchemaError::FieldNotFound {
                field: Box::new(Column::new_unqualified(name)),
                valid_fields,
            };
            query_error(&DataFusionError::SchemaError(Box::new(e), Box::new(None))).message
        };
        assert_eq!(
            text("amout", &["id", "amount", "_flags"]),
            "column amout does not exist; did you mean amount?"
        );
        assert_eq!(
            text("zzz", &["id", "amount", "_flags"]),
            "column zzz does not exist; available: amount, id"
        );
        let many: Vec<String> = (0..50).map(|i| format!("column_{i}")).collect();
        let many: Vec<&str> = many.iter().map(String::as_str).collect();
        assert!(text("zzz", &many).len() < 150);
    }
}
