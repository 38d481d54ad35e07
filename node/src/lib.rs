//! The node process: its listeners, jobs, monitoring and shutdown.

pub mod allocator;
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod glibc;
pub mod iceberg;
mod monitoring;
pub mod process;
