//! Follows a key from a plan's output to its scans, and optionally filters them.
//!
//! At each node, the output rows of a key must depend only on the input rows of that key and on
//! lookups, which are read in full. The filtered plan may return incomplete rows for other keys.
//!
//! ```text
//! Before: SELECT account, sum(v) FROM sale GROUP BY account
//! After:  SELECT account, sum(v) FROM sale WHERE account IN <changed keys> GROUP BY account
//! ```

use std::any::Any;
use std::sync::Arc;

use datafusion::common::plan_err;
use datafusion::common::tree_node::Transformed;
use datafusion::datasource::cte_worktable::CteWorkTable;
use datafusion::datasource::source_as_provider;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, Filter, Join, LogicalPlan, TableScan};
use lakewright_proto::Layer;

use super::columns::{are_interchangeable, rename};
use super::equality::{copy_into_joins, in_inputs, of_correlation, translate};
use super::key_set::KeySet;
use super::nodes::{
    check_branch_types, check_case_types, each, has_subqueries, ignores_key, input_key, inputs_mut,
    is_partitioned_by, listed_key, positions, record_of,
};
use crate::planning::catalog::table_of;
use crate::planning::stability::{is_series, unstable_function};
use crate::relations::marts::stored_table;

/// A scan whose rows each affect one key.
pub(crate) struct Source {
    /// The table. `TABLE__changes` and `MART__days` count as their base tables.
    pub table: (Layer, String),
    pub scan: TableScan,
    /// The key, over the scan's columns.
    pub key: Vec<Expr>,
    /// The `_source_key` column, if a window needs all versions of a record whatever their keys.
    pub record: Option<Expr>,
}

/// How a plan depends on its inputs.
#[derive(Default)]
pub(crate) struct Trace {
    pub sources: Vec<Source>,
    /// Tables in which any row may affect any key.
    pub lookups: Vec<(Layer, String)>,
    /// A function or table whose changes cannot be detected.
    pub untracked: Option<String>,
    /// The columns of all scans and the bounds of series, which a plan's text omits.
    pub scanned: Vec<String>,
    /// The names of the key columns.
    by: Vec<String>,
    /// The values that each source is restricted to, or nothing.
    filters: Vec<Arc<KeySet>>,
    /// The name and key positions of the enclosing recursive queries.
    recursions: Vec<(String, Vec<usize>)>,
}

/// The input of the node that contains a subquery, and its key.
type Outer<'a> = (&'a LogicalPlan, &'a [Expr]);

const RECURSION: &str = "a recursive query must join on the key and return it unchanged";

/// Traces the output columns `by` and applies `filters`, one for each source of an earlier trace.
pub(super) fn trace(
    plan: &LogicalPlan,
    by: &[String],
    filters: Vec<Arc<KeySet>>,
) -> DfResult<(LogicalPlan, Trace)> {
    let mut key = Vec::new();
    for name in by {
        let Some(found) = plan.schema().iter().find(|(_, field)| field.name() == name) else {
            return plan_err!("the query does not return a column {name}");
        };
        let of = found.1.data_type();
        if !are_interchangeable(of, of) {
            return plan_err!("a key cannot have type {of}");
        }
        key.push(Expr::from(found));
    }
    let untracked = unstable_function(plan)?.map(|name| format!("{name}()"));
    let mut trace = Trace { untracked, by: by.to_vec(), filters, ..Trace::default() };
    let joined = plan.clone().transform_up_with_subqueries(|mut node| {
        if let LogicalPlan::Filter(filter) = &mut node {
            copy_into_joins(&filter.predicate, &mut filter.input);
        }
        Ok(Transformed::yes(node))
    });
    let mut plan = joined?.data;
    trace.keyed(&mut plan, &key)?;
    match trace.sources.iter().find(|source| trace.lookups.contains(&source.table)) {
        Some(Source { table: (layer, name), .. }) => plan_err!(
            "a join or subquery reads the rows of {layer}.{name} for all keys; add an equality on \
             the key to its condition"
        ),
        None => Ok((plan, trace)),
    }
}

