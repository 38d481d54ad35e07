//! The options and line formats of `COPY`.

pub(crate) mod input;

use bytes::{BufMut as _, BytesMut};

use super::tokens::Tokens;
use crate::error::{Result, SqlState};
use crate::values::columns::Column;

/// The signature, flags and extension length of the binary format.
pub(crate) const BINARY_HEADER: &[u8] = b"PGCOPY\n\xFF\r\n\0\0\0\0\0\0\0\0\0";

/// The columns to which an option applies. An empty list means all.
type Chosen = Option<Vec<String>>;

fn read_columns(t: &mut Tokens<'_>) -> Result<Chosen> {
    if t.eat("*") {
        return Ok(Some(Vec::new()));
    }
    let mut group = t.group()?;
    let list = group.as_mut().unwrap_or(t);
    let mut names = vec![list.name()?];
    while list.eat(",") {
        names.push(list.name()?);
    }
    Ok(Some(names))
}

/// Returns for each column whether it is chosen.
fn flags(chosen: &Chosen, columns: &[Column]) -> Result<Vec<bool>> {
    let Some(names) = chosen else { return Ok(vec![false; columns.len()]) };
    match names.iter().find(|name| columns.iter().all(|c| c.name != **name)) {
        Some(name) => {
            Err(SqlState::UNDEFINED_COLUMN.error(format!("column {name:?} does not exist")))
        }
        None => Ok(columns.iter().map(|c| names.is_empty() || names.contains(&c.name)).collect()),
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Kind {
    #[default]
    Text,
    Csv,
    Binary,
}

/// The options as written. Their defaults depend on the format.
#[derive(Default)]
pub(crate) struct CopyFormat {
    kind: Kind,
    pub(crate) has_header: bool,
    delimiter: Option<u8>,
    null: Option<String>,
    quote: Option<u8>,
    escape: Option<u8>,
    /// Whether the header must have the names of the columns.
    matches_header: bool,
    force_quote: Chosen,
    force_null: Chosen,
    force_not_null: Chosen,
}

impl CopyFormat {
    /// Parses the options in parentheses, or in the syntax before PostgreSQL 9.0.
    pub(super) fn parse(mut t: Tokens<'_>, is_input: bool) -> Result<Self> {
        let mut format = Self::default();
        t.eat("with");
        for mut option in t.list()? {
            format.read_option(&mut option)?;
            option.end()?;
        }
        while !t.rest.is_empty() {
            format.read_option(&mut t)?;
        }
        match format.conflict(is_input) {
            Some(why) => Err(SqlState::INVALID_VALUE.error(why)),
            None => Ok(format),
        }
    }

    fn read_option(&mut self, t: &mut Tokens<'_>) -> Result<()> {
        let is_on = |t: &mut Tokens<'_>| {
            t.eat_any(&["true", "on", "1", "'true'", "'on'"])
                || !t.eat_any(&["false", "off", "0", "'false'", "'off'"])
        };
        let character = |t: &mut Tokens<'_>| match t.string()?.as_bytes() {
            [c] if !matches!(c, b'\n' | b'\r') => Ok(Some(*c)),
            _ => Err(SqlState::INVALID_VALUE
                .error("DELIMITER, QUOTE and ESCAPE must be one byte other than a newline")),
        };
        let spaced =
            ["force quote", "force null", "force not null"].into_iter().find(|words| t.eat(words));
        let mut name = match spaced {
            Some(words) => words.replace(' ', "_"),
            None => t.name()?,
        };
        if name == "format" {
            name = t.name().or_else(|_| t.string())?;
        }
        t.eat("as");
        match name.as_str() {
            "text" => self.kind = Kind::Text,
            "csv" => self.kind = Kind::Csv,
            "binary" => self.kind = Kind::Binary,
            "header" if t.eat_any(&["match", "'match'"]) => {
                (self.has_header, self.matches_header) = (true, true)
            }
            "header" => self.has_header = is_on(t),
            // Rows never need freezing.
            "freeze" => _ = is_on(t),
            "delimiter" => self.delimiter = character(t)?,
            "quote" => self.quote = character(t)?,
            "escape" => self.escape = character(t)?,
            "null" => self.null = Some(t.string()?),
            "force_quote" => self.force_quote = read_columns(t)?,
            "force_null" => self.force_null = read_columns(t)?,
            "force_not_null" => self.force_not_null = read_columns(t)?,
            "encoding" if t.eat_any(&["utf8", "'utf8'", "'utf-8'", "'unicode'"]) => {}
            "encoding" => return Err(SqlState::NOT_SUPPORTED.error("COPY supports only UTF8")),
            _ => {
                return Err(
                    SqlState::SYNTAX_ERROR.error(format!("unknown COPY option or format {name:?}"))
                );
            }
        }
        Ok(())
    }

    /// Returns why the options are meaningless or would make the output ambiguous.
    fn conflict(&self, is_input: bool) -> Option<&'static str> {
        let delimiter = self.delimiter();
        let is_csv = self.kind == Kind::Csv;
        if self.is_binary() && (self.has_header || self.delimiter.is_some() || self.null.is_some())
        {
            Some("the binary format has no HEADER, DELIMITER or NULL")
        } else if !is_csv && (self.quote.or(self.escape).is_some() || self.force_quote.is_some()) {
            Some("QUOTE, ESCAPE and FORCE_QUOTE require the CSV format")
        } else if !(is_csv && is_input)
            && (self.force_null.is_some() || self.force_not_null.is_some())
        {
            Some("FORCE_NULL and FORCE_NOT_NULL require COPY FROM and the CSV format")
        } else if is_input && self.force_quote.is_some() {
            Some("FORCE_QUOTE requires COPY TO")
        } else if !is_input && self.matches_header {
            Some("HEADER MATCH requires COPY FROM")
        } else if !is_csv && matches!(delimiter, b'\\' | b'.' | b'a'..=b'z' | b'0'..=b'9') {
            Some("DELIMITER must not be a backslash, period, digit or lower-case letter")
        } else if is_csv && (delimiter == self.quote() || self.null().contains(&self.quote())) {
            Some("DELIMITER and NULL must not contain the quote character")
        } else if self.null().iter().any(|c| [delimiter, b'\n', b'\r'].contains(c)) {
            Some("NULL must not contain the delimiter or a newline")
        } else {
            None
        }
    }

    pub(crate) fn is_binary(&self) -> bool {
        self.kind == Kind::Binary
    }

    fn delimiter(&self) -> u8 {
        self.delimiter.unwrap_or(if self.kind == Kind::Csv { b',' } else { b'\t' })
    }

    fn quote(&self) -> u8 {
        self.quote.unwrap_or(b'"')
    }

    fn null(&self) -> &[u8] {
        self.null.as_deref().unwrap_or(if self.kind == Kind::Csv { "" } else { "\\N" }).as_bytes()
    }

    /// Returns for each column whether `FORCE_QUOTE` applies.
    pub(crate) fn forced(&self, columns: &[Column]) -> Result<Vec<bool>> {
        flags(&self.force_quote, columns)
    }

    /// Writes a line of values, each with whether it must be quoted.
    pub(crate) fn put_line<'a>(
        &self,
        out: &mut BytesMut,
        values: impl ExactSizeIterator<Item = (Option<&'a [u8]>, bool)>,
    ) {
        let is_single = values.len() == 1;
        for (at, (value, is_forced)) in values.enumerate() {
            if at > 0 {
                out.put_u8(self.delimiter());
            }
            match value {
                None => out.put_slice(self.null()),
                Some(text) if self.kind == Kind::Text => self.put_text(out, text),
                // A line with only `\.` would end the data.
                Some(text) => self.put_csv(out, text, is_forced || is_single && text == b"\\."),
            }
        }
        out.put_u8(b'\n');
    }

    fn put_text(&self, out: &mut BytesMut, mut text: &[u8]) {
        let delimiter = self.delimiter();
        while let Some(at) =
            text.iter().position(|c| matches!(c, 8..=13 | b'\\') || *c == delimiter)
        {
            let escaped = match text[at] {
                control @ 8..=13 => b"btnvfr"[usize::from(control - 8)],
                other => other,
            };
            out.put_slice(&text[..at]);
            out.put_slice(&[b'\\', escaped]);
            text = &text[at + 1..];
        }
        out.put_slice(text);
    }

    fn put_csv(&self, out: &mut BytesMut, text: &[u8], is_forced: bool) {
        let delimiter = self.delimiter();
        let quote = self.quote();
        let is_special = |&c: &u8| c == delimiter || c == quote || c == b'\n' || c == b'\r';
        if !(is_forced || text == self.null() || text.iter().any(is_special)) {
            return out.put_slice(text);
        }
        let escape = self.escape.unwrap_or(quote);
        out.put_u8(quote);
        for &c in text {
            if c == quote || c == escape {
                out.put_u8(escape);
            }
            out.put_u8(c);
        }
        out.put_u8(quote);
    }
}
