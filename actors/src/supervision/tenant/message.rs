//! Messages for the tenant actor.

use std::collections::BTreeMap;

use lakewright_catalog::records::Connector;
use lakewright_proto::{ConnectorId, TableId};
use ractor::ActorId;

use crate::supervision::connector::RunWork;

/// A tenant's desired work, according to the catalog.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TenantDesired {
    /// Connectors with open runs, and this node's share of them.
    pub connectors: BTreeMap<ConnectorId, (Connector, Vec<RunWork>)>,
    /// Silver tables whose queue is not empty.
    pub merges: Vec<TableId>,
}

/// Messages of a tenant.
#[derive(Debug)]
pub enum TenantMsg {
    /// The desired work.
    Desired(TenantDesired),
    /// A merge stopped normally. The actor ID distinguishes it from a successor.
    MergeEnded(TableId, ActorId),
    /// A failed connector's backoff has elapsed.
    RestartConnector(ConnectorId),
    /// A failed merge's backoff has elapsed.
    RestartMerge(TableId),
}
