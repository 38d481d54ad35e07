//! Revisions, which change a table's records, pack, columns and rows in one command.

use lakewright_proto::{ErrorCode, Layer, TableId};
use lakewright_storage::table::OutcomeCounts;
use lakewright_storage::table::adapt::{is_lossless, preserves, source_of};
use lakewright_storage::table::evolve::largest_id;

use super::holds::check_hold;
use super::open_operations::{check_pack, find_table, table, withdraw};
use super::packs::pin_pack;
use super::tables::{columns, table_by_id, touch};
use super::{rebuild_requests, rebuilds, stages};
use crate::command::{OperationCommand, RebuildCommand, TableSpec};
use crate::keyspace::*;
use crate::reads::lake::children::{children_of, is_swapped_by};
use crate::reads::lake::lifecycle::hold_on;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

fn reason(open: &OpenOperation) -> String {
    format!("operation {}", open.id)
}

/// Checks a revision against the table's pack and legal holds.
fn check(
    tx: &Tx<'_>,
    c: &OperationCommand,
    open: &OpenOperation,
    revision: &Revision,
) -> Result<Table, ApplyError> {
    let table = table(tx, c)?;
    check_pack(c, Some(&table), Some(&revision.from_pack))?;
    // A replacement of rows alone keeps their history, like any other load.
    let delivery = Delivery::key_of(revision.operation.id).map(|key| tx.get::<Deliveries>(&key));
    let is_export = delivery.transpose()?.flatten().is_some_and(|of| of.is_staged);
    let mut is_guarded = !open.is_staged() && !is_export;
    if let Some(spec) = revision.tables.iter().find(|spec| spec.name == table.name) {
        let old = columns(&table.name, &table.schema_ipc)?;
        let new = columns(&spec.name, &spec.schema_ipc)?;
        is_guarded |= !preserves(&old, &new);
    }
    if is_guarded && open.failure.is_none() {
        for member in children_of(tx, &table)?.iter().chain([&table]) {
            for id in member.changes.into_iter().chain([member.id]) {
                check_hold(hold_on(tx, &table_by_id(tx, id)?, true)?)?;
            }
        }
    }
    Ok(table)
}

pub(super) fn request(
    tx: &mut Tx<'_>,
    c: &OperationCommand,
    open: &mut OpenOperation,
    revision: &Revision,
) -> Done {
    let table = check(tx, c, open, revision)?;
    // A restore withdraws records before its revision, which it runs as the rollback of an undo.
    let is_restore = open.failure.is_some() && open.operation.kind == OperationKind::Undo;
    let may_keep_rows = !is_restore && rebuild_requests::may_keep_rows(tx, &table)?;
    request_rebuild(tx, open, &table, may_keep_rows)?;
    open.revision = Some(revision.clone());
    for child in children_of(tx, &table)? {
        if is_swapped_by(tx, &child, open)? {
            let may_keep_rows = may_keep_rows
                && tx.supports(lakewright_proto::Feature::Version2)?
                && rebuild_requests::may_keep_rows(tx, &child)?;
            request_rebuild(tx, open, &child, may_keep_rows)?;
        }
    }
    Ok(())
}

fn request_rebuild(
    tx: &mut Tx<'_>,
    open: &OpenOperation,
    table: &Table,
    may_keep_rows: bool,
) -> Done {
    // An earlier request keeps its reason, so that it outlives a cancelled revision.
    let earlier = table.pending_rebuild.as_ref();
    let reason = earlier.map_or_else(|| reason(open), |earlier| earlier.reason.clone());
    rebuild_requests::request_with(tx, table.tenant_id, table.id, &reason, may_keep_rows).map(drop)
}

pub(super) fn cancel(tx: &mut Tx<'_>, c: &OperationCommand, open: &mut OpenOperation) -> Done {
    let (Some(_), Some(table)) = (open.revision.take(), find_table(tx, c)?) else {
        return Ok(());
    };
    let is_own = |request: &RebuildRequest| request.reason == reason(open);
    let mut children = children_of(tx, &table)?;
    children.retain(|child| child.pending_rebuild.as_ref().is_some_and(is_own));
    for mut table in children.into_iter().chain([table]) {
        let other = table.pending_rebuild.take().filter(|request| !is_own(request));
        table.pending_rebuild =
            other.map(|request| RebuildRequest { requested_at: tx.now, ..request });
        stages::discard_stages(tx, table.id)?;
        tx.put::<Tables>(&(c.tenant, Layer::Silver, table.name.clone()), &table)?;
    }
    Ok(())
}

