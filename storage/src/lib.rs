//! Durable storage: objects, files, table state and packs.
//!
//! A row's **source key** is the text of its key, and its **key scope** is the namespace in which
//! that text is unique. The row's **ID** is a hash of its tenant, entity, key scope and source key.
//!
//! - [`object`]: the object store (a local directory or S3). [`paths`] defines its keys.
//! - [`parquet`]: immutable data files and their footers.
//! - [`integrity`]: checksums. [`damage`] checks a stored object.
//! - [`records`]: records that Bronze stores as columns.
//! - [`table`]: table schemas and file metadata.
//! - [`keyindex`], [`deletion_vector`], [`silver`]: upserts and deletes by key.
//! - [`pack`]: declarative entities and rules.
//! - [`waiting`]: the console's uploads, until they are loaded.
//! - [`network`]: restrictions on outbound connections.
//! - [`retry`]: delays between attempts.
//! - [`nearest`]: suggestions for misspelled names.

pub mod cache;
pub mod clock;
pub mod crash;
pub mod damage;
pub mod deletion_vector;
pub mod error;
pub mod integrity;
pub mod jobs;
pub mod keyindex;
pub mod nearest;
pub mod network;
pub mod object;
pub mod pack;
pub mod parquet;
pub mod paths;
pub mod records;
pub mod retry;
pub mod shares;
pub mod silver;
pub mod table;
pub mod waiting;

pub use error::{Result, StorageError};
pub use jobs::supervise;
