//! Generates the steps of a model's calendar, and finds the steps whose rows each period reads.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use arrow::array::{Int64Builder, ListBuilder};
use arrow::datatypes::Date32Type;
use arrow::row::{RowConverter, SortField};
use arrow_array::{Array as _, ArrayRef, ListArray};
use arrow_schema::{DataType, Field, FieldRef};
use datafusion::common::cast::{as_boolean_array, as_date32_array, as_list_array};
use datafusion::common::{exec_err, internal_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::function::{PartitionEvaluatorArgs, WindowUDFFieldArgs};
use datafusion::logical_expr::{
    ColumnarValue, PartitionEvaluator, ScalarFunctionArgs, ScalarUDFImpl, Signature, WindowUDFImpl,
};
use lakewright_metrics::{At, Grain, Span, Timing, Window};

use super::calendar::{Period, after, before};

/// The step of the rows whose time is null.
pub(super) const NO_STEP: i32 = i32::MIN;
/// A source is a step in the high half of an integer, and one bit for each timing in the low half.
pub(super) const TIMING_BITS: usize = 32;
/// The limit on generated steps, and on pairs of a period and a step.
const MAX_STEPS: usize = 8_000_000;
const YEAR: i32 = 366;

/// The calendar of one aggregate.
///
/// As a scalar function, it extends the list of the steps that have rows with null and with every
/// step of the calendar. The steps that have rows therefore appear twice.
///
/// As a window function over that list, it takes the step, whether the query chooses it, and the
/// keys of its period. It returns the period's sources in one row of each period.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Steps {
    pub(super) signature: Signature,
    pub(super) step: Period,
    /// Whether the model declares its step. Otherwise only the days that have rows are steps.
    pub(super) is_regular: bool,
    /// Whether time continues to today after the newest row.
    pub(super) until_today: bool,
    /// Whether both functions take, as their last argument, the day on which other models end.
    pub(super) has_peers: bool,
    pub(super) timings: Vec<Timing>,
    pub(super) today: i32,
}

impl Steps {
    /// Returns the day on which the other models end.
    fn end_of_peers(&self, arguments: &[ArrayRef]) -> DfResult<Option<i32>> {
        let Some(days) = arguments.last().filter(|_| self.has_peers) else { return Ok(None) };
        Ok(as_date32_array(days)?.iter().next().flatten())
    }

    fn generate(&self, mut steps: Vec<i32>, end_of_peers: Option<i32>) -> DfResult<Vec<i32>> {
        let (Some(&first), Some(&last)) = (steps.iter().min(), steps.iter().max()) else {
            return Ok(steps);
        };
        let current = self.step.start(self.today)?;
        if self.until_today && self.is_regular && current > last {
            steps.push(current);
        }
        // The margins complete the first and last periods, and reveal an unbounded condition.
        let margin =
            after(last.max(self.today).max(end_of_peers.unwrap_or(last)), Span::Months(36))?;
        let mut end = margin;
        for timing in &self.timings {
            let window = match timing.window {
                Some(Window::Rolling(span)) => Some(span),
                _ => None,
            };
            end = end.max(window.into_iter().chain(timing.ago).try_fold(margin, after)?);
        }
        let mut step = self.step.start(before(first.min(current), Span::Months(12))?)?;
        while step <= end {
            if steps.len() > MAX_STEPS {
                return exec_err!(
                    "the model's time spans more than {MAX_STEPS} steps; exclude invalid dates \
                     with its where key"
                );
            }
            steps.push(step);
            step = after(step, self.step.grain.span())?;
        }
        Ok(steps)
    }

    /// Merges sorted steps into ranges of days.
    fn ranges(&self, steps: impl Iterator<Item = i32>) -> DfResult<Vec<Range<i32>>> {
        let mut ranges: Vec<Range<i32>> = Vec::new();
        for step in steps {
            let end = after(step, self.step.grain.span())?;
            match ranges.last_mut() {
                Some(last) if step <= last.end => last.end = end,
                _ => ranges.push(step..end),
            }
        }
        Ok(ranges)
    }

