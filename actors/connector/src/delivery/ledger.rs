//! The files that a table has received, however they arrived.

use lakewright_catalog::records::{Evidence, Export, LoadedFile, Question, RecordSet, Rule};
use lakewright_proto::RunId;
use lakewright_storage::clock::now_us;
use sha2::{Digest as _, Sha256};
use xxhash_rust::xxh3::xxh3_128;

use super::dates::Dated;
use super::effect;
use super::names::{folder_of, without_download};
use super::order::{Listed, Readings, Stamp, order};

/// A file is ordered against this many of the last files.
const COMPARED: usize = 2_000;
/// After this many microseconds, a date without a year may be that of the year before.
const HALF_YEAR: i64 = 183 * 86_400_000_000;

/// Identifies a file's records by the XXH3 hash of its bytes and by its partition folders.
pub fn content_id(hash: u64, partitions: &str) -> u64 {
    let folders = Sha256::digest(partitions.trim_end_matches('/'));
    hash ^ folders.iter().take(8).fold(0, |all: u64, byte| (all << 8) | u64::from(*byte))
}

/// One version of a file with the parts that were appended to it, or a folder's export.
#[derive(Clone, Debug, Default)]
pub struct Delivered {
    /// Its path in a watched folder, or the name of a loaded file.
    pub name: String,
    /// Its full path. An upload, and a file that release 1.1 has loaded, have only a name.
    pub path: String,
    /// Its content, and its name in the locations of its records.
    pub file: LoadedFile,
    /// Its records, even if they are withdrawn. They are unknown for a folder's older files.
    pub records: RecordSet,
    /// The number of its records.
    pub count: u64,
    /// When it arrived, in microseconds.
    pub arrived: i64,
    /// The ID under which it is undone or resolved, and that of its run.
    pub ids: Option<(RunId, RunId)>,
    /// Whether it was loaded or uploaded.
    pub is_loaded: bool,
    /// Whether it is undone, held, skipped or replaced.
    pub is_withdrawn: bool,
    /// Whether a later delivery has withdrawn it.
    pub is_replaced: bool,
    /// Whether that delivery has left the table's other files in effect.
    pub is_corrected: bool,
    /// Whether a user has named it as the file that the delivery replaces.
    pub has_substitute: bool,
    /// Set while it is held.
    pub question: Option<Question>,
}

impl Delivered {
    /// Returns whether it had this path, apart from the number of a repeated download. A bare name
    /// stands for any path that ends with it.
    pub fn has_path(&self, path: &str) -> bool {
        let name = |path: &str| without_download(&path[folder_of(path).len()..]);
        !path.is_empty()
            && name(&self.path) == name(path)
            && (folder_of(path).is_empty()
                || self.is_in(folder_of(path))
                || folder_of(&self.path).is_empty() && self.had_no_folder())
    }

    /// Returns whether it was directly in a folder, whose path ends with `/`.
    pub fn is_in(&self, folder: &str) -> bool {
        match folder_of(&self.path) {
            "" => !folder.is_empty() && self.has_hash_of(&format!("{folder}{}", self.path)),
            stored_folder => stored_folder == folder,
        }
    }

    /// Release 1.1 stored only the hash of a loaded file's path.
    fn has_hash_of(&self, path: &str) -> bool {
        self.file.source.is_empty()
            && self.file.path == format!("{:032x}", xxh3_128(path.as_bytes()))
    }

    /// Returns whether it had exactly this path.
    fn is_at(&self, path: &str) -> bool {
        !path.is_empty() && (self.path == path || self.has_hash_of(path))
    }

    fn had_no_folder(&self) -> bool {
        !self.file.source.is_empty() || self.file.path.is_empty() || self.has_hash_of(&self.path)
    }

    pub(super) fn export(&self) -> Option<&Export> {
        self.file.export.as_deref()
    }

    pub(super) fn evidence(&self) -> Option<&Evidence> {
        self.file.evidence.as_deref()
    }

