//! Removes rows from the files and the key index of a Silver bucket while its merges are paused.

use std::collections::HashMap;
use std::future::Future;
use std::sync::Arc;

use arrow::array::RecordBatch;
use arrow::datatypes::SchemaRef;
use futures::TryStreamExt as _;
use lakewright_actors::pipeline::subject::Subject;
use lakewright_actors::services::Services;
use lakewright_actors::supervision::merge::PAUSE_TIMEOUT;
use lakewright_actors::supervision::merge::context::silver_context;
use lakewright_catalog::command::{Reply, RewriteCommand, RewriteReceipt, RewriteSilver};
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, ErrorCode, FileId, ShardEpoch, TableId, boxed};
use lakewright_storage::error::Result;
use lakewright_storage::keyindex::{Entry, KeyIndex, LayerWriter, Merged, Ordinals, State};
use lakewright_storage::parquet::Profile;
use lakewright_storage::silver::{Copies, SilverContext, conform, current_rows};
use lakewright_storage::table::schemas::PAYLOAD;
use lakewright_storage::table::{BucketState, DataFile, SilverDelta};
use roaring::RoaringTreemap;

use super::files::{self, Replacement, propose, unavailable};

/// A rewrite of one bucket. It holds one batch and a bitmap per replaced file in memory.
pub struct BucketRewrite {
    /// The table at the start of the pause.
    pub table: Table,
    /// The bucket at the start of the pause.
    pub state: BucketState,
    /// The person to whom no copied row may refer.
    pub(super) cleared: Option<Arc<Subject>>,
    services: Arc<Services>,
    context: SilverContext,
    delta: SilverDelta,
    /// For each replaced file, its replacement and the rows that were not copied.
    moved: HashMap<FileId, (FileId, RoaringTreemap)>,
    removed_rows: u64,
}

/// Runs `work` while the bucket's merges wait, on whichever node they run.
pub async fn paused<T, F: Future<Output = Result<T>>>(
    services: &Arc<Services>,
    table: TableId,
    bucket: u32,
    work: impl FnOnce(BucketRewrite) -> F,
) -> Result<T> {
    let Reply::Epoch(epoch) = propose(services, RewriteCommand::Pause { table, bucket }).await?
    else {
        return Err(Error::new(ErrorCode::Internal, "unexpected response to a pause").into());
    };
    let renew = async {
        loop {
            tokio::time::sleep(PAUSE_TIMEOUT / 5).await;
            let renewed = propose(services, RewriteCommand::Renew { table, bucket, epoch }).await;
            match renewed {
                Err(e) if e.code() == ErrorCode::Fenced => return e,
                _ => {}
            }
        }
    };
    let work = Box::pin(work(BucketRewrite::open(services, table, bucket, epoch)?));
    let outcome = tokio::select! {
        outcome = work => outcome,
        fenced = renew => Err(fenced),
    };
    if let Err(e) = propose(services, RewriteCommand::Resume { table, bucket, epoch }).await {
        tracing::debug!(%table, error = %e, "failed to end a pause; it will lapse");
    }
    outcome
}

impl BucketRewrite {
    fn open(services: &Arc<Services>, id: TableId, bucket: u32, epoch: ShardEpoch) -> Result<Self> {
        let (table, state) = {
            let view = services.catalog.view();
            (view.table(id)?, view.bucket_state(id, bucket)?)
        };
        Ok(Self {
            context: silver_context(services, &table, bucket, epoch).map_err(unavailable)?,
            services: Arc::clone(services),
            table,
            state,
            cleared: None,
            delta: SilverDelta::default(),
            moved: HashMap::new(),
            removed_rows: 0,
        })
    }

