//! Sends all rows of a result as a CSV or Excel file.

use std::collections::{BTreeMap, BTreeSet};

use arrow::array::{BooleanArray, RecordBatch, StringArray};
use arrow::compute::{cast, filter_record_batch};
use arrow::datatypes::{DataType, Schema, SchemaRef};
use axum::body::Body;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::IntoResponse as _;
use futures::stream::{self, BoxStream};
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_metrics::question::{Bound, Dates};
use lakewright_reports::workbook::{
    Book, SheetCell, XLSX, cell, excel_pattern, file_name, number_format,
};
use serde::Deserialize;

use super::ask::{Answered, bind, parse, request};
use super::result::csv::to_csv;
use super::result::passport::{HIDDEN, Passport};
use super::result::script::Script;
use super::result::{MAX_ROWS, Query, ResultSet, rows};
use crate::web::{Context, Error, Form, Response, Result};

type Batches = BoxStream<'static, Result<RecordBatch>>;

/// The rows that a filter has left on a page that has the whole result.
#[derive(Deserialize)]
struct Remaining {
    count: usize,
    /// The values of each column that match the filter. A row remains if it has any of them.
    values: BTreeMap<String, BTreeSet<Option<String>>>,
}

impl Remaining {
    async fn select(self, mut batches: Batches) -> Result<Batches> {
        let mut kept = Vec::new();
        let mut count = 0;
        while let Some(batch) = batches.try_next().await?.filter(|_| count <= MAX_ROWS) {
            let matching = Vec::from_iter(
                batch.schema_ref().fields().iter().map(|f| self.values.get(f.name())),
            );
            let mut remains = Vec::new();
            for row in rows(&batch)? {
                remains.push(
                    row?.iter()
                        .zip(&matching)
                        .any(|(cell, all)| all.is_some_and(|all| all.contains(cell))),
                );
            }
            let remaining = filter_record_batch(&batch, &BooleanArray::from(remains))?;
            count += remaining.num_rows();
            kept.push(Ok(remaining));
        }
        if count != self.count {
            return Err(Error::invalid(
                "the filtered rows have changed; reload the page, or clear the filter",
            ));
        }
        Ok(stream::iter(kept).boxed())
    }
}

/// What a download contains.
struct Subject {
    ask: Option<Bound>,
    /// The page's filter on the rows in words, or empty.
    filter: String,
    passport: Passport,
}

impl Subject {
    /// Programs read CSV too, so only its name can show a filter or a caveat.
    fn file_name(&self, title: &str, is_exact: bool) -> String {
        let part = self.ask.as_ref().filter(|Bound { question, .. }| {
            question.dates != Dates::default()
                || question.filters.len() + question.conditions.len() + question.known_at.len() > 0
        });
        let table = self.passport.tables.first().map(|table| table.name()).unwrap_or_default();
        let mut name = file_name(part.map(Bound::words).as_deref().unwrap_or(title), &table);
        for (mark, applies) in [
            ("-filtered", part.is_some() || !self.filter.is_empty()),
            ("-rows-omitted", !self.passport.omissions.is_empty()),
            ("-source-failing", self.passport.sources.iter().any(|source| source.failing)),
            ("-masked", !self.passport.masked.is_empty()),
        ] {
            name.extend((applies && !is_exact).then_some(mark));
        }
        name
    }

    /// Returns the heading and the number format of a column.
    fn column(&self, name: &str, of: &DataType) -> (String, String) {
        let Some(field) = self.ask.as_ref().map(|ask| ask.outline.field(name)) else {
            return (name.to_owned(), number_format(of));
        };
        let format = field.format.and_then(|format| excel_pattern(&format.to_string(), of));
        (field.label, format.unwrap_or_else(|| number_format(of)))
    }

    /// Returns the question, the filter, the caveats and the freshness.
    fn about(&self) -> Vec<String> {
        let mut lines = Vec::from_iter(self.ask.as_ref().map(Bound::words));
        lines.extend((!self.filter.is_empty()).then(|| self.filter.clone()));
        lines.extend_from_slice(&self.passport.notices);
        lines.extend(self.passport.omissions.iter().map(|omitted| omitted.text.clone()));
        if self.ask.is_some() {
            lines
                .extend(self.passport.overall().current_at().map(|at| format!("Fresh as of {at}")));
        }
        lines
    }
}

