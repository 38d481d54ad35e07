//! Runs the queries that find keys, within a budget of rows.

use std::collections::HashMap;
use std::sync::Arc;

use arrow_array::{ArrayRef, RecordBatch};
use datafusion::catalog::TableProvider;
use datafusion::common::tree_node::Transformed;
use datafusion::common::{TableReference, plan_err};
use datafusion::datasource::{MemTable, provider_as_source};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlan, LogicalPlanBuilder};
use futures::TryStreamExt as _;
use lakewright_proto::{Error, ErrorCode, Layer, boxed};

use super::affected::{Linked, Rows, Step};
use super::key_set::KeySet;
use super::parameters::Arguments;
use super::restrict::{Keys, Restriction, all_rows, select};
use super::{Changed, DerivedKey, KeyedQuery, failed};
use crate::execution::opaque::Opaque;
use crate::planning::catalog::table_of;
use crate::planning::planned::Planned;

/// Maximum keys of one refresh, which bounds its memory.
const MAX_KEYS: u64 = 1_000_000;
/// Scanning this many rows takes about as long as planning another query.
const ROWS_PER_QUERY: f64 = 50_000.0;

/// The changed tables as they were before, by name.
type Earlier = HashMap<(Layer, String), Arc<dyn TableProvider>>;
/// Restricts a plan, and estimates the rows that it then scans.
type Pass<'a> = &'a (dyn Fn(&mut Restriction<'_>) -> DfResult<(LogicalPlan, f64)> + Sync);

/// The work of one refresh.
pub struct Search<'a> {
    query: &'a KeyedQuery,
    changed: &'a [Changed],
    /// The rows that the queries for keys may still scan.
    budget: f64,
    rows_per_query: f64,
}

fn exhausted(message: String) -> Error {
    Error::new(ErrorCode::ResourceExhausted, message)
}

fn check_size(keys: &KeySet) -> Result<(), Error> {
    match keys.count() > MAX_KEYS {
        true => Err(exhausted(format!("more than {MAX_KEYS} keys or records are affected"))),
        false => Ok(()),
    }
}

fn linked(step: &Step) -> Option<&Linked> {
    match &step.rows {
        Rows::Linked(linked) => Some(linked),
        Rows::Changed(..) => None,
    }
}

/// Returns a plan that reads the changed tables as they were before.
fn with_tables(plan: &LogicalPlan, tables: &Earlier) -> DfResult<LogicalPlan> {
    let replaced = plan.clone().transform_up_with_subqueries(|mut node| {
        let LogicalPlan::TableScan(scan) = &mut node else { return Ok(Transformed::no(node)) };
        let Some(table) = table_of(scan).and_then(|name| tables.get(&name)) else {
            return Ok(Transformed::no(node));
        };
        if table.schema() != scan.source.schema() {
            return plan_err!("the columns of {} have changed", scan.table_name);
        }
        scan.source = provider_as_source(Arc::clone(table));
        Ok(Transformed::yes(node))
    });
    Ok(replaced?.data)
}

/// Returns the columns of a key that computes nothing.
fn plain_columns(key: &[Expr], rows: &RecordBatch) -> Option<Vec<ArrayRef>> {
    key.iter().map(|part| rows.column_by_name(&part.try_as_col()?.name).cloned()).collect()
}

impl<'a> Search<'a> {
    /// Unless `counts_cost`, the search takes every path that it can, as a test of small tables needs.
    pub fn new(
        query: &'a KeyedQuery,
        changed: &'a [Changed],
        counts_cost: bool,
    ) -> Result<Self, Error> {
        let (budget, rows_per_query) = match counts_cost {
            true => (all_rows(&query.plan).map_err(failed)? + ROWS_PER_QUERY, ROWS_PER_QUERY),
            false => (f64::INFINITY, 0.0),
        };
        Ok(Self { query, changed, budget, rows_per_query })
    }

    /// Returns the values of a key whose rows may have changed.
    #[boxed]
    pub async fn affected(&mut self, key: &DerivedKey) -> Result<Arc<KeySet>, Error> {
        let mut results = Vec::new();
        for at in 0..key.steps.len() {
            let mut step_keys = KeySet::new(key.steps[at].key.types.clone()).map_err(failed)?;
            if linked(&key.steps[at]).is_some() {
                self.follow(&key.steps, &results, &mut step_keys).await?;
            } else if let Some(query) = self.of_changed(&key.steps[at], &mut step_keys)? {
                self.collect(query, &[], &mut step_keys).await?;
            }
            check_size(&step_keys)?;
            results.push(step_keys);
        }
        let all =
            KeySet::union(&key.key.types, key.result_steps.iter().map(|at| &results[*at]), &[]);
        let all = all.map_err(failed)?;
        check_size(&all)?;
        Ok(Arc::new(all))
    }

    /// Returns a query that has the same rows for `keys`. Its rows of other keys must be discarded.
    #[boxed]
    pub async fn restrict(&self, key: &DerivedKey, keys: &Arc<KeySet>) -> Result<Planned, Error> {
        let pass = |pass: &mut Restriction<'_>| {
            let mut plan = LogicalPlan::clone(&self.query.plan);
            let keys = Keys { exprs: key.key.exprs.clone(), set: Arc::clone(keys) };
            let rows = pass.visit(&mut plan, Some(&keys))?;
            Ok((plan, rows))
        };
        let (query, _) = self.restricted(&pass).await?;
        self.optimized(query).await
    }

    /// Optimizes a derived query, unless an earlier refresh has done so for other keys.
    #[boxed]
    async fn optimized(&self, query: Planned) -> Result<Planned, Error> {
        let whole = self.query.planned.clone();
        let state = self.query.planner.state.clone();
        let work = async move {
            let (plan, arguments) = Arguments::extract(query.plan().clone()).map_err(failed)?;
            whole.derived(plan, &state, &|plan| arguments.bind(plan))
        };
        self.query.planner.run_on_query_pool(Box::pin(work)).await
    }

    /// Adds the keys of a table's changed rows, or returns the query that computes them.
    fn of_changed(&self, step: &Step, step_keys: &mut KeySet) -> Result<Option<Planned>, Error> {
        let Rows::Changed(at, name) = &step.rows else { return Ok(None) };
        for rows in &self.changed[*at].rows {
            match plain_columns(&step.key.exprs, rows) {
                Some(columns) => step_keys.insert(&columns, &[]).map_err(failed)?,
                None => {
                    let plan = self.computed(&self.changed[*at], name, &step.key.exprs);
                    return Ok(Some(self.query.planned.with_plan(plan.map_err(failed)?)));
                }
            }
        }
        Ok(None)
    }

    fn computed(
        &self,
        changed: &Changed,
        name: &TableReference,
        key: &[Expr],
    ) -> DfResult<LogicalPlan> {
        let table = &self.query.reads.tables[changed.input].provider;
        let schema = changed.rows.first().map_or_else(|| table.schema(), RecordBatch::schema);
        // The defaults report declared types, such as `char(4)`.
        let defaults = schema.fields().iter().filter_map(|field| {
            Some((field.name().clone(), table.get_column_default(field.name())?.clone()))
        });
        let rows = MemTable::try_new(Arc::clone(&schema), vec![changed.rows.clone()])?;
        let rows = provider_as_source(Arc::new(rows.with_column_defaults(defaults.collect())));
        select(LogicalPlanBuilder::scan(name.clone(), rows, None)?.build()?, key)
    }

    /// Runs the step after those that have `results`.
    #[boxed]
    async fn follow(
        &mut self,
        steps: &Opaque<Vec<Step>>,
        results: &[KeySet],
        step_keys: &mut KeySet,
    ) -> Result<(), Error> {
        let at = results.len();
        let (set, has_earlier) = {
            let Some(linked_rows) = linked(&steps[at]) else { return Ok(()) };
            let from = linked_rows.from.iter().map(|at| &results[*at]);
            let set = KeySet::union(&linked_rows.link.types, from, &linked_rows.required)
                .map_err(failed)?;
            (Arc::new(set), linked_rows.has_earlier)
        };
        if set.count() == 0 {
            return Ok(());
        }
        let mut states = vec![Earlier::new()];
        if has_earlier {
            states.push(self.earlier().await?);
        }
        for tables in &states {
            let pass = |pass: &mut Restriction<'_>| {
                let Some(linked_rows) = linked(&steps[at]) else {
                    return plan_err!("the step has no link");
                };
                let mut plan = with_tables(&linked_rows.plan, tables)?;
                let keys = Keys { exprs: linked_rows.link.exprs.clone(), set: Arc::clone(&set) };
                let rows = pass.exactly(&mut plan, &keys)?;
                Ok((select(plan, &steps[at].key.exprs)?, rows))
            };
            let (query, rows) = self.restricted(&pass).await?;
            self.budget -= rows;
            if self.budget < 0.0 {
                return Err(exhausted(
                    "finding the keys would scan more than the query".to_owned(),
                ));
            }
            self.collect(query, &[], step_keys).await?;
        }
        Ok(())
    }

    async fn earlier(&self) -> Result<Earlier, Error> {
        let mut tables = Earlier::new();
        for changed in self.changed {
            let Some(before) = changed.before else {
                return Err(exhausted("the snapshot of the last build has expired".to_owned()));
            };
            let name = self.query.reads.tables[changed.input].name.clone();
            tables.insert(name, self.query.table_at(changed.input, before).await?);
        }
        Ok(tables)
    }

    /// Repeats a pass until it has the result of each of its probes.
    #[boxed]
    async fn restricted(&self, pass: Pass<'_>) -> Result<(Planned, f64), Error> {
        let mut answers = Vec::new();
        loop {
            let (query, mut probed_keys, required) = {
                let mut restriction = Restriction::new(&answers, self.rows_per_query);
                let (plan, rows) = pass(&mut restriction).map_err(failed)?;
                let Some(probe) = restriction.pending else {
                    return Ok((self.query.planned.with_plan(plan), rows));
                };
                let query = self.query.planned.with_plan(LogicalPlan::clone(&probe.query));
                (query, KeySet::new(probe.types).map_err(failed)?, probe.required)
            };
            self.collect(query, &required, &mut probed_keys).await?;
            answers.push(Arc::new(probed_keys));
        }
    }

    #[boxed]
    async fn collect(
        &self,
        query: Planned,
        required: &[usize],
        keys: &mut KeySet,
    ) -> Result<(), Error> {
        let query = self.optimized(query).await?;
        let mut rows = self.query.run(query).await?;
        while let Some(batch) = rows.try_next().await? {
            keys.insert(batch.columns(), required).map_err(failed)?;
            check_size(keys)?;
        }
        Ok(())
    }
}
