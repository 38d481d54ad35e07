//! Detects catalog divergence and clock skew between nodes.

use std::collections::{BTreeSet, HashMap};
use std::time::{Duration, Instant};

use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Conditions;
use lakewright_catalog::records::{Alert, CLOCK_AGREES, CLOCK_DIFFERS};
use lakewright_proto::{Error, boxed};

use super::plan::DEAD_AFTER;
use crate::cluster::heartbeat_tracker::Beat;
use crate::cluster::links::Links;
use crate::cluster::membership::resync;

/// Clock skew that raises an alert, in microseconds.
const MAX_CLOCK_SKEW: u64 = 3_000_000;
/// Clock skew below which the alert clears.
const CLOSE: u64 = 1_500_000;
/// Minimum interval between resyncs of a node, since resyncing cannot fix recurring divergence.
const RETRY_INTERVAL: Duration = Duration::from_secs(3_600);

/// State kept between consistency checks.
#[derive(Debug, Default)]
pub struct Agreement {
    /// When each node was last ordered to resync.
    renewed: HashMap<u64, Instant>,
    /// Nodes that have not yet resynced.
    pending: BTreeSet<u64>,
    /// The current verdict and its start time. It must be stable because heartbeats arrive
    /// separately.
    verdict: Option<(Verdict, Instant)>,
}

/// Finds diverged catalogs by comparing each with that of the leader, `me`. A majority of voters
/// wins, even against the leader. Without a majority, no catalog is replaced.
pub fn compare_catalogs(heard: &HashMap<u64, Beat>, voters: &BTreeSet<u64>, me: u64) -> Verdict {
    let lives = |beat: &Beat| beat.at.elapsed() < DEAD_AFTER;
    let with = |agrees: bool| -> BTreeSet<u64> {
        let same =
            |(id, beat): &(&u64, &Beat)| **id != me && lives(beat) && beat.agrees == Some(agrees);
        heard.iter().filter(same).map(|(id, _)| *id).collect()
    };
    let is_majority = |nodes: &BTreeSet<u64>| 2 * nodes.intersection(voters).count() > voters.len();
    let mut agreeing = with(true);
    let differing = with(false);
    agreeing.insert(me);
    if differing.is_empty() {
        Verdict::Consistent
    } else if is_majority(&differing) {
        Verdict::Diverged(BTreeSet::from([me]))
    } else if is_majority(&agreeing) {
        Verdict::Diverged(differing)
    } else {
        Verdict::Unknown
    }
}

/// The result of comparing catalogs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// All catalogs match.
    Consistent,
    /// These nodes differ from the majority.
    Diverged(BTreeSet<u64>),
    /// Catalogs differ, but there is no majority.
    Unknown,
}

impl Agreement {
    /// Returns the diverged nodes once the verdict is stable.
    fn confirmed_divergence(&mut self, now: Verdict) -> BTreeSet<u64> {
        match &self.verdict {
            Some((before, since)) if *before == now => match now {
                Verdict::Diverged(nodes) if since.elapsed() >= DEAD_AFTER => nodes,
                _ => BTreeSet::new(),
            },
            _ => {
                if now == Verdict::Unknown {
                    tracing::error!(
                        "catalogs differ between nodes, and too few nodes are reachable to \
                         determine which is correct"
                    );
                }
                self.verdict = Some((now, Instant::now()));
                BTreeSet::new()
            }
        }
    }

    /// Stops nodes whose catalog differs from the majority's and raises alerts.
    ///
    /// # Errors
    /// Fails if an alert cannot be raised.
    #[boxed]
    pub async fn enforce(
        &mut self,
        services: &Services,
        links: &Links,
        heard: &HashMap<u64, Beat>,
    ) -> Result<(), Error> {
        let me = services.node.0;
        self.pending.retain(|id| heard.get(id).is_some_and(|beat| beat.agrees == Some(false)));
        for id in self.confirmed_divergence(compare_catalogs(heard, &links.members.voters(), me)) {
            if self.renewed.get(&id).is_some_and(|at| at.elapsed() < RETRY_INTERVAL) {
                continue;
            }
            self.renewed.insert(id, Instant::now());
            let message = format!(
                "the catalog of node {id} differs from the other nodes; the node is stopping \
                 and will copy their catalog on restart. Check its disk for errors"
            );
            tracing::error!(node = id, message, "the catalogs differ");
            raise(services, "catalog_differs", id, message).await?;
            if id == me {
                links.end(resync::schedule(&links.data));
            } else {
                self.pending.insert(id);
            }
        }
        links.beats.set_diverged(self.pending.clone());
        clocks(services, heard).await
    }
}

async fn clocks(services: &Services, heard: &HashMap<u64, Beat>) -> Result<(), Error> {
    for (id, beat) in heard {
        let ahead = beat.clock_ahead;
        let subject = format!("node {id}");
        let condition = (services.cluster.system_tenant, CLOCK_DIFFERS.to_owned(), subject);
        let is_raised =
            services.catalog.view().get::<Conditions>(&condition).map_err(Error::from)?.is_some();
        let by = ahead.unsigned_abs();
        if !is_raised && by > MAX_CLOCK_SKEW {
            let way = if ahead > 0 { "ahead of" } else { "behind" };
            let message = format!(
                "the clock of node {id} is {:.1} s {way} the cluster's (leader: node {}); synchronize \
                 all machines with a time server",
                by as f64 / 1e6,
                services.node
            );
            tracing::warn!(node = id, message, "clocks differ");
            raise(services, CLOCK_DIFFERS, *id, message).await?;
        } else if is_raised && by < CLOSE {
            raise(
                services,
                CLOCK_AGREES,
                *id,
                format!("the clock of node {id} is synchronized again"),
            )
            .await?;
        }
    }
    Ok(())
}

async fn raise(services: &Services, kind: &str, node: u64, message: String) -> Result<(), Error> {
    let alert = Alert::new(services.cluster.system_tenant, kind, format!("node {node}"), message);
    services.catalog.propose("leader", Command::RaiseAlert(alert)).await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_majority_is_right_even_against_the_leader() {
        let now = Instant::now();
        let heard = |all: &[(u64, Option<bool>)]| {
            all.iter()
                .map(|(id, agrees)| (*id, Beat { agrees: *agrees, ..Beat::new(now) }))
                .collect()
        };
        let of = |all: &[(u64, Option<bool>)], voters: &[u64]| {
            compare_catalogs(&heard(all), &voters.iter().copied().collect(), 1)
        };
        let all = [(1, Some(true)), (2, Some(true)), (3, None)];
        assert_eq!(of(&all, &[1, 2, 3]), Verdict::Consistent);
        assert_eq!(
            of(&[(1, Some(true)), (2, Some(true)), (3, Some(false))], &[1, 2, 3]),
            Verdict::Diverged(BTreeSet::from([3]))
        );
        assert_eq!(
            of(&[(1, Some(true)), (2, Some(false)), (3, Some(false))], &[1, 2, 3]),
            Verdict::Diverged(BTreeSet::from([1]))
        );
        assert_eq!(of(&[(1, Some(true)), (2, Some(false))], &[1, 2, 3]), Verdict::Unknown);
        // A two-node cluster has one voter.
        assert_eq!(
            of(&[(1, Some(true)), (2, Some(false))], &[1]),
            Verdict::Diverged(BTreeSet::from([2]))
        );
    }
}
