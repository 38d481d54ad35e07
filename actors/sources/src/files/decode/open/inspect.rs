//! Looks inside files without ingesting them.

use std::io::{BufRead as _, BufReader, Read as _};
use std::path::Path;

use parquet::arrow::arrow_reader::ArrowReaderMetadata;
use serde_json::Value;

use super::archive::{self, Member};
use super::content::{open_decoded, Content};
use crate::files::config::extensions::is_workbook;
use crate::files::config::{FilesConfig, Format};
use crate::files::decode::records::parquet_footer;
use crate::files::decode::records::sheet::book::Book;
use crate::files::find::auxiliary::Omission;
use crate::files::find::source::{FileError, SourceFile};

/// Lists the members of a local ZIP archive, each with any reason to omit it. Empty for any other
/// file and for an unreadable one.
pub fn archive_members(path: &Path) -> Vec<(String, Option<Omission>)> {
    let members = SourceFile::local(path).and_then(|file| archive::data_members(&file).ok()?);
    members
        .into_iter()
        .flat_map(|all| all.files)
        .map(|member| (member.name, member.omission))
        .collect()
}

/// Returns the footer of a local Parquet file that is within the limits.
pub fn parquet_metadata(path: &Path) -> Option<ArrowReaderMetadata> {
    parquet_footer::metadata(&SourceFile::local(path)?).ok()
}

fn open_member(
    config: &FilesConfig,
    archive: &SourceFile,
    member: &Member,
) -> Result<(Content, SourceFile), FileError> {
    let part = archive.part(member.at, member.packed);
    Ok((Content::of(config, &member.name, &part, member.deflated)?, part))
}

/// Converts the number in a record's location to a line or row of a local file, such as `line 12`.
pub fn describe_place(
    config: &Value,
    path: &Path,
    member: Option<&str>,
    place: u64,
) -> Option<String> {
    let config: FilesConfig = serde_json::from_value(config.clone()).ok()?;
    let file = SourceFile::local(path)?;
    let (content, file) = match member {
        Some(name) => {
            let members = archive::data_members(&file).ok()??.files;
            open_member(&config, &file, members.iter().find(|own| own.name == name)?).ok()?
        }
        None => (Content::of(&config, &path.to_string_lossy(), &file, false).ok()?, file),
    };
    match content.format {
        Format::Document => return None,
        Format::Sheet => return Some(format!("row {place}")),
        Format::Parquet | Format::Avro => return Some(format!("row {}", place + 1)),
        _ => {}
    }
    let mut before = BufReader::new(open_decoded(&file, content.coding, 0).ok()?.take(place));
    let mut line = 1;
    loop {
        let block = before.fill_buf().ok()?;
        line += memchr::memchr_iter(b'\n', block).count();
        match block.len() {
            0 => return Some(format!("line {line}")),
            n => before.consume(n),
        }
    }
}

/// Returns the stream names of the worksheets in a workbook, or in an archive's selected members.
pub fn sheet_streams(config: &FilesConfig, file: &SourceFile) -> Result<Vec<String>, FileError> {
    let mut tabs = Vec::new();
    match archive::data_members(file)? {
        None => tabs = Book::open(file)?.tabs()?,
        Some(members) => {
            for member in
                members.files.iter().filter(|m| m.is_selected(config) && is_workbook(&m.name))
            {
                let (content, part) = open_member(config, file, member)?;
                tabs.extend(Book::open(&content.unpacked(&part)?)?.tabs()?);
            }
        }
    }
    Ok(tabs.into_iter().map(|tab| tab.stream).collect())
}
