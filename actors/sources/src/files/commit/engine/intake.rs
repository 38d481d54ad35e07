//! Plans the queued files of a folder. Their bookmarks show which only continue a file that was read,
//! and `delivery::decide` says what the others do.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use lakewright_catalog::records::{LoadedFile, Question, RecordSet, Rule};
use lakewright_connector::SourceError;
use lakewright_connector::delivery::names::without_number;
use lakewright_connector::delivery::{
    Arrival, Delivered, Examiner, Incoming, Ledger, Outcome, Policy, Target, are_apart, content_id,
    decide,
};

use super::Engine;
use super::ending::retry_error;
use super::survey::content_of;
use crate::files::config::Format;
use crate::files::decide::bookmarks::{Bookmark, Content, Lost};
use crate::files::decode::entry::Entry;
use crate::files::decode::open::open;
use crate::files::decode::partitions::partition_prefix;
use crate::files::find::listing::FileInfo;
use crate::files::find::names::family;
use crate::files::find::source::{FileError, SourceFile, digest};

/// The files that are planned at a time, which bounds the memory of their surveys.
const PLANNED_FILES: usize = 1_000;
/// The deliveries whose content a file is compared with after its bookmark was lost.
const COMPARED_DELIVERIES: usize = 8;

/// What to do with a queued file.
pub(crate) enum Planned {
    /// Continue at its bookmark.
    Resume,
    /// Read it again under its label. It keeps this entry in the ledger.
    Reread(Arrival),
    /// Read this version from its start. The flag is whether its name is another's label.
    Read(FileInfo, Content, Arrival, bool),
    /// Skip this version, which is a copy.
    Skip(FileInfo, Content),
    /// Leave it to a later pass, because another shard has yet to commit this equal file.
    Wait(FileInfo),
    /// Report why it cannot be opened.
    Fail(FileError),
}

/// A file that is not read from a bookmark, with the label of any earlier one that it extends.
struct New {
    listed: FileInfo,
    extends: Option<String>,
    /// Whether it has a bookmark, possibly under another name.
    is_known: bool,
}

/// What a reader knows about its table and its queued files.
#[derive(Default)]
pub(crate) struct Intake {
    pub policy: Policy,
    pub ledger: Ledger,
    pub examiner: Option<Examiner>,
    /// Whether files were found since the table was last supplied.
    has_found: bool,
    /// Whether the table has been supplied for the next plan.
    has_target: bool,
    is_unordered: bool,
    pub planned: HashMap<String, Planned>,
    /// The open file.
    pub current: Option<Arrival>,
    /// The files of the current batch.
    pub arrivals: Vec<Arrival>,
}

pub(super) fn named(name: &str) -> LoadedFile {
    LoadedFile { name: name.to_owned(), ..LoadedFile::default() }
}

/// Returns the first of some deliveries with whose bytes a file starts.
fn first_beginning<'a>(
    file: &SourceFile,
    now: &FileInfo,
    candidates: impl IntoIterator<Item = &'a Delivered>,
) -> Result<Option<&'a Delivered>, FileError> {
    let fitting = candidates.into_iter().filter(|old| (1..=now.size).contains(&old.file.size));
    for old in fitting.take(COMPARED_DELIVERIES) {
        let start = content_id(digest(file, old.file.size)?, &partition_prefix(&now.name));
        if old.file.content == Some(start) {
            return Ok(Some(old));
        }
    }
    Ok(None)
}

impl Intake {
    /// Notes that a listing has queued files.
    pub fn begin_pass(&mut self) {
        self.has_found = true;
        self.is_unordered = true;
    }

    /// Notes that the open file has records in the current batch.
    pub fn announce(&mut self) {
        let Some(open) = &mut self.current else { return };
        let continues =
            |last: &&mut Arrival| open.file.size == 0 && last.file.name == open.file.name;
        if let Some(last) = self.arrivals.last_mut().filter(continues) {
            last.file.content = last.file.content.or(open.file.content);
        } else {
            let yields_to = open.yields_to.clone();
            let rest = Arrival { file: named(&open.file.name), yields_to, ..Arrival::default() };
            self.arrivals.push(std::mem::replace(open, rest));
        }
    }

