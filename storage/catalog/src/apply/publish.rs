//! Tracks the published Iceberg snapshots, whose files the sweep must keep.

use lakewright_proto::ErrorCode;

use super::alerts::raise;
use super::tables::table_by_id;
use crate::command::{PublishCommand, PublishStep, Reply};
use crate::keyspace::{Publications, Tenants};
use crate::reads::deletable::ORPHAN_AGE_US;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

const HOUR_US: i64 = 3_600 * 1_000_000;

pub(super) fn apply(tx: &mut Tx<'_>, c: &PublishCommand) -> Result<Reply, ApplyError> {
    let key = c.name.key();
    let tenant = c.name.tenant_id;
    let shown = c.name.qualified();
    let mut p = match tx.get::<Publications>(&key)? {
        Some(p) if (p.table, p.revision) == (c.table, c.revision) => p,
        None if c.revision == 0 => create(tx, c)?,
        _ => return refuse(ErrorCode::Conflict, format!("{shown} was published concurrently")),
    };
    let mut raised = None;
    match &c.step {
        PublishStep::Commit { metadata, purge } => {
            table_by_id(tx, c.table)?;
            if metadata.published_at < tx.now - ORPHAN_AGE_US / 2
                || metadata.incarnation != tx.cluster()?.incarnation
            {
                let why = format!("the snapshot of {shown} is too old, and may lack files");
                return refuse(ErrorCode::Conflict, why);
            }
            let previous = p.current.replace(metadata.as_ref().clone());
            release(&mut p, previous.map(|previous| previous.snapshot), tx.now);
            if p.revision == 0 {
                p.cleaned = metadata.oldest.version;
            }
            p.revision = tx.version;
            if *purge {
                p.announced = None;
                p.released = Vec::new();
            }
        }
        PublishStep::Acknowledge(mirror) => {
            let Some(IcebergMetadata { snapshot, oldest, .. }) = p.current else {
                return refuse(ErrorCode::Conflict, format!("{shown} is not published"));
            };
            let revision = p.revision;
            let mirror = mirror.clone();
            let previous = p.announced.replace(Announcement { revision, mirror, snapshot, oldest });
            release(&mut p, previous.map(|previous| previous.snapshot), tx.now);
            p.failure = None;
        }
        PublishStep::Fail { message, alert } => {
            let (since, alerted) =
                p.failure.as_ref().map_or((tx.now, false), |f| (f.since, f.alerted));
            let text = alert.as_deref().filter(|_| !alerted);
            raised = text.map(|text| Alert::new(tenant, "publish_stalled", shown, text));
            let alerted = alerted || alert.is_some();
            p.failure = Some(PublishFailure { since, message: message.clone(), alerted });
        }
        PublishStep::Cleaned(version) => p.cleaned = *version,
        PublishStep::Withdraw(alert) => {
            p.current = None;
            p.announced = None;
            p.released = Vec::new();
            p.revision = tx.version;
            raised = alert.clone().map(|text| Alert::new(tenant, "publish_withdrawn", shown, text));
        }
        PublishStep::Forget => {
            tx.remove::<Publications>(&key);
            return Ok(Reply::Done);
        }
    }
    tx.put::<Publications>(&key, &p)?;
    match raised {
        Some(alert) if tx.has::<Tenants>(&tenant)? => raise(tx, &alert),
        _ => Ok(Reply::Done),
    }
}

fn create(tx: &Tx<'_>, c: &PublishCommand) -> Result<Publication, ApplyError> {
    let tenant = c.name.tenant_id;
    Ok(Publication {
        name: c.name.clone(),
        table: c.table,
        tenant_slug: tx.need::<Tenants>(&tenant, || format!("tenant {tenant}"))?.slug,
        directory: c.name.iceberg_directory(&table_by_id(tx, c.table)?),
        revision: 0,
        current: None,
        announced: None,
        released: Vec::new(),
        cleaned: 0,
        failure: None,
    })
}

/// Starts the grace period of a snapshot, unless it is still the current one.
fn release(p: &mut Publication, pin: Option<SnapshotPin>, now: i64) {
    p.released.retain(|(_, until)| now < *until);
    let current = p.current.as_ref().map(|current| current.snapshot.version);
    let Some(pin) = pin.filter(|pin| Some(pin.version) != current) else { return };
    let until = now + SNAPSHOT_GRACE_US;
    match p.released.last_mut() {
        Some(last) if last.1 / HOUR_US == until / HOUR_US => *last = (last.0.min(pin), until),
        _ => p.released.push((pin, until)),
    }
}
