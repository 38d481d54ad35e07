//! The leader's control loop. It proposes the decisions of [`super::plan`] and the placement
//! solver. Two overlapping leaders are harmless because the catalog validates every command.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_actors::placement::{
    Feed, PlacementNode, PlacementUnit, Problem, Solution, UnitId, solve, solve_colocated,
};
use lakewright_actors::services::Services;
use lakewright_actors::services::tenant_cache::ByTenant;
use lakewright_actors::supervision::root::{Work, work_of};
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Nodes, Runs};
use lakewright_catalog::records::{NodeRecord, NodeState};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{ConnectorId, Error, NodeId, TenantId, boxed};
use lakewright_raft::RaftNode;
use tokio_util::sync::CancellationToken;

use super::agreement::Agreement;
use super::damping::Damping;
use super::plan::voters::Selection;
use super::{health, key_export, plan};
use crate::cluster::health::avoided;
use crate::cluster::heartbeat_tracker::{Beat, HeartbeatHistory};
use crate::cluster::links::Links;
use crate::platform::metric_names::CLUSTER_UNPLACED;

/// Reconciliation interval when the catalog is idle.
const EVERY: Duration = Duration::from_millis(500);
/// Reconciliation interval while the leader is being replaced.
const DURING_FAILOVER: Duration = Duration::from_millis(100);
/// Debounce delay for catalog changes.
const SETTLE: Duration = Duration::from_millis(20);
/// Maximum number of units moved off healthy nodes per pass. Each move pauses its unit briefly.
const MOVES: usize = 64;
/// Load floor in bytes per second. Differences below it do not justify a move.
const IDLE: f64 = 262_144.0;
/// Assignments in one command.
const BATCH: usize = 2_000;

/// Reconciles the cluster whenever this node is the leader, until shutdown.
#[boxed]
pub async fn watch(services: Arc<Services>, links: Links, stop: CancellationToken) {
    let members = &links.members;
    let beats = &links.beats;
    let mut changed = services.catalog.store().subscribe();
    let mut duties = Duties::default();
    loop {
        let is_urgent = duties.seen.expects_failover(Instant::now());
        let interval = if is_urgent { DURING_FAILOVER } else { EVERY };
        tokio::select! {
            () = stop.cancelled() => return,
            () = tokio::time::sleep(interval) => {}
            _ = changed.changed() => tokio::time::sleep(SETTLE).await,
        }
        changed.borrow_and_update();
        if !members.leads() {
            beats.clear();
            let leader = links.here.leader_id().map(NodeId).filter(|id| *id != services.node);
            duties.follow(leader.zip(Instant::now().checked_sub(links.here.without_leader())));
            metrics::gauge!(CLUSTER_UNPLACED).set(0);
            continue;
        }
        if let Err(e) = oversee_once(&services, &links, &mut duties).await {
            tracing::warn!(error = %e, "cluster reconciliation failed; will retry");
        }
        if services.outages.avoided().contains(&services.node) {
            // The leader writes the backups.
            Box::pin(step_down(&links, &members.voters(), "this node cannot use the lake")).await;
        }
    }
}

/// Returns whether a node is running now. The catalog records its failure only later.
fn is_running(beat: &Beat) -> bool {
    !beat.leaving && beat.at.elapsed() < EVERY * 2
}

fn can_lead(beat: &Beat) -> bool {
    is_running(beat) && !beat.lacks_store
}

/// Transfers leadership to one of `successors`, if any can lead.
async fn step_down(links: &Links, successors: &BTreeSet<u64>, reason: &str) {
    let heard = links.beats.all().beats;
    let is_fit = |id: u64| successors.contains(&id) && heard.get(&id).is_some_and(can_lead);
    if links.here.hand_over(&is_fit).await {
        tracing::warn!("leadership transferred because {reason}");
    }
    links.here.resume_candidacy().await;
}

