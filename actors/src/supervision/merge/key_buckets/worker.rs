//! Runs the session of one key bucket, on the table's owner or for another node. The owner names
//! the commits, and the session takes its share of their rows from the nodes that hold them.

use std::sync::Arc;

use futures::future::BoxFuture;
use futures::stream::BoxStream;
use futures::{FutureExt as _, StreamExt as _, TryStreamExt as _, stream};
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{BronzeCommits, Buckets};
use lakewright_proto::{CommitSeq, ShardEpoch, TableId, TenantId};
use lakewright_storage::crash;
use lakewright_storage::paths::belongs_to;
use lakewright_storage::silver::key_buckets::KeyBucketOutput;
use lakewright_storage::silver::{MergeBatch, MergeSession, SilverContext};
use lakewright_storage::table::{BucketState, IndexRun};
use serde::{Deserialize, Serialize};
use tokio_util::task::AbortOnDropHandle;

use crate::error::WorkError;
use crate::handover::held::{self, Address, KeyRange};
use crate::services::{Services, metrics};
use crate::supervision::merge::context::silver_context;
use crate::supervision::merge::from_bronze::from_bronze;
use crate::tasks::{Answer, Call, blocking, failed, rows};

/// The commits whose rows are taken at a time, one of them ahead of the merge.
const AHEAD: usize = 2;

/// Identifies the state from which another node opens a key bucket's session.
#[derive(Serialize, Deserialize)]
pub(crate) struct KeyBucketRequest {
    pub table: TableId,
    /// The catalog's bucket.
    pub bucket: u32,
    /// The owner's epoch.
    pub epoch: ShardEpoch,
    pub range: KeyRange,
    /// The version of the table's files and schema.
    pub table_version: u64,
    /// The runs that the owner keeps readable. A background merge may since have replaced them.
    pub index: Vec<IndexRun>,
    /// The time of the merge's change rows.
    pub now_us: i64,
}

/// A message to a key bucket's session.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) enum Input {
    Rows(Commit),
    /// Ends the session after this commit. A stream that ends without it abandons the session.
    Finish(CommitSeq),
}

/// A message from a session on another node.
#[derive(Serialize, Deserialize)]
pub(super) enum Response {
    /// It has room for the next input. The owner keeps the rows of each, so it must not run ahead.
    Ready,
    Output(Box<KeyBucketOutput>),
}

/// A commit to merge.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Commit {
    pub seq: CommitSeq,
    pub rows: Address,
    /// Whether the rows are those of a split, which Bronze reproduces with the commit's own pack.
    pub is_split: bool,
}

/// Applies the inputs and writes the key bucket's files.
pub(super) async fn merge(
    services: Arc<Services>,
    (context, state): (SilverContext, BucketState),
    range: KeyRange,
    inputs: BoxStream<'_, Result<Input, WorkError>>,
) -> Result<KeyBucketOutput, WorkError> {
    let tenant = context.tenant;
    let table = context.table;
    let mut session = MergeSession::open(context, state).await?;
    let start = |input: Input| {
        let services = Arc::clone(&services);
        let task = tokio::spawn(async move {
            let Input::Rows(commit) = input else { return Ok(Vec::new()) };
            Box::pin(take_share(&services, (tenant, table), commit, range)).await
        });
        AbortOnDropHandle::new(task).map(move |rows| Ok((input, rows.map_err(failed)??)))
    };
    let mut shares = inputs.map_ok(start).try_buffered(AHEAD);
    while let Some((input, batches)) = shares.try_next().await? {
        match input {
            Input::Rows(commit) => {
                for batch in batches {
                    session.apply(commit.seq, batch).await?;
                }
            }
            Input::Finish(to) => {
                let output = session.finish_key_bucket(to).await?;
                crash::point("silver.key_bucket.written");
                return Ok(output);
            }
        }
    }
    Err(failed("the table's owner abandoned the merge"))
}

