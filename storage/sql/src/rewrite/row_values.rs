//! Row comparisons such as `(a, b) < (c, d)`, `(a, b) IS NULL` and `(a, b) IN (...)`. DataFusion
//! compares only single values.
//!
//! ```text
//! Before: (a, b) < (c, d)
//! After:  a < c OR (a = c AND b < d)
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    BinaryOperator, Expr, Function, FunctionArg, FunctionArgExpr, FunctionArguments, Query, Select,
    SelectItem, SetExpr, Statement, TableAliasColumnDef, TableFactor, UnaryOperator, Value,
    VisitorMut,
};
use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::parser::Parser;

use super::syntax::take_expr;
use crate::walk::Walk as _;

/// Expands row comparisons to column comparisons.
pub(crate) fn expand(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Expand);
}

struct Expand;

impl VisitorMut for Expand {
    type Break = ();

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        for item in &mut select.projection {
            if let SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. } = item {
                keep_unknown(expr);
            }
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        let negated = matches!(expr, Expr::AllOp { .. });
        if let Expr::BinaryOp { left, op: BinaryOperator::Eq, right }
        | Expr::AnyOp { left, compare_op: BinaryOperator::Eq, right, .. }
        | Expr::AllOp { left, compare_op: BinaryOperator::NotEq, right } = expr
            && let (Expr::Tuple(_), Expr::Subquery(query)) = (&**left, &**right)
        {
            *expr = Expr::InSubquery { expr: left.clone(), subquery: query.clone(), negated };
        }
        if let Expr::Between { expr: row, negated, low, high } = expr
            && fields(row).is_some()
        {
            let above = binary(Expr::clone(row), BinaryOperator::GtEq, take_expr(low));
            let below = binary(take_expr(row), BinaryOperator::LtEq, take_expr(high));
            *expr = nested(negated_if(*negated, binary(above, BinaryOperator::And, below)));
        }
        if let Expr::UnaryOp { op: UnaryOperator::Not, expr: operand } = expr
            && let Some(opposite) = negate_in_subquery(operand)
        {
            *expr = opposite;
        }
        distinguishing_null(expr).into_iter().for_each(keep_unknown);
        match expr {
            Expr::BinaryOp { left, right, .. }
            | Expr::IsDistinctFrom(left, right)
            | Expr::IsNotDistinctFrom(left, right) => {
                to_tuples(vec![left.as_mut(), right.as_mut()])
            }
            Expr::InList { expr: row, list, .. } => {
                to_tuples(std::iter::once(row.as_mut()).chain(list).collect());
            }
            Expr::IsNull(row) | Expr::IsNotNull(row) | Expr::InSubquery { expr: row, .. } => {
                to_tuples(vec![row.as_mut()]);
            }
            _ => {}
        }
        let expanded = match expr {
            Expr::IsNull(row) => all_fields(row, Expr::IsNull),
            Expr::IsNotNull(row) => all_fields(row, Expr::IsNotNull),
            Expr::IsDistinctFrom(a, b) => not_distinct(a, b).map(|same| negated_if(true, same)),
            Expr::IsNotDistinctFrom(a, b) => not_distinct(a, b),
            Expr::BinaryOp { left, op, right } => match (left.as_ref(), right.as_ref()) {
                (Expr::Tuple(left), Expr::Tuple(right)) if left.len() == right.len() => {
                    compare_rows(left, op, right)
                }
                _ => None,
            },
            Expr::InList { expr: row, list, negated } => match row.as_ref() {
                Expr::Tuple(row) => {
                    in_list(row, list).map(|condition| negated_if(*negated, condition))
                }
                _ => None,
            },
            Expr::InSubquery { expr: row, subquery, negated } => match row.as_mut() {
                Expr::Tuple(row) => in_subquery(row, subquery, *negated),
                _ => None,
            },
            _ => None,
        };
        if let Some(expanded) = expanded {
            *expr = Expr::Nested(Box::new(expanded));
        }
        ControlFlow::Continue(())
    }
}