    /// Returns whether it is held until the table's rule is confirmed.
    pub fn awaits_rule(&self) -> bool {
        self.question.as_ref().is_some_and(Question::is_about_rule)
    }
}

pub(super) fn records<'a>(files: impl IntoIterator<Item = &'a Delivered>) -> RecordSet {
    files.into_iter().fold(RecordSet::default(), |all, file| all.with(&file.records))
}

/// A table's deliveries, in order of arrival.
#[derive(Clone, Default)]
pub struct Ledger {
    files: Vec<Delivered>,
    /// The places of the last files.
    stamps: Vec<Stamp>,
    /// The indexes of [`Self::substituted`].
    substituted: Vec<usize>,
    /// The records of the files that the ledger no longer has.
    pub forgotten: RecordSet,
    /// The time at which it was read, in microseconds.
    pub(super) now: i64,
}

impl Ledger {
    /// Creates the ledger of these files, oldest first.
    pub fn new(mut files: Vec<Delivered>) -> Self {
        for old in files.iter_mut().filter(|old| !old.file.sample.is_empty()) {
            // Earlier releases kept only this sample.
            let records = old.file.sample.iter().map(|hash| *hash as u32).collect();
            old.file.evidence.get_or_insert(Box::new(Evidence { records, ..Evidence::default() }));
        }
        let last = &files[files.len().saturating_sub(COMPARED)..];
        let stamps = last.iter().map(|old| Stamp::of(&old.path)).collect();
        let is_last = |at: usize| {
            let was_applied = |later: &&Delivered| {
                !later.records.is_empty() && (!later.is_withdrawn || later.is_replaced)
            };
            !files[at + 1..].iter().filter(was_applied).any(|later| files[at].is_at(&later.path))
        };
        let substituted =
            (0..files.len()).filter(|at| files[*at].has_substitute && is_last(*at)).collect();
        Self { files, stamps, substituted, forgotten: RecordSet::default(), now: now_us() }
    }

    /// Returns all deliveries, including those that are withdrawn.
    pub fn all(&self) -> &[Delivered] {
        &self.files
    }

    /// Returns the deliveries that are in effect.
    pub fn files(&self) -> impl DoubleEndedIterator<Item = &Delivered> {
        self.files.iter().filter(|old| !old.is_withdrawn)
    }

    /// Returns the last file at a path if it has this content, and a file from elsewhere has taken its
    /// place. Reading it again would bring back the rows that were corrected.
    pub fn corrected(&self, path: &str, content: Option<u64>) -> Option<&Delivered> {
        let is_same = |old: &Delivered| old.is_corrected && old.file.content == content;
        if content.is_none() || !self.files.iter().any(is_same) {
            return None;
        }
        self.files.iter().rfind(|old| old.has_path(path)).filter(|last| is_same(last))
    }

    /// Returns the files that a user has replaced, and of which no later version has been applied.
    pub fn substituted(&self) -> impl DoubleEndedIterator<Item = &Delivered> {
        self.substituted.iter().map(|at| &self.files[*at])
    }

    /// Returns whether the file at a path is one of these.
    pub fn is_substituted(&self, path: &str) -> bool {
        self.substituted().any(|old| old.is_at(path))
    }

    /// Returns the question about a new version of such a file, which may have the rows that were
    /// corrected. It `extends` the file at a location if it starts with its bytes.
    pub(super) fn revival(
        &self,
        path: &str,
        extends: Option<&str>,
        rule: Rule,
    ) -> Option<Question> {
        // Most tables have none.
        self.substituted.first()?;
        let is_start = |old: &Delivered| Some(old.file.name.as_str()) == extends;
        let start = self.files.iter().rfind(|old| is_start(old) && !old.records.is_empty());
        if start.is_some_and(|old| !old.is_withdrawn) {
            return None;
        }
        // A held version that grows again may have been renamed.
        let held = start.and_then(|old| old.question.as_ref());
        let inherited = held.map(|asked| asked.continues.clone()).unwrap_or_default();
        if inherited.is_empty() && !self.substituted().any(|old| old.is_at(path) || is_start(old)) {
            return None;
        }
        let reason = "it has changed since another file replaced it, and may bring back its rows";
        let question = Question::about_file(path.to_owned(), reason.to_owned(), effect(rule));
        Some(Question { continues: inherited.with(&records(start)), ..question })
    }

