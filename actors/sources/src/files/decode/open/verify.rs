//! Reads a file to its end before any record is stored, so that a damaged file changes nothing.
//! A load needs no such pass, because it examines its files first and can be rolled back.

use std::io::{self, BufReader};

use lakewright_connector::{SourceNotice, is_damage};

use super::content::Body;
use super::{OpenFile, open};
use crate::common::batch::BatchBuilder;
use crate::files::config::{FilesConfig, Format};
use crate::files::decode::records::framer::{Framer, Pull};
use crate::files::decode::records::scanner::Framing;
use crate::files::find::source::FileError;

/// The bytes that are split into records at a time.
const BLOCK_BYTES: usize = 1 << 20;

/// Fails if the unread part of a newly opened file, or of one of its members, is damaged.
/// `reported` are the notices of its opening.
pub fn verify(
    file: &OpenFile,
    reported: &[SourceNotice],
    config: &FilesConfig,
    stream: &str,
) -> Result<(), FileError> {
    // A document is one record, which opening has produced.
    if config.format == Format::Document {
        return Ok(());
    }
    match &file.body {
        _ if file.is_archive() => read_copy(file, config, stream)?,
        // Opening has read all cells, or the whole document around the records.
        Body::Sheet(_) | Body::Nothing => {}
        Body::Frames(frames) if frames.document.is_some() => {}
        Body::Frames(frames) => match (frames.scanner.framing(), &frames.reopen) {
            // A line is at worst a rejected record, so only decompression and decoding can fail.
            (Framing::Line, Some(reopen)) => {
                let mut text = BufReader::with_capacity(BLOCK_BYTES, reopen(frames.at().0)?);
                io::copy(&mut text, &mut io::sink())?;
            }
            _ => read_copy(file, config, stream)?,
        },
        Body::Rows(_) => read_copy(file, config, stream)?,
    }
    require_intact(reported)
}

fn require_intact(notices: &[SourceNotice]) -> Result<(), FileError> {
    let damage = notices.iter().find(|notice| is_damage(notice.kind));
    damage.map_or(Ok(()), |notice| Err(FileError::Bad(notice.kind, notice.message.problem())))
}

/// Opens a file again, and reads all of its unread records.
fn read_copy(file: &OpenFile, config: &FilesConfig, stream: &str) -> Result<(), FileError> {
    let entry = file.is_resumed.then(|| file.entry(0)).transpose()?;
    let version = (file.file.clone(), file.now.clone());
    let (mut copy, mut notices) =
        open(version, file.alias.clone(), config, stream, &file.listed, entry.as_ref())?;
    loop {
        match &mut copy.body {
            Body::Frames(frames) => notices.extend(read_frames(frames)?),
            Body::Rows(rows) => rows.check()?,
            Body::Sheet(_) | Body::Nothing => {}
        }
        let has_more = copy.next_member(config, stream, &mut notices)?;
        require_intact(&std::mem::take(&mut notices))?;
        if !has_more {
            return Ok(());
        }
    }
}

fn read_frames(frames: &mut Framer) -> Result<Vec<SourceNotice>, FileError> {
    let internal = |e: lakewright_connector::SourceError| FileError::Transient(e.to_string());
    loop {
        let mut discarded = BatchBuilder::new();
        match frames.pull(&mut discarded, BLOCK_BYTES, "").map_err(internal)? {
            Pull::More => continue,
            Pull::Fault(fault) => return Err(fault),
            Pull::End(0) => {}
            Pull::End(_) => {
                frames.find_footer()?;
                frames.deliver_open(&mut discarded, "").map_err(internal)?;
            }
        }
        return Ok(frames.finish());
    }
}
