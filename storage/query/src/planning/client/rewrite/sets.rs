//! Rewrites set-returning functions to `unnest`, and scalar functions in FROM to subqueries.

use std::ops::ControlFlow;

use datafusion::execution::SessionState;
use datafusion::sql::sqlparser::ast::{
    BinaryOperator, DataType, Expr, Ident, Select, SelectItem, TableAlias, TableFactor,
    TableFunctionArgs,
};
use lakewright_sql::functions::forms::{arguments, from_template};
use lakewright_sql::rewrite::precedence::call;
use lakewright_sql::rewrite::syntax::take_expr;
use lakewright_sql::walk::visit_expressions;

use super::catalog_types::CatalogTypes;
use super::{as_call, last, operands, without_catalog};
use crate::planning::client::table::KEYWORDS;

const SERIES: &str = "generate_series";
const KEYS: &str = "json_object_keys";

/// Returns the list of the rows that a set-returning function produces.
fn as_list(name: &str, args: Vec<Expr>, types: &CatalogTypes) -> Option<Expr> {
    let template = match (name, args.as_slice()) {
        ("generate_subscripts", [list, _]) if types.starts_at_zero(list) => {
            "generate_series(0, CAST(array_length($1, CAST($2 AS BIGINT)) AS BIGINT) - 1)"
        }
        ("generate_subscripts", [_, _]) => {
            "generate_series(1, CAST(array_length($1, CAST($2 AS BIGINT)) AS BIGINT))"
        }
        ("pg_partition_ancestors", [_]) => "pg_partition_ancestors($1)",
        _ => return None,
    };
    from_template(template, args)
}

/// Returns the replacement for a call of a set-returning function.
pub(super) fn expand(expr: &Expr, types: &CatalogTypes) -> Option<Expr> {
    let (name, args) = as_call(expr)?;
    match name.as_str() {
        "_pg_expandarray" if args.len() == 1 => from_template(
            "named_struct('x', unnest($1), 'n', unnest(generate_series(1, cardinality($1))))",
            operands(args)?,
        ),
        "generate_subscripts" | "pg_partition_ancestors" => {
            Some(call("unnest", vec![as_list(&name, operands(args)?, types)?]))
        }
        _ => None,
    }
}

/// Lets the first FROM item be a series over outer columns. A series in the select list returns
/// rows instead of a list.
pub(super) fn rewrite_series(select: &mut Select) {
    if let Some(from) = select.from.first_mut()
        && let Some(series) = correlated_series(&from.relation)
    {
        from.relation = series;
    }
    for item in &mut select.projection {
        let (expr, alias) = match item {
            SelectItem::UnnamedExpr(expr) => {
                let name = as_call(expr).map_or_else(|| SERIES.to_owned(), |(name, _)| name);
                (expr, Ident::new(name))
            }
            SelectItem::ExprWithAlias { expr, alias } => (expr, alias.clone()),
            _ => continue,
        };
        if unnest_series(expr) {
            *item = SelectItem::ExprWithAlias { expr: take_expr(expr), alias };
        }
    }
}

/// Makes the series of an expression return rows, except where a list is expected. Returns whether
/// there were any.
fn unnest_series(expr: &mut Expr) -> bool {
    use BinaryOperator::{ArrowAt, AtArrow, PGOverlap};
    if as_call(expr).is_some_and(|(name, _)| name == SERIES || name == KEYS) {
        *expr = call("unnest", vec![take_expr(expr)]);
        return true;
    }
    let operands: Vec<&mut Expr> = match expr {
        Expr::Cast { data_type: DataType::Array(_), .. }
        | Expr::BinaryOp { op: ArrowAt | AtArrow | PGOverlap, .. } => Vec::new(),
        Expr::Nested(inner)
        | Expr::AtTimeZone { timestamp: inner, .. }
        | Expr::Cast { expr: inner, .. }
        | Expr::Ceil { expr: inner, .. }
        | Expr::Extract { expr: inner, .. }
        | Expr::Floor { expr: inner, .. }
        | Expr::InList { expr: inner, .. }
        | Expr::IsNotNull(inner)
        | Expr::IsNull(inner)
        | Expr::UnaryOp { expr: inner, .. } => vec![inner.as_mut()],
        Expr::Array(array) => array.elem.iter_mut().collect(),
        Expr::Between { expr: value, low, high, .. } => {
            vec![value.as_mut(), low.as_mut(), high.as_mut()]
        }
        Expr::BinaryOp { left, right, .. } => vec![left.as_mut(), right.as_mut()],
        Expr::Function(f) if !takes_list(&last(&f.name)) => arguments(f).unwrap_or_default(),
        Expr::Substring { expr: value, substring_from, substring_for, .. } => {
            let bounds = [substring_from, substring_for].into_iter().flatten();
            bounds.chain([value]).map(|operand| &mut **operand).collect()
        }
        _ => Vec::new(),
    };
    operands.into_iter().fold(false, |any, operand| any | unnest_series(operand))
}

