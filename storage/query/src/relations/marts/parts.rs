//! The files of a Gold table whose rows change in place.

use std::cmp::Reverse;

use arrow_array::RecordBatch;
use futures::stream::BoxStream;
use lakewright_catalog::SilverFile;
use lakewright_proto::{FileId, TenantId};
use lakewright_storage::deletion_vector;
use lakewright_storage::error::Result;
use lakewright_storage::object::Store;
use lakewright_storage::paths::Key;
use lakewright_storage::silver::live_rows;
use lakewright_storage::table::{DataFile, DeletionVectorRef};
use roaring::RoaringTreemap;

/// Maximum files of a table's current day.
const MAX_FILES: usize = 16;

/// A data file and its deleted rows.
#[derive(Clone, Debug)]
pub struct Part {
    /// The file.
    pub file: DataFile,
    /// The positions of the deleted rows.
    pub deleted: RoaringTreemap,
}

impl Part {
    /// Returns a file without deleted rows.
    pub fn whole(file: &DataFile) -> Self {
        Self { file: file.clone(), deleted: RoaringTreemap::new() }
    }

    /// Reads a file's deletion vector.
    pub async fn open(store: &Store, file: &SilverFile) -> Result<Self> {
        let mut part = Self::whole(&file.file);
        if let Some(vector) = &file.vector {
            part.deleted = deletion_vector::read(store, vector).await?;
        }
        Ok(part)
    }

    /// Returns the number of live rows.
    pub fn rows(&self) -> u64 {
        self.file.rows.saturating_sub(self.deleted.len())
    }

    /// Splits files into those to keep and those to merge into the new file. Merges files that are
    /// mostly deleted, and the smaller half if there are too many.
    pub fn compaction(parts: Vec<Self>) -> (Vec<Self>, Vec<Self>) {
        let (mut kept, mut merged): (Vec<Self>, Vec<Self>) =
            parts.into_iter().partition(|part| part.rows() >= part.deleted.len());
        if kept.len() >= MAX_FILES {
            kept.sort_by_key(|part| Reverse(part.rows()));
            merged.extend(kept.split_off(MAX_FILES / 2));
        }
        merged.retain(|part| part.rows() > 0);
        (kept, merged)
    }

    /// Writes the deletion vectors of a tenant's Gold table that have grown since `before`.
    pub async fn write_vectors(
        store: &Store,
        (tenant, table): (TenantId, &str),
        before: &[SilverFile],
        parts: &[Self],
    ) -> Result<Vec<DeletionVectorRef>> {
        let mut vectors = Vec::new();
        for Self { file, deleted } in parts {
            let old = before.iter().find(|f| f.file.id == file.id).and_then(|f| f.vector.as_ref());
            let (version, rows) = old.map_or((1, 0), |old| (old.version + 1, old.cardinality));
            if deleted.len() > rows {
                let key =
                    Key::GoldDeletes { tenant, mart: table.to_owned(), file: FileId::generate() };
                let written = deletion_vector::write(
                    store,
                    key.to_string(),
                    file.id,
                    &file.path,
                    version,
                    deleted,
                );
                vectors.push(written.await?);
            }
        }
        Ok(vectors)
    }

    /// Streams the live rows, with at least the given columns or with all.
    pub async fn read(
        &self,
        store: &Store,
        columns: Option<&[String]>,
    ) -> Result<BoxStream<'static, Result<RecordBatch>>> {
        live_rows(store, &self.file, &self.deleted, columns.and_then(projection).as_deref()).await
    }
}

/// Returns the Parquet projection for some columns. A dot in a name would select a nested field.
pub fn projection(columns: &[String]) -> Option<Vec<&str>> {
    columns.iter().map(|name| (!name.contains('.')).then_some(name.as_str())).collect()
}
