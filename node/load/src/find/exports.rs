//! Reduces the files of an AWS cost report to the current version of each period.

use std::collections::HashMap;
use std::path::Path;
use std::sync::Arc;

use lakewright_connector::delivery::exports::{Manifests, Part};
use lakewright_connector::delivery::manifest::{MAX_MANIFEST_BYTES, Manifest};

use super::LocalFile;

/// Describes a file that has this path.
fn part(file: &LocalFile, name: &str) -> Part {
    let size = file.path.as_deref().and_then(|path| path.metadata().ok()).map_or(0, |m| m.len());
    Part { name: name.to_owned(), size, modified: file.origin.modified_us, mark: file.hash }
}

/// Returns a file's folder on the client, with a final `/`.
pub(crate) fn folder_of(file: &LocalFile) -> &str {
    let path = &file.origin.real_path;
    &path[..path.rfind('/').map_or(0, |at| at + 1)]
}

fn manifest(file: &LocalFile) -> Option<Manifest> {
    let is_small = |path: &&Path| path.metadata().is_ok_and(|m| m.len() <= MAX_MANIFEST_BYTES);
    let path = file.path.as_deref().filter(|_| Manifest::is_named(&file.origin.path));
    Manifest::parse(&file.origin.path, &std::fs::read(path.filter(is_small)?).ok()?)
}

/// Removes the manifests and the files that they do not list. Returns the warnings.
pub(crate) fn select(files: &mut Vec<LocalFile>) -> Vec<String> {
    let mut manifests = Manifests::default();
    for file in files.iter() {
        match manifest(file) {
            Some(parsed) => manifests.add(Arc::new(parsed), file.origin.modified_us),
            None if Manifest::is_named(&file.origin.path) => {
                manifests.add_invalid(&file.origin.path)
            }
            None => {}
        }
    }
    let is_data = |file: &&LocalFile| {
        manifests.governs(&file.origin.path) && !manifests.is_accompanied_by(&file.origin.path)
    };
    let data = Vec::from_iter(files.iter().filter(is_data));
    let parts = Vec::from_iter(data.iter().map(|file| part(file, &file.origin.path)));
    if parts.is_empty() {
        return Vec::new();
    }
    let orphan = manifests.orphan(parts.iter());
    let orphan = orphan.map(|part| format!("skipped {}: its period has no manifest", part.name));
    let mut warnings = Vec::from_iter(orphan);
    let mut current = HashMap::new();
    warnings.extend(manifests.faults());
    for export in manifests.exports(&parts) {
        if let Some(why) = &export.awaits {
            warnings.push(format!("skipped the latest export of a period: {why}"));
        }
        let export = Arc::new(export);
        current.extend(export.parts.iter().map(|part| (part.name.clone(), Arc::clone(&export))));
    }
    files.retain_mut(|file| {
        let path = &file.origin.path;
        file.listed = current.get(path).cloned();
        file.listed.is_some() || !manifests.governs(path) && !manifests.is_accompanied_by(path)
    });
    warnings
}
