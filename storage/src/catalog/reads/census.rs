//! How near the installation and its fullest tenants are to the limits on their numbers.

use std::collections::HashMap;

use lakewright_proto::TenantId;

use crate::catalog::apply::limits::{Limit, PACKS, RUNS, TABLES, TENANTS, TOKENS, USERS};
use crate::catalog::keyspace::{prefix_key, Counts, Tables};
use crate::catalog::Catalog;
use crate::error::Result;

const LIMITS: [Limit; 6] = [TENANTS, USERS, TOKENS, RUNS, PACKS, TABLES];

/// How many of a kind there are.
#[derive(Clone, Copy, Debug)]
pub struct Count {
    /// As `tenants` or `runs`.
    pub kind: &'static str,
    /// Of whoever has most.
    pub used: u64,
    /// How many there may be.
    pub limit: u64,
}

/// What was counted last.
#[derive(Default)]
pub struct Census {
    /// The catalog version that it is of.
    seen: u64,
    /// Tables have no stored count, so those of a tenant are counted when it has changed.
    tables: HashMap<TenantId, u64>,
    /// By the name of a limit.
    most: HashMap<String, u64>,
}

impl Census {
    /// Counts again where the catalog has changed. Commits go on meanwhile.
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
        let mut most = HashMap::from([(TABLES.name.to_owned(), tables)]);
        catalog.each::<Counts>(&(), |(_, name), count| {
            let most = most.entry(name).or_default();
            *most = count.max(*most);
        })?;
        (self.seen, self.most) = (version, most);
        Ok(())
    }

    /// Each limit, with the number of whoever has most.
    pub fn counts(&self) -> [Count; LIMITS.len()] {
        LIMITS.map(|Limit { name, most: limit, .. }| Count {
            kind: name,
            used: self.most.get(name).copied().unwrap_or(0),
            limit,
        })
    }
}
