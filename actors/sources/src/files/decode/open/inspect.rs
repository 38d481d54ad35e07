//! Looks inside files without ingesting them.

use std::collections::BTreeSet;
use std::io::Read as _;
use std::path::Path;

use parquet::arrow::arrow_reader::ArrowReaderMetadata;
use serde_json::Value;

use super::archive::{self, Member};
use super::coding::{count_newlines, open_decoded};
use super::content::Content;
use super::sheets::Sheets;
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
            open_member(&config, &file, members.iter().find(|member| member.name == name)?).ok()?
        }
        None => (Content::of(&config, &path.to_string_lossy(), &file, false).ok()?, file),
    };
    match content.format {
        Format::Document => return None,
        Format::Sheet => return Some(format!("row {place}")),
        Format::Parquet | Format::Avro => return Some(format!("row {}", place + 1)),
        _ => {}
    }
    let before = open_decoded(&file, content.coding, 0).ok()?.take(place);
    Some(format!("line {}", count_newlines(before).ok()? + 1))
}

/// Returns the streams of the sheets in a workbook, or in an archive's selected members. If the
/// file has a stream itself, they are those of its further tables.
pub fn sheet_streams(
    config: &FilesConfig,
    name: &str,
    file: &SourceFile,
) -> Result<BTreeSet<String>, FileError> {
    let main = config.stream_of(name);
    let streams_of = |file: &SourceFile| -> Result<Vec<String>, FileError> {
        let mut book = Book::open(file)?;
        Ok(match &main {
            None => book.tabs()?.into_iter().map(|tab| tab.stream).collect(),
            Some(main) => {
                let further = Sheets::of(&mut book)?.further;
                further.iter().map(|tab| format!("{main}_{}", tab.stream)).collect()
            }
        })
    };
    let Some(members) = archive::data_members(file)? else {
        return Ok(streams_of(file)?.into_iter().collect());
    };
    let mut streams = BTreeSet::new();
    for member in members.files.iter().filter(|m| m.is_selected(config) && is_workbook(&m.name)) {
        let (content, part) = open_member(config, file, member)?;
        streams.extend(streams_of(&content.unpacked(&part)?)?);
    }
    Ok(streams)
}
