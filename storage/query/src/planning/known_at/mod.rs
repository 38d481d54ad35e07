//! Sessions that read the lake as it was known at an earlier instant.
//!
//! The instant selects a catalog version of each table. Files of old versions are deleted after a
//! day, so Silver rows are reconstructed from their changes and marts are computed again.

mod appended;
mod days;
mod silver;
pub(crate) mod spool;
pub(crate) mod state;
mod tables;

use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::DataFusionError;
use datafusion::logical_expr::expr_rewriter::NamePreserver;
use datafusion::logical_expr::simplify::{ExprSimplifyResult, SimplifyContext};
use datafusion::logical_expr::{Expr, LogicalPlan, Projection, Volatility};
use lakewright_catalog::reads::known_at::Unknown;
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::clock::{cluster_us, now_us};

use crate::execution::failure::query_error;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::scope::Scope;
use crate::relations::system::{instant, unknown};
use tables::PastTables;

pub(crate) use days::with_earlier_days;
pub(crate) use tables::unknown_column;

/// How far a client's clock may be ahead, in microseconds.
const CLOCK_TOLERANCE: i64 = 5_000_000;

/// Returns the present instant, which no commit that the session reads follows.
pub(crate) fn present(scope: &Scope) -> Result<i64, Error> {
    Ok(scope.catalog.store().clock()?.0.max(cluster_us()))
}

/// Returns a session in which tables, marts and `now()` are as they were at `at`, in
/// microseconds since 1970.
pub(crate) fn known_at(planner: &Planner, at: i64) -> Result<Planner, Error> {
    known_at_with_clock(planner, at, at)
}

/// Like [`known_at`], but with another value of `now()`.
pub(crate) fn known_at_with_clock(caller: &Planner, at: i64, now: i64) -> Result<Planner, Error> {
    let present = self::present(&caller.scope)?.max(now_us());
    if at > present + CLOCK_TOLERANCE {
        let at = instant(at);
        let present = instant(present);
        let message = format!("the instant {at} is in the future; it is now {present}");
        return Err(Error::new(ErrorCode::InvalidArgument, message));
    }
    let tables = PastTables { planner: caller.clone(), since: None, at, only: None };
    let mut planner = caller.with_substitute(Arc::new(tables))?;
    planner.scope.overlay.known_at = Some(at);
    planner.at_time(now)?.with_inline_marts()
}

/// Like [`known_at`], but one Silver table and its changes are as they were at `earlier`.
pub(crate) fn known_at_except(
    caller: &Planner,
    at: i64,
    table: &str,
    earlier: i64,
) -> Result<Planner, Error> {
    let only = Some(table.to_owned());
    let past_tables = PastTables { planner: caller.clone(), since: None, at: earlier, only };
    known_at(caller, at)?.with_substitute(Arc::new(past_tables))
}

/// Returns a session in which change tables have only the rows committed after `since` and up
/// to `until`. Their extra column `_added_version` gives the commit order.
pub(crate) fn changes_between(caller: &Planner, since: i64, until: i64) -> Result<Planner, Error> {
    let tables = PastTables { planner: caller.clone(), since: Some(since), at: until, only: None };
    caller.with_substitute(Arc::new(tables))
}

/// Returns a warning if the rows at the session's instant cannot be proved exact.
pub(crate) fn history_notice(scope: &Scope) -> Result<Option<String>, Error> {
    let Some(at) = scope.overlay.known_at else { return Ok(None) };
    let notice = format!(
        "at {}, the lake ran a release that did not record new lookup columns; one that it \
         added later is null at that instant",
        instant(at)
    );
    Ok(scope.catalog.view().may_lack_lookups(scope.tenant, at)?.then_some(notice))
}

/// Evaluates `now()` and its relatives, so that another session can run the plan.
pub(crate) fn fix_now(planner: &Planner, plan: LogicalPlan) -> Result<LogicalPlan, Error> {
    let now = planner.state.execution_props().query_execution_start_time;
    let context = SimplifyContext::builder()
        .with_config_options(Arc::clone(planner.state.config().options()))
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

impl Planned {
    /// Keeps only the named result columns, so that the others need not be known at an instant.
    pub fn with_only(&self, names: &[String]) -> Result<Self, Error> {
        let kept = self.plan().schema().columns().into_iter().filter(|c| names.contains(&c.name));
        let plan =
            Projection::try_new(kept.map(Expr::Column).collect(), Arc::new(self.plan().clone()));
        Ok(Self::new(LogicalPlan::Projection(plan.map_err(|e| query_error(&e))?)))
    }
}

/// Fails if retention has removed rows from a table since an instant.
fn require_retained(scope: &Scope, table: &Table, at: i64) -> Result<(), Error> {
    let removed = scope.catalog.view().expiry(table.id)?.removed_at;
    match removed.filter(|removed| *removed > at).map(Unknown::expired) {
        Some(e) => Err(unknown(&format!("{}.{}", table.layer, table.name), at, e.why, e.first)),
        None => Ok(()),
    }
}
