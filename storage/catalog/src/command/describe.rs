//! Describes commands for logs and the audit log. Audited text is part of the replicated state.

use std::fmt;

use lakewright_proto::TenantId;

use super::{Command, RebuildCommand};
use crate::records::Status;

/// Shows a command's kind and subject, but never its payload.
impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::InitCluster { id, .. } => write!(f, "init cluster {id}"),
            Self::RotateTicketKey { key, .. } => write!(f, "rotate ticket key to {}", key.id),
            Self::CreateTenant { tenant, .. } => write!(f, "create tenant {}", tenant.slug),
            Self::UpdateTenant { tenant, status, .. } => {
                write!(f, "update tenant {tenant}{}", status_set(status))
            }
            Self::SetCompatibility(tenant, release) => {
                write!(f, "set compatibility of tenant {tenant} to {release}")
            }
            Self::SetPostgresCompatibility(tenant, is_on) => {
                write!(f, "set postgres_compatibility of tenant {tenant} to {is_on}")
            }
            Self::CreateUser(u) => write!(f, "create user {}", u.email),
            Self::UpdateUser { user, status, .. } => {
                write!(f, "update user {user}{}", status_set(status))
            }
            Self::CreateToken { token, .. } => {
                write!(f, "create token {} of user {}", token.id, token.user_id)
            }
            // Its name may contain data, and its key opens it.
            Self::SetBookmark(_, Some(_)) => write!(f, "save bookmark"),
            Self::SetBookmark(_, None) => write!(f, "delete bookmark"),
            Self::SetWatch(_, Some(watch)) => write!(
                f,
                "send a watched bookmark to webhook {}",
                watch.webhook.as_deref().unwrap_or_default()
            ),
            Self::SetWatch(_, None) => write!(f, "stop watching a bookmark"),
            Self::NoteWatch(..) => write!(f, "record the progress of a watch"),
            Self::Identity(c) => write!(f, "{c}"),
            Self::RevokeToken { token, .. } => write!(f, "revoke token {token}"),
            Self::CreateConnector { connector, .. } => {
                write!(f, "create connector {}", connector.name)
            }
            Self::UpdateConnector { connector, .. } => {
                write!(f, "update connector {}", connector.name)
            }
            Self::SetConnectorStatus { connector, status, .. } => {
                write!(f, "set connector {connector} to {status:?}")
            }
            Self::DeleteConnector { connector, .. } => write!(f, "delete connector {connector}"),
            Self::ResetStream { connector, stream, .. } => {
                write!(f, "reset stream {stream} of connector {connector}")
            }
            Self::PutPack(p) => write!(f, "store pack {} {}", p.name, p.hash),
            Self::PinPack { hash, .. } => write!(f, "use pack {hash}"),
            Self::ReplacePack(_, _, p, _) => write!(f, "use pack {}", p.hash),
            Self::Grants(_, c) => write!(f, "{c}"),
            Self::Clock(c) => write!(f, "{c}"),
            Self::Site(c) => write!(f, "{c}"),
            Self::PinViews(c) => f.write_str(&c.action),
            Self::CommitTables(c) => f.write_str(&c.action),
            Self::LockRows(c) => write!(f, "{c}"),
            Self::AlterTable(c) => write!(f, "{c}"),
            Self::Rename(_, c) => write!(f, "{c}"),
            Self::Operation(c) => write!(f, "{c}"),
            Self::Index(c) => write!(f, "{c}"),
            Self::Usage(c) => write!(f, "{c}"),
            Self::Fleet(tenant, c) => c.describe(*tenant, f),
            Self::Mail(_, c) => write!(f, "{c}"),
            Self::Archive(c) => write!(f, "{c}"),
            Self::Lifecycle(c) => write!(f, "{c}"),
            Self::Publish(c) => write!(f, "{c}"),
            Self::Damage(c) => write!(f, "{c}"),
            Self::Rewrite(c) => write!(f, "{c}"),
            Self::Subject(c) => write!(f, "{c}"),
            Self::StartRun { run, connector, stream, .. } => {
                write!(f, "start run {run} of {connector}/{stream}")
            }
            Self::FinishRun { run, status, .. } => write!(f, "finish run {run} as {status:?}"),
            Self::ClaimShard { shard, node } => write!(f, "claim shard {shard} for node {node}"),
            Self::ClaimBucket { table, bucket, node } => {
                write!(f, "claim bucket {table}/{bucket} for node {node}")
            }
            Self::EndShard { shard, .. } => write!(f, "end shard {shard}"),
            Self::CommitBronze(c) => {
                write!(f, "commit bronze {}/{}+{}", c.shard, c.first_offset, c.count)
            }
            Self::CommitReplay(c) => {
                write!(f, "commit replay of {} records of shard {}", c.offsets.len(), c.shard)
            }
            Self::CommitSilver(c) => {
                write!(f, "commit silver {}/{} {}..{}", c.table, c.bucket, c.from, c.to)
            }
            Self::CommitCompaction(c) => write!(f, "commit compaction {}/{}", c.table, c.bucket),
            Self::ForgetFiles { files } => write!(f, "forget {} files", files.len()),
            Self::FoldFiles { table, bucket, files, .. } => {
                write!(f, "fold {} files of {table}/{bucket}", files.len())
            }
            Self::ReplaceBronze(c) => {
                write!(f, "replace {} files of {} by {}", c.inputs.len(), c.table, c.output.id)
            }
            Self::ReplaceAppended(c) => {
                write!(f, "replace {} files of {} by {}", c.inputs.len(), c.table, c.output.id)
            }
            Self::RaiseAlert(a) => write!(f, "raise alert {} for {}", a.kind, a.subject),
            Self::SetSchedule(s) => {
                write!(f, "set schedule {:?} of connector {}", s.cron, s.connector_id)
            }
            Self::ClearSchedule { connector, .. } => {
                write!(f, "clear schedule of connector {connector}")
            }
            Self::MoveSchedule { connector, due, .. } => {
                write!(f, "move schedule of connector {connector} past {due}")
            }
            Self::CreateWebhook(w) => write!(f, "create webhook {}", w.name),
            Self::UpdateWebhook(u) => write!(f, "update webhook {}", u.name),
            Self::DeleteWebhook { name, .. } => write!(f, "delete webhook {name}"),
            Self::CreateSink(s, _) => write!(f, "create sink {} of index {}", s.name, s.index),
            Self::DeleteSink(_, name) => write!(f, "delete sink {name}"),
            Self::NoteRequest(_) => f.write_str("note the progress of a request"),
            Self::Tick => write!(f, "advance clock"),
            Self::CloseMonth(c) => write!(f, "close month {} (revision {})", c.month, c.revision),
            Self::ReopenMonth(_, month) => write!(f, "reopen month {month}"),
            Self::NoteClosingCheck(c) => write!(f, "check month {}", c.month),
            Self::NoteCheckedMonths(..) => write!(f, "note the checks of closed months"),
            Self::NoteMigration(tenant, _) => write!(f, "note the migration of tenant {tenant}"),
            Self::NoteBuiltinPack { name, .. } => write!(f, "note that pack {name} is built in"),
            Self::ExplainRestatements(c) => write!(f, "explain the restatement of {}", c.month),
            Self::SettleSink(s) => write!(f, "settle sink {}", s.name),
            Self::NoteProbe(table, _) => write!(f, "note a probe of index {table}"),
            Self::Dismiss(_, all) => f.write_str(&crate::records::Dismissal::describe(all)),
            Self::NoteResolved(table, _) => write!(f, "note resolved dead letters of {table}"),
            Self::NoteDenial { call, .. } => write!(f, "call {call}"),
            Self::CommitGold(c) => {
                write!(f, "commit {}.{} of day {}", c.spec.layer, c.spec.name, c.build.date)
            }
            Self::Marts(super::MartCommand::CommitChain(all)) => {
                write!(f, "commit {} builds of marts", all.len())
            }
            Self::Marts(super::MartCommand::DetachDay(_, c)) => {
                write!(f, "detach day {} of {}", c.build.date, c.table)
            }
            Self::CommitLookups(c) => {
                write!(f, "commit lookups {}/{} at {}", c.table, c.bucket, c.watermark)
            }
            Self::RequestRebuild { table, .. } => write!(f, "ask for a rebuild of table {table}"),
            Self::CommitRebuild(c) => {
                write!(f, "commit rebuild {}/{} at {}", c.table, c.bucket, c.watermark)
            }
            Self::Rebuild(RebuildCommand::Stage(s)) => write!(f, "stage rebuild of {}", s.table),
            Self::Rebuild(RebuildCommand::Swap { attempt, .. }) => {
                write!(f, "commit staged rebuild {attempt}")
            }
            Self::NoteStream((_, id, stream), _) => write!(f, "note stream {id}/{stream}"),
            Self::NoteReadable(_, id) => write!(f, "note that connector {id} is readable"),
            Self::FailScheduledStart { connector, .. } => {
                write!(f, "note a failed start of connector {connector}")
            }
            Self::NoteUnreadable(_, id) => write!(f, "note that connector {id} is unreadable"),
            Self::RecordCrash { process, .. } => write!(f, "record the crash of process {process}"),
            Self::LockConfiguration(..) => f.write_str("lock the configuration"),
            Self::UnlockConfiguration(..) => f.write_str("unlock the configuration"),
            Self::Configure(c) => write!(f, "{c}"),
            Self::NoteApplied(..) => f.write_str("note the resources of a configuration"),
            Self::MoveSequence(c) => write!(f, "move sequence counter {}", c.counter),
            Self::TakeQuota(a) => write!(f, "take {} calls of quota {}", a.calls, a.name),
            Self::PutNode(n) => write!(f, "register node {} {}", n.id, n.name),
            Self::SetNodeState { node, state } => write!(f, "set node {node} to {state:?}"),
            Self::CreateJoinToken { .. } => write!(f, "create join token"),
            Self::UseJoinToken { node, .. } => write!(f, "use join token for node {node}"),
            Self::Assign { shards, buckets } => {
                write!(f, "assign {} shards and {} buckets", shards.len(), buckets.len())
            }
            Self::RunWaits { run, shard, why: Some(_), .. } => {
                write!(f, "run {run} waits for shard {shard}")
            }
            Self::RunWaits { run, shard, why: None, .. } => {
                write!(f, "run {run} goes on with shard {shard}")
            }
            Self::ShardRead { run, shard, .. } => write!(f, "shard {shard} is read in run {run}"),
            Self::NoteLineage(..) => f.write_str("queue a lineage event"),
            Self::SettleAlerts { webhook, from, .. } => {
                write!(f, "settle alert {from} of webhook {webhook}")
            }
            Self::Restored(r) => {
                write!(f, "go on from backup {} as incarnation {}", r.backup, r.incarnation)
            }
            Self::AdoptRun(a) => {
                write!(f, "adopt run {} of {}/{}, shard {}", a.run, a.connector, a.stream, a.shard)
            }
            Self::SwapSecret(s) => write!(f, "replace {} of connector {}", s.key.2, s.key.1),
            Self::NoteKeyExport(key) => write!(f, "verify a copy of cluster key {key}"),
            Self::Reseal(r) => match &r.fingerprint {
                Some(key) => write!(f, "make {key} the cluster's key"),
                None => write!(f, "seal {} secrets again", r.len()),
            },
            Self::NoteRead { what } => write!(f, "{what}"),
            Self::Erase(tenant) => write!(f, "erase records of tenant {tenant}"),
            Self::EraseTable { table, .. } => write!(f, "erase records of table {table}"),
            Self::Erased { tenant, objects, .. } => {
                write!(f, "erase {objects} objects of tenant {tenant}")
            }
            Self::Delete { what, .. } => write!(f, "delete {what}"),
            Self::HoldObjects { until: Some(until) } => {
                write!(f, "delete no objects until {until}")
            }
            Self::HoldObjects { until: None } => {
                write!(f, "delete objects again that nobody names")
            }
        }
    }
}

