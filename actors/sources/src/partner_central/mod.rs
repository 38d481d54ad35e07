//! The `partner_central` connector for the AWS Partner Central Selling API. List calls find changes
//! and Get calls fetch full records. All connectors of an account share its quota.
//!
//! - [`config`] validates the configuration, and [`position`] defines the checkpoint.
//! - `api` handles authentication, retries, rate limits and records that keep failing.
//! - `read` reads opportunities incrementally and other streams by full listing. It also detects
//!   deletions and refreshes records whose changes are not listed.
//! - `events` triggers polling early when change events arrive.
//! - [`plan`] estimates the cost of a run.

pub mod read;
mod source;

pub(crate) mod api;
mod config;
mod connector;
mod events;
pub(crate) mod plan;
mod position;
mod streams;

pub use connector::PartnerCentralKind;