impl Trace {
    /// Visits a node whose output is needed only for some values of `key`.
    fn keyed(&mut self, plan: &mut LogicalPlan, key: &[Expr]) -> DfResult<()> {
        match plan {
            LogicalPlan::TableScan(_) => self.keyed_scan(plan, key),
            LogicalPlan::Values(_) | LogicalPlan::EmptyRelation(_) => self.lookup(plan, None),
            LogicalPlan::Join(join) => {
                self.join(join, key)?;
                self.subqueries(plan, None)
            }
            LogicalPlan::Union(_) => self.union(plan, key),
            LogicalPlan::RecursiveQuery(query) => {
                let Some(at) = positions(&query.schema, key) else {
                    return plan_err!("{RECURSION}");
                };
                self.recursions.push((query.name.clone(), at));
                self.union(plan, key)?;
                self.recursions.pop();
                Ok(())
            }
            _ => self.unary(plan, key),
        }
    }

    fn unary(&mut self, plan: &mut LogicalPlan, key: &[Expr]) -> DfResult<()> {
        let key = input_key(plan, key)?;
        plan.inputs().iter().try_for_each(|input| check_case_types(input.schema(), &key))?;
        if let LogicalPlan::Window(window) = &*plan {
            if !is_partitioned_by(window, &key) {
                let Some((record, key)) = record_of(window, &key) else {
                    return plan_err!("a window function combines rows of different keys; add the key to its PARTITION BY");
                };
                return self.by_record(plan, record, key);
            }
        }
        self.subqueries(plan, Some(&key))?;
        inputs_mut(plan)?.into_iter().try_for_each(|input| self.keyed(input, &key))
    }

    /// Visits a window over the versions of each record, as in `TABLE__history`.
    fn by_record(&mut self, plan: &mut LogicalPlan, record: Expr, key: Vec<Expr>) -> DfResult<()> {
        let next = self.sources.len();
        self.subqueries(plan, None)?;
        for input in inputs_mut(plan)? {
            self.keyed(input, std::slice::from_ref(&record))?;
        }
        if let Some(source) = self.sources.get_mut(next) {
            source.record = std::mem::replace(&mut source.key, key).pop();
        }
        Ok(())
    }

    fn union(&mut self, plan: &mut LogicalPlan, key: &[Expr]) -> DfResult<()> {
        check_branch_types(plan, key)?;
        let schema = Arc::clone(plan.schema());
        for input in inputs_mut(plan)? {
            let Some(key) = each(key, |part| rename(part, &schema, input.schema())) else {
                return plan_err!("a branch of a UNION does not return the key");
            };
            self.keyed(input, &key)?;
        }
        Ok(())
    }

    fn join(&mut self, join: &mut Join, key: &[Expr]) -> DfResult<()> {
        let [left, right] = [0, 1].map(|side| each(key, |part| in_inputs(join, part)[side].take()));
        let (other, before) = match (left, right) {
            (Some(left), Some(right)) => {
                self.keyed(Arc::make_mut(&mut join.left), &left)?;
                return self.keyed(Arc::make_mut(&mut join.right), &right);
            }
            (Some(left), None) => {
                self.keyed(Arc::make_mut(&mut join.left), &left)?;
                let before = self.lookups.len();
                self.correlated(
                    Arc::make_mut(&mut join.right),
                    (join.left.as_ref(), left.as_slice()),
                )?;
                (&join.right, before)
            }
            (None, Some(right)) => {
                self.keyed(Arc::make_mut(&mut join.right), &right)?;
                let before = self.lookups.len();
                self.lookup(Arc::make_mut(&mut join.left), None)?;
                (&join.left, before)
            }
            (None, None) => {
                return plan_err!(
                    "the key must come from one side of a join, and not from the nullable side of \
                     an outer join; for a FULL JOIN, use coalesce(a.key, b.key)"
                )
            }
        };
        match self.lookups.get(before) {
            Some((layer, name)) if ignores_key(join, other.schema(), &self.by) => plan_err!(
                "the join with {layer}.{name} is not on the key, although both sides have it; add \
                 the key to the join condition, or omit the column from that side with a subquery"
            ),
            _ => Ok(()),
        }
    }

