//! Reads the manifests of AWS Cost and Usage Reports and of Data Exports, which include FOCUS.
//!
//! A manifest lists the files that make up one version of a period. AWS writes it after them. The
//! versions of a period either overwrite each other, or have a folder each with a copy of the manifest.

use chrono::NaiveDateTime;
use serde::Deserialize;
use xxhash_rust::xxh3::xxh3_64;

use super::names::family;

/// The size of the largest manifest that is read.
pub const MAX_MANIFEST_BYTES: u64 = 16 << 20;
/// The folders in which AWS reports to Athena whether an export is being written.
const STATUS_FOLDERS: [&str; 2] = ["cost_and_usage_data_status", "execution_status"];

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Document {
    #[serde(alias = "executionId")]
    assembly_id: Option<String>,
    account: Option<String>,
    report_keys: Vec<String>,
    data_files: Vec<String>,
    #[serde(alias = "additionalOutputFiles")]
    additional_artifact_keys: serde_json::Value,
    additional_info: serde_json::Value,
}

/// One version of a period.
#[derive(Clone, Debug)]
pub struct Manifest {
    /// The period's location in the bucket, which is the same in every copy of the export.
    pub(super) series: String,
    pub(super) hash: u64,
    /// Whether the hash differs for every version.
    pub(super) has_id: bool,
    /// The time in the name of the version's folder.
    pub(super) time: Option<i64>,
    /// The number of records, if it is stated.
    pub(super) rows: Option<u64>,
    /// Whether this is the copy in the version's folder.
    pub(super) is_copy: bool,
    /// The period's folder among the listed files, with a final `/` unless it is their root.
    pub(super) folder: String,
    /// The version's folder within it, likewise.
    pub(super) version: String,
    /// The names of the data files.
    pub(super) files: Vec<String>,
    /// Its own name.
    name: String,
    /// The folder that has all periods.
    root: String,
    /// The names of the scripts and other manifests that accompany the data.
    artifacts: Vec<String>,
}

/// Returns whether a folder is named like `20260301-20260401` or `BILLING_PERIOD=2026-03`.
fn is_period(folder: &str) -> bool {
    let is_day = |text: &str| text.len() == 8 && text.bytes().all(|b| b.is_ascii_digit());
    folder.contains('=') || folder.split_once('-').is_some_and(|(a, b)| is_day(a) && is_day(b))
}

/// Reads the time at the start of a version's folder, in either of its two spellings.
fn time_of(folder: &str) -> Option<i64> {
    let digits: String = folder.split(['.', 'Z']).next()?.replace(['-', ':', '_'], "");
    let time = NaiveDateTime::parse_from_str(digits.get(..15)?, "%Y%m%dT%H%M%S").ok()?;
    Some(time.and_utc().timestamp_micros())
}

/// Returns the folders of a path, and its last name.
fn split(path: &str) -> (Vec<&str>, &str) {
    let mut parts: Vec<&str> = path.split('/').collect();
    let name = parts.pop().unwrap_or_default();
    (parts, name)
}

fn joined(folders: &[&str]) -> String {
    folders.iter().flat_map(|folder| [*folder, "/"]).collect()
}

/// Removes the last folder if it is that of a version.
fn pop_version<'a>(folders: &mut Vec<&'a str>) -> Option<&'a str> {
    let is_version = match folders.as_slice() {
        [.., period, last] if is_period(period) => !is_period(last),
        [.., last] => time_of(last).is_some() || last.parse::<uuid::Uuid>().is_ok(),
        [] => false,
    };
    folders.pop_if(|_| is_version)
}

/// Returns whether two data files belong to versions of one period.
pub(super) fn share_period(a: &str, b: &str) -> bool {
    let period = |path| {
        let mut folders = split(path).0;
        pop_version(&mut folders);
        folders
    };
    period(a) == period(b) && family(a) == family(b)
}

/// Returns whether a file is in the folder of a period.
pub fn is_in_period(path: &str) -> bool {
    split(path).0.into_iter().any(is_period)
}

