//! The files whose records are in a table, however they arrived.

use std::collections::{HashMap, HashSet};

use lakewright_catalog::records::{Export, LoadedFile, RecordSet};
use sha2::{Digest as _, Sha256};

use super::dates::Dated;
use super::exports::share_series;
use super::names::{file_name, is_same_series, kinship, natural_order, stem, without_number};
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
    name: String,
    /// The records of the listed files outside its series.
    since: RecordSet,
}

impl Place {
    /// Makes the file yield to the later ones among some of the unlisted `files`.
    pub fn include(&mut self, files: Vec<Delivered>, now: i64) {
        let Some(Unlisted { name, since, .. }) = &self.unlisted else { return };
        if let Some(found) = Ledger::new(files).place(name, false, now) {
            self.later = found.later.with(since).with(&self.later);
            self.before = found.before;
        }
    }

    /// Returns the records that the file never overwrites.
    pub fn yields_to(&self) -> RecordSet {
        self.later.clone().with(&self.withdrawn)
    }
}

/// How a file relates to one with its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Likeness {
    /// It repeats at least half of that file's records.
    Edited,
    /// It does so too, but equals a version that the other file has corrected.
    Outdated,
    /// It has mostly other records.
    Different,
}

/// An earlier file with the same name, whose rows have other keys than those of a new one.
#[derive(Clone, Debug)]
pub struct Namesake {
    /// Its records.
    pub records: RecordSet,
    /// How the new file relates to it.
    pub likeness: Likeness,
}

/// A table's files that are in effect, in order of arrival.
#[derive(Clone, Default)]
pub struct Ledger {
    files: Vec<Delivered>,
    /// The locations whose last version is not in effect.
    pub withdrawn: HashSet<String>,
    /// The records of the files that the ledger no longer has.
    pub forgotten: RecordSet,
    /// The time since which it has all files, in microseconds.
    pub complete_from: i64,
    /// The files that are not in effect.
    inactive: Vec<(Delivered, Option<Dated>)>,
    by_file_name: HashMap<String, Vec<usize>>,
    by_series: HashMap<String, Vec<(usize, Dated)>>,
    by_name: HashMap<String, usize>,
    by_location: HashMap<String, usize>,
    by_size: HashMap<u64, Vec<usize>>,
    by_record: HashMap<u32, Vec<usize>>,
    /// The files of exports, by the last name in their series.
    by_export: HashMap<String, Vec<Delivered>>,
    /// The index in `inactive` of each name whose last version is there.
    last_inactive: HashMap<String, usize>,
}

fn last<T>(all: Option<&Vec<T>>) -> impl Iterator<Item = &T> {
    all.into_iter().flatten().rev().take(COMPARED)
}

fn own_name(name: &str) -> &str {
    file_name(without_number(name))
}

fn series_end(series: &str) -> &str {
    series.trim_end_matches('/').rsplit('/').next().unwrap_or(series)
}

