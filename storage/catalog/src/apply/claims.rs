//! What the readers and writers of a tenant check and record about their placement.

use lakewright_proto::{ErrorCode, NodeId, TenantId};

use crate::keyspace::{ShardsRead, Tenants};
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

/// Marks a tenant as changed so that supervisors reconcile it.
pub(super) fn touch_tenant(tx: &mut Tx<'_>, id: TenantId) -> Result<(), ApplyError> {
    if let Some(tenant) = tx.get::<Tenants>(&id)? {
        tx.put::<Tenants>(&id, &tenant)?;
    }
    Ok(())
}

/// Rejects a claim on work that is assigned to another node.
pub(super) fn may_claim(
    assigned: Option<NodeId>,
    node: NodeId,
    what: impl FnOnce() -> String,
) -> Result<(), ApplyError> {
    match assigned {
        Some(other) if other != node => refuse(
            ErrorCode::Fenced,
            format!("{} is assigned to node {other}, not to node {node}", what()),
        ),
        _ => Ok(()),
    }
}

/// Deletes the shard completion markers of a finished run.
pub(super) fn forget_read(tx: &mut Tx<'_>, run: lakewright_proto::RunId) -> Result<(), ApplyError> {
    for (key, ()) in tx.scan::<ShardsRead>(&run)? {
        tx.remove::<ShardsRead>(&key);
    }
    Ok(())
}
