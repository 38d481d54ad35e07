//! Plans a pass: lists a shard's files and queues those that may have unread records.

use std::collections::HashSet;
use std::time::{Duration, Instant};

use lakewright_connector::SourceError;

use super::ending::retry_error;
use super::slices::MAX_PARTS;
use super::{Engine, Step};
use crate::files::decide::bookmarks::{Bookmarks, Differences};
use crate::files::decide::position::Inventory;
use crate::files::decide::position::filter::{LateDetector, ListingFilter};
use crate::files::decide::position::skip::OldNames;
use crate::files::decide::snapshot::mirrors;
use crate::files::decode::open::kinds;
use crate::files::find::auxiliary::Omission;
use crate::files::find::listing::{Extent, FileInfo, now_micros};
use crate::files::find::names::in_shard;
use crate::files::find::source::{FILE_SKIPPED, FileError, SourceFile};
use crate::files::find::subscriptions::{SUBSCRIPTIONS_FOLDER, subscription_refusal};

/// After this many deletions the position is stored again, so that late objects stay detectable.
const MAX_DELETED: usize = 8;
/// Retry interval for files with permission errors.
const DENIED_RETRY: Duration = Duration::from_secs(3600);

impl Engine {
    /// Finds objects that appeared with a timestamp older than the position.
    fn find_late(
        &mut self,
        mut wanted_files: Vec<FileInfo>,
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
                    && cut.is_none_or(|cut| self.state.is_up_to(&f.name, cut))
                {
                    wanted_files.push(f);
                }
            })?;
        }
        self.state.remember(done.next());
        self.gone = self.gone.saturating_add(unread.gone);
        if unread.in_doubt && !wanted_files.is_empty() {
            let text = format!(
                "reading {} multipart objects again; too many objects from the last day were \
                 deleted to determine whether these were already read",
                wanted_files.len()
            );
            self.note("files_read_again", text);
        }
        Ok(wanted_files)
    }

    /// Returns whether a file belongs to this stream and shard.
    fn is_assigned(&self, f: &FileInfo) -> bool {
        in_shard(&f.name, self.shard)
            && self.config.feeds(&f.name, &self.stream)
            && !self.slices.claims(&f.name)
    }

    /// Refills the queue if needed. Returns `None` when files are ready to read.
    pub fn prepare(&mut self) -> Result<Option<Step>, SourceError> {
        if self.current.is_none() && self.queue.is_empty() && !self.slices.is_busy() {
            let step = match self.refill()? {
                Some(Step::Idle) => self.find_exports(),
                step => step,
            };
            if step.is_some() {
                return Ok(step);
            }
        }
        Ok(self.needs_target().then_some(Step::Found))
    }

    /// Reports doubtful files once per cause, and unsupported ones once per extension.
    fn report_skipped(&mut self) {
        for (cause, (files, FileInfo { name, .. })) in self.listing.take_doubtful() {
            if cause == SUBSCRIPTIONS_FOLDER {
                // A folder beside those of the streams is not missed in any of them.
                if self.shard.0 == 0 && self.config.stream_by.is_none() && self.passed.insert(cause)
                {
                    let refusal = subscription_refusal(&self.config.url);
                    self.note(
                        FILE_SKIPPED,
                        refusal.within(|text| format!("skipped some files: {text}")),
                    );
                }
                continue;
            }
            let is_expected = cause.is_empty() && self.slices.expects(&name);
            if self.shard.0 == 0 && !is_expected && self.passed.insert(cause) {
                let others =
                    if files > 1 { format!(" and {} more", files - 1) } else { String::new() };
                let text = format!(
                    "skipped {name}{others}: {}; to read it, name it in `pattern`",
                    Omission::REASON
                );
                self.note(FILE_SKIPPED, text);
            }
        }
        for (ending, (files, first)) in self.listing.take_skipped() {
            if self.shard.0 > 0
                || self.slices.expects(&first.name)
                || !self.passed.insert(ending.clone())
            {
                continue;
            }
            let head = SourceFile::open(&self.listing.root, &first)
                .and_then(|(file, _)| file.read_at(0, 512).map_err(|e| FileError::of(&e)));
            let kind = head.ok().and_then(|head| kinds::describe(&head));
            let kind = kind.as_deref().unwrap_or("of an unsupported type");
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
        self.slices.listed = None;
        if let Some(bookmarks) = &mut self.bookmarks {
            bookmarks.load(&self.state)?;
        }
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
        if self.bookmarks.is_some() {
            self.state.use_natural_order();
        }
        // The listing may miss files created while it runs, so use its start time.
        let settled = now_micros() - self.listing.margin();
        let longest_upload =
            self.listing.is_bucket().then(|| i64::from(self.config.upload_hours) * 3_600_000_000);
        let old = longest_upload
            .filter(|_| self.config.ascending_names && !self.slices.is_in_use())
            .map(|upload| self.state.bound(settled).min(settled).saturating_sub(upload));
        let needs_all =
            old.is_none() || self.bookmarks.as_ref().is_some_and(Bookmarks::is_recovering);
        let extent = self.state.extent(|skip| needs_all || skip.is_over(settled));
        let mut old_names =
            old.filter(|_| matches!(extent, Extent::Whole)).map(|old| OldNames::new(settled, old));
        let mut inventory = Inventory::default();
        let is_retry = self.tried.is_none_or(|then| then.elapsed() >= DENIED_RETRY);
        let mut differences = Differences::new(&extent, is_retry);
        let mut sieve = ListingFilter::new(&self.state, settled, longest_upload);
        let mut parts = Vec::new();
        let mut uncommitted = self.siblings.begin_listing(&self.stream, self.shard.1)?;
        self.listing.each(&extent, &mut |f| {
            if let Some(bookmarks) = &self.bookmarks {
                bookmarks.observe(&mut differences, &self.state, &f, self.is_assigned(&f));
            }
            if self.slices.claims(&f.name) {
                if self.config.feeds(&f.name, &self.stream) && parts.len() <= MAX_PARTS {
                    parts.push(f);
                }
            } else if self.is_assigned(&f) {
                if let Some(names) = &mut old_names {
                    names.observe(&f);
                }
                inventory.observe(&f);
                sieve.observe(f);
            } else if self.config.feeds(&f.name, &self.stream) {
                uncommitted.observe(f, self.shard.1);
            }
        })?;
        self.siblings.end_listing(uncommitted);
        let listed = sieve.end();
        if !self.take_listing(parts)? {
            self.listing.take_skipped();
            return self.refill();
        }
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
        if is_retry {
            self.tried = Some(Instant::now());
            self.state.try_denied();
        }
        let resumed = self.state.is_in_pass();
        if mirrors(&self.config) && self.export.is_none() {
            self.before_export = Some(self.state.encode()?);
        }
        self.state.begin_pass(if is_fresh { settled } else { listed.newest });
        let mut wanted_files = listed.files;
        wanted_files.retain(|f| self.state.wants(f, now));
        if let Some(done) = listed.done {
            wanted_files.extend(self.find_late(
                listed.late,
                done,
                &extent,
                listed.cut.as_deref(),
            )?);
        }
        self.consult_bookmarks(differences, &mut wanted_files, listed.cut.as_deref())
            .map_err(|fault| retry_error(&self.config.url, fault))?;
        self.save_bookmarks()?;
        // A resumed pass does not see newer files, so leave the decision to the next one.
        let is_over = resumed && wanted_files.is_empty();
        if mirrors(&self.config) && !is_over && self.plan_listing(inventory, &wanted_files) {
            return self.refill();
        }
        wanted_files.sort_by_cached_key(|f| self.state.sort_key(&f.name));
        if wanted_files.is_empty() {
            self.dirty |= self.state.end_pass();
            if self.bookmarks.is_some() {
                self.state.shrink();
            }
        }
        let skip =
            old_names.filter(|_| listed.cut.is_none()).and_then(|names| names.end(&wanted_files));
        self.dirty |= skip.is_some_and(|skip| self.state.skip(skip));
        if wanted_files.is_empty() {
            if resumed {
                // The resumed pass is complete. Newer files belong to the next pass.
                return self.refill();
            }
            if is_fresh && self.export.is_some() {
                // The listing lacks a file that is too new to read.
                return Ok(Some(Step::Wait(Duration::ZERO)));
            }
            let is_as_stored = !self.dirty && self.gone < MAX_DELETED;
            if self.notices.is_empty() && is_as_stored || self.export == Some(true) {
                return Ok(Some(Step::Idle));
            }
            self.export = None;
            let (position, notices) = self.take_progress()?;
            return Ok(Some(Step::Progress(position, notices)));
        }
        // If the listing was truncated, the remaining files are listed again.
        self.in_pass = listed.cut.is_none();
        self.queue = wanted_files.into();
        self.intake.begin_pass();
        Ok(None)
    }

    /// Adds the files that the watermarks have missed to those that they have selected.
    fn consult_bookmarks(
        &mut self,
        mut differences: Differences,
        wanted_files: &mut Vec<FileInfo>,
        cut: Option<&str>,
    ) -> Result<(), FileError> {
        let Some(bookmarks) = &mut self.bookmarks else { return Ok(()) };
        let state = &self.state;
        if cut.is_none() {
            bookmarks.adopt(&mut differences, wanted_files)?;
        }
        let names: HashSet<String> = wanted_files.iter().map(|f| f.name.clone()).collect();
        let is_missed = |f: &FileInfo| {
            !names.contains(&f.name) && cut.is_none_or(|cut| state.is_up_to(&f.name, cut))
        };
        wanted_files.extend(std::mem::take(&mut differences.changed).into_iter().filter(is_missed));
        if state.is_in_pass() {
            // Later changes wait for the next pass, which orders them with the new files.
            let is_begun = |f: &FileInfo| state.entries.get(&f.name).is_some_and(|e| !e.finished);
            wanted_files.retain(|f| f.time <= state.bound(i64::MIN) || is_begun(f));
        }
        bookmarks.omit_resting(wanted_files);
        wanted_files.retain(|f| !self.siblings.is_waiting(f));
        bookmarks.end_listing(differences, wanted_files.is_empty() && !state.is_in_pass());
        Ok(())
    }
}