fn records(files: &[&Delivered]) -> RecordSet {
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

    /// Returns the files of all exports in a series, oldest first. Some may be withdrawn.
    pub fn exports(&self, series: &str) -> Vec<(&Export, &Delivered)> {
        let all = self.by_export.get(series_end(series)).into_iter().flatten();
        let all = all.filter_map(|own| Some((own.file.export.as_deref()?, own)));
        all.filter(|(export, _)| share_series(&export.series, series)).collect()
    }

    /// Returns a file unless it has a later version.
    fn current(&self, at: usize) -> Option<&Delivered> {
        self.files.get(at).filter(|own| self.by_location.get(&own.file.name) == Some(&at))
    }

    /// Returns the files of a size.
    pub fn of_size(&self, size: u64) -> impl Iterator<Item = &Delivered> {
        last(self.by_size.get(&size)).filter_map(|at| self.current(*at))
    }

    fn series(&self, name: &str) -> Vec<&Dated> {
        last(self.by_series.get(name)).map(|(_, date)| date).collect()
    }

    /// Orders files that arrive together.
    pub fn order(&self, files: &[Listed<'_>]) -> Order {
        order(files, |series| self.series(series))
    }

    /// Returns the file with this content that is most likely the original, among the loaded ones
    /// or among the others.
    pub fn twin(&self, name: &str, file: &LoadedFile, is_loaded: bool) -> Option<&Delivered> {
        let content = Some(file.content?);
        self.of_size(file.size)
            .filter(|old| old.is_loaded == is_loaded && old.file.content == content)
            .min_by_key(|old| kinship(name, &old.name))
    }

    /// Returns whether a record with this hash is in some file's sample.
    pub fn samples(&self, hash: u32) -> bool {
        self.by_record.contains_key(&hash)
    }

    /// Returns the last file of which these `hashes` repeat most of the sample.
    pub fn repeated(&self, hashes: &HashSet<u32>) -> Option<&Delivered> {
        let mut shared = HashMap::<usize, usize>::new();
        for at in hashes.iter().flat_map(|hash| last(self.by_record.get(hash))) {
            *shared.entry(*at).or_default() += 1;
        }
        shared.retain(|at, count| {
            *count > 1 && self.current(*at).is_some_and(|old| *count * 2 > old.file.sample.len())
        });
        shared.keys().max().map(|at| &self.files[*at])
    }

    /// Returns whether all versions at a location have given way to another file with their name.
    pub fn is_corrected(&self, location: &str, name: &str) -> bool {
        self.withdrawn.contains(location)
            && !self.by_location.contains_key(location)
            && self.by_file_name.contains_key(own_name(name))
    }

    /// Returns the file that a keyless one with these `hashes` may be a new version of.
    /// `has_path` returns whether a file with its name can also have its path.
    pub fn namesake(
        &self,
        name: &str,
        file: &LoadedFile,
        hashes: &HashSet<u32>,
        has_path: impl Fn(&Delivered) -> bool,
    ) -> Option<Namesake> {
        let is_own = |old: &Delivered| old.file.name == file.name;
        let is_equal = |old: &Delivered| file.content.is_some() && old.file.content == file.content;
        let is_repeated = |old: &Delivered| {
            let shared = old.file.sample.iter().filter(|hash| hashes.contains(&(**hash as u32)));
            !old.file.sample.is_empty() && 2 * shared.count() >= old.file.sample.len()
        };
        let versions =
            || last(self.by_file_name.get(own_name(name))).filter(|at| has_path(&self.files[**at]));
        let current = versions().filter_map(|at| self.current(*at));
        let old =
            current.min_by_key(|old| (!is_repeated(old), old.file.size == 0, !is_own(old)))?;
        // A folder has only the appended part of a file whose start was loaded.
        let mut parts: Vec<&Delivered> = versions().map(|at| &self.files[*at]).collect();
        parts.retain(|of| {
            !is_own(of) && (of.file.name == old.file.name || !of.is_loaded && of.file.size == 0)
        });
        let was_corrected = self.inactive.iter().any(|(was, _)| {
            is_equal(was) && own_name(&was.name) == own_name(name) && was.arrived < old.arrived
        });
        let likeness = match (is_repeated(old), was_corrected) {
            (true, false) => Likeness::Edited,
            (true, true) => Likeness::Outdated,
            (false, _) => Likeness::Different,
        };
        (!parts.is_empty() && !is_equal(old))
            .then(|| Namesake { records: records(&parts), likeness })
    }

    /// Returns the files of a series with later dates, the last arrival first. Some may be withdrawn.
    fn later(&self, own: &Dated, now: i64) -> Vec<&Delivered> {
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

    /// Returns the records of the files that have later dates than this name.
    pub fn later_records(&self, name: &str, now: i64) -> RecordSet {
        Dated::of(name).map(|own| records(&self.later(&own, now))).unwrap_or_default()
    }

    /// Returns false if a listed series continues with a day after all unlisted files arrived.
    fn may_have_forgotten_later(&self, own: &Dated, is_late: bool) -> bool {
        let continues =
            self.by_series.contains_key(&own.series) && own.is_after(self.complete_from);
        !self.forgotten.is_empty() && (is_late || !continues)
    }

    /// Returns the place of a file that arrives `now`, unless it is the last of its series.
    /// `is_rewritten` is false if the file has only grown, or is unchanged.
    pub fn place(&self, name: &str, is_rewritten: bool, now: i64) -> Option<Place> {
        let (date, mut newer) = (Dated::of(name), Vec::<&Delivered>::new());
        let (withdrawn, later): (Vec<&Delivered>, Vec<&Delivered>) =
            date.iter().flat_map(|own| self.later(own, now)).partition(|file| file.is_withdrawn);
        let previous = self.named(name).filter(|_| is_rewritten);
        if previous.is_some() {
            newer.extend(self.files.iter().skip_while(|other| other.name != name));
            newer.retain(|other| other.name != name && !other.records.is_empty());
        }
        let series = date.as_ref().map(|own| own.series.clone());
        let is_outside =
            |other: &&Delivered| Dated::of(&other.name).map(|own| own.series) != series;
        let unrelated_since = |time: Option<i64>| {
            let after = self.files.iter().filter(|other| time.is_some_and(|at| other.arrived > at));
            records(&Vec::from_iter(after.filter(is_outside)))
        };
        if later.is_empty() {
            // A higher number can also count parts or start again, so it protects less than a date.
            newer.retain(|other| {
                date.is_none()
                    && is_same_series(&other.name, name)
                    && natural_order(stem(&other.name).text) > natural_order(stem(name).text)
            });
        } else {
            // The dates decide within the series.
            newer.retain(is_outside);
        }
        // An undone file with a mistaken date in the future does not make its successors late.
        let undone = withdrawn.iter().map(|file| file.arrived);
        let undone = undone.filter(|at| date.as_ref().is_some_and(|own| !own.is_after(*at))).min();
        let unlisted = date
            .filter(|own| self.may_have_forgotten_later(own, !later.is_empty()))
            .map(|_| Unlisted {
                records: self.forgotten.clone(),
                name: name.to_owned(),
                since: unrelated_since(Some(i64::MIN)),
            });
        let before = later.first().or(newer.last()).or(withdrawn.first());
        (before.is_some() || unlisted.is_some()).then(|| Place {
            before: before.map(|file| file.name.clone()).unwrap_or_default(),
            withdrawn: records(&withdrawn).with(&unrelated_since(undone)),
            later: records(&later).with(&unrelated_since(later.last().map(|file| file.arrived))),
            unlisted,
            previous: records(previous.as_slice()),
            newer: records(&newer),
        })
    }
}
