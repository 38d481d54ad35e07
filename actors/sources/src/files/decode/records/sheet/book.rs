//! Opens a workbook within the size limits and loads one worksheet at a time.

use std::collections::HashSet;
use std::fmt::Display;
use std::io::{self, BufReader, Cursor, Read as _};

use bytes::Bytes;
use calamine::{
    Data, DataRef, Reader as _, SheetType, Sheets, Xls, XlsError, XlsOptions, Xlsx, XlsxError,
    open_workbook_auto_from_rs,
};
use lakewright_connector::names::stream_name;
use zip::ZipArchive;

use super::grid::{Grid, MAX_CELLS, cell, too_large};
use super::padded::Padded;
use super::{biff, currency, formulas, ods};
use crate::files::find::source::{FileError, SourceFile, expansion_limit};

/// Maximum workbook size in bytes.
const MAX_BYTES: u64 = 64 << 20;
/// Maximum decompressed size of a workbook in bytes.
const MAX_UNPACKED: u64 = 1 << 30;

/// A non-empty worksheet.
pub struct Tab {
    /// The name in the workbook.
    pub name: String,
    /// A stream name that no other sheet of the workbook has.
    pub stream: String,
}

/// An open workbook.
pub struct Book {
    sheets: Sheets<Cursor<Bytes>>,
    bytes: Cursor<Bytes>,
    /// The survey of each OpenDocument sheet.
    surveys: Vec<ods::Survey>,
}

fn bad(e: impl Display) -> FileError {
    FileError::Bad(
        "bad_workbook",
        format!("cannot read the workbook: it is damaged or in another format ({e})"),
    )
}

fn locked(e: impl Display) -> FileError {
    FileError::Bad(
        "bad_workbook",
        format!("cannot read the workbook: {e}; save it without a password"),
    )
}

impl Book {
    /// Opens a workbook of any supported format.
    pub fn open(file: &SourceFile) -> Result<Self, FileError> {
        if file.size > MAX_BYTES {
            let why = format!(
                "the workbook is {} MiB and the limit is {} MiB; save it as CSV",
                file.size >> 20,
                MAX_BYTES >> 20
            );
            return Err(FileError::Bad("bad_workbook", why));
        }
        let bytes = Cursor::new(file.read_at(0, usize::MAX).map_err(|e| FileError::of(&e))?);
        if !bytes.get_ref().starts_with(b"PK") {
            return Ok(Self { sheets: open_xls(bytes.clone())?, bytes, surveys: Vec::new() });
        }
        let mut parts = ZipArchive::new(bytes.clone()).map_err(bad)?;
        check_expansion(&mut parts, expansion_limit(file.size).min(MAX_UNPACKED))?;
        let surveys = match parts.by_name("content.xml") {
            Ok(content) => ods::survey(BufReader::new(content), false)?,
            Err(_) => Vec::new(),
        };
        Ok(Self { sheets: open_workbook_auto_from_rs(bytes.clone()).map_err(bad)?, bytes, surveys })
    }

    /// Lists the non-empty worksheets.
    pub fn tabs(&mut self) -> Result<Vec<Tab>, FileError> {
        let sheets = self.sheets.sheets_metadata().iter().filter(|s| s.typ == SheetType::WorkSheet);
        let names: Vec<String> = sheets.map(|sheet| sheet.name.clone()).collect();
        let sheet_streams: HashSet<String> = names.iter().map(|name| stream_name(name)).collect();
        let mut tabs = Vec::new();
        let mut taken = HashSet::new();
        for name in names {
            if self.cells(&name, 1)?.rows.is_empty() {
                continue;
            }
            let mut stream = stream_name(&name);
            let mut copy = 1;
            while copy > 1 && sheet_streams.contains(&stream) || !taken.insert(stream.clone()) {
                copy += 1;
                stream = format!("{}_{copy}", stream_name(&name));
            }
            tabs.push(Tab { name, stream });
        }
        Ok(tabs)
    }

