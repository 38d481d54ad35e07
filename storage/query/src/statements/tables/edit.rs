//! Collects the rows that one statement adds to a table and deletes from it.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use arrow::compute::{concat_batches, filter_record_batch};
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{
    Array as _, ArrayRef, BooleanArray, Date32Array, Int64Array, RecordBatch,
    TimestampMicrosecondArray,
};
use arrow_schema::DataType;
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_proto::Error;
use lakewright_sql::statement::Fragment;
use roaring::RoaringTreemap;

use super::actions::KeyLog;
use super::columns::{numbered, output};
use super::output::Output;
use super::queries::{self, Query};
use super::returning::Holder;
use super::steps::{Kind, Step};
use super::{constraints, lineage, sequences};
use crate::planning::planner::Planner;
use crate::relations::marts::Part;
use crate::relations::tables::SavedTable;
use crate::relations::tables::files::{
    PLAIN_SCALE, batch_of, conform, failed, strict_cast, widest,
};
use crate::relations::tables::origins::Supply;
use crate::relations::tables::rows::{Rows, digests};
use crate::relations::tables::scan::ADDRESS;
use crate::relations::views::{DAY_COLUMN, SavedRelation, invalid};
use crate::statements::access::attribution;
use crate::statements::views::edit::Author;

/// The memory for a table's uncommitted rows. More are written to a file.
const BUFFER_BYTES: usize = 2 << 20;
/// Buffered batches beyond this number are combined.
const BUFFER_BATCHES: usize = 16;

pub(crate) struct Edit<'a> {
    /// The user's session, which resolves names.
    reader: &'a Planner,
    by: &'a Author,
    /// Reads all tables as they were before the statement.
    pub planner: Planner,
    key: String,
    pub table: SavedTable,
    pub rows: Rows,
    /// The rows of this statement.
    added: Rows,
    output: Option<Output>,
    /// The addresses of the rows that the statement has deleted.
    pub deleted: RoaringTreemap,
    /// Receives the affected rows, for `RETURNING`.
    pub returned: Option<Holder<'a>>,
    /// Receives the keys that the statement deletes or changes, for the actions of foreign keys.
    pub key_log: Option<Box<KeyLog<'a>>>,
    /// The rows that the statement has affected.
    pub count: u64,
    /// The relations that it has read, for the access log.
    pub sources: BTreeSet<String>,
}

/// Rows that a statement affects.
struct Affected {
    table_rows: RecordBatch,
    /// The further values that `RETURNING` needs.
    carried: RecordBatch,
}

impl Affected {
    fn filter(&self, kept: Vec<bool>) -> Result<Self, Error> {
        let kept = BooleanArray::from(kept);
        let [table_rows, carried] = [&self.table_rows, &self.carried]
            .map(|rows| filter_record_batch(rows, &kept).map_err(failed));
        Ok(Self { table_rows: table_rows?, carried: carried? })
    }
}

fn is_full(buffer: &[RecordBatch]) -> bool {
    buffer.iter().map(RecordBatch::get_array_memory_size).sum::<usize>() > BUFFER_BYTES
}

/// Returns the decimal places that a number needs, or `None` if it is zero or invalid.
fn places(number: &str) -> Option<i64> {
    let (digits, exponent) = number.split_once(['e', 'E']).unwrap_or((number, "0"));
    let last = digits.rfind(|c: char| matches!(c, '1'..='9'))? as i64;
    let point = digits.find('.').unwrap_or(digits.len()) as i64;
    (last - point + i64::from(last < point)).checked_sub(exponent.parse().ok()?)
}

fn too_many_places(column: &str) -> Error {
    invalid(format!(
        "a value for column {column} is out of range, because a numeric without a scale stores \
         {PLAIN_SCALE} decimal places; round the value, or declare a type such as numeric(38, 30)"
    ))
}

