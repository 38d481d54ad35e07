//! PostgreSQL.

pub mod client;
