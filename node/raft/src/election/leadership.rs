//! Raft heartbeats and election timers.
//!
//! openraft randomizes its election timeout once per process and checks it once per second, so
//! split votes can repeat indefinitely. Its timer is disabled (`enable_elect`), and this one is
//! randomized for every attempt.

use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::Arc;
use std::time::Duration;

use openraft::ServerState;
use tokio::sync::RwLock;

use super::lead::LeaderTracker;
use super::vote_guard::VoteGuard;
use crate::types::{Raft, Vote};

/// The heartbeat interval. Several can be lost before an election starts.
const HEARTBEAT: Duration = Duration::from_millis(350);
/// The timer tick. Timeouts count ticks so that a stalled process does not suspect a healthy
/// leader.
pub(crate) const TICK: Duration = Duration::from_millis(50);
/// Election timeout in ticks (3 to 3.75 s). The leader's lease covers the first 2 s.
const ELECTION_TICKS: Range<u32> = 60..75;
/// Ticks before retrying a failed election (1 to 2 s), enough for nodes 200 ms apart.
const RETRY_TICKS: Range<u32> = 20..40;
/// Ticks to defer to nodes with a longer log, enough for two of their attempts.
const DEFER_TICKS: Range<u32> = 80..100;

/// Counts the events that reset the election timer.
#[derive(Clone, Default)]
pub(crate) struct ElectionSignals(Arc<Counts>);

#[derive(Default)]
struct Counts {
    leader: AtomicU64,
    longer_log: AtomicU64,
}

impl ElectionSignals {
    /// Records contact from the leader.
    pub fn leader(&self) {
        self.0.leader.fetch_add(1, Ordering::Relaxed);
    }

    /// Records a vote rejection from a node with a longer log.
    pub fn longer_log(&self) {
        self.0.longer_log.fetch_add(1, Ordering::Relaxed);
    }
}

/// Sends heartbeats while this node is a leader with followers.
pub(crate) async fn heartbeats(raft: Raft) {
    loop {
        tokio::time::sleep(HEARTBEAT).await;
        let is_heard = {
            let metrics = raft.server_metrics();
            let metrics = metrics.borrow();
            metrics.state == ServerState::Leader
                && metrics.membership_config.membership().nodes().nth(1).is_some()
        };
        if is_heard && raft.trigger().heartbeat().await.is_err() {
            return;
        }
    }
}

/// Starts an election on timeout, unless this node abstains or has transferred leadership.
pub(crate) async fn elections(
    raft: Raft,
    lead: LeaderTracker,
    heard: ElectionSignals,
    restraint: VoteGuard,
    handed_over: Arc<RwLock<bool>>,
) {
    let mut wait = ElectionTimer::new();
    let mut calls = 0;
    loop {
        tokio::time::sleep(TICK).await;
        let now = heard.0.leader.load(Ordering::Relaxed);
        // The leader makes contact every few ticks.
        lead.check_quorum(std::mem::replace(&mut calls, now) != now);
        let (is_due, may_lead) = {
            let metrics = raft.server_metrics();
            let metrics = metrics.borrow();
            let is_due = wait.tick(TimerInputs {
                vote: metrics.vote,
                leader: heard.0.leader.load(Ordering::Relaxed),
                longer_log: heard.0.longer_log.load(Ordering::Relaxed),
            });
            let membership = metrics.membership_config.membership();
            let votes = membership.voter_ids().any(|id| id == metrics.id);
            // A sole voter does not need to wait.
            let is_alone =
                metrics.state == ServerState::Follower && membership.voter_ids().nth(1).is_none();
            (is_due || is_alone, votes && metrics.state != ServerState::Leader)
        };
        let should_campaign = is_due
            && may_lead
            && !restraint.holds()
            && handed_over.try_read().is_ok_and(|is_over| !*is_over);
        if should_campaign {
            tracing::info!("no leader made contact; starting an election");
            if raft.trigger().elect().await.is_err() {
                return;
            }
        }
    }
}

/// The timer's inputs at one tick.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct TimerInputs {
    vote: Vote,
    leader: u64,
    longer_log: u64,
}

/// A randomized election timer that resets whenever its inputs change.
#[derive(Debug)]
struct ElectionTimer {
    seen: TimerInputs,
    /// Whether a longer log was seen since the last leader contact or election attempt.
    is_behind: bool,
    left: u32,
}

impl ElectionTimer {
    fn new() -> Self {
        let mut wait = Self { seen: TimerInputs::default(), is_behind: false, left: 0 };
        wait.begin();
        wait
    }

    /// Advances one tick and returns whether the timer expired, resetting it if so.
    fn tick(&mut self, now: TimerInputs) -> bool {
        let before = std::mem::replace(&mut self.seen, now);
        if now != before {
            self.is_behind = now.longer_log != before.longer_log
                || (self.is_behind && now.leader == before.leader);
            self.begin();
            return false;
        }
        self.left = self.left.saturating_sub(1);
        let is_over = self.left == 0;
        if is_over {
            self.is_behind = false;
            self.begin();
        }
        is_over
    }

