//! Queries over one catalog version: table providers, name resolution and the session builder
//! that Flight SQL and marts share. A session sees one tenant's tables and nothing else.

mod history;
pub(crate) mod memory;
pub mod sql;
pub mod table;

pub(crate) mod client;
mod effort;
mod engine;
mod failure;
pub(crate) mod functions;
mod opaque;
mod options;
pub(crate) mod passport;
mod pausing;
mod planned;
pub(crate) mod rules;
mod search;
mod session;
mod stop;
mod stream;
mod subqueries;
pub(crate) mod system;

pub use crate::table::stored_schema::{decode_schema, encode_schema, own_first};
pub use client::{setting, time_zone, Asker, Setting};
pub use engine::{Budget, QueryEngine, SessionAsk};
pub use failure::query_error;
pub use options::QueryOptions;
pub use passport::{BuildPassport, Passport, Requirements, TablePassport};
pub use planned::Planned;
pub use search::open::OpenIndex;
pub use session::{QuerySession, TableListing};
pub use stream::QueryStream;
pub use table::deletes::{CachedDeletes, DeletedRows};
pub use table::keys::ForeignKey;
pub use table::resolve::{Instead, SEARCH};

#[cfg(test)]
mod tests;
