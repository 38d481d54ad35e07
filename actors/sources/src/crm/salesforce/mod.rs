//! The Salesforce source. It reads changes with the REST API and snapshots with Bulk API 2.0.

mod api;
mod login;
mod records;

pub use api::Salesforce;
