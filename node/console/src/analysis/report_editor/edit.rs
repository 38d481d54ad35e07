//! The editor of a report.
//!
//! The form carries the draft and the etag of the version on which it is based. So any node can take
//! the next step, and a draft whose report has changed meanwhile can still be saved as a copy.

use std::collections::BTreeMap;

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_metrics::question::{Dates, Range};
use lakewright_metrics::report::{Block, MAX_LIMIT, NONE, Report, Show};
use lakewright_metrics::{Calendar, Grain};
use tonic::Code;

use super::forms::{self, Item, Options, item};
use super::store;
use crate::analysis::ask::bind;
use crate::analysis::look::Look;
use crate::analysis::page;
use crate::analysis::report::{blocks_html, with_blocks};
use crate::analysis::result::in_place;
use crate::web::{Context, Error, Form, Params, Response, Result, fmt, url};

const STACKED: &str = "stacked";

struct Filter {
    name: String,
    label: String,
    is_chosen: bool,
}

struct Controls {
    title: String,
    /// What the block reads, and the page that shows it.
    source: String,
    href: String,
    forms: Options,
    periods: Options,
    /// The columns to which the period of a query or table can apply.
    times: Option<Options>,
    /// Only a list is sorted and limited.
    orders: Option<Options>,
    limit: String,
    /// Only bars with several series can be stacked.
    stacking: Option<Options>,
}

/// What a block offers to the editor. It is empty if the user cannot read the block.
#[derive(Default)]
struct Offered {
    values: usize,
    columns: Vec<Item>,
    dimensions: Vec<Item>,
    times: Vec<Item>,
    /// The shortest period that it has.
    grain: Option<Grain>,
}

#[derive(Default)]
struct Draft {
    /// The latest valid definition that has the blocks in their present order.
    definition: String,
    etag: String,
    is_changed: bool,
    /// Whether the report has changed or was deleted since the draft began.
    is_outdated: bool,
    error: Option<Error>,
    preview: String,
    calendar: Calendar,
}

#[derive(Template)]
#[template(path = "analysis/report_editor/edit.html")]
struct Editor<'a> {
    path: String,
    report: &'a Report,
    draft: &'a Draft,
    periods: Options,
    filters: Vec<Filter>,
    blocks: Vec<Controls>,
}

fn calendar_of(stored: &pb::Report) -> Calendar {
    Calendar { zone: stored.zone.clone(), fiscal_year_starts: stored.fiscal_year_starts }
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let stored = store::get(&cx, cx.path("id")).await?;
    if !stored.editable {
        let notice = "Only its owner can change this report. Choose Copy to make your own.";
        return Ok(cx.redirect(&store::address(&stored.id), notice));
    }
    let report = Report::parse(&stored.definition)?;
    let calendar = calendar_of(&stored);
    let draft =
        Draft { definition: stored.definition, etag: stored.etag, calendar, ..Draft::default() };
    Box::pin(render(&cx, &report, &draft)).await
}

pub(super) async fn submit(cx: Context, form: Form) -> Result<Response> {
    cx.flight()?;
    // Browsers send each line break as CRLF.
    let definition = form.get("definition").replace("\r\n", "\n");
    let mut report = Report::parse(&definition)?;
    let etag = form.get("etag").to_owned();
    if etag.is_empty() {
        return Err(Error::invalid("the form does not say which version it changes"));
    }
    let mut draft = Draft { definition, etag, is_changed: true, ..Draft::default() };
    match Box::pin(act(&cx, &form, &mut report, &mut draft)).await {
        Ok(Some(saved)) => return Ok(cx.redirect(&store::address(&saved.id), "Saved.")),
        Ok(None) => {}
        Err(e) if e.code == Code::Unauthenticated => return Err(e),
        Err(e) => draft.error = Some(e),
    }
    draft.is_outdated = match store::get(&cx, cx.path("id")).await {
        Err(e) if e.code == Code::NotFound => true,
        latest => {
            let latest = latest?;
            draft.calendar = calendar_of(&latest);
            latest.etag != draft.etag
        }
    };
    Box::pin(render(&cx, &report, &draft)).await
}

