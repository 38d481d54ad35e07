//! Handles end of file and read errors.

use std::time::{Duration, Instant};

use lakewright_connector::SourceError;
use lakewright_proto::{Advise as _, Step};

use super::Engine;
use crate::common::batch::BatchBuilder;
use crate::files::decode::entry::Entry;
use crate::files::decode::open::content::Body;
use crate::files::decode::open::{OpenFile, entry_of, named};
use crate::files::find::listing::{FileInfo, Root, now_micros};
use crate::files::find::source::{FILE_SKIPPED, FILE_UNREADABLE, FileError, with_remedy};

impl Engine {
    pub(super) fn end_of_file(
        &mut self,
        mut c: Box<OpenFile>,
        open_bytes: u64,
        batch: &mut BatchBuilder,
    ) -> Result<(), SourceError> {
        let mut delivered = 0;
        if open_bytes > 0 {
            let is_short = matches!(&c.body, Body::Frames(f) if f.is_short());
            let settled =
                if c.is_archive() { Ok(()) } else { self.check_settled(&c.now, is_short) };
            if let Err(wait) = settled {
                self.report_doubt(&mut c);
                let e = c.entry(0).map_err(|e| self.undo(&e))?;
                self.remember(&c.now.name, e);
                self.state.advance_past(&c.listed);
                self.unsettled.push((Instant::now() + wait, c.listed));
                return Ok(());
            }
            if let Body::Frames(f) = &mut c.body {
                match f.find_footer() {
                    Ok(notices) => {
                        let name = c.label.trim_end_matches('@');
                        named(name, notices).for_each(|n| self.note(n.kind, n.message));
                    }
                    Err(fault) => {
                        let entry = c.entry(0).map_err(|e| self.undo(&e))?;
                        return self.handle_error(&c.listed, &c.now, Some(entry), fault);
                    }
                }
                let before = batch.numbered();
                delivered = f.deliver_open(batch, &c.label)?;
                if self.counts_records() {
                    c.records += batch.numbered() - before;
                }
                if std::mem::take(&mut f.completed) {
                    let text = format!(
                        "{}: the last line has grown but still has no newline; it was ingested again",
                        c.now.name
                    );
                    self.note("line_completed", text);
                }
            }
        }
        self.report_doubt(&mut c);
        self.report_end(&mut c);
        if let Body::Rows(rows) = &c.body {
            for column in rows.mixed_binary() {
                let text = format!(
                    "{}: binary column {column:?} has text values, and values that are or resemble \
                     hexadecimal; if it is a key, give each value one form",
                    c.label.trim_end_matches('@')
                )
                .advise(" with `load {}` or the connector's `binary_hex`", [Step::BinaryHex]);
                self.note("mixed_binary", text);
            }
        }
        let mut notices = Vec::new();
        let next = c.next_member(&self.config, &self.stream, &mut notices);
        self.note_opened(&c.now.name, notices);
        match next {
            Ok(false) => {}
            Ok(true) => {
                self.current = Some(c);
                return Ok(());
            }
            Err(fault) => return self.handle_error(&c.listed, &c.now, None, fault),
        }
        self.seen_open.remove(&c.now.name);
        if let Some(Err(e)) = self.bookmarks.as_mut().map(|all| all.finish(&c.now.name, &c.file)) {
            return Err(self.undo(&e));
        }
        self.note_content(&c);
        let e = c.finished(delivered).map_err(|e| self.undo(&e))?;
        self.remember(&c.now.name, e);
        self.state.advance_past(&c.listed);
        Ok(())
    }

    fn report_doubt(&mut self, c: &mut OpenFile) {
        if let Body::Frames(f) = &mut c.body {
            let notices = Vec::from_iter(f.take_doubt());
            named(c.label.trim_end_matches('@'), notices)
                .for_each(|n| self.note(n.kind, n.message));
        }
    }

    /// Reports what is only known at the end of a file, such as a list that is cut off.
    fn report_end(&mut self, c: &mut OpenFile) {
        let Body::Frames(frames) = &mut c.body else { return };
        let notices = frames.finish();
        let notices = named(c.label.trim_end_matches('@'), notices).collect();
        self.note_opened(&c.now.name, notices);
    }

    /// Returns `Ok` if an unterminated last line can be delivered, or else the time to wait. A line
    /// with missing cells waits longer, because it is more likely to be incomplete.
    fn check_settled(&mut self, now: &FileInfo, is_short: bool) -> Result<(), Duration> {
        let settle = Duration::from_millis(self.config.settle_ms) * if is_short { 10 } else { 1 };
        // Objects are written atomically.
        if settle.is_zero() || matches!(self.listing.root, Root::Remote(..)) {
            return Ok(());
        }
        let seen = (now.size, now.time);
        let age = Duration::from_micros(
            u64::try_from(now_micros().saturating_sub(now.time)).unwrap_or(0),
        );
        if age >= settle || self.seen_open.insert(now.name.clone(), seen) == Some(seen) {
            return Ok(());
        }
        Err(settle - age)
    }

    /// Handles a read error. `entry` is the progress of this attempt.
    pub(super) fn handle_error(
        &mut self,
        listed: &FileInfo,
        now: &FileInfo,
        entry: Option<Entry>,
        fault: FileError,
    ) -> Result<(), SourceError> {
        let name = &listed.name;
        self.mark_unread(name);
        self.slices.was_overtaken |= matches!(fault, FileError::Deleted | FileError::Changed);
        match fault {
            FileError::Transient(_) => {
                // The error is transient, so retry the same step.
                if let Some(e) = entry {
                    self.remember(name, e);
                }
                self.queue.push_front(listed.clone());
                return Err(retry_error(name, fault));
            }
            FileError::Deleted => {
                if self.state.entries.remove(name).is_some_and(|e| !e.finished) || entry.is_some() {
                    self.note(
                        "file_vanished",
                        format!("{name} was deleted before it was fully read"),
                    );
                }
                self.dirty = true;
            }
            FileError::Changed => {
                // Its new version is found by the next listing.
                if let Some(e) = entry {
                    self.remember(name, e);
                }
            }
            FileError::Bad(kind, why) => {
                let denied = kind == FILE_UNREADABLE;
                let recorded =
                    entry.or_else(|| self.state.entries.get(name).cloned()).unwrap_or_default();
                let text = match kind {
                    FILE_SKIPPED => format!("skipped {name}: {why}"),
                    _ => format!("{name}: {why}"),
                };
                // With bookmarks, every run tries the file again and fails with its notice.
                if !(denied && recorded.denied) || self.bookmarks.is_some() {
                    self.note(kind, with_remedy(kind, text));
                }
                let seen = entry_of(now);
                let e = Entry {
                    size: seen.size,
                    time: seen.time,
                    modified: seen.modified,
                    id: seen.id,
                    ..recorded
                };
                self.remember(name, Entry { finished: true, failed: true, denied, ..e });
            }
        }
        self.state.advance_past(listed);
        Ok(())
    }
}

/// Converts a file error to a retryable error.
pub(super) fn retry_error(name: &str, fault: FileError) -> SourceError {
    let why = match fault {
        FileError::Transient(why) | FileError::Bad(_, why) => why,
        FileError::Deleted => "the file was deleted".to_owned(),
        FileError::Changed => "the file changed while it was being read".to_owned(),
    };
    SourceError::Retry {
        message: format!("cannot read {name}: {why}; retrying from the same position"),
        after: None,
    }
}