/// Sends the rows of the query `q`. If it answers a `question`, that describes them.
pub(super) async fn download(cx: Context, form: Form) -> Result<Response> {
    let Query { schema, mut passport, mut batches } =
        Script::parse(&super::sql::text(&form))?.export(&cx).await?;
    let ask = match form.get("question") {
        "" => None,
        address => Some(bind(&cx, parse(address)?).await?),
    };
    if let Some(ask) = &ask {
        let Answered { result, notes } = Box::pin(request(&cx, ask)).await?;
        if notes.has_closed_totals {
            batches = stream::iter([to_batch(&schema, &result)]).boxed();
        }
        passport.notices.extend(notes.notices);
        passport.omissions = result.passport.omissions;
    }
    if !form.get("remaining").is_empty() {
        let remaining: Remaining = serde_json::from_str(form.get("remaining"))
            .map_err(|e| Error::invalid(format!("invalid filter: {e}")))?;
        batches = remaining.select(batches).await?;
    }
    let subject = Subject { ask, filter: form.get("filter").to_owned(), passport };
    let format = form.get("format");
    let is_spreadsheet = format != "exact";
    // In a spreadsheet, the unmapped fields come last.
    let mut order = Vec::from_iter(0..schema.fields().len());
    order.sort_by_key(|at| is_spreadsheet && schema.field(*at).name() == "_extra");
    let schema = schema.project(&order)?;
    let mut batches =
        batches.map(move |batch| -> Result<_> { Ok(batch?.project(&order)?) }).boxed();
    let first =
        batches.try_next().await?.unwrap_or_else(|| RecordBatch::new_empty(schema.clone().into()));
    let (kind, extension, body) = match format {
        "xlsx" => (
            XLSX,
            "xlsx",
            workbook(&schema, &subject, stream::iter([Ok(first)]).chain(batches).boxed()).await?,
        ),
        _ => (
            "text/csv; charset=utf-8",
            "csv",
            csv(&first, batches, format != "exact", is_spreadsheet)?,
        ),
    };
    let name = subject.file_name(form.get("name"), format == "exact");
    let disposition = format!("attachment; filename=\"{name}.{extension}\"");
    Ok(([(CONTENT_TYPE, kind.to_owned()), (CONTENT_DISPOSITION, disposition)], body)
        .into_response())
}

/// Gives rows of text the types of a schema again.
fn to_batch(schema: &SchemaRef, result: &ResultSet) -> Result<RecordBatch> {
    let mut columns = Vec::new();
    for field in schema.fields() {
        let texts =
            StringArray::from_iter(result.rows.iter().map(|row| result.get(row, field.name())));
        columns.push(cast(&texts, field.data_type())?);
    }
    // A closed figure can be null where a count never is.
    let fields = schema.fields().iter().map(|field| field.as_ref().clone().with_nullable(true));
    Ok(RecordBatch::try_new(Schema::new(Vec::from_iter(fields)).into(), columns)?)
}

/// A later error aborts the response, so a partial file never looks complete.
fn csv(first: &RecordBatch, rest: Batches, is_safe: bool, has_mark: bool) -> Result<Body> {
    // Without a byte order mark, Excel assumes a legacy encoding.
    let mut start = Vec::from(if has_mark { "\u{feff}" } else { "" });
    start.extend(to_csv(first, true, is_safe)?);
    let rest = rest.map(move |batch| -> Result<Vec<u8>> { Ok(to_csv(&batch?, false, is_safe)?) });
    let chunks = stream::iter([Ok(start)]).chain(rest);
    Ok(Body::from_stream(chunks.map_err(|e| std::io::Error::other(e.message))))
}

async fn workbook(schema: &Schema, subject: &Subject, mut batches: Batches) -> Result<Body> {
    let mut book = Book::start().await?;
    let columns =
        Vec::from_iter(schema.fields().iter().map(|f| subject.column(f.name(), f.data_type())));
    book.add_sheet("", columns);
    let masked = &subject.passport.masked;
    while let Some(batch) = batches.try_next().await? {
        for row in rows(&batch)? {
            let cells = row?.into_iter().zip(schema.fields());
            book.add_row(cells.map(|(text, field)| match text {
                None if masked.contains(field.name()) => SheetCell::Text(HIDDEN.to_owned()),
                text => cell(text, field.data_type()),
            }))?;
        }
    }
    Ok(book.encode(subject.about()).await?.into())
}
