//! Resolves the aliases of series in a statement, as the module `series` describes.

use datafusion::error::Result as DfResult;
use datafusion::sql::sqlparser::ast::{Distinct, Expr, GroupByExpr, Select, SelectItem, Statement};

use super::{Pass, Resolver};
use crate::rewrite::relations::namespace::{Columns, Namespace};
use crate::rewrite::relations::outputs::output_columns;
use crate::rewrite::relations::syntax::{column, folded};
use crate::rewrite::relations::tables::Tables;

/// Rewrites the references to the aliases of a statement's series.
pub(crate) fn resolve_series(statement: &mut Statement, tables: &Tables) -> DfResult<()> {
    Resolver::new(tables, Pass::Series).references(statement)?;
    Ok(())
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
