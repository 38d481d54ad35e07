//! The third layer: from the text of a query to its plan and its rows.
//!
//! The [`planner`] calls the other modules in turn. A view, a computed mart, a metric model and a
//! table with row policies are defined by SQL, so [`catalog`] calls the planner again for them.
//! This recursion stays within the layer.

pub(crate) mod access;
pub(crate) mod catalog;
pub(crate) mod client;
pub(crate) mod computed;
pub(crate) mod distributed;
mod estimates;
mod history;
pub(crate) mod known_at;
mod locks;
pub(crate) mod marts;
pub(crate) mod metrics;
pub(crate) mod planned;
pub(crate) mod planner;
mod public;
pub(crate) mod result_types;
pub(crate) mod search;
pub(crate) mod stability;
pub(crate) mod stored_text;
pub(crate) mod views;
