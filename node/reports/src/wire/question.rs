//! A question and the notes of its answer as messages.

use std::collections::BTreeMap;

use chrono::Days;
use futures::{StreamExt as _, stream};
use lakewright_api::admin as pb;
use lakewright_metrics::question::{Bound, Dates, Filter, Omission, Parts, Question};
use lakewright_proto::boxed;
use tonic::{Status, Streaming};

use super::decode_rows;
use crate::notes::{Notes, OmittedCustomer};
use crate::rows::{Passport, Query, Rows};

/// Returns filters in the form that [`Question::filtered`] reads.
pub fn filter_pairs(filters: &[Filter]) -> Vec<String> {
    let mut pairs = Vec::new();
    for Filter { dimension, values } in filters {
        pairs.extend(values.iter().map(|value| Filter::pair(dimension, value.as_deref())));
    }
    pairs
}

/// Returns the request that asks a question in the caller's tenant.
pub fn encode_question(question: &Question) -> pb::AnswerQuestionRequest {
    let Dates { range, from, to } = question.dates.clone();
    pb::AnswerQuestionRequest {
        metrics: question.metrics.clone(),
        by: question.by.clone(),
        filters: filter_pairs(&question.filters),
        conditions: question.conditions.clone(),
        period: range,
        from,
        to,
        known_at: question.known_at.clone(),
        ..Default::default()
    }
}

/// Reverses [`encode_question`].
pub fn decode_question(request: pb::AnswerQuestionRequest) -> Question {
    let question = Question {
        by: request.by,
        conditions: request.conditions,
        dates: Dates { range: request.period, from: request.from, to: request.to },
        known_at: request.known_at,
        ..Question::of(request.metrics)
    };
    question.filtered(request.filters)
}

/// Returns an answer that says what was read. A query has no question.
pub fn describe(ask: Option<&Bound>, sql: &str, passport: &Passport) -> pb::Answer {
    let period = ask.and_then(|ask| ask.period(ask.outline.calendar.today()).ok()?);
    pb::Answer {
        question: ask.map(Bound::words).unwrap_or_default(),
        sql: sql.to_owned(),
        first_day: period.map(|period| period.start().to_string()).unwrap_or_default(),
        last_day: period.map(|p| (p.end() - Days::new(1)).to_string()).unwrap_or_default(),
        passport_json: passport.json.clone(),
        ..Default::default()
    }
}

fn encode_omission(omission: &Omission) -> pb::Omission {
    let total = |(key, parts): (&Vec<Option<String>>, &Parts)| pb::UnknownTotal {
        key_json: serde_json::Value::from_iter(key.iter().cloned()).to_string(),
        converted: parts.converted,
        unconverted: parts.unconverted.clone(),
    };
    pb::Omission {
        metric: omission.metric.clone(),
        message: omission.to_string(),
        rows: omission.rows,
        currencies: omission.currencies.iter().cloned().collect(),
        unknown_totals: omission.unknown.iter().map(total).collect(),
    }
}

/// Adds notes to an answer.
pub fn encode_notes(notes: &Notes, answer: pb::Answer) -> pb::Answer {
    let customer = |customer: &OmittedCustomer| pb::OmittedCustomer {
        name: customer.name.clone(),
        id: customer.id.clone().unwrap_or_default(),
        metrics: customer.metrics.clone(),
    };
    pb::Answer {
        notices: notes.notices.clone(),
        has_closed_totals: notes.has_closed_totals,
        omissions: notes.omitted().map(encode_omission).collect(),
        customers: notes.customers.iter().map(customer).collect(),
        has_more_customers: notes.has_more_customers,
        ..answer
    }
}

/// Reverses [`encode_notes`].
pub fn decode_notes(ask: Option<&Bound>, answer: pb::Answer) -> Notes {
    let mut sent = BTreeMap::from_iter(answer.omissions.into_iter().map(|o| (o.metric.clone(), o)));
    // Every metric starts with an omission, which is dropped unless the answer has it.
    let mut omissions = ask.map(|ask| ask.omissions(|_| 1.0));
    if let Some(omissions) = &mut omissions {
        omissions.list.retain_mut(|omission| {
            let Some(message) = sent.remove(&omission.metric) else { return false };
            omission.rows = message.rows;
            omission.currencies = message.currencies.into_iter().collect();
            for pb::UnknownTotal { key_json, converted, unconverted } in message.unknown_totals {
                let key = serde_json::from_str(&key_json).unwrap_or_default();
                omission.unknown.insert(key, Parts { converted, unconverted });
            }
            true
        });
    }
    let customer = |pb::OmittedCustomer { name, id, metrics }| OmittedCustomer {
        name,
        id: Some(id).filter(|id| !id.is_empty()),
        metrics,
    };
    Notes {
        notices: answer.notices,
        has_closed_totals: answer.has_closed_totals,
        omissions,
        customers: answer.customers.into_iter().map(customer).collect(),
        has_more_customers: answer.has_more_customers,
    }
}

/// Collects the response of `AnswerQuestion`, and keeps the rows that fit a number of bytes.
#[boxed]
pub async fn receive(
    ask: &Bound,
    response: Streaming<pb::Answer>,
    max_bytes: usize,
) -> Result<(Rows, Notes), Status> {
    let mut response = response;
    let first = response.message().await?.unwrap_or_default();
    let schema = decode_rows(&first.rows)?.schema();
    let passport = Passport::parse(first.passport_json)?;
    let mut batches = Vec::new();
    let mut bytes = 0;
    let mut has_dropped = false;
    let mut last = pb::Answer::default();
    while let Some(message) = response.message().await? {
        if message.rows.is_empty() {
            last = message;
        } else if bytes > max_bytes {
            has_dropped = true;
        } else {
            bytes += message.rows.len();
            batches.push(decode_rows(&message.rows));
        }
    }
    let whole = Query { schema, passport, batches: stream::iter(batches).boxed() };
    let mut rows = whole.fetch(usize::MAX, max_bytes).await?;
    rows.is_truncated |= has_dropped || last.truncated;
    Ok((rows, decode_notes(Some(ask), last)))
}
