//! Writes Iceberg v2 metadata over a table's existing Parquet files.
//!
//! Deletion vectors become position delete files. A file whose column types Iceberg readers would
//! misread is published as a converted copy. Object names carry a digest of their inputs, so the
//! previous snapshot is the only state needed to reuse unchanged objects.

mod avro;
mod cleanup;
mod data;
mod days;
mod deletes;
mod error;
mod layout;
mod manifests;
mod members;
mod metadata;
mod output;
mod schema;
mod statistics;

pub use cleanup::{delete_all, delete_unused};
pub use layout::write_hint;
pub use metadata::objects::objects;
pub use metadata::{NOTICE, Request, write};
