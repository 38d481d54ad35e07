//! Restores a backup as a single-node cluster with the next incarnation number.
//!
//! A file is **unreferenced** if it is in the lake but the restored catalog does not know it. To
//! **adopt** one is to commit it to that catalog. A shard's **chain** is the unreferenced Bronze
//! files that continue its offsets without a gap. The last is **in doubt** if its writer may not
//! have committed it.
//!
//! The newest valid backup and the journal supply the catalog. Later records are revalidated from
//! their Bronze files and committed, and the node merges them into Silver at startup. The restore
//! reports anything it cannot recover and suspends deletion for a week.
//!
//! - [`chain`] and [`plan`] find Bronze files written after the backup, and [`adopt`] commits them.
//! - [`repair`] recreates objects deleted since the backup; [`appended`] handles append-only
//!   tables.
//! - [`gold`] recovers later mart builds.
//! - [`report`] summarizes the result.

pub mod adopt;
pub mod appended;
pub mod chain;
mod draft;
mod fence;
pub mod gold;
mod later;
mod new_key;
mod people;
pub mod plan;
pub mod repair;
pub mod report;
mod rules;
mod runs;
mod source;

use std::collections::HashSet;
use std::fs::File;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use lakewright_actors::services::Services;
use lakewright_actors::transaction::restore::reinstate;
pub use lakewright_catalog::command::SiteCommand;
use lakewright_catalog::command::{Command, Restored};
use lakewright_catalog::keyspace::{Connectors, Shards, Tenants};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::{Error, ErrorCode, FileId, ShardId, boxed};
use lakewright_raft::rescue::copy::bootstrap;
use lakewright_raft::{RaftNode, RaftRuntime};
use lakewright_server::backup::inventory::{self, Inventory, shard_of};
use lakewright_server::backup::record::Backup;
use lakewright_server::backup::unfinished::UNFINISHED;
use lakewright_server::backup::{Backups, archive, segment};
use lakewright_server::cluster::catalog_state::{CatalogState, RaftProposer};
use lakewright_server::cluster::membership::incarnation::Incarnation;
use lakewright_server::config::Config;
use lakewright_server::options::{raft_options, services, store_config};
use lakewright_server::platform::lock::lock;
use lakewright_server::platform::own_user::refuse_root;
use lakewright_server::platform::private::create_data_dir;
use lakewright_server::platform::startup_error;
use lakewright_server::secrets::{KeyRing, load_key_ring};
use lakewright_server::startup::site;
use lakewright_storage::clock::now_us;
use lakewright_storage::object::Store;
use lakewright_storage::parquet::Footer;

use adopt::{Adopter, Failure};
use chain::Base;
use plan::{Plan, plan};
use report::{Lost, Report};
use source::{from_file, from_store};

/// The temporary local copy of the backup.
const COPY: &str = "restore.copy";
/// How long object deletion is suspended unless released, in microseconds.
const HOLD: i64 = 7 * 24 * 3_600 * 1_000_000;
/// An upper bound on the command rate, used to skip all numbers issued since the backup.
const MAX_COMMANDS_PER_SECOND: u64 = 10_000;
/// Skips are rounded up to a multiple of this to make restores recognizable.
const ROUND: u64 = 1_000_000;

/// A verified backup that is ready to restore. Nothing has been modified yet.
pub struct Restore {
    /// The backup.
    pub backup: Backup,
    /// Newer backups that were skipped as corrupt, with reasons.
    pub passed_over: Vec<String>,
    /// A newer backup in the object store, when restoring from a file.
    pub newer: Option<Backup>,
    /// Whether to repeat the catalog's changes after the backup.
    pub replays_journal: bool,
    /// Declares a copy of the lake moved or cloned.
    pub choice: Option<SiteCommand>,
    /// Whether to continue without the secrets if the configured key is not the cluster's.
    accepts_new_key: bool,
    /// The last incarnation that had a backup before this one was selected.
    finished: u32,
    config: Config,
    keys: Arc<KeyRing>,
    store: Store,
    copy: Copy,
    _lock: File,
}

