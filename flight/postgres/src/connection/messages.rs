//! The message loop of the simple and extended protocols.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_flight::{Busy, Status, Work};
use lakewright_sql::statement::{Sql, Values};
use pgwire::api::Type;
use pgwire::messages::PgWireFrontendMessage as Frontend;
use pgwire::messages::data::{NoData, ParameterDescription};
use pgwire::messages::extendedquery::{
    Bind, BindComplete, Close, CloseComplete, Describe, Execute, Parse, ParseComplete,
};
use pgwire::messages::response::{
    EmptyQueryResponse, ErrorResponse, ReadyForQuery, TransactionStatus,
};
use pgwire::messages::startup::{BackendKeyData, ParameterStatus, SecretKey};
use tokio::time::timeout;

use super::portal::Action;
use super::prepared::Prepared;
use super::settings::{current, reported};
use super::state::Connection;
use crate::error::{Result, SqlError, SqlState};
use crate::registry::Registration;
use crate::statement::command::Command;
use crate::statement::position::characters_before;
use crate::statement::template::Template;
use crate::statement::tokens::{Tokens, truncate_name};
use crate::transport::{Reader, Request};
use crate::values::columns::Formats;

/// How often an idle connection checks its token and the age of its cursors.
const IDLE_CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// How long an idle transaction without changes delays shutdown. Without autocommit, drivers leave
/// every idle connection in one.
const IDLE_READER_GRACE: Duration = Duration::from_secs(5);

/// A statement's timeout, and whether it is too late to cancel the statement.
type TimeLimit = Option<(Duration, Arc<AtomicBool>)>;

