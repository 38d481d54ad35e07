//! Applies retention. Every step is checked against the current policy and legal holds.

use lakewright_proto::{CommitSeq, ErrorCode, FileId, Layer, ShardId, TenantId};

use super::holds::check_hold;
use super::tables::{remove_file, table_by_id};
use crate::command::{Expire, Expired, LifecycleCommand, Reply};
use crate::keyspace::*;
use crate::reads::lake::lifecycle::{first_needed, hold_on};
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

/// Stubs kept per shard. Beyond this, the two that expired closest together are merged.
const MAX_STUBS: usize = 64;

pub(super) fn apply(tx: &mut Tx<'_>, c: &LifecycleCommand) -> Result<Reply, ApplyError> {
    if let Some(tenant) = c.tenant() {
        tx.need::<Tenants>(&tenant, || "the tenant".into())?;
    }
    match c {
        LifecycleCommand::SetPolicy { tenant, old, new } => {
            if tx.get::<LifecyclePolicies>(tenant)?.unwrap_or_default() != *old {
                return refuse(ErrorCode::Conflict, "the policy was changed concurrently; retry");
            }
            tx.put::<LifecyclePolicies>(tenant, new)?;
        }
        LifecycleCommand::PlaceHold(tenant, hold) => place_hold(tx, *tenant, hold)?,
        LifecycleCommand::ReleaseHold(tenant, name) => {
            let key = (*tenant, name.clone());
            tx.need::<Holds>(&key, || format!("legal hold {name:?}"))?;
            tx.remove::<Holds>(&key);
        }
        LifecycleCommand::Tiered(table, files) => {
            table_by_id(tx, *table)?;
            for &(file, class) in files {
                tx.put::<FileTiers>(&(*table, file), &FileTier { class, since: tx.now })?;
            }
        }
        LifecycleCommand::Announce(table, before, alert) => {
            table_by_id(tx, *table)?;
            let mut expiry = tx.get::<Expiries>(table)?.unwrap_or_default();
            expiry.notice = Some(ExpiryNotice { at: tx.now, before: *before });
            tx.put::<Expiries>(table, &expiry)?;
            super::alerts::raise(tx, alert)?;
        }
        LifecycleCommand::Expire(step) => expire(tx, step)?,
    }
    Ok(Reply::Done)
}

fn place_hold(tx: &mut Tx<'_>, tenant: TenantId, hold: &Hold) -> Done {
    let key = (tenant, hold.name.clone());
    if tx.has::<Holds>(&key)? {
        let message = format!("legal hold {:?} already exists", hold.name);
        return refuse(ErrorCode::AlreadyExists, message);
    }
    if tx.scan::<Holds>(&tenant)?.len() >= Hold::MAX {
        let message = format!("a tenant can have at most {} legal holds; release one", Hold::MAX);
        return refuse(ErrorCode::InvalidArgument, message);
    }
    Ok(tx.put::<Holds>(&key, &Hold { placed_at: tx.now, ..hold.clone() })?)
}

fn require(is_current: bool) -> Done {
    match is_current {
        true => Ok(()),
        false => {
            refuse(ErrorCode::Conflict, "the table or its policy changed during expiry; retry")
        }
    }
}

fn expire(tx: &mut Tx<'_>, step: &Expire) -> Done {
    // A restore only records which files are gone already.
    if super::clock_trust::is_in_doubt(tx)? && !tx.cluster()?.holds_objects(tx.now) {
        return crate::Rejection::ClockUnconfirmed.refuse(&[]);
    }
    let mut table = table_by_id(tx, step.table)?;
    let policy = tx.get::<LifecyclePolicies>(&table.tenant_id)?.unwrap_or_default();
    require(policy.cutoff(table.layer, tx.now).is_some_and(|cutoff| step.before <= cutoff))?;
    check_hold(hold_on(tx, &table, false)?)?;
    let holds = tx.scan::<Holds>(&table.tenant_id)?;
    require(holds.iter().all(|(_, hold)| hold.placed_at <= step.holds_seen))?;
    let mut expiry = tx.get::<Expiries>(&table.id)?.unwrap_or_default();
    // The job skips a Silver table with a recent cutoff, so only its last steps record one.
    if !matches!(step.what, Expired::Rows(_)) {
        expiry.before = expiry.before.max(step.before);
    }
    match &step.what {
        Expired::Files(ids) => {
            expiry.version = expiry.version.max(files(tx, &mut table, ids, step.before)?);
        }
        Expired::Builds(days) => builds(tx, &mut table, days, step.before)?,
        Expired::Features => {
            // A build whose inputs differ from the current ones is repeated.
            let mut build = tx.need::<GoldBuilds>(&(table.id, 0), || "the build".into())?;
            build.inputs.iter_mut().for_each(|input| input.rebuilt_at = Some(tx.now));
            tx.put::<GoldBuilds>(&(table.id, 0), &build)?;
        }
        Expired::Rows(rewrite) => {
            require(rewrite.table == table.id)?;
            require(rewrite.rows == 0 || policy.current_rows != Some(false))?;
            super::rewrite::silver(tx, rewrite)?;
            table = table_by_id(tx, table.id)?;
            refresh_lookups(tx, &table, if rewrite.rows > 0 { u64::MAX } else { 0 })?;
        }
        Expired::BronzeCommits { shard, offsets, replays } => {
            bronze_commits(tx, *shard, offsets, replays)?;
        }
        Expired::SilverCommits { bucket, merges, refreshes } => {
            merges.iter().for_each(|to| tx.remove::<SilverCommits>(&(table.id, *bucket, *to)));
            refreshes.iter().for_each(|v| tx.remove::<LookupCommits>(&(table.id, *bucket, *v)));
        }
    }
    if step.what.removes_rows() {
        expiry.removed_at = Some(tx.now);
        table.version = tx.version;
    }
    tx.put::<Expiries>(&table.id, &expiry)?;
    // `updated_at` is unchanged, because expiry does not make a table fresher.
    Ok(tx.put::<Tables>(&(table.tenant_id, table.layer, table.name.clone()), &table)?)
}

