//! The screens that read data: tables, SQL, metrics, tracing, lineage and search.
//!
//! A result's **passport** reports the freshness and quality of the tables that its query read.
//! `lakewright_reports` defines questions, reports and blocks.

mod ask;
pub(crate) mod catalog;
mod changes;
mod chart;
mod close;
mod compare;
mod currencies;
mod customer;
mod dates;
mod download;
mod explain;
mod explore;
mod lineage;
mod metrics;
mod opportunity;
pub(crate) mod report;
mod report_editor;
mod restatements;
mod result;
mod saved;
mod search;
mod sql;
mod table;
mod tables;

use axum::Router;
use axum::routing::{get, post};

pub(crate) use lakewright_reports::look;

pub use self::ask::{bind_question, compare_question};
pub use self::currencies::currencies_without_rates;
pub(crate) use self::customer::lookup::lookup;
pub(crate) use self::explain::payload;
pub(crate) use self::explore::table::address as explore_table;
pub(crate) use self::metrics::address as metric_address;
pub use self::result::csv::{as_text, to_csv};
pub use self::result::script::only_statement;
pub(crate) use self::saved::pinned;
use crate::web::{Asset, Page};

pub(crate) const ASSETS: &[Asset] = &[
    Asset { name: "analysis.css", bytes: include_bytes!("../../assets/analysis.css") },
    Asset { name: "analysis.js", bytes: include_bytes!("../../assets/analysis.js") },
    Asset { name: "analysis-grid.js", bytes: include_bytes!("../../assets/analysis-grid.js") },
    Asset { name: "analysis-live.js", bytes: include_bytes!("../../assets/analysis-live.js") },
    Asset { name: "analysis-editor.js", bytes: include_bytes!("../../assets/analysis-editor.js") },
    Asset { name: "report.css", bytes: include_bytes!("../../assets/report.css") },
    Asset { name: "report.js", bytes: include_bytes!("../../assets/report.js") },
];

pub(crate) fn routes() -> Router {
    Router::new()
        .route("/tables", get(tables::list))
        .route("/tables/{name}", get(table::show))
        .route("/tables/{name}/rebuild", post(table::rebuild))
        .route("/sql", get(sql::editor).post(sql::run))
        .route("/sql/csv", post(download::download))
        .route("/sql/schema", get(sql::schema))
        .route("/metrics", get(metrics::show))
        .route("/metrics/save", post(explore::table::save))
        .route("/metrics/delete", post(explore::table::delete))
        .route("/customers", get(customer::show))
        .route("/opportunity", get(opportunity::show))
        .route("/invoice", get(customer::invoice::show))
        .route("/offer", get(customer::offer::show))
        .route("/compare", get(compare::show))
        .route("/explain", get(explain::stored).post(explain::queried))
        .route("/lineage", get(lineage::show))
        .route("/saved", get(saved::list).post(saved::save))
        .route("/saved/{id}", get(saved::show))
        .route("/saved/{id}/result", get(saved::result))
        .route("/saved/{id}/delete", post(saved::delete))
        .route("/saved/{id}/watch", post(saved::watch))
        .route("/search", get(search::show))
        .route("/changes", get(changes::show))
        .merge(close::routes())
        .merge(report::routes())
        .merge(report_editor::routes())
}

fn page(menu: &'static str, title: &str) -> Page {
    static_page(menu, title).asset("analysis-grid.js").asset("analysis-live.js")
}

/// Returns a page without result grids or figures that update.
fn static_page(menu: &'static str, title: &str) -> Page {
    Page::new(menu, title).asset("analysis.css").asset("analysis.js")
}

/// An option of a `<select>`.
struct Choice {
    value: String,
    is_selected: bool,
}

fn choices<T: AsRef<str>>(values: impl IntoIterator<Item = T>, selected: &str) -> Vec<Choice> {
    let choice = |value: &str| Choice { value: value.to_owned(), is_selected: value == selected };
    values.into_iter().map(|value| choice(value.as_ref())).collect()
}

struct Link {
    text: String,
    href: String,
}

/// Shortens text to `most` characters, ending in an ellipsis.
fn clip(text: &str, most: usize) -> String {
    match text.chars().nth(most) {
        Some(_) => text.chars().take(most - 1).chain(['…']).collect(),
        None => text.to_owned(),
    }
}
