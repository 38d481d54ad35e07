//! Adapts the replacement string of `replace` and `regexp_replace`. DataFusion inserts it between all
//! characters for an empty search string (apache/datafusion#22497), and reads every `$` in it as a
//! reference to a group.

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

use crate::functions::extras::SUBSTITUTE;
use crate::functions::extras::alternatives::variants;
use crate::scalar::{RowStrings, over_columns};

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
        if is_regex && constant(1).is_some_and(|pattern| !variants(pattern).is_empty()) {
            return over_columns(&args, |columns, rows| {
                let texts = columns.iter().map(|column| cast(column, &DataType::Utf8));
                let replaced = (SUBSTITUTE.work)(&texts.collect::<Result<Vec<_>, _>>()?, rows)?;
                Ok(cast(&replaced, args.return_field.data_type())?)
            });
        }
        let pair = ScalarFunctionArgs { args: args.args[1..3].to_vec(), ..args.clone() };
        args.args[2] = over_columns(&pair, |columns, rows| {
            let old = cast(&columns[0], &DataType::Utf8)?;
            let new = cast(&columns[1], &DataType::Utf8)?;
            let old = RowStrings::new(&old);
            let new = RowStrings::new(&new);
            let adapt = |row| {
                new.at(row).map(|new| match old.at(row) {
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

/// Converts a replacement string to the syntax of the `regex` crate.
fn expansion(replacement: &str) -> String {
    let mut out = String::new();
    let mut rest = replacement.chars().peekable();
    while let Some(next) = rest.next() {
        match next {
            '$' => out.push_str("$$"),
            '\\' => match rest.next_if(|c| matches!(c, '1'..='9' | '&' | '\\')) {
                Some('&') => out.push_str("${0}"),
                Some(group @ '1'..='9') => out.extend(['$', '{', group, '}']),
                // An unknown group expands to nothing and separates the backslash from any digit.
                _ => out.push_str("\\${-}"),
            },
            other => out.push(other),
        }
    }
    out
}
