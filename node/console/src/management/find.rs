//! Finds screens, reports, customers, metrics, tables, connectors, runs and records by name.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::{Action, quote};

use super::lists;
use crate::analysis::catalog::{qualified, relation};
use crate::analysis::look::Look;
use crate::analysis::{lookup, metric_address};
use crate::web::{Context, Page, Response, Result, icon, optional, segment, url};

const MAX_PER_KIND: usize = 8;
/// Runs searched for a part of an ID. A complete ID finds any run.
const SEARCHED_RUNS: u32 = 500;
/// Tables per query when looking up a key.
const TABLES_PER_QUERY: usize = 16;
const MAX_RECORDS: usize = 50;
/// A shorter text is not looked up among customers, invoices and offers.
const MIN_LOOKUP_CHARS: usize = 2;
/// The label, path and required permission of each command.
const COMMANDS: [(&str, &str, Action); 8] = [
    ("New connector", "/new-connector", Action::ManageConnectors),
    ("Alerts", "/alerts", Action::ReadAlerts),
    ("Alert destinations", "/alerts/destinations", Action::ReadAlerts),
    ("Row policies", "/rules", Action::ManageAccess),
    ("Change password", "/login?method=change", Action::ManageOwnTokens),
    ("Exchange rates", "/rates", Action::ChangeRates),
    ("Budget", "/budget", Action::LoadRecords),
    ("Backups", "/cluster/backups", Action::ManageBackups),
];

struct Hit {
    icon: &'static str,
    name: String,
    /// An ID or a technical name by which it is found too.
    alias: String,
    context: String,
    href: String,
}

fn hit(icon: &'static str, name: &str, context: &str, href: String) -> Hit {
    Hit { icon, name: name.to_owned(), alias: String::new(), context: context.to_owned(), href }
}

#[derive(Template)]
#[template(path = "management/find.html")]
struct Find<'a> {
    text: &'a str,
    hits: Vec<Hit>,
    has_more: bool,
    failures: Vec<String>,
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let text = cx.param("q").trim();
    let mut failures = Vec::new();
    let (hits, has_more) = match cx.param("in") {
        _ if text.is_empty() => (commands(&cx), false),
        "records" => records(&cx, text).await?,
        _ => Box::pin(names(&cx, text, &mut failures)).await?,
    };
    cx.render(Page::new("find", "Go to"), &Find { text, hits, has_more, failures })
}

/// Returns the best matches, and whether there are others.
async fn names(cx: &Context, text: &str, failures: &mut Vec<String>) -> Result<(Vec<Hit>, bool)> {
    let wanted = text.to_lowercase();
    let mut kinds = vec![commands(cx)];
    if cx.can(Action::RunQueries) {
        kinds.push(reports(cx).await?);
        if text.chars().count() >= MIN_LOOKUP_CHARS {
            let matches = Box::pin(lookup(cx, text, MAX_PER_KIND + 1)).await?;
            *failures = matches.failures;
            for kind in matches.kinds {
                let hits = kind.into_iter().map(|matched| Hit {
                    alias: matched.id,
                    ..hit(matched.icon, &matched.name, &matched.context, matched.href)
                });
                kinds.push(hits.collect());
            }
        }
        kinds.push(metrics(cx, &wanted).await?);
    }
    if wanted.starts_with("ren") && cx.can(Action::ManagePacks) {
        kinds.push(renames(cx).await?);
    }
    kinds.extend([tables(cx).await?, connectors(cx).await?, runs(cx, &wanted).await?]);
    if cx.can(Action::RunQueries) {
        kinds.push(columns(cx, &wanted).await?);
    }
    // Exact names come first, with or without their layer.
    let is_partial = |hit: &Hit| {
        let name = hit.name.to_lowercase();
        name != wanted
            && hit.alias.to_lowercase() != wanted
            && name.split_once('.').is_none_or(|(_, plain)| plain != wanted)
    };
    let mut hits = Vec::new();
    let mut has_more = false;
    for mut kind in kinds {
        kind.retain(|hit| format!("{} {}", hit.name, hit.alias).to_lowercase().contains(&wanted));
        kind.sort_by_cached_key(is_partial);
        has_more |= kind.len() > MAX_PER_KIND;
        hits.extend(kind.into_iter().take(MAX_PER_KIND));
    }
    hits.sort_by_cached_key(is_partial);
    if cx.can(Action::QueryData) {
        // Reading every table is too expensive to do on each keystroke.
        let href = url("/find", &[("q", text), ("in", "records")]);
        hits.push(hit("key", &format!("Find records with the key {text}"), "Command", href));
    }
    Ok((hits, has_more))
}

fn commands(cx: &Context) -> Vec<Hit> {
    let screens = cx.menu().into_iter().flat_map(|(_, screens)| screens);
    let mut hits: Vec<Hit> =
        screens.map(|s| hit(s.icon, s.label, "Page", format!("/{}", s.key))).collect();
    hits.extend(cx.can_load().then(|| hit("upload", "Load a file", "Command", "/load".into())));
    for (label, path, permission) in COMMANDS {
        hits.extend(cx.can(permission).then(|| hit("arrow-right", label, "Command", path.into())));
    }
    hits
}

async fn tables(cx: &Context) -> Result<Vec<Hit>> {
    let mut tables = lists::tables(cx).await?;
    tables.sort_by_key(|t| (t.layer() == pb::Layer::Bronze, t.name.len()));
    let names = tables.iter().map(qualified);
    Ok(names.map(|name| hit("table", &name, "Table", table_path(&name))).collect())
}

