//! The statements and PostgreSQL connections of this node.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Instant;

use lakewright_proto::{Error, ErrorCode, TenantId, invalid, reasons};
use lakewright_storage::clock::cluster_us;
use parking_lot::Mutex;
use tokio::sync::watch;
use tracing::Span;
use uuid::Uuid;

use super::entry::{Entry, kind};
use super::peers::{Response, Target};
use super::redact::{head, redact};
use super::reports::{ConnectionInfo, QueryInfo, QueryState};
use super::{Activity, Actor};
use crate::execution::log;

/// Bounds the text that a statement keeps and that is tokenized.
const MAX_SQL_BYTES: usize = 64 << 10;

#[derive(Default)]
pub(super) struct Running {
    /// In the order of their start.
    statements: BTreeMap<Uuid, Arc<State>>,
    connections: HashMap<(TenantId, i32), Backend>,
}

struct Backend {
    info: ConnectionInfo,
    /// The key of its cancel requests.
    secret: i32,
    cancel: watch::Sender<()>,
}

struct State {
    id: Uuid,
    pid: i32,
    actor: Actor,
    sql: String,
    started_at: i64,
    began: Instant,
    span: Span,
    progress: Mutex<Progress>,
}

#[derive(Default)]
struct Progress {
    /// `None` for statements such as `SET`, which are recorded only if they fail.
    tables: Option<BTreeSet<String>>,
    rows: u64,
    state: QueryState,
    is_export: bool,
    is_complete: bool,
    error: Option<Error>,
    cancel: Option<watch::Sender<bool>>,
    /// Its text without literals, once its names are known not to be wrongly quoted values.
    text: Option<String>,
    /// Its place among the unfinished entries.
    slot: Option<u64>,
}

/// Lists a statement until its last clone is dropped, and then records it.
#[derive(Clone)]
pub struct Statement(Arc<Listed>);

struct Listed(Arc<Activity>, Arc<State>);

impl Listed {
    fn entry(&self, progress: &Progress) -> Entry {
        let Self(activity, state) = self;
        let text = match (&progress.text, &progress.error) {
            (Some(text), None) => text.clone(),
            (_, error) => redact(&state.sql, error.as_ref()),
        };
        let kind = kind(progress.is_export || state.actor.client.is_export);
        let mut entry = Entry::new(activity.node, &state.actor, kind, text);
        entry.id = state.id;
        entry.tables = progress.tables.iter().flatten().cloned().collect();
        entry
    }

    /// Stores the entry that the statement gets if the process is killed.
    fn save(&self, mut entry: Entry, slot: &mut Option<u64>) {
        let Self(activity, state) = self;
        let Some(unfinished) = activity.unfinished.get() else { return };
        entry.at = state.started_at;
        entry.interrupt();
        if let Err(error) = unfinished.put(slot, state.actor.tenant, &entry) {
            tracing::error!(target: log::ACTIVITY_RUNNING, %error, query = %state.id, "the access log cannot store a running statement");
        }
    }
}

impl Statement {
    fn progress(&self) -> parking_lot::MutexGuard<'_, Progress> {
        let Listed(_, state) = &*self.0;
        state.progress.lock()
    }

    /// Returns the span of its log events.
    pub fn span(&self) -> Span {
        let Listed(_, state) = &*self.0;
        state.span.clone()
    }

    /// Marks it as more than a change of the session, so that it is recorded if it succeeds.
    pub fn keep(&self) {
        self.progress().tables.get_or_insert_default();
    }

    /// Notes the tables that it reads, and keeps it.
    pub fn reads(&self, relations: &BTreeSet<String>) {
        let Listed(_, state) = &*self.0;
        let mut progress = self.progress();
        progress.tables.get_or_insert_default().extend(relations.iter().cloned());
        progress.text.get_or_insert_with(|| redact(&state.sql, None));
        let entry = self.0.entry(&progress);
        self.0.save(entry, &mut progress.slot);
    }

    /// Notes that it starts to write. A kill records it without its names, which are not resolved yet.
    pub fn writes(&self) {
        let error = Some(invalid("").because(reasons::UNDEFINED_COLUMN, &[]));
        let mut progress = self.progress();
        if progress.slot.is_none() {
            let entry = self.0.entry(&Progress { error, ..Progress::default() });
            self.0.save(entry, &mut progress.slot);
        }
    }

    /// Marks it as an export.
    pub fn exports(&self) {
        self.progress().is_export = true;
    }

    /// Counts returned rows.
    pub fn add_rows(&self, rows: usize) {
        self.progress().rows += rows as u64;
    }

    /// Notes what it is doing.
    pub fn set_state(&self, state: QueryState) {
        self.progress().state = state;
    }

    /// Sets the channel on which it is cancelled, if it can be.
    pub fn on_cancel(&self, cancel: Option<watch::Sender<bool>>) {
        self.progress().cancel = cancel;
    }

    /// Notes its outcome, of which the first error prevails. Without one, it counts as cancelled.
    pub fn finish(&self, error: Option<&Error>) {
        let mut progress = self.progress();
        progress.is_complete = true;
        progress.error = progress.error.take().or_else(|| error.cloned());
    }
}

/// Only faults of the node are described, because other errors can quote the statement's literals.
fn log_end(state: &State, done: &Progress) {
    match &done.error {
        Some(e) if e.code.is_fault() => {
            tracing::warn!(target: log::ACTIVITY_RUNNING, error = %e, cause = e.causes(), "a query failed");
        }
        error => {
            let code = error.as_ref().map(|e| tracing::field::debug(e.code));
            tracing::debug!(target: log::ACTIVITY_RUNNING, rows = done.rows, took = ?state.began.elapsed(), code, "a query ended");
        }
    }
}

