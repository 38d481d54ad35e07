//! The write transaction of a session.

use std::sync::atomic::AtomicBool;
use std::sync::Arc;

use lakewright_proto::{boxed, Error};
use lakewright_query::activity::Statement;
use lakewright_query::tables::{Draft, WriteStatement};

use super::SqlSession;
use crate::execution::ticket::Use;

impl SqlSession {
    /// Returns the uncommitted changes.
    pub fn draft(&self) -> Arc<Draft> {
        Arc::clone(&self.caller.state.draft.lock())
    }

    /// Replaces the uncommitted changes.
    pub fn set_draft(&self, draft: Arc<Draft>) {
        *self.caller.state.draft.lock() = draft;
    }

    /// Returns queries from which the types of a statement's parameters follow.
    #[boxed]
    pub async fn probes(&self, statement: &WriteStatement) -> Result<Vec<String>, Error> {
        let (service, caller) = (&self.service, self.current_caller()?);
        let claims = service.new_claims(&caller, Use::Handle, String::new(), None, None);
        service.catch_up_if_fresh(&claims).await?;
        match caller.may_write {
            true => service.open_session(&caller, &claims, None, None)?.probes(statement),
            false => Ok(Vec::new()),
        }
    }

    /// Adds a statement to the uncommitted changes, and returns the number of affected rows.
    #[boxed]
    pub async fn write(&self, statement: &WriteStatement) -> Result<u64, Error> {
        self.statement.iter().for_each(Statement::keep);
        let (service, caller) = (&self.service, self.current_caller()?);
        // Otherwise the check of roles refuses the statement, and audits that.
        if caller.may_write || self.options().asks_for_read_only() {
            self.options().require_writable()?;
        }
        let _slot = service.running.admit_write(&caller, self.statement.as_ref(), None).await?;
        // The statement may depend on a model that was just built through another node.
        service.current.catch_up().await?;
        service.pin_snapshot(&caller.state).await?;
        let claims = service.new_claims(&caller, Use::Ticket, String::new(), None, None);
        let is_implicit = claims.options.has_implicit_snapshot();
        let version = is_implicit.then(|| service.engine.version()).transpose()?;
        let reader = service.open_session(&caller, &claims, version, None)?;
        let (first, draft) = (claims.options.schema, self.draft());
        let written =
            service.view_store()?.write(&caller, (&reader, first), &draft, statement).await?;
        if let (Some(logged), Some(sql)) = (&self.statement, statement.stored_query()) {
            service.note_sources(&caller, logged, sql).await;
        }
        if let Some(logged) = self.statement.as_ref().filter(|_| !written.sources.is_empty()) {
            logged.reads(&written.sources);
        }
        self.set_draft(Arc::new(written.draft));
        Ok(written.rows)
    }

    /// Commits the changes, or discards them if that fails. Sets `is_final` once they may take effect.
    /// Returns notices for the client.
    #[boxed]
    pub async fn commit(&self, is_final: &AtomicBool) -> Result<Vec<String>, Error> {
        let draft = self.draft();
        self.set_draft(Arc::new(draft.after_commit()));
        if draft.is_empty() {
            return Ok(Vec::new());
        }
        let caller = self.current_caller()?;
        let _slot =
            self.service.running.admit_write(&caller, self.statement.as_ref(), None).await?;
        self.service.current.catch_up().await?;
        self.service.view_store()?.commit(&caller, draft.without_temporary(), is_final).await
    }
}
