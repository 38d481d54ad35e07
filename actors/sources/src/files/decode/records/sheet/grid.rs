//! The filled cells of a worksheet. Empty cells take no memory, however far apart the others are.

use std::collections::{BTreeMap, BTreeSet};

use calamine::{Data, Dimensions};

use super::currency;
use crate::files::find::source::FileError;

/// Maximum cells held in memory.
pub const MAX_CELLS: usize = 20_000_000;
/// Maximum text in a worksheet, in bytes. Cells can repeat one shared string many times.
pub const MAX_TEXT: usize = 512 << 20;

/// The cells of a row, ordered by column.
pub type Cells = Vec<(u32, Data)>;

/// The position and displayed text of a number whose format has leading zeros.
pub type Code = ((u32, u32), String);

/// A worksheet.
#[derive(Default)]
pub struct Grid {
    /// The non-empty rows, by index.
    pub rows: BTreeMap<u32, Cells>,
    /// The merged ranges.
    pub merged: Vec<Dimensions>,
    /// The first row with any cell, even a blank one. Stored positions count from it.
    pub origin: Option<u32>,
    codes: Vec<Code>,
    /// The currency signs that cells display, by position.
    signs: BTreeMap<(u32, u32), String>,
    cells: usize,
    text: usize,
}

/// Returns the error for a workbook that exceeds the limits.
pub fn too_large() -> FileError {
    FileError::beyond_limit(format!(
        "the workbook exceeds the limit of {MAX_CELLS} cells or {} MiB of text; delete cells far \
         outside the table, or save it as CSV",
        MAX_TEXT >> 20
    ))
}

/// Returns a row's cell in a column.
pub fn cell(cells: &Cells, column: u32) -> Option<&Data> {
    cells.binary_search_by_key(&column, |(cell_column, _)| *cell_column).ok().map(|at| &cells[at].1)
}

impl Grid {
    /// Stores a value in an empty cell.
    pub fn put(&mut self, (row, column): (u32, u32), value: Data) -> Result<(), FileError> {
        if matches!(value, Data::Empty) {
            return Ok(());
        }
        self.origin.get_or_insert(row);
        if let Data::String(text) = &value {
            if text.trim().is_empty() {
                return Ok(());
            }
            self.text += text.len();
        }
        self.cells += 1;
        if self.cells > MAX_CELLS || self.text > MAX_TEXT {
            return Err(too_large());
        }
        let cells = self.rows.entry(row).or_default();
        if let Err(at) = cells.binary_search_by_key(&column, |(cell_column, _)| *cell_column) {
            cells.insert(at, (column, value));
        }
        Ok(())
    }

    /// Records the text that a format with leading zeros displays for a number.
    pub fn put_code(&mut self, at: (u32, u32), text: String) -> Result<(), FileError> {
        self.text += text.len() + size_of::<Code>();
        self.codes.push((at, text));
        (self.text <= MAX_TEXT).then_some(()).ok_or_else(too_large)
    }

    /// Records the currency sign that a cell displays, in place of any earlier one.
    pub fn put_currency_sign(&mut self, at: (u32, u32), sign: &str) -> Result<(), FileError> {
        self.text += sign.len() + size_of::<Code>();
        self.signs.insert(at, sign.to_owned());
        (self.text <= MAX_TEXT).then_some(()).ok_or_else(too_large)
    }

    /// Replaces the numbers that display a currency sign with texts that include it.
    pub fn show_currency_signs(&mut self, text: impl Fn(&Data) -> String) {
        for ((row, column), sign) in std::mem::take(&mut self.signs) {
            let Some(cells) = self.rows.get_mut(&row) else { continue };
            let Ok(at) = cells.binary_search_by_key(&column, |(index, _)| *index) else { continue };
            let value = &mut cells[at].1;
            if matches!(value, Data::Float(_) | Data::Int(_)) {
                *value = Data::String(currency::amount(&sign, &text(value)));
            }
        }
    }

    /// Stores a value in a cell that may have one.
    pub fn replace(&mut self, (row, column): (u32, u32), value: Data) -> Result<(), FileError> {
        if let Some(cells) = self.rows.get_mut(&row) {
            cells.retain(|(other, _)| *other != column);
        }
        self.put((row, column), value)
    }

    /// Replaces the numbers that have leading zeros with their displayed texts.
    pub fn show_codes(&mut self) {
        for ((row, column), text) in std::mem::take(&mut self.codes) {
            let Some(cells) = self.rows.get_mut(&row) else { continue };
            if let Ok(at) = cells.binary_search_by_key(&column, |(cell_column, _)| *cell_column) {
                cells[at].1 = Data::String(text);
            }
        }
    }

    /// Returns the columns that have any cell.
    pub fn columns(&self) -> Vec<u32> {
        let mut columns = BTreeSet::new();
        columns.extend(self.rows.values().flatten().map(|(column, _)| *column));
        columns.into_iter().collect()
    }

    /// Repeats vertically merged cells in the non-empty rows that they span, if `repeats` accepts
    /// their column and value. Any other stays in its first row, so that a sum counts it once.
    pub fn fill_merged(&mut self, repeats: impl Fn(u32, &Data) -> bool) -> Result<(), FileError> {
        for Dimensions { start: (top, column), end: (bottom, _) } in
            std::mem::take(&mut self.merged)
        {
            let value = self.rows.get(&top).and_then(|cells| cell(cells, column));
            let value = value.filter(|value| bottom > top && repeats(column, value));
            let Some(value) = value.cloned() else { continue };
            let below: Vec<u32> = self.rows.range(top + 1..=bottom).map(|(row, _)| *row).collect();
            below.into_iter().try_for_each(|row| self.put((row, column), value.clone()))?;
        }
        Ok(())
    }
}
