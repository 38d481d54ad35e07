//! Converts SQL values to JSON.

use arrow::array::AsArray as _;
use arrow_array::{Array as _, ArrayRef};
use arrow_schema::DataType::{self, Utf8};
use datafusion::common::exec_err;
use datafusion::error::Result as DfResult;
use serde::{Deserialize, Serialize};

use super::document::{Node, elements, members, quote, unquote};
use crate::functions::casts::text::{join_fields, join_items, to_text};
use crate::functions::rows::{build, by_row, map_rows};
use crate::scalar::{Fails, ResultType, RowStrings, Scalar};

/// Which strings of a value are JSON. An array has the shape of its elements.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Shape {
    #[default]
    Plain,
    Json,
    Jsonb,
    Row(Vec<Shape>),
}

impl Shape {
    pub(crate) fn field(&self, at: usize) -> Self {
        match self {
            Self::Row(fields) => fields.get(at).cloned().unwrap_or_default(),
            _ => Self::Plain,
        }
    }
}

/// These functions get the shapes of their arguments as a last argument of type `LargeBinary`.
pub(crate) const ENCODERS: [Scalar; 5] = [
    encoder("to_json", Fails::Never, |columns, _| Ok(encode_arguments(columns)?.swap_remove(0))),
    encoder("json_build_array", Fails::Never, |columns, rows| {
        combine(columns, rows, |values| Ok(format!("[{}]", values.join(", "))))
    }),
    encoder("json_build_object", Fails::ForAny, |columns, rows| {
        combine(columns, rows, |values| Ok(format!("{{{}}}", pairs(values)?)))
    }),
    // The last two finish `json_agg` and `json_object_agg`, given the result of `array_agg`.
    encoder("json_from_items", Fails::Never, |columns, rows| {
        let is_nested =
            matches!(columns[0].data_type(), DataType::List(item) if item.data_type().is_nested());
        let separator = if is_nested { ", \n " } else { ", " };
        map_rows(&encode_arguments(columns)?, rows, &mut |row| {
            Ok(Some(format!("[{}]", elements(row.text(0))?.join(separator))))
        })
    }),
    encoder("json_from_pairs", Fails::ForAny, |columns, rows| {
        map_rows(&encode_arguments(columns)?, rows, &mut |row| {
            let mut values = Vec::new();
            for pair in elements(row.text(0))? {
                values.extend(members(pair)?.into_iter().map(|(_, value)| value));
            }
            Ok(Some(format!("{{ {} }}", pairs(&values)?)))
        })
    }),
];

/// `json_object(keys_and_values)` and `json_object(keys, values)`.
pub(super) const OBJECT: Scalar = by_row!(
    "json_object",
    Fails::ForAny,
    1,
    [Utf8, Utf8].map(|t| DataType::new_list(t, true)),
    String,
    |row| {
        let mut all = row.texts(0);
        let values = row.texts(1);
        if all.len() == values.len() {
            all = all.into_iter().zip(values).flat_map(<[_; 2]>::from).collect();
        } else if !values.is_empty() {
            return exec_err!("json_object requires as many keys as values");
        }
        let all: Vec<_> = all.iter().map(|s| s.as_deref().map_or("null".into(), quote)).collect();
        Ok(Some(format!("{{{}}}", pairs(&Vec::from_iter(all.iter().map(String::as_str)))?)))
    }
);

const fn encoder(
    name: &'static str,
    fails: Fails,
    work: fn(&[ArrayRef], usize) -> DfResult<ArrayRef>,
) -> Scalar {
    Scalar {
        name,
        coerce: |types| Ok(types.to_vec()),
        returns: |_| Utf8,
        sql_type: ResultType::OfResult,
        fails,
        work,
    }
}

/// Encodes each argument. There is at least one.
fn encode_arguments(columns: &[ArrayRef]) -> DfResult<Vec<ArrayRef>> {
    let shapes = columns.last().and_then(|last| last.as_binary_opt::<i64>()?.iter().next()?);
    let shapes: Option<Shape> = shapes.and_then(|bytes| serde_json::from_slice(bytes).ok());
    let values = &columns[..columns.len() - usize::from(shapes.is_some())];
    if values.is_empty() {
        return exec_err!("the function requires an argument");
    }
    let shapes = shapes.unwrap_or_default();
    values.iter().enumerate().map(|(at, values)| encode(values, &shapes.field(at))).collect()
}

fn combine(
    columns: &[ArrayRef],
    rows: usize,
    join: fn(&[&str]) -> DfResult<String>,
) -> DfResult<ArrayRef> {
    let columns = encode_arguments(columns)?;
    build(rows, &mut |row| {
        let values = columns.iter().map(|column| RowStrings::new(column).at(row).unwrap_or("null"));
        join(&Vec::from_iter(values)).map(Some)
    })
}

/// Joins alternating keys and values.
fn pairs(values: &[&str]) -> DfResult<String> {
    let member = |pair: &[&str]| match (unquote(pair[0]), pair.get(1)) {
        (Some(key), Some(value)) => Ok(format!("{} : {value}", quote(&key))),
        _ => exec_err!("a JSON object requires pairs of a non-null key and a value"),
    };
    Ok(values.chunks(2).map(member).collect::<DfResult<Vec<_>>>()?.join(", "))
}

fn encode(values: &ArrayRef, shape: &Shape) -> DfResult<ArrayRef> {
    let data_type = values.data_type();
    match data_type {
        DataType::List(_) | DataType::LargeList(_) | DataType::FixedSizeList(..) => {
            let item = |item: Option<&str>| item.unwrap_or("null").to_owned();
            join_items(values, ['[', ']'], &|items| encode(items, shape), &item)
        }
        DataType::Struct(fields) => {
            // DataFusion names the fields of `row(…)` c0, c1 and so on.
            let is_unnamed = fields.iter().enumerate().all(|(at, f)| *f.name() == format!("c{at}"));
            let member = |at: usize, value: Option<&str>| {
                let name =
                    if is_unnamed { format!("f{}", at + 1) } else { fields[at].name().clone() };
                format!("{}:{}", quote(&name), value.unwrap_or("null"))
            };
            join_fields(values, ['{', '}'], &|at, field| encode(field, &shape.field(at)), &member)
        }
        DataType::Map(..) => exec_err!("cannot convert a map to JSON"),
        DataType::Boolean => Ok(arrow::compute::cast(values, &Utf8)?),
        _ => map_rows(&[to_text(values)?], values.len(), &mut |row| {
            let text = row.text(0);
            Ok(Some(match data_type {
                _ if *shape == Shape::Jsonb => Node::read(text)?.to_jsonb()?,
                _ if *shape == Shape::Json => Node::read(text).map(|_| text.to_owned())?,
                // NaN and the infinities become strings.
                _ if data_type.is_numeric() && text.ends_with(|c: char| c.is_ascii_digit()) => {
                    text.into()
                }
                DataType::Timestamp(..) => {
                    let is_hour = matches!(text.bytes().nth_back(2), Some(b'+' | b'-'));
                    quote(&(text.replace(' ', "T") + if is_hour { ":00" } else { "" }))
                }
                _ => quote(text),
            }))
        }),
    }
}
