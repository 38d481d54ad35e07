//! Property test: no unit is desired by two nodes, and after placement each has an active node.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::{BTreeMap, BTreeSet};

use lakewright_catalog::command::*;
use lakewright_catalog::keyspace::{Buckets, Nodes, Queue, Shards, Tenants};
use lakewright_catalog::records::*;
use lakewright_proto::{RunId, TableId};
use lakewright_storage::table::{OutcomeCounts, SilverDelta};
use proptest::prelude::*;

use super::*;
use crate::placement::{PlacementNode, PlacementUnit, Problem, UnitId, solve};
use crate::runs::bronze_table;
use crate::supervision::root::work_of;
use crate::testing::catalog::{START, World, tenant};
use crate::testing::node::a_node;

const NODES: std::ops::RangeInclusive<u64> = 1..=4;
const STREAMS: [&str; 2] = ["orders", "customers"];

#[derive(Clone, Debug)]
enum Step {
    /// Starts a run with this many shards.
    Start {
        stream: usize,
        shards: usize,
        scope: RunScope,
        replay: bool,
    },
    Finish(usize),
    /// Records for a table, through one of the shards.
    Commit {
        shard: usize,
        table: usize,
    },
    Merge(usize),
    Connector(bool),
    Tenant(bool),
    Joins(u64),
    Turns(u64, NodeState),
    /// The leader runs placement.
    Lead,
    /// An arbitrary assignment, as from an earlier leader.
    Assign {
        unit: usize,
        to: u64,
    },
}

fn step() -> impl Strategy<Value = Step> {
    let which = any::<usize>;
    let node = || NODES;
    let scope = prop_oneof![3 => Just(RunScope::Incremental), 1 => Just(RunScope::Full), 1 => Just(RunScope::Backfill)];
    let state = prop_oneof![
        2 => Just(NodeState::Active),
        3 => Just(NodeState::Dead),
        2 => Just(NodeState::Draining),
        1 => Just(NodeState::Left),
    ];
    prop_oneof![
        4 => (0..2usize, 0..4usize, scope, prop::bool::weighted(0.1))
            .prop_map(|(stream, shards, scope, replay)| Step::Start { stream, shards, scope, replay }),
        2 => which().prop_map(Step::Finish),
        4 => (which(), 0..2usize).prop_map(|(shard, table)| Step::Commit { shard, table }),
        2 => (0..2usize).prop_map(Step::Merge),
        1 => any::<bool>().prop_map(Step::Connector),
        1 => any::<bool>().prop_map(Step::Tenant),
        3 => node().prop_map(Step::Joins),
        4 => (node(), state).prop_map(|(node, state)| Step::Turns(node, state)),
        5 => Just(Step::Lead),
        2 => (which(), node()).prop_map(|(unit, to)| Step::Assign { unit, to }),
    ]
}

struct Lake {
    world: World,
    connector: lakewright_proto::ConnectorId,
    tables: [TableId; 2],
}

impl Lake {
    async fn open(dir: &std::path::Path) -> Self {
        let world = World::open(dir, START);
        let (shard, ..) = world.start().await;
        let view = world.catalog.view();
        let connector = view.get::<Shards>(&shard).unwrap().unwrap().connector_id;
        let silver = view.scan::<Tables>(&(tenant(), Layer::Silver)).unwrap();
        let table = |name: &str| silver.iter().find(|(_, t)| t.name == name).unwrap().1.id;
        let tables = [table("order"), table("customer")];
        drop(view);
        Self { world, connector, tables }
    }

    /// Proposes a command, ignoring rejection.
    async fn propose(&self, command: Command) -> Option<Reply> {
        self.world.catalog.propose("test", command).await.ok()
    }

    fn open_runs(&self) -> Vec<Run> {
        let view = self.world.catalog.view();
        let open = view.scan::<OpenRuns>(&tenant()).unwrap();
        open.into_iter()
            .map(|(_, id)| view.get::<Runs>(&(tenant(), id)).unwrap().unwrap())
            .collect()
    }

    fn shards(&self) -> Vec<Shard> {
        self.world
            .catalog
            .view()
            .all::<Shards>()
            .unwrap()
            .into_iter()
            .map(|(_, shard)| shard)
            .collect()
    }

