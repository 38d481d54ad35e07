//! Traces a value to its definition, its contributing rows and the bytes of their source records.

mod locate;
pub(crate) mod payload;

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::{Action, quote};
use serde_json::Value;
use serde_json::value::RawValue;

use self::payload::Piece;
use super::catalog::{link, relation};
use super::result::grid::Grid;
use super::result::{MAX_ROWS, select};
use super::{Link, clip, page, sql, static_page};
use crate::web::{Context, Error, Form, Markup, Response, Result, fmt, optional, url};

/// The sources that are listed at first, and on request.
const SOURCES: u32 = 25;
const MORE_SOURCES: u32 = 1_000;
/// Maximum column definitions that are read to mark fields.
const MAX_DEFINITIONS: usize = 6;
const VALUE_CHARS: usize = 500;
/// A computed number with more decimal places owes them to its arithmetic, not to its column.
const DECLARED_PLACES: usize = 10;

struct Fact {
    name: String,
    value: String,
    href: String,
}

struct Record {
    title: String,
    href: String,
    through: String,
    header: String,
    pieces: Vec<Piece>,
    is_partial: bool,
    origin: pb::RecordOrigin,
}

struct Change {
    kind: String,
    at: Markup,
    value: String,
}

#[derive(Default, Template)]
#[template(path = "analysis/explain.html")]
struct Explanation {
    /// Whether the user can open connectors and runs.
    reads_runs: bool,
    title: String,
    table: Option<Link>,
    key: String,
    value: Option<String>,
    definition: Vec<Fact>,
    inputs: Vec<Link>,
    mart: Option<pb::Mart>,
    notices: Vec<String>,
    row_source: Option<Record>,
    checks: Vec<Markup>,
    history: Vec<Change>,
    heads: Vec<String>,
    contributing: Vec<Vec<String>>,
    sources: Vec<Record>,
    is_truncated: bool,
    other_rows: u64,
    other_amount: String,
    more_href: String,
    row: Vec<Fact>,
}

#[derive(Template)]
#[template(path = "analysis/scopes.html")]
struct Scopes {
    grid: Grid,
}

/// Explains a row or cell of a table, a mart or a metric.
pub(super) async fn stored(cx: Context) -> Result<Response> {
    if cx.param("table").is_empty() {
        return Err(Error::invalid("select a cell of a table, metric or query result to trace it"));
    }
    let wants_more = !cx.param("more").is_empty();
    let request = pb::ExplainRequest {
        tenant: cx.tenant(),
        table: cx.param("table").to_owned(),
        key: cx.params().all("key").into_iter().map(str::to_owned).collect(),
        column: cx.param("column").to_owned(),
        scope: cx.param("scope").to_owned(),
        date: cx.param("date").to_owned(),
        question: cx.param("question").to_owned(),
        limit: if wants_more { MORE_SOURCES } else { SOURCES },
    };
    let explained = match cx.admin().explain(request.clone()).await {
        Ok(response) => response.into_inner(),
        Err(status) => return choose_scope(&cx, status.into()).await,
    };
    let mut body = explanation(&cx, &explained);
    body.table = Some(link(&explained.table));
    body.key = request.key.join(", ");
    if !explained.question.is_empty() {
        body.key.clone_from(&explained.question);
    }
    if !wants_more {
        body.more_href = cx.link(&[("more", "1")]);
    }
    for (name, value) in
        cells(&explained.row_json).into_iter().filter(|(name, _)| !name.starts_with('_'))
    {
        body.row.push(Fact {
            href: cx.link(&[("column", name.as_str())]),
            name,
            value: clip(&value, VALUE_CHARS),
        });
    }
    if let Some(origin) = &explained.origin {
        let definition: Value = serde_json::from_str(&explained.made_by).unwrap_or_default();
        let operands = operands(&definition);
        for column in &operands {
            body.inputs
                .push(Link { text: column.clone(), href: cx.link(&[("column", column.as_str())]) });
        }
        body.inputs.extend(explained.contributing_json.iter().map(|row| lookup_link(row)));
        let mut paths = paths(&cx, &request, operands).await?;
        paths.extend(definition["from"].as_str().map(str::to_owned));
        body.row_source = Some(record(origin.clone(), &paths));
    }
    body.sources = sources(&cx, explained.sources).await?;
    let title = format!("Trace {}", body.title);
    cx.render(static_page("tables", &title).parent("Tables", "/tables"), &body)
}

