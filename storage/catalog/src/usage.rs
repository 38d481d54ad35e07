//! Measures a tenant's storage by listing objects. The catalog knows neither the files left by
//! crashes nor the size of dropped files.

use std::collections::{HashMap, HashSet};

use futures::TryStreamExt as _;
use lakewright_proto::{FileId, TableId, TenantId, boxed};
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::paths::{Key, MANIFEST_ROOT, tenant_roots};
use object_store::ObjectStore;
use object_store::path::Path;
use uuid::Uuid;

use crate::keyspace::Dropped;
use crate::{Catalog, Read as _};

/// Dropped objects read in one view.
const SLICE: usize = 4_096;

/// The objects of one layer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Usage {
    /// `bronze`, `silver`, `gold`, `system`, or `lists` for manifests.
    pub layer: String,
    /// Objects.
    pub objects: u64,
    /// Their bytes.
    pub bytes: u64,
    /// Bytes of replaced objects, which are kept for a day for running queries.
    pub replaced_bytes: u64,
}

/// Returns a tenant's usage by layer. S3 needs one request per 1,000 objects.
///
/// # Errors
/// Fails if the store cannot be listed.
#[boxed]
pub async fn of_tenant(
    store: &dyn ObjectStore,
    catalog: &Catalog,
    dropped: &DroppedObjects,
    tenant: TenantId,
) -> Result<Vec<Usage>> {
    let tables = catalog.view().tables(tenant)?;
    let dropped: Vec<_> = tables.iter().filter_map(|table| dropped.0.get(&table.id)).collect();
    let mut all = Vec::new();
    for root in tenant_roots(tenant) {
        let layer = if root.starts_with(MANIFEST_ROOT) {
            "lists"
        } else {
            root.split('/').next().unwrap_or_default()
        };
        let mut usage = Usage { layer: layer.to_owned(), ..Usage::default() };
        let mut objects = store.list(Some(&Path::from(root)));
        while let Some(object) = objects.try_next().await? {
            usage.objects += 1;
            usage.bytes += object.size;
            let is_dropped = || {
                object
                    .location
                    .as_ref()
                    .parse::<Key>()
                    .is_ok_and(|key| dropped.iter().any(|files| files.contains(&key.file())))
            };
            if !dropped.is_empty() && is_dropped() {
                usage.replaced_bytes += object.size;
            }
        }
        all.push(usage);
    }
    Ok(all)
}

/// Objects that the catalog has dropped and the sweep has not yet deleted, by table.
#[derive(Debug, Default)]
pub struct DroppedObjects(HashMap<TableId, HashSet<FileId>>);

impl DroppedObjects {
    /// Reads the dropped objects of all tenants, so that the result can be reused.
    ///
    /// # Errors
    /// Fails if the catalog cannot be read.
    #[boxed]
    pub async fn read(catalog: &Catalog) -> Result<Self> {
        let catalog = catalog.clone();
        let read = tokio::task::spawn_blocking(move || Self::read_now(&catalog)).await;
        read.map_err(|e| StorageError::io("reading the catalog", std::io::Error::other(e)))?
    }

    fn read_now(catalog: &Catalog) -> Result<Self> {
        let mut files = Self::default();
        let mut from = (0, FileId(Uuid::nil()));
        let last = (u64::MAX, FileId(Uuid::max()));
        loop {
            let slice = catalog.view().between::<Dropped>(&from, &last, SLICE)?;
            let next = slice
                .last()
                .filter(|_| slice.len() == SLICE)
                .map(|((at, id), _)| (*at, FileId(Uuid::from_u128(id.0.as_u128() + 1))));
            for (_, dropped) in slice {
                if let Ok(key) = dropped.path.parse::<Key>() {
                    files.0.entry(dropped.table).or_default().insert(key.file());
                }
            }
            match next {
                Some(next) => from = next,
                None => return Ok(files),
            }
        }
    }
}
