//! Parses search arguments, which are constants or parameters passed by position or name.

use std::ops::RangeInclusive;

use arrow::compute::cast;
use arrow_array::ArrayRef;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Float32Type;
use arrow_schema::DataType;
use datafusion::common::ScalarValue;
use datafusion::sql::sqlparser::ast::{Expr, FunctionArg, FunctionArgExpr, ObjectName, Value};
use lakewright_proto::Error;
use lakewright_search::vectors::unit;
use lakewright_sql::dialect::parse_expression;
use lakewright_sql::rewrite::limits::check_text;

use super::invalid;
use crate::execution::failure::query_error;

/// The default number of results.
const DEFAULT_RESULTS: usize = 10;
const MAX_RESULTS: usize = 200;
/// Maximum length of the query text in bytes.
const MAX_QUERY_BYTES: usize = 64 << 10;
/// The characters of an excerpt.
const MIN_EXCERPT: usize = 40;
const MAX_EXCERPT: usize = 100_000;
/// The argument names in positional order.
const NAMES: [&str; 7] = ["index", "query", "k", "filter", "mode", "passages", "excerpt"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Function {
    Search,
    Similar,
}

impl Function {
    pub fn named(name: &ObjectName) -> Option<Self> {
        let [part] = name.0.as_slice() else { return None };
        let name = &part.as_ident()?.value;
        [Self::Search, Self::Similar].into_iter().find(|f| name.eq_ignore_ascii_case(f.name()))
    }

    pub fn name(self) -> &'static str {
        match self {
            Self::Search => "search",
            Self::Similar => "similar",
        }
    }

    fn usage_error(self, why: &str) -> Error {
        let usage = match self {
            Self::Search => {
                "search('index', 'query text', 10, 'column = 1'), with an index from a pack's \
                 platinum.yaml, a query, an optional result count and an optional filter"
            }
            Self::Similar => {
                "similar('index', 'key', 10, 'column = 1'), with an index from a pack's \
                 platinum.yaml, a row key, an optional result count and an optional filter"
            }
        };
        invalid(format!("{why}; usage: {usage}"))
    }
}

#[derive(Clone, Debug)]
enum Argument {
    Value(ScalarValue),
    /// The 1-based parameter number.
    Parameter(usize),
}

impl Argument {
    fn read(written: &FunctionArgExpr) -> Option<Self> {
        let value = match written {
            FunctionArgExpr::Expr(Expr::Value(value)) => match &value.value {
                Value::Placeholder(name) => {
                    let number = name.strip_prefix('$')?.parse().ok();
                    return number.filter(|n| *n > 0).map(Self::Parameter);
                }
                Value::Null => ScalarValue::Null,
                Value::Number(number, _) => number.as_str().into(),
                other => other.clone().into_string()?.into(),
            },
            // PostgreSQL clients give their parameters a type.
            FunctionArgExpr::Expr(Expr::Cast { expr, .. }) => {
                return Self::read(&FunctionArgExpr::Expr(expr.as_ref().clone()));
            }
            FunctionArgExpr::Expr(Expr::Array(array)) => {
                let number = |e: &Expr| {
                    let text = match e {
                        Expr::Cast { expr, .. } => expr.to_string(),
                        _ => e.to_string(),
                    };
                    text.trim_matches('\'').parse::<f32>().ok().map(ScalarValue::from)
                };
                let numbers = array.elem.iter().map(number).collect::<Option<Vec<_>>>()?;
                ScalarValue::List(ScalarValue::new_list_nullable(&numbers, &DataType::Float32))
            }
            _ => return None,
        };
        Some(Self::Value(value))
    }
}

/// The search query.
pub enum Query {
    Text(String),
    Vector(Vec<f32>),
    /// Finds rows similar to the row with this key.
    Like(String),
}

/// The ranking method.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    Words,
    Vectors,
    /// Hybrid search, which falls back to keywords if there are no vectors.
    Both,
}

/// A call with validated argument values.
pub struct Request {
    pub query: Query,
    pub limit: usize,
    /// A SQL predicate that rows must satisfy.
    pub filter: Option<String>,
    pub mode: Mode,
    /// Maximum results per row.
    pub passages: usize,
    /// If set, a passage is shortened to this many characters around its best match.
    pub excerpt: Option<usize>,
}

/// A parsed call, which may contain parameters.
#[derive(Clone, Debug)]
pub struct Call {
    pub function: Function,
    pub index: String,
    /// The arguments after the index name.
    arguments: [Option<Argument>; 6],
}

