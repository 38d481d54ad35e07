//! Compares a file with the earlier ones: whether it is a copy, and whether it could double or
//! delete rows. A doubt only leads to a question, and never decides what the file does.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap};

use lakewright_catalog::records::{Question, RecordPeriod};

use super::dates::Dated;
use super::ledger::records;
use super::names::{file_name, folder_of, is_part, own_folder, stem, without_download};
use super::order::{Stamp, is_stamped};
use super::survey::Overlap;
use super::{Answer, Delivered, Incoming, Ledger, Policy};

/// The number of recent files whose periods are compared.
const PERIODS: usize = 1_000;
/// The number of recent files among which the parts of an export are sought.
const PARTS: usize = 128;
/// The number of recent files that one hash leads to.
const FILES_PER_HASH: usize = 4;
/// In a file with this many records, each one of the sample stands for many.
const LARGE_PART: u64 = 1_000;

/// What files are found by.
#[derive(PartialEq, Eq, Hash)]
enum Term {
    Name(String),
    Content(u64),
    Record(u32),
    Key(u32),
}

/// The files that are in effect or held, and those that have just been decided.
pub(super) struct Earlier<'a> {
    files: Vec<Cow<'a, Delivered>>,
    index: HashMap<Term, Vec<usize>>,
    /// The files that have vanished from their folders.
    gone: Vec<(usize, Stamp)>,
}

/// Why a file is held.
struct Doubt<'a> {
    reason: String,
    likely: Answer,
    /// The estimated number of its records that restate earlier ones.
    repeated: u64,
    /// The files whose place it has taken in its folder.
    displaced: Vec<&'a Delivered>,
}

fn name_term(path: &str) -> Term {
    Term::Name(without_download(&path[folder_of(path).len()..]))
}

/// Names an earlier file in the question about a new one.
fn mention(file: &Incoming, old: &Delivered) -> String {
    match file_name(&file.path) == file_name(&old.path) {
        true => format!("an earlier {}", old.name),
        false => old.name.clone(),
    }
}

/// Returns whether two periods overlap, if both are known.
pub(super) fn overlaps(new: Option<&RecordPeriod>, old: &Delivered) -> Option<bool> {
    let (new, old) = new.zip(old.evidence()?.period.as_ref())?;
    (new.column == old.column).then_some(new.first <= old.last && old.first <= new.last)
}

/// Returns whether one name only adds words to the other, as `a (1).csv` or `a_fixed.csv` do.
pub(super) fn is_variant(a: &str, b: &str) -> bool {
    let words = |path: &str| -> Vec<String> {
        let name = stem(file_name(path)).text.to_lowercase();
        name.split(|c: char| !c.is_alphanumeric()).map(str::to_owned).collect()
    };
    let mut both = [words(a), words(b)];
    both.sort_by_key(Vec::len);
    both[1].windows(both[0].len()).any(|part| part == both[0])
}

/// Returns whether one name adds words but no number to the other, as `a_1_copy.csv` does.
pub fn is_named_after(a: &str, b: &str) -> bool {
    let digits = |path: &str| -> String {
        stem(file_name(path)).text.chars().filter(char::is_ascii_digit).collect()
    };
    is_variant(a, b) && digits(a) == digits(b)
}

/// Returns whether two names may differ only in a random part, as `a-f3ab.csv` and `a-c0de.csv` do.
fn are_alike(a: &str, b: &str) -> bool {
    let [a, b] = [a, b].map(|path| stem(file_name(path)).text);
    let prefix =
        |name: &str| name.find(|c: char| !c.is_alphanumeric()).map(|at| name[..at].to_owned());
    a.len() == b.len() || prefix(a).is_some() && prefix(a) == prefix(b)
}

/// Returns whether a file was there when the other was read.
fn are_together(file: &Incoming, old: &Delivered) -> bool {
    old.arrived == i64::MAX || file.changed != 0 && old.arrived > file.changed
}

/// Returns whether a file has the modification time of an earlier one, which a rename keeps.
fn is_unwritten(file: &Incoming, old: &Delivered) -> bool {
    match old.file.modified {
        // The entries of release 1.1 lack it.
        0 => (1..=old.arrived).contains(&file.modified),
        modified => modified == file.modified,
    }
}

/// Returns whether two files divide one export between them, so that they share its period.
fn are_parts(file: &Incoming, stamp: &Stamp, old: &Delivered) -> bool {
    let dates = stamp.date.as_ref().zip(Stamp::of(&old.path).date);
    let share_folder = folder_of(&file.path) == folder_of(&old.path);
    let is_version = dates.is_some_and(|(new, old)| new.days != old.days)
        || share_folder && is_variant(&file.path, &old.path);
    let are_named_so = share_folder && is_part(&file.path) && is_part(&old.path);
    let are_partitions = !share_folder && own_folder(&file.path).contains('=');
    are_partitions || !is_version && (are_named_so || are_together(file, old))
}

