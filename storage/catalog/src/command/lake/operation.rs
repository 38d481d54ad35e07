//! The steps of a transaction on a Silver table.

use std::fmt;

use lakewright_proto::{ConnectorId, NodeId, RunId, TenantId};
use serde::{Deserialize, Serialize};

use super::RebuildCommand;
use crate::command::TableSpec;
use crate::records::{
    Delivery, Disposition, Effect, LoadedFile, Operation, OperationState, Question, RecordSet,
    Revision, Slice,
};

/// A step of the transaction `id`. It is refused unless that transaction holds the table.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OperationCommand {
    /// The tenant.
    pub tenant: TenantId,
    /// The Silver table's name.
    pub table: String,
    /// The transaction.
    pub id: RunId,
    /// What to do.
    pub step: OperationStep,
}

/// What a transaction does.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum OperationStep {
    /// Takes the table for a node.
    Begin(NodeId, Box<Operation>),
    /// Pins a pack version for a load through this connector.
    Pin(String, Vec<TableSpec>, ConnectorId),
    /// Makes the load a replacement of this connector's records, validated by this pack version.
    Stage(String, ConnectorId),
    /// Admits a run with its own configuration.
    Run(RunId, String),
    /// Commits a load whose records are merged.
    Commit(Vec<LoadedFile>),
    /// Requests the rebuild for a revision.
    Revise(Box<Revision>),
    /// Swaps in that rebuild and puts the revision into effect.
    Swap(RebuildCommand, Effect),
    /// Starts the rollback, which cancels the runs and the revision.
    Fail(String),
    /// Ends a rollback that needs no rebuild as `Failed`, or one that is impossible as `Committed`.
    /// A revision whose rebuild keeps failing is left to an ordinary rebuild.
    Settle(OperationState),
    /// Frees the table.
    Release,
    /// Pins a pack version that the run `id` needs, in place of another. It needs no transaction.
    Follow(String, String, Vec<TableSpec>),
    /// During a restore, logs an operation that is newer than the backup and withdraws records.
    Reinstate(Box<Operation>, RecordSet),
    /// During a restore, adds deliveries that are newer than the backup to the ledger.
    ReinstateDeliveries(Vec<Delivery>),
    /// Logs a held delivery as undone.
    Skip(Box<Operation>),
    /// Records what a new file means for the table. It needs no transaction.
    SetDisposition(Option<Disposition>),
    /// Records the rows that each delivery replaces. It needs no transaction.
    SetSlice(Option<Slice>),
    /// Keeps the records of a load's runs withdrawn until its revision.
    Withhold,
    /// Sets or clears the question of the staged delivery `id`, or replaces that of a held one. It
    /// needs no transaction.
    Hold(Option<Question>),
    /// Records where JSON documents have the table's records. It needs no transaction.
    SetRecordsPath(Option<String>),
    /// Like `Swap`, but also swaps in the rebuilds of these child tables.
    SwapWithChildren(RebuildCommand, Effect, Vec<RebuildCommand>),
    /// Records the encoding of the table's text files. It needs no transaction.
    SetEncoding(Option<String>),
}

impl OperationCommand {
    pub(crate) fn is_audited(&self) -> bool {
        use OperationStep::{Commit, Fail, Follow, Pin, Revise, SetDisposition, Skip};
        match &self.step {
            Revise(revision) => revision.operation.state != OperationState::Failed,
            OperationStep::SetSlice(_) | OperationStep::SetRecordsPath(_) => true,
            OperationStep::SetEncoding(_) => true,
            step => matches!(
                step,
                Pin(..) | Commit(_) | Fail(_) | Follow(..) | SetDisposition(_) | Skip(_)
            ),
        }
    }
}

impl fmt::Display for OperationCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        use crate::records::OperationKind::Replace;
        let Self { table, id, .. } = self;
        match &self.step {
            OperationStep::Pin(hash, ..) | OperationStep::Follow(_, hash, _) => {
                write!(f, "use pack {hash}")
            }
            OperationStep::Skip(of) => write!(f, "skip delivery {} to table {table}", of.id),
            OperationStep::SetDisposition(to) => {
                let mode = to.map_or("its default", Disposition::as_str);
                write!(f, "set the mode of table {table} to {mode}")
            }
            OperationStep::SetRecordsPath(_) => write!(f, "set the records path of table {table}"),
            OperationStep::SetEncoding(_) => write!(f, "set the encoding of table {table}"),
            OperationStep::SetSlice(_) => write!(f, "set the slice of table {table}"),
            OperationStep::Commit(_) => write!(f, "load table {table} as operation {id}"),
            OperationStep::Fail(_) => write!(f, "roll back operation {id} on table {table}"),
            OperationStep::Revise(revision) => match &revision.operation {
                of if of.state != OperationState::Committed => {
                    write!(f, "undo operation {} on table {table}", of.id)
                }
                of if of.id != *id => write!(f, "redo operation {} on table {table}", of.id),
                of if of.kind == Replace => write!(f, "replace table {table} as operation {id}"),
                of => write!(f, "alter table {table}: {}", of.summary),
            },
            _ => write!(f, "advance operation {id} on table {table}"),
        }
    }
}
