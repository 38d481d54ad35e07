//! Chooses between the affected keys and all keys, by counting rows. Durations would make the choice
//! depend on the load of the node, and so on other tenants.

use std::time::Duration;

use lakewright_catalog::command::CommitGold;
use lakewright_catalog::records::Cost;
use lakewright_query::keyed::KeyedQuery;

use super::job::{Fallback, Job};
use super::stored::{ROWS_PER_PASS, Stored};

/// Returns whether a test has asked for refreshes by key at any cost. Always false in release builds.
pub(super) fn is_ignored() -> bool {
    cfg!(debug_assertions) && std::env::var_os("LAKEWRIGHT_REFRESH_BY_KEY").is_some()
}

/// Returns the measurements of the last full build.
pub(super) fn known(last: &Stored) -> Cost {
    let build = &last.build;
    let measured = build.refresh.as_ref().and_then(|refresh| refresh.cost);
    measured.unwrap_or(Cost { full_us: build.took_us, full_rows: build.rows, fixed_us: 0 })
}

/// Fails if no refresh by key can pay, however few rows are affected. With `by`, the author has
/// asked for such refreshes.
pub(super) fn check_inputs(
    job: &Job<'_>,
    query: &KeyedQuery,
    last: &Stored,
) -> Result<(), Fallback> {
    let input_rows: u64 = query.inputs().iter().map(|input| input.rows).sum();
    let is_small = input_rows.max(last.build.rows) <= job.batch_rows;
    match is_small && job.mart.by.is_empty() && !is_ignored() {
        true => Err(Fallback("the query reads only one batch of rows".to_owned())),
        false => Ok(()),
    }
}

/// Fails if it is less work to compute all rows than to replace this many, each of which is both
/// read and computed.
pub(super) fn check_rows(last: &Stored, replaced: u64) -> Result<(), Fallback> {
    let rows = last.build.rows;
    let pays = 2 * replaced <= known(last).full_rows.max(rows);
    match (pays || is_ignored()) && replaced <= ROWS_PER_PASS {
        true => Ok(()),
        false => Err(Fallback(format!(
            "a full build is faster than replacing {replaced} of {rows} rows"
        ))),
    }
}

/// Measures a full build.
pub(super) fn of_all_keys(rows: u64, took: Duration) -> Cost {
    let full_us = i64::try_from(took.as_micros()).unwrap_or(i64::MAX);
    Cost { full_us, full_rows: rows, fixed_us: 0 }
}

/// Keeps the measurements with a build.
pub(super) fn record(commit: &mut CommitGold, cost: Cost) {
    if let Some(refresh) = &mut commit.build.refresh {
        refresh.cost = Some(cost);
    }
}
