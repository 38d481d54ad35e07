//! PostgreSQL semantics for FROM items and WITH queries, applied to logical plans.

pub(crate) mod barrier;
pub(crate) mod deferred;
pub(crate) mod dependencies;
pub(crate) mod effects;
mod from_items;
mod input_order;
pub(crate) mod limits;
pub(crate) mod order;
pub(crate) mod shared;
mod shared_exec;

pub use deferred::deferred;
pub use from_items::FromItems;
pub use shared_exec::Planner;
