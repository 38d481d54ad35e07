//! Reads exports: sets of files that replace a slice of their table.
//!
//! Only the catalog's ledger says which exports were read. An export is read from start to end, and
//! its batches leave the position as it is, so an interrupted one is read again.

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::records::{LoadedFile, Slice};
use lakewright_connector::delivery::exports::{
    by_slice, hash_of, out_of_order, Candidate, Door, Finished, Manifests, Part, Standing,
    Surroundings,
};
use lakewright_connector::delivery::manifest::is_in_period;
use lakewright_connector::delivery::{Arrival, Doubt, Ledger, Listed};
use lakewright_connector::{Slicing, SourceError};
use xxhash_rust::xxh3::xxh3_64;

use super::ending::retry_error;
use super::engine::{Engine, Step};
use crate::files::config::FilesConfig;
use crate::files::decide::position::Position;
use crate::files::find::listing::{now_micros, FileInfo};
use crate::files::find::manifests::read_all;
use crate::files::find::source::{digest, FileError, SourceFile, FILE_SKIPPED};

/// The most files that a stream's exports may have, including their earlier versions.
pub(super) const MAX_PARTS: usize = 250_000;
/// An export is reported if it has been incomplete for this many microseconds.
const OVERDUE: i64 = 86_400_000_000;
/// This much of a file shows whether it is an error message.
const HEAD_BYTES: usize = 64;

/// The export that is being read.
struct Open {
    candidate: Candidate,
    /// Reads its files as it would those of an upload.
    engine: Box<Engine>,
    records: u64,
}

/// A shard's exports.
#[derive(Default)]
pub struct Slices {
    pub slicing: Slicing,
    manifests: Manifests,
    /// The claimed files of the listing that has just ended.
    pub(super) listed: Option<Vec<FileInfo>>,
    files: HashMap<String, FileInfo>,
    due: VecDeque<Candidate>,
    around: Surroundings,
    /// The exports that would replace the table, each with one that may be later.
    rivals: HashMap<String, String>,
    /// The states of exports that need no second look.
    seen: HashSet<u64>,
    has_waited: bool,
    pub(super) wants_ledger: bool,
    ledger: Ledger,
    door: Door,
    open: Option<Open>,
    pub(super) finished: Option<Finished>,
    /// Follows a file's name in keys and locations.
    pub(super) suffix: String,
    /// Whether a file has changed or vanished while it was read.
    pub(super) was_overtaken: bool,
}

impl Slices {
    fn slice(&self) -> Slice {
        match self.slicing {
            Slicing::Recorded(slice) => slice,
            Slicing::Off | Slicing::Undecided => Slice::Manifest,
        }
    }

    pub(super) fn is_busy(&self) -> bool {
        self.open.is_some() || !self.due.is_empty()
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
            Slicing::Off => false,
            // Its manifest may be missing for a moment.
            Slicing::Recorded(Slice::Manifest) if is_in_period(name) => true,
            Slicing::Recorded(Slice::Manifest) | Slicing::Undecided => {
                self.manifests.governs(name) || self.expects(name)
            }
            Slicing::Recorded(_) => true,
        }
    }

    /// Returns why an export needs confirmation.
    fn doubt(&self, own: &Candidate) -> Option<String> {
        match self.rivals.get(&own.name) {
            Some(other) => Some(format!("it {}", Doubt::Order(other.clone()))),
            None => own.doubt(self.slice(), &self.ledger, &self.around),
        }
    }

    pub(super) fn use_ledger(&mut self, ledger: Ledger, door: Door) {
        let listed =
            self.due.iter().map(|own| Listed { name: &own.name, modified: own.export.modified });
        let order = ledger.order(&Vec::from_iter(listed));
        let name = |at: usize| self.due[at].name.clone();
        let rivals = order.rivals.into_iter().filter(|_| self.slice() == Slice::Table);
        self.rivals = rivals.map(|(own, other)| (name(own), name(other))).collect();
        self.due = order.files.into_iter().map(|at| self.due[at].clone()).collect();
        if self.slice() == Slice::Table {
            self.rivals.extend(out_of_order(self.due.iter()));
        }
        (self.ledger, self.door, self.wants_ledger) = (ledger, door, false);
    }
}

fn part(file: &FileInfo) -> Part {
    let mark = xxh3_64(format!("{} {}", file.id, file.modified).as_bytes());
    Part { name: file.name.clone(), size: file.size, modified: file.modified, mark }
}

/// Returns whether a file is a web page, or text in the place of JSON. Its records would only be
/// rejected, and the rest of its export would replace the slice.
fn is_message(name: &str, head: &[u8]) -> bool {
    let (head, name) = (head.trim_ascii_start().to_ascii_lowercase(), name.to_ascii_lowercase());
    let is_json = [".json", ".jsonl", ".ndjson"].iter().any(|end| name.ends_with(end));
    [&b"<html"[..], b"<!doctype html"].iter().any(|start| head.starts_with(start))
        || is_json
            && head.first().is_some_and(|first| first.is_ascii_alphabetic() || *first == b'<')
}

