//! Groups a table's files into manifests and rewrites only the groups that changed.
//!
//! Files are sorted by age, and a file's ID decides whether it ends a group. Adding or removing a
//! file therefore leaves the other groups as they were.

use std::collections::HashMap;

use futures::future::try_join_all;
use iceberg::spec::{ManifestContentType, ManifestFile};
use lakewright_catalog::SilverFile;
use lakewright_storage::error::Result;
use xxhash_rust::xxh3::xxh3_64;

use crate::avro::{read_manifest, Entry};
use crate::data::Writer;
use crate::layout::{data_tag, deletes_tag, digest, tag_of};

/// The average number of files in a manifest.
const GROUP_FILES: u64 = 64;
/// Files that are read at the same time.
const CONCURRENCY: usize = 8;

struct Group<'a> {
    files: &'a [SilverFile],
    data_tag: String,
    deletes_tag: String,
}

fn groups(files: &mut [SilverFile]) -> Vec<Group<'_>> {
    files.sort_by_key(|f| f.file.id);
    let ends = |f: &SilverFile| xxh3_64(f.file.id.0.as_bytes()).is_multiple_of(GROUP_FILES);
    let mut all = Vec::new();
    for files in files.split_inclusive(ends) {
        let data: String = files.iter().map(|f| data_tag(&f.file.path, f.file.size)).collect();
        let deletes: String = files.iter().map(deletes_tag).collect();
        all.push(Group { files, data_tag: digest(data), deletes_tag: digest(deletes) });
    }
    all
}

/// The sums over the manifests of one kind.
#[derive(Default, PartialEq, Eq)]
pub(crate) struct Totals {
    pub(crate) files: u64,
    pub(crate) rows: u64,
    /// The files that the given snapshot added.
    pub(crate) added: u64,
}

pub(crate) fn totals(all: &[ManifestFile], content: ManifestContentType, snapshot: i64) -> Totals {
    let mut sum = Totals::default();
    for m in all.iter().filter(|m| m.content == content) {
        let added = u64::from(m.added_files_count.unwrap_or(0));
        sum.files += added + u64::from(m.existing_files_count.unwrap_or(0));
        sum.rows += m.added_rows_count.unwrap_or(0) + m.existing_rows_count.unwrap_or(0);
        sum.added += if m.added_snapshot_id == snapshot { added } else { 0 };
    }
    sum
}

impl Writer<'_> {
    /// Returns the manifests of `files`, reusing what it can of the previous snapshot.
    pub(crate) async fn manifests(
        &self,
        files: &mut [SilverFile],
        previous: &[ManifestFile],
    ) -> Result<Vec<ManifestFile>> {
        let mut old: HashMap<&str, &ManifestFile> =
            previous.iter().filter_map(|m| Some((tag_of(&m.manifest_path)?, m))).collect();
        let (mut manifests, mut changed) = (Vec::new(), Vec::new());
        for group in groups(files) {
            let has_deletes = old.contains_key(group.deletes_tag.as_str());
            let needs_deletes = group.files.iter().any(|f| f.vector.is_some());
            if old.contains_key(group.data_tag.as_str()) && (has_deletes || !needs_deletes) {
                manifests.extend(old.remove(group.data_tag.as_str()).cloned());
                manifests.extend(old.remove(group.deletes_tag.as_str()).cloned());
            } else {
                changed.push(group);
            }
        }
        let mut known = HashMap::new();
        for manifest in old.values() {
            for entry in read_manifest(self.store, &self.names.directory, manifest).await? {
                let (path, size) = (entry.file.file_path(), entry.file.file_size_in_bytes());
                let tag = tag_of(path).map_or_else(|| data_tag(path, size), str::to_owned);
                known.insert(tag, entry);
            }
        }
        for group in changed {
            let (mut data, mut deletes) = (Vec::new(), Vec::new());
            for files in group.files.chunks(CONCURRENCY) {
                let reads: Vec<_> = files.iter().map(|file| self.entries(file, &known)).collect();
                for (file, deleted) in try_join_all(reads).await? {
                    data.push(file);
                    deletes.extend(deleted);
                }
            }
            manifests.push(match old.get(group.data_tag.as_str()) {
                Some(unchanged) => (*unchanged).clone(),
                None => self.write_manifest(&group.data_tag, data).await?,
            });
            if !deletes.is_empty() {
                manifests.push(self.write_manifest(&group.deletes_tag, deletes).await?);
            }
        }
        manifests.sort_by(|a, b| a.manifest_path.cmp(&b.manifest_path));
        Ok(manifests)
    }

    /// Returns the entries of a file and of its deletes.
    async fn entries(
        &self,
        file: &SilverFile,
        known: &HashMap<String, Entry>,
    ) -> Result<(Entry, Option<Entry>)> {
        let added = self.snapshot;
        let data = match known.get(&data_tag(&file.file.path, file.file.size)) {
            Some(data) => {
                let deletes = known.get(&deletes_tag(file));
                if deletes.is_some() || file.vector.is_none() {
                    return Ok((data.clone(), deletes.cloned()));
                }
                data.clone()
            }
            None => Entry { file: self.data_entry(&file.file).await?, added },
        };
        let deletes = self.deletes_entry(file, data.file.file_path()).await?;
        Ok((data, deletes.map(|file| Entry { file, added })))
    }
}
