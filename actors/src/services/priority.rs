//! Chooses the priority of work that only reorganizes files.

use super::Services;
use crate::runtime::workers::Workers;

impl Services {
    /// Returns the workers for the next step of compaction. During ingestion it must keep pace, so it
    /// has the same priority. Afterwards that would take most of the CPU from large queries.
    pub(crate) fn compaction_workers(&self) -> Workers {
        match self.credit.in_use() + self.remote_credit.in_use() {
            0 => self.work.at_low_priority(),
            _ => self.work.clone(),
        }
    }
}