    /// Loads a worksheet with its merged ranges.
    pub fn grid(&mut self, name: &str) -> Result<Grid, FileError> {
        let mut grid = self.cells(name, usize::MAX)?;
        self.add_binary_codes(name, &mut grid)?;
        grid.merged = match &mut self.sheets {
            Sheets::Xls(book) => book.merge_cells_by_sheet_name(name).map_err(bad)?,
            Sheets::Xlsx(book) => {
                let is_uncalculated =
                    formulas::is_uncalculated(self.bytes.clone()).unwrap_or(false);
                for at in formulas::without_result(book, name, is_uncalculated).map_err(bad)? {
                    grid.replace(at, formulas::marker())?;
                }
                book.merge_cells_by_sheet_name(name).map_err(bad)?
            }
            Sheets::Xlsb(book) => book.merge_cells_by_sheet_name(name).map_err(bad)?,
            Sheets::Ods(book) => {
                let index = book.sheets_metadata().iter().position(|sheet| sheet.name == name);
                let Some(survey) = index.and_then(|index| self.surveys.get(index)) else {
                    return Ok(grid);
                };
                for (at, text) in &survey.codes {
                    grid.put_code(*at, text.clone())?;
                }
                for at in &survey.formulas {
                    grid.replace(*at, formulas::marker())?;
                }
                survey.merged.clone()
            }
        };
        Ok(grid)
    }

    /// Records the currency signs that the cells of a sheet display.
    pub fn add_currency_signs(&mut self, name: &str, grid: &mut Grid) -> Result<(), FileError> {
        match &mut self.sheets {
            Sheets::Xlsx(book) => {
                let mut reader = book.worksheet_cells_reader(name).map_err(bad)?;
                let formats = reader.styles().iter().map(|style| style.number_format.as_ref());
                let signs = Vec::from_iter(formats.map(|f| currency::of_format(&f?.format_code)));
                while let Some((cell, style)) = reader.next_cell_with_style_id().map_err(bad)? {
                    if let (DataRef::Float(_) | DataRef::Int(_), Some(Some(sign))) =
                        (cell.get_value(), signs.get(style))
                    {
                        grid.put_currency_sign(cell.get_position(), sign)?;
                    }
                }
                Ok(())
            }
            Sheets::Ods(book) => {
                let index = book.sheets_metadata().iter().position(|sheet| sheet.name == name);
                let mut parts = ZipArchive::new(self.bytes.clone()).map_err(bad)?;
                let content = BufReader::new(parts.by_name("content.xml").map_err(bad)?);
                let surveys = ods::survey(content, true)?;
                let survey = index.and_then(|index| surveys.get(index));
                let survey = survey.ok_or_else(|| bad("the formats of its cells are missing"))?;
                survey.signs.iter().try_for_each(|(at, sign)| grid.put_currency_sign(*at, sign))
            }
            Sheets::Xls(_) | Sheets::Xlsb(_) => {
                self.visit_binary_formats(name, currency::of_format, |at, sign| {
                    grid.put_currency_sign(at, sign)
                })
            }
        }
    }

    /// Records the numbers that an XLS or XLSB sheet displays with leading zeros.
    fn add_binary_codes(&self, name: &str, grid: &mut Grid) -> Result<(), FileError> {
        self.visit_binary_formats(name, Padded::parse, |at, format| {
            let code = match grid.rows.get(&at.0).and_then(|cells| cell(cells, at.1)) {
                Some(Data::Float(n)) => format.show(*n),
                Some(Data::Int(n)) => format.show(*n as f64),
                _ => None,
            };
            code.map_or(Ok(()), |code| grid.put_code(at, code))
        })
    }

