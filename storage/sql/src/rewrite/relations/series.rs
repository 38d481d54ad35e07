//! Resolves the alias of a series to its column, which DataFusion calls `value`.
//!
//! The alias has the scope of a column, so a column of a subquery's own tables hides it.
//!
//! ```text
//! Before: FROM generate_series(1, 9) k WHERE k > (SELECT min(k) FROM t)
//! After:  FROM generate_series(1, 9) k WHERE k.value > (SELECT min(k) FROM t)
//! ```

use datafusion::error::Result as DfResult;
use datafusion::sql::sqlparser::ast::{
    Distinct, Expr, GroupByExpr, Ident, Select, SelectItem, Statement, TableFactor,
};

use super::namespace::{Columns, Namespace};
use super::outputs::output_columns;
use super::syntax::folded;
use super::tables::Tables;
use super::using::{Pass, Resolver};
use crate::functions::forms::column;
use crate::functions::series::names::{is_series, value_alias, VALUE};

/// Rewrites the references to the aliases of a statement's series.
pub(crate) fn resolve(statement: &mut Statement, tables: &Tables) -> DfResult<()> {
    Resolver::new(tables, Pass::Series).references(statement)?;
    Ok(())
}

/// Returns the column of a FROM item, if it is a series with an alias and no column list.
pub(super) fn columns(factor: &TableFactor) -> Option<Columns> {
    match factor {
        _ if value_alias(factor).is_some() => {
            Some(Columns { is_series: true, ..Columns::named([VALUE.to_owned()]) })
        }
        // A later rewrite names the column of a lateral series after its alias.
        TableFactor::Table { name, alias: Some(alias), args: Some(_), .. }
        | TableFactor::Function { name, alias: Some(alias), .. }
            if is_series(name) && alias.columns.is_empty() =>
        {
            Some(Columns::named([folded(&alias.name)]))
        }
        _ => None,
    }
}

/// Replaces `k` or `k.k` with `k.value` if the innermost scope with that name has the series `k`.
pub(super) fn qualify(expr: &mut Expr, scopes: &[Namespace]) {
    let (alias, is_qualifier) = match &*expr {
        Expr::Identifier(alias) => (alias, false),
        Expr::CompoundIdentifier(parts) => match parts.as_slice() {
            [alias, name] if folded(alias) == folded(name) => (alias, true),
            _ => return,
        },
        _ => return,
    };
    let name = folded(alias);
    if scopes.iter().rev().find_map(|scope| scope.is_series(&name, is_qualifier)) == Some(true) {
        *expr = Expr::CompoundIdentifier(vec![alias.clone(), Ident::new(VALUE)]);
    }
}

/// Rewrites the clauses of a SELECT whose FROM clause is `scope`, and returns its columns.
pub(super) fn in_select(
    resolver: &mut Resolver<'_>,
    select: &mut Select,
    order: Vec<&mut Expr>,
    scope: &Namespace,
) -> DfResult<Columns> {
    let is_distinct = select.distinct == Some(Distinct::Distinct);
    let aliases = select.projection.iter().filter_map(|item| hiding_alias(item, is_distinct));
    let aliases = Columns::named(aliases);
    resolver.references(&mut select.projection)?;
    resolver.references(&mut select.selection)?;
    resolver.references(&mut select.having)?;
    resolver.references(&mut select.named_window)?;
    resolver.references(&mut select.qualify)?;
    let mut columns = output_columns(&select.projection, scope);
    columns.names.extend(select.projection.iter().filter_map(cast_name));
    let output = |key: &Expr| match key {
        Expr::Identifier(name) => Some(folded(name)).filter(|name| columns.names.contains(name)),
        _ => None,
    };

    let mut keys = Vec::new();
    let mut merges_rows = is_distinct;
    if let GroupByExpr::Expressions(groups, _) = &mut select.group_by {
        merges_rows |= !groups.is_empty();
        keys.extend(groups);
    }
    if let Some(Distinct::On(distinct)) = &mut select.distinct {
        keys.extend(distinct);
    }
    for key in keys {
        // An output name hides the series of an enclosing query.
        if output(key).is_none_or(|name| scope.is_series(&name, false) == Some(true)) {
            resolver.references(key)?;
        }
    }

    // Once rows are merged, a sort expression can read an output but no longer its input.
    let outputs =
        Namespace::table(Vec::new(), if merges_rows { aliases } else { Columns::default() });
    for key in order.into_iter().filter(|key| output(key).is_none()) {
        resolver.within(&outputs, |resolver| resolver.references(key))?;
    }
    Ok(columns)
}

/// Returns the alias of an output. A grouping key that keeps its name can still be read as an input.
fn hiding_alias(item: &SelectItem, is_distinct: bool) -> Option<String> {
    let SelectItem::ExprWithAlias { expr, alias } = item else { return None };
    let is_column = matches!(column(expr), Some((name, false)) if folded(&name) == folded(alias));
    (is_distinct || !is_column).then(|| folded(alias))
}

/// Returns the name that a later rewrite gives to the cast of a column.
fn cast_name(item: &SelectItem) -> Option<String> {
    let SelectItem::UnnamedExpr(expr) = item else { return None };
    column(expr).filter(|(_, is_cast)| *is_cast).map(|(name, _)| folded(&name))
}
