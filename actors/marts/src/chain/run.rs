//! Runs the builds of a round. Marts that do not read each other are built at the same time, and a
//! mart reads the uncommitted results of its upstream marts, so that a chain commits together.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use futures::stream::FuturesUnordered;
use futures::{FutureExt as _, StreamExt as _};
use lakewright_actors::services::Services;
use lakewright_proto::{Error, ErrorCode, Layer, TableId, boxed};
use lakewright_query::QueryEngine;
use tokio::sync::watch;
use uuid::Uuid;

use super::commit::{Done, Results};
use super::schedule::chains;
use super::{Outcome, Round};
use crate::build::prepare;
use crate::task::Mode;

/// Maximum concurrent builds of a round. At most one of them is not known to be short.
const CONCURRENT: usize = 4;
/// How long the results of a chain wait for one build.
const PATIENCE: Duration = Duration::from_secs(10);

/// A mart to build.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Step {
    pub at: usize,
    pub mode: Mode,
    /// Whether the build is expected to need little time and memory.
    pub is_short: bool,
}

/// The order of a round's builds.
struct Queue {
    pending: Vec<Step>,
    running: Vec<(Step, Instant)>,
    /// The chain of each mart.
    chain: HashMap<usize, usize>,
    /// The marts for which the commit of their chain waits.
    awaited: Vec<usize>,
    /// Maximum concurrent builds.
    limit: usize,
    /// The builds that have run beside another.
    shared_memory: Vec<usize>,
    /// When slow builds were last given up.
    given_up: Instant,
}

impl Queue {
    /// Nobody waits for a check, a Platinum table or a mart that has no rows yet, unless another
    /// mart reads it.
    fn new(round: &Round, steps: &[Step], limit: usize) -> Self {
        let mut marts: Vec<usize> = steps.iter().map(|step| step.at).collect();
        marts.sort_unstable();
        let mut awaited: Vec<usize> = Vec::new();
        for at in marts.iter().rev() {
            let node = &round.nodes[*at];
            if node.mart.layer == Layer::Gold && node.mart.checks.is_empty() && node.last.is_some()
                || awaited.iter().any(|reader| round.nodes[*reader].upstream.contains(at))
            {
                awaited.push(*at);
            }
        }
        let mut chain = HashMap::new();
        for (number, members) in chains(round, &marts).into_iter().enumerate() {
            chain.extend(members.into_iter().map(|at| (at, number)));
        }
        let mut pending = steps.to_vec();
        pending.sort_by_key(|step| (!awaited.contains(&step.at), step.at));
        let running = Vec::new();
        let shared_memory = Vec::new();
        Self { pending, running, chain, awaited, limit, shared_memory, given_up: Instant::now() }
    }

    fn unfinished(&self) -> impl Iterator<Item = usize> + '_ {
        self.pending.iter().chain(self.running.iter().map(|(step, _)| step)).map(|step| step.at)
    }

    /// Returns whether the chain of a mart still awaits a build.
    fn is_open(&self, at: usize) -> bool {
        self.unfinished().any(|i| self.chain[&i] == self.chain[&at] && self.awaited.contains(&i))
    }

    /// Takes the next build that can start.
    fn next(&mut self, round: &Round) -> Option<Step> {
        let has_long = self.running.iter().any(|(step, _)| !step.is_short);
        let position = self.pending.iter().position(|step| {
            self.running.len() < self.limit
                && (step.is_short || !has_long)
                && (self.awaited.contains(&step.at) || !self.is_open(step.at))
                && !self.unfinished().any(|i| round.nodes[step.at].upstream.contains(&i))
        })?;
        Some(self.pending.remove(position))
    }

    fn start(&mut self, step: Step, begun: Instant) {
        self.running.push((step, begun));
        if self.running.len() > 1 {
            self.shared_memory.extend(self.running.iter().map(|(step, _)| step.at));
        }
    }

    /// Ends a build. Returns false if it lacked memory that others used, and will run again alone.
    fn end(&mut self, at: usize, lacked_memory: bool) -> bool {
        let step = self.running.iter().map(|(step, _)| *step).find(|step| step.at == at);
        self.running.retain(|(step, _)| step.at != at);
        let again = step.filter(|_| lacked_memory && self.shared_memory.contains(&at));
        let Some(step) = again else { return true };
        self.shared_memory.retain(|i| *i != at);
        self.pending.insert(0, step);
        self.limit = 1;
        false
    }

    /// Returns when the next build will have run for too long.
    fn deadline(&self) -> Option<Instant> {
        let ends = self.running.iter().map(|(_, begun)| *begun + PATIENCE);
        ends.filter(|end| *end > self.given_up).min()
    }

    /// Stops waiting for slow builds, and for those that cannot start before they end.
    fn give_up(&mut self, round: &Round) {
        self.given_up = Instant::now();
        let slow = self.running.iter().filter(|(_, begun)| begun.elapsed() >= PATIENCE);
        let mut late: Vec<usize> = slow.map(|(step, _)| step.at).collect();
        late.extend(self.pending.iter().filter(|step| !step.is_short).map(|step| step.at));
        self.awaited.retain(|at| {
            !late.contains(at) && !round.ancestors(*at).iter().any(|i| late.contains(i))
        });
    }
}

