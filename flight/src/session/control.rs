//! A transaction's status, uncommitted changes and savepoints.

use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_proto::{Error, ErrorCode, NodeId, invalid, reasons};
use lakewright_query::Reads;
use lakewright_query::tables::Draft;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio_util::task::AbortOnDropHandle;
use uuid::Uuid;

use super::options::Options;

/// A statement arrives in a transaction that has failed.
pub const FAILED_TRANSACTION: &str = "failed_transaction";
/// A statement needs a transaction block.
pub const NO_TRANSACTION: &str = "no_transaction";
/// A statement cannot run in a transaction block.
pub const ACTIVE_TRANSACTION: &str = "active_transaction";
/// A statement names a savepoint that does not exist.
pub const UNDEFINED_SAVEPOINT: &str = "undefined_savepoint";
/// An option cannot have the given value.
pub const INVALID_SETTING: &str = "invalid_setting";
/// A statement has a form that is not implemented.
pub const NOT_SUPPORTED: &str = "not_supported";

/// Maximum number of distinct savepoints in a transaction.
const MAX_SAVEPOINTS: usize = 1_000;

/// Where a session is in relation to a transaction block.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Status {
    /// Outside a block.
    #[default]
    Idle,
    /// In a block.
    Open,
    /// In a block that can only be rolled back.
    Failed,
}

/// Identifies a transaction that a Flight SQL driver has begun.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct TransactionId {
    /// Shared with the transaction that follows, because drivers keep their prepared statements.
    pub(crate) series: Uuid,
    /// Contains the time at which it began.
    pub(crate) own: Uuid,
    /// The node on which it began.
    pub(crate) node: NodeId,
}

/// How a transaction came about.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Origin {
    /// It belongs to its session, and SQL begins and ends its blocks.
    #[default]
    Session,
    /// It serves one Flight SQL write outside a block.
    Statement,
    /// `BeginTransaction`.
    Driver(TransactionId),
    /// A call has named a transaction that is not open on this node. It can only read.
    Unknown(TransactionId),
}

/// The state to which a transaction or savepoint is rolled back.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Checkpoint {
    pub(crate) options: Options,
    /// The options without the effects of `SET LOCAL`.
    pub(crate) on_commit: Options,
    /// The number of the last cursor.
    pub(crate) cursors: u64,
    pub(crate) draft: Arc<Draft>,
}

struct Savepoint {
    name: String,
    state: Checkpoint,
    /// Identical savepoints share an entry, because drivers set one before every statement.
    repeats: u64,
}

/// Counts a Flight SQL transaction towards its tenant's limit, and makes it expire.
pub(crate) struct Hold {
    pub(crate) _share: Arc<()>,
    pub(crate) _busy: crate::Busy,
    pub(crate) _timer: AbortOnDropHandle<()>,
}

#[derive(Default)]
pub(crate) struct State {
    pub(crate) status: Status,
    draft: Arc<Draft>,
    /// Identifies the draft, unless queries see only committed relations.
    pub(crate) revision: Option<Uuid>,
    /// The start of the transaction, which may be implicit.
    pub(crate) start: Checkpoint,
    savepoints: Vec<Savepoint>,
    /// The value of `now()`, from the transaction's first statement on.
    pub(crate) now_us: Option<i64>,
    /// The options after login, which `RESET` restores.
    pub(crate) defaults: Options,
    pub(crate) on_commit: Options,
    pub(crate) cursors: u64,
    pub(crate) hold: Option<Hold>,
    used: Option<Instant>,
    has_expired: bool,
    /// Set by `EndTransaction`. A call that has waited for its turn must not start another.
    pub(crate) is_last: bool,
}

impl State {
    pub(crate) fn draft(&self) -> Arc<Draft> {
        Arc::clone(&self.draft)
    }

    pub(crate) fn set_draft(&mut self, draft: Arc<Draft>) {
        if !Arc::ptr_eq(&self.draft, &draft) {
            self.revision = (!draft.is_transparent()).then(Uuid::new_v4);
            self.draft = draft;
        }
    }

    /// Replaces the temporary tables of a transaction that has no changes.
    pub(crate) fn start_from(&mut self, draft: Arc<Draft>) {
        self.start.draft = Arc::clone(&draft);
        self.set_draft(draft);
    }

    /// Returns whether a rollback would have anything to discard.
    pub(crate) fn holds_changes(&self) -> bool {
        !self.savepoints.is_empty() || !is_same(&self.draft, &self.start.draft)
    }

    fn checkpoint(&self, options: Options) -> Checkpoint {
        Checkpoint {
            options,
            on_commit: self.on_commit.clone(),
            cursors: self.cursors,
            draft: self.draft(),
        }
    }

    /// Makes the present state the start of the next transaction.
    pub(crate) fn restart(&mut self, options: Options, status: Status) {
        self.savepoints.clear();
        self.now_us = None;
        self.status = if self.is_last { Status::Failed } else { status };
        self.hold = None;
        self.has_expired = false;
        self.start = self.checkpoint(options);
    }

    pub(crate) fn require_block(&self, what: &str) -> Result<(), Error> {
        if self.status == Status::Idle {
            let message = format!("{what} can only be used in transaction blocks");
            return Err(invalid(message).because(NO_TRANSACTION, &[]));
        }
        Ok(())
    }

