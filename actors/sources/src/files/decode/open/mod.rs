//! Opens a file and finds the offset, and archive member, at which to resume.

mod archive;
pub mod coding;
pub mod content;
pub mod further;
pub mod inspect;
pub mod kinds;
mod sheets;
pub mod verify;

use std::io;

use encoding_rs::UTF_8;
use lakewright_connector::{PayloadFormat, SourceNotice, is_damage};

use super::entry::Entry;
use super::partitions::Partitions;
use crate::common::document;
use crate::files::config::{FilesConfig, Format};
use crate::files::find::auxiliary::Omission;
use crate::files::find::listing::FileInfo;
use crate::files::find::source::{FILE_SKIPPED, FileError, SourceFile, with_remedy};
use archive::{Member, Members};
use coding::Coding;
use content::{Body, Content, Opened};
use sheets::Part;

/// The low bits of an archive offset hold the offset in the member. The rest hold its index.
const IN_MEMBER: u32 = 40;

/// Where reading starts.
#[derive(Clone, Copy, Debug, Default)]
pub struct Start {
    /// The offset of the next record.
    pub at: u64,
    /// The length of an unterminated last record that was already delivered.
    pub open: u64,
    /// Whether the offset is inside a top-level array.
    pub in_array: bool,
}

/// A file that is being read.
pub struct OpenFile {
    /// The metadata when the file was opened.
    pub now: FileInfo,
    /// The metadata when the file was listed.
    pub listed: FileInfo,
    /// The version being read.
    pub file: SourceFile,
    /// The record reader.
    pub body: Body,
    /// The payload format and CSV header.
    pub kind: (PayloadFormat, Option<Vec<String>>),
    /// Stands for the file in keys and locations.
    pub alias: String,
    /// Whether reading continues after earlier records.
    pub is_resumed: bool,
    /// Whether the first record of the file or archive member is still to come.
    pub is_unread: bool,
    /// The alias, any archive member, and `@`.
    pub label: String,
    /// The file's fingerprint for locations (Parquet).
    pub suffix: String,
    /// The number of records delivered from the file.
    pub records: u64,
    /// The fingerprints of a local file that may be read on while it grows.
    ends: Option<(u64, u64)>,
    coding: Coding,
    members: Option<(usize, Vec<Member>)>,
}

impl OpenFile {
    /// Returns the file's position entry. `open` is the length of a delivered unterminated record.
    pub fn entry(&self, open: u64) -> io::Result<Entry> {
        let whole = self.file.size;
        let (offset, in_array, open, mut covered) = match &self.body {
            Body::Frames(f) => {
                let (at, in_array) = f.at();
                let open = open.max(f.already());
                (at, in_array, open, if self.coding.is_decoded() { whole } else { at + open })
            }
            Body::Rows(r) => (r.at, false, 0, whole),
            Body::Sheet(s) => (s.at, false, 0, whole),
            Body::Nothing => (whole, false, 0, whole),
        };
        let offset = match &self.members {
            Some((number, _)) => {
                covered = whole;
                ((*number as u64) << IN_MEMBER) | offset
            }
            None => offset,
        };
        let (head, tail) = self.file.fingerprints(covered)?;
        let encoding = self.coding.stored_encoding().to_owned();
        let records = self.records;
        let entry = entry_of(&self.now);
        Ok(Entry { offset, open, covered, head, tail, in_array, encoding, records, ..entry })
    }

    /// Returns the entry for a fully read file.
    pub fn finished(&self, open: u64) -> io::Result<Entry> {
        let entry = self.entry(open)?;
        let whole = if self.file.hash.is_some() { 0 } else { self.file.whole(entry.covered)? };
        Ok(Entry { finished: true, whole, ..entry })
    }

    /// Returns whether the file must be opened again. With a ledger, that hashes all of it, so a
    /// file that seems only to have grown is verified after this version is read.
    pub fn is_outdated(&self) -> bool {
        let is_intact = |ends| self.file.fingerprints(self.file.size).is_ok_and(|now| now == ends);
        self.file.changed(&self.now) && !(self.file.has_grown() && self.ends.is_some_and(is_intact))
    }