impl<'a> Edit<'a> {
    pub fn new(
        (reader, by): (&'a Planner, &'a Author),
        planner: Planner,
        (key, table): (&str, SavedTable),
        rows: Rows,
    ) -> Self {
        let added = rows.emptied();
        let key = key.to_owned();
        let (deleted, sources) = Default::default();
        Self {
            reader,
            by,
            planner,
            key,
            table,
            rows,
            added,
            output: None,
            deleted,
            returned: None,
            key_log: None,
            count: 0,
            sources,
        }
    }

    /// Fails if a column without a declared scale would round one of these numbers.
    pub fn require_places(&self, column: &str, texts: &ArrayRef) -> Result<(), Error> {
        let is_plain = self.table.cast_type(column).is_some_and(|of| {
            ["numeric", "decimal"].iter().any(|name| of.eq_ignore_ascii_case(name))
        });
        let Some(texts) = texts.as_string_opt::<i32>().filter(|_| is_plain) else { return Ok(()) };
        if texts.iter().flatten().any(|text| places(text.trim()) > Some(i64::from(PLAIN_SCALE))) {
            return Err(too_many_places(column));
        }
        Ok(())
    }

    /// Gives the table's rows addresses, by which the statement can delete them. Its queries read
    /// `before`, which lacks the changes of its earlier parts.
    pub async fn address_rows(&mut self, mut before: Rows) -> Result<(), Error> {
        if self.table.position(ADDRESS).is_some() {
            return Err(invalid(format!(
                "{ADDRESS} is a system column; rename that of {}",
                self.key
            )));
        }
        let mut parts = before.parts(&self.planner.scope).await?;
        before.addressed = Some(parts.clone());
        let later = self.rows.files.iter().skip(before.files.len());
        parts.extend(later.map(|(staged, _)| Part::whole(&staged.file)));
        self.rows.addressed = Some(parts);
        queries::show(&mut self.planner, &self.key, self.table.with_rows(before)).map(drop)
    }

    /// Plans a query, and records that its first columns supply values to `columns`.
    pub async fn plan(
        &mut self,
        sql: impl Into<Fragment>,
        columns: &[String],
    ) -> Result<Query, Error> {
        let sql = sql.into().to_sql();
        let sql = queries::resolved(self.reader, sql, self.by).boxed().await?;
        let query =
            queries::plan_stored(&self.planner, self.rows.host.as_ref(), &sql).boxed().await?;
        if !query.planned.reads_nothing()? {
            self.sources
                .extend(attribution::relations_read(&query.planner, &sql, &query.planned).await?);
        }
        lineage::trace(&mut self.rows.lineage, &query, columns).boxed().await?;
        Ok(query)
    }

    /// Plans and runs a step.
    pub async fn run(&mut self, step: &Step) -> Result<(), Error> {
        let columns = step.columns.as_slice();
        let supplied = if step.kind == Kind::Delete { &[] } else { columns };
        let query = self.plan(&step.sql, supplied).await?;
        if let Some(sql) = &step.origin {
            // The table stores this query as the origin of its rows.
            let sql = queries::qualified(self.reader, &sql.printed(), self.by).boxed().await?;
            let names = columns.iter().cloned().zip((0..columns.len()).map(output)).collect();
            lineage::remember(&mut self.rows.lineage, &self.planner, &self.key, sql, names)
                .boxed()
                .await?;
        }
        if step.kind == Kind::Update {
            self.rows.lineage.supply = self.rows.lineage.supply.max(Supply::Updated);
        }
        let mut keys = vec![HashSet::new(); step.keys.len()];
        let mut result = query.planner.run(query.planned).await?;
        while let Some(batch) = result.try_next().await? {
            let (values, rest) = batch.columns().split_at(columns.len());
            let (own_keys, rest) = rest.split_at(step.keys.iter().sum());
            let (stored, rest) = rest.split_at(step.stored.len());
            let is_new: Vec<bool> = match rest.last().filter(|_| step.kind != Kind::Insert) {
                Some(addresses) => {
                    let addresses = strict_cast(addresses, &DataType::Int64)?;
                    let addresses = addresses.as_primitive::<Int64Type>().values();
                    addresses.iter().map(|address| self.deleted.insert(*address as u64)).collect()
                }
                None => first_of_keys(own_keys, &step.keys, &mut keys, batch.num_rows())?,
            };
            if step.is_strict && is_new.contains(&false) {
                return Err(invalid(format!(
                    "the statement cannot affect a row of {} a second time; more than one row of its \
                     source matches",
                    self.key
                )));
            }
            let mut values = values.to_vec();
            for (at, stored) in step.stored.iter().zip(stored) {
                values[*at] = Arc::clone(stored);
            }
            let count = batch.num_rows();
            let carried = rest[..step.carried].to_vec();
            let rows = Affected {
                table_rows: batch_of(columns, values, count)?,
                carried: batch_of(&numbered(step.carried), carried, count)?,
            };
            if let Some(log) = self.key_log.as_mut().filter(|_| step.watched > 0) {
                let old = rest[step.carried..][..step.watched].to_vec();
                let carried = batch_of(&numbered(step.watched), old, count)?;
                let keys = Affected { table_rows: rows.table_rows.clone(), carried }
                    .filter(is_new.clone())?;
                log.add(step.kind, &keys.carried, &keys.table_rows).boxed().await?;
            }
            self.apply(step.kind, rows.filter(is_new)?).boxed().await?;
        }
        Ok(())
    }

