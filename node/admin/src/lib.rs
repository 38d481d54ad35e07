//! The admin API. Each handler authorizes the caller, reads the catalog or proposes a command, and
//! converts the result.

// Proving that the futures of view statements are `Send` descends through the SQL syntax tree.
#![recursion_limit = "256"]
#![allow(clippy::redundant_clone, reason = "it proves again that each boxed future is `Send`")]

mod access;
mod answers;
pub(crate) mod cluster;
mod configuration;
mod convert;
pub mod data;
mod delete;
mod ecb;
mod error_details;
mod follow;
mod idempotency;
mod identity;
mod ingest;
pub mod ingestion;
mod lake;
mod logins;
pub mod migrate;
mod new_tokens;
mod pages;
mod push;
mod retries;
mod run_index;
mod servers;
mod service;
mod sql;
mod subject;
pub mod tenancy;

pub use answers::sql_user;
pub use error_details::add_error_details;
pub use ingest::BulkIngestEndpoint;
pub use logins::Logins;
pub use push::PushEndpoint;
pub use service::{AdminService, NodeInfo};
