//! Packs, tables, marts, metrics, lineage and explanations.

pub(crate) mod alter;
mod connector_records;
pub(crate) mod delete_table;
pub(crate) mod explain;
mod history;
pub(crate) mod lineage;
pub(crate) mod marts;
pub(crate) mod metrics;
pub(crate) mod models;
pub mod packs;
pub(crate) mod rebuild;
pub(crate) mod rule_question;
pub(crate) mod sinks;
pub(crate) mod tables;
pub(crate) mod undo;
pub(crate) mod unique_keys;
pub(crate) mod verifications;
pub(crate) mod verify;
pub(crate) mod verify_source;
