//! Orders the records that lack an optional version.

use std::collections::HashMap;
use std::sync::Arc;

use arrow_array::{Int64Array, RecordBatch};

use super::MergeSession;
use crate::error::Result;
use crate::silver::merge::batch::MergeBatch;

/// Stands for the version of a record that has none.
pub const NO_VERSION: i64 = i64::MIN + 1;

impl MergeSession {
    /// Gives each such record the version of its row. It then replaces that row, and later records
    /// are ordered as they would have been without it.
    pub(crate) fn inherit_versions(&self, batch: &mut MergeBatch, slots: &[usize]) -> Result<()> {
        if !batch.versions.values().contains(&NO_VERSION) {
            return Ok(());
        }
        let mut latest: HashMap<usize, i64> = HashMap::new();
        let mut versions = batch.versions.values().to_vec();
        for (version, slot) in versions.iter_mut().zip(slots) {
            let stored = || self.slots.states[*slot].entry.map_or(0, |entry| entry.version.max(0));
            let latest = latest.entry(*slot).or_insert_with(stored);
            match *version {
                NO_VERSION => *version = *latest,
                // An absence marker lets any version restore the row.
                i64::MAX => *latest = 0,
                version => *latest = version.max(*latest),
            }
        }
        batch.versions = Int64Array::from(versions);
        let mut columns = batch.rows.columns().to_vec();
        columns[batch.rows.schema_ref().index_of("_version")?] = Arc::new(batch.versions.clone());
        batch.rows = RecordBatch::try_new(batch.rows.schema(), columns)?;
        Ok(())
    }
}
