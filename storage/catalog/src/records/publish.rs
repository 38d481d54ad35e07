//! The state of tables that are published as Iceberg.

use lakewright_proto::{Layer, TableId, TenantId};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use super::tables::{Table, TableName};

/// How long a superseded Iceberg snapshot stays readable, in microseconds.
pub const SNAPSHOT_GRACE_US: i64 = 24 * 3_600 * 1_000_000;
/// How long an outdated publication can keep a dropped file, in microseconds.
pub const MAX_PIN_US: i64 = 7 * SNAPSHOT_GRACE_US;
/// The directory of Iceberg objects under a table's root.
pub const ICEBERG_DIRECTORY: &str = "_iceberg";

/// Protects the objects of an Iceberg snapshot and of all later ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SnapshotPin {
    /// The catalog version of the snapshot, which is also its ID.
    pub version: u64,
    /// A catalog time at which all of its files were live.
    pub at: i64,
}

/// An Iceberg metadata file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IcebergMetadata {
    /// The object key.
    pub key: String,
    /// The URL of the store, with a trailing slash. Iceberg paths are absolute.
    pub store: String,
    /// The incarnation of the cluster that wrote it.
    pub incarnation: u32,
    /// The [`Table::fingerprint`] of the table that it describes.
    pub fingerprint: u64,
    /// When the table was read, in microseconds since 1970.
    pub published_at: i64,
    /// The current snapshot.
    pub snapshot: SnapshotPin,
    /// The oldest snapshot.
    pub oldest: SnapshotPin,
    /// The warning in the file's table properties, or an empty string.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub notice: String,
}

impl IcebergMetadata {
    /// Returns the URL of the file.
    pub fn location(&self) -> String {
        format!("{}{}", self.store, self.key)
    }

    /// Returns whether the table is unchanged since it was published.
    pub fn describes(&self, table: &Table) -> bool {
        self.fingerprint == table.fingerprint()
    }
}

impl Table {
    /// Returns a hash that changes with the files or the schema. Repacking and schema changes keep
    /// the table's version.
    pub fn fingerprint(&self) -> u64 {
        let counts = [self.version, self.files, self.bytes].map(u64::to_be_bytes);
        xxh3_64_with_seed(&self.schema_ipc, xxh3_64(counts.as_flattened()))
    }
}

/// The metadata that the version hint and the external catalog are known to point to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Announcement {
    /// The revision of the publication.
    pub revision: u64,
    /// Identifies the external catalog, if there is one.
    pub mirror: Option<String>,
    /// The current snapshot.
    pub snapshot: SnapshotPin,
    /// The oldest snapshot.
    pub oldest: SnapshotPin,
}

/// The reason that a publication is out of date.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublishFailure {
    /// Catalog time of the first failure.
    pub since: i64,
    /// The latest error.
    pub message: String,
    /// Whether an alert was raised.
    pub alerted: bool,
}

/// An Iceberg table. The record outlives its table and tenant until the publisher has removed the
/// table from the external catalog.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Publication {
    /// The name in SQL.
    pub name: TableName,
    /// The stored table.
    pub table: TableId,
    /// The tenant's slug.
    pub tenant_slug: String,
    /// The key prefix of its Iceberg objects.
    pub directory: String,
    /// The catalog version that last changed `current`, or 0. It fences concurrent publishers.
    pub revision: u64,
    /// The current metadata.
    pub current: Option<IcebergMetadata>,
    /// The last acknowledged metadata.
    pub announced: Option<Announcement>,
    /// Superseded snapshots with the end of their grace period, at most one for each hour.
    pub released: Vec<(SnapshotPin, i64)>,
    /// The catalog version below which unused objects have been deleted.
    pub cleaned: u64,
    /// The unresolved failure, if any.
    pub failure: Option<PublishFailure>,
}

impl Publication {
    /// Returns whether the table was withdrawn and has not been published since.
    pub fn is_withdrawn(&self) -> bool {
        self.current.is_none() && self.revision > 0
    }

    /// Returns the superseded snapshots that running queries may still read.
    pub fn in_grace(&self, now: i64) -> impl Iterator<Item = SnapshotPin> + '_ {
        self.released.iter().filter(move |(_, until)| now < *until).map(|(pin, _)| *pin)
    }

    /// Returns the oldest snapshot that must be readable.
    pub fn oldest_pin(&self, now: i64) -> Option<SnapshotPin> {
        let is_abandoned = self.failure.as_ref().is_some_and(|f| now - f.since >= MAX_PIN_US);
        let announced = self.announced.iter().filter(|_| !is_abandoned).map(|a| a.oldest);
        self.current.iter().map(|c| c.oldest).chain(announced).chain(self.in_grace(now)).min()
    }
}

impl TableName {
    /// Returns the key in `Tables` and `Publications`.
    pub fn key(&self) -> (TenantId, Layer, String) {
        (self.tenant_id, self.layer, self.name.clone())
    }

    /// Returns the name with its layer, such as `silver.opportunity`.
    pub fn qualified(&self) -> String {
        format!("{}.{}", self.layer, self.name)
    }

    /// Returns the key prefix of the Iceberg objects that publish `table` under this name.
    pub fn iceberg_directory(&self, table: &Table) -> String {
        let suffix = if self.name == table.name { "" } else { "/days" };
        format!("{}/{ICEBERG_DIRECTORY}{suffix}", table.root)
    }
}
