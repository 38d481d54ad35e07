//! Window functions that compute each row from its frame, without the result of the previous row.

pub(super) mod local;

use std::ops::Range;
use std::sync::Arc;

use arrow::array::{AsArray as _, make_comparator};
use arrow::compute::{SortOptions, interleave};
use arrow::datatypes::Int64Type;
use arrow_array::{Array, ArrayRef, new_null_array};
use arrow_schema::{FieldRef, Schema};
use datafusion::common::{ScalarValue, exec_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::function::{PartitionEvaluatorArgs, WindowUDFFieldArgs};
use datafusion::logical_expr::{
    AggregateUDF, PartitionEvaluator, Signature, Volatility, WindowUDFImpl,
};
use datafusion::physical_expr::aggregate::AggregateExprBuilder;
use datafusion::physical_expr::expressions::{Column, Literal};
use serde::{Deserialize, Serialize};

use super::exclusion::Exclusion;
use super::segments::Segments;

/// What a call computes.
#[derive(Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) enum Kind<F = Arc<AggregateUDF>> {
    /// An aggregate. The condition of its FILTER clause is the last argument.
    Aggregate {
        function: F,
        is_distinct: bool,
        has_filter: bool,
        /// False if the call needs the whole partition, to locate the current row or its first row.
        streams: bool,
    },
    /// The value at a position in the frame. Negative positions count from the end.
    Nth,
    /// `lag` for -1 and `lead` for 1.
    Shift(i64),
    /// Another kind, over a frame in local time.
    Local(Box<Kind<F>>, local::Offsets),
}

impl<F> Kind<F> {
    /// Converts the aggregate function to or from its encoding.
    pub(crate) fn try_map<T>(&self, convert: impl FnOnce(&F) -> DfResult<T>) -> DfResult<Kind<T>> {
        Ok(match *self {
            Self::Aggregate { ref function, is_distinct, has_filter, streams } => {
                Kind::Aggregate { function: convert(function)?, is_distinct, has_filter, streams }
            }
            Self::Nth => Kind::Nth,
            Self::Local(ref kind, offsets) => {
                Kind::Local(Box::new(kind.try_map(convert)?), offsets)
            }
            Self::Shift(direction) => Kind::Shift(direction),
        })
    }
}

/// The function of one window call, whose arguments are already coerced.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(crate) struct Call {
    name: String,
    pub(crate) kind: Kind,
    pub(crate) exclusion: Exclusion,
    pub(crate) result: FieldRef,
    signature: Signature,
}

impl Call {
    pub(crate) fn new(name: &str, kind: Kind, exclusion: Exclusion, result: FieldRef) -> Self {
        let signature = Signature::variadic_any(Volatility::Immutable);
        Self { name: name.to_owned(), kind, exclusion, result, signature }
    }
}

impl WindowUDFImpl for Call {
    fn name(&self) -> &str {
        &self.name
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn field(&self, args: WindowUDFFieldArgs<'_>) -> DfResult<FieldRef> {
        Ok(Arc::new(self.result.as_ref().clone().with_name(args.name())))
    }

    fn partition_evaluator(
        &self,
        args: PartitionEvaluatorArgs<'_>,
    ) -> DfResult<Box<dyn PartitionEvaluator>> {
        let arguments = args.input_exprs().len();
        let (kind, bounds) = match &self.kind {
            Kind::Local(kind, offsets) => (&**kind, Some(local::Bounds::new(*offsets))),
            kind => (kind, None),
        };
        let segments = match kind {
            Kind::Shift(direction) => {
                let ignores_nulls = args.ignore_nulls();
                return Ok(Box::new(Shift { direction: *direction, ignores_nulls }));
            }
            Kind::Nth | Kind::Local(..) => None,
            Kind::Aggregate { function, is_distinct, has_filter, .. } => {
                let fields = args.input_fields();
                let mut values =
                    args.input_exprs()[..arguments - usize::from(*has_filter)].to_vec();
                // Literals stay, because accumulators read parameters such as separators from them.
                for (at, value) in values.iter_mut().enumerate() {
                    if value.downcast_ref::<Literal>().is_none() {
                        *value = Arc::new(Column::new(fields[at].name(), at));
                    }
                }
                let aggregate = AggregateExprBuilder::new(Arc::clone(function), values)
                    .schema(Arc::new(Schema::new(fields.to_vec())))
                    .alias(&self.name)
                    .with_distinct(*is_distinct)
                    .with_ignore_nulls(args.ignore_nulls())
                    .build()?;
                Some(Segments::new(aggregate, *has_filter)?)
            }
        };
        let streams = matches!(self.kind, Kind::Aggregate { streams: true, .. });
        Ok(Box::new(Frames {
            segments,
            bounds,
            streams,
            exclusion: self.exclusion,
            arguments,
            row: 0,
            peers: 0..0,
        }))
    }
}

/// Evaluates an aggregate or, without `segments`, [`Kind::Nth`].
#[derive(Debug)]
struct Frames {
    segments: Option<Segments>,
    bounds: Option<local::Bounds>,
    streams: bool,
    exclusion: Exclusion,
    /// The number of arguments. The sort keys follow them.
    arguments: usize,
    /// The position of the next row in the partition.
    row: usize,
    peers: Range<usize>,
}

impl PartitionEvaluator for Frames {
    fn uses_window_frame(&self) -> bool {
        true
    }