    /// Adds the result of a query.
    pub async fn fill(&mut self, query: Query, names: &[String]) -> Result<(), Error> {
        let mut result = query.planner.run(query.planned).await?;
        while let Some(batch) = result.try_next().await? {
            self.write(batch_of(names, batch.columns().to_vec(), batch.num_rows())?).await?;
        }
        Ok(())
    }

    /// Adds rows that a client sent. Omitted columns get their defaults.
    pub async fn append(
        &mut self,
        names: &[String],
        rows: RecordBatch,
        casts: bool,
    ) -> Result<(), Error> {
        self.rows.lineage.supply = Supply::Mixed;
        let mut names = names.to_vec();
        let mut all = rows.columns().to_vec();
        let mut positions = Vec::new();
        let mut values = Vec::new();
        for (at, name) in names.iter().enumerate().filter(|_| casts) {
            self.require_places(name, &all[at])?;
            let stored = self.rows.layout.schema.field_with_name(name).map_err(failed)?.data_type();
            let is_text =
                self.table.cast_type(name).is_some_and(|of| of.eq_ignore_ascii_case("text"));
            if stored != all[at].data_type() || !(is_text || stored.is_numeric()) {
                positions.push(at);
                values.push(self.table.assigned(name, &format!("c{at}")));
            }
        }
        for name in self.table.defaulted(&names, false) {
            values.push(self.table.assigned(&name, "DEFAULT"));
            names.push(name);
        }
        if !values.is_empty() && rows.num_rows() > 0 {
            let computed =
                queries::compute(&self.planner.scope, &values, all.clone(), rows.num_rows())
                    .boxed()
                    .await?;
            let (cast, defaults) = computed.columns().split_at(positions.len());
            for (at, values) in positions.into_iter().zip(cast) {
                all[at] = Arc::clone(values);
            }
            all.extend_from_slice(defaults);
        }
        let table_rows = batch_of(&names, all, rows.num_rows())?;
        let carried = rows.project(&[]);
        self.apply(Kind::Insert, Affected { table_rows, carried: carried.map_err(failed)? })
            .boxed()
            .await
    }

    /// Counts the rows, and stores them unless they are deleted. An insert skips erased people.
    async fn apply(&mut self, kind: Kind, mut rows: Affected) -> Result<(), Error> {
        if kind == Kind::Delete {
            self.count += rows.table_rows.num_rows() as u64;
        } else {
            self.check_documents(&rows.table_rows)?;
            if let Some(erased) =
                self.rows.host.erased(self.planner.scope.tenant, &rows.table_rows)?
            {
                if kind == Kind::Update && erased.contains(&true) {
                    return Err(invalid(format!(
                        "an updated row of {} would identify an erased person",
                        self.key
                    )));
                }
                rows = rows.filter(erased.iter().map(|is_erased| !is_erased).collect())?;
            }
            rows.table_rows = self.write(rows.table_rows).await?;
        }
        match self.returned.as_mut().filter(|_| rows.table_rows.num_rows() > 0) {
            Some(holder) => holder.add(&rows.table_rows, rows.carried.columns()).boxed().await,
            None => Ok(()),
        }
    }

