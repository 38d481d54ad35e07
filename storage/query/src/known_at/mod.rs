//! Sessions that read the lake as it was known at an earlier instant.
//!
//! The instant selects a catalog version of each table. Files of old versions are deleted after a
//! day, so Silver rows are reconstructed from their changes and marts are computed again.

mod appended;
mod days;
mod silver;
mod spool;
mod state;
mod tables;

use std::sync::Arc;

use chrono::{DateTime, SecondsFormat};
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::DataFusionError;
use datafusion::logical_expr::expr_rewriter::NamePreserver;
use datafusion::logical_expr::simplify::{ExprSimplifyResult, SimplifyContext};
use datafusion::logical_expr::{Expr, LogicalPlan, Projection, Volatility};
pub(crate) use days::with_earlier_days;
use lakewright_catalog::reads::known_at::Unknown;
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::clock::{cluster_us, now_us};
pub(crate) use spool::Spool;
pub(crate) use state::SilverStates;
pub(crate) use tables::unknown_column;
use tables::PastTables;

use crate::failure::external;
use crate::failure::query_error;
use crate::table::resolve::Scope;
use crate::{Planned, QuerySession};

/// How far a client's clock may be ahead, in microseconds.
const CLOCK_TOLERANCE: i64 = 5_000_000;

impl QuerySession {
    /// Returns the present instant, which no commit that the session reads follows.
    pub fn present(&self) -> Result<i64, Error> {
        Ok(self.scope.catalog.store().clock()?.0.max(cluster_us()))
    }

    /// Returns a session in which tables, marts and `now()` are as they were at `at`, in
    /// microseconds since 1970.
    pub fn known_at(&self, at: i64) -> Result<Self, Error> {
        self.known_at_with_clock(at, at)
    }

    /// Like [`Self::known_at`], but with another value of `now()`.
    pub fn known_at_with_clock(&self, at: i64, now: i64) -> Result<Self, Error> {
        let present = self.present()?.max(now_us());
        if at > present + CLOCK_TOLERANCE {
            let (at, present) = (instant(at), instant(present));
            let message = format!("the instant {at} is in the future; it is now {present}");
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        let tables = PastTables { session: self.clone(), since: None, at, only: None };
        let mut session = self.with_substitute(Arc::new(tables))?;
        session.scope.overlay.known_at = Some(at);
        session.at_time(now)?.with_inline_marts()
    }

    /// Like [`Self::known_at`], but one Silver table and its changes are as they were at `earlier`.
    pub fn known_at_except(&self, at: i64, table: &str, earlier: i64) -> Result<Self, Error> {
        let only = Some(table.to_owned());
        let held = PastTables { session: self.clone(), since: None, at: earlier, only };
        self.known_at(at)?.with_substitute(Arc::new(held))
    }

    /// Returns a session in which change tables have only the rows committed after `since` and up
    /// to `until`. Their extra column `_added_version` gives the commit order.
    pub fn changes_between(&self, since: i64, until: i64) -> Result<Self, Error> {
        let tables =
            PastTables { session: self.clone(), since: Some(since), at: until, only: None };
        self.with_substitute(Arc::new(tables))
    }

    /// Returns a warning if the rows at the session's instant cannot be proved exact.
    pub fn history_notice(&self) -> Result<Option<String>, Error> {
        let Some(at) = self.scope.overlay.known_at else { return Ok(None) };
        let notice = format!(
            "at {}, the lake ran a release that did not record new lookup columns; one that it \
             added later is null at that instant",
            instant(at)
        );
        Ok(self.scope.catalog.view().may_lack_lookups(self.tenant(), at)?.then_some(notice))
    }

    /// Evaluates `now()` and its relatives, so that another session can run the plan.
    pub(crate) fn fix_now(&self, plan: LogicalPlan) -> Result<LogicalPlan, Error> {
        let now = self.state.execution_props().query_execution_start_time;
        let context = SimplifyContext::builder()
            .with_config_options(Arc::clone(self.state.config().options()))
            .with_query_execution_start_time(now)
            .build();
        let fix = |expr: Expr| -> Result<Transformed<Expr>, DataFusionError> {
            let Expr::ScalarFunction(call) = &expr else { return Ok(Transformed::no(expr)) };
            if !call.args.is_empty() || call.func.signature().volatility != Volatility::Stable {
                return Ok(Transformed::no(expr));
            }
            Ok(match call.func.simplify(Vec::new(), &context)? {
                ExprSimplifyResult::Simplified(value) => Transformed::yes(value),
                ExprSimplifyResult::Original(_) => Transformed::no(expr),
            })
        };
        let fixed = plan.transform_up_with_subqueries(|node| {
            let names = NamePreserver::new(&node);
            node.map_expressions(|expr| {
                let name = names.save(&expr);
                Ok(expr.transform_up(fix)?.update_data(|expr| name.restore(expr)))
            })
        });
        fixed.map(|fixed| fixed.data).map_err(|e| query_error(&e))
    }
}

impl Planned {
    /// Keeps only the named result columns, so that the others need not be known at an instant.
    pub fn with_only(&self, names: &[String]) -> Result<Self, Error> {
        let kept = self.plan().schema().columns().into_iter().filter(|c| names.contains(&c.name));
        let plan =
            Projection::try_new(kept.map(Expr::Column).collect(), Arc::new(self.plan().clone()));
        Ok(Self::new(LogicalPlan::Projection(plan.map_err(|e| query_error(&e))?)))
    }
}

fn instant(at: i64) -> String {
    DateTime::from_timestamp_micros(at)
        .map_or_else(|| at.to_string(), |at| at.to_rfc3339_opts(SecondsFormat::AutoSi, true))
}

/// Reports that `what` cannot be reconstructed. `first` is `None` until a rebuild finishes.
pub(crate) fn unknown(what: &str, at: i64, why: &str, first: Option<i64>) -> Error {
    let first = first.map_or_else(|| "the end of the table's pending rebuild".to_owned(), instant);
    let at = instant(at);
    let message = format!(
        "{what} is not known at {at}, because {why}; the first instant that works is {first}"
    );
    Error::new(ErrorCode::InvalidArgument, message)
}

/// Fails if retention has removed rows from a table since an instant.
fn require_retained(scope: &Scope, table: &Table, at: i64) -> Result<(), Error> {
    let removed = scope.catalog.view().expiry(table.id)?.removed_at;
    match removed.filter(|removed| *removed > at).map(Unknown::expired) {
        Some(e) => Err(unknown(&format!("{}.{}", table.layer, table.name), at, e.why, e.first)),
        None => Ok(()),
    }
}
