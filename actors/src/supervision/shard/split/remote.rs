//! A split on another node. It receives the records and returns their outlines. When all earlier
//! splits have committed, it receives the footers and finishes its files. It then holds the rows
//! until the key ranges have taken them.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Shards;
use lakewright_catalog::records::Shard;
use lakewright_connector::schema::SourceColumn;
use lakewright_proto::{NodeId, RunId, ShardEpoch, ShardId, TenantId};
use lakewright_storage::crash;
use serde::{Deserialize, Serialize};

use super::{Files, Outline, Prepared, Summary};
use crate::error::WorkError;
use crate::handover::buffer::CommittedBatch;
use crate::handover::held::{Address, HeldRows, Lease, Shape};
use crate::services::Services;
use crate::supervision::shard::checked::Fetched;
use crate::supervision::shard::draft::{Draft, Label, Written};
use crate::supervision::shard::read::weight;
use crate::supervision::shard::repeats::UncheckedKeys;
use crate::supervision::shard::validator::Validator;
use crate::tasks::{Answer, Call, Slots, Task, failed, open};

/// How long rows are held for a merge that stalls. Their credit is missed by this node's readers.
const MAX_HOLD: Duration = Duration::from_secs(30);

/// Announces a split.
#[derive(Serialize, Deserialize)]
pub(crate) struct Request {
    shard: ShardId,
    run: RunId,
    pack: String,
    /// The credit that its records need.
    bytes: usize,
    batches: Vec<BatchHeader>,
}

/// The fields of [`Fetched`] that validation reads.
#[derive(Serialize, Deserialize)]
struct BatchHeader {
    columns: Vec<SourceColumn>,
    was_altered: bool,
    is_listed: bool,
    offset: u64,
    ingested_at: i64,
}

/// Precedes the batches of an outline.
#[derive(Serialize, Deserialize)]
struct OutlineHeader<S> {
    summary: S,
    unchecked_tables: Vec<String>,
}

/// The last response.
#[derive(Serialize, Deserialize)]
struct Finished {
    written: Written,
    rows: Vec<(Address, Shape)>,
}

/// The open files on another node, and what is needed to write them again.
pub(in crate::supervision::shard) struct RemoteDraft {
    node: NodeId,
    call: Option<Call>,
    by: Arc<Validator>,
    slots: Arc<Slots>,
    batches: Vec<Fetched>,
}

/// Prepares a split on another node. The outer `None` means that it has declined.
pub(super) async fn prepare(
    by: &Arc<Validator>,
    slots: &Arc<Slots>,
    node: NodeId,
    batches: &[Fetched],
) -> Result<Option<Option<Prepared>>, WorkError> {
    let header = |of: &Fetched| BatchHeader {
        columns: of.columns.clone(),
        was_altered: of.was_altered,
        is_listed: of.is_listed,
        offset: of.offset,
        ingested_at: of.ingested_at,
    };
    let request = Request {
        shard: by.shard.id,
        run: by.run.id,
        pack: by.pipeline.pack_hash().to_owned(),
        bytes: batches.iter().map(|fetched| weight(&fetched.batch)).sum(),
        batches: batches.iter().map(header).collect(),
    };
    let Some(mut call) =
        open(&by.services, node, by.shard.tenant_id, Task::Ingest, &request).await?
    else {
        return Ok(None);
    };
    for fetched in batches {
        call.send_records(&fetched.batch).await?;
    }
    if !call.receive::<bool>().await? {
        return Ok(Some(None));
    }
    let mut outlines = Vec::new();
    for fetched in batches {
        outlines.push(receive_outline(&mut call, fetched.is_listed).await?);
    }
    let by = Arc::clone(by);
    let slots = Arc::clone(slots);
    let draft = RemoteDraft { node, call: Some(call), by, slots, batches: batches.to_vec() };
    Ok(Some(Some(Prepared { outlines, files: Files::Remote(Box::new(draft)) })))
}

async fn send_outline(call: &mut Call, outline: Outline) -> Result<(), WorkError> {
    let (unchecked_tables, keys) = outline.unchecked.into_iter().map(|k| (k.table, k.keys)).unzip();
    call.send(&OutlineHeader { summary: &outline.summary, unchecked_tables }).await?;
    call.send_rows(keys).await?;
    match &outline.listed {
        Some(listed) => call.send_batch(&(), listed).await,
        None => Ok(()),
    }
}

