//! Loads files into tables, for the command line, the console and bulk ingestion.
//!
//! A node receives the files, groups them into tables and locks those. It plans every table before
//! it changes any, and then loads each in a transaction. A dry run merges into a scratch copy.

mod client;
mod destination;
mod examine;
mod files;
mod host;
mod options;
mod plan;
mod run;
mod search;
mod session;
mod upload;

use lakewright_proto::{invalid, Error, ErrorCode};

pub use client::{Client, Events};
pub use files::find::{find, Found};
pub use files::LocalFile;
pub use host::{Host, Lake};
pub use plan::infer;
pub use run::bulk::Bulk;
pub use session::Loads;
pub use upload::delete_upload;

fn internal(e: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::Internal, format!("cannot process the files: {e}"))
}
