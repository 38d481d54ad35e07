//! Recreates files that a backup references but that were deleted after their one-day retention.
//! Bronze, changes, quality results and dead letters are recovered from repacked files, and Silver
//! is rebuilt from Bronze.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;

use futures::TryStreamExt as _;
use lakewright_actors::error::WorkError;
use lakewright_actors::maintenance::repack_bronze::follow;
use lakewright_actors::repair::report;
use lakewright_actors::reprocess::rebuild::rebuild_lost_table;
use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, LifecycleCommand, ReplaceBronze};
use lakewright_catalog::keyspace::Shards;
use lakewright_catalog::records::{FileRange, LifecyclePolicy, Shard, Table};
use lakewright_erasure::journal::ErasedRows;
use lakewright_lifecycle::Pass;
use lakewright_lifecycle::retention::{self, Mode};
use lakewright_proto::{Error, FileId, Layer, ShardId, TableId};
use lakewright_server::backup::inventory::{
    Inventory, Missing, UnreferencedFile, lost_archives, shard_of,
};
use lakewright_storage::damage::Fault;
use lakewright_storage::parquet::{FileReader, FileWriter, Footer, Owner, Profile, Span};
use lakewright_storage::paths::Key;
use lakewright_storage::table::schemas;

use super::adopt::Failure;
use super::appended;
use super::draft::bronze_place;
use super::report::Repaired;

/// Records the lost files of the catalog's archive, and returns them with the consequences.
pub async fn record_lost_archives(
    services: &Arc<Services>,
) -> Result<Vec<(String, String)>, Error> {
    let mut lost = Vec::new();
    for (path, fault) in lost_archives(&services.catalog, &services.store).await? {
        report(services, &path).await?;
        lost.push((path, format!("{fault}; the old runs or commits that it described are lost")));
    }
    Ok(lost)
}

/// Repairs missing and damaged objects, starting with Bronze because Silver is rebuilt from it.
pub async fn repair(
    services: &Arc<Services>,
    inventory: &Inventory,
    erased: &ErasedRows,
) -> Result<Repaired, Error> {
    let mut out = Repaired::default();
    let mut remade = BTreeMap::<TableId, Table>::new();
    let mut grown = remade.clone();
    let mut emptied = remade.clone();
    let mut lost_bronze = BTreeMap::<TableId, HashSet<FileId>>::new();
    let expired = expire_again(services, inventory).await?;
    for missing in &inventory.missing {
        if let Fault::Damaged(why) = &missing.fault {
            out.damaged.push((missing.path.clone(), why.clone()));
        }
        if missing.entry.as_ref().is_some_and(|entry| expired.contains(&entry.file.id)) {
            continue;
        }
        let table = services.catalog.view().table(missing.table).map_err(Error::from)?;
        if table.buckets > 0 {
            remade.insert(table.id, table);
            continue;
        }
        if let Some(entry) = &missing.entry {
            lakewright_erasure::rewrite::unfold_entry(services, table.id, entry).await?;
        }
        match &missing.entry {
            // The `gold` module handles marts.
            _ if table.layer == Layer::Gold => {}
            _ if table.layer == Layer::Platinum => {
                emptied.insert(table.id, table);
            }
            Some(entry) => match entry.range {
                FileRange::Offsets { shard, first, count } => {
                    match restore_file(services, inventory, missing, shard, first..first + count)
                        .await
                    {
                        Ok(()) => out.bronze_files += 1,
                        Err(Failure::Refused(why)) => {
                            lost_bronze.entry(table.id).or_default().insert(entry.file.id);
                            out.lost.push((missing.path.clone(), why));
                        }
                        Err(Failure::Fatal(e)) => return Err(e),
                    }
                }
                FileRange::Commit(_) | FileRange::Watermark(_) | FileRange::Versions { .. } => {
                    grown.insert(table.id, table);
                }
            },
            None => out.lost.push((
                missing.path.clone(),
                format!("{}, so the older files it lists are unreachable", missing.fault),
            )),
        }
    }
    for (id, files) in lost_bronze {
        let table = services.catalog.view().table(id)?;
        expire_lost(services, &table, files).await?;
    }
    for (path, _) in &out.lost {
        report(services, path).await?;
    }
    for table in emptied.into_values() {
        super::gold::empty(services, &table).await?;
    }
    for table in grown.into_values() {
        let erased = erased.get(&(table.tenant_id, format!("{}.{}", table.layer, table.name)));
        appended::restore(services, inventory, &table, erased.copied().unwrap_or(0), &mut out)
            .await?;
    }
    for table in remade.into_values() {
        let name = format!("silver.{} of tenant {}", table.name, table.tenant_id);
        let reason = "files referenced by the backup have been deleted";
        match rebuild_lost_table(services, &table, reason).await {
            Ok(()) => out.rebuilt.push(name),
            Err(e @ (WorkError::Lake(_) | WorkError::CatalogUnavailable(_))) => {
                return Err(e.into());
            }
            Err(e) => {
                out.lost.push((name.clone(), format!("cannot rebuild from Bronze: {e}")));
                for missing in inventory.missing.iter().filter(|missing| missing.table == table.id)
                {
                    report(services, &missing.path).await?;
                    let why = format!("{}; it belongs to {name}", missing.fault);
                    out.lost.push((missing.path.clone(), why));
                }
            }
        }
    }
    Ok(out)
}