    /// A cast accepts any text as JSON, which would make later queries fail.
    fn check_documents(&self, rows: &RecordBatch) -> Result<(), Error> {
        for (name, _) in self.table.type_names.iter().filter(|(_, of)| of.starts_with("json")) {
            let Some(values) =
                rows.column_by_name(name).filter(|column| column.data_type().is_string())
            else {
                continue;
            };
            let texts = strict_cast(values, &DataType::Utf8)?;
            for text in texts.as_string::<i32>().iter().flatten() {
                serde_json::from_str::<serde::de::IgnoredAny>(text).map_err(|e| {
                    invalid(format!("invalid input syntax for type json in {name}: {e}"))
                })?;
            }
        }
        Ok(())
    }

    /// Adds rows, and returns them as they are stored.
    pub async fn write(&mut self, rows: RecordBatch) -> Result<RecordBatch, Error> {
        let count = rows.num_rows();
        if count == 0 {
            return Ok(rows);
        }
        let rows = sequences::fill(&self.planner.scope, &self.table, rows).boxed().await?;
        self.widen(&rows).boxed().await?;
        let scope = &self.planner.scope;
        let layout = &self.rows.layout;
        let table = &self.table;
        let rows = conform(&rows, &layout.schema, |name| {
            let values: ArrayRef = match name {
                "_built_at" => Arc::new(
                    TimestampMicrosecondArray::from_value(scope.overlay.now_us, count)
                        .with_timezone("UTC"),
                ),
                "_snapshot" => Arc::new(Int64Array::from_value(scope.version as i64, count)),
                DAY_COLUMN if !table.has_own_day() => {
                    Arc::new(Date32Array::from_value(layout.date as i32, count))
                }
                _ => return None,
            };
            Some(values)
        })?;
        self.count += count as u64;
        self.added.buffer.push(rows.clone());
        if self.output.is_some() || is_full(&self.added.buffer) {
            self.flush().boxed().await?;
        }
        Ok(rows)
    }

    /// Widens the columns without a declared scale whose storage would change one of these values.
    async fn widen(&mut self, rows: &RecordBatch) -> Result<(), Error> {
        let mut fields = self.rows.fields(&self.table)?;
        let mut is_changed = false;
        for (field, (_, listed)) in fields.iter_mut().zip(&mut self.table.columns) {
            let stored = field.data_type();
            let wide = widest(field.data_type());
            let values = rows.column_by_name(field.name()).filter(|values| {
                (wide != *stored || wide.is_decimal())
                    && values.data_type() != stored
                    && values.logical_null_count() < values.len()
            });
            let Some(values) = values else { continue };
            let fits = |of: &DataType| {
                let back = strict_cast(values, of)
                    .and_then(|converted| strict_cast(&converted, values.data_type()));
                back.is_ok_and(|back| back.to_data() == values.to_data())
            };
            if fits(stored) {
                continue;
            }
            if wide.is_decimal() && strict_cast(values, &wide).is_ok() && !fits(&wide) {
                return Err(too_many_places(field.name()));
            }
            if wide != *stored {
                *listed = widest(&listed.parse().unwrap_or_else(|_| wide.clone())).to_string();
                field.set_data_type(wide);
                is_changed = true;
            }
        }
        if is_changed {
            self.close().await?;
            self.rows.layout.define(&fields);
        }
        Ok(())
    }

    async fn flush(&mut self) -> Result<(), Error> {
        let mut output = match self.output.take() {
            Some(output) => output,
            None => Output::after(&self.planner, &self.table, &self.rows, &self.added)?,
        };
        for rows in std::mem::take(&mut self.added.buffer) {
            output = output.write(&self.planner, rows).await?;
        }
        self.output = Some(output);
        Ok(())
    }

