//! A Grace hash join. If the build side does not fit in memory, both sides are split into spill
//! files by key. DataFusion's hash join then joins each pair of files.

use std::fmt;
use std::pin::Pin;
use std::sync::Arc;

use arrow::compute::take_record_batch;
use arrow_array::{Array, RecordBatch, UInt32Array};
use arrow_schema::SchemaRef;
use datafusion::common::hash_utils::{create_hashes, RandomState};
use datafusion::common::{internal_datafusion_err, JoinSide, JoinType, NullEquality};
use datafusion::error::Result as DfResult;
use datafusion::execution::disk_manager::RefCountedTempFile;
use datafusion::execution::memory_pool::{MemoryConsumer, MemoryReservation};
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_expr_common::utils::evaluate_expressions_to_arrays;
use datafusion::physical_plan::joins::{HashJoinExec, PartitionMode};
use datafusion::physical_plan::metrics::SpillMetrics;
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::streaming::{PartitionStream, StreamingTableExec};
use datafusion::physical_plan::SpillManager;
use futures::stream::{self, BoxStream, Peekable};
use futures::{StreamExt as _, TryFutureExt as _, TryStreamExt as _};
use parking_lot::Mutex;

use super::{swapped, Plan, HASH_ENTRY};
use crate::stream::coalesce_batches;

pub(super) type Batches = BoxStream<'static, DfResult<RecordBatch>>;

/// The number of files into which one side is split.
const FAN_OUT: usize = 16;
/// How often rows are split. What remains too large is mostly one frequent key.
const MAX_DEPTH: u64 = 2;
/// Rows per batch read from a spill file.
const READ_ROWS: usize = 2_048;
/// Batches with fewer bytes are never split.
const MIN_SLICE: usize = 256 << 10;
const CONSUMER: &str = "SpillingHashJoin";

/// Joins two streams within a memory limit.
#[derive(Clone)]
pub(super) struct Joiner {
    pub join: Arc<HashJoinExec>,
    pub limit: usize,
    pub context: Arc<TaskContext>,
    pub spills: SpillMetrics,
}

/// Build rows, and the memory for them and their hash table.
struct Block {
    batches: Vec<RecordBatch>,
    memory: MemoryReservation,
}

impl Joiner {
    /// Joins rows that have been split `depth` times.
    pub fn run(self, build: Batches, probe: Batches, depth: u64) -> Batches {
        let start = async move {
            let mut build = self.sliced(build);
            let block = self.fill(&mut build).await?;
            if Pin::new(&mut build).peek().await.is_none() {
                return self.in_memory(block, probe);
            }
            let build = stream::iter(block.batches).map(Ok).chain(build).boxed();
            // `NOT IN` depends on a null anywhere in the probe side.
            if depth == MAX_DEPTH || self.join.null_aware {
                drop(block.memory);
                return self.by_blocks(build, probe).await;
            }
            let (left, right): (Vec<_>, Vec<_>) = self.join.on.iter().cloned().unzip();
            let build = self.spill(build, JoinSide::Left, &left, depth).await?;
            drop(block.memory);
            let probe = self.spill(probe, JoinSide::Right, &right, depth).await?;
            let pairs = stream::iter(build.into_iter().zip(probe));
            Ok(pairs
                .flat_map(move |(b, p)| self.clone().run(b.read(), p.read(), depth + 1))
                .boxed())
        };
        start.try_flatten_stream().boxed()
    }

    /// Splits batches that are large for the limit, such as those of `unnest`.
    fn sliced(&self, build: Batches) -> Peekable<Batches> {
        let most = self.limit.max(MIN_SLICE);
        let slices = move |batch: RecordBatch| {
            let rows = batch.num_rows();
            let step = (rows / (build_bytes(&batch) / most + 1)).max(1);
            stream::iter((0..rows).step_by(step))
                .map(move |at| Ok(batch.slice(at, step.min(rows - at))))
        };
        build.map_ok(slices).try_flatten().boxed().peekable()
    }

    /// Reads as many build rows as fit, and at least one batch.
    async fn fill(&self, build: &mut Peekable<Batches>) -> DfResult<Block> {
        let memory = MemoryConsumer::new(CONSUMER).register(self.context.memory_pool());
        let mut batches = Vec::new();
        while let Some(next) = Pin::new(&mut *build).peek().await {
            let bytes = next.as_ref().map_or(0, build_bytes);
            if batches.is_empty() {
                memory.grow(bytes);
            } else if memory.size() + bytes > self.limit || memory.try_grow(bytes).is_err() {
                break;
            }
            batches.extend(build.try_next().await?);
        }
        Ok(Block { batches, memory })
    }

    fn in_memory(&self, block: Block, probe: Batches) -> DfResult<Batches> {
        let Block { batches, memory } = block;
        // The block's reservation covers the hash table, so the join gets no pool of its own.
        let build = stream::iter(batches).map(Ok).boxed();
        let rows = self.hash_join(build, probe, Arc::default())?;
        Ok(rows.inspect(move |_| _ = memory.size()).boxed())
    }

    fn hash_join(
        &self,
        build: Batches,
        probe: Batches,
        context: Arc<TaskContext>,
    ) -> DfResult<Batches> {
        let inputs =
            vec![Once::plan(build, &self.join.left)?, Once::plan(probe, &self.join.right)?];
        let join = self.join.builder().with_partition_mode(PartitionMode::Partitioned);
        Ok(join.with_new_children(inputs)?.build_exec()?.execute(0, context)?)
    }

