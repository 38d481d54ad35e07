//! Runs a query for some values of a key, for the incremental refresh of marts.
//!
//! - [`trace`] follows the key from the output to the scans and filters them. [`nodes`],
//!   [`columns`] and [`equality`] hold its rules.
//! - [`key_set`] holds the keys.

mod columns;
mod equality;
mod key_set;
mod nodes;
mod trace;

use std::collections::BTreeSet;
use std::slice::from_ref;
use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_schema::{DataType, Schema, SchemaRef};
use datafusion::datasource::{provider_as_source, MemTable};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::logical_expr::{Expr, LogicalPlan, LogicalPlanBuilder};
use futures::TryStreamExt as _;
use lakewright_proto::{boxed, Error, ErrorCode, Layer};
use xxhash_rust::xxh3::xxh3_64;

use crate::execution::failure::query_error;
use crate::execution::opaque::Opaque;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use trace::{trace, Source, Trace};

pub use key_set::KeySet;

/// Maximum keys of one refresh, which bounds its memory.
const MAX_KEYS: u64 = 1_000_000;

/// A query whose rows for one key are independent of the input rows of other keys.
pub struct KeyedQuery {
    planner: Planner,
    planned: Planned,
    by: Vec<String>,
    trace: Opaque<Trace>,
}

/// The values to take from a source's rows.
#[derive(Clone, Copy)]
enum Values {
    Keys,
    Records,
}

fn failed(e: impl Into<DataFusionError>) -> Error {
    query_error(&e.into())
}

impl KeyedQuery {
    /// Checks that a query can be computed separately for each value of its output columns `by`.
    pub(crate) fn new(planner: &Planner, planned: &Planned, by: &[String]) -> Result<Self, Error> {
        let (_, trace) = trace(planned.plan(), by, Vec::new()).map_err(|e| match e {
            DataFusionError::Plan(why) => Error::new(ErrorCode::InvalidArgument, why),
            e => failed(e),
        })?;
        Ok(Self {
            planner: planner.clone(),
            planned: planned.clone(),
            by: by.to_vec(),
            trace: Opaque::new(trace),
        })
    }

    /// Returns a function or table of the query whose changes cannot be detected.
    pub fn untracked(&self) -> Option<&str> {
        self.trace.untracked.as_deref()
    }

    /// Returns a hash of the plan and of its inputs' columns.
    pub fn definition(&self) -> u64 {
        let plan = self.planned.plan().display_indent();
        // The prefix changes whenever the same plan can give other values.
        xxh3_64(format!("2\n{plan}\n{}", self.trace.scanned.join("\n")).as_bytes())
    }

    /// Returns the columns of a table that determine the key, or `None` if it has no key.
    pub fn key_columns(&self, table: &(Layer, String)) -> Option<SchemaRef> {
        let (mut seen, mut fields) = (BTreeSet::new(), None);
        for source in self.trace.sources.iter().filter(|source| source.table == *table) {
            let used = source.key.iter().chain(&source.record).flat_map(Expr::column_refs);
            let used: Vec<&String> = used.map(|column| &column.name).collect();
            let own = source.scan.projected_schema.fields().iter();
            let own = own.filter(|f| used.contains(&f.name()) && seen.insert(f.name().clone()));
            fields
                .get_or_insert_with(Vec::new)
                .extend(own.map(|f| f.as_ref().clone().with_nullable(true)));
        }
        fields.map(|fields| Arc::new(Schema::new(fields)))
    }

    /// Adds the keys that a table's changed rows affect. `rows` has the [`Self::key_columns`] of
    /// the rows before and after each change.
    #[boxed]
    pub async fn add_changed_keys(
        &self,
        table: &(Layer, String),
        rows: &[RecordBatch],
        keys: &mut KeySet,
    ) -> Result<(), Error> {
        for at in 0..self.trace.sources.len() {
            if self.trace.sources[at].table != *table {
                continue;
            }
            let changed = self.trace.sources[at].of_rows(Values::Keys, rows).map_err(failed)?;
            self.collect(changed, keys).await?;
            if self.trace.sources[at].record.is_some() {
                // A new version can change the window results of versions with other keys.
                let changed =
                    self.trace.sources[at].of_rows(Values::Records, rows).map_err(failed)?;
                let records = self.records(changed).await?;
                let related = self.trace.sources[at]
                    .of_table(Values::Keys, Values::Records, &records)
                    .map_err(failed)?;
                self.collect(related, keys).await?;
            }
        }
        Ok(())
    }

    /// Returns a query that has the same rows for `keys`. Its rows of other keys must be discarded.
    #[boxed]
    pub async fn restrict(&self, keys: &Arc<KeySet>) -> Result<Planned, Error> {
        let mut filters = vec![Arc::clone(keys); self.trace.sources.len()];
        for (at, filter) in filters.iter_mut().enumerate() {
            if self.trace.sources[at].record.is_some() {
                let related = self.trace.sources[at]
                    .of_table(Values::Records, Values::Keys, keys)
                    .map_err(failed)?;
                *filter = self.records(related).await?;
            }
        }
        Ok(Planned::new(trace(self.planned.plan(), &self.by, filters).map_err(failed)?.0))
    }

    async fn records(&self, query: Planned) -> Result<Arc<KeySet>, Error> {
        let mut records = KeySet::new(vec![DataType::Utf8]).map_err(failed)?;
        self.collect(query, &mut records).await?;
        Ok(Arc::new(records))
    }

    async fn collect(&self, query: Planned, keys: &mut KeySet) -> Result<(), Error> {
        let mut rows = self.planner.run(query).await?;
        while let Some(batch) = rows.try_next().await? {
            keys.insert(batch.columns()).map_err(failed)?;
            if keys.count() > MAX_KEYS {
                let message = format!("more than {MAX_KEYS} keys or records are affected");
                return Err(Error::new(ErrorCode::ResourceExhausted, message));
            }
        }
        Ok(())
    }
}

impl Source {
    fn values(&self, values: Values) -> &[Expr] {
        match (values, &self.record) {
            (Values::Records, Some(record)) => from_ref(record),
            _ => &self.key,
        }
    }

    fn select(&self, values: Values, from: LogicalPlanBuilder) -> DfResult<Planned> {
        let values = self.values(values).iter().enumerate();
        let values = values.map(|(at, value)| value.clone().alias(format!("__key_{at}")));
        Ok(Planned::new(from.project(values)?.build()?))
    }

    /// Selects values from rows in memory.
    fn of_rows(&self, values: Values, rows: &[RecordBatch]) -> DfResult<Planned> {
        let schema = rows.first().map_or_else(|| self.scan.source.schema(), RecordBatch::schema);
        let rows = provider_as_source(Arc::new(MemTable::try_new(schema, vec![rows.to_vec()])?));
        self.select(values, LogicalPlanBuilder::scan(self.scan.table_name.clone(), rows, None)?)
    }

    /// Selects values from the table's rows whose `tested` values are in a set.
    fn of_table(&self, values: Values, tested: Values, set: &Arc<KeySet>) -> DfResult<Planned> {
        let scan = LogicalPlanBuilder::from(LogicalPlan::TableScan(self.scan.clone()));
        self.select(values, scan.filter(set.predicate(self.values(tested)))?)
    }
}
