//! The node process lifecycle.

pub mod budgets;
mod console;
mod erasure;
mod jobs;
mod listeners;
pub mod query_server;
pub mod serve;
