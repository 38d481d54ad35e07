//! Records damage, requests what repairs it and swaps in repaired Silver tables.

use lakewright_proto::{ErrorCode, Layer, TableId};
use lakewright_storage::table::{BucketState, IndexRun};

use super::deltas::{self, fence};
use super::rewrite::restart;
use super::tables::table_by_id;
use super::{alerts, mart_state, publish, rebuild_requests, stages};
use crate::command::{CommitRebuild, DamageCommand, PublishCommand, PublishStep, Reply};
use crate::keyspace::*;
use crate::reads::lake::damage::{damage_to, has_any, publication_of};
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

/// The objects of a table that raise alerts, so that the loss of a directory raises few.
const MAX_ALERTED: usize = 10;

pub(super) fn apply(tx: &mut Tx<'_>, command: &DamageCommand) -> Result<Reply, ApplyError> {
    match command {
        DamageCommand::Record(damage) => record(tx, damage)?,
        DamageCommand::Repeat(key) => {
            if let Some(mut damage) = tx.get::<Damages>(key)? {
                damage.failures += 1;
                tx.put::<Damages>(key, &damage)?;
                request_repair(tx, &damage)?;
            }
        }
        DamageCommand::Lose(key, why) => {
            if let Some(mut damage) = tx.get::<Damages>(key)?.filter(|of| of.loss.is_none()) {
                damage.loss = Some(why.clone());
                damage.is_accepted = false;
                tx.put::<Damages>(key, &damage)?;
                announce(tx, &damage)?;
            }
        }
        DamageCommand::Clear(key) => {
            let mut recorded = tx.get::<Damages>(key)?;
            // The rows of an unindexed file need a repair, even if it is back.
            if tx.has::<TableIds>(&key.1)? {
                recorded = recorded.filter(|damage| !damage.is_unindexed);
            }
            clear(tx, Vec::from_iter(recorded))?;
        }
        DamageCommand::Reopen { tenant, table, accepts_loss } => {
            for (key, damage) in tx.scan::<Damages>(&(*tenant, *table))? {
                if damage.contents == Contents::Silver {
                    end_loss(tx, &damage)?;
                    let is_accepted = *accepts_loss;
                    tx.put::<Damages>(
                        &key,
                        &Damage { failures: 0, loss: None, is_accepted, ..damage },
                    )?;
                }
            }
        }
        DamageCommand::Accept(key) => {
            if let Some(damage) = tx.get::<Damages>(key)? {
                tx.put::<Damages>(key, &Damage { is_accepted: true, ..damage })?;
            }
        }
        DamageCommand::Reindex { table, version, runs, omitted } => {
            reindex(tx, *table, *version, runs, omitted)?;
        }
        DamageCommand::Replace { step, is_exact } => {
            if let Some(commit) = stages::assemble(tx, step)? {
                replace(tx, &commit, *is_exact)?;
            }
        }
    }
    Ok(Reply::Done)
}

fn record(tx: &mut Tx<'_>, reported: &Damage) -> Done {
    if tx.has::<Damages>(&reported.key())? || !tx.has::<Tenants>(&reported.tenant)? {
        return Ok(());
    }
    let damage = Damage { found_at: tx.now, unmerged: unmerged(tx, reported)?, ..reported.clone() };
    tx.put::<Damages>(&damage.key(), &damage)?;
    announce(tx, &damage)?;
    request_repair(tx, &damage)
}

/// Returns the tables whose merges will skip the records of a Bronze file.
fn unmerged(tx: &Tx<'_>, damage: &Damage) -> Result<Vec<TableId>, ApplyError> {
    let mut tables = Vec::new();
    let Contents::Records(records) = &damage.contents else { return Ok(tables) };
    for (_, table) in tx.scan::<Tables>(&(damage.tenant, Layer::Silver))? {
        for ((_, seq), ()) in tx.scan::<Queue>(&table.id)? {
            if tx.get::<BronzeCommits>(&seq)?.is_some_and(|commit| has_any(&commit, records)) {
                tables.push(table.id);
                break;
            }
        }
    }
    Ok(tables)
}

fn announce(tx: &mut Tx<'_>, damage: &Damage) -> Done {
    let kind = if damage.loss.is_some() { "object_lost" } else { "object_damaged" };
    alert(tx, damage, kind, damage.describe())
}

fn alert(tx: &mut Tx<'_>, damage: &Damage, kind: &str, message: String) -> Done {
    let first = (damage.tenant, damage.table, String::new());
    if tx.between::<Damages>(&first, &damage.key(), MAX_ALERTED + 1)?.len() > MAX_ALERTED {
        return Ok(());
    }
    let table = tx.get::<TableIds>(&damage.table)?;
    let subject = table.map_or_else(|| LAKE.to_owned(), |name| name.qualified());
    alerts::raise(tx, &Alert::new(damage.tenant, kind, subject.as_str(), message)).map(drop)
}

/// Outdates whatever used an object, so that its own job produces it again.
fn request_repair(tx: &mut Tx<'_>, damage: &Damage) -> Done {
    match damage.contents {
        Contents::Build => mart_state::outdate(tx, damage.table)?,
        Contents::Publication => {
            if let Some(publication) = publication_of(tx, damage.tenant, &damage.path)? {
                publish::apply(tx, &PublishCommand::on(&publication, PublishStep::Withdraw(None)))?;
            }
        }
        // Lookups cannot follow lost change rows.
        Contents::Original | Contents::FileList => {
            for (_, source) in tx.scan::<Tables>(&(damage.tenant, Layer::Silver))? {
                if source.changes == Some(damage.table) {
                    refresh_lookups_of(tx, &source)?;
                }
            }
        }
        Contents::Silver | Contents::Records(_) | Contents::Archive(_) => {}
    }
    Ok(())
}

