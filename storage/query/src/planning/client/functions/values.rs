//! Functions that catalog queries use to parse and format values.

use arrow_schema::DataType;
use arrow_schema::DataType::Utf8;
use datafusion::common::{ScalarValue, exec_err};

use super::{Function, as_integer, as_string, first, maybe, one, text};
use crate::planning::client::{identifiers, types};
use crate::relations::tables::ctid::parse_tid;

pub(in crate::planning::client) fn functions() -> Vec<Function> {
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
        one("tid_in", 1..=1, Utf8, |_, args| {
            let Some(written) = as_string(&first(args).cast_to(&Utf8)?) else {
                return Ok(ScalarValue::Utf8(None));
            };
            match parse_tid(&written) {
                Some((block, offset)) => text(format!("({block},{offset})")),
                None => exec_err!("invalid input syntax for type tid: {written:?}"),
            }
        }),
        one("tid_key", 1..=1, Utf8, |_, args| {
            let written = as_string(&first(args).cast_to(&Utf8)?);
            let parts = written.as_deref().and_then(parse_tid);
            maybe(parts.map(|(block, offset)| format!("({block:010},{offset:05})")).or(written))
        }),
        one("uuid_in", 1..=1, Utf8, |_, args| {
            let written = as_string(&first(args).cast_to(&Utf8)?);
            match written.as_deref().map(uuid::Uuid::parse_str).transpose() {
                Ok(id) => maybe(id),
                Err(e) => exec_err!("invalid input syntax for type uuid: {e}"),
            }
        }),
    ]
}

fn pretty_size(bytes: i64) -> String {
    if bytes.unsigned_abs() < 10 * 1_024 {
        return format!("{bytes} bytes");
    }
    let mut halves = bytes / 512;
    let mut unit = "kB";
    for larger in ["MB", "GB", "TB", "PB"] {
        if halves.abs() >= 20 * 1_024 - 1 {
            halves /= 1_024;
            unit = larger;
        }
    }
    format!("{} {unit}", halves / 2 + halves % 2)
}
