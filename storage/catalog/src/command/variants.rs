//! The list of all commands.

use lakewright_proto::*;
use serde::{Deserialize, Serialize};

use super::*;
use crate::records::*;

/// A change to the catalog. The module `level` describes how to add one.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub enum Command {
    /// The first command of a cluster.
    InitCluster {
        /// The cluster's id.
        id: ClusterId,
        /// Fingerprint of the cluster key.
        key_fingerprint: String,
        /// The reserved tenant `system`.
        system: Tenant,
        /// Its first administrator.
        admin: User,
        /// The administrator's first token.
        token: Token,
        /// The token's hash.
        token_hash: [u8; 32],
        /// The first ticket signing key, encrypted.
        ticket_key: RingKey,
    },
    /// Adds a signing key and removes keys older than `keep_after`.
    RotateTicketKey {
        /// The new key.
        key: RingKey,
        /// Microseconds since 1970.
        keep_after: i64,
    },
    /// Creates a tenant and its system tables.
    CreateTenant {
        /// The tenant.
        tenant: Tenant,
        /// Its quality-result and dead-letter tables.
        tables: Vec<TableSpec>,
    },
    /// Updates the given fields of a tenant.
    UpdateTenant {
        /// The tenant.
        tenant: TenantId,
        /// The display name.
        name: Option<String>,
        /// Its plan.
        plan: Option<String>,
        /// Active or suspended.
        status: Option<Status>,
    },
    /// Sets a tenant's default for the session option `postgres_compatibility`.
    SetPostgresCompatibility(TenantId, bool),
    /// Sets the release whose behaviour a tenant keeps.
    SetCompatibility(TenantId, Release),
    /// Creates a user.
    CreateUser(User),
    /// Updates the given fields of a user.
    UpdateUser {
        /// The user's tenant.
        tenant: TenantId,
        /// The user.
        user: UserId,
        /// The display name.
        display_name: Option<String>,
        /// The granted roles.
        roles: Option<Vec<Role>>,
        /// Active or suspended.
        status: Option<Status>,
    },
    /// Creates a token.
    CreateToken {
        /// The token.
        token: Token,
        /// Its hash.
        hash: [u8; 32],
    },
    /// Revokes a token.
    RevokeToken {
        /// Its tenant.
        tenant: TenantId,
        /// Its id.
        token: TokenId,
    },
    /// Creates a connector with its encrypted secrets.
    CreateConnector {
        /// The connector.
        connector: Connector,
        /// Field and ciphertext.
        secrets: Vec<(String, SealedSecret)>,
    },
    /// Changes a connector; its version must be the current one.
    UpdateConnector {
        /// The new definition.
        connector: Connector,
        /// Secrets to replace.
        secrets: Vec<(String, SealedSecret)>,
        /// Secrets to remove, by field.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        forget: Vec<String>,
    },
    /// Marks a connector as active, paused or broken.
    SetConnectorStatus {
        /// Its tenant.
        tenant: TenantId,
        /// Its id.
        connector: ConnectorId,
        /// The status.
        status: ConnectorStatus,
    },
    /// Deletes a connector and keeps its data.
    DeleteConnector {
        /// Its tenant.
        tenant: TenantId,
        /// Its id.
        connector: ConnectorId,
    },
    /// Clears a stream's positions and keeps its Bronze data.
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
    /// Activates a pack version for a tenant, creating or evolving its tables.
    PinPack {
        /// The tenant.
        tenant: TenantId,
        /// The pack version.
        hash: String,
        /// Silver tables and their change tables.
        tables: Vec<TableSpec>,
    },
    /// Starts a run of a stream and registers its shards and Bronze table.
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
        /// The Bronze table, created if missing.
        bronze: TableSpec,
        /// The source's shards: name and parents.
        shards: Vec<(String, Vec<String>)>,
        /// Incremental, full or backfill.
        #[serde(default)]
        scope: RunScope,
        /// The node that checks the records of a replay.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
    /// Ends a run's read phase.
    FinishRun {
        /// Its tenant.
        tenant: TenantId,
        /// The run.
        run: RunId,
        /// `Settling`, `Failed` or `Cancelled`.
        status: RunStatus,
        /// Why it failed.
        error: Option<lakewright_proto::Message>,
        /// Whether to mark the connector as broken in the same transaction.
        #[serde(default)]
        breaks: bool,
        /// The failed shard and its reader. The command is fenced if the shard was reassigned.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        read_by: Option<(ShardId, NodeId)>,
    },
    /// Claims a shard and fences all other writers.
    ClaimShard {
        /// The shard.
        shard: ShardId,
        /// The new owner.
        node: NodeId,
    },
    /// Claims a bucket of a Silver table.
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
        /// The owner's fencing token.
        epoch: ShardEpoch,
        /// Successor shards, each with its name and parents.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        next: Vec<(String, Vec<String>)>,
    },
    /// Commits ingested records.
    CommitBronze(CommitBronze),
    /// Commits a replay of dead letters.
    CommitReplay(CommitReplay),
    /// Commits a merge.
    CommitSilver(CommitSilver),
    /// Commits a compaction.
    CommitCompaction(CommitCompaction),
    /// Removes the records of objects that were deleted from the store.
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
    /// Commits repacked Bronze files.
    ReplaceBronze(ReplaceBronze),
    /// Commits repacked files of another append-only table.
    ReplaceAppended(ReplaceAppended),
    /// Raises an alert.
    RaiseAlert(Alert),
    /// Sets a connector's schedule.
    SetSchedule(Schedule),
    /// Removes a connector's schedule.
    ClearSchedule {
        /// The tenant.
        tenant: TenantId,
        /// The connector.
        connector: ConnectorId,
    },
    /// Records the result of a scheduled start.
    MoveSchedule {
        /// The tenant.
        tenant: TenantId,
        /// The connector.
        connector: ConnectorId,
        /// The scheduled time.
        due: i64,
        /// The result.
        fired: Fired,
    },
    /// Creates a webhook for alerts.
    CreateWebhook(Webhook),
    /// Deletes a webhook.
    DeleteWebhook {
        /// The tenant.
        tenant: TenantId,
        /// Its name.
        name: String,
    },
    /// Commits a mart or search index build.
    CommitGold(CommitGold),
    /// Commits refreshed lookups.
    CommitLookups(CommitLookups),
    /// Requests a rebuild of a Silver table from Bronze.
    RequestRebuild {
        /// The tenant.
        tenant: TenantId,
        /// The table.
        table: TableId,
        /// The reason for the rebuild.
        reason: String,
    },
    /// Commits a rebuild.
    CommitRebuild(CommitRebuild),
    /// Reserves calls from a source's quota.
    TakeQuota(QuotaRequest),
    /// Registers a node when it starts or joins. The catalog sets its state and timestamps.
    PutNode(NodeRecord),
    /// Sets a node's membership state.
    SetNodeState {
        /// The node.
        node: NodeId,
        /// The state.
        state: NodeState,
    },
    /// Creates a single-use join token.
    CreateJoinToken {
        /// SHA-256 of its secret.
        hash: [u8; 32],
        /// The token.
        token: JoinToken,
    },
    /// Redeems a join token.
    UseJoinToken {
        /// SHA-256 of the secret.
        hash: [u8; 32],
        /// The node.
        node: NodeId,
        /// Its instance.
        instance: String,
    },
    /// Assigns work to nodes and fences the previous owners.
    Assign {
        /// Shards.
        shards: Vec<(ShardId, NodeId)>,
        /// Buckets of Silver tables.
        buckets: Vec<(TableId, u32, NodeId)>,
    },
    /// Marks a shard as finished in a batch run that spans several nodes.
    ShardRead {
        /// The run.
        run: RunId,
        /// The shard.
        shard: ShardId,
        /// The owner's fencing token.
        epoch: ShardEpoch,
    },
    /// Sets or clears the reason that a shard is blocking its run.
    RunWaits {
        /// The run.
        run: RunId,
        /// The shard.
        shard: ShardId,
        /// The owner's fencing token.
        epoch: ShardEpoch,
        /// The reason, or `None` if reading has resumed.
        why: Option<lakewright_proto::Message>,
    },
    /// Records a webhook delivery attempt or skips alerts that do not match its filter.
    SettleAlerts {
        /// The tenant.
        tenant: TenantId,
        /// The webhook's name.
        webhook: String,
        /// The expected cursor.
        from: u64,
        /// The new cursor.
        to: u64,
        /// The result.
        delivery: WebhookOutcome,
    },
    /// Starts a new incarnation from a backup.
    Restored(Restored),
    /// Recovers a run that started after the backup.
    AdoptRun(AdoptRun),
    /// Suspends or resumes garbage collection in the object store.
    HoldObjects {
        /// End of the hold in catalog time (microseconds since 1970). `None` releases it.
        until: Option<i64>,
    },
    /// Stores secrets re-encrypted with a new cluster key.
    Reseal(Reseal),
    /// Records that the key with this fingerprint has a copy outside the cluster.
    NoteKeyExport(String),
    /// Records a privileged read in the audit log.
    NoteRead {
        /// A description of the read.
        what: String,
    },
    /// Permanently deletes an object.
    Delete {
        /// The tenant.
        tenant: TenantId,
        /// The object.
        what: Deletion,
    },
    /// Erases a batch of a deleted tenant's catalog records.
    Erase(TenantId),
    /// Erases a batch of a deleted table's catalog records.
    EraseTable {
        /// The table.
        table: TableId,
        /// Whether its files have been deleted.
        is_gone: bool,
    },
    /// Records a cleanup pass over a deleted tenant's objects.
    Erased {
        /// The tenant.
        tenant: TenantId,
        /// Objects found.
        found: u64,
        /// Objects deleted.
        objects: u64,
        /// Bytes deleted.
        bytes: u64,
    },
    /// Creates a sink with an optional password or API key.
    CreateSink(Sink, Option<SealedSecret>),
    /// Deletes a sink by name.
    DeleteSink(TenantId, String),
    /// Records the result of a sink sync.
    SettleSink(SettleSink),
    /// Advances the catalog's clock, so that no later commit can have an earlier time.
    Tick,
    /// Stores the next revision of a month's figures.
    CloseMonth(crate::records::Closing),
    /// Deletes all closings of a month.
    ReopenMonth(TenantId, String),
    /// Records which figures of a closed month have changed.
    NoteClosingCheck(crate::records::ClosingCheck),
    /// Records a probe of a search index.
    NoteProbe(TableId, IndexProbe),
    /// Records how many dead letters of a Silver table were resolved without a replay.
    NoteResolved(TableId, u64),
    /// Closes dead letters without replaying them.
    Dismiss(TenantId, Vec<Dismissal>),
    /// Audits a call that the caller's roles did not permit. It is always refused.
    NoteDenial {
        /// The tenant.
        tenant: TenantId,
        /// The name of the call.
        call: String,
        /// The error that the caller received.
        why: String,
    },
    /// Replaces a connector's secret on behalf of its source.
    SwapSecret(SwapSecret),
    /// Changes a tenant's views.
    PinViews(PinViews),
    /// Settles a jump of the clock.
    Clock(ClockCommand),
    /// Records the lake's place, or decides what a copy of it is.
    Site(SiteCommand),
    /// Records what is published as Iceberg.
    Publish(PublishCommand),
    /// Changes storage tiers, retention or legal holds.
    Lifecycle(LifecycleCommand),
    /// Advances the erasure of a data subject.
    Subject(SubjectCommand),
    /// Replaces files with rewritten ones.
    Rewrite(RewriteCommand),
    /// Queues a lineage event that no other command implies.
    NoteLineage(TenantId, crate::records::LineageFact),
    /// Merges or pins key index runs.
    Index(IndexCommand),
    /// Moves old records to the lake.
    Archive(crate::records::archive::ArchiveCommand),
    /// Commits a rebuild in stages.
    Rebuild(RebuildCommand),
    /// Records a stream's source schema or a request to copy its rows again.
    NoteStream(StreamKey, StreamChange),
    /// Records that a run could not start, because its connector's source was unreadable.
    NoteUnreadable(TenantId, ConnectorId),
    /// Records that a connector's source has passed a test, so that a failed start is retried now.
    NoteReadable(TenantId, ConnectorId),
    /// Records a scheduled start that failed as a run without a stream.
    FailScheduledStart {
        /// The tenant.
        tenant: TenantId,
        /// The connector.
        connector: ConnectorId,
        /// The ID of the new run.
        run: RunId,
        /// Why it failed.
        error: lakewright_proto::Message,
    },
    /// Advances a transaction on a Silver table.
    Operation(OperationCommand),
    /// Drops or renames a table of a pinned pack.
    AlterTable(AlterTable),
    /// Changes a plan or counts accesses.
    Usage(UsageCommand),
    /// Changes groups, grants or row policies.
    Grants(TenantId, GrantCommand),
    /// Changes how users sign in.
    Identity(IdentityCommand),
    /// Records or repairs damage.
    Damage(DamageCommand),
    /// Stores or deletes a bookmark.
    SetBookmark(BookmarkKey, Option<Bookmark>),
    /// Stores or deletes the watch of a bookmark.
    SetWatch(BookmarkKey, Option<Watch>),
    /// Records the progress of a watch, unless it has changed since it was read.
    NoteWatch(BookmarkKey, Box<Watch>, WatchState),
    /// Stores and pins a pack version, if the version with the given hash is still pinned.
    ReplacePack(TenantId, String, Pack, Vec<TableSpec>),
    /// Reports what a node was decoding when it crashed.
    RecordCrash {
        /// The owner of the inputs.
        tenant: TenantId,
        /// The process that crashed.
        process: uuid::Uuid,
        /// The inputs.
        inputs: Vec<SourceInput>,
    },
    /// Reserves values of a SQL sequence, or sets its position.
    MoveSequence(MoveSequence),
    /// Changes a webhook, and keeps its pending alerts.
    UpdateWebhook(WebhookUpdate),
    /// Keeps a note on the progress of a client's request, as the result of this command.
    NoteRequest(String),
    /// Records what the checks of closed months read, by month.
    NoteCheckedMonths(TenantId, Vec<(String, crate::records::CheckedMonth)>),
    /// Stores the causes of restated figures that still have the same values.
    ExplainRestatements(crate::records::ClosingCheck),
    /// Renames a connector, or pins a pack version that renames the pack, tables or columns.
    Rename(TenantId, Rename),
    /// Takes or renews the lock on a tenant's configuration.
    LockConfiguration(TenantId, uuid::Uuid),
    /// Releases that lock, if this is its holder.
    UnlockConfiguration(TenantId, uuid::Uuid),
    /// Changes a tenant's definitions together with its access rules.
    Configure(Box<Configure>),
    /// Replaces what applied files have declared, for some kinds of resource.
    NoteApplied(TenantId, std::collections::BTreeMap<String, AppliedNames>),
    /// Records that a tenant's stored data has been migrated to a catalog level.
    NoteMigration(TenantId, u32),
    /// Records a tenant's applied configuration, final usage or export.
    Fleet(TenantId, super::FleetCommand),
    /// Changes a tenant's mail server, or one of its mailings.
    Mail(TenantId, super::MailCommand),
    /// Records that a tenant has pinned a built-in pack without edits.
    NoteBuiltinPack {
        /// The tenant.
        tenant: TenantId,
        /// The pack's name.
        name: String,
        /// The hash of the files that the release provides.
        digest: String,
    },
    /// Commits a chain of marts, or changes how a mart stores a day.
    Marts(MartCommand),
    /// Commits the rows of SQL tables, with whatever else their transaction has changed.
    CommitTables(Box<CommitTables>),
    /// Closes or reopens a month, with the rows that this locks or releases.
    LockRows(Box<LockRows>),
}