/// Lists the scopes of a key if it has several, and otherwise returns the error.
async fn choose_scope(cx: &Context, error: Error) -> Result<Response> {
    let table = cx.param("table");
    let key = cx.param("key");
    if error.code != tonic::Code::InvalidArgument || !table.starts_with("silver.") {
        return Err(error);
    }
    let sql = format!(
        "SELECT _key_scope, _source_key FROM {} WHERE _source_key = {} ORDER BY 1",
        relation(table),
        quote::literal(key)
    );
    let result = select(cx, &sql, MAX_ROWS).await?;
    if result.rows.len() < 2 {
        return Err(error);
    }
    let grid = Grid::new(&result, 0, Some(&sql), &|row, _| {
        let scope = row[0].as_deref().filter(|scope| !scope.is_empty())?;
        Some(cx.link(&[("scope", scope)]))
    });
    cx.render(page("tables", "Choose a row").parent("Tables", "/tables"), &Scopes { grid })
}

/// Explains a cell of any query's result.
pub(super) async fn queried(cx: Context, form: Form) -> Result<Response> {
    if !cx.can(Action::TraceValues) {
        return Err(Error::denied(
            "tracing a value requires the role engineer or analyst, or TRACE",
        ));
    }
    let request = locate::request(&cx, sql::text(&form), form.get("cell")).await?;
    let explained = cx.admin().explain_query(request).await?.into_inner();
    let mut body = explanation(&cx, &explained);
    body.sources = sources(&cx, explained.sources).await?;
    cx.render(static_page("sql", &format!("Trace {}", body.title)).parent("SQL", "/sql"), &body)
}

/// Formats a JSON value without parsing numbers, which keeps all their digits.
fn plain(json: &str) -> String {
    match json {
        "null" => "NULL".to_owned(),
        _ => serde_json::from_str(json).unwrap_or_else(|_| json.to_owned()),
    }
}

/// Removes the zeros that pad a computed number, except for those of cents.
fn without_padding(text: &str) -> String {
    let is_padded = |(_, places): &(&str, &str)| {
        places.len() > DECLARED_PLACES && places.bytes().all(|byte| byte.is_ascii_digit())
    };
    match text.split_once('.').filter(is_padded).filter(|_| text.parse::<f64>().is_ok()) {
        Some((whole, places)) => format!("{whole}.{:0<2}", places.trim_end_matches('0')),
        None => text.to_owned(),
    }
}

fn cells(json: &str) -> BTreeMap<String, String> {
    let row: BTreeMap<String, &RawValue> = serde_json::from_str(json).unwrap_or_default();
    row.into_iter().map(|(name, value)| (name, plain(value.get()))).collect()
}

fn explanation(cx: &Context, explained: &pb::ExplainResponse) -> Explanation {
    let mut notices = [explained.caveats.as_slice(), explained.notices.as_slice()].concat();
    if explained.sources_truncated {
        // Its notice names an option of the CLI.
        notices.pop();
    }
    let is_cell = !explained.column.is_empty();
    // A stored value is shown as it is.
    let shown = |text: &str| {
        if explained.origin.is_some() { text.to_owned() } else { without_padding(text) }
    };
    let mut body = Explanation {
        reads_runs: cx.can(Action::ReadRuns),
        title: if is_cell { explained.column.clone() } else { "Row".to_owned() },
        value: is_cell.then(|| shown(&plain(&explained.value_json))),
        mart: explained.mart.clone(),
        notices,
        is_truncated: explained.truncated || explained.sources_truncated,
        other_rows: explained.other_rows,
        other_amount: shown(&explained.other_amount),
        ..Explanation::default()
    };
    if explained.contributing_now {
        body.notices
            .push("the rows of this build have expired, so the current rows are listed".to_owned());
    }
    let mut definition = cells(&explained.made_by);
    if definition.is_empty() && !explained.made_by.is_empty() {
        definition.insert("definition".to_owned(), explained.made_by.clone());
    }
    definition.remove("name");
    body.definition = definition
        .into_iter()
        .map(|(name, value)| Fact { name, value, href: String::new() })
        .collect();
    if let Some(verdict) = &explained.verdict {
        for (tone, what, names) in [
            ("bad", "failed", &verdict.failed_rules),
            ("warn", "warning", &verdict.warnings),
            ("warn", "flag", &verdict.flags),
        ] {
            body.checks
                .extend(names.iter().map(|name| fmt::badge(tone, &format!("{what}: {name}"))));
        }
        if verdict.is_valid {
            body.checks.insert(0, fmt::badge("ok", "valid"));
        }
    }
    for change in explained.history.iter().filter(|change| change.change != "update_before") {
        let kind = change.change.trim_end_matches("_after").to_owned();
        body.history.push(Change {
            kind,
            at: fmt::instant(change.at),
            value: clip(&plain(&change.value_json), VALUE_CHARS),
        });
    }
    let rows: Vec<_> = explained.contributing_json.iter().map(|row| cells(row)).collect();
    let names: BTreeSet<&String> = rows.iter().flat_map(BTreeMap::keys).collect();
    body.heads = names.into_iter().filter(|name| *name != "_key_scope").cloned().collect();
    body.heads.sort_by_key(|name| name == "_table");
    for row in &rows {
        let value = |name: &String| {
            row.get(name).map(|value| clip(&shown(value), VALUE_CHARS)).unwrap_or_default()
        };
        body.contributing.push(body.heads.iter().map(value).collect());
    }
    body
}

