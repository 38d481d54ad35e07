//! Bulk ingestion: one statement that creates or replaces a table, and fills it from Arrow.

use std::collections::BTreeSet;

use arrow::compute::concat_batches;
use arrow_array::{Array as _, ArrayRef, RecordBatch};
use arrow_schema::SchemaRef;
use futures::future::BoxFuture;
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_proto::{Error, ErrorCode, quote};
use parking_lot::Mutex;

use super::arrow_types::{Fitted, SentColumn, check_precision, fit};
use super::edit::Edit;
use super::execute::Execution;
use super::parse::{Write, WriteStatement};
use super::queries;
use crate::relations::scope::Scope;
use crate::relations::tables::Batches;
use crate::relations::tables::files::{batch_of, failed};
use crate::relations::views::invalid;
use crate::relations::views::names::{TEMPORARY, key};
use crate::statements::syntax::ViewName;

/// Rows that are decoded at a time. A small message can encode many values.
const SLICE_ROWS: usize = 8_192;
/// Smaller batches are combined, because each one that needs a cast or a default is planned.
const BATCH_BYTES: usize = 2 << 20;
const BATCH_SLICES: usize = 1_024;

/// The ingestion mode for a table that already exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IfExists {
    /// Fail without writing.
    Refuse,
    /// Append to the existing rows.
    Append,
    /// Replace the existing rows.
    Replace,
}

/// The target of a bulk ingestion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// The table.
    pub table: String,
    /// Whether to create the table if it is missing.
    pub create_if_missing: bool,
    /// The mode if the table exists.
    pub existing: IfExists,
}

pub(crate) struct Ingest {
    schema: Option<String>,
    to: Target,
    rows: Mutex<Option<Batches>>,
}

impl Ingest {
    pub(super) fn appends(&self) -> bool {
        self.to.existing == IfExists::Append
    }
}

impl WriteStatement {
    /// Returns a bulk ingestion. The first batch, which may be empty, determines the columns.
    /// Without a schema, the table is found or created through the search path.
    pub fn ingest(schema: Option<String>, to: Target, rows: Batches) -> Self {
        Self(Write::Ingest(Ingest { schema, to, rows: Mutex::new(Some(rows)) }))
    }
}

/// Returns the schema of the SQL table that an unqualified target names. A temporary table counts
/// only for an append, and only if there is no other, because the client did not ask for one.
pub(crate) fn find_target(scope: &Scope, to: &Target) -> Result<Option<String>, Error> {
    let listed = scope.session_settings.listed_schemas().filter(|schema| *schema != TEMPORARY);
    let temporary = (to.existing == IfExists::Append).then_some(TEMPORARY);
    for schema in listed.chain(["gold"]).chain(temporary) {
        if scope.view_named(Some(schema), &to.table)?.is_some_and(|(_, view)| view.is_table()) {
            return Ok(Some(schema.to_owned()));
        }
    }
    Ok(None)
}

fn in_column(name: &str) -> impl Fn(Error) -> Error + '_ {
    move |e| Error { message: format!("column {name}: {}", e.message), ..e }
}

fn qualified(schema: Option<&str>, table: &str) -> String {
    let parts: Vec<String> = schema.into_iter().chain([table]).map(quote::identifier).collect();
    parts.join(".")
}

