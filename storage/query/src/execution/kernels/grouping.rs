//! Runs either stage of a parallel `GROUP BY` with [`Groups`] and a [`State`] per function.
//!
//! When memory runs out, the partial stage emits its groups and starts again. The final stage passes
//! them and the rest of its input to DataFusion's operator, which can spill.
//!
//! If the rows of each key arrive together, the partial stage also emits its groups in pieces. Each
//! piece can then reuse the memory of an earlier one, where a growing table faults in new pages.

use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::{ArrayRef, RecordBatch};
use arrow_schema::SchemaRef;
use datafusion::error::Result as DfResult;
use datafusion::execution::memory_pool::{MemoryConsumer, MemoryReservation};
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_plan::ExecutionPlan as _;
use datafusion::physical_plan::aggregates::{AggregateExec, AggregateMode, aggregate_expressions};
use datafusion::physical_plan::metrics::{BaselineMetrics, ExecutionPlanMetricsSet};
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use futures::{StreamExt as _, TryStreamExt as _, stream};

use super::groups::{Groups, is_one_integer};
use super::states::State;
use crate::execution::joins::{Batches, Once};

/// Partial aggregation does not pay if a batch of at least this many rows consists of new keys.
const SAMPLE_ROWS: usize = 4_096;
/// The share of new keys that shows this. Random keys exceed it from about 400,000 distinct values.
const NEW_KEYS: f64 = 0.99;
/// The batches that are then passed on, before the next sample.
const PASSED_BATCHES: usize = 16;
/// The groups from which the partial stage may emit a piece.
const PIECE_GROUPS: usize = 1 << 16;
/// It does so if less than this share of a batch belongs to the groups of earlier batches.
const RECURRING_ROWS: f64 = 0.01;

/// The functions that [`execute`] runs. Their accumulators do not inspect argument expressions.
pub(super) const FUNCTIONS: [&str; 4] = ["count", "sum", "min", "max"];

/// Returns whether [`execute`] can run a hashed aggregate. It can reorder the rows of a group.
pub(super) fn accepts(aggregate: &AggregateExec) -> bool {
    let ignores_order = aggregate.aggr_expr().iter().all(|call| {
        let result = call.field();
        FUNCTIONS.contains(&call.fun().name())
            && !(call.is_distinct() || result.data_type().is_floating())
            && !result.data_type().is_nested()
            && call.groups_accumulator_supported()
    });
    ignores_order
        && match aggregate.mode() {
            AggregateMode::Partial => !aggregate.group_expr().is_empty(),
            AggregateMode::FinalPartitioned => {
                key_schema(aggregate).is_ok_and(|keys| is_one_integer(&keys))
            }
            _ => false,
        }
}

fn key_schema(aggregate: &AggregateExec) -> DfResult<SchemaRef> {
    aggregate.group_expr().group_schema(&aggregate.input().schema())
}

pub(super) fn execute(
    aggregate: &AggregateExec,
    partition: usize,
    context: Arc<TaskContext>,
    metrics: &ExecutionPlanMetricsSet,
) -> DfResult<SendableRecordBatchStream> {
    let keys = aggregate.group_expr().input_exprs();
    let arguments = aggregate_expressions(aggregate.aggr_expr(), aggregate.mode(), keys.len())?;
    let consumer = MemoryConsumer::new(format!("GroupedHashAggregateStream[{partition}]"));
    let stage = Stage {
        aggregate: Arc::new(aggregate.clone()),
        input: aggregate.input().execute(partition, Arc::clone(&context))?,
        keys,
        arguments,
        table: None,
        to_pass: 0,
        memory: consumer.with_can_spill(true).register(context.memory_pool()),
        baseline: BaselineMetrics::new(metrics, partition),
        metrics: metrics.clone(),
        context,
    };
    let parts = stream::try_unfold(Some(stage), |stage: Option<Stage>| async move {
        match stage {
            Some(stage) => stage.advance().await.map(Some),
            None => Ok(None),
        }
    });
    Ok(Box::pin(RecordBatchStreamAdapter::new(aggregate.schema(), parts.try_flatten())))
}

struct Table {
    groups: Groups,
    states: Vec<State>,
    /// The group of each row of the current batch.
    assigned: Vec<usize>,
}

impl Table {
    fn new(aggregate: &AggregateExec) -> DfResult<Self> {
        let calls = aggregate.aggr_expr().iter();
        let is_final = *aggregate.mode() != AggregateMode::Partial;
        Ok(Self {
            groups: Groups::new(key_schema(aggregate)?)?,
            states: calls.map(|call| State::new(call, is_final)).collect::<DfResult<_>>()?,
            assigned: Vec::new(),
        })
    }

