//! Finds the changed rows of a Gold table. It has no change table and may be replaced as a whole, so
//! the hash of each row's text is compared with the one in the index.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use futures::TryStreamExt as _;
use lakewright_proto::{Error, invalid};
use lakewright_query::QuerySession;
use lakewright_search::index::Index;
use lakewright_search::segment::row_id;
use lakewright_storage::table::schemas::search_chunks;

use super::{Build, chunk_error, texts_of, texts_query};

/// Returns the hashes of the indexed texts by key.
async fn hashes(index: &Index) -> Result<HashMap<String, String>, Error> {
    let all = search_chunks();
    let place = |name: &str| all.index_of(name).map_err(chunk_error);
    let columns = all.project(&[place("_source_key")?, place("hash")?]).map_err(chunk_error)?;
    let columns = Arc::new(columns);
    let mut hashes_by_key = HashMap::new();
    for segment in 0..index.sizes().len() {
        let chunks = index.chunks(segment, false, &columns).await?;
        let [keys, hashes] = [0, 1].map(|at| chunks.column(at).as_string::<i32>());
        for at in 0..chunks.num_rows() {
            hashes_by_key.insert(keys.value(at).to_owned(), hashes.value(at).to_owned());
        }
    }
    Ok(hashes_by_key)
}

impl Build<'_> {
    /// Indexes the rows whose text differs from that in `before`, and adds tombstones for the rest
    /// of its rows that the table no longer has.
    pub(super) async fn take_difference(
        &mut self,
        session: &QuerySession,
        before: &Index,
    ) -> Result<(), Error> {
        let sql = texts_query(&session.indexed_rows(self.index)?, None);
        let mut indexed_hashes = hashes(before).await?;
        let mut seen = HashSet::new();
        let mut batches = session.run(session.plan(&sql).await?).await?;
        while let Some(batch) = batches.try_next().await? {
            let [scopes, keys, texts, hashes] = texts_of(&batch)?;
            for at in 0..batch.num_rows() {
                let row = (scopes.value(at), keys.value(at));
                let hash = hashes.value(at);
                if !seen.insert(row_id(row.0, row.1)) {
                    return Err(invalid(format!(
                        "several rows of {} have the same {}; `key` must identify a row",
                        self.index.subject(),
                        self.index.key.join(", ")
                    )));
                }
                let indexed = indexed_hashes.remove(row.1);
                if indexed.as_deref() != Some(hash) {
                    self.take(row, texts.value(at), hash, indexed.is_some()).await?;
                }
            }
        }
        for key in indexed_hashes.keys() {
            self.take(("", key), "", "", true).await?;
        }
        Ok(())
    }
}