    /// Returns the last delivery of a folder's file under a label.
    fn delivery(&self, label: &str) -> Option<&Delivered> {
        self.ledger.all().iter().rfind(|old| !old.is_loaded && old.file.name == label)
    }
}

impl Engine {
    /// Returns whether the next step needs the table as it is now.
    pub(super) fn needs_target(&mut self) -> bool {
        let is_unplanned = |f: &FileInfo| !self.intake.planned.contains_key(&f.name);
        let needs_plan = self.bookmarks.is_some()
            && self.current.is_none()
            && self.queue.front().is_some_and(is_unplanned);
        std::mem::take(&mut self.intake.has_found) || needs_plan && !self.intake.has_target
    }

    /// Returns whether the next file must wait for a plan, which starts with the next step.
    pub(super) fn awaits_plan(&self) -> bool {
        let next = self.queue.front().filter(|_| self.bookmarks.is_some());
        next.is_some_and(|f| !self.intake.planned.contains_key(&f.name))
    }

    /// Takes the table for the queued files.
    pub(crate) fn use_target(&mut self, target: Target) {
        let Target { mut policy, ledger, examiner, records_path } = target;
        if records_path.is_some() && records_path != self.config.table_path {
            Arc::make_mut(&mut self.config).table_path = records_path;
        }
        // Without a table nothing can be held, and equal documents are different rows.
        policy.is_forced |= self.config.applies_all || self.config.format == Format::Document;
        policy.is_confirmed |= examiner.is_none() || self.config.format == Format::Document;
        let intake = &mut self.intake;
        intake.policy = policy;
        intake.ledger = ledger;
        intake.examiner = examiner;
        intake.has_target = true;
        intake.planned.clear();
    }

    /// Puts the queued files in the table's order.
    fn order_queue(&mut self) {
        let queue = Vec::from(std::mem::take(&mut self.queue));
        let mut furthest = 0;
        for at in self.order(&self.intake.ledger, &queue) {
            furthest = at.max(furthest);
            if let Some(bookmarks) = self.bookmarks.as_mut().filter(|_| at < furthest) {
                bookmarks.keep_unread(&queue[at].name);
            }
            self.queue.push_back(queue[at].clone());
        }
    }

    /// Plans the next queued files, if their table has just been supplied.
    pub(super) fn plan_files(&mut self) -> Result<(), SourceError> {
        if !std::mem::take(&mut self.intake.has_target) || self.bookmarks.is_none() {
            return Ok(());
        }
        if std::mem::take(&mut self.intake.is_unordered) {
            self.order_queue();
        }
        let files = Vec::from_iter(self.queue.iter().take(PLANNED_FILES).cloned());
        let planned = self.follow(&files).and_then(|new| self.decide_new(new));
        planned.map_err(|fault| {
            self.intake.planned.clear();
            retry_error(&self.config.url, fault)
        })
    }

    /// Keeps a fault for the moment at which its file is read, unless a retry may avoid it.
    fn postpone<T>(
        &mut self,
        name: &str,
        outcome: Result<T, FileError>,
    ) -> Result<Option<T>, FileError> {
        match outcome {
            Err(fault @ FileError::Transient(_)) => Err(fault),
            Err(fault) => {
                self.intake.planned.insert(name.to_owned(), Planned::Fail(fault));
                Ok(None)
            }
            Ok(value) => Ok(Some(value)),
        }
    }

    /// Plans the files that continue a bookmark, under their own name or another. Returns the others.
    fn follow(&mut self, files: &[FileInfo]) -> Result<Vec<New>, FileError> {
        let mut new = HashMap::new();
        let mut strangers = Vec::new();
        for listed in files {
            let outcome = self.follow_file(listed, None, &mut new);
            if self.postpone(&listed.name, outcome)? == Some(false) {
                strangers.push(listed);
            }
        }
        let overwritten: HashSet<&str> = strangers.iter().map(|f| f.name.as_str()).collect();
        let bookmarks = self.bookmarks.as_ref().filter(|_| !strangers.is_empty());
        let mut lost = bookmarks.map(|all| all.lost(&overwritten)).unwrap_or_default();
        let mut unknown = HashSet::new();
        for listed in strangers {
            let outcome = self.follow_file(listed, Some(&mut lost), &mut new);
            if self.postpone(&listed.name, outcome)? == Some(false) {
                new.insert(listed.name.clone(), None);
                unknown.insert(listed.name.as_str());
            }
        }
        let in_order = files.iter().filter_map(|listed| {
            let is_known = !unknown.contains(listed.name.as_str());
            Some(New { listed: listed.clone(), extends: new.remove(&listed.name)?, is_known })
        });
        Ok(in_order.collect())
    }

