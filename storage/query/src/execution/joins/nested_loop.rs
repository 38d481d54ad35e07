//! A block nested-loop join, for joins without equal keys whose left input exceeds the memory.
//!
//! DataFusion 54's own fallback must never start. It executes the partly consumed left input a
//! second time, decides in each partition which left rows are unmatched, and loses the unmatched
//! right rows if the last left batch fills a block. Its join therefore gets only left rows that are
//! already in memory, and an unlimited pool.

use std::fmt;
use std::pin::Pin;
use std::sync::{Arc, OnceLock};

use arrow_array::{RecordBatch, RecordBatchOptions, new_null_array};
use arrow_schema::SchemaRef;
use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::{Transformed, TransformedResult as _, TreeNode as _};
use datafusion::common::{JoinType, Statistics};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::execution::memory_pool::{MemoryLimit, MemoryReservation};
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_optimizer::PhysicalOptimizerRule;
use datafusion::physical_plan::joins::{NestedLoopJoinExec, NestedLoopJoinExecBuilder};
use datafusion::physical_plan::metrics::{ExecutionPlanMetricsSet, MetricsSet, SpillMetrics};
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::{
    DisplayAs, DisplayFormatType, Distribution, ExecutionPlan, PlanProperties, SpillManager,
    execute_stream,
};
use futures::future::{self, BoxFuture, Shared};
use futures::{FutureExt as _, StreamExt as _, TryFutureExt as _, TryStreamExt as _, stream};

use super::Plan;
use super::blocks::{Batches, Block, CONSUMER, Once, Spilled, sliced};

/// A join holds at most the tenant's memory divided by this.
const MEMORY_PARTS: usize = 4;
/// The batch size after a spill, when rows are often wide and input batches short. For an input
/// batch below a tenth of this size, DataFusion copies every pair of rows before it filters them.
const SPILLED_BATCH_ROWS: usize = 256;

/// Lets every nested-loop join spill, including those of recursive queries.
#[derive(Debug)]
pub(super) struct SpillLoops;

impl PhysicalOptimizerRule for SpillLoops {
    fn name(&self) -> &'static str {
        "spill_nested_loops"
    }

    fn schema_check(&self) -> bool {
        false
    }

    fn optimize(&self, plan: Plan, _: &ConfigOptions) -> DfResult<Plan> {
        plan.transform_up(with_blocks).data()
    }
}

/// Replaces an operator if it is a nested-loop join.
pub(crate) fn with_blocks(node: Plan) -> DfResult<Transformed<Plan>> {
    let Some(join) = node.downcast_ref::<NestedLoopJoinExec>() else {
        return Ok(Transformed::no(node));
    };
    let blocks: Plan = Arc::new(BlockLoopExec {
        join: Arc::new(NestedLoopJoinExecBuilder::from(join).build()?),
        inputs: OnceLock::new(),
        metrics: ExecutionPlanMetricsSet::new(),
    });
    Ok(Transformed::yes(blocks))
}

/// What the partitions of a join share.
enum Inputs {
    /// DataFusion's join over the left rows, which fit in memory.
    Held { join: Plan, _memory: MemoryReservation },
    /// The left rows. Each partition reads its own right rows, which keeps their partitioning.
    Left(Spilled),
    /// Both sides, because the result for a left row depends on all right rows.
    Both(Spilled, Spilled),
}

type SharedInputs = Shared<BoxFuture<'static, Result<Arc<Inputs>, Arc<DataFusionError>>>>;

/// Runs in place of `join`, but is estimated, displayed and encoded as that join.
#[derive(Debug)]
struct BlockLoopExec {
    join: Arc<NestedLoopJoinExec>,
    inputs: OnceLock<SharedInputs>,
    metrics: ExecutionPlanMetricsSet,
}

impl DisplayAs for BlockLoopExec {
    fn fmt_as(&self, format: DisplayFormatType, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.join.fmt_as(format, f)
    }
}

impl ExecutionPlan for BlockLoopExec {
    fn name(&self) -> &str {
        self.join.name()
    }

    fn downcast_delegate(&self) -> Option<&dyn ExecutionPlan> {
        Some(&*self.join)
    }

    fn properties(&self) -> &Arc<PlanProperties> {
        self.join.properties()
    }

    fn required_input_distribution(&self) -> Vec<Distribution> {
        self.join.required_input_distribution()
    }

