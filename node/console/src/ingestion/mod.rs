//! The ingestion screens: connectors, runs, dead letters, packs and file uploads.

mod budget;
mod connectors;
mod correction;
mod credentials;
mod dead_letters;
mod deleted_tables;
mod entries;
mod first_run;
mod load;
mod load_notices;
mod loader;
mod model_upload;
mod multipart;
mod new_connector;
mod new_tables;
mod packs;
mod rates;
mod runs;
mod schedule;
mod settings;
mod table_alteration;
mod table_changes;
mod table_files;
mod upload_state;
mod uploads;
mod view;

use axum::Router;
use axum::routing::{get, post};

use crate::web::Asset;

pub(crate) const ASSETS: &[Asset] = &[
    Asset { name: "ingestion.css", bytes: include_bytes!("../../assets/ingestion.css") },
    Asset { name: "ingestion.js", bytes: include_bytes!("../../assets/ingestion.js") },
    Asset { name: "ingestion-drop.js", bytes: include_bytes!("../../assets/ingestion-drop.js") },
];

pub(crate) fn routes() -> Router {
    Router::new()
        .route("/connectors", get(connectors::list))
        .route("/connectors/{name}", get(connectors::show).post(connectors::act))
        .route("/new-connector", get(new_connector::show).post(new_connector::create))
        .route("/new-connector/tables", get(new_tables::show).post(new_tables::read))
        .route("/new-connector/progress", get(first_run::show))
        .route("/connectors/{name}/credentials", get(credentials::show).post(credentials::change))
        .route("/runs", get(runs::list))
        .route("/runs/{id}", get(runs::show))
        .route("/runs/{id}/cancel", post(runs::cancel))
        .route("/dead-letters", get(dead_letters::groups))
        .route("/dead-letters/records", get(dead_letters::list))
        .route("/dead-letters/record", get(dead_letters::show).post(load::correct))
        .route("/dead-letters/replay", post(dead_letters::replay))
        .route("/dead-letters/dismiss", post(dead_letters::dismiss))
        .route("/packs", get(packs::list).post(packs::add_builtin))
        .route("/packs/{hash}", get(packs::show).post(packs::diff))
        .route("/packs/{hash}/pin", post(packs::pin))
        .route("/rates", get(rates::show).post(rates::act))
        .route("/rates/upload", post(rates::upload))
        .route("/entries", get(entries::show).post(entries::add))
        .route("/budget", get(budget::show).post(budget::save))
        .route("/entries/template", get(entries::template))
        .route("/entries/upload", post(entries::upload))
        .route("/settings", get(settings::show))
        .route("/settings/calendar", post(settings::set_calendar))
        .route("/settings/pack", post(settings::set_pack))
        .route("/settings/search", post(settings::set_model))
        .route("/settings/models", post(model_upload::receive))
        .route("/drift", get(packs::drift))
        .route(
            "/tables/{name}/alter",
            get(table_alteration::preview).post(table_alteration::confirm),
        )
        .route("/deleted-tables", get(deleted_tables::list).post(deleted_tables::undelete))
        .route("/tables/{name}/changes", get(table_changes::show).post(table_changes::act))
        .route("/load", get(load::choose).post(load::receive))
        .route("/load/{id}", get(load::show).post(load::act))
}
