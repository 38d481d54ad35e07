//! Encodes sheets as an XLSX file.

use std::collections::BTreeSet;

use rust_xlsxwriter::{Format, Worksheet, XlsxError};

use super::{Sheet, SheetCell};

const ABOUT: &str = "About";
/// Excel's limit on a sheet's name, in UTF-16 code units.
const MAX_NAME_UNITS: usize = 31;

pub(super) fn write(sheets: Vec<Sheet>, lines: Vec<String>) -> Result<Vec<u8>, XlsxError> {
    let mut book = rust_xlsxwriter::Workbook::new();
    // The text format keeps Excel from converting a cell when it is edited.
    let as_text = Format::new().set_num_format("@");
    // Excel reserves the name History.
    let mut taken = BTreeSet::from([ABOUT.to_lowercase(), "history".to_owned()]);
    for sheet in sheets {
        let out = book.add_worksheet();
        if !sheet.name.is_empty() {
            out.set_name(sheet_name(&sheet.name, &mut taken))?;
        }
        write_sheet(out, sheet, &as_text)?;
    }
    if !lines.is_empty() {
        let about = book.add_worksheet().set_name(ABOUT)?;
        for (row, line) in (0_u32..).zip(lines) {
            about.write_string_with_format(row, 0, line, &as_text)?;
        }
    }
    book.save_to_buffer()
}

/// Returns a valid name that differs from the `taken` ones in more than case.
fn sheet_name(title: &str, taken: &mut BTreeSet<String>) -> String {
    let title = title.replace(|c: char| c.is_control() || "*?:[]\\/".contains(c), " ");
    let mut number = 1;
    loop {
        let suffix = if number == 1 { String::new() } else { format!(" {number}") };
        let mut units = suffix.len();
        let start = String::from_iter(title.chars().take_while(|c| {
            units += c.len_utf16();
            units <= MAX_NAME_UNITS
        }));
        let name = format!("{}{suffix}", start.trim_matches([' ', '\'']));
        if !name.is_empty() && taken.insert(name.to_lowercase()) {
            return name;
        }
        number += 1;
    }
}

fn write_sheet(out: &mut Worksheet, sheet: Sheet, as_text: &Format) -> Result<(), XlsxError> {
    let bold = Format::new().set_bold();
    out.set_freeze_panes(1, 0)?;
    let mut formats = Vec::new();
    for (column, (name, format)) in (0_u16..).zip(sheet.columns) {
        // Excel shows a date that does not fit as ####.
        out.set_column_width(column, name.len().max(format.len()).clamp(14, 40) as f64 + 2.0)?;
        out.write_string_with_format(0, column, name, &bold)?;
        formats.push(Format::new().set_num_format(format));
    }
    for (row, cells) in (1_u32..).zip(sheet.rows) {
        for ((column, cell), format) in (0_u16..).zip(cells).zip(&formats) {
            match cell {
                SheetCell::Empty => continue,
                SheetCell::Text(text) => {
                    out.write_string_with_format(row, column, text, as_text)?
                }
                SheetCell::Flag(flag) => out.write_boolean(row, column, flag)?,
                SheetCell::Number(n) => out.write_number_with_format(row, column, n, format)?,
            };
        }
    }
    Ok(())
}