impl Call {
    pub fn read(function: Function, written: &[FunctionArg]) -> Result<Self, Error> {
        let mut all: [Option<Argument>; 7] = Default::default();
        let named =
            |name: &str| NAMES.iter().position(|parameter| parameter.eq_ignore_ascii_case(name));
        for (position, argument) in written.iter().enumerate() {
            let (at, value) = match argument {
                FunctionArg::Unnamed(value) => (Some(position), value),
                FunctionArg::Named { name, arg, .. } => (named(&name.value), arg),
                FunctionArg::ExprNamed { name, arg, .. } => (named(&name.to_string()), arg),
            };
            let Some(place @ None) = at.and_then(|at| all.get_mut(at)) else {
                let names = NAMES.join(", ");
                return Err(function.usage_error(&format!(
                    "unknown or repeated argument (the arguments are {names})"
                )));
            };
            let other = || function.usage_error("search arguments must be constants or parameters");
            *place = Some(Argument::read(value).ok_or_else(other)?);
        }
        let [index, arguments @ ..] = all;
        let Some(Argument::Value(ScalarValue::Utf8(Some(index)))) = index else {
            return Err(function.usage_error("the index name must be a string constant"));
        };
        if arguments[0].is_none() {
            return Err(function.usage_error("the second argument is missing"));
        }
        let call = Self { function, index, arguments };
        call.request()?;
        Ok(call)
    }

    /// Returns each parameter's number and, if it is fixed, its type.
    pub fn parameters(&self) -> impl Iterator<Item = (usize, Option<DataType>)> + '_ {
        let number = || Some(DataType::Int64);
        let text = || Some(DataType::Utf8);
        let types = [None, number(), text(), text(), number(), number()];
        self.arguments.iter().zip(types).filter_map(|(argument, of)| match argument {
            Some(Argument::Parameter(number)) => Some((*number, of)),
            _ => None,
        })
    }

    /// Binds values to the parameters.
    pub fn bind(&self, values: &[ScalarValue]) -> Result<Self, Error> {
        let mut call = self.clone();
        for argument in call.arguments.iter_mut().flatten() {
            if let Argument::Parameter(number) = *argument {
                let missing = || invalid(format!("no value was given for ${number}"));
                *argument = Argument::Value(values.get(number - 1).ok_or_else(missing)?.clone());
            }
        }
        Ok(call)
    }

    /// Returns whether the call has a filter or a filter parameter.
    pub fn has_filter(&self) -> bool {
        let [_, _, filter, ..] = &self.arguments;
        filter.as_ref().is_some_and(|f| !matches!(f, Argument::Value(value) if value.is_null()))
    }

    /// Validates the bound arguments. Returns `None` for a NULL query, which matches nothing.
    pub fn request(&self) -> Result<Option<Request>, Error> {
        let [query, limit, filter, mode, passages, excerpt] =
            self.arguments.each_ref().map(|argument| match argument {
                Some(Argument::Value(value)) if !value.is_null() => Some(value),
                _ => None,
            });
        let limit = count(limit, "the result count k", 1..=MAX_RESULTS)?.unwrap_or(DEFAULT_RESULTS);
        let passages = count(passages, "passages", 1..=MAX_RESULTS)?.unwrap_or(1);
        let excerpt = count(excerpt, "excerpt", MIN_EXCERPT..=MAX_EXCERPT)?;
        let filter = filter.map(|filter| condition(filter.to_string())).transpose()?;
        let mode = match mode.map(ToString::to_string).as_deref() {
            None | Some("both") => Mode::Both,
            Some("words") => Mode::Words,
            Some("vectors") => Mode::Vectors,
            Some(_) => return Err(invalid("the search mode must be 'words', 'vectors' or 'both'")),
        };
        let Some(query) = query else { return Ok(None) };
        let query = match (self.function, query) {
            (Function::Similar, key) => Query::Like(key.to_string()),
            (_, ScalarValue::List(list)) => vector(&list.value(0))?,
            (_, ScalarValue::LargeList(list)) => vector(&list.value(0))?,
            (_, ScalarValue::FixedSizeList(list)) => vector(&list.value(0))?,
            (_, text) => Query::Text(text.to_string()),
        };
        match &query {
            Query::Vector(_) if mode == Mode::Words => {
                Err(invalid("mode 'words' requires a text query, not a vector"))
            }
            Query::Text(text) if text.len() > MAX_QUERY_BYTES => {
                Err(invalid(format!("the search text is longer than {MAX_QUERY_BYTES} bytes")))
            }
            _ => Ok(Some(Request { query, limit, filter, mode, passages, excerpt })),
        }
    }
}

fn count(
    value: Option<&ScalarValue>,
    name: &str,
    range: RangeInclusive<usize>,
) -> Result<Option<usize>, Error> {
    let read = |value: &ScalarValue| {
        let count = value.to_string().parse().ok().filter(|count| range.contains(count));
        let low = range.start();
        let high = range.end();
        count.ok_or_else(|| invalid(format!("{name} must be from {low} to {high}")))
    };
    value.map(read).transpose()
}

fn vector(values: &ArrayRef) -> Result<Query, Error> {
    let numbers = cast(values, &DataType::Float32).ok().filter(|numbers| numbers.null_count() == 0);
    let vector = numbers.and_then(|n| unit(n.as_primitive::<Float32Type>().values().to_vec()));
    vector
        .map(Query::Vector)
        .ok_or_else(|| invalid("a query vector must contain finite numbers that are not all 0"))
}

/// Checks that a filter is exactly one SQL expression.
fn condition(text: String) -> Result<String, Error> {
    check_text(&text)?;
    parse_expression(&text).map_err(|e| {
        invalid(format!("invalid search filter {text:?}: {}", query_error(&e).message))
    })?;
    Ok(text)
}
