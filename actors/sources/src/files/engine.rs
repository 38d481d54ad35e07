//! Lists, opens, reads and checkpoints a shard's files, one step at a time on a blocking thread.

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_connector::{DeclaredColumn, RawBatch, SourceError, SourceNotice};
use lakewright_proto::SourcePosition;
use xxhash_rust::xxh3::xxh3_64;

use super::config::FilesConfig;
use super::ending::retry_error;
use super::listing::filter::{LateDetector, ListingFilter};
use super::listing::skip::OldNames;
use super::listing::{now_micros, Extent, FileInfo, Listing};
use super::open::content::Body;
use super::open::{kinds, open, OpenFile};
use super::position::{Entry, Position};
use super::records::framer::Pull;
use super::snapshot::{Census, Snapshot};
use super::source::{FileError, SourceFile, FILE_SKIPPED};
use crate::common::batch::BatchBuilder;

/// Approximate maximum records per batch. Narrow records take far more memory than their bytes.
const BATCH_ROWS: usize = 32_768;
/// After this many deletions the position is stored again, so that late objects stay detectable.
const MAX_DELETED: usize = 8;
/// Retry interval for files with permission errors.
const DENIED_RETRY: Duration = Duration::from_secs(3600);
/// Maximum notices per batch, which bounds memory when many files are invalid.
const MAX_NOTICES: usize = 1000;

/// The result of a step.
pub enum Step {
    /// Records.
    Batch(Box<RawBatch>),
    /// A new position or notices, without records.
    Progress(SourcePosition, Vec<SourceNotice>),
    /// Do the next step after this long.
    Wait(Duration),
    /// Nothing to read.
    Idle,
}

/// A shard's reader.
pub struct Engine {
    pub(super) listing: Listing,
    pub(super) config: Arc<FilesConfig>,
    pub(super) stream: String,
    pub(super) shard: (u32, u32),
    pub(super) state: Position,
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
    /// Whether the pass has read its snapshot without errors so far. `None` before the first file.
    pub(super) export: Option<bool>,
    /// The position before the snapshot.
    pub(super) before_export: Option<SourcePosition>,
    pub(super) snapshot: Snapshot,
    /// Unsupported file extensions that were already reported.
    pub(super) passed: HashSet<String>,
    pub(super) dirty: bool,
    /// The number of deleted objects that the stored position still tracks.
    pub(super) gone: usize,
    /// Whether the step must be rolled back because its position could not be recorded.
    pub(super) undo: bool,
}

