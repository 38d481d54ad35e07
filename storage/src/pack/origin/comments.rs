//! Reads the decisions that packs of release 1.1 and earlier state by comments and layout. Nothing
//! writes these any more.

use std::collections::HashMap;

use xxhash_rust::xxh3::xxh3_64;

use super::KeyOrigin;
use crate::pack::decisions::{Decisions, TypeOrigin};
use crate::pack::load::lines::Line;

const FOLLOWS: &str = "# Follows the source's schema until edited:";
const DECLARED_KEY: &str = "# The key is declared.";
const DECLARED_TYPE: &str = " # The type is declared.";
const POSITIONAL: &str = "# No unique key was found";
const KEY_LINE: &str = "    key: {";
const FIELDS_LINE: &str = "    fields:";

/// The text of an entity.
pub(super) struct Comments<'a> {
    lines: &'a [Line<'a>],
    /// What follows the name of each column that is written on one line.
    columns: HashMap<&'a str, &'a str>,
}

/// Splits the line of a column into its name and the rest.
fn column(line: &str) -> Option<(&str, &str)> {
    let (name, rest) = line.trim().strip_prefix("- {name: ")?.split_once(',')?;
    Some((name.trim_matches(['\'', '"']), rest))
}

/// Returns the comment with the checksum of an entity's text.
fn marker(lines: &[Line<'_>]) -> String {
    let content: String =
        lines.iter().map(|line| line.text.trim()).filter(|line| !line.starts_with('#')).collect();
    format!("{FOLLOWS} {:08x}", xxh3_64(content.as_bytes()) >> 32)
}

/// Returns a line of an entity without the comments that could contradict its `origin`, or `None`
/// if it is one. The comment that the entity follows its source stays, because its absence opts out.
pub(in crate::pack) fn without_decision(line: Line<'_>) -> Option<String> {
    let settings = line.text[..line.text.len() - line.comment.len()].trim_end();
    let is_decision = settings.is_empty()
        && [DECLARED_KEY, POSITIONAL].iter().any(|text| line.comment.starts_with(text));
    let rest = line.text[settings.len()..].replace(DECLARED_TYPE, "");
    (!is_decision).then(|| format!("{settings}{rest}"))
}

impl<'a> Comments<'a> {
    pub fn new(lines: &'a [Line<'a>]) -> Self {
        // A rule may have the name of a column.
        let columns = lines.iter().filter(|line| line.text.contains("from:"));
        Self { lines, columns: columns.filter_map(|line| column(line.text)).collect() }
    }

    /// Only comments count, because a file's header supplies the paths of its columns.
    fn has(&self, text: &str) -> bool {
        self.lines.iter().any(|line| line.comment.contains(text))
    }

    /// Returns whether the entity has the layout that inference writes.
    fn is_as_printed(&self) -> bool {
        let is_printed = |rest: &&str| rest.starts_with(" type: '") && rest.contains(" from: '");
        self.lines.iter().any(|line| line.text == FIELDS_LINE)
            && self.columns.values().any(is_printed)
    }

    /// Returns whether the user deleted the comment. A formatter would also change the layout.
    pub fn opts_out(&self) -> bool {
        self.is_as_printed() && !self.has(FOLLOWS)
    }

    pub fn declares_key(&self) -> bool {
        self.has(DECLARED_KEY)
    }

    pub fn declares_type(&self, name: &str) -> bool {
        let rest = self.columns.get(name).filter(|rest| rest.starts_with(" type:"));
        let end = rest.and_then(|rest| rest.rsplit_once('}'));
        end.is_some_and(|(_, end)| end.trim_start().starts_with('#'))
    }

    pub fn type_origin(&self, name: &str) -> TypeOrigin {
        match self.columns.get(name) {
            Some(rest) if rest.starts_with(" type: '") => TypeOrigin::Inferred,
            _ => TypeOrigin::Written,
        }
    }

    /// Returns the decisions other than those about types.
    pub fn decisions(&self) -> Decisions {
        let mut keys = self.lines.iter().filter_map(|line| line.text.strip_prefix(KEY_LINE));
        let is_guessed = keys
            .any(|key| key.starts_with("path: '") && (key.ends_with("'}") || key.ends_with("']}")));
        let follows = self.has(FOLLOWS) && self.has(&marker(self.lines));
        Decisions {
            is_inferred: follows || self.is_as_printed(),
            follows,
            key: match () {
                () if self.declares_key() => KeyOrigin::Declared,
                () if is_guessed => KeyOrigin::Guessed,
                () => KeyOrigin::Written,
            },
            is_positional: self.has(POSITIONAL),
            ..Decisions::default()
        }
    }
}
