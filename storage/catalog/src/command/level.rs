//! The feature, and thus the catalog level, that each command requires. The matches have no
//! wildcard arm, so a new command or step does not compile until it is listed.
#![deny(clippy::wildcard_enum_match_arm)]
//!
//! During a rolling upgrade, an older node stops at an unknown command or field. To add either:
//! - Add a [`Feature`](lakewright_proto::Feature), and require it in [`Command::feature`].
//! - Omit a field that has its default value: `#[serde(default, skip_serializing_if = "...")]`.
//! - Change a command's behaviour or stored records only where the addition is used, or guard the
//!   change with `Tx::supports`.

use lakewright_proto::{Feature, Layer, Release};
use lakewright_storage::table::IndexRun;

use super::*;
use crate::records::archive::ArchiveCommand;
use crate::records::Slice;
use crate::records::{
    AccountDetail, Alert, Delivery, ProviderOptions, Role, TokenKind, User, WebhookFormat,
    CONDITIONS, KEY_EXPORTED, KEY_NOT_EXPORTED, POLICY_BROKEN, POLICY_RESTORED,
};
use crate::state::archive::spaces;

impl Command {
    /// Returns the newest feature that the command uses, which every node must support. A field
    /// that was added to an older command counts only when it is set.
    pub fn feature(&self) -> Feature {
        match self {
            Self::InitCluster { .. }
            | Self::RotateTicketKey { .. }
            | Self::UpdateTenant { .. }
            | Self::RevokeToken { .. }
            | Self::CreateConnector { .. }
            | Self::SetConnectorStatus { .. }
            | Self::ResetStream { .. }
            | Self::PinPack { .. }
            | Self::StartRun { .. }
            | Self::FinishRun { .. }
            | Self::ClaimShard { .. }
            | Self::ClaimBucket { .. }
            | Self::CommitReplay(_)
            | Self::ForgetFiles { .. }
            | Self::FoldFiles { .. }
            | Self::ReplaceBronze(_)
            | Self::ReplaceAppended(_)
            | Self::SetSchedule(_)
            | Self::ClearSchedule { .. }
            | Self::MoveSchedule { .. }
            | Self::DeleteWebhook { .. }
            | Self::SettleAlerts { .. }
            | Self::RequestRebuild { .. }
            | Self::TakeQuota(_)
            | Self::PutNode(_)
            | Self::SetNodeState { .. }
            | Self::CreateJoinToken { .. }
            | Self::UseJoinToken { .. }
            | Self::Assign { .. }
            | Self::ShardRead { .. }
            | Self::Restored(_)
            | Self::AdoptRun(_)
            | Self::HoldObjects { .. } => Feature::Base,

            Self::CreateTenant { tenant, .. } => {
                tenant.compatibility.map_or(Feature::Base, compatibility)
            }
            Self::SetCompatibility(_, release) => compatibility(*release),
            Self::SetPostgresCompatibility(..) => Feature::PostgresCompatibility,
            Self::CreateUser(User { roles, .. }) | Self::UpdateUser { roles: Some(roles), .. } => {
                Feature::AccessRules.when(roles.contains(&Role::Viewer))
            }
            Self::UpdateUser { roles: None, .. } => Feature::Base,
            Self::CreateToken { token, .. } => Feature::Scram.when(token.scram.is_some()),
            Self::Identity(c) => identity(c),
            Self::Grants(_, GrantCommand::Replace { rules, .. }) => rules.feature(),
            Self::Grants(_, GrantCommand::Provide { .. }) => Feature::AccessRules,
            Self::Grants(_, GrantCommand::RevokeOnDeleted(_)) => Feature::Undelete,
            Self::SetBookmark(..) => Feature::Bookmarks,
            Self::SetWatch(..) | Self::NoteWatch(..) => Feature::Watches,
            Self::NoteRead { .. } => Feature::AuditedReads,
            Self::NoteDenial { .. } => Feature::AuditedDenials,
            Self::Usage(
                UsageCommand::SetPlan(..) | UsageCommand::DeletePlan(..) | UsageCommand::Count(..),
            ) => Feature::Usage,

            Self::UpdateConnector { forget, .. } => Feature::SecretRemoval.when(!forget.is_empty()),
            Self::DeleteConnector { .. } => Feature::ConnectorDeletion,
            Self::SwapSecret(_) => Feature::SecretSwaps,
            Self::EndShard { next, .. } => Feature::ShardSuccessors.when(!next.is_empty()),
            Self::RunWaits { .. } => Feature::RunWaits,
            Self::NoteStream(_, crate::records::StreamChange::Event { .. }) => Feature::Slices,
            Self::NoteStream(..) => Feature::StreamStates,
            Self::NoteUnreadable(..) => Feature::StreamReads,
            Self::RecordCrash { .. } => Feature::SuspectInputs,
            Self::NoteResolved(..) => Feature::ResolvedDeadLetters,
            Self::Dismiss(..) => Feature::Dismissals,
            Self::CommitBronze(c) => deliveries(&c.deliveries),

            Self::PutPack(pack) => Feature::DerivedPacks.when(pack.is_derived),
            Self::ReplacePack(..) => Feature::PackReplacement,
            Self::PinViews(c) => views(c),
            Self::LockConfiguration(..) | Self::UnlockConfiguration(..) => {
                Feature::ConfigurationLocks
            }
            Self::MoveSequence(_) => Feature::Sequences,
            Self::CommitSilver(c) => index_runs(&c.delta.index_added),
            Self::CommitCompaction(c) => index_runs(&c.delta.index_added),
            Self::CommitLookups(c) => index_runs(&c.delta.index_added),
            Self::CommitGold(c) => build(c),
            Self::Marts(MartCommand::CommitChain(all)) => {
                all.iter().map(build).fold(Feature::MartChains, Feature::max)
            }
            Self::Marts(MartCommand::DetachDay(..)) => Feature::SharedDays,
            Self::CommitRebuild(c) => rebuild(c),
            Self::Rebuild(c) => staged_rebuild(c),
            Self::Index(
                IndexCommand::Merge(..)
                | IndexCommand::PinReaders(..)
                | IndexCommand::PinBackup(..),
            ) => Feature::IndexMerges,
            Self::Operation(c) => operation(&c.step),
            Self::AlterTable(c) => table_change(&c.change),
            Self::NoteProbe(..) => Feature::IndexProbes,
            Self::NoteRequest(_) => Feature::RequestNotes,
            Self::Tick => Feature::TableHistory,
            Self::CloseMonth(_) | Self::ReopenMonth(..) => Feature::Closings,
            Self::NoteClosingCheck(c) => {
                let is_pending = c.restated.values().any(|figure| figure.is_pending);
                Feature::Closings.max(Feature::ClosingChecks.when(is_pending))
            }
            Self::NoteCheckedMonths(..) | Self::ExplainRestatements(_) => Feature::ClosingChecks,

            Self::RaiseAlert(raised) => alert(raised),
            Self::UpdateWebhook(_) => Feature::WebhookUpdates,
            Self::CreateWebhook(w) if w.format == WebhookFormat::Teams => Feature::WebhookUpdates,
            Self::CreateWebhook(w) if w.format == WebhookFormat::Slack => Feature::SlackWebhooks,
            Self::CreateWebhook(w) => Feature::LineageEvents.when(!w.format.is_alerts()),
            Self::NoteLineage(..) => Feature::LineageEvents,
            Self::CreateSink(..) | Self::DeleteSink(..) | Self::SettleSink(_) => Feature::Sinks,
            Self::Publish(c) => publication(c),

            Self::Delete { what, .. } => deletion(what),
            Self::Erase(_) | Self::EraseTable { .. } | Self::Erased { .. } => Feature::Deletions,
            Self::Lifecycle(c) => lifecycle(c),
            Self::Subject(c) => subject(c),
            Self::Rewrite(c) => rewrite(c),
            Self::Damage(c) => damage(c),
            Self::Archive(ArchiveCommand::Step(step)) => {
                let spaces = step.added.iter().filter_map(|file| file.first.first().copied());
                spaces.map(spaces::feature).fold(Feature::Archive, Feature::max)
            }
            Self::Archive(ArchiveCommand::Forget(..)) => Feature::Archive,

            Self::Reseal(c) => Feature::Resealing.max(Feature::DiscardedSecrets.when(c.discards)),
            Self::NoteKeyExport(_) => Feature::KeyExports,
            Self::Clock(
                ClockCommand::Note(..) | ClockCommand::Confirm(..) | ClockCommand::Rewind { .. },
            ) => Feature::ClockJumps,
            Self::Site(
                SiteCommand::AddPlace(..)
                | SiteCommand::OpenCopy { .. }
                | SiteCommand::Moved
                | SiteCommand::Cloned
                | SiteCommand::Resume(..),
            ) => Feature::Sites,
        }
    }
}