/// Uses `Display` to keep token hashes, ciphertext and configuration out of logs.
impl fmt::Debug for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Command({self})")
    }
}

impl Command {
    /// Returns whether the command is audited. Pipeline commits appear in lineage instead.
    pub fn is_audited(&self) -> bool {
        match self {
            Self::Identity(c) => c.is_audited(),
            Self::Lifecycle(c) => c.is_audited(),
            Self::Operation(c) => c.is_audited(),
            Self::Publish(_) => false,
            Self::Fleet(_, c) => c.is_audited(),
            Self::Mail(_, c) => c.is_audited(),
            Self::Damage(c) => c.accepting_tenant().is_some(),
            Self::Rewrite(c) => c.is_audited(),
            Self::Subject(c) => c.is_audited(),
            _ => !self.is_routine(),
        }
    }

    fn is_routine(&self) -> bool {
        matches!(
            self,
            Self::CommitBronze(_)
                | Self::CommitReplay(_)
                | Self::CommitSilver(_)
                | Self::CommitCompaction(_)
                | Self::ClaimShard { .. }
                | Self::ClaimBucket { .. }
                | Self::EndShard { .. }
                | Self::ForgetFiles { .. }
                | Self::FoldFiles { .. }
                | Self::ReplaceBronze(_)
                | Self::ReplaceAppended(_)
                | Self::RaiseAlert(_)
                | Self::SettleAlerts { .. }
                | Self::SettleSink(_)
                | Self::NoteWatch(..)
                | Self::NoteLineage(..)
                | Self::Tick
                | Self::NoteRequest(_)
                | Self::Site(super::SiteCommand::AddPlace(_))
                | Self::Usage(super::UsageCommand::Count(..))
                | Self::Index(_)
                | Self::Archive(_)
                | Self::Rebuild(_)
                | Self::NoteClosingCheck(_)
                | Self::NoteCheckedMonths(..)
                | Self::NoteMigration(..)
                | Self::NoteBuiltinPack { .. }
                | Self::ExplainRestatements(_)
                | Self::NoteProbe(..)
                | Self::NoteStream(..)
                | Self::NoteUnreadable(..)
                | Self::NoteReadable(..)
                | Self::FailScheduledStart { .. }
                | Self::RecordCrash { .. }
                | Self::NoteResolved(..)
                | Self::TakeQuota(_)
                | Self::MoveSequence(_)
                | Self::LockConfiguration(..)
                | Self::UnlockConfiguration(..)
                | Self::NoteApplied(..)
                | Self::SwapSecret(_)
                | Self::CommitGold(_)
                | Self::Marts(_)
                | Self::CommitLookups(_)
                | Self::CommitRebuild(_)
                | Self::MoveSchedule { .. }
                | Self::Assign { .. }
                | Self::ShardRead { .. }
                | Self::RunWaits { .. }
                | Self::Erase(_)
                | Self::EraseTable { .. }
                | Self::Erased { .. }
        )
    }