    /// Returns the columns that the path of the file or current member defines.
    pub fn partitions(&self, config: &FilesConfig) -> Partitions {
        let member = self.members.as_ref().map_or("", |(at, all)| all[*at].name.as_str());
        Partitions::of(config, &self.now.name, member)
    }

    /// Returns whether the file is an archive, whose members are never appended to.
    pub fn is_archive(&self) -> bool {
        self.members.is_some()
    }

    /// Advances to the next archive member. Returns `false` if there is none.
    pub fn next_member(
        &mut self,
        config: &FilesConfig,
        stream: &str,
        notices: &mut Vec<SourceNotice>,
    ) -> Result<bool, FileError> {
        let Some((number, members)) = self.members.take() else { return Ok(false) };
        let from = Start::default();
        let part = Part::of(config, &self.now.name, stream);
        let next = open_member(&self.alias, &self.file, members, number + 1, from, (config, part));
        let (member, reported) = next?;
        notices.extend(reported);
        let Some(member) = member else { return Ok(false) };
        self.take(member);
        self.is_unread = true;
        Ok(true)
    }

    fn take(&mut self, member: InArchive) {
        let InArchive { opened, coding, label, number, members } = member;
        self.body = opened.body;
        self.kind = opened.kind;
        self.coding = coding;
        self.label = label;
        self.members = Some((number, members));
    }
}

/// An open archive member.
struct InArchive {
    opened: Opened,
    coding: Coding,
    label: String,
    number: usize,
    members: Vec<Member>,
}

/// Opens the first readable member at or after `from`, with notices for the skipped ones.
fn open_member(
    archive: &str,
    file: &SourceFile,
    members: Vec<Member>,
    from: usize,
    mut start: Start,
    (config, wanted): (&FilesConfig, Part<'_>),
) -> Result<(Option<InArchive>, Vec<SourceNotice>), FileError> {
    let mut notices = Vec::new();
    for (number, member) in members.iter().enumerate().skip(from) {
        let name = format!("{archive}/{}", member.name);
        if !member.is_selected(config) {
            if member.omission == Some(Omission::Doubtful) && config.members.is_none() {
                let text = format!(
                    "skipped {name}: {}; to read it, list it in `members`",
                    Omission::REASON
                );
                notices.push(SourceNotice::new(FILE_SKIPPED, text));
            }
            start = Start::default();
            continue;
        }
        let part = file.part(member.at, member.packed);
        let intact = if start.at == 0 { member.verify(file) } else { Ok(()) };
        let content =
            intact.and_then(|()| Content::of(config, &member.name, &part, member.deflated));
        let opened = content.and_then(|c| Ok((c.open(config, wanted, &part, start)?, c.coding)));
        start = Start::default();
        match opened {
            Ok((mut opened, coding)) => {
                notices.extend(named(&name, std::mem::take(&mut opened.notices)));
                let in_archive =
                    InArchive { opened, coding, label: format!("{name}@"), number, members };
                return Ok((Some(in_archive), notices));
            }
            Err(FileError::Bad(kind, why)) => {
                let outcome = if is_damage(kind) { "cannot read" } else { "skipped" };
                notices.push(SourceNotice::new(
                    kind,
                    with_remedy(kind, format!("{outcome} {name}: {why}")),
                ));
            }
            Err(fault) => return Err(fault),
        }
    }
    Ok((None, notices))
}

/// Prefixes notices with the file name.
pub fn named(
    name: &str,
    notices: Vec<SourceNotice>,
) -> impl Iterator<Item = SourceNotice> + use<'_> {
    notices
        .into_iter()
        .map(move |n| SourceNotice::new(n.kind, n.message.within(|text| format!("{name}: {text}"))))
}

/// Creates the entry for an unread file.
pub fn entry_of(f: &FileInfo) -> Entry {
    Entry { size: f.size, time: f.time, modified: f.modified, id: f.id.clone(), ..Entry::default() }
}

