//! The contents of a spreadsheet, which the node encodes.

/// A value in a spreadsheet. None is a formula.
#[derive(Debug, PartialEq)]
pub enum SheetCell {
    /// A null.
    Empty,
    /// A string.
    Text(String),
    /// A Boolean.
    Flag(bool),
    /// A number, or a time in days since 1899-12-30.
    Number(f64),
}

/// A table with a header row.
pub struct Sheet {
    /// The title, which the encoder adapts to Excel's rules. If it is empty, Excel's default applies.
    pub name: String,
    /// The name and number format of each column.
    pub columns: Vec<(String, String)>,
    /// The rows.
    pub rows: Vec<Vec<SheetCell>>,
}

/// A spreadsheet file.
pub struct Workbook {
    /// The tables.
    pub sheets: Vec<Sheet>,
    /// The lines of a last sheet, which describe them.
    pub about: Vec<String>,
}

/// Encodes a workbook as an XLSX file. It blocks.
pub type WriteSheet = fn(Workbook) -> Result<Vec<u8>, String>;
