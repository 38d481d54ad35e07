//! The progress of the first runs of new connectors, and whether their data has arrived.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_metrics::question::Omission;
use lakewright_proto::Action;

use super::view;
use crate::analysis::currencies_without_rates;
use crate::web::{self, Context, Response, Result, fmt, segment, url};

const MAX_CONNECTORS: usize = 8;
const MAX_RUNS: u32 = 1_000;

/// Leads to the progress of the connectors that a call has started.
pub(super) fn redirect(cx: &Context, outcome: &pb::ConnectSourceResponse) -> Response {
    let names = outcome.checks.iter().map(|check| ("connector", check.connector.as_str()));
    let sentence = |notice: &String| {
        format!("{}.", web::problem(notice, &outcome.advice).trim_end_matches('.'))
    };
    let notices = Vec::from_iter(outcome.notices.iter().map(sentence));
    cx.redirect(&url("/new-connector/progress", &Vec::from_iter(names)), &notices.join(" "))
}

/// Records that were read, but that no table has.
struct Shortfall {
    text: String,
    action: &'static str,
    href: String,
}

impl Shortfall {
    /// Returns what is missing from the tables of a run that has succeeded.
    fn of(run: &pb::IngestionRun) -> Option<Self> {
        let stream = &run.entity;
        let counts = run.counts.unwrap_or_default();
        // A child table can reject the elements of an accepted record.
        let rejected =
            run.ledger.iter().map(|entry| entry.rejected).fold(counts.rejected, u64::max);
        let text = if run.held_records > 0 {
            let text = format!("A file of {stream} is held until someone decides what it means.");
            let href = format!("/tables/{}/changes", segment(&run.held_table));
            return Some(Self { text, action: "Decide", href });
        } else if rejected > 0 {
            format!("The stream {stream} has {}.", fmt::plural(rejected, "rejected record"))
        } else if counts.unmapped > 0 {
            format!("No table takes {} of {stream}.", fmt::plural(counts.unmapped, "record"))
        } else if !run.damage.is_empty() {
            format!("A file of {stream} is damaged, and was left out.")
        } else {
            return None;
        };
        Some(Self { text, action: "Open run", href: format!("/runs/{}", run.id) })
    }
}

#[derive(Template)]
#[template(path = "ingestion/connect/progress.html")]
struct Progress<'a> {
    cx: &'a Context,
    heading: &'static str,
    /// The latest run of each stream.
    runs: Vec<pb::IngestionRun>,
    is_reading: bool,
    succeeded: usize,
    read: u64,
    shortfalls: Vec<Shortfall>,
    /// The currencies that have no rate, and the page that offers the bank's.
    currencies: String,
    rates_href: String,
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let mut runs = Vec::new();
    let mut shortfalls = Vec::new();
    let mut read = 0;
    for connector in cx.params().all("connector").into_iter().take(MAX_CONNECTORS) {
        let request = pb::ListRunsRequest {
            tenant: cx.tenant(),
            connector: connector.to_owned(),
            page_size: MAX_RUNS,
            ..Default::default()
        };
        let mut listed = cx.admin().list_runs(request).await?.into_inner().runs;
        listed.retain(|run| !run.entity.is_empty());
        listed.sort_by(|a, b| a.entity.cmp(&b.entity));
        // A later run that finds nothing new neither adds records nor recovers any.
        for of_stream in listed.chunk_by(|a, b| a.entity == b.entity) {
            read += of_stream.iter().map(|run| run.counts.unwrap_or_default().read).sum::<u64>();
            let mut ended = of_stream.iter().filter(|run| run.ended_at.is_some());
            shortfalls.extend(ended.find_map(Shortfall::of));
            runs.push(of_stream[0].clone());
        }
    }
    let is_reading = runs.iter().any(|run| run.ended_at.is_none());
    let succeeded = runs.iter().filter(|run| run.status() == pb::RunStatus::Succeeded).count();
    let heading = if is_reading {
        "Reading your data"
    } else if succeeded < runs.len() {
        "Some data could not be read"
    } else if !shortfalls.is_empty() {
        "Some records are not in your tables"
    } else if read == 0 {
        "No data yet"
    } else {
        "Your data is ready"
    };
    let codes = match cx.flight() {
        Ok(flight) if !is_reading && cx.can(Action::ManagePacks) => {
            currencies_without_rates(cx.admin(), flight, cx.tenant()).await
        }
        _ => Vec::new(),
    };
    let body = Progress {
        cx: &cx,
        heading,
        runs,
        is_reading,
        succeeded,
        read,
        shortfalls,
        currencies: Omission::list_currencies(&codes),
        rates_href: url("/rates", &[("currency", codes.join(",").as_str())]),
    };
    cx.render(view::page("connectors", "First run").parent("Connectors", "/connectors"), &body)
}
