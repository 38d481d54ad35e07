//! Samples of the earliest commands, for the tests in `compat`.

use lakewright_proto::*;
use lakewright_storage::table::*;

use super::compat_samples::a_file;
use super::world::*;
use crate::command::*;
use crate::records::*;

/// Commands that `everything` does not need.
pub(super) fn further_commands() -> Vec<Command> {
    let t = tenant();
    let c = connector();
    let user = |w: Command| match w {
        Command::InitCluster { admin, token, .. } => (admin, token),
        _ => unreachable!(),
    };
    let (admin, token) = user(init());
    let file = FileId(id(8));
    vec![
        Command::RotateTicketKey {
            key: RingKey { id: 2, sealed: vec![1], created_at: 1 },
            keep_after: 1,
        },
        Command::UpdateTenant {
            tenant: t,
            name: Some("n".into()),
            plan: Some("large".into()),
            status: Some(Status::Suspended),
        },
        Command::CreateUser(admin.clone()),
        Command::UpdateUser {
            tenant: t,
            user: admin.id,
            display_name: Some("n".into()),
            roles: Some(vec![Role::Analyst]),
            status: Some(Status::Suspended),
        },
        Command::CreateToken { token, hash: [3; 32] },
        Command::RevokeToken { tenant: t, token: TokenId(id(3)) },
        Command::UpdateConnector {
            connector: a_connector(),
            secrets: vec![("f".into(), secret())],
            forget: vec![],
        },
        Command::SetConnectorStatus {
            tenant: t,
            connector: c,
            status: ConnectorStatus::Broken { reason: "r".into(), since: 1 },
        },
        Command::ResetStream { tenant: t, connector: c, stream: "s".into() },
        Command::ClearSchedule { tenant: t, connector: c },
        Command::DeleteWebhook { tenant: t, name: "ops".into() },
        Command::EndShard { shard: ShardId(1), epoch: ShardEpoch(2), next: Vec::new() },
        Command::CommitCompaction(CommitCompaction {
            table: silver(),
            bucket: 0,
            epoch: ShardEpoch(1),
            inputs: vec![(file, 1)],
            delta: SilverDelta::default(),
        }),
        Command::ForgetFiles { files: vec![(1, file)] },
        Command::SetNodeState { node: NodeId(2), state: NodeState::Draining },
        Command::UseJoinToken { hash: [5; 32], node: NodeId(2), instance: "i".into() },
        Command::Assign {
            shards: vec![(ShardId(1), NodeId(2))],
            buckets: vec![(silver(), 0, NodeId(2))],
        },
        Command::RequestRebuild { tenant: t, table: silver(), reason: "r".into() },
        Command::CommitRebuild(CommitRebuild {
            table: silver(),
            bucket: 0,
            epoch: ShardEpoch(1),
            watermark: CommitSeq(3),
            version: 9,
            pack: "p1".into(),
            made: BucketState::default(),
            changes: vec![],
            quality: vec![],
            dead_letters: vec![],
            revised: false,
            partial: None,
        }),
        Command::ReplaceAppended(ReplaceAppended {
            table: silver(),
            inputs: vec![file],
            output: a_file(),
        }),
        Command::Restored(Restored {
            backup: "b".into(),
            incarnation: 2,
            skip: 1_000,
            last_shard: 3,
            last_scan: 4,
            hold_us: 5,
        }),
        Command::AdoptRun(AdoptRun {
            tenant: t,
            connector: c,
            stream: "s".into(),
            shard: ShardId(9),
            key: "k".into(),
            parents: vec!["p".into()],
            bronze: spec(0x30, Layer::Bronze, "files_s", None),
            run: RunId(id(5)),
            scan: 6,
            mode: RunMode::Batch,
            scope: RunScope::Full,
            started_at: 7,
        }),
        Command::HoldObjects { until: Some(8) },
        Command::DeleteConnector { tenant: t, connector: c },
        Command::Reseal(Reseal {
            fingerprint: Some("f2".into()),
            discards: false,
            secrets: vec![((t, c, "f".into()), secret(), secret())],
            webhooks: vec![((t, "ops".into()), secret(), secret())],
            ticket_keys: vec![(
                RingKey { id: 1, sealed: vec![1], created_at: 1 },
                RingKey { id: 1, sealed: vec![2], created_at: 1 },
            )],
        }),
        Command::RunWaits {
            run: RunId(id(5)),
            shard: ShardId(1),
            epoch: ShardEpoch(2),
            why: Some("w".into()),
        },
        Command::NoteRead { what: "w".into() },
        Command::Erase(t),
        Command::EraseTable { table: silver(), is_gone: true },
        Command::Erased { tenant: t, found: 2, objects: 1, bytes: 3 },
        Command::DeleteSink(t, "copy".into()),
        Command::NoteResolved(silver(), 2),
        Command::SwapSecret(SwapSecret {
            key: (t, connector(), "key".into()),
            old: None,
            new: Some(secret()),
        }),
        Command::NoteDenial { tenant: t, call: "c".into(), why: "w".into() },
        Command::NoteKeyExport("f2".into()),
    ]
}