    /// Moves a range back. Whole months remain whole, whatever their lengths.
    fn shift(&self, range: &Range<i32>, span: Span) -> DfResult<Range<i32>> {
        let month = self.step.with(Grain::Month);
        let last = range.end - 1;
        let end = match month.next(last)? == range.end && month.start(last)? >= range.start {
            true => before(range.end, span)?,
            false => before(last, span)? + 1,
        };
        Ok(before(range.start, span)?..end)
    }

    /// Returns those of `existing_steps` that a timing reads for a period.
    fn sources(
        &self,
        timing: Timing,
        period: &[Range<i32>],
        existing_steps: &[i32],
    ) -> DfResult<Vec<i32>> {
        let within = |range: &Range<i32>| {
            let position = |day: i32| existing_steps.partition_point(|step| *step < day);
            position(range.start)..position(range.end)
        };
        let shifted =
            period.iter().map(|r| timing.ago.map_or(Ok(r.clone()), |span| self.shift(r, span)));
        let period = shifted.collect::<DfResult<Vec<_>>>()?;
        let (Some(end), Some(&first), Some(&last)) =
            (period.last(), existing_steps.first(), existing_steps.last())
        else {
            return Ok(Vec::new());
        };
        if let Some(window) = timing.window {
            let start = match window {
                Window::Rolling(span) => self.shift(end, span)?.end,
                Window::ToDate(grain) => {
                    self.step.with(grain).start(self.step.start(end.end - 1)?)?
                }
                Window::All => i32::MIN,
            };
            return Ok(within(&(start..end.end)).map(|at| existing_steps[at]).collect());
        }
        let mut steps = period.iter().flat_map(within).map(|at| existing_steps[at]);
        let mut covered = period.iter().filter(|range| range.start <= last && range.end > first);
        let step = match (timing.at, self.is_regular) {
            (None, _) => return Ok(steps.collect()),
            (Some(At::First), false) => steps.next(),
            (Some(At::Last), false) => steps.next_back(),
            (Some(At::First), true) => covered.next().map(|range| range.start.max(first)),
            (Some(At::Last), true) => covered.next_back().map(|range| last.min(range.end - 1)),
        };
        step.into_iter().map(|day| self.step.start(day)).collect()
    }
}

impl ScalarUDFImpl for Steps {
    fn name(&self) -> &'static str {
        "calendar_steps"
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn return_type(&self, _: &[DataType]) -> DfResult<DataType> {
        Ok(DataType::new_list(DataType::Date32, true))
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let arguments = args.args.iter().map(|value| value.to_array(args.number_rows));
        let arguments = arguments.collect::<DfResult<Vec<ArrayRef>>>()?;
        let Some(step_lists) = arguments.first() else {
            return internal_err!("expected an argument");
        };
        let end = self.end_of_peers(&arguments)?;
        let mut lists = Vec::new();
        for list in as_list_array(step_lists)?.iter() {
            let steps = match list {
                Some(list) => {
                    self.generate(as_date32_array(&list)?.iter().flatten().collect(), end)?
                }
                None => Vec::new(),
            };
            lists.push(Some(steps.into_iter().map(Some).chain([None])));
        }
        Ok(ColumnarValue::Array(Arc::new(ListArray::from_iter_primitive::<Date32Type, _, _>(
            lists,
        ))))
    }
}

impl WindowUDFImpl for Steps {
    fn name(&self) -> &'static str {
        "period_sources"
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn partition_evaluator(
        &self,
        _: PartitionEvaluatorArgs<'_>,
    ) -> DfResult<Box<dyn PartitionEvaluator>> {
        Ok(Box::new(self.clone()))
    }

    fn field(&self, args: WindowUDFFieldArgs<'_>) -> DfResult<FieldRef> {
        Ok(Field::new(args.name(), DataType::new_list(DataType::Int64, true), true).into())
    }
}

