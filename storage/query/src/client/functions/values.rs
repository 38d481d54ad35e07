//! Functions that catalog queries use to parse and format values.

use arrow::util::display::array_value_to_string;
use arrow_schema::DataType::{self, Utf8};
use datafusion::common::{exec_err, ScalarValue};
use datafusion::error::Result as DfResult;

use super::{as_integer, as_string, first, maybe, one, text, Function};
use crate::client::{identifiers, types};

/// The only field of a struct that marks a string as JSON.
pub(in crate::client) const JSON_FIELD: &str = "__json";

pub(in crate::client) fn functions() -> Vec<Function> {
    vec![
        one("pg_typeof", 1..=1, Utf8, |_, args| {
            text(types::sql_name(types::of(&first(args).data_type()).0, None))
        }),
        one("pg_size_pretty", 1..=1, Utf8, |_, args| {
            maybe(as_integer(&first(args).cast_to(&DataType::Int64)?).map(pretty_size))
        }),
        one("parse_ident", 1..=1, DataType::new_list(Utf8, true), |_, args| {
            let Some(name) = as_string(first(args)) else {
                return Ok(ScalarValue::new_null_list(Utf8, true, 1));
            };
            let parts: Vec<_> =
                identifiers::parts(&name).into_iter().map(ScalarValue::from).collect();
            Ok(ScalarValue::List(ScalarValue::new_list_nullable(&parts, &Utf8)))
        }),
        one("uuid_in", 1..=1, Utf8, |_, args| {
            let written = as_string(&first(args).cast_to(&Utf8)?);
            match written.as_deref().map(uuid::Uuid::parse_str).transpose() {
                Ok(id) => maybe(id),
                Err(e) => exec_err!("invalid input syntax for type uuid: {e}"),
            }
        }),
        one("json_build_object", 2..=100, Utf8, |_, args| text(json_object(args)?)),
    ]
}

fn pretty_size(bytes: i64) -> String {
    if bytes.unsigned_abs() < 10 * 1_024 {
        return format!("{bytes} bytes");
    }
    let (mut halves, mut unit) = (bytes / 512, "kB");
    for larger in ["MB", "GB", "TB", "PB"] {
        if halves.abs() >= 20 * 1_024 - 1 {
            (halves, unit) = (halves / 1_024, larger);
        }
    }
    format!("{} {unit}", halves / 2 + halves % 2)
}

fn json_object(args: &[ScalarValue]) -> DfResult<String> {
    let member = |pair: &[ScalarValue]| match pair {
        [key, value] if !key.is_null() => {
            Ok(format!("{} : {}", serde_json::Value::String(display(key)?), json(value)?))
        }
        _ => exec_err!("json_build_object requires pairs of a non-null key and a value"),
    };
    Ok(format!("{{{}}}", args.chunks(2).map(member).collect::<DfResult<Vec<_>>>()?.join(", ")))
}

fn json(value: &ScalarValue) -> DfResult<String> {
    match value {
        _ if value.is_null() => Ok("null".to_owned()),
        ScalarValue::Struct(marked) if marked.column_names() == [JSON_FIELD] => {
            let inner = ScalarValue::try_from_array(marked.column(0), 0)?;
            if inner.is_null() {
                json(&inner)
            } else {
                display(&inner)
            }
        }
        ScalarValue::List(list) => {
            let elements = list.value(0);
            let all =
                (0..elements.len()).map(|at| json(&ScalarValue::try_from_array(&elements, at)?));
            Ok(format!("[{}]", all.collect::<DfResult<Vec<_>>>()?.join(",")))
        }
        ScalarValue::Boolean(_) => display(value),
        _ if value.data_type().is_nested() => {
            exec_err!("json_build_object does not support the type {}", value.data_type())
        }
        _ => {
            let shown = display(value)?;
            // NaN and the infinities become strings.
            let is_number =
                value.data_type().is_numeric() && shown.parse().is_ok_and(f64::is_finite);
            Ok(if is_number { shown } else { serde_json::Value::String(shown).to_string() })
        }
    }
}

fn display(value: &ScalarValue) -> DfResult<String> {
    Ok(array_value_to_string(&value.to_array()?, 0)?)
}
