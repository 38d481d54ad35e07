//! Opens each queued file as it was planned, and describes it for the ledger.

use lakewright_catalog::records::LoadedFile;
use lakewright_connector::SourceNotice;
use lakewright_connector::delivery::Arrival;
use lakewright_connector::delivery::exports::without_member;

use super::Engine;
use super::intake::{Planned, named};
use super::survey::content_of;
use crate::files::decide::bookmarks::{Bookmark, Content};
use crate::files::decode::open::verify::verify;
use crate::files::decode::open::{OpenFile, open};
use crate::files::find::listing::FileInfo;
use crate::files::find::source::{FileError, SourceFile};

impl Engine {
    /// Gives an uploaded file the place that its load has found.
    pub(super) fn admit_upload(&mut self, location: &str) {
        let is_own =
            |name: &&String| object_store::path::Path::from(name.as_str()).as_ref() == location;
        let late = self.config.yields_to.keys().find(is_own);
        self.intake.current = late.map(|name| Arrival {
            file: named(location),
            yields_to: self.config.yields_to[name].clone(),
            ..Arrival::default()
        });
    }

    /// Does the same for the admitted object of a URL, whose load names the members of archives.
    pub(super) fn place_object(&mut self, name: &str) {
        let Some(arrival) = &mut self.intake.current else { return };
        let late = self.config.yields_to.iter().filter(|(late, _)| without_member(late) == name);
        for (_, later) in late {
            arrival.yields_to = std::mem::take(&mut arrival.yields_to).with(later);
        }
    }

    /// Opens a folder's file as it was planned. Returns `None` if there is nothing to read, or if it
    /// has changed since and is left to the next pass.
    pub(super) fn admit(
        &mut self,
        listed: &FileInfo,
    ) -> Result<Option<(OpenFile, Vec<SourceNotice>)>, FileError> {
        let planned = self.intake.planned.remove(&listed.name).unwrap_or(Planned::Resume);
        let Some(bookmarks) = &mut self.bookmarks else { return Ok(None) };
        self.dirty = true;
        let (file, now) = match planned {
            Planned::Fail(fault) => return Err(fault),
            Planned::Skip(seen, content) => {
                self.state.entries.insert(seen.name.clone(), bookmarks.skip(&seen, content));
                return Ok(None);
            }
            Planned::Wait(original) => {
                bookmarks.keep_unread(&listed.name);
                self.siblings.waiting.insert(listed.name.clone(), (listed.clone(), original));
                return Ok(None);
            }
            _ => SourceFile::open_hashed(&self.listing.root, listed)?,
        };
        let (mut arrival, content, is_taken) = match planned {
            Planned::Read(seen, content, arrival, is_taken) if seen == now => {
                (arrival, content, is_taken)
            }
            // A log would otherwise never be read while it grows.
            Planned::Read(seen, _, arrival, is_taken)
                if seen.id == now.id && seen.size < now.size =>
            {
                (arrival, Content::listed(&now), is_taken)
            }
            Planned::Read(..) => return Ok(None),
            Planned::Reread(arrival) => return self.resume(listed, (file, now), Some(arrival)),
            _ => return self.resume(listed, (file, now), None),
        };
        // A damaged file must not take the place of its earlier version's bookmark.
        let version = (file, now.clone());
        let label = bookmarks.next_label(&now.name, is_taken);
        let (c, reported) = open(version, label.clone(), &self.config, &self.stream, listed, None)?;
        verify(&c, &reported, &self.config, &self.stream)?;
        // Verifying has hashed all that it has read in order.
        let content = Content::of(&c.file, &now, content.digest)?;
        bookmarks.begin(&now, content, label.clone());
        arrival.is_new = true;
        arrival.file.size = now.size;
        arrival.file.modified = now.modified;
        arrival.file.content = content_of(&now.name, &content);
        arrival.question.iter_mut().for_each(|asked| asked.file.clone_from(&label));
        arrival.file.name = label;
        self.intake.current = Some(arrival);
        Ok(Some((c, reported)))
    }

    /// Opens a file at its bookmark, or at its start if it is `reread`.
    fn resume(
        &mut self,
        listed: &FileInfo,
        (file, now): (SourceFile, FileInfo),
        reread: Option<Arrival>,
    ) -> Result<Option<(OpenFile, Vec<SourceNotice>)>, FileError> {
        let Some(bookmarks) = &mut self.bookmarks else { return Ok(None) };
        let is_as_planned = |mark: &Bookmark| mark.entry.open == 0 || mark.content.size == now.size;
        let Some(mark) = bookmarks.continued(&file, &now)?.filter(is_as_planned) else {
            return Ok(None);
        };
        let label = mark.label.clone();
        let content = content_of(&now.name, &mark.content);
        let entry = bookmarks.advance(mark, &file, &now)?;
        if entry.finished && reread.is_none() {
            self.state.entries.insert(now.name, entry);
            return Ok(None);
        }
        let start = Some(&entry).filter(|entry| entry.covered > 0 && reread.is_none());
        let version = (file, now.clone());
        let (c, reported) =
            open(version, label.clone(), &self.config, &self.stream, listed, start)?;
        verify(&c, &reported, &self.config, &self.stream)?;
        self.intake.current = Some(match reread {
            Some(arrival) => {
                bookmarks.restart(&now);
                let modified = now.modified;
                let file = LoadedFile { size: now.size, content, modified, ..arrival.file };
                Arrival { file, ..arrival }
            }
            None => {
                let policy = self.intake.policy;
                let is_ordered = policy.is_keyed && !policy.has_version && !policy.is_forced;
                let path = format!("{}{}", self.root_path(), now.name);
                let yields_to = is_ordered.then(|| self.intake.ledger.yields(&path));
                let yields_to = yields_to.unwrap_or_default();
                Arrival { file: named(&label), yields_to, ..Arrival::default() }
            }
        });
        Ok(Some((c, reported)))
    }

    /// Completes the description of an object, whose hash is known only once it is read.
    pub(super) fn note_content(&mut self, c: &OpenFile) {
        let mark = self.bookmarks.as_ref().and_then(|all| all.named(&c.now.name));
        if let Some((open, mark)) = self.intake.current.as_mut().zip(mark).filter(|_| !c.is_resumed)
        {
            open.file.content = content_of(&c.now.name, &mark.content);
        }
    }
}