    /// Joins each block of one side with all of the other, whose unmatched rows must not matter.
    async fn by_blocks(mut self, mut build: Batches, mut probe: Batches) -> DfResult<Batches> {
        use JoinType::{Full, Right, RightAnti, RightMark, RightSemi};
        if matches!(self.join.join_type, Right | RightSemi | RightAnti | RightMark) {
            self.join = Arc::downcast(swapped(&self.join, PartitionMode::Partitioned)?)
                .map_err(|_| internal_datafusion_err!("a swapped join is not a hash join"))?;
            std::mem::swap(&mut build, &mut probe);
        }
        let probe = self.spill(probe, JoinSide::Right, &[], 0).await?.swap_remove(0);
        if self.join.join_type == Full && probe.file.is_some() {
            return self.hash_join(build, probe.read(), Arc::clone(&self.context));
        }
        let state = (self.clone(), self.sliced(build), probe);
        let blocks = stream::try_unfold(state, |(joiner, mut build, probe)| async move {
            let block = joiner.fill(&mut build).await?;
            if block.batches.is_empty() {
                return DfResult::<_>::Ok(None);
            }
            Ok(Some((joiner.in_memory(block, probe.read())?, (joiner, build, probe))))
        });
        Ok(blocks.try_flatten().boxed())
    }

    /// Writes the rows of one side to files by the hash of `keys`, or to one file without keys.
    async fn spill(
        &self,
        mut rows: Batches,
        side: JoinSide,
        keys: &[PhysicalExprRef],
        seed: u64,
    ) -> DfResult<Vec<Spilled>> {
        // A null key matches nothing, so such rows go to a file that is empty on the other side.
        let (input, null_part) = match side {
            JoinSide::Left => (&self.join.left, FAN_OUT),
            _ => (&self.join.right, FAN_OUT + 1),
        };
        let nulls_match = self.join.null_equality == NullEquality::NullEqualsNull;
        let manager =
            SpillManager::new(self.context.runtime_env(), self.spills.clone(), input.schema())
                .with_compression_type(self.context.session_config().spill_compression());
        let count = if keys.is_empty() { 1 } else { FAN_OUT + 2 };
        let files = (0..count).map(|_| manager.create_in_progress_file(CONSUMER));
        let mut files = files.collect::<DfResult<Vec<_>>>()?;
        // Seed 0 has already assigned the rows to this partition.
        let hasher = RandomState::with_seed(seed + 1);
        while let Some(batch) = rows.try_next().await? {
            let mut hashes = vec![0; batch.num_rows()];
            let values = evaluate_expressions_to_arrays(keys, &batch)?;
            create_hashes(&values, &hasher, &mut hashes)?;
            let nulls: Vec<_> = values.iter().filter_map(Array::logical_nulls).collect();
            let mut parts = vec![Vec::new(); count];
            for (row, hash) in hashes.into_iter().enumerate() {
                let part = match !nulls_match && nulls.iter().any(|key| key.is_null(row)) {
                    true => null_part,
                    false => (hash >> (32 + 8 * seed)) as usize % FAN_OUT,
                };
                parts[part].push(row as u32);
            }
            for (file, part) in files.iter_mut().zip(parts) {
                if !part.is_empty() {
                    file.append_batch(&take_record_batch(&batch, &UInt32Array::from(part))?)?;
                }
            }
        }
        files
            .iter_mut()
            .map(|f| Ok(Spilled { manager: manager.clone(), file: f.finish()? }))
            .collect()
    }
}

/// Returns the memory that a batch needs in a hash table. Batches often share their buffers, so
/// only the referenced part counts.
fn build_bytes(batch: &RecordBatch) -> usize {
    let columns = batch.columns().iter().map(|column| {
        let shared = || column.get_buffer_memory_size();
        column.to_data().get_slice_memory_size().unwrap_or_else(|_| shared())
    });
    columns.sum::<usize>() + batch.num_rows() * HASH_ENTRY
}

/// Rows on disk. There is no file if there are no rows.
struct Spilled {
    manager: SpillManager,
    file: Option<RefCountedTempFile>,
}

impl Spilled {
    fn read(&self) -> Batches {
        let rows = self.file.clone().map(|f| self.manager.read_spill_as_stream_unbuffered(f, None));
        let schema = Arc::clone(self.manager.schema());
        coalesce_batches(schema, READ_ROWS, stream::iter(rows).try_flatten()).boxed()
    }
}

/// A stream as the input of an operator that runs once.
struct Once {
    schema: SchemaRef,
    rows: Mutex<Batches>,
}

impl Once {
    fn plan(rows: Batches, like: &Plan) -> DfResult<Plan> {
        let once = Arc::new(Self { schema: like.schema(), rows: Mutex::new(rows) });
        Ok(Arc::new(StreamingTableExec::try_new(like.schema(), vec![once], None, [], false, None)?))
    }
}

impl fmt::Debug for Once {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Once")
    }
}

impl PartitionStream for Once {
    fn schema(&self) -> &SchemaRef {
        &self.schema
    }

    fn execute(&self, _: Arc<TaskContext>) -> SendableRecordBatchStream {
        let used = stream::iter([Err(internal_datafusion_err!("a join input was read twice"))]);
        let rows = std::mem::replace(&mut *self.rows.lock(), used.boxed());
        Box::pin(RecordBatchStreamAdapter::new(Arc::clone(&self.schema), rows))
    }
}
