//! Plans an aggregate over a model.

use datafusion::common::tree_node::Transformed;
use datafusion::common::{ScalarValue, internal_err, plan_datafusion_err, plan_err};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::logical_expr::expr::AggregateFunction;
use datafusion::logical_expr::utils::{enumerate_grouping_sets, grouping_set_to_exprlist};
use datafusion::logical_expr::{Aggregate, Expr, GroupingSet, LogicalPlan, ident, lit};
use lakewright_metrics::{CURRENCY, KNOWN_AT};
use lakewright_sql::walk::Rewrite as _;

use super::across;
use super::formula::{self, Calls, Measure};
use super::guard::refusal::{self, Suggestion};
use super::plans::{self, Branch, intern, unaliased};
use super::reaggregated::Names;
use super::rows::{Needs, Rows};
use super::selection::Selection;
use super::time::{self, Timeline};
use crate::planning::planner::Planner;

/// The limit on grouping sets that are planned separately.
const MAX_TIMED_SETS: usize = 64;

/// A result of the aggregate.
enum Output<'a> {
    /// A metric and the call that names it.
    Measure(Measure<'a>, AggregateFunction),
    /// `GROUPING` of the keys at these positions.
    Grouping(AggregateFunction, Vec<usize>),
    /// An ordinary aggregate of dimensions.
    Other(AggregateFunction),
}

/// An aggregate in terms of a model's columns.
pub(super) struct Grouping<'a> {
    selection: &'a Selection,
    /// The metrics that must fail instead of being null for lack of a rate.
    reaggregated: &'a Names,
    keys: Vec<Expr>,
    /// The positions of the keys in each grouping set.
    sets: Vec<Vec<usize>>,
    /// Whether the query uses `ROLLUP`, `CUBE` or `GROUPING SETS`.
    has_sets: bool,
    outputs: Vec<Output<'a>>,
    /// The resolved calls.
    calls: Vec<Expr>,
}

pub(super) fn key_name(at: usize) -> String {
    format!("__key{at}")
}

/// Adds keys to the columns of a plan.
pub(super) fn with_keys(input: LogicalPlan, keys: &[(usize, &Expr)]) -> DfResult<LogicalPlan> {
    let mut columns = plans::outputs(&input);
    columns.extend(keys.iter().map(|(at, key)| (*key).clone().alias(key_name(*at))));
    plans::project(input, columns)
}

impl<'a> Grouping<'a> {
    pub(super) fn new(
        aggregate: &Aggregate,
        selection: &'a Selection,
        reaggregated: &'a Names,
    ) -> DfResult<Self> {
        let mut group: Vec<Expr> = aggregate.group_expr.iter().map(unaliased).cloned().collect();
        let written: Vec<Expr> = grouping_set_to_exprlist(&group)?.into_iter().cloned().collect();
        let position = |key: &Expr| {
            let at = written.iter().position(|written_key| written_key == key);
            at.ok_or_else(|| plan_datafusion_err!("argument {key} of GROUPING is not in GROUP BY"))
        };
        let positions = |keys: &[Expr]| keys.iter().map(position).collect::<DfResult<Vec<_>>>();
        let has_sets = matches!(group[..], [Expr::GroupingSet(_)]);
        // The product with the empty set turns any GROUP BY into a list of sets.
        group.push(Expr::GroupingSet(GroupingSet::GroupingSets(vec![Vec::new()])));
        let mut sets = match &enumerate_grouping_sets(group)?[..] {
            [Expr::GroupingSet(GroupingSet::GroupingSets(sets))] => {
                sets.iter().map(|set| positions(set)).collect::<DfResult<Vec<_>>>()?
            }
            _ => return internal_err!("expected grouping sets"),
        };
        for set in &mut sets {
            set.sort_unstable();
            set.dedup();
        }
        let keys = written.iter().map(|key| selection.resolve(key)).collect::<DfResult<_>>()?;
        let mut outputs = Vec::new();
        let mut calls = Vec::new();
        for written in &aggregate.aggr_expr {
            let resolved = selection.resolve(written)?;
            let (Expr::AggregateFunction(written), Expr::AggregateFunction(call)) =
                (unaliased(written), resolved.clone())
            else {
                return internal_err!("expected an aggregate function");
            };
            calls.push(resolved);
            outputs.push(match call.params.args.first().and_then(|e| selection.measure(e)) {
                Some(measure) => Output::Measure(measure, call),
                None if call.func.name() == "grouping" => {
                    Output::Grouping(call, positions(&written.params.args)?)
                }
                None => Output::Other(call),
            });
        }
        let grouping = Self { selection, reaggregated, keys, sets, has_sets, outputs, calls };
        for (measure, filter) in grouping.measures() {
            grouping.check(measure, filter)?;
        }
        Ok(grouping)
    }

