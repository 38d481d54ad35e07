//! The query engine for Flight SQL and marts. A session reads one tenant's tables at one catalog
//! version.
//!
//! - A **scope** is one tenant at one catalog version, as one user sees it. A **planner** adds the
//!   DataFusion state with which SQL is planned in a scope.
//! - A **build** is the catalog's record of the rows that a Gold table has stored for one day.
//! - A **SQL table** is a table that SQL statements create and change. It is stored in Gold.
//! - A **saved relation** is a view, a materialized view or a SQL table. Its **key** is its name in
//!   Gold, which also encodes its schema. The **pack of views** stores a tenant's views.
//! - A **restricted** user reads only what the access rules grant. A **mask** makes a column read
//!   as null for such a user.
//! - The **origins** of a column are the stored columns from which it is computed.
//!
//! The modules are layers, each of which imports only those before it: `execution`, `relations`,
//! `planning`, `statements` and `session`. This file groups the public items by subject.

#![allow(clippy::redundant_clone, reason = "it proves again that each boxed future is `Send`")]

mod execution;
mod planning;
mod relations;
mod session;
mod statements;

pub use crate::execution::cluster::Workers;
pub use crate::execution::failure::{DATA_EXCEPTION, query_error};
pub use crate::execution::stream::QueryStream;
pub use crate::execution::table::deletes::CachedDeletes;
pub use crate::planning::catalog::table_of;
pub use crate::planning::client::{pg_field_type, pg_type, pg_type_named, time_zone};
pub use crate::planning::distributed::WorkerService;
pub use crate::planning::metrics::MetricCell;
pub use crate::planning::planned::Planned;
pub use crate::planning::planner::may_need_values;
pub use crate::relations::client::backend::{Backend, Control, Effects};
pub use crate::relations::client::session_settings::SessionSettings;
pub use crate::relations::client::settings::{POSTGRES_VERSION, Setting, posix_zone, setting};
pub use crate::relations::indexed_rows::IndexedRows;
pub use crate::relations::indexes::OpenIndex;
pub use crate::relations::marts::{BuiltinPacks, LoadedPack, MartShape, Substitute};
pub use crate::relations::options::QueryOptions;
pub use crate::relations::passport::{
    BuildPassport, Passport, Requirements, SourcePassport, TablePassport,
};
pub use crate::relations::reads::{Level, Reads};
pub use crate::relations::relation::Relation;
pub use crate::relations::resources::{Budget, SessionRequest};
pub use crate::relations::scope::{SEARCH, TableOverrides};
pub use crate::relations::system::sample_connectors;
pub use crate::session::QuerySession;
pub use crate::session::engine::QueryEngine;
pub use crate::statements::key_listing::{KeyListing, ReferenceListing};
pub use crate::statements::listing::TableListing;
pub use crate::statements::origins::{is_padded, origin};
pub use crate::statements::short::{Pattern, ShortPlan, ShortQuery, ShortText};
pub use crate::statements::trace::collected::Traced;
pub use lakewright_sql::rewrite::limits::check_text as check_statement_text;
pub use lakewright_sql::statement;

/// Grants, row policies and masks.
pub mod access {
    pub use crate::planning::access::applied::TableAccess;
    pub use crate::planning::access::indexes::Exposure;
    pub use crate::relations::access::{Derivation, Rights};
    pub use crate::statements::access::change::RuleChange;
    pub use crate::statements::access::dependents::{BrokenPolicy, PolicyReview};
    pub use crate::statements::access::document::{
        AccessDocument, GrantsDocument, GroupDocument, PolicyDocument, SecurityDocument,
    };
    pub use crate::statements::access::effects::AccessState;
    pub use crate::statements::access::presets::PresetChoice;
    pub use crate::statements::access::statement::AccessStatement;
    pub use crate::statements::access::table_rules::{ColumnRules, TableReading, TableRules};
}

/// The access log and the running queries.
pub mod activity {
    pub use crate::relations::activity::{
        Activity, Actor, Client, Connected, ConnectionInfo, Peers, QueryInfo, QueryState, Reply,
        Request, Response, Statement, Target,
    };
}

/// Queries for some values of a key.
pub mod keyed {
    pub use crate::statements::keyed::{
        Changed, Choice, DerivedKey, KeySet, KeyedQuery, Moment, Scanned, Search,
    };
}

/// The packs, inputs and lineage of marts.
pub mod marts {
    pub use crate::planning::catalog::table_of;
    pub use crate::planning::marts::columns::{ColumnLineage, Origin, Origins, Role};
    pub use crate::planning::marts::day_use::ignores_days;
    pub use crate::relations::marts::{
        BuiltinPacks, Input, LoadedPack, MartShape, Part, Replay, StagedMart, Substitute, VIEWS,
        last_build, projection, stored_table,
    };
    pub use crate::relations::relation::Relation;
    pub use crate::statements::coupling::Coupling;
    pub use crate::statements::trace::collected::{Traced, TracedRows};
    pub use crate::statements::trace::largest::Largest;
}

/// Transactions that write SQL tables.
pub mod tables {
    pub use crate::planning::client::sequences::may_use_sequences;
    pub use crate::relations::tables::SavedTable;
    pub use crate::relations::tables::ctid::parse_tid;
    pub use crate::relations::tables::files::in_utc;
    pub use crate::relations::tables::host::{StagedViews, WriteHost};
    pub use crate::relations::tables::origins::Supply;
    pub use crate::relations::tables::sequences::default_name as sequence_name;
    pub use crate::relations::tables::sequences::session::{SequenceAccess, SequenceValues};
    pub use crate::relations::views::LOAD_COLUMN;
    pub use crate::session::writes::Writes;
    pub use crate::statements::tables::commit::repeats::{Repeats, is_lost_conflict};
    pub use crate::statements::tables::commit::{Committed, Permission, Writer};
    pub use crate::statements::tables::declared::{
        DeclaredSequence, DeclaredTable, TableChanges, TableDeclarations,
    };
    pub use crate::statements::tables::{
        CONSTRAINT_REASONS, Draft, IfExists, Returned, TableEdit, Target, WriteStatement, Written,
    };
}

/// Stored SQL whose meaning may have changed since it was written.
pub mod stored_text {
    pub use crate::relations::stored_text::{Kind, PlanText, REVIEW_COMMENT, StoredText, Upgrade};
}

/// Views that users save with SQL.
pub mod views {
    pub use crate::relations::tables::records::Records;
    pub use crate::relations::views::{Heading, Project, SavedRelation, SavedView, Views, base};
    pub use crate::statements::syntax::ViewName;
    pub use crate::statements::tables::commit::pack::new_record;
    pub use crate::statements::views::check::ViewChange;
    pub use crate::statements::views::declared::{Declarations, DeclaredView};
    pub use crate::statements::views::edit::Author;
    pub use crate::statements::views::statement::{CreateView, DropViews, ViewStatement};
    pub use crate::statements::views::succession::Definition;
}

#[cfg(test)]
mod tests;

// The fixture is also compiled into the tests of `lakewright-flight`, so it names this crate in
// full.
#[cfg(test)]
extern crate self as lakewright_query;
