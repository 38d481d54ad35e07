//! Rebuilds a Silver table with the regular merge, for comparison with the live table. Temporary
//! objects are stored under a separate prefix and then deleted.

pub mod carry;
pub mod compare;
pub(crate) mod conformance;
pub mod differences;
pub(crate) mod digest;
pub mod patch;
pub mod remains;
pub mod salvage;
pub mod samples;
pub mod verify;

use std::collections::HashSet;

use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_proto::{CommitSeq, FileId, NodeId, boxed};
use uuid::Uuid;

use super::compact;
use super::merge::batch::MergeBatch;
use super::merge::context::SilverContext;
use super::merge::session::MergeSession;
use crate::error::Result;
use crate::keyindex::settle;
use crate::object::Store;
use crate::paths;
use crate::table::{BucketState, DataFile, OutcomeCounts, SilverDelta};

/// Row limit per merge, which holds a few hundred bytes per key.
const SESSION_ROWS: u64 = 150_000;
/// Byte limit per merge, which buffers rows in one encoder per month.
const SESSION_BYTES: usize = 64 << 20;
/// Maximum number of concurrent deletes.
const DELETES: usize = 16;

/// A bucket rebuild in progress.
pub struct Rebuild {
    context: SilverContext,
    state: BucketState,
    session: Option<MergeSession>,
    rows: u64,
    bytes: usize,
    outcomes: Vec<(CommitSeq, OutcomeCounts)>,
    changes: Option<Vec<DataFile>>,
    /// Files of the live table that placeholders point to.
    borrowed: HashSet<FileId>,
    decisions: Option<carry::Decisions>,
}

impl Rebuild {
    /// Starts with an empty bucket. The context must use the scratch store.
    pub fn new(context: SilverContext) -> Self {
        let state = BucketState {
            bucket: context.bucket,
            buckets: 1,
            epoch: context.epoch,
            ..BucketState::default()
        };
        Self {
            context,
            state,
            session: None,
            rows: 0,
            bytes: 0,
            outcomes: Vec::new(),
            changes: None,
            borrowed: HashSet::new(),
            decisions: None,
        }
    }

    /// Continues from a live bucket. The context's store must be an overlay, which deletes nothing.
    pub fn resume(context: SilverContext, state: BucketState) -> Self {
        let borrowed = state.files.iter().map(|file| file.id).collect();
        Self { state, borrowed, ..Self::new(context) }
    }

    /// Returns the bucket so far, and the outcomes since the last call.
    pub async fn checkpoint(&mut self) -> Result<(&BucketState, OutcomeCounts)> {
        self.end_session().await?;
        let mut total = OutcomeCounts::default();
        self.outcomes.drain(..).for_each(|(_, counts)| total.add(&counts));
        Ok((&self.state, total))
    }

    /// Starts a rebuild that also writes change rows, for tables whose history is read.
    pub fn with_changes(context: SilverContext) -> Self {
        Self { changes: Some(Vec::new()), ..Self::new(context) }
    }

    /// Takes over what Bronze can no longer reproduce. Call this before the first commit. The
    /// context's store must be able to read the live table.
    #[boxed]
    pub async fn carry(&mut self, from: carry::Carry<'_>) -> Result<()> {
        self.borrowed = from.live.files.iter().map(|file| file.id).collect();
        if !self.context.by_content {
            self.decisions = Some(Box::pin(carry::Decisions::of(&self.context, from.live)).await?);
        }
        Box::pin(from.seed(&self.context, &mut self.state)).await
    }

    /// Applies all batches of a commit, or its last ones. Commits must be applied in order.
    #[boxed]
    pub async fn apply(&mut self, commit: CommitSeq, batches: Vec<MergeBatch>) -> Result<()> {
        self.apply_part(commit, batches).await?;
        if self.rows >= SESSION_ROWS || self.bytes >= SESSION_BYTES {
            self.end_session().await?;
        }
        Ok(())
    }

    /// Applies batches of a child table's commit, of which more follow.
    #[boxed]
    pub async fn apply_part(&mut self, commit: CommitSeq, batches: Vec<MergeBatch>) -> Result<()> {
        if let Some(session) = &mut self.session
            && (session.must_finish_before(commit) || !session.prepare(&batches)?)
        {
            self.end_session().await?;
        }
        let mut session = match self.session.take() {
            Some(session) => session,
            None => MergeSession::open(self.context.clone(), self.state.clone()).await?,
        };
        session.prepare(&batches)?;
        if batches.is_empty() {
            session.apply_empty(commit)?;
        }
        for mut batch in batches {
            if let Some(decisions) = &self.decisions {
                Box::pin(decisions.weaken_deletes(commit, &mut batch)).await?;
            }
            self.rows += batch.rows.num_rows() as u64;
            self.bytes += batch.rows.get_array_memory_size();
            session.apply(commit, batch).await?;
        }
        self.session = Some(session);
        Ok(())
    }

