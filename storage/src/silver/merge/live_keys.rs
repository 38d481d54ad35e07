//! Lists the keys of a file's live rows.

use arrow_array::RecordBatch;
use futures::stream::BoxStream;
use lakewright_proto::boxed;
use roaring::RoaringTreemap;

use crate::deletion_vector;
use crate::error::Result;
use crate::object::Store;
use crate::silver::read::live_rows;
use crate::table::{DataFile, DeletionVectorRef};

const COLUMNS: [&str; 4] = ["_key_scope", "_source_key", "_version", "_address_shard"];

/// Streams `_key_scope`, `_source_key`, `_version` and `_address_shard`.
#[boxed]
pub async fn live_keys(
    store: &Store,
    file: &DataFile,
    vector: Option<&DeletionVectorRef>,
) -> Result<BoxStream<'static, Result<RecordBatch>>> {
    let deleted = match vector {
        Some(vector) => deletion_vector::read(store, vector).await?,
        None => RoaringTreemap::new(),
    };
    live_rows(store, file, &deleted, Some(&COLUMNS)).await
}
