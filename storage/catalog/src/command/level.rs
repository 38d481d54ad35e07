//! The commands that a node of the previous release cannot apply.
//!
//! During a rolling upgrade, such a node stops at an unknown command or field. To add either:
//! - List it in [`Command::feature`].
//! - Omit a field that has its default value: `#[serde(default, skip_serializing_if = "...")]`.
//! - Change a command's behaviour or stored records only where the addition is used, or guard the
//!   change with `Tx::supports`.

use lakewright_proto::{Advice, Feature};
use lakewright_storage::pack;
use lakewright_storage::table::IndexRun;

use super::*;

fn of_runs(runs: &[IndexRun]) -> Feature {
    Feature::Version2.when(runs.iter().any(IndexRun::is_range))
}

fn of_roles<'a>(roles: impl IntoIterator<Item = &'a crate::records::Role>) -> Feature {
    Feature::Version2.when(roles.into_iter().any(|role| role.is_automation()))
}

/// The proposer has just parsed the pack, so it is normally cached. No release reads an invalid one.
fn of_pack(record: &crate::records::Pack) -> Feature {
    let files = record.files.iter().map(|file| (file.path.clone(), file.content.clone()));
    pack::Pack::parse(&Vec::from_iter(files)).map_or(Feature::Base, |parsed| parsed.feature())
}

impl Command {
    /// Returns the advice of the command's message. The previous release has only texts.
    pub(crate) fn advice_mut(&mut self) -> Option<&mut Vec<Advice>> {
        match self {
            Self::NoteClosingCheck(check) => Some(&mut check.message.advice),
            Self::RaiseAlert(alert) => Some(&mut alert.advice),
            Self::Lifecycle(LifecycleCommand::Announce(.., alert)) => Some(&mut alert.advice),
            Self::FinishRun { error: Some(message), .. }
            | Self::MoveSchedule {
                fired: crate::records::Fired::Failed { error: message, .. },
                ..
            }
            | Self::RunWaits { why: Some(message), .. }
            | Self::Publish(PublishCommand {
                step: PublishStep::Withdraw(Some(message)), ..
            }) => Some(&mut message.advice),
            _ => None,
        }
    }

    /// Returns the feature that every node must support before the command is proposed. A field
    /// that was added to an older command counts only when it is set.
    pub fn feature(&self) -> Feature {
        match self {
            Self::CreateTenant { tenant, .. } => Feature::Version2.when(tenant.migrated_to > 0),
            Self::NoteMigration(..) | Self::NoteBuiltinPack { .. } => Feature::Version2,
            Self::Rename(..) => Feature::Version2,
            Self::NoteReadable(..) | Self::FailScheduledStart { .. } => Feature::Version2,
            Self::AlterTable(alter) => {
                Feature::Version2.when(matches!(alter.change, TableChange::DropWithChildren(..)))
            }
            Self::Fleet(..) => Feature::Version2,
            Self::Mail(..) => Feature::Version2,
            Self::Site(SiteCommand::Resume(crate::records::Integration::Mail(_))) => {
                Feature::Version2
            }
            Self::CreateUser(user) => of_roles(&user.roles),
            Self::UpdateUser { roles: Some(roles), .. } => of_roles(roles),
            Self::Identity(IdentityCommand::SetProvider(_, provider, _)) => {
                of_roles(provider.roles.values().flatten().chain(&provider.default_roles))
            }
            Self::CommitSilver(commit) => of_runs(&commit.delta.index_added),
            Self::CommitCompaction(commit) => of_runs(&commit.delta.index_added),
            Self::CommitRebuild(commit) => of_runs(&commit.made.index),
            Self::CommitTables(_) | Self::LockRows(_) => Feature::Version2,
            Self::Configure(_) | Self::NoteApplied(..) => Feature::Version2,
            Self::NoteLineage(_, crate::records::LineageFact::TestOf(_)) => Feature::Version2,
            Self::PutPack(pack) | Self::ReplacePack(_, _, pack, _) => of_pack(pack),
            Self::Lifecycle(LifecycleCommand::SetPolicy { new, .. }) => {
                Feature::Version2.when(new.expires_undecided)
            }
            Self::Subject(SubjectCommand::Request(request)) => {
                Feature::Version2.when(request.terms.iter().any(|term| term.keeps_references))
            }
            Self::Operation(OperationCommand { step: OperationStep::SetEncoding(_), .. }) => {
                Feature::Version2
            }
            Self::Operation(OperationCommand { step: OperationStep::Revise(revision), .. }) => {
                Feature::Version2.when(revision.operation.replaces_file)
            }
            Self::Subject(SubjectCommand::Clear(_, _, values)) => Feature::Version2
                .when(values.iter().any(|value| matches!(value, QuotedValue::Error(_)))),
            _ => Feature::Base,
        }
    }
}