    /// Copies a file without its deleted rows and without `rows`. Returns the copy, if any row
    /// remains.
    #[boxed]
    pub async fn replace(
        &mut self,
        file: &DataFile,
        rows: &RoaringTreemap,
        copies: Option<&Copies>,
    ) -> Result<Option<DataFile>> {
        let store = &self.context.store;
        let schema = &self.context.schema;
        let vector = self.state.deletion_vectors.iter().find(|v| v.data_file == file.id);
        let deleted = files::deleted(store, vector).await?;
        let omitted = &deleted | rows;
        let time_column = "_partition_at".to_owned();
        let profile = Profile::Silver { time_column, raw: payloads(schema), compacted: true };
        let mut output = Replacement::start(store, file, schema, &profile).await?;
        let mut batches = current_rows(store, file, &omitted, None, schema).await?;
        while let Some(batch) = batches.try_next().await? {
            let mut batch = current_columns(&self.context, &batch)?;
            if let Some(copies) = copies {
                batch = copies.replace(&batch).await?;
            }
            if let Some(subject) = &self.cleared {
                batch = subject.clear(&self.table.name, &batch)?;
            }
            output.writer.write(batch).await?;
        }
        let id = output.footer.file;
        let output = output.finish(file.rows.saturating_sub(omitted.len())).await?;
        self.removed_rows += omitted.len() - deleted.len();
        self.moved.insert(file.id, (id, omitted));
        self.delta.removed.push(file.id);
        self.delta.added.extend(output.clone());
        Ok(output)
    }

    /// Rewrites the key index as one layer and commits. `tombstone` returns the entry to store for
    /// each existing tombstone, and for each removed row, whose entry is still `State::Live`.
    pub async fn commit(
        self,
        receipt: Option<RewriteReceipt>,
        tombstone: impl Fn(Entry) -> Option<Entry>,
    ) -> Result<()> {
        let services = Arc::clone(&self.services);
        let command = self.finish(receipt, tombstone).await?;
        files::commit(&services, RewriteCommand::Silver(Box::new(command))).await
    }

    /// Like [`Self::commit`], but returns the change for the caller to commit.
    pub async fn finish(
        mut self,
        receipt: Option<RewriteReceipt>,
        tombstone: impl Fn(Entry) -> Option<Entry>,
    ) -> Result<RewriteSilver> {
        let context = &self.context;
        let runs = &self.state.index;
        let index = KeyIndex::open(&context.store, runs, &context.blocks).await?;
        let order = runs.last().map_or(0, |run| run.level_order) + 1;
        let expected = runs.iter().map(|run| run.entries).sum();
        // The bounds of the ordinals could reveal an erased key.
        let ordinals = if receipt.is_some() { Ordinals::ANY } else { Ordinals::of_runs(runs) };
        let target = context.index_target();
        let mut writer = LayerWriter::new(&target, order, expected, ordinals);
        let mut entries = Merged::open(index.runs()).await?;
        while let Some(entry) = entries.next().await? {
            let state = self.relocate(entry.state);
            let kept = if state == State::Tombstone { tombstone(entry) } else { Some(entry) };
            if let Some(entry) = kept {
                writer.add(&Entry { state, ..entry }).await?;
            }
        }
        self.delta.index_added = writer.finish().await?;
        self.delta.index_removed = runs.iter().map(|run| run.id).collect();
        let command = RewriteSilver {
            table: self.table.id,
            bucket: context.bucket,
            epoch: context.epoch,
            version: self.table.version,
            delta: self.delta,
            rows: self.removed_rows,
            receipt,
        };
        Ok(command)
    }

    fn relocate(&self, state: State) -> State {
        let State::Live { file, row } = state else { return state };
        match self.moved.get(&file) {
            None => state,
            Some((_, omitted)) if omitted.contains(u64::from(row)) => State::Tombstone,
            Some((file, omitted)) => {
                State::Live { file: *file, row: row - omitted.rank(u64::from(row)) as u32 }
            }
        }
    }
}

/// Converts the rows of a data file to the table's current columns, as compaction does.
fn current_columns(context: &SilverContext, batch: &RecordBatch) -> Result<RecordBatch> {
    let rows = conform(batch, &context.schema)?;
    match &context.lookups {
        Some(lookups) => lookups.fill_record_columns(batch.schema_ref(), rows),
        None => Ok(rows),
    }
}

/// Returns the names of the columns that hold whole records.
pub(super) fn payloads(schema: &SchemaRef) -> Vec<String> {
    let fields = schema.fields().iter().filter(|field| field.metadata().contains_key(PAYLOAD));
    fields.map(|field| field.name().clone()).collect()
}
