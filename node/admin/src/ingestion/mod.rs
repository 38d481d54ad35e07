//! Connectors, runs, schedules, dead letters, quality results and alerts.
//!
//! A **letter** is a dead letter, and is **open** until it is replayed, dismissed or resolved. A
//! file is **held** while it waits for a person to decide how its table takes it. A **withdrawn**
//! record is still in Bronze, but merges and rebuilds skip it.

pub(crate) mod alerts;
pub(crate) mod connect;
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
pub mod rates_job;
pub(crate) mod runs;
pub(crate) mod schedules;
mod stream_tables;
pub(crate) mod sync;
pub(crate) mod uploads;

use std::sync::Arc;

use crate::base::Base;
use crate::run_index::RunIndexes;

/// Handles the calls on connectors, their runs and their schedules.
#[derive(Clone)]
pub(crate) struct ConnectorHandler {
    pub base: Arc<Base>,
    pub run_indexes: RunIndexes,
}