async fn receive_outline(call: &mut Call, is_listed: bool) -> Result<Outline, WorkError> {
    let OutlineHeader::<Summary> { summary, unchecked_tables } = call.receive().await?;
    let unchecked = unchecked_tables.into_iter().zip(call.receive_rows().await?);
    let unchecked = unchecked.map(|(table, keys)| UncheckedKeys { table, keys }).collect();
    let listed = match is_listed {
        true => Some(call.receive_batch::<()>().await?.1),
        false => None,
    };
    Ok(Outline { summary, listed, unchecked })
}

impl RemoteDraft {
    pub(super) async fn finish(
        &mut self,
        label: &Label,
    ) -> Result<(Written, Vec<CommittedBatch>), WorkError> {
        let call = self.call.take().filter(|_| !self.by.services.tasks.avoids(self.node));
        let mut call = call.ok_or_else(|| failed("it has failed another task"))?;
        call.send(label).await?;
        let Finished { written, rows } = call.receive().await?;
        let lease = Lease::new(call);
        let committed_batch = |(address, shape)| CommittedBatch {
            held: Some(HeldRows { address, shape, lease: Arc::clone(&lease) }),
            ..CommittedBatch::default()
        };
        Ok((written, rows.into_iter().map(committed_batch).collect()))
    }

    /// Writes the same records on this node. A file that the other one may have finished covers
    /// the same offsets, so a restore can adopt either.
    pub(super) async fn repeat(self, error: &WorkError) -> Result<Draft, WorkError> {
        self.slots.report_failure(self.node, error);
        let prepared = super::prepare(&self.by, self.batches).await?;
        let changed = || failed("the stream's schema changed while a split was repeated");
        Ok(prepared.ok_or_else(changed)?.1)
    }
}

/// Reads a shard, unless it has had another owner since `epoch`.
fn read_shard(
    services: &Services,
    id: ShardId,
    epoch: Option<ShardEpoch>,
) -> Result<Shard, WorkError> {
    let shard = services.catalog.view().get::<Shards>(&id)?;
    let shard = shard.filter(|record| epoch.is_none_or(|epoch| record.epoch == epoch));
    shard.ok_or_else(|| failed("the shard has another owner"))
}

/// Runs a split for another node.
pub(crate) async fn serve(
    services: Arc<Services>,
    tenant: TenantId,
    request: Request,
    mut call: Call,
) -> Result<(), WorkError> {
    let shard = read_shard(&services, request.shard, None)?;
    let run = services.catalog.view().run(tenant, request.run)?;
    let run = run.filter(|run| shard.tenant_id == tenant && !run.is_over());
    let by = run.map(|run| Validator::new(&services, &shard, &run)).transpose()?;
    // The reader has yet to notice a new pack version or the end of its run.
    let by = by.filter(|by| by.pipeline.pack_hash() == request.pack);
    let Some((by, credit)) = by.zip(services.credit.try_lend(tenant, request.bytes)) else {
        return call.send(&Answer::Declined).await;
    };
    call.send(&Answer::Accepted).await?;
    let mut batches = Vec::new();
    for BatchHeader { columns, was_altered, is_listed, offset, ingested_at } in request.batches {
        let batch = call.receive_records().await?;
        let questions = Vec::new();
        batches.push(Fetched {
            batch,
            columns,
            was_altered,
            is_listed,
            offset,
            ingested_at,
            questions,
        });
    }
    let prepared = super::prepare(&by, batches).await?;
    crash::point("split.encoded");
    call.send(&prepared.is_some()).await?;
    let Some((outlines, draft)) = prepared else { return Ok(()) };
    for outline in outlines {
        send_outline(&mut call, outline).await?;
    }

    let label: Label = call.wait().await?;
    // Nothing more may be written once an erasure or a deletion has taken the shard.
    read_shard(&services, shard.id, Some(label.epoch))?;
    let (written, tables) = draft.finish(&services, &shard, &label).await?;
    crash::point("split.written");
    let credit = Arc::new(credit);
    let mut holdings = Vec::new();
    let mut rows = Vec::new();
    for batches in tables {
        let shape = Shape::of(&batches)?;
        let holding =
            services.tasks.held.hold(services.node, tenant, batches, vec![Arc::clone(&credit)]);
        rows.push((holding.address, shape));
        holdings.push(holding);
    }
    drop(credit);
    call.send(&Finished { written, rows }).await?;
    tokio::select! {
        () = call.ended() => {}
        () = tokio::time::sleep(MAX_HOLD) => {}
        _ = join_all(holdings.iter().map(|holding| holding.emptied.cancelled())) => {}
    }
    Ok(())
}
