//! Helpers for reading and building FROM items.

use datafusion::common::internal_err;
use datafusion::error::Result as DfResult;
use datafusion::sql::sqlparser::ast::{
    Expr, Function, FunctionArg, FunctionArgExpr, FunctionArguments, Ident, JoinConstraint,
    JoinOperator, ObjectName, Query, SetExpr, TableAlias, TableFactor, TableWithJoins, Value,
};
use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::parser::Parser;

/// Folds an unquoted identifier to lower case.
pub(crate) fn folded(name: &Ident) -> String {
    match name.quote_style {
        Some(_) => name.value.clone(),
        None => name.value.to_ascii_lowercase(),
    }
}

pub(super) fn quoted(name: &str) -> Ident {
    Ident::with_quote('"', name)
}

pub(crate) fn table_alias(name: Ident) -> TableAlias {
    TableAlias { explicit: true, name, columns: Vec::new(), at: None }
}

/// Returns the place of a FROM item's alias.
pub(crate) fn alias_of(factor: &mut TableFactor) -> Option<&mut Option<TableAlias>> {
    match factor {
        TableFactor::Table { alias, .. }
        | TableFactor::Derived { alias, .. }
        | TableFactor::Function { alias, .. }
        | TableFactor::UNNEST { alias, .. }
        | TableFactor::NestedJoin { alias, .. }
        | TableFactor::Pivot { alias, .. }
        | TableFactor::Unpivot { alias, .. } => Some(alias),
        _ => None,
    }
}

/// The input of a join that provides the value of a USING column.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Side {
    Left,
    Right,
    Either,
}

/// Returns the constraint of a standard join, and the side that provides its USING columns.
pub(super) fn constraint_of(operator: &mut JoinOperator) -> Option<(&mut JoinConstraint, Side)> {
    match operator {
        JoinOperator::Join(c)
        | JoinOperator::Inner(c)
        | JoinOperator::CrossJoin(c)
        | JoinOperator::Left(c)
        | JoinOperator::LeftOuter(c) => Some((c, Side::Left)),
        JoinOperator::Right(c) | JoinOperator::RightOuter(c) => Some((c, Side::Right)),
        JoinOperator::FullOuter(c) => Some((c, Side::Either)),
        _ => None,
    }
}

/// Returns whether a FROM item has a USING or NATURAL join outside its subqueries.
pub(super) fn joins_by_name(from: &mut TableWithJoins) -> bool {
    let within = |factor: &mut TableFactor| match factor {
        TableFactor::NestedJoin { table_with_joins, .. } => joins_by_name(table_with_joins),
        _ => false,
    };
    within(&mut from.relation)
        || from.joins.iter_mut().any(|join| {
            let constraint = constraint_of(&mut join.join_operator);
            matches!(constraint, Some((JoinConstraint::Using(_) | JoinConstraint::Natural, _)))
                || within(&mut join.relation)
        })
}

/// Returns the columns in the USING clauses of a chain of joins.
pub(crate) fn using_columns(from: &mut TableWithJoins) -> Vec<String> {
    let mut columns = Vec::new();
    for join in &mut from.joins {
        if let Some((JoinConstraint::Using(names), _)) = constraint_of(&mut join.join_operator) {
            columns.extend(names.iter().map(last_name));
        }
    }
    columns
}

/// Returns whether a chain of joins has a NATURAL one.
pub(crate) fn has_natural_join(from: &mut TableWithJoins) -> bool {
    let mut constraints = from.joins.iter_mut().map(|join| constraint_of(&mut join.join_operator));
    constraints.any(|constraint| matches!(constraint, Some((JoinConstraint::Natural, _))))
}

/// Builds `SELECT items FROM relation`.
pub(crate) fn select_from(items: &str, relation: TableFactor) -> DfResult<Box<Query>> {
    let parser = Parser::new(&GenericDialect {}).try_with_sql(&format!("SELECT {items}"));
    let Ok(mut query) = parser.and_then(|mut parser| parser.parse_query()) else {
        return internal_err!("invalid select list: {items}");
    };
    if let SetExpr::Select(select) = query.body.as_mut() {
        select.from.push(TableWithJoins { relation, joins: Vec::new() });
    }
    Ok(query)
}

pub(crate) fn derived(subquery: Box<Query>, alias: TableAlias) -> TableFactor {
    TableFactor::Derived { lateral: false, subquery, alias: Some(alias), sample: None }
}

/// Returns the arguments of the form `t.*`, with the name of each table.
pub(super) fn row_arguments(expr: &mut Expr) -> Vec<(String, &mut FunctionArgExpr)> {
    let Expr::Function(Function { name, args: FunctionArguments::List(list), .. }) = expr else {
        return Vec::new();
    };
    // DataFusion plans `count(t.*)` itself.
    let is_count = name.to_string().eq_ignore_ascii_case("count");
    let rows = list.args.iter_mut().filter(|_| !is_count).filter_map(|arg| {
        let FunctionArg::Unnamed(value) = arg else { return None };
        let FunctionArgExpr::QualifiedWildcard(table) = &*value else { return None };
        Some((folded(table.0.last()?.as_ident()?), value))
    });
    rows.collect()
}

/// Returns the column beneath any casts and AT TIME ZONE clauses, and whether there were any.
pub(crate) fn column(expr: &Expr) -> Option<(Ident, bool)> {
    match expr {
        Expr::Identifier(name) => Some((name.clone(), false)),
        Expr::CompoundIdentifier(parts) => parts.last().map(|name| (name.clone(), false)),
        Expr::Nested(inner) => column(inner),
        Expr::Cast { expr: inner, .. } | Expr::AtTimeZone { timestamp: inner, .. } => {
            column(inner).map(|(name, _)| (name, true))
        }
        _ => None,
    }
}

/// Returns the value of a string literal.
pub(crate) fn literal(value: &Expr) -> Option<&str> {
    match value {
        Expr::Value(value) => match &value.value {
            Value::SingleQuotedString(text) => Some(text),
            _ => None,
        },
        _ => None,
    }
}

pub(super) fn last_name(name: &ObjectName) -> String {
    name.0.last().and_then(|part| part.as_ident()).map(folded).unwrap_or_default()
}
