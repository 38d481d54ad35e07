//! Filters the scans of a plan so that it still has all its rows of some keys. Any other rows that
//! it returns have other keys, and may be wrong.
//!
//! ```text
//! Before: SELECT account, sum(v) FROM sale GROUP BY account
//! After:  SELECT account, sum(v) FROM sale WHERE account IN <keys> GROUP BY account
//! ```
//!
//! A part of the key that a node does not pass on is dropped. A large input without any part is
//! filtered by the values that it must match, which a [`Probe`] finds. The caller runs that query
//! and repeats the pass with its result.

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::tree_node::{Transformed, TreeNodeRecursion};
use datafusion::datasource::source_as_provider;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, Filter, Join, LogicalPlan, LogicalPlanBuilder, TableScan};

use super::affected::{Key, is_kept_by};
use super::columns::rename;
use super::equality::{
    Equality, from_side, in_inputs, of_correlation, on_side, padded_side, translate, unpadded,
};
use super::key_set::KeySet;
use super::nodes::{
    has_one_type, inputs_mut, keeps_apart, lateral, listed, partition, passed, subqueries,
};
use super::pruning::hints;
use super::reads::snapshot_of;
use crate::execution::opaque::Opaque;

/// Maximum probes for one plan.
const MAX_PROBES: usize = 4;

/// The wanted values of some expressions over a node's output.
#[derive(Clone)]
pub(super) struct Keys {
    pub exprs: Vec<Expr>,
    pub set: Arc<KeySet>,
}

impl Keys {
    /// Keeps the parts that can be rewritten. Returns `None` if there are none.
    fn through(&self, rewrite: impl Fn(&Expr) -> Option<Expr>) -> DfResult<Option<Self>> {
        let parts = self.exprs.iter().enumerate();
        let (places, exprs): (Vec<_>, Vec<_>) =
            parts.filter_map(|(at, part)| Some((at, rewrite(part)?))).unzip();
        Ok(match exprs.is_empty() {
            true => None,
            false => Some(Self { exprs, set: self.set.project(&places)? }),
        })
    }

    /// Removes the rows of other keys from a plan's output.
    fn filter(&self, plan: LogicalPlan) -> DfResult<LogicalPlan> {
        Filter::try_new(self.set.predicate(&self.exprs), Arc::new(plan)).map(LogicalPlan::Filter)
    }
}

/// Returns a query for some expressions over a plan's output.
pub(super) fn select(plan: LogicalPlan, values: &[Expr]) -> DfResult<LogicalPlan> {
    let values = values.iter().enumerate().map(|(at, e)| e.clone().alias(format!("__key_{at}")));
    LogicalPlanBuilder::from(plan).project(values)?.build()
}

/// A query whose result the pass needs.
pub(super) struct Probe {
    pub query: Opaque<LogicalPlan>,
    pub types: Vec<DataType>,
    /// The columns in which a null matches nothing.
    pub required: Vec<usize>,
}

/// One pass over a plan. Its methods return the estimated number of rows that the scans pass on.
pub(super) struct Restriction<'a> {
    /// The results of the probes that this pass has not reached yet.
    answers: std::slice::Iter<'a, Arc<KeySet>>,
    /// The first probe without a result. The plan is final if there is none.
    pub pending: Option<Probe>,
    probes: usize,
    /// The rows that a probe must save.
    least_saving: f64,
}

/// Estimates the rows of a stored table that have some keys.
fn scanned(scan: &TableScan, keys: Option<&Keys>) -> DfResult<Option<f64>> {
    let provider = source_as_provider(&scan.source)?;
    let Some(table) = snapshot_of(provider.as_ref()) else { return Ok(None) };
    let estimate = &table.estimate().0;
    let schema = provider.schema();
    let mut share = 1.0_f64;
    if let Some(keys) = keys {
        for (at, part) in keys.exprs.iter().enumerate() {
            let columns = part.column_refs().into_iter();
            let columns =
                columns.filter_map(|c| estimate.columns.get(schema.index_of(&c.name).ok()?));
            let distinct = columns.map(|c| c.distinct.unwrap_or(estimate.rows)).fold(1.0, f64::max);
            share = share.min(keys.set.project(&[at])?.count() as f64 / distinct);
        }
    }
    Ok(Some(estimate.rows * share))
}

