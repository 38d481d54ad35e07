//! Detects the format of a file or archive member and opens a reader. The name determines the
//! format unless the first bytes contradict it.

use std::io::{self, Read};

use arrow_array::RecordBatch;
use bytes::Bytes;
use encoding_rs::{Encoding, UTF_8};
use flate2::read::DeflateDecoder;
use lakewright_connector::{DeclaredColumn, PayloadFormat, SourceNotice};

use super::coding::{Coding, has_utf8_characters, open_decoded};
use super::kinds::{self, HEAD};
use super::sheets::{self, Part};
use super::{Start, archive};
use crate::common::document;
use crate::common::text::{self, BAD_ENCODING, Decoder, InvalidText};
use crate::files::config::{Compression, FilesConfig, Format, extensions};
use crate::files::decode::layout::footer;
use crate::files::decode::records::form::table_form;
use crate::files::decode::records::framer::Framer;
use crate::files::decode::records::framer::document::Document;
use crate::files::decode::records::header::header;
use crate::files::decode::records::lists::Lists;
use crate::files::decode::records::rows::Rows;
use crate::files::decode::records::scanner::{Framing, Scanner};
use crate::files::decode::records::sheet::Sheet;
use crate::files::decode::records::sheet::book::Book;
use crate::files::decode::records::totals::{CsvTable, Reopen};
use crate::files::find::source::{FILE_SKIPPED, FileError, LIMIT_EXCEEDED, SourceFile};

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
        let whole = name;
        let name = name.to_ascii_lowercase();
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
        let mark = Encoding::for_bom(&plain).map(|(encoding, _)| encoding);
        let encoding = mark.or(config.encoding()).filter(|e| *e != UTF_8);
        let (text, invalid) = first_text(&plain, encoding);
        let format = match config.format {
            Format::Auto => kinds::format(stem, &plain, &text),
            configured => Some(configured),
        };
        let is_table = |f| matches!(f, Format::Parquet | Format::Avro | Format::Sheet);
        let format = match format {
            // Read empty files as NDJSON, because the binary readers would report corruption.
            Some(f) if plain.is_empty() && is_table(f) => Format::Ndjson,
            Some(f) => f,
            None => {
                let invalid = invalid.filter(|_| stem.ends_with(".txt"));
                return Err(invalid.map_or_else(|| skipped(stem, &plain), FileError::from));
            }
        };
        if !is_table(format) && format != Format::Document {
            coding = Coding { is_text: true, encoding, has_mark: mark.is_some(), ..coding };
        }
        if format == Format::Sheet && stem.ends_with(".zip") {
            let why = "nested archives are not read; extract the outer one first".to_owned();
            return Err(FileError::beyond_limit(why));
        }
        if format == Format::Csv {
            let outside: String = text.split('"').step_by(2).collect();
            coding.returns = !text.contains('\n') && outside.trim_end().contains('\r');
        }
        Ok(Self { format, coding, name: whole.to_owned() })
    }

    /// Opens a record reader at `start`.
    pub fn open(
        &self,
        config: &FilesConfig,
        part: Part<'_>,
        file: &SourceFile,
        start: Start,
    ) -> Result<Opened, FileError> {
        let opened = |body, kind| Ok(Opened { body, kind, notices: Vec::new() });
        if matches!(part, Part::Further(_)) && self.format != Format::Sheet {
            return opened(Body::Nothing, (PayloadFormat::SheetJson, None));
        }
        self.check_expansion(file)?;
        if start.at == 0 {
            self.check_table_encoding(config, file)?;
        }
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
            Format::Sheet => sheet(config, part, &self.unpacked(file)?, start.at),
            Format::Document => {
                let rows = Rows::of(self.document(config, file)?, start.at, limit);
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

    /// Refuses UTF-8 in a table that remembers another encoding, which would garble it.
    fn check_table_encoding(
        &self,
        config: &FilesConfig,
        file: &SourceFile,
    ) -> Result<(), FileError> {
        let is_remembered = config.encoding.is_none() && !self.coding.has_mark;
        match self.coding.encoding.filter(|_| is_remembered) {
            Some(encoding) if has_utf8_characters(file, self.coding)? => {
                Err(FileError::Bad(BAD_ENCODING, text::conflict(encoding)))
            }
            _ => Ok(()),
        }
    }

    fn document(&self, config: &FilesConfig, file: &SourceFile) -> Result<RecordBatch, FileError> {
        let mut bytes = Vec::new();
        let size_limit = document::MAX_BYTES;
        let mut read = open_decoded(file, self.coding, 0)?.take(size_limit + 1);
        read.read_to_end(&mut bytes).map_err(|e| FileError::of(&e))?;
        if bytes.len() as u64 > size_limit {
            let why = format!("the document exceeds the limit of {} MiB", size_limit >> 20);
            return Err(FileError::Bad("bad_document", why));
        }
        if let Some(recorded) = config.encoding().filter(|_| config.encoding.is_none()) {
            document::check_recorded(&bytes, recorded)
                .map_err(|why| FileError::Bad(BAD_ENCODING, why))?;
        }
        document::record(&self.name, &bytes, config.encoding()).map_err(|e| match e {
            document::DocumentError::Encoding(cause) => FileError::of(&cause),
            document::DocumentError::Bad(_) => {
                FileError::Bad(document::BAD_DOCUMENT, e.to_string())
            }
            document::DocumentError::Unavailable(_) => FileError::Transient(e.to_string()),
        })
    }

    fn reopen(&self, file: &SourceFile) -> Reopen {
        let file = file.clone();
        let coding = self.coding;
        Box::new(move |at| open_decoded(&file, coding, at))
    }

    fn csv(
        &self,
        config: &FilesConfig,
        file: &SourceFile,
        start: Start,
    ) -> Result<Opened, FileError> {
        let coding = self.coding;
        let limit = config.max_record_bytes;
        let header = header(open_decoded(file, coding, 0)?, config)?;
        let at = start.at.max(header.end);
        let dialect = header.dialect;
        let table = CsvTable {
            dialect,
            shapes: header.shapes,
            start: (header.end, header.line),
            limit,
            total_row: config.total_row,
            reopen: self.reopen(file),
        };
        let subtotals = if header.has_subtotals { table.sum(u64::MAX)?.1 } else { Vec::new() };
        let (offsets, rows): (Vec<_>, Vec<_>) =
            subtotals.into_iter().filter(|(offset, _)| *offset >= at).unzip();
        let mut notices = if start.at == 0 { header.notices } else { Vec::new() };
        notices.extend(footer::report_subtotals(&rows));
        let read = open_decoded(file, coding, at)?;
        let scanner = Scanner::new(Framing::Csv(dialect), false);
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
        let mut framing = Framing::Line;
        let mut lists = None;
        let mut document = None;
        let mut notices = Vec::new();
        if config.format != Format::Ndjson {
            let named = if self.format == Format::Json { Framing::Json } else { Framing::Line };
            let form = table_form(|| open_decoded(file, self.coding, 0), named, config)?;
            framing = form.framing;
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
                at = first;
                in_array = framing != Framing::Line;
            }
            if let Some(envelope) = form.envelope {
                let read = open_decoded(file, self.coding, first)?;
                let scanner = Scanner::new(framing, true);
                let mut whole = Framer::new(read, scanner, first, config.max_record_bytes, 0)
                    .with_lists(lists.clone());
                whole.reopen = Some(self.reopen(file));
                notices.extend(document.insert(Document::read(whole, envelope)?).notice.take());
            }
        }
        notices.extend(lists.iter().flat_map(|lists| lists.notices.clone()));
        notices.retain(|_| start.at == 0);
        let read = open_decoded(file, self.coding, at)?;
        let scanner = Scanner::new(framing, in_array);
        let mut framer =
            Framer::new(read, scanner, at, config.max_record_bytes, open).with_lists(lists);
        framer.reopen = Some(self.reopen(file));
        framer.document = document;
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

fn sheet(
    config: &FilesConfig,
    part: Part<'_>,
    file: &SourceFile,
    at: u64,
) -> Result<Opened, FileError> {
    let mut book = Book::open(file)?;
    let kind = (PayloadFormat::SheetJson, None);
    let (name, unread) = sheets::choose(&mut book, config, part)?;
    let Some(name) = name else {
        return Ok(Opened { body: Body::Nothing, kind, notices: Vec::new() });
    };
    let mut grid = book.grid(&name)?;
    if config.shows_currencies {
        book.add_currency_signs(&name, &mut grid)?;
    }
    let (sheet, mut notices) = Sheet::open(grid, config, at)?;
    notices.extend(unread);
    Ok(Opened { body: Body::Sheet(Box::new(sheet)), kind, notices })
}

fn skipped(name: &str, head: &[u8]) -> FileError {
    let description = kinds::describe(head);
    if description.is_none() && (name.ends_with(".zip") || extensions::is_workbook(name)) {
        return archive::damaged("it has no valid signature");
    }
    let description = description.as_deref().unwrap_or("in an unsupported format");
    FileError::Bad(FILE_SKIPPED, format!("the content appears to be {description}"))
}

fn first_bytes(read: impl Read) -> Result<Bytes, FileError> {
    let mut head = Vec::with_capacity(HEAD);
    match read.take(HEAD as u64).read_to_end(&mut head).map_err(|e| FileError::of(&e)) {
        // For a corrupt file, use the bytes that could be decompressed.
        Err(FileError::Bad(..)) if !head.is_empty() => Ok(head.into()),
        read => read.map(|_| head.into()),
    }
}

/// Returns the text at the start of a file for detecting its format, and the error if it is invalid.
/// A table is then still recognized by its ASCII characters, so that reading it reports the error.
fn first_text(head: &[u8], encoding: Option<&'static Encoding>) -> (String, Option<io::Error>) {
    let mut text = Vec::new();
    let error = Decoder::new(head, encoding).read_to_end(&mut text).err();
    // The last line of a partial file can end within a character.
    let last_line = memchr::memchr_iter(b'\n', head).count() as u64 + 1;
    let is_cut = |e: InvalidText| head.len() >= HEAD && e.line >= last_line;
    let error = error.filter(|e| !InvalidText::of(e).is_some_and(is_cut));
    let bytes = if error.is_some() { head } else { &text };
    (String::from_utf8_lossy(bytes).into_owned(), error)
}
