//! Client authentication and session state.

pub mod auth;
pub(crate) mod connection;
pub(crate) mod dropped;
pub(crate) mod options;
pub(crate) mod store;
pub mod transaction;
mod values;
