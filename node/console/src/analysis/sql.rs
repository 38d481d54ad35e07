//! The SQL editor, its results and their download.

use std::collections::BTreeMap;
use std::time::Instant;

use arrow::array::RecordBatch;
use askama::Template;
use axum::body::Body;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::IntoResponse as _;
use futures::{stream, StreamExt as _, TryStreamExt as _};

use super::chart::plot::{plot, Plot};
use super::result::csv::to_csv;
use super::result::grid::Grid;
use super::result::passport::Passport;
use super::result::script::Script;
use super::result::{in_place, Query, MAX_ROWS};
use super::{choices, page, Choice};
use crate::web::{fmt, Context, Form, Params, Response, Result};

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
    error: String,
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
    render(&cx, cx.params(), None, String::new())
}

pub(super) async fn run(cx: Context, form: Form) -> Result<Response> {
    cx.flight()?;
    let (output, error) = in_place(execute(&cx, &form).await)?;
    render(&cx, &form, output, error)
}

/// Returns the submitted SQL. Browsers send each line break as CRLF, which would change literals.
pub(super) fn text(params: &Params) -> String {
    params.get("q").replace("\r\n", "\n")
}

fn render(
    cx: &Context,
    params: &Params,
    output: Option<Output>,
    error: String,
) -> Result<Response> {
    let editor = Editor {
        sql: text(params),
        owner: format!("{}/{}", cx.tenant(), cx.email()),
        charts: choices(["auto", "bar", "line", "none"], params.get("chart")),
        output,
        error,
    };
    cx.render(page("sql", "SQL").asset("analysis-editor.js"), &editor)
}

async fn execute(cx: &Context, params: &Params) -> Result<Output> {
    let (script, started) = (Script::parse(&text(params))?, Instant::now());
    let result = script.start(cx).await?.fetch(MAX_ROWS).await?;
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
        plot: plot(&result, params.get("chart"), 1)?,
        passport: result.passport,
        repeatable: script.repeatable(),
    })
}

/// Streams all rows. A later error aborts the response, so a partial file never looks complete.
pub(super) async fn download(cx: Context, form: Form) -> Result<Response> {
    let Query { schema, mut batches, .. } = Script::parse(&text(&form))?.export(&cx).await?;
    let is_safe = form.get("format") != "exact";
    let first = batches.try_next().await?.unwrap_or_else(|| RecordBatch::new_empty(schema));
    let first = to_csv(&first, true, is_safe)?;
    let rest =
        batches.map(move |batch| -> Result<Vec<u8>> { Ok(to_csv(&batch?, false, is_safe)?) });
    let chunks =
        stream::iter([Ok(first)]).chain(rest).map_err(|e| std::io::Error::other(e.message));
    let headers = [
        (CONTENT_TYPE, "text/csv; charset=utf-8"),
        (CONTENT_DISPOSITION, "attachment; filename=\"result.csv\""),
    ];
    Ok((headers, Body::from_stream(chunks)).into_response())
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
