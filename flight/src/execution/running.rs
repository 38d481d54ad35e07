//! Per-tenant query concurrency limits and cancellation.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use lakewright_proto::{reasons, Error, ErrorCode, TenantId};
use lakewright_query::activity::Statement;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio_util::task::task_tracker::{TaskTracker, TaskTrackerToken};
use uuid::Uuid;

use crate::session::auth::SqlUser;

/// Flight SQL limits on this node.
#[derive(Clone, Copy, Debug)]
pub struct FlightLimits {
    /// Maximum number of concurrent queries per tenant.
    pub queries_per_tenant: usize,
    /// Maximum message size in either direction.
    pub message_bytes: usize,
}

impl Default for FlightLimits {
    fn default() -> Self {
        Self { queries_per_tenant: 32, message_bytes: 64 << 20 }
    }
}

/// Number of cancelled queries to remember, so that they cannot start later.
const MAX_CANCELLED: usize = 1_024;
/// How long a stopping node still starts queries, for the statements that it is planning.
const PLANNING_GRACE: Duration = Duration::from_secs(2);

#[derive(Default)]
struct State {
    /// The number of running queries.
    tenants: HashMap<TenantId, usize>,
    /// A query can have several concurrent fetches, each with a unique number.
    queries: HashMap<Uuid, Vec<(u64, watch::Sender<bool>)>>,
    last: u64,
    cancelled: VecDeque<Uuid>,
    is_closed: bool,
}

/// The running queries of this node.
#[derive(Clone)]
pub(crate) struct RunningQueries {
    per_tenant: usize,
    state: Arc<Mutex<State>>,
    /// The queries and responses that shutdown waits for.
    pub(crate) active: TaskTracker,
}

