//! Stores the rows that a closing locks in `system.closed_rows`, and releases them.
//!
//! A mart is locked up to the end of the latest month whose closing names it. So a closing also
//! locks the open months before it, and the balance of a closed month cannot change.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow_array::types::Date32Type;
use arrow_array::{
    ArrayRef, Date32Array, Int64Array, RecordBatch, StringArray, TimestampMicrosecondArray,
};
use chrono::{Months, NaiveDate};
use futures::TryStreamExt as _;
use lakewright_actors::services::Services;
use lakewright_catalog::View;
use lakewright_catalog::command::{ClosingStep, Command, LockRows, TableSpec};
use lakewright_catalog::records::Closing;
use lakewright_metrics::{Definitions, Model};
use lakewright_proto::{Error, FileId, Layer, ShardEpoch, TableId, TenantId, invalid, quote};
use lakewright_query::QuerySession;
use lakewright_storage::parquet::{FileWriter, Owner, Profile, Span};
use lakewright_storage::paths::{self, Key, Month};
use lakewright_storage::table::schemas::{CLOSED_ROWS, closed_rows};
use lakewright_storage::table::stored_schema::encode_schema;
use lakewright_storage::{StorageError, crash};
use serde_json::{Map, Value};
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128;

use super::{first_day, newest};
use crate::chain::{Node, Round};
use crate::why::text;

/// A tenant's closed months at one catalog version.
pub(super) struct Locks {
    tenant: TenantId,
    /// The newest closing of each month.
    pub closings: BTreeMap<String, Closing>,
    /// The version of `system.closed_rows`, or 0.
    base: u64,
}

impl Locks {
    pub fn read(view: &View<'_>, tenant: TenantId) -> Result<Self, Error> {
        let table = view.table_by_name(tenant, Layer::System, CLOSED_ROWS)?;
        let base = table.map_or(0, |table| table.version);
        Ok(Self { tenant, closings: newest(view, tenant)?, base })
    }

    /// Returns the first day of the last month in which a mart is locked.
    pub fn last_month(&self, mart: &str) -> Result<Option<NaiveDate>, Error> {
        let last = self.closings.values().rfind(|closing| closing.locked.contains(mart));
        last.map(|closing| first_day(&closing.month)).transpose()
    }
}

/// Returns the marts with `lock` from which any of these models is computed.
pub(super) fn marts_behind<'a>(
    round: &'a Round,
    definitions: &Definitions,
    models: &BTreeSet<&str>,
) -> Vec<&'a Node> {
    let is_read = |node: &Node| {
        let reads = |model: &Model| {
            let is_gold = model.schema.as_deref().is_none_or(|schema| schema == "gold");
            is_gold
                && models.contains(model.name.as_str())
                && node.mart.is(Layer::Gold, &model.table)
        };
        definitions.models.iter().any(|model| reads(model))
    };
    let mut positions = BTreeSet::new();
    for at in (0..round.nodes.len()).filter(|at| is_read(&round.nodes[*at])) {
        positions.insert(at);
        positions.extend(round.ancestors(at));
    }
    let nodes = positions.into_iter().map(|at| &round.nodes[at]);
    nodes.filter(|node| node.mart.lock.is_some()).collect()
}

/// The rows that one closing or reopening appends.
pub(super) struct Appendix {
    tenant: TenantId,
    base: u64,
    at: i64,
    file: FileId,
    /// `None` if the rows are only counted.
    writer: Option<FileWriter>,
    /// The number of locked rows.
    pub rows: u64,
    /// The sum of their hashes, which does not depend on their order.
    pub digest: u128,
}

impl Appendix {
    pub fn start(
        services: &Services,
        locks: &Locks,
        at: i64,
        is_stored: bool,
    ) -> Result<Self, Error> {
        let tenant = locks.tenant;
        let file = FileId::generate();
        let table = CLOSED_ROWS.to_owned();
        let key = Key::System { tenant, table, month: Month::of_micros(at), file };
        let profile = Profile::System { time_column: "closed_at".into() };
        let start = || FileWriter::start(&services.store, key, &closed_rows(), &profile);
        let writer = is_stored.then(start).transpose()?;
        Ok(Self { tenant, base: locks.base, at, file, writer, rows: 0, digest: 0 })
    }

    /// Records the last month in which a mart is locked from now on.
    pub async fn mark(&mut self, mart: &str, last: Option<NaiveDate>) -> Result<(), Error> {
        self.append(mart, vec![last], vec![None]).await
    }

