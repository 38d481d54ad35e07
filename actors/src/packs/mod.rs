//! Pack inference, and planning of the tables that a pack defines.
//!
//! An **inferred** entity is one that inference wrote, even if it was edited since. A type or key
//! is **declared** if the user or the source stated it, and **guessed** if inference chose it. To
//! **follow** a source is to adapt a pack to its later records.

pub mod alter;
pub mod infer;
pub mod masks;
pub mod naming;
pub mod renames;
pub mod tables;
