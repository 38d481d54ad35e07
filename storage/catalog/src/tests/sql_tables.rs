//! The records of SQL tables change conditionally, and the access rules change with them.

use lakewright_proto::{ErrorCode, Layer, TableId};

use super::compat_samples::{command, space};
use super::world::*;
use crate::Read as _;
use crate::command::{
    Command, CommitExtent, CommitTables, GrantCommand, PinViews, RecordChange, TableRows,
};
use crate::keyspace::{
    PackPins, RowNumbers, TableLineages, TableRecordVersions, TableRecords, TenantRules,
};
use crate::records::*;

fn record(n: u8) -> TableRecord {
    let id = TableId(id(n.into()));
    let key = format!("t{n}");
    TableRecord { id, key, definition: "{}".into(), version: 0 }
}

fn pin(n: u32) -> PinViews {
    let Command::PinViews(pin) = super::views::version(n, None) else { unreachable!() };
    pin
}

/// A change that keeps the first version of the pack.
fn changing(records: RecordChange) -> PinViews {
    PinViews { pack: None, records: Some(Box::new(records)), ..pin(1) }
}

fn mail(table: &str) -> ColumnName {
    ColumnName::new(("gold", table), "mail")
}

fn masking(table: &str) -> AccessRules {
    AccessRules { table_masks: [mail(table)].into(), ..AccessRules::default() }
}

fn renaming(from: &str, to: &str) -> MaskSuccession {
    let renamed = vec![ColumnRename { from: mail(from), to: mail(to) }];
    MaskSuccession { renamed, ..MaskSuccession::default() }
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let records = RecordChange {
        definitions: Some(1),
        expected: vec![(record(1).id, 2)],
        stored: vec![record(1)],
        removed: vec![record(2).id],
        redefines: true,
        masks: MaskSuccession { adopted: [mail("a")].into(), ..renaming("a", "b") },
    };
    let moved = NameChange {
        schema: "gold".into(),
        from_schema: Some("s".into()),
        from: Some("a".into()),
        to: Some("a".into()),
        exposure: Exposure::default(),
    };
    let rows = CommitExtent::Rows { records: records.clone(), unchanged: Vec::new() };
    let pin =
        PinViews { rules: Some(Box::new(masking("a"))), names: vec![moved], ..changing(records) };
    let masks = GrantCommand::Replace { rules: masking("a"), action: "a".into() };
    vec![
        space::<TableRecords>(&record(1)),
        space::<TableRecordVersions>(&RecordVersions { any: 2, definitions: 1 }),
        space::<RowNumbers>(&7),
        space::<TableLineages>(&LineageRecord { content: "{}".into(), created_at: 1 }),
        command("CommitTables", committing(&mut World::new(), rows, "a")),
        command(
            "CommitTables-definitions",
            committing(&mut World::new(), CommitExtent::Definitions(Box::new(pin.clone())), "a"),
        ),
        command("PinViews-records", Command::PinViews(pin)),
        command("Grants-masked", Command::Grants(tenant(), masks)),
    ]
}

/// Replaces the rows of `gold.funnel`. The content of the lineage is also its digest.
fn committing(w: &mut World, extent: CommitExtent, lineage: &str) -> Command {
    let mut commit = w.gold(0, 5, 10);
    let key = (commit.spec.id, lineage.to_owned());
    let refresh = Refresh { frozen: true, lineage: Some(key), ..Refresh::default() };
    commit.build.refresh = Some(Box::new(refresh));
    commit.build.pack.clear();
    let tables = vec![TableRows { commit, lineage: Some(lineage.to_owned()) }];
    let action = "change funnel".to_owned();
    Command::CommitTables(Box::new(CommitTables { tenant: tenant(), action, tables, extent }))
}

fn committing_rows(w: &mut World, lineage: &str) -> Command {
    let extent = CommitExtent::Rows { records: writing(w, 1), unchanged: Vec::new() };
    committing(w, extent, lineage)
}

/// A tenant with the tables 1 and 2.
fn with_records() -> World {
    let mut w = World::new();
    let records = RecordChange { stored: vec![record(1), record(2)], ..RecordChange::default() };
    w.done(Command::PinViews(PinViews { records: Some(Box::new(records)), ..pin(0) }));
    w
}

/// A change of a table's rows, derived from the current state.
fn writing(w: &World, n: u8) -> RecordChange {
    let view = w.store.view();
    let stored = view.get::<TableRecords>(&(tenant(), record(n).id)).unwrap().unwrap();
    RecordChange {
        definitions: view.get::<TableRecordVersions>(&tenant()).unwrap().map(|v| v.definitions),
        expected: vec![(stored.id, stored.version)],
        stored: vec![stored],
        ..RecordChange::default()
    }
}

#[test]
fn only_the_writers_of_one_table_conflict() {
    let mut w = with_records();
    let [first, again, other] = [1, 1, 2].map(|n| Command::PinViews(changing(writing(&w, n))));
    w.done(first);
    w.done(other);
    assert_eq!(w.refused(again), ErrorCode::Conflict);
    let pinned = w.store.view().get::<PackPins>(&(tenant(), PinViews::PACK.into())).unwrap();
    assert_eq!(pinned.as_deref(), Some("v0"));
}

#[test]
fn rows_commit_without_a_pack_and_keep_two_lineages() {
    let mut w = with_records();
    for lineage in ["a", "b", "c", "c"] {
        let commit = committing_rows(&mut w, lineage);
        w.done(commit);
    }
    let view = w.store.view();
    let table = view.table_by_name(tenant(), Layer::Gold, "funnel").unwrap().unwrap();
    assert_eq!(table.pack, None);
    let stored = view.scan::<TableLineages>(&table.id).unwrap();
    assert_eq!(Vec::from_iter(stored.iter().map(|(_, record)| &record.content)), ["b", "c"]);
}

#[test]
fn rows_that_were_derived_from_an_earlier_commit_are_rejected() {
    let mut w = with_records();
    let first = committing_rows(&mut w, "a");
    let late = committing_rows(&mut w, "a");
    w.done(first);
    assert_eq!(w.refused(late), ErrorCode::Conflict);
}

#[test]
fn a_new_definition_rejects_what_was_checked_without_it() {
    let mut w = with_records();
    let late = changing(writing(&w, 2));
    let altered = changing(RecordChange { redefines: true, ..writing(&w, 1) });
    w.done(Command::PinViews(altered));
    assert_eq!(w.refused(Command::PinViews(late)), ErrorCode::Conflict);
}

#[test]
fn tables_cannot_return_to_the_pack() {
    assert_eq!(with_records().refused(Command::PinViews(pin(1))), ErrorCode::Conflict);
}

#[test]
fn rules_commit_with_a_table_and_masks_follow_its_name() {
    let mut w = with_records();
    let masked =
        |w: &World| PinViews { rules: Some(Box::new(masking("a"))), ..changing(writing(w, 1)) };
    w.done(Command::PinViews(masked(&w)));
    assert_eq!(w.refused(Command::PinViews(masked(&w))), ErrorCode::Conflict);
    let renamed = changing(RecordChange { masks: renaming("a", "b"), ..writing(&w, 1) });
    w.done(Command::PinViews(renamed));
    let rules = w.store.view().get::<TenantRules>(&tenant()).unwrap().unwrap();
    assert_eq!(rules.table_masks, [mail("a"), mail("b")].into());
}
