//! Plans the aggregates of metrics with `at`, `window` or `ago`.
//!
//! - A **step** is the unit of a model's calendar. If the model declares none, each day that has
//!   rows is a step.
//! - A **period** consists of the steps that one group of the query covers.
//! - A **timing** is a combination of `at`, `window` and `ago`. It selects the steps that a period
//!   reads, which are the period's **sources**.
//!
//! The query's conditions and keys on time are applied to a generated calendar instead of the rows.
//! That yields a small table with the steps that each period reads, to which the rows are joined.

pub(crate) mod calendar;
mod steps;

use arrow_schema::DataType;
use datafusion::common::{Column, ScalarValue, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions::expr_fn::greatest;
use datafusion::logical_expr::expr::AggregateFunction;
use datafusion::logical_expr::utils::conjunction;
use datafusion::logical_expr::{
    BinaryExpr, Expr, JoinType, LogicalPlan, LogicalPlanBuilder, Operator, ScalarUDF, Signature,
    Volatility, WindowUDF, cast, ident, lit,
};
use lakewright_metrics::{Calendar, Grain, Timing, Window};

use super::across::count_none_as_zero;
use super::aggregate::{key_name, with_keys};
use super::formula::{Call, Measure, aggregate, function};
use super::plans::{filter, intern, outputs, project};
use super::provider::ModelTable;
use super::rows::{Rows, STEP};
use super::selection::Selection;
use crate::planning::planner::Planner;
use calendar::Period;
use steps::{NO_STEP, Steps, TIMING_BITS};

const SOURCE: &str = "__source";
const CHOSEN: &str = "__chosen";
const GENERATED: &str = "__generated";
const NEWEST: &str = "__newest";

/// A grouping key and its position.
type Key<'a> = (usize, &'a Expr);

/// Returns whether a period of the metric reads other rows than its own.
pub(super) fn is_timed(measure: Measure<'_>) -> bool {
    measure.formula().parts().iter().any(|part| !part.timing.is_plain())
}

/// Returns the grain of a column that the calendar determines.
pub(super) fn grain(table: &ModelTable, column: &str) -> Option<Grain> {
    let model = &table.model;
    let is_day = model.time.as_deref() == Some(column)
        && table.schema.field_with_name(column).is_ok_and(|f| *f.data_type() == DataType::Date32);
    Grain::by_name(column)
        .or(is_day.then_some(Grain::Day))
        .filter(|grain| model.grains.contains(grain))
}

/// Returns the condition that a joined row belongs to the timing at this position.
pub(super) fn belongs(timing: usize) -> Expr {
    (ident(SOURCE) & lit(1_i64 << timing)).not_eq(lit(0_i64))
}

fn restrict(mut call: AggregateFunction, condition: Expr) -> AggregateFunction {
    let filter = call.params.filter.take().map(|boxed| *boxed);
    call.params.filter = conjunction(filter.into_iter().chain([condition])).map(Box::new);
    call
}

/// Returns the function that combines a call's results for separate steps.
fn combiner(call: &Call) -> Option<&'static str> {
    match call.function.func.name() {
        "sum" | "count" if !call.function.params.distinct => Some("sum"),
        "min" => Some("min"),
        "max" => Some("max"),
        _ => None,
    }
}

fn names(keys: &[Key<'_>]) -> Vec<Expr> {
    keys.iter().map(|(at, _)| ident(key_name(*at))).collect()
}

/// A model's rows and the periods that a query chooses.
pub(super) struct Timeline<'a> {
    pub(super) planner: &'a Planner,
    pub(super) selection: &'a Selection,
    pub(super) rows: &'a Rows,
    /// The metric's other models. Time continues to their newest row.
    pub(super) peers: Vec<&'a Rows>,
}

