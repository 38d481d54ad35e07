//! Finds and removes expired data. Age counts from ingestion, never from a time in the record.

mod appended;
mod commits;
mod derived;
mod due;
mod notice;
mod silver;
mod undecided;

use std::collections::HashSet;

use lakewright_catalog::Rejection;
use lakewright_catalog::records::{FileEntry, Table};
use lakewright_proto::{ErrorCode, FileId, Layer, boxed};
use lakewright_storage::error::Result;

pub use self::due::Due;
pub use self::undecided::{DeadLetters, OpenLetters};
use crate::pass::Pass;

/// Attempts per table. Repacking, folding or another pass can invalidate a plan.
const ATTEMPTS: u32 = 4;
/// Expiry in Silver makes marts and indexes start over, so the job does it only this many times
/// per retention period.
const SILVER_ROUNDS: i64 = 60;

/// What a pass does with expired data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Changes nothing.
    DryRun,
    /// Removes all of it.
    Now,
    /// Removes it, but lets Silver's accumulate and announces current rows first.
    Scheduled,
}

/// Returns the expired data of each table that has any. A failure does not stop other tables.
#[boxed]
pub async fn run(pass: &Pass, mode: Mode) -> Result<Vec<(Table, Due)>> {
    let cluster = pass.services.catalog.view().cluster()?;
    if mode != Mode::DryRun && cluster.is_some_and(|cluster| cluster.doubts_clock()) {
        return Err(Rejection::ClockUnconfirmed.error(&[]).into());
    }
    let mut report = Vec::new();
    let mut failure = None;
    for table in pass.tables()? {
        let mut outcome = of_table(pass, &table, mode).await;
        for _ in 1..ATTEMPTS {
            let code = outcome.as_ref().err().map(|e| e.code());
            if matches!(code, Some(ErrorCode::Conflict | ErrorCode::Fenced)) {
                outcome = of_table(pass, &table, mode).await;
            }
        }
        match outcome {
            Ok(due) if due == Due::default() => {}
            Ok(due) => report.push((table, due)),
            Err(e) => failure = failure.or(Some(e)),
        }
    }
    failure.map_or(Ok(report), Err)
}

/// Finds and, depending on the mode, removes one table's expired data.
#[boxed]
pub async fn of_table(pass: &Pass, table: &Table, mode: Mode) -> Result<Due> {
    let Some(before) = pass.cutoff(table, pass.now) else { return Ok(Due::default()) };
    let (hold, expiry) = {
        let view = pass.services.catalog.view();
        (view.hold_on(table)?, view.expiry(table.id)?)
    };
    let is_early = mode == Mode::Scheduled
        && table.layer == Layer::Silver
        && before - expiry.before < (pass.now - before) / SILVER_ROUNDS;
    let needs_notice =
        mode == Mode::Scheduled && table.buckets > 0 && pass.policy.expires_current_rows();
    if needs_notice && !is_early && hold.is_none() {
        return Box::pin(notice::expire(pass, table, before, expiry.notice)).await;
    }
    if table.created_at >= before || is_early {
        return Ok(Due::default());
    }
    if let Some(hold) = hold {
        return Ok(Due { hold: Some(hold.name), ..Due::default() });
    }
    let removes = mode != Mode::DryRun;
    if table.is_append_only() {
        Box::pin(appended::expire(pass, table, before, removes)).await
    } else if table.buckets > 0 {
        Box::pin(silver::expire(pass, table, before, removes)).await
    } else {
        Box::pin(derived::expire(pass, table, before, removes)).await
    }
}

/// Returns the files that retention may delete or rewrite by `at`, regardless of holds.
pub(crate) async fn expiring(
    pass: &Pass,
    table: &Table,
    files: &[FileEntry],
    at: i64,
) -> Result<HashSet<FileId>> {
    let mut ids = HashSet::new();
    let Some(before) = pass.cutoff(table, at) else { return Ok(ids) };
    for bucket in 0..table.buckets {
        let state = pass.services.catalog.view().bucket_state(table.id, bucket)?;
        ids.extend(silver::old_rows(pass, table, &state, before).await?.into_keys());
    }
    if table.buckets == 0 {
        let files = files.iter().map(|entry| &entry.file);
        ids.extend(files.filter(|f| f.time_range.1.min(f.created_at) < before).map(|f| f.id));
    }
    Ok(ids)
}
