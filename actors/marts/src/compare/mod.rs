//! Explains the change of a metric between two periods by the groups that contribute most.
//!
//! The totals give the [`weights`] of the metric's parts. A group contributes the weighted change
//! of its own parts, so contributions add up wherever the parts do.

mod weights;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use bigdecimal::{BigDecimal, RoundingMode, Zero as _};
use futures::TryStreamExt as _;
use lakewright_metrics::question::{Bound, Period, Question};
use lakewright_metrics::{Definitions, Formula, Grain, KNOWN_AT, MISSING, Metric, Model, Part};
use lakewright_proto::{Error, Step, boxed, invalid, quote};
use lakewright_query::QuerySession;

use crate::omissions;
use crate::why::parse_instant;
use crate::why::text::{self, Row, sum};

/// The significant digits to which a floating-point metric is explained.
const FLOAT_DIGITS: i64 = 12;

/// A group that contributes to the change.
#[derive(Clone, Debug, Default)]
pub struct Contributor {
    /// The value of each dimension.
    pub key: Vec<Option<String>>,
    /// The group's own value of the metric in both periods.
    pub values: [Option<String>; 2],
    /// Its share of the change.
    pub amount: BigDecimal,
}

/// The change of a metric, to which `contributors`, `other` and `unattributed` add up.
#[derive(Clone, Debug, Default)]
pub struct Comparison {
    /// `MODEL.METRIC`.
    pub metric: String,
    /// The conditions that select both periods.
    pub periods: [String; 2],
    /// Their names.
    pub period_names: [String; 2],
    /// The dimensions of a group.
    pub by: Vec<String>,
    /// The metric in both periods.
    pub values: [Option<String>; 2],
    /// Their difference.
    pub change: BigDecimal,
    /// The largest contributors, in descending order.
    pub contributors: Vec<Contributor>,
    /// The number of contributors beyond the limit.
    pub other_groups: u64,
    /// Their total.
    pub other: BigDecimal,
    /// What belongs to no group.
    pub unattributed: BigDecimal,
    /// Warnings about the periods and the marts.
    pub notices: Vec<String>,
    /// The dimensions of a group that the user reads as null.
    pub masked: Vec<String>,
}

impl Comparison {
    /// Replaces the total of the base period (0) or of the other (1). The groups keep their values,
    /// so the difference is unattributed.
    pub fn replace_total(&mut self, side: usize, total: Option<String>) -> Result<(), Error> {
        let current = std::mem::replace(&mut self.values[side], total.clone());
        let totals = numbers(&[current, total])?;
        let difference = &totals[1] - &totals[0];
        let shift = if side == 0 { -difference } else { difference };
        self.change = sum(&self.change, &shift);
        self.unattributed = sum(&self.unattributed, &shift);
        Ok(())
    }
}

