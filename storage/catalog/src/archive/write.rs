//! Moves records to the archive and deletes the files that are no longer needed. Several nodes can
//! do so at once, because `apply` refuses a step whose inputs have changed.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_proto::{Error, ErrorCode, FileId, TenantId, boxed};
use lakewright_storage::error::Result;

use super::plan::{self, Built};
use super::{ArchiveCommand, ArchiveStep, ROOT, RawKey, path, replaced};
use crate::codec::end_of;
use crate::command::Command;
use crate::keyspace::{ArchiveFiles, PastRuns, ReplacedArchiveFiles, Runs, prefix_key};
use crate::records::ArchiveReplacement;
use crate::state::archive::files::{MAX_WEIGHT, weight};
use crate::{Catalog, CatalogStore, LATE_US, ProposeError, Read as _, is_orphan};

/// The conflicts after which a purge gives up.
const MAX_CONFLICTS: usize = 16;
/// The records that all growing groups keep together. Each also has those that await its next step.
const KEPT_IN_ALL: usize = 100_000;
/// The records that a group keeps regardless.
const MIN_KEPT: usize = 16;
/// Files forgotten by one command.
const FORGET_BATCH: usize = 1_024;

/// Archives all but the newest records of each group.
pub struct Archiver {
    keep: usize,
    /// The groups to examine, or `None` for all of them.
    pending: Option<BTreeSet<Vec<u8>>>,
}

impl Archiver {
    /// Creates an archiver that leaves `keep` records of each group resident. Its first pass
    /// examines every group and discards expired files. Later ones examine the groups that have grown.
    pub fn new(keep: usize) -> Self {
        Self { keep: keep.max(1), pending: None }
    }

    /// Runs one pass and returns the number of records moved.
    #[boxed]
    pub async fn pass(&mut self, catalog: &Catalog) -> Result<usize, Error> {
        let growing = catalog.store().archive.writes.lock().len();
        let mut groups = match self.pending.take() {
            Some(groups) => groups,
            None => {
                discard_expired(catalog).await?;
                // Idle groups must not count as growing, and this pass examines all.
                catalog.store().archive.writes.lock().clear();
                blocking(catalog, plan::groups).await?.into_iter().collect()
            }
        };
        let batch = self.keep.div_ceil(2).min(1_024);
        let keep = self.keep.min((KEPT_IN_ALL / growing.max(1)).max(MIN_KEPT));
        catalog.store().archive.writes.lock().retain(|group, writes| {
            groups.extend((*writes >= batch).then(|| group.clone()));
            *writes < batch
        });
        let mut moved = 0;
        let mut failed = BTreeSet::new();
        let mut result = purge_under(catalog, Vec::new()).await;
        // A damaged file must not hold up the other groups.
        for group in groups {
            match archive(catalog, &group, keep, batch).await {
                Ok(count) => moved += count,
                Err(e) if e.code == ErrorCode::Unavailable => return Err(e),
                Err(e) => {
                    failed.insert(group);
                    result = Err(e);
                }
            }
        }
        self.pending = Some(failed);
        result.map(|()| moved)
    }
}

async fn archive(
    catalog: &Catalog,
    group: &[u8],
    keep: usize,
    batch: usize,
) -> Result<usize, Error> {
    let mut moved = 0;
    loop {
        let group = group.to_vec();
        let mut due = blocking(catalog, move |store| plan::due(store, &group, keep)).await?;
        if due.len() < batch && weight(&due) < MAX_WEIGHT {
            return Ok(moved);
        }
        moved += due.len();
        while !due.is_empty() {
            let append = move |store: &CatalogStore| Ok((plan::append(store, &mut due)?, due));
            let (built, rest) = blocking(catalog, append).await?;
            commit(catalog, built).await?;
            due = rest;
        }
    }
}

async fn discard_expired(catalog: &Catalog) -> Result<(), Error> {
    for files in blocking(catalog, replaced::expired_files).await?.chunks(FORGET_BATCH) {
        let step = ArchiveStep { replaced: files.to_vec(), ..ArchiveStep::default() };
        commit(catalog, (step, Vec::new())).await?;
    }
    Ok(())
}