/// Applies the form and its button. Returns the report if it was saved.
async fn act(
    cx: &Context,
    form: &Params,
    report: &mut Report,
    draft: &mut Draft,
) -> Result<Option<pb::Report>> {
    fill(report, form)?;
    report.validate()?;
    let (action, at) = form.get("do").split_once('.').unwrap_or((form.get("do"), ""));
    let at = at.parse::<usize>().unwrap_or(usize::MAX);
    let count = report.blocks.len();
    match action {
        "up" if (1..count).contains(&at) => report.blocks.swap(at - 1, at),
        "down" if at < count - 1 => report.blocks.swap(at, at + 1),
        "remove" if at < count && count > 1 => drop(report.blocks.remove(at)),
        _ => {}
    }
    draft.definition = report.to_yaml()?;
    match action {
        "save" => store::save(cx, cx.path("id"), &draft.etag, report).await.map(Some),
        "copy" => store::save_copy(cx, report.clone()).await.map(Some),
        "preview" => {
            // The stored report has the tenant's calendar.
            let stored = store::get(cx, cx.path("id")).await?;
            let definition = draft.definition.clone();
            let unsaved = pb::Report { definition, gaps: Vec::new(), ..stored };
            draft.preview = Box::pin(blocks_html(cx, &unsaved)).await?;
            Ok(None)
        }
        _ => Ok(None),
    }
}

/// Copies the fields of the form into a report. A block keeps what the form has no field for.
fn fill(report: &mut Report, form: &Params) -> Result<()> {
    let text = |name: &str| form.get(name).trim().to_owned();
    report.title = text("title");
    report.description = text("description");
    report.period = text("period");
    report.is_shared = !text("shared").is_empty();
    let chosen = form.all("filter");
    report.filters.retain(|name| chosen.contains(&name.as_str()));
    for name in chosen {
        if report.filters.iter().all(|filter| filter != name) {
            report.filters.push(name.to_owned());
        }
    }
    for (at, block) in report.blocks.iter_mut().enumerate() {
        let field = |name: &str| form.all(&format!("{name}.{at}")).first().map(|text| text.trim());
        let ignored_dates = block.time.is_empty() && block.period == NONE;
        for (name, value) in
            [("title", &mut block.title), ("period", &mut block.period), ("time", &mut block.time)]
        {
            if let Some(text) = field(name) {
                text.clone_into(value);
            }
        }
        // A date column has no other purpose than to follow a period.
        if ignored_dates && !block.time.is_empty() && block.period == NONE {
            block.period.clear();
        }
        if let Some(key) = field("order").filter(|key| *key != block.order.join(", ")) {
            block.order = Vec::from_iter((!key.is_empty()).then(|| key.to_owned()));
        }
        if let Some(rows) = field("limit") {
            let invalid = |_| Error::invalid(block.fault("its number of rows is not a number"));
            block.limit = (!rows.is_empty()).then(|| rows.parse()).transpose().map_err(invalid)?;
        }
        if let Some(choice) = field("stacked") {
            block.is_stacked = !choice.is_empty();
        }
        if let Some(name) = field("show") {
            *block = forms::shown_as(block, name)?;
        }
    }
    Ok(())
}

/// Lists the periods for figures whose shortest period is `grain`.
fn periods(first: &[Item], chosen: &str, grain: Grain, calendar: &Calendar) -> Options {
    let labelled = |range: &str| {
        let dates = Dates { range: range.to_owned(), ..Dates::default() };
        item(range, &fmt::label(&dates.words(calendar)))
    };
    let ranges = Range::offered(grain, calendar).map(|range| labelled(range.name));
    let mut items = Vec::from_iter(first.iter().cloned().chain(ranges));
    if items.iter().all(|(value, _)| value != chosen) {
        items.push(labelled(chosen));
    }
    Options::new(items, chosen)
}