/// The local copy of the backup, deleted on drop.
struct Copy(PathBuf);

impl Drop for Copy {
    fn drop(&mut self) {
        // The file may not exist.
        let _ = std::fs::remove_file(&self.0);
    }
}

impl Restore {
    /// Loads the backup given by ID or file path, or else the newest valid one in the store.
    #[boxed(?Send)]
    pub async fn prepare(
        config: Config,
        from: Option<&str>,
        accepts_new_key: bool,
    ) -> Result<Self, Error> {
        let data = &config.node.data_dir;
        create_data_dir(data)?;
        refuse_root(data, data)?;
        let lock = lock(data)?;
        let taken = ["catalog", "raft"].iter().any(|d| data.join(d).exists())
            && !data.join(UNFINISHED).exists();
        if taken {
            let why = format!(
                "{} already contains a catalog. If a majority of the voting nodes survive, \
                 start them; no restore is needed. Otherwise, save this node's catalog with \
                 `lakewright backup create --offline --to FILE` and restore it into an empty \
                 data directory",
                data.display()
            );
            return Err(Error::new(ErrorCode::AlreadyExists, why));
        }
        let keys = Arc::new(load_key_ring(&config, accepts_new_key).map_err(suggest_new_key)?);
        let store = Store::open(&store_config(&config)).await.map_err(Error::from)?;
        let copy = Copy(data.join(COPY));
        let finished = fence::last_finished(&store).await?;
        let mut newer = None;
        let (backup, passed_over) = match from.map(|from| (from, from.parse::<FileId>())) {
            Some((file, Err(_))) => {
                let backup = from_file(Path::new(file), &copy.0).await?;
                newer = archive::list(&store)
                    .await?
                    .backups
                    .into_iter()
                    .find(|b| b.is_newer_than(&backup));
                (backup, Vec::new())
            }
            Some((_, Ok(id))) => from_store(&store, &copy.0, Some(id)).await?,
            None => from_store(&store, &copy.0, None).await?,
        };
        Ok(Self {
            backup,
            passed_over,
            newer,
            replays_journal: true,
            choice: None,
            accepts_new_key,
            finished,
            config,
            keys,
            store,
            copy,
            _lock: lock,
        })
    }

    /// Runs the restore, reporting progress to the callback. It is safe to retry after a failure.
    #[boxed(?Send)]
    pub async fn run(self, progress: &(dyn Fn(String) + Sync)) -> Result<Report, Error> {
        let data = self.config.node.data_dir.clone();
        begin(&data).map_err(|e| startup_error(&format!("preparing {}", data.display()), e))?;
        progress("loading the backup and the journal".to_owned());
        let cache = self.config.caches().catalog_state.0;
        let state = archive::load(self.copy.0.clone(), data.join("catalog"), cache).await?;
        let until = if self.replays_journal { u64::MAX } else { self.backup.log_index };
        let replay = |after| {
            segment::replay(&self.store, &state, self.backup.incarnation, after, until, None)
        };
        let replayed = replay(self.backup.log_index).await?;
        // The key may have been rotated since the backup.
        let cluster = state.view().cluster()?.filter(|_| !self.accepts_new_key);
        let checked = cluster.map(|cluster| self.keys.check(&cluster.key_fingerprint));
        checked.transpose().map_err(suggest_new_key)?;
        state.attach_lake(self.store.clone());
        let is_copy = site::restores_copy(&self.config, &state, self.choice.as_ref()).await?;

        let incarnation = fence::take_lake(&self.store, &self.backup, self.finished).await?;
        progress(format!("{} now belongs to cluster incarnation {incarnation}", self.store));

        let head = segment::head(&self.store).await?;
        // The old nodes may have acknowledged more changes until they were fenced.
        let replayed = replay(replayed.index).await?;
        let mut report = Report::new(self.backup.clone(), self.passed_over.clone(), incarnation);
        report.is_copy = is_copy;
        report.catalog_time = state.clock()?.0;
        report.journal_entries = replayed.index - self.backup.log_index;
        report.journal_gap = self.gap(replayed, state.view().has_journal()?).await?;
        let replicated = Arc::new(CatalogState(Arc::clone(&state)));
        let home = data.join("raft");
        let id = self.config.node.id;
        // The node registers its addresses at startup.
        let node = RaftNode {
            zone: self.config.node.zone.clone().unwrap_or_default(),
            ..RaftNode::default()
        };
        let founded = bootstrap(&home, id, node.clone(), replicated.as_ref()).await;
        founded.map_err(|e| startup_error("loading the backup", e))?;
        let raft =
            RaftRuntime::start(&home, id, node, replicated, raft_options(&self.config, true))
                .await?;
        let catalog =
            Catalog::new(Arc::clone(&state), Arc::new(RaftProposer(Arc::new(raft.meta_log()))));

        let report = Box::pin(self.recover_data(&raft, catalog, head, report, progress)).await?;
        raft.shutdown().await?;
        state.close().map_err(Error::from)?;
        // Nodes of the old incarnation may connect as soon as this one starts.
        Incarnation::open(&data)?.set(incarnation)?;
        end(&data).map_err(|e| startup_error(&format!("finishing {}", data.display()), e))?;
        Ok(report)
    }

