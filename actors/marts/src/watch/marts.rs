//! Runs the due builds of a tenant's marts. Short builds continue during the long build of another
//! mart.

use std::time::Duration;

use futures::future::BoxFuture;
use lakewright_catalog::records::GoldBuild;
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, TenantId};
use tokio::sync::{Notify, watch};

use super::{Builder, JobState, JobStates};
use crate::chain::run::Step;
use crate::chain::schedule::{Action, chains, decide};
use crate::chain::{Node, Outcome, Round};
use crate::plan::day;

/// How often the other marts are checked while a chain is being built.
const DURING_BUILDS: Duration = Duration::from_millis(500);

impl Builder {
    /// Builds each due mart once. `busy` names the marts of a chain that is being built; beside it,
    /// only short builds run.
    pub(super) fn build_marts<'a>(
        &'a self,
        tenant: TenantId,
        jobs: &'a mut JobStates,
        busy: &'a [String],
    ) -> BoxFuture<'a, Result<(), Error>> {
        Box::pin(async move {
            if self.engine.packs(tenant)?.iter().all(|pinned| pinned.pack.marts().is_empty()) {
                jobs.clear();
                return Ok(());
            }
            let mut visited = busy.to_vec();
            loop {
                let session = self.engine.session(tenant, None)?;
                let mut round = Round::open(&self.services, &session, None, (self.clock)()).await?;
                let mut due = plan(&round, jobs, busy);
                due.retain(|step| !visited.contains(&round.nodes[step.at].name()));
                let steps = next_steps(&round, due);
                if steps.is_empty() {
                    return Ok(());
                }
                let names: Vec<String> = steps.iter().map(|s| round.nodes[s.at].name()).collect();
                let keyed: Vec<bool> = (round.nodes.iter())
                    .map(|node| node.last.as_ref().and_then(GoldBuild::changed_keys) > Some(0))
                    .collect();
                let building = watch::Sender::new(names.clone());
                let outcomes = match busy.is_empty() {
                    true => self.build_beside_others(&mut round, &steps, jobs, &building).await,
                    false => round.build_all(&self.services, &self.engine, &steps, &building).await,
                };
                for (at, outcome) in outcomes? {
                    let job = jobs.entry(round.nodes[at].name()).or_default();
                    job.pace.follows_keyed = keyed[at];
                    self.record(&round, at, job, outcome).await;
                }
                visited.extend(names);
            }
        })
    }

    async fn build_beside_others(
        &self,
        round: &mut Round,
        steps: &[Step],
        jobs: &mut JobStates,
        busy: &watch::Sender<Vec<String>>,
    ) -> Result<Vec<(usize, Result<Outcome, Error>)>, Error> {
        let short = round.nodes.iter().filter(|node| node.last.is_some());
        let short: Vec<String> = short.map(Node::name).collect();
        let mut checked = round.snapshot;
        let tenant = round.tenant;
        let done = Notify::new();
        let build = async {
            let outcomes = round.build_all(&self.services, &self.engine, steps, busy).await;
            done.notify_one();
            outcomes
        };
        let others = async {
            while tokio::time::timeout(DURING_BUILDS, done.notified()).await.is_err() {
                let version = self.engine.version().unwrap_or(checked);
                let busy = busy.borrow().clone();
                let free = short.iter().filter(|name| !busy.contains(name));
                let next =
                    free.map(|name| jobs.get(name).and_then(|job| job.next)).collect::<Vec<_>>();
                let is_due = next.iter().flatten().any(|next| *next <= (self.clock)());
                if busy.is_empty() || next.is_empty() || version == checked && !is_due {
                    continue;
                }
                checked = version;
                if let Err(e) = self.build_marts(tenant, jobs, &busy).await {
                    tracing::warn!(error = %e, "cannot check the tenant's other marts; will retry");
                }
            }
        };
        futures::future::join(build, others).await.0
    }

    async fn record(
        &self,
        round: &Round,
        at: usize,
        job: &mut JobState,
        outcome: Result<Outcome, Error>,
    ) {
        let node = &round.nodes[at];
        let floor = self.services.catalog.view().erasure_floor(&round.tenant);
        match outcome {
            Ok(Outcome::Built(built)) => job.succeeded(&node.name(), &built),
            Ok(Outcome::Skipped) => {}
            // The pack was replaced during the build, so the error may not apply to the new one.
            Err(_)
                if self.engine.packs(round.tenant).is_ok_and(|all| {
                    all.iter().all(|p| p.pack.hash() != node.pack.pack.hash())
                }) => {}
            // An erasure has ended the round's snapshot. The next round has a newer one.
            Err(_) if floor.is_ok_and(|floor| round.snapshot < floor) => {}
            Err(e) => {
                let table = (node.mart.layer, node.mart.name.as_str());
                self.record_failure(round.tenant, table, job, &e, round.inputs(at), round.now)
                    .await;
            }
        }
    }
}

/// Selects the first chain, and those that have only short builds. Any other would start late, from
/// an old snapshot.
fn next_steps(round: &Round, mut due: Vec<Step>) -> Vec<Step> {
    let marts: Vec<usize> = due.iter().map(|step| step.at).collect();
    for chain in chains(round, &marts).iter().skip(1) {
        if due.iter().any(|step| chain.contains(&step.at) && !step.is_short) {
            due.retain(|step| !chain.contains(&step.at));
        }
    }
    due
}

/// Updates the state of each mart, and returns the builds that are due.
fn plan(round: &Round, jobs: &mut JobStates, busy: &[String]) -> Vec<Step> {
    let is_short_only = !busy.is_empty();
    let mut before = std::mem::take(jobs);
    let mut paces = Vec::with_capacity(round.nodes.len());
    for ((at, node), is_current) in round.nodes.iter().enumerate().zip(round.current()) {
        let job = before.remove(&node.name()).unwrap_or_default();
        let is_pending = job.pack == node.pack.pack.hash() && !is_current;
        let mut pace = if is_pending { job.pace } else { job.pace.rested() };
        if !is_current && !round.is_idle(at) {
            pace.note_pending(node.last.as_ref(), round.now);
        }
        if let Some(full) = node.last.as_ref().filter(|last| last.changed_keys().is_none()) {
            pace.full_took_us = full.took_us;
        }

        paces.push(pace);
    }
    let is_deferred = |at: &usize| {
        let node = &round.nodes[*at];
        is_short_only
            && (busy.contains(&node.name()) || !node.is_short(paces[*at].full_took_us, round.now))
    };
    let deferred: Vec<usize> = (0..paces.len()).filter(is_deferred).collect();
    let actions = decide(round, &paces, &deferred);
    let mut steps = Vec::new();
    for (at, (pace, action)) in paces.into_iter().zip(actions).enumerate() {
        let node = &round.nodes[at];
        let next = match action {
            // Each new day needs a build, even if that runs no query.
            Action::Rest => node.last.is_some().then(|| (i64::from(day(round.now)) + 1) * DAY_US),
            Action::Wait(time) => Some(time),
            Action::Build(mode) => {
                steps.push(Step {
                    at,
                    mode,
                    is_short: node.is_short(pace.full_took_us, round.now),
                });
                Some(round.now)
            }
        };
        let pack = node.pack.pack.hash().to_owned();
        jobs.insert(node.name(), JobState { pack, pace, next, ..JobState::default() });
    }
    steps
}
