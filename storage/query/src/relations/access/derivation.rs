//! The stored columns from which the values of a mart or a SQL table come.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::{Layer, TableId};
use serde::{Deserialize, Serialize};

/// A table that a mart reads.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Source {
    /// By ID, because it can be renamed.
    Silver(TableId),
    Other(Layer, String),
    /// A SQL table or materialized view by key, whose own masks pass to what is derived from it. Its
    /// inputs are origins too.
    Table(String),
}

/// The column of a [`Source::Table`] if the values can come from any.
pub(crate) const ANY_COLUMN: &str = "";
/// The key of a [`Source::Table`] that can now have any name.
pub(crate) const ANY_TABLE: &str = "";

/// Where the values of a derived table come from.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Derivation {
    /// The stored columns from which each column is computed.
    pub(crate) columns: BTreeMap<String, BTreeSet<(Source, String)>>,
    /// All tables that it reads, directly or not.
    pub(crate) tables: BTreeSet<Source>,
    /// Whether some rows could not be traced.
    pub(crate) is_incomplete: bool,
}

impl Derivation {
    pub(crate) fn unknown() -> Self {
        Self { is_incomplete: true, ..Self::default() }
    }

    /// Keeps exactly these columns. A new one has no origins.
    pub(crate) fn select(&mut self, names: &[String]) {
        let kept =
            names.iter().map(|name| (name.clone(), self.columns.remove(name).unwrap_or_default()));
        self.columns = kept.collect();
    }

    /// Adds a Gold table to those that were read.
    pub(crate) fn add_table(&mut self, name: &str) {
        self.tables.insert(Source::Other(Layer::Gold, name.to_owned()));
        self.add_own_columns(name);
    }

    /// Makes each column of the table `key` one of its own origins.
    pub(crate) fn add_own_columns(&mut self, key: &str) {
        self.remove_untraced(key);
        for (name, origins) in &mut self.columns {
            origins.insert((Source::Table(key.to_owned()), name.clone()));
        }
    }

    /// Keeps a mask on one column of the table `key` from covering its others.
    pub(crate) fn remove_untraced(&mut self, key: &str) {
        let any = (Source::Table(key.to_owned()), ANY_COLUMN.to_owned());
        for origins in self.columns.values_mut() {
            origins.remove(&any);
        }
    }

    /// Returns the origins that result from new names for the columns of the table `key`, if there
    /// are any. `rename` returns a column's new table and name.
    pub(crate) fn renamed_origins(
        &self,
        key: &str,
        rename: impl Fn(&str) -> Option<(String, String)>,
    ) -> Option<Self> {
        let mut new = Self::default();
        let table = Source::Table(key.to_owned());
        for (name, origins) in &self.columns {
            let table_origins = origins.iter().filter(|(source, _)| *source == table);
            for (key, column) in table_origins.filter_map(|(_, column)| rename(column)) {
                new.columns.entry(name.clone()).or_default().insert((Source::Table(key), column));
            }
        }
        (!new.columns.is_empty()).then_some(new)
    }

    pub(crate) fn add(&mut self, other: Self) {
        for (name, origins) in other.columns {
            self.columns.entry(name).or_default().extend(origins);
        }
        self.tables.extend(other.tables);
        self.is_incomplete |= other.is_incomplete;
    }
}
