//! The home page, name search and the screens for the cluster, tenants and access.

mod access_log;
mod alerts;
mod attention;
mod audit;
mod cluster;
mod destinations;
mod find;
mod fleet;
mod grants;
mod help;
mod home;
mod invitations;
mod lists;
mod mail;
mod presets;
mod preview;
mod retry;
mod rule_draft;
mod rules;
mod tenants;
mod tokens;
mod users;

use axum::Router;
use axum::routing::{get, post};

pub(crate) fn routes() -> Router {
    Router::new()
        .route("/", get(home::show))
        .route("/find", get(find::show))
        .route("/help", get(help::show))
        .route("/alerts", get(alerts::list))
        .route("/alerts/dismiss", post(attention::dismiss))
        .route("/retry", post(retry::submit))
        .route("/alerts/destinations", get(destinations::list).post(destinations::act))
        .route("/mail", get(mail::show).post(mail::act))
        .route("/audit", get(audit::list))
        .route("/access-log", get(access_log::list))
        .route("/rules", get(rules::list))
        .route("/rules/{name}", get(rules::show).post(rules::save))
        .route("/cluster", get(cluster::show))
        .route("/cluster/nodes/{id}", post(cluster::set_state))
        .route("/cluster/backups", get(cluster::backups).post(cluster::back_up))
        .route("/tenants", get(tenants::list).post(tenants::create))
        .route("/tenants/{slug}", post(tenants::set_status))
        .route("/fleet", get(fleet::list))
        .route("/select-tenant", post(tenants::select))
        .route("/users", get(users::list).post(users::create))
        .route("/users/{id}", get(users::show).post(users::update))
        .route("/users/{id}/invite", post(invitations::existing_user))
        .route("/invite", get(invitations::form).post(invitations::new_user))
        .route("/users/{id}/access", get(grants::show).post(grants::update))
        .route("/users/{id}/preview", post(preview::start))
        .route("/preview/end", post(preview::end))
        .route("/users/{id}/delete", post(users::delete))
        .route("/tokens", get(tokens::list).post(tokens::create))
        .route("/tokens/limit", post(tokens::set_limit))
        .route("/approve", get(tokens::ask_approval).post(tokens::approve))
        .route("/tokens/{id}/revoke", post(tokens::revoke))
}