    async fn end_session(&mut self) -> Result<()> {
        self.rows = 0;
        self.bytes = 0;
        let Some(session) = self.session.take() else { return Ok(()) };
        let delta = match &mut self.changes {
            None => session.finish_without_changes().await?,
            Some(changes) => {
                let delta = session.finish().await?;
                changes.extend(delta.changes.iter().cloned());
                delta
            }
        };
        Box::pin(advance(&self.context, &mut self.state, &delta)).await?;
        self.outcomes.extend(delta.outcomes);
        Box::pin(self.compact()).await
    }

    /// Limits the number of files when records are spread over many months.
    async fn compact(&mut self) -> Result<()> {
        // The deleted rows are versions that the change table still needs.
        if self.context.keeps_versions {
            return Ok(());
        }
        loop {
            let mut unborrowed = self.state.clone();
            unborrowed.files.retain(|file| !self.borrowed.contains(&file.id));
            let Some(plan) = compact::plan(&unborrowed).filter(|plan| plan.is_urgent()) else {
                return Ok(());
            };
            let (delta, _) = compact::execute(self.context.clone(), &unborrowed, &plan).await?;
            Box::pin(advance(&self.context, &mut self.state, &delta)).await?;
        }
    }

    /// Finishes the rebuild and returns the bucket and the outcomes of each commit.
    #[boxed]
    pub async fn finish(mut self) -> Result<(BucketState, Vec<(CommitSeq, OutcomeCounts)>)> {
        self.end_session().await?;
        if !self.borrowed.is_empty() {
            Box::pin(carry::release(&self.context, &mut self.state, &self.borrowed)).await?;
        }
        Ok((self.state, self.outcomes))
    }

    /// Finishes the rebuild and returns the bucket and its change files.
    #[boxed]
    pub async fn finish_with_changes(mut self) -> Result<(BucketState, Vec<DataFile>)> {
        self.end_session().await?;
        Ok((self.state, self.changes.unwrap_or_default()))
    }
}

/// Applies a delta to an uncommitted bucket, merges its index and deletes what they replace.
async fn advance(c: &SilverContext, state: &mut BucketState, delta: &SilverDelta) -> Result<()> {
    let mut replaced: Vec<String> = {
        let runs = state.index.iter().filter(|run| delta.index_removed.contains(&run.id));
        let files = state.files.iter().filter(|file| delta.removed.contains(&file.id));
        runs.map(|run| run.path.clone()).chain(files.map(|file| file.path.clone())).collect()
    };
    state.advance(delta)?;
    let merged = settle(&c.index_target(), state).await?;
    replaced.extend(merged.into_iter().map(|run| run.path));
    for path in replaced {
        // Otherwise the object is deleted later, with the scratch area or as an orphan.
        if let Err(e) = c.store.delete(&path).await {
            tracing::debug!(path, error = %e, "failed to delete an object that a rebuild replaced");
        }
    }
    Ok(())
}

/// A private prefix for temporary objects.
pub struct Scratch {
    whole: Store,
    root: String,
}

impl Scratch {
    /// Creates an empty scratch area.
    pub fn new(store: &Store, node: NodeId) -> Self {
        Self { whole: store.clone(), root: paths::scratch(node, Uuid::now_v7()) }
    }

    /// Covers all of a node's scratch areas, for cleanup after a crash.
    pub fn left_behind(store: &Store, node: NodeId) -> Self {
        Self { whole: store.clone(), root: paths::scratch_root(node) }
    }

    /// Returns a store rooted at the scratch area.
    pub fn store(&self) -> Result<Store> {
        self.whole.below(&self.root)
    }

    /// Returns a store that reads the whole lake and writes to the scratch area.
    pub fn overlay(&self) -> Result<Store> {
        self.whole.overlay(&self.root)
    }

    /// Deletes all scratch objects and returns their count.
    #[boxed]
    pub async fn clear(&self) -> Result<u64> {
        let deleted = self.whole.list(&self.root).map(|listed| async move {
            let listed = listed?;
            self.whole.delete(listed.location.as_ref()).await.map(|()| 1u64)
        });
        deleted.buffer_unordered(DELETES).try_fold(0, |n, count| async move { Ok(n + count) }).await
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;
    use crate::silver::tests::{Op, batch, context, live};

    #[tokio::test]
    async fn a_rebuild_of_many_sessions_compacts_its_files() {
        let c = context();
        let mut many = Rebuild::new(c.clone());
        let mut single = Rebuild::new(c.clone());
        for n in 1..=70_u8 {
            let op = Op { key: n % 50, version: i64::from(n), content: n, delete: false };
            // These offsets all belong to one month.
            let seq = CommitSeq(u64::from(n));
            let rows = batch(&c, u64::from(n) * 21, &[op]);
            Box::pin(single.apply(seq, vec![rows.clone()])).await.unwrap();
            Box::pin(many.apply(seq, vec![rows])).await.unwrap();
            Box::pin(many.end_session()).await.unwrap();
        }
        let (many, _) = Box::pin(many.finish()).await.unwrap();
        let (single, _) = Box::pin(single.finish()).await.unwrap();
        assert_eq!(many.files.len(), 7);
        assert_eq!(live(&c, &many).await, live(&c, &single).await);
        assert_eq!(verify::verify(&c, &c, &many).await.unwrap().faults, Vec::<String>::new());
    }
}
