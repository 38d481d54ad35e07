//! The Lakewright node: configuration, Raft, the admin service, the CLI, startup and shutdown.

pub mod admin;
pub mod auth;
pub mod backup;
pub mod cli;
pub mod cluster;
pub mod config;
pub mod iceberg;
mod monitoring;
pub(crate) mod options;
mod packs;
pub mod platform;
pub mod process;
pub mod raft;
pub mod secrets;
pub mod startup;
pub mod threads;
pub mod tls;
