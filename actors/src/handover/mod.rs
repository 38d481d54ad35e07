//! Passes validated rows from shards to local and remote merges, within a byte budget, and carries
//! the messages of [tasks](crate::tasks).
//!
//! A **permit** is the credit of one batch. **Held rows** stay on the node that validated them
//! until each key range of the merge has taken its **share**, which is the rows of its keys. They
//! are unrelated to held files.

pub mod buffer;
pub mod call;
pub mod columns;
pub mod credit;
pub mod held;
pub mod remote;
pub mod task_state;
