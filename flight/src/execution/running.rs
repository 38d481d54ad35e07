//! Admits, queues and cancels the queries of all listeners.

use std::collections::{HashMap, VecDeque};
use std::future::poll_fn;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use lakewright_proto::{Error, ErrorCode, TenantId, reasons};
use lakewright_query::activity::{QueryState, Statement};
use parking_lot::Mutex;
use tokio::sync::watch;
use uuid::Uuid;

use super::slots::Slots;
use crate::session::auth::SqlUser;
use crate::session::store::Caller;
use crate::{Busy, InProgress, Work};

/// Flight SQL limits on this node.
#[derive(Clone, Copy, Debug)]
pub struct FlightLimits {
    /// Maximum number of concurrent queries per tenant.
    pub queries_per_tenant: usize,
    /// Maximum number of queries per tenant that wait to start.
    pub queued_per_tenant: usize,
    /// How long a query waits to start.
    pub queue_timeout: Duration,
    /// Number of idle queries per tenant that do not count towards `queries_per_tenant`.
    pub idle_per_tenant: usize,
    /// How long a transaction with uncommitted changes can be unused.
    pub transaction_timeout: Duration,
    /// Maximum message size in either direction.
    pub message_bytes: usize,
}

impl Default for FlightLimits {
    fn default() -> Self {
        Self {
            queries_per_tenant: 32,
            queued_per_tenant: 256,
            queue_timeout: Duration::from_secs(60),
            idle_per_tenant: 64,
            transaction_timeout: Duration::from_secs(3_600),
            message_bytes: 64 << 20,
        }
    }
}

/// Number of cancelled queries to remember, so that they cannot start later.
const MAX_CANCELLED: usize = 1_024;
/// How long a stopping node still starts queries, for the statements that it is planning.
const PLANNING_GRACE: Duration = Duration::from_secs(2);

#[derive(Default)]
struct State {
    tenants: HashMap<TenantId, Slots>,
    /// A query can have several concurrent fetches, each with a unique number.
    queries: HashMap<Uuid, Vec<(u64, watch::Sender<bool>)>>,
    last: u64,
    cancelled: VecDeque<Uuid>,
    is_closed: bool,
}

/// The running queries of this node.
#[derive(Clone)]
pub(crate) struct RunningQueries {
    limits: FlightLimits,
    state: Arc<Mutex<State>>,
    pub(crate) in_progress: InProgress,
}

/// Registers a query until dropped. The query may run only while it has acquired a slot.
pub(crate) struct QueryPermit {
    tenant: TenantId,
    labels: [(&'static str, String); 1],
    query: Uuid,
    number: u64,
    running: RunningQueries,
    /// The tenant's limit when the query arrived.
    limit: usize,
    has_slot: bool,
    /// Shows the query's state in the list of running queries.
    listed: Option<Statement>,
    cancel: watch::Sender<bool>,
    pub(crate) cancelled: watch::Receiver<bool>,
    pub(crate) active: Busy,
    /// Whether it belongs to a transaction that a stopping node lets finish.
    is_in_transaction: bool,
}

/// What a slot is for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Step {
    Statement,
    /// Its transaction block has already ended, but a stopping node still admits it.
    Commit,
}

/// A query that has a permit and is listed.
pub(crate) struct Slot {
    pub(crate) permit: QueryPermit,
    pub(crate) statement: Statement,
    /// The statement timeout, unless the listener enforces it.
    pub(crate) timeout: Option<Duration>,
}

/// Returns the error for a cancelled query.
pub(crate) fn cancelled() -> Error {
    Error::new(ErrorCode::Cancelled, "the query was cancelled")
}

fn shutting_down() -> Error {
    Error::new(ErrorCode::Unavailable, "the node is shutting down")
}

fn refused(limit: usize, slots: Option<&Slots>, detail: &str) -> Error {
    let remedy = match slots.is_some_and(Slots::has_too_many_idle) {
        true => "close unread results, which count as queries beyond flight.max_idle_cursors",
        false => "retry later",
    };
    let message = format!(
        "the tenant has reached its limit of {limit} concurrent queries, and {detail}; {remedy}"
    );
    Error::new(ErrorCode::ResourceExhausted, message).because(reasons::QUERY_LIMIT, &[])
}

impl RunningQueries {
    pub(crate) fn new(limits: FlightLimits, in_progress: InProgress) -> Self {
        Self { limits, state: Arc::default(), in_progress }
    }

    /// Stops admitting queries outside transactions, and fails those that have not started.
    pub(crate) async fn close(&self) {
        let _ = tokio::time::timeout(PLANNING_GRACE, self.in_progress.finished()).await;
        self.state.lock().is_closed = true;
        self.state.lock().tenants.values_mut().for_each(Slots::wake_all);
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.state.lock().is_closed
    }

    /// Like [`Self::begin`], unless the node is stopping.
    fn begin_for(&self, caller: &Caller, query: Uuid, step: Step) -> Result<QueryPermit, Error> {
        let is_in_transaction = step == Step::Commit || caller.transaction.is_in_progress();
        if self.is_closed() && !is_in_transaction {
            return Err(shutting_down());
        }
        let mut permit = self.begin(caller, query)?;
        permit.is_in_transaction = is_in_transaction;
        Ok(permit)
    }

