//! Reads and writes manifests and manifest lists. The Iceberg library encodes them in memory, so
//! that all requests go through the lake's store.

use std::sync::Arc;

use iceberg::io::FileIO;
use iceberg::spec::{
    DataContentType, DataFile, FormatVersion, Manifest, ManifestEntry, ManifestFile, ManifestList,
    ManifestListWriter, ManifestWriterBuilder,
};
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::integrity::embedded::Format;
use lakewright_storage::object::Store;

use crate::data::Writer;
use crate::days::partition_spec;
use crate::error::invalid;
use crate::layout::{MANIFEST_LIST, metadata_key};

const BUFFER: &str = "memory:/buffer";

/// A data or delete file in a manifest.
#[derive(Clone)]
pub(crate) struct Entry {
    pub(crate) file: DataFile,
    /// The ID and sequence number of the snapshot that added it.
    pub(crate) added: i64,
}

impl Entry {
    pub(crate) fn is_data(&self) -> bool {
        self.file.content_type() == DataContentType::Data
    }
}

pub(crate) async fn read_list(
    store: &Store,
    directory: &str,
    location: &str,
) -> Result<Vec<ManifestFile>> {
    let key = metadata_key(directory, location);
    let list = ManifestList::parse_with_version(&store.get(&key).await?, FormatVersion::V2);
    Ok(list.map_err(|e| StorageError::corrupt(key, e.to_string()))?.entries().to_vec())
}

/// Returns the live files of a manifest.
pub(crate) async fn read_manifest(
    store: &Store,
    directory: &str,
    manifest: &ManifestFile,
) -> Result<Vec<Entry>> {
    let key = metadata_key(directory, &manifest.manifest_path);
    let parsed = Manifest::parse_avro(&store.get(&key).await?);
    let parsed = parsed.map_err(|e| StorageError::corrupt(key, e.to_string()))?;
    let entry = |entry: &Arc<ManifestEntry>| Entry {
        file: entry.data_file().clone(),
        added: entry.snapshot_id().unwrap_or(manifest.added_snapshot_id),
    };
    Ok(parsed.entries().iter().filter(|entry| entry.is_alive()).map(entry).collect())
}

impl Writer<'_> {
    /// Writes a manifest of either data files or delete files.
    pub(crate) async fn write_manifest(
        &self,
        tag: &str,
        entries: Vec<Entry>,
        removed: Vec<Entry>,
    ) -> Result<ManifestFile> {
        let memory = FileIO::new_with_memory();
        let builder = ManifestWriterBuilder::new(
            memory.new_output(BUFFER).map_err(invalid)?,
            Some(self.snapshot),
            Arc::clone(&self.schema),
            partition_spec(&self.schema)?,
        );
        let is_data = entries.iter().chain(&removed).all(Entry::is_data);
        let mut writer = if is_data { builder.build_v2_data() } else { builder.build_v2_deletes() };
        for Entry { file, added } in entries {
            let result = match added == self.snapshot {
                true => writer.add_file(file, added),
                false => writer.add_existing_file(file, added, added, Some(added)),
            };
            result.map_err(invalid)?;
        }
        for Entry { file, added } in removed {
            writer.add_delete_file(file, added, Some(added)).map_err(invalid)?;
        }
        let mut manifest = writer.write_manifest_file().await.map_err(invalid)?;
        (manifest.manifest_path, manifest.manifest_length) =
            self.upload(&memory, &format!(".{tag}.avro")).await?;
        Ok(manifest)
    }

    /// Writes the manifest list and returns its URL.
    pub(crate) async fn write_list(
        &self,
        parent: Option<i64>,
        manifests: Vec<ManifestFile>,
    ) -> Result<String> {
        let memory = FileIO::new_with_memory();
        let output = memory.new_output(BUFFER).map_err(invalid)?;
        let output = output.writer().await.map_err(invalid)?;
        let mut writer = ManifestListWriter::v2(output, self.snapshot, parent, self.snapshot);
        writer.add_manifests(manifests.into_iter()).map_err(invalid)?;
        writer.close().await.map_err(invalid)?;
        Ok(self.upload(&memory, MANIFEST_LIST).await?.0)
    }

    /// Returns the URL and the size of the object.
    async fn upload(&self, memory: &FileIO, suffix: &str) -> Result<(String, i64)> {
        let input = memory.new_input(BUFFER).map_err(invalid)?;
        let key = self.names.metadata(suffix);
        let bytes = input.read().await.map_err(invalid)?;
        let bytes = Format::Avro.seal(bytes.to_vec()).map_err(invalid)?;
        let size = bytes.len() as i64;
        self.store.put(&key, bytes.into()).await?;
        Ok((self.store.location(&key), size))
    }
}
