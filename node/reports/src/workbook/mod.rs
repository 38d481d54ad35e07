//! Excel files, which are built in memory within fixed limits.

mod cells;
mod report;
mod xlsx;

use lakewright_proto::{Error, ErrorCode, boxed, invalid};
use tokio::sync::{Semaphore, SemaphorePermit};

pub use self::cells::{SheetCell, cell, excel_pattern, number_format};
pub use self::report::{Export, export};
use crate::look::count;

/// The media type.
pub const XLSX: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
/// The most cells of a workbook.
pub const MAX_SHEET_CELLS: usize = 1_000_000;
/// The most MiB in their text.
const MAX_SHEET_MIB: usize = 64;

/// Limits the memory of concurrent workbooks.
static WORKBOOKS: Semaphore = Semaphore::const_new(2);

/// A table with a header row.
struct Sheet {
    /// The title, which the encoder adapts to Excel's rules. If it is empty, Excel's default applies.
    name: String,
    /// The name and number format of each column.
    columns: Vec<(String, String)>,
    rows: Vec<Vec<SheetCell>>,
}

/// A workbook that is being filled.
pub struct Book {
    turn: SemaphorePermit<'static>,
    sheets: Vec<Sheet>,
    cells: usize,
    bytes: usize,
}

fn interrupted(cause: &dyn std::error::Error) -> Error {
    Error::new(ErrorCode::Internal, "cannot write the workbook").caused_by(cause)
}

impl Book {
    /// Waits until the node has room for another workbook.
    #[boxed]
    pub async fn start() -> Result<Self, Error> {
        let turn = WORKBOOKS.acquire().await.map_err(|e| interrupted(&e))?;
        Ok(Self { turn, sheets: Vec::new(), cells: 0, bytes: 0 })
    }

    /// Starts a sheet whose columns have these headings and number formats.
    pub fn add_sheet(&mut self, name: &str, columns: Vec<(String, String)>) {
        self.sheets.push(Sheet { name: name.to_owned(), columns, rows: Vec::new() });
    }

    /// Adds a row to the last sheet.
    pub fn add_row(&mut self, cells: impl Iterator<Item = SheetCell>) -> Result<(), Error> {
        let row = Vec::from_iter(cells);
        let size = |cell: &SheetCell| match cell {
            SheetCell::Text(text) => text.len(),
            _ => 0,
        };
        self.bytes += row.iter().map(size).sum::<usize>();
        self.cells += row.len().max(1);
        if self.bytes > MAX_SHEET_MIB << 20 || self.cells > MAX_SHEET_CELLS {
            return Err(invalid(format!(
                "an Excel download is limited to {} cells and {MAX_SHEET_MIB}.0 MiB; filter the \
                 result, or download CSV",
                count(MAX_SHEET_CELLS)
            )));
        }
        if let Some(sheet) = self.sheets.last_mut() {
            sheet.rows.push(row);
        }
        Ok(())
    }

    /// Returns the file. Its last sheet has the lines of `about`, if there are any.
    #[boxed]
    pub async fn encode(self, about: Vec<String>) -> Result<Vec<u8>, Error> {
        let Self { turn, sheets, .. } = self;
        let written = tokio::task::spawn_blocking(move || (xlsx::write(sheets, about), turn)).await;
        let (file, _) = written.map_err(|e| interrupted(&e))?;
        file.map_err(|why| {
            invalid(format!("the result does not fit an Excel file, so download CSV: {why}"))
        })
    }
}

/// Returns a file name without an extension: the title, or else the table, and the date.
pub fn file_name(title: &str, table: &str) -> String {
    let name = if title.is_empty() { table.rsplit('.').next().unwrap_or_default() } else { title };
    let words = name.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    let name = Vec::from_iter(words.filter(|word| !word.is_empty())).join("-");
    let name = if name.is_empty() { "result" } else { name.as_str() };
    format!("{name:.80}-{}", chrono::Utc::now().date_naive())
}