/// Estimates the rows that a plan scans.
pub(super) fn all_rows(plan: &LogicalPlan) -> DfResult<f64> {
    let mut rows = 0.0;
    plan.apply_with_subqueries(|node| {
        if let LogicalPlan::TableScan(scan) = node {
            rows += scanned(scan, None)?.unwrap_or_default();
        }
        Ok(TreeNodeRecursion::Continue)
    })?;
    Ok(rows)
}

/// Estimates the rows that a plan scans for some keys without probes.
fn estimate(plan: &LogicalPlan, keys: Option<&Keys>) -> DfResult<f64> {
    Restriction { probes: 0, ..Restriction::new(&[], 0.0) }.visit(&mut plan.clone(), keys)
}

impl<'a> Restriction<'a> {
    pub fn new(answers: &'a [Arc<KeySet>], least_saving: f64) -> Self {
        Self { answers: answers.iter(), pending: None, probes: MAX_PROBES, least_saving }
    }

    /// Restricts a plan to exactly the rows of some keys.
    pub fn exactly(&mut self, plan: &mut LogicalPlan, keys: &Keys) -> DfResult<f64> {
        let rows = self.visit(plan, Some(keys))?;
        *plan = keys.filter(plan.clone())?;
        Ok(rows)
    }

    pub fn visit(&mut self, plan: &mut LogicalPlan, keys: Option<&Keys>) -> DfResult<f64> {
        let Some(keys) = keys else { return all_rows(plan) };
        match plan {
            LogicalPlan::TableScan(scan) => {
                let Some(rows) = scanned(scan, Some(keys))? else { return Ok(0.0) };
                let hints = hints(scan, &keys.exprs, &keys.set)?;
                let predicate = hints
                    .into_iter()
                    .rfold(keys.set.predicate(&keys.exprs), |rest, hint| hint.and(rest));
                *plan = LogicalPlan::Filter(Filter::try_new(predicate, Arc::new(plan.clone()))?);
                Ok(rows)
            }
            LogicalPlan::Join(join) => self.join(join, keys),
            LogicalPlan::Union(_) => self.union(plan, keys),
            LogicalPlan::RecursiveQuery(query) => {
                let kept = keys.through(|part| {
                    let at = query.schema.maybe_index_of_column(part.try_as_col()?)?;
                    is_kept_by(query, at).then(|| part.clone())
                })?;
                match kept {
                    Some(kept) => self.without_probes(|restriction| restriction.union(plan, &kept)),
                    None => all_rows(plan),
                }
            }
            _ => self.unary(plan, keys),
        }
    }

    /// Restricts a part of the plan that cannot run alone.
    fn without_probes(&mut self, visit: impl FnOnce(&mut Self) -> DfResult<f64>) -> DfResult<f64> {
        let probes = std::mem::take(&mut self.probes);
        let rows = visit(self);
        self.probes = probes;
        rows
    }

    /// Returns whether it pays to scan `cost` rows for values of `link`, with which `plan` would
    /// not have to scan all of `rows`.
    fn pays(&self, plan: &LogicalPlan, link: &Key, rows: f64, cost: f64) -> DfResult<bool> {
        let set = Arc::new(KeySet::new(link.types.clone())?);
        let unreached = estimate(plan, Some(&Keys { exprs: link.exprs.clone(), set }))?;
        Ok(rows - unreached > self.least_saving + 2.0 * cost)
    }

