//! Plans the rows of a model, with only the columns and joins that a query needs.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::tree_node::{Transformed, TreeNode as _, TreeNodeRecursion};
use datafusion::common::{Column, ScalarValue, internal_datafusion_err, plan_err};
use datafusion::datasource::provider_as_source;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::utils::merge_schema;
use datafusion::logical_expr::{
    Expr, ExprSchemable as _, LogicalPlan, LogicalPlanBuilder, Volatility, ident, lit,
};
use lakewright_metrics::{Formula, Grain, Join, KNOWN_AT, Model, ORDER, Part, RateCheck};
use lakewright_proto::{Error, Layer, quote};
use lakewright_sql::declared::dates;
use lakewright_storage::table::evolve::has_dates;
use lakewright_storage::table::stored_schema::decode_schema;

use super::formula::Measure;
use super::functions::single_match;
use super::plans::{intern, outputs, project, unaliased};
use super::provider::no_model;
use super::selection::Selection;
use super::time::calendar::Period;
use crate::execution::failure::external;
use crate::planning::access::applied;
use crate::planning::known_at;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::relation::Relation;
use crate::relations::scope::Scope;
use crate::relations::scope::search;

/// The column that has the first day of the step in which a row's time falls.
pub(super) const STEP: &str = "__step";
const TIME: &str = "__time";
/// The alias of a joined table, followed by the join's position.
const JOIN: &str = "__join";
const MATCHES: &str = "__matches";

/// The columns to compute for each row.
#[derive(Debug, Default)]
pub(super) struct Needs {
    /// Dimensions, grains, `known_at` and [`STEP`].
    pub(super) columns: BTreeSet<String>,
    /// SQL expressions.
    pub(super) values: Vec<String>,
    /// What parts read from other models, by name.
    pub(super) others: BTreeMap<String, Needs>,
}

impl Needs {
    /// Asks for all dimensions and the time.
    pub(super) fn dimensions(model: &Model) -> Self {
        let columns = model.dimensions.iter().cloned().chain([STEP.to_owned()]).collect();
        Self { columns, ..Self::default() }
    }

    /// Adds the inputs of a measure, including those that show whether it is unknown.
    pub(super) fn add_measure(&mut self, measure: Measure<'_>) {
        self.add(measure.formula());
        if let Some(formula) = measure.lacks_rate() {
            self.add(formula);
        }
    }

    /// Adds the inputs of a formula.
    pub(super) fn add(&mut self, formula: &Formula) {
        let is_timed = formula.parts().iter().any(|part| !part.timing.is_plain());
        for part in formula.parts() {
            let needs = match &part.model {
                Some(name) => self
                    .others
                    .entry(name.clone())
                    .or_insert_with(|| Self { columns: self.columns.clone(), ..Self::default() }),
                None => &mut *self,
            };
            for sql in [argument(part), condition(part), joined_row(part)].into_iter().flatten() {
                intern(&mut needs.values, sql);
            }
            if is_timed {
                needs.columns.insert(STEP.to_owned());
            }
        }
    }

    fn time<'a>(&self, model: &'a Model) -> Option<&'a String> {
        let has_grain = model.grains.iter().any(|grain| self.columns.contains(grain.name()));
        model.time.as_ref().filter(|_| has_grain || self.columns.contains(STEP))
    }
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

/// Returns the SQL of the value that a part aggregates.
pub(super) fn argument(part: &Part) -> Option<String> {
    let argument = part.argument.as_ref()?;
    Some(match &part.filter {
        // The condition may protect the argument, as in `SUM(a / b) WHERE b <> 0`.
        Some(filter) if !argument.chars().all(|c| is_word(c) || c == '"') => {
            format!("CASE WHEN ({filter}) THEN ({argument}) END")
        }
        _ => argument.clone(),
    })
}

/// Returns the SQL that is true for the rows that a part aggregates.
pub(super) fn condition(part: &Part) -> Option<String> {
    part.filter.as_ref().map(|filter| format!("({filter}) IS TRUE"))
}