    /// Visits the cells of an XLS or XLSB sheet whose number formats `parse` accepts.
    fn visit_binary_formats<F>(
        &self,
        name: &str,
        parse: biff::Parse<F>,
        mut visit: impl FnMut((u32, u32), &F) -> Result<(), FileError>,
    ) -> Result<(), FileError> {
        let mut visited: Result<(), FileError> = Ok(());
        let mut until_error = |at: (u32, u32), format: &F| {
            if visited.is_ok() {
                visited = visit(at, format);
            }
        };
        let bytes = self.bytes.clone();
        let index = self.sheets.sheets_metadata().iter().position(|sheet| sheet.name == name);
        match (&self.sheets, index) {
            (Sheets::Xls(_), Some(at)) => {
                biff::xls(bytes, at, parse, &mut until_error).map_err(bad)?
            }
            (Sheets::Xlsb(_), _) => {
                biff::xlsb(bytes, name, parse, &mut until_error).map_err(bad)?
            }
            _ => {}
        }
        visited
    }

    /// Loads a worksheet's cells, stopping at the first cell of non-empty row number `rows`.
    pub fn cells(&mut self, name: &str, rows: usize) -> Result<Grid, FileError> {
        let mut grid = Grid::default();
        match &mut self.sheets {
            Sheets::Xlsx(book) => {
                let mut reader = book.worksheet_cells_reader(name).map_err(bad)?;
                let formats = reader.styles().iter().map(|style| style.number_format.as_ref());
                let formats: Vec<_> = formats.map(|f| Padded::parse(&f?.format_code)).collect();
                while grid.rows.len() < rows {
                    let next = reader.next_cell_with_style_id().map_err(bad)?;
                    let Some((cell, style)) = next else { break };
                    let code = match (cell.get_value(), formats.get(style)) {
                        (DataRef::Float(n), Some(Some(format))) => format.show(*n),
                        (DataRef::Int(n), Some(Some(format))) => format.show(*n as f64),
                        _ => None,
                    };
                    if let Some(code) = code {
                        grid.put_code(cell.get_position(), code)?;
                    }
                    grid.put(cell.get_position(), cell.get_value().clone().into())?;
                }
            }
            Sheets::Xlsb(book) => {
                let mut reader = book.worksheet_cells_reader(name).map_err(bad)?;
                while grid.rows.len() < rows {
                    let Some(cell) = reader.next_cell().map_err(bad)? else { break };
                    grid.put(cell.get_position(), cell.get_value().clone().into())?;
                }
            }
            dense => {
                let range = dense.worksheet_range(name).map_err(bad)?;
                let (top, left) = range.start().unwrap_or_default();
                for (row, column, value) in range.used_cells() {
                    grid.put((top + row as u32, left + column as u32), value.clone())?;
                    if grid.rows.len() >= rows {
                        break;
                    }
                }
            }
        }
        Ok(grid)
    }
}

fn open_xls(bytes: Cursor<Bytes>) -> Result<Sheets<Cursor<Bytes>>, FileError> {
    let mut options = XlsOptions::default();
    options.max_cells = MAX_CELLS;
    match Xls::new_with_options(bytes.clone(), options) {
        Ok(book) => Ok(Sheets::Xls(book)),
        Err(XlsError::CellLimitExceeded { .. }) => Err(too_large()),
        Err(e @ XlsError::Password) => Err(locked(e)),
        // An encrypted XLSX file has the same container format as an XLS file.
        Err(e) => match Xlsx::new(bytes) {
            Err(e @ XlsxError::Password) => Err(locked(e)),
            _ => Err(bad(e)),
        },
    }
}

/// Measures the decompressed parts, whose declared sizes may be false.
fn check_expansion(parts: &mut ZipArchive<Cursor<Bytes>>, limit: u64) -> Result<(), FileError> {
    let mut left = limit;
    for index in 0..parts.len() {
        let part = parts.by_index(index).map_err(bad)?;
        let size = match part.size() {
            declared if declared > left => declared,
            _ => io::copy(&mut part.take(left + 1), &mut io::sink()).map_err(bad)?,
        };
        left = left.checked_sub(size).ok_or_else(|| {
            FileError::beyond_limit(format!(
                "the workbook expands beyond the limit of {} MiB; save it as CSV",
                limit >> 20
            ))
        })?;
    }
    Ok(())
}