    /// Returns why the restored catalog may lack acknowledged changes.
    async fn gap(
        &self,
        replayed: segment::Replayed,
        has_journal: bool,
    ) -> Result<Option<String>, Error> {
        if !self.replays_journal {
            return Ok(Some("the journal was skipped; --replay-journal repeats it".to_owned()));
        }
        let reached = (self.backup.incarnation, replayed.index);
        let listing = archive::list(&self.store).await?;
        let mut backups = listing.backups.into_iter();
        let later = backups.find(|b| (b.incarnation, b.log_index) > reached);
        let later = later.map(|b| format!("the journal does not reach the later backup {}", b.id));
        let segments = segment::list(&self.store).await?;
        let other = match segments.last() {
            Some(last) if last.incarnation > reached.0 => {
                Some("the backup precedes another restore")
            }
            None if !listing.unreadable.is_empty() => Some("an unreadable backup may be newer"),
            _ => (!has_journal).then_some("the cluster's release did not write a journal"),
        };
        Ok(replayed.gap.or(later).or(other.map(str::to_owned)))
    }

    async fn recover_data(
        &self,
        raft: &RaftRuntime,
        catalog: Catalog,
        head: Option<(u32, u64)>,
        mut report: Report,
        progress: &(dyn Fn(String) + Sync),
    ) -> Result<Report, Error> {
        progress("comparing the object store with the catalog".to_owned());
        let mut inventory =
            inventory::take(&catalog, &self.store, self.backup.cluster_id, report.catalog_time)
                .await?;
        let is_current = report.journal_gap.is_none();
        if is_current {
            inventory.discard_settled(&catalog, report.catalog_time)?;
            let reached = (self.backup.incarnation, self.backup.log_index + report.journal_entries);
            let is_cut =
                head > Some(reached) || inventory.outruns_journal(&catalog, report.catalog_time)?;
            report.journal_gap = is_cut.then(|| "the end of the journal is missing".to_owned());
        }
        let version = catalog.view().version()?;
        let restored = restored(&self.backup, report.incarnation, &inventory, now_us());
        catalog.propose("restore", Command::Restored(restored)).await.map_err(Error::from)?;
        let cluster = catalog.view().cluster().map_err(Error::from)?;
        let cluster = cluster
            .ok_or_else(|| Error::new(ErrorCode::DataLoss, "the backup has no cluster record"))?;
        let services =
            Arc::new(services(&self.config, &self.keys, cluster, catalog, self.store.clone()));

        let plan = plan(&inventory.bronze, |footer| {
            shard_base(&services, self.backup.incarnation, footer)
        });
        if !inventory.missing.is_empty() {
            progress(format!(
                "{} objects referenced by the backup are missing or damaged; attempting repair",
                inventory.missing.len()
            ));
        }
        let lacks_key = self.keys.check(&services.cluster.key_fingerprint).is_err();
        let mut lost = repair::record_lost_archives(&services).await?;
        let erased =
            lakewright_erasure::journal::reinstate(&services, lacks_key, &mut lost).await?;
        report.repaired = Box::pin(repair::repair(&services, &inventory, &erased)).await?;
        report.repaired.lost.append(&mut lost);
        (report.gold_days, report.gold_refused) = gold::adopt(&services, &inventory).await?;
        adopt(&services, &inventory, plan, &mut report, progress).await?;
        let mut later = later::Later::default();
        if !is_current {
            let read =
                later::read(&self.store, &self.backup, &self.copy.0, services.catalog.store());
            later = Box::pin(read).await?;
            later.passed_over.retain(|backup| !report.passed_over.contains(backup));
            report.passed_over.append(&mut later.passed_over);
        }
        let lost = &mut report.repaired.lost;
        let packs = reinstate(&services, version, is_current, later.transactions, lost).await?;
        for command in later.restrictions {
            let what = command.to_string();
            if let Err(e) = services.catalog.propose("restore", command).await {
                report.repaired.lost.push((what, e.to_string()));
            }
        }
        report.access_reviews = Box::pin(later.rules.reinstate(&services.catalog)).await?;
        report.replaced_packs.retain(|hash, _| !packs.contains(hash));
        if lacks_key && self.accepts_new_key {
            report.key_steps = new_key::adopt(&services.catalog, &self.keys).await?;
        }
        site::record_restore(&self.config, &services, report.is_copy, self.choice.clone()).await?;
        report.copy_notice = services.catalog.view().site()?.notice().map(|notice| notice.text);
        report.runs = runs::end_runs(&services).await?;
        report.held_until =
            services.catalog.view().cluster().map_err(Error::from)?.and_then(|c| c.held_until);
        // Any later restore must start from this state.
        progress("backing up the restored catalog".to_owned());
        let kept = self.config.catalog.backups_kept;
        let backups = Arc::new(Backups::new(Arc::clone(&services), raft.status(), kept));
        report.next_backup = Some(backups.create().await?.id);
        // The backup's own pin comes after it, and the started node continues from there.
        backups.open_journal().await;
        Ok(report)
    }
}

