//! Revalidates the commits of a rebuild ahead of their merge. A large one is a split, which any node
//! reads from Bronze.

use std::collections::VecDeque;
use std::sync::Arc;

use lakewright_catalog::records::{BronzeCommit, Table};
use lakewright_proto::{CommitSeq, TenantId, boxed};
use lakewright_storage::pack::Pack;
use lakewright_storage::silver::MergeBatch;
use roaring::RoaringTreemap;
use serde::{Deserialize, Serialize};
use tokio::task::JoinSet;

use super::rejected::rejected_in;
use crate::error::WorkError;
use crate::pipeline::PipelineOutput;
use crate::reprocess::commits::Commits;
use crate::reprocess::scope::Scope;
use crate::reprocess::selection::Selection;
use crate::services::Services;
use crate::supervision::merge::from_bronze::Revalidation;
use crate::tasks::{Answer, Call, Slots, Stage, Task, failed, open};

/// No further commit is started while this many are being read, or this many payload bytes.
const AHEAD_COMMITS: usize = 4;
const AHEAD_BYTES: u64 = 1 << 20;
/// The commits that are read whatever their size, so that the merge does not wait for one.
const MIN_AHEAD: usize = 2;

/// A commit's records under the pack version of the rebuild.
pub(crate) struct Validated {
    pub commit: BronzeCommit,
    pub batches: Vec<MergeBatch>,
    /// The offsets of the rejected records.
    pub rejected: RoaringTreemap,
    /// The further records, if the rows of a child table are too large to read at once.
    pub rest: Option<Box<Revalidation>>,
}

impl Validated {
    /// Replaces the batches with the next ones.
    #[boxed]
    pub async fn read_more(&mut self, entity: &str) -> Result<(), WorkError> {
        let Some(mut rest) = self.rest.take() else { return Ok(()) };
        let note = |output: &PipelineOutput| rejected_in(output, entity, &mut self.rejected);
        self.batches = rest.next_part(entity, note).await?;
        self.rest = (!rest.is_done()).then_some(rest);
        Ok(())
    }
}

/// The records of one commit that a rebuild needs.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Request {
    commit: BronzeCommit,
    offsets: Vec<(u64, u64)>,
    pack: String,
    entity: String,
    /// The size of the payloads.
    bytes: u64,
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
    slots: Arc<Slots>,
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
        let slots = Slots::new(services, table.tenant_id, Stage::Rebuild);
        Self { services, table, pack, selection, scope, commits, slots, ahead: VecDeque::new() }
    }

    #[boxed]
    pub async fn next(&mut self) -> Result<Option<Validated>, WorkError> {
        self.start_more().await?;
        let Some(mut first) = self.ahead.pop_front() else { return Ok(None) };
        let Some(Ok(validated)) = first.task.join_next().await else {
            return Err(WorkError::restart("the task that reads Bronze failed"));
        };
        let mut validated = validated?;
        self.start_more().await?;
        self.selection.supersede(validated.commit.shard, &mut validated.batches);
        Ok(Some(validated))
    }

    fn has_room(&self) -> bool {
        let bytes: u64 = self.ahead.iter().map(|started| started.bytes).sum();
        self.ahead.len() < MIN_AHEAD || self.ahead.len() < AHEAD_COMMITS && bytes < AHEAD_BYTES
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
                let bytes = commit.counts.bytes / commit.counts.read.max(1) * records;
                let mut task = JoinSet::new();
                let pack = self.pack.hash().to_owned();
                let entity = self.table.subject.clone();
                let request = Request { commit, offsets, pack, entity, bytes };
                let slots = Arc::clone(&self.slots);
                let pack = Arc::clone(self.pack);
                let options = &self.services.options;
                // The transfer of a small commit would take longer than its validation.
                let is_large =
                    records >= options.commit_rows / 4 || bytes >= options.commit_bytes as u64 / 4;
                // The size of a child table's rows is not known.
                if is_large && self.table.parent.is_none() {
                    task.spawn(validate_anywhere(slots, pack, request));
                } else {
                    task.spawn(async move { validate(&slots.services, pack, request).await });
                }
                self.ahead.push_back(Started { bytes, task });
            }
        }
        Ok(())
    }
}

async fn validate_anywhere(
    slots: Arc<Slots>,
    pack: Arc<Pack>,
    request: Request,
) -> Result<Validated, WorkError> {
    let services = &slots.services;
    let tenant = slots.tenant;
    let request = &request;
    let there = |node| async move {
        let Some(mut call) = open(services, node, tenant, Task::Revalidate, request).await? else {
            return Ok(None);
        };
        let rejected = call.receive::<Vec<u64>>().await?.into_iter().collect();
        let batches = call.receive_rows().await?;
        Ok(Some(Validated { commit: request.commit.clone(), batches, rejected, rest: None }))
    };
    slots.run(true, there, validate(services, pack, request.clone())).await
}

/// Validates a commit for another node's rebuild.
pub(crate) async fn serve(
    services: Arc<Services>,
    tenant: TenantId,
    request: Request,
    mut call: Call,
) -> Result<(), WorkError> {
    if request.commit.tenant_id != tenant {
        return Err(failed("the request names another tenant's data"));
    }
    let Some(_credit) = services.credit.try_lend(tenant, request.bytes as usize) else {
        return call.send(&Answer::Declined).await;
    };
    call.send(&Answer::Accepted).await?;
    let pack = services.packs.pack(&services.catalog, &request.pack)?;
    let entity = request.entity.clone();
    let mut validated = validate(&services, pack, request).await?;
    let mut batches = std::mem::take(&mut validated.batches);
    // A node of release 1.1 also asks for the rows of child tables.
    while validated.rest.is_some() {
        validated.read_more(&entity).await?;
        batches.append(&mut validated.batches);
    }
    call.send(&Vec::from_iter(validated.rejected)).await?;
    call.send_rows(batches).await
}

async fn validate(
    services: &Services,
    pack: Arc<Pack>,
    Request { commit, offsets, entity, .. }: Request,
) -> Result<Validated, WorkError> {
    let rest = Some(Box::new(Revalidation::of_all(services, &commit, &offsets, &[pack]).await?));
    let rejected = RoaringTreemap::new();
    let mut validated = Validated { commit, batches: Vec::new(), rejected, rest };
    validated.read_more(&entity).await?;
    Ok(validated)
}
