//! Operators that record the keys of a join's build side and drop probe rows without such a key.

use std::fmt;
use std::sync::Arc;
use std::task::{Poll, ready};
use std::time::Duration;

use arrow::buffer::{BooleanBuffer, ScalarBuffer};
use arrow::compute::filter_record_batch;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{ArrayRef, BooleanArray};
use datafusion::common::hash_utils::{RandomState, create_hashes};
use datafusion::common::internal_err;
use datafusion::error::Result as DfResult;
use datafusion::execution::memory_pool::{MemoryConsumer, MemoryReservation};
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_plan::metrics::{BaselineMetrics, ExecutionPlanMetricsSet, MetricsSet};
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::{DisplayAs, DisplayFormatType, ExecutionPlan, PlanProperties};
use datafusion_distributed::DistributedTaskContext;
use futures::{FutureExt as _, StreamExt as _, stream};
use serde::{Deserialize, Serialize};
use tokio::sync::SetOnce;

use super::Plan;
use super::blocks::Batches;

/// Filtering copies the remaining rows, so it must be expected to keep less than this fraction.
const MAX_KEPT: f64 = 0.35;
/// How long a filter in a distributed query waits for its keys. Another node can request its rows
/// just before this node has read the build side, which it may also never do.
const KEYS_WAIT: Duration = Duration::from_secs(2);

/// The keys of a build side. It is `None` if a filter started before they were complete: a filter
/// must drop all rows of a key or none, or else an aggregate above it would see part of a group.
pub(crate) type SharedKeys = Arc<SetOnce<Option<KeySet>>>;

/// A bitmap with false positives. Its length is a power of two.
#[derive(Debug)]
pub(crate) struct KeySet {
    words: Vec<u64>,
    _memory: MemoryReservation,
}

impl KeySet {
    /// Returns `None` if the tenant has no memory to spare.
    fn new(words: usize, context: &TaskContext) -> Option<Self> {
        let memory = MemoryConsumer::new("JoinKeys").register(context.memory_pool());
        memory.try_grow(words * size_of::<u64>()).ok()?;
        Some(Self { words: vec![0; words], _memory: memory })
    }

    /// Integers are their own hash, so sorted keys read the bitmap in order.
    fn hashes(keys: &ArrayRef) -> DfResult<ScalarBuffer<u64>> {
        if let Some(integers) = keys.as_primitive_opt::<Int64Type>() {
            return Ok(integers.values().inner().clone().into());
        }
        let mut hashes = vec![0; keys.len()];
        create_hashes([keys], &RandomState::with_seed(0), &mut hashes)?;
        Ok(hashes.into())
    }

    fn insert(&mut self, keys: &ArrayRef) -> DfResult<()> {
        let mask = self.words.len() - 1;
        for hash in &Self::hashes(keys)? {
            self.words[(hash >> 6) as usize & mask] |= 1 << (hash & 63);
        }
        Ok(())
    }

    fn contains(&self, keys: &ArrayRef) -> DfResult<BooleanArray> {
        let hashes = Self::hashes(keys)?;
        let mask = self.words.len() - 1;
        let bit = |hash: &u64| (self.words[(hash >> 6) as usize & mask] >> (hash & 63)) & 1;
        // Reading forwards lets the processor prefetch the keys.
        let pack = |chunk: &[u64]| {
            chunk.iter().enumerate().fold(0_u64, |word, (at, hash)| word | (bit(hash) << at))
        };
        let match_bits: Vec<u64> = hashes.chunks(64).map(|chunk| pack(chunk).to_le()).collect();
        Ok(BooleanArray::new(
            BooleanBuffer::new(match_bits.into(), 0, keys.len()),
            keys.logical_nulls(),
        ))
    }

    /// Returns whether it pays to filter a column with this many distinct values.
    fn is_selective(&self, distinct: f64) -> bool {
        let set: u32 = self.words.iter().map(|word| word.count_ones()).sum();
        f64::from(set) < MAX_KEPT * distinct.min(self.words.len() as f64 * 64.0)
    }
}

/// What a [`JoinKeysExec`] does with its column.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) enum Role {
    /// Records the values of a single partition in a bitmap of this many words.
    Collect { words: usize },
    /// Filters a column with about this many distinct values.
    Filter { distinct: f64 },
}

#[derive(Clone, Debug)]
pub(crate) struct JoinKeysExec {
    input: Plan,
    pub column: usize,
    pub role: Role,
    keys: SharedKeys,
    metrics: ExecutionPlanMetricsSet,
}

