//! Where the rows of a table came from.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_catalog::records::GoldInput;
use serde::{Deserialize, Serialize};

use crate::relations::access::Derivation;
use crate::relations::views::Views;

/// A query that has supplied rows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SourceQuery {
    pub(crate) sql: String,
    /// The query's name for each column of the table.
    pub(crate) columns: BTreeMap<String, String>,
    /// The relations that it names, as `schema.name`.
    pub(crate) reads: BTreeSet<String>,
    /// The time zone in which it ran, unless that was UTC.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) zone: Option<String>,
}

/// How a table got its rows, from the most traceable way to the least.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Supply {
    /// Its remembered queries supplied all of them.
    #[default]
    Queried,
    /// The same, but statements have updated rows since.
    Updated,
    /// Some came from a client, or from a query that is not remembered.
    Mixed,
}

#[derive(Clone, Default)]
pub(crate) struct Lineage {
    pub supply: Supply,
    pub derivation: Derivation,
    pub inputs: Vec<GoldInput>,
    /// The keys of the inputs that the same transaction writes.
    pub uncommitted: BTreeSet<String>,
    /// The permanent relations that the statements named, as `schema.name`.
    pub(crate) reads: BTreeSet<String>,
    pub(crate) queries: Vec<SourceQuery>,
    /// The definitions that the queries need.
    pub(crate) context: Views,
    /// The number of statements behind the rows, if that is 0 or 1. Otherwise any greater number.
    pub writes: usize,
    /// The catalog version that the last query read, and its `now()`.
    pub snapshot: u64,
    pub now: i64,
}
