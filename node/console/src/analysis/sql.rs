//! The SQL editor, its results and their download.

use std::collections::BTreeMap;
use std::time::Instant;

use askama::Template;
use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse as _;

use super::chart::plot::{Plot, is_likely, plot};
use super::result::grid::Grid;
use super::result::passport::Passport;
use super::result::script::Script;
use super::result::{MAX_ROWS, with_remedies};
use super::{Choice, choices, page};
use crate::web::{Context, Form, Markup, Params, Response, Result, fmt};

/// Maximum columns offered for completion.
const MAX_COLUMNS: usize = 50_000;

#[derive(Template)]
#[template(path = "analysis/sql.html")]
struct Editor {
    sql: String,
    /// Separates the drafts of users who share a browser tab.
    owner: String,
    charts: Vec<Choice>,
    output: Option<Output>,
    error: Markup,
    /// Whether to point to the page that changes a table, which the editor cannot do.
    offers_rename: bool,
}

struct Output {
    summary: String,
    note: &'static str,
    /// `None` if the statement returns no columns.
    grid: Option<Grid>,
    plot: Plot,
    passport: Passport,
    repeatable: String,
}

/// Shows the editor. A link can supply the text but never runs it, because it could drop a view.
pub(super) async fn editor(cx: Context) -> Result<Response> {
    cx.flight()?;
    render(&cx, cx.params(), None, Markup::default())
}

pub(super) async fn run(cx: Context, form: Form) -> Result<Response> {
    cx.flight()?;
    let (output, error) = with_remedies(&cx, execute(&cx, &form, false).await)?;
    render(&cx, &form, output, error)
}

pub(super) async fn run_saved(cx: &Context, params: &Params) -> Result<Response> {
    let (output, error) = with_remedies(cx, execute(cx, params, true).await)?;
    render(cx, params, output, error)
}

/// Returns the submitted SQL, or only the statement at the cursor if the form gives its position.
pub(super) fn text(params: &Params) -> String {
    // Browsers send each line break as CRLF, which would change literals.
    let sql = params.get("q").replace("\r\n", "\n");
    match (params.get("line").parse(), params.get("column").parse()) {
        (Ok(line), Ok(column)) => Script::text_at(&sql, line, column),
        _ => sql,
    }
}

fn render(
    cx: &Context,
    params: &Params,
    output: Option<Output>,
    error: Markup,
) -> Result<Response> {
    let sql = text(params);
    let alters_table = Script::parse(&sql).is_ok_and(|script| script.alters_table());
    let editor = Editor {
        offers_rename: alters_table && cx.can(crate::Action::ManagePacks),
        sql,
        owner: format!("{}/{}", cx.tenant(), cx.email()),
        charts: choices(["auto", "bar", "line", "none"], params.get("chart")),
        output,
        error,
    };
    cx.render(page("sql", "SQL").asset("analysis-editor.js"), &editor)
}

async fn execute(cx: &Context, params: &Params, is_saved: bool) -> Result<Output> {
    let script = Script::parse(&text(params))?;
    let started = Instant::now();
    let guarded = is_saved.then(|| script.read_only()).transpose()?;
    let query = guarded.as_ref().unwrap_or(&script).start(cx).await?;
    // A chart ranks all rows that fit in memory, not only those in the table.
    let limit = if is_likely(&query.schema, params.get("chart")) { usize::MAX } else { MAX_ROWS };
    let mut result = query.fetch(limit).await?;
    let plot = plot(&result, params.get("chart"), &script.repeatable())?;
    result.shorten();
    let has_columns = !result.schema.fields().is_empty();
    let rows = fmt::plural(result.rows.len() as u64, "row");
    let rows = match (has_columns, result.is_truncated) {
        (false, _) => "Completed".to_owned(),
        (true, true) => format!("First {rows}"),
        (true, false) => rows,
    };
    let note = if script.ends_with_setting() {
        "A setting lasts for one run. Put the query after it, separated by a semicolon."
    } else if result.is_truncated {
        "The download has all rows."
    } else if script.traceable().is_some()
        && result.passport.has_sources()
        && !result.rows.is_empty()
    {
        "Select a cell to trace it to its source."
    } else {
        ""
    };
    Ok(Output {
        summary: format!("{rows} in {} ms", fmt::count(started.elapsed().as_millis() as u64)),
        note,
        grid: has_columns.then(|| Grid::new(&result, 0, script.traceable(), &|_, _| None)),
        plot,
        passport: result.passport,
        repeatable: script.repeatable(),
    })
}

/// Returns the names and types of each table's columns as JSON, for completion.
pub(super) async fn schema(cx: Context) -> Result<Response> {
    let sql = "SELECT table_schema || '.' || table_name, column_name, data_type \
        FROM information_schema.columns \
        WHERE table_schema NOT IN ('pg_catalog', 'information_schema') ORDER BY 1, ordinal_position";
    let mut tables: BTreeMap<String, Vec<Vec<Option<String>>>> = BTreeMap::new();
    for mut row in cx.sql_text(sql.to_owned(), MAX_COLUMNS).await? {
        row[2] = row[2].as_deref().map(super::catalog::type_name);
        tables.entry(row.remove(0).unwrap_or_default()).or_default().push(row);
    }
    Ok(([(CONTENT_TYPE, "application/json")], serde_json::json!(tables).to_string())
        .into_response())
}
