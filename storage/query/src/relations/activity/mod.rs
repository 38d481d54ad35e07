//! The access log and the running queries.
//!
//! A node appends each entry to a spool on its disk, and copies the spool to Parquet files in the
//! lake. The catalog receives only hourly totals, so reading changes no table version, and entries
//! survive both a lost quorum and a restore.

mod entry;
pub(crate) mod lake;
mod peers;
mod redact;
mod reports;
mod running;
mod spool;
#[cfg(test)]
mod tests;
mod unfinished;

use std::collections::{HashMap, HashSet};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use lakewright_catalog::reads::usage;
use lakewright_catalog::records::PlanLimits;
use lakewright_catalog::{Catalog, ReadCache};
use lakewright_proto::{Error, NodeId, TenantId, TokenId};
use lakewright_storage::clock::cluster_us;
use object_store::ObjectStore;
use parking_lot::Mutex;

use entry::Entry;
use spool::Spool;
use unfinished::Unfinished;

use crate::execution::log;

pub(crate) use entry::COLUMNS;
pub use peers::{Peers, Reply, Request, Response, Target};
pub use reports::{ConnectionInfo, QueryInfo, QueryState};
pub use running::{Connected, Statement};

/// How long the further calls of a client that sends its token with each belong to one login.
const LOGIN_LASTS: Duration = Duration::from_secs(3_600);
/// Refused logins without a known token, per tenant and minute. Anyone can cause them.
const MAX_ANONYMOUS: u32 = 600;
const MAX_LOGINS: u64 = 16_384;

/// How a request reached the node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Client {
    /// The listener, such as `postgres`.
    pub protocol: &'static str,
    /// The peer's address.
    pub address: Option<SocketAddr>,
    /// The token that it presented.
    pub token: Option<TokenId>,
    /// The process ID of a PostgreSQL connection.
    pub pid: Option<i32>,
    /// Whether the result leaves as a file.
    pub is_export: bool,
}

/// Who makes a request.
#[derive(Clone, Debug)]
pub struct Actor {
    /// The user's tenant, or `system` if it is unknown.
    pub tenant: TenantId,
    /// The user's e-mail address, or empty if it is unknown.
    pub user: String,
    /// The connection.
    pub client: Client,
}

/// What the clients of this node do.
pub struct Activity {
    node: NodeId,
    catalog: Catalog,
    store: Arc<dyn ObjectStore>,
    /// The spools' directory. Nothing is recorded without one.
    dir: OnceLock<PathBuf>,
    spools: Mutex<HashMap<TenantId, Arc<Spool>>>,
    unfinished: OnceLock<Unfinished>,
    running: Mutex<running::Running>,
    peers: OnceLock<Box<dyn Peers>>,
    logins: moka::sync::Cache<Client, ()>,
    /// The current minute, and its refused logins without a known token.
    anonymous: Mutex<(i64, HashMap<TenantId, u32>)>,
    limits: ReadCache<TenantId, PlanLimits>,
}

impl Activity {
    pub(crate) fn new(node: NodeId, catalog: Catalog, store: Arc<dyn ObjectStore>) -> Self {
        Self {
            node,
            catalog,
            store,
            dir: OnceLock::new(),
            spools: Mutex::default(),
            unfinished: OnceLock::new(),
            running: Mutex::default(),
            peers: OnceLock::new(),
            logins: moka::sync::Cache::builder()
                .max_capacity(MAX_LOGINS)
                .time_to_live(LOGIN_LASTS)
                .build(),
            anonymous: Mutex::default(),
            limits: ReadCache::default(),
        }
    }

    /// Starts recording in `dir`, and takes over what earlier processes left there.
    pub fn open(&self, dir: PathBuf) -> std::io::Result<()> {
        *self.spools.lock() = spool::recover(&dir)?;
        let dir = self.dir.get_or_init(|| dir);
        // A process can end after it has recorded a statement, but before it has freed its slot.
        let mut recorded = HashMap::<TenantId, HashSet<uuid::Uuid>>::new();
        let unfinished = Unfinished::open(dir, |tenant, entry| {
            let ids = recorded.entry(tenant).or_insert_with(|| self.spool(tenant).ids());
            if !ids.contains(&entry.id) {
                self.append(tenant, &entry);
            }
        });
        match unfinished {
            Ok(unfinished) => _ = self.unfinished.set(unfinished),
            // A node must start on a full disk.
            Err(error) => {
                tracing::error!(target: log::ACTIVITY, %error, "the access log cannot store running statements")
            }
        }
        Ok(())
    }

    /// Returns the limits of a tenant's plan.
    pub fn limits(&self, tenant: TenantId) -> Result<PlanLimits, Error> {
        let read = || usage::limits(&self.catalog.view(), tenant).map(Some);
        Ok(self.limits.get(self.catalog.store(), tenant, read)?.unwrap_or_default())
    }

    /// Records a login. The message of a refusal is stored.
    pub fn login(&self, actor: &Actor, method: &str, refusal: Option<&Error>) {
        let mut entry = Entry::new(self.node, actor, "login", method.to_owned());
        if let Some(refusal) = refusal {
            entry.refuse(refusal);
            if actor.client.token.is_none() && !self.admits_anonymous(actor.tenant) {
                metrics::counter!("lakewright_access_log_dropped_total").increment(1);
                return;
            }
        }
        self.record(actor.tenant, entry);
    }

    fn admits_anonymous(&self, tenant: TenantId) -> bool {
        let mut seen = self.anonymous.lock();
        let minute = cluster_us() / 60_000_000;
        if seen.0 != minute {
            *seen = (minute, HashMap::new());
        }
        let count = seen.1.entry(tenant).or_default();
        *count += 1;
        *count <= MAX_ANONYMOUS
    }

    /// Records a call as a login, unless its token was recently used from the same host.
    pub fn login_once(&self, actor: &Actor) {
        let address = actor.client.address.map(|address| SocketAddr::new(address.ip(), 0));
        let key = Client { address, is_export: false, ..actor.client };
        if self.logins.entry(key).or_insert(()).is_fresh() {
            self.login(actor, "token", None);
        }
    }

    /// Records an API call that returns data.
    pub fn call(&self, actor: &Actor, name: &str, tables: Vec<String>, error: Option<&Error>) {
        let mut entry =
            Entry::new(self.node, actor, entry::kind(actor.client.is_export), name.to_owned());
        entry.tables = tables;
        if let Some(error) = error {
            entry.fail(error);
        }
        self.record(actor.tenant, entry);
    }

    fn record(&self, tenant: TenantId, mut entry: Entry) {
        entry.at = cluster_us();
        self.append(tenant, &entry);
    }

    fn spool(&self, tenant: TenantId) -> Arc<Spool> {
        Arc::clone(self.spools.lock().entry(tenant).or_default())
    }

    fn append(&self, tenant: TenantId, entry: &Entry) {
        let Some(dir) = self.dir.get() else { return };
        if let Err(error) = self.spool(tenant).append(dir, tenant, entry) {
            metrics::counter!("lakewright_access_log_dropped_total").increment(1);
            tracing::error!(target: log::ACTIVITY, %tenant, %error, ?entry, "cannot store an entry of the access log");
        }
    }
}
