//! Where the rows of a table came from.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_catalog::records::GoldInput;
use serde::{Deserialize, Serialize};

use crate::relations::access::Derivation;
use crate::relations::views::Views;

/// The queries that a table remembers: its first, and its latest others.
const MAX_QUERIES: usize = 8;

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

impl Lineage {
    pub fn add_input(&mut self, input: GoldInput) {
        match self.inputs.iter_mut().find(|listed| listed.table == input.table) {
            Some(listed)
                if (listed.watermark, listed.looked_up) > (input.watermark, input.looked_up) => {}
            Some(listed) => *listed = input,
            None => self.inputs.push(input),
        }
    }

    pub fn add_inputs(&mut self, other: &Self) {
        for input in &other.inputs {
            self.add_input(input.clone());
        }
        self.uncommitted.extend(other.uncommitted.iter().cloned());
    }

    /// Adds the origin of further rows.
    pub fn add(&mut self, other: Self) {
        self.add_inputs(&other);
        self.derivation.add(other.derivation);
        self.reads.extend(other.reads);
        self.context.all.extend(other.context.all);
        for query in other.queries {
            self.add_query(query);
        }
        self.writes += other.writes;
        self.supply = self.supply.max(other.supply);
        self.snapshot = self.snapshot.max(other.snapshot);
        self.now = self.now.max(other.now);
    }

    /// Notes that the queries are repeated together, in this zone.
    pub fn repeat_in(&mut self, zone: Option<&str>) {
        if self.queries.iter().any(|query| query.zone.as_deref() != zone) {
            self.supply = Supply::Mixed;
        }
    }

    pub fn add_query(&mut self, query: SourceQuery) {
        if !self.queries.contains(&query) {
            self.queries.push(query);
        }
        if self.queries.len() > MAX_QUERIES {
            self.queries.remove(1);
            self.supply = Supply::Mixed;
        }
    }

    /// Removes the queries that read the table itself, and the definitions that no query needs.
    pub fn without_readers_of(mut self, key: &str) -> Self {
        let qualified_name = format!("gold.{key}");
        self.reads.remove(&qualified_name);
        let before = self.queries.len();
        self.queries
            .retain(|query| !self.context.with_sources(&query.reads).contains(&qualified_name));
        if self.queries.len() < before {
            self.supply = Supply::Mixed;
        }
        let needed = self.context.needed_by(&self.named());
        self.context.all.retain(|name, _| needed.contains(name));
        self
    }

    pub fn named(&self) -> BTreeSet<String> {
        self.queries.iter().flat_map(|query| query.reads.iter().cloned()).collect()
    }

    /// Prepares a rewrite, which derives the columns again. They are given with their former names.
    pub fn reshape(&mut self, columns: &BTreeMap<String, String>) {
        for query in &mut self.queries {
            let kept = columns
                .iter()
                .filter_map(|(new, old)| Some((new.clone(), query.columns.get(old)?.clone())));
            query.columns = kept.collect();
        }
        self.derivation.select(&[]);
    }
}

impl Views {
    /// Returns whether this version describes a table whose rows are not the result of one query.
    pub fn describes_edited_table(&self) -> bool {
        self.provenance.as_ref().is_some_and(|provenance| provenance.queries.is_some())
    }

    /// Returns how the table that this version describes got its rows.
    pub fn supply(&self) -> Supply {
        self.provenance.as_ref().map(|provenance| provenance.supply()).unwrap_or_default()
    }

    /// Returns the columns of a table that cannot be null.
    pub fn required_columns(&self, key: &str) -> BTreeSet<String> {
        self.constraints_of(key).not_null
    }

    /// Returns the columns of a table that a sequence fills, and no query.
    pub fn serial_columns(&self, key: &str) -> Vec<String> {
        let Some(view) = self.table(key) else { return Vec::new() };
        view.columns
            .iter()
            .map(|(name, _)| name.clone())
            .filter(|name| view.uses_sequence(name))
            .collect()
    }

    /// Adds everything that the views among some `schema.name` read.
    pub(crate) fn with_sources(&self, reads: &BTreeSet<String>) -> BTreeSet<String> {
        let views = reads.iter().filter_map(|read| read.strip_prefix("gold."));
        views.flat_map(|key| self.sources(key)).chain(reads.iter().cloned()).collect()
    }

    /// Returns the keys of the definitions without which a query could not be planned.
    pub(crate) fn needed_by(&self, reads: &BTreeSet<String>) -> Vec<String> {
        let all = self.with_sources(reads);
        // A metric can read any model.
        let has_metrics = all.iter().any(|read| read.starts_with("metrics."));
        let needed = self.all.iter().filter(|(key, view)| {
            all.contains(&format!("gold.{key}")) || has_metrics && !view.is_temporary()
        });
        needed.map(|(key, _)| key.clone()).collect()
    }
}
