//! Guesses a key from a sample, for streams that cannot be read in full.

use std::collections::HashSet;

use xxhash_rust::xxh3::xxh3_64;

use super::naming;
use crate::packs::infer::Field;

/// The maximum number of value hashes in all columns.
const MAX_HASHES: usize = 2_000_000;

/// The value hashes of each column, or `None` once a value has repeated.
#[derive(Default)]
pub(crate) struct Sample {
    columns: Vec<Option<HashSet<u64>>>,
    hashes: usize,
}

impl Sample {
    pub(crate) fn take(&mut self, column: usize, text: &str) {
        if self.columns.len() <= column {
            self.columns.resize(column + 1, Some(HashSet::new()));
        }
        let Some(seen) = &mut self.columns[column] else { return };
        let hash = xxh3_64(text.trim().as_bytes());
        if seen.contains(&hash) {
            self.hashes -= seen.len();
            self.columns[column] = None;
        } else if self.hashes < MAX_HASHES {
            seen.insert(hash);
            self.hashes += 1;
        }
    }

    /// Returns the table's own key, if it is unique or a version explains why it repeats.
    pub(crate) fn key(&self, table: &str, fields: &[Field]) -> Option<usize> {
        let at = naming::own_key(table, fields)?;
        let holds = self.columns.get(at)?.is_some() || naming::version(table, fields).is_some();
        (holds && fields[at].nulls == 0).then_some(at)
    }
}
