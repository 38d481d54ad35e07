//! Runs the statements that change relations, and commits them.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use arrow_schema::SchemaRef;
use futures::FutureExt as _;
use lakewright_proto::{Error, ErrorCode, boxed, invalid};
use lakewright_query::activity::Statement;
use lakewright_query::tables::{Draft, Permission, Returned, TableEdit, WriteStatement};
use lakewright_query::{QuerySession, SessionRequest};

use super::request::WriteRequest;
use super::{Notice, SqlSession};
use crate::execution::running::Step;
use crate::execution::ticket::Use;
use crate::session::control::{Origin, Status, is_same};
use crate::session::store::{Caller, needs_session};
use crate::state::{FlightState, Writing};

/// What a statement has changed.
#[derive(Default)]
pub struct Changed {
    /// The number of affected rows.
    pub rows: u64,
    /// The result of `RETURNING`.
    pub returned: Option<Returned>,
}

impl FlightState {
    /// Opens a query session that sees the caller's uncommitted changes.
    pub(crate) fn open_with_draft(
        &self,
        caller: &Caller,
        request: SessionRequest<'_>,
    ) -> Result<QuerySession, Error> {
        let session = self.engine.open(caller.tenant_id, request)?;
        let draft = caller.draft();
        match draft.is_transparent() {
            true => Ok(session),
            false => session.with_draft(draft.apply(&*session.views()?)?),
        }
    }

    fn writing(&self) -> Result<&Writing, Error> {
        self.writing.as_ref().ok_or_else(|| invalid("this server is read-only"))
    }
}

impl SqlSession {
    /// Returns the uncommitted changes.
    pub fn draft(&self) -> Arc<Draft> {
        self.caller.draft()
    }

    /// Returns queries from which the types of a statement's parameters follow.
    #[boxed]
    pub async fn probes(
        &self,
        statement: &WriteStatement,
    ) -> Result<Vec<lakewright_query::statement::Sql>, Error> {
        let service = &self.service;
        let caller = self.current_caller()?;
        let claims = service.new_claims(&caller, Use::Handle, String::new(), None, None);
        match caller.may_write {
            true => service.open_session(&caller, &claims, None, None)?.probes(statement),
            false => Ok(Vec::new()),
        }
    }

    /// Returns the columns of a statement's result, if it has one, without running it.
    #[boxed]
    pub async fn describe_write(
        &self,
        statement: &WriteStatement,
    ) -> Result<Option<SchemaRef>, Error> {
        if !statement.returns_rows() {
            return Ok(None);
        }
        let service = &self.service;
        let caller = self.current_caller()?;
        let claims = service.new_claims(&caller, Use::Handle, String::new(), None, None);
        let reader =
            service.open_session(&caller, &claims, Some(service.engine.version()?), None)?;
        reader.describe_write(statement).await
    }

    /// Adds a statement to the uncommitted changes.
    #[boxed]
    pub async fn write(&mut self, statement: &WriteStatement) -> Result<Changed, Error> {
        self.check_usable()?;
        Box::pin(self.write_one(statement)).await
    }

    /// Runs a statement that ends its transaction unless a block is open. If it is the whole
    /// transaction and loses a conflict, it runs again, so it must not read a client's stream.
    #[boxed]
    pub async fn write_alone(&mut self, statement: &WriteStatement) -> Result<Changed, Error> {
        self.write_and_commit(WriteRequest::One(statement)).await
    }

    /// Like [`Self::write_alone`], for all writes of a request.
    #[boxed]
    pub(crate) async fn write_and_commit(
        &mut self,
        request: WriteRequest<'_>,
    ) -> Result<Changed, Error> {
        if self.status() != Status::Idle {
            return self.write_request(request).await;
        }
        let transaction = Arc::clone(&self.caller.transaction);
        let before = self.draft();
        let notices = self.notices.len();
        let is_whole = before.is_empty() && transaction.reads.is_empty();
        let can_repeat = is_whole && !matches!(request, WriteRequest::Stream(_));
        let mut repeats = self.service.writing()?.writes.repeats(self.caller.tenant_id);
        loop {
            let mut done = self.write_request(request).await;
            let draft = self.draft();
            let has_changes = transaction.state.lock().holds_changes();
            if done.is_ok() && has_changes {
                repeats.give_way(&draft).await;
                done = self.autocommit().await.and(done);
            }
            // The PostgreSQL listener ends the transaction after it has sent the result.
            if done.is_ok() && has_changes && self.is_flight() {
                self.finish(true);
            }
            let error = match done {
                Err(error) if can_repeat => error,
                done => return done,
            };
            // The attempt that has failed had no effect, so the next one can be cancelled.
            if error.code == ErrorCode::Conflict {
                self.is_final.store(false, Ordering::Relaxed);
            }
            let is_repeated = self.cancellable(repeats.after(&error, &draft).map(Ok)).await?;
            if !is_repeated {
                return Err(error);
            }
            transaction.state.lock().set_draft(Arc::clone(&before));
            transaction.reads.finish();
            self.notices.truncate(notices);
        }
    }

