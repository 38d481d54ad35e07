//! Which tenants have changed since a catalog version: whoever looks after all of them looks at
//! those alone. It is remembered by this process, about 50 bytes a tenant; after a start all of
//! them have changed.

use std::collections::HashMap;

use lakewright_proto::TenantId;
use parking_lot::Mutex;
use uuid::Uuid;

use crate::catalog::keyspace::{
    Connectors, KeySpace, Nodes, OpenRuns, PackPins, Runs, Sinks, Tables, Tenants,
};

/// Spaces whose keys begin with a tenant, and that say what there is to do for it.
const OF_TENANTS: [u8; 7] = [
    Tenants::PREFIX,
    Connectors::PREFIX,
    PackPins::PREFIX,
    Runs::PREFIX,
    OpenRuns::PREFIX,
    Tables::PREFIX,
    Sinks::PREFIX,
];

/// The last change of each tenant.
#[derive(Default)]
pub(crate) struct Changed(Mutex<Last>);

#[derive(Default)]
struct Last {
    /// All count as changed by this version: a start, a snapshot, another set of nodes.
    all: u64,
    tenants: HashMap<TenantId, u64>,
}

impl Changed {
    /// Everything may be different.
    pub fn all(&self, version: u64) {
        let mut last = self.0.lock();
        last.all = version;
        last.tenants.clear();
    }

    /// Takes the changed keys of an entry.
    pub fn note<'a>(&self, keys: impl Iterator<Item = &'a [u8]>, version: u64) {
        let mut last = self.0.lock();
        for key in keys {
            match key.split_first() {
                Some((&Nodes::PREFIX, _)) => {
                    last.all = version;
                    last.tenants.clear();
                }
                Some((prefix, rest)) if OF_TENANTS.contains(prefix) => {
                    if let Some(id) = rest.first_chunk::<16>() {
                        last.tenants.insert(TenantId(Uuid::from_bytes(*id)), version);
                    }
                }
                _ => {}
            }
        }
    }

    /// Tenants that have changed after a version; none: all may have.
    pub fn after(&self, version: u64) -> Option<Vec<TenantId>> {
        let last = self.0.lock();
        (version >= last.all && version > 0).then(|| {
            last.tenants.iter().filter(|(_, at)| **at > version).map(|(id, _)| *id).collect()
        })
    }
}
