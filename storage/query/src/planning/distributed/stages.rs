//! Cuts a physical plan into stages.
//!
//! An operator with several partitions is *spread*: it runs on every node, as if it had that many
//! times more partitions. Gathering each partition from all nodes restores its original output,
//! including the order and hash partitioning. Any operator that cannot be spread or encoded
//! therefore runs unchanged above its gathered inputs.
//!
//! The library's planner is not used, because it requires every operator to be encodable and does
//! not preserve order across a shuffle.

use std::collections::BTreeSet;
use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TransformedResult as _, TreeNode as _};
use datafusion::common::{JoinType, not_impl_err};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_expr::expressions::Column;
use datafusion::physical_expr::projection::{ProjectionExpr, ProjectionExprs};
use datafusion::physical_expr_common::physical_expr::is_volatile;
use datafusion::physical_plan::coalesce_partitions::CoalescePartitionsExec;
use datafusion::physical_plan::coop::CooperativeExec;
use datafusion::physical_plan::joins::{
    CrossJoinExec, HashJoinExec, NestedLoopJoinExec, PartitionMode,
};
use datafusion::physical_plan::projection::ProjectionExec;
use datafusion::physical_plan::recursive_query::RecursiveQueryExec;
use datafusion::physical_plan::repartition::RepartitionExec;
use datafusion::physical_plan::sorts::sort::SortExec;
use datafusion::physical_plan::{
    ExecutionPlanProperties as _, Partitioning, with_new_children_if_necessary,
};
use datafusion_distributed::{
    BroadcastExec, NetworkBoundaryExt as _, NetworkBroadcastExec, NetworkCoalesceExec,
    NetworkShuffleExec, Stage,
};
use lakewright_proto::NodeId;
use lakewright_sql::upstream::Barrier;
use uuid::Uuid;

use super::Plan;
use super::codec::Codec;
use super::operators::{ReceiveExec, ShareExec, StageExec, partitions, properties};
use super::size::{ROWS_PER_NODE, scanned_rows};
use crate::execution::joins::{JoinKeysExec, Role};
use crate::execution::table::source::as_lake_scan;

/// A plan that is ready to run on several nodes.
pub(super) struct Staged {
    pub id: Uuid,
    /// The coordinator's operators, with the stages below them.
    pub plan: Plan,
    pub nodes: Vec<NodeId>,
    pub codec: Codec,
    /// The join keys that every node collects in full.
    pub keys: Vec<usize>,
    /// Why operators run on one node.
    pub notes: BTreeSet<String>,
}

/// Cuts a plan into stages, or fails if no part of it can be spread. Unless `is_forced`, the
/// coordinator reads its small inputs itself, and also rows that other nodes would only pass on.
pub(super) fn cut(
    mut plan: Plan,
    codec: Codec,
    nodes: Vec<NodeId>,
    is_forced: bool,
) -> DfResult<Staged> {
    if partitions(&plan) > 1 {
        plan = Arc::new(CoalescePartitionsExec::new(plan));
    }
    let mut cutter =
        Cutter { codec, tasks: nodes.len(), is_forced, keys: Vec::new(), notes: BTreeSet::new() };
    let placed = cutter.place(&plan);
    let id = Uuid::new_v4();
    let head = cutter.on_coordinator(&placed)?;
    let Cutter { codec, keys, notes, .. } = cutter;
    if Arc::ptr_eq(&head, &plan) {
        return not_impl_err!(
            "{}",
            notes.first().map_or("it has no work to divide", String::as_str)
        );
    }
    Ok(Staged { id, plan: number_stages(head, id)?, nodes, codec, keys, notes })
}

/// Describes an error of [`cut`] in one line.
pub(super) fn reason(e: &DataFusionError) -> String {
    let message = e.find_root().message();
    if message.contains("ScalarSubqueryExpr") {
        return "it depends on a scalar subquery".to_owned();
    }
    message.lines().next().unwrap_or_default().chars().take(200).collect()
}

fn number_stages(plan: Plan, id: Uuid) -> DfResult<Plan> {
    let mut count = 0;
    let number = |node: Plan| {
        let Some(boundary) = node.as_network_boundary() else { return Ok(Transformed::no(node)) };
        let mut stage = boundary.input_stage().clone();
        if let Stage::Local(stage) = &mut stage {
            count += 1;
            stage.query_id = id;
            stage.num = count;
        }
        let numbered: Plan = boundary.with_input_stage(stage)?;
        Ok(Transformed::yes(numbered))
    };
    plan.transform_up(number).data()
}

