//! Makes the query of a `fresh` session wait for the marts that it reads, and for the pending
//! rebuilds of its Silver tables.

use std::time::Duration;

use lakewright_proto::{Error, ErrorCode, Layer, boxed};
use lakewright_query::statement::{Nulls, Values};
use lakewright_query::{Passport, may_need_values};

use crate::execution::parameters;
use crate::execution::ticket::Claims;
use crate::session::options::Options;
use crate::session::store::Caller;
use crate::state::FlightState;

/// How long a query waits for its marts.
const MAX_MART_WAIT: Duration = Duration::from_secs(60);

/// Marts by layer and name.
type Marts = Vec<(Layer, String)>;

/// Fails if a query reads one of these marts, and it is out of date in the query's snapshot.
pub(super) fn require_built(marts: &[(Layer, String)], passport: &Passport) -> Result<(), Error> {
    for table in &passport.tables {
        let name = table.table.trim_end_matches("__days");
        let is_listed = marts.iter().any(|(layer, mart)| *layer == table.layer && mart == name);
        if is_listed && table.build.as_ref().is_some_and(|build| build.stale) {
            let message = format!(
                "{}.{name} is out of date in this transaction's snapshot; end the transaction, or \
                 set fresh = false to read its earlier rows",
                table.layer
            );
            return Err(Error::new(ErrorCode::Unmet, message));
        }
    }
    Ok(())
}

/// Returns whether the client has asked for a snapshot that can no longer move.
fn has_fixed_snapshot(options: &Options) -> bool {
    let is_open = options.backend.is_some()
        && !options.block.has_read
        && options.block.modes.snapshot.is_none();
    options.snapshot.is_some() && !is_open
}

impl FlightState {
    /// Builds the outdated marts of a query. Returns those that it must read at its transaction's
    /// snapshot instead, for [`require_built`].
    #[boxed]
    pub(crate) async fn await_marts(
        &self,
        caller: &Caller,
        claims: &Claims,
    ) -> Result<Marts, Error> {
        self.require_current(caller).await?;
        let marts = self.marts_read(caller, claims).await;
        self.make_current(caller, claims, marts).await
    }

    /// Like [`Self::await_marts`], for a query that runs without being planned first.
    pub(super) async fn await_marts_unplanned(
        &self,
        caller: &Caller,
        claims: &Claims,
    ) -> Result<(), Error> {
        if !claims.options.fresh {
            return Ok(());
        }
        let in_snapshot = self.await_marts(caller, claims).await?;
        if in_snapshot.is_empty() {
            return Ok(());
        }
        let ready = Box::pin(self.plan_and_bind(caller, claims, None)).await?;
        require_built(&in_snapshot, &ready.passport)
    }

    /// Waits for the marts without which the query of a `fresh` session cannot be described.
    pub(crate) async fn await_first_builds(
        &self,
        caller: &Caller,
        claims: &Claims,
    ) -> Result<(), Error> {
        if !claims.options.fresh || caller.is_stale {
            return Ok(());
        }
        let mut marts = self.marts_read(caller, claims).await;
        marts.retain(|(layer, name)| {
            let view = self.engine.catalog().view();
            matches!(view.table_by_name(caller.tenant_id, *layer, name), Ok(None))
        });
        Box::pin(self.make_current(caller, claims, marts)).await.map(drop)
    }

    /// Returns nothing for a query that has an error, which its planning then reports.
    #[boxed]
    async fn marts_read(&self, caller: &Caller, claims: &Claims) -> Marts {
        let lookup = async {
            let query = self.open_session(caller, claims, Some(self.engine.version()?), None)?;
            match (query.marts_read(&claims.sql).await, &claims.parameters) {
                (Err(e), Some(values)) if may_need_values(&e) => {
                    let rows = parameters::decode(values)?;
                    if rows.num_rows() == 0 {
                        return Err(e);
                    }
                    let values = Values::of_row(&rows, 0, Nulls::Typed)?;
                    query.marts_read(&claims.sql.bind(&values)).await
                }
                (tables, _) => tables,
            }
        };
        lookup.await.unwrap_or_default()
    }

    async fn make_current(
        &self,
        caller: &Caller,
        claims: &Claims,
        marts: Marts,
    ) -> Result<Marts, Error> {
        let builder = self.writing.as_ref().map(|writing| &writing.writers);
        let Some(builder) = builder.filter(|_| !marts.is_empty()) else {
            return Ok(Vec::new());
        };
        if has_fixed_snapshot(&claims.options) {
            return Ok(marts);
        }
        // The query needs the rest of its time.
        let limit = claims.options.statement_timeout().filter(|timeout| !timeout.is_zero());
        let limit = limit.map_or(MAX_MART_WAIT, |timeout| MAX_MART_WAIT.min(timeout / 2));
        let build = tokio::time::timeout(limit, builder.make_current(caller.tenant_id, &marts));
        let all: Vec<_> = marts.iter().map(|(layer, name)| format!("{layer}.{name}")).collect();
        // The build's error can quote values that the reader may not see.
        let (code, names, cause) = match self.stopping.run_until_cancelled(build).await {
            Some(Ok(Ok(failed))) if failed.is_empty() => return Ok(Vec::new()),
            Some(Ok(Ok(failed))) => (ErrorCode::Unmet, failed, "the build fails".to_owned()),
            Some(Ok(Err(_))) | None => {
                (ErrorCode::Unavailable, all, "this node cannot build marts now".to_owned())
            }
            Some(Err(_)) => {
                (ErrorCode::Unmet, all, format!("the build did not finish within {limit:?}"))
            }
        };
        let message = format!(
            "cannot bring {} up to date, because {cause}; repeat the query later, or set fresh = \
             false to read the earlier rows",
            names.join(", ")
        );
        Err(Error::new(code, message))
    }
}
