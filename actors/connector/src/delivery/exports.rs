//! Groups files into exports, each of which replaces a slice.
//!
//! The *series* of an export is what its versions have in common: a period, a folder or a file.

mod judge;
mod listed;

use lakewright_catalog::records::{Evidence, Slice};
use xxhash_rust::xxh3::xxh3_64;

pub(super) use self::judge::judge;
pub use self::listed::{Candidate, Manifests};
use super::Delivered;
use super::dates::Dated;
use super::doubts::{is_variant, overlaps};
use super::manifest::share_period;
use super::names::{folder_of, without_download, without_number};
use super::survey::Overlap;

/// The number of an export's last files that the next one is compared with.
const COMPARED_PARTS: usize = 64;

/// A listed or uploaded file.
#[derive(Clone, Debug, Default)]
pub struct Part {
    /// Its path.
    pub name: String,
    /// Its size in bytes.
    pub size: u64,
    /// Its modification time in microseconds, or 0.
    pub modified: i64,
    /// A hash that changes with its content.
    pub mark: u64,
}

/// Combines hashes. Those of its files give the version of an export without a manifest.
fn hash_of(values: impl Iterator<Item = u64>) -> u64 {
    xxh3_64(&Vec::from_iter(values.flat_map(u64::to_le_bytes)))
}

/// Returns a hash of what a listing shows of some files, which are in natural order.
pub fn listing(parts: &[Part]) -> u64 {
    let name = |part: &Part| xxh3_64(&part.name.as_bytes()[folder_of(&part.name).len()..]);
    hash_of(parts.iter().flat_map(|part| [name(part), part.size, part.mark]))
}

/// Returns the path of a file, or of its archive if it is a member of one.
pub fn without_member(file: &str) -> &str {
    file.find(".zip/").map_or(file, |at| &file[..at + ".zip".len()])
}

/// Returns whether the export `name` replaces a file that has no series, from the same folder.
pub fn covers(slice: Slice, name: &str, file: &str) -> bool {
    let file = without_member(file);
    match slice {
        Slice::Manifest => share_period(name, without_number(file)),
        Slice::Folder => folder_of(name) == folder_of(file),
        Slice::File | Slice::Column(_) => name == without_number(file),
        Slice::Table => true,
    }
}

/// Returns whether two exports are versions of each other. An uploaded file has only its name.
pub fn share_series(a: &str, b: &str) -> bool {
    let is_name_of = |name: &str, path: &str| path.rsplit('/').next() == Some(name);
    !a.is_empty() && !b.is_empty() && (is_name_of(a, b) || is_name_of(b, a)) || a == b
}

/// Returns the date of a file's export. That of a partition describes only some of the table.
fn export_date(slice: Slice, path: &str) -> Option<Dated> {
    let is_kept = |name: &&str| slice != Slice::Table || !name.contains('=');
    Dated::of(&Vec::from_iter(path.split('/').filter(is_kept)).join("/"))
}

/// Returns whether a path has a date, other than that of a partition.
pub fn is_dated(path: &str) -> bool {
    export_date(Slice::Table, path).is_some()
}

/// Returns what the files that may form one export have in common.
pub fn series_of(slice: Slice, path: &str) -> String {
    let day = |date: Dated| format!("{:?}{}", date.days.iter().flatten().next(), date.time);
    let day = || export_date(slice, path).map_or("*".to_owned(), day);
    match slice {
        Slice::Table => day(),
        Slice::Column(_) => format!("{}{}", folder_of(path), day()),
        Slice::Folder => folder_of(path).to_owned(),
        Slice::File | Slice::Manifest => without_download(path),
    }
}

/// Returns whether a file is a later version of another, and not a further part of its export.
fn is_version(path: &str, new: &Evidence, old: &Delivered) -> bool {
    let repeats = old.evidence().is_some_and(|evidence| {
        Overlap::of(&evidence.records, &new.records).is_large()
            || Overlap::of(&evidence.keys, &new.keys).is_large()
    });
    let restates = overlaps(new.period.as_ref(), old) == Some(true) && is_variant(path, &old.path);
    repeats || folder_of(path) == folder_of(&old.path) && (restates || old.has_path(path))
}

/// Groups single files, which are in order of arrival, into the exports of a slice.
pub fn held_exports<'a>(slice: Slice, held_files: &[&'a Delivered]) -> Vec<Vec<&'a Delivered>> {
    let run = |old: &Delivered| old.ids.map(|(_, run)| run);
    let mut exports: Vec<Vec<&Delivered>> = Vec::new();
    for &file in held_files {
        let evidence = file.evidence().cloned().unwrap_or_default();
        let is_other = |old: &&Delivered| {
            run(old) != run(file)
                || series_of(slice, &old.path) != series_of(slice, &file.path)
                || is_version(&file.path, &evidence, old)
        };
        match exports.last_mut() {
            Some(parts) if !parts.iter().rev().take(COMPARED_PARTS).any(is_other) => {
                parts.push(file);
            }
            _ => exports.push(vec![file]),
        }
    }
    exports
}