    fn children(&self) -> Vec<&Plan> {
        self.join.children()
    }

    fn with_new_children(self: Arc<Self>, children: Vec<Plan>) -> DfResult<Plan> {
        with_blocks(Arc::clone(&self.join).with_new_children(children)?).data()
    }

    fn partition_statistics(&self, partition: Option<usize>) -> DfResult<Arc<Statistics>> {
        self.join.partition_statistics(partition)
    }

    fn metrics(&self) -> Option<MetricsSet> {
        Some(self.metrics.clone_inner())
    }

    fn execute(
        &self,
        partition: usize,
        context: Arc<TaskContext>,
    ) -> DfResult<SendableRecordBatchStream> {
        let limit = match context.memory_pool().memory_limit() {
            MemoryLimit::Finite(bytes) => bytes / MEMORY_PARTS,
            _ => usize::MAX,
        };
        let task = Task {
            join: Arc::clone(&self.join),
            metrics: self.metrics.clone(),
            partitions: self.properties().partitioning.partition_count(),
            partition,
            limit,
            context,
        };
        let read = || task.clone().read().map_ok(Arc::new).map_err(Arc::new).boxed().shared();
        let inputs = self.inputs.get_or_init(read).clone();
        let rows = inputs.map(move |inputs| task.run(inputs.map_err(DataFusionError::Shared)?));
        Ok(Box::pin(RecordBatchStreamAdapter::new(self.schema(), rows.try_flatten_stream())))
    }
}

/// One partition of a join.
#[derive(Clone)]
struct Task {
    join: Arc<NestedLoopJoinExec>,
    metrics: ExecutionPlanMetricsSet,
    partitions: usize,
    partition: usize,
    /// Bytes of memory for all partitions.
    limit: usize,
    context: Arc<TaskContext>,
}

impl Task {
    /// Reads the shared inputs, each exactly once.
    async fn read(self) -> DfResult<Inputs> {
        use JoinType::{Full, Left, LeftAnti, LeftMark, LeftSemi};
        let left = self.join.left();
        let right = self.join.right();
        let rows: Batches = execute_stream(Arc::clone(left), Arc::clone(&self.context))?.boxed();
        let mut rest = sliced(rows, self.limit);
        let Block { batches, memory } = Block::fill(&mut rest, self.limit, &self.context).await?;
        let buffered: Batches = stream::iter(batches).map(Ok).boxed();
        if Pin::new(&mut rest).peek().await.is_none() {
            let probes = (0..self.partitions).map(|partition| self.right_rows(partition)).collect();
            let inputs = vec![Once::plan(vec![buffered], left)?, Once::plan(probes, right)?];
            let join = Arc::clone(&self.join).with_new_children(inputs)?;
            return Ok(Inputs::Held { join, _memory: memory });
        }
        // The held rows are written first, and the input may need their memory to continue.
        drop(memory);
        let rows: Batches = buffered.chain(rest).boxed();
        let left = self.spill(rows, left.schema()).await?;
        if !matches!(self.join.join_type(), Left | LeftSemi | LeftAnti | LeftMark | Full) {
            return Ok(Inputs::Left(left));
        }
        let rows: Batches = execute_stream(Arc::clone(right), Arc::clone(&self.context))?.boxed();
        Ok(Inputs::Both(left, self.spill(rows, right.schema()).await?))
    }

    /// Returns a partition of the right input, which starts when it is first polled.
    fn right_rows(&self, partition: usize) -> Batches {
        let right = Arc::clone(self.join.right());
        let context = Arc::clone(&self.context);
        future::lazy(move |_| right.execute(partition, context)).try_flatten_stream().boxed()
    }

    async fn spill(&self, rows: Batches, schema: SchemaRef) -> DfResult<Spilled> {
        let metrics = SpillMetrics::new(&self.metrics, self.partition);
        let manager = SpillManager::new(self.context.runtime_env(), metrics, schema)
            .with_compression_type(self.context.session_config().spill_compression());
        let mut file = manager.create_in_progress_file(CONSUMER)?;
        let mut rows: Batches = sliced(rows, self.limit / self.partitions).boxed();
        while let Some(batch) = rows.try_next().await? {
            file.append_batch(&batch)?;
        }
        Ok(Spilled { manager, file: file.finish()? })
    }