impl Execution<'_> {
    /// The future is boxed because it runs other statements.
    pub(super) fn ingest<'a>(&'a mut self, ingest: &'a Ingest) -> BoxFuture<'a, Result<(), Error>> {
        Box::pin(async move {
            let to = &ingest.to;
            let rows = ingest.rows.lock().take();
            let mut rows = rows.ok_or_else(|| invalid("a bulk ingestion can run only once"))?;
            let first = rows.try_next().await?.filter(|first| first.num_columns() > 0);
            let first = first.ok_or_else(|| {
                invalid("no columns were sent; bulk ingestion requires at least one")
            })?;
            let columns = first.schema_ref().fields().iter().map(SentColumn::new);
            let columns = columns.collect::<Result<Vec<_>, _>>()?;

            let mut schema = match &ingest.schema {
                None => find_target(&self.reader.scope, to)?,
                named => named.clone(),
            };
            let old = schema
                .as_deref()
                .map(|schema| self.reader.scope.view_named(Some(schema), &to.table));
            let creates = match (old.transpose()?.flatten(), to.existing) {
                (None, _) => to.create_if_missing,
                (Some(_), IfExists::Append) => false,
                // `CREATE TABLE` reports the error.
                (Some(_), IfExists::Refuse) => true,
                (Some((key, _)), IfExists::Replace) => {
                    self.drop_replaced(key, &qualified(schema.as_deref(), &to.table)).await?;
                    true
                }
            };
            if creates {
                schema = Some(self.create_for(schema, to, &columns).await?);
            }
            let name =
                ViewName(vec![schema.unwrap_or_else(|| "gold".to_owned()), to.table.clone()]);
            let (key, table) = self.table(&name)?;
            let is_pending = table.rows().is_some();
            let rows_so_far = self.rows_of(&key, &table)?;
            let mut edit = self.edit(&key, table, rows_so_far)?;
            let mut feed = Feed::new(&mut edit, first.schema(), columns)?;
            feed.push(&first).await?;
            drop(first);
            while let Some(batch) = rows.try_next().await? {
                feed.push(&batch).await?;
            }
            feed.flush().await?;
            let changed = edit.finish().boxed().await?;
            let count = edit.count;
            drop(edit);
            self.count = count;
            if count > 0 || is_pending {
                self.put(key, changed);
            }
            Ok(())
        })
    }

    async fn run_sql(&mut self, sql: &str) -> Result<(), Error> {
        let statement = WriteStatement::parse(sql)?;
        let statement =
            statement.ok_or_else(|| invalid("the name of the table or a column is invalid"))?;
        self.run(&statement.0).boxed().await
    }

    /// Drops a table, but keeps the views that read it. The commit checks them against the new one.
    async fn drop_replaced(&mut self, key: String, name: &str) -> Result<(), Error> {
        let before = self.views.clone();
        let is_uncommitted = matches!(self.draft.edits.get(&key), Some((None, _)));
        let keys = BTreeSet::from([key.clone()]);
        let readers = &self.views.readers_of(&keys) - &keys;
        let readers: Vec<_> =
            readers.iter().filter_map(|key| self.views.all.remove_entry(key)).collect();
        self.run_sql(&format!("DROP TABLE {name}")).await?;
        self.views.all.extend(readers);
        self.settle_sequences(&before, false)?;
        self.draft.record(&before, &self.views);
        if is_uncommitted {
            // The end of the statement would otherwise take the dropped table for a committed one.
            self.draft.edits.insert(key, (None, None));
        }
        self.reader = self.reader.with_draft(self.views.clone())?;
        Ok(())
    }

    /// Creates a table with exactly these columns, and returns its schema.
    async fn create_for(
        &mut self,
        schema: Option<String>,
        to: &Target,
        columns: &[SentColumn],
    ) -> Result<String, Error> {
        let definition = |column: &SentColumn| {
            let of = column.sql_type().unwrap_or_else(|| "text".to_owned());
            let rule = if column.field.is_nullable() { "" } else { " NOT NULL" };
            format!("{} {of}{rule}", quote::identifier(column.field.name()))
        };
        let list = columns.iter().map(definition).collect::<Vec<_>>().join(", ");
        let table = match schema.as_deref() {
            Some(TEMPORARY) => format!("TEMPORARY TABLE {}", qualified(None, &to.table)),
            other => format!("TABLE {}", qualified(other, &to.table)),
        };
        self.run_sql(&format!("CREATE {table} ({list})")).await?;
        let created = self.reader.with_draft(self.views.clone())?;
        let schema =
            schema.or(find_target(&created.scope, to)?).unwrap_or_else(|| "gold".to_owned());

        // SQL has fewer types than Arrow.
        let key = key(Some(&schema), &to.table);
        let view = self.views.table(&key).cloned();
        let mut view = view.ok_or_else(|| invalid(format!("invalid table name {:?}", to.table)))?;
        let mut rows = self.rows_of(&key, &view)?;
        let mut fields = rows.fields(&view)?;
        for (at, (field, column)) in fields.iter_mut().zip(columns).enumerate() {
            if !field.data_type().equals_datatype(&column.stored) {
                field.set_data_type(column.stored.clone());
                view.columns[at].1 = column.stored.to_string();
            }
            if column.sql_type().is_none() {
                view.definition.types[at].clear();
            }
        }
        rows.layout.define(&fields);
        self.put(key, view.with_rows(rows));
        self.reader = self.reader.with_draft(self.views.clone())?;
        Ok(schema)
    }
}

