//! The admin API. Each handler authorizes the caller, reads the catalog or proposes a command, and
//! converts the result.

mod access;
pub(crate) mod cluster;
mod convert;
pub mod data;
mod delete;
mod follow;
mod idempotency;
mod ingest;
pub mod ingestion;
mod lake;
mod pages;
mod push;
mod run_index;
mod service;
pub mod tenancy;

pub use ingest::BulkIngestEndpoint;
pub use push::PushEndpoint;
pub use service::{AdminService, NodeInfo};