/// Returns whether a file belongs to a shard. Hashing the name keeps the assignment stable.
pub fn in_shard(name: &str, (index, of): (u32, u32)) -> bool {
    of <= 1 || xxh3_64(name.as_bytes()) % u64::from(of) == u64::from(index)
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
        let (saved, reported) = (self.state.clone(), self.notices.len());
        let (mut batch, mut columns) = (BatchBuilder::new(), Vec::new());
        let mut read = self.fill(&mut batch, &mut columns, max_bytes.max(1));
        if let Some(c) = &self.current {
            // The file continues in the next batch, so record the offset.
            match c.entry(0) {
                Ok(e) => self.remember(&c.now.name.clone(), e),
                Err(e) => read = Err(self.undo(&e)),
            }
        }
        if std::mem::take(&mut self.undo) {
            // Roll back. The next step lists again and starts from the same position.
            self.state = saved;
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
            return Ok(Step::Batch(Box::new(RawBatch {
                columns,
                ..batch.finish(position, notices)
            })));
        }
        read?;
        if self.dirty || !self.notices.is_empty() {
            let (position, notices) = self.take_progress()?;
            return Ok(Step::Progress(position, notices));
        }
        Ok(Step::Wait(Duration::ZERO))
    }

    /// Returns the current position and drains the notices.
    fn take_progress(&mut self) -> Result<(SourcePosition, Vec<SourceNotice>), SourceError> {
        (self.dirty, self.gone) = (false, 0);
        // An interrupted snapshot must restart from its beginning.
        let position = match (&self.before_export, self.export) {
            (Some(before), Some(_)) => before.clone(),
            _ => self.state.encode()?,
        };
        Ok((position, std::mem::take(&mut self.notices)))
    }

    /// Finds objects that appeared with a timestamp older than the position.
    fn find_late(
        &mut self,
        mut found: Vec<FileInfo>,
        mut done: LateDetector,
        extent: &Extent,
        cut: Option<&str>,
    ) -> Result<Vec<FileInfo>, SourceError> {
        let unread = done.unread(&self.state);
        if !unread.is_empty() {
            self.listing.each(extent, &mut |f| {
                // Objects after the cutoff stay unread until the next part is listed.
                if self.is_assigned(&f)
                    && done.is_unread(&unread, &self.state, &f)
                    && cut.is_none_or(|cut| f.name.as_str() <= cut)
                {
                    found.push(f);
                }
            })?;
        }
        self.state.remember(done.next());
        self.gone = self.gone.saturating_add(unread.gone);
        if unread.in_doubt && !found.is_empty() {
            let text = format!(
                "reading {} multipart objects again; too many objects from the last day were \
                 deleted to determine whether these were already read",
                found.len()
            );
            self.note("files_read_again", text);
        }
        Ok(found)
    }

    /// Returns whether a file belongs to this stream and shard.
    fn is_assigned(&self, f: &FileInfo) -> bool {
        in_shard(&f.name, self.shard) && self.config.feeds(&f.name, &self.stream)
    }

    /// Refills the queue if needed. Returns `None` when files are ready to read.
    pub fn prepare(&mut self) -> Result<Option<Step>, SourceError> {
        if self.current.is_some() || !self.queue.is_empty() {
            return Ok(None);
        }
        self.refill()
    }

    /// Reports unsupported files, once per extension.
    fn report_skipped(&mut self) {
        for (ending, (files, first)) in self.listing.take_skipped() {
            if self.shard.0 > 0 || !self.passed.insert(ending.clone()) {
                continue;
            }
            let head = SourceFile::open(&self.listing.root, &first)
                .and_then(|(file, _)| file.read_at(0, 512).map_err(|e| FileError::of(&e)));
            let kind = head.map_or("unreadable", |head| kinds::of(&head));
            let others = match files {
                1 => String::new(),
                n => format!(" and {} more .{ending} files", n - 1),
            };
            self.note(
                FILE_SKIPPED,
                format!("skipped {}{others}: the content appears to be {kind}", first.name),
            );
        }
    }

    /// Fills the queue. Returns a step if there is nothing to read now.
    fn refill(&mut self) -> Result<Option<Step>, SourceError> {
        if let Some(soonest) = self.unsettled.iter().map(|(t, _)| *t).min() {
            let now = Instant::now();
            if soonest > now {
                return Ok(Some(Step::Wait(soonest - now)));
            }
            let (ready, rest) =
                std::mem::take(&mut self.unsettled).into_iter().partition(|(t, _)| *t <= now);
            self.unsettled = rest;
            self.queue = Vec::into_iter(ready).map(|(_, f)| f).collect();
            return Ok(None);
        }
        if std::mem::take(&mut self.in_pass) {
            self.dirty |= self.state.end_pass();
        }
        // The listing may miss files created while it runs, so use its start time.
        let settled = now_micros() - self.listing.margin();
        let longest_upload =
            self.listing.is_bucket().then(|| i64::from(self.config.upload_hours) * 3_600_000_000);
        let old = longest_upload
            .filter(|_| self.config.ascending_names)
            .map(|upload| self.state.bound(settled).min(settled).saturating_sub(upload));
        let extent = self.state.extent(|skip| old.is_none() || skip.is_over(settled));
        let mut old_names =
            old.filter(|_| matches!(extent, Extent::Whole)).map(|old| OldNames::new(settled, old));
        let mut census = Census::new(self.state.inventory);
        let mut sieve = ListingFilter::new(&self.state, settled, longest_upload);
        self.listing.each(&extent, &mut |f| {
            if self.is_assigned(&f) {
                if let Some(names) = &mut old_names {
                    names.observe(&f);
                }
                census.observe(&f);
                sieve.observe(f);
            }
        })?;
        let listed = sieve.end();
        self.report_skipped();
        let now = now_micros();
        let is_fresh = listed.fresh <= now;
        if is_fresh && !std::mem::replace(&mut self.margin_waited, true) {
            return Ok(Some(Step::Wait(Duration::from_micros(
                self.listing.margin().unsigned_abs(),
            ))));
        }
        self.margin_waited = false;
        for name in self.state.forget_missing(|n| listed.known.contains(n)) {
            self.note("file_vanished", format!("{name} was deleted before it was fully read"));
        }
        if self.tried.is_none_or(|then| then.elapsed() >= DENIED_RETRY) {
            self.tried = Some(Instant::now());
            self.state.try_denied();
        }
        let resumed = self.state.is_in_pass();
        if self.has_snapshots() && self.export.is_none() {
            self.before_export = Some(self.state.encode()?);
        }
        self.state.begin_pass(if is_fresh { settled } else { listed.newest });
        let mut found = listed.files;
        found.retain(|f| self.state.wants(f, now));
        if let Some(done) = listed.done {
            found.extend(self.find_late(listed.late, done, &extent, listed.cut.as_deref())?);
        }
        // A resumed pass does not see newer files, so leave the decision to the next one.
        let is_over = resumed && found.is_empty();
        if self.has_snapshots() && !is_over && self.plan_export(&census, &found) {
            return self.refill();
        }
        let is_revised = |f: &FileInfo| self.snapshot.revised.is_some_and(|time| f.time >= time);
        found.sort_unstable_by(|a, b| (is_revised(a), &a.name).cmp(&(is_revised(b), &b.name)));
        if found.is_empty() {
            self.dirty |= self.state.end_pass();
        }
        let skip = old_names.filter(|_| listed.cut.is_none()).and_then(|names| names.end(&found));
        self.dirty |= skip.is_some_and(|skip| self.state.skip(skip));
        if found.is_empty() {
            if resumed {
                // The resumed pass is complete. Newer files belong to the next pass.
                return self.refill();
            }
            if is_fresh && self.follows_exports() {
                // The export lacks a file that is too new to read.
                return Ok(Some(Step::Wait(Duration::ZERO)));
            }
            let is_as_stored = !self.dirty && self.gone < MAX_DELETED;
            let ends_export = self.export == Some(true) && (self.has_snapshots() || !self.dirty);
            if self.notices.is_empty() && is_as_stored || ends_export {
                return Ok(Some(Step::Idle));
            }
            self.export = None;
            let (position, notices) = self.take_progress()?;
            return Ok(Some(Step::Progress(position, notices)));
        }
        // If the listing was truncated, the remaining files are listed again.
        self.in_pass = listed.cut.is_none();
        self.queue = found.into();
        Ok(None)
    }

    pub(super) fn undo(&mut self, e: &std::io::Error) -> SourceError {
        self.undo = true;
        retry_error(&self.stream, FileError::of(e))
    }

    pub(super) fn note(&mut self, kind: &'static str, message: String) {
        if self.notices.len() < MAX_NOTICES {
            self.notices.push(SourceNotice { kind, message });
        }
    }

    pub(super) fn remember(&mut self, name: &str, e: Entry) {
        if self.state.entries.get(name) != Some(&e) {
            self.state.entries.insert(name.to_owned(), e);
            self.dirty = true;
        }
    }

    fn fill(
        &mut self,
        batch: &mut BatchBuilder,
        columns: &mut Vec<DeclaredColumn>,
        max_bytes: usize,
    ) -> Result<(), SourceError> {
        while batch.bytes + batch.cells.bytes() < max_bytes && batch.rows < BATCH_ROWS {
            let Some(mut c) = self.next_file()? else { break };
            if batch.is_empty() {
                batch.kind = Some(c.kind.clone());
                *columns = c.body.columns().to_vec();
            } else if batch.kind.as_ref() != Some(&c.kind) || columns.as_slice() != c.body.columns()
            {
                self.current = Some(c);
                break;
            }
            if self.config.row_keys {
                batch.number(&c.now.name, c.records);
            }
            let pulled = match &mut c.body {
                Body::Frames(f) => {
                    let pulled = f.pull(batch, max_bytes - batch.bytes, &c.label)?;
                    if std::mem::take(&mut f.completed) {
                        let text = format!(
                            "{}: the last line was ingested before it had a newline; the \
                             completed line has now been ingested too",
                            c.now.name
                        );
                        self.note("line_completed", text);
                    }
                    c.kind.0 = f.format();
                    pulled
                }
                Body::Rows(r) => r.pull(batch, &c.label, &c.suffix)?,
                Body::Sheet(s) => s.pull(batch, &c.label)?,
                Body::Nothing => Pull::End(0),
            };
            if self.config.row_keys {
                c.records = batch.numbered();
            }
            match pulled {
                Pull::More => self.current = Some(c),
                Pull::End(open_bytes) => self.end_of_file(c, open_bytes, batch)?,
                Pull::Fault(fault) => {
                    let entry = c.entry(0).map_err(|e| self.undo(&e))?;
                    self.handle_error(&c.listed, &c.now, Some(entry), fault)?;
                }
            }
            if self.queue.is_empty() && self.current.is_none() {
                break;
            }
        }
        Ok(())
    }

    fn next_file(&mut self) -> Result<Option<Box<OpenFile>>, SourceError> {
        if let Some(c) = self.current.take() {
            if !c.file.changed(&c.now) {
                return Ok(Some(c));
            }
            // The file changed since the last batch. Reopen it to detect an append or a
            // replacement.
            self.queue.push_front(c.listed);
        }
        while let Some(listed) = self.queue.pop_front() {
            match open(
                &self.listing.root,
                &self.config,
                &self.stream,
                &listed,
                self.state.entries.get(&listed.name).filter(|_| !self.has_snapshots()),
            ) {
                Ok((c, reported)) => {
                    if !self.has_snapshots() {
                        self.export.get_or_insert(true);
                    }
                    self.note_opened(&listed.name, reported);
                    return Ok(Some(Box::new(c)));
                }
                Err(fault) => self.handle_error(&listed, &listed, None, fault)?,
            }
        }
        Ok(None)
    }
}
