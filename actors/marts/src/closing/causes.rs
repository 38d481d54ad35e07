//! Determines the causes of the restatements whose alerts did not wait for them.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use lakewright_actors::services::Services;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::{Closing, ClosingCheck, Restatement};
use lakewright_proto::{Error, TenantId};
use lakewright_query::QueryEngine;

use super::report::explain;
use super::{newest, pause_after};
use crate::why::Period;

/// After this time, the remaining figures of a month wait for the next turn.
const TURN: Duration = Duration::from_secs(30);

/// Explains one month, unless the pause after the last lasts until `resume_at`. Returns the end of
/// the pause, if there is one.
pub(crate) async fn explain_next(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    resume_at: Option<i64>,
    clock: fn() -> i64,
) -> Option<i64> {
    let begun = clock();
    if resume_at.is_some_and(|at| begun < at) {
        return resume_at;
    }
    match Box::pin(explain_newest(services, engine, tenant)).await {
        Ok(false) => return None,
        Ok(true) => {}
        Err(e) => tracing::warn!(error = e.redacted(), "cannot explain a restatement; will retry"),
    }
    Some(pause_after(begun, clock()))
}

/// Returns whether there was a month to explain.
async fn explain_newest(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
) -> Result<bool, Error> {
    let is_pending = |closing: &Closing| closing.restated.values().any(|figure| figure.is_pending);
    let closings = newest(&services.catalog.view(), tenant)?;
    let Some(closing) = closings.into_values().rfind(is_pending) else { return Ok(false) };
    let definitions = lakewright_metrics::for_tenant(&services.catalog.view(), tenant)?;
    let session = engine.session(tenant, None)?;
    let period = Period::open(services, &session, closing.known_at, session.present()?).await;
    let mut restated = BTreeMap::new();
    let begun = Instant::now();
    for (name, figure) in closing.restated.iter().filter(|(_, figure)| figure.is_pending) {
        let why = match &period {
            Ok(period) => explain(period, &definitions, &closing, name).await,
            Err(e) => e.message.clone(),
        };
        let value = figure.value.clone();
        restated.insert(name.clone(), Restatement { value, why, is_pending: false });
        if begun.elapsed() > TURN {
            break;
        }
    }
    let Closing { month, known_at, .. } = closing;
    let check = ClosingCheck { tenant, month, known_at, restated, message: "".into() };
    services.catalog.propose("node", Command::ExplainRestatements(check)).await?;
    Ok(true)
}
