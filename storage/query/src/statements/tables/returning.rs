//! The rows that a statement returns.
//!
//! The statement copies each affected row to a temporary table, and does the same for the rows of
//! other relations that were joined to it. The list after `RETURNING` is then an ordinary query of
//! these tables, in the user's session.

use std::collections::BTreeSet;
use std::sync::Arc;

use arrow_array::{Array as _, ArrayRef, Int64Array, RecordBatch};
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_proto::{Error, ErrorCode, quote};
use lakewright_sql::compose;
use lakewright_sql::statement::Fragment;

use super::change::{Change, Main, TableChange};
use super::edit::Edit;
use super::execute::Execution;
use super::parse::{Write, WriteStatement};
use super::{queries, with};
use crate::planning::planner::Planner;
use crate::relations::access::denied;
use crate::relations::tables::SavedTable;
use crate::relations::tables::constraints::column_uses;
use crate::relations::tables::ctid::CTID;
use crate::relations::tables::definition::TableDefinition;
use crate::relations::tables::files::{batch_of, conform_in_order};
use crate::relations::tables::rows::Rows;
use crate::relations::tables::scan::ADDRESS;
use crate::relations::views::invalid;
use crate::statements::access::attribution;

/// The result is complete before the statement can commit, so it is held in memory.
const MAX_RESULT_BYTES: usize = 64 << 20;

/// The result of `RETURNING`, or of a query whose `WITH` clause changes rows.
#[derive(Clone, Debug)]
pub struct Returned {
    /// The columns, as the statement was described.
    pub schema: SchemaRef,
    /// The rows.
    pub batches: Vec<RecordBatch>,
}

impl Returned {
    pub(super) fn rows(&self) -> u64 {
        self.batches.iter().map(|rows| rows.num_rows() as u64).sum()
    }
}

impl WriteStatement {
    /// Returns whether the statement has a result.
    pub fn returns_rows(&self) -> bool {
        matches!(&self.0, Write::Change(change) if change.returns_rows())
    }
}

/// Returns a query that has the columns of a change's result, if it has one.
pub(super) fn described(change: &TableChange) -> Option<Fragment> {
    let table = format!("{} AS {}", change.quoted_name(), change.short_name());
    Some(compose!("SELECT {} FROM {}{}", change.returning.as_ref()?, table, change.other_tables()))
}

/// Does the same for a whole statement.
pub(super) fn described_statement(change: &Change) -> Option<Fragment> {
    let query = match &change.main {
        Main::Table(table_change) => described(table_change)?,
        Main::Query(sql) => sql.clone(),
    };
    Some(compose!("{} {}", change.with.clause(&with::described(&change.with)), query))
}

/// Returns the columns of a statement's result, if it has one.
pub(crate) async fn describe(
    planner: &Planner,
    statement: &WriteStatement,
) -> Result<Option<SchemaRef>, Error> {
    let Write::Change(change) = &statement.0 else { return Ok(None) };
    let Some(sql) = described_statement(change) else { return Ok(None) };
    planner.schema(&planner.plan_statement(&sql.to_sql()).await?).await.map(Some)
}

/// Runs the query of a statement's result, and adds what it reads to `sources`.
pub(super) async fn collect(
    reader: &Planner,
    query: &Fragment,
    sources: &mut BTreeSet<String>,
) -> Result<Returned, Error> {
    let sql = &query.to_sql();
    let planned = reader.plan_statement(sql).await?;
    sources.extend(attribution::relations_read(reader, sql, &planned).await?);
    let schema = reader.schema(&planned).await?;
    let mut batches = Vec::new();
    let mut bytes = 0;
    let mut result = reader.run(planned).await?;
    while let Some(rows) = result.try_next().await? {
        let sizes = rows.columns().iter().map(|column| column.to_data().get_slice_memory_size());
        bytes += sizes.flatten().sum::<usize>();
        if bytes > MAX_RESULT_BYTES {
            let message = format!(
                "the statement returns more than {MAX_RESULT_BYTES} bytes; return fewer columns, \
                 or store them with CREATE TABLE ... AS WITH"
            );
            return Err(Error::new(ErrorCode::ResourceExhausted, message));
        }
        batches.push(conform_in_order(&rows, &schema)?);
    }
    Ok(Returned { schema, batches })
}

