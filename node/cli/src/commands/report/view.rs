//! Requests the answer to a report, and arranges it for the CLI and for assistants.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_api::admin as pb;
use lakewright_console::Transport;
use lakewright_metrics::Calendar;
use lakewright_metrics::question::{Bound, Field, Omissions, Parts};
use lakewright_metrics::report::Report;
use lakewright_proto::{Error, invalid};
use lakewright_reports::task::Done;
use lakewright_reports::wire::{ReportAnswer, encode_selection};
use serde_json::{Value, json};

use crate::client::explain;
use crate::commands::rows::Rows;

/// What to read.
pub(crate) struct Reading {
    pub tenant: String,
    pub id: String,
    /// The title of the only block to answer, or empty for all.
    pub block: String,
    /// Empty for the report's own.
    pub period: String,
    pub filters: Vec<String>,
    /// The limits of each block.
    pub max_rows: u32,
    pub max_bytes: usize,
}

/// The answer to a block.
#[derive(Default)]
pub(crate) struct BlockAnswer {
    pub title: String,
    /// The question in words, if it is about metrics.
    pub question: Option<String>,
    /// Only the shown columns.
    pub table: Rows,
    /// The presentation of each of them.
    pub fields: Vec<Field>,
    /// The totals that are null for lack of an exchange rate.
    pub unknown: Vec<UnknownTotal>,
    pub notices: Vec<String>,
    /// Why the block cannot be asked.
    pub gap: Option<String>,
    /// Why its query failed.
    pub error: Option<Error>,
}

/// A cell whose total is unknown.
pub(crate) struct UnknownTotal {
    pub row: usize,
    pub column: String,
    parts: Parts,
    /// The parts as text.
    pub text: String,
}

impl UnknownTotal {
    /// Finds them in rows that start with the keys of a question.
    fn all(omissions: &Omissions, keys: usize, table: &Rows) -> Vec<Self> {
        let mut all = Vec::new();
        for (at, row) in table.rows.iter().enumerate() {
            for omission in &omissions.list {
                let Some(parts) = row.get(..keys).and_then(|key| omission.parts(key)) else {
                    continue;
                };
                all.push(Self {
                    row: at,
                    column: omission.metric.clone(),
                    parts: parts.clone(),
                    text: omission.show(parts),
                });
            }
        }
        all
    }

    fn view(&self) -> Value {
        let Parts { converted, unconverted } = &self.parts;
        let converted = (!unconverted.is_empty()).then(|| format!("{converted:.2}"));
        json!({
            "row": self.row, "column": self.column, "converted": converted,
            "unconverted": unconverted,
        })
    }
}

/// The answer to a report.
pub(crate) struct Answer {
    pub id: String,
    pub title: String,
    pub blocks: Vec<BlockAnswer>,
}

impl Answer {
    pub fn view(&self) -> Value {
        let view = |block: &BlockAnswer| {
            let error = block.gap.as_ref().or(block.error.as_ref().map(|e| &e.message));
            json!({
                "title": block.title, "question": block.question, "columns": block.table.columns,
                "rows": block.table.rows, "truncated": block.table.is_truncated,
                "parts": Vec::from_iter(block.unknown.iter().map(UnknownTotal::view)),
                "notices": block.notices, "error": error,
            })
        };
        let tables =
            self.blocks.iter().filter_map(|block| block.table.freshness["tables"].as_array());
        let tables =
            BTreeMap::from_iter(tables.flatten().map(|table| (table["table"].as_str(), table)));
        json!({
            "id": self.id, "title": self.title,
            "blocks": Vec::from_iter(self.blocks.iter().map(view)),
            "freshness": { "tables": Vec::from_iter(tables.into_values()) },
        })
    }
}

/// Describes a report without its blocks.
pub(crate) fn summary(stored: &pb::Report) -> Result<Value, Error> {
    let report = Report::parse(&stored.definition)?;
    Ok(json!({
        "id": stored.id, "title": stored.title, "description": report.description,
        "pack": stored.pack, "owner": stored.owner, "period": report.period,
        "filters": report.filters,
    }))
}

