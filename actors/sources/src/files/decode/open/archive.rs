//! Lists ZIP members as byte ranges of the archive, without extracting them to disk.

use std::io::{self, Read, Seek, SeekFrom};
use std::ops::Range;

use flate2::CrcReader;
use flate2::read::DeflateDecoder;
use lakewright_connector::SourceNotice;
use memchr::memmem;
use zip::{CompressionMethod, ZipArchive};

use crate::files::config::FilesConfig;
use crate::files::config::extensions::has_data_extension;
use crate::files::decode::records::envelope::CONTENT_SKIPPED;
use crate::files::find::auxiliary::{Omission, has_manifest_name, is_manifest};
use crate::files::find::source::{
    FILE_SKIPPED, FileError, SourceFile, SourceReader, expansion_limit, expansion_message,
};

/// The signature of ZIP archives, including Office documents.
pub const MAGIC: &[u8] = b"PK\x03\x04";
/// Maximum members per archive.
const MAX_MEMBERS: usize = 100_000;
/// The size of a member's header up to its name, and the offset of the name's length in it.
const HEADER_BYTES: usize = 30;
const NAME_LENGTH: usize = 26;
/// The maximum size of the descriptor that may follow a member's data.
const DESCRIPTOR_BYTES: usize = 24;
/// The bytes that are searched for the header and name of an unlisted member.
const GAP_BYTES: u64 = 1 << 10;
/// The members that a notice names.
const MAX_NAMED: usize = 20;

/// A file in an archive.
#[derive(Clone, Debug)]
pub struct Member {
    /// The path within the archive.
    pub name: String,
    /// The offset of the data in the archive.
    pub at: u64,
    /// The compressed size in bytes.
    pub packed: u64,
    /// Whether the data is deflated.
    pub deflated: bool,
    /// Set if it only accompanies the data. It stays listed, because offsets count the members.
    pub omission: Option<Omission>,
    checksum: u32,
}

impl Member {
    /// Returns whether a connector reads the member.
    pub fn is_selected(&self, config: &FilesConfig) -> bool {
        config.reads(&self.name) && (self.omission.is_none() || config.members.is_some())
    }

    fn content(&self, archive: &SourceFile) -> Box<dyn Read> {
        let packed = archive.part(self.at, self.packed).reader(0);
        match self.deflated {
            true => Box::new(DeflateDecoder::new(packed)),
            false => Box::new(packed),
        }
    }

    /// Checks the content before any record is stored, because damaged data often still decodes.
    pub fn verify(&self, archive: &SourceFile) -> Result<(), FileError> {
        let limit = expansion_limit(self.packed);
        let mut content = CrcReader::new(self.content(archive).take(limit.saturating_add(1)));
        if io::copy(&mut content, &mut io::sink()).map_err(|e| read_error(&e))? > limit {
            return Err(FileError::beyond_limit(expansion_message()));
        }
        match content.crc().sum() == self.checksum {
            true => Ok(()),
            false => Err(damaged("the checksum does not match")),
        }
    }
}

/// Describes a ZIP file, which may be a workbook, that cannot be decoded.
pub fn damaged(why: impl std::fmt::Display) -> FileError {
    FileError::Bad(
        "bad_archive",
        format!("the file is damaged or incomplete ({why}); export or copy it again"),
    )
}

fn read_error(e: &io::Error) -> FileError {
    match FileError::of(e) {
        FileError::Bad("bad_compression", why) => damaged(why),
        other => other,
    }
}

/// The contents of an archive.
pub struct Members {
    /// Files that may hold records, in the order of the archive.
    pub files: Vec<Member>,
    /// Reports on the data that is not among `files`.
    pub notices: Vec<SourceNotice>,
    /// Whether the archive is a workbook.
    is_sheet: bool,
    /// A description of the format, if the archive is an unsupported type of document.
    document: Option<&'static str>,
}

/// Implements `Read` and `Seek` for a source file.
struct Seekable {
    file: SourceFile,
    reader: SourceReader,
    at: u64,
}

impl Read for Seekable {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let n = self.reader.read(out)?;
        self.at += n as u64;
        Ok(n)
    }
}

impl Seek for Seekable {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let at = match to {
            SeekFrom::Start(at) => Some(at),
            SeekFrom::End(by) => self.file.size.checked_add_signed(by),
            SeekFrom::Current(by) => self.at.checked_add_signed(by),
        };
        let at = at.ok_or_else(|| io::Error::from(io::ErrorKind::InvalidInput))?;
        if at != self.at {
            self.at = at;
            self.reader = self.file.reader(at);
        }
        Ok(at)
    }
}

/// Lists an archive's members. Returns `None` for other files, including workbooks.
pub fn data_members(file: &SourceFile) -> Result<Option<Members>, FileError> {
    if file.read_at(0, MAGIC.len()).map_err(|e| FileError::of(&e))? != MAGIC {
        return Ok(None);
    }
    let contents = members(file)?;
    if let Some(document) = contents.document {
        return Err(FileError::Bad(FILE_SKIPPED, format!("the content appears to be {document}")));
    }
    Ok((!contents.is_sheet).then_some(contents))
}