    /// Returns the values of `link` in a plan's output, once the caller has supplied them.
    fn probe(
        &mut self,
        plan: LogicalPlan,
        link: &Key,
        required: Vec<usize>,
    ) -> DfResult<Option<Arc<KeySet>>> {
        if self.probes == 0 {
            return Ok(None);
        }
        self.probes -= 1;
        let answer = self.answers.next().cloned();
        if answer.is_none() {
            let query = Opaque::new(select(plan, &link.exprs)?);
            self.pending = Some(Probe { query, types: link.types.clone(), required });
            self.probes = 0;
        }
        Ok(answer)
    }

    fn union(&mut self, plan: &mut LogicalPlan, keys: &Keys) -> DfResult<f64> {
        let keys = keys.through(|part| has_one_type(plan, part).then(|| part.clone()))?;
        let Some(keys) = keys else { return all_rows(plan) };
        let schema = Arc::clone(plan.schema());
        let mut rows = 0.0;
        for input in inputs_mut(plan) {
            let input_keys = keys.through(|part| rename(part, &schema, input.schema()))?;
            rows += self.visit(input, input_keys.as_ref())?;
        }
        Ok(rows)
    }

    fn unary(&mut self, plan: &mut LogicalPlan, keys: &Keys) -> DfResult<f64> {
        let Some(below) = keys.through(|part| passed(plan, part))? else { return all_rows(plan) };
        let Some(keys) = below.through(|part| keeps_apart(plan, part).then(|| part.clone()))?
        else {
            return self.partitions(plan, &below);
        };
        let mut rows = self.subqueries(plan, &keys)?;
        for input in inputs_mut(plan) {
            rows += self.visit(input, Some(&keys))?;
        }
        Ok(rows)
    }

    /// Restricts a window to the partitions that have a row of the keys, which are over its input.
    fn partitions(&mut self, plan: &mut LogicalPlan, keys: &Keys) -> DfResult<f64> {
        let link = partition(plan);
        let rows = all_rows(plan)?;
        let Some(input) = inputs_mut(plan).pop().filter(|_| self.probes > 0) else {
            return Ok(rows);
        };
        let Some(link) = Key::of(input, link) else { return Ok(rows) };
        if !self.pays(input, &link, rows, estimate(input, Some(keys))?)? {
            return Ok(rows);
        }
        let mut wanted = input.clone();
        self.exactly(&mut wanted, keys)?;
        match self.probe(wanted, &link, Vec::new())? {
            // A wrong row of another partition could have one of the keys.
            Some(set) => self.exactly(input, &Keys { exprs: link.exprs, set }),
            None => Ok(rows),
        }
    }