/// A report, and the period and filters that are valid for it.
pub(crate) struct Chosen {
    pub stored: pb::Report,
    report: Report,
    pub selection: Option<pb::ReportSelection>,
}

/// Finds a report, and checks a period and filters against it.
pub(crate) async fn choose(
    admin: &Transport,
    request: pb::ReportRequest,
    period: &str,
    filters: &[String],
) -> Result<Chosen, Error> {
    let stored = admin.clone().admin().get_report(request).await;
    let stored = stored.map_err(|s| explain(&s))?.into_inner();
    let report = Report::parse(&stored.definition)?;
    let selection = report.select(period, filters)?;
    let zone = stored.zone.clone();
    selection.check(&Calendar { zone, fiscal_year_starts: stored.fiscal_year_starts })?;
    Ok(Chosen { stored, report, selection: Some(encode_selection(&selection)) })
}

/// Answers a report. A block that fails does not affect the others.
pub(crate) async fn read(admin: &Transport, reading: &Reading) -> Result<Answer, Error> {
    let named = pb::ReportRequest {
        tenant: reading.tenant.clone(),
        id: reading.id.clone(),
        ..Default::default()
    };
    let Chosen { stored, report, selection } =
        choose(admin, named, &reading.period, &reading.filters).await?;
    let request = pb::AnswerReportRequest {
        tenant: reading.tenant.clone(),
        id: stored.id.clone(),
        selection,
        block: reading.block.clone(),
        max_rows: reading.max_rows,
        ..Default::default()
    };
    let response = admin.clone().admin().answer_report(request).await.map_err(|s| explain(&s))?;
    let done = ReportAnswer::decode(response.into_inner())?.done;
    Done::require_available(&done)?;
    let blocks = done.iter().map(|done| block_of(&report, done, reading.max_bytes)).collect();
    Ok(Answer { id: stored.id, title: stored.title, blocks })
}

fn block_of(report: &Report, done: &Done, max_bytes: usize) -> BlockAnswer {
    let block = &done.task.block;
    let gap = done.task.gap.as_ref();
    let mut shown = arrange(done, max_bytes)
        .unwrap_or_else(|e| BlockAnswer { error: Some(e), ..Default::default() });
    shown.title.clone_from(&block.title);
    shown.gap = gap.map(|gap| gap.message.clone());
    let has_values =
        shown.table.rows.iter().flatten().any(Option::is_some) || !shown.unknown.is_empty();
    if has_values || shown.error.is_some() || gap.is_some_and(|gap| gap.denied) {
        return shown;
    }
    if gap.is_none() && !block.empty.is_empty() {
        shown.notices.push(block.empty.clone());
    } else if !done.has_source {
        let needs = if block.needs.is_empty() { &report.needs } else { &block.needs };
        shown.notices.extend(needs.iter().map(|need| need.text.clone()));
    }
    shown
}

/// Returns the shown columns of a block, and its notes.
fn arrange(done: &Done, max_bytes: usize) -> Result<BlockAnswer, Error> {
    let Some(answer) = done.answer() else {
        return done.cause.clone().map_or_else(|| Ok(BlockAnswer::default()), Err);
    };
    let mut table = Rows::of(&answer.result, max_bytes);
    if BTreeSet::from_iter(&table.columns).len() < table.columns.len() {
        return Err(invalid("several columns have the same name; rename them with AS"));
    }
    let ask = answer.query.bound.as_ref();
    let keys = answer.keys().len();
    let omissions = answer.notes.omissions.iter();
    let mut unknown =
        Vec::from_iter(omissions.flat_map(|all| UnknownTotal::all(all, keys, &table)));
    let columns = answer.shown();
    table.columns = columns.iter().map(|column| column.name.clone()).collect();
    for row in &mut table.rows {
        *row = columns.iter().map(|column| row[column.at].clone()).collect();
    }
    unknown.retain(|total| table.columns.contains(&total.column));
    let field = |name: &String| done.task.block.field(name, ask.map(|ask| &ask.outline));
    Ok(BlockAnswer {
        question: ask.map(Bound::words),
        fields: table.columns.iter().map(field).collect(),
        notices: [answer.result.passport.notices.clone(), answer.notes.sentences()].concat(),
        table,
        unknown,
        ..Default::default()
    })
}
