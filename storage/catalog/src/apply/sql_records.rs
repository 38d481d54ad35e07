//! Checks and stores the definitions of SQL tables.

use lakewright_proto::TenantId;

use crate::Rejection;
use crate::command::RecordChange;
use crate::keyspace::{TableRecordVersions, TableRecords, Tenants};
use crate::records::{DeletedTable, RecordVersions, TableRecord};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

/// Rejects a command that was derived from other definitions or rows than the current ones.
pub(super) fn check(tx: &Tx<'_>, tenant: TenantId, change: Option<&RecordChange>) -> Done {
    let current = tx.get::<TableRecordVersions>(&tenant)?.map(|versions| versions.definitions);
    // This also rejects a command that still has the tables in its pack.
    if current != change.and_then(|change| change.definitions) {
        return Rejection::TablesChanged.refuse(&[]);
    }
    for (id, version) in change.iter().flat_map(|change| &change.expected) {
        let record = tx.get::<TableRecords>(&(tenant, *id))?;
        if record.is_none_or(|record| record.version != *version) {
            return Rejection::TablesChanged.refuse(&[]);
        }
    }
    Ok(())
}

pub(super) fn store(tx: &mut Tx<'_>, tenant: TenantId, change: &RecordChange) -> Done {
    tx.need::<Tenants>(&tenant, || "the tenant".into())?;
    for id in &change.removed {
        tx.remove::<TableRecords>(&(tenant, *id));
    }
    for record in &change.stored {
        let record = TableRecord { version: tx.version, ..record.clone() };
        tx.put::<TableRecords>(&(tenant, record.id), &record)?;
    }
    let definitions = change.definitions.filter(|_| !change.redefines).unwrap_or(tx.version);
    let versions = RecordVersions { any: tx.version, definitions };
    Ok(tx.put::<TableRecordVersions>(&tenant, &versions)?)
}

/// Gives an undeleted table a record, unless its tenant's tables are still in the pack of views.
pub(super) fn put_back(tx: &mut Tx<'_>, deleted: &DeletedTable) -> Done {
    let table = &deleted.table;
    let tenant = deleted.table.tenant_id;
    let Some(sql_record) = &deleted.sql else { return Ok(()) };
    if !tx.has::<TableRecordVersions>(&tenant)? {
        return Ok(());
    }
    let key = table.name.clone();
    let definition = sql_record.definition.clone();
    let stored = vec![TableRecord { id: table.id, key, definition, version: 0 }];
    store(tx, tenant, &RecordChange { stored, redefines: true, ..RecordChange::default() })
}