/// Returns the SQL that identifies the joined row from which a part's value comes.
pub(super) fn joined_row(part: &Part) -> Option<String> {
    let text = |column: &String| format!("CAST({} AS TEXT)", quote::identifier(column));
    let key: Vec<String> = part.joined.as_ref()?.key.iter().map(text).collect();
    Some(format!(
        "CASE WHEN ({}) IS NOT NULL THEN {} END",
        argument(part)?,
        key.join(" || chr(31) || ")
    ))
}

/// A model's rows.
pub(super) struct Rows {
    pub(super) plan: LogicalPlan,
    /// The SQL of the plan's first columns.
    values: Vec<String>,
    pub(super) model: Arc<Model>,
    /// The rows of the other models that parts read.
    others: Vec<Rows>,
}

impl Rows {
    /// Plans the rows of a model, and of the other models that are needed.
    pub(super) async fn new(
        planner: &Planner,
        model: &Arc<Model>,
        needs: &Needs,
        instant: Option<i64>,
    ) -> DfResult<Self> {
        let mut others = Vec::new();
        for (name, needs) in &needs.others {
            let all = super::current_definitions(&planner.scope).map_err(external)?;
            let model = Arc::clone(all.model(name).ok_or_else(|| external(no_model(&all, name)))?);
            let plan = select(planner, &model, needs, instant).await?;
            others.push(Self { plan, values: needs.values.clone(), model, others: Vec::new() });
        }
        let plan = select(planner, model, needs, instant).await?;
        Ok(Self { plan, values: needs.values.clone(), model: Arc::clone(model), others })
    }

    /// Returns the rows of another model, or these for `None`.
    pub(super) fn of(&self, model: Option<&str>) -> DfResult<&Self> {
        let Some(name) = model else { return Ok(self) };
        let model_rows = self.others.iter().find(|rows| rows.model.name == name);
        model_rows.ok_or_else(|| internal_datafusion_err!("model {name} was not selected"))
    }

    /// Returns the column that has the value of an SQL expression.
    pub(super) fn value(&self, sql: &str) -> DfResult<Expr> {
        let at = self.values.iter().position(|value| value == sql);
        let at = at.ok_or_else(|| internal_datafusion_err!("{sql} was not selected"))?;
        Ok(Expr::from(self.plan.schema().qualified_field(at)))
    }
}

/// Plans the rows under the selection's alias. The selection's conditions are not applied.
pub(super) async fn plan(
    planner: &Planner,
    selection: &Selection,
    needs: &Needs,
    instant: Option<i64>,
) -> DfResult<Rows> {
    let mut rows = Box::pin(Rows::new(planner, &selection.table.model, needs, instant)).await?;
    for (other, needs) in rows.others.iter_mut().zip(needs.others.values()) {
        other.plan = with_time(planner, selection, other, needs, instant)?;
    }
    rows.plan = with_time(planner, selection, &rows, needs, instant)?;
    Ok(rows)
}

