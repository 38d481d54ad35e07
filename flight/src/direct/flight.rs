//! What a Flight SQL call needs in place of a connection: limits, expiry and cancellation.

use std::future::Future;
use std::sync::Arc;

use lakewright_catalog::command::{Command, Envelope};
use lakewright_proto::{CommandId, Error, ErrorCode, invalid, reasons};
use tokio::sync::watch;

use super::SqlSession;
use crate::execution::running::{QueryPermit, Step, cancelled, until_cancelled};
use crate::session::control::{Origin, Status};
use crate::session::store::Caller;
use crate::state::FlightState;

/// Returns the error for a transaction that is not open on this node.
pub(crate) fn unknown_transaction() -> Error {
    let message = "the transaction is not open on this node (it has ended, or its node has \
        restarted or cannot be reached), and any uncommitted changes are lost; roll back and repeat it";
    Error::new(ErrorCode::Unmet, message)
}

impl SqlSession {
    /// Returns the session for one call, whose caller is authenticated.
    pub(crate) fn of_call(service: &Arc<FlightState>, caller: Caller) -> Self {
        Self::new(Arc::clone(service), None, caller)
    }

    pub(super) fn is_flight(&self) -> bool {
        self.token.is_none()
    }

    /// Refuses a Flight SQL caller who cannot write tables, with the code of a read-only server.
    pub(crate) fn check_writer(&self) -> Result<(), Error> {
        if self.caller.may_write || !self.is_flight() {
            return Ok(());
        }
        let message = "tables are read-only in this session; to write them, connect with the role \
            engineer through a SQL driver or the CLI, and otherwise use WITH or a view";
        Err(invalid(message).because(reasons::READ_ONLY, &[]))
    }

    /// Fails in a transaction that is not open on this node.
    pub(super) fn check_known(&self) -> Result<(), Error> {
        match self.caller.transaction.origin {
            Origin::Unknown(_) => Err(unknown_transaction()),
            _ => Ok(()),
        }
    }

    /// Prepares a Flight SQL transaction for its first change.
    pub(super) async fn hold(&self) -> Result<(), Error> {
        let service = &self.service;
        let transaction = &self.caller.transaction;
        let is_held = transaction.state.lock().hold.is_some();
        if !self.is_flight() || is_held || self.status() == Status::Idle {
            return Ok(());
        }
        self.check_known()?;
        let busy = self.delay_shutdown(crate::Work::Transaction);
        let hold = service.transactions.hold(&self.caller, service.transaction_timeout, busy)?;
        // The catalog retains command results for a day. Any node can then distinguish a
        // transaction whose changes are lost from one that has only read.
        if let Some(id) = transaction.id().filter(|_| self.caller.may_change()) {
            let mark = Envelope { id: CommandId(id.own), ..Envelope::new("node", Command::Tick) };
            service.engine.catalog().propose_envelope(&mark).await?;
        }
        transaction.state.lock().hold = Some(hold);
        Ok(())
    }

    /// Waits for a leader and a slot. The PostgreSQL listener enforces `statement_timeout` itself.
    pub(super) async fn admit_write(
        &self,
        caller: &Caller,
        step: Step,
    ) -> Result<QueryPermit, Error> {
        if step == Step::Statement {
            caller.check_read_only()?;
        }
        self.service.require_current(caller).await?;
        let timeout = self.options().statement_timeout().filter(|_| self.is_flight());
        self.service.running.admit_write(caller, step, self.statement.as_ref(), timeout).await
    }

    /// Lets `lakewright queries cancel` end the work. A PostgreSQL connection has its own signal.
    pub(super) async fn cancellable<T>(
        &self,
        work: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        let Some(statement) = self.statement.as_ref().filter(|_| self.is_flight()) else {
            return work.await;
        };
        let (cancel, signal) = watch::channel(false);
        statement.on_cancel(Some(cancel));
        let done = tokio::select! {
            done = work => done,
            () = until_cancelled(signal) => Err(cancelled()),
        };
        statement.on_cancel(None);
        done
    }
}
