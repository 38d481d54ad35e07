//! Tests of bringing back deleted tables.

use lakewright_proto::{ErrorCode, RunId};

use super::compat_samples::{command, space};
use super::world::*;
use crate::command::*;
use crate::keyspace::{DeletedTables, DroppedTables};
use crate::records::*;
use crate::{Read as _, invariants};

fn undelete(pack: Option<PackReturn>) -> Command {
    alter(TableChange::Undelete(pack))
}

fn alter(change: TableChange) -> Command {
    Command::AlterTable(AlterTable { tenant: tenant(), table: silver(), name: "t".into(), change })
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let pack = PackReturn { old: Some("p2".into()), new: "p1".into(), tables: vec![] };
    let table = World::new().store.view().table(silver()).unwrap();
    let deleted = DeletedTable {
        table,
        deleted_at: 1,
        was_pinned: false,
        sql: Some(SqlTable { schema: "s".into(), name: "t".into(), definition: "{}".into() }),
        connector: None,
        records: RecordSet::default(),
        withdrawn: RecordSet::default(),
        rules: AccessRules::default(),
        policy_inputs: [("silver.t".to_owned(), silver())].into(),
        presets: ["sales".to_owned()].into(),
        arrival: None,
        quality: None,
        deleted_with: None,
    };
    let swap =
        PackSwap { old: "p1".into(), new: None, tables: vec![], indexes: vec![], connector: None };
    let failed_start = Command::FailScheduledStart {
        tenant: tenant(),
        connector: connector(),
        run: RunId(id(0x77)),
        error: "away".into(),
    };
    vec![
        space::<DeletedTables>(&deleted),
        command("Grants-deleted", Command::Grants(tenant(), GrantCommand::RevokeOnDeleted(vec![]))),
        command("AlterTable-undelete", undelete(Some(pack))),
        command("AlterTable-children", alter(TableChange::DropWithChildren(swap, vec![silver()]))),
        command("NoteReadable", Command::NoteReadable(tenant(), connector())),
        command("FailScheduledStart", failed_start),
        command("AlterTable-midnights", alter(TableChange::MixMidnights(101))),
        command("Reseal-discard", Command::Reseal(Reseal { discards: true, ..Reseal::default() })),
    ]
}

#[test]
fn a_table_returns_until_its_first_record_is_erased() {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let bucket = w.claim_bucket();
    let records = w.bronze(shard, epoch, run, 0, 10, 0);
    w.done(Command::CommitBronze(records));
    let merge = w.merge(bucket).unwrap();
    w.done(Command::CommitSilver(merge));
    w.done(Command::PutPack(Pack { hash: "p2".into(), ..pack() }));
    w.done(Command::PinPack { tenant: tenant(), hash: "p2".into(), tables: vec![] });
    let table = w.store.view().table(silver()).unwrap();
    let delete = || Command::Delete { tenant: tenant(), what: Deletion::Table(silver()) };

    w.done(delete());
    invariants::check_all(&w.store.view()).unwrap();
    w.done(undelete(None));
    assert_eq!(w.store.view().table(silver()).unwrap(), table);
    assert!(w.store.view().all::<DroppedTables>().unwrap().is_empty());
    invariants::check_all(&w.store.view()).unwrap();
    let stale = w.bronze(shard, epoch, run, 10, 10, 0);
    assert_eq!(w.refused(Command::CommitBronze(stale)), ErrorCode::Unavailable);

    w.done(delete());
    w.done(Command::EraseTable { table: table.changes.unwrap(), is_gone: false });
    assert_eq!(w.refused(undelete(None)), ErrorCode::NotFound);
}