    fn run(&self, inputs: Arc<Inputs>) -> DfResult<Batches> {
        let rows = match &*inputs {
            Inputs::Held { join, .. } => {
                self.start(join, self.partition, self.context.session_config().batch_size())?
            }
            Inputs::Left(left) => {
                let join = self.variant(*self.join.join_type(), Some(self.columns()))?;
                self.by_blocks(join.swap_inputs()?, self.right_rows(self.partition), left)
            }
            Inputs::Both(left, right) if *self.join.join_type() == JoinType::Full => {
                self.full(left, right)?
            }
            Inputs::Both(left, right) => self.by_blocks(self.join.clone(), self.share(left), right),
        };
        // The stream can outlive the operator, and must keep the reservation.
        Ok(rows.inspect(move |_| _ = Arc::strong_count(&inputs)).boxed())
    }

    /// Returns a left join, followed by the right rows without a match.
    fn full(&self, left: &Spilled, right: &Spilled) -> DfResult<Batches> {
        let schema = self.join.schema();
        let columns = self.columns();
        let width = self.join.left().schema().fields().len();
        let outer = Arc::new(self.variant(JoinType::Left, Some(columns.clone()))?);
        let anti = self.variant(JoinType::RightAnti, None)?.swap_inputs()?;
        let outer = conform(
            self.by_blocks(outer, self.share(left), right),
            Arc::clone(&schema),
            (0..columns.len()).map(Some).collect(),
        );
        let anti = conform(
            self.by_blocks(anti, self.share(right), left),
            schema,
            columns.iter().map(|column| column.checked_sub(width)).collect(),
        );
        Ok(outer.chain(anti).boxed())
    }

    /// Returns the join's projection.
    fn columns(&self) -> Vec<usize> {
        match self.join.projection() {
            Some(columns) => columns.to_vec(),
            None => (0..self.join.schema().fields().len()).collect(),
        }
    }

    fn variant(&self, kind: JoinType, columns: Option<Vec<usize>>) -> DfResult<NestedLoopJoinExec> {
        let left = Arc::clone(self.join.left());
        let right = Arc::clone(self.join.right());
        NestedLoopJoinExec::try_new(left, right, self.join.filter().cloned(), &kind, columns)
    }

    /// Returns this partition's batches of a file, and any error.
    fn share(&self, file: &Spilled) -> Batches {
        let partition = self.partition;
        let all = self.partitions;
        let keep = move |(at, batch): (usize, DfResult<RecordBatch>)| {
            future::ready((at % all == partition || batch.is_err()).then_some(batch))
        };
        file.batches().enumerate().filter_map(keep).boxed()
    }

    /// Joins each block of `build` with all of `probe`, whose unmatched rows must not matter.
    fn by_blocks(&self, join: Plan, build: Batches, probe: &Spilled) -> Batches {
        let task = self.clone();
        let probe = probe.clone();
        Block::each(build, self.limit / self.partitions, &self.context, move |block| {
            let sides = join.children();
            let inputs = vec![
                Once::plan(vec![block], sides[0])?,
                Once::plan(vec![probe.batches()], sides[1])?,
            ];
            task.start(&Arc::clone(&join).with_new_children(inputs)?, 0, SPILLED_BATCH_ROWS)
        })
    }

    /// Starts a partition of DataFusion's join and adopts its metrics.
    fn start(&self, join: &Plan, partition: usize, batch_rows: usize) -> DfResult<Batches> {
        let config = self.context.session_config().clone().with_batch_size(batch_rows);
        let unlimited = Arc::new(TaskContext::default().with_session_config(config));
        let rows = join.execute(partition, unlimited)?;
        let metrics = join.metrics().unwrap_or_default();
        for metric in metrics.iter().filter(|metric| metric.partition() == Some(partition)) {
            self.metrics.register(Arc::clone(metric));
        }
        Ok(rows)
    }
}