    async fn close(&mut self) -> Result<(), Error> {
        if let Some(output) = self.output.take() {
            let is_whole = self.rows.base.is_none()
                && self.rows.files.len() + self.rows.buffer.len() + self.added.files.len() == 0
                && !self.table.is_temporary();
            let file = output.finish(&self.planner, self.rows.host.as_ref(), is_whole).await?;
            self.added.files.push((Arc::new(file), RoaringTreemap::new()));
        }
        Ok(())
    }

    async fn take_added(&mut self) -> Result<Rows, Error> {
        self.close().boxed().await?;
        let mut rows = self.rows.emptied();
        rows.lineage = self.rows.lineage.clone();
        rows.files = std::mem::take(&mut self.added.files);
        rows.hold(&std::mem::take(&mut self.added.buffer));
        Ok(rows)
    }

    /// Moves the new rows to a table of their own, and returns its name and the rows.
    pub async fn propose(&mut self) -> Result<(String, Rows), Error> {
        let mut rows = self.take_added().await?;
        rows.addressed = Some(rows.parts(&self.planner.scope).await?);
        self.count = 0;
        // The statement's query returns more rows than it inserts.
        self.rows.lineage.writes += 1;
        let proposed = self.table.with_rows(rows.clone());
        Ok((queries::show_as(&mut self.planner, "proposed", proposed)?, rows))
    }

    /// Returns the changed table. Fails if a new row violates a constraint.
    pub async fn finish(&mut self) -> Result<SavedTable, Error> {
        // Constraints apply to the values as they are stored.
        self.planner.scope.views.converts_dates = false;
        self.rows.delete(&self.deleted)?;
        self.rows.lineage.writes += 1;
        let added = self.take_added().await?;
        self.rows.hold(&added.buffer);
        self.rows.files.extend_from_slice(&added.files);
        if self.rows.buffer.len() > BUFFER_BATCHES {
            let schema = &self.rows.layout.schema;
            let all = self.rows.buffer.iter().map(|rows| conform(rows, schema, |_| None));
            let all = all.collect::<Result<Vec<_>, _>>()?;
            self.rows.buffer = vec![concat_batches(schema, &all).map_err(failed)?];
        }
        if is_full(&self.rows.buffer) {
            self.added.buffer = std::mem::take(&mut self.rows.buffer);
            self.flush().boxed().await?;
            self.close().boxed().await?;
            if let Some((staged, _)) = self.added.files.last() {
                self.rows.counted.flush(staged.file.id);
            }
            self.rows.files.append(&mut self.added.files);
        }
        if added.files.len() + added.buffer.len() > 0 {
            let table = SavedRelation::from(self.table.with_rows(self.rows.clone()));
            let all = self.table.constraints();
            constraints::verify(&self.planner, (&self.key, &table), all, Some(added))
                .boxed()
                .await?;
        }
        Ok(self.table.with_rows(self.rows.clone()))
    }
}

/// Marks the rows that share no key with an earlier marked row. A key with a null is never shared.
fn first_of_keys(
    mut columns: &[ArrayRef],
    widths: &[usize],
    seen: &mut [HashSet<u128>],
    count: usize,
) -> Result<Vec<bool>, Error> {
    let mut keys: Vec<Vec<Option<u128>>> = Vec::new();
    for width in widths {
        let (key_columns, rest) = columns.split_at(*width);
        let non_null =
            |(row, key): (usize, u128)| key_columns.iter().all(|c| c.is_valid(row)).then_some(key);
        keys.push(digests(key_columns)?.into_iter().enumerate().map(non_null).collect());
        columns = rest;
    }
    let is_first = |row: usize| {
        let is_first = keys
            .iter()
            .zip(&*seen)
            .all(|(row_keys, seen)| row_keys[row].is_none_or(|key| !seen.contains(&key)));
        for (row_keys, seen) in keys.iter().zip(&mut *seen).filter(|_| is_first) {
            seen.extend(row_keys[row]);
        }
        is_first
    };
    Ok((0..count).map(is_first).collect())
}
