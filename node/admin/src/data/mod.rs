//! Packs, tables, marts, metrics, lineage and explanations.
//!
//! - A **candidate** is a pack version with its effect on the Silver tables. It need not be stored.
//! - A **proposal** is the candidates and views that are checked as if they all changed at once.
//! - The **pack of views** is the pack in which a tenant's views and SQL tables are defined.
//! - An **operation** is an entry in a table's log, such as a load or a column change.
//! - A **revision** of a table changes its pack or records, and takes effect when its rebuild
//!   replaces the current rows. It is unrelated to the revision of a closed month.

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
