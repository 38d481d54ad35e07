//! Finds the session of a call, and adds its cookies to the response.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use lakewright_proto::{CommandId, Error, ErrorCode};
use parking_lot::Mutex;
use tonic::Status;
use tonic::codegen::http::HeaderMap;
use tonic::codegen::http::header::USER_AGENT;
use tonic::codegen::http::request::Parts;
use uuid::Uuid;

use super::cookie::{self, Presented, Saved};
use super::marks;
use crate::execution::ticket::now;
use crate::session::auth::SqlUser;
use crate::session::cache::ClientCopy;
use crate::session::connection::Connection;
use crate::session::located::{id_on, node_of};
use crate::session::options::Options;
use crate::session::store::{Caller, Session};
use crate::state::FlightState;

/// Any of these shows that the call's connection may carry other clients' calls.
const PROXY_HEADERS: [&str; 6] =
    ["forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip"];
/// The age at which a client's copy is signed again.
const RENEW_AFTER: Duration = Duration::from_secs(3_600);

/// How a call came from another node.
#[derive(Clone)]
pub(super) enum Hop {
    /// It goes to the node of its session.
    Home,
    /// It goes to the node of its transaction or result, with the options of its session.
    Guest(Box<Options>),
}

/// One call on a listener.
pub(super) struct Visit {
    /// The name of the gRPC method.
    pub(super) method: String,
    pub(super) presented: Presented,
    pub(super) hop: Option<Hop>,
    /// Whether the connection says nothing about the client.
    pub(super) is_proxied: bool,
    is_adbc: bool,
    /// Whether routing has found that the call sends a table.
    pub(super) is_bulk: AtomicBool,
    connection: Option<Connection>,
    /// The outcome of the authentication that routing needed, for the handler.
    pub(super) login: Mutex<Option<Result<SqlUser, Status>>>,
    caller: Mutex<Option<Caller>>,
}

pub(crate) fn is_proxied(headers: &HeaderMap) -> bool {
    PROXY_HEADERS.iter().any(|name| headers.contains_key(*name))
}

fn lost() -> Error {
    let message = "the session has expired, and its options, temporary tables and transaction \
        block are lost (it was closed, was idle for a day, or its node restarted or cannot be \
        reached); open a new connection";
    Error::new(ErrorCode::Unmet, message)
}

fn is_older(saved: &Saved, age: Duration) -> bool {
    u128::from(now().abs_diff(saved.issued_at)) > age.as_micros()
}

impl Visit {
    pub(super) fn new(head: &Parts) -> Self {
        let headers = &head.headers;
        let agent = headers.get(USER_AGENT).and_then(|agent| agent.to_str().ok());
        Self {
            method: head.uri.path().rsplit('/').next().unwrap_or_default().to_owned(),
            presented: Presented::read(headers),
            hop: head.extensions.get().cloned(),
            is_proxied: is_proxied(headers),
            is_adbc: agent.is_some_and(|agent| agent.contains("ADBC")),
            is_bulk: AtomicBool::new(false),
            connection: head.extensions.get().cloned(),
            login: Mutex::default(),
            caller: Mutex::default(),
        }
    }

    pub(super) fn is_console(&self) -> bool {
        self.connection.as_ref().is_some_and(|connection| connection.is_console)
    }

    /// Drivers read the headers of a stream at its end, when they may have newer ones.
    fn is_stream(&self) -> bool {
        matches!(self.method.as_str(), "DoGet" | "DoExchange")
    }

    /// ADBC ignores the headers of an update's response, though not those of an ingestion's.
    fn is_put(&self) -> bool {
        self.method == "DoPut" && !self.is_bulk.load(Ordering::Relaxed)
    }

    /// Returns the user with the call's session. A missing session is an error, so that its options
    /// are never lost silently.
    pub(super) fn caller(&self, state: &FlightState, who: SqlUser) -> Result<Caller, Error> {
        let mut cached = self.caller.lock();
        let session = match &*cached {
            Some(caller) if !caller.state.is_closed() => Arc::clone(&caller.state),
            _ => self.find(state, &who)?,
        };
        Ok(cached.insert(Caller::new(who, session)).clone())
    }

    fn find(&self, state: &FlightState, who: &SqlUser) -> Result<Arc<Session>, Error> {
        let new = |options| Session::new(id_on(state.node), options);
        if let Some(Hop::Guest(options)) = &self.hop {
            return Ok(Arc::new(new(Options::clone(options)).detached()));
        }
        let of_connection = || Some(self.connection.as_ref()?.session(who, state.node));
        let Some(id) = self.presented.id else {
            return Ok(if self.presented.keeps_copy {
                Arc::new(new(Options::default()))
            } else if self.is_proxied {
                // A change would be lost, or reach the next client of the proxy's connection.
                Arc::new(new(Options::default()).detached())
            } else {
                of_connection().unwrap_or_default()
            });
        };
        if let Some((session, _)) = state.sessions.find(who.tenant_id, who.user_id, id) {
            return Ok(session);
        }
        let copy = self.presented.copy.as_deref().ok_or_else(lost)?;
        match of_connection().filter(|session| session.id == id) {
            Some(session) => Ok(session),
            None => restore(state, who, id, copy, self.is_stream() || self.is_put()),
        }
    }

