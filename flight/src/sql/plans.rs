//! Plans queries for both listeners, from the cache where possible.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use lakewright_proto::{Error, ErrorCode};
use lakewright_query::statement::Sql;
use lakewright_query::tables::SequenceAccess;
use lakewright_query::{Passport, Planned, QuerySession, SessionRequest, ShortText};
use uuid::Uuid;

use super::fresh::require_built;
use crate::execution::parameters;
use crate::execution::plan_cache::{PlannedQuery, is_reusable};
use crate::execution::ticket::{Claims, NEVER, TICKET_LIFE, Use, now};
use crate::session::located::id_on;
use crate::session::store::Caller;
use crate::state::FlightState;

impl FlightState {
    /// Plans a query at the latest version. Prepared statements are planned once per version.
    pub(crate) async fn plan_latest(
        &self,
        caller: &Caller,
        claims: &mut Claims,
        handle: Option<Uuid>,
    ) -> Result<PlannedQuery, Error> {
        caller.transaction.check_usable()?;
        self.engine.record_query_start(caller.tenant_id);
        let in_snapshot = match claims.options.fresh {
            true => self.await_marts(caller, claims).await?,
            false => Vec::new(),
        };
        if claims.options.snapshot.is_some() && !claims.options.block.has_read {
            self.pin_snapshot(caller).await?;
            // The call can have a zone of its own.
            let zone = claims.options.zone.take();
            claims.options = caller.state.options();
            claims.options.zone = zone;
        }
        let claims = &*claims;
        // A plan that reads uncommitted changes is not kept.
        let handle = handle.filter(|_| claims.revision.is_none());
        let is_plain = claims.parameters.is_none() && claims.revision.is_none();
        let ready = match is_plain.then(|| ShortText::of(&claims.sql)).flatten() {
            Some(text) => Box::pin(self.plan_short(caller, claims, handle, text)).await?,
            None => self.plan_general(caller, claims, handle).await?,
        };
        require_built(&in_snapshot, &ready.passport)?;
        caller.note_query(&ready).map(|()| ready)
    }

    pub(super) async fn plan_general(
        &self,
        caller: &Caller,
        claims: &Claims,
        handle: Option<Uuid>,
    ) -> Result<PlannedQuery, Error> {
        match self.cached_plan(caller, claims, handle).await? {
            Some(ready) => Ok(ready),
            None => self.plan_and_bind(caller, claims, handle).await,
        }
    }

    /// Returns a prepared statement's cached plan if it is still valid. Drivers prepare every
    /// statement.
    async fn cached_plan(
        &self,
        caller: &Caller,
        claims: &Claims,
        handle: Option<Uuid>,
    ) -> Result<Option<PlannedQuery>, Error> {
        let Some((options, ready)) = handle.and_then(|h| self.plans.of_handle(h)) else {
            return Ok(None);
        };
        let version = claims.options.snapshot.map_or_else(|| self.engine.version(), Ok)?;
        if options != claims.options
            || ready.query.version() != version
            || ready.query.tenant() != caller.tenant_id
            || !ready.is_for(caller)
            // Views can change while a transaction keeps its version.
            || options.snapshot.is_some() && ready.query.views()?.may_be_read_by(&claims.sql)
        {
            return Ok(None);
        }
        let Ok(planned) = bind(&ready.query, Ok(ready.planned), claims).await else {
            return Ok(None);
        };
        // The tables are unchanged, but freshness depends on the current time.
        let passport = Arc::new(ready.passport.seen_at(now()));
        passport.meets(&claims.options.require)?;
        Ok(Some(PlannedQuery { planned, passport, ..ready }))
    }

    /// Opens a query session with the caller's options, at `version` or the transaction's snapshot.
    pub(crate) fn open_session(
        &self,
        caller: &Caller,
        claims: &Claims,
        version: Option<u64>,
        last: Option<Arc<Passport>>,
    ) -> Result<QuerySession, Error> {
        let options = &claims.options;
        let version = version.or(options.snapshot);
        let mut session_settings = options.session_settings(&caller.principal);
        session_settings.is_preview = caller.previewer.is_some();
        session_settings.snapshot_reads =
            options.snapshot.map(|_| caller.transaction.reads.clone());
        session_settings.sequences = SequenceAccess {
            values: caller.state.sequences.clone(),
            may_write: caller.may_write,
            // A ticket does not carry the modes of its transaction.
            is_read_only: caller.state.options().require_writable().is_err(),
            search_path: options.settings.get("search_path").cloned(),
        };
        let allowed = caller.plan.query_timeout_ms.map(Duration::from_millis);
        session_settings.timeout = session_settings.timeout.into_iter().chain(allowed).min();
        let ask = SessionRequest {
            version,
            hidden: &caller.hidden,
            rights: caller.rights.clone(),
            first: options.schema,
            last,
            session_settings,
            now_us: claims.now_us,
            ..SessionRequest::default()
        };
        self.open_with_draft(caller, ask).map_err(|e| match (e.code, options.snapshot) {
            (ErrorCode::Unmet, Some(_)) => Error::new(
                e.code,
                format!(
                    "{}; run COMMIT to end the transaction and release its snapshot",
                    e.message
                ),
            ),
            _ => e,
        })
    }

    /// Plans and binds a query and checks the session's requirements. Caches the plan under
    /// `handle`.
    pub(super) async fn plan_and_bind(
        &self,
        caller: &Caller,
        claims: &Claims,
        handle: Option<Uuid>,
    ) -> Result<PlannedQuery, Error> {
        let query = self.open_session(caller, claims, claims.version, caller.state.last())?;
        let generic = query.plan_statement(&claims.sql).await;
        let planned = bind(&query, generic.clone(), claims).await?;
        let ready = PlannedQuery::new(query, &claims.sql, planned).await?;
        ready.passport.meets(&claims.options.require)?;
        if let Some((handle, written)) = handle.zip(generic.ok()) {
            self.plans.take(handle);
            if is_reusable(&claims.sql, &written)? {
                let unbound = PlannedQuery { planned: written, ..ready.clone() };
                self.plans.keep(handle, claims.options.clone(), unbound);
            }
        }
        Ok(ready)
    }

    pub(crate) fn new_claims(
        &self,
        session: &Caller,
        purpose: Use,
        sql: impl Into<Sql>,
        parameters: Option<Bytes>,
        version: Option<u64>,
    ) -> Claims {
        let revision = session.transaction.state.lock().revision;
        Claims {
            purpose,
            query: id_on(self.node),
            sql: sql.into(),
            parameters,
            options: session.state.options(),
            version,
            transaction: session.transaction.id(),
            revision,
            returned: None,
            is_polled: false,
            now_us: Some(session.transaction_time()),
            tenant: session.tenant_id,
            user: session.user_id,
            principal: session.principal.clone(),
            expires_at: if purpose == Use::Ticket { now() + TICKET_LIFE } else { NEVER },
        }
    }
}

/// Binds a query's parameters, given its plan without them.
async fn bind(
    query: &QuerySession,
    generic: Result<Planned, Error>,
    claims: &Claims,
) -> Result<Planned, Error> {
    match claims.parameters.as_deref() {
        Some(encoded) => query.bind(&claims.sql, generic, &parameters::decode(encoded)?).await,
        None => generic?.bind(Vec::new()),
    }
}