/// Gives a result the types of its description. Numbers keep their scale, which a statement can
/// have increased.
pub(super) fn as_described(result: &Returned, described: &Schema) -> Result<Returned, Error> {
    let fields =
        result.schema.fields().iter().zip(described.fields()).map(|(actual, described)| {
            let keeps_scale = actual.data_type().is_decimal() && described.data_type().is_decimal();
            Arc::clone(if keeps_scale { actual } else { described })
        });
    let schema = Arc::new(Schema::new(fields.collect::<Vec<_>>()));
    let batches = result.batches.iter().map(|rows| conform_in_order(rows, &schema));
    Ok(Returned { batches: batches.collect::<Result<_, _>>()?, schema })
}

/// A relation whose columns `RETURNING` reads.
pub(super) struct Shown {
    /// Its name in the statement, in SQL.
    alias: String,
    /// A table without rows that has those columns.
    columns: SavedTable,
    /// A query from which their values come. It is `None` for the changed table.
    origin: Option<Fragment>,
}

impl Shown {
    fn values(&self) -> Vec<String> {
        let value = |name: &String| format!("{}.{}", self.alias, quote::identifier(name));
        self.columns.column_names().iter().map(value).collect()
    }
}

/// Returns the values of other relations that a step must add to each row.
pub(super) fn carried(all: &[Shown]) -> Vec<String> {
    all.iter().skip(1).flat_map(Shown::values).collect()
}

/// Collects the affected rows. Those that belong together have the same [`ADDRESS`].
pub(crate) struct Holder<'a> {
    /// The copies of each [`Shown`] relation.
    tables: Vec<Edit<'a>>,
    count: i64,
}

impl Holder<'_> {
    /// Adds rows of the changed table. After the values of the other relations, `carried` can have
    /// numbers that order the rows.
    pub async fn add(
        &mut self,
        table_rows: &RecordBatch,
        carried: &[ArrayRef],
    ) -> Result<(), Error> {
        let count = table_rows.num_rows();
        let mut carried = carried.iter().cloned();
        let mut all = Vec::new();
        for (at, edit) in self.tables.iter().enumerate() {
            let names = edit.table.columns.iter().filter(|(name, _)| name != ADDRESS);
            let values = names.filter_map(|(name, _)| match at {
                0 => table_rows.column_by_name(name).cloned(),
                _ => carried.next(),
            });
            all.push(values.collect::<Vec<_>>());
        }
        let numbers = self.count..self.count + count as i64;
        self.count = numbers.end;
        let order =
            carried.next().unwrap_or_else(|| Arc::new(Int64Array::from_iter_values(numbers)));
        for (edit, mut values) in self.tables.iter_mut().zip(all) {
            values.push(Arc::clone(&order));
            edit.write(batch_of(&edit.table.column_names(), values, count)?).boxed().await?;
        }
        Ok(())
    }

    /// Returns the tables. Rows that will be stored need their origin, because masks follow it.
    pub(super) async fn finish(
        self,
        shown: &[Shown],
        stored_from: Option<(&str, &SavedTable)>,
    ) -> Result<Vec<SavedTable>, Error> {
        let mut all = Vec::new();
        for (mut edit, relation) in self.tables.into_iter().zip(shown) {
            if let Some((key, changed)) = stored_from {
                let sql = match &relation.origin {
                    Some(sql) => sql.clone(),
                    None => {
                        let name = queries::show(&mut edit.planner, key, changed.clone())?;
                        let values = relation.values().join(", ");
                        format!("SELECT {values} FROM {name} AS {}", relation.alias).into()
                    }
                };
                edit.plan(&sql, &relation.columns.column_names()).boxed().await?;
            }
            all.push(edit.finish().boxed().await?);
        }
        Ok(all)
    }
}

