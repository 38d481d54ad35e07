//! Reads the stored rows of a mart.

use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::{RecordBatch, RecordBatchOptions, new_null_array};
use arrow_schema::{ArrowError, SchemaRef};
use futures::TryStreamExt as _;
use lakewright_catalog::keyspace::GoldBuilds;
use lakewright_catalog::records::{GoldBuild, Table};
use lakewright_catalog::{SilverFile, View};
use lakewright_proto::TenantId;
pub(super) use lakewright_query::marts::{Part, projection};
use lakewright_storage::error::Result;
use lakewright_storage::object::Store;
use lakewright_storage::pack::Mart;

use crate::grain::{Grain, Share};

/// Rows whose keys are held in memory at once, in about 100 MB.
pub(super) const ROWS_PER_PASS: u64 = 3_500_000;

/// A mart's latest build and its files.
pub(crate) struct Stored {
    pub table: Table,
    pub build: GoldBuild,
    pub files: Vec<SilverFile>,
}

impl Stored {
    /// Returns `None` if the mart was never built.
    pub fn last(view: &View<'_>, tenant: TenantId, mart: &Mart) -> Result<Option<Self>> {
        let Some(table) = view.table_by_name(tenant, mart.layer, &mart.name)? else {
            return Ok(None);
        };
        let Some((_, build)) = view.previous::<GoldBuilds>(&table.id, &(table.id, u32::MAX))?
        else {
            return Ok(None);
        };
        let mut files = view.table_snapshot(&table, None)?.files;
        files.retain(|f| build.files.contains(&f.file.id));
        Ok(Some(Self { table, build, files }))
    }

    /// Returns whether no file or deletion vector is known to be damaged.
    pub fn is_intact(&self, view: &View<'_>) -> bool {
        let vectors = self.files.iter().filter_map(|of| Some(&of.vector.as_ref()?.path));
        let mut paths = self.files.iter().map(|of| &of.file.path).chain(vectors);
        paths.all(|path| matches!(view.is_damaged(&self.table, path), Ok(false)))
    }
}

/// Converts a file's rows to `schema`. Columns that the file predates are null.
pub(super) fn conform(batch: &RecordBatch, schema: &SchemaRef) -> Result<RecordBatch> {
    let columns = schema.fields().iter().map(|field| match batch.column_by_name(field.name()) {
        Some(column) => cast(column, field.data_type()),
        None => Ok(new_null_array(field.data_type(), batch.num_rows())),
    });
    let columns = columns.collect::<std::result::Result<Vec<_>, ArrowError>>()?;
    let options = RecordBatchOptions::new().with_row_count(Some(batch.num_rows()));
    Ok(RecordBatch::try_new_with_options(Arc::clone(schema), columns, &options)?)
}

/// Checks the grain of stored rows, in bounded memory.
pub(super) async fn check_grain(store: &Store, mart: &Mart, parts: &[Part]) -> Result<()> {
    if mart.grain.is_empty() {
        return Ok(());
    }
    let last = parts.iter().map(Part::rows).sum::<u64>() / ROWS_PER_PASS;
    for index in 0..=last {
        let mut grain = Grain::of(Share { index, last });
        for part in parts {
            let mut rows = part.read(store, Some(&mart.grain)).await?;
            while let Some(batch) = rows.try_next().await? {
                grain.take(mart, &batch)?;
                tokio::task::yield_now().await;
            }
        }
        grain.check(mart)?;
    }
    Ok(())
}
