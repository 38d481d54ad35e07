//! Detects the format of a file or archive member and opens a reader. The name determines the
//! format unless the first bytes contradict it.

use std::io::{self, Read};

use arrow_array::RecordBatch;
use bytes::Bytes;
use encoding_rs::{Encoding, UTF_16BE, UTF_16LE, UTF_8};
use encoding_rs_io::DecodeReaderBytesBuilder;
use flate2::read::{DeflateDecoder, MultiGzDecoder};
use lakewright_connector::names::is_stream_of;
use lakewright_connector::{DeclaredColumn, PayloadFormat, SourceNotice};

use super::kinds::{self, HEAD};
use super::{archive, Start};
use crate::common::document;
use crate::files::config::{extensions, Compression, FilesConfig, Format, StreamBy};
use crate::files::decode::layout::footer;
use crate::files::decode::layout::head::HEAD_ROWS;
use crate::files::decode::records::form::table_form;
use crate::files::decode::records::framer::Framer;
use crate::files::decode::records::header::header;
use crate::files::decode::records::lists::Lists;
use crate::files::decode::records::rows::Rows;
use crate::files::decode::records::scanner::{Framing, Scanner};
use crate::files::decode::records::sheet::book::{Book, Tab};
use crate::files::decode::records::sheet::Sheet;
use crate::files::decode::records::totals::{CsvTable, Reopen};
use crate::files::find::source::{
    expansion_limit, expansion_message, FileError, SourceFile, FILE_SKIPPED, LIMIT_EXCEEDED,
};

/// A file is measured in full if its first bytes expand to this size.
const PROBE: u64 = 1 << 20;
/// Maximum size decompressed into memory for formats that need random access.
const UNPACKED: u64 = 256 << 20;

/// A format-specific record reader.
pub enum Body {
    /// CSV or JSON records split from a byte stream.
    Frames(Box<Framer>),
    /// Parquet or Avro rows.
    Rows(Box<Rows>),
    /// The rows of a spreadsheet.
    Sheet(Box<Sheet>),
    /// The file has no records for this stream.
    Nothing,
}

impl Body {
    /// Returns the column types that the file declares.
    pub fn columns(&self) -> &[DeclaredColumn] {
        match self {
            Self::Rows(rows) => &rows.columns,
            Self::Sheet(sheet) => &sheet.columns,
            Self::Frames(_) | Self::Nothing => &[],
        }
    }
}

/// The compression and encoding of a file.
#[derive(Clone, Copy, Debug, Default)]
pub struct Coding {
    /// Whether the file is a deflated archive member.
    pub deflated: bool,
    /// The compression of the file itself.
    pub compression: Compression,
    /// The text encoding, if it is known and not UTF-8.
    pub encoding: Option<&'static Encoding>,
    /// Whether lines end with a bare carriage return, as on classic Mac OS.
    pub returns: bool,
}

impl Coding {
    /// Returns whether offsets refer to decoded rather than raw bytes.
    pub fn is_decoded(self) -> bool {
        self.deflated
            || !matches!(self.compression, Compression::None | Compression::Auto)
            || self.encoding.is_some()
    }
}

/// The detected content type of a file.
pub struct Content {
    /// The file format.
    pub format: Format,
    /// The compression and encoding.
    pub coding: Coding,
    name: String,
}

/// A file opened for reading records.
pub struct Opened {
    /// The record reader.
    pub body: Body,
    /// The payload format and CSV header.
    pub kind: (PayloadFormat, Option<Vec<String>>),
    /// Warnings for the user.
    pub notices: Vec<SourceNotice>,
}

impl Content {
    /// Returns a placeholder for an archive, whose members are detected separately.
    pub fn of_archive() -> Self {
        Self { format: Format::Auto, coding: Coding::default(), name: String::new() }
    }

