//! Opens, reads and checkpoints a shard's files, one step at a time on a blocking thread.

mod admit;
mod archives;
mod ending;
mod intake;
mod mirror;
mod pass;
mod siblings;
mod slices;
mod survey;
pub(crate) mod suspects;

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_connector::delivery::Finished;
use lakewright_connector::suspects::{Suspects, Watched};
use lakewright_connector::{DeclaredColumn, RawBatch, SourceError, SourceNotice};
use lakewright_proto::{Message, SourcePosition};

use crate::common::batch::BatchBuilder;
use crate::files::config::FilesConfig;
use crate::files::decide::bookmarks::Bookmarks;
use crate::files::decide::position::Position;
use crate::files::decide::snapshot::{Snapshot, mirrors};
use crate::files::decode::entry::Entry;
use crate::files::decode::open::content::Body;
use crate::files::decode::open::{OpenFile, open};
use crate::files::decode::partitions::BatchPartitions;
use crate::files::decode::records::framer::Pull;
use crate::files::find::listing::{FileInfo, Listing};
use crate::files::find::source::{FileError, SourceFile};
use ending::retry_error;
use intake::Intake;
use siblings::Siblings;
use slices::Slices;
use survey::pull;

/// Approximate maximum records per batch. Narrow records take far more memory than their bytes.
const BATCH_ROWS: usize = 32_768;
/// Maximum notices per batch, which bounds memory when many files are invalid.
const MAX_NOTICES: usize = 1000;

/// The result of a step.
pub enum Step {
    /// Records.
    Batch(Box<RawBatch>),
    /// A new position or notices, without records.
    Progress(SourcePosition, Vec<SourceNotice>),
    /// The files that were found need their table.
    Found,
    /// The end of an export.
    Exported(Box<Finished>),
    /// Do the next step after this long.
    Wait(Duration),
    /// Nothing to read.
    Idle,
}

/// A shard's reader.
pub struct Engine {
    pub listing: Listing,
    pub config: Arc<FilesConfig>,
    pub stream: String,
    pub shard: (u32, u32),
    pub state: Position,
    /// Unset if the files are read only once, or mirrored.
    pub bookmarks: Option<Bookmarks>,
    pub(super) intake: Intake,
    pub siblings: Siblings,
    /// The files that form exports, which the watermarks do not cover.
    pub slices: Slices,
    /// The tenant's inputs that have crashed a node, if this is a node.
    pub suspects: Option<Suspects>,
    /// The open file as such an input.
    pub(super) watched: Option<Watched>,
    /// Whether some file could not be read in full.
    pub(super) has_unread: bool,
    pub(super) queue: VecDeque<FileInfo>,
    pub(super) current: Option<Box<OpenFile>>,
    pub(super) in_pass: bool,
    /// When files with permission errors were last retried.
    pub(super) tried: Option<Instant>,
    /// Whether the reader already waited for a file newer than the listing margin.
    pub(super) margin_waited: bool,
    /// Files with an unterminated last line, and when to check them again.
    pub(super) unsettled: Vec<(Instant, FileInfo)>,
    /// The size and timestamp of each file when its last line was found unterminated.
    pub(super) seen_open: HashMap<String, (u64, i64)>,
    pub(super) notices: Vec<SourceNotice>,
    /// Whether a mirror has read its complete listing without errors so far, if it is reading one.
    pub(super) export: Option<bool>,
    /// The position before the snapshot.
    pub(super) before_export: Option<SourcePosition>,
    pub(super) snapshot: Snapshot,
    /// Unsupported file extensions and skipped files that were already reported.
    pub(super) passed: HashSet<String>,
    pub(super) dirty: bool,
    /// The number of deleted objects that the stored position still tracks.
    pub(super) gone: usize,
    /// Whether the step must be rolled back because its position could not be recorded.
    pub(super) undo: bool,
}