    async fn write_one(&mut self, statement: &WriteStatement) -> Result<Changed, Error> {
        self.statement.iter().for_each(Statement::keep);
        let service = Arc::clone(&self.service);
        let caller = self.current_caller()?;
        // Analysts can save views.
        if statement.as_view().is_none() {
            self.check_writer()?;
        }
        self.check_known()?;
        self.options().require_writable()?;
        let _slot = self.admit_write(&caller, Step::Statement).await?;
        service.pin_snapshot(&caller).await?;
        let claims = service.new_claims(&caller, Use::Ticket, String::new(), None, None);
        let reader = service.open_session(&caller, &claims, None, None)?;
        let Writing { writes, writers } = service.writing()?;
        let permission = Permission::of_statement(statement, self.is_flight());
        let mut by = writers.authorize(&caller, permission)?;
        by.author.first = claims.options.schema;
        let draft = self.draft();
        let written = self.cancellable(writes.write(&by, &reader, &draft, statement)).await;
        let written = written.inspect_err(|e| writers.note_failure(&caller, permission, e))?;
        if let Some((table, edit)) =
            written.draft.silver.as_ref().filter(|_| draft.silver.is_none())
        {
            self.cancellable(writers.edit_silver(&caller, table, edit, true)).await?;
        }
        caller.note_write(&reader, &written.sources)?;
        if let (Some(logged), Some(sql)) = (&self.statement, statement.stored_query()) {
            service.note_sources(&caller, logged, sql).await;
        }
        if let Some(logged) = self.statement.as_ref().filter(|_| !written.sources.is_empty()) {
            logged.reads(&written.sources);
        }
        if written.draft != *draft {
            self.hold().await?;
        }
        if statement.stored_query().is_some() && claims.options.zone.is_some() {
            let zone = claims.options.get(&caller.slug, "timezone").unwrap_or_default();
            let message = format!("stored rows are computed in UTC, not in time zone {zone}");
            self.notices.push(Notice::warning(message));
        }
        caller.transaction.state.lock().set_draft(Arc::new(written.draft));
        Ok(Changed { rows: written.rows, returned: written.returned })
    }

    /// Commits the changes that were made outside a transaction block, or discards them if that
    /// fails.
    #[boxed]
    pub async fn autocommit(&mut self) -> Result<(), Error> {
        if self.status() != Status::Idle {
            return Ok(());
        }
        let transaction = Arc::clone(&self.caller.transaction);
        let draft = self.draft();
        let start = Arc::clone(&transaction.state.lock().start.draft);
        let temporary = Arc::new(draft.after_commit());
        // Temporary tables belong to the session, whose own transaction keeps them.
        let home = (transaction.origin != Origin::Session && !is_same(&temporary, &start))
            .then_some(Arc::clone(&self.caller.state.transaction));
        if home.is_some() && self.caller.state.is_detached {
            return Err(needs_session("a temporary table"));
        }
        if home.as_ref().is_some_and(|home| !is_same(&home.state.lock().draft(), &start)) {
            let message = "another transaction of the session has changed its temporary tables";
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        transaction.state.lock().set_draft(Arc::clone(&temporary));
        if !draft.is_empty() {
            let notices = Box::pin(self.commit(&draft)).await?;
            self.notices.extend(notices.into_iter().map(Notice::plain));
        }
        if let Some(home) = home {
            home.state.lock().start_from(temporary);
        }
        Ok(())
    }

    async fn commit(&self, draft: &Draft) -> Result<Vec<String>, Error> {
        let caller = self.current_caller()?;
        let _slot = self.admit_write(&caller, Step::Commit).await?;
        let mut draft = draft.without_temporary();
        draft.unchanged = self.caller.transaction.reads.finish();
        let Writing { writes, writers } = self.service.writing()?;
        let mut writer = None;
        for permission in Permission::of_commit(&draft) {
            writer = Some(writers.authorize(&caller, permission)?);
        }
        let Some(by) = writer else { return Ok(Vec::new()) };
        if let Some((table, edit)) = &draft.silver {
            self.is_final.store(true, Ordering::Relaxed);
            return writers.edit_silver(&caller, table, edit, false).await.map(|()| Vec::new());
        }
        let committed = writes.commit(&by, draft, &self.is_final).await?;
        let mut notices = committed.notices;
        for seed in &committed.unused_seeds {
            if let Err(e) = writers.edit_silver(&caller, seed, &TableEdit::Drop, false).await {
                notices.push(format!("silver.{seed} still has a copy of the rows: {}", e.message));
            }
        }
        Ok(notices)
    }
}
