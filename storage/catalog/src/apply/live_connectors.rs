//! Finds a connector that has not been deleted.

use lakewright_proto::{ConnectorId, ErrorCode, TenantId};

use crate::keyspace::Connectors;
use crate::records::{Connector, ConnectorStatus};
use crate::state::transaction::{ApplyError, Tx, refuse};

/// Returns a connector, or an error if it was deleted.
pub(super) fn existing(
    tx: &Tx<'_>,
    key: &(TenantId, ConnectorId),
) -> Result<Connector, ApplyError> {
    let connector = tx.need::<Connectors>(key, || format!("connector {}", key.1))?;
    if matches!(connector.status, ConnectorStatus::Deleted { .. }) {
        return refuse(ErrorCode::NotFound, format!("connector {:?} was deleted", connector.name));
    }
    Ok(connector)
}