impl Engine {
    /// Creates a reader that resumes from `state`.
    pub fn new(
        listing: Listing,
        config: Arc<FilesConfig>,
        stream: &str,
        shard: (u32, u32),
        state: Position,
    ) -> Self {
        Self {
            listing,
            config,
            stream: stream.to_owned(),
            shard,
            state,
            bookmarks: None,
            intake: Intake::default(),
            siblings: Siblings::default(),
            slices: Slices::default(),
            suspects: None,
            watched: None,
            has_unread: false,
            queue: VecDeque::new(),
            current: None,
            in_pass: false,
            tried: None,
            margin_waited: false,
            unsettled: Vec::new(),
            seen_open: HashMap::new(),
            notices: Vec::new(),
            export: None,
            before_export: None,
            snapshot: Snapshot::default(),
            passed: HashSet::new(),
            dirty: false,
            gone: 0,
            undo: false,
        }
    }

    /// Reads about `max_bytes` if any records are available.
    pub fn step(&mut self, max_bytes: usize) -> Result<Step, SourceError> {
        if let Some(step) = self.prepare()? {
            return Ok(step);
        }
        if self.slices.is_busy() {
            return self.read_exports(max_bytes);
        }
        self.plan_files()?;
        let saved = self.state.clone();
        let reported = self.notices.len();
        let mut batch = BatchBuilder::new();
        let mut columns = Vec::new();
        let mut partitions = BatchPartitions::default();
        let mut started = Vec::new();
        let mut read =
            self.fill(&mut batch, &mut columns, &mut partitions, &mut started, max_bytes.max(1));
        let arrivals = std::mem::take(&mut self.intake.arrivals);
        if let Some(c) = &self.current {
            // The file continues in the next batch, so record the offset.
            match c.entry(0) {
                Ok(e) => self.remember(&c.now.name.clone(), e),
                Err(e) => read = Err(self.undo(&e)),
            }
        }
        if let Err(e) = self.save_bookmarks() {
            read = Err(e);
            self.undo = true;
        }
        if std::mem::take(&mut self.undo) {
            // Roll back. The next step lists again and starts from the same position.
            self.state = saved;
            self.bookmarks.iter_mut().for_each(Bookmarks::roll_back);
            self.siblings.waiting.clear();
            self.notices.truncate(reported);
            self.current = None;
            self.queue.clear();
            self.in_pass = false;
            return read.map(|()| Step::Wait(Duration::ZERO));
        }
        self.state.shrink();
        if !batch.is_empty() {
            // Any read error recurs in the next step.
            let (position, notices) = self.take_progress()?;
            let started_files = Some(started);
            let batch =
                RawBatch { columns, started_files, arrivals, ..batch.finish(position, notices) };
            return Ok(Step::Batch(Box::new(partitions.apply(batch))));
        }
        read?;
        if self.dirty || !self.notices.is_empty() {
            let (position, notices) = self.take_progress()?;
            return Ok(Step::Progress(position, notices));
        }
        Ok(Step::Wait(Duration::ZERO))
    }

    /// Returns the current position and drains the notices.
    pub(super) fn take_progress(
        &mut self,
    ) -> Result<(SourcePosition, Vec<SourceNotice>), SourceError> {
        self.dirty = false;
        self.gone = 0;
        // An interrupted snapshot must restart from its beginning.
        let position = match (&self.before_export, self.export) {
            (Some(before), Some(_)) => before.clone(),
            _ => self.state.encode()?,
        };
        Ok((position, std::mem::take(&mut self.notices)))
    }

    /// Stores the changed bookmarks in the position, and reports their notices.
    pub(super) fn save_bookmarks(&mut self) -> Result<(), SourceError> {
        let Some(bookmarks) = &mut self.bookmarks else { return Ok(()) };
        self.dirty |= bookmarks.save(&mut self.state)?;
        for notice in std::mem::take(&mut bookmarks.notices) {
            self.note(notice.kind, notice.message);
        }
        Ok(())
    }

    pub(super) fn counts_records(&self) -> bool {
        self.config.row_keys || self.bookmarks.is_some()
    }

    pub(super) fn undo(&mut self, e: &std::io::Error) -> SourceError {
        self.undo = true;
        retry_error(&self.stream, FileError::of(e))
    }

    pub(super) fn note(&mut self, kind: &'static str, message: impl Into<Message>) {
        if self.notices.len() < MAX_NOTICES {
            self.notices.push(SourceNotice::new(kind, message));
        }
    }

