//! Validates and writes the splits of a bulk input in [tasks](crate::tasks).
//!
//! The reader finds the records and numbers them, so a split never divides one, whatever the format
//! or compression. Each split becomes one Bronze commit. Its task returns an [`Outline`] of each
//! batch, with which the committer makes the checks that depend on earlier records. A split that
//! changes the pack or the stream's schema is validated again, batch by batch.

mod remote;

use std::collections::BTreeSet;
use std::sync::Arc;

use arrow_array::RecordBatch;
use lakewright_proto::Layer;
use serde::{Deserialize, Serialize};
use tokio::sync::mpsc;
use tokio_util::task::AbortOnDropHandle;

use self::remote::RemoteDraft;
pub(crate) use self::remote::serve;
use super::checked::{Fetched, Fit};
use super::draft::{Draft, Label, Written};
use super::export::listed_keys;
use super::part::{Part, READ_AHEAD};
use super::repeats::{UncheckedKeys, unchecked_keys};
use super::state::{BufferStats, is_full};
use super::validator::Validator;
use crate::error::WorkError;
use crate::handover::buffer::CommittedBatch;
use crate::pipeline::verdict::missing_columns;
use crate::services::Services;
use crate::tasks::{Slots, Stage, blocking, is_portable, other_nodes};

/// The batches of a split, and its files unless it must be validated again.
pub(super) struct Split {
    pub parts: Vec<Part>,
    pub prepared: Option<Prepared>,
}

pub(super) type SplitTask = AbortOnDropHandle<Result<Split, WorkError>>;

/// A split whose files are encoded.
pub(super) struct Prepared {
    pub outlines: Vec<Outline>,
    pub files: Files,
}

/// The open files of a commit.
pub(super) enum Files {
    Local(Box<Draft>),
    Remote(Box<RemoteDraft>),
}

/// What the committer needs to know about a validated batch.
pub(super) struct Outline {
    pub summary: Summary,
    /// The keys of an export's records.
    pub listed: Option<RecordBatch>,
    pub unchecked: Vec<UncheckedKeys>,
}

/// The part of an outline that has no rows.
#[derive(Serialize, Deserialize)]
pub(super) struct Summary {
    pub fit: Fit,
    /// The size of the payloads.
    pub bytes: u64,
    /// The entity, name and missing columns of each incomplete file.
    pub incomplete: BTreeSet<(String, String, String)>,
}

/// Cuts a shard's batches into splits.
pub(super) struct Splitter {
    by: Arc<Validator>,
    slots: Arc<Slots>,
    /// The records since the reader last had to wait.
    unbroken: BufferStats,
    /// The split that takes the next batch, and its size.
    open: Option<(mpsc::UnboundedSender<Part>, BufferStats)>,
}

impl Splitter {
    pub fn new(by: &Arc<Validator>) -> Self {
        let slots = Slots::new(&by.services, by.shard.tenant_id, Stage::Ingest);
        Self { by: Arc::clone(by), slots, unbroken: BufferStats::default(), open: None }
    }

    /// Counts a batch, and returns whether it belongs to a large input that more cores can take.
    pub fn wants(&mut self, part: &Part, is_bulk: bool) -> Result<bool, WorkError> {
        let batch = &part.fetched.batch;
        let services = &self.by.services;
        self.unbroken.add(batch);
        if !is_bulk || batch.records() == 0 || !is_full(&self.unbroken, &services.options) {
            return Ok(false);
        }
        // Reading ahead keeps a few cores busy for less CPU time.
        Ok(services.options.splits_per_node > READ_AHEAD + 1 || !other_nodes(services)?.is_empty())
    }

    /// Adds a batch to the open split. Returns the task of a new one.
    pub fn add(&mut self, mut part: Part) -> Option<SplitTask> {
        let options = &self.by.services.options;
        let mut task = None;
        loop {
            let (sender, size) = self.open.get_or_insert_with(|| {
                // The size of a split limits the queue.
                let (sender, parts) = mpsc::unbounded_channel();
                let work = run(Arc::clone(&self.by), Arc::clone(&self.slots), parts);
                let work = self.by.services.work.clone().of_tenant(self.slots.tenant, work);
                task = Some(AbortOnDropHandle::new(tokio::spawn(work)));
                (sender, BufferStats::default())
            });
            size.add(&part.fetched.batch);
            let is_last = is_full(size, options);
            match sender.send(part) {
                Ok(()) => {
                    self.open.take_if(|_| is_last);
                    return task;
                }
                // The split has reached its age.
                Err(unsent) => (part, self.open) = (unsent.0, None),
            }
        }
    }

