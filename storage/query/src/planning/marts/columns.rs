//! Column lineage: finds the stored columns from which each column of a query is computed.

use std::any::Any;
use std::collections::{BTreeSet, HashMap};

use datafusion::catalog::default_table_source::source_as_provider;
use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::common::{Column, DFSchemaRef};
use datafusion::error::Result;
use datafusion::logical_expr::utils::grouping_set_to_exprlist;
use datafusion::logical_expr::{Distinct, Expr, LogicalPlan, RecursiveQuery, Subquery, TableScan};
use lakewright_proto::{Error, Layer, boxed};
use lakewright_sql::walk::columns::{Source, sources};

use crate::execution::failure::query_error;
use crate::planning::catalog::table_of;
use crate::planning::computed::Computed;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::planning::search::table::SearchTable;
use crate::relations::system::SystemProvider;

/// How a stored column affects a result. Of several steps, the greatest role counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Its value is copied.
    Identity,
    /// A value is computed from it.
    Transformation,
    /// A value is computed from its values in several rows.
    Aggregation,
    /// It chooses between values.
    Conditional,
    /// It partitions or orders a window.
    Window,
    /// It selects rows.
    Filter,
    /// It matches rows.
    Join,
    /// It groups rows.
    GroupBy,
    /// It orders rows.
    Sort,
}

/// A stored column that affects a result.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Origin {
    /// The layer and name of its table.
    pub table: (Layer, String),
    /// Its name.
    pub column: String,
    /// Its effect.
    pub role: Role,
}

/// A set of origins.
pub type Origins = BTreeSet<Origin>;

/// The origins of a result.
#[derive(Clone, Debug, Default)]
pub struct ColumnLineage {
    /// The name and origins of each column.
    pub columns: Vec<(String, Origins)>,
    /// The origins that determine the rows, and thereby affect all columns.
    pub rows: Origins,
}

/// The lineage that masks follow. It includes all `system` tables, and a count has no origin.
#[derive(Default)]
pub(crate) struct Trace {
    pub(crate) columns: Vec<(String, Origins)>,
    pub(crate) tables: BTreeSet<(Layer, String)>,
    /// Whether the query has a search, whose columns have no origins.
    pub(crate) has_search: bool,
}

/// Traces the values of a query.
pub(crate) async fn trace_values(planner: &Planner, planned: Planned) -> Result<Trace, Error> {
    let schema = planner.schema(&planned).await?;
    planner
        .run_on_query_pool(Box::pin(async move {
            let mut walk = Walk { trace: Some(Trace::default()), ..Walk::default() };
            let columns = walk.plan(planned.plan()).map_err(|e| query_error(&e))?;
            let names = schema.fields().iter().map(|field| field.name().clone());
            Ok(Trace { columns: names.zip(columns).collect(), ..walk.trace.unwrap_or_default() })
        }))
        .await
}

/// Returns the column lineage of a query.
#[boxed]
pub(crate) async fn column_lineage(
    planner: &Planner,
    planned: &Planned,
) -> Result<ColumnLineage, Error> {
    let schema = planner.schema(planned).await?;
    let planned = planned.clone();
    planner
        .run_on_query_pool(Box::pin(async move {
            let mut walk = Walk::default();
            let columns = walk.plan(planned.plan()).map_err(|e| query_error(&e))?;
            let names = schema.fields().iter().map(|field| field.name().clone());
            Ok(ColumnLineage { columns: names.zip(columns).collect(), rows: walk.rows })
        }))
        .await
}

/// Returns the origins of each column of a plan, and those of its rows.
pub(crate) fn origins_of(plan: &LogicalPlan) -> Result<(Vec<Origins>, Origins)> {
    let mut walk = Walk::default();
    Ok((walk.plan(plan)?, walk.rows))
}

fn in_role(origins: Origins, role: Role) -> impl Iterator<Item = Origin> {
    origins.into_iter().map(move |origin| Origin { role: origin.role.max(role), ..origin })
}

#[derive(Default)]
struct Walk {
    /// The inputs of the nodes being visited, innermost last. Subqueries refer to the outer ones.
    inputs: Vec<(DFSchemaRef, Vec<Origins>)>,
    /// What is known so far about each recursive query.
    recursive: HashMap<String, Vec<Origins>>,
    rows: Origins,
    trace: Option<Trace>,
}

