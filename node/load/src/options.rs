//! Validates and interprets the options of a load.

use lakewright_actors::packs::infer::keys::Choice;
use lakewright_actors::packs::infer::{DayPosition, DecimalSeparator, FormatHints};
use lakewright_api::admin::LoadOptions;
use lakewright_catalog::records::{Disposition, Slice};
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
        return Err(invalid("--append cannot be combined with --key or --replace"));
    }
    let has_mode = options.append || options.replace || !options.mode.is_empty();
    if has_mode && !options.slice.is_empty() {
        return Err(invalid("--slice cannot be combined with --mode, --append or --replace"));
    }
    Nested::parse(&options.nested)?;
    mode(options)?;
    slice(options)?;
    formats(options).map(drop)
}

pub(crate) fn mode(options: &LoadOptions) -> Result<Option<Disposition>, Error> {
    if options.slice == "table" {
        return Ok(Some(Disposition::Replace));
    }
    let Some(name) = given(&options.mode) else { return Ok(None) };
    let mut all = [Disposition::Merge, Disposition::Append, Disposition::Replace].into_iter();
    let mode = all.find(|mode| mode.as_str() == name);
    mode.map(Some).ok_or_else(|| invalid("--mode must be merge, append or replace"))
}

/// The slice that a load replaces.
#[derive(Clone)]
pub(crate) enum Sliced {
    By(Slice),
    /// By the column with this name, which has no ID until the table has it.
    ByName(String),
}

/// Returns the chosen slice, unless that is the whole table.
pub(crate) fn slice(options: &LoadOptions) -> Result<Option<Sliced>, Error> {
    let column = options.slice.strip_prefix("column:").and_then(given);
    Ok(Some(match (options.slice.as_str(), column) {
        ("" | "table", _) => return Ok(None),
        ("manifest", _) => Sliced::By(Slice::Manifest),
        ("folder", _) => Sliced::By(Slice::Folder),
        ("file", _) => Sliced::By(Slice::File),
        (_, Some(name)) => Sliced::ByName(name.to_owned()),
        _ => return Err(invalid("--slice must be table, manifest, folder, file or column:NAME")),
    }))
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
        _ => return Err(invalid("--dates must be day-first or month-first")),
    };
    let points = match options.decimals.as_str() {
        "" => None,
        "point" => Some(DecimalSeparator::Point),
        "comma" => Some(DecimalSeparator::Comma),
        _ => return Err(invalid("--decimals must be point or comma")),
    };
    Ok(FormatHints { days, points })
}
