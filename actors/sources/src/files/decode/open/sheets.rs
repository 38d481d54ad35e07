//! Assigns the worksheets of a workbook to streams.
//!
//! A *table* is a sheet with at least two rows and two columns. Unless the settings select sheets,
//! the first table belongs to the file's stream, and each *further* table to `STREAM_SHEET`.

use lakewright_connector::SourceNotice;
use lakewright_connector::names::is_stream_of;

use crate::files::config::{FilesConfig, StreamBy};
use crate::files::decode::layout::head::HEAD_ROWS;
use crate::files::decode::records::envelope::CONTENT_SKIPPED;
use crate::files::decode::records::sheet::book::{Book, Tab};
use crate::files::find::source::FileError;

/// The part of a file that a stream reads.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Part<'a> {
    /// A file's records, or a workbook's first table.
    Main,
    /// The sheet that the settings select.
    Sheet(&'a str),
    /// A further table, by the stream name of its sheet.
    Further(&'a str),
}

impl<'a> Part<'a> {
    /// Returns what a stream reads of the file `name`.
    pub fn of(config: &'a FilesConfig, name: &str, stream: &'a str) -> Self {
        let by_sheet = (config.stream_by == Some(StreamBy::Sheet)).then_some(stream);
        match config.sheet.as_deref().or(by_sheet) {
            Some(sheet) => Self::Sheet(sheet),
            None => config.further_sheet(name, stream).map_or(Self::Main, Self::Further),
        }
    }
}

/// The non-empty sheets of a workbook, by their roles.
pub struct Sheets {
    /// The first table, else the first list of values, else the first sheet.
    main: Option<Tab>,
    /// The tables after the first.
    pub further: Vec<Tab>,
    /// The other lists of values, which have one column.
    lists: Vec<Tab>,
}

impl Sheets {
    /// Examines the top of each sheet.
    pub fn of(book: &mut Book) -> Result<Self, FileError> {
        let mut tables = Vec::new();
        let mut lists = Vec::new();
        let mut single_rows = Vec::new();
        for tab in book.tabs()? {
            let top = book.cells(&tab.name, HEAD_ROWS)?;
            match (top.rows.len(), top.columns().len()) {
                (2.., 2..) => tables.push(tab),
                (2.., _) => lists.push(tab),
                _ => single_rows.push(tab),
            }
        }
        let first = [&mut tables, &mut lists, &mut single_rows].into_iter().find(|t| !t.is_empty());
        let main = first.map(|tabs| tabs.remove(0));
        Ok(Self { main, further: tables, lists })
    }
}

/// Returns the name of the sheet that is `part`, and a notice about those that no stream reads.
pub fn choose(
    book: &mut Book,
    config: &FilesConfig,
    part: Part<'_>,
) -> Result<(Option<String>, Option<SourceNotice>), FileError> {
    match part {
        Part::Sheet(wanted) => {
            let tabs = book.tabs()?;
            let is_named = |tab: &&Tab| tab.name == wanted || is_stream_of(&tab.name, wanted);
            let exact = tabs.iter().find(|tab| tab.stream == wanted);
            let tab = exact.or_else(|| tabs.iter().find(is_named));
            if tab.is_none() && config.sheet.is_some() {
                let others = names(&tabs);
                let why =
                    format!("sheet {wanted:?} is missing or empty; the workbook has: {others}");
                return Err(FileError::Bad("bad_workbook", why));
            }
            Ok((tab.map(|tab| tab.name.clone()), None))
        }
        Part::Further(wanted) => {
            let tab = Sheets::of(book)?.further.into_iter().find(|tab| tab.stream == wanted);
            Ok((tab.map(|tab| tab.name), None))
        }
        Part::Main => {
            let Sheets { main, further, lists: mut unread } = Sheets::of(book)?;
            if !config.has_further_streams() {
                unread.extend(further);
            }
            let message = format!(
                "skipped the sheets {}; set `stream_by: sheet` to read each sheet as a stream",
                names(&unread)
            );
            let notice = SourceNotice::new(CONTENT_SKIPPED, message);
            Ok((main.map(|tab| tab.name), (!unread.is_empty()).then_some(notice)))
        }
    }
}

fn names(tabs: &[Tab]) -> String {
    tabs.iter().map(|tab| tab.name.as_str()).collect::<Vec<_>>().join(", ")
}
