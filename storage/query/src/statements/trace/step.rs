//! One step of a trace: from some output rows of a plan node to the input rows that produced them.

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use arrow::compute::{cast, filter, is_not_null, or};
use arrow::row::{RowConverter, SortField};
use arrow_array::{Array as _, ArrayRef, BooleanArray, RecordBatch};
use arrow_schema::{ArrowError, DataType};
use datafusion::common::ScalarValue;
use datafusion::common::tree_node::TreeNode as _;
use datafusion::error::Result;
use datafusion::logical_expr::utils::{conjunction, grouping_set_to_exprlist};
use datafusion::logical_expr::{
    Aggregate, Distinct, DistinctOn, Expr, ExprSchemable as _, Filter, Join, JoinType, LogicalPlan,
    Projection, Window, lit,
};
use lakewright_sql::walk::columns::{Source, sources};

use crate::planning::planned::Planned;

/// Window functions whose value is attributed to the row alone, not to its partition.
const RANKING: [&str; 6] =
    ["row_number", "rank", "dense_rank", "percent_rank", "cume_dist", "ntile"];

/// Some columns of some rows of a plan, by position. Without columns, it selects every row.
pub(crate) type Rows = BTreeMap<usize, ArrayRef>;

/// How to find the rows of an input.
pub(crate) enum Step {
    /// They are part of the node's own rows.
    Known(Planned, Rows),
    /// The input must be run.
    Search(Box<Search>),
}

/// A query whose first columns are compared with wanted values.
pub(crate) struct Search {
    pub(crate) input: Planned,
    pub(crate) query: Planned,
    /// The positions in `input` of the query's other columns.
    pub(crate) columns: Vec<usize>,
    types: Vec<DataType>,
    converter: RowConverter,
    wanted: HashSet<Vec<u8>>,
}

impl Search {
    /// Searches `input` for rows on which the expressions have the given values. It returns the
    /// columns in `used`, because rows that agree in these contribute alike.
    fn new(
        input: &LogicalPlan,
        mut conditions: Vec<(Expr, ArrayRef)>,
        used: &HashSet<String>,
    ) -> Result<Self> {
        conditions.retain(|(expr, values)| {
            !expr.is_volatile() && !values.data_type().is_nested() && !values.data_type().is_null()
        });
        let mut plan = input.clone();
        if let Some(narrow) =
            conjunction(conditions.iter().filter_map(|(e, v)| prefilter(input, e, v)))
        {
            plan = LogicalPlan::Filter(Filter::try_new(narrow, Arc::new(plan))?);
        }
        let (mut exprs, values): (Vec<Expr>, Vec<ArrayRef>) = conditions.into_iter().unzip();
        let mut columns = Vec::new();
        for (at, column) in input.schema().columns().into_iter().enumerate() {
            if used.contains(&column.name) {
                columns.push(at);
                exprs.push(Expr::Column(column));
            }
        }
        let exprs =
            exprs.into_iter().enumerate().map(|(i, e)| e.unalias().alias(format!("__traced_{i}")));
        let query = LogicalPlan::Projection(Projection::try_new(exprs.collect(), Arc::new(plan))?);
        let types: Vec<DataType> = values.iter().map(|v| v.data_type().clone()).collect();
        let converter = RowConverter::new(types.iter().cloned().map(SortField::new).collect())?;
        let wanted =
            converter.convert_columns(&values)?.iter().map(|row| row.data().to_vec()).collect();
        Ok(Self {
            input: Planned::new(input.clone()),
            query: Planned::new(query),
            columns,
            types,
            converter,
            wanted,
        })
    }

    /// Searches a plan for the rest of the columns of `rows`.
    pub(super) fn completing(
        plan: &LogicalPlan,
        rows: &Rows,
        used: &HashSet<String>,
    ) -> Result<Self> {
        let columns: Vec<Expr> = plan.schema().columns().into_iter().map(Expr::Column).collect();
        Self::new(plan, paired(&columns, rows), used)
    }

    /// Returns the matching rows of a batch of the query, without the compared columns.
    pub(crate) fn matches(&self, batch: &RecordBatch) -> Result<RecordBatch, ArrowError> {
        if self.types.is_empty() {
            return Ok(batch.clone());
        }
        let compared = batch.columns().iter().zip(&self.types).map(|(column, to)| cast(column, to));
        let rows = self.converter.convert_columns(&compared.collect::<Result<Vec<_>, _>>()?)?;
        let mask: BooleanArray =
            rows.iter().map(|row| Some(self.wanted.contains(row.data()))).collect();
        let rest: Vec<usize> = (self.types.len()..batch.num_columns()).collect();
        arrow::compute::filter_record_batch(&batch.project(&rest)?, &mask)
    }
}

