//! Plans the revision that puts an operation into effect or withdraws it.

use lakewright_catalog::records::{Operation, OperationState, Revision, Table};
use lakewright_proto::{Error, Step};

use super::conflict;
use crate::packs::tables::{entity_of, plan_revision};
use crate::reprocess::requirements::require_records;
pub(super) use crate::reprocess::requirements::{carries_rows, readers, reorders, withdrawn_after};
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
             expired from Bronze; load its files again",
            table.name
        ))
        .advise(" with {}", [Step::Replace]));
    }
    revision.tables = plan_revision(services, table, &new, renames)?;
    hash.clone_into(&mut revision.pack);
    Ok(())
}
