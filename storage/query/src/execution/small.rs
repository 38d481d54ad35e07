//! Recognizes the queries that read so few rows that planning and parallelism dominate their time.

use std::any::Any;
use std::sync::Arc;

use arrow_array::RecordBatch;
use datafusion::catalog::default_table_source::source_as_provider;
use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlan, TableScan};
use datafusion::physical_optimizer::PhysicalOptimizerRule;
use datafusion::physical_plan::analyze::AnalyzeExec;
use datafusion::physical_plan::filter::FilterExec;
use datafusion::physical_plan::limit::GlobalLimitExec;
use datafusion::physical_plan::projection::ProjectionExec;

use crate::execution::table::columns::lookup::Candidates;
use crate::execution::table::scan::SnapshotTable;
use crate::execution::table::source::as_lake_scan;
use crate::execution::{Plan, Rule};

/// Cores share work in batches, so they gain nothing on fewer than these.
const MAX_BATCHES: usize = 4;

/// Returns whether a plan reads only small stored tables, and is not expected to multiply rows.
pub(crate) fn needs_one_core(plan: &LogicalPlan, batch_rows: usize) -> DfResult<bool> {
    let mut rows = 0.0;
    plan.apply_with_subqueries(|node| {
        rows += match node {
            LogicalPlan::TableScan(scan) => stored_rows(scan).unwrap_or(f64::INFINITY),
            LogicalPlan::Join(join) if join.on.is_empty() => f64::INFINITY,
            LogicalPlan::Unnest(_) | LogicalPlan::RecursiveQuery(_) => f64::INFINITY,
            _ => 0.0,
        };
        Ok(TreeNodeRecursion::Continue)
    })?;
    Ok(rows > 0.0 && rows <= (MAX_BATCHES * batch_rows) as f64)
}

/// Returns the result of a plan that the optimizer has reduced to one row of constants.
pub(crate) fn constant_row(plan: &LogicalPlan) -> Option<RecordBatch> {
    let LogicalPlan::Projection(node) = plan else { return None };
    if !matches!(node.input.as_ref(), LogicalPlan::EmptyRelation(input) if input.produce_one_row) {
        return None;
    }
    let mut columns = Vec::new();
    for mut value in &node.expr {
        while let Expr::Alias(alias) = value {
            value = alias.expr.as_ref();
        }
        columns.push(value.as_literal()?.to_array().ok()?);
    }
    RecordBatch::try_new(Arc::clone(node.schema.inner()), columns).ok()
}

fn stored_rows(scan: &TableScan) -> Option<f64> {
    let provider = source_as_provider(&scan.source).ok()?;
    let table = (provider.as_ref() as &dyn Any).downcast_ref::<SnapshotTable>()?;
    Some(table.estimate().0.rows)
}

/// Returns whether a plan only filters and projects rows that an index has located. It has one
/// partition and requires no order, so it can run as it is.
pub(crate) fn is_lookup(plan: &Plan) -> bool {
    if plan.is::<ProjectionExec>()
        || plan.is::<FilterExec>()
        || plan.is::<GlobalLimitExec>()
        || plan.is::<AnalyzeExec>()
    {
        return plan.children().into_iter().all(is_lookup);
    }
    as_lake_scan(plan).is_some_and(|(scan, _)| match scan.file_groups.as_slice() {
        [files] => files.iter().all(|file| file.extension::<Candidates>().is_some()),
        _ => false,
    })
}

/// Skips a rule for lookups, which take less time to run than to optimize.
#[derive(Debug)]
pub(crate) struct UnlessLookup(Rule);

impl UnlessLookup {
    pub fn wrap(rule: Rule) -> Rule {
        Arc::new(Self(rule))
    }
}

impl PhysicalOptimizerRule for UnlessLookup {
    fn name(&self) -> &str {
        self.0.name()
    }

    fn schema_check(&self) -> bool {
        self.0.schema_check()
    }

    fn optimize(&self, plan: Plan, config: &ConfigOptions) -> DfResult<Plan> {
        match is_lookup(&plan) {
            true => Ok(plan),
            false => self.0.optimize(plan, config),
        }
    }
}