/// Returns the operands in which null and false have different effects.
fn distinguishing_null(expr: &mut Expr) -> Vec<&mut Expr> {
    match expr {
        Expr::Cast { expr: value, .. }
        | Expr::IsFalse(value)
        | Expr::IsNotFalse(value)
        | Expr::IsNull(value)
        | Expr::IsNotNull(value)
        | Expr::IsUnknown(value)
        | Expr::IsNotUnknown(value)
        | Expr::UnaryOp { expr: value, .. } => vec![value.as_mut()],
        Expr::BinaryOp { left, op: BinaryOperator::Eq | BinaryOperator::NotEq, right }
        | Expr::IsDistinctFrom(left, right)
        | Expr::IsNotDistinctFrom(left, right) => vec![left.as_mut(), right.as_mut()],
        Expr::Case { conditions, else_result, .. } => {
            conditions.iter_mut().map(|c| &mut c.result).chain(else_result.as_deref_mut()).collect()
        }
        Expr::Function(Function { args: FunctionArguments::List(list), .. }) => list
            .args
            .iter_mut()
            .filter_map(|arg| match arg {
                FunctionArg::Unnamed(FunctionArgExpr::Expr(value)) => Some(value),
                _ => None,
            })
            .collect(),
        _ => Vec::new(),
    }
}

/// Makes `(a, b) IN (query)` null if neither it nor its opposite holds.
fn keep_unknown(expr: &mut Expr) {
    match expr {
        Expr::Nested(inner) | Expr::UnaryOp { expr: inner, .. } => return keep_unknown(inner),
        Expr::BinaryOp { left, op: BinaryOperator::And | BinaryOperator::Or, right } => {
            keep_unknown(left);
            return keep_unknown(right);
        }
        Expr::InSubquery { .. } => {}
        _ => return,
    }
    let is_small = expr.to_string().matches(" IN (").count() < 4;
    if let Some(opposite) = is_small.then(|| negate_in_subquery(&mut expr.clone())).flatten() {
        let unknown = binary(
            negated_if(true, Expr::IsTrue(Box::new(opposite))),
            BinaryOperator::And,
            Expr::value(Value::Null),
        );
        let holds = Expr::IsTrue(Box::new(take_expr(expr)));
        *expr = nested(binary(holds, BinaryOperator::Or, nested(unknown)));
    }
}

/// Moves a NOT into `(a, b) IN (query)`. EXISTS returns false for NULL, which NOT would make true.
fn negate_in_subquery(operand: &mut Expr) -> Option<Expr> {
    match operand {
        Expr::Nested(inner) => return negate_in_subquery(inner),
        Expr::InSubquery { expr: row, negated, .. } if fields(row).is_some() => {
            *negated = !*negated;
        }
        _ => return None,
    }
    Some(take_expr(operand))
}

/// Returns the fields of `(a, b)` or `ROW(a, b)`.
fn fields(row: &Expr) -> Option<Vec<Expr>> {
    match row {
        Expr::Tuple(fields) => Some(fields.clone()),
        Expr::Nested(inner) => fields(inner),
        Expr::Function(call) if call.name.to_string().eq_ignore_ascii_case("row") => {
            let FunctionArguments::List(list) = &call.args else { return None };
            let field = |arg: &FunctionArg| match arg {
                FunctionArg::Unnamed(FunctionArgExpr::Expr(value)) => Some(value.clone()),
                _ => None,
            };
            list.args.iter().map(field).collect()
        }
        _ => None,
    }
}

/// Converts the operands to plain tuples if all of them are rows.
fn to_tuples(operands: Vec<&mut Expr>) {
    let rows: Option<Vec<_>> = operands.iter().map(|operand| fields(operand)).collect();
    for (operand, row) in operands.into_iter().zip(rows.unwrap_or_default()) {
        *operand = Expr::Tuple(row);
    }
}

/// Joins conditions with AND in a balanced tree, because a row may have many fields.
fn all(mut conditions: Vec<Expr>) -> Option<Expr> {
    if conditions.len() < 2 {
        return conditions.pop().map(nested);
    }
    let second = conditions.split_off(conditions.len() / 2);
    Some(binary(all(conditions)?, BinaryOperator::And, all(second)?))
}

fn all_fields(row: &mut Expr, test: fn(Box<Expr>) -> Expr) -> Option<Expr> {
    let Expr::Tuple(row) = row else { return None };
    // A nested row is never NULL itself.
    let value = |field: &mut Expr| match fields(field) {
        Some(_) => Expr::value(Value::Boolean(true)),
        None => take_expr(field),
    };
    all(row.iter_mut().map(|field| test(Box::new(value(field)))).collect())
}