/// Applies retention to the marts and append-only tables that lack files, which may have expired
/// after the backup. Returns the expired files.
async fn expire_again(
    services: &Arc<Services>,
    inventory: &Inventory,
) -> Result<BTreeSet<FileId>, Error> {
    let tables: BTreeSet<TableId> = inventory.missing.iter().map(|missing| missing.table).collect();
    let mut expired = BTreeSet::new();
    for id in tables {
        let table = services.catalog.view().table(id)?;
        if !table.is_append_only() && table.layer != Layer::Gold {
            continue;
        }
        let mut pass = Pass::open(services, table.tenant_id)?;
        let missing = inventory.missing.iter().filter_map(|missing| missing.entry.as_ref());
        pass.missing = Some(missing.map(|entry| entry.file.id).collect());
        match retention::of_table(&pass, &table, Mode::Now).await {
            Ok(due) => expired.extend(due.files.into_keys()),
            Err(e) => tracing::warn!(table = table.name, error = %e, "cannot apply retention"),
        }
    }
    Ok(expired)
}

/// Expires the lost files at the start of each shard, which a policy newer than the backup may have
/// deleted. A rebuild then takes their rows from Silver's files.
async fn expire_lost(
    services: &Arc<Services>,
    table: &Table,
    files: HashSet<FileId>,
) -> Result<(), Error> {
    let tenant = table.tenant_id;
    let mut pass = Pass::open(services, tenant)?;
    let original = pass.policy;
    let shortest = LifecyclePolicy { retention: true, bronze_days: 1, ..original };
    pass.policy = shortest;
    pass.missing = Some(files);
    // A missing manifest fails the dry run, and has already been reported.
    let plan = Box::pin(retention::of_table(&pass, table, Mode::DryRun)).await;
    if plan.unwrap_or_default().files.is_empty() {
        return Ok(());
    }
    // The catalog checks expiry against its policy. No node starts from an unfinished restore, so
    // the temporary policy never applies to other files.
    let set = |old, new| Command::Lifecycle(LifecycleCommand::SetPolicy { tenant, old, new });
    services.catalog.propose("restore", set(original, shortest)).await?;
    Box::pin(retention::of_table(&pass, table, Mode::Now)).await?;
    services.catalog.propose("restore", set(shortest, original)).await?;
    Ok(())
}

/// Recreates a Bronze file from the repacked file that contains its records.
async fn restore_file(
    services: &Services,
    inventory: &Inventory,
    missing: &Missing,
    shard: ShardId,
    offsets: std::ops::Range<u64>,
) -> Result<(), Failure> {
    let holds = |f: &&UnreferencedFile| {
        let packed = f.footer.origin.as_ref().is_some_and(|o| o.packed);
        let Span::Offsets { first, end } = f.footer.span else { return false };
        packed && shard_of(&f.footer) == Some(shard) && first <= offsets.start && offsets.end <= end
    };
    let packed = inventory.bronze.iter().filter(holds).max_by_key(|f| f.footer.epoch);
    let Some(packed) = packed else {
        let why = format!(
            "records {} to {} of shard {shard} are missing and are not in any repacked file",
            offsets.start, offsets.end
        );
        return Err(Failure::Refused(why));
    };
    let record = services.catalog.view().get::<Shards>(&shard)?;
    let record =
        record.ok_or_else(|| Failure::Refused(format!("shard {shard} is not in the backup")))?;
    let output = copy(services, packed, &record, missing, offsets).await?;
    let inputs = missing.entry.iter().map(|e| e.file.id).collect();
    let command = Command::ReplaceBronze(ReplaceBronze { table: missing.table, inputs, output });
    services.catalog.propose("restore", command).await.map_err(Error::from)?;
    Ok(())
}

async fn copy(
    services: &Services,
    packed: &UnreferencedFile,
    shard: &Shard,
    missing: &Missing,
    offsets: std::ops::Range<u64>,
) -> Result<lakewright_storage::table::DataFile, Failure> {
    let (source, day) = bronze_place(&missing.path)?;
    let file = FileId::generate();
    let key = Key::Bronze { tenant: shard.tenant_id, source, day, file };
    let mut writer = FileWriter::start(&services.store, key, &schemas::bronze(), &Profile::Bronze)?;
    let reader = FileReader::open(&services.store, &packed.path, packed.size).await?;
    let mut rows = reader.read_range(offsets.clone(), None).await?;
    let mut at = offsets.start;
    while let Some(batch) = rows.try_next().await? {
        at = follow(&batch, shard, at, &packed.path)?;
        writer.write(batch).await?;
    }
    if at != offsets.end {
        return Err(Failure::Refused(format!(
            "{} ends at record {at} of shard {}",
            packed.path, shard.id
        )));
    }
    let span = Span::Offsets { first: offsets.start, end: offsets.end };
    let footer = Footer {
        origin: Some(
            shard.packed_origin().joined([(offsets.start, packed.footer.origin.as_ref())]),
        ),
        ..services.footer(
            shard.tenant_id,
            shard.bronze_table,
            file,
            Owner::Shard(shard.id),
            shard.epoch,
            span,
        )
    };
    Ok(writer.finish(&footer).await?)
}
