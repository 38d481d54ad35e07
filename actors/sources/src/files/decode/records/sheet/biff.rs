//! Finds the number formats of the cells of XLS and XLSB workbooks, which calamine does not
//! expose. The record numbers are those of the specifications MS-XLS and MS-XLSB.

use std::collections::HashMap;
use std::io::{self, BufReader, Cursor, Read};

use bytes::Bytes;
use encoding_rs::{UTF_16LE, WINDOWS_1252};
use quick_xml::events::Event;
use zip::ZipArchive;

use super::ods::attribute;

/// The bytes kept of an XLSB record, which suffice for a format or a sheet name.
const RECORD_BYTES: u64 = 2_048;

/// Receives the row, column and format of a cell.
type Visit<'a, F> = &'a mut dyn FnMut((u32, u32), &F);

/// Reads the code of a number format. Returns `None` if its cells are not wanted.
pub type Parse<F> = fn(&str) -> Option<F>;

/// The wanted formats by number, and the format number of each cell style.
struct Styles<F> {
    parse: Parse<F>,
    formats: HashMap<u32, F>,
    cells: Vec<u32>,
}

impl<F> Styles<F> {
    fn new(parse: Parse<F>) -> Self {
        Self { parse, formats: HashMap::new(), cells: Vec::new() }
    }

    fn define(&mut self, record: &[u8], code: &str) {
        self.formats.extend((self.parse)(code).map(|format| (number(record, 0, 2), format)));
    }

    fn get(&self, style: u32) -> Option<&F> {
        self.formats.get(self.cells.get(style as usize)?)
    }
}

fn part(bytes: &[u8], at: usize, length: usize) -> &[u8] {
    bytes.get(at..at + length).unwrap_or_default()
}

/// Reads a little-endian number, which is 0 beyond the end.
fn number(bytes: &[u8], at: usize, length: usize) -> u32 {
    part(bytes, at, length).iter().rev().fold(0, |n, byte| (n << 8) | u32::from(*byte))
}

fn text(bytes: &[u8], at: usize, characters: u32, is_wide: bool) -> String {
    let (encoding, width) = if is_wide { (UTF_16LE, 2) } else { (WINDOWS_1252, 1) };
    encoding
        .decode_without_bom_handling(part(bytes, at, characters as usize * width))
        .0
        .into_owned()
}

/// Returns the types and contents of the records from an offset to the next EOF record.
fn xls_records(stream: &[u8], mut at: usize) -> impl Iterator<Item = (u32, &[u8])> {
    std::iter::from_fn(move || {
        let kind = number(stream, at, 2);
        let record = stream.get(at + 4..)?.get(..number(stream, at + 2, 2) as usize)?;
        at += 4 + record.len();
        (kind != 0x0A).then_some((kind, record))
    })
}

/// Visits the wanted cells in the XLS sheet with this index.
pub fn xls<F>(
    file: Cursor<Bytes>,
    sheet: usize,
    parse: Parse<F>,
    visit: Visit<'_, F>,
) -> io::Result<()> {
    let mut parts = cfb::CompoundFile::open(file)?;
    let mut stream = Vec::new();
    let name = if parts.is_stream("Workbook") { "Workbook" } else { "Book" };
    parts.open_stream(name)?.read_to_end(&mut stream)?;
    let is_biff5 = number(&stream, 4, 2) == 0x500;
    let mut styles = Styles::new(parse);
    let mut sheets = Vec::new();
    for (kind, r) in xls_records(&stream, 0) {
        match kind {
            // Format, XF and BoundSheet8.
            0x41E if is_biff5 => styles.define(r, &text(r, 3, number(r, 2, 1), false)),
            0x41E => styles.define(r, &text(r, 5, number(r, 2, 2), number(r, 4, 1) & 1 == 1)),
            0xE0 => styles.cells.push(number(r, 2, 2)),
            0x85 => sheets.push(number(r, 0, 4) as usize),
            _ => {}
        }
    }
    for (kind, r) in sheets.get(sheet).into_iter().flat_map(|at| xls_records(&stream, *at)) {
        let cells = match kind {
            // Formula, Number, RK and MulRk.
            0x06 | 0x203 | 0x27E => 1,
            0xBD => r.len().saturating_sub(6) / 6,
            _ => 0,
        };
        for n in 0..cells {
            if let Some(format) = styles.get(number(r, 4 + 6 * n, 2)) {
                visit((number(r, 0, 2), number(r, 2, 2) + n as u32), format);
            }
        }
    }
    Ok(())
}

