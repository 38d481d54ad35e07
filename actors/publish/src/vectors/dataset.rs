//! Finds published datasets in the store and deletes their replaced versions.

use std::collections::{BTreeMap, BTreeSet};

use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_search::export::manifest_version;
use lakewright_search::index_of;
use lakewright_storage::error::StorageError;
use lakewright_storage::object::Store;
use lakewright_storage::paths::platinum_root;
use object_store::path::Path;
use serde::{Deserialize, Serialize};

/// LanceDB opens this folder as the table `vectors`. No key in it is the name of a catalog file,
/// so the orphan sweep ignores it.
const FOLDER: &str = "vectors.lance";
/// Lists the columns of the table that have been published.
const COLUMNS: &str = "_lakewright/columns.json";
/// The number of concurrent deletions.
const CONCURRENCY: usize = 8;

/// The cluster incarnation and catalog version of an index's last change. It only grows.
pub(super) type Source = (u32, u64);

/// Describes a version, so that neither the index nor the dataset has to be opened to check it.
#[derive(Serialize, Deserialize)]
pub(super) struct Receipt {
    pub source: Source,
    pub rows: u64,
    pub width: usize,
    pub files: Vec<String>,
    /// The columns of the table that it has. Release 1.0 published none.
    #[serde(default)]
    pub columns: Vec<String>,
}

fn receipt_key(version: u64) -> String {
    format!("_lakewright/{version}.json")
}

/// The objects of one index and model.
pub(super) struct Dataset {
    pub index: String,
    pub model: String,
    /// The store below the dataset's root.
    pub store: Store,
    /// Modification times by key, in microseconds since 1970.
    pub objects: BTreeMap<String, i64>,
}

/// Returns the values of the folders `name=value` below a prefix.
async fn partitions(store: &Store, prefix: &str) -> Result<Vec<String>, StorageError> {
    let path = Path::parse(prefix).map_err(object_store::Error::from)?;
    let folders = store.inner().list_with_delimiter(Some(&path)).await?.common_prefixes;
    Ok(folders.iter().filter_map(|f| Some(f.filename()?.split_once('=')?.1.to_owned())).collect())
}

impl Dataset {
    pub async fn list(
        lake: &Store,
        tenant: TenantId,
        index: &str,
        model: &str,
    ) -> Result<Self, Error> {
        let root = format!("{}/version={model}/{FOLDER}", platinum_root(tenant, index));
        let mut listing = lake.list(&root);
        let mut objects = BTreeMap::new();
        while let Some(object) = listing.try_next().await? {
            let key = object.location.as_ref().get(root.len() + 1..).unwrap_or_default();
            objects.insert(key.to_owned(), object.last_modified.timestamp_micros());
        }
        Ok(Self {
            index: index.to_owned(),
            model: model.to_owned(),
            store: lake.below(&root)?,
            objects,
        })
    }

    /// Returns a tenant's datasets, the most recently published last. The catalog is not consulted,
    /// because it does not know those of deleted indexes or those from before a restore.
    pub async fn all(lake: &Store, tenant: TenantId) -> Result<Vec<Self>, Error> {
        let mut all = Vec::new();
        for index in partitions(lake, platinum_root(tenant, "").trim_end_matches("/type=")).await? {
            if index_of(&index).is_none() {
                for model in partitions(lake, &platinum_root(tenant, &index)).await? {
                    all.push(Self::list(lake, tenant, &index, &model).await?);
                }
            }
        }
        all.retain(|dataset| !dataset.objects.is_empty());
        all.sort_by_key(|dataset| dataset.latest().map(|(_, at)| at));
        Ok(all)
    }

    /// Returns the commit times by version.
    fn versions(&self) -> BTreeMap<u64, i64> {
        self.objects.iter().filter_map(|(key, at)| Some((manifest_version(key)?, *at))).collect()
    }

    /// Returns the latest version and its commit time.
    pub fn latest(&self) -> Option<(u64, i64)> {
        self.versions().pop_last()
    }

