//! Decides what a file means for its table. Loads, uploads and watched folders all call [`decide`],
//! which does no I/O.
//!
//! A *delivery* is a file, or an *export*: a set of files that replaces a slice of the table. The
//! [`Ledger`] lists a table's deliveries. Three rules apply:
//!
//! 1. A table has one [`Rule`]: append, merge by key, or replace a slice.
//! 2. Until the rule is confirmed, a file that could double or delete rows is held, and the table
//!    has one question, a [`Choice`].
//! 3. Order comes from the records' version, else from the names, else from arrival. A file is
//!    held if the names give two orders.
//!
//! A **slice** is the rows that one export replaces: those of a period, folder or file, those that
//! share a column's values with it, or all. A **held** file is in Bronze, but has no effect on the
//! table until a user decides. A **doubt** is the reason for holding it. A **survey** is a sample
//! of a file's records, by which files are compared.

mod ambiguity;
mod choice;
mod dates;
mod doubts;
mod event;
pub mod exports;
mod ledger;
pub mod manifest;
pub mod names;
mod order;
mod period;
mod sample;
mod survey;

use std::sync::Arc;

use lakewright_catalog::records::{
    Disposition, Export, LoadedFile, Question, RecordSet, Rule, Slice,
};

pub use self::ambiguity::unordered_held;
pub use self::choice::{Answer, Choice};
use self::doubts::Earlier;
pub use self::doubts::is_named_after;
pub use self::event::{Arrival, Examiner, FileEvent, Finished, Target};
use self::exports::Candidate;
pub use self::ledger::{Delivered, Ledger, content_id};
pub use self::order::{Listed, are_apart, is_stamped};
pub use self::survey::Survey;

/// How a table takes files.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Policy {
    /// The recorded rule, or else the one that follows from the key.
    pub rule: Rule,
    /// Whether a user has recorded the rule or declared the key.
    pub is_confirmed: bool,
    /// Whether records have a key.
    pub is_keyed: bool,
    /// Whether records have a version, which orders them regardless of their files.
    pub has_version: bool,
    /// The table's current rows.
    pub rows: u64,
    /// Whether the user wants every file applied, so that none is skipped, held or late.
    pub is_forced: bool,
    /// Whether the user has given the files their places, so that none is held for its name.
    pub is_arranged: bool,
}

impl Policy {
    /// Returns whether [`decide`] needs the surveys of this many files.
    pub fn needs_survey(&self, files: usize) -> bool {
        let has_parts = matches!(self.rule, Rule::Replace(Slice::Table | Slice::Column(_)));
        !self.is_confirmed || has_parts && files > 1
    }
}

/// Returns what applying a held file does under a rule.
fn effect(rule: Rule) -> Disposition {
    match rule {
        Rule::Append => Disposition::Append,
        Rule::Merge => Disposition::Merge,
        Rule::Replace(_) => Disposition::Replace,
    }
}

/// A file that has arrived.
#[derive(Clone, Debug, Default)]
pub struct Incoming {
    /// Its full path, the name of an upload, or nothing for standard input.
    pub path: String,
    /// Its size in bytes.
    pub size: u64,
    /// Its modification time in microseconds, or 0.
    pub modified: i64,
    /// When it appeared in a watched folder, in microseconds, or 0.
    pub changed: i64,
    /// The hash of its bytes.
    pub digest: Option<u64>,
    /// Its [`content_id`]. A file without one is never a copy.
    pub content: Option<u64>,
    /// A hash of what the listing of a watched folder shows of its version.
    pub mark: u64,
    /// The number of its records, as far as it is known.
    pub records: u64,
    /// A sample of them.
    pub survey: Survey,
    /// The location of an earlier file, all of whose bytes this one starts with.
    pub extends: Option<String>,
    /// Whether its folder may have read it before it lost its history.
    pub may_be_forgotten: bool,
    /// The export of the manifest that lists it.
    pub manifest: Option<Arc<Candidate>>,
}

impl Incoming {
    /// Returns its entry for comparison with the files that arrive with it.
    fn entry(&self, question: Option<Question>) -> Delivered {
        let file = LoadedFile {
            size: self.size,
            content: self.content,
            evidence: self.survey.evidence(),
            modified: self.modified,
            ..LoadedFile::default()
        };
        Delivered {
            name: names::file_name(&self.path).to_owned(),
            path: self.path.clone(),
            file,
            count: self.records,
            arrived: i64::MAX,
            question,
            ..Delivered::default()
        }
    }
}