/// Reads the list of an archive's members.
fn members(file: &SourceFile) -> Result<Members, FileError> {
    let bad = |why: String| FileError::Bad("bad_archive", why);
    let file = file.cached(1);
    let reader = Seekable { file: file.clone(), reader: file.reader(0), at: 0 };
    let mut archive = ZipArchive::new(reader).map_err(|e| match e {
        zip::result::ZipError::Io(e) => read_error(&e),
        zip::result::ZipError::InvalidArchive(_) => file
            .take_failure()
            .unwrap_or_else(|| damaged("its table of contents is missing or invalid")),
        e => bad(format!("cannot read the archive: {e}")),
    })?;
    if archive.len() > MAX_MEMBERS {
        return Err(bad(format!(
            "the archive has {} members; the limit is {MAX_MEMBERS}",
            archive.len()
        )));
    }
    let mut contents =
        Members { files: Vec::new(), notices: Vec::new(), is_sheet: false, document: None };
    contents.is_sheet =
        ["mimetype", "content.xml"].iter().all(|n| archive.index_for_name(n).is_some());
    let mut left = expansion_limit(file.size);
    let mut hidden = Vec::new();
    let mut extents = Vec::new();
    for i in 0..archive.len() {
        let member = archive
            .by_index_raw(i)
            .map_err(|e| file.take_failure().unwrap_or_else(|| damaged(e)))?;
        let name = member
            .name()
            .map_err(|e| bad(format!("invalid archive member name: {e}")))?
            .into_owned();
        left = left
            .checked_sub(member.size())
            .ok_or_else(|| FileError::beyond_limit(expansion_message()))?;
        // Some programs use other capitals or backslashes, which the workbook reader accepts.
        contents.is_sheet |=
            name.to_ascii_lowercase().replace('\\', "/").starts_with("xl/workbook.");
        contents.document = contents.document.or(match name.as_str() {
            "word/document.xml" => Some("a Word document"),
            "ppt/presentation.xml" => Some("a presentation"),
            "META-INF/MANIFEST.MF" => Some("a Java archive"),
            _ => None,
        });
        let end = member.data_start().unwrap_or(0).saturating_add(member.compressed_size());
        extents.push(member.header_start()..end);
        if member.is_dir() || member.size() == 0 {
            continue;
        }
        let omission = name.split('/').filter_map(Omission::of).max();
        // macOS adds a metadata file for each member.
        let is_hidden = |part: &str| part.starts_with('.') && part != "." || part == "__MACOSX";
        if name.split('/').any(is_hidden) {
            if omission != Some(Omission::Certain) && has_data_extension(&name) {
                hidden.push(name);
            }
            continue;
        }
        if member.encrypted() {
            return Err(bad(format!(
                "archive member {name} is password-protected; save it without a password"
            )));
        }
        let deflated = match member.compression() {
            CompressionMethod::Stored => false,
            CompressionMethod::Deflated => true,
            other => {
                let why = format!(
                    "archive member {name} uses unsupported compression {other}; save it as a \
                     standard ZIP file"
                );
                return Err(FileError::Bad(FILE_SKIPPED, why));
            }
        };
        let at = member
            .data_start()
            .ok_or_else(|| bad(format!("archive member {name} has no data offset")))?;
        let packed = member.compressed_size();
        let checksum = member.crc32();
        let mut member = Member { name, at, packed, deflated, omission, checksum };
        // Reading the member reports any damage.
        if has_manifest_name(&member.name)
            && is_manifest(&member.name, member.content(&file)).unwrap_or(false)
        {
            member.omission = omission.or(Some(Omission::Doubtful));
        }
        contents.files.push(member);
    }
    if let [only] = contents.files.as_mut_slice() {
        only.omission = None;
    }
    let unlisted = unlisted_members(&file, extents, archive.central_directory_start())?;
    contents.notices.extend(skipped(&hidden, "a part of the path starts with a dot"));
    contents.notices.extend(skipped(
        &unlisted,
        "a later member has the same name, or the table of contents omits it and possibly those \
         after it",
    ));
    file.take_failure().map_or(Ok(contents), Err)
}

fn skipped(names: &[String], why: &str) -> Option<SourceNotice> {
    let (named, others) = names.split_at(names.len().min(MAX_NAMED));
    let more =
        if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
    let message = format!("skipped the archive's members {named:?}{more}: {why}");
    (!names.is_empty()).then_some(SourceNotice::new(CONTENT_SKIPPED, message))
}

/// Names the first member in each gap between the listed ones. The library keeps one member of each
/// name, and only the last of concatenated archives.
fn unlisted_members(
    file: &SourceFile,
    mut extents: Vec<Range<u64>>,
    directory: u64,
) -> Result<Vec<String>, FileError> {
    extents.sort_unstable_by_key(|extent| extent.start);
    extents.push(directory..directory);
    let mut names = Vec::new();
    let mut end = 0;
    for extent in extents {
        let length = extent.start.saturating_sub(end).min(GAP_BYTES) as usize;
        if length > HEADER_BYTES {
            let gap = file.read_at(end, length)?;
            let start = memmem::find(&gap, MAGIC).filter(|start| *start <= DESCRIPTOR_BYTES);
            names.extend(start.and_then(|start| header_name(&gap[start..])));
        }
        end = end.max(extent.end);
    }
    Ok(names)
}

fn header_name(header: &[u8]) -> Option<String> {
    let (fixed, rest) = header.split_at_checked(HEADER_BYTES)?;
    let length = u16::from_le_bytes([fixed[NAME_LENGTH], fixed[NAME_LENGTH + 1]]);
    Some(String::from_utf8_lossy(&rest[..rest.len().min(length.into())]).into_owned())
}
