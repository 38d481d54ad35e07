//! The open transactions of Flight SQL clients, which can outlive their connections.

use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use lakewright_proto::{Error, ErrorCode, NodeId, TenantId, UserId};
use parking_lot::Mutex;
use tokio_util::task::AbortOnDropHandle;
use uuid::Uuid;

use super::cache::IDLE;
use super::control::{Hold, Origin, Transaction, TransactionId};
use super::store::{Caller, Session};

/// Maximum number of transactions per tenant. The least recently used without changes is evicted.
const MAX_OPEN: usize = 4_096;
/// Maximum number of transactions per tenant that have changes.
const MAX_HELD: usize = 256;

struct Entry {
    transaction: Arc<Transaction>,
    session: Weak<Session>,
    used: Instant,
}

#[derive(Default)]
struct Tenant {
    /// By user and series.
    open: HashMap<(UserId, Uuid), Entry>,
    /// Each [`Hold`] has a copy.
    shares: Arc<()>,
}

#[derive(Default)]
pub(crate) struct Transactions(Mutex<HashMap<TenantId, Tenant>>);

impl Transactions {
    /// Begins a driver's transaction.
    pub(crate) fn begin(&self, caller: &Caller, node: NodeId) -> TransactionId {
        let ended = caller.state.ended_series.lock().take();
        let is_free = |series: &Uuid| self.get(caller.tenant_id, caller.user_id, *series).is_none();
        let series = ended.filter(is_free).unwrap_or_else(Uuid::new_v4);
        let id = TransactionId { series, own: Uuid::now_v7(), node };
        self.open(caller, id, None);
        id
    }

    /// Makes the transaction with this ID the one that the caller's driver is in.
    pub(crate) fn open(&self, caller: &Caller, id: TransactionId, now_us: Option<i64>) {
        let mut all = self.0.lock();
        let open = &mut all.entry(caller.tenant_id).or_default().open;
        let is_held = |entry: &Entry| entry.transaction.state.lock().hold.is_some();
        open.retain(|_, entry| entry.used.elapsed() < IDLE || entry.session.strong_count() > 0);
        if open.len() >= MAX_OPEN {
            let free = open.iter().filter(|(_, entry)| !is_held(entry));
            let oldest =
                free.min_by_key(|(_, entry)| (entry.session.strong_count() > 0, entry.used));
            if let Some(key) = oldest.map(|(key, _)| *key) {
                open.remove(&key);
            }
        }
        let transaction = Transaction::beside(&caller.state.transaction, Origin::Driver(id));
        transaction.state.lock().now_us = now_us;
        *caller.state.begun.lock() = Some(id);
        let session = Arc::downgrade(&caller.state);
        let entry = Entry { transaction, session, used: Instant::now() };
        open.entry((caller.user_id, id.series)).or_insert(entry);
    }

    /// Returns a user's open transaction of a series, without using it.
    pub(crate) fn get(
        &self,
        tenant: TenantId,
        user: UserId,
        series: Uuid,
    ) -> Option<Arc<Transaction>> {
        Some(Arc::clone(&self.0.lock().get(&tenant)?.open.get(&(user, series))?.transaction))
    }

    /// Returns the caller's open transaction of a series.
    pub(crate) fn find(&self, caller: &Caller, series: Uuid) -> Option<Arc<Transaction>> {
        let mut all = self.0.lock();
        let entry = all.get_mut(&caller.tenant_id)?.open.get_mut(&(caller.user_id, series))?;
        entry.used = Instant::now();
        entry.session = Arc::downgrade(&caller.state);
        entry.transaction.follow(&caller.state.transaction);
        Some(Arc::clone(&entry.transaction))
    }

    /// Forgets the caller's transaction.
    pub(crate) fn end(&self, caller: &Caller) {
        let Some(id) = caller.transaction.id() else { return };
        *caller.state.ended_series.lock() = Some(id.series);
        self.remove(caller, |entry| Arc::ptr_eq(&entry.transaction, &caller.transaction));
    }

    /// Discards the transactions of the caller's session.
    pub(crate) fn close(&self, caller: &Caller) {
        self.remove(caller, |entry| entry.session.as_ptr() == Arc::as_ptr(&caller.state));
    }

    fn remove(&self, caller: &Caller, is_over: impl Fn(&Entry) -> bool) {
        let mut all = self.0.lock();
        if let Some(tenant) = all.get_mut(&caller.tenant_id) {
            tenant.open.retain(|_, entry| !is_over(entry));
        }
        all.retain(|_, tenant| !tenant.open.is_empty() || Arc::strong_count(&tenant.shares) > 1);
    }

    /// Lets the caller's transaction hold changes, until it is unused for `timeout`.
    pub(crate) fn hold(
        &self,
        caller: &Caller,
        timeout: Duration,
        busy: crate::Busy,
    ) -> Result<Hold, Error> {
        let mut all = self.0.lock();
        let shares = &all.entry(caller.tenant_id).or_default().shares;
        if Arc::strong_count(shares) > MAX_HELD {
            let message = format!(
                "the tenant has {MAX_HELD} Flight SQL transactions with uncommitted changes; end some"
            );
            return Err(Error::new(ErrorCode::ResourceExhausted, message));
        }
        let transaction = Arc::downgrade(&caller.transaction);
        let timer = tokio::spawn(async move {
            let mut left = Some(timeout);
            while let Some(time) = left {
                tokio::time::sleep(time).await;
                left = transaction.upgrade().and_then(|open| open.expire(timeout));
            }
        });
        Ok(Hold { _share: Arc::clone(shares), _busy: busy, _timer: AbortOnDropHandle::new(timer) })
    }
}
