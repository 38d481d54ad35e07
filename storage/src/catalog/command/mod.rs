//! What can be proposed to the catalog. Commands are values: their effect is decided by `apply`
//! alone, from them, the state and the entry's time.

mod commits;
mod delete;
pub(crate) mod describe;
mod keys;
mod reply;
mod request;
mod restore;
mod sinks;
mod table_spec;

use lakewright_proto::{
    ClusterId, CommandId, ConnectorId, FileId, Layer, NodeId, RunId, ShardEpoch, ShardId, TableId,
    TenantId, TokenId, UserId,
};
use serde::{Deserialize, Serialize};

pub use commits::*;
pub use delete::*;
pub use keys::*;
pub use reply::*;
pub use request::*;
pub use restore::*;
pub use sinks::SettleSink;
pub use table_spec::TableSpec;

use super::records::*;

/// A command with its identity.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Envelope {
    /// A repeat of this id with the same content gets the first answer.
    pub id: CommandId,
    /// Who asks: an e-mail, or `node`.
    pub principal: String,
    /// What somebody asked for, by its mark: new ids and ciphertext make another command of the
    /// same request each time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<[u8; 32]>,
    /// What is asked.
    pub command: Command,
}

impl Envelope {
    /// A new proposal.
    pub fn new(principal: impl Into<String>, command: Command) -> Self {
        Self { id: CommandId::generate(), principal: principal.into(), request: None, command }
    }

    /// The level that every node must have before this may be proposed.
    pub fn level(&self) -> u32 {
        self.command.level().max(if self.request.is_some() { REQUEST_LEVEL } else { 0 })
    }
}