/// Returns the query of the result, given the names of the holder's tables.
pub(super) fn query(
    list: &Fragment,
    shown: &[Shown],
    names: &[String],
    is_ordered: bool,
) -> Fragment {
    let first =
        shown.first().map(|relation| format!("{}.{ADDRESS}", relation.alias)).unwrap_or_default();
    let items =
        shown.iter().zip(names).enumerate().map(|(at, (Shown { alias, .. }, name))| match at {
            0 => format!("{name} AS {alias}"),
            _ => format!(" JOIN {name} AS {alias} ON {alias}.{ADDRESS} = {first}"),
        });
    let order = if is_ordered { format!(" ORDER BY {first}") } else { String::new() };
    compose!("SELECT {} FROM {}{}", list, items.collect::<String>(), order)
}

impl Execution<'_> {
    /// Returns the relations that `RETURNING` reads, starting with the changed table.
    pub(super) async fn shown(
        &mut self,
        change: &TableChange,
        with: &Fragment,
        table: SavedTable,
    ) -> Result<Vec<Shown>, Error> {
        let Some(list) = change.returning.as_ref().map(Fragment::text) else {
            return Ok(Vec::new());
        };
        // No mask or policy applies to those who may write tables, nor to the copied rows.
        if self.reader.scope.access.rights.is_some() {
            return Err(denied("RETURNING", "it requires unrestricted access to the table"));
        }
        let uses = column_uses(&list);
        let is_used = |column: &str| uses.iter().any(|(name, _)| name == column);
        if is_used(CTID) && table.position(CTID).is_none() {
            return Err(invalid("RETURNING ctid is not supported, because a commit can change it"));
        }
        let mut all = vec![Shown { alias: change.short_name(), columns: table, origin: None }];
        let Some(from) = change.others() else { return Ok(all) };
        for alias in &from.names {
            let select = |list: String| compose!("{} SELECT {} FROM {}", with, list, &from.tables);
            let all_columns = select(format!("{alias}.*")).to_sql();
            let mut names = self.reader.plan_statement(&all_columns).await?.column_names();
            let is_whole = list.contains('*')
                || uses.iter().any(|(name, range)| {
                    quote::identifier(name) == *alias && !list[range.end..].starts_with('.')
                });
            names.retain(|name| is_whole || is_used(name));
            if names.is_empty() {
                continue;
            }
            let values = names.iter().map(|name| format!("{alias}.{}", quote::identifier(name)));
            let origin = select(values.collect::<Vec<_>>().join(", "));
            let columns = self.scratch(origin.printed(), false).await?;
            all.push(Shown { alias: alias.clone(), columns, origin: Some(origin) });
        }
        Ok(all)
    }

    /// Returns a holder for these relations, unless there are none.
    pub(super) fn holder(&self, shown: &[Shown]) -> Result<Option<Holder<'_>>, Error> {
        let mut tables = Vec::new();
        for Shown { columns, .. } in shown {
            let mut fields = columns.rows().map_or(Ok(Vec::new()), |rows| rows.fields(columns))?;
            fields.push(Field::new(ADDRESS, DataType::Int64, true));
            let (key, mut view) = queries::temporary("returned", columns.clone());
            view.definition = TableDefinition::default();
            view.columns.push((ADDRESS.to_owned(), DataType::Int64.to_string()));
            let rows = Rows::empty(&self.reader.scope, self.host, &key, &fields)?;
            tables.push(self.edit(&key, view.with_rows(rows.clone()), rows)?);
        }
        Ok((!tables.is_empty()).then_some(Holder { tables, count: 0 }))
    }
}
