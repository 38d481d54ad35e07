//! Transactions, savepoints and the other statements that only change the session.
//!
//! A rollback discards uncommitted changes. On the PostgreSQL listener, it also restores options and
//! closes cursors. Flight SQL keeps options, because its drivers are always in a transaction.

use std::sync::Arc;

use lakewright_proto::{Error, ErrorCode, boxed, invalid};
use lakewright_query::{Effects, Level};

use super::{Notice, SqlSession};
use crate::session::command::SessionCommand;
use crate::session::control::{
    ACTIVE_TRANSACTION, Checkpoint, FAILED_TRANSACTION, INVALID_SETTING, NO_TRANSACTION, Origin,
    Status,
};
use crate::session::options::{Options, SCHEMA};
use crate::session::settings::{Assignment, modes};
use crate::session::transaction::Modes;
use crate::session::values::SetOptionError;

/// The cursors that the end of a transaction or a rollback has closed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Closed {
    /// Those with a higher number.
    after: Option<u64>,
    /// Those that were not declared `WITH HOLD`.
    unheld: bool,
}

impl Closed {
    /// Returns whether a cursor stays open.
    pub fn keeps(self, number: u64, is_held: bool) -> bool {
        self.after.is_none_or(|last| number <= last) && (is_held || !self.unheld)
    }
}

impl SqlSession {
    /// Returns whether the session is in a transaction block.
    pub fn status(&self) -> Status {
        self.caller.transaction.state.lock().status
    }

    /// Fails if the transaction can only be rolled back.
    pub fn check_usable(&self) -> Result<(), Error> {
        self.caller.transaction.check_usable()
    }

    /// Fails outside a transaction block.
    pub fn require_block(&self, what: &str) -> Result<(), Error> {
        self.caller.transaction.state.lock().require_block(what)
    }

    /// Sets the options after login, which `RESET` restores.
    pub fn set_defaults(&mut self, options: Options) {
        self.caller.transaction.state.lock().defaults = options;
        self.reset_options();
        self.finish(true);
    }

    /// Returns the number of the last cursor, after counting a new one if `is_new`.
    pub fn cursor_number(&self, is_new: bool) -> u64 {
        let mut state = self.caller.transaction.state.lock();
        state.cursors += u64::from(is_new);
        state.cursors
    }

    /// Returns the cursors that have been closed since the last call.
    pub fn take_closed(&mut self) -> Closed {
        std::mem::take(&mut self.closed)
    }

    /// Removes the effects of the functions that the current query has called.
    pub fn take_effects(&self) -> Effects {
        let state = self.caller.transaction.state.lock();
        state
            .defaults
            .backend()
            .map(|backend| std::mem::take(&mut *backend.effects.lock()))
            .unwrap_or_default()
    }

