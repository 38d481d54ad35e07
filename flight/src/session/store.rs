//! A client's session: its options, temporary tables and the passport of its last query.

use std::ops::Deref;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Once};

use lakewright_proto::{Error, invalid, reasons};
use lakewright_query::Passport;
use lakewright_query::tables::Draft;
use lakewright_query::tables::SequenceValues;
use lakewright_storage::clock::now_us;
use parking_lot::Mutex;
use uuid::Uuid;

use super::auth::SqlUser;
use super::control::{Origin, State, Status, Transaction, TransactionId};
use super::options::Options;
use super::transaction::Block;

/// Maximum number of deferred notices. The oldest is dropped.
const MAX_NOTICES: usize = 100;

/// A client's options and last passport.
pub(crate) struct Session {
    pub(crate) id: Uuid,
    options: Mutex<Options>,
    last: Mutex<Option<Arc<Passport>>>,
    /// The notices for the next query's passport.
    notices: Mutex<Vec<String>>,
    /// Limits the log to one warning about the unit of parameters.
    pub(crate) unit_warning: Once,
    pub(crate) sequences: SequenceValues,
    /// The transaction of the calls that name none. It also keeps the temporary tables.
    pub(crate) transaction: Arc<Transaction>,
    /// The transaction that the client's driver is in. A failed commit or rollback does not end that.
    pub(crate) begun: Mutex<Option<TransactionId>>,
    /// Whether ADBC has ingested outside any open transaction since it began one. After a reconnect,
    /// it may have meant one that the session did not know.
    pub(crate) has_loose_ingestion: AtomicBool,
    /// The series of the transaction that the driver has just ended, which the next continues.
    pub(crate) ended_series: Mutex<Option<Uuid>>,
    /// Whether it lasts for one call, because its client presents none or has it on another node.
    pub(crate) is_detached: bool,
    /// Whether its client has changed it, and so is offered a cookie.
    pub(crate) has_cookie: AtomicBool,
    is_closed: AtomicBool,
}

impl Default for Session {
    fn default() -> Self {
        Self::new(Uuid::new_v4(), Options::default())
    }
}

/// Returns the error for a change of a session that ends with its call.
pub(crate) fn needs_session(what: &str) -> Error {
    invalid(format!(
        "{what} needs a session, and a call that arrives through a proxy or another node has none \
         unless its client returns cookies; enable them (in ADBC, \
         adbc.flight.sql.rpc.with_cookie_middleware), and repeat the call or send the cookie \
         lakewright_session=new with the first call"
    ))
}

impl Session {
    pub(crate) fn new(id: Uuid, options: Options) -> Self {
        Self {
            id,
            options: Mutex::new(options),
            last: Mutex::default(),
            notices: Mutex::default(),
            unit_warning: Once::new(),
            sequences: SequenceValues::default(),
            transaction: Arc::default(),
            begun: Mutex::default(),
            has_loose_ingestion: AtomicBool::new(false),
            ended_series: Mutex::default(),
            is_detached: false,
            has_cookie: AtomicBool::new(false),
            is_closed: AtomicBool::new(false),
        }
    }

    pub(crate) fn detached(self) -> Self {
        Self { is_detached: true, ..self }
    }

    /// Returns whether it has a block or temporary tables, which cannot leave the node.
    pub(crate) fn is_bound(&self) -> bool {
        let is_in_use = |state: &State| state.status != Status::Idle || state.revision.is_some();
        let has_block = self.options.lock().transaction;
        has_block || is_in_use(&self.transaction.state.lock())
    }

    /// Follows a statement that may have changed the options from `before`. If the session ends with
    /// the call, the change is refused, so that it is never dropped silently.
    pub(crate) fn require_lasting(&self, before: &Options) -> Result<(), Error> {
        self.has_cookie.store(true, Ordering::Relaxed);
        if !self.is_detached || self.options() == *before {
            return Ok(());
        }
        self.reset(before.clone());
        Err(needs_session("setting an option or beginning a transaction block"))
    }

    /// Replaces its options, and discards its block and temporary tables.
    fn reset(&self, options: Options) {
        *self.options.lock() = options;
        *self.transaction.state.lock() = State::default();
        self.transaction.reads.finish();
    }

