//! Reports whether marts are current, and why not.

use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Alerts;
use lakewright_catalog::records::GoldBuild;
use lakewright_proto::{Error, Message, TenantId, boxed};
use lakewright_query::QueryEngine;
use lakewright_storage::pack::Mart;

use super::Round;

/// The state of a mart.
#[derive(Clone, Debug)]
pub struct Status {
    /// The pack version that defines it.
    pub pack: String,
    /// Its definition.
    pub mart: Mart,
    /// Its latest build.
    pub last: Option<GoldBuild>,
    /// Whether it or a mart that it reads is due to be built.
    pub is_stale: bool,
    /// Why it cannot be built.
    pub error: Option<Message>,
    /// Why it has never been built.
    pub waiting: Option<String>,
    /// The qualified names of its inputs. Empty while its `requires` is not met.
    pub reads: Vec<String>,
}

/// Returns the state of a tenant's marts, or only that of `target`.
#[boxed]
pub async fn status(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    target: Option<&Mart>,
    now: i64,
) -> Result<Vec<Status>, Error> {
    let session = engine.session(tenant, None)?;
    let round = Round::open(services, &session, target, now).await?;
    let current = round.current();
    let mut all = Vec::new();
    for (pack, mart) in session.marts()? {
        if target.is_some_and(|target| !target.is(mart.layer, &mart.name)) {
            continue;
        }
        let at = round.nodes.iter().position(|node| node.mart.is(mart.layer, &mart.name));
        let hash = pack.pack.hash().to_owned();
        let mut status = Status {
            pack: hash,
            mart,
            last: None,
            is_stale: false,
            error: None,
            waiting: None,
            reads: Vec::new(),
        };
        if let Some(at) = at {
            let mut due = round.ancestors(at);
            due.push(at);
            due.retain(|i| !current[*i] && !round.is_idle(*i));
            status.last.clone_from(&round.nodes[at].last);
            status.error = match &round.nodes[at].shape {
                Ok(shape) => {
                    status.reads =
                        shape.reads.iter().map(|(layer, name)| format!("{layer}.{name}")).collect();
                    failure(services, &round, &due)?
                }
                Err(e) => Some(e.to_message()),
            };
            status.is_stale = !due.is_empty() || status.error.is_some();
        }
        if status.last.is_none() {
            status.waiting = Some(session.why_unbuilt(&pack, &status.mart).await?.problem());
        }
        all.push(status);
    }
    Ok(all)
}

/// Returns the newest failure of one of these marts that no build has followed.
fn failure(services: &Services, round: &Round, marts: &[usize]) -> Result<Option<Message>, Error> {
    if marts.is_empty() {
        return Ok(None);
    }
    let alerts = services.catalog.view().scan::<Alerts>(&round.tenant)?;
    let newest = alerts.iter().rev().find(|(_, alert)| {
        alert.kind == "mart_failed"
            && marts.iter().map(|at| &round.nodes[*at]).any(|node| {
                node.mart.name == alert.subject
                    && node.last.as_ref().is_none_or(|last| last.built_at < alert.at)
            })
    });
    Ok(newest.map(|(_, alert)| alert.to_message()))
}