/// Removes files of an append-only table and returns the last version that added their rows.
fn files(
    tx: &mut Tx<'_>,
    table: &mut Table,
    ids: &[FileId],
    before: i64,
) -> Result<u64, ApplyError> {
    require(table.is_append_only())?;
    let mut version = 0;
    let mut span = None;
    for id in ids {
        let entry = remove_file(tx, table, 0, *id)?;
        // A fast clock may have dated the rows, and its repair corrects only the file's time.
        let is_old = entry.file.time_range.1 < before
            || entry.file.created_at < before && super::clock_trust::is_checked(tx)?;
        require(is_old)?;
        table.rows = table.rows.saturating_sub(entry.file.visible_rows());
        version = version.max(entry.versions().1);
        if let FileRange::Offsets { shard, first, count } = entry.range {
            let (of, from, end) = span.unwrap_or((shard, first, first));
            require((of, end) == (shard, first))?;
            span = Some((shard, from, first + count));
            tx.remove::<Packed>(&(shard, first));
        }
    }
    if let Some((shard, first, end)) = span {
        leave_stub(tx, shard, first, end)?;
    }
    if table.layer == Layer::Silver {
        let base = (table.tenant_id, table.layer, table.name.trim_end_matches("__changes").into());
        if let Some(base) = tx.get::<Tables>(&base)? {
            refresh_lookups(tx, &base, version)?;
        }
    }
    Ok(version)
}

/// Extends a shard's expired prefix by whole commits that no table needs.
fn leave_stub(tx: &mut Tx<'_>, id: ShardId, first: u64, end: u64) -> Done {
    let shard = tx.need::<Shards>(&id, || format!("shard {id}"))?;
    let mut stubs = tx.get::<ExpiredRanges>(&id)?.unwrap_or_default();
    require(stubs.last().map_or(0, |stub| stub.end) == first)?;
    require(end == shard.next_offset || tx.get::<Offsets>(&(id, end))?.is_some())?;
    let oldest = tx.need::<Offsets>(&(id, first), || format!("record {id}/{first}"))?;
    require(oldest < first_needed(tx, &shard)?)?;
    stubs.push(ExpiredRange { end, expired: ExpiryTimes { first: tx.now, last: tx.now } });
    let closest =
        (1..stubs.len()).min_by_key(|i| stubs[*i].expired.last - stubs[i - 1].expired.first);
    if let Some(i) = closest.filter(|_| stubs.len() > MAX_STUBS) {
        let earlier = stubs.remove(i - 1);
        stubs[i - 1].expired.first = earlier.expired.first;
    }
    Ok(tx.put::<ExpiredRanges>(&id, &stubs)?)
}

fn builds(tx: &mut Tx<'_>, table: &mut Table, days: &[u32], before: i64) -> Done {
    for day in days {
        let Some(build) = tx.get::<GoldBuilds>(&(table.id, *day))? else { continue };
        require(build.built_at < before)?;
        super::days::vacate(tx, table, &build)?;
        tx.remove::<GoldBuilds>(&(table.id, *day));
    }
    Ok(())
}

/// Requests a full refresh of the lookups into `source` that have not reached `version`.
fn refresh_lookups(tx: &mut Tx<'_>, source: &Table, version: u64) -> Done {
    for (_, table) in tx.scan::<Tables>(&(source.tenant_id, Layer::Silver))? {
        for (key, mut state) in tx.scan::<Buckets>(&table.id)? {
            if state.looked_up.get(&source.id).is_some_and(|since| *since < version) {
                state.looked_up.clear();
                tx.put::<Buckets>(&key, &state)?;
            }
        }
    }
    Ok(())
}

fn bronze_commits(tx: &mut Tx<'_>, shard: ShardId, offsets: &[u64], replays: &[CommitSeq]) -> Done {
    let retained = tx.get::<ExpiredRanges>(&shard)?.unwrap_or_default().last().map_or(0, |r| r.end);
    for offset in offsets {
        require(*offset < retained)?;
        if let Some(seq) = tx.get::<Offsets>(&(shard, *offset))? {
            tx.remove::<BronzeCommits>(&seq);
            tx.remove::<Offsets>(&(shard, *offset));
        }
    }
    for seq in replays {
        tx.remove::<BronzeCommits>(seq);
        tx.remove::<Replays>(&(shard, *seq));
    }
    Ok(())
}