/// Returns a condition that the optimizer can push into scans, so that a search reads few rows.
fn prefilter(input: &LogicalPlan, expr: &Expr, values: &ArrayRef) -> Option<Expr> {
    let column @ Expr::Column(_) = expr.clone().unalias() else { return None };
    let kind = column.get_type(input.schema().as_ref()).ok()?;
    if kind != *values.data_type()
        || values.null_count() > 0
        || !matches!(kind, DataType::Utf8 | DataType::Int64)
    {
        return None;
    }
    let values = (0..values.len()).map(|row| ScalarValue::try_from_array(values, row).ok());
    let mut values: Vec<ScalarValue> = values.collect::<Option<_>>()?;
    // A single value makes the column constant, and DataFusion then drops it from sorts that later
    // windows need. The extra rows are discarded by the exact comparison.
    for extra in [i64::MIN, i64::MAX] {
        values.push(ScalarValue::from(extra).cast_to(&kind).ok()?);
    }
    values.sort_by(|a, b| a.partial_cmp(b).unwrap_or(std::cmp::Ordering::Equal));
    values.dedup();
    (values.len() <= 200).then(|| column.in_list(values.into_iter().map(lit).collect(), false))
}

fn paired(exprs: &[Expr], rows: &Rows) -> Vec<(Expr, ArrayRef)> {
    rows.iter()
        .filter_map(|(at, values)| Some((exprs.get(*at)?.clone(), Arc::clone(values))))
        .collect()
}

/// Splits rows by the value of one column.
pub(super) fn split(rows: &Rows, by: &ArrayRef) -> Result<Vec<(i64, Rows)>> {
    use arrow_array::cast::AsArray as _;
    let by = cast(by, &DataType::Int64)?;
    let by = by.as_primitive::<arrow_array::types::Int64Type>();
    let distinct: std::collections::BTreeSet<i64> = by.iter().flatten().collect();
    let part = |value: i64| {
        Ok((value, filtered(rows, &by.iter().map(|v| Some(v == Some(value))).collect())?))
    };
    distinct.into_iter().map(part).collect()
}

fn filtered(rows: &Rows, mask: &BooleanArray) -> Result<Rows> {
    rows.iter().map(|(at, values)| Ok((*at, filter(values, mask)?))).collect()
}

fn known(input: &LogicalPlan, rows: Rows) -> Step {
    Step::Known(Planned::new(input.clone()), rows)
}

/// Returns the steps to the inputs of a node.
pub(super) fn steps(node: &LogicalPlan, rows: &Rows, used: &HashSet<String>) -> Result<Vec<Step>> {
    match node {
        LogicalPlan::Projection(Projection { input, .. })
        | LogicalPlan::Distinct(Distinct::On(DistinctOn { input, .. })) => {
            projected(input, computed(node, rows), used)
        }
        LogicalPlan::Aggregate(aggregate) => grouped(aggregate, rows, used),
        LogicalPlan::Join(join) => joined(node, join, rows),
        LogicalPlan::Window(window) => windowed(window, passed_on(node, rows, 0), used),
        // Unions nest to the left, so their last branch would otherwise be reached first.
        LogicalPlan::Union(_) => {
            let mut all = Vec::new();
            let mut rest = vec![(node, rows.clone())];
            while let Some((branch, rows)) = rest.pop() {
                if matches!(branch, LogicalPlan::Union(_)) {
                    let inputs = branch.inputs().into_iter().enumerate().rev();
                    rest.extend(inputs.map(|(at, input)| (input, passed_on(branch, &rows, at))));
                } else {
                    all.push(known(branch, rows));
                }
            }
            Ok(all)
        }
        _ => {
            let inputs = node.inputs().into_iter().enumerate();
            Ok(inputs.map(|(at, input)| known(input, passed_on(node, rows, at))).collect())
        }
    }
}

/// Pairs each producer of the columns of `rows` with its values.
fn produced<'a>(
    node: &'a LogicalPlan,
    rows: &'a Rows,
) -> impl Iterator<Item = (Source<'a>, ArrayRef)> {
    rows.range(..node.schema().fields().len()).flat_map(move |(at, values)| {
        sources(node, *at).into_iter().map(move |source| (source, Arc::clone(values)))
    })
}

