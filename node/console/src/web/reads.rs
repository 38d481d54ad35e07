//! The tables from which a page was computed, so that its script can watch them.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

/// The qualified names of the tables, and the oldest catalog version at which one was read.
#[derive(Default)]
pub(crate) struct Reads(Mutex<Option<(u64, BTreeSet<String>)>>);

impl Reads {
    pub fn add(&self, version: u64, table: String) {
        let mut reads = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let (since, tables) = reads.get_or_insert_with(|| (version, BTreeSet::new()));
        *since = version.min(*since);
        tables.insert(table);
    }

    /// Returns `None` if the page read no table.
    pub fn to_json(&self) -> Option<String> {
        let (since, tables) = self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()?;
        Some(serde_json::json!({ "since": since, "tables": tables }).to_string())
    }
}