/// Requests a full refresh of the lookups that read a table.
fn refresh_lookups_of(tx: &mut Tx<'_>, source: &Table) -> Done {
    for (_, table) in tx.scan::<Tables>(&(source.tenant_id, Layer::Silver))? {
        if table.lookups.is_some_and(|lookups| lookups.tables.contains(&source.name)) {
            for (key, mut bucket) in tx.scan::<Buckets>(&table.id)? {
                bucket.looked_up.clear();
                tx.put::<Buckets>(&key, &bucket)?;
            }
        }
    }
    Ok(())
}

fn clear(tx: &mut Tx<'_>, cleared: Vec<Damage>) -> Done {
    for damage in cleared.iter().rev() {
        let message = format!("{} has been replaced, restored or retired", damage.path);
        alert(tx, damage, "object_repaired", message)?;
        tx.remove::<Damages>(&damage.key());
        end_loss(tx, damage)?;
        for table in &damage.unmerged {
            if tx.has::<TableIds>(table)? {
                rebuild_requests::request(tx, damage.tenant, *table, "a lost Bronze file is back")?;
            }
        }
    }
    Ok(())
}

/// Restarts the work that omits the rows of a lost file from its change rows.
fn end_loss(tx: &mut Tx<'_>, damage: &Damage) -> Done {
    if damage.is_lost_silver() && tx.has::<TableIds>(&damage.table)? {
        let table = table_by_id(tx, damage.table)?;
        restart(tx, &table, |other| other.id == table.id)?;
    }
    Ok(())
}

/// Records that a table has changed without complete change rows, so its readers start over.
fn break_history(tx: &mut Tx<'_>, table: &Table) -> Done {
    for (key, mut bucket) in tx.scan::<Buckets>(&table.id)? {
        bucket.history_from = Some(tx.now);
        bucket.rewritten_at = Some(tx.now);
        tx.put::<Buckets>(&key, &bucket)?;
    }
    refresh_lookups_of(tx, table)
}

/// Follows a commit to a Silver table, whose change rows omit the rows of lost files.
pub(super) fn after_changes(tx: &mut Tx<'_>, table: &Table) -> Done {
    if damage_to(tx, table)?.iter().any(Damage::is_lost_silver) {
        break_history(tx, table)?;
    }
    Ok(())
}

/// Follows the replacement of all files of a Silver table.
pub(super) fn after_replacement(tx: &mut Tx<'_>, table: &Table) -> Done {
    let mut replaced = damage_to(tx, table)?;
    replaced.retain(|damage| damage.contents == Contents::Silver);
    clear(tx, replaced)
}

fn reindex(
    tx: &mut Tx<'_>,
    id: TableId,
    version: u64,
    runs: &[IndexRun],
    omitted: &[String],
) -> Done {
    let table = table_by_id(tx, id)?;
    let mut damaged = damage_to(tx, &table)?;
    damaged.retain(|damage| omitted.contains(&damage.path));
    if table.version != version || damaged.len() != omitted.len() {
        return refuse(ErrorCode::Conflict, format!("{} changed during its repair", table.name));
    }
    let old: Vec<_> = tx.scan::<IndexRuns>(&id)?.into_iter().map(|((.., run), _)| run).collect();
    deltas::replace_runs(tx, &table, 0, runs, &old)?;
    let (replaced, lost): (Vec<Damage>, Vec<Damage>) =
        damaged.into_iter().partition(Damage::is_index);
    for damage in lost {
        tx.put::<Damages>(&damage.key(), &Damage { is_unindexed: true, ..damage })?;
    }
    restart(tx, &table, |other| other.id == id)?;
    clear(tx, replaced)
}

fn replace(tx: &mut Tx<'_>, c: &CommitRebuild, is_exact: bool) -> Done {
    let mut table = table_by_id(tx, c.table)?;
    let key = (c.table, c.bucket);
    let mut state =
        tx.need::<Buckets>(&key, || format!("bucket {} of {}", c.bucket, table.name))?;
    fence(&state, &table, c.bucket, c.epoch)?;
    let BucketState { watermark, live_rows, .. } = c.made;
    if (state.watermark, table.version, table.pack.as_ref())
        != (watermark, c.version, Some(&c.pack))
        || is_exact && live_rows != state.live_rows
    {
        return refuse(ErrorCode::Conflict, format!("{} changed during its repair", table.name));
    }
    stages::swap_files(tx, &mut table, &state, c)?;
    stages::discard_stages(tx, c.table)?;
    // The update time stays, because no data has arrived.
    table.rows = live_rows;
    table.version = tx.version;
    state.live_rows = live_rows;
    // A running rebuild refers to the old files.
    if let Some(rebuild) = &mut table.pending_rebuild {
        rebuild.requested_at = tx.now;
    }
    tx.put::<Tables>(&(table.tenant_id, table.layer, table.name.clone()), &table)?;
    if !is_exact {
        state.looked_up.clear();
    }
    tx.put::<Buckets>(&key, &state)?;
    if !is_exact {
        break_history(tx, &table)?;
    }
    after_replacement(tx, &table)
}
