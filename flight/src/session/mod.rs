//! Client authentication and session state.

pub mod auth;
pub(crate) mod cache;
pub(crate) mod command;
pub(crate) mod connection;
pub mod control;
pub(crate) mod drivers;
pub(crate) mod located;
pub(crate) mod options;
pub(crate) mod settings;
pub(crate) mod store;
pub mod transaction;
pub(crate) mod values;
