//! One table, mart or view: its passport, first rows, columns and quality by run.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::{Action, Step, quote};
use tonic::Code;

use super::catalog::{self, link, relation};
use super::result::grid::{Grid, SILVER_KEY, grain_link, silver_link};
use super::result::passport::{Entry, Passport, quality};
use super::result::{ResultSet, in_place, select};
use super::tables::mart_state;
use super::{Link, explore, page};
use crate::web::{Context, Error, Markup, Response, Result, fmt, url};

const PREVIEW_ROWS: usize = 50;
/// A wide table shows fewer rows, so that its page stays small.
const PREVIEW_CELLS: usize = 1_000;
const MIN_PREVIEW_ROWS: usize = 10;
const SCORED_RUNS: u32 = 14;

struct Preview {
    grid: Grid,
    overall: Entry,
    passport: Passport,
}

struct Column {
    name: String,
    kind: String,
    is_nullable: bool,
    description: String,
}

struct Score {
    run: String,
    started: Markup,
    badge: Markup,
    counts: [String; 4],
}

#[derive(Default, Template)]
#[template(path = "analysis/table.html")]
struct Table {
    name: String,
    href: String,
    actions: Vec<Link>,
    stored: Option<pb::Table>,
    rows: String,
    mart: Option<pb::Mart>,
    state: Markup,
    can_rebuild: bool,
    dead_letters_href: String,
    /// Why the mart cannot be built, with the remedies.
    failure: Option<Markup>,
    notices: Vec<String>,
    /// The number of held files, and how to decide about them.
    held: Option<(u64, Markup)>,
    preview: Option<Preview>,
    columns: Vec<Column>,
    has_scores: bool,
    /// `None` unless the quality tab is open, because scoring reads every rule result.
    scores: Option<Vec<Score>>,
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let mut body = describe(&cx, cx.path("name")).await?;
    let is_unbuilt = body.stored.is_none() && body.mart.is_some();
    if cx.can(Action::RunQueries) && !is_unbuilt {
        let sql = preview_sql(&body);
        let result = select(&cx, &sql, PREVIEW_ROWS).await;
        // Only the query shows whether a view exists.
        let (result, error) = match result {
            Err(e) if body.stored.is_none() && e.code == Code::InvalidArgument => {
                return Err(Error::not_found(e.message));
            }
            result => in_place(result)?,
        };
        body.notices.push(error);
        body.preview = result.map(|result| preview(&body, &sql, result));
        // The totals of a mart's history would add up all days.
        let has_model = matches!(body.name.split_once('.'), Some((schema, _)) if !["bronze", "system"].contains(&schema))
            && !body.name.ends_with("__days");
        if has_model && body.preview.is_some() {
            body.actions.push(Link {
                text: "Explore".to_owned(),
                href: explore::table::address(&body.name),
            });
            let href = url("/add-to-report", &[("table", body.name.as_str())]);
            body.actions.push(Link { text: "Add to report".to_owned(), href });
        }
        let query = format!("SELECT *\nFROM {}\nLIMIT 100", relation(&body.name));
        body.actions
            .push(Link { text: "Query".to_owned(), href: url("/sql", &[("q", query.as_str())]) });
    }
    let has_lineage = !body.name.starts_with("bronze.") && !body.name.starts_with("system.");
    if cx.can(Action::ReadLineage) && has_lineage && !is_unbuilt {
        body.actions.push(Link {
            text: "Lineage".to_owned(),
            href: url("/lineage", &[("table", body.name.as_str())]),
        });
    }
    let silver = body.stored.as_ref().filter(|table| table.layer() == pb::Layer::Silver);
    // An operator replaces files there.
    let can_change = cx.can(Action::ManagePacks) || cx.can(Action::ManageConnectors);
    let entity = silver.map(|table| table.subject.clone()).unwrap_or_default();
    if !entity.is_empty() && !body.name.ends_with("__changes") && can_change {
        let href = format!("{}/changes", body.href);
        body.actions.push(Link { text: "Undo or change".to_owned(), href });
    }
    if let Some(table) = body.stored.as_ref().filter(|table| table.held_files > 0) {
        body.held = Some((table.held_files, cx.buttons([&Step::Resolve.on(&table.name)])));
    }
    body.dead_letters_href = url("/dead-letters", &[("entity", entity.as_str())]);
    body.has_scores = !entity.is_empty() && cx.can(Action::ReadQuality);
    if cx.param("tab") == "quality" && !entity.is_empty() {
        body.scores = Some(scores(&cx, entity).await?);
    }
    body.notices.retain(|notice| !notice.is_empty());
    cx.render(page("tables", &body.name).parent("Tables", "/tables"), &body)
}