    fn bytes(&self) -> usize {
        self.groups.bytes() + self.states.iter().map(State::bytes).sum::<usize>()
    }

    /// Returns whether the current batch shows that the groups are not worth keeping. The first
    /// `earlier` of them existed before it.
    fn is_full_piece(&self, earlier: usize) -> bool {
        let rows = self.assigned.len();
        let recurring = self.assigned.iter().filter(|group| **group < earlier);
        earlier >= PIECE_GROUPS
            && rows >= SAMPLE_ROWS
            && (recurring.count() as f64) < RECURRING_ROWS * rows as f64
    }
}

/// One partition of a stage.
struct Stage {
    aggregate: Arc<AggregateExec>,
    input: SendableRecordBatchStream,
    keys: Vec<PhysicalExprRef>,
    arguments: Vec<Vec<PhysicalExprRef>>,
    /// `None` while there is no group.
    table: Option<Table>,
    to_pass: usize,
    memory: MemoryReservation,
    baseline: BaselineMetrics,
    metrics: ExecutionPlanMetricsSet,
    context: Arc<TaskContext>,
}

impl Stage {
    fn is_partial(&self) -> bool {
        *self.aggregate.mode() == AggregateMode::Partial
    }

    fn group_count(&self) -> usize {
        self.table.as_ref().map_or(0, |table| table.groups.count())
    }

    /// Reads until there is output. Returns the stage too, unless that is all of its output.
    async fn advance(mut self) -> DfResult<(Batches, Option<Self>)> {
        while let Some(batch) = self.input.next().await.transpose()? {
            if batch.num_rows() == 0 {
                continue;
            }
            let earlier = self.group_count();
            if let Some(passed) = self.add(&batch)? {
                self.baseline.record_output(passed.num_rows());
                return Ok((stream::iter([Ok(passed)]).boxed(), Some(self)));
            }
            // Samples are kept, because only they can show that keys have begun to recur.
            if self.is_partial()
                && self.to_pass == 0
                && self.table.as_ref().is_some_and(|table| table.is_full_piece(earlier))
            {
                return Ok((self.output()?, Some(self)));
            }
            if self.memory.try_resize(self.table.as_ref().map_or(0, Table::bytes)).is_err() {
                return match self.is_partial() {
                    true => Ok((self.output()?, Some(self))),
                    false => Ok((self.hand_over()?, None)),
                };
            }
        }
        Ok((self.output()?, None))
    }

    /// Adds rows to their groups, or returns each as a group of its own.
    fn add(&mut self, batch: &RecordBatch) -> DfResult<Option<RecordBatch>> {
        let time = self.baseline.elapsed_compute().clone();
        let _timer = time.timer();
        let rows = batch.num_rows();
        let evaluate = |exprs: &[PhysicalExprRef]| -> DfResult<Vec<ArrayRef>> {
            exprs.iter().map(|expr| expr.evaluate(batch)?.into_array_of_size(rows)).collect()
        };
        let mut table = self.table.take().map_or_else(|| Table::new(&self.aggregate), Ok)?;
        let passes = self.to_pass > 0;
        let before = table.groups.count();
        let mut columns = evaluate(&self.keys)?;
        if !passes {
            table.groups.assign(&columns, &mut table.assigned)?;
        }
        let count = table.groups.count();
        for (at, state) in table.states.iter_mut().enumerate() {
            let values = evaluate(&self.arguments[at])?;
            let accumulator = match state {
                State::Accumulator(existing) if self.is_partial() => existing,
                _ => {
                    state.merge(&values, &table.assigned, count)?;
                    continue;
                }
            };
            let filter = evaluate(self.aggregate.filter_expr()[at].as_slice())?;
            let filter = filter.first().map(|filter| filter.as_boolean());
            match passes {
                true => columns.extend(accumulator.convert_to_state(&values, filter)?),
                false => accumulator.update_batch(&values, &table.assigned, filter, count)?,
            }
        }
        self.to_pass = self.to_pass.saturating_sub(1);
        if self.is_partial()
            && rows >= SAMPLE_ROWS
            && (count - before) as f64 > self.most_new_keys(count) * rows as f64
            && table.states.iter().all(State::converts_rows)
        {
            self.to_pass = PASSED_BATCHES;
        }
        self.table = (count > 0).then_some(table);
        Ok(passes.then(|| RecordBatch::try_new(self.aggregate.schema(), columns)).transpose()?)
    }

    /// With many groups, DataFusion's lower threshold applies.
    fn most_new_keys(&self, groups: usize) -> f64 {
        let options = &self.context.session_config().options().execution;
        match groups < options.skip_partial_aggregation_probe_rows_threshold {
            true => NEW_KEYS,
            false => options.skip_partial_aggregation_probe_ratio_threshold,
        }
    }

