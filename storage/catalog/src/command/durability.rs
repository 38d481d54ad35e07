//! Which commands must reach the lake before they are acknowledged.

use super::{Command, Deletion, Envelope, OperationStep as Step, RebuildCommand};
use crate::records::RunStatus;

/// How a command's acknowledgement depends on the journal.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Durability {
    /// A restore derives the change from files, repeats it, or does not need it.
    Deferred,
    /// It waits for the lake, but must also succeed during an outage.
    Preferred,
    /// It succeeds only if the lake has it.
    Required,
}

impl Envelope {
    pub(crate) fn durability(&self) -> Durability {
        use Durability::{Deferred, Preferred, Required};
        match &self.command {
            Command::PutNode(_)
            | Command::SetNodeState { .. }
            | Command::CreateJoinToken { .. }
            | Command::UseJoinToken { .. } => Deferred,
            Command::StartRun { trigger, .. } if trigger == "schedule" => Deferred,
            Command::FinishRun { status: RunStatus::Settling, .. } => Deferred,
            // Operators must be able to sign in, withdraw access and control ingestion.
            Command::Identity(c) if c.is_audited() => Preferred,
            Command::CreateToken { .. }
            | Command::RevokeToken { .. }
            | Command::Delete { what: Deletion::Token(_) | Deletion::User(_), .. }
            | Command::UpdateUser { .. }
            | Command::Grants(..)
            | Command::UpdateTenant { status: Some(_), .. }
            | Command::SetConnectorStatus { .. }
            | Command::StartRun { .. }
            | Command::FinishRun { .. }
            | Command::Clock(_)
            | Command::NoteRead { .. } => Preferred,
            Command::SwapSecret(_)
            | Command::CommitReplay(_)
            | Command::CommitRebuild(_)
            | Command::Rebuild(RebuildCommand::Swap { .. }) => Preferred,
            // The files show that their records are held, but lack the alert that says so.
            Command::CommitBronze(c) if c.deliveries.iter().any(|of| of.affects_rows()) => {
                Preferred
            }
            Command::Operation(c) => match c.step {
                Step::Commit(_) | Step::Skip(_) | Step::SetDisposition(_) => Required,
                Step::SetSlice(_) | Step::SetRecordsPath(_) | Step::SetEncoding(_) => Required,
                Step::Hold(_) | Step::SwapWithChildren(..) => Preferred,
                Step::Run(..) | Step::Swap(..) | Step::Settle(_) | Step::Follow(..) => Preferred,
                _ => Deferred,
            },
            Command::MoveSequence(c) if c.is_durable => Required,
            // A restored cluster must not send a message again.
            Command::Mail(_, c) if !c.is_audited() => Preferred,
            command if !command.is_audited() => Deferred,
            _ if self.principal == "node" => Preferred,
            _ => Required,
        }
    }
}