    fn join(&mut self, join: &mut Join, keys: &Keys) -> DfResult<f64> {
        let mut is_in_each_row = unpadded(join);
        // If no key is null in a column of the nullable side, the padded rows are not wanted.
        let mut required = None;
        if let Some(side) = padded_side(join) {
            for (at, part) in keys.exprs.iter().enumerate() {
                let is_column = part.try_as_col().is_some() && on_side(join, side, part).is_some();
                if is_column && !keys.set.has_null(at)? {
                    required = Some(side);
                    is_in_each_row[side] = true;
                }
            }
        }
        let of_side = |side: usize| {
            keys.through(|part| {
                let equivalent = || on_side(join, side, part).filter(|_| required == Some(side));
                in_inputs(join, part)[side].take().or_else(equivalent)
            })
        };
        let mut sides = [of_side(0)?, of_side(1)?];
        if lateral(&join.right).is_some() {
            let Some(keys) = sides[0].as_ref().filter(|_| unpadded(join)[0]) else {
                return Ok(all_rows(&join.left)? + all_rows(&join.right)?);
            };
            let rows = self.subquery(Arc::make_mut(&mut join.right), (&join.left, keys))?;
            return Ok(rows + self.visit(Arc::make_mut(&mut join.left), Some(keys))?);
        }
        let mut rows = [0.0; 2];
        if self.probes > 0 && all_rows(&join.left)? + all_rows(&join.right)? > self.least_saving {
            rows = [
                estimate(&join.left, sides[0].as_ref())?,
                estimate(&join.right, sides[1].as_ref())?,
            ];
        }
        let leaders = (0..2).filter(|side| is_in_each_row[*side] && sides[*side].is_some());
        let leader = leaders.min_by(|a, b| rows[*a].total_cmp(&rows[*b]));
        let first = leader.unwrap_or(0);
        let equalities = from_side(join, first);
        let other_rows = rows[1 - first];
        let mut inputs = [Arc::make_mut(&mut join.left), Arc::make_mut(&mut join.right)];
        inputs.rotate_left(first);
        sides.rotate_left(first);
        let [input, other] = inputs;
        let [keys, mut other_keys] = sides;

        let rows = self.visit(input, keys.as_ref())?;
        let pairing = Equality::pairing(input, &equalities).filter(|_| other_rows > 0.0);
        if let (Some(_), Some(keys), Some(pairing)) = (leader, keys, pairing) {
            let to = Key { exprs: pairing.to, types: pairing.types.clone() };
            if self.pays(other, &to, other_rows, rows)? {
                let from = Key { exprs: pairing.from, types: pairing.types };
                let set = self.probe(keys.filter(input.clone())?, &from, pairing.required)?;
                other_keys = set.map(|set| Keys { exprs: to.exprs, set }).or(other_keys);
            }
        }
        Ok(rows + self.visit(other, other_keys.as_ref())?)
    }

    /// Restricts the subqueries in a node's expressions. `keys` are over its input.
    fn subqueries(&mut self, plan: &mut LogicalPlan, keys: &Keys) -> DfResult<f64> {
        let node: &LogicalPlan = plan;
        let mut rows = 0.0;
        let Some(input) = node.inputs().pop().filter(|_| !subqueries(node).is_empty()) else {
            return Ok(rows);
        };
        let visited = node.clone().map_subqueries(|mut subquery| {
            let equality = match &subquery {
                LogicalPlan::Subquery(inner) => listed(node, inner),
                _ => None,
            };
            rows += match equality.map(|equality| [equality]) {
                Some(equalities) => {
                    let inner_keys = keys.through(|part| translate(input, part, &equalities))?;
                    self.visit(&mut subquery, inner_keys.as_ref())?
                }
                None => self.subquery(&mut subquery, (input, keys))?,
            };
            Ok(Transformed::yes(subquery))
        })?;
        *plan = visited.data;
        Ok(rows)
    }

    /// Restricts a subquery or the right input of a LATERAL join.
    fn subquery(&mut self, plan: &mut LogicalPlan, outer: (&LogicalPlan, &Keys)) -> DfResult<f64> {
        match plan {
            LogicalPlan::SubqueryAlias(node) => {
                self.subquery(Arc::make_mut(&mut node.input), outer)
            }
            LogicalPlan::Subquery(node) => self.without_probes(|restriction| {
                restriction.correlated(Arc::make_mut(&mut node.subquery), outer)
            }),
            _ => all_rows(plan),
        }
    }

    fn correlated(
        &mut self,
        plan: &mut LogicalPlan,
        outer: (&LogicalPlan, &Keys),
    ) -> DfResult<f64> {
        if let LogicalPlan::Filter(filter) = &*plan {
            let equalities = of_correlation(outer.0, filter);
            if !equalities.is_empty() {
                let keys = outer.1.through(|part| translate(outer.0, part, &equalities))?;
                return self.visit(plan, keys.as_ref());
            }
        }
        // In a nested subquery, the same names may refer to another outer query.
        if matches!(plan, LogicalPlan::Subquery(_) | LogicalPlan::TableScan(_)) {
            return all_rows(plan);
        }
        inputs_mut(plan).into_iter().map(|input| self.correlated(input, outer)).sum()
    }
}
