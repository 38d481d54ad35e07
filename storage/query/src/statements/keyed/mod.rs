//! Finds the keys of a query's result that a change affects, and runs the query for them.
//!
//! Here, a **key** is a list of expressions over a node's output, or one row of their values. Each
//! expression is a **part** of the key. A **step** evaluates a key on some rows: those that
//! changed, or those that a query finds from the results of earlier steps.
//!
//! - [`reads`] finds the columns whose changes matter.
//! - [`affected`] derives the steps from changed rows to keys, and [`search`] runs them.
//! - [`restrict`] filters the scans by a [`key_set`], with conditions from [`pruning`].
//! - [`parameters`] lets one optimized plan serve any keys.
//! - [`nodes`], [`columns`] and [`equality`] hold the rules for single nodes.

mod affected;
mod columns;
mod equality;
mod key_set;
mod nodes;
mod parameters;
mod pruning;
mod reads;
mod restrict;
mod search;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use arrow_array::RecordBatch;
use arrow_schema::{Schema, SchemaRef};
use datafusion::catalog::TableProvider;
use datafusion::common::tree_node::Transformed;
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::logical_expr::{Expr, LogicalPlan, TableScan};
use lakewright_catalog::SilverFile;
use lakewright_proto::{Error, ErrorCode, Layer, boxed};
use xxhash_rust::xxh3::xxh3_64;

use crate::execution::failure::query_error;
use crate::execution::opaque::Opaque;
use crate::execution::stream::QueryStream;
use crate::planning::catalog::{provider, table_of};
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::planning::stability::unstable_function;
use affected::{ChangedScan, Derivation, Key, MAX_PARTS, Step, Unproved};
use columns::{are_interchangeable, key_type};
use equality::copy_into_joins;
use reads::{Read, Reads, snapshot_of};

pub use key_set::KeySet;
pub use search::Search;

/// A query that can be run for some of its keys.
pub struct KeyedQuery {
    planner: Planner,
    planned: Planned,
    /// The plan, with the equalities of WHERE clauses in its joins.
    plan: Opaque<LogicalPlan>,
    reads: Opaque<Reads>,
    untracked: Option<String>,
    definition: u64,
    rows_scanned: Arc<AtomicU64>,
}

/// A table that a query scans.
pub struct Scanned {
    /// Its name, which may be that of a change table or of `MART__days`.
    pub name: (Layer, String),
    /// The columns that can affect the result.
    pub columns: SchemaRef,
    /// The live rows of a stored table.
    pub rows: u64,
}

/// The catalog version and time of an earlier run of a query.
#[derive(Clone, Copy)]
pub struct Moment {
    /// The version.
    pub version: u64,
    /// The value of `now()`, in microseconds since 1970.
    pub now: i64,
}

/// The changes of one table.
pub struct Changed {
    /// Its position in [`KeyedQuery::inputs`].
    pub input: usize,
    /// The rows that were added or removed, with the same columns in each batch.
    pub rows: Vec<RecordBatch>,
    /// When the table had its earlier rows, if they can still be read.
    pub before: Option<Moment>,
}

/// Which of some result columns form a key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Choice {
    /// All of them.
    All,
    /// Those that the changed rows determine.
    Direct,
    /// Those that further queries can find too.
    Linked,
}

/// Result columns, and the steps that find their affected values.
pub struct DerivedKey {
    /// The names of the columns.
    pub columns: Vec<String>,
    key: Opaque<Key>,
    steps: Opaque<Vec<Step>>,
    result_steps: Vec<usize>,
}

fn failed(e: impl Into<DataFusionError>) -> Error {
    query_error(&e.into())
}

fn files_of(table: &dyn TableProvider) -> Option<Vec<SilverFile>> {
    Some(snapshot_of(table)?.data_files().to_vec())
}

fn with_join_conditions(plan: &LogicalPlan) -> DfResult<LogicalPlan> {
    let joined = plan.clone().transform_up_with_subqueries(|mut node| {
        if let LogicalPlan::Filter(filter) = &mut node {
            copy_into_joins(&filter.predicate, &mut filter.input);
        }
        Ok(Transformed::yes(node))
    });
    Ok(joined?.data)
}

impl KeyedQuery {
    /// Fails if no two runs of the query need be equal, or if it is too deep to analyze.
    pub(crate) fn new(planner: &Planner, planned: &Planned) -> Result<Self, Error> {
        let plan = planned.plan();
        let reads = Reads::of(plan).map_err(failed)?;
        let function = unstable_function(plan).map_err(failed)?.map(|name| format!("{name}()"));
        let deferred = planned.deferred().map(|_| "known_at".to_owned());
        let described = reads.tables.iter().map(Read::describe).chain(reads.series.clone());
        // The prefix changes whenever the same plan can give other values.
        let text =
            format!("3\n{}\n{}", plan.display_indent(), Vec::from_iter(described).join("\n"));
        Ok(Self {
            planner: planner.clone(),
            planned: planned.clone(),
            plan: Opaque::new(with_join_conditions(plan).map_err(failed)?),
            untracked: reads.untracked.clone().or(function).or(deferred),
            reads: Opaque::new(reads),
            definition: xxh3_64(text.as_bytes()),
            rows_scanned: Arc::default(),
        })
    }

