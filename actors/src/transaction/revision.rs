//! Plans the revision that puts an operation into effect or withdraws it.

use lakewright_catalog::keyspace::Tables;
use lakewright_catalog::records::{
    EntityLedger, Operation, OperationState, RecordSet, Revision, Table,
};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, Layer};
use lakewright_storage::pack::{Entity, EntityChange};

use super::conflict;
use crate::packs::tables::{entity_of, plan_revision, ORDERING};
use crate::services::Services;

/// Returns the revision that gives an operation a new state and keeps the table's pack.
pub(super) fn of(
    services: &Services,
    table: &Table,
    mut operation: Operation,
    state: OperationState,
) -> Result<Revision, Error> {
    let view = services.catalog.view();
    let (withdraw, release) = if state == OperationState::Committed {
        operation.replaced = operation.boundary.without(&view.withdrawn_from(table)?);
        (operation.replaced.clone(), operation.records.clone())
    } else {
        (operation.records.clone(), operation.replaced.clone())
    };
    let pack = table.pack.clone().unwrap_or_default();
    let revision = Revision {
        operation: Operation { state, ..operation },
        from_pack: pack.clone(),
        pack,
        tables: Vec::new(),
        withdraw,
        release,
        upto: view.last_commit()?,
    };
    require_records(&view, table, &revision)?;
    Ok(revision)
}

/// Makes a revision pin a pack version and give the table exactly its columns.
pub(super) fn set_pack(
    services: &Services,
    table: &Table,
    revision: &mut Revision,
    hash: &str,
    renames: &[(String, String)],
) -> Result<(), Error> {
    let old = services.packs.pack(&services.catalog, &revision.from_pack)?;
    let new = services.packs.pack(&services.catalog, hash)?;
    if reorders(entity_of(&old, table)?, entity_of(&new, table)?)
        && carries_rows(&services.catalog.view(), table, revision)?
    {
        return Err(conflict(format!(
            "cannot change the key or version of {}, because source records of the table have \
             expired from Bronze; load its files again with --replace",
            table.name
        )));
    }
    revision.tables = plan_revision(services, table, &new, renames)?;
    hash.clone_into(&mut revision.pack);
    Ok(())
}

/// Returns whether two versions of an entity identify or order records differently.
pub(super) fn reorders(old: &Entity, new: &Entity) -> bool {
    let change = EntityChange::between(old, new);
    !change.refused.is_empty() || change.other.iter().any(|what| ORDERING.contains(&what.as_str()))
}

/// Returns the withdrawn records of a table after a revision.
pub(super) fn withdrawn_after(
    view: &View<'_>,
    table: &Table,
    revision: &Revision,
) -> Result<RecordSet, Error> {
    Ok(view.withdrawn_from(table)?.without(&revision.release).with(&revision.withdraw))
}

/// Returns whether the revised table depends on records that have expired.
pub(super) fn carries_rows(
    view: &View<'_>,
    table: &Table,
    revision: &Revision,
) -> Result<bool, Error> {
    let retained = view.retained_without(table, &withdrawn_after(view, table, revision)?)?;
    Ok(retained.is_some_and(|shards| !shards.is_empty()))
}

/// Returns the Silver tables that share a stream with a table, including itself.
pub(super) fn readers(view: &View<'_>, table: &Table) -> Result<Vec<Table>, Error> {
    let all =
        view.scan::<Tables>(&(table.tenant_id, Layer::Silver))?.into_iter().map(|(_, other)| other);
    Ok(all
        .filter(|other| {
            other.buckets > 0 && other.streams.iter().any(|s| table.streams.contains(s))
        })
        .collect())
}

/// Fails if the rows that a revision would bring back may come from expired records.
fn require_records(view: &View<'_>, table: &Table, revision: &Revision) -> Result<(), Error> {
    let mut is_lost = false;
    for (shard, offsets) in revision.release.shards() {
        let first = view.first_retained(*shard)?;
        is_lost |= offsets.ranges().any(|range| range.start < first);
    }
    if revision.operation.state != OperationState::Committed {
        let mut has_overwritten = false;
        for id in &revision.operation.runs {
            let Some(run) = view.run(table.tenant_id, *id)? else { continue };
            // After a rebuild, a record that changed nothing may have become the row.
            let is_rebuilt =
                table.last_rebuild.as_ref().is_some_and(|last| last.at > run.started_at);
            let overwrites = |of: &EntityLedger| {
                let idle = if is_rebuilt { 0 } else { of.outcomes.unchanged + of.outcomes.stale };
                of.outcomes.inserted + idle < of.checked.accepted
            };
            // A deleted run has no ledger.
            has_overwritten |=
                run.commits > 0 && run.ledger.is_empty() || run.ledger.values().any(overwrites);
        }
        for (shard, offsets) in revision.withdraw.shards() {
            let first = view.first_retained(*shard)?;
            has_overwritten |= offsets.ranges().any(|range| range.start < first);
        }
        for reader in readers(view, table)? {
            is_lost |= has_overwritten && carries_rows(view, &reader, revision)?;
        }
    }
    match is_lost {
        true => Err(conflict(format!(
            "the earlier rows of {} cannot be restored, because source records of the table have \
             expired from Bronze; load corrected records instead",
            table.name
        ))),
        false => Ok(()),
    }
}