    /// Registers a query, failing if it was cancelled or the tenant's queue is full.
    fn begin(&self, user: &SqlUser, query: Uuid) -> Result<QueryPermit, Error> {
        let mut state = self.state.lock();
        if state.cancelled.contains(&query) {
            return Err(cancelled());
        }
        let tenant = user.tenant_id;
        let labels = [("tenant", user.slug.clone())];
        let FlightLimits { queries_per_tenant, queued_per_tenant, idle_per_tenant, .. } =
            self.limits;
        let limit =
            user.plan.max_queries.unwrap_or(u64::MAX).min(queries_per_tenant as u64) as usize;
        state.last += 1;
        let number = state.last;
        let slots =
            state.tenants.entry(tenant).or_insert_with(|| Slots::new(&user.slug, idle_per_tenant));
        let is_full = !slots.add(number, limit, queued_per_tenant);
        metrics::counter!("lakewright_queries_refused_total", &labels).increment(is_full.into());
        if is_full {
            return Err(refused(
                limit,
                Some(slots),
                "its queue is full (flight.max_queued_queries)",
            ));
        }
        let (cancel, cancelled) = watch::channel(false);
        state.queries.entry(query).or_default().push((number, cancel.clone()));
        let active = self.in_progress.begin(Work::Statement);
        Ok(QueryPermit {
            tenant,
            labels,
            query,
            number,
            running: self.clone(),
            limit,
            has_slot: false,
            listed: None,
            cancel,
            cancelled,
            active,
            is_in_transaction: false,
        })
    }

    /// Registers a statement that can be cancelled from the list of running queries.
    pub(crate) fn admit(
        &self,
        caller: &Caller,
        query: Uuid,
        statement: Statement,
        timeout: Option<Duration>,
    ) -> Result<Slot, Error> {
        statement.keep();
        let mut permit = self
            .begin_for(caller, query, Step::Statement)
            .inspect_err(|e| statement.finish(Some(e)))?;
        statement.on_cancel(Some(permit.cancel.clone()));
        permit.listed = Some(statement.clone());
        Ok(Slot { permit, statement, timeout })
    }

    /// Waits for a slot for a write. The permit cancels only the wait.
    pub(crate) async fn admit_write(
        &self,
        caller: &Caller,
        step: Step,
        statement: Option<&Statement>,
        timeout: Option<Duration>,
    ) -> Result<QueryPermit, Error> {
        let mut permit = self.begin_for(caller, Uuid::new_v4(), step)?;
        statement.into_iter().for_each(Statement::writes);
        permit.listed = statement.cloned();
        if let Some(statement) = statement {
            statement.on_cancel(Some(permit.cancel.clone()));
        }
        let acquired = permit.acquire(timeout).await;
        if let Some(statement) = statement {
            statement.on_cancel(None);
        }
        acquired?;
        let is_cancelled = *permit.cancelled.borrow();
        if is_cancelled {
            return Err(cancelled());
        }
        Ok(permit)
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

impl QueryPermit {
    /// Waits for the query's first slot, for no longer than the queue's or the statement's timeout.
    pub(crate) async fn acquire(&mut self, timeout: Option<Duration>) -> Result<(), Error> {
        let queue_timeout = self.running.limits.queue_timeout;
        let timeout = timeout.filter(|timeout| *timeout < queue_timeout);
        let stop = until_cancelled(self.cancelled.clone());
        let turn = poll_fn(|cx| match self.poll_acquire(cx) {
            Poll::Pending if !self.is_in_transaction && self.running.is_closed() => {
                Poll::Ready(Err(shutting_down()))
            }
            other => other.map(Ok),
        });
        tokio::select! {
            biased;
            () = stop => return Err(cancelled()),
            acquired = turn => return acquired,
            () = tokio::time::sleep(timeout.unwrap_or(queue_timeout)) => {}
        }
        if timeout.is_some() {
            let message = "the query exceeded statement_timeout while it was queued";
            return Err(Error::new(ErrorCode::ResourceExhausted, message)
                .because(reasons::QUERY_TIMEOUT, &[]));
        }
        metrics::counter!("lakewright_queries_refused_total", &self.labels).increment(1);
        let seconds = queue_timeout.as_secs_f64();
        Err(refused(
            self.limit,
            self.running.state.lock().tenants.get(&self.tenant),
            &format!("the query waited for {seconds} s (flight.queue_timeout)"),
        ))
    }

    /// Is ready when the query has a slot. The caller bounds the wait.
    pub(crate) fn poll_acquire(&mut self, cx: &Context<'_>) -> Poll<()> {
        if self.has_slot {
            return Poll::Ready(());
        }
        let turn = match self.running.state.lock().tenants.get_mut(&self.tenant) {
            Some(slots) => slots.poll_acquire(self.number, cx),
            None => Poll::Ready(()),
        };
        self.has_slot = turn.is_ready();
        self.show(if self.has_slot { QueryState::Running } else { QueryState::Queued });
        turn
    }

    /// Frees the slot while the client is not reading.
    pub(crate) fn release(&mut self) {
        if std::mem::take(&mut self.has_slot) {
            if let Some(slots) = self.running.state.lock().tenants.get_mut(&self.tenant) {
                slots.release(self.number);
            }
            self.show(QueryState::Idle);
        }
    }

    fn show(&self, state: QueryState) {
        if let Some(statement) = &self.listed {
            statement.set_state(state);
        }
    }
}

impl Drop for QueryPermit {
    fn drop(&mut self) {
        let mut state = self.running.state.lock();
        if let Some(slots) = state.tenants.get_mut(&self.tenant) {
            slots.remove(self.number);
            if slots.is_empty() {
                state.tenants.remove(&self.tenant);
            }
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
            is_stale: false,
            may_write: false,
            previewer: None,
        };
        (
            RunningQueries::new(FlightLimits::default(), InProgress::default()),
            user,
            Uuid::from_u128(2),
        )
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
        let first = running.begin(&user, query).unwrap();
        let second = running.begin(&user, query).unwrap();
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
