//! Rebuilds the child tables of a revised table, so that one command can swap in all of them.

use std::sync::Arc;

use lakewright_catalog::records::{Revision, Table};
use lakewright_proto::{TableId, boxed};
use tokio::sync::OwnedMutexGuard;

use super::{Job, read_unchanged, rebuild_some_keys, replaces_slice};
use crate::error::WorkError;
use crate::reprocess::rebuild::swap::{Built, Staged};
use crate::reprocess::repair::has_losses;
use crate::services::Services;

/// The rebuilds of a table's children. They run one at a time, and only the running one has rows in
/// memory.
pub(super) struct Children {
    services: Arc<Services>,
    tables: Vec<TableId>,
    jobs: Vec<Planned>,
}

enum Planned {
    Whole(Box<Job>),
    /// A child in which only the elements of a slice change. That is done when it is staged.
    Slice(Box<(Table, Revision)>),
}

/// Rebuilds the elements of a slice, or else the whole child.
#[boxed]
async fn rebuild_slice(
    services: &Arc<Services>,
    child: &Table,
    revision: &Revision,
) -> Result<(OwnedMutexGuard<()>, Built), WorkError> {
    let pack = child.pack.as_ref().unwrap_or(&revision.pack);
    if let Some(built) = rebuild_some_keys(services, child, pack, Some(revision), true).await? {
        return Ok(built);
    }
    let (child, state) = read_unchanged(services, child)?;
    Job::start(services, child, state, pack, Some(revision)).await?.finish().await
}

impl Drop for Children {
    fn drop(&mut self) {
        self.tables.iter().for_each(|table| self.services.rebuilds.set_progress(*table, None));
    }
}

impl Children {
    /// Merges most commits of the children that a revision affects.
    #[boxed]
    pub async fn start(
        services: &Arc<Services>,
        parent: &Table,
        revision: Option<&Revision>,
    ) -> Result<Self, WorkError> {
        let mut children =
            Self { services: Arc::clone(services), tables: Vec::new(), jobs: Vec::new() };
        let Some(revision) = revision else { return Ok(children) };
        let all = services.catalog.view().revised_children(parent)?;
        let is_slice = replaces_slice(parent, Some(revision))
            && revision.tables.is_empty()
            && !has_losses(services, parent.tenant_id)?;
        for child in all {
            // This fails until the leader has assigned the child to its parent's node.
            let (child, state) = read_unchanged(services, &child)?;
            let child_pack = child.pack.clone().filter(|_| revision.tables.is_empty());
            let pack = child_pack.as_ref().unwrap_or(&revision.pack);
            children.tables.push(child.id);
            if is_slice {
                children.jobs.push(Planned::Slice(Box::new((child, revision.clone()))));
                continue;
            }
            let mut job = Job::start(services, child, state, pack, Some(revision)).await?;
            job.flush().await?;
            children.jobs.push(Planned::Whole(Box::new(job)));
        }
        Ok(children)
    }

    /// Returns whether [`Self::stage`] has consumed any rebuild.
    pub fn are_used(&self) -> bool {
        self.jobs.len() < self.tables.len()
    }

    /// Merges the commits that arrived while the parent was rebuilt.
    pub async fn catch_up(&mut self) -> Result<(), WorkError> {
        for job in &mut self.jobs {
            let Planned::Whole(job) = job else { continue };
            job.catch_up().await?;
            job.flush().await?;
        }
        Ok(())
    }

    /// Finishes and stages the rebuilds. Returns their locks, which must be held until the swap.
    #[boxed]
    pub async fn stage(&mut self) -> Result<(Vec<OwnedMutexGuard<()>>, Vec<Staged>), WorkError> {
        let mut locks = Vec::new();
        let mut staged = Vec::new();
        for job in std::mem::take(&mut self.jobs) {
            let (rebuild_lock, built) = match job {
                Planned::Whole(job) => job.finish().await?,
                Planned::Slice(of) => rebuild_slice(&self.services, &of.0, &of.1).await?,
            };
            locks.push(rebuild_lock);
            staged.push(built.stage(&self.services).await?);
        }
        Ok((locks, staged))
    }
}
