//! Runs the due builds of a tenant's marts, one chain at a time. Keyed refreshes continue during
//! the long build of another mart.

use std::time::Duration;

use futures::future::BoxFuture;
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, TenantId};
use tokio::sync::Notify;

use super::{Builder, JobState, JobStates};
use crate::chain::schedule::{decide, first_chain, Action, SHORT};
use crate::chain::{Node, Outcome, Round};
use crate::plan::{day, Pace};
use crate::task::Mode;

/// How often keyed marts are checked while another mart is being built.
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
                let modes = plan(&round, jobs, busy);
                let due: Vec<usize> = (0..modes.len())
                    .filter(|at| {
                        modes[*at].is_some() && !visited.contains(&round.nodes[*at].name())
                    })
                    .collect();
                let chain = first_chain(&round, &due);
                if chain.is_empty() {
                    return Ok(());
                }
                let names: Vec<String> = chain.iter().map(|at| round.nodes[*at].name()).collect();
                for (step, at) in chain.into_iter().enumerate() {
                    let Some(mode) = modes[at] else { continue };
                    let outcome = match busy.is_empty() {
                        true => {
                            self.build_and_refresh_others(
                                &mut round,
                                (at, mode),
                                jobs,
                                &names[step..],
                            )
                            .await
                        }
                        false => round.build(&self.services, &self.engine, at, mode).await,
                    };
                    self.record(&round, at, jobs.entry(names[step].clone()).or_default(), outcome)
                        .await;
                }
                visited.extend(names);
            }
        })
    }

    async fn build_and_refresh_others(
        &self,
        round: &mut Round,
        (at, mode): (usize, Mode),
        jobs: &mut JobStates,
        busy: &[String],
    ) -> Result<Outcome, Error> {
        let has_keyed =
            round.nodes.iter().any(|n| !n.mart.by.is_empty() && !busy.contains(&n.name()));
        let short = round.nodes.iter().filter(|node| short_mode(node, &Pace::default()).is_some());
        let short: Vec<String> =
            short.map(Node::name).filter(|name| !busy.contains(name)).collect();
        let mut checked = round.snapshot;
        let (tenant, done) = (round.tenant, Notify::new());
        let build = async {
            let outcome = round.build(&self.services, &self.engine, at, mode).await;
            done.notify_one();
            outcome
        };
        let others = async {
            while has_keyed && tokio::time::timeout(DURING_BUILDS, done.notified()).await.is_err() {
                let version = self.engine.version().unwrap_or(checked);
                let next = short.iter().filter_map(|name| jobs.get(name)?.next).min();
                if version == checked && next.is_none_or(|next| next > (self.clock)()) {
                    continue;
                }
                checked = version;
                if let Err(e) = self.build_marts(tenant, jobs, busy).await {
                    tracing::warn!(error = %e, "cannot check the tenant's keyed marts; will retry");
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
        match outcome {
            Ok(Outcome::Built(built)) => job.succeeded(&node.name(), &built),
            Ok(Outcome::NeedsFull) => {
                job.pace.needs_full = node.last.as_ref().map(|last| last.snapshot)
            }
            Ok(Outcome::Skipped) => {}
            // The pack was replaced during the build, so the error may not apply to the new one.
            Err(_)
                if self.engine.packs(round.tenant).is_ok_and(|all| {
                    all.iter().all(|p| p.pack.hash() != node.pack.pack.hash())
                }) => {}
            Err(e) => {
                let table = (node.mart.layer, node.mart.name.as_str());
                self.record_failure(round.tenant, table, job, &e, round.inputs(at), round.now)
                    .await;
            }
        }
    }
}

/// Updates the state of each mart, and returns how to build those that are due.
fn plan(round: &Round, jobs: &mut JobStates, busy: &[String]) -> Vec<Option<Mode>> {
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
        is_short_only && (busy.contains(&node.name()) || short_mode(node, &paces[*at]).is_none())
    };
    let deferred: Vec<usize> = (0..paces.len()).filter(is_deferred).collect();
    let actions = decide(round, &paces, &deferred);
    let mut modes = Vec::with_capacity(actions.len());
    for ((node, pace), action) in round.nodes.iter().zip(paces).zip(actions) {
        let (next, mode) = match action {
            // Each new day needs a build.
            Action::Rest => {
                (node.last.is_some().then(|| (i64::from(day(round.now)) + 1) * DAY_US), None)
            }
            Action::Wait(time) => (Some(time), None),
            Action::Build(_) if is_short_only => (Some(round.now), short_mode(node, &pace)),
            Action::Build(mode) => (Some(round.now), Some(mode)),
        };
        let pack = node.pack.pack.hash().to_owned();
        jobs.insert(node.name(), JobState { pack, pace, next, ..JobState::default() });
        modes.push(mode);
    }
    modes
}

/// Returns the mode in which a keyed or downstream mart is expected to be built quickly, if any.
fn short_mode(node: &Node, pace: &Pace) -> Option<Mode> {
    let last = node.last.as_ref()?;
    if !node.mart.by.is_empty() {
        return (pace.needs_full != Some(last.snapshot)).then_some(Mode::KeyedOnly);
    }
    (last.took_us.max(pace.full_took_us) <= SHORT && !node.upstream.is_empty())
        .then_some(Mode::Auto)
}
