//! The interface to an external catalog, such as Glue.

use async_trait::async_trait;
use lakewright_catalog::records::TableName;
use lakewright_proto::{Error, TableId};

/// The current metadata of a published table.
#[derive(Clone, Debug)]
pub struct Published {
    /// The name in SQL.
    pub name: TableName,
    /// The tenant's slug.
    pub tenant_slug: String,
    /// The stored table.
    pub table: TableId,
    /// The key prefix of all of the table's objects.
    pub root: String,
    /// The URL of the metadata file.
    pub metadata_location: String,
    /// The contents of the metadata file, with the table's root as `location`.
    pub metadata: serde_json::Value,
}

/// An external catalog. Failed calls are retried, so they must be idempotent.
#[async_trait]
pub trait Mirror: Send + Sync {
    /// Identifies the catalog. When it changes, all tables are announced again.
    fn id(&self) -> String;

    /// Creates a table or points it to new metadata.
    async fn update(&self, table: &Published) -> Result<(), Error>;

    /// Removes a table if it exists.
    async fn remove(&self, tenant_slug: &str, name: &TableName) -> Result<(), Error>;
}