    /// Executes a command and returns its completion tag.
    #[boxed]
    pub async fn change(&mut self, command: SessionCommand) -> Result<&'static str, Error> {
        if !command.recovers() {
            self.check_usable()?;
        }
        Ok(match command {
            SessionCommand::Set(assignments, tag) => {
                for assignment in &assignments {
                    self.assign(assignment).await?;
                }
                tag
            }
            SessionCommand::ResetAll => {
                self.reset_options();
                "RESET"
            }
            SessionCommand::Begin(modes, tag) => self.begin(modes).await.map(|()| tag)?,
            SessionCommand::SetTransaction(modes) => {
                self.set_transaction(modes).await.map(|()| "SET")?
            }
            SessionCommand::End { commits, chains } => self.end(commits, chains).await?,
            SessionCommand::Savepoint(name) => {
                self.hold().await?;
                self.caller.transaction.state.lock().add_savepoint(name, self.options())?;
                "SAVEPOINT"
            }
            SessionCommand::Release(name) => {
                self.caller.transaction.state.lock().release(&name).map(|()| "RELEASE")?
            }
            SessionCommand::RollbackTo(name) => self.roll_back_to(&name).map(|()| "ROLLBACK")?,
            SessionCommand::DiscardAll => {
                let holds_changes = self.caller.transaction.state.lock().holds_changes();
                if self.status() != Status::Idle && (!self.is_flight() || holds_changes) {
                    let message = "DISCARD ALL cannot run inside a transaction block";
                    return Err(invalid(message).because(ACTIVE_TRANSACTION, &[]));
                }
                self.reset_options();
                self.caller.state.sequences.clear();
                self.drop_temporary().await.map(|()| "DISCARD ALL")?
            }
            SessionCommand::DiscardSequences => {
                self.caller.state.sequences.clear();
                "DISCARD SEQUENCES"
            }
            SessionCommand::DiscardTemporary => {
                self.drop_temporary().await.map(|()| "DISCARD TEMP")?
            }
            SessionCommand::NoEffect(tag) => tag,
        })
    }

    /// Sets an option.
    #[boxed]
    pub async fn assign(&mut self, assignment: &Assignment) -> Result<(), Error> {
        let Assignment { name, value, is_local } = assignment;
        if let Some(modes) = as_modes(assignment).filter(|_| !self.is_flight()) {
            return self.set_transaction(modes).await;
        }
        if let Some(schema) = value.as_deref().filter(|_| name == SCHEMA) {
            self.service.require_schema(&self.caller, schema)?;
        }
        let catalog = &self.caller.slug;
        let mut state = self.caller.transaction.state.lock();
        let value = value.clone().or_else(|| state.defaults.get(catalog, name));
        let set = |options: &mut Options| {
            options.set(catalog, name, value.as_deref()).map_err(|e| match e {
                SetOptionError::Value(why) => invalid(why).because(INVALID_SETTING, &[]),
                unknown => unknown.into(),
            })
        };
        self.caller.state.change(set)?;
        if !is_local && !self.is_flight() {
            set(&mut state.on_commit)?;
        }
        Ok(())
    }

    fn reset_options(&self) {
        let mut state = self.caller.transaction.state.lock();
        state.on_commit = state.defaults.clone();
        self.caller.state.restore(state.defaults.clone());
    }

    async fn drop_temporary(&mut self) -> Result<(), Error> {
        let before = self.draft();
        let after = self.draft().without_temporary();
        if *before != after {
            self.hold().await?;
            self.caller.transaction.state.lock().set_draft(Arc::new(after));
        }
        Ok(())
    }

    async fn begin(&mut self, modes: Modes) -> Result<(), Error> {
        if self.status() != Status::Idle && !self.is_flight() {
            self.warn(ACTIVE_TRANSACTION, "there is already a transaction in progress");
            return Ok(());
        }
        self.service.set_modes(&self.caller, modes).await?;
        self.caller.transaction.state.lock().status = Status::Open;
        // `now()` is the time of `BEGIN`, not that of the first query.
        self.caller.transaction_time();
        Ok(())
    }

    async fn set_transaction(&mut self, mut modes: Modes) -> Result<(), Error> {
        if !self.options().transaction && modes.snapshot.is_none() {
            if self.caller.transaction.id().is_none() {
                return Ok(());
            }
            // Each query in a driver's transaction reads the latest data by default.
            if self.options().default_level() != Level::Serializable {
                modes.level.get_or_insert(Level::ReadCommitted);
            }
        }
        self.service.set_modes(&self.caller, modes).await
    }

    async fn end(&mut self, commits: bool, chains: bool) -> Result<&'static str, Error> {
        if chains {
            self.require_block("AND CHAIN")?;
        } else if self.status() == Status::Idle {
            self.warn(NO_TRANSACTION, "there is no transaction in progress");
        }
        let modes = self.options().modes();
        let has_failed = self.status() == Status::Failed;
        let is_kept = commits && !has_failed;
        if is_kept {
            // A commit that fails or is cancelled ends the transaction too.
            self.caller.transaction.state.lock().status = Status::Idle;
            self.autocommit().await?;
        }
        self.finish(is_kept);
        if commits && has_failed && self.is_flight() {
            // There is no completion tag that could report it.
            let message = "the transaction had failed or expired, and was rolled back";
            return Err(Error::new(ErrorCode::Unmet, message).because(FAILED_TRANSACTION, &[]));
        }
        if chains {
            self.begin(modes).await?;
        }
        Ok(if is_kept { "COMMIT" } else { "ROLLBACK" })
    }

    /// Ends an explicit or implicit transaction, after its commit or without one.
    pub fn finish(&mut self, has_committed: bool) {
        let transaction = Arc::clone(&self.caller.transaction);
        if !has_committed {
            let start = transaction.state.lock().start.clone();
            self.roll_back(start);
        }
        transaction.reads.finish();
        let session = &self.caller.state;
        let mut state = transaction.state.lock();
        if transaction.origin != Origin::Statement {
            session.transact(None, None);
        }
        if !self.is_flight() {
            session.restore(state.on_commit.clone());
        }
        state.restart(session.options(), transaction.resting_status());
        self.closed.unheld = true;
    }

    /// Ends the implicit transaction of a statement that failed, or aborts its block.
    pub fn fail(&mut self) {
        self.take_effects();
        match self.status() {
            Status::Idle => self.finish(false),
            Status::Open | Status::Failed => self.caller.transaction.abort(),
        }
    }

    fn roll_back_to(&mut self, name: &str) -> Result<(), Error> {
        let transaction = Arc::clone(&self.caller.transaction);
        let to = transaction.state.lock().unwind_to(name)?;
        self.roll_back(to);
        transaction.state.lock().status = Status::Open;
        Ok(())
    }

    fn roll_back(&mut self, to: Checkpoint) {
        self.closed.after = Some(self.closed.after.map_or(to.cursors, |last| last.min(to.cursors)));
        let mut state = self.caller.transaction.state.lock();
        if !self.is_flight() {
            self.caller.state.restore(to.options);
            state.on_commit = to.on_commit;
        }
        state.set_draft(to.draft);
    }

    fn warn(&mut self, reason: &'static str, message: &str) {
        self.notices.push(Notice { reason: Some(reason), ..Notice::warning(message) });
    }
}

/// Returns the modes for an option that stands for `SET TRANSACTION`.
fn as_modes(assignment: &Assignment) -> Option<Modes> {
    let value = assignment.value.as_ref()?.trim().to_lowercase();
    let list = match (assignment.name.as_str(), value.as_str()) {
        ("transaction_isolation", level) => format!("ISOLATION LEVEL {level}"),
        ("transaction_read_only", "t" | "true" | "y" | "yes" | "on" | "1") => "READ ONLY".into(),
        ("transaction_read_only", "f" | "false" | "n" | "no" | "off" | "0") => "READ WRITE".into(),
        _ => return None,
    };
    modes(&list).ok()
}