fn is_overdue(candidate: &Candidate) -> bool {
    now_micros() - candidate.export.time.max(candidate.export.modified) > OVERDUE
}

/// Identifies all that the decision about an export depends on, apart from the ledger.
fn state_of(own: &Candidate) -> u64 {
    xxh3_64(format!("{:?} {:?} {}", own.export, own.awaits, is_overdue(own)).as_bytes())
}

impl Engine {
    /// Takes the claimed files of a listing. Returns false if its manifests claim others.
    pub(super) fn take_listing(&mut self, parts: Vec<FileInfo>) -> Result<bool, SourceError> {
        if self.slices.slicing == Slicing::Off {
            return Ok(true);
        }
        if parts.len() > MAX_PARTS {
            return Err(SourceError::Fatal(format!(
                "the exports in {} have over {MAX_PARTS} files; move earlier versions elsewhere",
                self.config.url
            )));
        }
        if self.slices.slice() == Slice::Manifest {
            let mut files = std::mem::take(&mut *self.listing.manifests.lock());
            files.retain(|file| self.config.feeds(&file.name, &self.stream));
            let found = read_all(&self.listing.root, &files)
                .map_err(|fault| retry_error(&self.config.url, fault))?;
            let before = std::mem::replace(&mut self.slices.manifests, found);
            if !before.govern_as(&self.slices.manifests) {
                return Ok(false);
            }
        }
        // One shard reads all exports, because their order can matter.
        self.slices.listed = Some(parts).filter(|_| self.shard.0 == 0);
        Ok(true)
    }

    /// Queues the exports that have changed, once all other files are read. Returns `None` if it has.
    pub(super) fn find_exports(&mut self) -> Option<Step> {
        let Some(mut files) = self.slices.listed.take() else { return Some(Step::Idle) };
        files.retain(|file| !self.slices.expects(&file.name));
        let (now, parts) = (now_micros(), Vec::from_iter(files.iter().map(part)));
        self.slices.files = files.into_iter().map(|file| (file.name.clone(), file)).collect();
        let mut found = match self.slices.slice() {
            Slice::Manifest => self.listed_exports(&parts, now),
            slice => by_slice(slice, &self.root_path(), parts),
        };
        let rest = match self.listing.is_bucket() {
            true => self.listing.margin(),
            false => self.listing.margin().max(self.config.settle_ms as i64 * 1_000),
        };
        self.slices.around = Surroundings::new(&found, Some(self.root_path()));
        let slices = &mut self.slices;
        let states: HashSet<u64> = found.iter().map(state_of).collect();
        slices.seen.retain(|state| states.contains(state));
        found.retain(|own| !slices.seen.contains(&state_of(own)));
        let is_fresh = |own: &Candidate| {
            own.parts.iter().any(|part| (0..rest).contains(&(now - slices.files[&part.name].time)))
        };
        if found.iter().any(is_fresh) && !std::mem::replace(&mut slices.has_waited, true) {
            return Some(Step::Wait(Duration::from_micros(rest.unsigned_abs())));
        }
        found.retain(|own| !is_fresh(own));
        slices.has_waited = false;
        slices.seen.extend(found.iter().map(state_of));
        (slices.wants_ledger, slices.due) = (!found.is_empty(), found.into());
        match (slices.is_busy(), self.notices.is_empty()) {
            (true, _) => None,
            (false, true) => Some(Step::Idle),
            (false, false) => Some(Step::Wait(Duration::ZERO)),
        }
    }

    fn listed_exports(&mut self, parts: &[Part], now: i64) -> Vec<Candidate> {
        let old = parts.iter().filter(|part| now - part.modified > OVERDUE);
        if let Some(Part { name, .. }) = self.slices.manifests.orphan(old) {
            if self.passed.insert(name.clone()) {
                self.note(FILE_SKIPPED, format!("skipped {name}: its period has no manifest"));
            }
        }
        for fault in Vec::from_iter(self.slices.manifests.faults()) {
            if self.passed.insert(fault.clone()) {
                self.note(FILE_SKIPPED, fault);
            }
        }
        let mut found = self.slices.manifests.exports(parts);
        found.retain(|own| self.listing.is_included(&own.name));
        found
    }

    /// Returns what precedes the names of files in their full paths, as a load knows them.
    fn root_path(&self) -> String {
        let url = self.config.url.trim_start_matches("file://").trim_end_matches('/');
        match url.rsplit_once('/').filter(|_| self.listing.is_one_file()) {
            Some((folder, _)) => format!("{folder}/"),
            None => format!("{url}/"),
        }
    }

