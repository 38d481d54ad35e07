//! Adds a question, a query or a table to one of the user's reports.

use arrow::datatypes::Field;
use askama::Template;
use lakewright_api::admin as pb;
use lakewright_metrics::report::{Block, Column, NONE, Report, Show};
use tonic::Code;

use super::forms::{self, Options, is_period, item};
use super::store;
use crate::analysis::ask::{bind, parse};
use crate::analysis::catalog::relation;
use crate::analysis::result::script::only_statement;
use crate::analysis::{clip, page, sql};
use crate::web::{Context, Error, Form, Params, Response, Result, fmt};

/// The parameters that say what is added.
const SOURCE: [&str; 4] = ["address", "table", "q", "chart"];
const TITLE_CHARS: usize = 100;
/// The rows of a table that its block lists at first.
const TABLE_ROWS: usize = 100;
/// Attempts to add to a report that other requests change.
const MAX_ATTEMPTS: usize = 8;

#[derive(Template)]
#[template(path = "analysis/report_editor/add.html")]
struct Adding<'a> {
    params: &'a Params,
    source: Vec<(&'static str, &'a str)>,
    title: String,
    forms: Options,
    reports: Options,
}

/// A block in the form that suits it best.
struct Proposal {
    block: Block,
    /// The number of its numeric columns.
    values: usize,
}

impl Proposal {
    fn new(block: Block, values: usize, preferred: &[Show]) -> Self {
        let show = preferred.iter().copied().find(|show| forms::suits(&block, values, *show));
        Self { block: Block { show: show.unwrap_or_default(), ..block }, values }
    }

    async fn of_question(cx: &Context, address: &str) -> Result<Self> {
        let ask = bind(cx, parse(address)?).await?;
        ask.statement()?;
        let mut block = Block::of_question(&clip(&ask.words(), TITLE_CHARS), &ask.question)?;
        if ask.grain().is_none() {
            NONE.clone_into(&mut block.period);
        }
        let has_ratio = ask.metrics.iter().any(|metric| metric.aggregate != "sum");
        let preferred: &[Show] = match block.by.as_slice() {
            [] => &[Show::Figure],
            [first, ..] if is_period(first) => &[Show::Lines],
            // They can have different units.
            _ if has_ratio && ask.metrics.len() > 1 => &[Show::List],
            _ => &[Show::Grid, Show::Bars],
        };
        Ok(Self::new(block, ask.metrics.len(), preferred))
    }

    async fn of_rows(cx: &Context, params: &Params) -> Result<Self> {
        let mut block = Block { period: NONE.to_owned(), ..Block::default() };
        let table = params.get("table");
        let text = sql::text(params);
        if table.is_empty() {
            let statement = only_statement(&text).ok_or_else(|| {
                Error::invalid("a report takes one query, without any SET statement before it")
            })?;
            statement.trim().clone_into(&mut block.sql);
        } else {
            block.title = clip(&fmt::label(table.rsplit('.').next().unwrap_or(table)), TITLE_CHARS);
            block.table = relation(table);
            block.limit = Some(TABLE_ROWS);
        }
        let fields = forms::fields(cx, &block).await?;
        let name = |field: &Field| field.name().clone();
        let labels = || fields.iter().filter(|field| !field.data_type().is_numeric());
        block.by = labels().map(name).collect();
        block.dimensions =
            labels().filter(|field| !field.data_type().is_temporal()).map(name).collect();
        if !table.is_empty() {
            let column = |field: &Field| Column { name: name(field), ..Column::default() };
            block.columns = fields.iter().map(column).collect();
        }
        let preferred: &[Show] = match params.get("chart") {
            "line" => &[Show::Lines],
            "bar" => &[Show::Bars],
            _ if block.by.is_empty() && table.is_empty() => &[Show::Figure],
            _ => &[],
        };
        if block.by.is_empty() && fields.len() > 1 && !preferred.contains(&Show::Figure) {
            block.by.push(name(&fields[0]));
        }
        let values = fields.len() - block.by.len();
        Ok(Self::new(block, values, preferred))
    }
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    Box::pin(respond(&cx, cx.params(), false)).await
}

/// Without `title`, it asks for one and for the report.
pub(super) async fn submit(cx: Context, form: Form) -> Result<Response> {
    Box::pin(respond(&cx, &form, !form.all("title").is_empty())).await
}

async fn respond(cx: &Context, params: &Params, saves: bool) -> Result<Response> {
    cx.flight()?;
    let Proposal { mut block, values } = match params.get("address") {
        "" => Proposal::of_rows(cx, params).await?,
        address => Proposal::of_question(cx, address).await?,
    };
    let mut frame = page("reports", "Add to report").parent("Reports", "/reports");
    if saves {
        params.get("title").trim().clone_into(&mut block.title);
        block = forms::shown_as(&block, params.get("show"))?;
        match append(cx, params, &block).await {
            Ok(report) => {
                return Ok(cx.redirect(&store::address(&report.id), "Added to the report."));
            }
            Err(e) => frame = frame.rejected(e),
        }
    }
    let editable = store::list(cx).await?.into_iter().filter(|report| report.editable);
    let reports =
        editable.map(|report| (report.id, report.title)).chain([item("", "A new report")]);
    let reports = Vec::from_iter(reports);
    let chosen = if saves { params.get("report").to_owned() } else { reports[0].0.clone() };
    let body = Adding {
        params,
        source: SOURCE.into_iter().map(|name| (name, params.get(name))).collect(),
        forms: forms::options(&block, values),
        title: block.title,
        reports: Options::new(reports, &chosen),
    };
    cx.render(frame, &body)
}

/// Adds a block to the latest version of a report, so that no concurrent change is lost.
async fn append(cx: &Context, params: &Params, block: &Block) -> Result<pb::Report> {
    let id = params.get("report");
    if id.is_empty() {
        let title = params.get("report_title").trim().to_owned();
        if title.is_empty() {
            return Err(Error::invalid("enter a title for the new report"));
        }
        let report = Report { title, blocks: vec![block.clone()], ..Report::default() };
        return store::save(cx, "", "", &report).await;
    }
    let mut old = store::get(cx, id).await?;
    let mut attempt = 1;
    loop {
        let mut report = Report::parse(&old.definition)?;
        report.blocks.push(block.clone());
        let error = match store::save(cx, &old.id, &old.etag, &report).await {
            Err(e) if e.code == Code::Aborted && attempt < MAX_ATTEMPTS => e,
            result => return result,
        };
        let latest = store::get(cx, id).await?;
        if latest.etag == old.etag {
            return Err(error);
        }
        old = latest;
        attempt += 1;
    }
}