    fn supports_bounded_execution(&self) -> bool {
        self.streams
    }

    fn evaluate(&mut self, values: &[ArrayRef], frame: &Range<usize>) -> DfResult<ScalarValue> {
        let (values, keys) = values.split_at(self.arguments);
        let row = self.row;
        self.row += 1;
        if matches!(self.exclusion, Exclusion::Group | Exclusion::Ties) && row == self.peers.end {
            self.peers = row..end_of_peers(keys, row, values[0].len())?;
        }
        let narrowed =
            self.bounds.as_mut().map(|bounds| bounds.narrow(frame, &keys[0], row)).transpose()?;
        let parts = self.exclusion.apply(narrowed.as_ref().unwrap_or(frame), row, &self.peers);
        if let Some(segments) = &mut self.segments {
            return segments.evaluate(values, parts);
        }
        let positions = values[1].as_primitive::<Int64Type>();
        let [before, current, after] = parts;
        let mut rows = before.chain(current).chain(after);
        let source_row = match positions.is_valid(row).then(|| positions.value(row)) {
            None => None,
            Some(0) => return exec_err!("the position of nth_value must not be zero"),
            Some(n @ 1..) => rows.nth(n as usize - 1),
            Some(n) => rows.nth_back(n.unsigned_abs() as usize - 1),
        };
        match source_row {
            Some(at) => ScalarValue::try_from_array(&values[0], at),
            None => ScalarValue::try_from(values[0].data_type()),
        }
    }
}

fn end_of_peers(keys: &[ArrayRef], first: usize, rows: usize) -> DfResult<usize> {
    let keys = keys.iter().map(|key| make_comparator(key, key, SortOptions::default()));
    let keys = keys.collect::<Result<Vec<_>, _>>()?;
    let differs = |row: &usize| keys.iter().any(|compare| compare(first, *row).is_ne());
    Ok((first + 1..rows).find(differs).unwrap_or(rows))
}

#[derive(Debug)]
struct Shift {
    direction: i64,
    ignores_nulls: bool,
}

/// Returns the row that is `steps` of the ascending rows `counted` away from `row`.
fn step_among(counted: &[usize], row: usize, steps: isize) -> Option<usize> {
    let at = match steps {
        0 => return Some(row),
        1.. => counted.partition_point(|at| *at <= row).checked_add_signed(steps - 1),
        _ => counted.partition_point(|at| *at < row).checked_add_signed(steps),
    };
    counted.get(at?).copied()
}

impl PartitionEvaluator for Shift {
    fn evaluate_all(&mut self, values: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
        let nulls = new_null_array(values[0].data_type(), rows);
        let sources: [&dyn Array; 3] =
            [values[0].as_ref(), values.get(2).unwrap_or(&nulls).as_ref(), nulls.as_ref()];
        let skipped = values[0].logical_nulls().filter(|_| self.ignores_nulls);
        let counted: Option<Vec<usize>> = skipped.map(|nulls| nulls.valid_indices().collect());
        let source = |(row, offset): (usize, Option<i64>)| {
            let Some(offset) = offset else { return (2, row) };
            let steps = offset.saturating_mul(self.direction) as isize;
            let at = match &counted {
                Some(counted) => step_among(counted, row, steps),
                None => row.checked_add_signed(steps),
            };
            at.filter(|at| *at < rows).map_or((1, row), |at| (0, at))
        };
        let offsets = values[1].as_primitive::<Int64Type>().iter();
        Ok(interleave(&sources, &offsets.enumerate().map(source).collect::<Vec<_>>())?)
    }
}
