//! The admin API. Each handler authorizes the caller, reads the catalog or proposes a command, and
//! converts the result.
//!
//! A **handler** serves the calls of one area. The **caller** is the authenticated user, or
//! **principal**, together with the tenant that the request targets. A **saved item**, which the
//! catalog calls a bookmark, is a user's stored chart, query or report, without its result.

// Proving that the futures of view statements are `Send` descends through the SQL syntax tree.
#![recursion_limit = "256"]
#![allow(clippy::redundant_clone, reason = "it proves again that each boxed future is `Send`")]

mod access;
mod answers;
mod base;
mod call_log;
pub(crate) mod cluster;
mod configuration;
mod convert;
pub mod data;
mod delete;
mod deletion_plan;
mod ecb;
mod error_details;
mod follow;
mod idempotency;
mod identity;
mod ingest;
pub mod ingestion;
mod lake;
mod logins;
mod lookups;
pub mod migrate;
mod new_tokens;
mod node_info;
mod pages;
mod push;
mod retries;
mod run_index;
mod saved_names;
mod service;
mod sql;
mod subject;
mod succession;
pub mod tenancy;
mod undelete;

pub use answers::sql_user;
pub use base::Base;
pub use error_details::add_error_details;
pub use ingest::BulkIngestEndpoint;
pub use logins::Logins;
pub use node_info::NodeInfo;
pub use push::PushEndpoint;
pub use service::AdminService;