/// Adds the grains, `known_at` and the selection's alias.
fn with_time(
    planner: &Planner,
    selection: &Selection,
    rows: &Rows,
    needs: &Needs,
    instant: Option<i64>,
) -> DfResult<LogicalPlan> {
    let model = &rows.model;
    let calendar = &selection.table.calendar;
    let mut plan = rows.plan.clone();
    let mut columns = outputs(&plan);
    if let Some(time) = needs.time(model) {
        let mut step = ident(TIME);
        let period = Period::new(model.step.unwrap_or(Grain::Day), calendar);
        if step.get_type(plan.schema().as_ref())? != DataType::Date32 {
            let packs = planner.scope.packs().map_err(|e| external(Error::from(e)))?;
            // A mart's periods start at midnight UTC, which is the previous day further west.
            let is_period = (model.step.is_some() || model.key.contains(time))
                && model.time_sql.is_none()
                && packs.iter().any(|pack| pack.mart(Layer::Gold, &model.table).is_some())
                && !mart_has_dates(&planner.scope, &model.table, time).map_err(external)?;
            step = period.of(step, if is_period { "UTC" } else { &calendar.zone });
        } else if period.grain != Grain::Day {
            step = period.of(step, "UTC");
        }
        for grain in model.grains.iter().filter(|grain| needs.columns.contains(grain.name())) {
            columns.push(period.widen(step.clone(), *grain).alias(grain.name()));
        }
        columns.push(step.alias(STEP));
    }
    if needs.columns.contains(KNOWN_AT) {
        let now = planner.state.execution_props().query_execution_start_time;
        let at = instant.or(now.map(|now| now.timestamp_micros()));
        columns
            .push(lit(ScalarValue::TimestampMicrosecond(at, Some("UTC".into()))).alias(KNOWN_AT));
    }
    if columns.len() > plan.schema().fields().len() {
        plan = project(plan, columns)?;
    }
    LogicalPlanBuilder::from(plan).alias(selection.alias.clone())?.build()
}

/// Returns whether the midnights of a mart's column are read in the calendar's zone.
fn mart_has_dates(scope: &Scope, mart: &str, column: &str) -> Result<bool, Error> {
    let Some(table) = scope.find(Layer::Gold, mart)? else { return Ok(false) };
    let schema = decode_schema(&table.name, &table.schema_ipc)?;
    Ok(schema.field_with_name(column).is_ok_and(has_dates))
}

/// Plans the values, the dimensions and the time of each row, for use in a plan of `reader`.
pub(super) async fn select(
    reader: &Planner,
    model: &Model,
    needs: &Needs,
    instant: Option<i64>,
) -> DfResult<LogicalPlan> {
    let planner = model_planner(&reader.scope, model).map_err(external)?;
    if planner.scope.access.rights.is_some() {
        let mut inputs = Needs { values: needs.values.clone(), ..Needs::default() };
        inputs.columns.extend(needs.time(model).map(|_| STEP.to_owned()));
        let sql = statement(&model.reading(&needs.columns), &inputs, &[]);
        Box::pin(applied::require_unmasked(&planner, model.defined_name(), &sql))
            .await
            .map_err(external)?;
    }
    let sql = statement(&model.reading(&needs.columns), needs, &planner.scope.access.withheld);
    let plan = planner.logical_plan(&sql).await.map_err(external)?;
    if let Some(time) = needs.time(model) {
        let of = plan.schema().field_with_unqualified_name(TIME)?.data_type();
        if !matches!(of, DataType::Date32 | DataType::Timestamp(..)) {
            return plan_err!("time column {time} must be a date or a timestamp, but is {of}");
        }
    }
    require_scalars(&plan)?;
    let plan = check_matches(plan, model)?;
    let mut plan = super::expand_metrics(&planner, plan).await.map_err(external)?.plan().clone();
    if instant.is_some() {
        plan = known_at::fix_now(&planner, plan).map_err(external)?;
    }
    if planner.scope.session_settings.zone == reader.scope.session_settings.zone
        || !depends_on_zone(&plan)?
    {
        return Ok(plan);
    }
    let rows = Relation::isolated(&planner, Planned::new(plan)).await.map_err(external)?;
    let scan = LogicalPlanBuilder::scan("__rows", provider_as_source(rows.provider()), None)?;
    let columns = scan.schema().columns().into_iter();
    project(scan.build()?, columns.map(|c| Expr::Column(c.clone()).alias(c.name)).collect())
}

/// Rejects a value that would change the number of rows, and with it every other metric.
fn require_scalars(plan: &LogicalPlan) -> DfResult<()> {
    match plan {
        LogicalPlan::Projection(projection) => require_scalars(&projection.input),
        LogicalPlan::Aggregate(_) | LogicalPlan::Unnest(_) => plan_err!(
            "an argument or condition must have one value per row; move aggregates and \
             set-returning functions to a mart"
        ),
        _ => Ok(()),
    }
}

