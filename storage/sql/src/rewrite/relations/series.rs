//! Resolves the alias of a series to its column, which DataFusion calls `value`.
//!
//! The alias has the scope of a column, so a column of a subquery's own tables hides it.
//!
//! ```text
//! Before: FROM generate_series(1, 9) k WHERE k > (SELECT min(k) FROM t)
//! After:  FROM generate_series(1, 9) k WHERE k.value > (SELECT min(k) FROM t)
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    Expr, FunctionArg, Ident, ObjectName, Query, SelectItem, SetExpr, TableFactor, Value,
};

use super::namespace::{Columns, Namespace};
use super::syntax::{folded, literal};
use super::tables::VALUE;
use crate::walk::visit_expressions;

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

pub(crate) fn is_series(name: &ObjectName) -> bool {
    ["generate_series", "range"]
        .iter()
        .any(|function| name.to_string().eq_ignore_ascii_case(function))
}

/// Returns the alias of a series whose column is [`VALUE`].
pub(crate) fn value_alias(factor: &TableFactor) -> Option<&Ident> {
    // A lateral series is handled by another rewrite, which names its column after the table.
    let (alias, has_value) = match factor {
        TableFactor::Table { name, alias, args: Some(args), .. } if is_series(name) => {
            let (has_column, is_computed) = classify_args(&args.args);
            (alias, !has_column || is_computed)
        }
        TableFactor::Function { name, alias, args, .. } if is_series(name) => {
            (alias, !classify_args(args).0)
        }
        // A series that was already rewritten to a subquery.
        TableFactor::Derived { subquery, alias, .. } => (alias, is_generated(subquery)),
        _ => return None,
    };
    alias.as_ref().filter(|alias| has_value && alias.columns.is_empty()).map(|alias| &alias.name)
}

fn is_generated(query: &Query) -> bool {
    matches!(query.body.as_ref(), SetExpr::Select(select) if matches!(select.projection.as_slice(),
        [SelectItem::ExprWithAlias { expr: Expr::Function(call), alias }] if alias.value == VALUE && call.name.to_string() == "unnest"))
}

/// Returns whether the arguments contain a column, and whether they contain a subquery or
/// parameter.
pub(crate) fn classify_args(args: &[FunctionArg]) -> (bool, bool) {
    let mut has_column = false;
    let mut is_computed = false;
    for arg in args {
        let _: ControlFlow<()> = visit_expressions(arg, |part| {
            has_column |= matches!(part, Expr::Identifier(_) | Expr::CompoundIdentifier(_));
            is_computed |= match part {
                Expr::Subquery(_) => true,
                // A table function's arguments are evaluated with Arrow's casts, which need ISO dates.
                _ if literal(part).is_some_and(|text| text.contains(['/', ','])) => true,
                Expr::Value(value) => matches!(value.value, Value::Placeholder(_)),
                _ => false,
            };
            ControlFlow::Continue(())
        });
    }
    (has_column, is_computed)
}