/// Returns whether a file is still what its entry describes, apart from appended bytes.
/// `is_whole` says that its format cannot be appended to.
fn continues(e: &Entry, file: &SourceFile, now: &FileInfo, is_whole: bool) -> io::Result<bool> {
    // A local file keeps its inode; an S3 object has another ETag whenever it is written.
    let is_written = if file.is_remote() { e.id != now.id } else { e.modified != now.modified };
    let is_rewritten = is_written && (now.size == e.covered || is_whole);
    Ok(now.size >= e.covered && !is_rewritten && is_same(file, e)?)
}

/// Returns whether the fingerprints of the bytes already read still match.
pub fn is_same(file: &SourceFile, e: &Entry) -> io::Result<bool> {
    Ok(file.fingerprints(e.covered)? == (e.head, e.tail)
        && (e.whole == 0 || file.whole(e.covered)? == e.whole))
}

/// Starts to read a listed file, resuming from its entry.
pub fn open(
    (file, now): (SourceFile, FileInfo),
    alias: String,
    config: &FilesConfig,
    stream: &str,
    listed: &FileInfo,
    entry: Option<&Entry>,
) -> Result<(OpenFile, Vec<SourceNotice>), FileError> {
    let fault = |e: io::Error| FileError::of(&e);
    // Release 1.0 skips the Word files that a pattern such as `**/*` matches.
    let is_named = |pattern: &String| pattern.to_ascii_lowercase().contains("docx");
    let is_word = config.format == Format::Document
        && document::is_word(&now.name)
        && (config.upload().is_some() || config.pattern.as_ref().is_none_or(is_named));
    let part = Part::of(config, &now.name, stream);
    let members = if is_word { None } else { archive::data_members(&file)? };
    let content = match &members {
        Some(_) => Content::of_archive(),
        None => Content::of(config, &now.name, &file, false)?,
    };
    let is_whole = members.is_some() || !content.coding.is_text;
    let mut reported = Vec::new();
    let start = match entry {
        // The stored offset is invalid in a different encoding. An archive has one for each member.
        Some(e) if members.is_none() && e.encoding != content.coding.stored_encoding() => {
            if e.offset > 0 || e.open > 0 {
                let encoding = content.coding.encoding.unwrap_or(UTF_8).name();
                let message = format!(
                    "{} is now decoded as {encoding}; reading it again from the start",
                    now.name
                );
                reported.push(SourceNotice::new("encoding_changed", message));
            }
            None
        }
        Some(e) if continues(e, &file, &now, is_whole)? => Some(e),
        _ => None,
    };
    let records = start.map_or(0, |e| e.records);
    let start = start.map_or_else(Start::default, |e| Start {
        at: e.offset,
        open: e.open,
        in_array: e.in_array,
    });
    let is_resumed = start.at > 0 || start.open > 0;
    let mut current = OpenFile {
        label: format!("{alias}@"),
        alias,
        is_resumed,
        is_unread: !is_resumed,
        ends: file.may_grow().then(|| file.fingerprints(file.size)).transpose()?,
        listed: listed.clone(),
        body: Body::Nothing,
        kind: (PayloadFormat::Json, None),
        suffix: String::new(),
        coding: content.coding,
        members: None,
        records,
        now,
        file,
    };
    if let Some(Members { files: members, notices, .. }) = members {
        reported.extend(named(&current.now.name, notices).filter(|_| !is_resumed));
        let number = start.at >> IN_MEMBER;
        let at = start.at & ((1 << IN_MEMBER) - 1);
        let from = Start { at, ..start };
        let number = usize::try_from(number).unwrap_or(usize::MAX);
        let name = current.alias.clone();
        let (member, notices) =
            open_member(&name, &current.file, members, number, from, (config, part))?;
        reported.extend(notices);
        if let Some(member) = member {
            current.take(member);
        }
        return Ok((current, reported));
    }
    let mut opened = content.open(config, part, &current.file, start)?;
    reported.extend(named(&current.now.name, std::mem::take(&mut opened.notices)));
    if let Body::Rows(_) = opened.body {
        let (head, tail) = current.file.fingerprints(current.file.size).map_err(fault)?;
        current.suffix = format!("#{:016x}", head ^ tail.rotate_left(32));
    }
    current.body = opened.body;
    current.kind = opened.kind;
    Ok((current, reported))
}