    /// Keeps the session for the client's next call, and adds its cookies to the response.
    pub(super) async fn finish(
        &self,
        state: &FlightState,
        headers: &mut HeaderMap,
    ) -> Result<(), Error> {
        let caller = self.caller.lock().clone();
        let Some(caller) = caller.filter(|_| !matches!(self.hop, Some(Hop::Guest(_)))) else {
            return Ok(());
        };
        let session = &caller.state;
        let presented = &self.presented;
        if session.is_closed() || self.is_console() {
            return Ok(());
        }
        let is_stream = self.is_stream();
        let is_put = self.is_put();
        let is_named = presented.id.is_some()
            || presented.keeps_copy
            || session.has_cookie.load(Ordering::Relaxed);
        let is_begun = self.is_adbc && session.begun.lock().is_some();
        if is_stream && presented.id != Some(session.id)
            || !(is_named || is_begun || session.is_detached)
        {
            return Ok(());
        }
        let old = presented.copy.as_ref().and_then(|copy| Saved::decode(&*state.keys, copy));
        let old = old.map(|sealed| sealed.value);
        let new = Saved::of(state, &caller);
        let outdated =
            old.as_ref().filter(|old| old.options.is_some() && old.options != new.options);
        if is_named && !session.is_detached {
            let copy = match new.options.is_some() && presented.keeps_copy {
                _ if outdated.is_some() && (is_put || is_stream) => ClientCopy::Outdated,
                true => ClientCopy::Complete,
                false => ClientCopy::Partial,
            };
            state.sessions.keep(&caller, copy);
        }
        if let Some(old) = outdated.filter(|_| is_put) {
            // The mark keeps the old copy from restoring the session, if the client misses the new one.
            let marked = Box::pin(marks::record(state, old.mark())).await;
            // Other clients read the new copy.
            if let Some(cause) = marked.err().filter(|_| self.is_adbc || presented.has_suffix) {
                let message = format!(
                    "the statement may have taken effect, but the session's new state would not \
                     survive the loss of this node ({}); run a query to save it",
                    cause.message
                );
                return Err(Error::new(ErrorCode::UnknownOutcome, message));
            }
        }
        let is_current = old.is_some_and(|mut old| {
            let is_recent = !is_older(&old, RENEW_AFTER);
            old.issued_at = new.issued_at;
            is_recent && old == new
        });
        if !is_stream && !is_current {
            self.send(state, &new, headers);
        }
        Ok(())
    }

    fn send(&self, state: &FlightState, saved: &Saved, headers: &mut HeaderMap) {
        let presented = &self.presented;
        let may_take_suffix = self.is_proxied || self.is_adbc || presented.has_suffix;
        // The other clients of a single node need only the cookie with the ID.
        let needs_copy = may_take_suffix || presented.keeps_copy || state.other_nodes().is_some();
        let copy = needs_copy.then(|| saved.encode(&*state.keys).ok()).flatten();
        cookie::set(headers, saved.id, copy.as_deref());
        if let Some(copy) = copy.filter(|_| may_take_suffix) {
            presented.set_suffix(headers, &copy);
        }
    }
}

/// Rebuilds a session from its client's copy. It gets a new ID if it belonged to another node.
fn restore(
    state: &FlightState,
    who: &SqlUser,
    id: Uuid,
    copy: &str,
    may_miss_reply: bool,
) -> Result<Arc<Session>, Error> {
    let sealed = Saved::decode(&*state.keys, copy).ok_or_else(lost)?;
    let saved = &sealed.value;
    // An old copy cannot be checked, but a client that had set nothing loses nothing.
    let is_recent = sealed.is_verified && !is_older(saved, MARK_LIFE);
    let is_valid = is_recent || saved.options == Some(Options::default());
    if (saved.id, saved.tenant, saved.user) != (id, who.tenant_id, who.user_id)
        || !is_valid
        || marks::exists(state, saved.mark())?
    {
        return Err(lost());
    }
    let is_own = node_of(id) == state.node;
    let session = saved.restore(if is_own { id } else { id_on(state.node) }).ok_or_else(lost)?;
    if !is_own && may_miss_reply {
        // The client could return to the other node, and must leave nothing here.
        return Ok(Arc::new(session.detached()));
    }
    let caller = Caller::new(who.clone(), Arc::new(session));
    if let Some(begun) = saved.begun.filter(|_| saved.is_begun_empty && is_recent && !who.is_stale)
    {
        // The client may have missed the response to its first write.
        if !marks::exists(state, CommandId(begun.own))? {
            state.transactions.open(&caller, begun, saved.now_us);
        }
    }
    Ok(if is_own { state.sessions.keep(&caller, ClientCopy::Complete) } else { caller.state })
}

/// How long the catalog certainly remembers that a transaction has written.
pub(super) const MARK_LIFE: Duration = Duration::from_secs(23 * 3_600);