/// An operator of the original plan.
struct Placed {
    original: Plan,
    inputs: Vec<Placed>,
    /// The plan that every node runs for it, if it can be spread.
    spread: Option<Plan>,
}

struct Cutter {
    codec: Codec,
    /// The number of nodes.
    tasks: usize,
    is_forced: bool,
    keys: Vec<usize>,
    notes: BTreeSet<String>,
}

impl Cutter {
    fn place(&mut self, node: &Plan) -> Placed {
        let original = Arc::clone(node);
        // A stage can run only once.
        if node.is::<RecursiveQueryExec>() {
            self.notes.insert("a recursive query cannot run on another node".to_owned());
            return Placed { original, inputs: Vec::new(), spread: None };
        }
        let inputs: Vec<Placed> =
            node.children().into_iter().map(|input| self.place(input)).collect();
        let spread = self.spread(node, &inputs).unwrap_or_else(|e| {
            self.notes.insert(format!("{} is not distributed: {}", node.name(), reason(&e)));
            None
        });
        Placed { original, inputs, spread }
    }

    fn spread(&mut self, node: &Plan, inputs: &[Placed]) -> DfResult<Option<Plan>> {
        if partitions(node) < 2 {
            return Ok(None);
        }
        match (inputs, node.downcast_ref::<RepartitionExec>().map(RepartitionExec::partitioning)) {
            ([], _) => self.codec.split_scan(node, self.tasks),
            ([input], Some(Partitioning::Hash(keys, count))) => {
                let rows = self.shuffle(input, keys, *count)?;
                let Some(order) = node.output_ordering() else { return Ok(Some(rows)) };
                let sort = SortExec::new(order.clone(), rows).with_preserve_partitioning(true);
                self.add(Arc::new(sort)).map(Some)
            }
            ([build, probe], _) if partitions(&build.original) == 1 => {
                self.join(node, build, probe)
            }
            _ => {
                let inputs: Option<Vec<Plan>> =
                    inputs.iter().map(|input| input.spread.clone()).collect();
                inputs.map(|inputs| self.codec.seal(node, inputs)).transpose()
            }
        }
    }

    /// Spreads a join whose partitions share one build side.
    fn join(&mut self, node: &Plan, build: &Placed, probe: &Placed) -> DfResult<Option<Plan>> {
        use JoinType::{Inner, Right, RightAnti, RightMark, RightSemi};
        let hash =
            node.downcast_ref::<HashJoinExec>().filter(|j| j.mode == PartitionMode::CollectLeft);
        let kind = hash
            .map(|join| join.join_type)
            .or_else(|| node.downcast_ref::<NestedLoopJoinExec>().map(|join| *join.join_type()))
            .or_else(|| node.is::<CrossJoinExec>().then_some(Inner));
        let (Some(kind), Some(mut right)) = (kind, probe.spread.clone()) else { return Ok(None) };
        if hash.is_some_and(|join| join.null_aware) {
            return not_impl_err!("NOT IN must see all rows");
        }
        let mut collected = Vec::new();
        let mut left = self.broadcast(build, &mut collected)?;
        // To detect an unmatched build row, one node must see all probe rows with its key.
        if !matches!(kind, Inner | Right | RightSemi | RightAnti | RightMark) {
            let (left_keys, right_keys): (Vec<_>, Vec<_>) =
                hash.iter().flat_map(|join| join.on.clone()).unzip();
            if left_keys.is_empty() || left_keys.iter().chain(&right_keys).any(is_volatile) {
                return not_impl_err!("the join has no key by which to divide its rows");
            }
            let count = partitions(&right);
            left =
                self.add(Arc::new(ShareExec { input: left, keys: left_keys, partitions: count }))?;
            right = self.shuffle(probe, &right_keys, count)?;
        }
        let join = self.codec.seal(node, vec![left, right])?;
        self.keys.extend(collected);
        Ok(Some(join))
    }

    /// Sends the only partition of a build side to every node, which collects its keys.
    fn broadcast(&self, build: &Placed, collected: &mut Vec<usize>) -> DfResult<Plan> {
        let node = &build.original;
        let keys =
            node.downcast_ref::<JoinKeysExec>().filter(|k| matches!(k.role, Role::Collect { .. }));
        let (rows, tasks) = match build.inputs.as_slice() {
            [input] if keys.is_some() || node.is::<Barrier>() || node.is::<CooperativeExec>() => {
                collected.extend(keys.map(JoinKeysExec::id));
                return self.codec.seal(node, vec![self.broadcast(input, collected)?]);
            }
            [Placed { spread: Some(input), .. }]
                if node.is::<CoalescePartitionsExec>() && node.fetch().is_none() =>
            {
                (self.codec.seal(node, vec![Arc::clone(input)])?, self.tasks)
            }
            _ => (self.on_one_worker(build)?, 1),
        };
        let stage = Arc::new(BroadcastExec::new(self.stage(rows)?, 1));
        let network = Arc::new(NetworkBroadcastExec::try_new(stage, tasks)?);
        let order = node.output_ordering().filter(|_| tasks == 1);
        self.add(ReceiveExec::plan(network, properties(node.schema(), 1, order)))
    }

