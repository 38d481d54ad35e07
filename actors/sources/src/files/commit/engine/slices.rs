//! Reads exports: sets of files that replace a slice of their table.
//!
//! An export is read from start to end. Its files get their bookmarks only after it has replaced its
//! slice, so an interrupted one is read again.

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::records::{Export, LoadedFile, RecordSet, Rule, Slice};
use lakewright_connector::delivery::exports::{Candidate, Manifests, Part, listing, series_of};
use lakewright_connector::delivery::manifest::is_in_period;
use lakewright_connector::delivery::{Arrival, Finished, Incoming, Outcome, Policy, decide};
use lakewright_connector::suspects::Watched;
use lakewright_connector::{Slicing, SourceError};
use xxhash_rust::xxh3::xxh3_64;

use super::ending::retry_error;
use super::{Engine, Step};
use crate::files::config::FilesConfig;
use crate::files::decide::bookmarks::Content;
use crate::files::decide::position::Position;
use crate::files::decode::open::open;
use crate::files::decode::open::verify::verify;
use crate::files::find::listing::{FileInfo, now_micros};
use crate::files::find::manifests::read_all;
use crate::files::find::names::natural_order;
use crate::files::find::source::{FILE_SKIPPED, FileError, SourceFile, with_remedy};

/// The most files that a stream's exports may have, including their earlier versions.
pub(super) const MAX_PARTS: usize = 250_000;
/// An export is reported if it has been incomplete for this many microseconds.
const OVERDUE: i64 = 86_400_000_000;
/// This much of a file shows whether it is an error message.
const HEAD_BYTES: usize = 64;

/// Files that may form new exports.
struct Found {
    files: Vec<FileInfo>,
    manifest: Option<Arc<Candidate>>,
}

/// An export that replaces its slice.
struct Due {
    files: Vec<(FileInfo, Content)>,
    export: Export,
    earlier: RecordSet,
    manifest: Option<Arc<Candidate>>,
    /// Why it is held once it has been read.
    fault: Option<String>,
}

/// The export that is being read.
struct Open {
    due: Due,
    /// Reads its files as it would those of an upload.
    engine: Box<Engine>,
    records: u64,
}

/// A shard's exports.
#[derive(Default)]
pub struct Slices {
    pub slicing: Slicing,
    /// Whether the run reads all files again.
    pub rereads: bool,
    /// Whether the run belongs to a load, which cannot wait for missing files.
    pub is_load: bool,
    manifests: Manifests,
    /// The claimed files of the listing that has just ended.
    pub(super) listed: Option<Vec<FileInfo>>,
    groups: Vec<Found>,
    due: VecDeque<Due>,
    /// The states of exports that need no second look.
    seen: HashSet<u64>,
    has_waited: bool,
    open: Option<Open>,
    /// The files of the export that has just replaced its slice.
    applied: Vec<(FileInfo, Content)>,
    /// Follows a file's name in keys and locations.
    pub(super) suffix: String,
    /// Whether a file has changed or vanished while it was read.
    pub(super) was_overtaken: bool,
}

impl Slices {
    fn slice(&self) -> Slice {
        match self.slicing {
            Slicing::Recorded(slice) => slice,
            _ => Slice::Manifest,
        }
    }

    pub(super) fn is_busy(&self) -> bool {
        self.open.is_some() || !self.due.is_empty() || !self.applied.is_empty() || self.has_found()
    }

    pub(super) fn has_found(&self) -> bool {
        !self.groups.is_empty()
    }

    pub(super) fn is_in_use(&self) -> bool {
        matches!(self.slicing, Slicing::Recorded(_)) || !self.manifests.is_empty()
    }

    /// Returns whether a file is known to accompany the exports.
    pub(super) fn expects(&self, name: &str) -> bool {
        self.manifests.is_accompanied_by(name)
    }

    /// Returns whether a file is read only as part of an export.
    pub(super) fn claims(&self, name: &str) -> bool {
        match self.slicing {
            Slicing::Off | Slicing::Single => false,
            // Its manifest may be missing for a moment.
            Slicing::Recorded(Slice::Manifest) if is_in_period(name) => true,
            Slicing::Recorded(Slice::Manifest) | Slicing::Undecided => {
                self.manifests.governs(name) || self.expects(name)
            }
            Slicing::Recorded(_) => true,
        }
    }
}