/// Doubts a file without a key whose earlier delivery nothing would show.
fn forgotten<'a>(file: &Incoming) -> Option<Doubt<'a>> {
    file.may_be_forgotten.then(|| Doubt {
        reason: "may have been read before the file history was lost".to_owned(),
        likely: Answer::Append,
        repeated: 0,
        displaced: Vec::new(),
    })
}

impl<'a> Earlier<'a> {
    pub fn new(ledger: &'a Ledger, is_gone: &dyn Fn(&Delivered) -> bool) -> Self {
        let mut all = Self { files: Vec::new(), index: HashMap::new(), gone: Vec::new() };
        for old in ledger.all().iter().filter(|old| !old.is_withdrawn || old.awaits_rule()) {
            if is_gone(old) {
                all.gone.push((all.files.len(), Stamp::of(&old.path)));
            }
            all.insert(Cow::Borrowed(old));
        }
        all
    }

    pub fn add(&mut self, file: Delivered) {
        self.insert(Cow::Owned(file));
    }

    fn insert(&mut self, old: Cow<'a, Delivered>) {
        let mut terms = vec![name_term(&old.path)];
        terms.extend(old.file.content.map(Term::Content));
        if let Some(evidence) = old.evidence() {
            terms.extend(evidence.records.iter().copied().map(Term::Record));
            terms.extend(evidence.keys.iter().copied().map(Term::Key));
        }
        for term in terms {
            self.index.entry(term).or_default().push(self.files.len());
        }
        self.files.push(old);
    }

    pub fn files(&self) -> impl DoubleEndedIterator<Item = &Delivered> {
        self.files.iter().map(|old| &**old)
    }

    /// Returns the files with a term, the last first.
    fn find(&self, term: &Term) -> Vec<&Delivered> {
        let positions = self.index.get(term).into_iter().flatten().rev();
        positions.map(|at| &*self.files[*at]).collect()
    }

    /// Returns the recent files with any of some terms, the last first.
    fn sharing(&self, terms: impl Iterator<Item = Term>) -> Vec<&Delivered> {
        let lists = terms.filter_map(|term| self.index.get(&term));
        let positions: BTreeSet<&usize> =
            lists.flat_map(|list| list.iter().rev().take(FILES_PER_HASH)).collect();
        positions.into_iter().rev().map(|at| &*self.files[*at]).collect()
    }

    /// Returns whether a file has vanished from its folder.
    pub fn is_gone(&self, old: &Delivered) -> bool {
        self.gone.iter().any(|(at, _)| self.files[*at].path == old.path)
    }

    fn versions(&self, path: &str) -> Vec<&Delivered> {
        let mut named = self.find(&name_term(path));
        named.retain(|old| old.has_path(path));
        named
    }

    fn twins(&self, file: &Incoming) -> Vec<&Delivered> {
        let mut twins = file.content.map_or(Vec::new(), |id| self.find(&Term::Content(id)));
        // A file that is not yet read may turn out unreadable under its extension.
        twins.retain(|old| {
            old.arrived != i64::MAX || old.path.rsplit('.').next() == file.path.rsplit('.').next()
        });
        twins
    }

    /// Returns the file of which this one is a copy. Two days or two branches can have the same
    /// records, so an equal file is a copy only if its name or the key says so.
    pub fn original(&self, policy: &Policy, file: &Incoming) -> Option<&Delivered> {
        let versions = self.versions(&file.path);
        let is_numbered = |old: &&&Delivered| stem(&old.path).download == stem(&file.path).download;
        if let Some(last) = versions.iter().find(is_numbered) {
            // A file may return to an earlier state.
            let is_same = file.content.is_some() && last.file.content == file.content;
            return (is_same && last.question.is_none()).then_some(*last);
        }
        let twins = self.twins(file);
        if twins.is_empty() {
            return None;
        }
        let stamp = Stamp::of(&file.path);
        twins.into_iter().find(|old| {
            let is_renamed = self.is_gone(old);
            let share_name = file_name(&file.path) == file_name(&old.path);
            // `north/a.csv` is no copy of `south/a.csv`, but `done/a.csv` is one of `a.csv`.
            let is_elsewhere = share_name
                && (are_together(file, old) || file.changed != 0 && !old.is_loaded)
                && file.path.matches('/').count() == old.path.matches('/').count();
            // The next file of a series may return a row to the state of any earlier file.
            let mut since =
                self.files().rev().take(PERIODS).take_while(|of| !std::ptr::eq(*of, *old));
            let follows = |other: &Delivered| {
                stamp.is_apart_from(&Stamp::of(&other.path))
                    || are_alike(&file.path, &other.path) && are_alike(&file.path, &old.path)
            };
            let is_named_so = is_named_after(&file.path, &old.path);
            let is_next = stamp.is_apart_from(&Stamp::of(&old.path))
                || policy.is_keyed && !is_named_so && since.any(follows);
            (is_renamed && is_unwritten(file, old) || !is_next)
                && (policy.is_keyed
                    || is_renamed
                    || file.path.is_empty()
                    || is_variant(&file.path, &old.path) && !is_elsewhere
                    || is_stamped(&file.path) != is_stamped(&old.path))
        })
    }