    pub(super) fn remember(&mut self, name: &str, e: Entry) {
        if let Some(bookmarks) = &mut self.bookmarks {
            bookmarks.remember(name, &e);
        }
        if self.state.entries.get(name) != Some(&e) {
            self.state.entries.insert(name.to_owned(), e);
            self.dirty = true;
        }
    }

    fn fill(
        &mut self,
        batch: &mut BatchBuilder,
        columns: &mut Vec<DeclaredColumn>,
        partitions: &mut BatchPartitions,
        started: &mut Vec<String>,
        max_bytes: usize,
    ) -> Result<(), SourceError> {
        while batch.bytes < max_bytes && batch.rows < BATCH_ROWS {
            let Some(mut c) = self.next_file()? else { break };
            let _decoding = self.watched.as_ref().map(Watched::decode_blocking);
            lakewright_storage::crash::point("file.decode");
            lakewright_storage::crash::on_input("file.decode", [c.now.name.as_bytes()]);
            if batch.is_empty() {
                batch.kind = Some(c.kind.clone());
                *columns = c.body.columns().to_vec();
            }
            if batch.kind.as_ref() != Some(&c.kind)
                || columns.as_slice() != c.body.columns()
                || !partitions.enter(batch.rows, &c.partitions(&self.config))
            {
                self.current = Some(c);
                break;
            }
            if self.config.row_keys {
                batch.number(&c.alias, c.records);
            }
            if c.is_unread {
                started.push(c.label.strip_suffix('@').unwrap_or(&c.label).to_owned());
            }
            let before = batch.numbered();
            let count = batch.records();
            let pulled = pull(&mut c, batch, max_bytes - batch.bytes)?;
            if let Body::Frames(frames) = &mut c.body
                && std::mem::take(&mut frames.completed)
            {
                let text = format!(
                    "{}: the last line was ingested before it had a newline; the completed \
                         line has now been ingested too",
                    c.now.name
                );
                self.note("line_completed", text);
            }
            c.is_unread &= batch.numbered() == before;
            if self.counts_records() {
                c.records += batch.numbered() - before;
            }
            match pulled {
                Pull::More => self.current = Some(c),
                Pull::End(open_bytes) => self.end_of_file(c, open_bytes, batch)?,
                Pull::Fault(fault) => {
                    let entry = c.entry(0).map_err(|e| self.undo(&e))?;
                    self.handle_error(&c.listed, &c.now, Some(entry), fault)?;
                }
            }
            if batch.records() > count {
                self.intake.announce();
            }
            if self.queue.is_empty() && self.current.is_none() {
                break;
            }
        }
        Ok(())
    }

    fn next_file(&mut self) -> Result<Option<Box<OpenFile>>, SourceError> {
        if let Some(c) = self.current.take() {
            if !c.is_outdated() {
                return Ok(Some(c));
            }
            // The file changed since the last batch. Reopen it to detect an append or a
            // replacement.
            self.queue.push_front(c.listed);
        }
        while !self.awaits_plan() {
            let Some(listed) = self.queue.pop_front() else { break };
            if !self.watch(&listed)? {
                continue;
            }
            let _decoding = self.watched.as_ref().map(Watched::decode_blocking);
            match self.open_file(&listed) {
                Ok(Some((c, reported))) => {
                    self.note_opened(&listed.name, reported);
                    return Ok(Some(Box::new(c)));
                }
                Ok(None) => self.state.advance_past(&listed),
                Err(fault) => self.handle_error(&listed, &listed, None, fault)?,
            }
        }
        Ok(None)
    }

    /// Opens a file at its first unread record. Returns `None` if its content was already read.
    fn open_file(
        &mut self,
        listed: &FileInfo,
    ) -> Result<Option<(OpenFile, Vec<SourceNotice>)>, FileError> {
        let name = &listed.name;
        if self.bookmarks.is_some() {
            let opened = self.admit(listed)?;
            if opened.is_some() {
                self.place_object(name);
            }
            return Ok(opened);
        }
        self.admit_upload(name);
        let file = SourceFile::open(&self.listing.root, listed)?;
        let entry = self.state.entries.get(name).filter(|_| !mirrors(&self.config));
        let label = format!("{name}{}", self.slices.suffix);
        open(file, label, &self.config, &self.stream, listed, entry).map(Some)
    }
}
