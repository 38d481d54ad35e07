//! Finds the exports that manifests list, and whether each is complete.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use lakewright_catalog::records::Export;
use xxhash_rust::xxh3::xxh3_64;

use super::{Part, listing};
use crate::delivery::manifest::{Manifest, is_in_period, is_within};
use crate::delivery::names::folder_of;

/// Copying a folder can make a part newer than its manifest by this many microseconds.
const COPY_TIME: i64 = 15 * 60 * 1_000_000;

/// One version of a period.
#[derive(Clone, Debug, Default)]
pub struct Candidate {
    /// The path of its first file, which names it.
    pub name: String,
    /// Its entry in the ledger.
    pub export: Export,
    /// Its files, or none if some are missing.
    pub parts: Vec<Part>,
    /// The manifest that lists them.
    pub manifest: Option<Arc<Manifest>>,
    /// Why the period's latest version cannot be read yet. This may be an earlier one.
    pub awaits: Option<String>,
}

/// The manifests among some files.
#[derive(Clone, Debug, Default)]
pub struct Manifests {
    /// Each with its modification time.
    all: Vec<(Arc<Manifest>, i64)>,
    extents: BTreeSet<(String, String)>,
    /// The paths of the files that are only named like manifests.
    invalid: Vec<String>,
}

impl Manifests {
    /// Adds one with its modification time.
    pub fn add(&mut self, manifest: Arc<Manifest>, modified: i64) {
        self.extents.insert(manifest.extent());
        self.all.push((manifest, modified));
    }

    /// Adds a file that is named like one, but could not be parsed.
    pub fn add_invalid(&mut self, path: &str) {
        self.invalid.push(path.to_owned());
    }

    /// Returns a message about each period whose current manifest could not be parsed.
    pub fn faults(&self) -> impl Iterator<Item = String> + '_ {
        let is_current =
            |path: &&String| self.all.iter().any(|listed| listed.0.is_succeeded_by(path));
        self.invalid.iter().filter(is_current).map(|path| {
            format!("skipped {path}: it is damaged or lists no files, so its period keeps its rows")
        })
    }

    /// Returns whether there are none.
    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Returns whether both answer [`Self::governs`] alike.
    pub fn govern_as(&self, other: &Self) -> bool {
        self.extents == other.extents
    }

    /// Returns whether a file is read only if a manifest lists it.
    pub fn governs(&self, path: &str) -> bool {
        self.extents.iter().any(|extent| is_within(extent, path))
    }

    /// Returns whether a file is not data, but belongs to an export.
    pub fn is_accompanied_by(&self, path: &str) -> bool {
        // Every version has the same artifacts.
        let mut ends = self.all.first().into_iter().chain(self.all.last());
        ends.any(|(manifest, _)| Manifest::is_named(path) || manifest.is_artifact(path))
    }

    /// Returns the first of the `parts` whose period has no manifest.
    pub fn orphan<'a>(&self, mut parts: impl Iterator<Item = &'a Part>) -> Option<&'a Part> {
        let folders: BTreeSet<&str> =
            self.all.iter().map(|(manifest, _)| manifest.folder.as_str()).collect();
        parts.find(|part| {
            let part_folder = folder_of(&part.name);
            !folders.contains(part_folder)
                && !folders.contains(folder_of(part_folder.trim_end_matches('/')))
        })
    }

    /// Returns the latest version of each period that has all of its files among `parts`.
    pub fn exports(&self, parts: &[Part]) -> Vec<Candidate> {
        let listed: HashMap<&str, &Part> = parts.iter().map(|p| (p.name.as_str(), p)).collect();
        let mut periods = BTreeMap::<&str, Vec<&(Arc<Manifest>, i64)>>::new();
        for listed in &self.all {
            periods.entry(&listed.0.series).or_default().push(listed);
        }
        let latest = |mut versions: Vec<&(Arc<Manifest>, i64)>| {
            versions
                .sort_by_key(|(manifest, modified)| (manifest.time, !manifest.is_copy, *modified));
            let mut all =
                versions.into_iter().rev().map(|(manifest, at)| version(manifest, *at, &listed));
            let newest = all.next()?;
            if newest.awaits.is_none() {
                return Some(newest);
            }
            Some(match all.find(|earlier| earlier.awaits.is_none()) {
                Some(earlier) => Candidate { awaits: newest.awaits, ..earlier },
                None => newest,
            })
        };
        periods.into_values().filter_map(latest).collect()
    }
}

fn version(manifest: &Arc<Manifest>, written: i64, listed: &HashMap<&str, &Part>) -> Candidate {
    let Manifest { folder, version, .. } = &**manifest;
    let mut parts = Vec::new();
    let mut awaits = None;
    for file in &manifest.files {
        let path = format!("{folder}{version}{file}");
        // A download or an upload may have lost its folders.
        let is_flat = !is_in_period(&path);
        let beside = || listed.get(format!("{folder}{file}").as_str()).filter(|_| is_flat);
        match listed.get(path.as_str()).or_else(beside) {
            Some(part) => parts.push(Part::clone(part)),
            None => drop(awaits.get_or_insert(format!("its manifest lists the missing {path}"))),
        }
    }
    // An export that overwrites a longer one empties the files at its end, and no others.
    let may_be_empty =
        |at: usize| version.is_empty() && at > 0 && parts[at..].iter().all(|part| part.size == 0);
    if let Some(at) = (0..parts.len()).find(|at| parts[*at].size == 0 && !may_be_empty(*at)) {
        awaits.get_or_insert(format!("its manifest lists {}, which has no bytes", parts[at].name));
    }
    let name = match parts.first().filter(|_| awaits.is_none()) {
        Some(first) => first.name.clone(),
        None => format!("{folder}{version}{}", manifest.files[0]),
    };
    parts.retain(|_| awaits.is_none());
    let export = Export {
        series: manifest.series.clone(),
        version: manifest.hash,
        listing: listing(&parts) ^ xxh3_64(version.as_bytes()),
        time: manifest.time.unwrap_or(written),
        modified: parts.iter().map(|part| part.modified).max().unwrap_or_default(),
    };
    Candidate { name, export, parts, manifest: Some(Arc::clone(manifest)), awaits }
}

impl Candidate {
    /// Returns why the export is incomplete if it has this many records.
    pub fn count_fault(&self, records: u64) -> Option<String> {
        let stated = self.manifest.as_ref()?.rows.filter(|rows| *rows != records)?;
        Some(format!("it has {records} records, but its manifest states {stated}"))
    }

    /// Returns whether some parts may be of the next version, which overwrites them in place.
    pub(super) fn is_being_overwritten(&self, current: Option<&Export>) -> bool {
        let Export { version, time, modified, .. } = self.export;
        let is_in_place =
            self.manifest.as_ref().is_some_and(|manifest| manifest.version.is_empty());
        let has_old_part = |old: &Export| self.parts.iter().any(|p| p.modified <= old.modified);
        is_in_place
            && modified > time
            && (modified - time > COPY_TIME
                || current.is_some_and(|old| {
                    (old.version, old.time) == (version, time) || has_old_part(old)
                }))
    }
}
