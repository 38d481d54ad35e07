//! The files of SQL tables and sequences. They hold definitions, never rows or counters.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::{Error, boxed};
use lakewright_query::tables::{DeclaredSequence, DeclaredTable, TableChanges, TableDeclarations};
use lakewright_query::views::Views;
use lakewright_server::auth::Action;

use super::views::author;
use crate::configuration::change::{Change, Context};
use crate::configuration::files::Files;

const FOLDER: &str = "sql/tables";
const SEQUENCES: &str = "sql/sequences.yaml";
pub(super) const TABLE: &str = "table";
pub(super) const SEQUENCE: &str = "sequence";

pub(super) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    let views = cx.handler.base.views(cx.id())?;
    for (key, table) in views.declared_tables() {
        files.put_yaml(&format!("{FOLDER}/{key}.yaml"), &table)?;
    }
    let sequences = views.declared_sequences();
    if !sequences.is_empty() {
        files.put_yaml(SEQUENCES, &sequences)?;
    }
    Ok(())
}

/// Removes the files of tables and sequences from a configuration.
pub(super) fn take(files: &mut Files) -> Result<TableDeclarations, Error> {
    let tables = files.take_relations(FOLDER, |table: &mut DeclaredTable, file| {
        if table.name.is_empty() {
            file.clone_into(&mut table.name);
        }
        table.key()
    })?;
    let mut declared = TableDeclarations { tables, ..TableDeclarations::default() };
    for (name, sequence) in files.take_named::<DeclaredSequence>(SEQUENCES)?.unwrap_or_default() {
        let name = name.strip_prefix("public.").unwrap_or(&name);
        let title = if name.contains('.') { name.to_owned() } else { format!("gold.{name}") };
        declared.sequences.insert(title, sequence);
    }
    Ok(declared)
}

/// Returns the transaction that makes the tables match. It is not committed.
#[boxed]
pub(super) async fn plan(
    cx: Context<'_>,
    old: &Views,
    mut wanted: TableDeclarations,
) -> Result<TableChanges, Error> {
    cx.declare(SEQUENCE, Action::ManagePacks, wanted.sequences.keys());
    if cx.prunes {
        let omitted = old.tables().filter(|(key, _)| !wanted.tables.contains_key(*key));
        let pruned = omitted.filter(|(key, table)| cx.is_pruned_relation(TABLE, key, table.owner));
        wanted.dropped = pruned.map(|(key, _)| key.clone()).collect();
        let mut omitted = BTreeSet::from_iter(old.declared_sequences().into_keys());
        omitted.retain(|name| !wanted.sequences.contains_key(name) && cx.is_pruned(SEQUENCE, name));
        wanted.dropped_sequences = omitted;
    }
    let sequences = old.declared_sequences();
    let is_exported = wanted.dropped.is_empty()
        && wanted.dropped_sequences.is_empty()
        && wanted.sequences.iter().all(|(name, new)| sequences.get(name) == Some(new))
        && wanted.tables.iter().all(|(key, new)| old.declared_table(key).as_ref() == Some(new));
    if is_exported {
        return Ok(TableChanges::default());
    }
    // Checking a change reads the table's rows.
    cx.permit(Action::ManagePacks)?;
    let by = author(cx);
    let shows_data = cx.caller.can(Action::QueryData);
    cx.handler.base.writes().declare_tables(cx.id(), old, &wanted, &by, shows_data).await
}

/// Describes the changes. Those of an existing table list the statements that make them.
pub(super) fn changes(
    [old, new]: [&Views; 2],
    statements: &BTreeMap<String, Vec<String>>,
) -> Result<Vec<Change>, Error> {
    let before = old.declared_sequences();
    let after = new.declared_sequences();
    let mut all = Vec::new();
    for name in BTreeSet::from_iter(before.keys().chain(after.keys())) {
        all.extend(Change::of(SEQUENCE, name, [before.get(name), after.get(name)], Vec::new())?);
    }
    let dropped = old.tables().map(|(key, _)| key).filter(|key| new.table(key).is_none());
    for key in statements.keys().chain(dropped) {
        let before = old.declared_table(key);
        let after = new.declared_table(key);
        let notes = statements.get(key).filter(|_| before.is_some()).cloned().unwrap_or_default();
        all.extend(Change::of(TABLE, key, [before.as_ref(), after.as_ref()], notes)?);
    }
    Ok(all)
}