fn not_distinct(left: &Expr, right: &Expr) -> Option<Expr> {
    let (Expr::Tuple(left), Expr::Tuple(right)) = (left, right) else { return None };
    let operand = |field: &Expr| Box::new(nested(field.clone()));
    let pairs =
        left.iter().zip(right).map(|(a, b)| Expr::IsNotDistinctFrom(operand(a), operand(b)));
    all(pairs.collect()).filter(|_| left.len() == right.len())
}

fn binary(left: Expr, op: BinaryOperator, right: Expr) -> Expr {
    Expr::BinaryOp { left: Box::new(left), op, right: Box::new(right) }
}

fn nested(expr: Expr) -> Expr {
    Expr::Nested(Box::new(expr))
}

fn negated_if(negated: bool, expr: Expr) -> Expr {
    match negated {
        true => Expr::UnaryOp { op: UnaryOperator::Not, expr: Box::new(nested(expr)) },
        false => expr,
    }
}

/// Compares two rows lexicographically.
fn compare_rows(left: &[Expr], op: &BinaryOperator, right: &[Expr]) -> Option<Expr> {
    use BinaryOperator::{And, Eq, Gt, GtEq, Lt, LtEq, NotEq, Or};
    let pairs = left.iter().cloned().zip(right.iter().cloned());
    let compare_pairs = |op: &BinaryOperator| {
        pairs.clone().map(|(l, r)| binary(l, op.clone(), r)).collect::<Vec<_>>()
    };
    let strict = match op {
        Eq => {
            return compare_pairs(&Eq)
                .into_iter()
                .reduce(|all, comparison| binary(all, And, comparison));
        }
        NotEq => {
            return compare_pairs(&NotEq)
                .into_iter()
                .reduce(|any, comparison| binary(any, Or, comparison));
        }
        Lt | LtEq => Lt,
        Gt | GtEq => Gt,
        _ => return None,
    };
    let (last, before) = compare_pairs(op)
        .pop()
        .zip(Some(compare_pairs(&strict).into_iter().zip(compare_pairs(&Eq))))?;
    let before: Vec<_> = before.take(left.len() - 1).collect();
    Some(before.into_iter().rev().fold(last, |rest, (further, same)| {
        binary(further, Or, nested(binary(same, And, nested(rest))))
    }))
}

fn in_list(row: &[Expr], list: &[Expr]) -> Option<Expr> {
    let same = |other: &Expr| match other {
        Expr::Tuple(other) if other.len() == row.len() => {
            compare_rows(row, &BinaryOperator::Eq, other).map(nested)
        }
        _ => None,
    };
    list.iter()
        .map(same)
        .collect::<Option<Vec<_>>>()?
        .into_iter()
        .reduce(|any, comparison| binary(any, BinaryOperator::Or, comparison))
}

/// Rewrites IN to EXISTS. NOT IN holds only if no comparison is true or NULL.
fn in_subquery(row: &mut [Expr], subquery: &mut Query, negated: bool) -> Option<Expr> {
    let sql = "EXISTS (SELECT 1 FROM (SELECT 1) AS __rows WHERE true)";
    let mut exists = Parser::new(&GenericDialect).try_with_sql(sql).ok()?.parse_expr().ok()?;
    let Expr::Exists { subquery: outer, negated: is_absent } = &mut exists else { return None };
    *is_absent = negated;
    let SetExpr::Select(select) = outer.body.as_mut() else { return None };
    let TableFactor::Derived { subquery: table, alias: Some(alias), .. } =
        &mut select.from.first_mut()?.relation
    else {
        return None;
    };
    let names: Vec<String> = (0..row.len()).map(|i| format!("__column_{i}")).collect();
    alias.columns = names.iter().map(TableAliasColumnDef::from_name).collect();
    std::mem::swap(table.as_mut(), subquery);
    let columns: Vec<Expr> = names
        .into_iter()
        .map(|name| Expr::CompoundIdentifier(vec![alias.name.clone(), name.as_str().into()]))
        .collect();
    let row: Vec<Expr> = row.iter_mut().map(take_expr).collect();
    let same = compare_rows(&columns, &BinaryOperator::Eq, &row)?;
    select.selection = Some(match negated {
        true => Expr::IsNotFalse(Box::new(nested(same))),
        false => same,
    });
    Some(exists)
}
