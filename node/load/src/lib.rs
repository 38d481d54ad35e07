//! Loads files into tables, for the command line, the console and bulk ingestion.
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
