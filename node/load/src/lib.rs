//! Loads files into tables, for the command line, the console and bulk ingestion.
//!
//! - An **input** is one file, worksheet, archive member or URL. A **group** is the inputs of one
//!   table, which is their **destination**.
//! - The **examination** reads a group to infer its columns and check its key. A **forecast** is
//!   what the records must look like if only the first were examined.
//! - A table's **rule** says how it takes a file: append, merge by key, or replace a **slice**, the
//!   part of the table that the file covers.
//! - A **delivery** is one version of a file, or a set of files that replaces a slice. The
//!   **ledger** lists the deliveries of a table.
//! - A file that could double or delete rows is **held** until the user confirms the rule.
//!
//! A node receives the files, groups them into tables and locks those. It plans every table before
//! it changes any, and then loads each in a transaction. A dry run merges into a scratch copy.

mod client;
mod commit;
mod decide;
mod decode;
mod destination;
mod find;
mod host;
mod options;
mod search;
mod session;
mod upload;

use lakewright_proto::{Error, ErrorCode, invalid};
pub use lakewright_storage::records::AllValues;

pub use client::{Client, Events};
pub use commit::bulk::{Bulk, LoadedColumn};
pub use decide::{infer, rule_question, table_file};
pub use find::arguments::{Documents, Found, find};
pub use find::{LocalFile, incomplete_replacement};
pub use host::{Host, Lake};
pub use options::mode_name;
pub use session::Loads;
pub use upload::delete_upload;

fn internal(e: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::Internal, format!("cannot process the files: {e}"))
}

/// Returns whether a query has failed because a file is missing or damaged.
fn is_lost(e: &Error) -> bool {
    e.code == ErrorCode::DataLoss
        || matches!(e.arguments(lakewright_storage::error::MISSING), Some([_]))
}
