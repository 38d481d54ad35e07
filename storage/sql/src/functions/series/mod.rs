//! `generate_series` and `range` over dates and microsecond timestamps, as array and table
//! functions. Integer series are delegated to DataFusion.
//!
//! As in PostgreSQL, each step is added to the previous value. A zero step is rejected, and a step
//! in the wrong direction returns no rows. DataFusion's versions run until memory is exhausted.

mod fractions;
pub(crate) mod names;

use std::any::Any;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::cast;
use arrow::datatypes::{Date32Type, IntervalMonthDayNanoType, TimestampMicrosecondType};
use arrow_array::{ArrayRef, ListArray, PrimitiveArray, RecordBatch};
use arrow_buffer::{IntervalMonthDayNano, NullBufferBuilder, OffsetBuffer};
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use datafusion::catalog::{Session, TableFunctionArgs, TableFunctionImpl, TableProvider};
use datafusion::common::{ScalarValue, exec_datafusion_err, plan_err};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::functions_nested::range::{gen_series_udf, range_udf};
use datafusion::functions_table::generate_series::{GenerateSeriesFunc, RangeFunc};
use datafusion::logical_expr::{
    ColumnarValue, Expr, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature, TableType,
    Volatility,
};
use datafusion::physical_plan::ExecutionPlan;
use datafusion::physical_plan::memory::{LazyBatchGenerator, LazyMemoryExec};
use lakewright_proto::async_impl;
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::time::DAY_US;
use parking_lot::RwLock;

use super::casts::convert;
use super::spans::INTERVAL;
use super::time::between::as_time;
use super::time::clock::timestamp_out_of_range;
use super::time::zone::Zone;
use crate::scalar::{RowValues, over_columns};

type Times = PrimitiveArray<TimestampMicrosecondType>;

/// An iterator over the timestamps of a series.
#[derive(Clone, Debug)]
struct Steps {
    next: Option<i64>,
    end: i64,
    step: IntervalMonthDayNano,
    is_upward: bool,
    has_end: bool,
    zone: Option<Zone>,
}

impl Steps {
    fn new(
        begin: i64,
        end: i64,
        step: IntervalMonthDayNano,
        has_end: bool,
        zone: Option<Zone>,
    ) -> DfResult<Self> {
        let mut steps = Self { next: Some(begin), end, step, is_upward: true, has_end, zone };
        let first = steps.after(begin)?;
        if first == begin {
            return plan_err!(
                "the step of a series cannot be zero; use a step such as interval '1 day'"
            );
        }
        steps.is_upward = first > begin;
        Ok(steps)
    }

    fn after(&self, at: i64) -> DfResult<i64> {
        self.zone.unwrap_or(Zone::Fixed(0)).add(at, self.step).ok_or_else(timestamp_out_of_range)
    }

    fn is_past_end(&self, at: i64) -> bool {
        match (self.is_upward, self.has_end) {
            (true, true) => at > self.end,
            (true, false) => at >= self.end,
            (false, true) => at < self.end,
            (false, false) => at <= self.end,
        }
    }
}

impl Iterator for Steps {
    type Item = DfResult<i64>;

    fn next(&mut self) -> Option<DfResult<i64>> {
        let at = self.next.take().filter(|at| !self.is_past_end(*at))?;
        match self.after(at) {
            // The series ends at the limit of the timestamp range.
            Err(_) => {}
            Ok(next) if (next > at) == self.is_upward && next != at => self.next = Some(next),
            Ok(_) => {
                return Some(plan_err!(
                    "the step of a series must not change direction; use either months or days, such \
                 as interval '1 month'"
                ));
            }
        }
        Some(Ok(at))
    }
}

