//! Runs a statement over Flight SQL and holds the first rows of its result as text.

pub(super) mod csv;
pub(super) mod grid;
pub(super) mod passport;
pub(super) mod script;

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;

use arrow::array::RecordBatch;
use arrow::datatypes::SchemaRef;
use futures::stream::{self, BoxStream};
use futures::{StreamExt as _, TryStreamExt as _};
pub(super) use lakewright_reports::rows::{Row, printable, text_rows as rows};

use self::passport::Passport;
use crate::web::{Context, Error, Flight, Markup, Result};

/// Maximum rows on a page.
pub(super) const MAX_ROWS: usize = 1_000;
/// A page takes no further row once its cells have this many bytes.
pub(super) const MAX_BYTES: usize = 16 << 20;
/// The bytes that a cell's markup is assumed to add.
pub(super) const CELL_BYTES: usize = 100;

/// A planned statement. It runs when `batches` is polled, and is cancelled when that is dropped.
pub(crate) struct Query {
    pub schema: SchemaRef,
    pub passport: Passport,
    pub batches: BoxStream<'static, Result<RecordBatch>>,
}

impl Query {
    pub async fn plan(mut session: Flight, sql: &str) -> Result<Self> {
        let info = session.execute(sql.to_owned(), None).await?;
        let passport = Passport::parse(&info.app_metadata)?;
        let tickets: Vec<_> = info.endpoint.iter().filter_map(|e| e.ticket.clone()).collect();
        let batches = stream::iter(tickets).then(move |ticket| {
            let mut session = session.clone();
            async move { session.do_get(ticket).await }
        });
        let batches = batches.try_flatten().map_err(Error::from).boxed();
        Ok(Self { schema: Arc::new(info.try_decode_schema()?), passport, batches })
    }

    /// Makes the page follow the tables that the statement reads.
    pub fn read_by(mut self, cx: &Context) -> Self {
        self.passport.read_by(cx);
        self
    }

    /// Reads at most `limit` rows.
    pub async fn fetch(self, limit: usize) -> Result<ResultSet> {
        let Self { schema, passport, mut batches } = self;
        let mut result = ResultSet { schema, passport, rows: Vec::new(), is_truncated: false };
        let mut bytes = 0;
        while let Some(batch) = batches.try_next().await? {
            for row in rows(&batch)? {
                if result.rows.len() == limit || bytes > MAX_BYTES {
                    result.is_truncated = true;
                    return Ok(result);
                }
                let row = row?;
                bytes +=
                    row.len() * CELL_BYTES + row.iter().flatten().map(String::len).sum::<usize>();
                result.rows.push(row);
            }
        }
        Ok(result)
    }
}

pub(crate) struct ResultSet {
    pub schema: SchemaRef,
    pub passport: Passport,
    pub rows: Vec<Row>,
    pub is_truncated: bool,
}

impl ResultSet {
    /// Keeps the rows that fit on a page.
    pub fn shorten(&mut self) {
        self.is_truncated |= self.rows.len() > MAX_ROWS;
        self.rows.truncate(MAX_ROWS);
    }

    /// Returns a row's value in the named column, or `None` if it is null or absent.
    pub fn get<'a>(&self, row: &'a [Option<String>], column: &str) -> Option<&'a str> {
        row.get(self.schema.index_of(column).ok()?)?.as_deref()
    }
}

/// Runs one query in a new session.
pub(super) async fn select(cx: &Context, sql: &str, limit: usize) -> Result<ResultSet> {
    Query::plan(cx.flight()?, sql).await?.read_by(cx).fetch(limit).await
}

/// Separates the error of a statement, which a page shows in place, from a lost login.
pub(super) fn in_place<T>(result: Result<T>) -> Result<(Option<T>, String)> {
    match result {
        Ok(value) => Ok((Some(value), String::new())),
        Err(e) if e.code == tonic::Code::Unauthenticated => Err(e),
        Err(e) => Ok((None, e.message)),
    }
}

/// Like [`in_place`], with the buttons of the error's remedies.
pub(super) fn with_remedies<T>(cx: &Context, result: Result<T>) -> Result<(Option<T>, Markup)> {
    let shown = result.as_ref().err().map(|error| cx.show_error(error));
    Ok((in_place(result)?.0, shown.unwrap_or_default()))
}

/// Returns two hashes that identify a row when its query runs again, in any order. The second
/// rounds floats, whose sums depend on the order of addition.
pub(super) fn fingerprint(schema: &SchemaRef, row: &[Option<String>]) -> [u64; 2] {
    let mut exact = DefaultHasher::new();
    let mut rounded = DefaultHasher::new();
    row.hash(&mut exact);
    for (field, value) in schema.fields().iter().zip(row) {
        let float = value.as_ref().filter(|_| field.data_type().is_floating());
        match float.and_then(|text| text.parse::<f64>().ok()) {
            Some(number) => format!("{number:.9e}").hash(&mut rounded),
            None => value.hash(&mut rounded),
        }
    }
    [exact.finish(), rounded.finish()]
}