    /// Detects the format, compression and encoding of a file.
    pub fn of(
        config: &FilesConfig,
        name: &str,
        file: &SourceFile,
        deflated: bool,
    ) -> Result<Self, FileError> {
        let head = match deflated {
            false => file.read_at(0, HEAD).map_err(|e| FileError::of(&e))?,
            true => first_bytes(DeflateDecoder::new(file.reader(0)))?,
        };
        let (whole, name) = (name, name.to_ascii_lowercase());
        let (stem, by_name) = extensions::compression(&name);
        let compression = match config.compression {
            // An empty file is uncompressed regardless of its name.
            _ if head.is_empty() => Compression::None,
            Compression::Auto => kinds::compressed(&head).unwrap_or(by_name),
            configured => configured,
        };
        let mut coding = Coding { deflated, compression, ..Coding::default() };
        let plain = match compression {
            Compression::None => head,
            _ => first_bytes(open_decoded(file, coding, 0)?)?,
        };
        if compression != Compression::None && kinds::compressed(&plain).is_some() {
            let why = "the file is compressed more than once; decompress it first".to_owned();
            return Err(FileError::beyond_limit(why));
        }
        let format = match config.format {
            Format::Auto => kinds::format(stem, &plain),
            configured => Some(configured),
        };
        let is_table = |f| matches!(f, Format::Parquet | Format::Avro | Format::Sheet);
        let format = match format {
            // Read empty files as NDJSON, because the binary readers would report corruption.
            Some(f) if plain.is_empty() && is_table(f) => Format::Ndjson,
            Some(f) => f,
            None => return Err(skipped(stem, &plain)),
        };
        if !is_table(format) && !document::is_binary(stem, &plain) {
            coding.encoding = encoding(&plain).or(config.encoding()).filter(|e| *e != UTF_8);
            // In compressed files, the decoder handles the byte order mark.
            if compression != Compression::None && Encoding::for_bom(&plain).is_some() {
                coding.encoding = config.encoding().filter(|e| *e != UTF_8);
            }
        }
        if format == Format::Sheet && stem.ends_with(".zip") {
            let why = "nested archives are not read; extract the outer one first".to_owned();
            return Err(FileError::beyond_limit(why));
        }
        if format == Format::Csv {
            let text = coding.encoding.unwrap_or(UTF_8).decode(&plain).0;
            let outside: String = text.split('"').step_by(2).collect();
            coding.returns = !text.contains('\n') && outside.trim_end().contains('\r');
        }
        Ok(Self { format, coding, name: whole.to_owned() })
    }

    /// Opens a record reader at `start`.
    pub fn open(
        &self,
        config: &FilesConfig,
        stream: &str,
        file: &SourceFile,
        start: Start,
    ) -> Result<Opened, FileError> {
        self.check_expansion(file)?;
        let opened = |body, kind| Ok(Opened { body, kind, notices: Vec::new() });
        let limit = config.max_record_bytes;
        match self.format {
            Format::Parquet | Format::Avro => {
                let file = self.unpacked(file)?;
                let mut rows = match self.format {
                    Format::Avro => Rows::avro(&file, start.at, limit)?,
                    _ => Rows::parquet(&file, start.at, limit)?,
                };
                rows.binary.is_hex = config.binary_hex;
                let format = rows.format();
                opened(Body::Rows(Box::new(rows)), (format, None))
            }
            Format::Sheet => self.sheet(config, stream, &self.unpacked(file)?, start.at),
            Format::Document => {
                let rows = Rows::of(self.document(file)?, start.at, limit);
                opened(Body::Rows(Box::new(rows)), (PayloadFormat::Json, None))
            }
            Format::Csv => self.csv(config, file, start),
            _ => self.json(config, file, start),
        }
    }

    /// Measures a file whose start expands suspiciously, to refuse it before any record is stored.
    fn check_expansion(&self, file: &SourceFile) -> Result<(), FileError> {
        let measure = |file: &SourceFile, most: u64| {
            let mut read = open_decoded(file, self.coding, 0)?.take(most);
            io::copy(&mut read, &mut io::sink()).map_err(|e| FileError::of(&e))
        };
        let is_suspicious = self.coding.compression != Compression::None
            && matches!(measure(&file.part(0, HEAD as u64), PROBE), Ok(PROBE));
        match is_suspicious.then(|| measure(file, u64::MAX)) {
            Some(Err(fault @ FileError::Bad(LIMIT_EXCEEDED, _))) => Err(fault),
            _ => Ok(()),
        }
    }