/// Returns the listed folder that corresponds to the `period` of a manifest in `manifest_folders`.
fn locate<'a>(manifest_folders: &[&'a str], period: &[&'a str]) -> Vec<&'a str> {
    let last = |all: &[&str], name: &str| all.iter().rposition(|folder| *folder == name);
    let partitions = period.iter().rev().take_while(|folder| is_period(folder)).count();
    match (
        last(manifest_folders, "metadata").zip(last(period, "data")),
        manifest_folders.split_last(),
    ) {
        (Some((metadata, data)), _)
            if manifest_folders[metadata + 1..].iter().all(|folder| is_period(folder)) =>
        {
            [&manifest_folders[..metadata], &period[data..]].concat()
        }
        // For Athena, the data is in `REPORT/year=2026/month=3` beside the manifest's folder.
        (_, Some((folder, parents))) if is_period(folder) && Some(folder) != period.last() => {
            [parents, &period[period.len().saturating_sub(partitions + 1)..]].concat()
        }
        _ => manifest_folders.to_vec(),
    }
}

impl Manifest {
    /// Returns whether a file of this name may be one.
    pub fn is_named(path: &str) -> bool {
        let has_ending = |ending: &str| {
            let end = path.get(path.len().saturating_sub(ending.len())..);
            end.is_some_and(|end| end.eq_ignore_ascii_case(ending))
        };
        // From FOCUS 1.2, an export has a second manifest, which describes its columns.
        has_ending("manifest.json") || has_ending("manifest-focus.json")
    }

    /// Reads the file at `path`. Returns `None` unless it lists the files of one period.
    pub fn parse(path: &str, content: &[u8]) -> Option<Self> {
        let document: Document = serde_json::from_slice(content).ok()?;
        let is_report = !document.report_keys.is_empty();
        let keys = if is_report { &document.report_keys } else { &document.data_files };
        let mut period = split(keys.first()?).0;
        if keys.iter().any(|key| split(key).0 != period) {
            return None;
        }
        let version = pop_version(&mut period);
        if !is_period(period.last()?) || !is_report && !period.contains(&"data") {
            return None;
        }
        let mut manifest_folders = split(path).0;
        let is_copy = version.is_some() && pop_version(&mut manifest_folders).is_some();
        let folder = locate(&manifest_folders, &period);
        let periods = folder.iter().rev().take_while(|name| is_period(name)).count();
        let artifacts = document.additional_artifact_keys.as_array().into_iter().flatten();
        let artifacts = artifacts.filter_map(|artifact| artifact["name"].as_str());
        Some(Self {
            // A report's keys have no bucket, and several accounts can use the same prefix.
            series: format!("{}:{}", document.account.as_deref().unwrap_or(""), joined(&period)),
            hash: xxh3_64(content),
            has_id: document.assembly_id.is_some(),
            time: version.and_then(time_of),
            rows: document.additional_info["rowCount"].as_u64(),
            is_copy,
            name: split(path).1.to_owned(),
            root: joined(&folder[..folder.len() - periods]),
            folder: joined(&folder),
            version: joined(version.as_slice()),
            files: keys.iter().map(|key| split(key).1.to_owned()).collect(),
            artifacts: artifacts.map(|key| split(key).1.to_owned()).collect(),
        })
    }

    /// Returns whether a file stands where the current manifest of some period would.
    pub(super) fn is_succeeded_by(&self, path: &str) -> bool {
        let (folders, name) = split(path);
        name == self.name && folders.last().is_none_or(|folder| is_period(folder))
    }

    /// Returns whether a file accompanies the export's data.
    pub(super) fn is_artifact(&self, path: &str) -> bool {
        let (folders, name) = split(path);
        self.artifacts.iter().any(|artifact| artifact == name)
            || folders.iter().any(|folder| STATUS_FOLDERS.contains(folder))
    }

    /// Returns the folder of all periods, and what the names of all data files have in common.
    pub(super) fn extent(&self) -> (String, String) {
        (self.root.clone(), family(&self.files[0]))
    }
}

/// Returns whether a file is a data file of any period or version within an extent.
pub(super) fn is_within((root, names): &(String, String), path: &str) -> bool {
    path.strip_prefix(root.as_str()).is_some_and(|inner| {
        let mut folders = split(inner).0;
        pop_version(&mut folders);
        folders.into_iter().all(is_period) && family(path) == *names
    })
}
