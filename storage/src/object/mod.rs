//! The object store: a local directory (whose puts are fsynced) or an S3 bucket.
//!
//! - [`config`]: location, credentials and timeouts.
//! - [`local`] and [`bucket`]: the two backends.
//! - [`marker`]: cluster ownership.
//! - [`parts`]: multipart uploads.
//! - [`bundle`]: one object for the small files of a command.
//! - [`metered`]: calls, bytes and latency by operation.
//! - [`overlay`]: temporary writes that leave the lake unchanged.
//! - [`fault`]: fault injection for tests.

pub mod bucket;
pub mod bundle;
mod checked;
pub mod config;
pub(crate) mod exact;
pub mod fault;
pub mod local;
pub mod marker;
pub mod metered;
pub mod overlay;
mod owner;
pub mod parts;
mod recent;
mod store;

#[cfg(test)]
mod tests;

pub use bucket::own::OwnBucket;
pub use config::{StoreConfig, StoreIdentity, StoreUrl};
pub use fault::FaultStore;
pub use marker::ClusterMarker;
pub use object_store::ObjectMeta;
pub use recent::RECENT_BYTES;
pub use store::Store;