    fn sheet(
        &self,
        config: &FilesConfig,
        stream: &str,
        file: &SourceFile,
        at: u64,
    ) -> Result<Opened, FileError> {
        let (mut book, kind) = (Book::open(file)?, (PayloadFormat::SheetJson, None));
        let mut tabs = book.tabs()?;
        let by_sheet = config.stream_by == Some(StreamBy::Sheet);
        let wanted = config.sheet.as_deref().or(by_sheet.then_some(stream));
        let found = match wanted {
            Some(wanted) => {
                let exact = tabs.iter().position(|tab| tab.stream == wanted);
                exact.or_else(|| {
                    tabs.iter()
                        .position(|tab| tab.name == wanted || is_stream_of(&tab.name, wanted))
                })
            }
            None => first_table(&mut book, &tabs)?,
        };
        let found = found.map(|at| tabs.remove(at));
        let others = tabs.into_iter().map(|tab| tab.name).collect::<Vec<_>>().join(", ");
        let Some(Tab { name, .. }) = found else {
            if let Some(sheet) = &config.sheet {
                let why =
                    format!("sheet {sheet:?} is missing or empty; the workbook has: {others}");
                return Err(FileError::Bad("bad_workbook", why));
            }
            return Ok(Opened { body: Body::Nothing, kind, notices: Vec::new() });
        };
        let (sheet, mut notices) = Sheet::open(book.grid(&name)?, config, at)?;
        if wanted.is_none() && !others.is_empty() {
            let message = format!(
                "read sheet {name:?} and skipped {others}; set `stream_by: sheet` to read each \
                 sheet as a stream"
            );
            notices.push(SourceNotice { kind: "sheets_passed", message });
        }
        Ok(Opened { body: Body::Sheet(Box::new(sheet)), kind, notices })
    }

    fn document(&self, file: &SourceFile) -> Result<RecordBatch, FileError> {
        let (mut bytes, size_limit) = (Vec::new(), document::MAX_BYTES);
        let mut read = open_decoded(file, self.coding, 0)?.take(size_limit + 1);
        read.read_to_end(&mut bytes).map_err(|e| FileError::of(&e))?;
        if bytes.len() as u64 > size_limit {
            let why = format!("the document exceeds the limit of {} MiB", size_limit >> 20);
            return Err(FileError::Bad("bad_document", why));
        }
        document::record(&self.name, &bytes).map_err(|e| match e {
            document::DocumentError::Bad(_) => {
                FileError::Bad(document::BAD_DOCUMENT, e.to_string())
            }
            document::DocumentError::Unavailable(_) => FileError::Transient(e.to_string()),
        })
    }

    fn reopen(&self, file: &SourceFile) -> Reopen {
        let (file, coding) = (file.clone(), self.coding);
        Box::new(move |at| open_decoded(&file, coding, at))
    }

    fn csv(
        &self,
        config: &FilesConfig,
        file: &SourceFile,
        start: Start,
    ) -> Result<Opened, FileError> {
        let (coding, limit) = (self.coding, config.max_record_bytes);
        let header = header(open_decoded(file, coding, 0)?, config)?;
        let (at, dialect) = (start.at.max(header.end), header.dialect);
        let table = CsvTable {
            dialect,
            shapes: header.shapes,
            start: (header.end, header.line),
            limit,
            reopen: self.reopen(file),
        };
        let subtotals = if header.has_subtotals { table.sum(u64::MAX)?.1 } else { Vec::new() };
        let (offsets, rows): (Vec<_>, Vec<_>) =
            subtotals.into_iter().filter(|(offset, _)| *offset >= at).unzip();
        let mut notices = if start.at == 0 { header.notices } else { Vec::new() };
        notices.extend(footer::report_subtotals(&rows));
        let (read, scanner) =
            (open_decoded(file, coding, at)?, Scanner::new(Framing::Csv(dialect), false));
        let mut framer =
            Framer::new(read, scanner, at, limit, start.open).with_table(table, offsets);
        framer.reopen = Some(self.reopen(file));
        let kind = (PayloadFormat::Csv(dialect), Some(header.names));
        Ok(Opened { body: Body::Frames(Box::new(framer)), kind, notices })
    }

