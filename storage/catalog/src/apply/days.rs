//! The days of a mart. Consecutive days with the same rows can share files, which only the last of
//! them lists. When that day changes or expires, the day before it lists them again.

use lakewright_proto::time::DAY_US;
use lakewright_proto::{Feature, TenantId};
use lakewright_storage::paths::Month;

use super::mart_state::{record, record_unchanged, retire, watermark};
use super::tables::{add_file, table_by_id, touch};
use crate::Rejection;
use crate::command::{CommitGold, ReplaceDay, Reply};
use crate::keyspace::{ErasureCounters, GoldBuilds};
use crate::reads::lake::lifecycle::hold_on;
use crate::records::{FileRange, GoldBuild, KeptFiles, Table};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read;

/// Days that a mart with `days: latest` keeps, in addition to the last build of each month.
const DAYS_KEPT: u32 = 35;

fn with_kept(build: &GoldBuild, kept: Option<KeptFiles>) -> GoldBuild {
    let mut build = build.clone();
    if let Some(refresh) = &mut build.refresh {
        refresh.kept = kept;
    }
    build
}

/// Returns the record of a build that has its own files and replaces `last` on the same day.
/// Readers of earlier versions still need to know which files the day had.
pub(super) fn succeeding(build: &GoldBuild, last: Option<&GoldBuild>, version: u64) -> GoldBuild {
    let kept = last.and_then(GoldBuild::kept);
    with_kept(build, kept.map(|kept| KeptFiles { until: kept.until.or(Some(version)), ..kept }))
}

/// Commits a build that has the rows and the files of an earlier day.
pub(super) fn keep(tx: &mut Tx<'_>, mut table: Table, c: &CommitGold) -> Result<Reply, ApplyError> {
    let base = c.build.refresh.as_ref().and_then(|refresh| refresh.base);
    let is_kept = |last: &GoldBuild| {
        base == Some(table.version)
            && c.files.is_empty()
            && c.vectors.is_empty()
            && last.snapshot <= c.build.snapshot
            && last.stored_on() < c.build.date
            && (&last.files, last.rows) == (&c.build.files, c.build.rows)
    };
    let last = tx.scan::<GoldBuilds>(&table.id)?.pop().filter(|(_, last)| is_kept(last));
    let Some((key, last)) = last else { return Rejection::MartChanged.refuse(&[&table.name]) };
    if last.date == c.build.date {
        return record_unchanged(tx, table, &with_kept(&c.build, last.kept()));
    }
    // An erasure recomputes only the days that had files when it surveyed them.
    let is_erasing = tx.get::<ErasureCounters>(&c.tenant)?.is_some_and(|of| !of.open.is_empty());
    if is_erasing && tx.supports(Feature::Version2)? {
        return Rejection::MartChanged.refuse(&[&table.name]);
    }
    let kept = KeptFiles { day: last.stored_on(), from: tx.version, until: None };
    tx.put::<GoldBuilds>(&key, &GoldBuild { files: Vec::new(), ..last })?;
    table.rows = table.rows.saturating_add(c.build.rows);
    expire(tx, &mut table, &c.build)?;
    record(tx, table, &with_kept(&c.build, Some(kept)))
}

/// Returns the earlier days whose files a build has, in order.
fn sharing(tx: &Tx<'_>, table: &Table, build: &GoldBuild) -> Result<Vec<GoldBuild>, ApplyError> {
    if build.stored_on() >= build.date {
        return Ok(Vec::new());
    }
    let first = (table.id, build.stored_on());
    let last = (table.id, build.date - 1);
    Ok(tx.between::<GoldBuilds>(&first, &last, usize::MAX)?.into_iter().map(|(_, b)| b).collect())
}

/// Removes a day's rows, and its files unless an earlier day shares them.
pub(super) fn vacate(
    tx: &mut Tx<'_>,
    table: &mut Table,
    build: &GoldBuild,
) -> Result<(), ApplyError> {
    let Some(earlier) = sharing(tx, table, build)?.pop().filter(|_| !build.files.is_empty()) else {
        return retire(tx, table, build, &[]);
    };
    let key = (table.id, earlier.date);
    tx.put::<GoldBuilds>(&key, &GoldBuild { files: build.files.clone(), ..earlier })?;
    retire(tx, table, build, &build.files)
}

/// Gives the days that share the rewritten files of a build its number of rows.
pub(super) fn recount(
    tx: &mut Tx<'_>,
    table: &mut Table,
    build: &GoldBuild,
) -> Result<(), ApplyError> {
    for earlier in sharing(tx, table, build)? {
        table.rows = table.rows.saturating_sub(earlier.rows).saturating_add(build.rows);
        let key = (table.id, earlier.date);
        tx.put::<GoldBuilds>(&key, &GoldBuild { rows: build.rows, ..earlier })?;
    }
    Ok(())
}

/// Gives the last of the days that share files a copy of them.
pub(super) fn detach(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    c: &ReplaceDay,
) -> Result<Reply, ApplyError> {
    let mut table = table_by_id(tx, c.table)?;
    let key = (c.table, c.build.date);
    let is_current = table.tenant_id == tenant
        && c.build.is_shared()
        && !c.build.files.is_empty()
        && tx.get::<GoldBuilds>(&key)?.as_ref() == Some(&c.build);
    let Some(file) = c.file.as_ref().filter(|file| is_current && file.rows == c.build.rows) else {
        return Rejection::MartChanged.refuse(&[&table.name]);
    };
    vacate(tx, &mut table, &c.build)?;
    add_file(tx, &mut table, 0, file, FileRange::Watermark(watermark(&c.build)))?;
    let build = succeeding(&c.build, Some(&c.build), tx.version);
    tx.put::<GoldBuilds>(&key, &GoldBuild { files: vec![file.id], ..build })?;
    touch(tx, table)?;
    Ok(Reply::Done)
}

/// Before the first build of a day, removes the days that are too old, except for the last of each
/// month.
pub(super) fn expire(
    tx: &mut Tx<'_>,
    table: &mut Table,
    first: &GoldBuild,
) -> Result<(), ApplyError> {
    if !first.expires_days()
        || hold_on(tx, table, true)?.is_some()
        || super::clock_trust::is_in_doubt(tx)?
    {
        return Ok(());
    }
    let month = |day: u32| Month::of_micros(i64::from(day).saturating_mul(DAY_US));
    let mut next = first.date;
    for (key, GoldBuild { date, .. }) in tx.scan::<GoldBuilds>(&table.id)?.into_iter().rev() {
        if first.date.saturating_sub(date) >= DAYS_KEPT && month(date) == month(next) {
            // The removal of a later day may have passed files to it.
            let build = tx.need::<GoldBuilds>(&key, || "the build".into())?;
            vacate(tx, table, &build)?;
            tx.remove::<GoldBuilds>(&key);
        }
        next = date;
    }
    Ok(())
}