    fn keyed_scan(&mut self, plan: &mut LogicalPlan, key: &[Expr]) -> DfResult<()> {
        let LogicalPlan::TableScan(scan) = &*plan else { return Ok(()) };
        let Some(table) = self.scan(scan, Some(key))? else { return Ok(()) };
        if !matches!(table.0, Layer::Silver | Layer::Gold) {
            self.lookups.push(table);
            return Ok(());
        }
        let predicate = self.filters.get(self.sources.len()).map(|keys| keys.predicate(key));
        self.sources.push(Source { table, scan: scan.clone(), key: key.to_vec(), record: None });
        if let Some(predicate) = predicate {
            *plan = LogicalPlan::Filter(Filter::try_new(predicate, Arc::new(plan.clone()))?);
        }
        Ok(())
    }

    /// Records a scan and returns its table, if it reads one.
    fn scan(
        &mut self,
        scan: &TableScan,
        key: Option<&[Expr]>,
    ) -> DfResult<Option<(Layer, String)>> {
        let fields = scan.projected_schema.fields().iter();
        self.scanned.extend(fields.map(|f| format!("{} {}", f.name(), f.data_type())));
        if let Some((layer, name)) = table_of(scan) {
            let base = name.strip_suffix("__all_changes").unwrap_or(&name);
            return Ok(Some((layer, stored_table(layer, base).to_owned())));
        }
        let provider = source_as_provider(&scan.source)?;
        if let Some(work) = (provider.as_ref() as &dyn Any).downcast_ref::<CteWorkTable>() {
            let found = key.and_then(|key| positions(&scan.projected_schema, key));
            let enclosing = self.recursions.iter().rfind(|(name, _)| name == work.name());
            if enclosing.is_some_and(|(_, at)| Some(at) != found.as_ref()) {
                return plan_err!("{RECURSION}");
            }
        } else if is_series(scan) {
            // The planner has already evaluated the bounds, which may depend on the time.
            self.scanned.push(format!("{provider:?}"));
        } else {
            self.untracked = Some(scan.table_name.to_string());
        }
        Ok(None)
    }

    /// Visits a node whose whole output is needed, unless a filter correlates it with `outer`.
    fn lookup(&mut self, plan: &mut LogicalPlan, outer: Option<Outer<'_>>) -> DfResult<()> {
        if let (LogicalPlan::Filter(filter), Some((outer, key))) = (&*plan, outer) {
            let equalities = of_correlation(outer, filter);
            if let Some(key) = each(key, |part| translate(outer, part, &equalities)) {
                return self.keyed(plan, &key);
            }
        }
        if let LogicalPlan::TableScan(scan) = &*plan {
            let table = self.scan(scan, None)?;
            self.lookups.extend(table);
        }
        self.subqueries(plan, None)?;
        // In a nested subquery, the same names may refer to another outer query.
        let outer = outer.filter(|_| !matches!(plan, LogicalPlan::Subquery(_)));
        inputs_mut(plan)?.into_iter().try_for_each(|input| self.lookup(input, outer))
    }

    /// Visits a subquery, or the right input of a join, which may be `LATERAL`.
    fn correlated(&mut self, plan: &mut LogicalPlan, outer: Outer<'_>) -> DfResult<()> {
        match plan {
            LogicalPlan::SubqueryAlias(node) => {
                self.correlated(Arc::make_mut(&mut node.input), outer)
            }
            LogicalPlan::Subquery(node) => {
                self.lookup(Arc::make_mut(&mut node.subquery), Some(outer))
            }
            _ => self.lookup(plan, None),
        }
    }

    /// Visits the subqueries in a node's expressions. `key` is over the node's input.
    fn subqueries(&mut self, plan: &mut LogicalPlan, key: Option<&[Expr]>) -> DfResult<()> {
        if !has_subqueries(plan) {
            return Ok(());
        }
        let node: &LogicalPlan = plan;
        let outer = node.inputs().first().copied().zip(key);
        let visited = node.clone().map_subqueries(|mut subquery| {
            match (key.and_then(|key| listed_key(node, key, &subquery)), outer) {
                (Some(key), _) => self.keyed(&mut subquery, &key)?,
                (None, Some(outer)) => self.correlated(&mut subquery, outer)?,
                (None, None) => self.lookup(&mut subquery, None)?,
            }
            Ok(Transformed::yes(subquery))
        })?;
        *plan = visited.data;
        Ok(())
    }
}