pub(super) fn part(file: &FileInfo) -> Part {
    let mark = xxh3_64(format!("{} {}", file.id, file.modified).as_bytes());
    Part { name: file.name.clone(), size: file.size, modified: file.modified, mark }
}

/// Returns whether a file is a web page, or text in the place of JSON. Its records would only be
/// rejected, and the rest of its export would replace the slice.
fn is_message(name: &str, head: &[u8]) -> bool {
    let head = head.trim_ascii_start().to_ascii_lowercase();
    let name = name.to_ascii_lowercase();
    let is_json = [".json", ".jsonl", ".ndjson"].iter().any(|end| name.ends_with(end));
    [&b"<html"[..], b"<!doctype html"].iter().any(|start| head.starts_with(start))
        || is_json
            && head.first().is_some_and(|first| first.is_ascii_alphabetic() || *first == b'<')
}

fn is_overdue(candidate: &Candidate) -> bool {
    now_micros() - candidate.export.time.max(candidate.export.modified) > OVERDUE
}

/// Identifies all that the decision about some files depends on, apart from the ledger.
fn state_of(group: &Found) -> u64 {
    let listed = group.manifest.as_ref().map(|of| (&of.export, &of.awaits, is_overdue(of)));
    xxh3_64(format!("{:?} {listed:?}", group.files).as_bytes())
}

impl Engine {
    /// Takes the claimed files of a listing. Returns false if its manifests claim others.
    pub(super) fn take_listing(&mut self, parts: Vec<FileInfo>) -> Result<bool, SourceError> {
        if matches!(self.slices.slicing, Slicing::Off | Slicing::Single) {
            return Ok(true);
        }
        if parts.len() > MAX_PARTS {
            return Err(SourceError::fatal(format!(
                "the exports in {} have over {MAX_PARTS} files; move earlier versions elsewhere",
                self.config.url
            )));
        }
        if self.slices.slice() == Slice::Manifest {
            let mut files = std::mem::take(&mut *self.listing.manifests.lock());
            files.retain(|file| self.config.feeds(&file.name, &self.stream));
            let manifests = read_all(&self.listing.root, &files)
                .map_err(|fault| retry_error(&self.config.url, fault))?;
            let before = std::mem::replace(&mut self.slices.manifests, manifests);
            if !before.govern_as(&self.slices.manifests) {
                return Ok(false);
            }
        }
        // One shard reads all exports, because their order can matter.
        self.slices.listed = (self.shard.0 == 0).then_some(parts);
        Ok(true)
    }

    /// Queues the exports that have changed, once all other files are read. Returns `None` if it has.
    pub(super) fn find_exports(&mut self) -> Option<Step> {
        let Some(mut files) = self.slices.listed.take() else { return Some(Step::Idle) };
        files.retain(|file| !self.slices.expects(&file.name));
        files.sort_by_cached_key(|file| natural_order(&file.name));
        let now = now_micros();
        let mut groups = self.group(files, now);
        let rest = match self.listing.is_bucket() {
            true => self.listing.margin(),
            false => self.listing.margin().max(self.config.settle_ms as i64 * 1_000),
        };
        let slices = &mut self.slices;
        let states: HashSet<u64> = groups.iter().map(state_of).collect();
        slices.seen.retain(|state| states.contains(state));
        groups.retain(|group| !slices.seen.contains(&state_of(group)));
        let is_fresh =
            |group: &Found| group.files.iter().any(|file| (0..rest).contains(&(now - file.time)));
        if groups.iter().any(is_fresh) && !std::mem::replace(&mut slices.has_waited, true) {
            return Some(Step::Wait(Duration::from_micros(rest.unsigned_abs())));
        }
        groups.retain(|group| !is_fresh(group));
        slices.has_waited = false;
        slices.seen.extend(groups.iter().map(state_of));
        for listed in groups.iter().filter_map(|group| group.manifest.as_ref()) {
            if let Some(why) = &listed.awaits {
                self.report_incomplete(listed, why);
            }
        }
        groups.retain(|group| !group.files.is_empty());
        self.slices.groups = groups;
        self.intake.begin_pass();
        match (self.slices.is_busy(), self.notices.is_empty()) {
            (true, _) => None,
            (false, true) => Some(Step::Idle),
            (false, false) => Some(Step::Wait(Duration::ZERO)),
        }
    }