    fn measures(&self) -> impl Iterator<Item = (Measure<'a>, Option<&Expr>)> {
        self.outputs.iter().filter_map(|output| match output {
            Output::Measure(measure, call) => Some((*measure, call.params.filter.as_deref())),
            _ => None,
        })
    }

    fn suggestion(&self, measure: Measure<'_>) -> Suggestion<'_> {
        Suggestion {
            table: &self.selection.table,
            metric: measure.name(),
            keys: self.keys.clone(),
            conditions: self.selection.conditions.clone(),
        }
    }

    /// Rejects keys and conditions that do not apply to a metric.
    fn check(&self, measure: Measure<'_>, filter: Option<&Expr>) -> DfResult<()> {
        let table = &self.selection.table;
        let refuse = |reason: &str| -> DataFusionError { self.suggestion(measure).refuse(reason) };
        for expr in self.keys.iter().chain(&self.selection.conditions).chain(filter) {
            if let Some(reason) = refusal::misfit(table, measure, &self.selection.reads([expr])) {
                return Err(refuse(&reason));
            }
        }
        if table.model.name != table.model.defined_name() && !self.always_groups_by(CURRENCY) {
            let mut suggestion = self.suggestion(measure);
            intern(&mut suggestion.keys, self.selection.column(CURRENCY));
            return Err(suggestion.refuse("unconverted amounts must be grouped by currency"));
        }
        let filtered = self.selection.reads(filter);
        if time::is_timed(measure) && filtered.iter().any(|name| time::grain(table, name).is_some())
        {
            return Err(refuse(&format!(
                "the periods of metric {} must be chosen in WHERE, not in FILTER",
                measure.name()
            )));
        }
        Ok(())
    }

    fn always_groups_by(&self, name: &str) -> bool {
        let column = self.selection.column(name);
        self.sets.iter().all(|set| set.iter().any(|at| self.keys[*at] == column))
    }

    /// Rejects a query that would merge the rows of several instants.
    pub(super) fn require_known_at(&self, instants: &[Option<i64>]) -> DfResult<()> {
        let known_at = self.selection.column(KNOWN_AT);
        if self.always_groups_by(KNOWN_AT) {
            return Ok(());
        }
        let reason =
            "a query of several known_at instants must group by known_at, in every grouping set";
        let Some((measure, _)) = self.measures().next() else { return plan_err!("{reason}") };
        let times =
            instants.iter().flatten().filter_map(|at| chrono::DateTime::from_timestamp_micros(*at));
        let mut suggestion = self.suggestion(measure);
        intern(&mut suggestion.keys, known_at.clone());
        suggestion
            .conditions
            .push(known_at.in_list(times.map(|at| lit(at.to_rfc3339())).collect(), false));
        Err(suggestion.refuse(reason))
    }

    /// Returns the columns that the aggregate reads.
    pub(super) fn needs(&self) -> Needs {
        let exprs = self.keys.iter().chain(&self.selection.conditions).chain(&self.calls);
        let mut needs = Needs { columns: self.selection.reads(exprs), ..Needs::default() };
        self.measures().for_each(|(measure, _)| needs.add_measure(measure));
        needs
    }

    /// Returns the branches whose concatenation is the aggregate's result.
    pub(super) fn plan(&self, planner: &Planner, rows: &Rows) -> DfResult<Vec<Branch>> {
        let mut parts = self.measures().flat_map(|(measure, _)| measure.formula().parts());
        if parts.all(|part| part.timing.is_plain() && part.model.is_none()) {
            return Ok(vec![self.plan_all_sets(planner, rows)?]);
        }
        if self.sets.len() > MAX_TIMED_SETS {
            return plan_err!(
                "a metric with at, window, ago or several models allows {MAX_TIMED_SETS} grouping \
                 sets, but the query has {}",
                self.sets.len()
            );
        }
        let branch = |set: &Vec<usize>| {
            let mut calls = Calls::new(planner, rows);
            let results = self.results(&mut calls, Some(set))?;
            let keys: Vec<_> = set.iter().map(|at| (*at, &self.keys[*at])).collect();
            let names: Vec<Expr> = set.iter().map(|at| ident(key_name(*at))).collect();
            let (plan, values) =
                across::aggregate(planner, rows, &names, &calls.list, |model_rows, calls| {
                    across::require_same_types(rows, model_rows)?;
                    let mut peers = Vec::new();
                    for name in calls.iter().take(1).flat_map(|call| &call.peers) {
                        peers.push(rows.of(name.as_deref())?);
                    }
                    peers.retain(|p| {
                        p.model.name != model_rows.model.name && p.model.time.is_some()
                    });
                    Timeline { planner, selection: self.selection, rows: model_rows, peers }
                        .aggregate(&keys, calls)
                })?;
            Ok((plan, formula::resolve(&results, &values)?))
        };
        self.sets.iter().map(branch).collect()
    }

    fn plan_all_sets(&self, planner: &Planner, rows: &Rows) -> DfResult<Branch> {
        let mut calls = Calls::new(planner, rows);
        let results = self.results(&mut calls, None)?;
        let input = plans::filter(rows.plan.clone(), self.selection.conditions.clone())?;
        let input = with_keys(input, &self.keys.iter().enumerate().collect::<Vec<_>>())?;
        let sets = self.sets.iter().map(|set| set.iter().map(|at| ident(key_name(*at))).collect());
        let sets: Vec<Vec<Expr>> = sets.collect();
        let group = match self.has_sets {
            true => vec![Expr::GroupingSet(GroupingSet::GroupingSets(sets))],
            false => sets.concat(),
        };
        let functions = calls.list.into_iter().map(|call| call.function).collect();
        let (plan, values) = formula::aggregate(input, group, functions)?;
        Ok((plan, formula::resolve(&results, &values)?))
    }

    /// Returns the result columns for one grouping set, or for all of them.
    fn results(&self, calls: &mut Calls<'_>, set: Option<&[usize]>) -> DfResult<Vec<Expr>> {
        let is_absent = |at: usize| set.is_some_and(|set| !set.contains(&at));
        let key =
            |at: usize| if is_absent(at) { lit(ScalarValue::Null) } else { ident(key_name(at)) };
        let mut results: Vec<Expr> = (0..self.keys.len()).map(key).collect();
        if self.has_sets {
            // The place of DataFusion's grouping ID, which only the aggregate itself reads.
            results.push(lit(0_u8));
        }
        for output in &self.outputs {
            results.push(match output {
                Output::Measure(measure, call) => {
                    let filter = call.params.filter.as_deref();
                    let value = match self.reaggregated.contains(&measure.name()) {
                        true => calls.known_measure(*measure, filter)?,
                        false => calls.measure(*measure, filter)?,
                    };
                    // A conversion of the argument applies to the result.
                    let converted = call.params.args[0].clone().rewrite_up(|e| {
                        Ok(match e {
                            Expr::Column(_) => Transformed::yes(value.clone()),
                            other => Transformed::no(other),
                        })
                    });
                    converted?.data
                }
                Output::Grouping(_, keys) if set.is_some() => {
                    lit(keys.iter().fold(0_i64, |bits, at| (bits << 1) | i64::from(is_absent(*at))))
                }
                Output::Grouping(call, keys) => {
                    let mut call = call.clone();
                    call.params.args = keys.iter().copied().map(key).collect();
                    calls.add(call, None)
                }
                Output::Other(call) => calls.add(call.clone(), None),
            });
        }
        Ok(results)
    }
}