/// What a delivery does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Nothing, because the table has received its content from this path.
    Copy(String),
    /// Nothing, because this export is later.
    Outdated(String),
    /// Nothing yet, for this reason.
    Incomplete(String),
    /// Nothing until a user confirms the table's rule, or decides about this file.
    Held(Question),
    /// Its records are added.
    Append,
    /// Its records are merged, but never overwrite these, which are from later files.
    Merge(RecordSet),
    /// It replaces its slice or its own beginning, to which at least these records belong.
    Replace(RecordSet),
}

/// A delivery and its outcome.
#[derive(Clone, Debug)]
pub struct Decided {
    /// The indexes of its files.
    pub files: Vec<usize>,
    /// Its entry in the ledger, if it is an export.
    pub export: Option<Export>,
    /// What it does.
    pub outcome: Outcome,
}

/// What some files do.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    /// The deliveries, in the order in which they apply.
    pub deliveries: Vec<Decided>,
    /// The table's question, if these or earlier files are held for its rule.
    pub question: Option<Choice>,
}

/// Decides what files do. They are in the order of [`Ledger::order`], or in the user's.
/// `is_gone` returns whether an earlier file's folder was listed and lacks it.
pub fn decide(
    policy: &Policy,
    ledger: &Ledger,
    files: &[Incoming],
    is_gone: &dyn Fn(&Delivered) -> bool,
) -> Plan {
    let slice = match policy.rule {
        Rule::Replace(slice) => slice,
        Rule::Append | Rule::Merge => Slice::Manifest,
    };
    let is_exported = |at: &usize| slice != Slice::Manifest || files[*at].manifest.is_some();
    let (exported, single): (Vec<usize>, Vec<usize>) = (0..files.len()).partition(is_exported);
    let mut earlier = Earlier::new(ledger, is_gone);
    let mut deliveries = Vec::new();
    let unordered = ambiguity::questions(policy, ledger, files);
    for at in single {
        let outcome = match (outcome(policy, ledger, &earlier, &files[at]), unordered.get(&at)) {
            (Outcome::Merge(_), Some(question)) => Outcome::Held(question.clone()),
            (outcome, _) => outcome,
        };
        match &outcome {
            Outcome::Copy(_) => {}
            Outcome::Held(question) => earlier.add(files[at].entry(Some(question.clone()))),
            _ => earlier.add(files[at].entry(None)),
        }
        deliveries.push(Decided { files: vec![at], export: None, outcome });
    }
    deliveries.extend(exports::judge(policy, slice, ledger, &earlier, files, exported, &unordered));
    Plan { deliveries, question: Choice::of(policy, earlier.files()) }
}

/// Decides about a file that is no part of an export. The first line that applies decides.
fn outcome(policy: &Policy, ledger: &Ledger, earlier: &Earlier<'_>, file: &Incoming) -> Outcome {
    let is_checked = !policy.is_forced;
    if let Some(original) = is_checked.then(|| earlier.original(policy, file)).flatten() {
        return Outcome::Copy(original.path.clone());
    }
    let corrected = ledger.corrected(&file.path, file.content);
    if let Some(original) = corrected.filter(|old| is_checked && old.export().is_none()) {
        return Outcome::Copy(original.path.clone());
    }
    let revival = || ledger.revival(&file.path, file.extends.as_deref(), policy.rule);
    if let Some(question) = is_checked.then(revival).flatten() {
        return Outcome::Held(question);
    }
    let beginning = file.extends.as_ref().map(|location| ledger.records_at(location));
    if let Some(records) = beginning.filter(|records| !policy.is_keyed && !records.is_empty()) {
        return Outcome::Replace(records);
    }
    let doubt = (is_checked && !policy.is_confirmed).then(|| earlier.doubt(policy, file));
    match doubt.flatten() {
        Some(question) => Outcome::Held(question),
        None if !policy.is_keyed => Outcome::Append,
        None if policy.has_version || policy.is_forced => Outcome::Merge(RecordSet::default()),
        // It is read again, and must keep its place.
        None if file.may_be_forgotten => {
            Outcome::Merge(ledger.yields(&file.path).with(&ledger.records_since(&file.path)))
        }
        None => Outcome::Merge(ledger.yields(&file.path)),
    }
}

#[cfg(test)]
mod tests;
