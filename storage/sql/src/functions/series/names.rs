//! PostgreSQL's column naming and non-constant bounds for series.
//!
//! - In `SELECT d FROM generate_series(…) AS d`, `d` refers to the series column, which is also
//!   available as `value`. `rewrite::relations::series` resolves these references.
//! - `generate_series((SELECT min(day) FROM t), …)` becomes a subquery, because DataFusion's table
//!   functions accept only constants.
//!
//! ```text
//! Before: FROM generate_series(1, (SELECT max(n) FROM t)) AS d
//! After:  FROM (SELECT unnest(generate_series(1, (SELECT max(n) FROM t))) …) AS d
//! ```

use std::collections::HashSet;
use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    Expr, Function, FunctionArg, FunctionArgExpr, FunctionArguments, Ident, Query, Select,
    SelectItem, SetExpr, Statement, TableAliasColumnDef, TableFactor, TableFunctionArgs,
    VisitorMut,
};
use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::parser::Parser;

use crate::functions::forms::{arguments, column, literal, text};
use crate::rewrite::precedence::call;
use crate::rewrite::relations::series::{classify_args, is_series, value_alias};
use crate::rewrite::relations::tables::VALUE;
use crate::rewrite::relations::{has_natural_join, table_alias, using_columns};
use crate::rewrite::syntax::take_expr;
use crate::walk::{Walk as _, visit_expressions};

/// Rewrites series so that DataFusion can plan them. Returns whether an alias stands for the
/// column [`VALUE`].
pub(crate) fn rewrite(statement: &mut Statement) -> bool {
    let mut series = Series::default();
    let _: ControlFlow<()> = visit_expressions(&*statement, |expr| {
        series.used.extend(column(expr).map(|(name, _)| normalize_ident(&name)));
        if let Expr::CompoundIdentifier(parts) = expr {
            series.qualified.extend(parts.last().map(normalize_ident));
        }
        ControlFlow::Continue(())
    });
    let _: ControlFlow<()> = statement.walk_mut(&mut series);
    series.has_value_alias
}

#[derive(Default)]
struct Series {
    /// For each enclosing SELECT, the series that have no column alias.
    named: Vec<Vec<String>>,
    /// The column names that occur anywhere in the statement.
    used: HashSet<String>,
    /// Those of them that occur with a table name.
    qualified: HashSet<String>,
    /// The number of enclosing queries.
    depth: usize,
    has_value_alias: bool,
}

impl Series {
    /// Gives a function's column its PostgreSQL name if the statement uses or joins on that name.
    fn name_column(
        &self,
        factor: &mut TableFactor,
        is_passed_on: bool,
        is_key: impl Fn(&String) -> bool,
    ) {
        let (alias, function) = match factor {
            TableFactor::Table { name, args: Some(_), alias, .. } if is_series(name) => {
                (alias, "generate_series")
            }
            TableFactor::UNNEST { alias, array_exprs, .. } if array_exprs.len() == 1 => {
                (alias, "unnest")
            }
            _ => return,
        };
        let mut series_alias = alias.clone().unwrap_or_else(|| table_alias(Ident::new(function)));
        let renames = alias.is_none() || is_passed_on && !self.used.contains(VALUE);
        let name = normalize_ident(&series_alias.name);
        let is_needed = renames && self.used.contains(&name) || is_key(&name);
        if is_needed && series_alias.columns.is_empty() {
            series_alias
                .columns
                .push(TableAliasColumnDef { name: series_alias.name.clone(), data_type: None });
            *alias = Some(series_alias);
        }
    }
}

/// Makes a series start at a timestamp if its step is shorter than a day.
fn start_at_time(mut args: Vec<&mut Expr>) {
    let [begin, _, step] = args.as_mut_slice() else { return };
    let step = step.to_string().to_lowercase();
    let is_short = ["hour", "hr", "min", "sec", "0:"].iter().any(|unit| step.contains(unit));
    if is_short && step.contains('\'') && !step.contains('(') && literal(begin).is_none() {
        **begin = call("date_trunc", vec![text("microsecond"), take_expr(begin)]);
    }
}