/// Returns a key range's rows once this node's catalog has their commit, which says whether they
/// are late.
async fn take_share(
    services: &Services,
    (tenant, table): (TenantId, TableId),
    commit: Commit,
    range: KeyRange,
) -> Result<Vec<MergeBatch>, WorkError> {
    let mut changed = services.catalog.store().subscribe();
    while services.catalog.view().last_commit()? < commit.seq {
        changed.changed().await.map_err(|_| failed("it is stopping"))?;
    }
    let holder = commit.rows.node;
    let taken = match commit.is_split && holder != services.node && services.tasks.avoids(holder) {
        true => Err(failed(format!("node {holder} has failed recently"))),
        false => rows::take(services, tenant, commit.rows, range).await,
    };
    match taken {
        Err(error) if commit.is_split => {
            tracing::info!(%table, %error, "reading a split from Bronze");
            let record = services.catalog.view().get::<BronzeCommits>(&commit.seq)?.ok_or(error)?;
            metrics::read_again(services, &services.catalog.view().table(table)?);
            let all = from_bronze(services, &record, table).await?;
            let all = all.into_iter().map(MergeBatch::from).collect();
            blocking(move || Ok(held::divide(all, range.count)?.swap_remove(range.number))).await
        }
        taken => taken,
    }
}

/// Merges a key bucket for a table's owner.
pub(crate) async fn serve(
    services: Arc<Services>,
    tenant: TenantId,
    request: KeyBucketRequest,
    mut call: Call,
) -> Result<(), WorkError> {
    let limit = services.options.key_buckets_per_node;
    let reservation = services.key_buckets.reserve(1, limit);
    let Some((reservation, start)) = reservation.zip(read_state(&services, tenant, &request)?)
    else {
        return call.send(&Answer::Declined).await;
    };
    call.send(&Answer::Accepted).await?;
    let inputs = stream::unfold(&mut call, |call| async {
        let input = match call.send(&Response::Ready).await {
            Ok(()) => call.wait().await,
            Err(e) => Err(e),
        };
        Some((input, call))
    });
    let merged = merge(Arc::clone(&services), start, request.range, inputs.boxed()).boxed();
    let output =
        while_owned(&services, (request.table, request.bucket), request.epoch, merged).await?;
    // The owner's next merge may begin as soon as it has the output.
    drop(reservation);
    call.send(&Response::Output(Box::new(output))).await
}

/// Reads the state that the owner's other sessions have, unless the table has changed. The tables
/// of lookups may be newer here, which is safe because the next refresh covers all their changes.
fn read_state(
    services: &Arc<Services>,
    tenant: TenantId,
    request: &KeyBucketRequest,
) -> Result<Option<(SilverContext, BucketState)>, WorkError> {
    let table = services.catalog.view().table(request.table)?;
    if table.tenant_id != tenant || !request.index.iter().all(|run| belongs_to(tenant, &run.path)) {
        return Err(failed("the request names another tenant's data"));
    }
    let context = silver_context(services, &table, request.bucket, request.epoch)?;
    let view = services.catalog.view();
    if view.table(request.table)?.version != request.table_version {
        return Ok(None);
    }
    let mut state = view.bucket_state(request.table, request.bucket)?;
    state.index.clone_from(&request.index);
    Ok(Some((SilverContext { now_us: request.now_us, ..context }, state)))
}

/// Works for a bucket's owner. Nothing more may be written once an erasure or a deletion has taken
/// the table.
pub(in crate::supervision::merge) async fn while_owned<T>(
    services: &Services,
    bucket: (TableId, u32),
    epoch: ShardEpoch,
    mut work: BoxFuture<'_, Result<T, WorkError>>,
) -> Result<T, WorkError> {
    let mut changed = services.catalog.store().subscribe();
    loop {
        services.catalog.view().table(bucket.0)?;
        if services
            .catalog
            .view()
            .get::<Buckets>(&bucket)?
            .is_none_or(|record| record.epoch != epoch)
        {
            return Err(failed("the table has another owner"));
        }
        tokio::select! {
            result = &mut work => return result,
            Ok(()) = changed.changed() => {}
        }
    }
}