/// Returns the tables that the swaps of a table's children replace.
fn swapped_children(
    tx: &Tx<'_>,
    parent: &Table,
    swaps: &[RebuildCommand],
) -> Result<Vec<Table>, ApplyError> {
    let all = children_of(tx, parent)?;
    let child = |swap: &RebuildCommand| match swap {
        RebuildCommand::Swap { commit, .. } => {
            all.iter().find(|member| member.id == commit.table).cloned()
        }
        RebuildCommand::Stage(_) => None,
    };
    match swaps.iter().map(child).collect() {
        Some(children) => Ok(children),
        None => refuse(ErrorCode::Conflict, format!("the child tables of {} changed", parent.name)),
    }
}

pub(super) fn swap(
    tx: &mut Tx<'_>,
    c: &OperationCommand,
    open: &mut OpenOperation,
    swap: &RebuildCommand,
    child_swaps: &[RebuildCommand],
    effect: Effect,
) -> Done {
    let (Some(revision), RebuildCommand::Swap { commit, .. }) = (open.revision.take(), swap) else {
        return refuse(ErrorCode::Fenced, format!("the revision of {} was cancelled", c.table));
    };
    let table = check(tx, c, open, &revision)?;
    if commit.table != table.id || commit.pack != revision.pack {
        return refuse(ErrorCode::Conflict, "the rebuild belongs to another revision");
    }
    let children = swapped_children(tx, &table, child_swaps)?;
    if !revision.is_rollback() {
        super::loading::before_revision(tx, &table)?;
    }
    tx.put::<OpenOperations>(&(c.tenant, c.table.clone()), open)?;
    if !revision.tables.is_empty() {
        // The values from before a withdrawn load already had the types that are now restored.
        let of = &revision.operation;
        let restores = of.state != OperationState::Committed
            && matches!(of.kind, OperationKind::Load | OperationKind::Run);
        for id in table.changes.into_iter().chain([table.id]) {
            let stored = table_by_id(tx, id)?;
            let spec = revision.tables.iter().find(|spec| spec.name == stored.name);
            if let Some(spec) = spec.filter(|spec| spec.schema_ipc != stored.schema_ipc) {
                replace_columns(tx, stored, spec, if restores { of.started_at } else { 0 })?;
            }
        }
        let mut specs = revision.tables.clone();
        for spec in specs.iter_mut().filter(|spec| children.iter().any(|of| of.name == spec.name)) {
            spec.rebuild = None;
        }
        pin_pack(tx, c.tenant, &revision.pack, &specs)?;
    }
    withdraw(tx, &revision.withdraw, &revision.release)?;
    for swap in [swap].into_iter().chain(child_swaps) {
        rebuilds::staged(tx, swap)?;
    }
    let swapped = Vec::from_iter(children.iter().chain([&table]).map(|member| member.id));
    rebuild_other_readers(tx, &table, &swapped, &revision)?;
    if open.is_staged() && open.failure.is_none() || open.operation.kind == OperationKind::Replace {
        count_outcomes(tx, &table, &revision.operation, effect)?;
    } else {
        count_export(tx, &table, &revision, effect)?;
    }
    open.operation = revision.operation;
    open.effect = Some(effect);
    Ok(())
}

/// Sets a table's columns without the restrictions of schema evolution. Values from before the
/// time `since` already had the new types.
pub(super) fn replace_columns(
    tx: &mut Tx<'_>,
    mut table: Table,
    spec: &TableSpec,
    since: i64,
) -> Done {
    let old = columns(&table.name, &table.schema_ipc)?;
    let new = columns(&spec.name, &spec.schema_ipc)?;
    let mut unknown = Vec::new();
    let mut has_added = false;
    for field in new.fields() {
        let was = source_of(&old, &new, field).map(|at| old.field(at));
        has_added |= was.is_none();
        if was.is_none_or(|was| !is_lossless(was.data_type(), field.data_type())) {
            unknown.push(field.name().clone());
        } else if let Some(was) = was.filter(|was| was.name() != field.name()) {
            rename_in_events(tx, &table, was.name(), field.name())?;
        }
    }
    if table.buckets > 0 {
        let relation = SqlName::table("silver", &table.name);
        let mut moves = Vec::from_iter(new.fields().iter().filter_map(|field| {
            let was = old.field(source_of(&old, &new, field)?);
            Some(NameMove { from: relation.column(was.name()), to: relation.column(field.name()) })
        }));
        moves.retain(|moved| moved.from != moved.to);
        super::bookmark_renames::note(tx, table.tenant_id, &moves)?;
    }
    let since = if has_added { 0 } else { since };
    let schema_ipc = std::mem::replace(&mut table.schema_ipc, spec.schema_ipc.clone());
    let event = TableEvent::Altered { version: tx.version, schema_ipc, unknown, since };
    // The rebuild's event has the command's own time.
    tx.put::<TableEvents>(&(table.id, tx.now as u64 - 1), &event)?;
    table.last_field_id = table.last_field_id.max(largest_id(&old)).max(largest_id(&new));
    if table.buckets == 0 {
        return touch(tx, table);
    }
    Ok(tx.put::<Tables>(&(table.tenant_id, table.layer, table.name.clone()), &table)?)
}

