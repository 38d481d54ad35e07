//! The options and line formats of `COPY TO`.

use bytes::{BufMut as _, BytesMut};

use super::tokens::Tokens;
use crate::error::{Result, SqlState};
use crate::values::columns::Column;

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
    /// The columns of `FORCE_QUOTE`. An empty list means all.
    forced: Option<Vec<String>>,
}

impl CopyFormat {
    /// Parses the options in parentheses, or in the syntax before PostgreSQL 9.0.
    pub(super) fn parse(mut t: Tokens<'_>) -> Result<Self> {
        let mut format = Self::default();
        t.eat("with");
        for mut option in t.list()? {
            format.read_option(&mut option)?;
            option.end()?;
        }
        while !t.rest.is_empty() {
            format.read_option(&mut t)?;
        }
        match format.conflict() {
            Some(why) => Err(SqlState::INVALID_VALUE.error(why)),
            None => Ok(format),
        }
    }

    fn read_option(&mut self, t: &mut Tokens<'_>) -> Result<()> {
        let character = |t: &mut Tokens<'_>| match t.string()?.as_bytes() {
            [c] if !matches!(c, b'\n' | b'\r') => Ok(Some(*c)),
            _ => Err(SqlState::INVALID_VALUE
                .error("DELIMITER, QUOTE and ESCAPE must be one byte other than a newline")),
        };
        let mut name = if t.eat("force quote") { "force_quote".to_owned() } else { t.name()? };
        if name == "format" {
            name = t.name().or_else(|_| t.string())?;
        }
        t.eat("as");
        match name.as_str() {
            "text" => self.kind = Kind::Text,
            "csv" => self.kind = Kind::Csv,
            "binary" => self.kind = Kind::Binary,
            "header" => {
                self.has_header = t.eat_any(&["true", "on", "1", "'true'", "'on'"])
                    || !t.eat_any(&["false", "off", "0", "'false'", "'off'"]);
            }
            "delimiter" => self.delimiter = character(t)?,
            "quote" => self.quote = character(t)?,
            "escape" => self.escape = character(t)?,
            "null" => self.null = Some(t.string()?),
            "force_quote" if t.eat("*") => self.forced = Some(Vec::new()),
            "force_quote" => {
                let mut group = t.group()?;
                let list = group.as_mut().unwrap_or(t);
                let names = self.forced.insert(vec![list.name()?]);
                while list.eat(",") {
                    names.push(list.name()?);
                }
            }
            "encoding" if t.eat_any(&["utf8", "'utf8'", "'utf-8'", "'unicode'"]) => {}
            "encoding" => return Err(SqlState::NOT_SUPPORTED.error("COPY supports only UTF8")),
            _ => {
                return Err(
                    SqlState::SYNTAX_ERROR.error(format!("unknown COPY option or format {name:?}"))
                )
            }
        }
        Ok(())
    }

    /// Returns why the options are meaningless or would make the output ambiguous.
    fn conflict(&self) -> Option<&'static str> {
        let (delimiter, is_csv) = (self.delimiter(), self.kind == Kind::Csv);
        if self.is_binary() && (self.has_header || self.delimiter.is_some() || self.null.is_some())
        {
            Some("the binary format has no HEADER, DELIMITER or NULL")
        } else if !is_csv && (self.quote.or(self.escape).is_some() || self.forced.is_some()) {
            Some("QUOTE, ESCAPE and FORCE_QUOTE require the CSV format")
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
        let Some(names) = &self.forced else { return Ok(vec![false; columns.len()]) };
        match names.iter().find(|name| columns.iter().all(|c| c.name != **name)) {
            Some(name) => {
                Err(SqlState::UNDEFINED_COLUMN.error(format!("column {name:?} does not exist")))
            }
            None => {
                Ok(columns.iter().map(|c| names.is_empty() || names.contains(&c.name)).collect())
            }
        }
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
        let (delimiter, quote) = (self.delimiter(), self.quote());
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