    /// Looks for a file's bookmark under its name, or among the `lost` ones. Returns false if there
    /// is none. A file that cannot be resumed there is added to `new`, with the label that it extends.
    fn follow_file(
        &mut self,
        listed: &FileInfo,
        lost: Option<&mut Lost>,
        new: &mut HashMap<String, Option<String>>,
    ) -> Result<bool, FileError> {
        let Some(bookmarks) = &mut self.bookmarks else { return Ok(false) };
        let (file, now) = SourceFile::open_hashed(&self.listing.root, listed)?;
        let mark = match lost {
            None => bookmarks.continued(&file, &now)?,
            // The path of a document is one of its values.
            Some(_) if self.config.format == Format::Document => None,
            Some(lost) => bookmarks.find_moved(lost, &file, &now)?,
        };
        let Some(mut mark) = mark else { return Ok(false) };
        if now.size > mark.content.size {
            mark = bookmarks.lost_original(&mark).unwrap_or(mark);
        }
        let is_guessed = bookmarks.is_rebuilt(&mark) && !self.intake.policy.is_keyed;
        if is_guessed
            && mark.is_stale
            && let Some(old) = self.first_delivery(&file, &now)?
        {
            let is_listed = self.bookmarks.as_ref().is_some_and(|all| all.is_listed(&old.name));
            if is_listed && old.name != now.name {
                self.intake.planned.insert(now.name.clone(), Planned::Skip(now, mark.content));
                return Ok(true);
            }
            mark.label.clone_from(&old.file.name);
        }
        let last = self.intake.delivery(&mark.label);
        let is_held = last.is_some_and(|old| old.question.is_some());
        let is_undone = last.is_some_and(|old| old.is_withdrawn) && !is_held;
        let has_grown = now.size > mark.content.size;
        let has_other_values = partition_prefix(mark.last_name()) != partition_prefix(&now.name);
        let is_changed = has_grown || has_other_values || mark.is_stale;
        let is_unread = !mark.has_records() && (!mark.entry.finished || mark.entry.failed);
        // Appended records are of no use without those before them.
        if is_unread || is_changed && (is_undone || !mark.has_records()) {
            // The original of a copy may have been loaded, or read by another shard.
            let content = content_of(&now.name, &mark.content).filter(|_| !is_unread && !is_undone);
            let is_original = |old: &&Delivered| {
                let is_listed = self.bookmarks.as_ref().is_some_and(|all| all.is_listed(&old.name));
                content.is_some() && old.file.content == content && (old.is_loaded || !is_listed)
            };
            let original = self.intake.ledger.files().rfind(is_original);
            new.insert(now.name, original.map(|old| old.file.name.clone()));
            return Ok(true);
        }
        if has_other_values || has_grown && !self.can_resume(&mark, &file, &now)? {
            new.insert(now.name, Some(mark.label));
            return Ok(true);
        }
        let planned = match mark.is_stale && !is_held {
            true => Planned::Reread(self.rereading(&mark, last)),
            false => Planned::Resume,
        };
        if let Some(bookmarks) = &mut self.bookmarks {
            mark.is_stale &= !is_held;
            bookmarks.advance(mark, &file, &now)?;
        }
        // The entry of an earlier file of this name no longer applies.
        self.state.entries.remove(&now.name);
        self.intake.planned.insert(now.name, planned);
        Ok(true)
    }