impl VisitorMut for Series {
    type Break = ();

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        let has_star = select.projection.iter().any(|item| matches!(item, SelectItem::Wildcard(_)));
        let has_join = select.from.len() > 1 || select.from.iter().any(|f| !f.joins.is_empty());
        for from in &mut select.from {
            let join_keys = using_columns(from);
            let is_natural = has_natural_join(from) && !self.used.contains(VALUE);
            let is_key = |name: &String| is_natural || join_keys.contains(name);
            let joined = from.joins.iter_mut().map(|join| &mut join.relation);
            joined.chain([&mut from.relation]).for_each(|factor| {
                self.name_column(factor, has_star && self.depth > 1, is_key);
                // `*` is expanded table by table, so each needs a name.
                if let TableFactor::Table { name, args: Some(_), alias: alias @ None, .. } = factor
                    && has_star
                    && has_join
                    && is_series(name)
                {
                    *alias = Some(table_alias(Ident::new(name.to_string())));
                }
            });
        }
        self.named.push(without_column_alias(select));
        for item in &mut select.projection {
            let SelectItem::UnnamedExpr(expr) = &mut *item else { continue };
            let Some((alias, _)) = column(expr) else { continue };
            let name = normalize_ident(&alias);
            // A subquery's column for an outer series is `value`, unless it is read as `q.name`.
            let is_read_by_name = self.qualified.contains(&name) && !self.used.contains(VALUE);
            let scopes = if is_read_by_name { self.named.len() } else { 1 };
            if self.named.iter().rev().take(scopes).any(|scope_names| scope_names.contains(&name)) {
                *item = SelectItem::ExprWithAlias { expr: take_expr(expr), alias };
            }
        }
        ControlFlow::Continue(())
    }

    fn post_visit_select(&mut self, _: &mut Select) -> ControlFlow<()> {
        self.named.pop();
        ControlFlow::Continue(())
    }

    fn pre_visit_query(&mut self, _: &mut Query) -> ControlFlow<()> {
        self.depth += 1;
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &mut Query) -> ControlFlow<()> {
        self.depth -= 1;
        ControlFlow::Continue(())
    }

    fn pre_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<()> {
        if let TableFactor::UNNEST { alias: Some(alias), array_exprs, with_offset: false, .. } =
            factor
            && alias.columns.is_empty()
            && array_exprs.len() == 1
        {
            alias.columns.push(TableAliasColumnDef { name: alias.name.clone(), data_type: None });
        }
        if let TableFactor::Table { name, args: Some(TableFunctionArgs { args, .. }), .. }
        | TableFactor::Function { name, args, .. } = factor
        {
            let values = args.iter_mut().filter_map(|arg| match arg {
                FunctionArg::Unnamed(FunctionArgExpr::Expr(value)) if is_series(name) => {
                    Some(value)
                }
                _ => None,
            });
            start_at_time(values.collect());
        }
        if let Some(computed) = to_subquery(factor) {
            *factor = computed;
        }
        self.has_value_alias |= value_alias(factor).is_some();
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        match expr {
            Expr::Function(series) if is_series(&series.name) => {
                start_at_time(arguments(series).unwrap_or_default());
            }
            _ => {}
        }
        ControlFlow::Continue(())
    }
}

/// Normalizes an identifier as DataFusion does.
fn normalize_ident(name: &Ident) -> String {
    if name.quote_style.is_some() { name.value.clone() } else { name.value.to_lowercase() }
}

/// Returns the aliases of the series in FROM that have no column list.
fn without_column_alias(select: &Select) -> Vec<String> {
    let factors = select.from.iter().flat_map(|from| {
        std::iter::once(&from.relation).chain(from.joins.iter().map(|join| &join.relation))
    });
    factors.filter_map(value_alias).map(normalize_ident).collect()
}

/// Rewrites a series with non-constant bounds to a subquery.
fn to_subquery(factor: &mut TableFactor) -> Option<TableFactor> {
    let TableFactor::Table { name, args: Some(args), alias, .. } = factor else { return None };
    if !is_series(name) || !classify_args(&args.args).1 {
        return None;
    }
    let template = format!("SELECT 1 FROM (SELECT unnest({name}()) AS {VALUE}) AS {name}");
    let mut parsed = Parser::parse_sql(&GenericDialect {}, &template).ok()?;
    let Some(Statement::Query(query)) = parsed.first_mut() else { return None };
    let SetExpr::Select(select) = query.body.as_mut() else { return None };
    let mut derived = select.from.pop()?.relation;
    let TableFactor::Derived { subquery, alias: named, .. } = &mut derived else { return None };
    let SetExpr::Select(inner) = subquery.body.as_mut() else { return None };
    let Some(SelectItem::ExprWithAlias { expr: Expr::Function(unnest), .. }) =
        inner.projection.first_mut()
    else {
        return None;
    };
    fill(unnest, &args.args)?;
    if alias.is_some() {
        *named = alias.take();
    }
    Some(derived)
}

/// Sets the arguments of the function inside `unnest`.
fn fill(unnest: &mut Function, args: &[FunctionArg]) -> Option<()> {
    let FunctionArguments::List(list) = &mut unnest.args else { return None };
    let FunctionArg::Unnamed(FunctionArgExpr::Expr(Expr::Function(series))) =
        list.args.first_mut()?
    else {
        return None;
    };
    let FunctionArguments::List(list) = &mut series.args else { return None };
    list.args = args.to_vec();
    Some(())
}
