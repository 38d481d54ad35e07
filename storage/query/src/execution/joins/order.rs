//! Reorders adjacent inner joins, by repeatedly joining the two inputs with the smallest result.
//!
//! ```text
//! Before: (line JOIN sale) JOIN <one customer>
//! After:  (<one customer> JOIN sale) JOIN line
//! ```

use std::collections::BTreeSet;
use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TransformedResult as _, TreeNode as _};
use datafusion::common::{JoinSide, JoinType, NullEquality, internal_datafusion_err};
use datafusion::error::Result as DfResult;
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_expr::expressions::Column;
use datafusion::physical_expr::utils::collect_columns;
use datafusion::physical_plan::filter::FilterExec;
use datafusion::physical_plan::joins::{HashJoinExec, HashJoinExecBuilder, PartitionMode};
use datafusion::physical_plan::projection::ProjectionExec;
use datafusion::physical_plan::recursive_query::RecursiveQueryExec;

use super::Plan;
use crate::execution::statistics::{Estimator, join_selectivity};

/// Reorders every group of three or more inner join inputs in a plan.
pub(super) fn reorder(plan: Plan, estimator: &mut Estimator) -> DfResult<Plan> {
    if plan.is::<RecursiveQueryExec>() {
        return Ok(plan);
    }
    let mut graph = Graph::default();
    let output = graph.add(&plan)?;
    if graph.inputs.len() < 3 || !graph.keys.iter().flatten().all(|k| graph.input_of(k).is_some()) {
        return plan.map_children(|child| reorder(child, estimator).map(Transformed::yes)).data();
    }
    for input in &mut graph.inputs {
        input.plan = reorder(Arc::clone(&input.plan), estimator)?;
    }
    while let Some(pair) = graph.smallest_join(estimator)? {
        graph.join(pair, &output)?;
    }
    let [joined] = graph.inputs.as_slice() else { return Ok(plan) };
    let schema = plan.schema();
    let columns = output.iter().zip(schema.fields());
    let columns = columns.map(|(id, field)| Ok((joined.column(*id)?, field.name().clone())));
    let columns = columns.collect::<DfResult<Vec<_>>>()?;
    Ok(Arc::new(ProjectionExec::try_new(columns, Arc::clone(&joined.plan))?))
}

/// A group of inner joins. Its expressions refer to columns by IDs that are unique in the group.
#[derive(Default)]
struct Graph {
    inputs: Vec<Input>,
    keys: Vec<[Term; 2]>,
    filters: Vec<Term>,
    next_id: usize,
}

struct Input {
    plan: Plan,
    /// The ID of each column.
    ids: Vec<usize>,
}

/// An expression and the IDs of its columns.
struct Term {
    expr: PhysicalExprRef,
    ids: Vec<usize>,
}

impl Term {
    /// Converts an expression over columns with the given IDs.
    fn new(expr: &PhysicalExprRef, ids: &[usize]) -> DfResult<Self> {
        let expr = map_columns(expr, |c| Ok(Arc::new(Column::new(c.name(), ids[c.index()]))))?;
        Ok(Self { ids: collect_columns(&expr).iter().map(Column::index).collect(), expr })
    }
}

fn map_columns(
    expr: &PhysicalExprRef,
    f: impl Fn(&Column) -> DfResult<PhysicalExprRef>,
) -> DfResult<PhysicalExprRef> {
    let step = |e: PhysicalExprRef| match e.downcast_ref::<Column>() {
        Some(column) => f(column).map(Transformed::yes),
        None => Ok(Transformed::no(e)),
    };
    Arc::clone(expr).transform_up(step).data()
}

impl Input {
    fn has(&self, term: &Term) -> bool {
        term.ids.iter().all(|id| self.ids.contains(id))
    }

    fn column(&self, id: usize) -> DfResult<PhysicalExprRef> {
        let index = self.ids.iter().position(|listed_id| *listed_id == id);
        let index = index.ok_or_else(|| internal_datafusion_err!("a join lost column {id}"))?;
        Ok(Arc::new(Column::new(self.plan.schema().field(index).name(), index)))
    }

    fn bind(&self, term: &Term) -> DfResult<PhysicalExprRef> {
        map_columns(&term.expr, |column| self.column(column.index()))
    }
}