/// Returns the columns from which a `first_of` field is computed.
fn operands(definition: &Value) -> Vec<String> {
    let amounts = definition["first_of"].as_array().into_iter().flatten();
    let names =
        amounts.flat_map(|amount| ["field", "currency", "times"].map(|key| amount[key].as_str()));
    names.flatten().map(str::to_owned).collect()
}

fn lookup_link(json: &str) -> Link {
    let row = cells(json);
    let pairs = ["table", "key", "scope", "column"]
        .map(|name| (name, row.get(name).map_or("", String::as_str)));
    Link { text: format!("{} {}", pairs[0].1, pairs[1].1), href: url("/explain", &pairs) }
}

/// Returns the source paths of some columns of a Silver row.
async fn paths(
    cx: &Context,
    row: &pb::ExplainRequest,
    mut columns: Vec<String>,
) -> Result<Vec<String>> {
    let mut paths = Vec::new();
    for at in 0..MAX_DEFINITIONS {
        let Some(column) = columns.get(at).cloned() else { break };
        let request = pb::ExplainRequest { column, limit: 1, ..row.clone() };
        let Some(explained) = optional(cx.admin().explain(request).await)? else { continue };
        let definition: Value = serde_json::from_str(&explained.made_by).unwrap_or_default();
        paths.extend(definition["from"].as_str().map(str::to_owned));
        columns.extend(operands(&definition));
    }
    Ok(paths)
}

fn record(origin: pb::RecordOrigin, paths: &[String]) -> Record {
    Record {
        title: String::new(),
        href: String::new(),
        through: String::new(),
        header: payload::header(&origin.payload_format),
        pieces: payload::pieces(&origin.payload, &origin.payload_format, paths),
        is_partial: (origin.payload.len() as u64) < origin.payload_bytes,
        origin,
    }
}

async fn sources(cx: &Context, sources: Vec<pb::SourceRow>) -> Result<Vec<Record>> {
    let mut cached_paths: BTreeMap<(String, String, Vec<String>), Vec<String>> = BTreeMap::new();
    let mut records = Vec::new();
    for source in sources {
        let origin = source.origin.unwrap_or_default();
        let table = source.table.trim_end_matches("__changes");
        let kind = (table.to_owned(), origin.pack.clone(), source.columns.clone());
        let mut href = String::new();
        if table.starts_with("silver.") && !source.key.is_empty() {
            let column = if let [only] = source.columns.as_slice() { only.as_str() } else { "" };
            href = url(
                "/explain",
                &[
                    ("table", table),
                    ("key", source.key.as_str()),
                    ("scope", source.scope.as_str()),
                    ("column", column),
                ],
            );
            if !cached_paths.contains_key(&kind) {
                let row = pb::ExplainRequest {
                    tenant: cx.tenant(),
                    table: table.to_owned(),
                    key: vec![source.key.clone()],
                    scope: source.scope,
                    ..Default::default()
                };
                let source_paths = paths(cx, &row, source.columns).await?;
                cached_paths.insert(kind.clone(), source_paths);
            }
        }
        let paths = cached_paths.get(&kind).map(Vec::as_slice).unwrap_or_default();
        records.push(Record {
            title: format!("{table} {}", source.key),
            href,
            through: source.through.join(" ← "),
            ..record(origin, paths)
        });
    }
    Ok(records)
}
