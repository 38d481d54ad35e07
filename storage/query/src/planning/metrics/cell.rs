//! Finds the rows from which one value of a metric is computed.

use arrow_schema::DataType;
use datafusion::common::{internal_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions::expr_fn::{abs, greatest};
use datafusion::logical_expr::utils::{conjunction, disjunction};
use datafusion::logical_expr::{ExprSchemable as _, LogicalPlan, cast, lit};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_metrics::question::{Bound, Sort};
use lakewright_proto::{Error, ErrorCode, quote};
use lakewright_storage::nearest::suggestion;

use super::formula::Measure;
use super::instants::Instants;
use super::plans::{filter, intern, project};
use super::provider::no_model;
use super::rows::{self, Needs};
use super::selection::{Selection, is_read};
use super::table;
use super::time::{self, Timeline};
use crate::execution::failure::query_error;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;

/// One value of a metric.
#[derive(Debug)]
pub struct MetricCell {
    /// Returns one row, whose only column has the metric's name.
    pub value: Planned,
    /// Returns the key and the inputs of each row that counts in a part of the metric. If a
    /// part has a numeric argument, the last column, `_amount`, ranks the rows.
    pub rows: Planned,
    /// The metric's expression.
    pub definition: String,
}

/// Plans the value of a question without groups. `metric` names its metric or the count of
/// the rows that this omits.
pub(crate) fn metric_cell<'a>(
    planner: &'a Planner,
    ask: &'a Bound,
    metric: &'a str,
) -> BoxFuture<'a, Result<MetricCell, Error>> {
    cell(planner, ask, metric).boxed()
}

async fn cell(planner: &Planner, ask: &Bound, metric: &str) -> Result<MetricCell, Error> {
    let model = ask.outline.model.as_str();
    let definitions = table::definitions_containing(&planner.scope, model)?;
    let defined_model = definitions.model(model).ok_or_else(|| no_model(&definitions, model))?;
    let measure = Measure::named(defined_model, metric).ok_or_else(|| {
        let names: Vec<&str> = defined_model.metrics.iter().map(|m| m.name.as_str()).collect();
        let message = format!("model {model} has no metric {metric}{}", suggestion(metric, &names));
        Error::new(ErrorCode::NotFound, message)
    })?;
    let written = planner.logical_plan(&ask.select(&[metric.to_owned()], Sort::Defined)?).await?;
    let value = super::expand_metrics(planner, written.clone()).await?;
    let rows = contributing(planner, &written, measure).await.map_err(|e| query_error(&e))?;
    let expression = &measure.metric.expression;
    let timing = measure.metric.timing;
    let definition =
        if timing.is_plain() { expression.clone() } else { format!("{expression} [{timing}]") };
    Ok(MetricCell { value, rows: Planned::new(rows), definition })
}

async fn contributing(
    planner: &Planner,
    written: &LogicalPlan,
    measure: Measure<'_>,
) -> DfResult<LogicalPlan> {
    let Some(read) = super::find(written, is_read)? else {
        return internal_err!("expected a model");
    };
    let mut selection = Selection::of(&read, 0)?;
    let mut instants = Instants::new(planner);
    let instant = instants.take(&mut selection)?.pop().flatten();
    let planner = instants.planner(instant)?;
    if let Some(other) = measure.formula().parts().iter().find_map(|part| part.model.as_ref()) {
        return plan_err!(
            "metric {} also reads the rows of model {other}; explain each metric in its \
             expression, {}",
            measure.metric.name,
            measure.metric.expression
        );
    }
    let columns = selection.reads(&selection.conditions);
    let model = &selection.table.model.reading(&columns);

    let mut names = model.key.clone();
    for name in &measure.metric.columns {
        intern(&mut names, name.clone());
    }
    // Only Silver tables have these columns.
    for name in ["_key_scope", "_source_key"] {
        let probe = Needs { values: vec![quote::identifier(name)], ..Needs::default() };
        if rows::select(planner, model, &probe, instant).await.is_ok() {
            intern(&mut names, name.to_owned());
        }
    }
    let values = names.iter().map(|name| quote::identifier(name)).collect();
    let mut needs = Needs { columns, values, ..Needs::default() };
    needs.add(measure.formula());
    let rows = rows::plan(planner, &selection, &needs, instant).await?;

    let timeline = Timeline { planner, selection: &selection, rows: &rows, peers: Vec::new() };
    let is_timed = time::is_timed(measure);
    let mut timings = Vec::new();
    let mut parts = Vec::new();
    for part in measure.formula().parts() {
        let part_condition = rows::condition(part).map(|sql| rows.value(&sql)).transpose()?;
        let in_period = is_timed
            .then(|| time::belongs(intern(&mut timings, timeline.effective(part.timing, &[]))));
        parts.push(
            conjunction(part_condition.into_iter().chain(in_period)).unwrap_or_else(|| lit(true)),
        );
    }
    let plan = match is_timed {
        true => timeline.join(timeline.candidates()?, &[], timings)?,
        false => filter(rows.plan.clone(), selection.conditions.clone())?,
    };
    let columns = names.iter().map(|name| Ok(rows.value(&quote::identifier(name))?.alias(name)));
    let mut columns: Vec<_> = columns.collect::<DfResult<_>>()?;
    let mut amounts = Vec::new();
    for sql in measure.formula().parts().into_iter().filter_map(rows::argument) {
        let value = rows.value(&sql)?;
        amounts.extend(value.get_type(plan.schema().as_ref())?.is_numeric().then_some(value));
    }
    let size = |value| abs(cast(value, DataType::Float64));
    let amount = amounts.into_iter().reduce(|a, b| greatest(vec![size(a), size(b)]));
    columns.extend(amount.map(|amount| amount.alias("_amount")));
    project(filter(plan, Vec::from_iter(disjunction(parts)))?, columns)
}