/// Returns a session in which a model's SQL means the same for every reader.
fn model_planner(reader: &Scope, model: &Model) -> Result<Planner, Error> {
    let mut others = super::current_definitions(reader)?.as_ref().clone();
    // A model that reads itself through a mart must fail instead of recursing.
    others.models.retain(|other| other.name != model.defined_name());
    let mut scope = reader.clone();
    let zone = &others.calendar.zone;
    Arc::make_mut(&mut scope.session_settings).zone = (zone != "UTC").then(|| zone.as_str().into());
    scope.access.enter_model(model)?;
    scope.search = search(None);
    scope.definitions = Some(Arc::new(others));
    let packs = scope.packs()?;
    scope.overlay.pack =
        packs.iter().find(|loaded| loaded.pack.name() == model.origin.pack).cloned();
    Planner::of(&scope)
}

fn table_name(schema: Option<&String>, table: &str) -> String {
    schema.map_or_else(
        || quote::identifier(table),
        |schema| format!("{}.{}", quote::identifier(schema), quote::identifier(table)),
    )
}

fn statement(model: &Model, needs: &Needs, withheld: &[String]) -> String {
    let values = needs.values.iter().enumerate();
    let mut items: Vec<String> =
        values.map(|(at, sql)| format!("({sql}) AS __value{at}")).collect();
    let value = |name: &str| {
        let sql = model.expression(name).cloned().unwrap_or_else(|| quote::identifier(name));
        match withheld.iter().any(|column| mentions(&sql, column)) {
            true => format!("CASE WHEN false THEN ({sql}) END"),
            false => sql,
        }
    };
    for name in model.dimensions.iter().filter(|name| needs.columns.contains(*name)) {
        items.push(format!("{} AS {}", value(name), quote::identifier(name)));
    }
    for (name, listed) in model.ordered() {
        let column = format!("{name}{ORDER}");
        if needs.columns.contains(&column) {
            items.push(format!(
                "{} AS {}",
                position(&value(name), listed),
                quote::identifier(&column)
            ));
        }
    }
    if let Some(time) = needs.time(model) {
        items.push(format!("{} AS {TIME}", model.time_sql.clone().unwrap_or_else(|| value(time))));
    }
    let items = if items.is_empty() { "1 AS __row".to_owned() } else { items.join(", ") };
    let mut rest = model.filter.as_ref().map(|sql| format!(" WHERE ({sql})")).unwrap_or_default();
    // Last to first, because a join may need a column of an earlier one.
    for (at, join) in model.joins.iter().enumerate().rev() {
        if join.take.iter().any(|(name, _)| mentions(&items, name) || mentions(&rest, name)) {
            rest.insert_str(0, &join_clause(join, at));
        }
    }
    for check in model.rate_checks.iter().filter(|check| mentions(&items, &check.name)) {
        rest.insert_str(0, &check_clause(check));
    }
    format!("SELECT {items} FROM {}{rest}", table_name(model.schema.as_ref(), &model.table))
}

/// Returns the SQL for a value's 1-based position in a list. All other values follow it.
fn position(value: &str, listed: &[String]) -> String {
    let case =
        |(at, text): (usize, &String)| format!("WHEN {} THEN {}", quote::literal(text), at + 1);
    let cases: Vec<String> = listed.iter().enumerate().map(case).collect();
    format!(
        "CAST(CASE CAST({value} AS TEXT) {} ELSE {} END AS BIGINT)",
        cases.join(" "),
        listed.len() + 1
    )
}

/// Returns whether SQL may refer to a column.
fn mentions(sql: &str, column: &str) -> bool {
    sql.contains(&quote::identifier(column))
        || sql.split(|c| !is_word(c)).any(|word| word.eq_ignore_ascii_case(column))
}