fn compatibility(release: Release) -> Feature {
    match release {
        Release::V0_1 => Feature::FirstReleaseCompatibility,
        Release::V0_3 | Release::V0_4 => Feature::Compatibility,
    }
}

fn identity(command: &IdentityCommand) -> Feature {
    use IdentityCommand::*;
    let needs_accounts = match command {
        Unlink(..) | SetAddress(..) | LimitTokens { .. } => true,
        SetProvider(_, new, _) => new.options != ProviderOptions::default(),
        Link(_, _, account) => account.detail != AccountDetail::default(),
        Issue { kind, .. } => matches!(kind, TokenKind::Preview(_)),
        RevokeTree(..) | NoteUse(..) | SetPassword { .. } | DeleteProvider(..) => false,
    };
    Feature::Identity.max(Feature::Accounts.when(needs_accounts))
}

fn deliveries(all: &[Delivery]) -> Feature {
    all.iter().map(Delivery::feature).fold(Feature::Base, Feature::max)
}

fn views(c: &PinViews) -> Feature {
    let has_query = c.names.iter().any(|own| own.exposure.query.is_some());
    let moves = c.names.iter().any(|own| own.from_schema.is_some());
    let has_records = c.records.is_some() || c.rules.is_some() || c.pack.is_none();
    Feature::Views
        .max(Feature::TableRecords.when(has_records || moves))
        .max(Feature::ViewBuilds.when(!c.builds.is_empty()))
        .max(Feature::SqlTables.when(!c.tables.is_empty()))
        .max(Feature::Succession.when(!c.names.is_empty()))
        .max(Feature::QueryExposure.when(has_query))
        .max(Feature::Undelete.when(!c.deleted.is_empty()))
        .max(Feature::Isolation.when(!c.unchanged.is_empty()))
}