impl JoinKeysExec {
    pub fn plan(input: &Plan, column: usize, role: Role, keys: &SharedKeys) -> Plan {
        let input = Arc::clone(input);
        let keys = Arc::clone(keys);
        Arc::new(Self { input, column, role, keys, metrics: ExecutionPlanMetricsSet::new() })
    }

    /// Identifies the keys among those of one plan.
    pub fn id(&self) -> usize {
        Arc::as_ptr(&self.keys).addr()
    }

    fn collect(self, mut rows: SendableRecordBatchStream, mut set: Option<KeySet>) -> Batches {
        Box::pin(stream::poll_fn(move |context| {
            let next = ready!(rows.poll_next_unpin(context));
            match (&next, &mut set) {
                (Some(Ok(batch)), Some(set)) => set.insert(batch.column(self.column))?,
                (Some(_), _) => set = None,
                (None, _) => _ = self.keys.set(set.take()),
            }
            Poll::Ready(next)
        }))
    }

    fn filter(self, rows: SendableRecordBatchStream, distinct: f64, partition: usize) -> Batches {
        let metrics = BaselineMetrics::new(&self.metrics, partition);
        let mut is_selective = None;
        Box::pin(rows.map(move |batch| {
            let mut batch = batch?;
            let _timer = metrics.elapsed_compute().timer();
            _ = self.keys.set(None);
            if let Some(Some(set)) = self.keys.get()
                && *is_selective.get_or_insert_with(|| set.is_selective(distinct))
            {
                batch = filter_record_batch(&batch, &set.contains(batch.column(self.column))?)?;
            }
            metrics.record_output(batch.num_rows());
            Ok(batch)
        }))
    }
}

impl DisplayAs for JoinKeysExec {
    fn fmt_as(&self, _: DisplayFormatType, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: key={}", self.name(), self.schema().field(self.column).name())
    }
}

impl ExecutionPlan for JoinKeysExec {
    fn name(&self) -> &'static str {
        match self.role {
            Role::Collect { .. } => "CollectKeysExec",
            Role::Filter { .. } => "KeyFilterExec",
        }
    }

    fn properties(&self) -> &Arc<PlanProperties> {
        self.input.properties()
    }

    fn children(&self) -> Vec<&Plan> {
        vec![&self.input]
    }

    fn with_new_children(self: Arc<Self>, children: Vec<Plan>) -> DfResult<Plan> {
        let [input] = children.as_slice() else {
            return internal_err!("{} requires exactly one child", self.name());
        };
        Ok(Self::plan(input, self.column, self.role, &self.keys))
    }

    fn metrics(&self) -> Option<MetricsSet> {
        Some(self.metrics.clone_inner())
    }

    fn execute(
        &self,
        partition: usize,
        context: Arc<TaskContext>,
    ) -> DfResult<SendableRecordBatchStream> {
        let rows = self.input.execute(partition, Arc::clone(&context))?;
        let is_worker =
            context.session_config().get_extension::<DistributedTaskContext>().is_some();
        let rows = match self.role {
            Role::Collect { words } => self.clone().collect(rows, KeySet::new(words, &context)),
            Role::Filter { distinct } if is_worker => {
                let filter = self.clone();
                let rows = async move {
                    _ = tokio::time::timeout(KEYS_WAIT, filter.keys.wait()).await;
                    filter.filter(rows, distinct, partition)
                };
                rows.flatten_stream().boxed()
            }
            Role::Filter { distinct } => self.clone().filter(rows, distinct, partition),
        };
        Ok(Box::pin(RecordBatchStreamAdapter::new(self.schema(), rows)))
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use arrow_array::Int64Array;

    use super::*;

    #[test]
    fn each_row_gets_the_bit_of_its_own_key() {
        let mut set = KeySet::new(4, &TaskContext::default()).unwrap();
        let members = [1_i64, 5, 64, 130, 149];
        let built: ArrayRef = Arc::new(Int64Array::from(members.to_vec()));
        set.insert(&built).unwrap();
        let keys: Vec<Option<i64>> = (0..150).map(|key| (key != 5).then_some(key)).collect();
        let expected: Vec<_> = keys.iter().map(|k| k.map(|key| members.contains(&key))).collect();
        let probed: ArrayRef = Arc::new(Int64Array::from(keys));
        assert_eq!(set.contains(&probed).unwrap(), BooleanArray::from(expected));
    }
}
