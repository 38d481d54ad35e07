//! Rejects the commit of a transaction whose reads are outdated.

use lakewright_proto::TenantId;

use crate::command::UnchangedTable;
use crate::state::transaction::{ApplyError, Tx};
use crate::Rejection;

/// Must precede the command's own changes.
pub(super) fn check(
    tx: &Tx<'_>,
    tenant: TenantId,
    all: &[UnchangedTable],
) -> Result<(), ApplyError> {
    for table in all {
        if !table.holds(tx, tenant)? {
            return Rejection::ReadChanged.refuse(&[&table.name]);
        }
    }
    Ok(())
}