/// Returns whether a function needs a list, so that a series as its argument cannot mean rows.
fn takes_list(function: &str) -> bool {
    function.starts_with("array_")
        || function.starts_with("list_")
        || ["cardinality", "empty", "flatten", "generate_subscripts", "unnest"].contains(&function)
}

fn correlated_series(factor: &TableFactor) -> Option<TableFactor> {
    let TableFactor::Table { name, args: Some(args), alias, with_ordinality, .. } = factor else {
        return None;
    };
    let series = call(SERIES, operands(&args.args).filter(|_| last(name) == SERIES)?);
    let mut names = 0;
    let mut units = 0;
    let subquery = visit_expressions(&series, |expr| {
        match expr {
            Expr::Subquery(_) => return ControlFlow::Break(()),
            Expr::Identifier(_) | Expr::CompoundIdentifier(_) => names += 1,
            _ => units += usize::from(has_bare_unit(expr)),
        }
        ControlFlow::Continue(())
    });
    (names > units && subquery.is_continue())
        .then(|| unnest(vec![series], alias.clone(), *with_ordinality))
}

/// Returns whether the first argument of a call names a unit, as in `dateadd(day, …)`.
fn has_bare_unit(expr: &Expr) -> bool {
    as_call(expr).is_some_and(|(name, args)| {
        name.starts_with("date")
            && matches!(operands(args).as_deref(), Some([Expr::Identifier(_), _, ..]))
    })
}

fn unnest(array_exprs: Vec<Expr>, alias: Option<TableAlias>, with_ordinality: bool) -> TableFactor {
    TableFactor::UNNEST {
        alias,
        array_exprs,
        with_offset: false,
        with_offset_alias: None,
        with_ordinality,
    }
}

/// Returns the replacement for a function in FROM that is not one of DataFusion's table functions.
pub(super) fn from_function(
    factor: &mut TableFactor,
    state: &SessionState,
    types: &CatalogTypes,
) -> Option<TableFactor> {
    let (name, values, alias, with_ordinality) = match factor {
        TableFactor::Table { name, args, .. } if args.is_some() && last(name) == KEYWORDS => {
            without_catalog(name);
            *args = None;
            return None;
        }
        TableFactor::Table {
            name,
            args: Some(TableFunctionArgs { args, .. }),
            alias,
            with_ordinality,
            ..
        }
        | TableFactor::Function { name, args, alias, with_ordinality, .. } => {
            without_catalog(name);
            (last(name), operands(args)?, alias, with_ordinality)
        }
        _ => return None,
    };
    let lateral = visit_expressions(&values, |e| match e {
        Expr::Identifier(_) | Expr::CompoundIdentifier(_) => ControlFlow::Break(()),
        _ => ControlFlow::Continue(()),
    })
    .is_break();
    let alias = alias.clone().unwrap_or_else(|| TableAlias {
        explicit: true,
        name: Ident::new(&name),
        columns: Vec::new(),
        at: None,
    });
    if name == "unnest" {
        return Some(unnest(values, Some(alias), *with_ordinality));
    }
    if let Some(list) = as_list(&name, values.clone(), types) {
        return Some(unnest(vec![list], Some(alias), *with_ordinality));
    }
    // The JSON functions return a list where PostgreSQL's return rows.
    let is_scalar = state.scalar_functions().contains_key(&name) && !name.starts_with("json");
    if !is_scalar || *with_ordinality || state.table_functions().contains_key(&name) {
        return None;
    }
    match from_template(&format!("(SELECT $1 AS {})", alias.name), vec![call(&name, values)])? {
        Expr::Subquery(subquery) => {
            Some(TableFactor::Derived { lateral, subquery, alias: Some(alias), sample: None })
        }
        _ => None,
    }
}