impl PartitionEvaluator for Steps {
    fn evaluate_all(&mut self, values: &[ArrayRef], count: usize) -> DfResult<ArrayRef> {
        let [steps, chosen, ..] = values else { return internal_err!("expected two arguments") };
        let steps: Vec<i32> =
            as_date32_array(steps)?.iter().map(|s| s.unwrap_or(NO_STEP)).collect();
        let mut all = steps.clone();
        all.sort_unstable();
        let existing_steps: Vec<i32> =
            all.windows(2).filter(|w| w[0] == w[1]).map(|w| w[0]).collect();
        let horizon = all.last().map_or(NO_STEP, |last| last.saturating_sub(YEAR));

        let fields = values[1..].iter().map(|key| SortField::new(key.data_type().clone()));
        let keys = RowConverter::new(fields.collect())?.convert_columns(&values[1..])?;
        let chosen = as_boolean_array(chosen)?;
        let mut rows: Vec<usize> =
            (0..count).filter(|at| chosen.is_valid(*at) && chosen.value(*at)).collect();
        let is_unbounded = rows.iter().any(|at| steps[*at] > horizon);
        // Without an upper bound, time ends with the period of the newest row. If that precedes
        // all chosen steps, time ends today, because windows and offsets still read earlier rows.
        let first = rows.iter().map(|at| steps[*at]).filter(|step| *step != NO_STEP).min();
        let newest = existing_steps.last().copied().max(self.end_of_peers(values)?);
        let end = newest.filter(|_| is_unbounded).map(|newest| match first {
            Some(first) if first > newest => first.max(self.today),
            _ if self.until_today => newest.max(self.today),
            _ => newest,
        });
        rows.sort_unstable_by_key(|at| (keys.row(*at), steps[*at]));
        let mut periods: Vec<&[usize]> =
            rows.chunk_by(|a, b| keys.row(*a) == keys.row(*b)).collect();
        periods.sort_unstable_by_key(|period| period[0]);

        let mut periods = periods.into_iter().peekable();
        let mut lists = ListBuilder::new(Int64Builder::new());
        for row in 0..count {
            if let Some(period) = periods.next_if(|period| period[0] == row) {
                let mut ranges =
                    self.ranges(period.iter().map(|at| steps[*at]).filter(|s| *s != NO_STEP))?;
                let mut elapsed = None;
                if let Some(last) = end {
                    ranges.retain(|range| range.start <= last);
                    if let Some(range) = ranges.last_mut().filter(|range| range.end > horizon) {
                        range.end = self.step.next(last)?;
                        if (range.start..last).contains(&self.today) {
                            elapsed = Some(range.start..self.step.next(self.today)?);
                        }
                    }
                }
                let mut to_today = ranges.clone();
                if let Some((range, elapsed)) = to_today.last_mut().zip(elapsed) {
                    *range = elapsed;
                }
                let mut sources = BTreeMap::<i32, i64>::new();
                for (bit, timing) in self.timings.iter().enumerate() {
                    let undated = (timing.is_plain() && steps[row] == NO_STEP).then_some(NO_STEP);
                    // A row that is dated in the future must not move the current value there. In a
                    // table that is not always current, such as a forecast, it is the last balance.
                    let is_current = self.until_today && timing.at == Some(At::Last)
                        || timing.window.is_some_and(|window| window != Window::All);
                    let ranges = if is_current { &to_today } else { &ranges };
                    for step in
                        self.sources(*timing, ranges, &existing_steps)?.into_iter().chain(undated)
                    {
                        *sources.entry(step).or_default() |= 1 << bit;
                    }
                }
                for (step, bits) in sources {
                    lists.values().append_value((i64::from(step) << TIMING_BITS) | bits);
                }
                if lists.values().values_slice().len() > MAX_STEPS {
                    return exec_err!(
                        "the query's windows contain more than {MAX_STEPS} steps in total; add a \
                         condition on time, or group by a longer period"
                    );
                }
            }
            lists.append(true);
        }
        Ok(Arc::new(lists.finish()))
    }
}
