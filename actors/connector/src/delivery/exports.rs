//! Groups files into exports, each of which replaces a slice, and decides which of them are new.

mod doubts;
mod timeline;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use lakewright_catalog::records::{Export, Slice};
use xxhash_rust::xxh3::xxh3_64;

pub use self::doubts::{is_moved, is_part, out_of_order, Surroundings, SAME_DATE};
pub use self::timeline::dates_of;
use super::dates::Dated;
use super::ledger::{Delivered, Ledger};
use super::manifest::{is_within, share_period, Manifest};
use super::names::{natural_order, without_number};

/// Copying a folder can make a part newer than its manifest by this many microseconds.
const COPY_TIME: i64 = 15 * 60 * 1_000_000;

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

impl Part {
    /// Returns whether a folder has delivered it by itself, before the table had a slice.
    fn precedes_slice(&self, ledger: &Ledger, door: Door) -> bool {
        ledger.last_of(&self.name).is_some_and(|old| {
            let is_same = old.file.size == self.size && self.modified < old.arrived;
            let is_read = !old.is_loaded && !old.is_held && old.arrived >= door.repeats_before;
            old.file.export.is_none() && is_same && is_read
        })
    }
}

/// An export that the ledger may not have.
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

/// What to do with a [`Candidate`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Standing {
    /// It replaces its slice.
    New,
    /// It has been delivered.
    Known,
    /// The table has a later version.
    Outdated,
    /// It is still being written, for this reason.
    Incomplete(String),
}

/// Who delivers an export.
#[derive(Clone, Copy, Debug, Default)]
pub struct Door {
    /// Whether it is a load, which also brings back an export that was undone.
    pub is_load: bool,
    /// The latest version is read again if it arrived before this time.
    pub repeats_before: i64,
}

/// The end of an export that a reader has delivered.
#[derive(Clone, Debug)]
pub struct Finished {
    /// Its name.
    pub name: String,
    /// Its entry in the ledger.
    pub export: Export,
    /// Whether a manifest lists its files.
    pub is_listed: bool,
    /// Why it must not replace its slice without a decision.
    pub fault: Option<String>,
    /// Whether a file changed meanwhile, so that the records may be of two versions.
    pub has_changed: bool,
}

/// Combines hashes. Those of its files give the version of an export without a manifest.
pub fn hash_of(values: impl Iterator<Item = u64>) -> u64 {
    xxh3_64(&Vec::from_iter(values.flat_map(u64::to_le_bytes)))
}

fn folder_of(path: &str) -> &str {
    &path[..path.rfind('/').map_or(0, |at| at + 1)]
}

