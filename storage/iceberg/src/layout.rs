//! Names the objects of an Iceberg table: `NUMBER-UUID.TAG.EXTENSION`.
//!
//! Trino requires the number and the UUID in the name of a metadata file. The first half of the
//! UUID is the catalog version that the writer read, and the tag is a digest of the object's inputs.
//!
//! ClickHouse ignores the version hint and reads the file with the highest number. The number
//! follows the clock, so that it also exceeds those left by a failed attempt or before a restore.

use std::fmt::Write as _;

use lakewright_catalog::SilverFile;
use lakewright_proto::boxed;
use lakewright_storage::clock::cluster_us;
use lakewright_storage::error::Result;
use lakewright_storage::object::Store;
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128;

use crate::days::moved_day;

pub(crate) const METADATA: &str = ".metadata.json";
pub(crate) const MANIFEST_LIST: &str = ".list.avro";
/// The start of 2020, in seconds since 1970. Readers limit numbers to 31 bits.
const NUMBER_EPOCH: i64 = 1_577_836_800;

/// Generates the keys of one attempt to publish.
pub(crate) struct Names {
    pub(crate) directory: String,
    number: i32,
    id: Uuid,
}

impl Names {
    /// `previous` is the key of the last metadata file.
    pub(crate) fn new(directory: &str, previous: Option<&str>, version: u64) -> Self {
        let last = previous.and_then(|key| file_name(key).split('-').next()?.parse::<i32>().ok());
        let by_clock = i32::try_from(cluster_us() / 1_000_000 - NUMBER_EPOCH).unwrap_or(0);
        let number = last.map_or(0, |last| last.saturating_add(1)).max(by_clock);
        let id = Uuid::from_u64_pair(version, Uuid::new_v4().as_u64_pair().1);
        Self { directory: directory.to_owned(), number, id }
    }

    pub(crate) fn metadata(&self, suffix: &str) -> String {
        format!("{}/metadata/{:05}-{}{suffix}", self.directory, self.number, self.id)
    }

    /// Here the number is the current time, by which the orphan sweep finds abandoned uploads.
    pub(crate) fn data(&self, suffix: &str) -> String {
        format!("{}/data/{}-{}{suffix}", self.directory, cluster_us(), self.id)
    }
}

pub(crate) fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Returns the catalog version in a name, or `None` for any other kind of object.
pub(crate) fn version_of(path: &str) -> Option<u64> {
    let (_, id) = file_name(path).split('.').next()?.split_once('-')?;
    Some(Uuid::parse_str(id).ok()?.as_u64_pair().0)
}

/// Returns the tag in a name, or `None` for one of the table's own data files.
pub(crate) fn tag_of(path: &str) -> Option<&str> {
    version_of(path).and(file_name(path).split('.').nth(1))
}

pub(crate) fn digest(bytes: impl AsRef<[u8]>) -> String {
    format!("{:032x}", xxh3_128(bytes.as_ref()))
}

/// Identifies the contents of a data file.
pub(crate) fn data_tag(path: &str, size: u64) -> String {
    digest(format!("data {} {size}", file_name(path)))
}

/// Identifies the published contents of a data file, which differ for each day that shares it.
pub(crate) fn rows_tag(listed: &SilverFile) -> String {
    on_day(data_tag(&listed.file.path, listed.file.size), moved_day(listed))
}

/// Gives each day its own tag.
pub(crate) fn on_day(tag: String, day: Option<u32>) -> String {
    match day {
        Some(day) => digest(format!("{tag} {day}")),
        None => tag,
    }
}

/// Identifies the deleted rows of a data file.
pub(crate) fn deletes_tag(listed: &SilverFile) -> String {
    let SilverFile { file, vector } = listed;
    let mut inputs = format!("deletes {} {}", file.path, file.size);
    if let Some(vector) = vector {
        let _ = write!(inputs, " {} {}", vector.path, vector.cardinality);
    }
    on_day(digest(inputs), moved_day(listed))
}

/// Returns the key of a manifest or manifest list, even if the lake has moved since it was named.
pub(crate) fn metadata_key(directory: &str, location: &str) -> String {
    format!("{directory}/metadata/{}", file_name(location))
}

pub(crate) fn hint_key(directory: &str) -> String {
    metadata_key(directory, "version-hint.text")
}

/// Points readers that have no catalog to a metadata file.
#[boxed]
pub async fn write_hint(store: &Store, directory: &str, metadata: &str) -> Result<()> {
    let stem = file_name(metadata).trim_end_matches(METADATA).to_owned();
    store.put(&hint_key(directory), stem.into()).await
}
