//! The sessions that clients name with a cookie.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_proto::{TenantId, UserId};
use parking_lot::Mutex;
use uuid::Uuid;

use super::store::{Caller, Session};

/// Maximum number of sessions per tenant with a complete copy, and of those without one.
const MAX_SESSIONS: usize = 1_000;
/// Session idle timeout.
pub(super) const IDLE: Duration = Duration::from_secs(24 * 3_600);

/// What the client's cookie says about a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ClientCopy {
    /// Everything, so the client does not notice an eviction.
    Complete,
    /// Too little to restore it.
    Partial,
    /// An earlier state. The session must outlast the catalog's record of that, so it does not expire.
    Outdated,
}

struct Entry {
    session: Arc<Session>,
    copy: ClientCopy,
    used: Instant,
}

impl Entry {
    fn is_live(&self) -> bool {
        self.copy == ClientCopy::Outdated || self.used.elapsed() < IDLE
    }
}

type OfTenant = HashMap<(UserId, Uuid), Entry>;

/// This node's sessions. The least recently used is evicted.
#[derive(Default)]
pub(crate) struct Sessions(Mutex<HashMap<TenantId, OfTenant>>);

impl Sessions {
    pub(crate) fn find(
        &self,
        tenant: TenantId,
        user: UserId,
        id: Uuid,
    ) -> Option<(Arc<Session>, ClientCopy)> {
        let mut all = self.0.lock();
        let entry = all.get_mut(&tenant)?.get_mut(&(user, id)).filter(|entry| entry.is_live())?;
        entry.used = Instant::now();
        Some((Arc::clone(&entry.session), entry.copy))
    }

    /// Keeps the caller's session, unless another call has restored it first. Returns the one kept.
    pub(crate) fn keep(&self, caller: &Caller, copy: ClientCopy) -> Arc<Session> {
        let mut all = self.0.lock();
        let key = (caller.user_id, caller.state.id);
        let tenant_entries = all.entry(caller.tenant_id).or_default();
        if let Some(entry) = tenant_entries.get_mut(&key).filter(|entry| entry.is_live()) {
            entry.copy = copy;
            entry.used = Instant::now();
            return Arc::clone(&entry.session);
        }
        tenant_entries.retain(|_, entry| entry.is_live());
        let is_complete = |copy| copy == ClientCopy::Complete;
        loop {
            let alike = tenant_entries
                .iter()
                .filter(|(_, cached)| is_complete(cached.copy) == is_complete(copy));
            let oldest = alike.clone().min_by_key(|(_, entry)| entry.used).map(|(key, _)| *key);
            match oldest.filter(|_| alike.count() >= MAX_SESSIONS) {
                Some(oldest) => tenant_entries.remove(&oldest),
                None => break,
            };
        }
        tenant_entries
            .insert(key, Entry { session: Arc::clone(&caller.state), copy, used: Instant::now() });
        Arc::clone(&caller.state)
    }

    pub(crate) fn remove(&self, caller: &Caller) {
        if let Some(tenant_entries) = self.0.lock().get_mut(&caller.tenant_id) {
            tenant_entries.remove(&(caller.user_id, caller.state.id));
        }
    }
}

#[cfg(test)]
mod tests {
    //! Tests of the isolation and eviction of sessions.

    use super::*;
    use crate::session::auth::SqlUser;

    fn caller(user: u128) -> Caller {
        let who = SqlUser {
            tenant_id: TenantId(Uuid::from_u128(1)),
            slug: "acme".into(),
            principal: "ann@acme.com".into(),
            user_id: UserId(Uuid::from_u128(user)),
            hidden: Vec::new(),
            client: Default::default(),
            plan: Default::default(),
            rights: None,
            may_send: false,
            is_stale: false,
            may_write: false,
            previewer: None,
        };
        Caller::new(who, Arc::default())
    }

    fn has(all: &Sessions, user: &Caller, of: &Caller) -> bool {
        all.find(user.tenant_id, user.user_id, of.state.id).is_some()
    }

    #[test]
    fn session_is_found_only_for_its_user() {
        let all = Sessions::default();
        let ann = caller(1);
        all.keep(&ann, ClientCopy::Partial);
        assert!(has(&all, &ann, &ann));
        assert!(!has(&all, &caller(2), &ann));
        all.remove(&ann);
        assert!(!has(&all, &ann, &ann));
    }

    #[test]
    fn sessions_that_can_be_restored_do_not_evict_the_others() {
        let all = Sessions::default();
        let first = caller(1);
        all.keep(&first, ClientCopy::Partial);
        for (copy, stays) in [(ClientCopy::Complete, true), (ClientCopy::Partial, false)] {
            for _ in 0..=MAX_SESSIONS {
                all.keep(&caller(1), copy);
            }
            assert_eq!(has(&all, &first, &first), stays);
        }
        assert_eq!(all.0.lock()[&first.tenant_id].len(), 2 * MAX_SESSIONS);
    }
}
