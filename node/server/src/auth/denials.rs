//! Records denied calls in the audit log.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use lakewright_catalog::Catalog;
use lakewright_catalog::command::Command;
use lakewright_proto::{Error, ErrorCode, UserId};
use parking_lot::Mutex;

use super::Principal;

/// Audited denials per user, node and hour. The audit log is bounded, so without this limit a
/// client that retries in a loop would evict its other entries.
const DENIALS_PER_HOUR: u32 = 60;
const HOUR: Duration = Duration::from_secs(3_600);

/// The denials of each user in the current hour.
struct Budget {
    since: Instant,
    used: HashMap<UserId, u32>,
}

impl Budget {
    fn take(&mut self, user: UserId, now: Instant) -> bool {
        if now.duration_since(self.since) >= HOUR {
            *self = Self { since: now, used: HashMap::new() };
        }
        let used = self.used.entry(user).or_default();
        *used = used.saturating_add(1);
        *used <= DENIALS_PER_HOUR
    }
}

/// Audits the calls that this node denies.
pub struct DenialLog {
    catalog: Catalog,
    budget: Mutex<Budget>,
}

impl DenialLog {
    /// Creates a log that writes to `catalog`.
    pub fn new(catalog: Catalog) -> Self {
        Self { catalog, budget: Mutex::new(Budget { since: Instant::now(), used: HashMap::new() }) }
    }

    /// Returns `result` unchanged, and records it in the background if it is a denial.
    pub fn audit<T>(
        &self,
        by: &Principal,
        call: &str,
        result: Result<T, Error>,
    ) -> Result<T, Error> {
        result.inspect_err(|e| {
            if e.code == ErrorCode::PermissionDenied {
                self.record(by, call, &e.message);
            }
        })
    }

    fn record(&self, by: &Principal, call: &str, why: &str) {
        tracing::warn!(tenant = by.tenant_slug, principal = by.email, call, "call denied");
        if !self.budget.lock().take(by.user_id, Instant::now()) {
            return;
        }
        let command = Command::NoteDenial {
            tenant: by.tenant_id,
            call: call.to_owned(),
            why: why.to_owned(),
        };
        let catalog = self.catalog.clone();
        let email = by.logged_name();
        tokio::spawn(async move {
            // The catalog refuses the command, which marks the audit entry as refused.
            let failure = catalog.propose(&email, command).await.err().map(Error::from);
            if let Some(e) = failure.filter(|e| e.code != ErrorCode::PermissionDenied) {
                tracing::warn!(error = %e, "cannot audit a denied call");
            }
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_user_has_an_hourly_budget() {
        let start = Instant::now();
        let noisy = UserId::generate();
        let other = UserId::generate();
        let mut budget = Budget { since: start, used: HashMap::new() };
        assert!((0..DENIALS_PER_HOUR).all(|_| budget.take(noisy, start)));
        assert!(!budget.take(noisy, start + HOUR / 2));
        assert!(budget.take(other, start + HOUR / 2));
        assert!(budget.take(noisy, start + HOUR));
    }
}
