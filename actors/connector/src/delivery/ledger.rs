//! The files whose records are in a table, however they arrived.

use std::collections::{HashMap, HashSet};

use lakewright_catalog::records::{Export, LoadedFile, RecordSet};
use sha2::{Digest as _, Sha256};

use super::dates::Dated;
use super::exports::share_series;
use super::names::{file_name, without_number};
use super::order::{order, Listed, Order, Readings};

/// A new file is compared with this many of the last files that resemble it.
const COMPARED: usize = 1_000;
/// After this many microseconds, a date without a year may be that of the year before.
const HALF_YEAR: i64 = 183 * 86_400_000_000;

/// Identifies a file's records by the XXH3 hash of its bytes and by its partition folders.
pub fn content_id(hash: u64, partitions: &str) -> u64 {
    let folders = Sha256::digest(partitions.trim_end_matches('/'));
    hash ^ folders.iter().take(8).fold(0, |all: u64, byte| (all << 8) | u64::from(*byte))
}

/// One version of a file, with the parts that were appended to it.
#[derive(Clone, Debug, Default)]
pub struct Delivered {
    /// Its path in a watched folder, or the name of a loaded file.
    pub name: String,
    /// Its content, and its name in the locations of its records.
    pub file: LoadedFile,
    /// Its records, even if they are withdrawn.
    pub records: RecordSet,
    /// When it arrived, in microseconds.
    pub arrived: i64,
    /// Whether it was loaded or uploaded.
    pub is_loaded: bool,
    /// Whether it is undone, held, skipped or replaced.
    pub is_withdrawn: bool,
    /// Whether a later delivery has withdrawn it.
    pub is_replaced: bool,
    /// Whether it awaits a decision.
    pub is_held: bool,
}

/// The place of a file that arrives after a later one of its series.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Place {
    /// The name of a later file.
    pub before: String,
    /// The records of files with later dates and of unrelated ones since, which it never overwrites.
    pub later: RecordSet,
    /// The records of later files that are undone or held, and of unrelated ones since.
    pub withdrawn: RecordSet,
    /// The records of its previous version, if it has one.
    pub previous: RecordSet,
    /// The records that it overwrites only where it differs from that version.
    pub newer: RecordSet,
    /// Set if a later file may have left the ledger.
    pub unlisted: Option<Unlisted>,
}

/// The files that the ledger no longer has. Only Bronze has their names.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unlisted {
    /// Their records.
    pub records: RecordSet,
    /// The name of the new file.
    pub(super) name: String,
    /// The records of the listed files outside its series.
    pub(super) since: RecordSet,
}

impl Place {
    /// Returns the records that the file never overwrites.
    pub fn yields_to(&self) -> RecordSet {
        self.later.clone().with(&self.withdrawn)
    }
}

/// A table's files that are in effect, in order of arrival.
#[derive(Clone, Default)]
pub struct Ledger {
    pub(super) files: Vec<Delivered>,
    /// The locations whose last version is not in effect.
    pub withdrawn: HashSet<String>,
    /// The records of the files that the ledger no longer has.
    pub forgotten: RecordSet,
    /// The time since which it has all files, in microseconds.
    pub complete_from: i64,
    /// The files that are not in effect.
    pub(super) inactive: Vec<(Delivered, Option<Dated>)>,
    pub(super) by_file_name: HashMap<String, Vec<usize>>,
    pub(super) by_series: HashMap<String, Vec<(usize, Dated)>>,
    by_name: HashMap<String, usize>,
    pub(super) by_location: HashMap<String, usize>,
    pub(super) by_size: HashMap<u64, Vec<usize>>,
    pub(super) by_record: HashMap<u32, Vec<usize>>,
    /// The files of exports, by the last name in their series.
    by_export: HashMap<String, Vec<Delivered>>,
    /// The index in `inactive` of each name whose last version is there.
    last_inactive: HashMap<String, usize>,
}

pub(super) fn last<T>(all: Option<&Vec<T>>) -> impl Iterator<Item = &T> {
    all.into_iter().flatten().rev().take(COMPARED)
}

pub(super) fn own_name(name: &str) -> &str {
    file_name(without_number(name))
}

pub(super) fn series_end(series: &str) -> &str {
    series.trim_end_matches('/').rsplit('/').next().unwrap_or(series)
}

pub(super) fn records(files: &[&Delivered]) -> RecordSet {
    files.iter().fold(RecordSet::default(), |all, file| all.with(&file.records))
}

