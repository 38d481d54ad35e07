//! Finds the tables of a plan, and the columns of each that can affect its result.

use std::any::Any;
use std::collections::BTreeSet;
use std::sync::Arc;

use arrow_schema::{Schema, SchemaRef};
use datafusion::catalog::TableProvider;
use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::common::{Column, DFSchema, plan_err};
use datafusion::datasource::cte_worktable::CteWorkTable;
use datafusion::datasource::source_as_provider;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Distinct, Expr, LogicalPlan, TableScan};
use lakewright_proto::Layer;
use lakewright_sql::walk::columns::{Source, sources};
use lakewright_storage::table::evolve::id_of;

use super::nodes::subqueries;
use crate::execution::table::scan::SnapshotTable;
use crate::planning::catalog::table_of;
use crate::planning::stability::is_series;
use crate::relations::relation::Named;

/// Maximum depth of a plan, because the passes of this module are recursive.
const MAX_DEPTH: usize = 128;

/// Returns the stored table behind a provider.
pub(super) fn snapshot_of(provider: &dyn TableProvider) -> Option<&SnapshotTable> {
    let provider = provider as &dyn Any;
    match provider.downcast_ref::<Named>() {
        Some(named) => snapshot_of(named.rows.as_ref()),
        None => provider.downcast_ref(),
    }
}

/// Returns the name of the recursive query whose previous step a scan reads.
pub(super) fn work_table(scan: &TableScan) -> Option<String> {
    let provider = source_as_provider(&scan.source).ok()?;
    let work = (provider.as_ref() as &dyn Any).downcast_ref::<CteWorkTable>()?;
    Some(work.name().to_owned())
}

/// A table that a plan scans at least once.
pub(super) struct Read {
    pub name: (Layer, String),
    pub provider: Arc<dyn TableProvider>,
    used: BTreeSet<String>,
}

impl Read {
    /// Returns the columns that can affect the result.
    pub fn columns(&self) -> SchemaRef {
        let all = self.provider.schema();
        let used = all.fields().iter().filter(|field| self.used.contains(field.name()));
        let fields = used.map(|field| field.as_ref().clone().with_nullable(true));
        Arc::new(Schema::new(fields.collect::<Vec<_>>()))
    }

    /// Describes those columns. The ID distinguishes a column from an earlier one of its name.
    pub fn describe(&self) -> String {
        let stored = snapshot_of(self.provider.as_ref()).map(SnapshotTable::stored);
        let columns = self.columns();
        let described = columns.fields().iter().map(|field| {
            let id = stored.and_then(|stored| id_of(stored.field_with_name(field.name()).ok()?));
            let declared = self.provider.get_column_default(field.name());
            format!("{} {} {id:?} {declared:?}", field.name(), field.data_type())
        });
        described.collect::<Vec<_>>().join("\n")
    }
}

/// What a plan reads.
#[derive(Default)]
pub(super) struct Reads {
    pub tables: Vec<Read>,
    /// A table whose changes cannot be detected.
    pub untracked: Option<String>,
    /// The bounds of series, which a plan's text omits.
    pub series: Vec<String>,
    /// The columns that the subqueries so far have taken from enclosing queries.
    outer: Vec<Column>,
}

fn all_columns(plan: &LogicalPlan) -> BTreeSet<usize> {
    (0..plan.schema().fields().len()).collect()
}

/// Returns the positions that a name can mean.
fn meanings<'a>(schema: &'a DFSchema, column: &'a Column) -> impl Iterator<Item = usize> + 'a {
    let places = schema.iter().enumerate().filter(move |(_, (relation, field))| {
        let relations = relation.zip(column.relation.as_ref());
        *field.name() == column.name && relations.is_none_or(|(a, b)| a.table() == b.table())
    });
    places.map(|(at, _)| at)
}

impl Reads {
    pub fn of(plan: &LogicalPlan) -> DfResult<Self> {
        let mut reads = Self::default();
        reads.visit(plan, all_columns(plan), 0)?;
        Ok(reads)
    }

    fn visit(&mut self, plan: &LogicalPlan, needed: BTreeSet<usize>, depth: usize) -> DfResult<()> {
        if depth > MAX_DEPTH {
            return plan_err!("the query has more than {MAX_DEPTH} nested steps");
        }
        if let LogicalPlan::TableScan(scan) = plan {
            return self.scan(scan, &needed);
        }
        let named = self.named_columns(plan, &needed)?;
        for subquery in subqueries(plan) {
            self.visit(&subquery.subquery, all_columns(&subquery.subquery), depth + 1)?;
        }
        let passed: Vec<Source<'_>> = needed.iter().flat_map(|at| sources(plan, *at)).collect();
        let uses_whole_rows = matches!(
            plan,
            LogicalPlan::Distinct(Distinct::All(_))
                | LogicalPlan::RecursiveQuery(_)
                | LogicalPlan::Extension(_)
        );
        // The right input comes first, because a LATERAL one reads columns of the left.
        for (side, input) in plan.inputs().into_iter().enumerate().rev() {
            let mut needed = if uses_whole_rows { all_columns(input) } else { BTreeSet::new() };
            needed.extend(passed.iter().filter_map(|source| match source {
                Source::Input(of, at) if *of == side => Some(*at),
                Source::Unnested(at) => Some(*at),
                _ => None,
            }));
            needed
                .extend(named.iter().chain(&self.outer).flat_map(|c| meanings(input.schema(), c)));
            if let LogicalPlan::Unnest(node) = plan {
                needed.extend(node.list_type_columns.iter().map(|(at, _)| *at));
            }
            self.visit(input, needed, depth + 1)?;
        }
        Ok(())
    }

    /// Returns the input columns in a node's expressions, except in those of unused results.
    fn named_columns(
        &mut self,
        plan: &LogicalPlan,
        needed: &BTreeSet<usize>,
    ) -> DfResult<Vec<Column>> {
        let mut named = Vec::new();
        let mut note = |expr: &Expr| {
            expr.apply(|part| {
                match part {
                    Expr::Column(column) => named.push(column.clone()),
                    Expr::OuterReferenceColumn(_, column) => self.outer.push(column.clone()),
                    _ => {}
                }
                Ok(TreeNodeRecursion::Continue)
            })
        };
        if let LogicalPlan::Projection(node) = plan {
            for expr in needed.iter().filter_map(|at| node.expr.get(*at)) {
                note(expr)?;
            }
        } else {
            plan.apply_expressions(note)?;
        }
        Ok(named)
    }

    fn scan(&mut self, scan: &TableScan, needed: &BTreeSet<usize>) -> DfResult<()> {
        let provider = source_as_provider(&scan.source)?;
        let Some(name) = table_of(scan) else {
            if is_series(scan) {
                // The planner has already evaluated the bounds, which may depend on the time.
                self.series.push(format!("{provider:?}"));
            } else if work_table(scan).is_none() {
                self.untracked = Some(scan.table_name.to_string());
            }
            return Ok(());
        };
        let position = self.tables.iter().position(|table| table.name == name);
        let at = position.unwrap_or(self.tables.len());
        self.tables.extend(position.is_none().then(|| Read {
            name,
            provider,
            used: BTreeSet::new(),
        }));
        let fields = needed.iter().filter_map(|at| scan.projected_schema.fields().get(*at));
        let filtered = scan.filters.iter().flat_map(Expr::column_refs).map(|c| c.name.clone());
        self.tables[at].used.extend(fields.map(|field| field.name().clone()).chain(filtered));
        Ok(())
    }
}
