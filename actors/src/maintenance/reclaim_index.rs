//! Deletes replaced key index runs as soon as no reader or backup needs them. Queries never read
//! runs, so they need not wait a day like other files.
//!
//! One node deletes for the whole cluster. It sees its own readers directly. The other nodes record
//! their long-running readers in the catalog, and a delay covers the rest. A node that is cut off
//! for longer than the delay can lose a run, which fails its read but changes no data.

use std::collections::{BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, IndexCommand};
use lakewright_catalog::keyspace::ReaderPins;
use lakewright_storage::table::IndexVersion;

use super::due_objects::delete;
use crate::error::WorkError;
use crate::services::Services;

/// The interval between passes, and the number of passes that a replaced run is kept.
const SINGLE_NODE: (Duration, usize) = (Duration::from_secs(1), 1);
/// A reader is recorded within two passes, which leaves two more for an election.
const CLUSTER: (Duration, usize) = (Duration::from_secs(10), 4);
/// The wait after a scan as a multiple of its duration, which limits its share of a core.
const SCAN_FACTOR: u32 = 50;
/// The pause after a deletion from a bucket. Each first writes the journal, which takes two PUTs
/// and is otherwise due only at this interval.
const REMOTE_PAUSE: Duration = Duration::from_secs(60);
/// The number of runs that is worth those requests without a pause.
const MANY_RUNS: usize = 1_000;

/// What earlier passes have seen.
#[derive(Default)]
struct Reclaimer {
    /// The catalog version at each pass, newest first.
    versions: VecDeque<u64>,
    readers: BTreeSet<IndexVersion>,
    /// Whether a scan is needed even if nothing has changed.
    is_due: bool,
    /// When the last pause began.
    paused_at: Option<Instant>,
}

/// Reclaims runs until the node stops.
pub(super) async fn reclaim(services: &Services) {
    let mut reclaimer = Reclaimer::default();
    loop {
        let pass = async {
            let wait = reclaimer.pass(services).await.unwrap_or_else(|e| {
                tracing::warn!(error = %e, "failed to reclaim replaced index runs; will retry");
                CLUSTER.0
            });
            tokio::time::sleep(wait).await;
        };
        tokio::select! {
            () = pass => {}
            () = services.stop_fetching.cancelled() => return,
        }
    }
}

impl Reclaimer {
    /// Runs one pass and returns the wait until the next.
    async fn pass(&mut self, services: &Services) -> Result<Duration, WorkError> {
        let is_alone = services.catalog.view().members()?.len() <= 1;
        let (interval, delay) = if is_alone { SINGLE_NODE } else { CLUSTER };
        self.record_readers(services, is_alone).await?;
        self.versions.push_front(services.catalog.view().version()?);
        self.is_due |=
            self.versions.len() <= delay || self.versions.front() != self.versions.back();
        self.versions.truncate(delay + 1);
        let Some(&upto) = self.versions.get(delay) else { return Ok(interval) };
        let is_paused = self.paused_at.is_some_and(|at| at.elapsed() < REMOTE_PAUSE);
        if is_paused || !self.is_due || !services.is_home(services.cluster.system_tenant) {
            return Ok(interval);
        }
        let began = Instant::now();
        let due = services.read_catalog(move |c| Ok(c.reclaimable_runs(upto)?)).await?;
        let wait = (began.elapsed() * SCAN_FACTOR).clamp(interval, CLUSTER.0);
        let count = due.len();
        self.is_due = count > 0;
        if services.store.is_remote() && (1..MANY_RUNS).contains(&count) {
            self.paused_at = Some(Instant::now());
        }
        Ok(if delete(services, due).await? < count { CLUSTER.0 } else { wait })
    }

    /// Records the versions that this node has been reading since the previous pass.
    async fn record_readers(
        &mut self,
        services: &Services,
        is_alone: bool,
    ) -> Result<(), WorkError> {
        let pins = services.catalog.store().pins.held();
        let lasting = if is_alone { BTreeSet::new() } else { &pins & &self.readers };
        self.is_due |= pins != self.readers;
        self.readers = pins;
        let recorded = services.catalog.view().get::<ReaderPins>(&services.node)?;
        if lasting != recorded.unwrap_or_default() {
            let command = IndexCommand::PinReaders(services.node, lasting);
            services.catalog.propose("node", Command::Index(command)).await?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