/// What can be proposed.
///
/// While a cluster is upgraded nodes of several builds apply the same log, and one ends at a
/// command, or a field, that it does not know. So whoever adds either
/// - raises [`LEVEL`](super::levels::LEVEL) by one, and lets [`Command::level`] ask for that level
///   where the addition is used;
/// - leaves a field out while it is at its default:
///   `#[serde(default, skip_serializing_if = "...")]`;
/// - changes what a command does, and what records it writes, only where the addition is used, or
///   raises the level and asks `all_know` for it.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub enum Command {
    /// The first command of a cluster.
    InitCluster {
        /// The cluster's id.
        id: ClusterId,
        /// Fingerprint of the sealing key.
        key_fingerprint: String,
        /// The reserved tenant `system`.
        system: Tenant,
        /// Its first administrator.
        admin: User,
        /// The administrator's first token.
        token: Token,
        /// The token's hash.
        token_hash: [u8; 32],
        /// The first signing key of tickets, sealed.
        ticket_key: RingKey,
    },
    /// Adds a signing key; keys older than `keep_after` go.
    RotateTicketKey {
        /// The new key.
        key: RingKey,
        /// Microseconds since 1970.
        keep_after: i64,
    },
    /// A new tenant with its system tables.
    CreateTenant {
        /// The tenant.
        tenant: Tenant,
        /// Its quality-result and dead-letter tables.
        tables: Vec<TableSpec>,
    },
    /// Changes what it names of a tenant, and leaves the rest as it is.
    UpdateTenant {
        /// The tenant.
        tenant: TenantId,
        /// Its name for people.
        name: Option<String>,
        /// Its plan.
        plan: Option<String>,
        /// Whether it may act.
        status: Option<Status>,
    },
    /// A new user.
    CreateUser(User),
    /// Changes what it names of a user, and leaves the rest as it is.
    UpdateUser {
        /// The user's tenant.
        tenant: TenantId,
        /// The user.
        user: UserId,
        /// Their name for people.
        display_name: Option<String>,
        /// What they may do.
        roles: Option<Vec<Role>>,
        /// Whether they may act.
        status: Option<Status>,
    },
    /// A new token.
    CreateToken {
        /// The token.
        token: Token,
        /// Its hash.
        hash: [u8; 32],
    },
    /// Ends a token.
    RevokeToken {
        /// Its tenant.
        tenant: TenantId,
        /// Its id.
        token: TokenId,
    },
    /// A new connector with its sealed secrets.
    CreateConnector {
        /// The connector.
        connector: Connector,
        /// Field and ciphertext.
        secrets: Vec<(String, SealedSecret)>,
    },
    /// Changes a connector; its version must be the current one.
    UpdateConnector {
        /// The connector as it should be.
        connector: Connector,
        /// Secrets to replace.
        secrets: Vec<(String, SealedSecret)>,
        /// Secrets to remove, by field.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        forget: Vec<String>,
    },
    /// Pauses, resumes, breaks or clears a connector.
    SetConnectorStatus {
        /// Its tenant.
        tenant: TenantId,
        /// Its id.
        connector: ConnectorId,
        /// The status.
        status: ConnectorStatus,
    },
    /// Ends a connector for good; what it brought stays.
    DeleteConnector {
        /// Its tenant.
        tenant: TenantId,
        /// Its id.
        connector: ConnectorId,
    },
    /// Forgets how far a stream was read; what is in Bronze stays.
    ResetStream {
        /// Its tenant.
        tenant: TenantId,
        /// Its connector.
        connector: ConnectorId,
        /// The stream.
        stream: String,
    },
    /// Stores a pack version.
    PutPack(Pack),
    /// Makes a tenant use a pack version; its tables are made or widened.
    PinPack {
        /// The tenant.
        tenant: TenantId,
        /// The pack version.
        hash: String,
        /// Silver tables and their change tables.
        tables: Vec<TableSpec>,
    },
    /// Opens a run of a connector's stream, and knows its shards and Bronze table from then on.
    StartRun {
        /// The run's id.
        run: RunId,
        /// Its tenant.
        tenant: TenantId,
        /// Its connector.
        connector: ConnectorId,
        /// Its stream.
        stream: String,
        /// Batch or streaming.
        mode: RunMode,
        /// `manual`, `schedule`, `replay`.
        trigger: String,
        /// The run whose dead letters it replays.
        replay_of: Option<RunId>,
        /// The Bronze table, made if it is new.
        bronze: TableSpec,
        /// The source's shards: name and parents.
        shards: Vec<(String, Vec<String>)>,
        /// What of the source it reads.
        #[serde(default)]
        scope: RunScope,
        /// The node that checks the records of a replay.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
    /// Reading is over: the run settles, or ends as failed or cancelled.
    FinishRun {
        /// Its tenant.
        tenant: TenantId,
        /// The run.
        run: RunId,
        /// `Settling`, `Failed` or `Cancelled`.
        status: RunStatus,
        /// Why it failed.
        error: Option<String>,
        /// Its connector is given up with it, in one step: nobody sees the one without the other.
        #[serde(default)]
        breaks: bool,
        /// The shard that failed, and the node that read it: it has no say once another one reads
        /// the shard.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        read_by: Option<(ShardId, NodeId)>,
    },
    /// Takes a shard: everybody else's writes to it are refused from now on.
    ClaimShard {
        /// The shard.
        shard: ShardId,
        /// The new owner.
        node: NodeId,
    },
    /// Takes a bucket of a Silver table.
    ClaimBucket {
        /// The table.
        table: TableId,
        /// The bucket.
        bucket: u32,
        /// The new owner.
        node: NodeId,
    },
    /// The source closed a shard and it is drained.
    EndShard {
        /// The shard.
        shard: ShardId,
        /// The owner's token.
        epoch: ShardEpoch,
        /// Shards that the source has since: name and parents.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        next: Vec<(String, Vec<String>)>,
    },
    /// Records in.
    CommitBronze(CommitBronze),
    /// Dead letters checked again.
    CommitReplay(CommitReplay),
    /// Rows merged.
    CommitSilver(CommitSilver),
    /// Files merged.
    CommitCompaction(CommitCompaction),
    /// Objects that were deleted from the store.
    ForgetFiles {
        /// Keys of `Dropped`.
        files: Vec<(u64, FileId)>,
    },
    /// Moves older file entries of an append-only table to a manifest in the object store.
    FoldFiles {
        /// The table.
        table: TableId,
        /// The bucket.
        bucket: u32,
        /// The manifest, written already.
        manifest: Manifest,
        /// The files in it, in its order.
        files: Vec<FileId>,
    },
    /// Bronze files re-packed.
    ReplaceBronze(ReplaceBronze),
    /// Files of another table that only grows re-packed.
    ReplaceAppended(ReplaceAppended),
    /// Something that people should look at.
    RaiseAlert(Alert),
    /// The clock starts a connector's runs from now on.
    SetSchedule(Schedule),
    /// ... and no more.
    ClearSchedule {
        /// Whose.
        tenant: TenantId,
        /// The connector.
        connector: ConnectorId,
    },
    /// A due instant was seen to, or could not be.
    MoveSchedule {
        /// Whose.
        tenant: TenantId,
        /// The connector.
        connector: ConnectorId,
        /// The instant.
        due: i64,
        /// What became of it.
        fired: Fired,
    },
    /// Alerts are sent to an address from now on.
    CreateWebhook(Webhook),
    /// ... and no more.
    DeleteWebhook {
        /// Whose.
        tenant: TenantId,
        /// Its name.
        name: String,
    },
    /// A mart built.
    CommitGold(CommitGold),
    /// Rows with what they look up now.
    CommitLookups(CommitLookups),
    /// A Silver table is to be made again from Bronze.
    RequestRebuild {
        /// The tenant.
        tenant: TenantId,
        /// The table.
        table: TableId,
        /// Why.
        reason: String,
    },
    /// A Silver table made again.
    CommitRebuild(CommitRebuild),
    /// Calls to a source, charged before they are made.
    TakeQuota(QuotaAsk),
    /// A node tells of itself: at its start, and when it joins. State and times are the catalog's
    /// to give.
    PutNode(NodeRecord),
    /// What a node is to the others.
    SetNodeState {
        /// The node.
        node: NodeId,
        /// The state.
        state: NodeState,
    },
    /// Lets one node join.
    CreateJoinToken {
        /// SHA-256 of its secret.
        hash: [u8; 32],
        /// The token.
        token: JoinToken,
    },
    /// A node joins with a token.
    UseJoinToken {
        /// SHA-256 of the secret.
        hash: [u8; 32],
        /// The node.
        node: NodeId,
        /// Its instance.
        instance: String,
    },
    /// Gives work to nodes: whoever did it before is refused from now on.
    Assign {
        /// Shards.
        shards: Vec<(ShardId, NodeId)>,
        /// Buckets of Silver tables.
        buckets: Vec<(TableId, u32, NodeId)>,
    },
    /// A shard was read to its end in a batch run whose other shards are read elsewhere.
    ShardRead {
        /// The run.
        run: RunId,
        /// The shard.
        shard: ShardId,
        /// The owner's token.
        epoch: ShardEpoch,
    },
    /// A shard cannot be read now, or can be again: whoever looks at the run sees why it does not
    /// go on.
    RunWaits {
        /// The run.
        run: RunId,
        /// The shard.
        shard: ShardId,
        /// The owner's token.
        epoch: ShardEpoch,
        /// Why; none: it goes on.
        why: Option<String>,
    },
    /// A webhook's next alert, or several that it does not want, are settled or to be tried again.
    SettleAlerts {
        /// Whose.
        tenant: TenantId,
        /// The webhook's name.
        webhook: String,
        /// Its next alert as it was seen.
        from: u64,
        /// Its next alert after this.
        to: u64,
        /// What became of it.
        delivery: Delivery,
    },
    /// The catalog goes on from a backup.
    Restored(Restored),
    /// A run of after the backup is known again.
    AdoptRun(AdoptRun),
    /// Until when nothing is deleted from the object store.
    HoldObjects {
        /// Microseconds since 1970, catalog time; none: the sweeps go on.
        until: Option<i64>,
    },
    /// Secrets sealed again, with another cluster key.
    Reseal(Reseal),
    /// Somebody reads what few may: nothing changes but the audit log.
    NoteRead {
        /// What is read.
        what: String,
    },
    /// Something goes for good.
    Delete {
        /// Whose.
        tenant: TenantId,
        /// What.
        what: Deletion,
    },
    /// Removes some of what the catalog still holds of a deleted tenant.
    Erase(TenantId),
    /// Removes some of what the catalog still holds of a deleted table.
    EraseTable {
        /// The table.
        table: TableId,
        /// Its files are gone, too.
        is_gone: bool,
    },
    /// The store was looked through for objects of a deleted tenant.
    Erased {
        /// The tenant.
        tenant: TenantId,
        /// How many were there.
        found: u64,
        /// How many of them are deleted.
        objects: u64,
        /// Their bytes.
        bytes: u64,
    },
    /// A store follows an index from now on, with this password or key.
    CreateSink(Sink, Option<SealedSecret>),
    /// The tenant's sink of this name follows no more.
    DeleteSink(TenantId, String),
    /// A sink is up to date, or fails.
    SettleSink(SettleSink),
    /// The search index with this table was probed.
    NoteProbe(TableId, IndexProbe),
}