impl Timeline<'_> {
    fn step(&self) -> Period {
        Period::new(self.rows.model.step.unwrap_or(Grain::Day), &self.selection.table.calendar)
    }

    fn is_on_time(&self, expr: &Expr) -> bool {
        self.selection.reads([expr]).iter().any(|name| grain(&self.selection.table, name).is_some())
    }

    fn conditions(&self, on_time: bool) -> Vec<Expr> {
        self.selection
            .conditions
            .iter()
            .filter(|e| self.is_on_time(e) == on_time)
            .cloned()
            .collect()
    }

    /// Returns the rows that satisfy the conditions on other dimensions than time.
    pub(super) fn candidates(&self) -> DfResult<LogicalPlan> {
        filter(self.rows.plan.clone(), self.conditions(false))
    }

    /// Returns whether each period is a single step.
    fn is_stepwise(&self, keys: &[Key<'_>]) -> bool {
        let step = self.selection.column(self.step().grain.name());
        let fixes_step = |condition: &Expr| {
            matches!(condition, Expr::BinaryExpr(BinaryExpr { left, op: Operator::Eq, right })
                if **left == step && !self.is_on_time(right))
        };
        keys.iter().any(|(_, key)| **key == step)
            || self.selection.conditions.iter().any(fixes_step)
    }

    /// Returns the timing to apply. In a query that ignores time, `window: all` is the plain total,
    /// which includes the rows whose time is null.
    pub(super) fn effective(&self, timing: Timing, keys: &[Key<'_>]) -> Timing {
        let mut exprs = keys.iter().map(|(_, key)| *key).chain(&self.selection.conditions);
        let is_total = timing.window == Some(Window::All)
            && timing.ago.is_none()
            && !exprs.any(|e| self.is_on_time(e));
        if is_total { Timing::default() } else { timing }
    }

    /// Plans one grouping set, and returns it with the value of each call.
    pub(super) fn aggregate(
        &self,
        keys: &[Key<'_>],
        mut calls: Vec<Call>,
    ) -> DfResult<(LogicalPlan, Vec<Expr>)> {
        let step = self.selection.column(STEP);
        for call in &mut calls {
            call.timing = self.effective(call.timing, keys);
        }
        let has_window = calls.iter().any(|call| call.timing.window.is_some());
        let reads_own_rows = |call: &Call| {
            call.timing.ago.is_none() && (call.timing.at.is_none() || self.is_stepwise(keys))
        };
        if !has_window && calls.iter().all(reads_own_rows) {
            let rows = filter(self.rows.plan.clone(), self.selection.conditions.clone())?;
            let dated = calls.into_iter().map(|call| match call.timing.is_plain() {
                true => call.function,
                false => restrict(call.function, step.clone().is_not_null()),
            });
            return aggregate(with_keys(rows, keys)?, names(keys), dated.collect());
        }

        let (time_keys, row_keys): (Vec<Key<'_>>, Vec<Key<'_>>) =
            keys.iter().copied().partition(|(_, key)| self.is_on_time(key));
        // A group that has rows is returned even if none of them count in a metric.
        let mut timings = if keys.is_empty() { Vec::new() } else { vec![Timing::default()] };
        let bits: Vec<usize> = calls.iter().map(|call| intern(&mut timings, call.timing)).collect();
        let mut rows = with_keys(self.candidates()?, &row_keys)?;
        let mut functions: Vec<_> = calls.iter().map(|call| call.function.clone()).collect();

        // Overlapping windows would repeat each row, so reduce the rows to one per step first.
        let combiners: Option<Vec<_>> = calls.iter().map(combiner).collect();
        if let Some(combiners) = combiners.filter(|_| has_window || row_keys.is_empty()) {
            let mut columns = [names(&row_keys), vec![step]].concat();
            let (partial, values) =
                aggregate(rows, columns.clone(), std::mem::take(&mut functions))?;
            for (at, (value, combiner)) in values.into_iter().zip(combiners).enumerate() {
                let name = format!("__partial{at}");
                columns.push(value.alias(&name));
                functions.push(function(self.planner, combiner, ident(name))?);
            }
            rows = project(partial, columns)?;
        }

        let functions = functions.into_iter().zip(bits).map(|(f, bit)| restrict(f, belongs(bit)));
        let joined = self.join(rows, &time_keys, timings)?;
        let (plan, mut values) = aggregate(joined, names(keys), functions.collect())?;
        count_none_as_zero(&mut values, &calls);
        Ok((plan, values))
    }

    /// Joins each row to the periods that read it.
    pub(super) fn join(
        &self,
        rows: LogicalPlan,
        keys: &[Key<'_>],
        timings: Vec<Timing>,
    ) -> DfResult<LogicalPlan> {
        if timings.len() > TIMING_BITS {
            return plan_err!(
                "a query can use at most {TIMING_BITS} different at, window and ago settings"
            );
        }
        let step = cast(self.selection.column(STEP), DataType::Int64);
        // Unlike `coalesce`, this evaluates the step only once.
        let step = greatest(vec![step, lit(i64::from(NO_STEP))]);
        let on = (ident(SOURCE) >> lit(TIMING_BITS as i64)).eq(step);
        self.periods(keys, timings)?.join_on(rows, JoinType::Inner, [on])?.build()
    }

    /// Extends a plan of one row, and returns it with the day on which the peers end, if any.
    fn with_newest(
        &self,
        mut plan: LogicalPlan,
        today: i32,
    ) -> DfResult<(LogicalPlan, Option<Expr>)> {
        let mut ends = Vec::new();
        for (at, peer) in self.peers.iter().enumerate() {
            let name = format!("{NEWEST}{at}");
            let max = function(self.planner, "max", self.selection.column(STEP))?;
            let (newest, values) = aggregate(peer.plan.clone(), Vec::new(), vec![max])?;
            let newest = project(newest, values.into_iter().map(|v| v.alias(&name)).collect())?;
            plan = LogicalPlanBuilder::from(plan).cross_join(newest)?.build()?;
            ends.push(ident(name));
            ends.extend(peer.model.until_today.then(|| lit(ScalarValue::Date32(Some(today)))));
        }
        Ok((plan, ends.into_iter().reduce(|a, b| greatest(vec![a, b]))))
    }

    /// Plans one row for each period and step that it reads.
    fn periods(&self, keys: &[Key<'_>], timings: Vec<Timing>) -> DfResult<LogicalPlanBuilder> {
        let selection = self.selection;
        let table = &self.selection.table;
        let now = self.planner.state.execution_props().query_execution_start_time;
        let model = &self.rows.model;
        // The steps of a table that is always current advance in UTC, as marts do.
        let is_current = model.until_today && model.step.is_some();
        let calendar = if is_current { Calendar::default() } else { table.calendar.clone() };
        let steps = Steps {
            signature: Signature::variadic_any(Volatility::Immutable),
            step: self.step(),
            is_regular: model.step.is_some(),
            until_today: model.until_today,
            has_peers: !self.peers.is_empty(),
            timings,
            today: now.map_or(0, |now| calendar.day_of(now)),
        };
        // The steps come from all rows, so that they are the same for every group and filter.
        let step = selection.column(STEP);
        let (distinct_steps, _) =
            aggregate(self.rows.plan.clone(), vec![step.clone()], Vec::new())?;
        let (step_list, mut list) = aggregate(
            distinct_steps,
            Vec::new(),
            vec![function(self.planner, "array_agg", step)?],
        )?;
        let (step_list, newest) = self.with_newest(step_list, steps.today)?;
        list.extend(newest.clone());
        let mut columns = vec![ScalarUDF::from(steps.clone()).call(list).alias(GENERATED)];
        columns.extend(newest.map(|newest| newest.alias(NEWEST)));
        let generated = project(step_list, columns)?;
        let generated =
            LogicalPlanBuilder::from(generated).unnest_column(Column::from_name(GENERATED))?;

        let chosen = conjunction(self.conditions(true)).unwrap_or_else(|| lit(true));
        let mut grains = vec![ident(GENERATED)];
        grains.extend(steps.has_peers.then(|| ident(NEWEST)));
        for name in selection.reads(keys.iter().map(|(_, key)| *key).chain([&chosen])) {
            let grain = grain(table, &name);
            grains
                .extend(grain.map(|grain| self.step().widen(ident(GENERATED), grain).alias(name)));
        }
        let calendar = generated.project(grains)?.alias(selection.alias.clone())?.build()?;
        let mut arguments = vec![selection.column(GENERATED), chosen.alias(CHOSEN)];
        arguments.extend(keys.iter().map(|(at, key)| (*key).clone().alias(key_name(*at))));
        arguments.extend(steps.has_peers.then(|| selection.column(NEWEST)));
        let calendar = project(calendar, arguments)?;

        let sources = WindowUDF::from(steps).call(outputs(&calendar));
        let periods = LogicalPlanBuilder::from(calendar).window([sources])?.build()?;
        let mut columns = names(keys);
        columns.extend(outputs(&periods).pop().map(|sources| sources.alias(SOURCE)));
        LogicalPlanBuilder::from(project(periods, columns)?)
            .unnest_column(Column::from_name(SOURCE))
    }
}
