//! Starts statements, so that each is listed while it runs and is then recorded.

use arrow_array::RecordBatch;
use futures::TryStreamExt as _;
use lakewright_proto::{Error, ErrorCode};
use lakewright_query::activity::Statement;
use lakewright_query::statement::Sql;
use uuid::Uuid;

use super::transactions::as_planned;
use crate::execution::parameters;
use crate::execution::plan_cache::PlannedQuery;
use crate::execution::polled::StartedQuery;
use crate::execution::result_stream::with_metrics;
use crate::execution::running::Slot;
use crate::execution::ticket::{Claims, Use};
use crate::session::store::Caller;
use crate::state::FlightState;

impl FlightState {
    pub(crate) fn statement(&self, caller: &Caller, sql: &str) -> Statement {
        self.engine.activity().start(caller.actor(), sql)
    }

    /// Adds the relations that a query reads, or would read, to an entry in the access log.
    pub(crate) async fn note_sources(&self, caller: &Caller, statement: &Statement, sql: &str) {
        let claims = self.new_claims(caller, Use::Ticket, String::new(), None, None);
        let planning = async {
            let session = self.open_session(caller, &claims, Some(self.engine.version()?), None)?;
            session.relations_of(sql).await
        };
        match planning.await {
            Ok(relations) => statement.reads(&relations),
            Err(e) => tracing::warn!(code = ?e.code, "cannot log the sources of a statement"),
        }
    }

    /// Adds the relations of a query to its entry if the user's rights refused it.
    pub(crate) async fn note_refusal(
        &self,
        caller: &Caller,
        statement: Option<&Statement>,
        sql: &str,
        error: Option<&Error>,
    ) {
        if let (Some(statement), Some(ErrorCode::PermissionDenied)) =
            (statement, error.map(|e| e.code))
        {
            Box::pin(self.note_sources(caller, statement, sql)).await;
        }
    }

    /// Records a query that could not be planned, and returns its error.
    pub(super) async fn record_unplanned(&self, caller: &Caller, sql: &str, error: Error) -> Error {
        let statement = self.statement(caller, sql);
        statement.finish(Some(&error));
        caller.transaction.abort();
        self.note_refusal(caller, Some(&statement), sql, Some(&error)).await;
        error
    }

    /// Records a statement that failed before it could start.
    pub(super) fn record_failure(&self, caller: &Caller, sql: &str, error: &Error) {
        self.statement(caller, sql).finish(Some(error));
        caller.transaction.abort();
    }

    fn admit(&self, caller: &Caller, claims: &Claims) -> Result<Slot, Error> {
        let statement = self.statement(caller, &claims.sql);
        self.running.admit(caller, claims.query, statement, claims.options.statement_timeout())
    }

    /// Admits a ticket's query and returns its plan.
    pub(super) async fn admit_ticket(
        &self,
        caller: &Caller,
        claims: &Claims,
    ) -> Result<(PlannedQuery, Slot), Error> {
        let slot = self.admit(caller, claims)?;
        let ready = match self.plans.take(claims.query).filter(|kept| kept.1.is_for(caller)) {
            Some((_, ready)) => Ok(ready),
            None => {
                let plan = async {
                    let ready =
                        self.plan_and_bind(&as_planned(caller, claims)?, claims, None).await?;
                    caller.note_query(&ready).map(|()| ready)
                };
                plan.await
            }
        };
        self.note_refusal(caller, Some(&slot.statement), &claims.sql, ready.as_ref().err()).await;
        Ok((ready.inspect_err(|e| slot.statement.finish(Some(e)))?, slot))
    }

    pub(super) async fn start_query(
        &self,
        caller: &Caller,
        claims: &Claims,
    ) -> Result<StartedQuery, Error> {
        let (ready, slot) = self.admit_ticket(caller, claims).await?;
        StartedQuery::new(ready, slot).await
    }

    /// Starts one execution of a DoExchange query, caching its plan under `handle`.
    pub(crate) async fn execute_exchange(
        &self,
        caller: &Caller,
        sql: &Sql,
        handle: Uuid,
        rows: &RecordBatch,
    ) -> Result<StartedQuery, Error> {
        let parameters = Some(parameters::encode(rows)?);
        let mut claims = self.new_claims(caller, Use::Ticket, sql, parameters, None);
        let slot = self.admit(caller, &claims)?;
        let ready = self.plan_latest(caller, &mut claims, Some(handle)).await;
        self.note_refusal(caller, Some(&slot.statement), sql, ready.as_ref().err()).await;
        let ready = ready.inspect_err(|e| slot.statement.finish(Some(e)))?;
        caller.state.record_passport(&ready.passport);
        let mut started = StartedQuery::new(ready, slot).await?;
        caller.state.deliver_notices(&mut started.ready.passport);
        Ok(started)
    }

    /// Runs a query and returns only its row count. Drivers use this for batches of parameters.
    pub(crate) async fn execute_and_count(
        &self,
        caller: &Caller,
        sql: Sql,
        rows: Option<&RecordBatch>,
    ) -> Result<i64, Error> {
        caller.transaction.check_usable()?;
        let parameters = rows.map(parameters::encode).transpose()?;
        let claims = self.new_claims(caller, Use::Ticket, sql, parameters, None);
        self.await_marts_unplanned(caller, &claims).await?;
        let mut batches = with_metrics(self.start_query(caller, &claims).await?, &caller.slug);
        let mut count = 0;
        while let Some(batch) = batches.try_next().await? {
            count += batch.num_rows() as i64;
        }
        Ok(count)
    }
}