    /// Ends the open split.
    pub fn cut(&mut self) {
        self.open = None;
    }

    /// Notes that the reader has caught up with its source.
    pub fn rest(&mut self) {
        self.unbroken = BufferStats::default();
        self.open = None;
    }
}

async fn run(
    by: Arc<Validator>,
    slots: Arc<Slots>,
    mut arriving: mpsc::UnboundedReceiver<Part>,
) -> Result<Split, WorkError> {
    let mut parts = Vec::from_iter(arriving.recv().await);
    let due = tokio::time::Instant::now() + by.services.options.commit_interval;
    loop {
        match tokio::time::timeout_at(due, arriving.recv()).await {
            Ok(Some(part)) => parts.push(part),
            Ok(None) => break,
            Err(_) => arriving.close(),
        }
    }
    let batches = Vec::from_iter(parts.iter().map(|part| part.fetched.clone()));
    let may_leave = merges_here(&by)?
        && parts.iter().all(|part| is_portable(&part.fetched.batch) && !part.is_suspect);
    let there = |node| remote::prepare(&by, &slots, node, &batches);
    let here = async {
        let prepared = prepare(&by, batches.clone()).await?;
        let files = |draft| Files::Local(Box::new(draft));
        Ok(prepared.map(|(outlines, draft)| Prepared { outlines, files: files(draft) }))
    };
    let prepared = slots.run(may_leave, there, here).await?;
    Ok(Split { parts, prepared })
}

/// Returns whether this node merges all tables of a shard. Only it learns where their rows are.
fn merges_here(by: &Validator) -> Result<bool, WorkError> {
    let view = by.services.catalog.view();
    for entity in by.pipeline.entities() {
        match view.table_by_name(by.shard.tenant_id, Layer::Silver, entity.table())? {
            Some(table) if view.merges(by.services.node, table.id)? => {}
            _ => return Ok(false),
        }
    }
    Ok(true)
}

/// Validates a split and encodes its files. Returns `None` if a batch needs the committer's review.
async fn prepare(
    by: &Arc<Validator>,
    batches: Vec<Fetched>,
) -> Result<Option<(Vec<Outline>, Draft)>, WorkError> {
    let mut outlines = Vec::new();
    let mut draft = Draft::default();
    for fetched in batches {
        let validator = Arc::clone(by);
        let is_listed = fetched.is_listed;
        let ingested_at = fetched.ingested_at;
        let checked = blocking(move || {
            let mut checked = validator.check_watched(fetched)?;
            let Some(fit) = checked.fit()? else { return Ok(None) };
            let output = &checked.output;
            let bytes = checked.output.counts.bytes;
            let outline = Outline {
                summary: Summary { fit, bytes, incomplete: missing_columns::files(output) },
                listed: is_listed.then(|| listed_keys(output)).transpose()?,
                unchecked: unchecked_keys(output)?,
            };
            Ok(Some((outline, checked.output)))
        });
        let Some((outline, output)) = checked.await? else { return Ok(None) };
        draft.add(by, &by.shard, output, ingested_at).await?;
        outlines.push(outline);
    }
    draft.seal().await?;
    Ok(Some((outlines, draft)))
}

impl Files {
    /// Makes the files durable, and returns the rows of each table.
    pub async fn finish(
        self,
        services: &Services,
        shard: &lakewright_catalog::records::Shard,
        label: &Label,
    ) -> Result<(Written, Vec<CommittedBatch>), WorkError> {
        let draft = match self {
            Self::Local(draft) => *draft,
            Self::Remote(mut remote) => match remote.finish(label).await {
                Ok(finished) => return Ok(finished),
                Err(e) => Box::pin(remote.repeat(&e)).await?,
            },
        };
        let (written, rows) = draft.finish(services, shard, label).await?;
        Ok((written, rows.into_iter().map(CommittedBatch::of).collect()))
    }
}
