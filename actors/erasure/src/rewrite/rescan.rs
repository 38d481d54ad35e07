//! Searches a tenant's objects for a subject's identifiers, whether or not a table references them.

use std::sync::Arc;

use arrow::array::{Array as _, ArrayRef, AsArray as _};
use arrow::datatypes::DataType;
use futures::TryStreamExt as _;
use lakewright_actors::pipeline::subject::Subject;
use lakewright_actors::services::Services;
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_storage::error::Result;
use lakewright_storage::object::Store;
use lakewright_storage::parquet::FileReader;
use lakewright_storage::paths;

use super::files::{blocking, CHUNK_BYTES};

/// The maximum number of reported objects.
const MAX_HITS: usize = 100;
/// Bytes shared by consecutive chunks, so that no identifier is split.
const OVERLAP: u64 = 4 << 10;

/// The result of a rescan.
#[derive(Clone, Debug, Default)]
pub struct Rescan {
    /// Objects read.
    pub objects: u64,
    /// Their stored size.
    pub bytes: u64,
    /// The keys of the first objects that contain an identifier.
    pub hits: Vec<String>,
}

/// Reads the tenant's objects. Parquet files are decoded, including deleted and hidden rows.
/// Models, manifests, key index runs and deletion vectors hold no record text and are skipped.
pub async fn rescan(
    services: &Arc<Services>,
    tenant: TenantId,
    subject: &Arc<Subject>,
) -> Result<Rescan, Error> {
    let (store, mut out) = (&services.store, Rescan::default());
    let mut roots = paths::tenant_roots(tenant);
    roots.retain(|root| !paths::models(tenant).starts_with(root));
    for root in roots {
        let mut objects = store.list(&root);
        while let Some(object) = objects.try_next().await? {
            let (path, size) = (object.location.to_string(), object.size);
            let is_hit = match path.rsplit('.').next() {
                // An upload is not necessarily what its name suggests.
                _ if path.starts_with(paths::UPLOAD_ROOT) => raw(store, subject, &path, size).await,
                Some("run" | "puffin" | "manifest") => continue,
                Some("parquet") => parquet(store, subject, &path, size).await,
                _ => raw(store, subject, &path, size).await,
            };
            // The object was deleted after the listing.
            if is_hit.as_ref().is_err_and(|e| e.code() == ErrorCode::NotFound) {
                continue;
            }
            out.objects += 1;
            out.bytes += size;
            if is_hit? && out.hits.len() < MAX_HITS {
                out.hits.push(path);
            }
        }
    }
    Ok(out)
}

async fn parquet(store: &Store, subject: &Arc<Subject>, path: &str, size: u64) -> Result<bool> {
    let mut batches = FileReader::open(store, path, size).await?.stream(None)?;
    while let Some(batch) = batches.try_next().await? {
        let subject = Arc::clone(subject);
        if blocking(move || Ok(batch.columns().iter().any(|c| has_text(&subject, c)))).await? {
            return Ok(true);
        }
    }
    Ok(false)
}

async fn raw(store: &Store, subject: &Arc<Subject>, path: &str, size: u64) -> Result<bool> {
    for at in (0..size).step_by(CHUNK_BYTES as usize) {
        let bytes = store.get_range(path, at..size.min(at + CHUNK_BYTES + OVERLAP)).await?;
        let subject = Arc::clone(subject);
        if blocking(move || Ok(subject.text(&bytes))).await? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns whether any text or binary value in the column contains an identifier.
pub(super) fn has_text(subject: &Subject, column: &ArrayRef) -> bool {
    let nested = |values: &ArrayRef| has_text(subject, values);
    match column.data_type() {
        DataType::Utf8 => any(subject, column.as_string::<i32>().iter()),
        DataType::LargeUtf8 => any(subject, column.as_string::<i64>().iter()),
        DataType::Utf8View => any(subject, column.as_string_view().iter()),
        DataType::Binary => any(subject, column.as_binary::<i32>().iter()),
        DataType::LargeBinary => any(subject, column.as_binary::<i64>().iter()),
        DataType::BinaryView => any(subject, column.as_binary_view().iter()),
        _ => {
            let children = column.to_data().child_data().to_vec();
            children.into_iter().any(|child| nested(&arrow::array::make_array(child)))
        }
    }
}

fn any<T: AsRef<[u8]> + Copy + PartialEq>(
    subject: &Subject,
    values: impl Iterator<Item = Option<T>>,
) -> bool {
    // Many columns repeat one value, which needs only one test.
    let mut previous = None;
    values.flatten().any(|v| previous.replace(v) != Some(v) && subject.text(v.as_ref()))
}
