//! Deleting a connector cancels its runs, removes its secrets and schedule, and frees its name.
//! Ingested data is kept.

use lakewright_proto::{ConnectorId, TenantId};

use super::live_connectors::existing;
use crate::command::Reply;
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read;

/// Marks a connector as deleted. Rebuilds still need its configuration and lineage its name.
pub(super) fn delete(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    id: ConnectorId,
) -> Result<Reply, ApplyError> {
    let key = (tenant, id);
    let connector = existing(tx, &key)?;
    for (_, open) in tx.scan::<OpenRuns>(&key)? {
        let run = tx.need::<Runs>(&(tenant, open), || format!("run {open}"))?;
        // Replays do not read the source, so they continue.
        if run.replay_of.is_none() {
            super::runs::finish(
                tx,
                tenant,
                open,
                RunStatus::Cancelled,
                Some("its connector was deleted".into()),
            )?;
        }
    }
    for (secret, _) in tx.scan::<Secrets>(&key)? {
        // The digest is stored only from level 13 on.
        if secret.2 != Connector::CREDENTIALS_DIGEST {
            tx.remove::<Secrets>(&secret);
        }
    }
    tx.remove::<Schedules>(&key);
    tx.remove::<ConnectorNames>(&(tenant, connector.name.clone()));
    let status = ConnectorStatus::Deleted { at: tx.now };
    tx.put::<Connectors>(&key, &Connector { status, ..connector })?;
    Ok(Reply::Done)
}