    /// Adds a mart's rows of the months after `locked`, up to `month`.
    pub async fn copy(
        &mut self,
        session: &QuerySession,
        node: &Node,
        locked: Option<NaiveDate>,
        month: NaiveDate,
    ) -> Result<(), Error> {
        let Some(lock) = node.mart.lock.as_ref().filter(|_| locked < Some(month)) else {
            return Ok(());
        };
        let shape = node.shape.clone()?;
        let names = Vec::from_iter(shape.schema.fields().iter().map(|field| field.name()));
        if let Some(unknown) = lock.not_null.iter().chain([&lock.by]).find(|n| !names.contains(n)) {
            return Err(invalid(format!("`lock`: {} has no column {unknown}", node.name())));
        }
        let day = format!("CAST({} AS DATE)", quote::identifier(&lock.by));
        let columns = Vec::from_iter(names.iter().map(|name| quote::identifier(name))).join(", ");
        let mut sql = format!(
            "SELECT CAST(date_trunc('month', {day}) AS DATE) AS _month, {columns} FROM gold.{} \
             WHERE {day} < DATE '{}'",
            quote::identifier(&node.mart.name),
            month + Months::new(1)
        );
        sql.extend(locked.map(|last| format!(" AND {day} >= DATE '{}'", last + Months::new(1))));
        let mut batches = session.run(session.plan(&sql).await?).await?;
        while let Some(batch) = batches.try_next().await? {
            let mut months = Vec::new();
            let mut contents = Vec::new();
            for row in text::rows(&batch)? {
                let mut values = row.into_iter();
                let own_month = values.next().flatten().unwrap_or_default();
                let mut members = Map::new();
                for (name, value) in names.iter().zip(values) {
                    if value.is_none() && lock.not_null.contains(name) {
                        return Err(invalid(format!(
                            "cannot close {}: a row of {} in {own_month:.7} has no {name}, for \
                             example because an exchange rate is lacking",
                            month.format("%Y-%m"),
                            node.name()
                        )));
                    }
                    members.extend(value.map(|value| ((*name).clone(), Value::String(value))));
                }
                let content = Value::Object(members).to_string();
                self.rows += 1;
                self.digest = self.digest.wrapping_add(xxh3_128(content.as_bytes()));
                months.push(own_month.parse().ok());
                contents.push(Some(content));
            }
            self.append(&node.mart.name, months, contents).await?;
        }
        Ok(())
    }

    async fn append(
        &mut self,
        mart: &str,
        months: Vec<Option<NaiveDate>>,
        contents: Vec<Option<String>>,
    ) -> Result<(), Error> {
        let Some(writer) = &mut self.writer else { return Ok(()) };
        let count = months.len();
        let days = months.into_iter().map(|month| month.map(Date32Type::from_naive_date));
        let columns: Vec<ArrayRef> = vec![
            Arc::new(StringArray::from(vec![mart; count])),
            Arc::new(Int64Array::from_value(self.base as i64, count)),
            Arc::new(TimestampMicrosecondArray::from_value(self.at, count).with_timezone("UTC")),
            Arc::new(Date32Array::from_iter(days)),
            Arc::new(StringArray::from(contents)),
        ];
        let batch = RecordBatch::try_new(closed_rows(), columns).map_err(StorageError::from)?;
        Ok(writer.write(batch).await?)
    }

    /// Writes the file, and returns the command that commits it with a step.
    pub async fn finish(
        self,
        services: &Services,
        step: ClosingStep,
    ) -> Result<Option<Command>, Error> {
        let Self { tenant, base, file, writer: Some(writer), .. } = self else { return Ok(None) };
        let table = spec(tenant)?;
        // No version is 0, so a restore never mistakes an uncommitted file for a repacked one.
        let span = Span::Versions { first: 0, last: 0 };
        let footer = services.footer(tenant, table.id, file, Owner::Bucket(0), ShardEpoch(0), span);
        let file = writer.finish(&footer).await?;
        crash::point("closing.commit.before");
        Ok(Some(Command::LockRows(Box::new(LockRows { tenant, step, table, base, file }))))
    }
}

fn spec(tenant: TenantId) -> Result<TableSpec, Error> {
    let root = paths::system_root(tenant, CLOSED_ROWS);
    let spec = TableSpec::new(Layer::System, CLOSED_ROWS, root, encode_schema(&closed_rows())?);
    // A file names its table before the first closing has created that.
    Ok(TableSpec { id: TableId(Uuid::new_v5(&tenant.0, CLOSED_ROWS.as_bytes())), ..spec })
}
