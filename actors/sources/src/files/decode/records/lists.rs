//! Converts JSON rows that are lists, as in `[["id","name"],[1,"Acme"]]`, to objects.

use std::io::Read;

use lakewright_connector::SourceNotice;
use serde_json::value::RawValue;

use super::csv::json_keys;
use super::sample::Sample;
use super::scanner::{ScanResult, Scanner};
use crate::common::BOM;
use crate::common::batch::Span;
use crate::files::config::{HeaderRows, LAST_HEADER_LINE};
use crate::files::decode::layout::head::Head;
use crate::files::decode::layout::shape::Row;
use crate::files::find::source::{FileError, check_columns};

/// The header of a file of lists.
#[derive(Clone)]
pub struct Lists {
    keys: Vec<String>,
    /// The length of the header in bytes.
    pub length: u64,
    /// Reports on the header.
    pub notices: Vec<SourceNotice>,
}

impl Lists {
    /// Reads the header from the first records. Returns `None` unless they are lists.
    pub fn detect(
        read: Box<dyn Read + Send>,
        mut scanner: Scanner,
        setting: HeaderRows,
    ) -> Result<Option<Self>, FileError> {
        let bytes = Sample::new(read)?.bytes;
        let mut at = if bytes.starts_with(BOM) { BOM.len() } else { 0 };
        let mut rows = Vec::new();
        let mut ends = vec![0];
        for number in 1..=LAST_HEADER_LINE as u64 {
            at += scanner.gap(&bytes[at..]);
            let ScanResult::End(n) = scanner.scan(&bytes[at..]) else { break };
            let Some(values) = elements(&bytes[at..at + n]) else { break };
            check_columns(values.len())?;
            let text = |value: &&RawValue| match serde_json::from_str::<Option<String>>(value.get())
            {
                Ok(text) => text.unwrap_or_default().trim().to_owned(),
                Err(_) => value.get().to_owned(),
            };
            at += n;
            rows.push(Row { number, cells: values.iter().map(text).collect(), ..Row::default() });
            ends.push(at as u64);
        }
        // Lists of objects are pages of records, not rows.
        if rows.first().is_none_or(|row| row.cell(0).starts_with(['{', '['])) {
            return Ok(None);
        }
        let setting = if setting == HeaderRows::Assumed { HeaderRows::Auto } else { setting };
        let head = Head::of(&rows, setting).map_err(|why| FileError::Bad("bad_header", why))?;
        let length = ends[head.rows.end];
        Ok(Some(Self { keys: json_keys(head.names), length, notices: head.notices }))
    }

    /// Rewrites a block's lists as objects and updates the spans. Other records are copied.
    pub fn to_objects(&self, block: &[u8], spans: &mut [Span]) -> Vec<u8> {
        let mut out = Vec::with_capacity(block.len() * 2);
        for span in spans {
            let record = &block[span.at..span.at + span.len];
            let at = out.len();
            match elements(record).filter(|values| !values.is_empty()) {
                Some(values) => self.write(&values, &mut out),
                None => out.extend_from_slice(record),
            }
            span.at = at;
            span.len = out.len() - at;
        }
        out
    }

    fn write(&self, values: &[&RawValue], out: &mut Vec<u8>) {
        for (column, value) in values.iter().enumerate() {
            out.push(if column == 0 { b'{' } else { b',' });
            match self.keys.get(column) {
                Some(key) => out.extend_from_slice(key.as_bytes()),
                None => out.extend(format!("\"column_{}\":", column + 1).bytes()),
            }
            out.extend_from_slice(value.get().as_bytes());
        }
        out.push(b'}');
    }
}

fn elements(record: &[u8]) -> Option<Vec<&RawValue>> {
    serde_json::from_slice(record).ok()
}