/// State kept between reconciliation passes.
#[derive(Default)]
pub(in crate::cluster) struct Duties {
    work: ByTenant<Vec<Work>>,
    seen: plan::NodeChanges,
    /// Dead or removed nodes whose replays have been ended.
    ended: HashSet<NodeId>,
    /// The last logged reasons for unassigned work.
    unplaced: Vec<String>,
    agreement: Agreement,
    damping: Damping,
    /// When assignments were last computed.
    assigned_at: Option<Instant>,
}

impl Duties {
    /// Resets the state while this node is not the leader. `contact` is `None` in an election.
    pub fn follow(&mut self, contact: Option<(NodeId, Instant)>) {
        self.ended.clear();
        self.seen.follow(contact);
        self.unplaced.clear();
        self.agreement = Agreement::default();
        self.damping = Damping::default();
    }

    /// Returns the commands that declare nodes dead or alive.
    pub fn state_changes(
        &mut self,
        nodes: &[NodeRecord],
        heard: &HeartbeatHistory,
        voters: &BTreeSet<u64>,
        now: Instant,
    ) -> Vec<Command> {
        self.seen.observe(nodes, now);
        let change = |(node, state): (NodeId, NodeState)| {
            tracing::warn!(%node, ?state, "changing node state");
            Command::SetNodeState { node, state }
        };
        plan::states(nodes, &self.seen, heard, voters, now).into_iter().map(change).collect()
    }

    /// Returns the commands that move work.
    pub fn assignments(
        &mut self,
        view: &View<'_>,
        nodes: &[NodeRecord],
        heard: &HashMap<u64, Beat>,
        now: Instant,
    ) -> Result<Vec<Command>, Error> {
        self.work.refresh(view, |view, id, _| work_of(view, id))?;
        let solution = self.place(nodes, heard, &self.begun_batches(view)?, now);
        self.publish_unplaced(&solution);
        let assign = |moves: &[(UnitId, NodeId)]| {
            let mut shards = Vec::new();
            let mut buckets = Vec::new();
            for (unit, node) in moves {
                match unit {
                    UnitId::Shard(shard) => shards.push((*shard, *node)),
                    UnitId::Bucket(table, bucket) => buckets.push((*table, *bucket, *node)),
                }
            }
            tracing::info!(shards = shards.len(), buckets = buckets.len(), "reassigning work");
            Command::Assign { shards, buckets }
        };
        Ok(solution.moves.chunks(BATCH).map(assign).collect())
    }

    /// Returns the units of the batch runs that have committed records. A move would discard the
    /// rows on their way to Silver, and such a run ends by itself.
    fn begun_batches(&self, view: &View<'_>) -> Result<HashSet<UnitId>, Error> {
        let mut units = HashSet::new();
        for (tenant, work) in self.work.all() {
            units.extend(work.iter().filter(|w| w.is_settling).map(|w| w.unit));
            for (unit, run) in work.iter().flat_map(|w| w.batch_runs.iter().map(|id| (w.unit, id)))
            {
                if view.get::<Runs>(&(*tenant, *run))?.is_some_and(|run| run.commits > 0) {
                    units.insert(unit);
                }
            }
        }
        Ok(units)
    }

    /// Computes one round of moves.
    fn place(
        &mut self,
        nodes: &[NodeRecord],
        heard: &HashMap<u64, Beat>,
        pinned: &HashSet<UnitId>,
        now: Instant,
    ) -> Solution {
        let all = self.work.all();
        let solve = |limit| {
            let work = all.iter().flat_map(|(tenant, work)| work.iter().map(|w| (*tenant, w)));
            let mut problem = problem(work, nodes, heard, &refusals(heard));
            problem.units.iter_mut().for_each(|unit| unit.is_pinned = pinned.contains(&unit.id));
            let feeds = feeds(all.values().flatten(), &problem);
            solve_colocated(problem, &feeds, limit)
        };
        let balanced = solve(moves(nodes, heard));
        if heard.values().flat_map(|beat| &beat.loads).all(|(_, load)| *load <= IDLE) {
            self.damping = Damping::default();
            return balanced;
        }
        self.damping.choose(now, balanced, || solve(0))
    }

