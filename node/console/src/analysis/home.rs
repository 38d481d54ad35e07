//! The home page's pipeline funnel and MRR bridge.

use askama::Template;
use chrono::NaiveDate;
use lakewright_api::admin as pb;
use lakewright_metrics::question::{Bound, Measure, Period, Question, Sort};
use lakewright_metrics::{Format, Grain};
use lakewright_proto::Action;
use tonic::Code;

use super::ask::{add_omissions, answer, bind};
use super::chart::bars::{Bar, Bars, Style};
use super::chart::compact;
use super::result::passport::Passport;
use super::result::{select, ResultSet, Row};
use super::{catalog, Link};
use crate::web::{fmt, Context, Error, Result};

const STAGES: [(&str, &str); 6] = [
    ("prospect", "Prospect"),
    ("qualified", "Qualified"),
    ("technical_validation", "Technical validation"),
    ("business_validation", "Business validation"),
    ("committed", "Committed"),
    ("launched", "Launched"),
];

const STAGE: &str = "lifecycle_stage";
const STATUS: &str = "deal_status";
const OPEN_VALUE: &str = "total_pipeline_value";
const WON_VALUE: &str = "won_value";
const COUNT: &str = "opportunity_count";

/// The label and metric of each step of the bridge.
const STEPS: [(&str, &str); 8] = [
    ("Opening", "opening_mrr"),
    ("New", "new_mrr"),
    ("Expansion", "expansion_mrr"),
    ("Reactivation", "reactivation_mrr"),
    ("Contraction", "contraction_mrr"),
    ("Churn", "churned_mrr"),
    ("Exchange rates", "fx_mrr"),
    ("Closing", "mrr"),
];
const BRIDGE_MONTHS: usize = 12;

struct Card {
    title: &'static str,
    /// The question that `figure` answers.
    source: Link,
    is_bridge: bool,
    figure: String,
    caption: String,
    chart: Bars,
    note: String,
    passport: Passport,
}

#[derive(Default, Template)]
#[template(path = "analysis/parts/home.html")]
struct Charts {
    cards: Vec<Card>,
    can_compare: bool,
    /// The title of each card that cannot be computed, and the reason.
    errors: Vec<(&'static str, String)>,
}

/// Returns the charts as HTML, which is empty unless their marts have rows.
pub(crate) async fn home_charts(cx: &Context) -> Result<String> {
    let tables = catalog::tables(cx, pb::Layer::Gold).await?;
    let (pipeline, revenue) =
        futures::join!(Box::pin(funnel(cx, &tables)), Box::pin(bridge(cx, &tables)));
    let mut charts = Charts { can_compare: cx.can(Action::CompareMetrics), ..Charts::default() };
    for (title, card) in [("Pipeline funnel", pipeline), ("MRR bridge", revenue)] {
        match card {
            Ok(card) => charts.cards.extend(card),
            Err(e) if !cx.can(Action::QueryData) && is_unavailable(&e) => {}
            Err(e) => charts.errors.push((title, e.message)),
        }
    }
    Ok(charts.render()?.trim().to_owned())
}

/// Returns whether a metric is not granted, not defined, or without a built mart.
fn is_unavailable(e: &Error) -> bool {
    matches!(e.code, Code::PermissionDenied | Code::NotFound | Code::InvalidArgument)
}

/// Binds the headline of a card, once its mart has rows. A viewer needs only the metric.
async fn headline(
    cx: &Context,
    tables: &[pb::Table],
    mart: &str,
    model: &str,
    metric: &str,
) -> Result<Option<Bound>> {
    let table = tables.iter().find(|table| table.name == mart);
    if table.is_none() && cx.can(Action::ReadAlerts) {
        let request = pb::ListOpenAlertsRequest {
            tenant: cx.tenant(),
            include_older: false,
            ..Default::default()
        };
        let alerts = cx.admin().list_open_alerts(request).await?.into_inner().alerts;
        if alerts.iter().any(|alert| alert.kind == "mart_failed" && alert.subject == mart) {
            return Err(Error::invalid(format!("the build of {mart} failed, as described above")));
        }
    }
    let has_rows = table.is_some_and(|table| table.rows > 0);
    if !has_rows && cx.can(Action::QueryData) {
        // The card appears with the mart's first rows.
        let version = tables.iter().map(|table| table.version).max().unwrap_or_default();
        cx.session.reads.add(version, format!("gold.{mart}"));
    }
    let is_shown = match cx.can(Action::QueryData) {
        true => has_rows,
        false => catalog::metrics(cx).await?.models.iter().any(|granted| granted.name == model),
    };
    if has_rows && !is_shown {
        let message = format!("you can read {mart}, but not its metrics; ask an administrator to share metrics.{model}");
        return Err(Error { code: Code::FailedPrecondition, message });
    } else if !is_shown {
        return Ok(None);
    }
    match bind(cx, Question::of([format!("{model}.{metric}")])).await {
        Err(e) if e.code == Code::NotFound => Err(Error::not_found(format!(
            "column {metric} of metrics.{model} does not exist; the latest aws-partner pack has it"
        ))),
        bound => bound.map(Some),
    }
}

fn link(ask: &Bound) -> Link {
    Link { text: ask.words(), href: ask.question.address() }
}

/// Adds up a column in hundredths, so that the bridge is exact.
fn cents<'a>(
    result: &ResultSet,
    rows: impl IntoIterator<Item = &'a Row>,
    column: &str,
) -> Result<i64> {
    let format = Format::parse("0.00").map_err(Error::internal)?;
    let mut values = rows.into_iter().filter_map(|row| result.get(row, column));
    let total = values.try_fold(0_i64, |sum, text| {
        sum.checked_add(format.apply(text).replace('.', "").parse().ok()?)
    });
    total.ok_or_else(|| {
        Error::invalid(format!(
            "{column} is too large to be real; check the largest amounts at the source"
        ))
    })
}