    pub(crate) fn add_savepoint(&mut self, name: String, options: Options) -> Result<(), Error> {
        self.require_block("SAVEPOINT")?;
        let state = self.checkpoint(options);
        let is_full = self.savepoints.len() >= MAX_SAVEPOINTS;
        match self.savepoints.last_mut() {
            Some(last) if last.name == name && last.state == state => last.repeats += 1,
            _ if is_full => {
                let message =
                    format!("a transaction can hold {MAX_SAVEPOINTS} savepoints; release some");
                let error = Error::new(ErrorCode::ResourceExhausted, message);
                return Err(error.because(reasons::STATEMENT_LIMIT, &[]));
            }
            _ => self.savepoints.push(Savepoint { name, state, repeats: 1 }),
        }
        Ok(())
    }

    /// Returns the state at a savepoint after removing the later ones.
    pub(crate) fn unwind_to(&mut self, name: &str) -> Result<Checkpoint, Error> {
        self.require_block("a savepoint")?;
        let at = self.savepoints.iter().rposition(|savepoint| savepoint.name == name);
        let at = at.ok_or_else(|| {
            invalid(format!("savepoint {name:?} does not exist")).because(UNDEFINED_SAVEPOINT, &[])
        })?;
        self.savepoints.truncate(at + 1);
        Ok(self.savepoints[at].state.clone())
    }

    pub(crate) fn release(&mut self, name: &str) -> Result<(), Error> {
        self.unwind_to(name)?;
        self.savepoints.pop_if(|last| {
            last.repeats -= 1;
            last.repeats == 0
        });
        Ok(())
    }
}

pub(crate) fn is_same(a: &Arc<Draft>, b: &Arc<Draft>) -> bool {
    Arc::ptr_eq(a, b) || a == b
}

/// The current transaction of a session or a driver.
#[derive(Default)]
pub(crate) struct Transaction {
    pub(crate) origin: Origin,
    pub(crate) state: Mutex<State>,
    pub(crate) reads: Reads,
    /// Orders the Flight SQL calls that change it, which can arrive at the same time.
    pub(crate) turn: Arc<tokio::sync::Mutex<()>>,
}

impl Transaction {
    /// Returns a transaction that starts with the temporary tables of `base`.
    pub(crate) fn beside(base: &Self, origin: Origin) -> Arc<Self> {
        let new = Self { origin, ..Self::default() };
        new.state.lock().status = new.resting_status();
        new.follow(base);
        Arc::new(new)
    }

    /// Takes the temporary tables of `base`, unless this transaction has changes.
    pub(crate) fn follow(&self, base: &Self) {
        let temporary = Arc::clone(&base.state.lock().start.draft);
        let mut state = self.state.lock();
        if !state.holds_changes() {
            state.start_from(temporary);
        }
    }

    pub(crate) fn id(&self) -> Option<TransactionId> {
        match self.origin {
            Origin::Driver(id) | Origin::Unknown(id) => Some(id),
            Origin::Session | Origin::Statement => None,
        }
    }

    /// Returns the status after `COMMIT`. Only `EndTransaction` ends a driver's transaction.
    pub(crate) fn resting_status(&self) -> Status {
        self.id().map_or(Status::Idle, |_| Status::Open)
    }

    /// Returns whether the client has begun work here. A driver is always in a transaction, so that
    /// counts only from its first change.
    pub(crate) fn is_in_progress(&self) -> bool {
        let state = self.state.lock();
        state.hold.is_some() || self.origin == Origin::Session && state.status != Status::Idle
    }

    /// Fails if the transaction can only be rolled back.
    pub(crate) fn check_usable(&self) -> Result<(), Error> {
        let mut state = self.state.lock();
        state.used = Some(Instant::now());
        let message = match (state.status, state.has_expired) {
            (Status::Failed, true) => {
                "the transaction's changes were discarded after flight.transaction_timeout; roll back"
            }
            (Status::Failed, false) => {
                "current transaction is aborted, commands ignored until end of transaction block"
            }
            _ => return Ok(()),
        };
        Err(Error::new(ErrorCode::Unmet, message).because(FAILED_TRANSACTION, &[]))
    }

    /// Returns whether a new transaction could take its place unnoticed.
    pub(crate) fn is_empty(&self) -> bool {
        let state = self.state.lock();
        let is_unchanged = !state.holds_changes() && state.hold.is_none();
        state.status == Status::Open && is_unchanged && self.reads.is_empty()
    }

    /// Makes an open block accept only a rollback.
    pub(crate) fn abort(&self) {
        let mut state = self.state.lock();
        if state.status == Status::Open {
            state.status = Status::Failed;
        }
    }

    /// Discards the changes after `timeout` without a statement, or returns the time that is left.
    pub(crate) fn expire(&self, timeout: Duration) -> Option<Duration> {
        let mut state = self.state.lock();
        if self.turn.try_lock().is_err() {
            return Some(timeout);
        }
        let left = state.used.and_then(|used| timeout.checked_sub(used.elapsed()));
        if left.is_none() && !state.holds_changes() {
            state.hold = None;
        } else if left.is_none() {
            let start = Arc::clone(&state.start.draft);
            state.set_draft(start);
            state.savepoints.clear();
            state.status = Status::Failed;
            state.has_expired = true;
            state.hold = None;
        }
        left
    }

    /// Restarts the time after which the transaction expires.
    pub(crate) fn touch(&self) {
        self.state.lock().used = Some(Instant::now());
    }
}
