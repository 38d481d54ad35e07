//! Reads one page of a table with `COPY … TO STDOUT`, or with a plain query if that fails.

use std::ops::Range;
use std::sync::atomic::Ordering;

use futures::TryStreamExt as _;
use lakewright_connector::SourceError;
use lakewright_connector::postgres::retry;
use tokio_postgres::Client;

use super::server::query_error;
use super::session::Session;
use super::table::{PAGE_BYTES, rows};

/// Rows in the same text format as the decoded WAL. All values share one buffer.
#[derive(Default)]
pub struct Page {
    columns: usize,
    rows: usize,
    text: String,
    /// Where each value is in `text`, row by row, or `None` for NULL.
    values: Vec<Option<Range<usize>>>,
}

impl Page {
    fn new(columns: usize) -> Self {
        Self { columns, ..Self::default() }
    }

    /// Reads the rows of `select` until they fill a page. Sets `avoids_copy` if `COPY` is unusable.
    pub async fn read(
        session: &Session,
        select: &str,
        columns: usize,
    ) -> Result<Self, SourceError> {
        let Session { client, avoids_copy, .. } = session;
        if avoids_copy.load(Ordering::Relaxed) {
            return Self::query(client, select, columns).await;
        }
        let error = match Self::copy(client, select, columns).await {
            Ok(page) => return Ok(page),
            // A second lock timeout would block the shared connection for twice as long.
            Err(wait @ SourceError::Retry { after: Some(_), .. }) => return Err(wait),
            Err(error) => error,
        };
        // No error code identifies a rejection, and a proxy may just close the connection.
        let page = Self::query(client, select, columns).await;
        if page.is_ok() || client.is_closed() {
            tracing::info!(%error, "reading tables with SELECT, because COPY failed");
            avoids_copy.store(true, Ordering::Relaxed);
        }
        page
    }

    /// Returns the number of rows.
    pub fn rows(&self) -> usize {
        self.rows
    }

    /// Returns the size of the values.
    pub fn bytes(&self) -> usize {
        self.text.len()
    }

    /// Returns whether a query with this `LIMIT` may have had further rows.
    pub fn is_full(&self, limit: usize) -> bool {
        self.rows >= limit || self.bytes() >= PAGE_BYTES
    }

    /// Returns a value, or `None` for NULL.
    pub fn get(&self, row: usize, column: usize) -> Option<&str> {
        self.values[row * self.columns + column].clone().map(|range| &self.text[range])
    }

    async fn copy(client: &Client, select: &str, columns: usize) -> Result<Self, SourceError> {
        let sql = format!("COPY ({select}) TO STDOUT");
        let mut lines = std::pin::pin!(client.copy_out(sql.as_str()).await.map_err(query_error)?);
        let mut page = Self::new(columns);
        // The protocol sends each row in a message of its own.
        while let Some(line) = lines.try_next().await.map_err(query_error)? {
            page.decode(&line).ok_or_else(|| retry("COPY sent a malformed row".to_owned()))?;
            if page.bytes() >= PAGE_BYTES {
                break;
            }
        }
        Ok(page)
    }

    async fn query(client: &Client, select: &str, columns: usize) -> Result<Self, SourceError> {
        let mut page = Self::new(columns);
        for row in rows(client, select).await? {
            for at in 0..columns {
                let start = page.text.len();
                let value = row.get(at);
                page.text.push_str(value.unwrap_or_default());
                page.values.push(value.map(|text| start..start + text.len()));
            }
            page.rows += 1;
        }
        Ok(page)
    }

    /// Appends a line of `COPY` text. Returns `None`, and leaves the page unusable, for anything
    /// that `COPY TO` does not write. That includes octal and hexadecimal escapes.
    fn decode(&mut self, line: &[u8]) -> Option<()> {
        let line = std::str::from_utf8(line).ok()?.strip_suffix('\n')?;
        let is_plain = memchr::memchr2(b'\\', b'\n', line.as_bytes()).is_none();
        let mut from = 0;
        for end in memchr::memchr_iter(b'\t', line.as_bytes()).chain([line.len()]) {
            let mut field = &line[from..end];
            from = end + 1;
            if field == r"\N" {
                self.values.push(None);
                continue;
            }
            let start = self.text.len();
            while let Some((plain, escaped)) = if is_plain { None } else { field.split_once('\\') }
            {
                self.text.push_str(plain);
                self.text.push(match escaped.chars().next()? {
                    'b' => '\x08',
                    'f' => '\x0c',
                    'n' => '\n',
                    'r' => '\r',
                    't' => '\t',
                    'v' => '\x0b',
                    '\\' => '\\',
                    _ => return None,
                });
                field = &escaped[1..];
            }
            self.text.push_str(field);
            self.values.push(Some(start..self.text.len()));
        }
        self.rows += 1;
        let is_one_line = is_plain || !line.contains('\n');
        (is_one_line && self.values.len() == self.rows * self.columns).then_some(())
    }
}

#[cfg(test)]
mod tests {
    //! Tests of the `COPY` text decoder.

    use super::*;

    #[test]
    fn escapes_are_decoded_once() {
        for (field, value) in [
            (r"\N", None),
            (r"\\N", Some(r"\N")),
            ("", Some("")),
            (r"\b\f\n\r\t\v", Some("\x08\x0c\n\r\t\x0b")),
            (r"\\n\\\n\\", Some("\\n\\\n\\")),
            (r"\\x00ff", Some(r"\x00ff")),
            (r"\\.", Some(r"\.")),
            (" é\\t語\x01 ", Some(" é\t語\x01 ")),
        ] {
            let mut page = Page::new(1);
            assert_eq!(page.decode(format!("{field}\n").as_bytes()), Some(()), "{field}");
            assert_eq!(page.get(0, 0), value, "{field}");
        }
    }

    #[test]
    fn values_keep_their_row_and_column() {
        let mut page = Page::new(3);
        assert_eq!(page.decode(b"a\\tb\t\\N\t\n"), Some(()));
        assert_eq!(page.decode(b"\tc\t\\N\n"), Some(()));
        assert_eq!([0, 1, 2].map(|at| page.get(0, at)), [Some("a\tb"), None, Some("")]);
        assert_eq!([0, 1, 2].map(|at| page.get(1, at)), [Some(""), Some("c"), None]);
        // Only decoded bytes count towards the page limit, as with a plain query.
        assert_eq!((page.rows(), page.text.len()), (2, 4));
    }

    #[test]
    fn malformed_lines_are_rejected() {
        for line in ["", "a", "a\tb\n", "a\nb\n", "a\\\n", "\\101\n", "\\x41\n", "\\é\n", "\\.\n"]
        {
            assert_eq!(Page::new(1).decode(line.as_bytes()), None, "{line:?}");
        }
        assert_eq!(Page::new(1).decode(b"\xff\n"), None);
        assert_eq!(Page::new(2).decode(b"a\n"), None);
    }
}