fn count<'a>(result: &ResultSet, rows: impl IntoIterator<Item = &'a Row>, column: &str) -> u64 {
    rows.into_iter().filter_map(|row| result.get(row, column)?.parse::<u64>().ok()).sum()
}

/// Returns the row of a group.
fn group<'a>(result: &'a ResultSet, key: &str) -> Option<&'a Row> {
    result.rows.iter().find(|row| row[0].as_deref() == Some(key))
}

fn dollars(cents: i64) -> String {
    let (sign, cents) = (if cents < 0 { "−" } else { "" }, cents.unsigned_abs());
    format!("{sign}${}.{:02}", fmt::count(cents / 100), cents % 100)
}

fn compact_dollars(cents: i64) -> String {
    format!("{}${}", if cents < 0 { "−" } else { "" }, compact(cents.unsigned_abs() as f64 / 100.0))
}

/// A question whose first metric counts by one dimension, with its answer.
struct Counts {
    ask: Bound,
    result: ResultSet,
}

impl Counts {
    /// Returns `None` if an older pack or a viewer's grants do not allow the question.
    async fn by(cx: &Context, metric: &str, dimension: &str) -> Result<Option<Self>> {
        let counted = async {
            let ask = bind(cx, Question::of([metric]).grouped_by(dimension)).await?;
            Ok::<_, Error>(Self { result: answer(cx, &ask).await?, ask })
        };
        match Box::pin(counted).await {
            Err(e) if is_unavailable(&e) => Ok(None),
            counted => counted.map(Some),
        }
    }

    fn of(&self, key: &str) -> u64 {
        count(&self.result, group(&self.result, key), &self.ask.metrics[0].name)
    }

    /// Links to the records behind a count, or else to its question.
    fn href(&self, key: &str) -> String {
        let cell = self.ask.cell(&self.ask.metrics[0].name, &[Some(key.to_owned())]);
        if self.result.passport.can_trace() {
            cell.trace_address()
        } else {
            cell.address()
        }
    }
}

