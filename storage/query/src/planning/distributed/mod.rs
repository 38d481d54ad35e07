//! Runs large queries on several nodes, with `datafusion-distributed`.
//!
//! The node that receives a query is its [`coordinator`]. It cuts the physical plan into
//! [`stages`], whose tasks run on one [`worker`] each. A task's plan lists its files and deletion
//! vectors, so all nodes read the same snapshot.

mod channels;
mod codec;
pub(crate) mod coordinator;
mod errors;
mod operators;
mod service;
mod size;
mod stages;
mod ticket;
mod worker;

use std::sync::Arc;

use datafusion::physical_plan::ExecutionPlan;

#[cfg(test)]
pub(crate) use codec::Codec;
#[cfg(test)]
pub(crate) use codec::scan::reject_plain_scans;
pub use service::WorkerService;
#[cfg(test)]
pub(crate) use size::scanned_rows;

type Plan = Arc<dyn ExecutionPlan>;
