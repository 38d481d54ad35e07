//! The Flight SQL service: requests, statements, metadata.

pub(crate) mod actions;
pub(crate) mod barrier;
pub(crate) mod calls;
mod cookie;
mod fresh;
pub(crate) mod gate;
pub(crate) mod ingest;
pub(crate) mod internal;
mod login;
pub(crate) mod marks;
mod metadata;
mod plans;
mod prepare;
pub(crate) mod repeated;
pub(crate) mod routing;
mod run;
mod script;
pub(crate) mod server_info;
pub(crate) mod service;
mod short;
mod snapshots;
mod start;
pub(crate) mod statements;
mod transactions;
pub(crate) mod visit;