async fn funnel(cx: &Context, tables: &[pb::Table]) -> Result<Option<Card>> {
    let Some(open) = headline(cx, tables, "pipeline_mart", "opportunities", OPEN_VALUE).await?
    else {
        return Ok(None);
    };
    let ask = open.with(|_| Question::of([COUNT, OPEN_VALUE, WON_VALUE]).grouped_by(STAGE))?;
    let current = Counts { result: answer(cx, &ask).await?, ask };
    if current.result.rows.is_empty() {
        return Ok(None);
    }
    let reached = Counts::by(cx, "pipeline.stages_reached", STAGE).await?;
    let statuses = Counts::by(cx, &current.ask.question.metrics[0], STATUS).await?;
    let (result, drawn) = (&current.result, reached.as_ref().unwrap_or(&current));
    let (mut bars, mut other) =
        (Vec::new(), count(result, &result.rows, COUNT) - current.of("closed_lost"));
    for (stage, label) in STAGES {
        let (row, now, length) = (group(result, stage), current.of(stage), drawn.of(stage));
        let worth = cents(result, row, OPEN_VALUE)?.saturating_add(cents(result, row, WON_VALUE)?);
        other -= now;
        let history = reached
            .as_ref()
            .map(|_| format!("{} entered it or a later stage, ", fmt::count(length)));
        bars.push(Bar {
            label: label.to_owned(),
            from: 0.0,
            to: length as f64,
            value: compact(length as f64),
            title: format!(
                "{label}: {}{} there now, worth {}",
                history.unwrap_or_default(),
                fmt::count(now),
                dollars(worth)
            ),
            class: if stage == "launched" { "gain" } else { "series-1" }.to_owned(),
            href: drawn.href(stage),
        });
    }
    let (title, mut note) = match reached {
        Some(_) => ("Pipeline funnel", "Opportunities that have reached each stage.".to_owned()),
        None => ("Pipeline by stage", "Opportunities that are now in each stage.".to_owned()),
    };
    let [lost, rejected] =
        ["lost", "rejected"].map(|status| statuses.as_ref().map_or(0, |all| all.of(status)));
    for (what, count) in [("Lost", lost), ("Rejected by AWS", rejected), ("In other stages", other)]
    {
        if count > 0 {
            note.push_str(&format!(" {what}: {}.", fmt::count(count)));
        }
    }
    let mut passport = result.passport.clone();
    let further =
        drawn.result.passport.notices.iter().filter(|n| !result.passport.notices.contains(n));
    passport.notices.extend(further.cloned());
    Ok(Some(Card {
        title,
        source: link(&open),
        is_bridge: false,
        figure: compact_dollars(cents(result, &result.rows, OPEN_VALUE)?),
        caption: "open pipeline".to_owned(),
        chart: Bars::new("Opportunities by stage".to_owned(), Style::Funnel, Vec::new(), bars),
        note,
        passport,
    }))
}

async fn bridge(cx: &Context, tables: &[pb::Table]) -> Result<Option<Card>> {
    let Some(mrr) = headline(cx, tables, "revenue_mart", "revenue", "mrr").await? else {
        return Ok(None);
    };
    let mut columns = Vec::from(STEPS.map(|(_, metric)| metric.to_owned()));
    let ask = mrr.with(|_| Question::of(&columns).grouped_by("month"))?;
    columns.extend(ask.metrics.iter().map(Measure::missing));
    let mut result = select(cx, &ask.select(&columns, Sort::Newest)?, BRIDGE_MONTHS).await?;
    let [Some(first), Some(last)] = [result.rows.last(), result.rows.first()].map(|row| {
        Some(Period::starting(Grain::Month, row?[0].as_deref()?.parse::<NaiveDate>().ok()?))
    }) else {
        return Ok(None);
    };
    let (mut bars, mut level, months) = (Vec::new(), 0_i64, first.through(last));
    for (label, metric) in STEPS {
        let (from, amount, class) = match metric {
            "opening_mrr" => (0, cents(&result, result.rows.last(), metric)?, "series-1"),
            "mrr" => (0, cents(&result, result.rows.first(), metric)?, "series-1"),
            _ => {
                let amount = cents(&result, &result.rows, metric)?;
                (level, amount, if amount > 0 { "gain" } else { "loss" })
            }
        };
        level = from.saturating_add(amount);
        let monthly = Question::of([format!("revenue.{metric}")]).grouped_by("month");
        bars.push(Bar {
            label: label.to_owned(),
            from: from as f64 / 100.0,
            to: level as f64 / 100.0,
            value: format!("{}{}", if class == "gain" { "+" } else { "" }, compact_dollars(amount)),
            title: format!("{label}: {}", dollars(amount)),
            class: class.to_owned(),
            href: monthly.during(&months.name()).address(),
        });
    }
    let closing = mrr.with(|question| question.during(&last.name()))?;
    // The caveat describes the headline, unless only the earlier months omit something.
    if count(&result, result.rows.first(), &mrr.metrics[0].missing()) > 0 {
        result.rows.truncate(1);
    }
    add_omissions(cx, &closing, &mut result).await?;
    Ok(Some(Card {
        title: "MRR bridge",
        source: link(&closing),
        is_bridge: true,
        figure: compact_dollars(level),
        caption: format!("MRR in {}", last.label()),
        chart: Bars::new(
            "Movements of monthly recurring revenue".to_owned(),
            Style::Bridge,
            Vec::new(),
            bars,
        ),
        note: format!("Movements in USD from {} to {}.", first.label(), last.label()),
        passport: result.passport,
    }))
}