impl Walk {
    fn plan(&mut self, plan: &LogicalPlan) -> Result<Vec<Origins>> {
        match plan {
            LogicalPlan::TableScan(scan) => return self.scan(scan),
            LogicalPlan::RecursiveQuery(query) => return self.fixpoint(query),
            _ => {}
        }
        let depth = self.inputs.len();
        for input in plan.inputs() {
            let columns = self.plan(input)?;
            self.inputs.push((input.schema().clone(), columns));
        }
        let columns = self.node(plan, depth);
        self.inputs.truncate(depth);
        columns
    }

    /// Computes the columns of a node from `inputs[depth..]`.
    fn node(&mut self, plan: &LogicalPlan, depth: usize) -> Result<Vec<Origins>> {
        match plan {
            LogicalPlan::Aggregate(all) => {
                self.determine_rows(grouping_set_to_exprlist(&all.group_expr)?, Role::GroupBy)?
            }
            LogicalPlan::Distinct(Distinct::On(on)) => {
                self.determine_rows(&on.on_expr, Role::GroupBy)?;
                self.determine_rows(on.sort_expr.iter().flatten().map(|s| &s.expr), Role::Sort)?;
            }
            LogicalPlan::Filter(filter) => {
                self.determine_rows([&filter.predicate], Role::Filter)?
            }
            LogicalPlan::Sort(sort) => {
                self.determine_rows(sort.expr.iter().map(|s| &s.expr), Role::Sort)?
            }
            LogicalPlan::Join(join) => {
                // The sides of EXCEPT and INTERSECT may have equal names, so each is made innermost
                // in turn.
                self.determine_rows(
                    join.on.iter().map(|on| &on.1).chain(&join.filter),
                    Role::Join,
                )?;
                self.inputs.swap(depth, depth + 1);
                self.determine_rows(join.on.iter().map(|on| &on.0), Role::Join)?;
                self.inputs.swap(depth, depth + 1);
            }
            _ => {}
        }
        let mut columns = vec![Origins::new(); plan.schema().fields().len()];
        for (at, column) in columns.iter_mut().enumerate() {
            for source in sources(plan, at) {
                column.extend(match source {
                    Source::Computed(expr) => self.origins(expr, Role::Identity)?,
                    Source::Input(input, at) => self.at(depth + input, at),
                    Source::Unnested(at) => {
                        in_role(self.at(depth, at), Role::Transformation).collect()
                    }
                });
            }
        }
        Ok(columns)
    }

    fn at(&self, input: usize, at: usize) -> Origins {
        self.inputs[input].1.get(at).cloned().unwrap_or_default()
    }

    fn named(&self, column: &Column) -> Origins {
        let mut inputs = self.inputs.iter().rev();
        let origins =
            inputs.find_map(|(schema, all)| all.get(schema.maybe_index_of_column(column)?));
        origins.cloned().unwrap_or_default()
    }

    fn scan(&mut self, scan: &TableScan) -> Result<Vec<Origins>> {
        let schema = scan.source.schema();
        let provider = source_as_provider(&scan.source).ok();
        let provider = provider.as_ref().map(|p| p.as_ref() as &dyn Any);
        let computed = provider.and_then(|p| p.downcast_ref::<Computed>());
        let mut table = table_of(scan);
        if let Some(trace) = &mut self.trace {
            let system = provider.and_then(|p| p.downcast_ref::<SystemProvider>());
            table = table.or(system.map(|system| (Layer::System, system.name().to_owned())));
            trace.tables.extend(table.clone());
            trace.has_search |= provider.is_some_and(|p| p.is::<SearchTable>());
        }
        let all = if let Some(table) = table {
            let origin = |column| Origin { table: table.clone(), column, role: Role::Identity };
            schema.fields().iter().map(|f| Origins::from([origin(f.name().clone())])).collect()
        } else if let Some(computed) = computed {
            self.computed(computed)?
        } else if let Some(view) = scan.source.get_logical_plan() {
            self.plan(&view)?
        } else {
            self.recursive.get(scan.table_name.table()).cloned().unwrap_or_default()
        };
        let read = scan.projection.clone().unwrap_or_else(|| (0..schema.fields().len()).collect());
        Ok(read.into_iter().map(|at| all.get(at).cloned().unwrap_or_default()).collect())
    }