    /// Returns the periods of the manifests, or else the series that have a changed file.
    fn group(&mut self, files: Vec<FileInfo>, now: i64) -> Vec<Found> {
        let slice = self.slices.slice();
        let mut groups: Vec<Found> = if slice == Slice::Manifest {
            let by_name: HashMap<&str, &FileInfo> =
                files.iter().map(|file| (file.name.as_str(), file)).collect();
            let group_of = |listed: Candidate| {
                let parts = listed.parts.iter().filter_map(|part| by_name.get(part.name.as_str()));
                let files = parts.map(|file| FileInfo::clone(file)).collect();
                Found { files, manifest: Some(Arc::new(listed)) }
            };
            let parts = Vec::from_iter(files.iter().map(part));
            self.listed_exports(&parts, now).into_iter().map(group_of).collect()
        } else {
            let root = self.root_path();
            let mut series = HashMap::<String, Vec<FileInfo>>::new();
            for file in files {
                let path = format!("{root}{}", file.name);
                series.entry(series_of(slice, &path)).or_default().push(file);
            }
            series.into_values().map(|files| Found { files, manifest: None }).collect()
        };
        // A manifest can change while its files do not.
        let is_read = |group: &Found| {
            let is_current = |file| self.bookmarks.as_ref().is_some_and(|all| all.is_current(file));
            (group.manifest.is_none() || self.slices.rereads && !group.files.is_empty())
                && group.files.iter().all(is_current)
        };
        groups.retain(|group| !is_read(group));
        groups
    }

    fn report_incomplete(&mut self, listed: &Candidate, why: &str) {
        if self.slices.is_load || is_overdue(listed) {
            let text = format!("skipped the latest export of {}: {why}", listed.name);
            self.note(FILE_SKIPPED, text);
        }
    }

    fn listed_exports(&mut self, parts: &[Part], now: i64) -> Vec<Candidate> {
        let old = parts.iter().filter(|part| now - part.modified > OVERDUE);
        if let Some(Part { name, .. }) = self.slices.manifests.orphan(old)
            && self.passed.insert(name.clone())
        {
            self.note(FILE_SKIPPED, format!("skipped {name}: its period has no manifest"));
        }
        for fault in Vec::from_iter(self.slices.manifests.faults()) {
            if self.passed.insert(fault.clone()) {
                self.note(FILE_SKIPPED, fault);
            }
        }
        let mut exports = self.slices.manifests.exports(parts);
        exports.retain(|export| self.listing.is_included(&export.name));
        exports
    }