/// Registers a running query until dropped.
pub(crate) struct QueryPermit {
    tenant: TenantId,
    labels: [(&'static str, String); 1],
    query: Uuid,
    number: u64,
    running: RunningQueries,
    cancel: watch::Sender<bool>,
    pub(crate) cancelled: watch::Receiver<bool>,
    pub(crate) active: TaskTrackerToken,
}

/// A query that has a permit and is listed.
pub(crate) struct Slot {
    pub(crate) permit: QueryPermit,
    pub(crate) statement: Statement,
}

/// Returns the error for a cancelled query.
pub(crate) fn cancelled() -> Error {
    Error::new(ErrorCode::Cancelled, "the query was cancelled")
}

impl RunningQueries {
    pub(crate) fn new(per_tenant: usize) -> Self {
        Self { per_tenant, state: Arc::default(), active: TaskTracker::new() }
    }

    /// Stops admitting queries, and waits for those in progress.
    pub(crate) async fn close(&self) {
        self.active.close();
        let _ = tokio::time::timeout(PLANNING_GRACE, self.active.wait()).await;
        self.state.lock().is_closed = true;
        self.active.wait().await;
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.state.lock().is_closed
    }

    /// Registers a query, failing if it was cancelled or the tenant is at its limit.
    pub(crate) fn begin(&self, user: &SqlUser, query: Uuid) -> Result<QueryPermit, Error> {
        let mut state = self.state.lock();
        if state.is_closed {
            return Err(Error::new(ErrorCode::Unavailable, "the node is shutting down"));
        }
        if state.cancelled.contains(&query) {
            return Err(cancelled());
        }
        let (tenant, labels) = (user.tenant_id, [("tenant", user.slug.clone())]);
        let count = state.tenants.entry(tenant).or_default();
        let limit = user.plan.max_queries.unwrap_or(u64::MAX).min(self.per_tenant as u64);
        let is_full = *count as u64 >= limit;
        metrics::counter!("lakewright_queries_refused_total", &labels).increment(is_full.into());
        if is_full {
            let message = format!(
                "the tenant has reached its limit of {limit} concurrent queries; retry when one \
                 finishes"
            );
            return Err(Error::new(ErrorCode::ResourceExhausted, message)
                .because(reasons::QUERY_LIMIT, &[]));
        }
        *count += 1;
        metrics::gauge!("lakewright_queries_running", &labels).set(*count as f64);
        let (cancel, cancelled) = watch::channel(false);
        state.last += 1;
        let number = state.last;
        state.queries.entry(query).or_default().push((number, cancel.clone()));
        let active = self.active.token();
        Ok(QueryPermit {
            tenant,
            labels,
            query,
            number,
            running: self.clone(),
            cancel,
            cancelled,
            active,
        })
    }

    /// Like [`Self::begin`], for a statement that can be cancelled from the list of running queries.
    pub(crate) fn admit(
        &self,
        user: &SqlUser,
        query: Uuid,
        statement: Statement,
    ) -> Result<Slot, Error> {
        statement.keep();
        let permit = self.begin(user, query).inspect_err(|e| statement.finish(Some(e)))?;
        statement.on_cancel(permit.cancel.clone());
        Ok(Slot { permit, statement })
    }

    /// Cancels a running or future execution of a query.
    pub(crate) fn cancel(&self, query: Uuid) {
        let mut state = self.state.lock();
        for (_, sender) in state.queries.get(&query).into_iter().flatten() {
            sender.send_replace(true);
        }
        if !state.cancelled.contains(&query) {
            state.cancelled.push_back(query);
            if state.cancelled.len() > MAX_CANCELLED {
                state.cancelled.pop_front();
            }
        }
    }
}

impl Drop for QueryPermit {
    fn drop(&mut self) {
        let mut state = self.running.state.lock();
        if let Some(count) = state.tenants.get_mut(&self.tenant) {
            *count -= 1;
            metrics::gauge!("lakewright_queries_running", &self.labels).set(*count as f64);
        }
        let Some(fetches) = state.queries.get_mut(&self.query) else { return };
        fetches.retain(|(number, _)| *number != self.number);
        if fetches.is_empty() {
            state.queries.remove(&self.query);
        }
    }
}

/// Waits for cancellation. Never resolves if the query finishes normally.
pub(crate) async fn until_cancelled(mut cancelled: watch::Receiver<bool>) {
    if cancelled.wait_for(|c| *c).await.is_err() {
        std::future::pending::<()>().await;
    }
}

#[cfg(test)]
mod tests {
    //! Tests of cancellation with concurrent fetches.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use futures::FutureExt as _;

    use super::*;

    fn running() -> (RunningQueries, SqlUser, Uuid) {
        let user = SqlUser {
            tenant_id: TenantId(Uuid::nil()),
            slug: "acme".into(),
            principal: "ann@acme.com".into(),
            user_id: lakewright_proto::UserId(Uuid::nil()),
            hidden: Vec::new(),
            client: Default::default(),
            plan: Default::default(),
            rights: None,
            may_send: false,
        };
        (RunningQueries::new(4), user, Uuid::from_u128(2))
    }

    #[test]
    fn fetching_a_query_again_cancels_neither_fetch() {
        let (running, user, query) = running();
        let first = running.begin(&user, query).unwrap();
        let second = running.begin(&user, query).unwrap();
        assert!(first.cancelled.has_changed().is_ok(), "the first fetch must remain cancellable");
        drop(first);
        assert!(second.cancelled.has_changed().is_ok(), "the second fetch must remain cancellable");
        assert!(until_cancelled(second.cancelled.clone()).now_or_never().is_none());
        running.cancel(query);
        assert!(until_cancelled(second.cancelled.clone()).now_or_never().is_some());
    }

    #[test]
    fn cancelling_ends_all_fetches_of_a_query() {
        let (running, user, query) = running();
        let (first, second) =
            (running.begin(&user, query).unwrap(), running.begin(&user, query).unwrap());
        running.cancel(query);
        assert!(*first.cancelled.borrow() && *second.cancelled.borrow());
        assert!(running.begin(&user, query).is_err());
    }

    #[test]
    fn a_query_that_ended_was_not_cancelled() {
        let (running, user, query) = running();
        let slot = running.begin(&user, query).unwrap();
        let receiver = slot.cancelled.clone();
        drop(slot);
        assert!(until_cancelled(receiver).now_or_never().is_none());
        assert!(running.state.lock().queries.is_empty(), "the query must be unregistered");
    }
}