    fn computed(&mut self, computed: &Computed) -> Result<Vec<Origins>> {
        if self.trace.is_some() {
            return self.plan(computed.planned.plan());
        }
        let (columns, rows) = match computed.origins.get() {
            Some(cached) => cached,
            None => {
                let traced = origins_of(computed.planned.plan())?;
                computed.origins.get_or_init(|| traced)
            }
        };
        self.rows.extend(rows.iter().cloned());
        Ok(columns.clone())
    }

    /// Terminates because the sets only grow, within a finite set of origins.
    fn fixpoint(&mut self, query: &RecursiveQuery) -> Result<Vec<Origins>> {
        let mut accumulated = self.plan(&query.static_term)?;
        loop {
            let before = accumulated.clone();
            self.recursive.insert(query.name.clone(), accumulated.clone());
            for (column, more) in accumulated.iter_mut().zip(self.plan(&query.recursive_term)?) {
                column.extend(more);
            }
            if accumulated == before {
                return Ok(accumulated);
            }
        }
    }

    fn determine_rows<'a>(
        &mut self,
        exprs: impl IntoIterator<Item = &'a Expr>,
        role: Role,
    ) -> Result<()> {
        for expr in exprs {
            let origins = self.origins(expr, role)?;
            self.rows.extend(origins);
        }
        Ok(())
    }

    fn origins(&mut self, expr: &Expr, role: Role) -> Result<Origins> {
        // An explicit stack, because a long sum is a deep tree.
        let mut origins = Origins::new();
        let mut open = vec![(expr, role)];
        while let Some((expr, role)) = open.pop() {
            let direct = match expr {
                _ if self.trace.is_some() && counts_columns(expr) => continue,
                Expr::Column(column) | Expr::OuterReferenceColumn(_, column) => self.named(column),
                Expr::ScalarSubquery(subquery) => self.subquery(subquery, Some(Role::Identity))?,
                Expr::InSubquery(e) => self.subquery(&e.subquery, Some(Role::Transformation))?,
                Expr::SetComparison(e) => self.subquery(&e.subquery, Some(Role::Transformation))?,
                Expr::Exists(e) => self.subquery(&e.subquery, None)?,
                _ => Origins::new(),
            };
            origins.extend(in_role(direct, role));
            open.extend(
                operands(expr)?
                    .into_iter()
                    .map(|(operand, operand_role)| (operand, role.max(operand_role))),
            );
        }
        Ok(origins)
    }

    /// Returns what determines the rows of a subquery, and its values if they have a role.
    fn subquery(&mut self, subquery: &Subquery, values: Option<Role>) -> Result<Origins> {
        let outer = std::mem::take(&mut self.rows);
        let columns = self.plan(&subquery.subquery)?;
        let mut origins = std::mem::replace(&mut self.rows, outer);
        if let Some(role) = values {
            origins.extend(columns.into_iter().flat_map(|column| in_role(column, role)));
        }
        Ok(origins)
    }
}

fn counts_columns(expr: &Expr) -> bool {
    let Expr::AggregateFunction(call) = expr else { return false };
    call.func.name() == "count"
        && call.params.filter.is_none()
        && call.params.args.iter().all(|arg| arg.try_as_col().is_some())
}

/// Returns the operands of an expression with their roles in it.
fn operands(expr: &Expr) -> Result<Vec<(&Expr, Role)>> {
    let mut all = Vec::new();
    expr.apply_children(|operand| {
        let is = |other: &Expr| std::ptr::eq(operand, other);
        let role = match expr {
            Expr::Alias(_) => Role::Identity,
            Expr::AggregateFunction(f) if f.params.args.iter().any(is) => Role::Aggregation,
            Expr::AggregateFunction(f) if f.params.order_by.iter().any(|s| is(&s.expr)) => {
                Role::Sort
            }
            Expr::AggregateFunction(_) => Role::Conditional,
            Expr::WindowFunction(f) if f.params.args.iter().any(is) => Role::Aggregation,
            Expr::WindowFunction(_) => Role::Window,
            Expr::Case(case)
                if case.expr.as_deref().is_some_and(is)
                    || case.when_then_expr.iter().any(|(when, _)| is(when.as_ref())) =>
            {
                Role::Conditional
            }
            _ => Role::Transformation,
        };
        all.push((operand, role));
        Ok(TreeNodeRecursion::Continue)
    })?;
    Ok(all)
}