async fn blocking<T: Send + 'static>(
    catalog: &Catalog,
    work: impl FnOnce(&CatalogStore) -> Result<T> + Send + 'static,
) -> Result<T, Error> {
    let store = Arc::clone(catalog.store());
    let done = tokio::task::spawn_blocking(move || work(&store)).await;
    Ok(done.map_err(|e| Error::new(ErrorCode::Internal, format!("archiving failed: {e}")))??)
}

/// Writes a step's files and commits it. A crash in between leaves orphans for [`sweep`].
async fn commit(catalog: &Catalog, (step, contents): Built) -> Result<(), Error> {
    let lake = catalog.store().archive.lake()?;
    let mut written = Vec::new();
    for (file, bytes) in step.added.iter().zip(contents) {
        lake.put(&path(file.id), bytes).await?;
        written.push(file.id);
    }
    let result =
        catalog.propose("node", Command::Archive(ArchiveCommand::Step(step))).boxed().await;
    if matches!(&result, Err(ProposeError::NotDone(e)) if e.code == ErrorCode::Conflict) {
        for file in written {
            lake.delete(&path(file)).await?;
        }
    }
    result.map(drop).map_err(Error::from)
}

/// Rewrites the files that hold deleted or changed runs of one tenant.
#[boxed]
pub async fn purge_runs(catalog: &Catalog, tenant: TenantId) -> Result<(), Error> {
    purge_under(catalog, prefix_key::<Runs>(&tenant)).await?;
    purge_under(catalog, prefix_key::<PastRuns>(&tenant)).await
}

/// Purges the stale records with a prefix. A damaged file is reported after the others are done.
async fn purge_under(catalog: &Catalog, prefix: Vec<u8>) -> Result<(), Error> {
    let to = RawKey::from(end_of(&prefix));
    let mut from = RawKey::from(prefix);
    let mut conflicts = 0;
    let mut outcome = Ok(());
    while let Some(step) = plan::purge(catalog.store(), &from, &to)? {
        let last = step.replaced.last().map(|file| file.last.clone());
        let built = blocking(catalog, |store| plan::build(store, step, Vec::new())).await;
        match (built, last) {
            (Err(e), Some(last)) if e.code == ErrorCode::DataLoss => {
                from = end_of(&last).into();
                outcome = Err(e);
            }
            (built, _) => match commit(catalog, built?).await {
                Err(e) if e.code == ErrorCode::Conflict && conflicts < MAX_CONFLICTS => {
                    conflicts += 1
                }
                result => result?,
            },
        }
    }
    outcome
}

/// Deletes orphans, and the replaced files that no backup from version `oldest_backup` on refers
/// to. The caller must have checked that the lake still belongs to this cluster.
#[boxed]
pub async fn sweep(catalog: &Catalog, oldest_backup: u64) -> Result<(), Error> {
    let (now, current, replaced) = {
        let view = catalog.view();
        let now = view.store().clock()?.0;
        if view.holds_objects(now)? {
            return Ok(());
        }
        (now, view.all::<ArchiveFiles>()?, view.all::<ReplacedArchiveFiles>()?)
    };
    let mut named: HashSet<FileId> = current.iter().map(|(_, file)| file.id).collect();
    let mut due = Vec::new();
    for (id, ArchiveReplacement { version, at }) in replaced {
        named.insert(id);
        // A node that lags behind may still read the file.
        due.extend((version <= oldest_backup && at + LATE_US < now).then_some(id));
    }
    let lake = catalog.store().archive.lake()?;
    for files in due.chunks(FORGET_BATCH) {
        for file in files {
            lake.delete(&path(*file)).await?;
        }
        let forget = Command::Archive(ArchiveCommand::Forget(files.to_vec()));
        catalog.propose("node", forget).boxed().await?;
    }
    let mut objects = lake.list(ROOT);
    while let Some(object) = objects.try_next().await? {
        let name = object.location.filename().and_then(|name| name.strip_suffix(".parquet"));
        let Some(id) = name.and_then(|name| name.parse::<FileId>().ok()) else { continue };
        if is_orphan(id, named.contains(&id), now) {
            lake.delete(&path(id)).await?;
        }
    }
    Ok(())
}
