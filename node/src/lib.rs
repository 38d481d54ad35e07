//! The node process: its listeners, jobs, monitoring and shutdown.

pub mod allocator;
pub mod iceberg;
mod monitoring;
pub mod process;
