//! Table, JSON and CSV output.

pub(crate) mod derived;
pub(crate) mod errors;
pub(crate) mod explain_views;
pub(crate) mod explanation;
pub(crate) mod grid;
pub(crate) mod sql;
pub(crate) mod sql_table;
pub(crate) mod views;

use std::io::{self, IsTerminal as _, Write};

use clap::ValueEnum;
use lakewright_proto::{Error, ErrorCode};
use lakewright_server::platform::terminal::printable;
use serde_json::Value;

use grid::grid;

/// Output format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    /// A human-readable table.
    Table,
    /// One JSON document.
    Json,
    /// Comma-separated values with a header.
    Csv,
    /// CSV in which a spreadsheet cannot evaluate text as a formula.
    SafeCsv,
}

/// A column's heading and the JSON field that supplies its values.
pub(crate) type Column<'a> = (&'a str, &'a str);

/// Writes to standard output.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Output {
    format: Format,
}

impl Output {
    pub(crate) fn new(format: Format) -> Self {
        Self { format }
    }

    pub(crate) fn format(&self) -> Format {
        self.format
    }

    /// Prints a list. Table output prints `nothing` if the list is empty.
    pub(crate) fn list(
        &self,
        rows: &[Value],
        columns: &[Column<'_>],
        nothing: &str,
    ) -> Result<(), Error> {
        match self.format {
            Format::Json => self.json(&Value::from(rows.to_vec())),
            Format::Csv | Format::SafeCsv => self.text(&csv(rows, columns)),
            Format::Table if rows.is_empty() => self.line(nothing),
            Format::Table => self.line(&table(rows, columns)),
        }
    }

    /// Prints an object with one line per field.
    pub(crate) fn one(&self, value: &Value) -> Result<(), Error> {
        match (self.format, value.as_object()) {
            (Format::Table, Some(fields)) => {
                let width = fields.keys().map(String::len).max().unwrap_or(0);
                let lines: Vec<_> = fields
                    .iter()
                    .filter(|(_, v)| !is_empty(v))
                    .map(|(k, v)| format!("{k:width$}  {}", show(v)))
                    .collect();
                self.line(&lines.join("\n"))
            }
            (Format::Csv | Format::SafeCsv, Some(fields)) => {
                let lines: Vec<_> = fields
                    .iter()
                    .map(|(k, v)| format!("{},{}", quote(k), quote(&show(v))))
                    .collect();
                self.line(&lines.join("\n"))
            }
            _ => self.json(value),
        }
    }

    /// Prints `value` for JSON output and `sentence` otherwise.
    pub(crate) fn summary(&self, sentence: &str, value: &Value) -> Result<(), Error> {
        match self.format {
            Format::Json => self.json(value),
            _ => self.line(sentence),
        }
    }

    pub(crate) fn json(&self, value: &Value) -> Result<(), Error> {
        self.line(&format!("{value:#}"))
    }

    pub(crate) fn line(&self, text: &str) -> Result<(), Error> {
        match self.format {
            // The text may include source data, and a pager may pass it to the terminal.
            Format::Table => self.text(&format!("{}\n", printable(text))),
            _ => self.text(&format!("{text}\n")),
        }
    }

    pub(crate) fn text(&self, text: &str) -> Result<(), Error> {
        self.bytes(text.as_bytes())
    }

    /// Writes bytes unchanged, except to a terminal.
    pub(crate) fn bytes(&self, bytes: &[u8]) -> Result<(), Error> {
        let mut out = io::stdout().lock();
        let written = if out.is_terminal() {
            out.write_all(printable(&String::from_utf8_lossy(bytes)).as_bytes())
        } else {
            out.write_all(bytes)
        };
        ignore_broken_pipe(written.and_then(|()| out.flush()))
    }

    /// Prints a warning or a note about the result to standard error, in every format.
    pub(crate) fn remark(&self, text: &str) {
        remark(text);
    }

    /// Like [`Self::remark`], with the label `notice`.
    pub(crate) fn notice(&self, text: &str) {
        notice(text);
    }

    /// Prints progress, a caption or a next step, which only the reader of a table needs.
    pub(crate) fn hint(&self, text: &str) {
        if self.format == Format::Table {
            remark(text);
        }
    }

    /// Returns whether to draw progress bars.
    pub(crate) fn draws_progress(&self) -> bool {
        self.format == Format::Table && io::stderr().is_terminal()
    }
}

/// Like [`Output::notice`], for code that has no `Output`.
pub(crate) fn notice(text: &str) {
    remark(&format!("notice: {text}"));
}

fn remark(text: &str) {
    // Ignore a closed standard error.
    let _ = writeln!(io::stderr().lock(), "{}", printable(text));
}

/// Ignores a broken pipe, as caused by `| head`.
fn ignore_broken_pipe(result: io::Result<()>) -> Result<(), Error> {
    match result {
        Err(e) if e.kind() != io::ErrorKind::BrokenPipe => {
            Err(Error::new(ErrorCode::Internal, format!("standard output: {e}")))
        }
        _ => Ok(()),
    }
}

pub(super) fn table(rows: &[Value], columns: &[Column<'_>]) -> String {
    let heads: Vec<&str> = columns.iter().map(|(heading, _)| *heading).collect();
    let cells: Vec<Vec<String>> =
        rows.iter().map(|row| columns.iter().map(|column| cell(row, column)).collect()).collect();
    let is_number: Vec<bool> =
        columns.iter().map(|(_, field)| rows.iter().all(|r| r[*field].is_number())).collect();
    grid(&heads, &cells, &is_number).to_string()
}

/// Formats a cell, truncating API timestamps to seconds.
fn cell(row: &Value, (heading, field): &Column<'_>) -> String {
    let text = show(&row[*field]);
    let is_ours = heading != field && field.ends_with("at");
    match text.split_once('T') {
        Some((day, time)) if is_ours && time.ends_with('Z') => {
            format!("{day} {}Z", time.trim_end_matches('Z').split('.').next().unwrap_or(time))
        }
        _ => text,
    }
}

pub(super) fn csv(rows: &[Value], columns: &[Column<'_>]) -> String {
    let mut out =
        columns.iter().map(|(_, field)| quote(field)).collect::<Vec<_>>().join(",") + "\n";
    for row in rows {
        let cells: Vec<_> = columns.iter().map(|(_, field)| quote(&show(&row[*field]))).collect();
        out += &(cells.join(",") + "\n");
    }
    out
}

/// Formats a cell of a report, which is likely to be opened in a spreadsheet.
fn quote(s: &str) -> String {
    let s = lakewright_console::as_text(s);
    if s.contains([',', '"', '\n', '\r']) {
        format!("\"{}\"", s.replace('"', "\"\""))
    } else {
        s.into_owned()
    }
}

fn is_empty(v: &Value) -> bool {
    match v {
        Value::Null => true,
        Value::String(s) => s.is_empty(),
        Value::Array(a) => a.is_empty(),
        Value::Object(o) => o.is_empty(),
        _ => false,
    }
}

fn show(v: &Value) -> String {
    match v {
        Value::Null => String::new(),
        Value::String(s) => s.clone(),
        Value::Array(a) => a.iter().map(show).collect::<Vec<_>>().join(", "),
        Value::Object(o) => {
            o.iter().map(|(k, v)| format!("{k}={}", show(v))).collect::<Vec<_>>().join(" ")
        }
        v => v.to_string(),
    }
}

/// Formats a byte count with units.
pub(crate) fn bytes(n: u64) -> String {
    indicatif::HumanBytes(n).to_string()
}
