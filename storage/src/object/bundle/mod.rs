//! A bundle is one object that holds the small files of one command, as its parts.
//!
//! ```text
//! part | part | ... | the parts' keys, one per line | their length | their CRC-32
//! ```
//!
//! A part keeps its own format and checksums, and its key names its [place](Part), so reading it
//! needs no directory. A bundle is temporary: [`unpack`] writes the parts that are still needed as
//! objects under the same keys, and deletes it. Until then, a deleted part stays in the lake.

mod reader;
#[cfg(test)]
mod tests;
mod writer;

use bytes::Bytes;
use futures::stream::{self, BoxStream};
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_proto::{ErrorCode, TenantId, boxed};

pub(super) use self::reader::PartStore;
pub use self::writer::Bundle;
use super::Store;
use crate::error::{Result, StorageError};
use crate::paths::{self, Part};

/// The bundles that are read or unpacked at a time.
pub const CONCURRENCY: usize = 16;

/// Ends a bundle with the keys of its parts.
fn append_directory(bundle: &mut Vec<u8>, keys: &[String]) {
    let lines = keys.join("\n");
    bundle.extend_from_slice(lines.as_bytes());
    bundle.extend_from_slice(&(lines.len() as u32).to_le_bytes());
    bundle.extend_from_slice(&crc32fast::hash(lines.as_bytes()).to_le_bytes());
}

/// Returns the keys and places of a bundle's parts, or `None` if its end is damaged.
pub(super) fn directory(bundle: &[u8]) -> Option<Vec<(String, Part)>> {
    let (rest, crc) = bundle.split_last_chunk::<4>()?;
    let (rest, length) = rest.split_last_chunk::<4>()?;
    let lines = &rest[rest.len().checked_sub(u32::from_le_bytes(*length) as usize)?..];
    if crc32fast::hash(lines) != u32::from_le_bytes(*crc) {
        return None;
    }
    let keys = str::from_utf8(lines).ok()?.split('\n');
    keys.map(|key| Some((key.to_owned(), Part::of(key)?))).collect()
}

/// Returns what a bundle has of a part.
pub(super) fn cut(bundle: &Bytes, part: &Part) -> Bytes {
    let range = part.within(bundle.len() as u64);
    bundle.slice(range.start as usize..range.end as usize)
}

/// Returns `None` if the bundle has been unpacked.
async fn fetch(store: &Store, bundle: &str) -> Result<Option<Bytes>> {
    match store.get(bundle).await {
        Err(e) if e.code() == ErrorCode::NotFound => Ok(None),
        read => read.map(Some),
    }
}

/// Returns the key and size of each part of a bundle, or none if it has been unpacked.
#[boxed]
pub async fn parts(store: &Store, bundle: &str) -> Result<Vec<(String, u64)>> {
    let Some(bytes) = fetch(store, bundle).await? else { return Ok(Vec::new()) };
    let parts = directory(&bytes)
        .ok_or_else(|| StorageError::corrupt(bundle, "its list of parts is invalid"))?;
    Ok(parts.into_iter().map(|(key, part)| (key, part.size())).collect())
}

/// Lists the key and size of each file below a prefix, with the parts of a bundle in its place.
/// This reads every bundle. A part is also listed in its own folder once it is extracted.
pub fn list_files(store: &Store, prefix: &str) -> BoxStream<'static, Result<(String, u64)>> {
    let lake = store.clone();
    let open = move |object: super::ObjectMeta| {
        let lake = lake.clone();
        async move {
            let key = object.location.to_string();
            let files = match paths::bundle_id(&key) {
                Some(_) => parts(&lake, &key).await?,
                None => vec![(key, object.size)],
            };
            Ok::<_, StorageError>(stream::iter(files).map(Ok::<_, StorageError>))
        }
    };
    store.list(prefix).map_ok(open).try_buffer_unordered(CONCURRENCY).try_flatten().boxed()
}

/// Like [`list_files`] for the folder of a table, whose parts are in the tenant's bundles. A bundle
/// with a damaged list of parts counts as lost, so that it does not affect the other tables.
pub fn list_table(
    store: &Store,
    tenant: TenantId,
    root: &str,
) -> BoxStream<'static, Result<(String, u64)>> {
    let folder = format!("{root}/");
    let is_wanted = move |file: &Result<(String, u64)>| {
        std::future::ready(match file {
            Ok((key, _)) => key.starts_with(&folder),
            Err(e) => !e.is_lost(),
        })
    };
    let bundled = list_files(store, &paths::bundles(tenant)).filter(is_wanted);
    bundled.chain(list_files(store, root)).boxed()
}

/// Ensures that a file is an object of its own, which is all that other engines can read.
#[boxed]
pub async fn extract(store: &Store, key: &str) -> Result<()> {
    if Part::of(key).is_none() {
        return Ok(());
    }
    store.put(key, store.get(key).await?).await
}

/// Writes the `kept` parts of a bundle as objects and deletes it, which ends its other parts.
/// Repeating an interrupted call completes it.
#[boxed]
pub async fn unpack(store: &Store, bundle: &str, kept: &[String]) -> Result<()> {
    if !kept.is_empty() {
        let Some(bytes) = fetch(store, bundle).await? else { return Ok(()) };
        for key in kept {
            let part = Part::of(key).filter(|part| part.bundle == bundle);
            let part =
                part.ok_or_else(|| StorageError::corrupt(bundle, format!("it lacks {key}")))?;
            match store.get(key).await {
                Ok(file) => store.put(key, file).await?,
                // Another call has unpacked the bundle without it.
                Err(e) if e.code() == ErrorCode::NotFound => {}
                // It must neither keep the other parts in the lake nor replace an extracted copy.
                Err(e) if e.is_lost() => drop(store.put_if_absent(key, cut(&bytes, &part)).await?),
                Err(e) => return Err(e),
            }
        }
    }
    store.delete(bundle).await
}