impl Connection<'_> {
    /// Serves the client until it terminates or a fatal error occurs.
    pub(crate) async fn run(mut self, reader: &mut Reader, mut key: Registration) -> Result<()> {
        self.report_parameters()?;
        self.out.send(&BackendKeyData::new(key.pid, SecretKey::I32(key.secret)))?;
        self.ready().await?;
        // After an error, the extended protocol discards messages until `Sync`.
        let mut is_discarding = false;
        // Held from the first message of an exchange until its response has been sent.
        let mut exchange = None;
        let mut transaction = None;
        // The messages of one statement share the read barrier if they arrive together.
        let mut is_current = false;
        let mut copy_requests;
        (self.copy_requests, copy_requests) = tokio::sync::mpsc::channel(1);
        loop {
            let was_idle = reader.is_empty();
            let request = self.receive(reader, &mut transaction).await?;
            if was_idle {
                key.cancelled.mark_unchanged();
            }
            let is_simple = matches!(request.message, Frontend::Query(_));
            let ends_exchange = is_simple || matches!(request.message, Frontend::Sync(_));
            if exchange.is_none() {
                // Open cursors can still be read.
                if self.session.is_closed() && self.portals.is_empty() {
                    return Err(SqlState::SHUTDOWN.fatal("the node is shutting down"));
                }
                exchange = Some(self.session.delay_shutdown(Work::Request));
            }
            is_discarding &= !matches!(request.message, Frontend::Sync(_));
            // A write that ends its transaction can be repeated if it loses a conflict.
            self.is_last =
                matches!(request.message, Frontend::Execute(_)) && reader.has_sync_next();
            let waits = match request.message {
                Frontend::Query(_) => true,
                Frontend::Parse(_)
                | Frontend::Bind(_)
                | Frontend::Describe(_)
                | Frontend::Execute(_) => was_idle || !is_current,
                _ => false,
            };
            is_current = matches!(
                request.message,
                Frontend::Parse(_) | Frontend::Bind(_) | Frontend::Describe(_)
            );
            let commits = self.session.status() == Status::Idle && !self.session.draft().is_empty();
            match request.message {
                Frontend::Terminate(_) => return Ok(()),
                Frontend::Sync(_) if !commits => self.ready().await?,
                Frontend::Flush(_) => self.out.flush().await?,
                Frontend::CopyDone(_) | Frontend::CopyFail(_) => {}
                _ if is_discarding => {}
                _ => {
                    let is_final = self.session.is_final();
                    is_final.store(false, Ordering::Relaxed);
                    let cancel = async {
                        while key.cancelled.changed().await.is_ok()
                            && is_final.load(Ordering::Relaxed)
                        {}
                    };
                    let handled = tokio::select! {
                        biased;
                        () = cancel => Err(cancelled("user request")),
                        handled = self.handle(request, waits).boxed() => handled,
                        error = reader.attend(&mut copy_requests) => Err(error),
                    };
                    let failure = handled.as_ref().err().map(SqlError::category);
                    self.session.end_statement(failure.as_ref());
                    if let Err(error) = handled {
                        is_discarding = !ends_exchange;
                        self.fail(error).await?;
                    }
                    if ends_exchange {
                        self.ready().await?;
                    }
                    self.out.flush_if_full().await?;
                }
            }
            if ends_exchange {
                let is_open = self.session.status() != Status::Idle;
                transaction = is_open.then(|| self.session.delay_shutdown(Work::Transaction));
                exchange = None;
            }
        }
    }

    async fn receive(
        &mut self,
        reader: &mut Reader,
        transaction: &mut Option<Busy>,
    ) -> Result<Request> {
        loop {
            // Pipelined messages must not occupy the thread.
            tokio::task::consume_budget().await;
            let is_reader = transaction.is_some() && self.session.draft().is_empty();
            let interval = if is_reader { IDLE_READER_GRACE } else { IDLE_CHECK_INTERVAL };
            let request = timeout(interval.min(self.cursor_lifetime), reader.next()).await;
            for portal in self.portals.values_mut() {
                if let Action::Query { cursor, .. } = &mut portal.action {
                    cursor.expire(self.cursor_lifetime);
                }
            }
            match request {
                Ok(request) => return request,
                Err(_) => self.session.check_access()?,
            }
            transaction.take_if(|_| is_reader);
        }
    }

    async fn fail(&mut self, error: SqlError) -> Result<()> {
        if error.is_fatal {
            return Err(error);
        }
        self.session.fail();
        self.follow_session()?;
        self.out.send(&ErrorResponse::new(error.fields("ERROR")))?;
        self.out.flush().await
    }

    async fn ready(&mut self) -> Result<()> {
        self.is_in_script = false;
        self.is_last = false;
        let status = match self.session.status() {
            Status::Idle => TransactionStatus::Idle,
            Status::Open => TransactionStatus::Transaction,
            Status::Failed => TransactionStatus::Error,
        };
        if status == TransactionStatus::Idle {
            self.session.finish(true);
            self.follow_session()?;
        }
        self.report_parameters()?;
        let application = current(&self.session, "application_name");
        self.session.report(application, status != TransactionStatus::Idle);
        self.out.send(&ReadyForQuery::new(status))?;
        self.out.flush().await
    }

    fn report_parameters(&mut self) -> Result<()> {
        let now = reported(&self.session);
        for (name, value) in now.iter().filter(|pair| !self.reported.contains(pair)) {
            self.out.send(&ParameterStatus::new((*name).to_owned(), value.clone()))?;
        }
        self.reported = now;
        Ok(())
    }

    async fn handle(&mut self, request: Request, waits: bool) -> Result<()> {
        if waits {
            self.session.pass_barrier().await?;
        }
        if !request.is_utf8 {
            return Err(SqlState::INVALID_CHARACTER.error("the statement is not valid UTF-8"));
        }
        let limit = self.time_limit();
        match request.message {
            Frontend::Query(message) => self.on_query(&message.query).boxed().await,
            Frontend::Parse(message) => within(limit, self.on_parse(message).boxed()).await,
            Frontend::Bind(message) => within(limit, self.on_bind(message).boxed()).await,
            Frontend::Describe(message) => within(limit, self.on_describe(message).boxed()).await,
            Frontend::Execute(message) => within(limit, self.on_execute(message).boxed()).await,
            Frontend::Sync(_) => within(limit, self.autocommit().boxed()).await,
            Frontend::Close(message) => self.on_close(message),
            _ => Err(SqlState::PROTOCOL_VIOLATION.fatal("unexpected message")),
        }
    }

    fn time_limit(&self) -> TimeLimit {
        Some((self.session.options().statement_timeout()?, self.session.is_final()))
    }

    async fn on_query(&mut self, script: &str) -> Result<()> {
        // The script has its own entry in the access log only if none of its statements can start.
        self.session.check_access().inspect_err(|_| self.session.begin_statement(script))?;
        self.statements.remove("");
        self.portals.remove("");
        let statements = split(script).inspect_err(|_| self.session.begin_statement(script))?;
        if statements.is_empty() {
            return self.out.send(&EmptyQueryResponse::new());
        }
        self.is_in_script = statements.len() > 1;
        for (at, (sql, offset)) in statements.iter().enumerate() {
            self.session.end_statement(None);
            if at > 0 {
                self.session.pass_barrier().await?;
            }
            self.session.begin_statement(sql);
            self.is_last = at + 1 == statements.len();
            self.session.is_final().store(false, Ordering::Relaxed);
            let limit = self.time_limit();
            let done = within(limit, self.run_simple(sql).boxed()).await;
            done.map_err(|e| e.within(sql, characters_before(*offset, script)))?;
            tokio::task::consume_budget().await;
        }
        let limit = self.time_limit();
        within(limit, self.autocommit().boxed()).await
    }

    async fn run_simple(&mut self, sql: &Sql) -> Result<()> {
        Template::new(sql)?.require_none()?;
        let mut portal = self.open(Command::parse(sql)?, None).await?;
        if let Some(columns) = &portal.columns {
            self.out.send(&portal.formats.describe(columns))?;
        }
        self.execute(&mut portal, usize::MAX).await?;
        self.out.flush_if_full().await
    }

    async fn on_parse(&mut self, message: Parse) -> Result<()> {
        self.session.begin_statement(&message.query);
        let name = name_of(message.name);
        if name.is_empty() {
            self.statements.remove("");
        }
        let (sql, offset) = &match split(&message.query)?.as_slice() {
            [] => (Sql::new(""), 0),
            [only] => only.clone(),
            _ => {
                return Err(SqlState::SYNTAX_ERROR
                    .error("cannot insert multiple commands into a prepared statement"));
            }
        };
        if self.session.status() == Status::Failed {
            self.check_usable(Some(&Command::parse(sql)?))?;
        }
        let types = message.type_oids.into_iter().map(Type::from_oid).collect();
        let start = characters_before(*offset, &message.query);
        let prepared = Prepared::new(&self.session, sql, types, !name.is_empty()).await;
        let mut prepared = prepared.map_err(|e| e.within(sql, start))?;
        prepared.template.start = start;
        // Other statements are validated when they are bound or described.
        if prepared.cache_key().is_some() {
            self.describe(&prepared).await.map_err(|e| e.within(sql, start))?;
        }
        self.add_statement(name, prepared)?;
        self.out.send(&ParseComplete::new())
    }

    async fn on_bind(&mut self, message: Bind) -> Result<()> {
        let prepared = self.statement(&name_of(message.statement_name))?;
        self.session.begin_statement(&prepared.template.sql);
        prepared.check_count(message.parameters.len(), SqlState::PROTOCOL_VIOLATION)?;
        let formats = Formats::new(message.parameter_format_codes, message.parameters.len())?;
        let mut values = Vec::new();
        for (parameter, value) in prepared.parameters.iter().zip(&message.parameters) {
            values.push(parameter.value(value.as_deref(), formats.is_binary(values.len()))?);
        }
        let portal = match prepared.command(&Values::from_iter(values)) {
            Ok(command) => self.open(command, Some(&*prepared)).await,
            Err(e) => Err(e),
        };
        let mut portal =
            portal.map_err(|e| e.within(&prepared.template.sql, prepared.template.start))?;
        if let Some(columns) = &portal.columns {
            portal.formats = Formats::new(message.result_column_format_codes, columns.len())?;
        }
        portal.statement = self.session.statement().take();
        self.add_portal(name_of(message.portal_name), portal)?;
        self.out.send(&BindComplete::new())
    }

    async fn on_describe(&mut self, message: Describe) -> Result<()> {
        let name = name_of(message.name);
        let description = if is_statement(message.target_type)? {
            let prepared = self.statement(&name)?;
            self.session.begin_statement(&prepared.template.sql);
            let columns = self.describe(&prepared).await;
            let columns =
                columns.map_err(|e| e.within(&prepared.template.sql, prepared.template.start))?;
            let types = prepared.parameters.iter().map(|parameter| parameter.of.oid());
            self.out.send(&ParameterDescription::new(types.collect()))?;
            columns.map(|columns| Formats::default().describe(&columns))
        } else {
            let portal = self.portal(&name)?;
            portal.columns.as_ref().map(|columns| portal.formats.describe(columns))
        };
        match description {
            Some(description) => self.out.send(&description),
            None => self.out.send(&NoData::new()),
        }
    }

    async fn on_execute(&mut self, message: Execute) -> Result<()> {
        let name = name_of(message.name);
        *self.session.statement() = self.portals.get_mut(&name).and_then(|p| p.statement.take());
        self.session.check_access()?;
        self.check_usable(match &self.portal(&name)?.action {
            Action::Other(command) => command.as_ref(),
            Action::Query { .. } => None,
        })?;
        let limit = usize::try_from(message.max_rows).ok().filter(|rows| *rows > 0);
        let mut portal = self.take_portal(&name)?;
        self.execute(&mut portal, limit.unwrap_or(usize::MAX)).await?;
        self.portals.entry(name).or_insert(portal);
        Ok(())
    }

    fn on_close(&mut self, message: Close) -> Result<()> {
        let name = name_of(message.name);
        if is_statement(message.target_type)? {
            self.statements.remove(&name);
        } else {
            self.portals.remove(&name);
        }
        self.out.send(&CloseComplete::new())
    }
}

/// Returns the statements of a message, with their offsets.
fn split(script: &str) -> Result<Vec<(Sql, usize)>> {
    let script = Sql::new(script);
    Tokens::of(&script).map_err(|e| e.within(&script, 0))?;
    Ok(script.split()?)
}

fn name_of(name: Option<String>) -> String {
    truncate_name(&name.unwrap_or_default())
}

fn is_statement(target: u8) -> Result<bool> {
    match target {
        b'S' | b'P' => Ok(target == b'S'),
        _ => Err(SqlState::PROTOCOL_VIOLATION.error(format!("invalid target type {target}"))),
    }
}

fn cancelled(cause: &str) -> SqlError {
    SqlState::QUERY_CANCELED.error(format!("canceling statement due to {cause}"))
}

async fn within(limit: TimeLimit, mut work: BoxFuture<'_, Result<()>>) -> Result<()> {
    let Some((limit, is_final)) = limit else { return work.await };
    let timed = timeout(limit, &mut work).await;
    match timed {
        Ok(done) => done,
        Err(_) if is_final.load(Ordering::Relaxed) => work.await,
        Err(_) => Err(cancelled("statement timeout")),
    }
}