    /// Decides about the files that were found. Those of a manifest are not opened.
    fn judge_exports(&mut self) -> Result<(), SourceError> {
        let mut groups = std::mem::take(&mut self.slices.groups);
        let rule = Rule::Replace(self.slices.slice());
        // With these slices, an export that is read again would replace the rows of later ones.
        let is_ordered = matches!(rule, Rule::Replace(Slice::Column(_) | Slice::Table));
        let ledger = &self.intake.ledger;
        let are_all_withdrawn = !ledger.all().is_empty() && ledger.files().next().is_none();
        let is_forced = self.slices.rereads && (!is_ordered || are_all_withdrawn);
        let is_arranged = self.intake.policy.is_forced;
        let policy =
            Policy { rule, is_confirmed: true, is_forced, is_arranged, ..self.intake.policy };
        // An earlier release has read these without leaving bookmarks.
        let exports = self.intake.ledger.all().iter().filter_map(|old| old.file.export.as_ref());
        let read_listings: HashSet<u64> = exports.map(|export| export.listing).collect();
        let is_known = |group: &mut Found| {
            let parts = Vec::from_iter(group.files.iter().map(part));
            !is_forced && group.manifest.is_none() && read_listings.contains(&listing(&parts))
        };
        for group in Vec::from_iter(groups.extract_if(.., is_known)) {
            let listed = group.files.iter().map(|file| (file.clone(), Content::listed(file)));
            self.mark(listed.collect(), false);
        }
        let mut files = Vec::new();
        for group in groups {
            match self.examine_parts(&group, &policy) {
                Ok(examined) => files.extend(examined),
                Err(FileError::Bad(kind, why)) => self.skip_export(&group.files[0], kind, &why),
                Err(fault @ FileError::Transient(_)) => {
                    self.slices.seen.clear();
                    return Err(retry_error(&group.files[0].name, fault));
                }
                Err(FileError::Changed | FileError::Deleted) => {}
            }
        }
        let listed = Vec::from_iter(files.iter().map(|(file, ..)| file.clone()));
        let ledger = self.ledger_for(&listed);
        let order = self.order(&ledger, &listed);
        let incoming = Vec::from_iter(order.iter().map(|at| files[*at].2.clone()));
        let root = self.root_path();
        let plan = decide(&policy, &ledger, &incoming, &|old| self.is_gone(&root, old));
        let replaces = plan.deliveries.iter().any(|of| matches!(of.outcome, Outcome::Replace(_)));
        for decided in plan.deliveries {
            let parts = decided.files.iter().map(|at| &files[order[*at]]);
            let parts = Vec::from_iter(parts.map(|(file, content, _)| (file.clone(), *content)));
            let manifest = incoming[decided.files[0]].manifest.clone();
            match (decided.outcome, decided.export, manifest) {
                (Outcome::Replace(earlier), Some(export), manifest) => {
                    let due = Due { files: parts, export, earlier, manifest, fault: None };
                    self.slices.due.push_back(due);
                }
                (Outcome::Held(asked), Some(export), manifest) => {
                    // The load of a URL applies all that it names.
                    let fault = (!self.intake.policy.is_forced).then_some(asked.reason);
                    let earlier = RecordSet::default();
                    let due = Due { files: parts, export, earlier, manifest, fault };
                    self.slices.due.push_back(due);
                }
                (Outcome::Incomplete(why), _, Some(listed)) => {
                    self.report_incomplete(&listed, &why)
                }
                (Outcome::Outdated(later), ..) if !replaces => {
                    self.skip_export(&parts[0].0, "file_outdated", &format!("{later} is later"));
                    self.mark(parts, false);
                }
                _ => self.mark(parts, false),
            }
        }
        if let (Rule::Replace(Slice::File), Some(bookmarks)) = (rule, &mut self.bookmarks) {
            let due = self.slices.due.iter().flat_map(|due| &due.files);
            let replaced = due.map(|(file, _)| file.name.as_str()).collect();
            let judged = listed.iter().map(|file| file.name.as_str()).collect();
            bookmarks.forget_copies(&replaced, &judged);
        }
        Ok(())
    }

    fn examine_parts(
        &self,
        group: &Found,
        policy: &Policy,
    ) -> Result<Vec<(FileInfo, Content, Incoming)>, FileError> {
        let mut parts = Vec::new();
        for listed in &group.files {
            let mut content = Content::listed(listed);
            let mut survey = Default::default();
            if group.manifest.is_none() {
                let (file, _) = SourceFile::open_hashed(&self.listing.root, listed)?;
                let stored_digest = self.bookmarks.as_ref().and_then(|all| all.digest(listed));
                content = Content::hashed(&file, listed, stored_digest)?;
                if policy.needs_survey(group.files.len()) {
                    survey = self.survey(&file, listed)?;
                }
            }
            let manifest = group.manifest.clone();
            let incoming = Incoming { manifest, ..self.describe(listed, &content, survey) };
            parts.push((listed.clone(), content, incoming));
        }
        Ok(parts)
    }

    fn skip_export(&mut self, first: &FileInfo, kind: &'static str, why: &str) {
        self.note(kind, with_remedy(kind, format!("skipped the export of {}: {why}", first.name)));
    }

    /// Gives the files of an export their bookmarks.
    fn mark(&mut self, files: Vec<(FileInfo, Content)>, was_read: bool) {
        let Some(bookmarks) = &mut self.bookmarks else { return };
        for (file, content) in files {
            bookmarks.mark_part(&file, content, was_read);
        }
    }

    /// Fails if a part is damaged, because the others would replace its rows too.
    fn verify_part(&self, listed: &FileInfo) -> Result<(), FileError> {
        let watched = self.suspect(listed);
        if watched.is_some_and(|watched| watched.is_set_aside()) {
            // Reading reports it.
            return Ok(());
        }
        let _decoding = watched.as_ref().map(Watched::decode_blocking);
        let version = SourceFile::open(&self.listing.root, listed)?;
        if is_message(&listed.name, &version.0.read_at(0, HEAD_BYTES)?) {
            let why = format!("{} looks like an error message, not data", listed.name);
            return Err(FileError::Bad(FILE_SKIPPED, why));
        }
        if self.bookmarks.is_none() {
            return Ok(());
        }
        let opened = open(version, listed.name.clone(), &self.config, &self.stream, listed, None);
        match opened.and_then(|(file, notices)| verify(&file, &notices, &self.config, &self.stream))
        {
            Err(FileError::Bad(kind, why)) => {
                Err(FileError::Bad(kind, format!("{}: {why}", listed.name)))
            }
            outcome => outcome,
        }
    }