    pub(crate) fn close(&self) {
        self.is_closed.store(true, Ordering::Relaxed);
        self.reset(Options::default());
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.is_closed.load(Ordering::Relaxed)
    }

    pub(crate) fn options(&self) -> Options {
        self.options.lock().clone()
    }

    /// Updates the options atomically.
    pub(crate) fn change<E>(
        &self,
        change: impl FnOnce(&mut Options) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut options = self.options.lock();
        let mut changed = options.clone();
        change(&mut changed)?;
        *options = changed;
        Ok(())
    }

    /// Begins or changes a transaction that reads `snapshot`, or ends it if there is no `block`.
    pub(crate) fn transact(&self, block: Option<Block>, snapshot: Option<u64>) {
        let mut options = self.options.lock();
        options.transaction = block.is_some();
        options.snapshot = snapshot;
        options.block = block.unwrap_or_default();
    }

    /// Replaces all options without ending the transaction.
    pub(crate) fn restore(&self, saved: Options) {
        let mut options = self.options.lock();
        *options = Options {
            transaction: options.transaction,
            snapshot: options.snapshot,
            block: options.block,
            ..saved
        };
    }

    pub(crate) fn last(&self) -> Option<Arc<Passport>> {
        self.last.lock().clone()
    }

    /// Remembers the passport of a query that read a table.
    pub(crate) fn record_passport(&self, passport: &Arc<Passport>) {
        if !passport.tables.is_empty() {
            *self.last.lock() = Some(Arc::clone(passport));
        }
    }

    /// Keeps the notice of a call whose response has no field for it.
    pub(crate) fn defer_notice(&self, notice: &str) {
        let mut notices = self.notices.lock();
        notices.retain(|earlier| earlier != notice);
        notices.push(notice.to_owned());
        if notices.len() > MAX_NOTICES {
            notices.remove(0);
        }
    }

    /// Returns a passport with the deferred notices. They remain, since the query may never run.
    pub(crate) fn with_notices(&self, mut passport: Arc<Passport>) -> Arc<Passport> {
        for notice in self.notices.lock().iter() {
            Arc::make_mut(&mut passport).notices.push(notice.clone());
        }
        passport
    }

    /// Moves the deferred notices to the passport of a query that has started.
    pub(crate) fn deliver_notices(&self, passport: &mut Arc<Passport>) {
        for notice in self.notices.lock().drain(..) {
            Arc::make_mut(passport).notices.push(notice);
        }
    }
}

/// An authenticated caller with its session.
#[derive(Clone)]
pub(crate) struct Caller {
    pub(crate) who: SqlUser,
    pub(crate) state: Arc<Session>,
    /// The transaction in which the call runs.
    pub(crate) transaction: Arc<Transaction>,
    /// Whether the call has given up the right to change anything.
    pub(crate) is_read_only: bool,
    /// The token, if a stale node has accepted it, so that it can be checked again.
    pub(crate) stale_token: Option<Arc<str>>,
}

impl Caller {
    pub(crate) fn new(who: SqlUser, state: Arc<Session>) -> Self {
        let transaction = Arc::clone(&state.transaction);
        Self { who, transaction, state, is_read_only: false, stale_token: None }
    }

    /// Fails if the call has given up the right to change anything.
    pub(crate) fn check_read_only(&self) -> Result<(), Error> {
        if !self.is_read_only {
            return Ok(());
        }
        let message = "the call is read-only, because it has the header lakewright-read-only";
        Err(invalid(message).because(reasons::READ_ONLY, &[]))
    }

    /// Returns the value of `now()`, which the first statement of a transaction fixes.
    pub(crate) fn transaction_time(&self) -> i64 {
        let is_flight = self.state.options.lock().backend.is_none();
        let mut state = self.transaction.state.lock();
        // Outside a block, the concurrent queries of a Flight SQL session are separate transactions.
        if is_flight && self.transaction.origin == Origin::Session && state.status == Status::Idle {
            return now_us();
        }
        *state.now_us.get_or_insert_with(now_us)
    }

    /// Returns the uncommitted changes and the temporary tables.
    pub(crate) fn draft(&self) -> Arc<Draft> {
        self.transaction.state.lock().draft()
    }
}

impl Deref for Caller {
    type Target = SqlUser;
    fn deref(&self) -> &SqlUser {
        &self.who
    }
}