    /// Returns whether a draining node had work in the last pass, or a dead one work that can move.
    fn is_moving_work(&self, nodes: &[NodeRecord]) -> bool {
        let has_work = |id: NodeId| self.work.all().values().flatten().any(|w| w.at == Some(id));
        nodes.iter().any(|n| match n.state {
            NodeState::Draining => has_work(n.id),
            NodeState::Dead => self.unplaced.is_empty() && has_work(n.id),
            NodeState::Active | NodeState::Left => false,
        })
    }

    fn publish_unplaced(&mut self, solution: &Solution) {
        metrics::gauge!(CLUSTER_UNPLACED).set(solution.unplaced.len() as f64);
        let now = health::unplaced(solution);
        if now != self.unplaced {
            match now.is_empty() {
                true => tracing::info!("all work is assigned again"),
                false => tracing::warn!(why = now.join("; "), "some work is unassigned"),
            }
            self.unplaced = now;
        }
    }
}

async fn oversee_once(
    services: &Arc<Services>,
    links: &Links,
    duties: &mut Duties,
) -> std::result::Result<(), Error> {
    let members = &links.members;
    let heard = links.beats.all();
    let (all, nodes) = {
        let view = services.catalog.view();
        let all = view.all::<Nodes>().map_err(Error::from)?;
        let all: Vec<NodeRecord> = all.into_iter().map(|(_, n)| n).collect();
        let nodes: Vec<NodeRecord> =
            all.iter().filter(|n| n.state != NodeState::Left).cloned().collect();
        (all, nodes)
    };
    let now = Instant::now();
    let states = duties.state_changes(&nodes, &heard, &members.voters(), now);
    for change in &states {
        services.catalog.propose("leader", change.clone()).await?;
    }
    let gone = |n: &&NodeRecord| matches!(n.state, NodeState::Dead | NodeState::Left);
    duties.ended.retain(|id| all.iter().filter(gone).any(|n| n.id == *id));
    for node in all.iter().filter(gone).filter(|n| n.id != services.node) {
        if !duties.ended.contains(&node.id) {
            lakewright_actors::reprocess::replay::end_interrupted(services, node.id).await?;
            duties.ended.insert(node.id);
        }
    }
    let selection = Selection {
        leader: services.node.0,
        target: links.voting.target,
        departed_before: links.voting.departed_before(),
        is_moving_work: duties.is_moving_work(&nodes),
    };
    Box::pin(membership(links, &all, &heard.beats, selection)).await?;
    if !members.leads() {
        return Ok(());
    }
    duties.agreement.enforce(services, links, &heard.beats).await?;
    if !states.is_empty() {
        // The next pass sees the new states and reassigns the work.
        return Ok(());
    }
    // A single node also runs unassigned work, so it need not read all of it after each commit.
    if nodes.len() > 1 || duties.assigned_at.is_none_or(|at| now.duration_since(at) >= EVERY) {
        duties.assigned_at = Some(now);
        let assignments =
            duties.assignments(&services.catalog.view(), &nodes, &heard.beats, now)?;
        for assignment in assignments {
            services.catalog.propose("leader", assignment).await?;
        }
    }
    super::dead_nodes::report(services).await?;
    key_export::report(services, &links.health).await
}