    async fn happen(&self, step: &Step) {
        match *step {
            Step::Start { stream, shards, scope, replay } => {
                let prefix = if scope == RunScope::Backfill { BACKFILL_SHARD } else { "part" };
                let command = Command::StartRun {
                    node: None,
                    run: RunId::generate(),
                    tenant: tenant(),
                    connector: self.connector,
                    stream: STREAMS[stream].into(),
                    mode: RunMode::Batch,
                    trigger: "manual".into(),
                    replay_of: self.open_runs().first().filter(|_| replay).map(|run| run.id),
                    bronze: bronze_table(&[], tenant(), "files", STREAMS[stream]).unwrap(),
                    shards: (0..shards).map(|n| (format!("{prefix}-{n}"), vec![])).collect(),
                    scope,
                };
                self.propose(command).await;
            }
            Step::Finish(which) => {
                let runs = self.open_runs();
                let Some(run) = (!runs.is_empty()).then(|| runs[which % runs.len()].id) else {
                    return;
                };
                let status = RunStatus::Settling;
                self.propose(Command::FinishRun {
                    tenant: tenant(),
                    run,
                    status,
                    error: None,
                    breaks: false,
                    read_by: None,
                })
                .await;
            }
            Step::Commit { shard, table } => self.commit(shard, self.tables[table]).await,
            Step::Merge(table) => self.merge(self.tables[table]).await,
            Step::Connector(active) => {
                let status = if active { ConnectorStatus::Active } else { ConnectorStatus::Paused };
                self.propose(Command::SetConnectorStatus {
                    tenant: tenant(),
                    connector: self.connector,
                    status,
                })
                .await;
            }
            Step::Tenant(active) => {
                let status = Some(if active { Status::Active } else { Status::Suspended });
                self.propose(Command::UpdateTenant {
                    tenant: tenant(),
                    name: None,
                    plan: None,
                    status,
                })
                .await;
            }
            Step::Joins(node) => drop(self.propose(Command::PutNode(a_node(node))).await),
            Step::Turns(node, state) => {
                drop(self.propose(Command::SetNodeState { node: NodeId(node), state }).await)
            }
            Step::Lead => self.lead().await,
            Step::Assign { unit, to } => {
                let shards = self.shards();
                let to = NodeId(to);
                let command = match unit % (shards.len() + 2) {
                    n @ (0 | 1) => {
                        Command::Assign { shards: vec![], buckets: vec![(self.tables[n], 0, to)] }
                    }
                    n => Command::Assign { shards: vec![(shards[n - 2].id, to)], buckets: vec![] },
                };
                self.propose(command).await;
            }
        }
    }

    async fn commit(&self, which: usize, table: TableId) {
        let shards: Vec<Shard> =
            self.shards().into_iter().filter(|s| s.stream == STREAMS[0]).collect();
        let shard = &shards[which % shards.len()];
        let run = self
            .open_runs()
            .into_iter()
            .find(|r| r.entity == shard.stream && r.replay_of.is_none());
        let claim =
            Command::ClaimShard { shard: shard.id, node: shard.assigned.unwrap_or(NodeId(1)) };
        let (Some(run), Some(Reply::Epoch(epoch))) = (run, self.propose(claim).await) else {
            return;
        };
        self.world.record((shard.id, epoch, run.id, table), shard.next_offset, 1).await;
    }

    async fn merge(&self, table: TableId) {
        let bucket = self.world.catalog.view().get::<Buckets>(&(table, 0)).unwrap().unwrap();
        let queue = self.world.catalog.view().queue(table, 1_000).unwrap();
        let claim =
            Command::ClaimBucket { table, bucket: 0, node: bucket.assigned.unwrap_or(NodeId(1)) };
        let (Some(last), Some(Reply::Epoch(epoch))) = (queue.last(), self.propose(claim).await)
        else {
            return;
        };
        let outcomes = queue
            .iter()
            .map(|c| (c.seq, OutcomeCounts { unchanged: c.counts.accepted, ..Default::default() }))
            .collect();
        let delta = SilverDelta { outcomes, ..SilverDelta::default() };
        self.world
            .done(Command::CommitSilver(CommitSilver {
                table,
                bucket: 0,
                epoch,
                from: bucket.watermark,
                to: last.seq,
                delta,
            }))
            .await;
    }

