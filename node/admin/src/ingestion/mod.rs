//! Connectors, runs, schedules, dead letters, quality results and alerts.

pub(crate) mod alerts;
mod connect;
pub(crate) mod connector_delete;
mod connector_draft;
pub(crate) mod connector_plan;
pub(crate) mod connector_secrets;
mod connector_state;
pub(crate) mod connectors;
mod credentials;
mod damage;
pub(crate) mod dead_letters;
pub(crate) mod delete_runs;
mod held;
pub(crate) mod open_letters;
pub(crate) mod quality;
mod resolved;
pub(crate) mod runs;
pub(crate) mod schedules;
mod stream_tables;
mod sync;
mod uploads;