    async fn receipt(&self, version: u64) -> Result<Option<Receipt>, Error> {
        let key = receipt_key(version);
        if !self.objects.contains_key(&key) {
            return Ok(None);
        }
        match self.store.get(&key).await {
            Err(e) if e.is_lost() => Ok(None),
            read => Ok(serde_json::from_slice(&read?).ok()),
        }
    }

    /// Returns the receipt of the latest version if that has all its files. There is none after a
    /// crash or a foreign commit.
    pub async fn latest_receipt(&self) -> Result<Option<Receipt>, Error> {
        let Some((version, _)) = self.latest() else { return Ok(None) };
        let receipt = self.receipt(version).await?;
        Ok(receipt.filter(|r| r.files.iter().all(|key| self.objects.contains_key(key))))
    }

    /// Returns the columns of the table that any version may have.
    pub async fn columns(&self) -> Result<Vec<String>, Error> {
        if !self.objects.contains_key(COLUMNS) {
            return Ok(Vec::new());
        }
        serde_json::from_slice(&self.store.get(COLUMNS).await?)
            .map_err(|e| Error::new(ErrorCode::Internal, format!("{}/{COLUMNS}: {e}", self.store)))
    }

    /// Records columns before they are written, so that a crash leaves none unknown.
    pub async fn add_columns(&self, new: &[String]) -> Result<(), Error> {
        let stored_columns = self.columns().await?;
        if new.iter().all(|name| stored_columns.contains(name)) {
            return Ok(());
        }
        let all: BTreeSet<&String> = stored_columns.iter().chain(new).collect();
        Ok(self.store.put(COLUMNS, serde_json::json!(all).to_string().into()).await?)
    }

    pub async fn put_receipt(&self, version: u64, receipt: &Receipt) -> Result<(), Error> {
        let json = serde_json::to_vec(receipt)
            .map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))?;
        Ok(self.store.put(&receipt_key(version), json.into()).await?)
    }

    /// Deletes the versions that were replaced before `horizon`, and older files that no remaining
    /// version uses. Returns whether anything is left for a later call.
    pub async fn clean(&self, horizon: i64) -> Result<bool, Error> {
        let Some(latest) = self.latest_receipt().await? else { return Ok(true) };
        let mut used = BTreeSet::from([COLUMNS.to_owned()]);
        for (version, at) in self.versions().into_iter().rev() {
            // The files of a version without a receipt are unknown, so wait until it expires.
            let Some(receipt) = self.receipt(version).await? else { return Ok(true) };
            used.extend(receipt.files);
            used.insert(receipt_key(version));
            if at < horizon {
                break;
            }
        }
        let deleted = self.delete(|key, at| at < horizon && !used.contains(key)).await?;
        let metadata_objects = 1 + usize::from(self.objects.contains_key(COLUMNS));
        Ok(self.objects.len() - deleted > latest.files.len() + metadata_objects)
    }

    /// Deletes the selected objects and returns their number.
    pub async fn delete(&self, is_selected: impl Fn(&str, i64) -> bool) -> Result<usize, Error> {
        let (manifests, others): (Vec<String>, Vec<String>) = self
            .objects
            .iter()
            .filter(|(key, at)| is_selected(key, **at))
            .map(|(key, _)| key.clone())
            .partition(|key| manifest_version(key).is_some());
        let count = manifests.len() + others.len();
        // Manifests go first, from the oldest, so that readers never find missing or older rows.
        for key in manifests.iter().rev() {
            self.store.delete(key).await?;
        }
        let deletions =
            futures::stream::iter(others).map(|key| async move { self.store.delete(&key).await });
        deletions.buffer_unordered(CONCURRENCY).try_collect::<()>().await?;
        Ok(count)
    }
}

#[cfg(test)]
mod tests {
    //! The orphan sweep deletes only keys that parse.

    use lakewright_proto::FileId;
    use lakewright_storage::paths::Key;

    use super::*;

    #[test]
    fn the_orphan_sweep_does_not_recognize_dataset_keys() {
        let root = format!("{}/version=1", platinum_root(TenantId::generate(), "notes"));
        let file = format!("{}.lance.zip", FileId::generate());
        assert!(format!("{root}/{file}").parse::<Key>().is_ok());
        assert!(format!("{root}/{FOLDER}/data/{file}").parse::<Key>().is_err());
    }
}