    /// Returns the question about a file that could double or delete rows.
    pub fn doubt(&self, policy: &Policy, file: &Incoming) -> Option<Question> {
        if file.records == 0 {
            return None;
        }
        let stamp = Stamp::of(&file.path);
        let period = file.survey.period();
        let period = period.as_ref();
        let vanished = self.vanished(file, &stamp, period);
        let doubt = match policy.is_keyed {
            true => self.overwrites(policy, file, &stamp, period, vanished),
            false => self
                .displaces(file, period, vanished)
                .or_else(|| self.repeats(policy, file, &stamp, period))
                .or_else(|| forgotten(file)),
        }?;
        Some(Question {
            file: file.path.clone(),
            reason: format!("it {}", doubt.reason),
            likely: doubt.likely.to_string(),
            repeated: doubt.repeated.min(file.records),
            corrects: records(doubt.displaced),
            ..Question::default()
        })
    }

    /// Returns the files that have left a file's folder, unless it only continues them.
    fn vanished(
        &self,
        file: &Incoming,
        stamp: &Stamp,
        period: Option<&RecordPeriod>,
    ) -> Vec<&Delivered> {
        // The numbers of parts make no sequence, and a partition is rewritten as a whole.
        let is_partition = own_folder(&file.path).contains('=');
        let gone = self.gone.iter().map(|(at, place)| (&*self.files[*at], place));
        let displaced = gone.filter(|(old, place)| {
            old.is_in(folder_of(&file.path))
                && (is_partition
                    || overlaps(period, old) != Some(false)
                        && (is_part(&file.path) || !stamp.is_apart_from(place)))
        });
        displaced.map(|(old, _)| old).collect()
    }

