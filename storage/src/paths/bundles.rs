//! The keys of bundles and of their parts. A part has the key of an ordinary file, with its place
//! before the extension: `FILE.BUNDLE-START-END.parquet`.

use std::ops::Range;

use lakewright_proto::{FileId, TenantId};

use super::Key;

/// Root of bundles. It is apart from the tables, whose folders outside readers are given.
pub const BUNDLE_ROOT: &str = "bundles";

/// Returns the prefix of a tenant's bundles.
pub fn bundles(tenant: TenantId) -> String {
    format!("{BUNDLE_ROOT}/tenant_id={tenant}")
}

/// Returns the key of a bundle.
pub fn bundle(tenant: TenantId, id: FileId) -> String {
    format!("{}/{id}.bundle", bundles(tenant))
}

/// Returns the ID in the key of a bundle.
pub fn bundle_id(key: &str) -> Option<FileId> {
    let (_, name) = key.strip_prefix(BUNDLE_ROOT)?.strip_prefix("/tenant_id=")?.split_once('/')?;
    name.strip_suffix(".bundle")?.parse().ok()
}

/// The place of a file that was written into a bundle.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// The key of the bundle, which belongs to the tenant of the file.
    pub bundle: String,
    /// The file's bytes in it.
    pub range: Range<u64>,
}

impl Part {
    /// Returns the place that a key names, or `None` for an ordinary object.
    pub fn of(key: &str) -> Option<Self> {
        let (file, id, range) = split_part(key)?;
        let tenant = file.parse::<Key>().ok()?.tenant()?;
        Some(Self { bundle: bundle(tenant, id), range })
    }

    /// Returns the size of the file.
    pub fn size(&self) -> u64 {
        self.range.end - self.range.start
    }

    /// Returns the bytes of the file that a bundle of this size has. A truncated one has fewer.
    pub fn within(&self, size: u64) -> Range<u64> {
        self.range.start.min(size)..self.range.end.min(size)
    }
}

/// Returns the key that a file has as a part.
pub fn part_key(file: &str, bundle: FileId, range: &Range<u64>) -> String {
    let (stem, extension) = file.rsplit_once('.').unwrap_or((file, ""));
    format!("{stem}.{bundle}-{}-{}.{extension}", range.start, range.end)
}

/// Reverses [`part_key`].
pub(super) fn split_part(key: &str) -> Option<(String, FileId, Range<u64>)> {
    let (rest, extension) = key.rsplit_once('.')?;
    let (stem, place) = rest.rsplit_once('.')?;
    let (place, end) = place.rsplit_once('-')?;
    let (bundle, start) = place.rsplit_once('-')?;
    let bundle: FileId = bundle.parse().ok()?;
    let range: Range<u64> = start.parse().ok()?..end.parse().ok()?;
    let file = format!("{stem}.{extension}");
    (!range.is_empty() && part_key(&file, bundle, &range) == key).then_some((file, bundle, range))
}
