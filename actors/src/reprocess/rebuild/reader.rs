//! Revalidates the commits of a rebuild in other tasks, ahead of their merge.

use std::collections::VecDeque;
use std::sync::Arc;

use lakewright_catalog::records::{BronzeCommit, Table};
use lakewright_proto::{boxed, CommitSeq};
use lakewright_storage::pack::Pack;
use lakewright_storage::silver::MergeBatch;
use roaring::RoaringTreemap;
use tokio::task::JoinSet;

use super::rejected::rejected_in;
use crate::error::WorkError;
use crate::pipeline::PipelineOutput;
use crate::reprocess::commits::Commits;
use crate::reprocess::scope::Scope;
use crate::reprocess::selection::Selection;
use crate::services::Services;
use crate::supervision::merge::from_bronze::revalidate_all;

/// No further commit is started while this many are being read, or this many payload bytes.
const AHEAD_COMMITS: usize = 4;
const AHEAD_BYTES: u64 = 1 << 20;

/// A commit's records under the pack version of the rebuild.
pub(crate) struct Validated {
    pub commit: BronzeCommit,
    pub batches: Vec<MergeBatch>,
    /// The offsets of the rejected records.
    pub rejected: RoaringTreemap,
}

struct Started {
    bytes: u64,
    /// Holds one task, which dropping it cancels.
    task: JoinSet<Result<Validated, WorkError>>,
}

/// Yields the commits that have records to merge, in order.
pub(crate) struct Reader<'a> {
    services: &'a Arc<Services>,
    table: &'a Table,
    pack: &'a Arc<Pack>,
    selection: &'a Selection,
    scope: Option<&'a Scope>,
    commits: Commits<'a>,
    ahead: VecDeque<Started>,
}

impl<'a> Reader<'a> {
    /// Reads the commits after `from`, up to and including `upto`.
    pub fn new(
        services: &'a Arc<Services>,
        table: &'a Table,
        pack: &'a Arc<Pack>,
        selection: &'a Selection,
        scope: Option<&'a Scope>,
        from: CommitSeq,
        upto: CommitSeq,
    ) -> Self {
        let commits = Commits::between(services, table, CommitSeq(from.0 + 1), upto);
        Self { services, table, pack, selection, scope, commits, ahead: VecDeque::new() }
    }

    #[boxed]
    pub async fn next(&mut self) -> Result<Option<Validated>, WorkError> {
        self.start_more().await?;
        let Some(mut first) = self.ahead.pop_front() else { return Ok(None) };
        let Some(Ok(validated)) = first.task.join_next().await else {
            return Err(WorkError::Restart("the task that reads Bronze failed".into()));
        };
        let mut validated = validated?;
        self.start_more().await?;
        self.selection.supersede(validated.commit.shard, &mut validated.batches);
        Ok(Some(validated))
    }

    fn has_room(&self) -> bool {
        let bytes: u64 = self.ahead.iter().map(|started| started.bytes).sum();
        self.ahead.len() < AHEAD_COMMITS && bytes < AHEAD_BYTES
    }

    async fn start_more(&mut self) -> Result<(), WorkError> {
        while self.has_room() {
            let Some(commit) = self.commits.next().await? else { break };
            let mut offsets = self.selection.offsets(&commit);
            // Records may have been withdrawn on arrival since the selection was read.
            if commit.seq > self.selection.upto {
                offsets = self
                    .services
                    .catalog
                    .view()
                    .withdrawn_from(self.table)?
                    .exclude(commit.shard, &offsets);
            }
            if let Some(scope) = self.scope {
                offsets = scope.limit(&commit, &offsets);
            }
            let records: u64 = offsets.iter().map(|(_, count)| count).sum();
            if records > 0 {
                let (bytes, mut task) =
                    (commit.counts.bytes / commit.counts.read.max(1) * records, JoinSet::new());
                let (services, pack) = (Arc::clone(self.services), Arc::clone(self.pack));
                task.spawn(validate(services, pack, self.table.subject.clone(), commit, offsets));
                self.ahead.push_back(Started { bytes, task });
            }
        }
        Ok(())
    }
}

async fn validate(
    services: Arc<Services>,
    pack: Arc<Pack>,
    entity: String,
    commit: BronzeCommit,
    offsets: Vec<(u64, u64)>,
) -> Result<Validated, WorkError> {
    let (mut batches, mut rejected, mut outcome) = (Vec::new(), RoaringTreemap::new(), Ok(()));
    let take = |outputs: Vec<PipelineOutput>| {
        for output in outputs {
            if outcome.is_ok() {
                outcome = rejected_in(&output, &entity, &mut rejected);
            }
            let own = output.into_batches().filter(|rows| rows.entity == entity);
            batches.extend(own.map(MergeBatch::from));
        }
    };
    revalidate_all(&services, &commit, &offsets, &[pack], take).await?;
    outcome.map(|()| Validated { commit, batches, rejected })
}