    fn begin(&mut self) {
        self.left = rand::random_range(match (self.is_behind, self.seen.vote.is_committed()) {
            (true, _) => DEFER_TICKS,
            (false, true) => ELECTION_TICKS,
            (false, false) => RETRY_TICKS,
        });
    }
}

#[cfg(test)]
mod tests {
    //! Tests of election timing.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;
    use crate::testing::in_process_network::{voters, TestNetwork};
    use crate::MetaLog as _;
    use crate::{Outcome, Proposed};

    fn seen(term: u64, committed: bool, leader: u64, longer_log: u64) -> TimerInputs {
        TimerInputs {
            vote: if committed { Vote::new_committed(term, 1) } else { Vote::new(term, 1) },
            leader,
            longer_log,
        }
    }

    /// Counts the ticks until the timer expires with unchanged inputs.
    fn ticks(wait: &mut ElectionTimer, now: TimerInputs) -> u32 {
        (1..).find(|_| wait.tick(now)).unwrap()
    }

    #[test]
    fn each_attempt_has_a_random_timeout() {
        let mut wait = ElectionTimer::new();
        let with_leader = seen(1, true, 7, 0);
        assert!(!wait.tick(with_leader));
        assert!(ELECTION_TICKS.contains(&ticks(&mut wait, with_leader)));
        // The node repeatedly loses the election.
        let waits: Vec<u32> = (2..40)
            .map(|term| {
                assert!(!wait.tick(seen(term, false, 7, 0)));
                ticks(&mut wait, seen(term, false, 7, 0))
            })
            .collect();
        assert!(
            waits.iter().all(|ticks| RETRY_TICKS.contains(ticks))
                && waits.iter().any(|ticks| *ticks != waits[0]),
            "{waits:?}"
        );
        // Contact from the leader always resets the timer.
        assert!((8..1_000).all(|call| !wait.tick(seen(50, true, call, 0))));
    }

    #[test]
    fn node_with_a_shorter_log_defers_to_others() {
        let mut wait = ElectionTimer::new();
        assert!(!wait.tick(seen(2, false, 7, 1)));
        // This still applies after it votes for another node.
        assert!(!wait.tick(seen(3, false, 7, 1)));
        assert!(DEFER_TICKS.contains(&ticks(&mut wait, seen(3, false, 7, 1))));
        assert!(!wait.tick(seen(4, false, 7, 1)));
        assert!(
            RETRY_TICKS.contains(&ticks(&mut wait, seen(4, false, 7, 1))),
            "it defers only once"
        );
        assert!(!wait.tick(seen(5, false, 7, 2)));
        assert!(!wait.tick(seen(6, true, 8, 2)));
        assert!(
            ELECTION_TICKS.contains(&ticks(&mut wait, seen(6, true, 8, 2))),
            "a new leader ends the deferral"
        );
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn candidates_do_not_retry_in_lockstep() {
        let (dir, wires) = (tempfile::tempdir().unwrap(), Arc::new(TestNetwork::default()));
        let nodes = voters(dir.path(), &wires, 3).await;
        wires.lose_votes();
        wires.cut_off(2, true);
        wires.cut_off(3, true);
        while wires.waits(2).len() < 5 || wires.waits(3).len() < 5 {
            tokio::time::timeout(Duration::from_secs(10), wires.tried.notified()).await.unwrap();
        }
        let differ = |waits: Vec<Duration>| {
            *waits.iter().max().unwrap() - *waits.iter().min().unwrap() >= 3 * TICK
        };
        assert!(
            differ(wires.waits(2)) || differ(wires.waits(3)),
            "{:?} {:?}",
            wires.waits(2),
            wires.waits(3)
        );
        drop(nodes);
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn the_survivor_with_the_longer_log_leads_in_time() {
        let (dir, wires) = (tempfile::tempdir().unwrap(), Arc::new(TestNetwork::default()));
        let mut nodes = voters(dir.path(), &wires, 3).await;
        // Node 3 would win a tie with its higher ID, but it lacks the last command.
        wires.cut_off(3, true);
        let first = nodes[0].meta_log();
        assert!(matches!(first.propose_local(b"one".to_vec()).await, Proposed::Done { .. }));
        nodes.remove(0).shutdown().await.unwrap();
        wires.cut_off(3, false);
        let next = nodes[0].meta_log();
        // Count ticks as the election timer does, so that load delays both alike.
        for _ in 0..200 {
            if next.wait_for_new_leader(Some(1), TICK).await {
                break;
            }
        }
        assert_eq!(next.leader_id(), Some(2));
        assert!(matches!(next.propose(b"two".to_vec()).await, Outcome::Done(_)));
    }
}
