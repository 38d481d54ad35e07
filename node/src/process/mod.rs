//! The node process lifecycle.

pub mod budgets;
mod console;
mod erasure;
mod health;
mod jobs;
mod listeners;
pub mod query_server;
pub mod serve;
mod sql_writers;
mod systemd;
mod tasks;