    /// Returns the affected tenant, if the command specifies one.
    pub fn tenant(&self) -> Option<TenantId> {
        match self {
            Self::CreateTenant { tenant, .. } => Some(tenant.id),
            Self::CreateUser(u) => Some(u.tenant_id),
            Self::CreateToken { token, .. } => Some(token.tenant_id),
            Self::CreateConnector { connector, .. } | Self::UpdateConnector { connector, .. } => {
                Some(connector.tenant_id)
            }
            Self::RevokeToken { tenant, .. }
            | Self::UpdateTenant { tenant, .. }
            | Self::SetPostgresCompatibility(tenant, _)
            | Self::SetCompatibility(tenant, _)
            | Self::UpdateUser { tenant, .. }
            | Self::SetConnectorStatus { tenant, .. }
            | Self::DeleteConnector { tenant, .. }
            | Self::ResetStream { tenant, .. }
            | Self::PinPack { tenant, .. }
            | Self::ReplacePack(tenant, ..)
            | Self::Rename(tenant, _)
            | Self::StartRun { tenant, .. }
            | Self::DeleteWebhook { tenant, .. }
            | Self::CloseMonth(crate::records::Closing { tenant, .. })
            | Self::ReopenMonth(tenant, _)
            | Self::DeleteSink(tenant, _)
            | Self::Dismiss(tenant, _)
            | Self::Fleet(tenant, _)
            | Self::Mail(tenant, _)
            | Self::Grants(tenant, _)
            | Self::Delete { tenant, .. }
            | Self::ClearSchedule { tenant, .. }
            | Self::RequestRebuild { tenant, .. }
            | Self::NoteDenial { tenant, .. }
            | Self::FinishRun { tenant, .. } => Some(*tenant),
            Self::Operation(c) => Some(c.tenant),
            Self::PinViews(c) => Some(c.tenant),
            Self::CommitTables(c) => Some(c.tenant),
            Self::LockRows(c) => Some(c.tenant),
            Self::Configure(c) => Some(c.tenant),
            Self::AlterTable(c) => Some(c.tenant),
            Self::SetBookmark(key, _) | Self::SetWatch(key, _) => Some(key.0),
            Self::Identity(c) => c.tenant(),
            Self::Lifecycle(c) => c.tenant(),
            Self::Publish(c) => c.tenant(),
            Self::Damage(c) => c.accepting_tenant(),
            Self::Rewrite(c) => c.tenant(),
            Self::Subject(c) => c.tenant(),
            Self::AdoptRun(a) => Some(a.tenant),
            Self::SetSchedule(s) => Some(s.tenant_id),
            Self::CreateSink(s, _) => Some(s.tenant_id),
            Self::CreateWebhook(w) => Some(w.tenant_id),
            Self::UpdateWebhook(u) => Some(u.tenant),
            _ => None,
        }
    }
}

fn status_set(status: &Option<Status>) -> &'static str {
    match status {
        Some(Status::Active) => ": active",
        Some(Status::Suspended) => ": suspended",
        None => "",
    }
}
