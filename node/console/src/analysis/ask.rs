//! Asks questions through the admin API, for the console and the CLI.

use lakewright_api::admin as pb;
use lakewright_metrics::question::{Bound, Filter, Omission, Question};
use lakewright_proto::{Action, boxed};
use lakewright_reports::notes::Notes;
use lakewright_reports::wire::{encode_question, filter_pairs, outline, receive};
use tonic::Status;

use super::catalog;
use super::result::passport::{Concerned, Omitted, Passport};
use super::result::{CELL_BYTES, MAX_BYTES, ResultSet, Row};
use crate::web::{Admin, Context, Error, Result, url};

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
    let listed = lakewright_api::whole_list!(admin.clone(), list_metrics, metrics, request)?;
    let outline = outline(model, listed.into_inner().metrics);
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

/// Answers a question that has a comparison. One without dimensions gets those of the answer.
#[boxed]
pub async fn compare_question(
    admin: Admin,
    tenant: String,
    ask: &mut Bound,
    limit: u32,
) -> Result<pb::MetricComparison, Status> {
    let mut admin = admin;
    let periods = ask.question.comparison.clone().unwrap_or_default();
    let request = pb::CompareMetricRequest {
        tenant,
        metric: ask.question.metrics[0].clone(),
        from_period: periods.from,
        to_period: periods.to,
        by: ask.question.by.clone(),
        filters: ask.conditions().map_err(invalid)?,
        limit,
    };
    let comparison = admin.compare_metric(request).await?.into_inner();
    ask.question.by.clone_from(&comparison.by);
    Ok(comparison)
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

/// The answer to a question. Its passport describes the omissions, but lacks the other notes.
pub(super) struct Answered {
    pub result: ResultSet,
    pub notes: Notes,
}

/// Returns as many rows of [`Bound::statement`] as a page can hold.
pub(super) async fn request(cx: &Context, ask: &Bound) -> Result<Answered> {
    cx.flight()?;
    let columns = ask.question.by.len() + 2 * ask.metrics.len();
    let request = pb::AnswerQuestionRequest {
        tenant: cx.tenant(),
        max_rows: (MAX_BYTES / (CELL_BYTES * columns)) as u32,
        details: true,
        ..encode_question(&ask.question)
    };
    let response = cx.admin().answer_question(request).await?.into_inner();
    let (rows, notes) = receive(ask, response, MAX_BYTES).await?;
    let mut passport = Passport::parse(rows.passport.json.as_bytes())?;
    passport.read_by(cx);
    let has_pages = !notes.customers.is_empty() && has_customer_pages(cx).await?;
    let describe = |omission: &Omission| Omitted {
        text: omission.to_string(),
        href: rates_href(cx, &Vec::from_iter(omission.currencies().cloned())),
        total: omission.parts(&[]).map(|parts| omission.show(parts)),
        customers: concerned(&notes, Some(&omission.metric), has_pages),
    };
    passport.omissions = notes.omitted().map(describe).collect();
    let is_truncated = rows.is_truncated;
    let result = ResultSet { schema: rows.schema, passport, rows: rows.rows, is_truncated };
    Ok(Answered { result, notes })
}

/// Like [`request`], with all notes in the passport.
pub(super) async fn answer(cx: &Context, ask: &Bound) -> Result<ResultSet> {
    let Answered { mut result, notes } = Box::pin(request(cx, ask)).await?;
    result.passport.notices.extend(notes.notices);
    Ok(result)
}

/// Returns the rows of a question in which the groups that are not `named` are combined.
pub(super) async fn combined(cx: &Context, ask: &Bound, named: &[Filter]) -> Result<Vec<Row>> {
    let request = pb::AnswerQuestionRequest {
        tenant: cx.tenant(),
        named_groups: filter_pairs(named),
        ..encode_question(&ask.question)
    };
    let response = cx.admin().answer_question(request).await?.into_inner();
    Ok(receive(ask, response, MAX_BYTES).await?.0.rows)
}

/// Returns the page that adds the rates of some currencies, or nothing if the user cannot.
pub(super) fn rates_href(cx: &Context, currencies: &[String]) -> String {
    match cx.can(Action::ChangeRates) && !currencies.is_empty() {
        true => url("/rates", &[("currency", currencies.join(",").as_str())]),
        false => String::new(),
    }
}

/// Returns the customers whose rows a metric omits, or any metric does.
pub(super) fn concerned(notes: &Notes, metric: Option<&String>, has_pages: bool) -> Concerned {
    let mut concerned = Concerned { is_partial: notes.has_more_customers, ..Concerned::default() };
    for customer in &notes.customers {
        if metric.is_none_or(|name| customer.metrics.contains(name)) {
            let id = customer.id.as_deref().filter(|_| has_pages);
            let href = id.map(|id| url("/customers", &[("customer_id", id)]));
            concerned.customers.insert((customer.name.clone(), href.unwrap_or_default()));
        }
    }
    concerned
}

/// Returns whether the user can open the page of a customer.
pub(super) async fn has_customer_pages(cx: &Context) -> Result<bool> {
    if cx.can(Action::QueryData) {
        return Ok(true);
    }
    Ok(catalog::tables(cx, pb::Layer::Gold).await?.iter().any(lists_customers))
}

/// Returns whether a table lets its reader open the pages of customers.
pub(super) fn lists_customers(table: &pb::Table) -> bool {
    table.layer() == pb::Layer::Gold
        && ["customer_mart", "contract_details"].contains(&table.name.as_str())
}
