//! The answer to a report as a message.
//!
//! A client does not receive a block's question, but derives it from the block, the selection and
//! the model, as the runner did.

use lakewright_api::{admin as pb, advice};
use lakewright_metrics::Calendar;
use lakewright_metrics::question::{Dates, Question};
use lakewright_metrics::report::{Block, NONE, Selection};
use lakewright_proto::{Error, ErrorCode};
use pb::block_answer::Outcome as Kind;

use super::question::filter_pairs;
use super::{decode_notes, decode_rows, describe, encode_notes, encode_rows, outline};
use crate::answer::Answer;
use crate::closed::ClosedMonths;
use crate::rows::{Passport, Rows};
use crate::task::{Done, Outcome, Task};

fn malformed(e: serde_json::Error) -> Error {
    Error::new(ErrorCode::Internal, "cannot convert the definition of a block").caused_by(&e)
}

/// Returns the message that selects exactly these dates and filters.
pub fn encode_selection(selection: &Selection) -> pb::ReportSelection {
    let Dates { range, from, to } = selection.dates.clone();
    pb::ReportSelection {
        period: if selection.dates == Dates::default() { NONE.to_owned() } else { range },
        from,
        to,
        filters: filter_pairs(&selection.filters),
        replaces_periods: selection.replaces_periods,
    }
}

/// Applies a reader's choices to the selection that holds without them.
pub fn decode_selection(chosen: &pb::ReportSelection, default: Selection) -> Selection {
    let pb::ReportSelection { period, from, to, filters, replaces_periods } = chosen.clone();
    let has_dates = [&period, &from, &to].iter().any(|text| !text.is_empty());
    let range = if period == NONE { String::new() } else { period };
    let mut selection = default;
    if has_dates {
        selection.dates = Dates { range, from, to };
    }
    selection.filters = Question::default().filtered(filters).filters;
    selection.replaces_periods = replaces_periods;
    selection
}

fn encode_error(error: &Error) -> pb::BlockError {
    pb::BlockError {
        code: error.code.to_grpc().into(),
        message: error.message.clone(),
        reason: error.reason.as_ref().map(|reason| reason.name.clone()).unwrap_or_default(),
        advice: advice::encode(&error.advice),
    }
}

fn decode_error(error: pb::BlockError) -> Error {
    let code = ErrorCode::from_grpc(error.code.into());
    let decoded = Error::new(code, advice::message(&error.message, &error.advice));
    if error.reason.is_empty() { decoded } else { decoded.because(&error.reason, &[]) }
}

/// Returns the message of a block.
pub fn encode_block(done: &Done) -> Result<pb::BlockAnswer, Error> {
    let mut message = pb::BlockAnswer {
        report: done.task.report.clone(),
        title: done.task.block.title.clone(),
        definition_json: serde_json::to_string(&done.task.block).map_err(malformed)?,
        selection: Some(encode_selection(&done.task.selection)),
        gap: done.task.gap.clone(),
        error: done.cause.as_ref().map(encode_error),
        has_source: done.has_source,
        ..Default::default()
    };
    let kind = match &done.outcome {
        Outcome::Answered(answer) => {
            let Answer { query, result, notes, .. } = answer.as_ref();
            let described = pb::Answer {
                rows: encode_rows(&result.batch())?,
                truncated: result.is_truncated,
                ..describe(query.bound.as_ref(), &query.sql, &result.passport)
            };
            message.answer = Some(encode_notes(notes, described));
            message.adds_up = answer.adds_up;
            if let Some(trend) = &answer.trend {
                message.trend = encode_rows(&trend.batch())?;
            }
            message.model = query.bound.iter().map(|ask| ask.outline.model.as_str()).collect();
            Kind::Answered
        }
        Outcome::Withheld => Kind::Withheld,
        Outcome::Masked => Kind::Masked,
        Outcome::Waiting(table) => {
            message.awaited_table.clone_from(table);
            Kind::Waiting
        }
        Outcome::Gap(_) => Kind::Gap,
        Outcome::Failed(error) => {
            message.error = Some(encode_error(error));
            Kind::Failed
        }
    };
    message.set_outcome(kind);
    Ok(message)
}

/// The answer to a report, as a client holds it.
pub struct ReportAnswer {
    /// The tenant's calendar.
    pub calendar: Calendar,
    /// The closed months that the reader may know of.
    pub closed: ClosedMonths,
    /// The catalog version before the first query.
    pub version: u64,
    /// The blocks, in order.
    pub done: Vec<Done>,
}

impl ReportAnswer {
    /// Reads the response of `AnswerReport`.
    pub fn decode(mut response: pb::ReportAnswer) -> Result<Self, Error> {
        let calendar = Calendar {
            zone: response.zone.clone(),
            fiscal_year_starts: response.fiscal_year_starts,
        };
        let blocks = std::mem::take(&mut response.blocks).into_iter();
        let done = blocks.map(|block| decode_block(block, &response, &calendar));
        let done = done.collect::<Result<_, _>>()?;
        let closed = ClosedMonths::new(response.closings);
        Ok(Self { calendar, closed, version: response.version, done })
    }
}

fn decode_block(
    message: pb::BlockAnswer,
    response: &pb::ReportAnswer,
    calendar: &Calendar,
) -> Result<Done, Error> {
    let block: Block = serde_json::from_str(&message.definition_json).map_err(malformed)?;
    let chosen = message.selection.clone().unwrap_or_default();
    let task = Task {
        block,
        selection: decode_selection(&chosen, Selection::default()),
        report: message.report.clone(),
        gap: message.gap.clone(),
        is_editable: false,
        has_needs: false,
    };
    let cause = message.error.clone().map(decode_error);
    let has_source = message.has_source;
    let outcome = match message.outcome() {
        Kind::Answered => {
            Outcome::Answered(Box::new(decode_answer(message, &task, response, calendar)?))
        }
        Kind::Withheld => Outcome::Withheld,
        Kind::Masked => Outcome::Masked,
        Kind::Waiting => Outcome::Waiting(message.awaited_table),
        Kind::Gap => Outcome::Gap(message.gap.unwrap_or_default()),
        Kind::Failed | Kind::Unspecified => {
            let unknown = || Error::new(ErrorCode::Internal, "the block has no answer");
            Outcome::Failed(cause.clone().unwrap_or_else(unknown))
        }
    };
    Ok(Done { task, outcome, cause, has_source })
}

fn decode_answer(
    message: pb::BlockAnswer,
    task: &Task,
    response: &pb::ReportAnswer,
    calendar: &Calendar,
) -> Result<Answer, Error> {
    let query = match response.models.iter().find(|model| model.name == message.model) {
        Some(model) => {
            let metrics = response.metrics.iter().filter(|metric| metric.model == model.name);
            task.block.ask(outline(model.clone(), metrics.cloned().collect()), &task.selection)?
        }
        None => task.block.select(calendar, &task.selection)?,
    };
    let mut sent = message.answer.unwrap_or_default();
    let passport = Passport::parse(std::mem::take(&mut sent.passport_json))?;
    let result = Rows::new(decode_rows(&sent.rows)?, passport, sent.truncated)?;
    let notes = decode_notes(query.bound.as_ref(), sent);
    let mut answer = Answer::new(&task.block, query, result, notes)?;
    answer.adds_up = message.adds_up;
    if !message.trend.is_empty() {
        answer.trend = Some(Rows::new(decode_rows(&message.trend)?, Passport::default(), false)?);
    }
    Ok(answer)
}