/// Applies at most one membership change per pass.
async fn membership(
    links: &Links,
    all: &[NodeRecord],
    heard: &HashMap<u64, Beat>,
    selection: Selection,
) -> std::result::Result<(), Error> {
    let members = &links.members;
    let me = selection.leader;
    let mut roll = members.roll();
    roll.behind.retain(|id, _| heard.get(id).is_some_and(is_running));
    let left = |id: &u64| all.iter().any(|n| n.id.0 == *id && n.state == NodeState::Left);
    if let Some(wanted) = selection.voters(all, &roll) {
        if wanted.contains(&me) || left(&me) {
            tracing::info!(voters = ?wanted, "changing voters");
            return members.set_voters(wanted).await;
        }
        // The leader votes until a successor leads, which then completes the change.
        if wanted.iter().any(|id| heard.get(id).is_some_and(can_lead)) {
            if !wanted.is_subset(&roll.voters) {
                members.set_voters(&wanted | &BTreeSet::from([me])).await?;
            }
            step_down(links, &wanted, "this node is giving up its vote").await;
            return Ok(());
        }
    }
    if let Some(gone) = roll.nodes.keys().find(|id| left(id) && !roll.voters.contains(id)) {
        tracing::info!(node = gone, "removing node from the membership");
        return members.remove(*gone).await;
    }
    if roll.nodes.len() < 2 {
        // A single node has no peers that need its address.
        return Ok(());
    }
    for (id, node) in &roll.nodes {
        let now = heard
            .get(id)
            .map(|b| b.address.as_str())
            .filter(|a| !a.is_empty() && *a != node.rpc_addr);
        if let Some(address) = now {
            tracing::info!(node = id, address, "updating node address");
            return members
                .readdress(*id, RaftNode { rpc_addr: address.to_owned(), ..node.clone() })
                .await;
        }
    }
    Ok(())
}

/// Lists the units that follow a shard.
fn feeds<'a>(work: impl Iterator<Item = &'a Work>, problem: &Problem) -> Vec<Feed> {
    let busy: HashSet<_> = problem.units.iter().filter(|u| u.load > IDLE).map(|u| u.id).collect();
    let feed = |shard, follower| Feed { shard, follower, is_busy: busy.contains(&shard) };
    work.filter_map(|w| Some(feed(w.reader?, w.unit))).collect()
}

/// Applies the load floor to a measurement.
fn effective_load(bytes_per_second: Option<f64>) -> f64 {
    bytes_per_second.unwrap_or(0.0).max(IDLE)
}

/// Returns the rebalancing limit, which is zero until every active node has reported its load.
fn moves(nodes: &[NodeRecord], heard: &HashMap<u64, Beat>) -> usize {
    let all =
        nodes.iter().filter(|n| n.state == NodeState::Active).all(|n| heard.contains_key(&n.id.0));
    if all { MOVES } else { 0 }
}

/// The connectors and configuration versions that each node cannot run.
type Refusals = HashMap<u64, Vec<(ConnectorId, u64)>>;

fn refusals(heard: &HashMap<u64, Beat>) -> Refusals {
    heard
        .iter()
        .filter(|(_, b)| !b.refusals.is_empty())
        .map(|(id, b)| (*id, b.refusals.clone()))
        .collect()
}

/// Describes unassigned work, with one message per reason.
pub fn unplaced(
    work: &[(TenantId, Work)],
    nodes: &[NodeRecord],
    refusals: &Refusals,
) -> Vec<String> {
    let work = work.iter().map(|(tenant, w)| (*tenant, w));
    health::unplaced(&solve(&problem(work, nodes, &HashMap::new(), refusals), 0))
}