impl Round {
    /// Builds each of the marts whose upstream marts are current or built with it. The name of a
    /// mart is removed from `busy` when its build is committed.
    #[boxed]
    pub async fn build_all(
        &mut self,
        services: &Services,
        engine: &QueryEngine,
        steps: &[Step],
        busy: &watch::Sender<Vec<String>>,
    ) -> Result<Vec<(usize, Result<Outcome, Error>)>, Error> {
        let mut results = Results::new(services, busy);
        // A table has no ID before its first build, so the locks are derived from names. All rounds
        // take them in the same order.
        let mut names: Vec<_> = steps.iter().map(|s| (self.nodes[s.at].name(), s.at)).collect();
        names.sort_unstable();
        for (name, at) in names {
            let lock = TableId(Uuid::new_v5(&self.tenant.0, name.as_bytes()));
            results.hold(at, services.rebuilds.hold(lock).await);
        }
        let mut overtaken = Vec::new();
        for Step { at, .. } in steps {
            let node = &mut self.nodes[*at];
            let before = node.output.clone();
            node.read_output(&services.catalog.view(), self.tenant)?;
            if node.output != before
                && node.last.as_ref().is_some_and(|b| b.snapshot > self.snapshot)
            {
                overtaken.push(*at);
            }
        }
        let limit = engine.options().partitions.clamp(2, CONCURRENT);
        let mut queue = Queue::new(self, steps, limit);
        let mut builds = FuturesUnordered::new();
        loop {
            results.commit(self, |at| !queue.is_open(at)).boxed().await?;
            if let Some(step) = queue.next(self) {
                let at = step.at;
                let begun = Instant::now();
                let is_overtaken = overtaken.contains(&at) && step.mode != Mode::Full;
                match self.task(at, step.mode, results.staged()) {
                    Ok(Some(task)) if !is_overtaken => {
                        queue.start(step, begun);
                        let build =
                            async move { (at, begun, prepare(services, engine, &task).await) };
                        builds.push(build.boxed());
                    }
                    Ok(_) => results.end(self, at, begun, Ok(Outcome::Skipped)).await,
                    Err(e) => results.end(self, at, begun, Err(e)).await,
                }
                continue;
            }
            let finished = match queue.deadline() {
                None => builds.next().await,
                Some(at) => match tokio::time::timeout_at(at.into(), builds.next()).await {
                    Ok(finished) => finished,
                    Err(_) => {
                        queue.give_up(self);
                        continue;
                    }
                },
            };
            let Some((at, begun, prepared)) = finished else { break };
            let code = prepared.as_ref().err().map(|e| e.code);
            if !queue.end(at, code == Some(ErrorCode::ResourceExhausted)) {
                continue;
            }
            match prepared {
                Ok(prepared) => {
                    let is_readable = prepared.staged.is_some();
                    results.stage(self, Done { at, begun, prepared });
                    if !is_readable {
                        let chain = queue.chain[&at];
                        results.commit(self, |i| queue.chain[&i] == chain).boxed().await?;
                    }
                }
                Err(e) => results.end(self, at, begun, Err(e)).await,
            }
        }
        Ok(results.finish().await)
    }

    /// Builds one mart if its upstream marts are current.
    #[boxed]
    pub async fn build(
        &mut self,
        services: &Services,
        engine: &QueryEngine,
        at: usize,
        mode: Mode,
    ) -> Result<Outcome, Error> {
        let steps = [Step { at, mode, is_short: false }];
        let busy = watch::Sender::default();
        let mut outcomes = self.build_all(services, engine, &steps, &busy).await?;
        outcomes.pop().map_or(Ok(Outcome::Skipped), |(_, outcome)| outcome)
    }

    /// Builds `rebuilt` in full and those of `marts` that are stale. Returns the outcomes in order.
    #[boxed]
    pub async fn build_stale(
        &mut self,
        services: &Services,
        engine: &QueryEngine,
        marts: &[usize],
        rebuilt: Option<usize>,
    ) -> Result<Vec<(usize, Result<Outcome, Error>)>, Error> {
        let current = self.current();
        let step = |at: usize| match rebuilt == Some(at) {
            true => Some(Step { at, mode: Mode::Full, is_short: false }),
            false if current[at] => None,
            false => {
                Some(Step { at, mode: Mode::Auto, is_short: self.nodes[at].is_short(0, self.now) })
            }
        };
        let steps: Vec<Step> = marts.iter().copied().filter_map(step).collect();
        let busy = watch::Sender::default();
        let mut outcomes = self.build_all(services, engine, &steps, &busy).await?;
        outcomes.sort_by_key(|(at, _)| *at);
        Ok(outcomes)
    }
}
