//! Expresses `ARRAY(query)`, the column lists of WITH queries and aliased joins as subqueries.
//!
//! ```text
//! Before: WITH t (a) AS (SELECT 1)
//! After:  WITH t AS (SELECT * FROM (SELECT 1) t (a))
//! ```

use std::ops::ControlFlow;

use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::sql::sqlparser::ast::{
    Cte, Expr, FunctionArguments, Query, Select, SelectItem, SetExpr, Statement,
    TableAliasColumnDef, TableFactor, VisitorMut,
};

use super::syntax::{derived, joins_by_name, last_name, quoted, select_from, table_alias};
use crate::rewrite::precedence::call;
use crate::rewrite::syntax::take_expr;
use crate::walk::Walk as _;

/// Rewrites these forms throughout a statement.
pub(crate) fn expand(statement: &mut Statement) -> DfResult<()> {
    statement.walk_mut(&mut Expand).break_value().map_or(Ok(()), Err)
}

type Flow = ControlFlow<DataFusionError>;

fn flow(result: DfResult<()>) -> Flow {
    result.map_or_else(ControlFlow::Break, ControlFlow::Continue)
}

struct Expand;

impl VisitorMut for Expand {
    type Break = DataFusionError;

    fn post_visit_query(&mut self, query: &mut Query) -> Flow {
        let Some(with) = &mut query.with else { return Flow::Continue(()) };
        flow(with.cte_tables.iter_mut().try_for_each(|cte| move_column_list(cte, with.recursive)))
    }

    fn pre_visit_select(&mut self, select: &mut Select) -> Flow {
        for item in &mut select.projection {
            let SelectItem::UnnamedExpr(expr) = item else { continue };
            if array_query(expr).is_some() {
                *item = SelectItem::ExprWithAlias { expr: take_expr(expr), alias: quoted("array") };
            }
        }
        Flow::Continue(())
    }

    fn post_visit_table_factor(&mut self, factor: &mut TableFactor) -> Flow {
        let TableFactor::NestedJoin { table_with_joins, alias } = factor else {
            return Flow::Continue(());
        };
        let alias = alias.take_if(|a| !a.columns.is_empty() || joins_by_name(table_with_joins));
        let Some(alias) = alias else { return Flow::Continue(()) };
        flow(select_from("*", factor.clone()).map(|query| *factor = derived(query, alias)))
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> Flow {
        let Some(query) = array_query(expr) else { return Flow::Continue(()) };
        let mut alias = table_alias(quoted("__array"));
        alias.columns.push(TableAliasColumnDef { name: quoted("__item"), data_type: None });
        let rows = derived(Box::new(query.clone()), alias);
        flow(select_from("array_agg(__item)", rows).map(|items| {
            *expr = call("coalesce", vec![Expr::Subquery(items), call("make_array", Vec::new())]);
        }))
    }
}

fn array_query(expr: &Expr) -> Option<&Query> {
    let Expr::Function(function) = expr else { return None };
    match &function.args {
        FunctionArguments::Subquery(query) if last_name(&function.name) == "array" => Some(query),
        _ => None,
    }
}

/// Rewrites `t (a) AS (query)` to `t AS (SELECT * FROM (query) t (a))`. In a recursive query, the
/// first term is wrapped, because the second one needs the names.
fn move_column_list(cte: &mut Cte, is_recursive: bool) -> DfResult<()> {
    if cte.alias.columns.is_empty() {
        return Ok(());
    }
    let mut inner = cte.query.clone();
    let alias = cte.alias.clone();
    cte.alias.columns.clear();
    let is_bare = inner.order_by.is_none() && inner.limit_clause.is_none() && inner.with.is_none();
    match cte.query.body.as_mut() {
        SetExpr::SetOperation { left, .. } if is_recursive && is_bare => {
            inner.body.clone_from(left);
            *left = select_from("*", derived(inner, alias))?.body;
        }
        _ => cte.query = select_from("*", derived(inner, alias))?,
    }
    Ok(())
}
