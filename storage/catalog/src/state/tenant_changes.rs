//! Tracks changed tenants so that supervisors can skip the others. This takes about 50 bytes of
//! memory per tenant. After a restart, all tenants count as changed.

use std::collections::HashMap;

use lakewright_proto::TenantId;
use parking_lot::Mutex;
use uuid::Uuid;

use crate::keyspace::{Space, Wakes};

/// The last change of each tenant.
#[derive(Default)]
pub(crate) struct TenantChanges(Mutex<ChangeVersions>);

#[derive(Default)]
struct ChangeVersions {
    /// Version of the last restart, snapshot, node or site change, which affect all tenants.
    all: u64,
    tenants: HashMap<TenantId, u64>,
}

impl TenantChanges {
    /// Marks all tenants as changed.
    pub fn all(&self, version: u64) {
        let mut last = self.0.lock();
        last.all = version;
        last.tenants.clear();
    }

    /// Records an entry's changed keys.
    pub fn note<'a>(&self, keys: impl Iterator<Item = &'a [u8]>, version: u64) {
        let mut last = self.0.lock();
        for key in keys {
            match Space::of(key).map(|space| space.wakes) {
                Some(Wakes::Everyone) => {
                    last.all = version;
                    last.tenants.clear();
                }
                Some(Wakes::Tenant) => {
                    if let Some(id) = key[1..].first_chunk::<16>() {
                        last.tenants.insert(TenantId(Uuid::from_bytes(*id)), version);
                    }
                }
                Some(Wakes::Nobody) | None => {}
            }
        }
    }

    /// Returns the tenants changed after `version`, or `None` if any may have changed.
    pub fn after(&self, version: u64) -> Option<Vec<TenantId>> {
        let last = self.0.lock();
        (version >= last.all && version > 0).then(|| {
            last.tenants.iter().filter(|(_, at)| **at > version).map(|(id, _)| *id).collect()
        })
    }
}
