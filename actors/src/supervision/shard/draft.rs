//! The files and rows of a Bronze commit, from its first batch until they are durable.

use lakewright_catalog::records::{Delivery, EntityCounts, EntityProfile, Shard};
use lakewright_proto::{FileId, Layer, RunId, ShardEpoch, SourcePosition, TableId};
use lakewright_storage::object::bundle::Bundle;
use lakewright_storage::parquet::{Footer, Origin, Owner, Profile, Span};
use lakewright_storage::paths::{Day, Key, Month};
use lakewright_storage::silver::MergeBatch;
use lakewright_storage::table::{DataFile, StreamCounts, schemas};
use serde::{Deserialize, Serialize};

use super::open_file::{OpenFile, append, finish, packed_payload};
use super::validator::Validator;
use crate::error::WorkError;
use crate::pipeline::verdict::reject::ReasonCounts;
use crate::pipeline::{EntityBatch, PipelineOutput};
use crate::services::Services;
use crate::supervision::bundling;

/// What the footers of a commit's files state.
#[derive(Serialize, Deserialize)]
pub(super) struct Label {
    pub run: RunId,
    pub epoch: ShardEpoch,
    pub pack: String,
    pub origin: Origin,
    pub span: Span,
    pub previous: Option<SourcePosition>,
    pub next: SourcePosition,
    pub deliveries: Vec<Delivery>,
}

/// The outcomes of a commit's records for one Silver table.
#[derive(Serialize, Deserialize)]
pub(super) struct TableCounts {
    pub table: TableId,
    pub counts: EntityCounts,
    pub profile: EntityProfile,
    /// Whether some rows were too large to keep, so that the merge must read Bronze.
    #[serde(skip)]
    pub lacks_rows: bool,
}

/// What the catalog records about a commit.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Written {
    pub files: Vec<DataFile>,
    pub quality: Vec<DataFile>,
    pub dead_letters: Vec<DataFile>,
    pub rejected: ReasonCounts,
    pub counts: StreamCounts,
    pub tables: Vec<TableCounts>,
}

/// Files that are still open, and so invisible.
#[derive(Default)]
pub(super) struct Draft {
    bronze: Option<OpenFile>,
    quality: Option<OpenFile>,
    dead_letters: Option<OpenFile>,
    bundle: Option<Bundle>,
    written: Written,
    /// The validated rows of each table, in the order of [`Written::tables`].
    rows: Vec<Vec<MergeBatch>>,
    /// The size of the rows of child tables.
    pub list_bytes: usize,
}

impl Draft {
    /// Adds a batch that has records.
    pub async fn add(
        &mut self,
        by: &Validator,
        shard: &Shard,
        output: PipelineOutput,
        ingested_at: i64,
    ) -> Result<(), WorkError> {
        let services = &by.services;
        let tenant = shard.tenant_id;
        if self.bundle.is_none() {
            self.bundle = bundling::start(services, &services.store, &by.run)?;
        }
        let store = &self.bundle.as_ref().map_or_else(|| services.store.clone(), Bundle::store);
        let source = services.catalog.view().table(shard.bronze_table)?.subject;
        let key = |file| Key::Bronze { tenant, source, day: Day::of_micros(ingested_at), file };
        let system = |name: &'static str| {
            move |file| Key::System {
                tenant,
                table: name.to_owned(),
                month: Month::of_micros(ingested_at),
                file,
            }
        };
        let at = |column: &str| Profile::System { time_column: column.to_owned() };
        let quality = system("data_quality_results");
        let dead = system("dead_letters");
        self.written.rejected.add(&output.dead_letters);
        // The first batch decides whether the file has member columns.
        let layout = output.bronze.schema();
        // Encoding dominates, so write the three files concurrently.
        tokio::try_join!(
            append(
                &mut self.bronze,
                store,
                key,
                (output.bronze, packed_payload(output.payload)?),
                layout,
                Profile::Bronze
            ),
            append(
                &mut self.quality,
                store,
                quality,
                (output.quality, Vec::new()),
                schemas::quality_results(),
                at("checked_at")
            ),
            append(
                &mut self.dead_letters,
                store,
                dead,
                (output.dead_letters, Vec::new()),
                schemas::dead_letters(),
                at("rejected_at")
            ),
        )?;
        self.written.counts.add(&output.counts);
        let find = |name: &str| services.catalog.view().table_by_name(tenant, Layer::Silver, name);
        for batch in output.entities {
            let table = find(&batch.table)?.ok_or_else(|| {
                WorkError::restart(format!("table silver.{} does not exist", batch.table))
            })?;
            self.add_rows(table.id, batch, false);
        }
        self.list_bytes += output.list_bytes;
        for batch in output.lists {
            // A replacement creates its child tables when it commits, and builds them from Bronze.
            if let Some(table) = find(&batch.table)? {
                self.add_rows(table.id, batch, !output.portions.is_empty());
            }
        }
        Ok(())
    }

    fn add_rows(&mut self, table: TableId, batch: EntityBatch, lacks_rows: bool) {
        let tables = &mut self.written.tables;
        let at = tables.iter().position(|totals| totals.table == table).unwrap_or_else(|| {
            let counts = EntityCounts::default();
            let profile = EntityProfile::default();
            tables.push(TableCounts { table, counts, profile, lacks_rows });
            self.rows.push(Vec::new());
            tables.len() - 1
        });
        tables[at].lacks_rows |= lacks_rows;
        tables[at].counts.add(&batch.counts);
        tables[at].profile.add(&batch.profile);
        self.rows[at].push(batch.into());
    }

    /// Completes the encoding, which would otherwise delay the commits that follow.
    pub async fn seal(&mut self) -> Result<(), WorkError> {
        for file in
            [&mut self.bronze, &mut self.quality, &mut self.dead_letters].into_iter().flatten()
        {
            file.end_row_group().await?;
        }
        Ok(())
    }

    /// Makes the files durable, and returns the rows of each table. A restore relies on the
    /// previous commit having succeeded.
    pub async fn finish(
        self,
        services: &Services,
        shard: &Shard,
        label: &Label,
    ) -> Result<(Written, Vec<Vec<MergeBatch>>), WorkError> {
        let tenant = shard.tenant_id;
        let table = shard.bronze_table;
        let owner = Owner::Shard(shard.id);
        let footer = |file: FileId| Footer {
            previous: label.previous.clone(),
            next: Some(label.next.clone()),
            run: Some(label.run),
            pack: Some(label.pack.clone()),
            origin: Some(label.origin.clone()),
            ..services.footer(tenant, table, file, owner, label.epoch, label.span)
        };
        // A restore may adopt the file although its commit never reached the journal.
        let origin = Delivery::record_in(label.origin.clone(), &label.deliveries);
        let bronze_footer = |file: FileId| Footer { origin: Some(origin.clone()), ..footer(file) };
        let (files, quality, dead_letters) = tokio::try_join!(
            finish(self.bronze, &bronze_footer),
            finish(self.quality, &footer),
            finish(self.dead_letters, &footer)
        )?;
        let mut written = Written { files, quality, dead_letters, ..self.written };
        if let Some(bundle) = self.bundle {
            let all = [&mut written.files, &mut written.quality, &mut written.dead_letters];
            let keys = all.into_iter().flatten().map(|file| &mut file.path).collect();
            Box::pin(bundle.finish(keys)).await?;
        }
        Ok((written, self.rows))
    }
}
