//! The supervision tree: the root starts tenants, a tenant its connectors and merges, a connector
//! its shards.

mod bundling;
pub mod connector;
pub mod merge;
pub mod root;
pub mod shard;
pub mod tenant;
