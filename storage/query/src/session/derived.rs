//! Derives sessions that read other rows, definitions or instants.

use std::sync::Arc;

use lakewright_catalog::records::{GoldBuild, GoldInput};
use lakewright_metrics::Definitions;
use lakewright_proto::Error;
use lakewright_storage::pack::Mart;

use crate::planning::known_at;
use crate::relations::marts::{LoadedPack, StagedMart};
use crate::relations::views::Views;
use crate::session::QuerySession;

impl QuerySession {
    /// Returns the present instant, which no commit that the session reads follows.
    pub fn present(&self) -> Result<i64, Error> {
        known_at::present(&self.planner.scope)
    }

    /// Returns a session in which tables, marts and `now()` are as they were at `at`, in
    /// microseconds since 1970.
    pub fn known_at(&self, at: i64) -> Result<Self, Error> {
        known_at::known_at(&self.planner, at).map(Self::new)
    }

    /// Like [`Self::known_at`], but with another value of `now()`.
    pub fn known_at_with_clock(&self, at: i64, now: i64) -> Result<Self, Error> {
        known_at::known_at_with_clock(&self.planner, at, now).map(Self::new)
    }

    /// Like [`Self::known_at`], but one Silver table and its changes are as they were at `earlier`.
    pub fn known_at_except(&self, at: i64, table: &str, earlier: i64) -> Result<Self, Error> {
        known_at::known_at_except(&self.planner, at, table, earlier).map(Self::new)
    }

    /// Returns a session in which change tables have only the rows committed after `since` and up
    /// to `until`. Their extra column `_added_version` gives the commit order.
    pub fn changes_between(&self, since: i64, until: i64) -> Result<Self, Error> {
        known_at::changes_between(&self.planner, since, until).map(Self::new)
    }

    /// Returns a warning if the rows at the session's instant cannot be proved exact.
    pub fn history_notice(&self) -> Result<Option<String>, Error> {
        known_at::history_notice(&self.planner.scope)
    }

    /// Returns a session that reads the exchange rates as they were known at an instant.
    pub fn with_rates_at(&self, at: i64) -> Result<Self, Error> {
        self.planner.with_rates_at(at).map(Self::new)
    }

    /// Returns a session in which `now()` is the given time, in microseconds since 1970.
    pub fn at_time(&self, now_us: i64) -> Result<Self, Error> {
        self.planner.at_time(now_us).map(Self::new)
    }

    /// Returns a session that reads upstream marts at the versions in a build's inputs.
    pub fn with_inputs(&self, inputs: &[GoldInput]) -> Result<Self, Error> {
        self.planner.with_inputs(inputs).map(Self::new)
    }

    /// Returns a session that reads the uncommitted builds of upstream marts.
    pub fn with_staged(&self, marts: &[Arc<StagedMart>]) -> Result<Self, Error> {
        self.planner.with_staged(marts).map(Self::new)
    }

    /// Returns a session that reconstructs the rows that a build read from their history.
    pub fn known_to(&self, build: &GoldBuild) -> Result<Self, Error> {
        self.planner.known_to(build).map(Self::new)
    }

    /// Returns a session that computes each mart from its query, once.
    pub fn with_inline_marts(&self) -> Result<Self, Error> {
        self.planner.with_inline_marts().map(Self::new)
    }

    /// Returns a session that reads these Gold marts instead of computing them.
    pub fn with_current(&self, marts: Vec<String>) -> Result<Self, Error> {
        self.planner.with_current(marts).map(Self::new)
    }

    /// Returns a session that computes these Gold marts, without their earlier days.
    pub fn with_redefined(&self, marts: &[String]) -> Result<Self, Error> {
        self.planner.with_redefined(marts).map(Self::new)
    }

    /// Returns a session in which each mart is an empty table with the columns of its query.
    pub fn with_empty_marts(&self) -> Result<Self, Error> {
        self.planner.with_empty_marts().map(Self::new)
    }

    /// Returns a session in the time zone with a valid name.
    pub fn in_zone(&self, zone: &str) -> Result<Self, Error> {
        self.planner.in_zone(zone).map(Self::new)
    }

    /// Returns a session in which `pack` replaces the pinned version of the same name.
    pub fn with_pinned(&self, pack: &Arc<LoadedPack>) -> Result<Self, Error> {
        self.planner.with_pinned(pack).map(Self::new)
    }

    /// Returns a session with a pack's rates and borrowed tables, in which its own names come first.
    pub fn for_pack(&self, pack: &Arc<LoadedPack>) -> Result<Self, Error> {
        self.planner.for_pack(pack).map(Self::new)
    }

    /// Returns the session for a mart's SQL: that of its pack, in UTC and without restricted tables.
    pub fn for_mart(&self, pack: &Arc<LoadedPack>, mart: &Mart) -> Result<Self, Error> {
        self.planner.for_mart(pack, mart).map(Self::new)
    }

    /// Returns a session that hides no `system` table, for checking the views of all users.
    pub fn without_restrictions(&self) -> Result<Self, Error> {
        self.planner.without_restrictions().map(Self::new)
    }

    /// Returns a session that reads these views instead of the saved ones.
    pub fn with_draft(&self, views: Views) -> Result<Self, Error> {
        self.planner.with_draft(views).map(Self::new)
    }

    /// Returns a session that uses these definitions instead of those in the tenant's packs.
    pub fn with_definitions(&self, definitions: Arc<Definitions>) -> Result<Self, Error> {
        self.planner.with_definitions(definitions).map(Self::new)
    }
}