/// Joins a table that is grouped by the join key, so that rows cannot multiply.
fn join_clause(join: &Join, at: usize) -> String {
    let mut items = Vec::new();
    let mut keys = Vec::new();
    let mut on = Vec::new();
    for (key, (joined_column, model_column)) in join.on.iter().enumerate() {
        items.push(format!("t.{} AS __on{at}_{key}", quote::identifier(joined_column)));
        keys.push(format!("t.{}", quote::identifier(joined_column)));
        on.push(format!("{} = __on{at}_{key}", quote::identifier(model_column)));
    }
    for (name, joined_column) in &join.take {
        items.push(format!(
            "min(t.{}) AS {}",
            quote::identifier(joined_column),
            quote::identifier(name)
        ));
    }
    format!(
        " LEFT JOIN (SELECT {}, count(*) AS {MATCHES}{at} FROM {} AS t GROUP BY {}) AS {JOIN}{at} ON {}",
        items.join(", "),
        table_name(join.schema.as_ref(), &join.table),
        keys.join(", "),
        on.join(" AND ")
    )
}

/// Joins the one row of a check.
fn check_clause(check: &RateCheck) -> String {
    let RateCheck { name, schema, table, currency } = check;
    let rows = format!("SELECT {currency} AS code FROM {}", table_name(schema.as_ref(), table));
    format!(" CROSS JOIN (SELECT min(code) AS {name} FROM ({rows}) AS amounts) AS {name}_row")
}

/// Makes each use of a joined column fail for a row that has several matches.
fn check_matches(plan: LogicalPlan, model: &Model) -> DfResult<LogicalPlan> {
    let checked = |expr: &Expr| {
        let Expr::Column(column) = expr else { return None };
        let at: usize = column.relation.as_ref()?.table().strip_prefix(JOIN)?.parse().ok()?;
        let join = model.joins.get(at)?;
        join.take.iter().find(|(name, _)| *name == column.name)?;
        let keys: Vec<&str> =
            join.on.iter().map(|(joined_column, _)| joined_column.as_str()).collect();
        let message = format!(
            "a row of model {} matches more than one row of {} on ({}); remove the duplicates, or \
             join on a unique key in {}",
            model.name,
            join.table,
            keys.join(", "),
            model.origin
        );
        let matches = Column::new(column.relation.clone(), format!("{MATCHES}{at}"));
        Some(single_match(expr.clone(), Expr::Column(matches), message))
    };
    let replace = |e: Expr| Ok(checked(&e).map_or(Transformed::no(e), Transformed::yes));
    let replaced = plan.transform_up(|node| {
        let is_projection = matches!(node, LogicalPlan::Projection(_));
        node.map_expressions(|e| {
            match &e {
                // The planner drops an alias that repeats the column's name.
                Expr::Column(column) if is_projection => Ok(match checked(&e) {
                    Some(new) => {
                        Transformed::yes(new.alias_qualified(column.relation.clone(), &column.name))
                    }
                    None => Transformed::no(e),
                }),
                _ => e.transform_up(replace),
            }
        })
    });
    Ok(replaced?.data)
}

/// Returns whether a plan computes with timestamps, so that the session's zone may affect it.
fn depends_on_zone(plan: &LogicalPlan) -> DfResult<bool> {
    let mut uses_zone = false;
    plan.apply_with_subqueries(|node| {
        uses_zone |= dates::are_scanned(node);
        let schema = merge_schema(&node.inputs());
        let is_zoned = |e: &Expr| {
            Ok(matches!(e.get_type(&schema), Ok(DataType::Timestamp(_, Some(_))))
                || matches!(e, Expr::ScalarFunction(f) if f.func.signature().volatility == Volatility::Stable))
        };
        node.apply_expressions(|e| {
            uses_zone |= !matches!(unaliased(e), Expr::Column(_)) && e.exists(is_zoned)?;
            Ok(TreeNodeRecursion::Continue)
        })
    })?;
    Ok(uses_zone)
}
