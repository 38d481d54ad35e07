//! Creates data files on the first write, which avoids empty files.

use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use lakewright_proto::FileId;
use lakewright_storage::object::Store;
use lakewright_storage::parquet::{FileWriter, Footer, Pages, Profile};
use lakewright_storage::paths::Key;
use lakewright_storage::table::{DataFile, schemas};

use crate::error::WorkError;

/// A file being written, and its id.
pub struct OpenFile {
    id: FileId,
    writer: FileWriter,
}

impl OpenFile {
    /// Encodes the rows that are still buffered.
    pub(super) async fn end_row_group(&mut self) -> Result<(), WorkError> {
        Ok(self.writer.end_row_group().await?)
    }
}

/// Precompressed columns, by index.
pub type Packed = Vec<(usize, Arc<Pages>)>;

/// Returns the precompressed Bronze payload column, if any.
pub fn packed_payload(pages: Option<Arc<Pages>>) -> Result<Packed, WorkError> {
    let place =
        schemas::bronze().index_of("payload").map_err(|e| WorkError::restart(e.to_string()))?;
    Ok(pages.into_iter().map(|pages| (place, pages)).collect())
}

/// Writes rows, to a new file if there is none yet.
pub async fn append(
    slot: &mut Option<OpenFile>,
    store: &Store,
    key: impl FnOnce(FileId) -> Key,
    (batch, packed): (RecordBatch, Packed),
    schema: SchemaRef,
    profile: Profile,
) -> Result<(), WorkError> {
    if batch.num_rows() == 0 {
        return Ok(());
    }
    let writing = match slot {
        Some(writing) => writing,
        None => {
            let id = FileId::generate();
            slot.insert(OpenFile {
                id,
                writer: FileWriter::start(store, key(id), &schema, &profile)?,
            })
        }
    };
    Ok(writing.writer.write_packed(batch, packed).await?)
}

/// Finishes the file, if any, with the given footer.
pub async fn finish(
    writing: Option<OpenFile>,
    footer: impl Fn(FileId) -> Footer,
) -> Result<Vec<DataFile>, WorkError> {
    match writing {
        Some(OpenFile { id, writer }) => Ok(vec![writer.finish(&footer(id)).await?]),
        None => Ok(Vec::new()),
    }
}
