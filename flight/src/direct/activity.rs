//! Lists a session and its statements, and records them in the access log.

use lakewright_proto::Error;
use lakewright_query::activity::Statement;
use tokio::sync::watch;

use super::SqlSession;

impl SqlSession {
    /// Records the outcome of a login whose token was valid.
    pub fn record_login(&self, refusal: Option<&Error>) {
        self.service.engine.activity().login(&self.caller.actor(), "token", refusal);
    }

    /// Lists the session under a process ID and a secret key. `cancel` ends its current statement.
    pub fn list(&mut self, pid: i32, secret: i32, cancel: watch::Sender<()>) {
        self.caller.who.client.pid = Some(pid);
        self.listing =
            Some(self.service.engine.activity().connect(self.caller.actor(), pid, secret, cancel));
    }

    /// Updates the session's listing.
    pub fn report(&self, application: String, is_in_transaction: bool) {
        if let Some(listing) = &self.listing {
            listing.update(application, is_in_transaction);
        }
    }

    /// Makes `sql` the current statement, to which the queries that are bound next belong.
    pub fn begin_statement(&mut self, sql: &str) {
        self.statement = Some(self.service.statement(&self.caller, sql));
    }

    /// Returns the current statement, which a caller can set aside and resume.
    pub fn statement(&mut self) -> &mut Option<Statement> {
        &mut self.statement
    }

    /// Ends the current statement. It stays listed while its cursor is open.
    pub fn end_statement(&mut self, error: Option<&Error>) {
        if let Some(statement) = self.statement.take() {
            statement.finish(error);
        }
    }
}
