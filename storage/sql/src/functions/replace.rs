//! Adapts the replacement string of `replace` and `regexp_replace`. DataFusion inserts it between all
//! characters for an empty search string (apache/datafusion#22497), and reads every `$` in it as a
//! reference to a group, even if the pattern has no such group.

use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::StringArray;
use arrow_schema::DataType;
use datafusion::error::Result as DfResult;
use datafusion::functions::regex::regexp_replace;
use datafusion::functions::string::replace;
use datafusion::logical_expr::{
    ColumnarValue, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature,
};
use regex::Regex;

use crate::functions::extras::alternatives::variants;
use crate::functions::extras::SUBSTITUTE;
use crate::scalar::{over_columns, RowStrings};

/// Returns the replacements for DataFusion's functions.
pub(super) fn functions() -> [ScalarUDF; 2] {
    [replace(), regexp_replace()].map(|inner| Replace(inner).into())
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct Replace(Arc<ScalarUDF>);

impl ScalarUDFImpl for Replace {
    fn name(&self) -> &str {
        self.0.name()
    }

    fn signature(&self) -> &Signature {
        self.0.signature()
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        self.0.return_type(types)
    }

    fn invoke_with_args(&self, mut args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let is_regex = self.name() == "regexp_replace";
        let constant = |at: usize| match &args.args[at] {
            ColumnarValue::Scalar(value) => value.try_as_str().flatten(),
            ColumnarValue::Array(_) => None,
        };
        // DataFusion would replace the first alternative instead of the longest.
        if is_regex
            && constant(1).zip(constant(2)).is_some_and(|(old, new)| {
                !variants(old).is_empty() && !names_group(new, old, &mut None)
            })
        {
            return over_columns(&args, |columns, rows| {
                let texts = columns.iter().map(|column| cast(column, &DataType::Utf8));
                let replaced = (SUBSTITUTE.work)(&texts.collect::<Result<Vec<_>, _>>()?, rows)?;
                Ok(cast(&replaced, args.return_field.data_type())?)
            });
        }
        let pair = ScalarFunctionArgs { args: args.args[1..3].to_vec(), ..args.clone() };
        args.args[2] = over_columns(&pair, |columns, rows| {
            let (old, new) =
                (cast(&columns[0], &DataType::Utf8)?, cast(&columns[1], &DataType::Utf8)?);
            let (old, new) = (RowStrings::new(&old), RowStrings::new(&new));
            let mut compiled = None;
            let adapt = |row| {
                new.at(row).map(|new| match old.at(row) {
                    Some(old) if is_regex && names_group(new, old, &mut compiled) => new.to_owned(),
                    _ if is_regex => expansion(new),
                    Some("") => String::new(),
                    _ => new.to_owned(),
                })
            };
            Ok(cast(&(0..rows).map(adapt).collect::<StringArray>(), columns[1].data_type())?)
        })?;
        self.0.inner().invoke_with_args(args)
    }
}

/// Returns whether a replacement refers to a group of the pattern as `$1`, `$name` or `${name}`.
/// Released clients rely on that syntax. `compiled` caches the last pattern.
fn names_group(replacement: &str, pattern: &str, compiled: &mut Option<Regex>) -> bool {
    let names = replacement.split('$').skip(1).filter_map(|rest| match rest.strip_prefix('{') {
        Some(braced) => braced.split_once('}').map(|(name, _)| name),
        None => rest.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next(),
    });
    names.filter(|name| !name.is_empty()).any(|name| {
        if compiled.as_ref().map(Regex::as_str) != Some(pattern) {
            *compiled = Regex::new(pattern).ok();
        }
        compiled.as_ref().is_some_and(|regex| match name.parse::<usize>() {
            Ok(number) => number < regex.captures_len(),
            Err(_) => regex.capture_names().any(|own| own == Some(name)),
        })
    })
}

/// Converts a replacement string to the syntax of the `regex` crate.
fn expansion(replacement: &str) -> String {
    let (mut out, mut rest) = (String::new(), replacement.chars().peekable());
    while let Some(next) = rest.next() {
        match next {
            '$' => out.push_str("$$"),
            '\\' => match rest.next_if(|c| matches!(c, '0'..='9' | '&' | '\\')) {
                Some('&') => out.push_str("${0}"),
                Some(group @ '0'..='9') => out.extend(['$', '{', group, '}']),
                // An unknown group expands to nothing and separates the backslash from any digit.
                _ => out.push_str("\\${-}"),
            },
            other => out.push(other),
        }
    }
    out
}
