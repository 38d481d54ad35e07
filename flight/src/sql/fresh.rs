//! Makes the query of a `fresh` session wait for the marts that it reads.

use std::time::Duration;

use lakewright_proto::{boxed, Error, Layer};
use lakewright_query::text::Template;
use lakewright_query::Passport;

use super::plans::may_need_values;
use crate::execution::parameters;
use crate::execution::ticket::Claims;
use crate::session::options::Options;
use crate::session::store::Caller;
use crate::state::FlightState;

/// How long a query waits for its marts.
const MAX_MART_WAIT: Duration = Duration::from_secs(60);

/// What became of the marts of a query. Released programs read a mart that is behind without an
/// error, so that only causes a notice.
#[derive(Default)]
pub(crate) struct Awaited {
    /// Why marts may be behind.
    notices: Vec<String>,
    /// The marts that a transaction reads at an earlier version.
    in_snapshot: Vec<(Layer, String)>,
}

impl Awaited {
    /// Returns the notices for a query with this passport.
    pub(crate) fn notices(mut self, passport: &Passport) -> Vec<String> {
        for table in &passport.tables {
            let (layer, name) = (table.layer, table.table.trim_end_matches("__days"));
            let is_read =
                self.in_snapshot.iter().any(|own| (own.0, own.1.as_str()) == (layer, name));
            if is_read && table.build.as_ref().is_some_and(|build| build.stale) {
                self.notices.push(format!(
                    "{layer}.{name} is out of date in this transaction's snapshot; run COMMIT first"
                ));
            }
        }
        self.notices
    }
}

/// Returns whether the client has asked for a snapshot that can no longer move.
fn has_fixed_snapshot(options: &Options) -> bool {
    let is_open = options.backend.is_some()
        && !options.block.has_read
        && options.block.modes.snapshot.is_none();
    options.snapshot.is_some() && !options.has_implicit_snapshot() && !is_open
}

impl FlightState {
    /// Does what `fresh` requires before a query, and updates the snapshot in `claims`.
    #[boxed]
    pub(crate) async fn await_marts(
        &self,
        caller: &Caller,
        claims: &mut Claims,
    ) -> Result<Awaited, Error> {
        self.require_current(caller).await?;
        let marts = self.marts_read(caller, claims).await;
        self.make_current(caller, claims, marts).await
    }

    /// Like [`Self::await_marts`], for a query that runs without being planned first.
    pub(super) async fn await_marts_unplanned(
        &self,
        caller: &Caller,
        claims: &mut Claims,
    ) -> Result<(), Error> {
        if claims.options.fresh {
            let awaited = self.await_marts(caller, claims).await?;
            awaited.notices.iter().for_each(|notice| caller.state.defer_notice(notice));
        }
        Ok(())
    }

    /// Waits for the marts without which the query of a `fresh` session cannot be described.
    pub(crate) async fn await_first_builds(
        &self,
        caller: &Caller,
        claims: &mut Claims,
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
    async fn marts_read(&self, caller: &Caller, claims: &Claims) -> Vec<(Layer, String)> {
        let found = async {
            let query = self.open_session(caller, claims, Some(self.engine.version()?), None)?;
            match (query.marts_read(&claims.sql).await, &claims.parameters) {
                (Err(e), Some(values)) if may_need_values(&e) => {
                    let (template, rows) =
                        (Template::new(&claims.sql)?, parameters::decode(values)?);
                    match query.marts_read(&template.with_values(&rows, &mut 0)?).await {
                        Err(_) => query.marts_read(&template.with_types(&rows)?).await,
                        found => found,
                    }
                }
                (found, _) => found,
            }
        };
        found.await.unwrap_or_default()
    }

    async fn make_current(
        &self,
        caller: &Caller,
        claims: &mut Claims,
        marts: Vec<(Layer, String)>,
    ) -> Result<Awaited, Error> {
        let Some(builder) = self.views.as_ref().filter(|_| !marts.is_empty()) else {
            return Ok(Awaited::default());
        };
        if has_fixed_snapshot(&claims.options) {
            return Ok(Awaited { notices: Vec::new(), in_snapshot: marts });
        }
        // The query needs the rest of its time.
        let limit = claims.options.statement_timeout().filter(|timeout| !timeout.is_zero());
        let limit = limit.map_or(MAX_MART_WAIT, |timeout| MAX_MART_WAIT.min(timeout / 2));
        let build = tokio::time::timeout(limit, builder.make_current(caller.tenant_id, &marts));
        let behind = |why: &str| {
            let notice = |(layer, name): &(Layer, String)| {
                format!("{layer}.{name} may be out of date, because {why}")
            };
            marts.iter().map(notice).collect()
        };
        // An error can quote values that the reader may not see.
        let notices: Vec<String> = match self.stopping.run_until_cancelled(build).await {
            Some(Ok(Ok(failed))) => failed
                .iter()
                .map(|name| format!("{name} is out of date, because it cannot be built (see `lakewright mart list`)"))
                .collect(),
            Some(Ok(Err(_))) | None => behind("this node cannot build it now"),
            Some(Err(_)) => behind(&format!("its build did not finish within {limit:?}")),
        };
        let mut in_snapshot = Vec::new();
        if claims.options.has_implicit_snapshot() {
            let version = self.engine.version()?;
            self.renew_snapshot(caller)?;
            claims.options = caller.state.options();
            if claims.options.snapshot.is_some_and(|snapshot| snapshot < version) {
                in_snapshot = marts;
            }
        }
        Ok(Awaited { notices, in_snapshot })
    }
}
