//! The key spaces of connectors, their shards and runs, and Bronze commits.

use lakewright_proto::{CommitSeq, ConnectorId, RunId, ShardId, TenantId};

use super::owner::OnDeletion::{Erased, ErasedAt};
use super::times::Times;
use crate::quota::SLOT;
use crate::records::*;

spaces! {
    /// Connectors of a tenant.
    Connectors = 0x16 "connectors": (TenantId, ConnectorId) => Connector {
        since: Base, wakes: Tenant, owner: tenant(ErasedAt(6)),
        times: Some(|t, _, v| {
            t.past([&mut v.created_at]);
            if let ConnectorStatus::Broken { since: at, .. } | ConnectorStatus::Deleted { at } =
                &mut v.status
            {
                t.past([at]);
            }
        }),
    }

    /// Name to connector.
    ConnectorNames = 0x17 "connector_names": (TenantId, String) => ConnectorId {
        since: Base, wakes: Nobody, owner: tenant(ErasedAt(7)), times: None,
    }

    /// Encrypted connector secrets by field.
    Secrets = 0x18 "secrets": (TenantId, ConnectorId, String) => SealedSecret {
        since: Base, wakes: Nobody, owner: tenant(ErasedAt(8)), times: None,
    }

    /// Connector schedules.
    Schedules = 0x19 "schedules": (TenantId, ConnectorId) => Schedule {
        since: Base, wakes: Nobody, owner: tenant(ErasedAt(9)),
        // The command that undoes a jump brings the new `next_at`.
        times: Some(|t, _, v| {
            t.past(v.last_at.iter_mut().chain([&mut v.created_at, &mut v.retry_at]));
        }),
    }

    /// Source quota usage by quota name.
    Quotas = 0x1a "quotas": String => Quota {
        since: Base, wakes: Nobody, owner: cluster(),
        times: Some(|t, _, v| {
            t.past([&mut v.next_at, &mut v.give_way.to_sweep, &mut v.give_way.to_live]);
            v.slots.iter_mut().for_each(|slot| slot.index = slot.index.min(t.to / SLOT));
        }),
    }

    /// Connector shards.
    Shards = 0x30 "shards": ShardId => Shard {
        since: Base, wakes: Nobody, owner: through::<SourceShards>(|_, shard| Some(shard)),
        times: None,
    }

    /// Source shard to shard.
    SourceShards = 0x31 "source_shards": (TenantId, ConnectorId, String, String) => ShardId {
        since: Base, wakes: Nobody, owner: tenant(ErasedAt(3)), times: None,
    }

    /// Runs of a tenant.
    Runs = 0x32 "runs": (TenantId, RunId) => Run {
        since: Base, wakes: Tenant, owner: tenant(ErasedAt(5)),
        times: Some(|t, _, v| run_times(t, v)),
    }

    /// The run that is open for a connector's stream.
    OpenRuns = 0x33 "open_runs": (TenantId, ConnectorId, String) => RunId {
        since: Base, wakes: Tenant, owner: tenant(ErasedAt(20)), times: None,
    }

    /// The outcome of the latest runs of a connector's stream. The empty name records a failure to
    /// start any run, until one starts.
    StreamReads = 0x39 "stream_reads": (TenantId, ConnectorId, String) => StreamRead {
        since: StreamReads, wakes: Nobody, owner: tenant(ErasedAt(22)),
        times: Some(|t, _, v| t.past(v.succeeded_at.iter_mut().chain(&mut v.failed_at))),
    }

    /// Finished empty runs by stream, outcome and end time.
    QuietRuns = 0x37 "quiet_runs": (TenantId, ConnectorId, String, u64, RunId) => () {
        since: QuietRuns, wakes: Nobody, owner: tenant(ErasedAt(21)),
        times: Some(|t, key, ()| t.key(&mut key.3)),
    }

    /// Metadata of deleted non-empty runs, which rebuilds need.
    PastRuns = 0x38 "past_runs": (TenantId, RunId) => Run {
        since: Deletions, wakes: Nobody, owner: tenant(ErasedAt(23)),
        times: Some(|t, _, v| run_times(t, v)),
    }

    /// Finished shards of open runs that span several nodes.
    ShardsRead = 0x36 "shards_read": (RunId, ShardId) => () {
        since: Base, wakes: Nobody, owner: run(Erased), times: None,
    }

    /// Data profiles of open runs by entity.
    RunProfiles = 0x34 "run_profiles": (TenantId, RunId, String) => EntityProfile {
        since: Base, wakes: Nobody, owner: tenant(ErasedAt(24)), times: None,
    }

    /// Statistics of a connector's recent runs by entity.
    Histories = 0x35 "histories": (TenantId, ConnectorId, String) => History {
        since: Base, wakes: Nobody, owner: tenant(ErasedAt(26)),
        times: Some(|t, _, v| t.past(v.receipts.iter_mut().map(|of| &mut of.at))),
    }

    /// Source schemas and pending repairs by stream.
    StreamStates = 0x3e "stream_states": (TenantId, ConnectorId, String) => StreamState {
        since: StreamStates, wakes: Nobody, owner: tenant(ErasedAt(25)), times: None,
    }

    /// Bronze commits in cluster-wide order.
    BronzeCommits = 0x50 "bronze_commits": CommitSeq => BronzeCommit {
        since: Base, wakes: Nobody,
        owner: through::<Offsets>(|_, seq| Some(seq))
            | through::<Replays>(|key, ()| Some(key.1)),
        // `ingested_at` is also stored in the records, and must continue to match them.
        times: Some(|t, _, v| t.past([&mut v.committed_at])),
    }

    /// Shard and first offset to commit, for resolving record addresses.
    Offsets = 0x52 "offsets": (ShardId, u64) => CommitSeq {
        since: Base, wakes: Nobody, owner: shard(ErasedAt(1)), times: None,
    }

    /// Repacked Bronze files by first offset. They override the files listed in commits.
    Packed = 0x56 "packed": (ShardId, u64) => PackedFile {
        since: Base, wakes: Nobody, owner: shard(Erased), times: None,
    }

    /// Commits of replayed dead letters, per shard.
    Replays = 0x55 "replays": (ShardId, CommitSeq) => () {
        since: Base, wakes: Nobody, owner: shard(ErasedAt(2)), times: None,
    }

    /// The runs of loads.
    OperationRuns = 0xb2 "operation_runs": (TenantId, RunId) => OperationRun {
        since: Operations, wakes: Nobody, owner: tenant(ErasedAt(41)), times: None,
    }

    /// The Bronze records that no table includes: replaced, undone, rolled back or uncommitted.
    Withdrawals = 0xb3 "withdrawals": ShardId => OffsetSet {
        since: Operations, wakes: Nobody, owner: shard(ErasedAt(4)), times: None,
    }

    /// The recent and the held deliveries of each shard, by number.
    Deliveries = 0xb4 "deliveries": (ShardId, u64) => Delivery {
        since: Deliveries, wakes: Nobody, owner: shard(ErasedAt(5)),
        times: Some(|t, _, v| t.past([&mut v.at])),
    }

    /// The deliveries of each stream that yield to others.
    LateDeliveries = 0xb5 "late_deliveries": (TenantId, String, ShardId, u64) => () {
        since: Precedence, wakes: Nobody, owner: shard_of_stream(ErasedAt(6)), times: None,
    }

    /// Dismissed dead letters, by catalog version and number within the command.
    Dismissals = 0x6e "dismissals": (TenantId, ShardId, u64, u32) => Dismissal {
        since: Dismissals, wakes: Nobody, owner: tenant(ErasedAt(36)), times: None,
    }

    /// The inputs during which nodes have crashed, oldest first.
    SuspectInputs = 0x62 "suspect_inputs": TenantId => Vec<Suspect> {
        since: SuspectInputs, wakes: Nobody, owner: tenant(Erased), times: None,
    }
}

fn run_times(t: &mut Times, run: &mut Run) {
    t.past(run.ended_at.iter_mut().chain([&mut run.started_at]));
    t.past(run.waits.as_mut().map(|waits| &mut waits.since));
}