    /// Returns the records in effect at a location.
    pub(super) fn records_at(&self, location: &str) -> RecordSet {
        records(self.files().filter(|old| old.file.name == location))
    }

    /// Returns the records of the files that have arrived since the last one at a path.
    pub(super) fn records_since(&self, path: &str) -> RecordSet {
        let last = self.files.iter().rposition(|old| old.has_path(path));
        records(last.map_or(&[][..], |at| &self.files[at + 1..]))
    }

    /// Returns the file whose bytes a longer one at the same path may start with.
    pub fn beginning(&self, path: &str, size: u64) -> Option<&Delivered> {
        let name = &path[folder_of(path).len()..];
        let last = self.files().rfind(|old| old.path.ends_with(name) && old.has_path(path))?;
        ((1..size).contains(&last.file.size) && last.file.content.is_some()).then_some(last)
    }

    fn series(&self, name: &str) -> Vec<&Dated> {
        let dates = self.stamps.iter().filter_map(|stamp| stamp.date.as_ref());
        dates.filter(|date| date.series == name).collect()
    }

    /// Returns the indexes of files that arrive together, earliest first.
    pub fn order(&self, files: &[Listed<'_>]) -> Vec<usize> {
        order(files, |series| self.series(series))
    }

    /// Returns the readings that fit a file's date and those of its series.
    pub(super) fn readings(&self, stamp: &Stamp) -> Readings {
        let Some(date) = &stamp.date else { return Readings::default() };
        let is_plain = !date.is_short && date.days.iter().flatten().count() == 1;
        let others = if is_plain { Vec::new() } else { self.series(&date.series) };
        Readings::of(&[vec![date], others].concat())
    }

    pub(super) fn stamped(&self) -> impl Iterator<Item = (&Delivered, &Stamp)> {
        self.files[self.files.len() - self.stamps.len()..].iter().zip(&self.stamps)
    }

    /// Returns the deliveries whose names are later than a path. Some may be withdrawn.
    pub fn later(&self, path: &str) -> Vec<&Delivered> {
        let stamp = Stamp::of(path);
        let readings = self.readings(&stamp);
        let is_later = |(old, place): &(&Delivered, &Stamp)| {
            let may_be_last_year = readings.recur() && self.now - old.arrived >= HALF_YEAR;
            !may_be_last_year && place.is_later(&stamp, &readings)
        };
        self.stamped().filter(is_later).map(|(old, _)| old).collect()
    }

    /// Returns the records that a file at a path must not overwrite: those of later files, and of
    /// any that are not earlier by their names and have taken their place after a later file.
    pub fn yields(&self, path: &str) -> RecordSet {
        let later = self.later(path);
        let stamp = Stamp::of(path);
        // An undone file with a mistaken date in the future does not make its successors late.
        let is_mistake = |old: &Delivered| {
            old.is_withdrawn && stamp.date.as_ref().is_some_and(|date| date.is_after(old.arrived))
        };
        let Some(first) = later.iter().find(|old| !is_mistake(old)) else {
            return records(later);
        };
        let readings = self.readings(&stamp);
        let first_place = Stamp::of(&first.path);
        let mut protected = records(later.iter().copied());
        let mut follows_any = false;
        for (old, place) in self.stamped().filter(|(old, _)| !old.records.is_empty()) {
            if stamp.is_later(place, &readings) || old.has_path(path) {
                follows_any = true;
            } else if old.arrived > first.arrived && !first_place.is_later(place, &readings) {
                protected = protected.with(&old.records);
            }
        }
        // A file that precedes all those in the ledger takes no risk with the others.
        match follows_any {
            true => protected,
            false => protected.with(&self.forgotten),
        }
    }
}