/// Turns the batches of a client, which can have any size, into rows of a table.
struct Feed<'a, 'e> {
    edit: &'a mut Edit<'e>,
    schema: SchemaRef,
    columns: Vec<SentColumn>,
    names: Vec<String>,
    decoded: Vec<RecordBatch>,
    decoded_bytes: usize,
}

impl<'a, 'e> Feed<'a, 'e> {
    fn new(
        edit: &'a mut Edit<'e>,
        schema: SchemaRef,
        columns: Vec<SentColumn>,
    ) -> Result<Self, Error> {
        let names: Vec<String> = columns.iter().map(|column| column.field.name().clone()).collect();
        let is_other_table = names.iter().any(|name| edit.table.position(name).is_none());
        // ADBC specifies this code for a table that exists with other columns.
        let names = edit.table.targets(&names, names.len()).map_err(|e| match is_other_table {
            true => Error { code: ErrorCode::AlreadyExists, ..e },
            false => e,
        })?;
        Ok(Self { edit, schema, columns, names, decoded: Vec::new(), decoded_bytes: 0 })
    }

    async fn push(&mut self, batch: &RecordBatch) -> Result<(), Error> {
        if batch.schema_ref().fields() != self.schema.fields() {
            return Err(invalid("all batches of a request must have the same schema"));
        }
        for (name, values) in self.names.iter().zip(batch.columns()) {
            check_precision(values).map_err(in_column(name))?;
        }
        for start in (0..batch.num_rows()).step_by(SLICE_ROWS) {
            let count = SLICE_ROWS.min(batch.num_rows() - start);
            let mut all = Vec::new();
            for (column, values) in self.columns.iter().zip(batch.columns()) {
                let values = column.decode(&values.slice(start, count));
                let values = values.map_err(in_column(column.field.name()))?;
                self.decoded_bytes += values.to_data().get_slice_memory_size().map_err(failed)?;
                all.push(values);
            }
            self.decoded.push(batch_of(&self.names, all, count)?);
            if self.decoded_bytes >= BATCH_BYTES || self.decoded.len() >= BATCH_SLICES {
                self.flush().await?;
            }
        }
        Ok(())
    }

    async fn flush(&mut self) -> Result<(), Error> {
        let decoded = std::mem::take(&mut self.decoded);
        self.decoded_bytes = 0;
        let Some(first) = decoded.first() else { return Ok(()) };
        let rows = concat_batches(first.schema_ref(), &decoded).map_err(failed)?;
        drop(decoded);
        let mut all = Vec::new();
        for (name, values) in self.names.iter().zip(rows.columns()) {
            all.push(convert(self.edit, name, values.clone()).await.map_err(in_column(name))?);
        }
        let rows = batch_of(&self.names, all, rows.num_rows())?;
        self.edit.append(&self.names, rows, false).boxed().await
    }
}

async fn convert(edit: &mut Edit<'_>, column: &str, values: ArrayRef) -> Result<ArrayRef, Error> {
    let stored = edit.rows.layout.schema.field_with_name(column).map_err(failed)?.data_type();
    let values = match fit(values, stored, edit.table.cast_type(column).as_deref())? {
        Fitted::Stored(values) => return Ok(values),
        Fitted::Assigned(values) => values,
    };
    edit.require_places(column, &values)?;
    let cast = [edit.table.assigned(column, "c0")];
    let count = values.len();
    let computed =
        queries::compute(&edit.planner.scope, &cast, vec![values], count).boxed().await?;
    Ok(computed.column(0).clone())
}
