//! Recognizes the files that programs leave beside their data. The rules apply to watched folders,
//! buckets, archives, loads and uploads alike.

use std::collections::HashMap;
use std::io::{self, Read};
use std::sync::LazyLock;

use parking_lot::Mutex;
use serde::de::IgnoredAny;
use xxhash_rust::xxh3::xxh3_128;

use super::file::{FileInfo, Root};
use super::source::{FileError, SourceFile};
use crate::files::config::extensions::has_data_extension;

/// The markers and work folders of Hadoop, Spark, Hive, Impala and macOS.
const NAMES: [&str; 9] = [
    "__MACOSX",
    "__magic",
    "_SUCCESS",
    "_common_metadata",
    "_impala_insert_staging",
    "_spark_metadata",
    "_symlink_format_manifest",
    "_task_tmp",
    "_temporary",
];
/// How the names of lock files, resource forks and a job's work folders start.
const PREFIXES: [&str; 8] = [
    "~$",
    "_tmp.-",
    "_task_tmp.",
    ".~lock.",
    "._",
    "__magic_job-",
    ".spark-staging",
    ".hive-staging",
];
/// The markers of Databricks, which a number follows.
const NUMBERED: [&str; 3] = ["_committed_", "_committed_vacuum", "_started_"];
/// Names that programs use for their own files, but that a person could give to data.
const DOUBTFUL: [&str; 9] = [
    ".ipynb_checkpoints",
    ".staging",
    "_checkpoint",
    "_checkpoints",
    "_manifest",
    "_manifest.json",
    "_metadata",
    "_metadata.json",
    "_tmp",
];
/// Fields that identify the manifests of DynamoDB, RDS and billing exports.
const MANIFEST_FIELDS: [&str; 6] = [
    "FocusVersion",
    "dataFileS3Key",
    "exportTaskIdentifier",
    "perTableStatus",
    "reportKeys",
    "dataFiles",
];
/// How much of a possible manifest is examined.
const MANIFEST_BYTES: u64 = 256 << 10;
/// The most versions of possible manifests that a process remembers.
const MAX_EXAMINED: usize = 200_000;

/// Whether each version is a manifest, so that polls and runs do not fetch it again.
static EXAMINED: LazyLock<Mutex<HashMap<u128, bool>>> = LazyLock::new(Mutex::default);

/// The directory that marks a Delta Lake table.
pub(super) const DELTA_LOG: &str = "_delta_log";

/// Explains why the files of a Delta Lake table are not read.
pub fn delta_refusal(folder: &str) -> String {
    format!(
        "{folder} is a Delta Lake table (it has a {DELTA_LOG} folder), and its files include \
         deleted and outdated rows; export the table to plain Parquet files first"
    )
}

/// Why a file is not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Omission {
    /// It seems to accompany data, but could be data itself. It must be reported.
    Doubtful,
    /// It is a lock file or a marker, or it is in a program's work folder.
    Certain,
}

impl Omission {
    /// The reason in the notice for a doubtful file.
    pub const REASON: &'static str = "it appears to be a manifest, marker or work file";

    /// Classifies the name of a file or folder.
    pub fn of(name: &str) -> Option<Self> {
        let mut numbers = NUMBERED.iter().filter_map(|prefix| name.strip_prefix(*prefix));
        let is_certain = NAMES.contains(&name)
            || PREFIXES.iter().any(|prefix| name.starts_with(prefix))
            || numbers.any(|number| number.parse::<u64>().is_ok());
        match is_certain {
            true => Some(Self::Certain),
            false => DOUBTFUL.contains(&name).then_some(Self::Doubtful),
        }
    }
}

/// Returns whether a path is named like the manifest of an export.
pub fn has_manifest_name(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase();
    ["manifest", "export_info_", "export_tables_info_"].iter().any(|word| name.contains(word))
}

/// Returns whether a file is the manifest of an export: it is named so, and lists data files. The
/// name alone is not enough, because a ship's manifest is data.
///
/// # Errors
/// Fails if a file with such a name cannot be read.
pub fn is_manifest(path: &str, content: impl Read) -> io::Result<bool> {
    if !has_manifest_name(path) {
        return Ok(false);
    }
    let mut head = Vec::new();
    content.take(MANIFEST_BYTES).read_to_end(&mut head)?;
    let text = String::from_utf8_lossy(&head);
    let name = path.rsplit('/').next().unwrap_or(path);
    let is_bare = name.split('.').next().is_some_and(|stem| stem.eq_ignore_ascii_case("manifest"));
    Ok(!head.contains(&0) && lists_files(text.trim_start_matches('\u{feff}').trim(), is_bare))
}

