//! Groups a table's files into manifests and rewrites only the groups that changed.
//!
//! Files are sorted by age, and a file's ID decides whether it ends a group. Adding or removing a
//! file therefore leaves the other groups as they were. Removed files are listed in the last
//! manifest of their kind that a snapshot writes, which saves a request.

use std::collections::{HashMap, HashSet};

use futures::future::try_join_all;
use iceberg::spec::{DataFileBuilder, ManifestFile};
use lakewright_catalog::SilverFile;
use lakewright_storage::error::Result;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::avro::{Entry, read_manifest};
use crate::data::Writer;
use crate::days::moved_day;
use crate::error::invalid;
use crate::layout::{data_tag, deletes_tag, digest, on_day, rows_tag, tag_of};

/// The average number of files in a manifest.
const GROUP_FILES: u64 = 64;
/// Files that are read at the same time.
const CONCURRENCY: usize = 8;

struct Group<'a> {
    files: &'a [SilverFile],
    data_tag: String,
    deletes_tag: String,
}

fn groups(files: &mut [SilverFile], day: Option<u32>) -> Vec<Group<'_>> {
    files.sort_by_cached_key(|f| (f.file.id, moved_day(f)));
    let ends = |f: &SilverFile| {
        let seed = moved_day(f).map_or(0, u64::from);
        xxh3_64_with_seed(f.file.id.0.as_bytes(), seed).is_multiple_of(GROUP_FILES)
    };
    let mut all = Vec::new();
    for files in files.split_inclusive(ends) {
        let data: String = files.iter().map(rows_tag).collect();
        let deletes: String = files.iter().map(deletes_tag).collect();
        all.push(Group {
            files,
            data_tag: on_day(digest(data), day),
            deletes_tag: on_day(digest(deletes), day),
        });
    }
    all
}

/// Returns whether a manifest lists more than removed files.
pub(crate) fn has_live_files(manifest: &ManifestFile) -> bool {
    manifest.has_added_files() || manifest.has_existing_files()
}

/// The tag and entries of a manifest that is not written yet.
type Pending = Option<(String, Vec<Entry>)>;

impl Writer<'_> {
    /// Returns an entry of the previous snapshot, which this one adds again if the day has changed.
    fn in_partition(&self, entry: &Entry) -> Result<Entry> {
        let old = &entry.file;
        let partition = self.partition();
        if *old.partition() == partition {
            return Ok(entry.clone());
        }
        let file = DataFileBuilder::default()
            .content(old.content_type())
            .file_format(old.file_format())
            .file_path(old.file_path().to_owned())
            .file_size_in_bytes(old.file_size_in_bytes())
            .partition(partition)
            .record_count(old.record_count())
            .value_counts(old.value_counts().clone())
            .null_value_counts(old.null_value_counts().clone())
            .lower_bounds(old.lower_bounds().clone())
            .upper_bounds(old.upper_bounds().clone())
            .build()
            .map_err(invalid)?;
        Ok(Entry { file, added: self.snapshot })
    }

    /// Returns the manifests of `files`, reusing what it can of the previous snapshot. With
    /// `purge`, none lists a removed file, because its column bounds may be erased values.
    pub(crate) async fn manifests(
        &self,
        files: &mut [SilverFile],
        previous: &[ManifestFile],
        purge: bool,
    ) -> Result<Vec<ManifestFile>> {
        let mut old: HashMap<&str, &ManifestFile> =
            previous.iter().filter_map(|m| Some((tag_of(&m.manifest_path)?, m))).collect();
        let is_reusable = |manifest: &&ManifestFile| !(purge && manifest.has_deleted_files());
        let mut manifests = Vec::new();
        let mut changed = Vec::new();
        for group in groups(files, self.day) {
            let needs_deletes = group.files.iter().any(|f| f.vector.is_some());
            if old.get(group.data_tag.as_str()).is_some_and(is_reusable)
                && old.get(group.deletes_tag.as_str()).map_or(!needs_deletes, is_reusable)
            {
                manifests.extend(old.remove(group.data_tag.as_str()).cloned());
                manifests.extend(old.remove(group.deletes_tag.as_str()).cloned());
            } else {
                changed.push(group);
            }
        }
        let mut previous_entries = HashMap::new();
        for manifest in old.values() {
            for entry in read_manifest(self.store, &self.names.directory, manifest).await? {
                let path = entry.file.file_path();
                let size = entry.file.file_size_in_bytes();
                let tag = tag_of(path).map_or_else(|| data_tag(path, size), str::to_owned);
                previous_entries.insert(tag, entry);
            }
        }
        let mut live = HashSet::new();
        let mut last_data: Pending = None;
        let mut last_deletes: Pending = None;
        for group in changed {
            let mut data = Vec::new();
            let mut deletes = Vec::new();
            for files in group.files.chunks(CONCURRENCY) {
                let reads: Vec<_> =
                    files.iter().map(|file| self.entries(file, &previous_entries)).collect();
                for (file, deleted) in try_join_all(reads).await? {
                    data.push(file);
                    deletes.extend(deleted);
                }
            }
            live.extend(data.iter().chain(&deletes).map(|e| e.file.file_path().to_owned()));
            let mut ready = Vec::new();
            match old.get(group.data_tag.as_str()).copied().filter(is_reusable) {
                Some(unchanged) => manifests.push(unchanged.clone()),
                None => ready.extend(last_data.replace((group.data_tag, data))),
            }
            if !deletes.is_empty() {
                ready.extend(last_deletes.replace((group.deletes_tag, deletes)));
            }
            for (tag, entries) in ready {
                manifests.push(self.write_manifest(&tag, entries, Vec::new()).await?);
            }
        }
        // A file that has moved to a new day is removed from the last.
        let partition = self.partition();
        previous_entries.retain(|_, Entry { file, .. }| {
            !purge && (*file.partition() != partition || !live.contains(file.file_path()))
        });
        let (data, deletes): (Vec<_>, Vec<_>) =
            previous_entries.into_values().partition(Entry::is_data);
        for (last, removed, kind) in [(last_data, data, "data"), (last_deletes, deletes, "deletes")]
        {
            if last.is_some() || !removed.is_empty() {
                let (tag, entries) =
                    last.unwrap_or_else(|| (format!("removed-{kind}"), Vec::new()));
                manifests.push(self.write_manifest(&tag, entries, removed).await?);
            }
        }
        manifests.sort_by(|a, b| a.manifest_path.cmp(&b.manifest_path));
        Ok(manifests)
    }

    /// Returns the entries of a file and of its deletes.
    async fn entries(
        &self,
        file: &SilverFile,
        previous_entries: &HashMap<String, Entry>,
    ) -> Result<(Entry, Option<Entry>)> {
        let added = self.snapshot;
        let data = match previous_entries.get(&rows_tag(file)) {
            Some(data) => {
                let data = self.in_partition(data)?;
                let deletes = previous_entries.get(&deletes_tag(file));
                if deletes.is_some() || file.vector.is_none() {
                    return Ok((data, deletes.map(|of| self.in_partition(of)).transpose()?));
                }
                data
            }
            None => Entry { file: self.data_entry(file).await?, added },
        };
        let deletes = self.deletes_entry(file, data.file.file_path()).await?;
        Ok((data, deletes.map(|file| Entry { file, added })))
    }
}
