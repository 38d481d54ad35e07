//! Passes the statements that are not queries to the session, one call at a time.

use std::sync::Arc;

use arrow_array::RecordBatch;
use lakewright_proto::Error;
use lakewright_query::statement::Sql;
use lakewright_query::tables::WriteStatement;
use tokio::sync::OwnedMutexGuard;

use super::calls::FlightSql;
use crate::direct::request::WriteRequest;
use crate::direct::{Changed, SqlSession};
use crate::session::command::{Command, SessionCommand};
use crate::session::control::{Origin, Status, Transaction};
use crate::session::store::Caller;

/// The outcome of a statement that is not a query.
pub(super) struct Outcome {
    pub(super) changed: Changed,
    pub(super) notices: Vec<String>,
}

/// Returns whether a statement reports the number of affected rows.
pub(super) fn counts_rows(statement: &WriteStatement) -> bool {
    statement.tag(0) != statement.tag(1)
}

/// A statement in progress. It fails if the client abandons the call.
struct Call {
    session: SqlSession,
    transaction: Arc<Transaction>,
    is_over: bool,
    _turn: Option<OwnedMutexGuard<()>>,
}

impl Call {
    /// Commits the changes unless a block is open, and records the statement.
    async fn end(mut self, mut done: Result<Changed, Error>) -> Result<Outcome, Error> {
        let has_changes = self.transaction.state.lock().holds_changes();
        if done.is_ok() && has_changes && self.session.status() == Status::Idle {
            match self.session.autocommit().await {
                Ok(()) => self.session.finish(true),
                Err(e) => done = Err(e),
            }
        }
        if done.is_err() {
            self.session.fail();
        }
        self.session.end_statement(done.as_ref().err());
        self.is_over = true;
        let notices = self.session.take_notices().into_iter().map(|notice| notice.message);
        Ok(Outcome { changed: done?, notices: notices.collect() })
    }
}

impl Drop for Call {
    fn drop(&mut self) {
        self.transaction.touch();
        if !self.is_over {
            self.session.fail();
        }
    }
}

impl FlightSql {
    async fn call(&self, caller: &Caller, sql: &str, command: Option<&SessionCommand>) -> Call {
        let mut caller = caller.clone();
        let mut turn = None;
        // An option need not wait for a long write.
        if !matches!(command, Some(SessionCommand::Set(..))) {
            turn = Some(Arc::clone(&caller.transaction.turn).lock_owned().await);
        }
        // Other calls must not see the changes before they are committed.
        let status = caller.transaction.state.lock().status;
        if status == Status::Idle && (command.is_none() || turn.is_none()) {
            caller.transaction = Transaction::beside(&caller.transaction, Origin::Statement);
        }
        let transaction = Arc::clone(&caller.transaction);
        let mut session = SqlSession::of_call(&self.parts, caller);
        session.begin_statement(sql);
        Call { session, transaction, is_over: false, _turn: turn }
    }

    /// Executes a statement that changes only the session.
    pub(super) async fn change(
        &self,
        caller: &Caller,
        sql: &str,
        command: SessionCommand,
    ) -> Result<Outcome, Error> {
        let mut call = self.call(caller, sql, Some(&command)).await;
        let before = caller.state.options();
        let done = call.session.change(command).await;
        let done = done.and_then(|_| caller.state.require_lasting(&before));
        call.end(done.map(|()| Changed::default())).await
    }

    /// Executes a write. All rows of its parameters succeed or fail together.
    pub(super) async fn write(
        &self,
        caller: &Caller,
        sql: &str,
        statement: &WriteStatement,
        rows: Option<&RecordBatch>,
    ) -> Result<Outcome, Error> {
        let mut call = self.call(caller, sql, None).await;
        let done = match rows {
            Some(rows) if statement.as_view().is_none() => {
                call.session.write_and_commit(WriteRequest::ForEach(statement, rows)).await
            }
            _ => match statement.require_parameters(0) {
                Err(e) => Err(e),
                Ok(()) => call.session.write_alone(statement).await,
            },
        };
        call.end(done).await
    }

    /// Executes statements atomically, under one entry in the access log. Returns their row count.
    pub(super) async fn write_all(
        &self,
        caller: &Caller,
        logged_sql: &str,
        request: WriteRequest<'_>,
    ) -> Result<u64, Error> {
        let mut call = self.call(caller, logged_sql, None).await;
        let done = call.session.write_and_commit(request).await;
        Ok(call.end(done).await?.without_response(caller))
    }

    /// Classifies a statement, and records it if that fails.
    pub(super) fn classify(&self, caller: &Caller, sql: &Sql) -> Result<Command, Error> {
        Command::parse(sql).inspect_err(|e| self.parts.record_failure(caller, sql, e))
    }

    /// Executes any statement and returns its row count. The rows of a query are discarded.
    pub(super) async fn update(
        &self,
        caller: &Caller,
        sql: impl Into<Sql>,
        rows: Option<&RecordBatch>,
    ) -> Result<i64, Error> {
        let sql: Sql = sql.into();
        let outcome = match self.classify(caller, &sql)? {
            Command::Query => {
                let counted = self.parts.execute_and_count(caller, sql, rows).await;
                return counted.inspect_err(|_| caller.transaction.abort());
            }
            Command::Show(_) => return caller.transaction.check_usable().map(|()| 0),
            Command::Session(command) => self.change(caller, &sql, command).await?,
            Command::Write(statement) => self.write(caller, &sql, &statement, rows).await?,
        };
        Ok(i64::try_from(outcome.without_response(caller)).unwrap_or(i64::MAX))
    }
}

impl Outcome {
    /// Returns the row count, and leaves the notices to the next query.
    pub(super) fn without_response(self, caller: &Caller) -> u64 {
        self.notices.iter().for_each(|notice| caller.state.defer_notice(notice));
        self.changed.rows
    }
}