impl Graph {
    /// Adds the joins at the top of a plan, and returns the IDs of its columns.
    fn add(&mut self, plan: &Plan) -> DfResult<Vec<usize>> {
        if let Some(projection) = plan.downcast_ref::<ProjectionExec>() {
            let columns = projection.expr().iter().map(|e| e.expr.downcast_ref::<Column>());
            if let Some(columns) = columns.collect::<Option<Vec<_>>>() {
                let ids = self.add(projection.input())?;
                return Ok(columns.iter().map(|column| ids[column.index()]).collect());
            }
        }
        let join = plan.downcast_ref::<HashJoinExec>().filter(|join| {
            join.join_type == JoinType::Inner
                && join.null_equality == NullEquality::NullEqualsNothing
                && plan.fetch().is_none()
        });
        let Some(join) = join else {
            let ids: Vec<_> = (self.next_id..).take(plan.schema().fields().len()).collect();
            self.next_id += ids.len();
            self.inputs.push(Input { plan: Arc::clone(plan), ids: ids.clone() });
            return Ok(ids);
        };
        let left = self.add(&join.left)?;
        let right = self.add(&join.right)?;
        for (l, r) in &join.on {
            self.keys.push([Term::new(l, &left)?, Term::new(r, &right)?]);
        }
        if let Some(filter) = &join.filter {
            let side = |side| if side == JoinSide::Left { &left } else { &right };
            let ids: Vec<_> =
                filter.column_indices().iter().map(|c| side(c.side)[c.index]).collect();
            self.filters.push(Term::new(filter.expression(), &ids)?);
        }
        let ids = [left, right].concat();
        Ok(match &join.projection {
            Some(indices) => indices.iter().map(|index| ids[*index]).collect(),
            None => ids,
        })
    }

    /// Returns the one input that a key reads, if there is one.
    fn input_of(&self, key: &Term) -> Option<usize> {
        self.inputs.iter().position(|input| !key.ids.is_empty() && input.has(key))
    }

    /// Returns the join keys between two inputs.
    fn on(&self, left: &Input, right: &Input) -> DfResult<Vec<(PhysicalExprRef, PhysicalExprRef)>> {
        let keys = self.keys.iter().flat_map(|[a, b]| [(a, b), (b, a)]);
        keys.filter(|(l, r)| left.has(l) && right.has(r))
            .map(|(l, r)| Ok((left.bind(l)?, right.bind(r)?)))
            .collect()
    }

    /// Returns the indexes, in ascending order, of the two inputs to join next.
    fn smallest_join(&self, estimator: &mut Estimator) -> DfResult<Option<(usize, usize)>> {
        let pairs = self.keys.iter().filter_map(|[a, b]| self.input_of(a).zip(self.input_of(b)));
        let pairs: BTreeSet<_> = pairs.map(|(a, b)| (a.min(b), a.max(b))).collect();
        let mut best = None;
        for (l, r) in pairs {
            let on = self.on(&self.inputs[l], &self.inputs[r])?;
            let [left, right] = [l, r].map(|i| estimator.estimate(&self.inputs[i].plan));
            let fraction = join_selectivity(on.iter().map(|(l, r)| (left.of(l), right.of(r))));
            let rows = left.rows * right.rows * fraction;
            if best.is_none_or(|(fewest, _)| rows < fewest) {
                best = Some((rows, (l, r)));
            }
        }
        Ok(best.map(|(_, pair)| pair))
    }

    /// Replaces two inputs by their join, which keeps only the columns that are still needed.
    fn join(&mut self, (l, r): (usize, usize), output: &[usize]) -> DfResult<()> {
        let right = self.inputs.remove(r);
        let left = self.inputs.remove(l);
        let on = self.on(&left, &right)?;
        self.keys.retain(|sides| !sides.iter().all(|key| left.has(key) || right.has(key)));
        let terms = || self.keys.iter().flatten().chain(&self.filters);
        let is_needed = |id| output.contains(&id) || terms().any(|term| term.ids.contains(&id));
        let columns = left.ids.into_iter().chain(right.ids).enumerate();
        let (projection, ids) = columns.filter(|(_, id)| is_needed(*id)).unzip();
        let plan = HashJoinExecBuilder::new(left.plan, right.plan, on, JoinType::Inner)
            .with_partition_mode(PartitionMode::CollectLeft)
            .with_projection(Some(projection))
            .build_exec()?;
        let mut joined = Input { plan, ids };
        let filters: Vec<_> = self.filters.extract_if(.., |filter| joined.has(filter)).collect();
        for filter in filters {
            joined.plan = Arc::new(FilterExec::try_new(joined.bind(&filter)?, joined.plan)?);
        }
        self.inputs.push(joined);
        Ok(())
    }
}
