//! Detects that a build computed exactly the rows that it would replace.

use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use futures::TryStreamExt as _;
use lakewright_storage::error::Result;
use lakewright_storage::object::Store;
use lakewright_storage::silver::rows_at;
use lakewright_storage::table::DataFile;
use roaring::RoaringTreemap;

use super::stored::conform;
use crate::grain::hashes;

/// A file and the positions of its rows that a build replaces.
pub(super) type Replaced<'a> = (&'a DataFile, RoaringTreemap);

/// Hashes each row, apart from the columns that identify the build that wrote it.
pub(super) fn row_hashes(batch: &RecordBatch) -> Result<Vec<u128>> {
    let columns = batch.schema_ref().fields().iter().zip(batch.columns());
    let own: Vec<_> = columns
        .filter(|(field, _)| !matches!(field.name().as_str(), "_built_at" | "_snapshot"))
        .map(|(_, column)| column.clone())
        .collect();
    Ok(hashes(&own)?)
}

/// A hash of rows that depends on neither their order nor the build that wrote them.
#[derive(Default, PartialEq, Eq)]
pub(super) struct RowSum {
    rows: u64,
    hash: u128,
}

impl RowSum {
    /// Fails if a column's type cannot be hashed.
    pub fn add(&mut self, batch: &RecordBatch) -> Result<()> {
        self.hash = row_hashes(batch)?.into_iter().fold(self.hash, u128::wrapping_add);
        self.rows += batch.num_rows() as u64;
        Ok(())
    }

    /// Returns whether stored rows have this sum. They are read only if their number matches.
    pub async fn matches(
        &self,
        store: &Store,
        schema: &SchemaRef,
        replaced: &[Replaced<'_>],
    ) -> Result<bool> {
        let count: u64 = replaced.iter().map(|(_, rows)| rows.len()).sum();
        if count != self.rows {
            return Ok(false);
        }
        let mut stored = Self::default();
        for (file, rows) in replaced {
            if rows.is_empty() {
                continue;
            }
            let mut batches = rows_at(store, file, rows, None).await?;
            while let Some(batch) = batches.try_next().await? {
                stored.add(&conform(&batch, schema)?)?;
                tokio::task::yield_now().await;
            }
        }
        Ok(stored == *self)
    }
}