/// Compares a metric between two periods. Memory grows with the limit, not with the groups.
#[boxed]
pub async fn compare(
    session: &QuerySession,
    ask: &Question,
    limit: usize,
) -> Result<Comparison, Error> {
    let definitions = session.definitions_for(ask.first_metric()?)?;
    let (model, metric) = definitions.metric(ask.first_metric()?)?;
    let mut out = describe(&definitions, ask, session.present()?)?;
    let bound = ask.clone().bind_to(&definitions)?;
    let conditions = bound.conditions()?;
    let formula = weights::over_sums(&metric.formula).map_err(|aggregate| {
        invalid(format!(
            "metric {} uses {}, whose change cannot be divided among groups",
            metric.name,
            aggregate.name().to_uppercase()
        ))
        .advise("; compare the groups with `{}`", [Step::QueryMetric])
    })?;
    let parts = formula.parts();
    let (extended, measures) = with_parts(&definitions, model, metric, &parts);
    let session = session.with_definitions(extended)?;
    let [totals, groups] =
        [&[][..], &out.by[..]].map(|by| statement(model, &measures, by, &out.periods, &conditions));
    let totals = session.plan(&totals).await?;
    let groups = session.plan(&groups).await?;
    let passport = session.passport(&groups).await?;
    out.notices.extend(passport.notices);
    out.masked = passport.masked.into_iter().filter(|name| out.by.contains(name)).collect();
    let is_float = session.schema(&totals).await?.field(1).data_type().is_floating();
    let rows: Vec<Row> = text::run(&session, totals).await?.try_collect().await?;
    let mut totals = [0, 1].map(|_| vec![BigDecimal::zero(); parts.len()]);
    for row in &rows {
        out.values[side(row)].clone_from(&row[1]);
        if let Some(count) = row[2].as_deref().filter(|count| count.parse() != Ok(0.0_f64)) {
            let period = &out.periods[side(row)];
            if row[1].is_none() {
                Box::pin(require_rates(&session, &bound, period)).await?;
            }
            out.notices.push(format!("rows without a value are left out for {period}: {count}"));
        }
        totals[side(row)] = numbers(&row[3..])?;
    }
    // A sum of no rows counts as zero, but any other null is unknown.
    let is_known = formula.is_sum() || out.values.iter().all(Option::is_some);
    let Some(weighted) = weights::weigh(&formula, &parts, &totals).filter(|_| is_known) else {
        let [before, after] = out.values.map(|value| value.unwrap_or_else(|| "null".to_owned()));
        return Err(invalid(format!(
            "metric {} is {before} for {} and {after} for {}; it lacks a value or a denominator in \
             one of them, so it has no change to explain",
            metric.name, out.periods[0], out.periods[1]
        )));
    };
    for (period, _) in out.periods.iter().zip(&out.values).filter(|(_, value)| value.is_none()) {
        out.notices
            .push(format!("{} has no value for {period}, which counts as zero", metric.name));
    }
    let values = numbers(&out.values)?;
    let places = decimal_places(&values, is_float);
    out.change = round(&(&values[1] - &values[0]), places);
    let mut ranking = Ranking { limit, places, ..Ranking::default() };
    let mut rows = text::run(&session, groups).await?;
    let mut group = Contributor::default();
    while let Some(mut row) = rows.try_next().await? {
        let key = row.split_off(1 + measures.len());
        if key != group.key {
            ranking
                .add(std::mem::replace(&mut group, Contributor { key, ..Contributor::default() }));
        }
        let amount: BigDecimal =
            numbers(&row[3..])?.iter().zip(&weighted.weights).map(|(n, w)| n * w).sum();
        group.amount += if side(&row) == 0 { -amount } else { amount };
        group.values[side(&row)].clone_from(&row[1]);
    }
    ranking.add(group);
    ranking.finish(&(&values[1] - &values[0]), is_float, &mut out);
    Ok(out)
}

/// Fails if the metric is null in a period for lack of an exchange rate, which is not zero.
async fn require_rates(session: &QuerySession, ask: &Bound, period: &str) -> Result<(), Error> {
    let mut ask = ask.clone();
    ask.question.by.clear();
    ask.question.conditions.push(period.to_owned());
    let omitted = omissions::find(session, &ask).await?;
    match omitted.list.iter().find(|omission| omission.is_unknown()) {
        Some(omission) => Err(invalid(format!("for {period}, {omission}"))
            .advise("; add the rates with `{}`, or filter out those amounts", [Step::AddRates])),
        None => Ok(()),
    }
}

/// Validates a question, and returns its comparison without figures.
fn describe(definitions: &Definitions, ask: &Question, now: i64) -> Result<Comparison, Error> {
    let (model, metric) = definitions.metric(ask.first_metric()?)?;
    let calendar = &definitions.calendar;
    let periods = ask.comparison.clone().unwrap_or_default();
    let to = Period::parse(&periods.to, calendar)?;
    let from = if periods.from.is_empty() {
        to.previous()
    } else {
        Period::parse(&periods.from, calendar)?
    };
    let is_group = |name: &String| {
        Grain::by_name(name).is_none() && name != KNOWN_AT && model.time.as_ref() != Some(name)
    };
    let mut by = ask.by.clone();
    if by.is_empty() {
        by.extend(
            metric.dimensions.iter().find(|name| is_group(name) && *name != "tenant_id").cloned(),
        );
    }
    let available = metric.dimensions.join(", ");
    if by.is_empty() || !by.iter().all(is_group) {
        return Err(invalid(format!(
            "contributors need a dimension other than time; metric {} has: {available}",
            metric.name
        )));
    }
    for name in by.iter().map(String::as_str).chain([from.grain.name(), to.grain.name()]) {
        if !metric.allows(name) {
            return Err(invalid(format!(
                "{name} is not a dimension of metric {}; available: {available}",
                metric.name
            )));
        }
    }
    let is_open =
        |p: &Period| parse_instant(&p.end().to_string(), calendar).is_ok_and(|end| end > now);
    let open = [from, to].into_iter().filter(is_open);
    Ok(Comparison {
        metric: format!("{}.{}", model.name, metric.name),
        periods: [from, to].map(Period::condition),
        period_names: [from, to].map(Period::name),
        notices: open.map(|p| format!("the period {} has not ended", p.condition())).collect(),
        by,
        ..Comparison::default()
    })
}

