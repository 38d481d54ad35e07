//! The session, which decides what a statement means. The listeners only translate their protocols.

mod activity;
mod control;
mod describe;
mod flight;
pub(crate) mod request;
mod write;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use arrow_schema::SchemaRef;
use lakewright_proto::{Error, boxed};
use lakewright_query::Passport;
use lakewright_query::activity::{Client, Connected, Statement};
use lakewright_query::statement::Sql;
use uuid::Uuid;

use crate::execution::plan_cache::PlannedQuery;
use crate::execution::polled::StartedQuery;
use crate::execution::result_stream::{MeteredStream, with_metrics};
use crate::execution::ticket::Use;
use crate::session::auth::SqlUser;
use crate::session::options::Options;
use crate::session::store::Caller;
use crate::state::{FlightState, SqlService};

pub use control::Closed;
pub(crate) use flight::unknown_transaction;
pub use write::Changed;

/// A message that accompanies the result of a statement.
pub struct Notice {
    /// Whether it is a warning.
    pub is_warning: bool,
    /// The condition, as in an error.
    pub reason: Option<&'static str>,
    /// The text.
    pub message: String,
}

impl Notice {
    fn plain(message: impl Into<String>) -> Self {
        Self { is_warning: false, reason: None, message: message.into() }
    }

    fn warning(message: impl Into<String>) -> Self {
        Self { is_warning: true, ..Self::plain(message) }
    }
}

/// A user's session, for one PostgreSQL connection or one Flight SQL call.
pub struct SqlSession {
    service: Arc<FlightState>,
    /// Checked again for every statement. A Flight SQL call has been authenticated, and has none.
    token: Option<String>,
    caller: Caller,
    /// The statement that is being handled.
    statement: Option<Statement>,
    listing: Option<Connected>,
    descriptions: Box<describe::Descriptions>,
    notices: Vec<Notice>,
    closed: Closed,
    is_final: Arc<AtomicBool>,
}

/// A query that is planned at one catalog version and meets the session's requirements.
pub struct BoundQuery {
    /// The result's columns.
    pub schema: SchemaRef,
    /// The freshness and quality of the tables that it reads.
    pub passport: Arc<Passport>,
    ready: PlannedQuery,
    statement: Statement,
}

impl SqlService {
    /// Opens a session. If `user` is given, the token must belong to that user.
    #[boxed]
    pub async fn connect(
        &self,
        client: Client,
        user: Option<&str>,
        token: &str,
    ) -> Result<SqlSession, Error> {
        let service = Arc::clone(&self.state);
        let protocol = client.protocol;
        let mut who = service.auth.login(protocol, user, token)?;
        who.client = Client { token: who.client.token, ..client };
        Ok(SqlSession::new(service, Some(token.to_owned()), Caller::new(who, Arc::default())))
    }
}

impl SqlSession {
    fn new(service: Arc<FlightState>, token: Option<String>, caller: Caller) -> Self {
        Self {
            service,
            token,
            caller,
            statement: None,
            listing: None,
            descriptions: Box::default(),
            notices: Vec::new(),
            closed: Closed::default(),
            is_final: Arc::default(),
        }
    }

    /// Returns the user who logged in.
    pub fn user(&self) -> &SqlUser {
        &self.caller.who
    }

    /// Waits at the read barrier before a statement.
    #[boxed]
    pub async fn pass_barrier(&mut self) -> Result<(), Error> {
        self.caller.who.is_stale = !self.service.current.admit_read().await?;
        Ok(())
    }

    /// Fails if the token is no longer valid or its user may no longer query.
    pub fn check_access(&self) -> Result<(), Error> {
        self.current_caller().map(drop)
    }

    /// Makes a stopping node wait until the result is dropped.
    pub fn delay_shutdown(&self, work: crate::Work) -> crate::Busy {
        self.service.running.in_progress.begin(work)
    }

    /// Returns whether the node is stopping and starts no more queries in this session.
    pub fn is_closed(&self) -> bool {
        self.service.running.is_closed() && !self.caller.transaction.is_in_progress()
    }

    fn current_caller(&self) -> Result<Caller, Error> {
        let Some(token) = &self.token else { return Ok(self.caller.clone()) };
        let SqlUser { client, is_stale, .. } = self.caller.who;
        let who =
            SqlUser { client, is_stale, ..self.service.auth.login(client.protocol, None, token)? };
        let stale_token = is_stale.then(|| token.as_str().into());
        Ok(Caller { stale_token, ..Caller::new(who, Arc::clone(&self.caller.state)) })
    }

    /// Returns the session's options.
    pub fn options(&self) -> Options {
        self.caller.state.options()
    }

    /// Returns the flag that is set once the running statement may have committed.
    pub fn is_final(&self) -> Arc<AtomicBool> {
        Arc::clone(&self.is_final)
    }

    /// Returns the notices since the last call.
    pub fn take_notices(&mut self) -> Vec<Notice> {
        std::mem::take(&mut self.notices)
    }

    /// Plans a query. The plan is cached under `handle`, which must identify this text in this
    /// session.
    #[boxed]
    pub async fn bind(&self, sql: &Sql, handle: Option<Uuid>) -> Result<BoundQuery, Error> {
        let caller = self.current_caller()?;
        let mut claims = self.service.new_claims(&caller, Use::Ticket, sql, None, None);
        let ready = Box::pin(self.service.plan_latest(&caller, &mut claims, handle)).await;
        self.service
            .note_refusal(&caller, self.statement.as_ref(), sql, ready.as_ref().err())
            .await;
        let ready = ready?;
        let schema = ready.schema_with_origins().await?;
        let statement =
            self.statement.clone().unwrap_or_else(|| self.service.statement(&caller, sql));
        Ok(BoundQuery { schema, statement, passport: Arc::clone(&ready.passport), ready })
    }

    /// Starts a query when the tenant has a free slot. The caller enforces `statement_timeout`.
    #[boxed]
    pub async fn run(&self, query: BoundQuery) -> Result<MeteredStream, Error> {
        let caller = self.current_caller()?;
        let slot = self.service.running.admit(&caller, Uuid::new_v4(), query.statement, None)?;
        let started = Box::pin(StartedQuery::new(query.ready, slot)).await?;
        caller.state.record_passport(&query.passport);
        Ok(with_metrics(started, &caller.slug))
    }
}
