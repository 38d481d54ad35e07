//! A Grace hash join. If the build side does not fit in memory, both sides are split into spill
//! files by key. DataFusion's hash join then joins each pair of files.

use std::pin::Pin;
use std::sync::Arc;

use arrow::compute::take_record_batch;
use arrow_array::{Array, UInt32Array};
use datafusion::common::hash_utils::{RandomState, create_hashes};
use datafusion::common::{JoinSide, JoinType, NullEquality, internal_datafusion_err};
use datafusion::error::Result as DfResult;
use datafusion::execution::TaskContext;
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_expr_common::utils::evaluate_expressions_to_arrays;
use datafusion::physical_plan::SpillManager;
use datafusion::physical_plan::joins::{HashJoinExec, PartitionMode};
use datafusion::physical_plan::metrics::SpillMetrics;
use futures::{StreamExt as _, TryFutureExt as _, TryStreamExt as _, stream};

use super::blocks::{Batches, Block, CONSUMER, Once, Spilled, sliced};
use super::swapped;

/// The number of files into which one side is split.
const FAN_OUT: usize = 16;
/// How often rows are split. What remains too large is mostly one frequent key.
const MAX_DEPTH: u64 = 2;

/// Joins two streams within a memory limit.
#[derive(Clone)]
pub(super) struct Joiner {
    pub join: Arc<HashJoinExec>,
    pub limit: usize,
    pub context: Arc<TaskContext>,
    pub spills: SpillMetrics,
}

impl Joiner {
    /// Joins rows that have been split `depth` times.
    pub fn run(self, build: Batches, probe: Batches, depth: u64) -> Batches {
        let start = async move {
            let mut build = sliced(build, self.limit);
            let block = Block::fill(&mut build, self.limit, &self.context).await?;
            if Pin::new(&mut build).peek().await.is_none() {
                // The block's reservation covers the hash table, so the join gets no pool.
                return block.join(|build| self.hash_join(build, probe, Arc::default()));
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

    fn hash_join(
        &self,
        build: Batches,
        probe: Batches,
        context: Arc<TaskContext>,
    ) -> DfResult<Batches> {
        let inputs = vec![
            Once::plan(vec![build], &self.join.left)?,
            Once::plan(vec![probe], &self.join.right)?,
        ];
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
        let limit = self.limit;
        let context = Arc::clone(&self.context);
        let join = move |block: Batches| self.hash_join(block, probe.read(), Arc::default());
        Ok(Block::each(build, limit, &context, join))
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
