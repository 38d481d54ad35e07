//! The search indexes of a pack as data.

use lakewright_proto::{Error, invalid};
use serde::{Deserialize, Serialize};
use serde_yaml_ng::Mapping;

use super::merge::merge;
use super::source::to_value;
use super::{File, text_of, with_file};
use crate::pack::edit::{edit, render};
use crate::pack::origin::is_default;
use crate::pack::platinum::PLATINUM;

/// A search index.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct IndexDraft {
    /// Its name.
    pub name: String,
    /// Its table.
    pub table: String,
    /// The indexed columns.
    pub text: Vec<String>,
    /// The columns that its Lance dataset adds.
    #[serde(default, skip_serializing_if = "is_default")]
    pub columns: Option<Vec<String>>,
    /// The settings that no command changes.
    #[serde(flatten)]
    pub other: Mapping,
}

#[derive(Deserialize, Serialize)]
struct Platinum {
    #[serde(default)]
    search: Vec<IndexDraft>,
}

fn unreadable(cause: impl std::fmt::Display) -> Error {
    invalid(format!("{PLATINUM}: {cause}"))
}

/// Returns the indexes of a pack.
///
/// # Errors
/// Fails if its files are invalid, as does [`edit_indexes`].
pub fn indexes(files: &[File]) -> Result<Vec<IndexDraft>, Error> {
    let Some(text) = text_of(files, PLATINUM) else { return Ok(Vec::new()) };
    Ok(serde_yaml_ng::from_str::<Platinum>(&text).map_err(unreadable)?.search)
}

/// Returns a pack's files with changed indexes.
pub fn edit_indexes(
    files: Vec<File>,
    change: impl FnOnce(&mut Vec<IndexDraft>),
) -> Result<Vec<File>, Error> {
    let old = indexes(&files)?;
    let mut search = old.clone();
    change(&mut search);
    if search == old {
        return Ok(files);
    }
    let before = to_value(&Platinum { search: old })?;
    let after = to_value(&Platinum { search })?;
    let text = match text_of(&files, PLATINUM) {
        Some(text) => edit(&text, |document| *document = merge(document, &before, &after)),
        None => render(&after),
    };
    Ok(with_file(files, PLATINUM, text.map_err(unreadable)?))
}
