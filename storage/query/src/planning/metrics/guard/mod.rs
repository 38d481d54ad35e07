//! Rejects queries that would aggregate a metric wrongly, by tracing the origin of every column.

mod comparisons;
mod origins;
pub(crate) mod refusal;

use std::collections::HashSet;
use std::ops::Range;
use std::rc::Rc;

use datafusion::common::plan_err;
use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::logical_expr::utils::{grouping_set_to_exprlist, merge_schema, split_conjunction};
use datafusion::logical_expr::{
    Aggregate, BinaryExpr, Distinct, Expr, LogicalPlan, Operator, ident,
};
use lakewright_metrics::KNOWN_AT;
use lakewright_sql::walk::columns::{Source, sources};

use super::formula::Measure;
use super::functions::{MEASURE, NOT_A_METRIC};
use super::plans::{columns_of, unaliased};
use super::provider::ModelTable;
use super::selection::{base, is_read};
use super::time;
use origins::{Computed, Inputs, MetricColumn, Origin, Traced, known_at_scans};
use refusal::{Suggestion, bare};

/// A key by which no query can group.
const UNREACHABLE: usize = usize::MAX;

/// Checks a plan in which models have not been expanded.
pub(super) fn check(plan: &LogicalPlan) -> DfResult<()> {
    Guard::default().result(plan)
}

/// A scan of a model.
struct Scan {
    table: ModelTable,
    ids: Range<usize>,
    conditions: Vec<Expr>,
    /// Whether a condition chooses its `known_at`.
    has_instants: bool,
}

#[derive(Default)]
struct Guard {
    next_id: usize,
    scans: Vec<Scan>,
    /// The IDs of the columns that a condition limits to one value.
    constant: HashSet<usize>,
}

fn aggregate_first(metric: &MetricColumn, below: &LogicalPlan) -> String {
    let operation = match below {
        LogicalPlan::Join(_) => "a join",
        LogicalPlan::Distinct(_) => "DISTINCT",
        LogicalPlan::Limit(_) | LogicalPlan::Sort(_) => "LIMIT",
        LogicalPlan::Window(_) => "a window function",
        LogicalPlan::Unnest(_) => "UNNEST",
        _ => "a set operation",
    };
    format!(
        "metric {} cannot be computed after {operation}; aggregate first, in a subquery, and apply \
         {operation} to the result",
        metric.name
    )
}

impl Guard {
    fn column(&mut self, origin: Origin) -> Traced {
        self.next_id += 1;
        Traced { id: self.next_id - 1, origin }
    }

    /// Returns an error that suggests grouping the metric by the dimensions among `keys`.
    fn refuse(&self, metric: &MetricColumn, keys: &[Traced], reason: &str) -> DataFusionError {
        let scan = &self.scans[metric.scan];
        let keys = keys.iter().filter_map(|key| match &key.origin {
            Origin::Dimension(of, value) if *of == metric.scan => Some(value.as_ref().clone()),
            _ => None,
        });
        let metric = metric.name.to_string();
        let conditions = scan.conditions.clone();
        Suggestion { table: &scan.table, metric, keys: keys.collect(), conditions }.refuse(reason)
    }