    fn begin(&mut self, due: Due) -> Result<(), SourceError> {
        match due.files.iter().try_for_each(|(file, _)| self.verify_part(file)) {
            Ok(()) => {}
            Err(FileError::Bad(kind, why)) => {
                self.skip_export(&due.files[0].0, kind, &why);
                return Ok(());
            }
            Err(fault @ FileError::Transient(_)) => {
                let error = retry_error(&due.files[0].0.name, fault);
                self.slices.due.push_front(due);
                return Err(error);
            }
            // The next listing finds the new version.
            Err(FileError::Changed | FileError::Deleted) => return Ok(()),
        }
        let config = Arc::new(FilesConfig { settle_ms: 0, ..FilesConfig::clone(&self.config) });
        let position = Position::default();
        let mut engine = Self::new(self.listing.clone(), config, &self.stream, (0, 1), position);
        engine.suspects.clone_from(&self.suspects);
        engine.queue = due.files.iter().map(|(file, _)| file.clone()).collect();
        // The versions of a file can have other values, so their rows must not share keys.
        if self.config.row_keys && matches!(self.slices.slice(), Slice::Column(_)) {
            engine.slices.suffix = format!("~{}", due.export.version);
        }
        self.slices.open = Some(Open { due, engine: Box::new(engine), records: 0 });
        Ok(())
    }

    fn finish(&mut self, Open { due, engine, records }: Open) -> Finished {
        let is_as_listed = |(listed, _): &(FileInfo, Content)| {
            SourceFile::open(&self.listing.root, listed).is_ok_and(|(_, now)| {
                (now.size, now.modified, &now.id) == (listed.size, listed.modified, &listed.id)
            })
        };
        let has_changed = engine.slices.was_overtaken || !due.files.iter().all(is_as_listed);
        let fault = match engine.has_unread {
            true => Some("one of its files was not read completely".to_owned()),
            false => due.fault.or(due.manifest.and_then(|listed| listed.count_fault(records))),
        };
        let name = due.files[0].0.name.clone();
        if !has_changed {
            self.slices.applied = due.files;
        }
        let slice = self.slices.slice();
        Finished { name, export: due.export, earlier: due.earlier, slice, fault, has_changed }
    }

    /// Does the next step of the queued exports.
    pub(super) fn read_exports(&mut self, max_bytes: usize) -> Result<Step, SourceError> {
        match self.slices.open.take() {
            None if self.slices.has_found() => self.judge_exports()?,
            None if !self.slices.applied.is_empty() => {
                let applied = std::mem::take(&mut self.slices.applied);
                self.mark(applied, true);
            }
            None => {
                let next = self.slices.due.pop_front();
                next.map(|due| self.begin(due)).transpose()?;
            }
            Some(open) if open.engine.current.is_none() && open.engine.queue.is_empty() => {
                return Ok(Step::Exported(Box::new(self.finish(open))));
            }
            Some(mut open) => {
                let step = open.engine.step(max_bytes);
                let open = self.slices.open.insert(open);
                match step? {
                    Step::Batch(mut batch) => {
                        let Due { files, export, .. } = &open.due;
                        let file = LoadedFile {
                            name: files[0].0.name.clone(),
                            size: files.iter().map(|(file, _)| file.size).sum(),
                            export: Some(Box::new(export.clone())),
                            ..LoadedFile::default()
                        };
                        let is_new = open.records == 0;
                        open.records += batch.records();
                        batch.arrivals = vec![Arrival { file, is_new, ..Arrival::default() }];
                        batch.position = self.state.encode()?;
                        return Ok(Step::Batch(batch));
                    }
                    Step::Progress(_, notices) => self.notices.extend(notices),
                    _ => {}
                }
            }
        }
        self.save_bookmarks()?;
        if !self.dirty && self.notices.is_empty() {
            return Ok(Step::Wait(Duration::ZERO));
        }
        let (position, notices) = self.take_progress()?;
        Ok(Step::Progress(position, notices))
    }
}