    /// Returns a function or table of the query whose changes cannot be detected.
    pub fn untracked(&self) -> Option<&str> {
        self.untracked.as_deref()
    }

    /// Returns a hash of the plan and of the columns that it reads.
    pub fn definition(&self) -> u64 {
        self.definition
    }

    /// Returns whether the query sorts its result.
    pub fn is_sorted(&self) -> bool {
        nodes::is_sorted(&self.plan)
    }

    /// Returns the tables that the query scans.
    pub fn inputs(&self) -> Vec<Scanned> {
        let scanned = self.reads.tables.iter().map(|table| Scanned {
            name: table.name.clone(),
            columns: table.columns(),
            rows: snapshot_of(table.provider.as_ref()).map_or(0, |t| t.estimate().0.rows as u64),
        });
        scanned.collect()
    }

    /// Returns the files that the query scans of an input, if that is a stored table.
    pub fn files(&self, input: usize) -> Option<Vec<SilverFile>> {
        files_of(self.reads.tables[input].provider.as_ref())
    }

    /// Returns the files that an earlier run scanned.
    pub async fn files_at(
        &self,
        input: usize,
        at: Moment,
    ) -> Result<Option<Vec<SilverFile>>, Error> {
        Ok(files_of(self.table_at(input, at).await?.as_ref()))
    }

    #[boxed]
    async fn table_at(&self, input: usize, at: Moment) -> Result<Arc<dyn TableProvider>, Error> {
        let (layer, name) = self.reads.tables[input].name.clone();
        let scope = Box::new(self.planner.scope.as_committed_at(at.version, at.now));
        let table = match layer {
            Layer::Gold => provider(&scope, layer, &name).await?,
            _ => scope.stored(layer, &name).await?,
        };
        table
            .ok_or_else(|| Error::new(ErrorCode::NotFound, format!("{layer}.{name} did not exist")))
    }

    /// Chooses a key among result columns, which are stored with the types of `stored`. Fails with
    /// the reason if the changes cannot be traced to one.
    pub fn derive(
        &self,
        changed: &[Changed],
        (choice, names): (Choice, &[String]),
        stored: &Schema,
    ) -> Result<DerivedKey, &'static str> {
        let of_scan = |scan: &TableScan| {
            let name = table_of(scan)?;
            let input = changed.iter().position(|of| self.reads.tables[of.input].name == name)?;
            Some(ChangedScan { input, columns: Some(changed[input].rows.first()?.schema()) })
        };
        let plan = &*self.plan;
        let mut derivation = Derivation::new(&of_scan);
        let mut columns = Vec::new();
        let mut key = Key { exprs: Vec::new(), types: Vec::new() };
        for name in names {
            let output = plan.schema().iter().find(|(_, field)| field.name() == name);
            let Some((output, stored)) = output.zip(stored.field_with_name(name).ok()) else {
                continue;
            };
            let part = Expr::from(output);
            let of = output.1.data_type();
            let stored = stored.data_type();
            let is_usable = match choice {
                Choice::All => are_interchangeable(of, of),
                _ => {
                    columns.len() < MAX_PARTS
                        && key_type(of) == key_type(stored)
                        && derivation.can_derive(plan, &part, choice == Choice::Linked)
                }
            };
            if is_usable {
                columns.push(name.clone());
                key.exprs.push(part);
                key.types.push(key_type(stored).unwrap_or_else(|| stored.clone()));
            }
        }
        if columns.is_empty() || choice == Choice::All && columns != names {
            return Err(affected::ALL_ROWS.0);
        }
        let result_steps = derivation.keys(plan, &key).map_err(|Unproved(why)| why)?;
        Ok(DerivedKey {
            columns,
            key: Opaque::new(key),
            steps: Opaque::new(derivation.steps),
            result_steps,
        })
    }

    /// Runs the query, or one that a [`Search`] has derived from it.
    #[boxed]
    pub async fn run(&self, planned: Planned) -> Result<QueryStream, Error> {
        let mut planner = Box::new(self.planner.clone());
        planner.scope.overlay.rows_scanned = Some(Arc::clone(&self.rows_scanned));
        planner.run(planned).await
    }

    /// Returns the rows that the scans of all finished runs have returned.
    pub fn rows_scanned(&self) -> u64 {
        self.rows_scanned.load(Ordering::Relaxed)
    }
}