/// Builds the placement solver's input.
fn problem<'a>(
    work: impl Iterator<Item = (TenantId, &'a Work)>,
    nodes: &[NodeRecord],
    heard: &HashMap<u64, Beat>,
    refusals: &Refusals,
) -> Problem {
    let refused_by = |source: (ConnectorId, u64)| {
        refusals
            .iter()
            .filter(|(_, all)| all.contains(&source))
            .map(|(id, _)| NodeId(*id))
            .collect()
    };
    let alone = nodes.len() < 2;
    let loads: HashMap<UnitId, f64> =
        heard.values().flat_map(|b| b.loads.iter().copied()).collect();
    // A single node runs unassigned work implicitly.
    let units = work.filter(|(_, w)| !(alone && w.at.is_none())).map(|(tenant, w)| PlacementUnit {
        id: w.unit,
        tenant,
        load: effective_load(loads.get(&w.unit).copied()),
        at: w.at,
        is_pinned: false,
        wants: BTreeMap::new(),
        refused_by: w.source.map(refused_by).unwrap_or_default(),
    });
    let avoided = avoided(nodes, |id| heard.get(&id).is_some_and(|beat| beat.lacks_store));
    let nodes = nodes.iter().map(|n| PlacementNode {
        id: n.id,
        zone: n.zone.clone(),
        labels: n.labels.clone(),
        takes_work: n.state == NodeState::Active && !avoided.contains(&n.id),
        spare: heard.get(&n.id.0).map_or(0.0, |b| f64::from(b.cores)),
    });
    Problem { nodes: nodes.collect(), units: units.collect() }
}

#[cfg(test)]
mod tests {
    //! Tests of load weighting.

    use lakewright_proto::ShardId;

    use super::*;
    use crate::cluster::leader::plan::tests::node;

    fn moved(weigh: impl Fn(f64) -> f64) -> usize {
        let node = |id| PlacementNode {
            id: NodeId(id),
            zone: String::new(),
            labels: BTreeMap::new(),
            takes_work: true,
            spare: 0.0,
        };
        // Each node has two units with small but unequal loads.
        let unit = |(i, bytes): (u64, f64)| PlacementUnit {
            id: UnitId::Shard(ShardId(i)),
            tenant: TenantId(uuid::Uuid::from_u128(1)),
            load: weigh(bytes),
            at: Some(NodeId(1 + i / 2)),
            is_pinned: false,
            wants: BTreeMap::new(),
            refused_by: Default::default(),
        };
        let units = (0..).zip([3_000.0, 20_000.0, 40.0, 100.0]).map(unit).collect();
        solve(&Problem { nodes: [1, 2].map(node).to_vec(), units }, MOVES).moves.len()
    }

    #[test]
    fn small_loads_that_differ_move_nothing() {
        assert_eq!(moved(|bytes| effective_load(Some(bytes))), 0);
        assert!(moved(|bytes| bytes) > 0, "raw loads would cause a move");
        assert!(effective_load(None) > 0.0 && effective_load(Some(1e9)) == 1e9);
    }

    #[test]
    fn work_is_balanced_by_cores_after_all_nodes_report() {
        let nodes = [1, 2].map(|id| node(id, "", NodeState::Active));
        let beat = |cores| Beat { cores, ..Beat::new(Instant::now()) };
        // Node 1 has 2 of the 8 cores and `has` of the 16 equal shards.
        let leave = |has: u64, heard: &HashMap<u64, Beat>| {
            let work: Vec<Work> = (1..=16)
                .map(|i| Work {
                    unit: UnitId::Shard(ShardId(i)),
                    at: Some(NodeId(if i <= has { 1 } else { 2 })),
                    source: None,
                    reader: None,
                    batch_runs: Vec::new(),
                    is_settling: false,
                })
                .collect();
            let units = work.iter().map(|w| (TenantId(uuid::Uuid::from_u128(1)), w));
            solve(&problem(units, &nodes, heard, &HashMap::new()), moves(&nodes, heard))
                .moves
                .into_iter()
                .map(|(_, to)| to.0)
                .collect::<Vec<_>>()
        };
        let both = HashMap::from([(1, beat(2)), (2, beat(6))]);
        let left = leave(8, &both);
        assert!((3..=4).contains(&left.len()) && left.iter().all(|to| *to == 2), "{left:?}");
        assert!(leave(4, &both).is_empty());
        let new_leader = HashMap::from([(2, beat(6))]);
        assert!(leave(4, &new_leader).is_empty(), "node 1 has not reported its size");
    }
}