/// Offers to rename each Silver table, or one of its columns.
async fn renames(cx: &Context) -> Result<Vec<Hit>> {
    let mut tables = lists::tables(cx).await?;
    tables.retain(|table| table.layer() == pb::Layer::Silver && !table.name.contains("__"));
    let hits = tables.iter().map(|table| {
        let name = &table.name;
        let href = format!("{}/alter", table_path(&qualified(table)));
        Hit {
            alias: format!("rename table {name}, rename column, rename a table, rename a column"),
            ..hit("arrow-right", &format!("Rename {name}"), "The table or a column", href)
        }
    });
    Ok(hits.collect())
}

async fn connectors(cx: &Context) -> Result<Vec<Hit>> {
    let all = lists::connectors(cx, &cx.tenant()).await?;
    let path = |name: &str| format!("/connectors/{}", segment(name));
    Ok(all.iter().map(|c| hit("plug", &c.name, "Connector", path(&c.name))).collect())
}

async fn runs(cx: &Context, id: &str) -> Result<Vec<Hit>> {
    if !cx.can(Action::ReadRuns)
        || id.len() < 6
        || !id.chars().all(|c| c.is_ascii_hexdigit() || c == '-')
    {
        return Ok(Vec::new());
    }
    let tenant = cx.tenant();
    let runs = if id.parse::<lakewright_proto::RunId>().is_ok() {
        let request = pb::GetRunRequest { tenant, id: id.to_owned() };
        Vec::from_iter(optional(cx.admin().get_run(request).await)?)
    } else {
        let request =
            pb::ListRunsRequest { tenant, page_size: SEARCHED_RUNS, ..Default::default() };
        cx.admin().list_runs(request).await?.into_inner().runs
    };
    let hits = runs.iter().map(|run| {
        hit("play", &run.id, &format!("Run of {}", run.connector), format!("/runs/{}", run.id))
    });
    Ok(hits.collect())
}

async fn reports(cx: &Context) -> Result<Vec<Hit>> {
    let request = pb::ListReportsRequest { tenant: cx.tenant(), ..Default::default() };
    let all = optional(lakewright_api::whole_list!(cx.admin(), list_reports, reports, request))?
        .unwrap_or_default()
        .reports;
    let path = |id: &str| format!("/reports/{}", segment(id));
    Ok(all.iter().map(|report| hit("chart", &report.title, "Report", path(&report.id))).collect())
}

/// A hidden metric is found only by its exact name.
async fn metrics(cx: &Context, wanted: &str) -> Result<Vec<Hit>> {
    let request = pb::ListMetricsRequest { tenant: cx.tenant(), ..Default::default() };
    let all = optional(lakewright_api::whole_list!(cx.admin(), list_metrics, metrics, request))?
        .unwrap_or_default()
        .metrics;
    let hits = all.iter().filter(|metric| !metric.hidden || metric.name == wanted).map(|metric| {
        let label = Look::new(&metric.name, metric.style.as_ref()).label;
        Hit { alias: metric.name.clone(), ..hit("chart", &label, "Metric", metric_address(metric)) }
    });
    Ok(hits.collect())
}

async fn columns(cx: &Context, wanted: &str) -> Result<Vec<Hit>> {
    let sql = format!(
        "SELECT column_name, table_schema || '.' || table_name FROM information_schema.columns \
         WHERE table_schema IN ('silver', 'gold') AND left(column_name, 1) <> '_' \
         AND strpos(table_name, '__') = 0 AND strpos(lower(column_name), {}) > 0 \
         ORDER BY length(column_name), 1, 2 LIMIT {}",
        quote::literal(wanted),
        MAX_PER_KIND + 1
    );
    let rows = cx.sql_text(sql, MAX_PER_KIND + 1).await?;
    let hits = rows.iter().filter_map(|row| {
        let [Some(column), Some(table)] = row.as_slice() else { return None };
        Some(hit("column", column, &format!("Column of {table}"), table_path(table)))
    });
    Ok(hits.collect())
}

/// Returns the first records that have a key, and whether there are others.
async fn records(cx: &Context, key: &str) -> Result<(Vec<Hit>, bool)> {
    let mut selects = Vec::new();
    for table in lists::tables(cx).await? {
        if table.layer() == pb::Layer::Silver && table.rows > 0 && !table.name.contains("__") {
            selects.push(format!(
                "SELECT {} AS name, _key_scope FROM {} WHERE _source_key = {}",
                quote::literal(&qualified(&table)),
                relation(&qualified(&table)),
                quote::literal(key)
            ));
        }
    }
    let mut hits = Vec::new();
    for chunk in selects.chunks(TABLES_PER_QUERY) {
        for row in cx.sql_text(chunk.join(" UNION ALL "), MAX_RECORDS + 1 - hits.len()).await? {
            let [Some(table), scope] = row.as_slice() else { continue };
            let scope = scope.as_deref().unwrap_or_default();
            let href =
                url("/explain", &[("table", table.as_str()), ("key", key), ("scope", scope)]);
            hits.push(hit("key", key, &format!("Record in {table}"), href));
        }
    }
    let has_more = hits.len() > MAX_RECORDS;
    hits.truncate(MAX_RECORDS);
    Ok((hits, has_more))
}

fn table_path(name: &str) -> String {
    format!("/tables/{}", segment(name))
}