    /// Divides rows by the hash of `keys` into `count` partitions on every node.
    fn shuffle(&self, input: &Placed, keys: &[PhysicalExprRef], count: usize) -> DfResult<Plan> {
        let (rows, tasks) = match &input.spread {
            Some(rows) => (Arc::clone(rows), self.tasks),
            None => (self.on_one_worker(input)?, 1),
        };
        let send = |rows: Plan, keys: Vec<PhysicalExprRef>| -> DfResult<Plan> {
            let output = properties(rows.schema(), count, None);
            let stage =
                RepartitionExec::try_new(self.stage(rows)?, Partitioning::Hash(keys, count))?;
            let network = NetworkShuffleExec::try_new(Arc::new(stage), tasks)?;
            self.add(ReceiveExec::plan(Arc::new(network), output))
        };
        if keys.iter().all(|key| key.downcast_ref::<Column>().is_some()) {
            return send(rows, keys.to_vec());
        }
        // The library would encode a function in a key by its name alone.
        let indices: Vec<usize> = (0..rows.schema().fields().len()).collect();
        let columns: Vec<ProjectionExpr> =
            ProjectionExprs::from_indices(&indices, &rows.schema()).iter().cloned().collect();
        let mut extended = columns.clone();
        let mut computed = Vec::<PhysicalExprRef>::new();
        for key in keys {
            let name = format!("__key_{}", extended.len());
            computed.push(Arc::new(Column::new(&name, extended.len())));
            extended.push(ProjectionExpr::new(Arc::clone(key), name));
        }
        let rows = self.add(Arc::new(ProjectionExec::try_new(extended, rows)?))?;
        self.add(Arc::new(ProjectionExec::try_new(columns, send(rows, computed)?)?))
    }

    /// Returns an operator with the output of `original`, which the nodes compute as `spread`.
    fn gather(&self, original: &Plan, spread: &Plan) -> DfResult<Plan> {
        let network = NetworkCoalesceExec::try_new(self.stage(Arc::clone(spread))?, self.tasks, 1)?;
        Ok(ReceiveExec::plan(Arc::new(network), Arc::clone(original.properties())))
    }

    fn on_one_worker(&self, placed: &Placed) -> DfResult<Plan> {
        if let Some(spread) = &placed.spread {
            return self.add(self.gather(&placed.original, spread)?);
        }
        if as_lake_scan(&placed.original).is_some() {
            return not_impl_err!("it depends on a scan that is not distributed");
        }
        let inputs = placed.inputs.iter().map(|input| self.on_one_worker(input));
        self.codec.seal(&placed.original, inputs.collect::<DfResult<_>>()?)
    }

    fn on_coordinator(&self, placed: &Placed) -> DfResult<Plan> {
        let node = &placed.original;
        match &placed.spread {
            Some(spread) if self.is_worth_gathering(node)? => self.gather(node, spread),
            _ if placed.inputs.is_empty() => Ok(Arc::clone(node)),
            _ => {
                let inputs = placed.inputs.iter().map(|input| self.on_coordinator(input));
                with_new_children_if_necessary(Arc::clone(node), inputs.collect::<DfResult<_>>()?)
            }
        }
    }

    fn is_worth_gathering(&self, node: &Plan) -> DfResult<bool> {
        let computes = |name: &str| {
            name == "FilterExec" || ["Aggregate", "Join", "Sort"].iter().any(|w| name.contains(w))
        };
        Ok(!node.is::<RepartitionExec>()
            && node.exists(|below| Ok(as_lake_scan(below).is_some()))?
            && (self.is_forced
                || scanned_rows(node) >= ROWS_PER_NODE
                    && node.exists(|below| Ok(computes(below.name())))?))
    }

    fn stage(&self, rows: Plan) -> DfResult<Plan> {
        self.add(StageExec::plan(rows, None))
    }

    /// Encodes a new operator, whose inputs are already encoded.
    fn add(&self, node: Plan) -> DfResult<Plan> {
        self.codec.seal(&node, node.children().into_iter().cloned().collect())
    }
}
