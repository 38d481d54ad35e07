//! Removes the copies of a person's values outside Bronze, Silver and the append-only tables.

mod days;
pub mod gold;
pub mod objects;
pub mod quotes;
mod recompute;
pub mod staged;
pub mod traces;

pub use traces::is_distinctive;
