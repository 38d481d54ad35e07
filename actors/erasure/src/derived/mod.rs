//! Removes the copies of a person's values outside Bronze, Silver and the append-only tables, and
//! reports those that may remain.

mod days;
mod edited;
pub mod gold;
pub mod objects;
pub mod quotes;
mod recompute;
pub mod records;
pub mod review;
pub mod staged;
pub mod tables;
pub mod traces;
pub mod values;

pub use traces::is_distinctive;
