//! The methods of a session that write SQL tables.

use std::collections::BTreeSet;
use std::sync::Arc;

use arrow_schema::SchemaRef;
use futures::future::BoxFuture;
use lakewright_catalog::command::PinViews;
use lakewright_proto::{boxed, Error};

use crate::relations::reads::{Level, Reads};
use crate::relations::tables::files::WriteHost;
use crate::relations::views::Views;
use crate::session::QuerySession;
use crate::statements::access::change::RuleChange;
use crate::statements::tables::{
    commit, execute, grants, ingest, probes, references, returning, seed, store, Draft, Seed,
    StoredTable, Target, WriteStatement, Written,
};
use crate::statements::views::check::ViewChange;
use crate::statements::views::edit::Author;

impl QuerySession {
    /// Adds the relations that this session's statement reads to those of its transaction.
    pub fn note_reads(
        &self,
        reads: &Reads,
        level: Level,
        relations: &BTreeSet<String>,
        version: u64,
    ) -> Result<(), Error> {
        reads.note(&self.planner.scope, level, relations, version)
    }

    /// Runs the draft's materialized views that read a changed table, because they are built only
    /// after the commit.
    #[boxed]
    pub async fn try_waiting_views(&self) -> Result<(), Error> {
        commit::try_waiting_views(&self.planner).await
    }

    /// Checks a draft against the committed views, and returns its text for the audit log.
    pub fn check_draft<'a>(
        &'a self,
        old: &'a Views,
        draft: &'a Draft,
        tables: &'a [StoredTable],
    ) -> BoxFuture<'a, Result<(ViewChange, String), Error>> {
        commit::check_draft(&self.planner, old, draft, tables)
    }

    /// Runs a statement of the user of `reader`. This session must hide no table.
    pub fn write<'a>(
        &'a self,
        reader: &'a Self,
        by: &'a Author,
        host: &'a Arc<dyn WriteHost>,
        draft: &'a Draft,
        statement: &'a WriteStatement,
    ) -> BoxFuture<'a, Result<Written, Error>> {
        execute::write(&self.planner, &reader.planner, by, host, draft, statement)
    }

    /// Returns the rules after the access statements of the session's draft. With the command that
    /// commits it, the rules first follow its changes of names.
    #[boxed]
    pub async fn change_rules(
        &self,
        draft: &Draft,
        command: Option<&PinViews>,
    ) -> Result<RuleChange, Error> {
        grants::change_rules(&self.planner, draft, command).await
    }

    /// Fails if the session's draft violates a foreign key because of a concurrent commit.
    #[boxed]
    pub async fn recheck_references(&self, committed: &Views) -> Result<(), Error> {
        references::recheck_references(&self.planner, committed).await
    }

    /// Returns the new rows of a table in the session's draft, if it is a seed. `column_name` gives the
    /// name that a load derives from a field's.
    #[boxed]
    pub async fn seed(
        &self,
        key: &str,
        column_name: fn(&str) -> String,
    ) -> Result<Option<Seed>, Error> {
        seed::seed(&self.planner, key, column_name).await
    }

    /// Makes a loaded seed the source of its table.
    #[boxed]
    pub async fn adopt_seed(&self, draft: &mut Draft, key: &str, seed: &Seed) -> Result<(), Error> {
        seed::adopt_seed(&self.planner, draft, key, seed).await
    }

    /// Writes what a table of the session's draft still lacks. `before` has the committed views.
    #[boxed]
    pub async fn store_table(&self, before: &Views, key: &str) -> Result<StoredTable, Error> {
        store::store_table(&self.planner, before, key).await
    }

    /// Returns queries in which the statement's parameters have the same types as in it.
    pub fn probes(&self, statement: &WriteStatement) -> Result<Vec<String>, Error> {
        probes::probes(&self.planner.scope, statement)
    }

    /// Returns the schema of the SQL table that an ingestion without a schema would write.
    pub fn find_target(&self, to: &Target) -> Result<Option<String>, Error> {
        ingest::find_target(&self.planner.scope, to)
    }

    /// Returns the columns of a statement's result, if it has one, without running it.
    #[boxed]
    pub async fn describe_write(
        &self,
        statement: &WriteStatement,
    ) -> Result<Option<SchemaRef>, Error> {
        returning::describe(&self.planner, statement).await
    }
}