    /// Returns a metric among the columns, unless they include all columns of its model.
    fn stray<'a>(&self, columns: &'a [Traced]) -> Option<&'a MetricColumn> {
        let ids: HashSet<usize> = columns.iter().map(|column| column.id).collect();
        let mut metrics = columns.iter().filter_map(Traced::metric);
        metrics.find(|metric| !self.scans[metric.scan].ids.clone().all(|id| ids.contains(&id)))
    }

    /// Checks a query or a subquery expression.
    fn result(&mut self, plan: &LogicalPlan) -> DfResult<()> {
        let columns = self.trace(plan)?;
        self.stray(&columns).map_or(Ok(()), |m| Err(self.refuse(m, &columns, &bare(&m.name))))
    }

    fn trace(&mut self, plan: &LogicalPlan) -> DfResult<Vec<Traced>> {
        plan.apply_subqueries(|query| self.result(query).map(|()| TreeNodeRecursion::Continue))?;
        let mut below = Vec::new();
        for input in plan.inputs() {
            below.push(self.trace(input)?);
        }
        self.node(plan, &below)
    }

    fn node(&mut self, plan: &LogicalPlan, below: &[Vec<Traced>]) -> DfResult<Vec<Traced>> {
        let names = plan.inputs().into_iter().flat_map(|input| input.schema().columns());
        let columns = names.zip(below.concat()).collect();
        let inputs = Inputs { schema: merge_schema(&plan.inputs()), columns };
        let models: Vec<_> = self.scans.iter().map(|scan| &*scan.table.model).collect();
        for expr in plan.expressions() {
            comparisons::check(&expr, &inputs, &models)?;
        }
        match plan {
            LogicalPlan::TableScan(scan) => {
                if let Some(table) = ModelTable::of(scan) {
                    return Ok(self.scan(table));
                }
            }
            LogicalPlan::Explain(_) | LogicalPlan::Analyze(_) => return Ok(below.concat()),
            LogicalPlan::Projection(projection) => return self.values(&projection.expr, &inputs),
            LogicalPlan::Aggregate(aggregate) => return self.aggregate(plan, aggregate, &inputs),
            LogicalPlan::Union(_) | LogicalPlan::RecursiveQuery(_) => return Ok(self.union(below)),
            LogicalPlan::Distinct(Distinct::On(on)) => {
                let order = on.sort_expr.iter().flatten().map(|sort| &sort.expr);
                for key in on.on_expr.iter().chain(order) {
                    self.forbid_metrics(key, &inputs, &[])?;
                }
                return self.values(&on.select_expr, &inputs);
            }
            LogicalPlan::Distinct(_) => {
                let columns = below.concat();
                if let Some(metric) = self.stray(&columns) {
                    return Err(self.refuse(metric, &columns, &aggregate_first(metric, plan)));
                }
            }
            LogicalPlan::Window(window) => {
                let mut columns = below.concat();
                for call in &window.window_expr {
                    columns.push(self.window(call, &inputs)?);
                }
                return Ok(columns);
            }
            LogicalPlan::Filter(filter) => self.filter(plan, &filter.predicate, &inputs)?,
            LogicalPlan::Join(join) => {
                if let Some(condition) = &join.filter {
                    self.require_instants(condition, &inputs)?;
                }
            }
            _ => {}
        }
        for expr in plan.expressions() {
            self.forbid_metrics(&expr, &inputs, &[])?;
        }
        let columns = (0..plan.schema().fields().len()).map(|at| {
            let passed_on = match sources(plan, at).pop() {
                Some(Source::Input(input, at)) => below[input].get(at),
                Some(Source::Computed(_) | Source::Unnested(_)) | None => None,
            };
            passed_on.cloned().unwrap_or_else(|| self.column(Origin::Other))
        });
        Ok(columns.collect())
    }

    fn scan(&mut self, table: ModelTable) -> Vec<Traced> {
        let scan = self.scans.len();
        let first = self.next_id;
        let mut columns = Vec::new();
        for name in table.schema.fields().iter().map(|field| field.name().as_str()) {
            columns.push(self.column(match Measure::named(&table.model, name) {
                Some(_) => Origin::Metric(MetricColumn { scan, name: name.into() }),
                None => Origin::Dimension(scan, Rc::new(ident(name))),
            }));
        }
        self.scans.push(Scan {
            table,
            ids: first..self.next_id,
            conditions: Vec::new(),
            has_instants: false,
        });
        columns
    }

    fn union(&mut self, below: &[Vec<Traced>]) -> Vec<Traced> {
        let mut origins: Vec<Origin> =
            below.iter().take(1).flatten().map(|c| c.origin.clone()).collect();
        for branch in below {
            for (origin, column) in origins.iter_mut().zip(branch) {
                match &column.origin {
                    Origin::Metric(_) => *origin = column.origin.clone(),
                    Origin::Computed(computed) if !matches!(origin, Origin::Metric(_)) => {
                        *origin = Origin::Computed(Computed {
                            keys: vec![UNREACHABLE],
                            ..computed.clone()
                        });
                    }
                    _ => {}
                }
            }
        }
        origins.into_iter().map(|origin| self.column(origin)).collect()
    }

    fn forbid_metrics(&self, expr: &Expr, inputs: &Inputs, keys: &[Traced]) -> DfResult<()> {
        inputs.metric(expr).map_or(Ok(()), |m| Err(self.refuse(m, keys, &bare(&m.name))))
    }

    fn values(&mut self, exprs: &[Expr], inputs: &Inputs) -> DfResult<Vec<Traced>> {
        let mut columns = Vec::new();
        for expr in exprs {
            if let Some(same) = inputs.same(expr) {
                columns.push(same.clone());
                continue;
            }
            self.forbid_metrics(expr, inputs, &columns)?;
            columns.push(self.column(match inputs.dimension(expr) {
                Some((scan, value)) => Origin::Dimension(scan, Rc::new(value)),
                None => inputs.computed(expr).map_or(Origin::Other, Origin::Computed),
            }));
        }
        Ok(columns)
    }

    /// Rejects a condition on `known_at` that comes too late to choose the instants.
    fn require_instants(&self, condition: &Expr, inputs: &Inputs) -> DfResult<()> {
        if known_at_scans(condition, inputs).into_iter().all(|scan| self.scans[scan].has_instants) {
            return Ok(());
        }
        plan_err!(
            "a condition on known_at must be in the WHERE clause of the query that reads the \
             model, before any aggregate, join or LIMIT"
        )
    }

    fn filter(&mut self, plan: &LogicalPlan, predicate: &Expr, inputs: &Inputs) -> DfResult<()> {
        if is_read(plan) {
            for scan in known_at_scans(predicate, inputs) {
                self.scans[scan].has_instants = true;
            }
        }
        self.require_instants(predicate, inputs)?;
        for condition in split_conjunction(predicate) {
            if let Some((scan, resolved)) = inputs.dimension(condition) {
                self.scans[scan].conditions.push(resolved);
            }
            let (left, right) = match condition {
                Expr::BinaryExpr(BinaryExpr { left, op: Operator::Eq, right }) => {
                    (&**left, &**right)
                }
                Expr::InList(list) if !list.negated && list.list.len() == 1 => {
                    (&*list.expr, &list.list[0])
                }
                _ => continue,
            };
            for (column, value) in [(left, right), (right, left)] {
                let column = column.try_as_col().filter(|_| inputs.read(value).is_empty());
                self.constant.extend(column.and_then(|c| inputs.get(c)).map(|traced| traced.id));
            }
        }
        Ok(())
    }

    /// Checks a call that has no metric column as its argument, and returns the origin of its value.
    fn merge(
        &self,
        function: &str,
        call: &Expr,
        keys: &[Traced],
        inputs: &Inputs,
    ) -> DfResult<Option<Computed>> {
        self.forbid_metrics(call, inputs, keys)?;
        let computed = inputs.computed(call);
        let Some(Computed { metric, kind, keys: needed, .. }) = &computed else {
            return if function == MEASURE { plan_err!("{NOT_A_METRIC}") } else { Ok(None) };
        };
        let is_kept =
            |id: &usize| self.constant.contains(id) || keys.iter().any(|key| key.id == *id);
        let reason = match function {
            MEASURE => format!("metric {} has already been aggregated", metric.name),
            "sum" | "avg" if !needed.iter().all(is_kept) => format!(
                "{0} would merge groups of metric {1}, which is {kind}; compute it at the grouping \
                 that you need, or write {0}(plain(...)) to treat the values as plain numbers",
                function.to_uppercase(),
                metric.name
            ),
            _ => return Ok(computed),
        };
        Err(self.refuse(metric, keys, &reason))
    }

    fn window(&mut self, call: &Expr, inputs: &Inputs) -> DfResult<Traced> {
        let mut computed = None;
        if let Expr::WindowFunction(window) = unaliased(call) {
            let keys = self.values(&window.params.partition_by, inputs)?;
            computed = self.merge(window.fun.name(), call, &keys, inputs)?;
        }
        Ok(self.column(computed.map_or(Origin::Other, Origin::Computed)))
    }

    fn aggregate(
        &mut self,
        plan: &LogicalPlan,
        aggregate: &Aggregate,
        inputs: &Inputs,
    ) -> DfResult<Vec<Traced>> {
        let written: Vec<Expr> =
            grouping_set_to_exprlist(&aggregate.group_expr)?.into_iter().cloned().collect();
        let mut keys = self.values(&written, inputs)?;
        for key in &written {
            self.forbid_metrics(key, inputs, &keys)?;
        }
        // Constant keys do not separate groups.
        let varying = keys.iter().zip(&written).filter(|(_, key)| !inputs.read(key).is_empty());
        let mut ids: Vec<usize> = varying.map(|(key, _)| key.id).collect();
        if matches!(aggregate.group_expr[..], [Expr::GroupingSet(_)]) {
            // Subtotals merge the groups below, and overlap in the result.
            keys = keys.into_iter().map(|key| self.column(key.origin)).collect();
            keys.push(self.column(Origin::Other));
            ids = vec![UNREACHABLE];
        }
        let mut columns = keys.clone();
        for expr in &aggregate.aggr_expr {
            let Expr::AggregateFunction(call) = unaliased(expr) else {
                return plan_err!("{expr} is not an aggregate function");
            };
            if let Some(filter) = &call.params.filter {
                self.forbid_metrics(filter, inputs, &keys)?;
                self.require_instants(filter, inputs)?;
            }
            let function = call.func.name();
            let computed = match call.params.args.iter().find_map(|e| inputs.metric(e)) {
                Some(metric) if !is_read(plan) => {
                    let reason = aggregate_first(metric, base(&aggregate.input, false));
                    return Err(self.refuse(metric, &keys, &reason));
                }
                Some(metric) => {
                    let is_simple = !call.params.distinct
                        && matches!(&call.params.args[..], [only] if inputs.same(only).is_some());
                    self.measure(function, is_simple, metric, &keys)?
                }
                None => self.merge(function, expr, &keys, inputs)?,
            };
            let computed = computed.map(|computed| {
                let adds_up = computed.adds_up && matches!(function, "sum" | MEASURE);
                let is_timeless = |id: &usize| {
                    keys.iter().any(|k| k.id == *id && self.is_timeless(k, computed.metric.scan))
                };
                let keys = ids.iter().copied().filter(|id| !(adds_up && is_timeless(id))).collect();
                Computed { keys, adds_up, ..computed }
            });
            columns.push(self.column(computed.map_or(Origin::Other, Origin::Computed)));
        }
        Ok(columns)
    }

    /// Returns whether a key divides the rows of a scan without choosing a period or an instant.
    fn is_timeless(&self, key: &Traced, scan: usize) -> bool {
        let is_time =
            |name: &str| name == KNOWN_AT || time::grain(&self.scans[scan].table, name).is_some();
        let Origin::Dimension(of, value) = &key.origin else { return false };
        *of == scan && !columns_of(value).iter().any(|column| is_time(&column.name))
    }

    /// Checks an aggregate of a metric column.
    fn measure(
        &self,
        function: &str,
        is_simple: bool,
        metric: &MetricColumn,
        keys: &[Traced],
    ) -> DfResult<Option<Computed>> {
        let name = &metric.name;
        let measure = Measure::named(&self.scans[metric.scan].table.model, name);
        let kind = measure.and_then(Measure::non_additive);
        let applies = function == MEASURE || measure.is_some_and(|m| m.accepts(function));
        let function = function.to_uppercase();
        let reason = if !applies {
            let kind = kind.unwrap_or("a sum or count");
            let other = measure.map_or(MEASURE, |m| m.formula().builder_aggregate()).to_uppercase();
            format!(
                "{function} cannot be applied to metric {name}, which is {kind}; in a query \
                 builder, choose {other}"
            )
        } else if !is_simple {
            format!(
                "the argument of {function} must be the metric {name} alone; apply other operations to the result"
            )
        } else {
            return Ok(kind.map(|kind| Computed {
                metric: metric.clone(),
                kind,
                keys: Vec::new(),
                adds_up: measure.is_some_and(Measure::adds_up),
            }));
        };
        Err(self.refuse(metric, keys, &reason))
    }
}
