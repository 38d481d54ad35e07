//! The source keys behind record IDs. A lookup that knows them reads only what can hold them.

use std::fmt::Write as _;
use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, RecordBatch, StringArray};

use super::entry::Key;
use super::key_parts::KeyParts;
use super::ordinals::Ordinals;

/// The keys of one scope that have the same length and differ only in the digits that end them.
#[derive(Debug)]
pub(crate) struct Series {
    pub id: u128,
    pub scope: String,
    pub prefix: String,
    pub digits: u8,
}

impl Series {
    pub fn of(scope: &str, key: KeyParts<'_>) -> Arc<Self> {
        Arc::new(Self {
            id: key.series_id(scope),
            scope: scope.to_owned(),
            prefix: key.prefix.to_owned(),
            digits: key.digits,
        })
    }

    #[inline]
    pub fn has(&self, scope: &str, key: KeyParts<'_>) -> bool {
        self.digits == key.digits && self.prefix == key.prefix && self.scope == scope
    }

    /// Returns the range that covers the keys from `first` to `last`.
    pub fn ordinals(&self, first: u64, last: u64) -> Ordinals {
        let key = |number| KeyParts { prefix: &self.prefix, digits: self.digits, number };
        Ordinals::at(key(first).ordinal()).union(Ordinals::at(key(last).ordinal()))
    }

    /// Replaces `out` with the source key that has this number.
    pub fn spell(&self, number: u64, out: &mut String) {
        out.clone_from(&self.prefix);
        // Writing to a string cannot fail.
        let _ = write!(out, "{number:0width$}", width = usize::from(self.digits));
    }
}

/// What a lookup needs to know about one source key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Name {
    /// `None` if the source key is unknown.
    ordinal: Option<u64>,
    /// The key's series and number, if it ends in a digit.
    pub(crate) place: Option<(u128, u64)>,
}

impl Name {
    /// Describes a source key.
    pub fn of(scope: &str, key: &str) -> Self {
        let key = KeyParts::of(key);
        let place = (key.digits > 0).then(|| (key.series_id(scope), key.number));
        Self { ordinal: Some(key.ordinal()), place }
    }
}

/// The columns `_key_scope` and `_source_key` of a batch, if it has them.
#[derive(Clone, Copy)]
pub struct NameColumns<'a>(Option<(&'a StringArray, &'a StringArray)>);

impl<'a> NameColumns<'a> {
    /// Finds the columns.
    pub fn of(rows: &'a RecordBatch) -> Self {
        let text = |name: &str| rows.column_by_name(name)?.as_string_opt::<i32>();
        let columns = text("_key_scope").zip(text("_source_key"));
        Self(columns.filter(|(scopes, keys)| scopes.null_count() + keys.null_count() == 0))
    }

    pub(crate) fn are_known(self) -> bool {
        self.0.is_some()
    }

    /// Returns the scope and the source key of a row.
    #[inline]
    pub(crate) fn texts(self, row: usize) -> Option<(&'a str, &'a str)> {
        self.0.map(|(scopes, keys)| (scopes.value(row), keys.value(row)))
    }

    /// Describes the source key of a row.
    pub fn name(self, row: usize) -> Name {
        let unknown = Name { ordinal: None, place: None };
        self.texts(row).map_or(unknown, |(scope, key)| Name::of(scope, key))
    }
}

/// The source keys of a lookup. They may include more keys than it asks for.
pub struct Names {
    pub(super) ordinals: Ordinals,
    /// The series, number and ID of each key that ends in a digit. `None` if a key is unknown.
    numbered: Option<Vec<(u128, u64, Key)>>,
}

impl Default for Names {
    fn default() -> Self {
        Self { ordinals: Ordinals::NONE, numbered: Some(Vec::new()) }
    }
}

impl From<Ordinals> for Names {
    /// Stands for unknown keys within these bounds.
    fn from(ordinals: Ordinals) -> Self {
        Self { ordinals, numbered: None }
    }
}

impl FromIterator<(Key, Name)> for Names {
    fn from_iter<I: IntoIterator<Item = (Key, Name)>>(keys: I) -> Self {
        let mut names = Self::default();
        keys.into_iter().for_each(|(key, name)| names.add(key, name));
        names
    }
}

/// A series, a number, and the position of that key in a lookup.
pub(super) type Probe = (u128, u64, usize);

impl Names {
    /// Stands for keys within these bounds that no range run has.
    pub(crate) fn outside_ranges(ordinals: Ordinals) -> Self {
        Self { ordinals, ..Self::default() }
    }

    /// Adds the source key of a record ID.
    pub fn add(&mut self, key: Key, name: Name) {
        let Some(ordinal) = name.ordinal else {
            *self = Ordinals::ANY.into();
            return;
        };
        self.ordinals = self.ordinals.union(Ordinals::at(ordinal));
        if let (Some(numbered), Some((series, number))) = (&mut self.numbered, name.place) {
            numbered.push((series, number, key));
        }
    }

    /// Returns the bounds of the keys.
    pub fn ordinals(&self) -> Ordinals {
        self.ordinals
    }

    /// Returns those of the sorted `keys` that a range run can hold, in its order, unless a source
    /// key is unknown.
    pub(super) fn probes(&self, keys: &[Key]) -> Option<Vec<Probe>> {
        let probe = |&(series, number, key): &(u128, u64, Key)| {
            let key = u128::from_be_bytes(key);
            let position = keys.binary_search_by_key(&key, |key| u128::from_be_bytes(*key));
            Some((series, number, position.ok()?))
        };
        let mut probes = Vec::from_iter(self.numbered.as_ref()?.iter().filter_map(probe));
        probes.sort_unstable();
        Some(probes)
    }
}
