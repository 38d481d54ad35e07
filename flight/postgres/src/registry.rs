//! The open connections, for connection limits and their keys.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use lakewright_flight::SqlSession;
use lakewright_proto::TenantId;
use parking_lot::Mutex;
use tokio::sync::watch;

use crate::error::{Result, SqlState};

/// The listener's limits on this node.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// Maximum number of connections.
    pub connections: usize,
    /// Maximum number of connections per tenant.
    pub tenant_connections: usize,
    /// How long a cursor, or a client that does not read, may hold a query's resources.
    pub query_timeout: Duration,
}

/// The tenant of each process ID.
#[derive(Clone, Default)]
pub(crate) struct Registry(Arc<Mutex<HashMap<i32, TenantId>>>);

/// Registers a connection until dropped.
pub(crate) struct Registration {
    pub(crate) pid: i32,
    pub(crate) secret: i32,
    /// Changes with each cancel request.
    pub(crate) cancelled: watch::Receiver<()>,
    registry: Registry,
}

impl Registry {
    pub(crate) fn admit(&self, session: &mut SqlSession, limits: &Limits) -> Result<Registration> {
        let tenant = session.user().tenant_id;
        let plan = session.user().plan;
        let of_plan = plan.max_connections.map_or(usize::MAX, |limit| limit as usize);
        let mut all = self.0.lock();
        let of_tenant = all.values().filter(|of| **of == tenant).count();
        for (open, limit, setting) in [
            (of_tenant, of_plan, "the plan's max_connections"),
            (of_tenant, limits.tenant_connections, "postgres.max_tenant_connections"),
            (all.len(), limits.connections, "postgres.max_connections"),
        ] {
            if open >= limit {
                return Err(SqlState::TOO_MANY_CONNECTIONS.fatal(format!(
                    "too many connections; close some or increase {setting} ({limit})"
                )));
            }
        }
        // A random process ID adds to the 32 bits of the secret.
        let pid = loop {
            let pid = rand::random_range(1..i32::MAX);
            if !all.contains_key(&pid) {
                break pid;
            }
        };
        let secret = rand::random();
        let (cancel, cancelled) = watch::channel(());
        session.list(pid, secret, cancel);
        all.insert(pid, tenant);
        Ok(Registration { pid, secret, cancelled, registry: self.clone() })
    }
}

impl Drop for Registration {
    fn drop(&mut self) {
        self.registry.0.lock().remove(&self.pid);
    }
}