impl Command {
    /// The level that every node must have before this may be proposed; none for all that there was
    /// when levels began. A field that came later counts where it is used:
    /// `Self::Older { added: Some(_), .. } => 2`.
    pub fn level(&self) -> u32 {
        match self {
            Self::DeleteConnector { .. } => 1,
            Self::Reseal(_) => 2,
            Self::RunWaits { .. } => 3,
            Self::CommitRebuild(c) if !c.dead_letters.is_empty() || !c.quality.is_empty() => 3,
            Self::NoteRead { .. }
            | Self::Delete { .. }
            | Self::Erase(_)
            | Self::EraseTable { .. }
            | Self::Erased { .. } => 5,
            Self::UpdateConnector { forget, .. } if !forget.is_empty() => 5,
            Self::EndShard { next, .. } if !next.is_empty() => 5,
            Self::CommitGold(c) if c.spec.layer == Layer::Platinum => 5,
            // Older nodes know no other condition than the first, and would raise each of these
            // anew.
            Self::RaiseAlert(a)
                if CONDITIONS[1..]
                    .iter()
                    .any(|(begin, end)| a.kind == *begin || a.kind == *end) =>
            {
                5
            }
            Self::CreateSink(..) | Self::DeleteSink(..) | Self::SettleSink(_) => 6,
            Self::NoteProbe(..) => 6,
            _ => 0,
        }
    }
}
