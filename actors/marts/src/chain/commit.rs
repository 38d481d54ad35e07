//! Holds the finished builds of a round, and commits those of a chain in one command.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Instant;

use lakewright_actors::services::Services;
use lakewright_catalog::ProposeError;
use lakewright_catalog::command::{Command, MartCommand};
use lakewright_catalog::records::{Alert, GoldBuild, GoldInput};
use lakewright_proto::{Error, ErrorCode};
use lakewright_query::marts::StagedMart;
use lakewright_storage::crash;
use tokio::sync::{OwnedMutexGuard, watch};

use super::{Outcome, Round};
use crate::build::{self, Built, Prepared};

/// A build that awaits its commit.
pub(super) struct Done {
    pub at: usize,
    pub begun: Instant,
    pub prepared: Prepared,
}

pub(super) struct Results<'a> {
    services: &'a Services,
    busy: &'a watch::Sender<Vec<String>>,
    locks: HashMap<usize, OwnedMutexGuard<()>>,
    /// With the rows of each mart's previous build.
    done: Vec<(Done, u64)>,
    /// The marts whose result was not committed, so that those built from it must not be either.
    lost: Vec<usize>,
    outcomes: Vec<(usize, Result<Outcome, Error>)>,
    scratch: Vec<String>,
}

impl<'a> Results<'a> {
    pub fn new(services: &'a Services, busy: &'a watch::Sender<Vec<String>>) -> Self {
        Self {
            services,
            busy,
            locks: HashMap::new(),
            done: Vec::new(),
            lost: Vec::new(),
            outcomes: Vec::new(),
            scratch: Vec::new(),
        }
    }

    /// Keeps a mart's lock until it has an outcome.
    pub fn hold(&mut self, at: usize, lock: OwnedMutexGuard<()>) {
        self.locks.insert(at, lock);
    }

    pub fn staged(&self) -> Vec<Arc<StagedMart>> {
        self.done.iter().filter_map(|(done, _)| done.prepared.staged.clone()).collect()
    }

    /// Makes a build the state of its mart for the rest of the round.
    pub fn stage(&mut self, round: &mut Round, mut done: Done) {
        self.scratch.append(&mut done.prepared.scratch);
        if !self.resolve(round, done.at, &mut done.prepared.commit.build) {
            self.locks.remove(&done.at);
            return self.outcomes.push((done.at, Ok(Outcome::Skipped)));
        }
        let node = &mut round.nodes[done.at];
        let rows = node.last.as_ref().map_or(0, |last| last.rows);
        if let Some(staged) = &done.prepared.staged {
            let output =
                node.output.replace(GoldInput::at_version(staged.table.id, GoldInput::STAGED));
            // Another node may have built the mart since the round read its state.
            let is_continued = |of: &GoldInput| Some(of.looked_up) == done.prepared.continues;
            node.unchanged_since =
                output.filter(|of| done.prepared.is_unchanged && is_continued(of));
            node.last = Some(done.prepared.commit.build.clone());
        }
        self.done.push((done, rows));
    }

    /// Records the versions of the staged inputs that have been committed since they were read.
    /// Returns false if one never will be.
    fn resolve(&self, round: &Round, at: usize, build: &mut GoldBuild) -> bool {
        for input in build.inputs.iter_mut().filter(|input| input.is_staged()) {
            let upstream = round.nodes[at].upstream.iter().filter(|i| !self.lost.contains(i));
            let mut outputs = upstream.filter_map(|i| round.nodes[*i].output.as_ref());
            match outputs.find(|output| output.table == input.table) {
                Some(output) => input.clone_from(output),
                None => return false,
            }
        }
        true
    }

