//! Builds marts for a caller who cannot wait for their schedule.

use std::collections::BTreeMap;

use lakewright_actors::reprocess::rebuild::await_table;
use lakewright_actors::services::Services;
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, boxed};
use lakewright_query::QueryEngine;
use lakewright_storage::clock::cluster_us;
use lakewright_storage::pack::Mart;

use super::{ATTEMPTS, Round};

/// Returns once each of these marts has everything that was committed before the call. The result
/// has the error of each that cannot be built, by qualified name. Marts that have nothing to be
/// built from are left as they are. For a Silver table in the list, this waits for its rebuild.
#[boxed]
pub async fn make_current(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    marts: &[(Layer, String)],
) -> Result<BTreeMap<String, Error>, Error> {
    let (tables, mut pending): (Vec<_>, Vec<_>) =
        marts.iter().cloned().partition(|(layer, _)| *layer == Layer::Silver);
    let mut failures = BTreeMap::new();
    for (layer, name) in tables {
        let table = services.catalog.view().rebuilding(tenant, &name)?;
        if let Some(table) = table
            && let Err(e) = await_table(services, table.id).await
        {
            failures.insert(format!("{layer}.{name}"), e);
        }
    }
    for _ in 0..ATTEMPTS {
        if pending.is_empty() {
            break;
        }
        let mut round = open_rebuilt(services, engine, tenant, &mut pending, &mut failures).await?;
        let position = |(layer, name): &(Layer, String)| {
            round.nodes.iter().position(|node| node.mart.is(*layer, name))
        };
        let wanted: Vec<usize> = pending.iter().filter_map(position).collect();
        let mut errors: BTreeMap<usize, Error> = BTreeMap::new();
        let mut needed: Vec<usize> = wanted.iter().flat_map(|at| round.ancestors(*at)).collect();
        needed.extend(&wanted);
        needed.sort_unstable();
        needed.dedup();
        needed.retain(|at| wanted.iter().any(|w| is_due(&round, *w, *at)));
        let needed = round.with_followers(&needed);
        for (at, outcome) in round.build_stale(services, engine, &needed, None).await? {
            match outcome {
                // Another build came first.
                Err(e) if e.code == ErrorCode::Conflict => {}
                Err(e) => drop(errors.insert(at, e)),
                Ok(_) => {}
            }
        }
        pending.clear();
        for at in wanted {
            let node = &round.nodes[at];
            let upstream = round.ancestors(at).into_iter().find_map(|i| {
                let name = round.nodes[i].name();
                let e = errors.get(&i)?;
                let message = e
                    .to_message()
                    .within(|why| format!("it reads {name}, which cannot be built: {why}"));
                Some(Error::new(e.code, message))
            });
            // Under continuous changes, a later build can replace this round's.
            let is_ahead = node.last.as_ref().is_some_and(|last| {
                last.snapshot >= round.snapshot && last.pack == node.pack.pack.hash()
            });
            if let Some(error) = upstream.or_else(|| errors.get(&at).cloned()) {
                failures.insert(node.name(), error);
            } else if !round.current()[at] && !is_ahead && is_due(&round, at, at) {
                pending.push((node.mart.layer, node.mart.name.clone()));
            }
        }
    }
    for (layer, name) in pending {
        let message = "other builds keep replacing the marts that it reads; try again";
        failures.insert(format!("{layer}.{name}"), Error::new(ErrorCode::Unavailable, message));
    }
    Ok(failures)
}

/// Opens a round in which no `pending` mart reads a table that awaits a rebuild. If that rebuild
/// fails, the mart moves to `failures`.
async fn open_rebuilt(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    pending: &mut Vec<(Layer, String)>,
    failures: &mut BTreeMap<String, Error>,
) -> Result<Round, Error> {
    loop {
        let session = engine.session(tenant, None)?;
        let round = Round::open(services, &session, None, cluster_us()).await?;
        let is_pending = |mart: &Mart| pending.iter().any(|(layer, name)| mart.is(*layer, name));
        let blocked = round
            .nodes
            .iter()
            .position(|node| is_pending(&node.mart) && !node.rebuilding.is_empty());
        let Some(at) = blocked else { return Ok(round) };
        let node = &round.nodes[at];
        if let Err(e) = await_table(services, node.rebuilding[0]).await {
            pending.retain(|(layer, name)| !node.mart.is(*layer, name));
            failures.insert(node.name(), e);
        }
    }
}

/// Returns whether the mart `wanted` needs a build of the mart `at`, which is itself or an ancestor.
/// An idle ancestor is built only for a mart that has other inputs.
fn is_due(round: &Round, wanted: usize, at: usize) -> bool {
    let mut chain = round.ancestors(wanted);
    chain.push(wanted);
    chain.contains(&at)
        && chain.iter().any(|i| round.nodes[*i].shape.is_err() || !round.is_idle(*i))
}