    fn json(
        &self,
        config: &FilesConfig,
        file: &SourceFile,
        start: Start,
    ) -> Result<Opened, FileError> {
        let Start { mut at, open, mut in_array } = start;
        let (mut framing, mut lists, mut envelope) = (Framing::Line, None, None);
        let mut notices = Vec::new();
        if config.format != Format::Ndjson {
            let named = if self.format == Format::Json { Framing::Json } else { Framing::Line };
            let form = table_form(|| open_decoded(file, self.coding, 0), named, config)?;
            (framing, envelope) = (form.framing, form.envelope);
            notices.extend(form.notice);
            if form.has_lists {
                let scanner = Scanner::new(framing, framing == Framing::Elements);
                lists = Lists::detect(
                    open_decoded(file, self.coding, form.start)?,
                    scanner,
                    config.header,
                )?;
            }
            let first = form.start + lists.as_ref().map_or(0, |lists: &Lists| lists.length);
            if at < first {
                (at, in_array) = (first, framing != Framing::Line);
            }
            if let Some(envelope) = envelope.as_mut().filter(|_| !in_array) {
                // Reading resumes after the list, and the position does not say where that ended.
                let mut passed = open_decoded(file, self.coding, form.start)?.take(at - form.start);
                io::copy(&mut passed, envelope)?;
                envelope.require_list_end();
            }
        }
        notices.extend(lists.iter().flat_map(|lists| lists.notices.clone()));
        notices.retain(|_| start.at == 0);
        let (read, mut scanner) =
            (open_decoded(file, self.coding, at)?, Scanner::new(framing, in_array));
        scanner.envelope = envelope;
        let mut framer =
            Framer::new(read, scanner, at, config.max_record_bytes, open).with_lists(lists);
        framer.reopen = Some(self.reopen(file));
        let kind = (PayloadFormat::Json, None);
        Ok(Opened { body: Body::Frames(Box::new(framer)), kind, notices })
    }

    /// Returns a random-access view of the file, decompressing it into memory if needed.
    pub fn unpacked(&self, file: &SourceFile) -> Result<SourceFile, FileError> {
        if !self.coding.is_decoded() {
            return Ok(file.clone());
        }
        let mut bytes = Vec::new();
        let read = open_decoded(file, self.coding, 0)?.take(UNPACKED + 1).read_to_end(&mut bytes);
        read.map_err(|e| FileError::of(&e))?;
        if bytes.len() as u64 > UNPACKED {
            let why = format!(
                "the decompressed size exceeds {} MiB; provide the file uncompressed",
                UNPACKED >> 20
            );
            return Err(FileError::beyond_limit(why));
        }
        Ok(SourceFile::from_bytes(bytes.into()))
    }
}

/// Returns the first sheet with a table, skipping cover sheets that have a single row or column.
fn first_table(book: &mut Book, tabs: &[Tab]) -> Result<Option<usize>, FileError> {
    let mut list = None;
    for (at, tab) in tabs.iter().enumerate() {
        let top = book.cells(&tab.name, HEAD_ROWS)?;
        match (top.rows.len(), top.columns().len()) {
            (2.., 2..) => return Ok(Some(at)),
            (2.., _) => list = list.or(Some(at)),
            _ => {}
        }
    }
    Ok(list.or((!tabs.is_empty()).then_some(0)))
}

/// Fails once a decompressor has produced too many bytes.
struct Bounded<R> {
    read: R,
    left: u64,
}