    /// Commits the finished builds of the selected marts.
    pub async fn commit(
        &mut self,
        round: &mut Round,
        is_selected: impl Fn(usize) -> bool + Send,
    ) -> Result<(), Error> {
        let (mut chain, rest): (Vec<_>, Vec<_>) =
            std::mem::take(&mut self.done).into_iter().partition(|(done, _)| is_selected(done.at));
        self.done = rest;
        if chain.is_empty() {
            return Ok(());
        }
        chain.sort_by_key(|(done, _)| done.at);
        crash::point("gold.files.written");
        let together = self.propose_together(&chain).await;
        if together.as_ref().is_some_and(Result::is_ok) {
            crash::point("gold.commit.after");
        }
        for (Done { at, begun, mut prepared }, known_rows) in chain {
            let mut build = prepared.commit.build.clone();
            let outcome = match together.clone() {
                Some(committed) => committed.map(|()| Outcome::Built(Built::of(&build))),
                None if !self.resolve(round, at, &mut build) => Ok(Outcome::Skipped),
                None => {
                    prepared.commit.build = build.clone();
                    self.propose_alone(round, at, prepared).await
                }
            };
            let node = &mut round.nodes[at];
            node.read_output(&self.services.catalog.view(), round.tenant)?;
            let is_own = |last: &GoldBuild| {
                (last.date, last.snapshot, &last.files)
                    == (build.date, build.snapshot, &build.files)
            };
            if !matches!(outcome, Ok(Outcome::Built(_))) || !node.last.as_ref().is_some_and(is_own)
            {
                node.unchanged_since = None;
                self.lost.push(at);
            }
            if let Ok(Outcome::Built(built)) = &outcome {
                self.busy.send_modify(|names| names.retain(|name| *name != node.name()));
                if built.rows > known_rows {
                    report_violations(self.services, round, at, built.rows).await;
                }
            }
            self.end(round, at, begun, outcome).await;
        }
        Ok(())
    }

    /// Returns `None` if the builds must be committed one by one: a node is too old for the command,
    /// or the catalog rejects a build, which must not block the others.
    async fn propose_together(&self, chain: &[(Done, u64)]) -> Option<Result<(), Error>> {
        let catalog = &self.services.catalog;
        if chain.len() == 1 {
            return None;
        }
        let builds = chain.iter().map(|(done, _)| &done.prepared);
        let commits = builds.flat_map(|of| of.ended.iter().chain([&of.commit])).cloned().collect();
        let command = Command::Marts(MartCommand::CommitChain(commits));
        match catalog.propose("node", command).await {
            Ok(_) => Some(Ok(())),
            Err(ProposeError::NotDone(e)) if e.code != ErrorCode::Unavailable => {
                tracing::info!(error = %e, "committing a chain of marts one by one");
                None
            }
            Err(e) => Some(Err(e.into())),
        }
    }

    async fn propose_alone(
        &self,
        round: &Round,
        at: usize,
        prepared: Prepared,
    ) -> Result<Outcome, Error> {
        let services = self.services;
        let mart = &round.nodes[at].mart;
        if let Some(ended) = prepared.ended
            && let Err(e) = build::commit(services, mart, ended).await
        {
            tracing::warn!(mart = mart.name, error = %e, "cannot end the mart's previous day");
        }
        match build::commit(services, mart, prepared.commit).await {
            Ok(built) => {
                crash::point("gold.commit.after");
                Ok(Outcome::Built(built))
            }
            Err(e) => {
                let view = services.catalog.view();
                let table = view.table_by_name(round.tenant, mart.layer, &mart.name)?;
                // The next round continues from the build that came first.
                let has_moved = prepared.continues != table.map(|table| table.version);
                match e.code == ErrorCode::Conflict && prepared.continues.is_some() && has_moved {
                    true => Ok(Outcome::Skipped),
                    false => Err(e),
                }
            }
        }
    }

    /// Records the outcome of a mart.
    pub async fn end(
        &mut self,
        round: &Round,
        at: usize,
        begun: Instant,
        outcome: Result<Outcome, Error>,
    ) {
        self.locks.remove(&at);
        if let Err(cause) = &outcome
            && let Err(e) = round.note_failure(self.services, at, cause, begun).await
        {
            tracing::warn!(error = %e, "cannot queue the lineage event of a failed build");
        }
        self.outcomes.push((at, outcome));
    }

    /// Deletes what only the round has read. The sweep of orphans deletes what this cannot.
    pub async fn finish(self) -> Vec<(usize, Result<Outcome, Error>)> {
        for path in &self.scratch {
            if let Err(e) = self.services.store.delete(path).await {
                tracing::debug!(path, error = %e, "cannot delete an intermediate file of a mart");
            }
        }
        self.outcomes
    }
}

async fn report_violations(services: &Services, round: &Round, at: usize, rows: u64) {
    let mart = &round.nodes[at].mart;
    if mart.checks.is_empty() || !mart.alert.unwrap_or(mart.notice.is_none()) {
        return;
    }
    let name = &mart.name;
    let failure = || format!("a check of {} failed", mart.checks.join(", "));
    let problem = mart.notice.clone().unwrap_or_else(failure);
    let message = format!("{problem}; violations in gold.{name}: {rows}");
    let alert = Alert::new(round.tenant, "mart_check_failed", name, message);
    if let Err(e) = services.catalog.propose("node", Command::RaiseAlert(alert)).await {
        tracing::warn!(error = %Error::from(e), "an alert could not be raised");
    }
}
