//! The search behind a certificate, which reads objects instead of tables.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::TryStreamExt as _;
use lakewright_actors::services::Services;
use lakewright_proto::{ErrorCode, FileId, TenantId};
use lakewright_storage::error::Result;
use lakewright_storage::integrity::sidecar::is_sidecar;
use lakewright_storage::keyindex::RunReader;
use lakewright_storage::object::Store;
use lakewright_storage::object::bundle::list_files;
use lakewright_storage::parquet::FileReader;
use lakewright_storage::paths;

use crate::detector::Detector;
use crate::journal;
use crate::rewrite::{CHUNK_BYTES, blocking, concurrently};

/// The maximum number of reported objects.
const MAX_HITS: usize = 100;
/// Bytes shared by consecutive chunks, so that no identifier is split.
const OVERLAP: u64 = 4 << 10;

/// The result of a rescan.
#[derive(Clone, Debug, Default)]
pub(super) struct Rescan {
    /// Objects read.
    pub objects: u64,
    /// Their stored size.
    pub bytes: u64,
    /// The keys of the first objects that contain an identifier.
    pub hits: Vec<String>,
    /// The number of objects that were not decoded, by place and reason.
    pub opaque: BTreeMap<(&'static str, &'static str), u64>,
}

/// Returns the place and the reason for an object whose content the search cannot decode.
fn opaque(tenant: TenantId, path: &str) -> Option<(&'static str, &'static str)> {
    Some(match path.rsplit('.').next() {
        _ if path.starts_with(paths::UPLOAD_ROOT) => ("uploads", "searched only as raw bytes"),
        _ if path.starts_with(&paths::models(tenant)) => ("models", "not read"),
        _ if path.starts_with(&paths::ledgers(tenant)) => {
            ("file_ledgers", "compressed names and hashes of source files, which are kept")
        }
        Some("parquet" | "json" | "text") => return None,
        Some("run" | "puffin") => (
            "key_indexes",
            "hashed or numbered keys; only the prefixes of numbered keys are searched",
        ),
        Some("zip" | "lance") => ("search_indexes", "rebuilt, and searched only as raw bytes"),
        _ => ("other_objects", "manifests and pushed requests; searched only as raw bytes"),
    })
}

/// Reads the tenant's objects. Parquet files are decoded, including deleted and hidden rows.
pub(super) async fn rescan(
    services: &Services,
    tenant: TenantId,
    detector: &Arc<Detector>,
) -> Result<Rescan> {
    let store = &services.store;
    let mut out = Rescan::default();
    for root in paths::tenant_roots(tenant) {
        // The parts are read one by one, which would leave the listing's requests waiting.
        let files: Vec<(String, u64)> = list_files(store, &root).try_collect().await?;
        for (path, size) in files {
            if is_sidecar(&path) {
                continue;
            }
            let place = opaque(tenant, &path);
            if let Some(place) = place {
                *out.opaque.entry(place).or_default() += 1;
            }
            let is_hit = match place {
                _ if journal::contains(&path) => continue,
                // Like the audit log, it names users and holds no values.
                _ if path.starts_with(&paths::access_log_root(tenant)) => continue,
                Some(("models", _)) => continue,
                Some(("key_indexes", _)) if !spells_keys(store, &path, size).await => continue,
                None if path.ends_with(".parquet") => parquet(store, detector, &path, size).await,
                _ => raw(store, detector, &path, size).await,
            };
            // The object was deleted after the listing.
            if is_hit.as_ref().is_err_and(|e| e.code() == ErrorCode::NotFound) {
                continue;
            }
            out.objects += 1;
            out.bytes += size;
            if (is_hit? || detector.bytes(path.as_bytes())) && out.hits.len() < MAX_HITS {
                out.hits.push(path);
            }
        }
    }
    Ok(out)
}

/// Returns false for a deletion vector or a sorted run, which hold only numbers and hashes.
async fn spells_keys(store: &Store, path: &str, size: u64) -> bool {
    if !path.ends_with(".run") {
        return false;
    }
    let run = RunReader::describe(store, FileId::generate(), path.to_owned(), size).await;
    run.ok().is_none_or(|run| run.is_range())
}

async fn parquet(store: &Store, detector: &Arc<Detector>, path: &str, size: u64) -> Result<bool> {
    let batches = FileReader::open(store, path, size).await?.stream(None)?;
    let mut hits = concurrently(batches.map_ok(|batch| {
        let detector = Arc::clone(detector);
        move || detector.rows(&batch)
    }));
    while let Some(is_hit) = hits.try_next().await? {
        if is_hit {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Searches the bytes of an object.
pub(super) async fn raw(
    store: &Store,
    detector: &Arc<Detector>,
    path: &str,
    size: u64,
) -> Result<bool> {
    for at in (0..size).step_by(CHUNK_BYTES as usize) {
        let bytes = store.get_range(path, at..size.min(at + CHUNK_BYTES + OVERLAP)).await?;
        let detector = Arc::clone(detector);
        if blocking(move || Ok(detector.bytes(&bytes))).await? {
            return Ok(true);
        }
    }
    Ok(false)
}