/// Unless the name `is_bare`, a table or record that merely mentions files is data.
fn lists_files(text: &str, is_bare: bool) -> bool {
    let is_file = |value: &str| {
        // Redshift and Athena write parts without an extension.
        let is_part = value.starts_with("s3://")
            && value.rsplit('/').next().is_some_and(|n| !n.contains('.'));
        is_part || has_data_extension(value)
    };
    if !text.starts_with(['{', '[']) {
        if !is_bare {
            return !text.is_empty()
                && !text.contains([',', ';', '\t'])
                && text.lines().all(is_file);
        }
        let starts_with_file = |line: &str| {
            line.split([',', ';', '\t']).next().is_some_and(|cell| is_file(cell.trim_matches('"')))
        };
        // The first line may be a header.
        let mut lines = text.lines().skip(usize::from(text.contains('\n'))).peekable();
        return lines.peek().is_some() && lines.all(starts_with_file);
    }
    let values = serde_json::Deserializer::from_str(text).into_iter::<IgnoredAny>();
    let is_one_object = text.starts_with('{') && values.take(2).count() == 1;
    let listed = if is_bare { text } else { text.split_once('[').unwrap_or_default().1 };
    text.split('"').any(|part| MANIFEST_FIELDS.contains(&part))
        || is_one_object && listed.split('"').any(is_file)
}

/// Identifies a version of a file among those of all sources.
pub(super) fn version_of(root: &Root, file: &FileInfo) -> u128 {
    let version = match root {
        Root::Local(directory, _) => format!("{directory:?} {file:?}"),
        Root::Remote(store, _) => format!("{store} {file:?}"),
    };
    xxh3_128(version.as_bytes())
}

/// Returns whether a listed file is a manifest.
pub(super) fn is_listed_manifest(root: &Root, file: &FileInfo) -> Result<bool, FileError> {
    if !has_manifest_name(&file.name) {
        return Ok(false);
    }
    let version = version_of(root, file);
    if let Some(cached) = EXAMINED.lock().get(&version) {
        return Ok(*cached);
    }
    let (content, _) = SourceFile::open(root, file)?;
    let verdict = is_manifest(&file.name, content.part(0, MANIFEST_BYTES).reader(0))?;
    let mut examined = EXAMINED.lock();
    if examined.len() >= MAX_EXAMINED {
        examined.clear();
    }
    examined.insert(version, verdict);
    Ok(verdict)
}

#[cfg(test)]
mod tests {
    //! Examples of files that are and are not data.

    use super::*;

    #[test]
    fn only_known_names_are_omitted() {
        for name in ["_temporary", "_tmp.-ext-1", "~$plan.xlsx", "_committed_17"] {
            assert_eq!(Omission::of(name), Some(Omission::Certain), "{name}");
        }
        assert_eq!(Omission::of("_tmp"), Some(Omission::Doubtful));
        for name in
            ["_raw", "_metadata.csv", "_committed_spend.csv", ".data", "~plan.xlsx", "_day=1"]
        {
            assert_eq!(Omission::of(name), None, "{name}");
        }
    }

    #[test]
    fn a_manifest_is_named_so_and_lists_files() {
        for (name, content, expected) in [
            ("a/manifest.json", r#"{"files": [{"key": "a/1.csv.gz"}]}"#, true),
            ("sales_manifest", r#"{"entries": [{"url": "s3://b/sales_0000_part_00"}]}"#, true),
            ("cost-Manifest-FOCUS.json", r#"{"Schema": {"FocusVersion": "1.2"}}"#, true),
            ("cost-Manifest.json", r#"{"reportKeys": []}"#, true),
            ("manifest-files.json", "{\"dataFileS3Key\": \"a\"}\n{\"dataFileS3Key\": \"b\"}", true),
            ("7f-manifest.csv", "s3://b/1.gz\ns3://b/2.gz\n", true),
            ("manifest.csv", "file,rows\n1.csv,20\n", true),
            ("manifest.csv", "crate,source\n7,1.csv\n", false),
            ("manifest.csv", "", false),
            ("sample_manifest.csv", "file,donor\n1.csv,20\n", false),
            ("manifest_17.json", r#"{"invoice": "17.xlsx"}"#, false),
            ("manifest.json", r#"{"ship": "Ada", "scan": "s3://b/1.pdf"}"#, false),
            ("manifest.json", "{\"from\": \"1.csv\"}\n{\"from\": \"2.csv\"}", false),
            ("manifest/jobs.json", r#"{"files": ["1.csv"]}"#, false),
        ] {
            assert_eq!(is_manifest(name, content.as_bytes()).ok(), Some(expected), "{content}");
        }
    }
}
