//! Detects file types from names and signatures.

use infer::MatcherType;

use super::archive;
use crate::common::BOM;
use crate::files::config::{Compression, Format};
use crate::files::decode::records::csv;

/// The number of bytes used for format detection.
pub const HEAD: usize = 4 << 10;

/// Detects compression from the first bytes.
pub fn compressed(head: &[u8]) -> Option<Compression> {
    if infer::archive::is_gz(head) {
        return Some(Compression::Gzip);
    }
    infer::archive::is_zst(head).then_some(Compression::Zstd)
}

/// Detects the format from the name, the first bytes and their text. Returns `None` if it is
/// unsupported.
pub fn format(name: &str, head: &[u8], text: &str) -> Option<Format> {
    let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
    // A binary signature overrides the extension.
    if head.starts_with(b"PAR1") {
        return Some(Format::Parquet);
    }
    if head.starts_with(b"Obj\x01") {
        return Some(Format::Avro);
    }
    // All formats of Office 2003 have one container, which is named after Word's.
    if infer::doc::is_doc(head) || head.starts_with(archive::MAGIC) {
        return Some(Format::Sheet);
    }
    match ending {
        "json" | "geojson" => Some(Format::Json),
        "ndjson" | "jsonl" => Some(Format::Ndjson),
        "csv" | "tsv" | "tab" | "psv" => Some(Format::Csv),
        "parquet" => Some(Format::Parquet),
        "avro" => Some(Format::Avro),
        "xlsx" | "xlsm" | "xlsb" | "ods" => Some(Format::Sheet),
        _ if text.is_empty() && !head.is_empty() && !head.starts_with(BOM) => None,
        _ => by_text(text, head.len() >= HEAD),
    }
}

/// Detects JSON, or CSV with at least two columns, in a file with no known extension.
fn by_text(text: &str, is_partial: bool) -> Option<Format> {
    let plain = text.trim_ascii_start();
    if plain.is_empty() {
        return Some(Format::Ndjson);
    }
    if plain.starts_with(['{', '[']) {
        return Some(Format::Json);
    }
    if plain.starts_with('<') || plain.contains('\0') {
        return None;
    }
    let last_line = plain.rfind(['\n', '\r']).filter(|_| is_partial);
    let text = plain[..last_line.unwrap_or(plain.len())].replace("\r\n", "\n").replace('\r', "\n");
    let reading = csv::read(&text, true, None);
    // Require a consistent column count, because prose also contains commas.
    let is_table = match reading.dialect.delimiter {
        // Tabs between words are rare in prose, so allow for a title and a footer.
        b'\t' if !text.contains("\n\t") => reading.fits() >= 5,
        _ => reading.fits() >= 8 && reading.lines.len() > usize::from(text.contains(", ")) + 1,
    };
    is_table.then_some(Format::Csv)
}

/// Describes an unsupported file for use in messages, unless nothing about it is recognized.
pub fn describe(head: &[u8]) -> Option<String> {
    let Some(kind) = infer::get(head) else {
        let is_text = std::str::from_utf8(&head[..head.len().saturating_sub(4)]).is_ok();
        let text = match head.trim_ascii_start().first() {
            Some(b'<') => "XML; convert it to JSON or CSV",
            _ => "plain text without columns",
        };
        return (is_text && !head.contains(&0)).then(|| text.to_owned());
    };
    let description = match (kind.matcher_type(), kind.extension()) {
        (MatcherType::Image, _) => "an image",
        (_, "pdf") => "a PDF document",
        (_, "7z" | "rar" | "tar") => "an archive other than ZIP; extract it first",
        (_, "bz2" | "xz" | "lz4") => "in an unsupported compression; use gzip or zstd",
        (_, "html") => "a web page; open it in a spreadsheet program and save it as CSV or XLSX",
        (_, "xml") => "XML; convert it to JSON or CSV",
        _ => return Some(format!("of the type {}", kind.mime_type())),
    };
    Some(description.to_owned())
}
