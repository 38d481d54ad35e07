//! Derives a snapshot's operation and counts from its manifests.

use std::collections::BTreeMap;

use iceberg::spec::{ManifestContentType, ManifestFile};
use lakewright_catalog::SilverFile;
use lakewright_storage::paths::Part;

use super::Request;
use super::history::{CATALOG_TIME, Snapshot};
use crate::layout::digest;

/// The summary property that stays the same when files are replaced without changing a row.
const CONTENT: &str = "lakewright.content";
/// The manifest list, the metadata file and the version hint.
const FIXED_PUTS: u64 = 3;

#[derive(Default)]
struct Count {
    files: u64,
    rows: u64,
}

impl Count {
    fn add(&mut self, files: Option<u32>, rows: Option<u64>) {
        self.files += u64::from(files.unwrap_or(0));
        self.rows += rows.unwrap_or(0);
    }
}

/// The sums over the manifests of one kind.
#[derive(Default)]
struct Totals {
    live: Count,
    added: Count,
    removed: Count,
}

fn totals(all: &[ManifestFile], content: ManifestContentType, snapshot: u64) -> Totals {
    let mut sum = Totals::default();
    for m in all.iter().filter(|m| m.content == content) {
        sum.live.add(m.added_files_count, m.added_rows_count);
        sum.live.add(m.existing_files_count, m.existing_rows_count);
        if m.added_snapshot_id.unsigned_abs() == snapshot {
            sum.added.add(m.added_files_count, m.added_rows_count);
            sum.removed.add(m.deleted_files_count, m.deleted_rows_count);
        }
    }
    sum
}

/// Returns the PUTs of a snapshot, without those of converted copies, which are made only once.
pub(super) fn puts(manifests: &[ManifestFile], files: &[SilverFile], snapshot: u64) -> u32 {
    let added = |content| totals(manifests, content, snapshot).added.files;
    let written = manifests.iter().filter(|m| m.added_snapshot_id.unsigned_abs() == snapshot);
    // A new file that is part of a bundle is written as an object.
    let parts = files.iter().filter(|f| Part::of(&f.file.path).is_some()).count() as u64;
    let extracted = parts.min(added(ManifestContentType::Data));
    let all = FIXED_PUTS + written.count() as u64 + added(ManifestContentType::Deletes) + extracted;
    u32::try_from(all).unwrap_or(u32::MAX)
}

pub(super) fn summary(
    request: &Request<'_>,
    parent: Option<&Snapshot>,
    manifests: &[ManifestFile],
) -> BTreeMap<String, String> {
    let data = totals(manifests, ManifestContentType::Data, request.read.version);
    let deletes = totals(manifests, ManifestContentType::Deletes, request.read.version);
    let rows = data.live.rows.saturating_sub(deletes.live.rows);
    let content = digest(format!("{} {rows}", request.content));
    let operation = if request.purge {
        "overwrite"
    } else if data.removed.files + deletes.added.files + deletes.removed.files == 0 {
        "append"
    } else if parent.is_some_and(|parent| parent.summary.get(CONTENT) == Some(&content)) {
        "replace"
    } else if data.added.files == 0 {
        "delete"
    } else {
        "overwrite"
    };
    let counts = [
        ("added-data-files", data.added.files),
        ("added-records", data.added.rows),
        ("deleted-data-files", data.removed.files),
        ("deleted-records", data.removed.rows),
        ("added-delete-files", deletes.added.files),
        ("added-position-deletes", deletes.added.rows),
        ("removed-delete-files", deletes.removed.files),
        ("removed-position-deletes", deletes.removed.rows),
        ("total-data-files", data.live.files),
        ("total-records", data.live.rows),
        ("total-delete-files", deletes.live.files),
        ("total-position-deletes", deletes.live.rows),
        ("total-equality-deletes", 0),
    ];
    let texts = [
        ("operation", operation.to_owned()),
        (CONTENT, content),
        (CATALOG_TIME, request.read.at.to_string()),
    ];
    let all = counts.into_iter().map(|(name, count)| (name, count.to_string())).chain(texts);
    all.map(|(name, value)| (name.to_owned(), value)).collect()
}
