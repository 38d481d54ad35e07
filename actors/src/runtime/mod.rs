//! Actor infrastructure: background tasks, child tracking, restarts, locks and fair scheduling.

pub mod background;
pub mod children;
pub mod locks;
pub mod restart;
pub mod turns;
pub mod workers;

pub use lakewright_storage::supervise;
