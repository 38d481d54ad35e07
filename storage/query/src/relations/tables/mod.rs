//! SQL tables as data: the rows that a transaction sees, their layout and their origin.
//!
//! - A **layout** is the place and the columns of a table's files.
//! - A **part** is a data file with the positions of its deleted rows.
//! - A **staged** file has been written but not committed.
//! - The **base** of a transaction's rows is the committed table whose rows it keeps.
//! - A row's **address** locates it for one statement: by part and position, or in memory.
//! - A table's **revision** is a random ID that changes with its rows, so that a concurrent
//!   replacement conflicts.
//! - The **host** provides what a write needs from the node, such as the lake and the builds of
//!   marts.

pub(crate) mod cached;
pub(crate) mod constraints;
pub(crate) mod ctid;
pub(crate) mod definition;
pub(crate) mod files;
pub(crate) mod host;
pub(crate) mod lineage;
pub(crate) mod listing;
pub(crate) mod numbering;
pub(crate) mod origins;
pub(crate) mod records;
pub(crate) mod rows;
mod saved;
pub(crate) mod scan;
pub(crate) mod sequences;

use arrow_array::RecordBatch;
use futures::stream::BoxStream;
use lakewright_proto::{Error, ErrorCode};

pub use saved::SavedTable;

/// The reason of an error that only a concurrent commit has caused.
pub(crate) const LOST_CONFLICT: &str = "concurrent_commit";

pub(crate) fn conflict(key: &str) -> Error {
    Error::new(ErrorCode::Conflict, format!("another transaction has changed {key}; try again"))
        .because(LOST_CONFLICT, &[])
}

/// The rows of a `COPY`.
pub type Batches = BoxStream<'static, Result<RecordBatch, Error>>;
