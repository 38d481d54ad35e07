//! Commits a rebuild in stages, because one command cannot name all files of a large table.

use lakewright_proto::TableId;
use lakewright_storage::error::Result;
use lakewright_storage::table::SilverDelta;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::codec::encode_value;
use crate::command::CommitRebuild;

/// The encoded size of a stage's files, an eighth of the limit for a command.
const STAGE_BYTES: usize = 512 << 10;

/// Some files of a rebuild. No reader sees them before the swap.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RebuildStage {
    /// The Silver table.
    pub table: TableId,
    /// Identifies the stages that belong together.
    pub attempt: Uuid,
    /// The position in the attempt. Stage 0 discards the stages of any other attempt.
    pub number: u32,
    /// New data files, deletion vectors, index runs and change files.
    pub delta: SilverDelta,
}

/// A step in committing a rebuild.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum RebuildCommand {
    /// Stores a stage.
    Stage(RebuildStage),
    /// Atomically replaces the table's contents with the staged files.
    Swap {
        /// The attempt that stored the stages.
        attempt: Uuid,
        /// The number of its stages.
        stages: u32,
        /// The commit without the staged files.
        commit: Box<CommitRebuild>,
    },
}

impl CommitRebuild {
    /// Splits the commit into commands of bounded size, to be proposed in order.
    pub fn into_stages(mut self) -> Result<Vec<RebuildCommand>> {
        let mut stages = Stages::default();
        stages.take(&mut self.made.files, |delta| &mut delta.added)?;
        stages.take(&mut self.made.deletion_vectors, |delta| &mut delta.deletion_vectors)?;
        stages.take(&mut self.made.index, |delta| &mut delta.index_added)?;
        stages.take(&mut self.changes, |delta| &mut delta.changes)?;
        stages.full.push(stages.open);
        let table = self.table;
        let attempt = Uuid::now_v7();
        let stage =
            |(number, delta)| RebuildCommand::Stage(RebuildStage { table, attempt, number, delta });
        let mut commands: Vec<RebuildCommand> = (0..).zip(stages.full).map(stage).collect();
        let stages = commands.len() as u32;
        commands.push(RebuildCommand::Swap { attempt, stages, commit: Box::new(self) });
        Ok(commands)
    }
}

#[derive(Default)]
struct Stages {
    full: Vec<SilverDelta>,
    open: SilverDelta,
    bytes: usize,
}

impl Stages {
    fn take<T: Serialize>(
        &mut self,
        items: &mut Vec<T>,
        list: fn(&mut SilverDelta) -> &mut Vec<T>,
    ) -> Result<()> {
        for item in std::mem::take(items) {
            if self.bytes >= STAGE_BYTES {
                self.full.push(std::mem::take(&mut self.open));
                self.bytes = 0;
            }
            self.bytes += encode_value(&item)?.len();
            list(&mut self.open).push(item);
        }
        Ok(())
    }
}
