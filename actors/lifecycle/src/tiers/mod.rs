//! Moves data files to cheaper storage classes. Key indexes, deletion vectors, manifests, Iceberg
//! metadata and Platinum stay in Standard.

mod rule;

use std::collections::{HashMap, HashSet};

use futures::future::join_all;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::LifecycleCommand;
use lakewright_catalog::keyspace::{DeletionVectors, FileTiers, GoldBuilds};
use lakewright_catalog::records::StorageClass::{self, GlacierIr, Standard, StandardIa};
use lakewright_catalog::records::{FileEntry, Table};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{FileId, Layer, boxed};
use lakewright_storage::crash;
use lakewright_storage::error::Result;
use lakewright_storage::object::bucket::classes::Classes;
use lakewright_storage::paths::Month;
use lakewright_storage::table::DataFile;
use tokio::sync::Mutex;

use crate::pass::Pass;
use crate::retention::expiring;

/// Files that are copied at a time.
const AT_ONCE: usize = 16;
/// Days for which a Silver file must have escaped compaction.
const SILVER_SETTLED_DAYS: i64 = 30;

/// Prevents the job and a request from copying the same file at once.
static MOVING: Mutex<()> = Mutex::const_new(());

/// A data file with its current and its intended class.
pub(crate) struct Placement {
    pub file: DataFile,
    pub current: StorageClass,
    pub target: StorageClass,
}

/// Chooses the class of each file of a table.
pub(crate) async fn place(pass: &Pass, table: &Table) -> Result<Vec<Placement>> {
    let files = pass.files(table).await?;
    let mut tiers = HashMap::new();
    pass.services
        .catalog
        .each::<FileTiers>(&table.id, |(_, id), tier| tiers.extend([(id, tier)]))?;
    let replaceable = replaceable(pass, table, &files)?;
    let mut expires = Vec::new();
    for class in [StandardIa, GlacierIr] {
        expires.push((class, expiring(pass, table, &files, pass.now + class.minimum_us()).await?));
    }
    let settles = if table.buckets > 0 { SILVER_SETTLED_DAYS * DAY_US } else { DAY_US };
    let placed = files.into_iter().map(|FileEntry { file, .. }| {
        let facts = rule::Facts {
            size: file.size,
            data_at: file.time_range.1.min(file.created_at),
            settled_at: file.created_at + settles,
            tier: tiers.get(&file.id).copied().unwrap_or_default(),
        };
        let lasts = |class: StorageClass| {
            !replaceable.contains(&file.id)
                && !expires.iter().any(|(of, ids)| *of == class && ids.contains(&file.id))
        };
        let target = rule::class(&pass.policy, pass.now, facts, lasts);
        Placement { file, current: facts.tier.class, target }
    });
    Ok(placed.collect())
}

/// Returns the files that a build, a compaction or a repack is likely to replace.
fn replaceable(pass: &Pass, table: &Table, files: &[FileEntry]) -> Result<HashSet<FileId>> {
    let view = pass.services.catalog.view();
    let mut ids = HashSet::new();
    let builds = view.scan::<GoldBuilds>(&table.id)?;
    // A mart with `days: latest` keeps only the last build of each month for long.
    let is_thinned = builds.last().is_some_and(|(_, build)| build.expires_days());
    let mut next = None;
    for (_, build) in builds.into_iter().rev() {
        let month = Some(Month::of_micros(i64::from(build.date) * DAY_US));
        if next.is_none() || is_thinned && next == month {
            ids.extend(build.files);
        }
        next = month;
    }
    let vectors = view.scan::<DeletionVectors>(&table.id)?.into_iter().map(|(_, v)| v.vector);
    let deleted: HashMap<_, _> = vectors.map(|v| (v.data_file, v.cardinality)).collect();
    let open_month = Month::of_micros(pass.now - DAY_US).to_string();
    for FileEntry { file, .. } in files {
        if table.layer == Layer::Platinum
            || table.pending_rebuild.is_some()
            || table.is_appended() && file.partition == open_month
            || table.buckets > 0 && deleted.get(&file.id).is_some_and(|n| n * 4 >= file.rows)
        {
            ids.insert(file.id);
        }
    }
    Ok(ids)
}

/// Moves the files that are due and returns their count and bytes.
#[boxed]
pub async fn run(pass: &Pass) -> Result<(u64, u64)> {
    let mut count = 0;
    let mut bytes = 0;
    let mut failure = None;
    let is_on = pass.policy.ia_days > 0 || pass.policy.glacier_days > 0;
    for table in pass.tables()? {
        if !is_on || !pass.services.store.has_classes() || table.bytes < rule::MIN_BYTES {
            continue;
        }
        let mut due = place(pass, &table).await?;
        due.retain(|placement| placement.target != placement.current);
        for some in due.chunks(AT_ONCE) {
            let _moving = MOVING.lock().await;
            let client = pass.services.store.classes().await?;
            let copies: Vec<_> = some.iter().map(|placement| change(&client, placement)).collect();
            let outcomes = join_all(copies).await;
            let mut moved = Vec::new();
            let all_failed = outcomes.iter().all(Result::is_err);
            for (placement, outcome) in some.iter().zip(outcomes) {
                match outcome {
                    Ok(Some(class)) => {
                        count += 1;
                        bytes += placement.file.size;
                        moved.push((placement.file.id, class));
                    }
                    Ok(None) => {}
                    Err(e) => failure = Some(e),
                }
            }
            if all_failed {
                break;
            }
            crash::point("tiers.copied");
            if !moved.is_empty() {
                pass.propose(LifecycleCommand::Tiered(table.id, moved)).await?;
            }
        }
    }
    failure.map_or(Ok((count, bytes)), Err)
}

/// Returns the file's new class, or `None` if a bucket rule has put it in another one.
async fn change(client: &Classes, placement: &Placement) -> Result<Option<StorageClass>> {
    let from = [Standard.as_str(), placement.current.as_str()];
    let class = client.change(&placement.file.path, &from, placement.target.as_str()).await?;
    Ok([StandardIa, GlacierIr].into_iter().find(|tier| tier.as_str() == class))
}