async fn render(cx: &Context, report: &Report, draft: &Draft) -> Result<Response> {
    let mut labels = BTreeMap::new();
    let mut blocks = Vec::new();
    let mut grains = Vec::new();
    for block in &report.blocks {
        let offered = in_place(Box::pin(Offered::by(cx, block)).await)?.0.unwrap_or_default();
        for (name, label) in &offered.dimensions {
            labels.entry(name.clone()).or_insert_with(|| label.clone());
        }
        grains.extend(offered.grain);
        blocks.push(Controls::new(block, offered, &draft.calendar));
    }
    for name in &report.filters {
        labels.entry(name.clone()).or_insert_with(|| fmt::label(name));
    }
    let filter =
        |(name, label): Item| Filter { is_chosen: report.filters.contains(&name), name, label };
    let mut filters = Vec::from_iter(labels.into_iter().map(filter));
    filters.sort_by(|a, b| a.label.cmp(&b.label));
    let path = store::address(cx.path("id"));
    let grain = grains.into_iter().min().unwrap_or(Grain::Day);
    let periods = periods(&[item("", "All time")], &report.period, grain, &draft.calendar);
    let mut frame = with_blocks(page("reports", "Edit")).parent("Reports", "/reports");
    frame = frame.parent(&report.title, &path);
    frame = match &draft.error {
        // The editor then offers to save a copy.
        Some(error) if draft.is_outdated => frame.status(error.http_status()),
        Some(error) => frame.rejected(error.clone()),
        None => frame,
    };
    cx.render(frame, &Editor { path, report, draft, periods, filters, blocks })
}

impl Offered {
    async fn by(cx: &Context, block: &Block) -> Result<Self> {
        let Some(question) = block.question() else {
            let bare =
                Block { sql: block.sql.clone(), table: block.table.clone(), ..Block::default() };
            let fields = forms::fields(cx, &bare).await?;
            let named = |name: &String| item(name, &block.field(name, None).label);
            let values = fields.iter().filter(|field| field.data_type().is_numeric());
            let times = fields.iter().filter(|field| field.data_type().is_temporal());
            return Ok(Self {
                values: values.filter(|field| !block.by.contains(field.name())).count(),
                columns: fields.iter().map(|field| named(field.name())).collect(),
                dimensions: block.dimensions.iter().map(named).collect(),
                grain: times.clone().next().map(|_| Grain::Day),
                times: times.map(|field| named(field.name())).collect(),
            });
        };
        let ask = bind(cx, question).await?;
        let named = |name: &str| item(name, &Look::of(&ask, name).label);
        let columns = ask.question.by.iter().chain(ask.metrics.iter().map(|metric| &metric.name));
        let dimensions = ask.dimensions().into_iter().filter(|name| ask.outline.is_group(name));
        Ok(Self {
            values: ask.metrics.len(),
            columns: columns.map(|name| named(name)).collect(),
            dimensions: dimensions.map(named).collect(),
            times: Vec::new(),
            grain: ask.grain(),
        })
    }
}

impl Controls {
    fn new(block: &Block, offered: Offered, calendar: &Calendar) -> Self {
        let labels = Vec::from_iter(offered.columns.iter().map(|(_, label)| label.as_str()));
        let (source, href) = match block.question() {
            Some(question) if labels.is_empty() => (block.metrics.join(", "), question.address()),
            Some(question) => (labels.join(", "), question.address()),
            None if block.sql.is_empty() => (
                block.table.clone(),
                url("/sql", &[("q", &format!("SELECT * FROM {}", block.table))]),
            ),
            None => ("SQL query".to_owned(), url("/sql", &[("q", &block.sql)])),
        };
        let keys = offered.columns.iter().flat_map(|(name, label)| {
            [("asc", "ascending"), ("desc", "descending")]
                .map(|(way, word)| (format!("{name} {way}"), format!("{label}, {word}")))
        });
        let orders =
            Options::new([item("", "Default")].into_iter().chain(keys), &block.order.join(", "));
        let has_times = !offered.times.is_empty();
        let times = [item("", "None")].into_iter().chain(offered.times);
        let has_series = block.show == Show::Bars && (offered.values > 1 || block.by.len() > 1);
        let choices = [item("", "Automatic"), item(STACKED, "Stacked")];
        Self {
            stacking: has_series
                .then(|| Options::new(choices, if block.is_stacked { STACKED } else { "" })),
            title: block.title.clone(),
            source,
            href,
            forms: forms::options(block, offered.values),
            periods: periods(
                &[item("", "The report's"), item(NONE, "All time")],
                &block.period,
                offered.grain.unwrap_or(Grain::Day),
                calendar,
            ),
            times: has_times.then(|| Options::new(times, &block.time)),
            orders: (block.show == Show::List).then_some(orders),
            limit: block.limit.map(|rows| rows.to_string()).unwrap_or_default(),
        }
    }
}
