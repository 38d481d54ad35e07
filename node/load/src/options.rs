//! Validates and interprets the options of a load.

use lakewright_actors::packs::infer::keys::Choice;
use lakewright_actors::packs::infer::{DayPosition, DecimalSeparator, FormatHints};
use lakewright_api::admin::LoadOptions;
use lakewright_catalog::records::{Rule, Slice};
use lakewright_proto::Error;
use lakewright_storage::pack::Nested;
use lakewright_storage::paths::validate_table;

use crate::invalid;

/// Returns an option unless it is empty.
pub(crate) fn given(text: &str) -> Option<&str> {
    Some(text).filter(|text| !text.is_empty())
}

pub(crate) fn validate(options: &LoadOptions) -> Result<(), Error> {
    given(&options.name).map(validate_table).transpose()?;
    if options.append && (options.replace || !options.key.is_empty()) {
        return Err(invalid("records that are appended can have no key, and replace no rows"));
    }
    if (options.append || options.replace) && rule(options)?.is_some() {
        return Err(invalid("a load that appends or replaces all rows cannot also set the rule"));
    }
    let has_other_meaning = options.append || options.replace || rule(options)?.is_some();
    if has_other_meaning && !options.replace_file.is_empty() {
        return Err(invalid(
            "a load that replaces one file cannot also append, replace all rows or set the rule",
        ));
    }
    Nested::parse(&options.nested)?;
    rule(options)?;
    formats(options).map(drop)
}

/// A table's rule, as the options or the catalog give it.
#[derive(Clone)]
pub(crate) enum Chosen {
    Rule(Rule),
    /// A slice by the column with this name, which has no ID until the table has it.
    Column(String),
}

impl Chosen {
    /// Returns the rule. Only the commit depends on the ID of a column.
    pub fn rule(&self) -> Rule {
        match self {
            Self::Rule(rule) => *rule,
            Self::Column(_) => Rule::Replace(Slice::Column(0)),
        }
    }
}

/// Returns the value of `--mode` that stands for a rule.
pub fn mode_name(rule: Rule) -> &'static str {
    match rule {
        Rule::Append => "append",
        Rule::Merge => "merge",
        Rule::Replace(_) => "replace",
    }
}

/// Returns the rule that the options confirm.
pub(crate) fn rule(options: &LoadOptions) -> Result<Option<Chosen>, Error> {
    let rule = match (options.mode.as_str(), options.slice.as_str()) {
        ("", "") => return Ok(None),
        ("append", "") => Rule::Append,
        ("merge", "") => Rule::Merge,
        ("" | "replace", "" | "table") => Rule::Replace(Slice::Table),
        ("" | "replace", "manifest") => Rule::Replace(Slice::Manifest),
        ("" | "replace", "folder") => Rule::Replace(Slice::Folder),
        ("" | "replace", "file") => Rule::Replace(Slice::File),
        ("" | "replace", slice) => {
            let name = slice.strip_prefix("column:").and_then(given).ok_or_else(|| {
                invalid("the slice must be table, manifest, folder, file or column:NAME")
            })?;
            return Ok(Some(Chosen::Column(name.to_owned())));
        }
        ("append" | "merge", _) => return Err(invalid("only the mode replace has a slice")),
        _ => return Err(invalid("the mode must be merge, append or replace")),
    };
    Ok(Some(Chosen::Rule(rule)))
}

pub(crate) fn choice(options: &LoadOptions) -> Choice {
    match options.key.as_slice() {
        _ if options.append => Choice::Append,
        [] => Choice::Automatic,
        [only] if only == "none" => Choice::Key(Vec::new()),
        columns => Choice::Key(columns.iter().map(|name| name.trim().to_owned()).collect()),
    }
}

pub(crate) fn formats(options: &LoadOptions) -> Result<FormatHints, Error> {
    let days = match options.dates.as_str() {
        "" => None,
        "day-first" => Some(DayPosition::First),
        "month-first" => Some(DayPosition::Second),
        _ => return Err(invalid("the order of dates must be day-first or month-first")),
    };
    let points = match options.decimals.as_str() {
        "" => None,
        "point" => Some(DecimalSeparator::Point),
        "comma" => Some(DecimalSeparator::Comma),
        _ => return Err(invalid("the decimal separator must be point or comma")),
    };
    Ok(FormatHints { days, points })
}
