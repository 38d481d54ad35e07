//! Surveys an OpenDocument workbook before calamine loads it. Calamine allocates every cell of a
//! sheet's bounding rectangle and exposes neither merged ranges nor the displayed text of numbers.

use std::io::BufRead;
use std::ops::Range;

use calamine::Dimensions;
use quick_xml::events::{BytesStart, Event};

use super::currency;
use super::grid::{Code, MAX_CELLS, MAX_TEXT, too_large};
use super::padded::is_code;
use crate::files::find::source::FileError;

/// What calamine omits from a sheet.
#[derive(Default)]
pub struct Survey {
    /// The merged ranges.
    pub merged: Vec<Dimensions>,
    /// The numbers that are displayed as codes.
    pub codes: Vec<Code>,
    /// The currency signs of numbers, if requested. The last one of a cell applies.
    pub signs: Vec<Code>,
    /// The positions of the formulas that have no saved result.
    pub formulas: Vec<(u32, u32)>,
}

pub(super) fn attribute<T: std::str::FromStr>(element: &BytesStart<'_>, name: &str) -> Option<T> {
    let attribute = element.try_get_attribute(name).ok().flatten();
    attribute.and_then(|a| a.value.parse().ok())
}

fn count(element: &BytesStart<'_>, name: &str) -> u32 {
    attribute::<u32>(element, name).unwrap_or(1).max(1)
}

/// Records the currency sign of some cells, and adds its memory to `text`.
fn add_sign(
    sheet: &mut Survey,
    rows: &Range<u32>,
    columns: &Range<u32>,
    sign: &str,
    text: &mut usize,
) {
    let size = sign.len() + size_of::<Code>();
    *text = text.saturating_add(size.saturating_mul(rows.len() * columns.len()));
    if *text <= MAX_TEXT {
        for column in columns.clone() {
            sheet.signs.extend(rows.clone().map(|row| ((row, column), sign.to_owned())));
        }
    }
}

/// Checks the size of `content.xml` and surveys each sheet.
pub fn survey(content: impl BufRead, with_signs: bool) -> Result<Vec<Survey>, FileError> {
    let mut xml = quick_xml::Reader::from_reader(content);
    let mut buffer = Vec::new();
    let mut sheets: Vec<Survey> = Vec::new();
    // The value of the current cell.
    let mut number: Option<f64> = None;
    // The currency of the current cell, if it has that type.
    let mut currency_code: Option<String> = None;
    // The rows and columns that the current element covers.
    let mut rows = 0..0u32;
    let mut columns = 0..0u32;
    let mut earlier = 0usize;
    let mut area = 0usize;
    let mut width = 0;
    let mut text = 0usize;
    while earlier.saturating_add(area) <= MAX_CELLS && text <= MAX_TEXT {
        buffer.clear();
        let event = xml.read_event_into(&mut buffer);
        let has_paragraph = matches!(event, Ok(Event::Start(_)));
        let element = match event {
            Ok(Event::Start(element) | Event::Empty(element)) => element,
            Ok(Event::Text(content)) if !content.trim_ascii().is_empty() => {
                let shown: &str = &content;
                let is_kept = number.is_some_and(|number| is_code(shown, number));
                let size = content.len() + if is_kept { size_of::<Code>() } else { 0 };
                text = text.saturating_add(size.saturating_mul(rows.len() * columns.len()));
                if let Some(sheet) = sheets.last_mut().filter(|_| is_kept && text <= MAX_TEXT) {
                    for at in columns.clone() {
                        sheet.codes.extend(rows.clone().map(|row| ((row, at), shown.to_owned())));
                    }
                }
                if with_signs
                    && number.is_some()
                    && let Some(sheet) = sheets.last_mut()
                    && let Some(sign) = currency::in_text(shown)
                    // USD is the default of `$` in many programs, but another dollar was chosen.
                    && (sign != "$" || currency_code.as_ref().is_none_or(|code| code == "USD"))
                {
                    add_sign(sheet, &rows, &columns, &sign, &mut text);
                }
                continue;
            }
            Ok(Event::Eof) => return Ok(sheets),
            Ok(_) => continue,
            Err(e) => {
                return Err(FileError::Bad(
                    "bad_workbook",
                    format!("the workbook is damaged (invalid XML: {e})"),
                ));
            }
        };
        let after = |at: u32, name: &str| at.saturating_add(count(&element, name));
        match element.name().as_ref() {
            "table:table" => {
                sheets.push(Survey::default());
                earlier += area;
                area = 0;
                width = 0;
                rows = 0..0;
            }
            "table:table-row" => {
                rows = rows.end..after(rows.end, "table:number-rows-repeated");
                columns = 0..0;
            }
            "table:table-cell" | "table:covered-table-cell" => {
                columns = columns.end..after(columns.end, "table:number-columns-repeated");
                number = attribute(&element, "office:value");
                currency_code =
                    with_signs.then(|| attribute(&element, "office:currency")).flatten();
                if let Some((sheet, code)) = sheets.last_mut().zip(currency_code.as_ref()) {
                    add_sign(sheet, &rows, &columns, code, &mut text);
                }
                let is_content = |key: &str| key.starts_with("office:") || key == "table:formula";
                if !element.attributes().flatten().any(|a| is_content(a.key.as_ref())) {
                    continue;
                }
                // A formula whose result is an empty text has no type either, but has a paragraph.
                let has = |name: &str| attribute::<String>(&element, name).is_some();
                let lacks_result =
                    has("table:formula") && !has("office:value-type") && !has_paragraph;
                if let Some(sheet) = sheets.last_mut().filter(|_| lacks_result) {
                    sheet.formulas.push((rows.start, columns.start));
                }
                width = columns.end.max(width);
                area = rows.end as usize * width as usize;
                let bottom = after(rows.start, "table:number-rows-spanned") - 1;
                if let Some(sheet) = sheets.last_mut().filter(|_| bottom > rows.start) {
                    let column = columns.start;
                    sheet
                        .merged
                        .push(Dimensions { start: (rows.start, column), end: (bottom, column) });
                }
            }
            _ => {}
        }
    }
    Err(too_large())
}
