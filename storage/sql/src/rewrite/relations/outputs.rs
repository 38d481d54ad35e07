//! The columns that a function in FROM or a select list provides.

use datafusion::sql::sqlparser::ast::{
    Expr, SelectItem, SelectItemQualifiedWildcardKind, TableFactor,
};

use super::namespace::{Columns, Namespace, excluded};
use super::syntax::{folded, last_name};
use super::widths::Width;

pub(super) fn function_columns(factor: &TableFactor) -> Columns {
    match factor {
        TableFactor::Table { name, alias: Some(alias), with_ordinality: false, .. }
            if last_name(name) == "generate_series" && !alias.columns.is_empty() =>
        {
            Columns { is_scalar: true, ..Columns::default() }
        }
        TableFactor::UNNEST { alias: Some(alias), with_ordinality, array_exprs, .. }
            if !with_ordinality || alias.columns.len() > array_exprs.len() =>
        {
            Columns { is_scalar: alias.columns.len() == 1, ..Columns::default() }
        }
        _ => Columns::unknown(),
    }
}

pub(super) fn output_columns(items: &[SelectItem], scope: &Namespace) -> Columns {
    let mut all = Columns::default();
    for item in items {
        let (table, options) = match item {
            SelectItem::Wildcard(options) => (None, options),
            SelectItem::QualifiedWildcard(
                SelectItemQualifiedWildcardKind::ObjectName(table),
                options,
            ) => (Some(last_name(table)), options),
            SelectItem::ExprWithAlias { expr, alias } => {
                all.widths.extend(column_width(expr, scope).map(|width| (folded(alias), width)));
                all.names.push(folded(alias));
                continue;
            }
            SelectItem::UnnamedExpr(expr) => {
                all.widths.extend(column_width(expr, scope).map(|w| (column_name(expr), w)));
                all.names.push(column_name(expr));
                continue;
            }
            _ => return Columns::unknown(),
        };
        let columns = scope.columns(table.as_deref());
        let excluded = excluded(options);
        all.names.extend(columns.names.into_iter().filter(|name| !excluded.contains(name)));
        if options.opt_replace.is_none() {
            all.widths
                .extend(columns.widths.into_iter().filter(|entry| !excluded.contains(&entry.0)));
        }
        all.is_partial |= columns.is_partial;
    }
    all
}

fn column_width(expr: &Expr, scope: &Namespace) -> Option<Width> {
    match expr {
        Expr::Identifier(name) => scope.width(None, &folded(name)),
        Expr::CompoundIdentifier(parts) => {
            let [table, name] = parts.last_chunk()?;
            scope.width(Some(&folded(table)), &folded(name))
        }
        _ => None,
    }
}

fn column_name(expr: &Expr) -> String {
    match expr {
        Expr::Identifier(name) => folded(name),
        Expr::CompoundIdentifier(parts) => parts.last().map(folded).unwrap_or_default(),
        Expr::Nested(inner) => column_name(inner),
        _ => String::new(),
    }
}