impl Drop for Listed {
    fn drop(&mut self) {
        let activity = &self.0;
        let state = &self.1;
        let done = std::mem::take(&mut *state.progress.lock());
        if done.tables.is_some() || done.error.is_some() {
            let _entered = state.span.enter();
            log_end(state, &done);
            let mut entry = self.entry(&done);
            entry.rows = Some(done.rows);
            entry.took_us = Some(state.began.elapsed().as_micros() as u64);
            match &done.error {
                Some(error) => entry.fail(error),
                None if done.is_complete => {}
                None => entry.fail(&Error::new(ErrorCode::Cancelled, "")),
            }
            activity.record(state.actor.tenant, entry);
        }
        if let Some((unfinished, slot)) = activity.unfinished.get().zip(done.slot) {
            unfinished.free(slot);
        }
        activity.running.lock().statements.remove(&state.id);
    }
}

/// Lists a PostgreSQL connection until dropped.
pub struct Connected(Arc<Activity>, (TenantId, i32));

impl Connected {
    /// Updates what `pg_stat_activity` shows.
    pub fn update(&self, application: String, is_in_transaction: bool) {
        if let Some(Backend { info, .. }) = self.0.running.lock().connections.get_mut(&self.1) {
            info.application = application;
            info.is_in_transaction = is_in_transaction;
        }
    }
}

impl Drop for Connected {
    fn drop(&mut self) {
        self.0.running.lock().connections.remove(&self.1);
    }
}

impl Activity {
    /// Registers a statement.
    pub fn start(self: &Arc<Self>, actor: Actor, sql: &str) -> Statement {
        let id = Uuid::now_v7();
        let state = Arc::new(State {
            id,
            // The low bits are random.
            pid: actor.client.pid.unwrap_or((id.as_u128() as i32 & i32::MAX).max(1)),
            span: tracing::info_span!(target: log::ACTIVITY_RUNNING, parent: None, "query", tenant = %actor.tenant, query = %id),
            actor,
            sql: head(sql, MAX_SQL_BYTES).to_owned(),
            started_at: cluster_us(),
            began: Instant::now(),
            progress: Mutex::default(),
        });
        self.running.lock().statements.insert(id, Arc::clone(&state));
        Statement(Arc::new(Listed(Arc::clone(self), state)))
    }

    /// Registers a PostgreSQL connection, whose current statement `cancel` ends.
    pub fn connect(
        self: &Arc<Self>,
        actor: Actor,
        pid: i32,
        secret: i32,
        cancel: watch::Sender<()>,
    ) -> Connected {
        let info = ConnectionInfo {
            pid,
            user: actor.user,
            address: actor.client.address,
            connected_at: cluster_us(),
            application: String::new(),
            is_in_transaction: false,
        };
        self.running
            .lock()
            .connections
            .insert((actor.tenant, pid), Backend { info, secret, cancel });
        Connected(Arc::clone(self), (actor.tenant, pid))
    }

    fn statements(&self, tenant: TenantId, user: Option<&str>) -> Vec<Arc<State>> {
        let is_visible = |a: &Actor| a.tenant == tenant && user.is_none_or(|user| user == a.user);
        self.running.lock().statements.values().filter(|s| is_visible(&s.actor)).cloned().collect()
    }

    pub(super) fn list(&self, tenant: TenantId, user: Option<&str>) -> Response {
        let describe = |state: Arc<State>| {
            let (rows, doing) = {
                let progress = state.progress.lock();
                (progress.rows, progress.state)
            };
            QueryInfo {
                id: state.id,
                pid: state.pid,
                node: self.node.0,
                user: state.actor.user.clone(),
                protocol: state.actor.client.protocol.to_owned(),
                address: state.actor.client.address,
                started_at: state.started_at,
                statement: redact(&state.sql, None),
                rows,
                state: doing,
            }
        };
        let queries = self.statements(tenant, user).into_iter().map(describe).collect();
        let mut response = Response { queries, ..Response::default() };
        for ((of, _), Backend { info, .. }) in &self.running.lock().connections {
            if *of == tenant && user.is_none_or(|user| user == info.user) {
                response.connections.push(info.clone());
            }
        }
        response
    }

    /// Returns whether the PostgreSQL connection with this key is on this node and was signalled.
    pub fn cancel_by_key(&self, pid: i32, secret: i32) -> bool {
        let running = self.running.lock();
        let mut all = running.connections.values();
        let connection =
            all.find(|connection| (connection.info.pid, connection.secret) == (pid, secret));
        connection.inspect(|connection| connection.cancel.send_replace(())).is_some()
    }

    /// Returns whether the target is on this node and was signalled.
    pub(crate) fn cancel(&self, tenant: TenantId, user: Option<&str>, target: Target) -> bool {
        let signal_connection = |pid: i32| {
            let running = self.running.lock();
            let connection = running.connections.get(&(tenant, pid));
            let permitted = connection
                .filter(|connection| user.is_none_or(|user| user == connection.info.user));
            permitted.inspect(|connection| connection.cancel.send_replace(())).is_some()
        };
        let all = self.statements(tenant, user);
        let newest = |pid: i32| all.iter().rfind(|state| state.pid == pid);
        let query_state = match target {
            Target::Backend(pid) if signal_connection(pid) => return true,
            Target::Backend(pid) => newest(pid),
            Target::Query(id) => all.iter().find(|state| state.id == id),
        };
        let Some(state) = query_state else { return false };
        // An older statement of a connection is an open cursor, which must not end the current one.
        let is_current = newest(state.pid).is_some_and(|newest| newest.id == state.id);
        let is_signalled = is_current && signal_connection(state.pid);
        let cancel = state.progress.lock().cancel.clone();
        cancel.map(|cancel| cancel.send_replace(true)).is_some() || is_signalled
    }
}
