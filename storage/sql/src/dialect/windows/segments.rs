//! Aggregates any ranges of rows in logarithmic time with a segment tree of partial states.

use std::ops::Range;
use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::filter;
use arrow_array::ArrayRef;
use datafusion::common::ScalarValue;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::Accumulator;
use datafusion::physical_expr::aggregate::AggregateFunctionExpr;

/// The number of rows or states that one state of the next level covers.
const FANOUT: usize = 32;

/// An aggregate over the rows that the window operator currently holds.
#[derive(Debug)]
pub(super) struct Segments {
    aggregate: AggregateFunctionExpr,
    /// Whether the last column is the condition of a FILTER clause.
    has_filter: bool,
    /// False if a state grows with its rows, in which case a tree would save nothing.
    has_small_state: bool,
    /// The arguments, followed by levels of states, which are built on first use.
    levels: Vec<Vec<ArrayRef>>,
    /// The previous result. Peers often have the same frame.
    last: Option<([Range<usize>; 3], ScalarValue)>,
}

impl Segments {
    pub(super) fn new(aggregate: AggregateFunctionExpr, has_filter: bool) -> DfResult<Self> {
        let has_small_state = aggregate.fun().name() != "string_agg"
            && aggregate.state_fields()?.iter().all(|field| !field.data_type().is_nested());
        Ok(Self { aggregate, has_filter, has_small_state, levels: Vec::new(), last: None })
    }

    /// Aggregates the given parts of the columns.
    pub(super) fn evaluate(
        &mut self,
        columns: &[ArrayRef],
        parts: [Range<usize>; 3],
    ) -> DfResult<ScalarValue> {
        // The operator drops and appends rows between batches, which changes their positions.
        let is_known =
            |cached: &Vec<ArrayRef>| cached.iter().zip(columns).all(|(a, b)| Arc::ptr_eq(a, b));
        if !self.levels.first().is_some_and(is_known) {
            self.levels = vec![columns.to_vec()];
            self.last = None;
        }
        if let Some((_, value)) =
            self.last.as_ref().filter(|(cached_parts, _)| *cached_parts == parts)
        {
            return Ok(value.clone());
        }
        let mut total = self.aggregate.create_accumulator()?;
        for part in parts.clone() {
            self.add_range(total.as_mut(), 0, part)?;
        }
        let value = total.evaluate()?;
        self.last = Some((parts, value.clone()));
        Ok(value)
    }

    fn add_range(
        &mut self,
        total: &mut dyn Accumulator,
        level: usize,
        range: Range<usize>,
    ) -> DfResult<()> {
        if range.len() < 4 * FANOUT || !self.has_small_state {
            return self.add_entries(total, level, range);
        }
        if self.levels.len() == level + 1 {
            self.levels.push(self.summarize(level)?);
        }
        let above = range.start.div_ceil(FANOUT)..range.end / FANOUT;
        self.add_entries(total, level, range.start..above.start * FANOUT)?;
        self.add_range(total, level + 1, above.clone())?;
        self.add_entries(total, level, above.end * FANOUT..range.end)
    }

    fn add_entries(
        &self,
        total: &mut dyn Accumulator,
        level: usize,
        range: Range<usize>,
    ) -> DfResult<()> {
        if range.is_empty() {
            return Ok(());
        }
        let columns: Vec<ArrayRef> =
            self.levels[level].iter().map(|c| c.slice(range.start, range.len())).collect();
        match columns.split_last() {
            _ if level > 0 => total.merge_batch(&columns),
            Some((condition, values)) if self.has_filter => {
                let kept = values.iter().map(|c| filter(c, condition.as_boolean()));
                total.update_batch(&kept.collect::<Result<Vec<_>, _>>()?)
            }
            _ => total.update_batch(&columns),
        }
    }

    /// Builds the level above the given one.
    fn summarize(&self, level: usize) -> DfResult<Vec<ArrayRef>> {
        let mut columns: Vec<Vec<ScalarValue>> = Vec::new();
        for block in 0..self.levels[level][0].len() / FANOUT {
            let mut total = self.aggregate.create_accumulator()?;
            self.add_entries(total.as_mut(), level, block * FANOUT..(block + 1) * FANOUT)?;
            let state = total.state()?;
            columns.resize(state.len(), Vec::new());
            for (column, value) in columns.iter_mut().zip(state) {
                column.push(value);
            }
        }
        columns.into_iter().map(ScalarValue::iter_to_array).collect()
    }
}
