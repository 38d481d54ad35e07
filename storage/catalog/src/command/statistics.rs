//! Limits the column statistics in a command. They are optional, so they never make it fail.

use lakewright_storage::table::DataFile;

use super::Command;

/// Maximum column summaries in one command, which is about 256 KiB.
const MAX_SUMMARIES: usize = 4_096;

impl Command {
    /// Removes the statistics that exceed the limit.
    pub(crate) fn limit_statistics(&mut self) {
        let files: Vec<&mut DataFile> = match self {
            Self::CommitSilver(c) => c.delta.added.iter_mut().collect(),
            Self::CommitCompaction(c) => c.delta.added.iter_mut().collect(),
            Self::CommitLookups(c) => c.delta.added.iter_mut().collect(),
            Self::CommitRebuild(c) => c.made.files.iter_mut().collect(),
            Self::CommitGold(c) => c.files.iter_mut().collect(),
            Self::Marts(super::MartCommand::CommitChain(all)) => {
                all.iter_mut().flat_map(|c| &mut c.files).collect()
            }
            _ => return,
        };
        let mut room = MAX_SUMMARIES;
        for file in files {
            file.statistics.truncate(room);
            room -= file.statistics.len();
        }
    }
}
