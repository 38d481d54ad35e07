//! RANGE frames of days or months in a time zone. DataFusion takes a bound that daylight saving
//! skips or repeats for an overflow, and extends the frame.

use std::ops::Range;

use arrow_array::{Array as _, ArrayRef, Int64Array};
use arrow_buffer::IntervalMonthDayNano;
use datafusion::common::{DFSchema, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::WindowFrameBound::{Following, Preceding};
use datafusion::logical_expr::expr::WindowFunction;
use datafusion::logical_expr::{ExprSchemable as _, WindowFunctionDefinition};
use serde::{Deserialize, Serialize};

use crate::functions::casts::micros;
use crate::functions::time::clock::timestamp_out_of_range;
use crate::functions::time::zone::Zone;

/// The offsets of a frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Offsets {
    /// The months, days and nanoseconds that are added to the key for the start and the end.
    spans: [Option<(i32, i32, i64)>; 2],
    is_ascending: bool,
    nulls_first: bool,
}

impl Offsets {
    /// Takes the offsets out of such a frame, which becomes unbounded there.
    pub(crate) fn take(call: &mut WindowFunction, schema: &DFSchema) -> Option<Self> {
        let has_frame = matches!(call.fun, WindowFunctionDefinition::AggregateUDF(_))
            || call.fun.name().ends_with("_value");
        let key = call.params.order_by.first().filter(|_| has_frame)?;
        Zone::of(&key.expr.get_type(schema).ok()?).ok()??;
        let frame = &mut call.params.window_frame;
        let spans = [&frame.start_bound, &frame.end_bound].map(|bound| {
            let (Preceding(offset) | Following(offset)) = bound else { return None };
            let ScalarValue::IntervalMonthDayNano(Some(span)) = *offset else { return None };
            let span =
                if matches!(bound, Preceding(_)) == key.asc { span.wrapping_neg() } else { span };
            (span.months != 0 || span.days != 0).then_some((
                span.months,
                span.days,
                span.nanoseconds,
            ))
        });
        if spans[0].is_some() {
            frame.start_bound = Preceding(ScalarValue::IntervalMonthDayNano(None));
        }
        if spans[1].is_some() {
            frame.end_bound = Following(ScalarValue::IntervalMonthDayNano(None));
        }
        (spans != [None; 2]).then_some(Self {
            spans,
            is_ascending: key.asc,
            nulls_first: key.nulls_first,
        })
    }
}

/// The bounds of the previous row's frame. As in PostgreSQL, they only advance.
#[derive(Debug)]
pub(super) struct Bounds {
    offsets: Offsets,
    positions: [usize; 2],
    keys: Option<(Int64Array, Zone)>,
}

impl Bounds {
    pub(super) fn new(offsets: Offsets) -> Self {
        Self { offsets, positions: [0; 2], keys: None }
    }

    /// Applies the offsets to the frame of the next row. `keys` covers the whole partition.
    pub(super) fn narrow(
        &mut self,
        frame: &Range<usize>,
        keys: &ArrayRef,
        row: usize,
    ) -> DfResult<Range<usize>> {
        let (keys, zone) = match &mut self.keys {
            Some(cached) => &*cached,
            empty => &*empty
                .insert((micros(keys)?, Zone::of(keys.data_type())?.unwrap_or(Zone::Fixed(0)))),
        };
        let Offsets { spans, is_ascending, nulls_first } = self.offsets;
        let key = |at: usize| keys.is_valid(at).then(|| keys.value(at));
        let rank = |time: Option<i64>| {
            (time.is_some() == nulls_first, time.map(|t| if is_ascending { t } else { !t }))
        };
        for (side, position) in self.positions.iter_mut().enumerate() {
            let Some((months, days, nanos)) = spans[side] else {
                *position = [frame.start, frame.end][side];
                continue;
            };
            let add = |time| {
                zone.add(time, IntervalMonthDayNano::new(months, days, nanos))
                    .ok_or_else(timestamp_out_of_range)
            };
            let bound = rank(key(row).map(add).transpose()?);
            let stops = |at: &usize| rank(key(*at)) > bound || side == 0 && rank(key(*at)) == bound;
            *position = (*position..keys.len()).find(stops).unwrap_or(keys.len());
        }
        Ok(self.positions[0]..self.positions[1].max(self.positions[0]))
    }
}
