//! Checks that Bronze still has the records that a revision needs.

use lakewright_catalog::keyspace::Tables;
use lakewright_catalog::reads::lake::damage::Unreadable;
use lakewright_catalog::records::{
    EntityLedger, OperationKind, OperationState, RecordSet, Revision, Table,
};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Advise as _, Error, ErrorCode, Layer, ShardId, Step};
use lakewright_storage::pack::{Entity, EntityChange};

use crate::packs::tables::{ORDERING, entity_of};
use crate::services::Services;

/// Returns whether two versions of an entity identify or order records differently.
pub(crate) fn reorders(old: &Entity, new: &Entity) -> bool {
    let change = EntityChange::between(old, new);
    !change.refused.is_empty() || change.other.iter().any(|what| ORDERING.contains(&what.as_str()))
}

/// Returns the withdrawn records of a table after a revision.
pub(crate) fn withdrawn_after(
    view: &View<'_>,
    table: &Table,
    revision: &Revision,
) -> Result<RecordSet, Error> {
    Ok(view.withdrawn_from(table)?.without(&revision.release).with(&revision.withdraw))
}

/// Returns whether the revised table depends on records that have expired.
pub(crate) fn carries_rows(
    view: &View<'_>,
    table: &Table,
    revision: &Revision,
) -> Result<bool, Error> {
    let retained = view.retained_without(table, &withdrawn_after(view, table, revision)?)?;
    Ok(retained.is_some_and(|shards| !shards.is_empty()))
}

/// Returns the Silver tables that share a stream with a table, including itself.
pub(crate) fn readers(view: &View<'_>, table: &Table) -> Result<Vec<Table>, Error> {
    let all =
        view.scan::<Tables>(&(table.tenant_id, Layer::Silver))?.into_iter().map(|(_, other)| other);
    Ok(all
        .filter(|other| {
            other.buckets > 0 && other.streams.iter().any(|s| table.streams.contains(s))
        })
        .collect())
}

/// Fails if the rows that a revision would bring back may come from expired records.
pub(crate) fn require_records(
    view: &View<'_>,
    table: &Table,
    revision: &Revision,
) -> Result<(), Error> {
    if !lacks_records(view, table, revision, &Unreadable::default())? {
        return Ok(());
    }
    let why = format!(
        "the earlier rows of {} cannot be restored, because source records of the table have \
         expired from Bronze; load corrected records instead",
        table.name
    );
    Err(Error::new(ErrorCode::Conflict, why))
}

/// Fails if a revision's result depends on unreadable records, and not only on their rows.
pub(super) fn require_readable(
    services: &Services,
    table: &Table,
    revision: &Revision,
    unreadable: &Unreadable,
) -> Result<(), Error> {
    let old = services.packs.pack(&services.catalog, &revision.from_pack)?;
    let new = services.packs.pack(&services.catalog, &revision.pack)?;
    let needs_records = !unreadable.offsets.is_empty()
        && (revision.operation.kind == OperationKind::Alter
            || reorders(entity_of(&old, table)?, entity_of(&new, table)?)
            || lacks_records(&services.catalog.view(), table, revision, unreadable)?);
    if !needs_records {
        return Ok(());
    }
    let why = format!(
        "the change needs earlier records of {}, whose files are lost; see \
         system.damaged_objects",
        table.name
    )
    .advise(", or load the table with {}", [Step::Replace]);
    Err(Error::new(ErrorCode::DataLoss, why))
}

fn lacks_records(
    view: &View<'_>,
    table: &Table,
    revision: &Revision,
    unreadable: &Unreadable,
) -> Result<bool, Error> {
    let first_readable = |shard: &ShardId| match unreadable.offsets.get(shard) {
        Some(first) => Ok(*first),
        None => view.first_retained(*shard),
    };
    let mut is_lost = false;
    for (shard, offsets) in revision.release.shards() {
        let first = first_readable(shard)?;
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
            let first = first_readable(shard)?;
            has_overwritten |= offsets.ranges().any(|range| range.start < first);
        }
        is_lost |= has_overwritten && !unreadable.offsets.is_empty();
        for reader in readers(view, table)? {
            // A rollback takes the expired rows from the files that the load has replaced.
            let is_kept = revision.is_rollback() && view.state_before_load(&reader)?.is_some();
            is_lost |= has_overwritten && !is_kept && carries_rows(view, &reader, revision)?;
        }
    }
    Ok(is_lost)
}