fn index_runs(added: &[IndexRun]) -> Feature {
    Feature::IndexMerges.when(added.iter().any(|run| run.keys.is_some()))
}

fn build(c: &CommitGold) -> Feature {
    let spans_days = (c.build.refresh.as_ref())
        .is_some_and(|r| r.kept.is_some() || r.is_unverified || r.verified_on.is_some());
    Feature::Platinum
        .when(c.spec.layer == Layer::Platinum)
        .max(Feature::IncrementalMarts.when(c.build.refresh.is_some() || !c.vectors.is_empty()))
        .max(Feature::SupersededMarts.when(c.build.supersedes().is_some()))
        .max(Feature::SharedDays.when(spans_days))
        .max(Feature::RefreshCosts.when(c.build.refresh.as_ref().is_some_and(|r| r.cost.is_some())))
}

fn rebuild(c: &CommitRebuild) -> Feature {
    Feature::RebuildDeadLetters
        .when(!c.dead_letters.is_empty() || !c.quality.is_empty())
        .max(Feature::RevisedMerges.when(c.revised))
        .max(index_runs(&c.made.index))
        .max(Feature::PartialRebuilds.when(c.partial.is_some()))
}

fn staged_rebuild(command: &RebuildCommand) -> Feature {
    match command {
        RebuildCommand::Stage(..) => Feature::StagedRebuilds,
        RebuildCommand::Swap { commit, .. } => Feature::StagedRebuilds.max(rebuild(commit)),
    }
}