    /// Returns the delivery with whose bytes a file starts. Its label has the file's rows.
    fn first_delivery(
        &self,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<Option<&Delivered>, FileError> {
        let own_family = family(&now.name);
        let is_candidate = |old: &&Delivered| {
            let is_alike = old.file.size == now.size || family(&old.name) == own_family;
            !old.is_loaded
                && (1..=now.size).contains(&old.file.size)
                && is_alike
                && (old.file.modified == now.modified || !are_apart(&old.name, &now.name))
        };
        let mut candidates = Vec::from_iter(self.intake.ledger.files().rev().filter(is_candidate));
        candidates.sort_by_key(|old| (old.name != now.name, old.file.size != now.size));
        first_beginning(file, now, candidates)
    }

    /// Returns whether reading only the appended bytes of a file gives each of its rows once.
    fn can_resume(
        &self,
        mark: &Bookmark,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<bool, FileError> {
        // The row of an unterminated line would remain beside that of the completed line.
        let next = file.read_at(mark.content.size, 1)?;
        let extends_line = mark.entry.open > 0 && !matches!(next.first(), Some(b'\r' | b'\n'));
        if mark.entry.covered == 0 || extends_line && !self.intake.policy.is_keyed {
            return Ok(false);
        }
        let watched = self.suspect(now);
        if watched.is_some_and(|watched| watched.is_set_aside()) {
            return Ok(true);
        }
        let _decoding = watched.as_ref().map(|watched| watched.decode_blocking());
        let entry = Entry { whole: 0, ..mark.entry.clone() };
        let version = (file.clone(), now.clone());
        let (c, _) =
            open(version, mark.label.clone(), &self.config, &self.stream, now, Some(&entry))?;
        Ok(c.is_resumed)
    }

    /// Describes a file that a full run reads again. It keeps its place behind the later files that
    /// the run does not read after it.
    fn rereading(&self, mark: &Bookmark, last: Option<&Delivered>) -> Arrival {
        let policy = self.intake.policy;
        let is_ordered = policy.is_keyed && !policy.has_version && !policy.is_forced;
        let path = format!("{}{}", self.root_path(), mark.name);
        let later = if is_ordered { self.intake.ledger.later(&path) } else { Vec::new() };
        let is_listed = |old: &Delivered| {
            !old.is_loaded && self.bookmarks.as_ref().is_some_and(|all| all.is_listed(&old.name))
        };
        let kept = later.into_iter().filter(|old| !is_listed(old));
        let file = LoadedFile {
            evidence: last.and_then(|old| old.file.evidence.clone()),
            ..named(&mark.label)
        };
        let yields_to = kept.fold(RecordSet::default(), |all, old| all.with(&old.records));
        Arrival { file, yields_to, ..Arrival::default() }
    }

    /// Samples a new file, and hashes it if it may equal another.
    fn examine(
        &self,
        new: &New,
        ledger: &Ledger,
        sizes: &HashMap<u64, usize>,
    ) -> Result<(FileInfo, Content, Incoming), FileError> {
        let (file, now) = SourceFile::open_hashed(&self.listing.root, &new.listed)?;
        let policy = self.intake.policy;
        let is_surveyed = policy.needs_survey(1);
        let survey = is_surveyed.then(|| self.survey(&file, &now)).transpose()?;
        let content = match sizes.get(&now.size) > Some(&1) {
            true => Content::hashed(&file, &now, None)?,
            false => Content::listed(&now),
        };
        let mut incoming = self.describe(&now, &content, survey.unwrap_or_default());
        incoming.extends.clone_from(&new.extends);
        incoming.may_be_forgotten =
            self.bookmarks.as_ref().is_some_and(|all| all.may_have_lost(&now));
        if self.config.format == Format::Document {
            // A document is one record, which each version replaces.
            let last = self.bookmarks.as_ref().and_then(|all| all.named(&now.name));
            incoming.extends = last.map(|mark| mark.label.clone());
        } else if let Some(old) =
            first_beginning(&file, &now, ledger.beginning(&incoming.path, now.size))?
        {
            incoming.extends = Some(old.file.name.clone());
        }
        // A copy that was skipped has an empty label.
        if incoming.extends.as_deref().is_none_or(str::is_empty)
            && (new.is_known || ledger.is_substituted(&incoming.path))
            && let Some(old) = first_beginning(&file, &now, ledger.substituted().rev())?
        {
            incoming.extends = Some(old.file.name.clone());
        }
        Ok((now, content, incoming))
    }

    /// Plans the files that no bookmark continues.
    fn decide_new(&mut self, new: Vec<New>) -> Result<(), FileError> {
        if new.is_empty() {
            return Ok(());
        }
        let listed = Vec::from_iter(new.iter().map(|file| file.listed.clone()));
        let ledger = self.ledger_for(&listed);
        let candidates = self.siblings.candidates(&self.intake.policy, &listed);
        let unread = listed.iter().chain(candidates.values().flatten());
        let mut sizes = HashMap::<u64, usize>::new();
        for size in unread.map(|f| f.size).chain(ledger.all().iter().map(|o| o.file.size)) {
            *sizes.entry(size).or_default() += 1;
        }
        let mut versions = Vec::new();
        let mut incoming = Vec::new();
        for file in &new {
            let outcome = self.examine(file, &ledger, &sizes);
            if let Some((now, content, described)) = self.postpone(&file.listed.name, outcome)? {
                versions.push((now, content));
                incoming.push(described);
            }
        }
        // The files that belong to exports are not among these.
        let mut policy = self.intake.policy;
        policy.rule = if policy.is_keyed { Rule::Merge } else { Rule::Append };
        let mut originals =
            self.find_originals(&policy, &ledger, &candidates, &versions, &incoming)?;
        // A file that waits must not become the original of another.
        for at in (0..versions.len()).rev() {
            if let Some(original) = originals.remove(&at) {
                incoming.remove(at);
                self.intake.planned.insert(versions.remove(at).0.name, Planned::Wait(original));
            }
        }
        let root = self.root_path();
        let plan = decide(&policy, &ledger, &incoming, &|old| self.is_gone(&root, old));
        let taken = self.taken_labels(&ledger, &listed);
        let mut copies = 0;
        for decided in plan.deliveries {
            let (now, content) = versions[decided.files[0]].clone();
            let file = &incoming[decided.files[0]];
            let mut arrival = Arrival::default();
            arrival.file.evidence = file.survey.evidence();
            match decided.outcome {
                Outcome::Append => {}
                Outcome::Merge(later) => arrival.yields_to = later,
                Outcome::Held(question) => {
                    arrival.question = Some(question);
                    if policy.is_keyed && !policy.has_version {
                        arrival.yields_to = ledger.yields(&file.path);
                    }
                }
                Outcome::Replace(corrects) => {
                    let reason = "it continues an earlier file".to_owned();
                    arrival.question = Some(Question { reason, corrects, ..Question::default() });
                }
                Outcome::Copy(_) | Outcome::Outdated(_) | Outcome::Incomplete(_) => {
                    copies += usize::from(now.size > 0);
                    self.intake.planned.insert(now.name.clone(), Planned::Skip(now, content));
                    continue;
                }
            }
            if arrival.question.is_none() {
                arrival.question = self.compare_members(&policy, &now)?;
            }
            // With a key, the versions of a file share their rows. A held one may lose that key.
            let is_taken =
                taken.contains(&now.name) && (!policy.is_keyed || arrival.question.is_some());
            let name = now.name.clone();
            self.intake.planned.insert(name, Planned::Read(now, content, arrival, is_taken));
        }
        if copies > 0 {
            self.note(
                "copies_skipped",
                format!("skipped {copies} file(s) that the table already has"),
            );
        }
        Ok(())
    }

    /// Returns the names among those of some files under which records were read.
    fn taken_labels(&self, ledger: &Ledger, files: &[FileInfo]) -> HashSet<String> {
        let names: HashSet<&str> = files.iter().map(|f| f.name.as_str()).collect();
        let marks = self.bookmarks.iter().flat_map(|all| all.all());
        let read = marks.filter(|mark| mark.has_records()).map(|mark| mark.label.as_str());
        let delivered = ledger.all().iter().filter(|old| !old.is_loaded);
        let delivered = delivered.map(|old| match old.file.name.as_str() {
            "" => old.name.as_str(),
            label => label,
        });
        let labels = read.chain(delivered).map(without_number);
        labels.filter(|label| names.contains(label)).map(str::to_owned).collect()
    }
}