/// Gives rows a schema. Each of its columns is a column of the input, or else null.
fn conform(rows: Batches, schema: SchemaRef, sources: Vec<Option<usize>>) -> Batches {
    let convert = move |batch: DfResult<RecordBatch>| -> DfResult<RecordBatch> {
        let batch = batch?;
        let columns = sources.iter().zip(schema.fields()).map(|(source, field)| match source {
            Some(at) => Arc::clone(batch.column(*at)),
            None => new_null_array(field.data_type(), batch.num_rows()),
        });
        let options = RecordBatchOptions::new().with_row_count(Some(batch.num_rows()));
        Ok(RecordBatch::try_new_with_options(Arc::clone(&schema), columns.collect(), &options)?)
    };
    rows.map(convert).boxed()
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use arrow::util::display::array_value_to_string;
    use arrow_array::{ArrayRef, Int32Array};
    use arrow_schema::{DataType, Field, Schema};
    use datafusion::execution::runtime_env::RuntimeEnvBuilder;
    use datafusion::logical_expr::Operator;
    use datafusion::physical_expr::expressions::{BinaryExpr, Column};
    use datafusion::physical_plan::collect;
    use datafusion::physical_plan::empty::EmptyExec;
    use datafusion::physical_plan::joins::utils::JoinFilter;

    use super::*;

    fn schema(names: &[&str]) -> SchemaRef {
        let fields = names.iter().map(|name| Field::new(*name, DataType::Int32, false));
        Arc::new(Schema::new(fields.collect::<Vec<_>>()))
    }

    /// Returns an input that fails if it is read twice.
    fn input(name: &str, values: std::ops::Range<i32>, partitions: usize) -> Plan {
        let like: Plan = Arc::new(EmptyExec::new(schema(&[name])));
        let mut parts: Vec<Vec<DfResult<RecordBatch>>> = Vec::new();
        parts.resize_with(partitions, Vec::new);
        for (at, chunk) in values.collect::<Vec<_>>().chunks(3).enumerate() {
            let column: ArrayRef = Arc::new(Int32Array::from(chunk.to_vec()));
            let batch = RecordBatch::try_new(like.schema(), vec![column]).unwrap();
            parts[at % partitions].push(Ok(batch));
        }
        Once::plan(parts.into_iter().map(|p| stream::iter(p).boxed()).collect(), &like).unwrap()
    }

    async fn rows(plan: &Plan, memory: usize) -> Vec<Vec<String>> {
        let runtime = RuntimeEnvBuilder::new().with_memory_limit(memory, 1.0).build_arc().unwrap();
        let context = Arc::new(TaskContext::default().with_runtime(runtime));
        let mut rows: Vec<Vec<String>> = Vec::new();
        for batch in collect(Arc::clone(plan), context).await.unwrap() {
            assert_eq!(batch.schema(), plan.schema());
            for row in 0..batch.num_rows() {
                let cells = batch.columns().iter().map(|c| array_value_to_string(c, row).unwrap());
                rows.push(cells.collect());
            }
        }
        rows.sort();
        rows
    }

    #[tokio::test]
    async fn every_join_type_returns_the_same_rows_when_it_spills() {
        use JoinType as J;
        let one_sided = [J::LeftSemi, J::LeftAnti, J::LeftMark];
        let kinds = one_sided.into_iter().flat_map(|kind| [kind, kind.swap()]);
        for kind in kinds.chain([J::Inner, J::Left, J::Right, J::Full]) {
            for (partitions, end, columns) in [
                (1, 40, None),
                (3, 40, None),
                (2, 10, None),
                (2, 40, Some(vec![0])),
                (2, 40, Some(vec![])),
            ] {
                let join = || -> Plan {
                    let a = Arc::new(Column::new("a", 0));
                    let b = Arc::new(Column::new("b", 1));
                    let filter = Some(JoinFilter::new(
                        Arc::new(BinaryExpr::new(a, Operator::Gt, b)),
                        JoinFilter::build_column_indices(vec![0], vec![0]),
                        schema(&["a", "b"]),
                    ));
                    let left = input("a", 0..24, 1);
                    let right = input("b", 10..end, partitions);
                    let join =
                        NestedLoopJoinExec::try_new(left, right, filter, &kind, columns.clone());
                    Arc::new(join.unwrap())
                };
                let expected = rows(&join(), 1 << 30).await;
                for (memory, spills) in [(1 << 30, false), (2_000, true), (1, true)] {
                    let plan = with_blocks(join()).unwrap().data;
                    assert_eq!(rows(&plan, memory).await, expected, "{kind} {partitions} {memory}");
                    assert_eq!(plan.metrics().unwrap().spill_count() > Some(0), spills);
                }
            }
        }
    }
}