fn operation(step: &OperationStep) -> Feature {
    use OperationStep::*;
    match step {
        Begin(..) | Pin(..) | Stage(..) | Run(..) | Commit(..) | Revise(..) | Fail(..)
        | Settle(..) | Release | Follow(..) | Reinstate(..) => Feature::Operations,
        Swap(c, _) => Feature::Operations.max(staged_rebuild(c)),
        Skip(..) | SetDisposition(..) => Feature::Deliveries,
        SwapWithChildren(..) => Feature::ChildSwaps,
        SetSlice(Some(Slice::Table)) => Feature::TableSlices,
        SetSlice(..) | Withhold | Hold(..) => Feature::Slices,
        SetRecordsPath(..) => Feature::NestedData,
        ReinstateDeliveries(all) => Feature::Deliveries.max(deliveries(all)),
    }
}

fn table_change(change: &TableChange) -> Feature {
    use TableChange::*;
    match change {
        Drop(..) | Rename(..) | ExtendErasures { .. } => Feature::AlterTable,
        Undelete(..) => Feature::Undelete,
        MixMidnights(..) => Feature::MixedMidnights,
    }
}

/// Older nodes do not deduplicate the alerts of a condition that they do not know.
fn alert(alert: &Alert) -> Feature {
    match alert.kind.as_str() {
        KEY_NOT_EXPORTED | KEY_EXPORTED => Feature::KeyExports,
        POLICY_BROKEN | POLICY_RESTORED => Feature::PolicyBindings,
        "source_unavailable" | "source_restored" => Feature::SourceAlerts,
        kind => Feature::AlertConditions
            .when(CONDITIONS[1..].iter().any(|(begin, end)| kind == *begin || kind == *end)),
    }
}

fn publication(c: &PublishCommand) -> Feature {
    use PublishStep::*;
    match c.step {
        Commit { .. } | Acknowledge(..) | Fail { .. } | Cleaned(..) | Withdraw(..) | Forget => {
            Feature::Publications.max(Feature::PublicationNotices.when(c.has_notice()))
        }
    }
}

fn deletion(what: &Deletion) -> Feature {
    use Deletion::*;
    match what {
        Token(..) | User(..) | Runs(..) | Pack(..) | Table(..) | Tenant => Feature::Deletions,
    }
}

fn lifecycle(command: &LifecycleCommand) -> Feature {
    use LifecycleCommand::*;
    match command {
        SetPolicy { new, .. } if new.current_rows.is_some() => Feature::CurrentRowRetention,
        SetPolicy { .. } | PlaceHold(..) | ReleaseHold(..) | Tiered(..) => Feature::Lifecycle,
        Expire(step) => {
            let Expired::Rows(c) = &step.what else { return Feature::Lifecycle };
            Feature::Lifecycle.max(index_runs(&c.delta.index_added))
        }
        Announce(..) => Feature::ExpiryNotices,
    }
}

fn subject(command: &SubjectCommand) -> Feature {
    use SubjectCommand::*;
    match command {
        CreateKey(..)
        | Request(..)
        | Reinstate(..)
        | AddKeys(..)
        | Advance { .. }
        | Wait(..)
        | ReplaceDay(..)
        | Clear(..)
        | Ban(..)
        | Certify(..)
        | Lift(..) => Feature::SubjectErasure,
    }
}

fn rewrite(command: &RewriteCommand) -> Feature {
    use RewriteCommand::*;
    match command {
        Unfold { .. } | Pause { .. } | Renew { .. } | Resume { .. } | Appended(..) => {
            Feature::SubjectErasure
        }
        Silver(c) => Feature::SubjectErasure.max(index_runs(&c.delta.index_added)),
    }
}

fn damage(command: &DamageCommand) -> Feature {
    use DamageCommand::*;
    match command {
        Record(..) | Repeat(..) | Lose(..) | Clear(..) | Reopen { .. } | Replace { .. } => {
            Feature::Damage
        }
        Accept(..) | Reindex { .. } => Feature::AcceptedLosses,
    }
}