/// Returns the columns that come unchanged from one input, at their positions in it.
fn passed_on(node: &LogicalPlan, rows: &Rows, input: usize) -> Rows {
    let kept = produced(node, rows).filter_map(|(source, values)| match source {
        Source::Input(from, at) if from == input => Some((at, values)),
        _ => None,
    });
    kept.collect()
}

/// Returns the columns that the node computes, with their expressions.
fn computed(node: &LogicalPlan, rows: &Rows) -> Vec<(Expr, ArrayRef)> {
    let kept = produced(node, rows).filter_map(|(source, values)| match source {
        Source::Computed(expr) => Some((expr.clone(), values)),
        _ => None,
    });
    kept.collect()
}

fn projected(
    input: &LogicalPlan,
    mut conditions: Vec<(Expr, ArrayRef)>,
    used: &HashSet<String>,
) -> Result<Vec<Step>> {
    // A sum of floats or a concatenation can differ between two runs.
    if input.exists(|node| Ok(matches!(node, LogicalPlan::Aggregate(_))))? {
        conditions.retain(|(expr, values)| {
            !values.data_type().is_floating()
                && !expr.column_refs().iter().any(|c| c.name.starts_with("string_agg("))
        });
    }
    Ok(vec![Step::Search(Search::new(input, conditions, used)?.into())])
}

fn grouped(aggregate: &Aggregate, rows: &Rows, used: &HashSet<String>) -> Result<Vec<Step>> {
    let keys: Vec<Expr> =
        grouping_set_to_exprlist(&aggregate.group_expr)?.into_iter().cloned().collect();
    let has_sets = matches!(aggregate.group_expr.as_slice(), [Expr::GroupingSet(_)]);
    let sets = match rows.get(&keys.len()).filter(|_| has_sets) {
        Some(ids) => split(rows, ids)?,
        None => vec![(0, rows.clone())],
    };
    let search = |(id, mut rows): (i64, Rows)| {
        // The grouping ID has a bit for each key that is rolled up, the last key in the lowest.
        rows.retain(|at, _| {
            *at < keys.len() && (id == 0 || (id >> (keys.len() - 1 - at)) & 1 == 0)
        });
        Search::new(&aggregate.input, paired(&keys, &rows), used).map(Box::new).map(Step::Search)
    };
    sets.into_iter().map(search).collect()
}

fn joined(node: &LogicalPlan, join: &Join, rows: &Rows) -> Result<Vec<Step>> {
    let side = |at: usize, is_optional: bool| -> Result<Step> {
        let input = node.inputs()[at];
        let passed = passed_on(node, rows, at);
        let Some(any) = passed.values().next().filter(|_| is_optional) else {
            return Ok(known(input, passed));
        };
        let is_matched =
            passed.values().try_fold(is_not_null(any)?, |mask, v| or(&mask, &is_not_null(v)?))?;
        Ok(known(input, filtered(&passed, &is_matched)?))
    };
    // The generated periods of a metric scan its whole model, but contribute no rows.
    if join.left.schema().has_column_with_unqualified_name("__source") {
        return Ok(vec![side(1, true)?]);
    }
    Ok(match join.join_type {
        JoinType::LeftSemi | JoinType::LeftAnti | JoinType::LeftMark => {
            vec![side(0, false)?]
        }
        JoinType::RightSemi | JoinType::RightAnti | JoinType::RightMark => {
            vec![side(1, false)?]
        }
        kind => vec![
            side(0, matches!(kind, JoinType::Right | JoinType::Full))?,
            side(1, matches!(kind, JoinType::Left | JoinType::Full))?,
        ],
    })
}

fn windowed(window: &Window, mut rows: Rows, used: &HashSet<String>) -> Result<Vec<Step>> {
    let columns = window.input.schema().columns();
    let mut reads_peers = false;
    for expr in &window.window_expr {
        let Expr::WindowFunction(call) = expr.clone().unalias() else { continue };
        if !RANKING.contains(&call.fun.name()) {
            reads_peers = true;
            rows.retain(|at, _| {
                call.params.partition_by.iter().any(|key| key.try_as_col() == Some(&columns[*at]))
            });
        }
    }
    Ok(vec![match reads_peers {
        true => Step::Search(Search::completing(&window.input, &rows, used)?.into()),
        false => known(&window.input, rows),
    }])
}