    /// Decides about an export. Its content is hashed only if its listing is new.
    fn judge(&self, own: &mut Candidate) -> Result<Standing, FileError> {
        let (slice, Slices { ledger, door, files, .. }) = (self.slices.slice(), &self.slices);
        let standing = own.standing(slice, ledger, *door);
        if standing != Standing::New {
            return Ok(standing);
        }
        let mut hashes = Vec::new();
        for part in &own.parts {
            let (file, _) = SourceFile::open(&self.listing.root, &files[&part.name])?;
            if is_message(&part.name, &file.read_at(0, HEAD_BYTES)?) {
                let why = format!("{} looks like an error message, not data", part.name);
                return Err(FileError::Bad(FILE_SKIPPED, why));
            }
            hashes.extend(own.manifest.is_none().then(|| digest(&file, file.size)).transpose()?);
        }
        if own.manifest.is_none() {
            own.export.version = hash_of(hashes.into_iter());
        }
        Ok(own.standing(slice, ledger, *door))
    }

    fn begin(&mut self, mut candidate: Candidate) -> Result<(), SourceError> {
        let (name, state) = (candidate.name.clone(), state_of(&candidate));
        let is_reported = self.slices.door.is_load || is_overdue(&candidate);
        let mut awaits = candidate.awaits.clone();
        match self.judge(&mut candidate) {
            Ok(Standing::New) => self.slices.open = Some(self.open_export(candidate)),
            Ok(Standing::Known) => {}
            Ok(Standing::Incomplete(why)) => awaits = Some(why),
            Ok(Standing::Outdated) => {
                let text = format!("skipped the export of {name}: the table has a later version");
                self.note("file_outdated", text);
            }
            Err(FileError::Bad(kind, why)) => {
                self.note(kind, format!("skipped the export of {name}: {why}"));
            }
            Err(fault) => {
                self.slices.seen.remove(&state);
                if matches!(fault, FileError::Transient(_)) {
                    return Err(retry_error(&name, fault));
                }
            }
        }
        if let Some(why) = awaits.filter(|_| is_reported) {
            self.note(FILE_SKIPPED, format!("skipped the latest export of {name}: {why}"));
        }
        Ok(())
    }

    fn open_export(&self, candidate: Candidate) -> Open {
        let config = Arc::new(FilesConfig { settle_ms: 0, ..FilesConfig::clone(&self.config) });
        let position = Position::default();
        let mut engine = Self::new(self.listing.clone(), config, &self.stream, (0, 1), position);
        engine.suspects.clone_from(&self.suspects);
        engine.queue = candidate.parts.iter().map(|p| self.slices.files[&p.name].clone()).collect();
        // The versions of a file can have other values, so their rows must not share keys.
        if self.config.row_keys && matches!(self.slices.slice(), Slice::Column(_)) {
            engine.slices.suffix = format!("~{}", candidate.export.version);
        }
        Open { candidate, engine: Box::new(engine), records: 0 }
    }

    fn finish(&mut self, Open { candidate, engine, records }: Open) {
        let is_as_listed = |part: &Part| {
            let listed = &self.slices.files[&part.name];
            SourceFile::open(&self.listing.root, listed).is_ok_and(|(_, now)| {
                (now.size, now.modified, &now.id) == (listed.size, listed.modified, &listed.id)
            })
        };
        let has_changed = engine.slices.was_overtaken || !candidate.parts.iter().all(is_as_listed);
        let fault = match engine.export {
            Some(false) => Some("one of its files was not read completely".to_owned()),
            _ => candidate.count_fault(records).or_else(|| self.slices.doubt(&candidate)),
        };
        let Candidate { name, export, manifest, .. } = candidate;
        let is_listed = manifest.is_some();
        self.slices.finished = Some(Finished { name, export, is_listed, fault, has_changed });
    }

    /// Does the next step of the queued exports.
    pub(super) fn read_exports(&mut self, max_bytes: usize) -> Result<Step, SourceError> {
        match self.slices.open.take() {
            None => {
                let next = self.slices.due.pop_front();
                next.map(|own| self.begin(own)).transpose()?;
            }
            Some(own) if own.engine.current.is_none() && own.engine.queue.is_empty() => {
                self.finish(own);
            }
            Some(mut own) => {
                let step = own.engine.step(max_bytes);
                let own = self.slices.open.insert(own);
                match step? {
                    Step::Batch(mut batch) => {
                        let Candidate { name, export, parts, .. } = &own.candidate;
                        let file = LoadedFile {
                            name: name.clone(),
                            size: parts.iter().map(|part| part.size).sum(),
                            export: Some(Box::new(export.clone())),
                            ..LoadedFile::default()
                        };
                        let is_new = own.records == 0;
                        own.records += batch.records();
                        batch.arrivals = vec![Arrival { file, is_new, ..Arrival::default() }];
                        batch.position = self.state.encode()?;
                        return Ok(Step::Batch(batch));
                    }
                    Step::Progress(_, notices) => self.notices.extend(notices),
                    Step::Wait(_) | Step::Idle => {}
                }
            }
        }
        Ok(match self.notices.is_empty() {
            true => Step::Wait(Duration::ZERO),
            false => Step::Progress(self.state.encode()?, std::mem::take(&mut self.notices)),
        })
    }
}