/// Returns definitions in which each part is a metric, and the names of the metric, its count of
/// omitted rows and its parts.
fn with_parts(
    definitions: &Definitions,
    model: &Model,
    metric: &Metric,
    parts: &[&Part],
) -> (Arc<Definitions>, Vec<String>) {
    let mut extended = definitions.clone();
    let mut names = vec![metric.name.clone(), format!("{}{MISSING}", metric.name)];
    for extended_model in extended.models.iter_mut().filter(|defined| defined.name == model.name) {
        for (at, part) in parts.iter().enumerate() {
            let name = format!("part__{at}");
            let formula = Formula::Part(Part::clone(part));
            names.push(name.clone());
            Arc::make_mut(extended_model).metrics.push(Metric {
                name,
                formula,
                timing: part.timing,
                ..metric.clone()
            });
        }
    }
    (Arc::new(extended), names)
}

/// Returns the query for the period's number, the measures and the key of each group, by key.
fn statement(
    model: &Model,
    measures: &[String],
    by: &[String],
    periods: &[String; 2],
    filters: &[String],
) -> String {
    let keys: Vec<String> = by.iter().map(|name| quote::identifier(name)).collect();
    let measures =
        measures.iter().map(|name| format!("MEASURE({0}) AS {0}", quote::identifier(name)));
    let columns = measures.chain(keys.clone()).collect::<Vec<_>>().join(", ");
    let filters = filters.iter().map(|sql| format!(" AND {sql}")).collect::<Vec<_>>().concat();
    let clause = |name: &str| {
        if by.is_empty() { String::new() } else { format!("{name} {}", keys.join(", ")) }
    };
    let model = quote::identifier(&model.name);
    let group = clause("GROUP BY");
    let [from, to] = [0, 1].map(|side: usize| {
        let period = &periods[side];
        format!("SELECT {side} AS period__, {columns} FROM metrics.{model} WHERE {period}{filters} {group}")
    });
    format!("{from} UNION ALL {to} {}", clause("ORDER BY"))
}

fn side(row: &Row) -> usize {
    usize::from(row[0].as_deref() == Some("1"))
}

fn numbers(cells: &[Option<String>]) -> Result<Vec<BigDecimal>, Error> {
    cells.iter().map(|cell| text::number(cell.as_deref().unwrap_or("0"))).collect()
}

fn decimal_places(values: &[BigDecimal], is_float: bool) -> i64 {
    if !is_float {
        return values.iter().map(BigDecimal::fractional_digit_count).max().unwrap_or_default();
    }
    let whole = values
        .iter()
        .filter(|v| !v.is_zero())
        .map(|v| v.digits() as i64 - v.fractional_digit_count());
    (FLOAT_DIGITS - whole.max().unwrap_or_default()).max(0)
}

fn round(number: &BigDecimal, places: i64) -> BigDecimal {
    number.with_scale_round(places, RoundingMode::HalfEven)
}

/// The largest contributors so far.
#[derive(Default)]
struct Ranking {
    limit: usize,
    places: i64,
    largest: BTreeMap<(Reverse<BigDecimal>, Row), Contributor>,
    others: u64,
    /// The unrounded sum of all contributions.
    total: BigDecimal,
}

impl Ranking {
    fn add(&mut self, mut group: Contributor) {
        self.total += &group.amount;
        // A repeating weight leaves a tiny amount where the exact one is zero.
        if round(&group.amount, self.places + FLOAT_DIGITS).is_zero() {
            return;
        }
        group.amount = round(&group.amount, self.places);
        self.largest.insert((Reverse(group.amount.abs()), group.key.clone()), group);
        if self.largest.len() > self.limit {
            self.largest.pop_last();
            self.others += 1;
        }
    }

    /// Stores the amounts. Rounding differences go to `other`, or else to the largest contributor.
    fn finish(self, change: &BigDecimal, is_float: bool, out: &mut Comparison) {
        out.contributors = self.largest.into_values().collect();
        out.other_groups = self.others;
        out.unattributed = round(&(change - &self.total), self.places);
        let listed: BigDecimal = out.contributors.iter().map(|group| &group.amount).sum();
        let rest = round(&(&out.change - &out.unattributed - listed), self.places);
        match out.contributors.first_mut().filter(|_| self.others == 0) {
            Some(largest) => largest.amount = sum(&largest.amount, &rest),
            None => out.other = rest,
        }
        if is_float {
            let listed = out.contributors.iter_mut().map(|group| &mut group.amount);
            for amount in listed.chain([&mut out.change, &mut out.other, &mut out.unattributed]) {
                *amount = amount.normalized();
            }
        }
    }
}
