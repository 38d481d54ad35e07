//! Reduces the projections, filters and aliases above a model to expressions of its columns.

use std::collections::BTreeSet;
use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::common::{
    Column, DFSchemaRef, ScalarValue, TableReference, internal_err, plan_err,
};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::utils::split_conjunction_owned;
use datafusion::logical_expr::{Expr, LogicalPlan, lit};

use super::formula::Measure;
use super::plans::{columns_of, unconverted};
use super::provider::ModelTable;
use super::rows::Needs;

/// Returns the first node at or below `plan` that does more than compute, filter or rename. Sorts
/// are skipped unless the order matters.
pub(super) fn base(plan: &LogicalPlan, is_ordered: bool) -> &LogicalPlan {
    let mut node = plan;
    loop {
        node = match node {
            LogicalPlan::Projection(projection) => &projection.input,
            LogicalPlan::Filter(filter) => &filter.input,
            LogicalPlan::SubqueryAlias(alias) => &alias.input,
            LogicalPlan::Sort(sort) if !is_ordered && sort.fetch.is_none() => &sort.input,
            other => return other,
        };
    }
}

/// Returns whether a node selects from a model, or aggregates such a selection.
pub(super) fn is_read(plan: &LogicalPlan) -> bool {
    let base = match plan {
        LogicalPlan::Aggregate(aggregate) => base(&aggregate.input, false),
        other => base(other, true),
    };
    matches!(base, LogicalPlan::TableScan(scan) if ModelTable::of(scan).is_some())
}

/// The rows and columns that a query selects from a model.
pub(super) struct Selection {
    pub(super) table: ModelTable,
    /// The qualifier of the model's columns. It is unique, because subqueries may refer to them.
    pub(super) alias: TableReference,
    /// The conditions that all rows must satisfy.
    pub(super) conditions: Vec<Expr>,
    /// The value of each column of `schema`.
    columns: Vec<Expr>,
    schema: DFSchemaRef,
}

impl Selection {
    /// Analyzes a node for which [`is_read`] is true. An aggregate is represented by its input.
    pub(super) fn of(plan: &LogicalPlan, number: usize) -> DfResult<Self> {
        if let LogicalPlan::TableScan(scan) = plan {
            let Some(table) = ModelTable::of(scan) else {
                return internal_err!("expected a model");
            };
            let alias = TableReference::bare(format!("__model{number}"));
            let schema = Arc::clone(plan.schema());
            let columns =
                schema.fields().iter().map(|f| Column::new(Some(alias.clone()), f.name()));
            let columns = columns.map(Expr::Column).collect();
            return Ok(Self { table, alias, conditions: Vec::new(), columns, schema });
        }
        let [input] = plan.inputs()[..] else { return internal_err!("expected one input") };
        let mut selection = Self::of(input, number)?;
        match plan {
            LogicalPlan::Aggregate(_) => return Ok(selection),
            LogicalPlan::Projection(projection) => {
                let columns = projection.expr.iter().map(|e| selection.resolve(e));
                selection.columns = columns.collect::<DfResult<_>>()?;
            }
            LogicalPlan::Filter(filter) => {
                let condition = selection.resolve(&filter.predicate)?;
                selection.conditions.extend(split_conjunction_owned(condition));
            }
            _ => {}
        }
        selection.schema = Arc::clone(plan.schema());
        Ok(selection)
    }

    /// Returns a reference to a column of the model.
    pub(super) fn column(&self, name: &str) -> Expr {
        Expr::Column(Column::new(Some(self.alias.clone()), name))
    }

    /// Returns the names of the model's columns that resolved expressions read.
    pub(super) fn reads<'a>(&self, exprs: impl IntoIterator<Item = &'a Expr>) -> BTreeSet<String> {
        let columns = exprs.into_iter().flat_map(columns_of);
        columns.filter(|c| c.relation.as_ref() == Some(&self.alias)).map(|c| c.name).collect()
    }

    /// Returns the metric that a resolved expression names or converts.
    pub(super) fn measure(&self, expr: &Expr) -> Option<Measure<'_>> {
        Measure::named(&self.table.model, &unconverted(expr).try_as_col()?.name)
    }

    /// Rewrites an expression of the selected columns as one of the model's columns.
    pub(super) fn resolve(&self, expr: &Expr) -> DfResult<Expr> {
        let resolved = expr.clone().transform_up(|e| {
            Ok(Transformed::yes(match e {
                Expr::Column(column) => self.columns[self.schema.index_of_column(&column)?].clone(),
                Expr::Alias(alias) => *alias.expr,
                other @ Expr::OuterReferenceColumn(..) => other,
                other => self.correlate(other)?,
            }))
        });
        Ok(resolved?.data)
    }

    /// Redirects the outer references of a subquery to the model's columns.
    fn correlate(&self, mut expr: Expr) -> DfResult<Expr> {
        let query = match &mut expr {
            Expr::Exists(e) => &mut e.subquery,
            Expr::InSubquery(e) => &mut e.subquery,
            Expr::SetComparison(e) => &mut e.subquery,
            Expr::ScalarSubquery(query) => query,
            Expr::OuterReferenceColumn(_, column) => {
                match self.schema.maybe_index_of_column(column).map(|at| &self.columns[at]) {
                    Some(Expr::Column(source)) => *column = source.clone(),
                    Some(_) => {
                        return plan_err!(
                            "a subquery cannot refer to {}, which is computed from a model; \
                             repeat its expression in the subquery",
                            column.name
                        );
                    }
                    None => {}
                }
                return Ok(expr);
            }
            _ => return Ok(expr),
        };
        for outer in &mut query.outer_ref_columns {
            *outer = self.correlate(outer.clone())?;
        }
        let plan = query.subquery.as_ref().clone().transform_up(|node| {
            node.map_expressions(|e| e.transform_up(|e| self.correlate(e).map(Transformed::yes)))
        });
        query.subquery = Arc::new(plan?.data);
        Ok(expr)
    }

    /// Returns the inputs and the columns of an unaggregated selection, in which metrics are null.
    pub(super) fn preview(&self) -> DfResult<(Needs, Vec<Expr>)> {
        let mut columns = self.columns.clone();
        for (column, field) in columns.iter_mut().zip(self.schema.fields()) {
            if self.measure(column).is_some() {
                *column = lit(ScalarValue::try_from(field.data_type())?);
            }
        }
        let reads = self.reads(columns.iter().chain(&self.conditions));
        Ok((Needs { columns: reads, ..Needs::default() }, columns))
    }
}