impl<R: Read> Read for Bounded<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let n = self.read.read(out)?;
        let exceeded = || io::Error::new(io::ErrorKind::FileTooLarge, expansion_message());
        self.left = self.left.checked_sub(n as u64).ok_or_else(exceeded)?;
        Ok(n)
    }
}

/// Converts carriage returns to newlines.
struct CrToLf<R>(R);

impl<R: Read> Read for CrToLf<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let n = self.0.read(out)?;
        out[..n].iter_mut().filter(|b| **b == b'\r').for_each(|b| *b = b'\n');
        Ok(n)
    }
}

fn skipped(name: &str, head: &[u8]) -> FileError {
    let is_garbled = kinds::of(head) == kinds::UNKNOWN || head.starts_with(&[0; 4]);
    if is_garbled && (name.ends_with(".zip") || extensions::is_workbook(name)) {
        return archive::damaged("it has no valid signature");
    }
    FileError::Bad(FILE_SKIPPED, format!("the content appears to be {}", kinds::of(head)))
}

fn first_bytes(read: impl Read) -> Result<Bytes, FileError> {
    let mut head = Vec::with_capacity(HEAD);
    match read.take(HEAD as u64).read_to_end(&mut head).map_err(|e| FileError::of(&e)) {
        // For a corrupt file, use the bytes that could be decompressed.
        Err(FileError::Bad(..)) if !head.is_empty() => Ok(head.into()),
        read => read.map(|_| head.into()),
    }
}

/// Detects the encoding from a byte order mark or the zero bytes of UTF-16.
fn encoding(head: &[u8]) -> Option<&'static Encoding> {
    if let Some((encoding, _)) = Encoding::for_bom(head) {
        return Some(encoding);
    }
    let pairs = head.chunks_exact(2).take(64);
    let count = |is: fn(&[u8]) -> bool| pairs.clone().filter(|pair| is(pair)).count();
    let (little, big) = (count(|p| p[0] != 0 && p[1] == 0), count(|p| p[0] == 0 && p[1] != 0));
    match pairs.len() {
        n if n > 1 && little * 2 > n && big == 0 => Some(UTF_16LE),
        n if n > 1 && big * 2 > n && little == 0 => Some(UTF_16BE),
        _ => None,
    }
}

/// Returns a reader at `at` that decompresses and converts known encodings to UTF-8. Invalid
/// sequences become U+FFFD, except in UTF-8 input, which passes through unchanged.
pub fn open_decoded(
    file: &SourceFile,
    coding: Coding,
    at: u64,
) -> Result<Box<dyn Read + Send>, FileError> {
    if !coding.is_decoded() {
        let read = file.reader(at);
        return Ok(if coding.returns { Box::new(CrToLf(read)) } else { Box::new(read) });
    }
    let raw: Box<dyn Read + Send> = match coding.deflated {
        true => Box::new(DeflateDecoder::new(file.reader(0))),
        false => Box::new(file.reader(0)),
    };
    let plain: Box<dyn Read + Send> = match coding.compression {
        Compression::Gzip => Box::new(MultiGzDecoder::new(raw)),
        Compression::Zstd => {
            Box::new(zstd::stream::read::Decoder::new(raw).map_err(|e| FileError::of(&e))?)
        }
        Compression::None | Compression::Auto => raw,
    };
    let configured = coding.encoding;
    let mut read = DecodeReaderBytesBuilder::new()
        .encoding(configured)
        .bom_override(true)
        .utf8_passthru(configured.is_none())
        .build(Bounded { read: plain, left: expansion_limit(file.size) });
    let skipped =
        io::copy(&mut (&mut read).take(at), &mut io::sink()).map_err(|e| FileError::of(&e))?;
    if skipped < at {
        let why = format!("the decoded file has {skipped} bytes, but {at} were previously read");
        return Err(FileError::Bad("bad_compression", why));
    }
    Ok(if coding.returns { Box::new(CrToLf(read)) } else { Box::new(read) })
}
