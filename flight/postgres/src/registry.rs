//! The open connections, for connection limits and cancel requests.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use lakewright_proto::{TenantId, UserId};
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

struct Entry {
    tenant: TenantId,
    user: UserId,
    secret: i32,
    cancel: watch::Sender<()>,
}

#[derive(Clone, Default)]
pub(crate) struct Registry(Arc<Mutex<HashMap<i32, Entry>>>);

/// Registers a connection until dropped.
pub(crate) struct Registration {
    pub(crate) pid: i32,
    pub(crate) secret: i32,
    /// Changes with each cancel request.
    pub(crate) cancelled: watch::Receiver<()>,
    registry: Registry,
}

impl Registry {
    pub(crate) fn admit(
        &self,
        tenant: TenantId,
        user: UserId,
        limits: &Limits,
    ) -> Result<Registration> {
        let mut all = self.0.lock();
        let own = all.values().filter(|entry| entry.tenant == tenant).count();
        for (open, limit, setting) in [
            (own, limits.tenant_connections, "postgres.max_tenant_connections"),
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
        let (secret, (cancel, cancelled)) = (rand::random(), watch::channel(()));
        all.insert(pid, Entry { tenant, user, secret, cancel });
        Ok(Registration { pid, secret, cancelled, registry: self.clone() })
    }

    /// Cancels the query of a user's connection, and returns whether there is such a connection.
    pub(crate) fn cancel_own(&self, pid: i32, owner: (TenantId, UserId)) -> bool {
        let all = self.0.lock();
        let entry = all.get(&pid).filter(|entry| (entry.tenant, entry.user) == owner);
        entry.inspect(|entry| entry.cancel.send_replace(())).is_some()
    }

    pub(crate) fn cancel(&self, pid: i32, secret: Option<i32>) {
        if let Some(entry) = self.0.lock().get(&pid).filter(|e| Some(e.secret) == secret) {
            entry.cancel.send_replace(());
        }
    }
}

impl Drop for Registration {
    fn drop(&mut self) {
        self.registry.0.lock().remove(&self.pid);
    }
}