impl Ledger {
    /// Creates the ledger of these files, oldest first.
    pub fn new(files: Vec<Delivered>) -> Self {
        let mut ledger = Self::default();
        for own in files {
            if let Some(export) = &own.file.export {
                let versions = ledger.by_export.entry(series_end(&export.series).to_owned());
                versions.or_default().push(own.clone());
                if own.records.is_empty() {
                    continue;
                }
            }
            ledger.last_inactive.remove(&own.name);
            if own.is_withdrawn {
                ledger.last_inactive.insert(own.name.clone(), ledger.inactive.len());
                ledger.withdrawn.insert(own.file.name.clone());
                let date = Dated::of(&own.name);
                ledger.inactive.push((own, date));
                continue;
            }
            let at = ledger.files.len();
            if let Some(date) = Dated::of(&own.name) {
                ledger.by_series.entry(date.series.clone()).or_default().push((at, date));
            }
            ledger.withdrawn.remove(&own.file.name);
            ledger.by_name.insert(own.name.clone(), at);
            ledger.by_file_name.entry(own_name(&own.name).to_owned()).or_default().push(at);
            ledger.add(own);
        }
        ledger
    }

    /// Adds the content of one of the files that arrive together. Their order is already settled.
    pub fn add(&mut self, own: Delivered) {
        let at = self.files.len();
        self.by_location.insert(own.file.name.clone(), at);
        self.by_size.entry(own.file.size).or_default().push(at);
        for hash in &own.file.sample {
            self.by_record.entry(*hash as u32).or_default().push(at);
        }
        self.files.push(own);
    }

    /// Returns the files.
    pub fn files(&self) -> &[Delivered] {
        &self.files
    }

    /// Returns the last version of the file with this name.
    pub fn named(&self, name: &str) -> Option<&Delivered> {
        self.by_name.get(name).map(|at| &self.files[*at])
    }

    /// Like [`Self::named`], but the version need not be in effect.
    pub(super) fn last_of(&self, name: &str) -> Option<&Delivered> {
        self.last_inactive.get(name).map(|at| &self.inactive[*at].0).or_else(|| self.named(name))
    }

    /// Returns the files of all exports whose series end in the same name, oldest first.
    pub(super) fn namesakes(&self, series: &str) -> impl Iterator<Item = (&Export, &Delivered)> {
        let all = self.by_export.get(series_end(series)).into_iter().flatten();
        all.filter_map(|own| Some((own.file.export.as_deref()?, own)))
    }

    /// Returns the files of all exports in a series, oldest first. Some may be withdrawn.
    pub fn exports(&self, series: &str) -> Vec<(&Export, &Delivered)> {
        self.namesakes(series).filter(|(export, _)| share_series(&export.series, series)).collect()
    }

    fn series(&self, name: &str) -> Vec<&Dated> {
        last(self.by_series.get(name)).map(|(_, date)| date).collect()
    }

    /// Orders files that arrive together.
    pub fn order(&self, files: &[Listed<'_>]) -> Order {
        order(files, |series| self.series(series))
    }

    /// Returns the files of a series with later dates, the last arrival first. Some may be withdrawn.
    pub(super) fn later(&self, own: &Dated, now: i64) -> Vec<&Delivered> {
        let inactive = self.inactive.iter().filter_map(|(file, date)| Some((file, date.as_ref()?)));
        let active = self
            .by_series
            .get(&own.series)
            .into_iter()
            .flatten()
            .map(|(at, date)| (&self.files[*at], date));
        let readings = Readings::of(&[vec![own], self.series(&own.series)].concat());
        let later = inactive.chain(active).rev().filter(|(file, date)| {
            let is_recent = now.saturating_sub(file.arrived) < HALF_YEAR;
            (is_recent || !readings.recur()) && readings.is_later(date, own)
        });
        later.map(|(file, _)| file).collect()
    }

    /// Returns the files in effect that may be later, although their names are of another series.
    pub(super) fn later_in_other_series<'a>(
        &'a self,
        own: &'a Dated,
    ) -> impl Iterator<Item = &'a Delivered> {
        let others = self.by_series.values().flatten().filter(|(_, date)| !date.is_like(own));
        let later = others.filter(|(_, date)| date.may_follow(own));
        later.map(|(at, _)| &self.files[*at])
    }

    /// Returns the records of the files that may be later than an export, in any series. The name
    /// of an export can have a random part.
    pub fn records_after_export(&self, name: &str, now: i64) -> RecordSet {
        let others = |own: Dated| records(&Vec::from_iter(self.later_in_other_series(&own)));
        self.later_records(name, now).with(&Dated::of(name).map(others).unwrap_or_default())
    }

    /// Returns the records of the files that have later dates than this name.
    pub fn later_records(&self, name: &str, now: i64) -> RecordSet {
        Dated::of(name).map(|own| records(&self.later(&own, now))).unwrap_or_default()
    }
}
