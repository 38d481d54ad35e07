//! Estimates the output of physical operators.

use std::collections::HashMap;
use std::sync::Arc;

use datafusion::common::JoinType;
use datafusion::datasource::physical_plan::FileScanConfig;
use datafusion::datasource::source::DataSourceExec;
use datafusion::physical_plan::ExecutionPlan;
use datafusion::physical_plan::aggregates::{AggregateExec, AggregateMode};
use datafusion::physical_plan::filter::FilterExec;
use datafusion::physical_plan::joins::{CrossJoinExec, HashJoinExec, NestedLoopJoinExec};
use datafusion::physical_plan::projection::{ProjectionExec, ProjectionExpr};
use datafusion::physical_plan::union::UnionExec;
use datafusion::physical_plan::unnest::UnnestExec;

use super::files::TableEstimate;
use super::selectivity::{DEFAULT, selectivity};
use super::{ColumnEstimate, Estimate};

/// The assumed row count of a source without statistics.
const UNKNOWN_ROWS: usize = 1_000;
/// The assumed length of a list.
const LIST_LENGTH: f64 = 10.0;

/// Caches the estimates of the operators of one query.
#[derive(Default)]
pub(crate) struct Estimator {
    /// Keyed by address. Holding the operator prevents the reuse of its address.
    known: HashMap<usize, (Arc<dyn ExecutionPlan>, Estimate)>,
}

impl Estimator {
    pub fn estimate(&mut self, plan: &Arc<dyn ExecutionPlan>) -> Estimate {
        let address = Arc::as_ptr(plan).addr();
        if let Some((_, cached)) = self.known.get(&address) {
            return cached.clone();
        }
        let inputs: Vec<_> = plan.children().into_iter().map(|c| self.estimate(c)).collect();
        let Estimate { rows, columns } = of_operator(plan, &inputs);
        let rows = rows.min(plan.fetch().unwrap_or(usize::MAX) as f64).max(1.0);
        // Windows and aggregates append columns.
        let mut estimate = Estimate::unknown(&plan.schema(), rows);
        estimate
            .columns
            .iter_mut()
            .zip(columns)
            .for_each(|(column, input_column)| *column = input_column);
        self.known.insert(address, (Arc::clone(plan), estimate.clone()));
        estimate
    }
}

fn of_operator(plan: &Arc<dyn ExecutionPlan>, inputs: &[Estimate]) -> Estimate {
    let Some((first, last)) = inputs.first().zip(inputs.last()) else {
        return of_scan(plan).unwrap_or_else(|| {
            let statistics = plan.partition_statistics(None).ok();
            let rows = statistics.and_then(|statistics| statistics.num_rows.get_value().copied());
            Estimate { rows: rows.unwrap_or(UNKNOWN_ROWS) as f64, columns: Vec::new() }
        });
    };
    let with_rows = |rows| Estimate { rows, ..first.clone() };
    if let Some(filter) = plan.downcast_ref::<FilterExec>() {
        with_rows(first.rows * selectivity(filter.predicate(), first))
            .project(filter.projection().as_deref())
    } else if let Some(projection) = plan.downcast_ref::<ProjectionExec>() {
        of_projection(projection.expr(), first)
    } else if let Some(aggregate) = plan.downcast_ref::<AggregateExec>() {
        if matches!(aggregate.mode(), AggregateMode::Final | AggregateMode::FinalPartitioned) {
            return first.clone();
        }
        let keys = aggregate.group_expr().expr().iter().map(|(key, _)| first.of(key));
        let columns: Vec<_> = keys.collect();
        let groups: f64 = columns.iter().map(|c| c.distinct.unwrap_or(c.source_rows)).product();
        Estimate { rows: groups.min(first.rows), columns }
    } else if let Some(join) = plan.downcast_ref::<HashJoinExec>() {
        let keys = join.on.iter().map(|(left, right)| (first.of(left), last.of(right)));
        let fraction = join_selectivity(keys) * if join.filter.is_some() { DEFAULT } else { 1.0 };
        of_join(join.join_type, first, last, fraction).project(join.projection.as_deref())
    } else if let Some(join) = plan.downcast_ref::<NestedLoopJoinExec>() {
        of_join(*join.join_type(), first, last, DEFAULT).project(join.projection().as_deref())
    } else if plan.is::<CrossJoinExec>() {
        of_join(JoinType::Inner, first, last, 1.0)
    } else if plan.is::<UnionExec>() {
        with_rows(inputs.iter().map(|input| input.rows).sum())
    } else if plan.is::<UnnestExec>() {
        with_rows(first.rows * LIST_LENGTH)
    } else {
        first.clone()
    }
}

fn of_scan(plan: &Arc<dyn ExecutionPlan>) -> Option<Estimate> {
    let source = plan.downcast_ref::<DataSourceExec>()?.data_source();
    let scan = source.downcast_ref::<FileScanConfig>()?;
    let mut files = scan.file_groups.iter().flat_map(|group| group.iter());
    let table = files.find_map(|file| file.extension::<TableEstimate>())?;
    Some(of_projection(scan.file_source.projection()?.as_ref(), &table.0))
}

fn of_projection(exprs: &[ProjectionExpr], input: &Estimate) -> Estimate {
    Estimate { rows: input.rows, columns: exprs.iter().map(|e| input.of(&e.expr)).collect() }
}

fn of_join(join_type: JoinType, left: &Estimate, right: &Estimate, fraction: f64) -> Estimate {
    let matches = left.rows * right.rows * fraction;
    let both = |rows| Estimate { rows, columns: [&left.columns[..], &right.columns].concat() };
    match join_type {
        JoinType::Inner => both(matches),
        JoinType::Left => both(matches.max(left.rows)),
        JoinType::Right => both(matches.max(right.rows)),
        JoinType::Full => both(matches.max(left.rows).max(right.rows)),
        JoinType::LeftSemi => Estimate { rows: matches.min(left.rows), ..left.clone() },
        JoinType::RightSemi => Estimate { rows: matches.min(right.rows), ..right.clone() },
        JoinType::LeftAnti | JoinType::LeftMark => left.clone(),
        JoinType::RightAnti | JoinType::RightMark => right.clone(),
    }
}

/// Returns the fraction of row pairs with equal keys.
///
/// A composite key, or a key without statistics, is assumed to identify a row of the smaller table.
pub(crate) fn join_selectivity(
    keys: impl Iterator<Item = (ColumnEstimate, ColumnEstimate)>,
) -> f64 {
    let mut combinations = 1.0;
    let mut limit = 1.0_f64;
    for (left, right) in keys {
        let smaller = left.source_rows.min(right.source_rows);
        let values = left.distinct.unwrap_or(smaller).max(right.distinct.unwrap_or(smaller));
        combinations *= values;
        limit = limit.max(values).max(smaller);
    }
    limit.min(combinations).recip()
}