async fn describe(cx: &Context, name: &str) -> Result<Table> {
    let request = pb::DescribeTableRequest { tenant: cx.tenant(), table: name.to_owned() };
    let (described, missing) = match cx.admin().describe_table(request).await {
        Ok(response) => (response.into_inner(), None),
        Err(status) if status.code() == Code::NotFound => {
            (pb::DescribeTableResponse::default(), Some(status))
        }
        Err(status) => return Err(status.into()),
    };
    let name = described.table.as_ref().map_or_else(|| name.to_owned(), catalog::qualified);
    let mart = match name.split_once('.').unwrap_or(("gold", &name)) {
        ("gold" | "platinum", plain) => {
            catalog::marts(cx).await?.into_iter().find(|mart| mart.name == plain)
        }
        _ => None,
    };
    if let Some(status) = missing.filter(|_| mart.is_none() && !cx.can(Action::RunQueries)) {
        return Err(status.into());
    }
    let mut body = Table { href: link(&name).href, name, ..Table::default() };
    body.rows = fmt::count(described.table.as_ref().map_or(0_u64, |table| table.rows));
    if let Some(mart) = &mart {
        body.state = mart_state(mart);
        body.rows = fmt::count(mart.rows);
        body.failure = (!mart.error.is_empty()).then(|| cx.show(&mart.error, &mart.advice));
        body.notices = vec![mart.waiting.clone()];
        body.can_rebuild = cx.can(Action::RunConnectors);
    }
    if let Some(rebuild) = described.rebuild.filter(|rebuild| !rebuild.reason.is_empty()) {
        body.notices.push(format!("A rebuild is pending: {}", rebuild.reason));
    }
    let is_raw = body.name.starts_with("bronze.");
    for column in described.columns.into_iter().filter(|column| is_raw || !column.system) {
        let kind = catalog::column_type(&column);
        body.columns.push(Column {
            name: column.name,
            kind,
            is_nullable: column.nullable,
            description: column.description,
        });
    }
    Ok(Table { stored: described.table, mart, ..body })
}

/// Returns whether each row has the key of a current Silver row.
fn is_keyed(body: &Table) -> bool {
    body.mart.is_none()
        && body.stored.as_ref().is_some_and(|table| {
            matches!(table.layer(), pb::Layer::Silver | pb::Layer::Platinum)
                && !catalog::is_auxiliary(table)
        })
}

fn preview_sql(body: &Table) -> String {
    let key = if is_keyed(body) { format!(", {SILVER_KEY}") } else { String::new() };
    let mut sql = format!("SELECT *{key} FROM {}", relation(&body.name));
    if let Some(mart) = body.mart.as_ref().filter(|mart| !mart.grain.is_empty()) {
        let grain: Vec<String> =
            mart.grain.iter().map(|column| quote::identifier(column)).collect();
        sql.push_str(&format!(" ORDER BY {}", grain.join(", ")));
    }
    let rows = (PREVIEW_CELLS / body.columns.len().max(1)).clamp(MIN_PREVIEW_ROWS, PREVIEW_ROWS);
    format!("{sql} LIMIT {rows}")
}

fn preview(body: &Table, sql: &str, result: ResultSet) -> Preview {
    let name = body.name.as_str();
    let hidden = if is_keyed(body) { 2 } else { 0 };
    let mut grid = Grid::new(&result, hidden, Some(sql), &|row, column| match &body.mart {
        Some(mart) if mart.grain.is_empty() => None,
        Some(mart) => {
            let href = url("/explain", &[("table", name), ("column", column)]);
            grain_link(&result, row, href, &mart.grain)
        }
        // The columns of a search index are not those of its Silver row.
        None => {
            silver_link(&result, row, name, if name.starts_with("silver.") { column } else { "" })
        }
    });
    grid.sample_of(sql.rsplit_once(" LIMIT ").map_or(sql, |(whole, _)| whole));
    // The built-in packs start each table with two generated UUIDs.
    if result.schema.index_of("tenant_id").is_ok() {
        grid.move_last("id");
        grid.move_last("tenant_id");
    }
    grid.move_last("_extra");
    Preview { grid, overall: result.passport.overall(), passport: result.passport }
}

async fn scores(cx: &Context, entity: String) -> Result<Vec<Score>> {
    let request = pb::ListQualityScoresRequest {
        tenant: cx.tenant(),
        entity,
        page_size: SCORED_RUNS,
        ..Default::default()
    };
    let scores = cx.admin().list_quality_scores(request).await?.into_inner().scores;
    let score = |s: pb::QualityScore| Score {
        started: fmt::time(s.run_started_at),
        badge: quality(s.quality_score),
        counts: [s.total_records, s.valid_records, s.flagged, s.warned].map(fmt::count),
        run: s.ingestion_run_id,
    };
    Ok(scores.into_iter().map(score).collect())
}

pub(super) async fn rebuild(cx: Context) -> Result<Response> {
    let name = cx.path("name");
    let request =
        pb::RebuildMartRequest { tenant: cx.tenant(), mart: name.to_owned(), ..Default::default() };
    let mart = cx.admin().rebuild_mart(request).await?.into_inner();
    Ok(cx.redirect(
        &link(name).href,
        &format!("Rebuilt the mart with {}.", fmt::plural(mart.rows, "row")),
    ))
}