    /// Gives all work to nodes, as the leader does.
    async fn lead(&self) {
        let (work, members) = {
            let view = self.world.catalog.view();
            (work_of(&view, tenant()).unwrap().unwrap_or_default(), view.members().unwrap())
        };
        let alone = members.len() < 2;
        let unit = |id, at| PlacementUnit {
            id,
            tenant: tenant(),
            load: 1.0,
            at,
            is_pinned: false,
            wants: BTreeMap::new(),
            refused_by: Default::default(),
        };
        let node = |n: &NodeRecord| PlacementNode {
            id: n.id,
            zone: n.zone.clone(),
            labels: n.labels.clone(),
            takes_work: n.state == NodeState::Active,
            spare: 0.0,
        };
        let units = work
            .iter()
            .filter(|w| !(alone && w.at.is_none()))
            .map(|w| unit(w.unit, w.at))
            .collect();
        let mut shards = Vec::new();
        let mut buckets = Vec::new();
        for (unit, to) in
            solve(&Problem { nodes: members.iter().map(node).collect(), units }, 9).moves
        {
            match unit {
                UnitId::Shard(shard) => shards.push((shard, to)),
                UnitId::Bucket(table, bucket) => buckets.push((table, bucket, to)),
            }
        }
        self.world.done(Command::Assign { shards, buckets }).await;
    }

    /// Independently computes the shards to read and the tables to merge.
    fn due(&self) -> BTreeSet<UnitId> {
        let view = self.world.catalog.view();
        let active = view.get::<Tenants>(&tenant()).unwrap().unwrap().status == Status::Active
            && view.get::<Connectors>(&(tenant(), self.connector)).unwrap().unwrap().status
                == ConnectorStatus::Active;
        let runs: Vec<Run> =
            self.open_runs().into_iter().filter(|r| active && r.replay_of.is_none()).collect();
        let is_read =
            |s: &Shard| runs.iter().any(|r| r.entity == s.stream && r.scope.reads(&s.key));
        let shards = self.shards().into_iter().filter(is_read).map(|s| UnitId::Shard(s.id));
        let queued = view
            .all::<Queue>()
            .unwrap()
            .into_iter()
            .map(|((table, _), ())| UnitId::Bucket(table, 0));
        shards.chain(queued).collect()
    }

    /// Which nodes want each piece of work.
    fn wanted(&self) -> BTreeMap<UnitId, Vec<NodeId>> {
        let view = self.world.catalog.view();
        let record = view.get::<Tenants>(&tenant()).unwrap().unwrap();
        let mut wanted: BTreeMap<UnitId, Vec<NodeId>> = BTreeMap::new();
        let left = |node: &NodeId| {
            view.get::<Nodes>(node).unwrap().is_some_and(|n| n.state == NodeState::Left)
        };
        // A single node need not be registered.
        let members = view.members().unwrap().into_iter().map(|n| n.id).collect::<Vec<_>>();
        let nodes = if members.is_empty() { vec![NodeId(1)] } else { members };
        for node in nodes.into_iter().filter(|node| !left(node)) {
            let Some(desired) = desired(&view, node, tenant(), &record).unwrap() else { continue };
            let work = desired.connectors.into_values().flat_map(|(_, work)| work);
            let shards = work
                .flat_map(|w| w.shards.into_iter().filter(move |s| w.mine.has(s.assigned)))
                .map(|s| UnitId::Shard(s.id));
            for unit in
                shards.chain(desired.merges.into_iter().map(|table| UnitId::Bucket(table, 0)))
            {
                wanted.entry(unit).or_default().push(node);
            }
        }
        wanted
    }

    fn check(&self, placed: bool) -> Result<(), TestCaseError> {
        let due = self.due();
        let wanted = self.wanted();
        let members = self.world.catalog.view().members().unwrap();
        let works = |node: &NodeId| {
            members.is_empty()
                || members.iter().any(|n| n.id == *node && n.state == NodeState::Active)
        };
        for (unit, nodes) in &wanted {
            prop_assert!(nodes.len() == 1, "{:?} is wanted by {:?}", unit, nodes);
            prop_assert!(
                due.contains(unit),
                "{:?} is desired by {:?} but has no work",
                unit,
                nodes
            );
            prop_assert!(
                !placed || works(&nodes[0]),
                "{:?} is desired by inactive node {:?}",
                unit,
                nodes
            );
        }
        let left = due.iter().find(|unit| !wanted.contains_key(unit));
        prop_assert!(!placed || left.is_none(), "no node desires {:?}; nodes {:?}", left, members);
        Ok(())
    }
}

async fn run(steps: &[Step]) -> Result<(), TestCaseError> {
    let dir = tempfile::tempdir().unwrap();
    let lake = Lake::open(dir.path()).await;
    for step in steps.iter().chain([&Step::Lead]) {
        lake.happen(step).await;
        let members = lake.world.catalog.view().members().unwrap();
        let has_active_node =
            members.is_empty() || members.iter().any(|n| n.state == NodeState::Active);
        lake.check(matches!(step, Step::Lead) && has_active_node)?;
    }
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn each_unit_is_desired_by_one_active_node(steps in prop::collection::vec(step(), 1..30)) {
        tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(run(&steps))?;
    }
}