fn listing(parts: &[Part]) -> u64 {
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

/// Returns whether an export is a single file, which no date groups with others.
pub fn is_undated(export: &Export, name: &str) -> bool {
    share_series(&export.series, &name[folder_of(name).len()..])
}

/// Returns the date in a file's name, or else in that of its own folder.
fn date_of(path: &str) -> Option<Dated> {
    Dated::of(&path[folder_of(path).len()..]).or_else(|| Dated::of(own_folder(path)))
}

/// Returns the name of a file's folder. Nested folders such as `2026/02/04` are one name.
pub fn own_folder(path: &str) -> &str {
    let folder = folder_of(path).trim_end_matches('/');
    let is_number = |name: &&str| !name.is_empty() && name.bytes().all(|b| b.is_ascii_digit());
    let numbers = Vec::from_iter(folder.rsplit('/').take(3).take_while(is_number));
    match numbers.iter().rposition(|name| name.len() == "2026".len()) {
        Some(year) => &folder[folder.len() - numbers[..=year].join("/").len()..],
        None => &folder[folder_of(folder).len()..],
    }
}

/// Returns whether a path has a later date than another, in any way of reading them.
pub fn may_be_later(path: &str, other: &str) -> bool {
    let dates = date_outside_partitions(path).zip(date_outside_partitions(other));
    dates.is_some_and(|(own, other)| own.may_follow(&other))
}

fn without_partitions(path: &str) -> String {
    Vec::from_iter(path.split('/').filter(|name| !name.contains('='))).join("/")
}

/// Returns the date in a path. That of a partition folder describes records, and not the export.
fn date_outside_partitions(path: &str) -> Option<Dated> {
    Dated::of(&without_partitions(path))
}

/// Returns whether a file's name or that of its own folder has a date.
pub fn has_date(path: &str) -> bool {
    date_of(path).is_some()
}

/// Groups files that have no manifest. Their paths follow `root`.
pub fn by_slice(slice: Slice, root: &str, mut parts: Vec<Part>) -> Vec<Candidate> {
    parts.sort_by_cached_key(|part| natural_order(&part.name));
    let mut all = BTreeMap::<String, Vec<Part>>::new();
    for part in parts {
        let folder = folder_of(&part.name);
        let day = |date: Dated| format!("{:?}{}", date.days.iter().flatten().next(), date.time);
        let series = match (slice, date_of(&part.name)) {
            (Slice::Table, _) => {
                format!("{root}{}", date_outside_partitions(&part.name).map_or("*".into(), day))
            }
            (Slice::Folder, _) => format!("{root}{folder}"),
            // The parts of one export share values, and must not replace each other.
            (Slice::Column(_), Some(date)) => format!("{root}{folder}{}", day(date)),
            _ => format!("{root}{}", part.name),
        };
        all.entry(series).or_default().push(part);
    }
    let candidate = |(series, parts): (String, Vec<Part>)| {
        let modified = parts.iter().map(|part| part.modified).max().unwrap_or_default();
        let export =
            Export { series, version: 0, listing: listing(&parts), time: modified, modified };
        Candidate { name: parts[0].name.clone(), export, parts, ..Candidate::default() }
    };
    all.into_iter().map(candidate).collect()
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
        let is_current = |path: &&String| self.all.iter().any(|own| own.0.is_succeeded_by(path));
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
        let folders: BTreeSet<&str> = self.all.iter().map(|(own, _)| own.folder.as_str()).collect();
        parts.find(|part| {
            let own = folder_of(&part.name);
            !folders.contains(own) && !folders.contains(folder_of(own.trim_end_matches('/')))
        })
    }

    /// Returns the latest version of each period that has all of its files among `parts`.
    pub fn exports(&self, parts: &[Part]) -> Vec<Candidate> {
        let listed: HashMap<&str, &Part> = parts.iter().map(|p| (p.name.as_str(), p)).collect();
        let mut periods = BTreeMap::<&str, Vec<&(Arc<Manifest>, i64)>>::new();
        for own in &self.all {
            periods.entry(&own.0.series).or_default().push(own);
        }
        let latest = |mut versions: Vec<&(Arc<Manifest>, i64)>| {
            versions.sort_by_key(|(own, modified)| (own.time, !own.is_copy, *modified));
            let mut all = versions.into_iter().rev().map(|(own, at)| version(own, *at, &listed));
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
    let (mut parts, mut awaits) = (Vec::new(), None);
    for file in &manifest.files {
        let path = format!("{folder}{version}{file}");
        // A download or an upload may have lost its folders.
        let is_flat = !super::manifest::is_in_period(&path);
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
    fn is_being_overwritten(&self, current: Option<&Export>) -> bool {
        let Export { version, time, modified, .. } = self.export;
        let is_in_place = self.manifest.as_ref().is_some_and(|own| own.version.is_empty());
        let has_old_part = |old: &Export| self.parts.iter().any(|p| p.modified <= old.modified);
        is_in_place
            && modified > time
            && (modified - time > COPY_TIME
                || current.is_some_and(|old| {
                    (old.version, old.time) == (version, time) || has_old_part(old)
                }))
    }

    /// Returns whether its files were delivered one by one, before the table had a slice.
    fn precedes_slice(&self, ledger: &Ledger, door: Door) -> bool {
        let is_delivered = |part: &Part| part.precedes_slice(ledger, door);
        self.manifest.is_none() && !door.is_load && self.parts.iter().all(is_delivered)
    }

    /// Decides what to do. Without a manifest, a `version` of 0 stands for unknown content.
    pub fn standing(&self, slice: Slice, ledger: &Ledger, door: Door) -> Standing {
        if self.parts.is_empty() {
            return Standing::Incomplete(self.awaits.clone().unwrap_or_default());
        }
        let (new, earlier) = (&self.export, ledger.exports(&self.export.series));
        let current = earlier.iter().rfind(|(_, old)| !old.is_withdrawn);
        let is_same = |old: &Export| {
            old.listing == new.listing || self.manifest.is_none() && old.version == new.version
        };
        let is_recent = |old: &Delivered| old.arrived >= door.repeats_before;
        // A folder does not bring back an export that was replaced, undone or held.
        let is_left_out = |(own, old): &(&Export, &Delivered)| {
            let is_unchanged = match self.manifest {
                Some(_) => (own.listing, own.version) == (new.listing, new.version),
                None => own.listing == new.listing || !old.is_replaced && is_same(own),
            };
            !door.is_load && old.is_withdrawn && !old.is_loaded && is_unchanged && is_recent(old)
        };
        if current.is_some_and(|(own, old)| is_same(own) && is_recent(old))
            || earlier.iter().any(is_left_out)
            || earlier.is_empty() && self.precedes_slice(ledger, door)
        {
            return Standing::Known;
        }
        let current = current.map(|(own, _)| *own);
        if current.is_some_and(is_same) {
            return Standing::New;
        }
        // A file or folder may return to an earlier state, whereas a report only moves on.
        let is_unique = match &self.manifest {
            Some(manifest) => manifest.has_id,
            None if slice == Slice::Table => date_outside_partitions(&self.name).is_some(),
            None => matches!(slice, Slice::Column(_)),
        };
        let was_replaced = |(own, old): &(&Export, &Delivered)| {
            is_unique && old.is_replaced && own.version == new.version
        };
        let is_other = current.is_none_or(|old| old.version != new.version);
        let is_earlier = current.is_some_and(|old| new.time != 0 && new.time < old.time);
        if is_other && (earlier.iter().any(was_replaced) || self.manifest.is_some() && is_earlier) {
            return Standing::Outdated;
        }
        match self.is_being_overwritten(current) {
            true => Standing::Incomplete("some of its files are newer than its manifest".into()),
            false => Standing::New,
        }
    }
}