/// Keeps a renamed column unknown in the periods in which it was unknown under its old name.
fn rename_in_events(tx: &mut Tx<'_>, table: &Table, old: &String, new: &str) -> Done {
    for (key, mut event) in tx.scan::<TableEvents>(&table.id)? {
        if let TableEvent::Added { columns, .. } | TableEvent::Altered { unknown: columns, .. } =
            &mut event
            && columns.contains(old)
        {
            columns.push(new.to_owned());
            tx.put::<TableEvents>(&key, &event)?;
        }
    }
    Ok(())
}

pub(super) fn rebuild_other_readers(
    tx: &mut Tx<'_>,
    table: &Table,
    swapped: &[TableId],
    revision: &Revision,
) -> Done {
    let mut streams = Vec::new();
    for shard in revision.withdraw.shards().keys().chain(revision.release.shards().keys()) {
        streams.extend(tx.get::<Shards>(shard)?.map(|shard| shard.stream));
    }
    for (_, other) in tx.scan::<Tables>(&(table.tenant_id, Layer::Silver))? {
        let reads = other.streams.iter().any(|stream| streams.contains(stream));
        if reads && other.buckets > 0 && !swapped.contains(&other.id) {
            rebuild_requests::request(tx, table.tenant_id, other.id, RECORDS_CHANGED)?;
        }
    }
    Ok(())
}

/// Gives outcomes to the records of a staged export, which its run has counted as stale.
fn count_export(tx: &mut Tx<'_>, table: &Table, revision: &Revision, effect: Effect) -> Done {
    let Some(key) = Delivery::key_of(revision.operation.id) else { return Ok(()) };
    let Some(staged) = tx.get::<Deliveries>(&key)?.filter(|of| of.is_staged) else { return Ok(()) };
    let key = (table.tenant_id, staged.run);
    let run = if tx.has::<Runs>(&key)? { tx.get::<Runs>(&key)? } else { None };
    let Some(mut run) = run else { return Ok(()) };
    let Some(ledger) = run.ledger.get_mut(&table.subject) else { return Ok(()) };
    let counts = &mut ledger.outcomes;
    let mut left = counts.stale.min(revision.release.count());
    for (count, rows) in [
        (&mut counts.inserted, effect.inserted),
        (&mut counts.updated, effect.updated),
        (&mut counts.unchanged, effect.unchanged),
    ] {
        let taken = left.min(rows);
        *count += taken;
        counts.stale -= taken;
        left -= taken;
    }
    Ok(tx.put::<Runs>(&key, &run)?)
}

/// Attributes a replacement's rows to its runs. Records that a later one overrides stay stale.
fn count_outcomes(tx: &mut Tx<'_>, table: &Table, operation: &Operation, mut left: Effect) -> Done {
    for id in operation.runs.iter().rev() {
        let Some(mut run) = tx.get::<Runs>(&(table.tenant_id, *id))? else { continue };
        let ledger = run.ledger.entry(table.subject.clone()).or_default();
        let mut stale = ledger.checked.accepted;
        let [inserted, updated, unchanged] =
            [&mut left.inserted, &mut left.updated, &mut left.unchanged].map(|rows| {
                let taken = stale.min(*rows);
                *rows -= taken;
                stale -= taken;
                taken
            });
        ledger.outcomes =
            OutcomeCounts { inserted, updated, unchanged, stale, ..Default::default() };
        tx.put::<Runs>(&(table.tenant_id, *id), &run)?;
    }
    Ok(())
}
