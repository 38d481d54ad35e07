//! Retention and storage tiers. A [`Pass`] evaluates a policy for one tenant at one instant, so
//! the daily job, dry runs and the cost report share their decisions.

pub mod cost;
mod job;
mod limit;
mod pass;
pub mod retention;
pub mod tiers;

pub use job::LifecycleJob;
pub use limit::StorageLimitJob;
pub use pass::Pass;
