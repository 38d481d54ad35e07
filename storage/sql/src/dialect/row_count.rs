//! `count(t.*)`, which omits the rows that an outer join fills with NULLs for `t`. A row of `t` may
//! itself be all NULL, so the count reads a constant column that is added below the join.
//!
//! ```text
//! Before: SELECT count(t.*) FROM s LEFT JOIN t ON …
//! After:  SELECT count(__row_of_t) FROM s LEFT JOIN <t with the constant __row_of_t> ON …
//! ```

use std::ops::ControlFlow;
use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::common::{DFSchema, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions::core::expr_fn::r#struct;
use datafusion::logical_expr::{Expr, LogicalPlan, Projection, ident, lit, when};
use datafusion::sql::planner::IdentNormalizer;
use datafusion::sql::sqlparser::ast::{
    self, FunctionArg, FunctionArgExpr, FunctionArguments, Ident, Select, SelectItem, Statement,
    VisitorMut,
};

use super::expressions::{rewrite_expressions, string_literal};
use crate::functions::forms::text;
use crate::rewrite::names::star::is_hidden;
use crate::rewrite::syntax::take_expr;
use crate::walk::{Rewrite as _, Walk as _};

/// Followed by a table name, the argument that represents `t.*` and the name of the added column.
const ROW_OF: &str = "__row_of_";

/// Replaces the argument of each `count(t.*)`, which DataFusion would take for `*`.
pub(super) fn mark(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Mark);
}

struct Mark;

impl VisitorMut for Mark {
    type Break = ();

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        for item in &mut select.projection {
            let SelectItem::UnnamedExpr(expr) = item else { continue };
            if counted_table(expr).is_some() {
                let alias = Ident::with_quote('"', expr.to_string().replace('"', ""));
                *item = SelectItem::ExprWithAlias { expr: take_expr(expr), alias };
            }
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &mut ast::Expr) -> ControlFlow<()> {
        if let Some((table, argument)) = counted_table(expr) {
            *argument = FunctionArgExpr::Expr(text(&format!("{ROW_OF}{table}")));
        }
        ControlFlow::Continue(())
    }
}

fn counted_table(expr: &mut ast::Expr) -> Option<(String, &mut FunctionArgExpr)> {
    let ast::Expr::Function(call) = expr else { return None };
    let FunctionArguments::List(list) = &mut call.args else { return None };
    let [FunctionArg::Unnamed(argument)] = list.args.as_mut_slice() else { return None };
    let FunctionArgExpr::QualifiedWildcard(name) = &*argument else { return None };
    let table = IdentNormalizer::default().normalize(name.0.last()?.as_ident()?.clone());
    call.name.to_string().eq_ignore_ascii_case("count").then_some((table, argument))
}

/// Makes the marked counts of a node read the added column.
pub(super) fn resolve(plan: LogicalPlan) -> DfResult<Transformed<LogicalPlan>> {
    if !matches!(plan, LogicalPlan::Aggregate(_) | LogicalPlan::Window(_)) {
        return Ok(Transformed::no(plan));
    }
    let mut tables = Vec::new();
    let plan = rewrite_expressions(plan, |expr, schema| {
        expr.rewrite_up(|mut expr| {
            let (args, is_distinct) = match &mut expr {
                Expr::AggregateFunction(call) => (&mut call.params.args, call.params.distinct),
                Expr::WindowFunction(call) => (&mut call.params.args, call.params.distinct),
                _ => return Ok(Transformed::no(expr)),
            };
            let table = args.first().and_then(string_literal).and_then(|t| t.strip_prefix(ROW_OF));
            let Some(table) = table.map(str::to_owned) else { return Ok(Transformed::no(expr)) };
            args[0] = ident(format!("{ROW_OF}{table}"));
            if is_distinct {
                args[0] = when(args[0].clone(), r#struct(columns_of(schema, &table))).end()?;
            }
            tables.push(table);
            Ok(Transformed::yes(expr))
        })
    })?;
    if tables.is_empty() {
        return Ok(plan);
    }
    let plan = plan.data.map_children(|input| {
        tables.iter().try_fold(input, |input, table| add_column(input, table)).map(Transformed::yes)
    })?;
    plan.map_data(LogicalPlan::recompute_schema)
}

fn columns_of(schema: &DFSchema, table: &str) -> Vec<Expr> {
    let table_fields = schema.iter().filter(|(of, _)| of.is_some_and(|of| of.table() == table));
    table_fields.filter(|(_, field)| !is_hidden(field.name())).map(Expr::from).collect()
}

fn has_table(plan: &LogicalPlan, table: &str) -> bool {
    plan.schema().iter().any(|(of, _)| of.is_some_and(|of| of.table() == table))
}

fn add_column(plan: LogicalPlan, table: &str) -> DfResult<LogicalPlan> {
    let name = format!("{ROW_OF}{table}");
    if plan.schema().has_column_with_unqualified_name(&name) {
        return Ok(plan);
    }
    if !has_table(&plan, table) {
        return plan_err!("count({table}.*) requires {table} in the FROM clause of the same query");
    }
    let (mut columns, input, added) = match plan {
        LogicalPlan::SubqueryAlias(_) | LogicalPlan::TableScan(_) => {
            (plan.schema().iter().map(Expr::from).collect(), plan, lit(true).alias(name))
        }
        LogicalPlan::Projection(select) => {
            (select.expr, add_column(Arc::unwrap_or_clone(select.input), table)?, ident(name))
        }
        other => {
            let below = other.map_children(|input| match has_table(&input, table) {
                true => add_column(input, table).map(Transformed::yes),
                false => Ok(Transformed::no(input)),
            });
            return below?.data.recompute_schema();
        }
    };
    Vec::push(&mut columns, added);
    Projection::try_new(columns, Arc::new(input)).map(LogicalPlan::Projection)
}
