//! Examines a batch apart from the others, and adds the result if it equals that of one pass.

use lakewright_connector::RawBatch;
use serde::{Deserialize, Serialize};

use super::Inference;
use super::keys::{KeyCheck, KeyColumns, Keys};
use super::types::{Columns, Growth};

/// Each batch takes a copy of the columns, which must be much smaller than the batch.
const MAX_COLUMNS: usize = 256;

/// The state of a pass over a load's records.
pub struct Examination<'a> {
    /// The columns.
    pub inference: &'a mut Inference,
    /// The keys.
    pub check: &'a mut KeyCheck,
}

/// What is needed to examine a later batch of the same file.
#[derive(Serialize, Deserialize)]
pub(crate) struct Snapshot {
    columns: Columns,
    key: KeyColumns,
}

/// The result of a batch that shows nothing new about its columns.
#[derive(Serialize, Deserialize)]
pub(crate) struct Findings {
    growth: Growth,
    keys: Keys,
}

fn take(columns: &mut Columns, check: &mut KeyCheck, batch: &RawBatch) {
    columns.take(batch, &mut |record, column, text| {
        if check.reads(column) {
            check.take(record, column, text);
        }
    });
}

impl Snapshot {
    /// Returns `None` if the batch shows something new.
    pub fn examine(&self, batch: &RawBatch) -> Option<Findings> {
        let mut columns = self.columns.clone();
        let mut check = KeyCheck::of_part(&self.key);
        take(&mut columns, &mut check, batch);
        Some(Findings { growth: columns.since(&self.columns)?, keys: check.into_keys() })
    }
}

impl Examination<'_> {
    /// Examines the next batch. Returns a snapshot if it showed nothing new.
    pub(crate) fn take(&mut self, batch: &RawBatch) -> Option<Snapshot> {
        let columns = &mut self.inference.columns;
        let before = (columns.count() <= MAX_COLUMNS).then(|| columns.clone());
        take(columns, self.check, batch);
        columns.since(&before?)?;
        Some(Snapshot { columns: columns.clone(), key: self.check.columns() })
    }

    /// Adds the findings of the next batch. Returns false if it must be examined again instead.
    pub(crate) fn add(&mut self, from: &Snapshot, findings: Findings) -> bool {
        let is_added = self.inference.columns.grow(&from.columns, findings.growth);
        if is_added {
            self.check.add(findings.keys);
        }
        is_added
    }
}

#[cfg(test)]
mod tests;
