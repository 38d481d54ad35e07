//! Decides when a Silver table needs a rebuild, and queues it.

use lakewright_proto::{ErrorCode, Feature, Layer, TableId, TenantId};

use super::tables::table_by_id;
use crate::command::{Reply, TableSpec};
use crate::keyspace::{PackPins, Tables};
use crate::records::{RebuildRequest, Shard, Table};
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

/// Requests a rebuild of all rows.
pub(super) fn request(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    table: TableId,
    reason: &str,
) -> Result<Reply, ApplyError> {
    request_with(tx, tenant, table, reason, false)
}

/// Returns whether the rows are right for the pack versions and records that produced them.
pub(super) fn may_keep_rows(tx: &Tx<'_>, table: &Table) -> Result<bool, ApplyError> {
    let is_sound = table.pending_rebuild.as_ref().is_none_or(|earlier| earlier.may_keep_rows);
    Ok(is_sound && tx.supports(Feature::PartialRebuilds)?)
}

pub(super) fn request_with(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    table: TableId,
    reason: &str,
    may_keep_rows: bool,
) -> Result<Reply, ApplyError> {
    let mut table = table_by_id(tx, table)?;
    let Some(pack) = table.pack.clone().filter(|_| table.buckets > 0 && table.tenant_id == tenant)
    else {
        return refuse(
            ErrorCode::InvalidArgument,
            format!("{}.{} is not made from Bronze by a pack", table.layer, table.name),
        );
    };
    table.pending_rebuild = Some(RebuildRequest {
        pack,
        reason: reason.to_owned(),
        requested_at: tx.now,
        may_keep_rows,
    });
    tx.put::<Tables>(&(table.tenant_id, table.layer, table.name.clone()), &table)?;
    Ok(Reply::Done)
}

/// Requests a rebuild if `spec` needs one, and moves a pending rebuild to the current pack.
pub(super) fn request_if_needed(
    tx: &Tx<'_>,
    table: &mut Table,
    spec: &TableSpec,
) -> Result<(), ApplyError> {
    let Some(pack) = table.pack.clone() else { return Ok(()) };
    if let Some(wanted) = &mut table.pending_rebuild {
        wanted.pack.clone_from(&pack);
    }
    if let Some(reason) = &spec.rebuild {
        table.pending_rebuild = Some(RebuildRequest {
            pack,
            reason: reason.clone(),
            requested_at: tx.now,
            may_keep_rows: may_keep_rows(tx, table)?,
        });
    }
    Ok(())
}

/// Requests another rebuild if a rebuilt table receives records validated by an older pack version.
/// This happens when a batch was in flight while the new version was pinned.
pub(super) fn request_if_late(
    tx: &mut Tx<'_>,
    table: &Table,
    pack: &str,
) -> Result<(), ApplyError> {
    let is_late = table.pending_rebuild.is_none()
        && table
            .last_rebuild
            .as_ref()
            .is_some_and(|r| r.pack != pack && table.pack.as_deref() == Some(r.pack.as_str()));
    if is_late {
        let table = Table {
            pending_rebuild: table.pack.clone().map(|pack| follow_up_rebuild(pack, tx.now)),
            ..table.clone()
        };
        tx.put::<Tables>(&(table.tenant_id, table.layer, table.name.clone()), &table)?;
    }
    Ok(())
}

/// Requests a rebuild of the tables that a commit does not feed, because they were defined or have
/// returned while its batch was in flight.
pub(super) fn request_if_missed(
    tx: &mut Tx<'_>,
    shard: &Shard,
    pack: &str,
    feeds: &[TableId],
) -> Result<(), ApplyError> {
    let pins = tx.scan::<PackPins>(&shard.tenant_id)?;
    let is_pinned = |hash: &str| pins.iter().any(|(_, pinned)| pinned == hash);
    if is_pinned(pack) && !feeds.is_empty() || !tx.supports(Feature::Version2)? {
        return Ok(());
    }
    for (key, mut table) in tx.scan::<Tables>(&(shard.tenant_id, Layer::Silver))? {
        let is_missed = table.buckets > 0
            && table.streams.contains(&shard.stream)
            && !feeds.contains(&table.id);
        let newer = table.pack.clone().filter(|hash| is_missed && hash != pack && is_pinned(hash));
        let Some(newer) = newer else { continue };
        let mut request = follow_up_rebuild(newer, tx.now);
        if let Some(earlier) = table.pending_rebuild.take() {
            request.reason = earlier.reason;
        }
        table.pending_rebuild = Some(request);
        // This rejects the swap of a rebuild that began without the commit.
        table.version = tx.version;
        tx.put::<Tables>(&key, &table)?;
    }
    Ok(())
}

pub(super) fn follow_up_rebuild(pack: String, now: i64) -> RebuildRequest {
    RebuildRequest {
        pack,
        reason: "records were checked by an earlier pack version meanwhile".to_owned(),
        requested_at: now,
        may_keep_rows: false,
    }
}