fn suggest_new_key(e: Error) -> Error {
    let advice = "If the key is lost, --new-key restores everything except the secrets";
    Error::new(e.code, format!("{}. {advice}", e.message))
}

/// Marks the restore as incomplete and removes any earlier attempt.
fn begin(data: &Path) -> std::io::Result<()> {
    let mut mark = File::create(data.join(UNFINISHED))?;
    mark.write_all(b"A restore is in progress. The node cannot start until it finishes.\n")?;
    mark.sync_all()?;
    File::open(data)?.sync_all()?;
    for dir in ["catalog", "raft"].map(|d| data.join(d)).into_iter().filter(|d| d.exists()) {
        std::fs::remove_dir_all(dir)?;
    }
    // Under its old ID, the directory's shorter log would look like a disk that was rolled back.
    match std::fs::remove_file(data.join("instance")) {
        Err(e) if e.kind() == std::io::ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}

fn end(data: &Path) -> std::io::Result<()> {
    // This node may have tried to join the lost cluster.
    lakewright_server::cluster::membership::join::mark_joined(data);
    std::fs::remove_file(data.join(UNFINISHED))?;
    File::open(data)?.sync_all()
}

/// Builds the command that advances all counters past any value issued after the backup.
fn restored(backup: &Backup, incarnation: u32, inventory: &Inventory, now: i64) -> Restored {
    let seconds = u64::try_from(now.saturating_sub(backup.catalog_time)).unwrap_or(0) / 1_000_000;
    let scans = inventory
        .bronze
        .iter()
        .filter_map(|f| f.footer.origin.as_ref())
        .flat_map(|o| &o.runs)
        .map(|r| r.scan);
    Restored {
        backup: backup.id.to_string(),
        incarnation,
        skip: (seconds + 1).saturating_mul(MAX_COMMANDS_PER_SECOND).next_multiple_of(ROUND),
        last_shard: inventory
            .bronze
            .iter()
            .filter_map(|f| shard_of(&f.footer))
            .map(|s| s.0)
            .max()
            .unwrap_or(0),
        last_scan: scans.max().unwrap_or(0),
        hold_us: HOLD,
    }
}

/// Returns the backup position of a file's shard, or why the shard cannot be adopted.
fn shard_base(services: &Services, incarnation: u32, footer: &Footer) -> Result<Base, String> {
    let describe = |e: lakewright_storage::StorageError| e.to_string();
    let view = services.catalog.view();
    if view.get::<Tenants>(&footer.tenant).map_err(describe)?.is_none() {
        return Err(format!("tenant {} is not in the backup", footer.tenant));
    }
    let least = u64::from(incarnation) << 40;
    let shard =
        shard_of(footer).map(|id| view.get::<Shards>(&id)).transpose().map_err(describe)?.flatten();
    if let Some(shard) = shard {
        if shard.tenant_id != footer.tenant {
            return Err(format!("shard {} belongs to another tenant in the backup", shard.id));
        }
        return Ok(Base { next: shard.next_offset, epoch: shard.epoch.0.max(least) });
    }
    let Some(origin) = &footer.origin else {
        return Err("its shard is in neither the backup nor its footer".to_owned());
    };
    if view.get::<Connectors>(&(footer.tenant, origin.connector)).map_err(describe)?.is_none() {
        return Err(format!("connector {} is not in the backup", origin.connector));
    }
    Ok(Base { next: 0, epoch: least })
}

async fn adopt(
    services: &Arc<Services>,
    inventory: &Inventory,
    plan: Plan,
    report: &mut Report,
    progress: &(dyn Fn(String) + Sync),
) -> Result<(), Error> {
    let files = &inventory.bronze;
    report.lost.extend(inventory.unreadable.iter().map(|(path, why)| Lost {
        path: path.clone(),
        records: 0,
        why: why.clone(),
    }));
    let lost = |file: usize, why: String| Lost {
        path: files[file].path.clone(),
        records: files[file].rows,
        why,
    };
    report.lost.extend(plan.refused.into_iter().map(|r| lost(r.file, r.why)));
    let mut adopter = Adopter::new(Arc::clone(services));
    let mut stopped = HashSet::<ShardId>::new();
    let total = plan.steps.len();
    let mut last_report = tokio::time::Instant::now();
    for (done, step) in plan.steps.iter().enumerate() {
        let file = &files[step.file];
        let Some(shard) = shard_of(&file.footer) else { continue };
        if stopped.contains(&shard) {
            report.lost.push(lost(
                step.file,
                format!("earlier records of shard {shard} could not be recovered"),
            ));
            continue;
        }
        match adopter.adopt(file, step).await {
            Ok(()) => report.adopted(services, file, step)?,
            Err(Failure::Refused(why)) => {
                stopped.insert(shard);
                report.lost.push(lost(step.file, why));
            }
            Err(Failure::Fatal(e)) => return Err(e),
        }
        if last_report.elapsed().as_secs() >= 5 {
            last_report = tokio::time::Instant::now();
            progress(format!("recovered {} of {total} Bronze files", done + 1));
        }
    }
    report.replaced_packs = adopter.replaced_packs;
    Ok(())
}
