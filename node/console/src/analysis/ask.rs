//! Binds and answers questions through the admin API and Flight SQL, for the console and the CLI.

use lakewright_api::admin as pb;
use lakewright_metrics::question::{Bound, Measure, Omission, Outline, Question};
use lakewright_metrics::{Calendar, Format, Order, Style};
use lakewright_proto::{boxed, Action};
use tonic::Status;

use super::result::passport::Omitted;
use super::result::{select, Query, ResultSet, MAX_ROWS};
use crate::web::{url, Admin, Context, Error, Flight, Result};

/// Binds a question to the model of its first metric.
#[boxed]
pub async fn bind_question(
    admin: Admin,
    tenant: String,
    question: Question,
) -> Result<Bound, Status> {
    let mut admin = admin;
    let named = |metric: &str| pb::GetMetricRequest {
        tenant: tenant.clone(),
        metric: metric.to_owned(),
        ..Default::default()
    };
    let first = admin.get_metric(named(question.first_metric().map_err(invalid)?)).await?;
    let model = first.into_inner().model.unwrap_or_default();
    let request = pb::ListMetricsRequest {
        tenant: tenant.clone(),
        model: model.name.clone(),
        ..Default::default()
    };
    let outline = outline(model, admin.list_metrics(request).await?.into_inner().metrics);
    let unknown = question.metrics.iter().find(|name| outline.metric(name).is_none());
    if let Some(name) = unknown {
        // Its error suggests the names of all models.
        admin.get_metric(named(name)).await?;
    }
    question.bind(outline).map_err(invalid)
}

fn invalid(e: lakewright_proto::Error) -> Status {
    Status::invalid_argument(e.message)
}

fn outline(model: pb::MetricModel, metrics: Vec<pb::Metric>) -> Outline {
    let measure = |metric: pb::Metric| Measure {
        name: metric.name,
        style: metric.style.map(style).unwrap_or_default(),
        aggregate: metric.aggregate,
        dimensions: metric.dimensions,
        unconverted_dimensions: metric.unconverted_dimensions,
    };
    Outline {
        model: model.name,
        calendar: Calendar { zone: model.zone, fiscal_year_starts: model.fiscal_year_starts },
        time: Some(model.time).filter(|name| !name.is_empty()),
        styles: model
            .dimensions
            .into_iter()
            .filter_map(|d| Some((d.name, style(d.style?))))
            .collect(),
        metrics: metrics.into_iter().map(measure).collect(),
    }
}

fn style(style: pb::ColumnStyle) -> Style {
    let orders = [Order::Ascending, Order::Descending, Order::Listed(style.values)];
    Style {
        label: Some(style.label).filter(|label| !label.is_empty()),
        format: Format::parse(&style.format).ok(),
        order: orders.into_iter().find(|order| order.name() == style.order),
    }
}

/// Answers a question that has a comparison. One without dimensions gets those of the answer.
#[boxed]
pub async fn compare_question(
    admin: Admin,
    tenant: String,
    ask: &mut Bound,
    limit: u32,
) -> Result<pb::MetricComparison, Status> {
    let (mut admin, periods) = (admin, ask.question.comparison.clone().unwrap_or_default());
    let request = pb::CompareMetricRequest {
        tenant,
        metric: ask.question.metrics[0].clone(),
        from_period: periods.from,
        to_period: periods.to,
        by: ask.question.by.clone(),
        filters: ask.conditions().map_err(invalid)?,
        limit,
    };
    let found = admin.compare_metric(request).await?.into_inner();
    ask.question.by.clone_from(&found.by);
    Ok(found)
}

/// Adds the amounts that lack an exchange rate. A user who may not read them gets only the counts.
#[boxed]
pub async fn with_amounts(flight: Flight, omissions: Vec<Omission>) -> Vec<Omission> {
    let mut omissions = omissions;
    for omission in &mut omissions {
        let Some(sql) = &omission.amounts_sql else { continue };
        let Ok(query) = Query::plan(flight.clone(), sql).await else { continue };
        if let Ok(found) = query.fetch(MAX_ROWS).await {
            omission.add_amounts(&found.rows);
        }
    }
    omissions
}

/// Reads the question in an address.
pub(super) fn parse(address: &str) -> Result<Question> {
    Question::parse(address).ok_or_else(|| Error::invalid("this address has no question"))
}

/// Returns the question in the page's own address.
pub(super) fn of_page(cx: &Context) -> Result<Question> {
    parse(cx.session.uri.path_and_query().map_or("", |address| address.as_str()))
}

pub(super) async fn bind(cx: &Context, question: Question) -> Result<Bound> {
    Ok(bind_question(cx.admin(), cx.tenant(), question).await?)
}

/// Runs [`Bound::statement`]. The passport reports what the metrics omit.
pub(super) async fn answer(cx: &Context, ask: &Bound) -> Result<ResultSet> {
    let mut result = select(cx, &ask.statement()?, usize::MAX).await?;
    add_omissions(cx, ask, &mut result).await?;
    Ok(result)
}

/// Returns the page that adds the rates of some currencies, or nothing if the user cannot.
pub(super) fn rates_href(cx: &Context, currencies: &[String]) -> String {
    match cx.can(Action::ManagePacks) && !currencies.is_empty() {
        true => url("/rates", &[("currency", currencies.join(",").as_str())]),
        false => String::new(),
    }
}

/// Reports what the metrics omit from the rows of a result.
pub(super) async fn add_omissions(cx: &Context, ask: &Bound, result: &mut ResultSet) -> Result<()> {
    let counted = ask.omissions(|column| {
        result.rows.iter().filter_map(|row| result.get(row, column)?.parse::<f64>().ok()).sum()
    });
    for omission in with_amounts(cx.flight()?, counted).await {
        let href = rates_href(cx, &omission.currencies);
        result.passport.omissions.push(Omitted {
            text: omission.to_string(),
            href,
            amounts: omission.amounts,
        });
    }
    Ok(())
}
