//! Keeps the day of the dates in a column that was widened to `timestamptz`. They are stored as
//! midnight UTC, and read as midnight in the session's zone, which is how a date converts.
//!
//! A column is mixed once it also has instants at midnight UTC. Its values are then read unchanged,
//! and a midnight that would fall into the previous day is an error.

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::datatypes::TimestampMicrosecondType;
use arrow_array::{Array as _, ArrayRef};
use arrow_schema::{DataType, TimeUnit};
use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::Transformed;
use datafusion::common::{Column, ScalarValue, exec_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlan, Projection, ScalarUDF, lit};
use datafusion::optimizer::AnalyzerRule;
use lakewright_proto::time::DAY_US;

use crate::functions::time::zone::Zone;
use crate::scalar::{Fails, RowStrings, Scalar};
use crate::walk::RewritePlan as _;
use crate::walk::columns::{Source, locate, sources};

const DATES: &str = "dates";
const MIXED: &str = "mixed_midnights";

/// Returns the default by which a table reports such a column.
pub fn marker(is_mixed: bool) -> Expr {
    let marks = [DATES].into_iter().chain(is_mixed.then_some(MIXED));
    let metadata = BTreeMap::from_iter(marks.map(|mark| (mark.to_owned(), String::new())));
    Expr::Literal(ScalarValue::Null, Some(metadata.into()))
}

/// Returns whether an output column is a `timestamptz` whose values may come from such a column.
pub fn in_column(plan: &LogicalPlan, at: usize) -> bool {
    is_marked(plan, at, DATES)
}

/// Returns whether they may come from a mixed one.
pub fn is_mixed(plan: &LogicalPlan, at: usize) -> bool {
    is_marked(plan, at, MIXED)
}

fn is_marked(plan: &LogicalPlan, at: usize, mark: &str) -> bool {
    let field = plan.schema().field(at);
    if !matches!(field.data_type(), DataType::Timestamp(_, Some(_))) {
        return false;
    }
    if let LogicalPlan::TableScan(scan) = plan {
        return matches!(scan.source.get_column_default(field.name()),
            Some(Expr::Literal(_, Some(metadata))) if metadata.inner().contains_key(mark));
    }
    let inputs = plan.inputs();
    sources(plan, at).into_iter().any(|source| match source {
        Source::Computed(value) => in_value(value, &inputs, mark),
        Source::Input(input, at) => {
            inputs.get(input).is_some_and(|input| is_marked(input, at, mark))
        }
        Source::Unnested(_) => false,
    })
}

fn in_value(value: &Expr, inputs: &[&LogicalPlan], mark: &str) -> bool {
    let has = |operand: &Expr| in_value(operand, inputs, mark);
    match value {
        Expr::Column(column) => {
            locate(column, inputs).is_some_and(|(of, at)| is_marked(of, at, mark))
        }
        Expr::ScalarSubquery(query) => is_marked(&query.subquery, 0, mark),
        Expr::Alias(alias) => has(&alias.expr),
        Expr::Cast(cast) => has(&cast.expr),
        Expr::TryCast(cast) => has(&cast.expr),
        Expr::BinaryExpr(both) => has(&both.left) || has(&both.right),
        Expr::Case(case) => {
            let results = case.when_then_expr.iter().map(|(_, then)| &**then);
            results.chain(case.else_expr.as_deref()).any(has)
        }
        Expr::ScalarFunction(call) => call.args.iter().any(has),
        Expr::AggregateFunction(call) => call.params.args.iter().any(has),
        Expr::WindowFunction(call) => call.params.args.iter().any(has),
        _ => false,
    }
}

/// Returns whether a node scans a table that has such a column.
pub fn are_scanned(node: &LogicalPlan) -> bool {
    matches!(node, LogicalPlan::TableScan(_))
        && (0..node.schema().fields().len()).any(|at| in_column(node, at))
}

/// Returns `local_midnight(time, zone)`, which changes only the times that are midnight UTC.
pub(crate) fn local_midnight() -> ScalarUDF {
    Scalar::internal("local_midnight", Fails::Never, move_midnights)
}

/// Returns `unambiguous_day(time, zone, column)`, which returns the times of a mixed column.
pub(crate) fn unambiguous_day() -> ScalarUDF {
    Scalar::internal("unambiguous_day", Fails::ForAny, check_midnights)
}

fn check_midnights(columns: &[ArrayRef], _: usize) -> DfResult<ArrayRef> {
    let [name, column] = [1, 2].map(|at| RowStrings::new(&columns[at]).at(0).unwrap_or_default());
    let zone = zone_of(Some(name))?;
    let changes_day = |time: i64| {
        time % DAY_US == 0 && zone.and_then(|zone| zone.local_to_utc(time)) > Some(time)
    };
    if columns[0].as_primitive::<TimestampMicrosecondType>().iter().flatten().any(changes_day) {
        return exec_err!(
            "column {column} has both dates and instants at midnight UTC, which are different days \
             in {name}; in its pack, give the field `dates: false`, `zone: {name}` and the format \
             of its dates, such as `format: '%Y-%m-%d | iso'`"
        );
    }
    Ok(Arc::clone(&columns[0]))
}

fn zone_of(name: Option<&str>) -> DfResult<Option<Zone>> {
    Zone::of(&DataType::Timestamp(TimeUnit::Microsecond, name.map(Arc::from)))
}

fn move_midnights(columns: &[ArrayRef], _: usize) -> DfResult<ArrayRef> {
    let zone = zone_of(RowStrings::new(&columns[1]).at(0))?;
    let times = columns[0].as_primitive::<TimestampMicrosecondType>();
    let moved = times.unary::<_, TimestampMicrosecondType>(|time| {
        zone.filter(|_| time % DAY_US == 0).and_then(|zone| zone.local_to_utc(time)).unwrap_or(time)
    });
    Ok(Arc::new(moved.with_data_type(times.data_type().clone())))
}

/// Applies [`local_midnight`] where such columns are scanned. Runs after type coercion.
#[derive(Debug)]
pub(crate) struct KeepDates;

impl AnalyzerRule for KeepDates {
    fn name(&self) -> &'static str {
        "keep_dates"
    }

    fn analyze(&self, plan: LogicalPlan, config: &ConfigOptions) -> DfResult<LogicalPlan> {
        let name = config.execution.time_zone.as_deref();
        let (Some(zone), Some(_)) = (name, zone_of(name)?) else { return Ok(plan) };
        let rewritten = plan.rewrite_all_up(|node| {
            if !are_scanned(&node) {
                return Ok(Transformed::no(node));
            }
            let read = |(at, column): (usize, Column)| match in_column(&node, at) {
                true if is_mixed(&node, at) => unambiguous_day()
                    .call(vec![Expr::Column(column.clone()), lit(zone), lit(column.flat_name())])
                    .alias_qualified(column.relation, column.name),
                true => local_midnight()
                    .call(vec![Expr::Column(column.clone()), lit(zone)])
                    .alias_qualified(column.relation, column.name),
                false => Expr::Column(column),
            };
            let columns = node.schema().columns().into_iter().enumerate().map(read).collect();
            let moved = Projection::try_new(columns, Arc::new(node))?;
            Ok(Transformed::yes(LogicalPlan::Projection(moved)))
        });
        Ok(rewritten?.data)
    }
}
