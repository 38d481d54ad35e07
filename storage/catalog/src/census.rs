//! Measures how close the installation and its largest tenants are to the object limits.

use std::collections::HashMap;

use lakewright_proto::TenantId;
use lakewright_storage::error::Result;

use crate::Catalog;
use crate::apply::limits::{Limit, PACKS, RUNS, TABLES, TENANTS, TOKENS, USERS};
use crate::keyspace::{Counts, Tables, prefix_key};

const LIMITS: [Limit; 6] = [TENANTS, USERS, TOKENS, RUNS, PACKS, TABLES];

/// Usage of one limit.
#[derive(Clone, Copy, Debug)]
pub struct Count {
    /// The object kind, such as `tenants` or `runs`.
    pub kind: &'static str,
    /// The highest count of any tenant, or the installation's count.
    pub used: u64,
    /// The maximum allowed.
    pub limit: u64,
}

/// The most recent object counts.
#[derive(Default)]
pub struct Census {
    /// The catalog version of the counts.
    seen: u64,
    /// Tables have no stored count, so those of a tenant are counted when it has changed.
    tables: HashMap<TenantId, u64>,
    /// The highest count by limit name.
    max_count: HashMap<String, u64>,
}

impl Census {
    /// Updates the counts if the catalog has changed, without blocking commits.
    pub fn take(&mut self, catalog: &Catalog) -> Result<()> {
        let (version, changed) = {
            let view = catalog.view();
            (view.version()?, view.store().tenants_changed_after(self.seen))
        };
        if version == self.seen {
            return Ok(());
        }
        if changed.is_none() {
            self.tables.clear();
        }
        for tenant in changed.map_or_else(|| catalog.tenants(), Ok)? {
            match catalog.view().store().head(&prefix_key::<Tables>(&tenant), usize::MAX)?.len() {
                0 => self.tables.remove(&tenant),
                tables => self.tables.insert(tenant, tables as u64),
            };
        }
        let tables = self.tables.values().copied().max().unwrap_or(0);
        let mut max_count = HashMap::from([(TABLES.name.to_owned(), tables)]);
        catalog.each::<Counts>(&(), |(_, name), count| {
            let max_count = max_count.entry(name).or_default();
            *max_count = count.max(*max_count);
        })?;
        self.seen = version;
        self.max_count = max_count;
        Ok(())
    }

    /// Returns each limit with its highest usage.
    pub fn counts(&self) -> [Count; LIMITS.len()] {
        LIMITS.map(|Limit { name, max_count: limit, .. }| Count {
            kind: name,
            used: self.max_count.get(name).copied().unwrap_or(0),
            limit,
        })
    }
}
