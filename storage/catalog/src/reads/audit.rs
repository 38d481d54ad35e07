//! Reading the audit log: newest first, in pages, so that no reader holds the catalog for long.

use std::collections::BTreeMap;

use lakewright_proto::TenantId;
use lakewright_storage::error::Result;

use crate::keyspace::{Audit, AuditDays, AuditOf, AuditTallies};
use crate::records::{AuditDay, AuditEntry};
use crate::state::store::CatalogStore;
use crate::state::view::{Read, View};

/// Entries read in one view.
const SLICE: usize = 1_024;

const DAY_US: u64 = lakewright_proto::time::DAY_US.unsigned_abs();

/// Counts by UTC day and kind.
type Days = BTreeMap<(u32, String), AuditDay>;

impl CatalogStore {
    /// Returns the actions of a tenant's users by UTC day and kind, including entries from before
    /// an upgrade that the stored counts do not cover yet.
    pub fn audit_days(&self, tenant: TenantId) -> Result<Days> {
        let view = self.view();
        let stored = view.scan::<AuditDays>(&tenant)?.into_iter();
        let mut days: Days = stored.map(|((_, day, kind), n)| ((day, kind), n)).collect();
        let next = view.get::<AuditTallies>(&tenant)?.unwrap_or_default().next;
        self.count_entries(view, tenant, (next, u64::MAX), &mut days)?;
        Ok(days)
    }

    /// Returns the counts as of a catalog time, or `None` if that needs entries that were pruned.
    pub fn audit_days_at(&self, tenant: TenantId, at: i64) -> Result<Option<Days>> {
        let at = u64::try_from(at).unwrap_or(0);
        let day = at / DAY_US;
        let start = at - at % DAY_US;
        let mut days = self.audit_days(tenant)?;
        days.retain(|key, _| u64::from(key.0) <= day);
        if at + 1 == start + DAY_US {
            return Ok(Some(days));
        }
        let stored: u64 = days.values().map(|counts| counts.actions).sum();
        days.retain(|key, _| u64::from(key.0) < day);
        let mut later = Days::new();
        self.count_entries(self.view(), tenant, (start, at), &mut days)?;
        self.count_entries(self.view(), tenant, (at + 1, start + DAY_US - 1), &mut later)?;
        let counted: u64 = days.values().chain(later.values()).map(|counts| counts.actions).sum();
        Ok((counted >= stored).then_some(days))
    }

    /// Counts the entries in an inclusive range of catalog times, renewing the view between slices.
    fn count_entries<'a>(
        &'a self,
        mut view: View<'a>,
        tenant: TenantId,
        (mut from, to): (u64, u64),
        days: &mut Days,
    ) -> Result<()> {
        loop {
            let slice = view.between::<AuditOf>(&(tenant, from), &(tenant, to), SLICE)?;
            for ((_, at), ()) in &slice {
                from = at + 1;
                let Some(entry) = view.get::<Audit>(at)? else { continue };
                if let Some(key) = entry.day_and_kind() {
                    days.entry(key).or_default().count(&entry);
                }
            }
            if slice.len() < SLICE || from > to {
                return Ok(());
            }
            drop(view);
            view = self.view();
        }
    }
}

impl View<'_> {
    /// Returns the catalog version at which a tenant's daily counts last changed, or 0.
    pub fn audit_days_version(&self, tenant: TenantId) -> Result<u64> {
        Ok(self.get::<AuditTallies>(&tenant)?.unwrap_or_default().version)
    }

    /// Returns up to `limit` entries before a catalog time (microseconds since 1970), newest first,
    /// for one tenant or all. Each costs two lookups. Pass the last entry's time to get the next
    /// page.
    pub fn audit(
        &self,
        tenant: Option<TenantId>,
        before: u64,
        limit: usize,
    ) -> Result<Vec<AuditEntry>> {
        let mut entries = Vec::new();
        let mut before = before;
        while let (true, Some(to)) = (entries.len() < limit, before.checked_sub(1)) {
            let entry = match tenant {
                Some(id) => match self.previous::<AuditOf>(&id, &(id, to))? {
                    Some(((_, at), ())) => self.get::<Audit>(&at)?.map(|entry| (at, entry)),
                    None => None,
                },
                None => self.previous::<Audit>(&(), &to)?,
            };
            let Some((at, entry)) = entry else { break };
            before = at;
            entries.push(entry);
        }
        Ok(entries)
    }
}