/// Reads a number of up to four bytes with seven bits each.
fn varint(read: &mut impl Read) -> Option<u64> {
    let mut value = 0;
    let mut byte = [0_u8];
    for shift in [0, 7, 14, 21] {
        read.read_exact(&mut byte).ok()?;
        value |= u64::from(byte[0] & 0x7F) << shift;
        if byte[0] < 0x80 {
            break;
        }
    }
    Some(value)
}

fn xlsb_records(read: impl Read, mut visit: impl FnMut(u64, &[u8])) -> io::Result<()> {
    let mut read = BufReader::new(read);
    let mut record = Vec::new();
    while let Some((kind, length)) = varint(&mut read).zip(varint(&mut read)) {
        record.resize(length.min(RECORD_BYTES) as usize, 0);
        read.read_exact(&mut record)?;
        if length > RECORD_BYTES {
            io::copy(&mut read.by_ref().take(length - RECORD_BYTES), &mut io::sink())?;
        }
        visit(kind, &record);
    }
    Ok(())
}

/// Returns the path of the part that holds an XLSB sheet.
fn sheet_path(parts: &mut ZipArchive<Cursor<Bytes>>, sheet: &str) -> io::Result<String> {
    let mut id = None;
    xlsb_records(parts.by_name("xl/workbook.bin")?, |kind, r| {
        // BrtBundleSh has the ID of a relationship, followed by the name.
        let name = 12 + 2 * number(r, 8, 4) as usize;
        if kind == 0x9C && text(r, name + 4, number(r, name, 4), true) == sheet {
            id = Some(text(r, 12, number(r, 8, 4), true));
        }
    })?;
    let relationships = BufReader::new(parts.by_name("xl/_rels/workbook.bin.rels")?);
    let mut xml = quick_xml::Reader::from_reader(relationships);
    let mut buffer = Vec::new();
    loop {
        buffer.clear();
        match xml.read_event_into(&mut buffer).map_err(io::Error::other)? {
            Event::Start(link) | Event::Empty(link) if attribute::<String>(&link, "Id") == id => {
                return Ok(format!(
                    "xl/{}",
                    attribute::<String>(&link, "Target").unwrap_or_default()
                ));
            }
            Event::Eof => return Err(io::Error::other(format!("sheet {sheet:?} has no content"))),
            _ => {}
        }
    }
}

/// Visits the wanted cells in the XLSB sheet with this name.
pub fn xlsb<F>(
    file: Cursor<Bytes>,
    sheet: &str,
    parse: Parse<F>,
    visit: Visit<'_, F>,
) -> io::Result<()> {
    let mut parts = ZipArchive::new(file)?;
    let mut styles = Styles::new(parse);
    if let Ok(read) = parts.by_name("xl/styles.bin") {
        xlsb_records(read, |kind, r| match kind {
            // BrtFmt, BrtBeginCellXFs and BrtXF.
            0x2C => styles.define(r, &text(r, 6, number(r, 2, 4), true)),
            0x269 => styles.cells.clear(),
            0x2F if styles.cells.len() <= usize::from(u16::MAX) => {
                styles.cells.push(number(r, 2, 2))
            }
            _ => {}
        })?;
    }
    if styles.formats.is_empty() {
        return Ok(());
    }
    let path = sheet_path(&mut parts, sheet)?;
    let mut row = 0;
    let mut next = 0;
    let cells = parts.by_name(&path)?;
    xlsb_records(cells, |kind, r| {
        let (column, style) = match kind {
            // BrtRowHdr, the cells, and their short forms without a column.
            0 => {
                row = number(r, 0, 4);
                next = 0;
                return;
            }
            0x01..=0x0B => (number(r, 0, 4), number(r, 4, 3)),
            0x0C..=0x12 => (next, number(r, 0, 3)),
            _ => return,
        };
        next = column.saturating_add(1);
        if let Some(format) = styles.get(style) {
            visit((row, column), format);
        }
    })
}