/// Returns the replacements for DataFusion's array-valued functions.
pub(crate) fn lists() -> [ScalarUDF; 2] {
    let list = |inner, has_end| {
        Series { inner, has_end, signature: Signature::user_defined(Volatility::Immutable) }.into()
    };
    [list(gen_series_udf(), true), list(range_udf(), false)]
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct Series {
    inner: Arc<ScalarUDF>,
    has_end: bool,
    signature: Signature,
}

fn is_time(data_type: &DataType) -> bool {
    matches!(data_type, DataType::Timestamp(..) | DataType::Date32 | DataType::Date64)
}

/// Returns the coerced argument types, or `None` for a series of integers.
fn coerce_args(types: &[DataType]) -> DfResult<Option<Vec<DataType>>> {
    let [begin, rest @ ..] = types else { return Ok(None) };
    let has_time = types.iter().any(is_time)
        || rest
            .last()
            .is_some_and(|step| matches!(step, DataType::Interval(_) | DataType::Duration(_)));
    if !has_time {
        return Ok(fractions::common_type(types).map(|common| vec![common; types.len()]));
    }
    let [end, _] = rest else {
        return plan_err!(
            "a date or timestamp series requires a step; use generate_series(begin, end, \
             interval '1 day')"
        );
    };
    let both = match (begin, end) {
        (DataType::Date32, DataType::Date32) => DataType::Date32,
        // If either bound has a time zone, both get it.
        (DataType::Timestamp(_, Some(_)), _) => as_time(begin)?,
        (_, DataType::Timestamp(_, Some(_))) => as_time(end)?,
        _ => as_time(begin).and(as_time(end))?,
    };
    Ok(Some(vec![both.clone(), both, INTERVAL]))
}

impl ScalarUDFImpl for Series {
    fn name(&self) -> &str {
        self.inner.name()
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn coerce_types(&self, types: &[DataType]) -> DfResult<Vec<DataType>> {
        match coerce_args(types) {
            Ok(Some(coerced)) => Ok(coerced),
            Ok(None) => {
                let fields: Vec<_> = types
                    .iter()
                    .map(|data_type| Arc::new(Field::new("", data_type.clone(), true)))
                    .collect();
                let coerced = datafusion::logical_expr::type_coercion::functions::fields_with_udf(
                    &fields,
                    self.inner.as_ref(),
                )?;
                Ok(coerced.iter().map(|field| field.data_type().clone()).collect())
            }
            Err(_) => Ok(types.to_vec()),
        }
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        match coerce_args(types)? {
            Some(coerced) => {
                Ok(DataType::List(Arc::new(Field::new_list_field(coerced[0].clone(), true))))
            }
            None => self.inner.return_type(types),
        }
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        if args.args.first().is_some_and(|begin| begin.data_type().is_decimal()) {
            return over_columns(&args, |columns, rows| {
                fractions::lists(columns, rows, self.has_end)
            });
        }
        if !args.args.first().is_some_and(|begin| is_time(&begin.data_type())) {
            return self.inner.invoke_with_args(args);
        }
        over_columns(&args, |columns, rows| self.lists(columns, rows))
    }
}

impl Series {
    fn lists(&self, columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
        let data_type = columns[0].data_type();
        let zone = Zone::of(data_type)?;
        let days = *data_type == DataType::Date32;
        let at = |column: &ArrayRef, row: usize| {
            if days {
                RowValues::<Date32Type>::new(column).at(row).map(|day| i64::from(day) * DAY_US)
            } else {
                RowValues::<TimestampMicrosecondType>::new(column).at(row)
            }
        };
        let steps = RowValues::<IntervalMonthDayNanoType>::new(&columns[2]);
        let mut values = Vec::new();
        let mut ends = vec![0_i32];
        let mut validity = NullBufferBuilder::new(rows);
        for row in 0..rows {
            let all = at(&columns[0], row).zip(at(&columns[1], row)).zip(steps.at(row));
            if let Some(((begin, end), step)) = all {
                if days && step.nanoseconds % (DAY_US * 1_000) != 0 {
                    return plan_err!(
                        "a series of dates needs a step of whole days; cast a bound to timestamp"
                    );
                }
                for time in Steps::new(begin, end, step, self.has_end, zone)? {
                    values.push(time?);
                }
            }
            validity.append(all.is_some());
            ends.push(i32::try_from(values.len()).map_err(|_| too_long())?);
        }
        let times: ArrayRef = Arc::new(Times::from(values));
        let values = if days {
            cast(&times, data_type)?
        } else {
            Arc::new(
                times
                    .as_primitive::<TimestampMicrosecondType>()
                    .clone()
                    .with_data_type(data_type.clone()),
            )
        };
        let field = Arc::new(Field::new_list_field(data_type.clone(), true));
        Ok(Arc::new(ListArray::try_new(
            field,
            OffsetBuffer::new(ends.into()),
            values,
            validity.finish(),
        )?))
    }
}

fn too_long() -> DataFusionError {
    exec_datafusion_err!("the series is too long for an array; use FROM generate_series(...)")
}

/// The replacement for DataFusion's table function.
#[derive(Debug)]
pub(super) struct SeriesTable {
    /// Whether the end is inclusive, as in `generate_series`.
    pub(super) has_end: bool,
}

impl TableFunctionImpl for SeriesTable {
    fn call_with_args(&self, args: TableFunctionArgs<'_, '_>) -> DfResult<Arc<dyn TableProvider>> {
        // `dialect::literals` adds the flag.
        let (exprs, is_bigint) = match args.exprs() {
            [bounds @ .., Expr::Literal(ScalarValue::Boolean(_), _)] => (bounds, true),
            bounds => (bounds, false),
        };
        let arguments: Option<Vec<ScalarValue>> = exprs
            .iter()
            .map(|arg| if let Expr::Literal(v, _) = arg { Some(v.clone()) } else { None })
            .collect();
        let types = arguments.iter().flatten().map(ScalarValue::data_type).collect::<Vec<_>>();
        let (Some(arguments), Some(coerced)) =
            (arguments, if types.is_empty() { None } else { coerce_args(&types)? })
        else {
            // DataFusion accepts only 64-bit integers.
            let mut bounds = exprs.to_vec();
            for bound in &mut bounds {
                match bound {
                    Expr::Literal(n, _) if n.data_type().is_integer() => {
                        *n = n.cast_to(&DataType::Int64)?
                    }
                    _ => {}
                }
            }
            let args = TableFunctionArgs::new(&bounds, args.session());
            if !self.has_end {
                return RangeFunc {}.call_with_args(args);
            }
            let rows = GenerateSeriesFunc {}.call_with_args(args)?;
            let is_small = |bound: &Expr| {
                bound.as_literal().is_some_and(|n| n.cast_to(&DataType::Int32).is_ok())
            };
            return Ok(if !is_bigint && bounds.iter().all(is_small) {
                Arc::new(Integers::new(rows))
            } else {
                rows
            });
        };
        if coerced[0].is_decimal() {
            return fractions::table(&arguments, &coerced[0], self.has_end);
        }
        // The step between two dates may be shorter than a day.
        let time_type =
            if coerced[0] == DataType::Date32 { as_time(&coerced[0])? } else { coerced[0].clone() };
        let typed = |value: &ScalarValue, to: &DataType| {
            ScalarValue::try_from_array(&convert(&value.to_array()?, to)?, 0)
        };
        let number =
            |value: &ScalarValue| match typed(value, &time_type)?.cast_to(&DataType::Int64)? {
                ScalarValue::Int64(at) => Ok::<_, DataFusionError>(at),
                _ => Ok(None),
            };
        let steps = match (
            number(&arguments[0])?,
            number(&arguments[1])?,
            typed(&arguments[2], &INTERVAL)?,
        ) {
            (Some(begin), Some(end), ScalarValue::IntervalMonthDayNano(Some(step))) => {
                Some(Steps::new(begin, end, step, self.has_end, Zone::of(&time_type)?)?)
            }
            _ => None,
        };
        let schema = Arc::new(Schema::new(vec![Field::new("value", time_type, false)]));
        Ok(Arc::new(TimesTable { schema, steps }))
    }
}

/// A series whose column has PostgreSQL's type `integer`.
#[derive(Debug)]
struct Integers {
    rows: Arc<dyn TableProvider>,
    default: Expr,
}

impl Integers {
    fn new(rows: Arc<dyn TableProvider>) -> Self {
        let metadata = BTreeMap::from([(SqlType::KEY.to_owned(), SqlType::Integer.to_string())]);
        Self { rows, default: Expr::Literal(ScalarValue::Null, Some(metadata.into())) }
    }
}

#[async_impl]
impl TableProvider for Integers {
    fn schema(&self) -> SchemaRef {
        self.rows.schema()
    }

    fn table_type(&self) -> TableType {
        TableType::Base
    }

    fn get_column_default(&self, _: &str) -> Option<&Expr> {
        Some(&self.default)
    }

    async fn scan(
        &self,
        state: &dyn Session,
        projection: Option<&Vec<usize>>,
        filters: &[Expr],
        limit: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        self.rows.scan(state, projection, filters, limit).await
    }
}

/// A series as a table, which is empty if `steps` is `None`.
#[derive(Debug)]
struct TimesTable {
    schema: SchemaRef,
    steps: Option<Steps>,
}

#[async_impl]
impl TableProvider for TimesTable {
    fn schema(&self) -> SchemaRef {
        Arc::clone(&self.schema)
    }

    fn table_type(&self) -> TableType {
        TableType::Base
    }

    async fn scan(
        &self,
        state: &dyn Session,
        projection: Option<&Vec<usize>>,
        _: &[Expr],
        _: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        let size = state.config_options().execution.batch_size;
        let batches = Batches {
            schema: self.schema(),
            all: self.steps.clone(),
            left: self.steps.clone(),
            size,
        };
        let exec = LazyMemoryExec::try_new(self.schema(), vec![Arc::new(RwLock::new(batches))])?;
        Ok(Arc::new(exec.with_projection(projection.cloned())))
    }
}

/// Generates a series one batch at a time.
#[derive(Clone, Debug)]
struct Batches {
    schema: SchemaRef,
    all: Option<Steps>,
    left: Option<Steps>,
    size: usize,
}

impl fmt::Display for Batches {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("times")
    }
}

impl LazyBatchGenerator for Batches {
    fn as_any(&self) -> &dyn Any {
        self
    }

    fn generate_next_batch(&mut self) -> DfResult<Option<RecordBatch>> {
        let times: Vec<i64> =
            self.left.iter_mut().flatten().take(self.size).collect::<DfResult<_>>()?;
        if times.is_empty() {
            return Ok(None);
        }
        let times = Times::from(times).with_data_type(self.schema.field(0).data_type().clone());
        Ok(Some(RecordBatch::try_new(Arc::clone(&self.schema), vec![Arc::new(times)])?))
    }

    fn reset_state(&self) -> Arc<RwLock<dyn LazyBatchGenerator>> {
        Arc::new(RwLock::new(Self { left: self.all.clone(), ..self.clone() }))
    }
}
