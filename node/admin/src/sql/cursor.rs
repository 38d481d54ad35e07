//! Reads a query's rows in pages, each of which resumes after the sort key of the previous one.

use chrono::{DateTime, SecondsFormat};
use lakewright_catalog::records::Tenant;
use lakewright_proto::pages::{invalid_token, last_key, token_after};
use lakewright_proto::{Error, quote};
use lakewright_query::QuerySession;
use serde_json::Value;

use super::Columns;
use crate::base::Base;

/// A column of a sort key. Only text may be null, which sorts last.
#[derive(Clone, Copy)]
pub(crate) enum Sort {
    Newest(&'static str),
    Oldest(&'static str),
    Number(&'static str),
    Text(&'static str),
    Flag(&'static str),
}

impl Sort {
    fn clause(self) -> String {
        match self {
            Self::Newest(name) => format!("{name} DESC"),
            Self::Text(name) => format!("{name} NULLS LAST"),
            Self::Oldest(name) | Self::Number(name) | Self::Flag(name) => name.to_owned(),
        }
    }

    fn value(self, columns: &Columns<'_>, row: usize) -> Result<Value, Error> {
        Ok(match self {
            Self::Newest(name) | Self::Oldest(name) => columns.time(name, row)?.into(),
            Self::Number(name) => columns.number(name, row)?.into(),
            Self::Text(name) if columns.has(name, row) => columns.text(name, row)?.into(),
            Self::Text(_) => Value::Null,
            Self::Flag(name) => columns.flag(name, row)?.into(),
        })
    }

    /// Returns the condition for the rows that follow `value`, or that equal it and satisfy `rest`.
    /// Returns `None` if the value is of another type.
    fn condition(self, value: &Value, rest: &str) -> Option<String> {
        let time = || {
            let time = DateTime::from_timestamp_micros(value.as_i64()?)?;
            Some(format!("TIMESTAMPTZ '{}'", time.to_rfc3339_opts(SecondsFormat::Micros, true)))
        };
        let (name, follows, value) = match self {
            Self::Newest(name) => (name, '<', time()?),
            Self::Oldest(name) => (name, '>', time()?),
            Self::Number(name) => (name, '>', value.as_i64()?.to_string()),
            Self::Flag(name) => (name, '>', value.as_bool()?.to_string()),
            Self::Text(name) if value.is_null() => {
                return Some(format!("({name} IS NULL AND {rest})"));
            }
            Self::Text(name) => {
                let text = quote::literal(value.as_str()?);
                return Some(format!(
                    "({name} IS NULL OR {name} > {text} OR ({name} = {text} AND {rest}))"
                ));
            }
        };
        // The first comparison lets a scan skip files.
        Some(format!("({name} {follows}= {value} AND ({name} {follows} {value} OR {rest}))"))
    }
}

/// A row's value in each [`Sort`] column.
pub(crate) type Key = Vec<Value>;

/// A position in the sorted rows of a query.
pub(crate) struct Cursor {
    order: &'static [Sort],
    /// Empty before the first row.
    last: Key,
    /// The rows passed that have this key. A rebuild can store a record's verdict again.
    repeats: u16,
}

impl Cursor {
    /// Returns the position before the first row.
    pub fn new(order: &'static [Sort]) -> Self {
        Self { order, last: Key::new(), repeats: 0 }
    }

    /// Returns the position of a page token.
    pub fn parse(order: &'static [Sort], token: &str) -> Result<Self, Error> {
        let Some(key) = last_key(token)? else { return Ok(Self::new(order)) };
        serde_json::from_str::<(Key, u16)>(&key)
            .ok()
            .map(|(last, repeats)| Self { order, last, repeats })
            .filter(|cursor| cursor.last.len() == order.len() && cursor.condition().is_some())
            .ok_or_else(|| invalid_token(token))
    }

    /// Moves past the rows that have these keys.
    pub fn advance(&mut self, keys: impl IntoIterator<Item = Key>) {
        for key in keys {
            self.repeats = if key == self.last { self.repeats.saturating_add(1) } else { 1 };
            self.last = key;
        }
    }

    /// Returns the page token of this position, which must follow a row.
    pub fn token(&self) -> String {
        token_after(&serde_json::json!([self.last, self.repeats]).to_string())
    }

    /// Returns the condition for the rows at or after the last key.
    fn condition(&self) -> Option<String> {
        let mut parts = self.order.iter().zip(&self.last).rev();
        parts.try_fold("TRUE".to_owned(), |rest, (sort, value)| sort.condition(value, &rest))
    }
}

/// The rows that follow a cursor.
pub(crate) struct Rows<T> {
    pub entries: Vec<T>,
    /// The key of each entry.
    pub keys: Vec<Key>,
    pub has_more: bool,
}

impl<T> Rows<T> {
    /// Returns the entries and the next page token, given the cursor from which they were read.
    pub fn into_page(self, mut cursor: Cursor) -> (Vec<T>, String) {
        cursor.advance(self.keys);
        (self.entries, if self.has_more { cursor.token() } else { String::new() })
    }
}

impl Base {
    /// Reads up to `count` rows of an unsorted query that selects the cursor's columns.
    pub(crate) async fn rows_after<T>(
        &self,
        tenant: &Tenant,
        select: &str,
        cursor: &Cursor,
        count: usize,
        read: impl Fn(&Columns<'_>, usize) -> Result<T, Error>,
    ) -> Result<Rows<T>, Error> {
        let session = self.engine().session(tenant.id, None)?;
        rows_after(&session, select, cursor, count, read).await
    }
}

/// Like [`Base::rows_after`], in a session that the caller has opened.
pub(crate) async fn rows_after<T>(
    session: &QuerySession,
    select: &str,
    cursor: &Cursor,
    count: usize,
    read: impl Fn(&Columns<'_>, usize) -> Result<T, Error>,
) -> Result<Rows<T>, Error> {
    let mut repeats = usize::from(cursor.repeats);
    let sql = format!(
        "SELECT * FROM ({select}) AS listed WHERE {} ORDER BY {} LIMIT {}",
        cursor.condition().ok_or_else(|| invalid_token(&cursor.token()))?,
        Vec::from_iter(cursor.order.iter().map(|sort| sort.clause())).join(", "),
        repeats + count + 1
    );
    let batches = session.collect(&sql).await?;
    let mut rows = Rows { entries: Vec::new(), keys: Vec::new(), has_more: false };
    for batch in &batches {
        let columns = Columns(batch);
        for row in 0..batch.num_rows() {
            let values = cursor.order.iter().map(|sort| sort.value(&columns, row));
            let key = values.collect::<Result<Key, _>>()?;
            if repeats > 0 && key == cursor.last {
                repeats -= 1;
            } else if rows.entries.len() < count {
                rows.entries.push(read(&columns, row)?);
                rows.keys.push(key);
            } else {
                rows.has_more = true;
            }
        }
    }
    Ok(rows)
}
