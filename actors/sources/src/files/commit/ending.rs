//! Handles end of file and read errors.

use std::time::{Duration, Instant};

use lakewright_connector::suspects::FILE_SET_ASIDE;
use lakewright_connector::{SourceError, SourceNotice};

use super::engine::Engine;
use crate::common::batch::BatchBuilder;
use crate::files::decode::entry::Entry;
use crate::files::decode::open::content::Body;
use crate::files::decode::open::{entry_of, named, OpenFile};
use crate::files::decode::records::envelope::BAD_JSON;
use crate::files::find::listing::{now_micros, FileInfo, Root};
use crate::files::find::source::{FileError, FILE_SKIPPED, FILE_UNREADABLE};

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
                self.sample(&c.now.name, batch);
                if self.counts_records() {
                    c.records += batch.numbered() - before;
                }
                if std::mem::take(&mut f.completed) {
                    let text = format!("{}: the last line has grown but still has no newline; it was ingested again", c.now.name);
                    self.note("line_completed", text);
                }
            }
        }
        self.report_doubt(&mut c);
        self.report_envelope(&mut c);
        if let Body::Rows(rows) = &c.body {
            if !rows.non_finite.is_empty() {
                let (name, columns) = (c.label.trim_end_matches('@'), &rows.non_finite);
                let text = format!("{name}: read NaN and infinite values as null in {columns:?}");
                self.note("non_finite_numbers", text);
            }
            for column in rows.mixed_binary() {
                let text = format!(
                    "{}: binary column {column:?} has text values, and values that are or resemble \
                     hexadecimal; if it is a key, use `load --binary-hex` or the connector's \
                     `binary_hex`, so that each value has one form",
                    c.label.trim_end_matches('@')
                );
                self.note("mixed_binary", text);
            }
        }
        if let Some(tracker) = self.tracker.as_mut().filter(|_| is_error_page(&c)) {
            tracker.cancel_replacement(&c.now.name, "looks like an error message, not a table");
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
        if let Some(Err(e)) = self.tracker.as_mut().map(|t| t.finish(&c.now.name, &c.file)) {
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

    /// Reports what a JSON document has besides its list of records, and a list that is cut off.
    fn report_envelope(&mut self, c: &mut OpenFile) {
        let Body::Frames(frames) = &mut c.body else { return };
        let mut notices =
            frames.scanner.envelope.take().map(|own| own.finish()).unwrap_or_default();
        // A watched array may still grow.
        let is_final = self.has_snapshots() || self.tracker.is_none();
        if frames.scanner.in_array && is_final {
            let message =
                "the file ends within its list of records, and may be incomplete".to_owned();
            notices.push(SourceNotice { kind: BAD_JSON, message });
        }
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
                let (read, denied) =
                    (entry.as_ref().map_or(0, |e| e.offset), kind == FILE_UNREADABLE);
                let known =
                    entry.or_else(|| self.state.entries.get(name).cloned()).unwrap_or_default();
                if kind == "bad_binary" {
                    self.note(kind, format!("{name} cannot be read beyond row {read}: {why}"));
                } else if kind == FILE_SKIPPED {
                    self.note(kind, format!("skipped {name}: {why}"));
                } else if !denied && (read == 0 || self.tracker.is_none()) {
                    // A load, which has no tracker, never returns to a file.
                    let outcome = match read {
                        0 if self.tracker.is_some() && kind != FILE_SET_ASIDE => {
                            "; it will be read when it changes"
                        }
                        0 => "",
                        _ => "; the rest of the file is damaged or unreadable, and was skipped",
                    };
                    self.note(kind, format!("{name}: {why}{outcome}"));
                } else if !(denied && known.denied) {
                    let when = if denied {
                        "on every run, hourly, and when it changes"
                    } else {
                        "when it changes"
                    };
                    self.note(
                        kind,
                        format!(
                            "{name}: {why}; the file was ingested up to offset {read} and will be \
                             retried {when}"
                        ),
                    );
                }
                let seen = entry_of(now);
                let e = Entry {
                    size: seen.size,
                    time: seen.time,
                    modified: seen.modified,
                    id: seen.id,
                    ..known
                };
                self.remember(name, Entry { finished: true, failed: true, denied, ..e });
            }
        }
        self.state.advance_past(listed);
        Ok(())
    }
}

/// Returns whether a CSV file holds markup or one line of prose, as a failed download leaves.
fn is_error_page(c: &OpenFile) -> bool {
    let Some([only]) = c.kind.1.as_deref() else { return false };
    only.starts_with(['<', '{']) || c.records == 0 && only.split_whitespace().count() > 2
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