    fn output(&mut self) -> DfResult<Batches> {
        self.baseline.record_output(self.group_count());
        self.take_groups(self.aggregate.schema(), self.is_partial())
    }

    /// Removes the groups, with their intermediate states or their results.
    fn take_groups(&mut self, schema: SchemaRef, as_states: bool) -> DfResult<Batches> {
        let Some(table) = self.table.take() else { return Ok(stream::empty().boxed()) };
        let _timer = self.baseline.elapsed_compute().timer();
        let mut columns = table.groups.into_keys()?;
        for state in table.states {
            columns.extend(state.into_columns(as_states)?);
        }
        self.memory.free();
        let size = self.context.session_config().batch_size();
        let mut slices = Vec::new();
        for block in 0..columns[0].len() {
            let arrays = columns.iter().map(|column| Arc::clone(&column[block])).collect();
            let all = RecordBatch::try_new(Arc::clone(&schema), arrays)?;
            let rows = all.num_rows();
            slices.extend((0..rows).step_by(size).map(|at| all.slice(at, size.min(rows - at))));
        }
        Ok(stream::iter(slices).map(Ok).boxed())
    }

    fn hand_over(mut self) -> DfResult<Batches> {
        let schema = self.aggregate.input().schema();
        let states = self.take_groups(schema, true)?.chain(self.input).boxed();
        let input = Once::plan(vec![states], self.aggregate.input())?;
        let spilling = self.aggregate.with_new_children(vec![input])?;
        let rows = spilling.execute(0, self.context)?;
        for metric in spilling.metrics().unwrap_or_default().iter() {
            self.metrics.register(Arc::clone(metric));
        }
        Ok(rows.boxed())
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use arrow_array::Int64Array;
    use arrow_array::types::Int64Type;
    use datafusion::datasource::memory::MemorySourceConfig;
    use datafusion::functions_aggregate::count::count_udaf;
    use datafusion::physical_expr::aggregate::AggregateExprBuilder;
    use datafusion::physical_expr::expressions::col;
    use datafusion::physical_plan::aggregates::PhysicalGroupBy;

    use super::*;

    const BATCH_ROWS: usize = 8_192;
    const KEYS: usize = 2 * PIECE_GROUPS;

    /// Checks the partial counts of keys below [`KEYS`]. Returns how many rows they took.
    async fn partial_rows(keys: Vec<i64>) -> usize {
        let mut uncounted = vec![0_i64; KEYS];
        for key in &keys {
            uncounted[*key as usize] += 1;
        }
        let keys: ArrayRef = Arc::new(Int64Array::from(keys));
        let all = RecordBatch::try_from_iter([("k", keys)]).unwrap();
        let starts = (0..all.num_rows()).step_by(BATCH_ROWS);
        let batches: Vec<_> = starts.map(|at| all.slice(at, BATCH_ROWS)).collect();
        let input = MemorySourceConfig::try_new_exec(&[batches], all.schema(), None).unwrap();
        let key = col("k", &all.schema()).unwrap();
        let count = AggregateExprBuilder::new(count_udaf(), vec![Arc::clone(&key)]);
        let aggregate = AggregateExec::try_new(
            AggregateMode::Partial,
            PhysicalGroupBy::new_single(vec![(key, "k".to_owned())]),
            vec![Arc::new(count.schema(all.schema()).alias("n").build().unwrap())],
            vec![None],
            input,
            all.schema(),
        );
        let metrics = ExecutionPlanMetricsSet::new();
        let output = execute(&aggregate.unwrap(), 0, Arc::default(), &metrics).unwrap();
        let output: Vec<RecordBatch> = output.try_collect().await.unwrap();
        for batch in &output {
            let [keys, counts] = [0, 1].map(|at| batch.column(at).as_primitive::<Int64Type>());
            for (key, count) in keys.values().iter().zip(counts.values()) {
                uncounted[*key as usize] -= *count;
            }
        }
        assert!(uncounted.iter().all(|rows| *rows == 0));
        output.iter().map(RecordBatch::num_rows).sum()
    }

    #[tokio::test]
    async fn groups_are_emitted_in_pieces_unless_their_keys_recur() {
        let keys = 0..KEYS as i64;
        let runs: Vec<i64> = keys.clone().flat_map(|key| [key, key]).collect();
        assert_eq!(partial_rows(runs.repeat(2)).await, 2 * KEYS);
        let recurring: Vec<i64> = keys.flat_map(|key| [key, 0]).collect();
        assert_eq!(partial_rows(recurring.repeat(2)).await, KEYS);
    }
}
