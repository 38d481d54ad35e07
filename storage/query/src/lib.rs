//! The query engine for Flight SQL and marts: sessions, name resolution and table providers. A
//! session reads one tenant's tables at one catalog version.

#![allow(clippy::redundant_clone, reason = "it proves again that each boxed future is `Send`")]

pub mod access;
pub mod activity;
mod client;
mod cpu_meter;
mod distributed;
mod engine;
mod execution;
mod failure;
mod history;
mod joins;
pub mod keyed;
mod known_at;
pub mod marts;
mod memory;
mod metrics;
mod opaque;
mod options;
mod passport;
mod pausing;
mod planned;
mod result_types;
pub mod sample;
mod search;
mod session;
mod short;
mod statistics;
mod stream;
mod system;
pub mod table;
pub mod views;

pub use client::backend::{Backend, Control, Effects};
pub use client::listing::TableListing;
pub use client::origins::origin;
pub use client::{
    pg_field_type, pg_type, pg_type_named, posix_zone, setting, time_zone, SessionSettings,
    Setting, COMPATIBILITY, POSTGRES_VERSION,
};
pub use distributed::{WorkerService, Workers};
pub use engine::{Budget, QueryEngine, SessionRequest};
pub use failure::query_error;
pub use lakewright_sql::notices::of_setting as setting_notice;
pub use lakewright_sql::rewrite::limits::check_text as check_statement_text;
pub use marts::{table_of, BuiltinPacks, LoadedPack, MartShape, Relation, Substitute, Traced};
pub use metrics::MetricCell;
pub use options::QueryOptions;
pub use passport::{BuildPassport, Passport, Requirements, SourcePassport, TablePassport};
pub use planned::Planned;
pub use search::open::OpenIndex;
pub use session::QuerySession;
pub use short::{Pattern, ShortPlan, ShortQuery, ShortText};
pub use stream::QueryStream;
pub use table::deletes::CachedDeletes;
pub use table::keys::ForeignKey;
pub use table::resolve::{TableOverrides, SEARCH};

#[cfg(test)]
mod tests;

// The fixture is also compiled into the tests of `lakewright-flight`, so it names this crate in
// full.
#[cfg(test)]
extern crate self as lakewright_query;