    /// Doubts a file without a key that has taken the place of others.
    fn displaces<'s>(
        &'s self,
        file: &Incoming,
        period: Option<&RecordPeriod>,
        vanished: Vec<&'s Delivered>,
    ) -> Option<Doubt<'s>> {
        let versions = self.versions(&file.path);
        if let Some(first) = vanished.first() {
            let reason = format!("replaces files that have vanished, such as {}", first.name);
            let repeated = vanished.iter().map(|old| old.count).sum();
            let displaced = [vanished, versions].concat();
            return Some(Doubt { reason, likely: Answer::Folder, repeated, displaced });
        }
        // A folder that is named for a day or a partition sets its files apart.
        let is_plain =
            |path: &str| !own_folder(path).contains(|c: char| c.is_numeric() || c == '=');
        let is_moved = |old: &&Delivered| {
            !are_together(file, old) && is_plain(&file.path) && is_plain(&old.path)
        };
        let moved = || self.find(&name_term(&file.path)).into_iter().find(is_moved);
        let old = versions.first().copied().or_else(moved).filter(|_| !file.path.is_empty())?;
        let is_edited = overlaps(period, old).unwrap_or(true) && !versions.is_empty();
        Some(Doubt {
            reason: format!("has the name of {} with other content", mention(file, old)),
            likely: if is_edited { Answer::File } else { Answer::Append },
            repeated: if is_edited { old.count } else { 0 },
            displaced: versions,
        })
    }

    /// Counts the records of the recent files whose names have the date of this one.
    fn dated_alike(&self, old: &Delivered) -> u64 {
        let Some(date) = Dated::of(&old.path) else { return 0 };
        let is_alike = |other: &&Delivered| {
            Dated::of(&other.path).is_some_and(|other_date| {
                other_date.days == date.days && other_date.time == date.time
            })
        };
        self.files().rev().take(PARTS).filter(is_alike).map(|other| other.count).sum()
    }

    /// Doubts a file without a key that repeats the records or the period of another.
    fn repeats(
        &self,
        policy: &Policy,
        file: &Incoming,
        stamp: &Stamp,
        period: Option<&RecordPeriod>,
    ) -> Option<Doubt<'_>> {
        let doubt = |what: &str, old: &Delivered, likely: Answer, repeated: u64| {
            let reason = format!("{what} {}", mention(file, old));
            Some(Doubt { reason, likely, repeated, displaced: Vec::new() })
        };
        if let Some(twin) = self.twins(file).first() {
            let likely = if period.is_some() { Answer::Table } else { Answer::Append };
            return doubt("has the same records as", twin, likely, file.records);
        }
        let by_column = period.map(|period| Answer::Column(period.column.clone()));
        for old in self.sharing(file.survey.records.iter().copied().map(Term::Record)) {
            let Some(evidence) = old.evidence() else { continue };
            let overlap = Overlap::of(&evidence.records, &file.survey.records);
            // One equal record without a date may be a coincidence, and so may a few in small parts.
            let is_repeated = match are_parts(file, stamp, old) {
                true => overlap.shared > 1 && old.count.min(file.records) >= LARGE_PART,
                false => overlap.shared > 1 || period.is_some(),
            };
            if overlap.is_large() || is_repeated {
                let is_full = 10 * overlap.shared >= 9 * overlap.old
                    && (2 * old.count > policy.rows || 2 * self.dated_alike(old) > policy.rows);
                let likely = by_column.filter(|_| !is_full).unwrap_or(Answer::Table);
                let repeated = overlap.share_of(file.records).min(old.count);
                return doubt("repeats records of", old, likely, repeated);
            }
        }
        let mut recent = self.files().rev().take(PERIODS);
        let old = recent
            .find(|old| overlaps(period, old) == Some(true) && !are_parts(file, stamp, old))?;
        let RecordPeriod { first, last, .. } = old.evidence()?.period.as_ref()?;
        let repeated = file.survey.times.share_within(&(*first..=*last), file.records);
        doubt("repeats the period of", old, by_column?, repeated.min(old.count))
    }

    /// Doubts a file whose guessed keys may not stand for the rows that they would overwrite, or
    /// that may be a full export, whose missing rows a merge would keep.
    fn overwrites<'s>(
        &'s self,
        policy: &Policy,
        file: &Incoming,
        stamp: &Stamp,
        period: Option<&RecordPeriod>,
        vanished: Vec<&'s Delivered>,
    ) -> Option<Doubt<'s>> {
        let survey = &file.survey;
        for old in self.sharing(survey.keys.iter().copied().map(Term::Key)) {
            let Some(evidence) = old.evidence() else { continue };
            let keys = Overlap::of(&evidence.keys, &survey.keys);
            let records = Overlap::of(&evidence.records, &survey.records);
            let is_unrelated = keys.is_large() && records.shared == 0;
            // A version explains why every record of a row has changed, but not a new file's first rows.
            let is_next_version = policy.has_version && old.has_path(&file.path);
            let has_other_period = !policy.has_version && overlaps(period, old) == Some(false);
            let is_displaced = vanished.iter().any(|gone| gone.path == old.path);
            let lacks_keys =
                !survey.is_full() && keys.shared < keys.old || file.records < old.count;
            let is_full_export = records.shared > 1 && 2 * records.shared >= records.old;
            // A sample misses the few rows that are deleted between two exports.
            let may_lack_keys = (evidence.keys.len() as u64) < old.count
                && stamp.date.is_some()
                && stamp.is_apart_from(&Stamp::of(&old.path));
            let starts_otherwise = !evidence.numbered.is_empty()
                && !survey.numbered().is_empty()
                && survey.numbered().iter().all(|text| !evidence.numbered.contains(text));
            let (what, likely) = if is_unrelated && has_other_period {
                ("has another period, but the keys of", Answer::Append)
            } else if is_unrelated && starts_otherwise && !is_next_version {
                ("counts its keys from 1 for other rows than those of", Answer::Append)
            } else if lacks_keys && is_displaced {
                ("replaces a file that has vanished, but lacks some keys of", Answer::Folder)
            } else if lacks_keys && is_full_export {
                ("repeats most records, but lacks some keys of", Answer::Table)
            } else if may_lack_keys && is_full_export {
                ("repeats most records, and may lack some keys of", Answer::Table)
            } else {
                continue;
            };
            return Some(Doubt {
                reason: format!("{what} {}", mention(file, old)),
                likely,
                repeated: keys.share_of(file.records).min(old.count),
                displaced: [vanished, self.versions(&file.path)].concat(),
            });
        }
        // A job that writes its output again may generate other keys.
        let is_output = own_folder(&file.path).contains('=') || is_part(&file.path);
        let is_rewritten = |old: &&Delivered| {
            let keys = old.evidence().map(|evidence| Overlap::of(&evidence.keys, &survey.keys));
            keys.is_some_and(|keys| keys.old > 0 && keys.shared == 0)
                && (is_output || overlaps(period, old) == Some(true))
        };
        let old = vanished.iter().copied().find(is_rewritten)?;
        Some(Doubt {
            reason: format!("replaces files that have vanished, such as {}", old.name),
            likely: Answer::Folder,
            repeated: 0,
            displaced: [vanished, self.versions(&file.path)].concat(),
        })
    }
}
