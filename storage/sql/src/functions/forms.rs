//! Rewrites Redshift, Snowflake, Athena, DuckDB and PostgreSQL function calls for DataFusion.
//!
//! - `datediff(day, a, b)` accepts an unquoted unit, `dateadd(day, n, t)` becomes `t +
//!   make_interval(days => n)`, and `listagg` becomes `string_agg`.
//! - `iff(c, a, b)` and `decode(x, 1, 'one', 'more')` become CASE expressions.
//! - `t AT TIME ZONE z` becomes `timezone(z, t)`, because DataFusion's version always returns a
//!   nanosecond timestamp with a time zone.
//!
//! ```text
//! Before: iff(won, amount, 0)
//! After:  CASE WHEN won THEN amount ELSE 0 END
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    CaseWhen, DataType, DateTimeField, Expr, Function, FunctionArg, FunctionArgExpr,
    FunctionArgumentClause, FunctionArguments, Ident, Interval, ObjectName, Select, SelectItem,
    Statement, Value, VisitorMut,
};
use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::parser::Parser;
use lakewright_proto::interval::normalize_interval_literal;
use lakewright_proto::time::DAY_US;

use super::spans::{MAKE_INTERVAL, PARTS};
use super::time::clock::Unit;
use super::time::texts::expand_timestamp_literal;
pub(crate) use crate::rewrite::relations::{column, literal};
use crate::rewrite::syntax::take_expr;
use crate::walk::{Walk as _, visit_expressions};

/// Rewrites the function calls in a statement.
pub(super) fn rewrite(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut RewriteCalls);
}

/// Names the columns under casts, before other rewrites replace the casts.
pub(super) fn alias_casts(statement: &mut Statement) {
    struct Selects;
    impl VisitorMut for Selects {
        type Break = ();
        fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
            alias_cast_columns(select);
            ControlFlow::Continue(())
        }
    }
    let _: ControlFlow<()> = statement.walk_mut(&mut Selects);
}

struct RewriteCalls;

impl VisitorMut for RewriteCalls {
    type Break = ();

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        let replacement = match expr {
            Expr::Extract { field, expr: time, .. } => {
                from_template("date_part($1, $2)", vec![text(&field.to_string()), take_expr(time)])
            }
            Expr::AtTimeZone { timestamp, time_zone } => {
                from_template("timezone($1, $2)", vec![take_expr(time_zone), take_expr(timestamp)])
            }
            Expr::Interval(span) => {
                normalize_interval(span);
                None
            }
            Expr::Cast { expr: span, data_type: DataType::Interval { .. }, .. } => {
                if let Some(words) = literal(span).and_then(normalize_interval_literal) {
                    **span = text(&words);
                }
                None
            }
            Expr::Cast { expr: time, data_type: DataType::Timestamp(..), .. } => {
                if let Some(whole) = literal(time).and_then(expand_timestamp_literal) {
                    **time = text(&whole);
                }
                None
            }
            Expr::TypedString(time) if matches!(time.data_type, DataType::Timestamp(..)) => {
                if let Some(whole) =
                    time.value.clone().into_string().as_deref().and_then(expand_timestamp_literal)
                {
                    time.value = Value::SingleQuotedString(whole).into();
                }
                None
            }
            Expr::Function(call)
                if call.over.is_none() || call.name.to_string().eq_ignore_ascii_case("listagg") =>
            {
                rewrite_call(call)
            }
            _ => None,
        };
        if let Some(replacement) = replacement {
            *expr = replacement;
        }
        ControlFlow::Continue(())
    }
}

/// Returns whether an operand is small enough to copy. Nested calls would grow exponentially.
pub(super) fn can_repeat(operand: &Expr) -> bool {
    let mut budget = 0..2_000;
    visit_expressions(operand, |_| {
        budget.next().map_or(ControlFlow::Break(()), |_| ControlFlow::Continue(()))
    })
    .is_continue()
}

/// Parses an expression template and substitutes the operands for `$1`, `$2` and so on. Returns
/// `None` if that would repeat a large operand.
pub fn from_template(template: &str, mut operands: Vec<Expr>) -> Option<Expr> {
    struct Substitute<'a>(&'a mut [Expr], Vec<String>);
    impl VisitorMut for Substitute<'_> {
        type Break = ();

        fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
            let Expr::Value(value) = expr else { return ControlFlow::Continue(()) };
            let Value::Placeholder(name) = &value.value else { return ControlFlow::Continue(()) };
            let operand = name
                .strip_prefix('$')
                .and_then(|n| n.parse::<usize>().ok())
                .and_then(|n| self.0.get(n.checked_sub(1)?));
            if let Some(operand) = operand.cloned() {
                if self.1.contains(name) && !can_repeat(&operand) {
                    return ControlFlow::Break(());
                }
                self.1.push(name.clone());
                *expr = operand;
            }
            ControlFlow::Continue(())
        }
    }
    let mut shaped =
        Parser::new(&GenericDialect {}).try_with_sql(template).ok()?.parse_expr().ok()?;
    shaped.walk_mut(&mut Substitute(&mut operands, Vec::new())).is_continue().then_some(shaped)
}

pub(crate) fn text(value: &str) -> Expr {
    Expr::Value(Value::SingleQuotedString(value.to_owned()).into())
}

/// Normalizes an interval literal for DataFusion and drops a field range, such as `DAY TO SECOND`,
/// that is then redundant.
fn normalize_interval(span: &mut Interval) {
    let Some(written) = literal(&span.value) else { return };
    let words = match (&span.leading_field, &span.last_field) {
        (None, None) => {
            let words = written.replace(", ", " ");
            normalize_interval_literal(&words).or(Some(words))
        }
        (Some(DateTimeField::Minute), Some(DateTimeField::Second)) => {
            normalize_interval_literal(&format!("0:{written}"))
        }
        (Some(_), Some(_)) => normalize_interval_literal(written),
        _ => None,
    };
    if let Some(words) = words {
        *span.value = text(&words);
        span.leading_field = None;
        span.last_field = None;
    }
}

/// Returns the arguments of a call, or `None` if any is named or a wildcard.
pub fn arguments(call: &mut Function) -> Option<Vec<&mut Expr>> {
    let FunctionArguments::List(list) = &mut call.args else { return None };
    let value = |arg| match arg {
        &mut FunctionArg::Unnamed(FunctionArgExpr::Expr(ref mut value)) => Some(value),
        _ => None,
    };
    list.args.iter_mut().map(value).collect()
}

/// Returns a replacement for a call, or `None` to keep it. May modify the arguments in place.
fn rewrite_call(call: &mut Function) -> Option<Expr> {
    let name = call.name.to_string().to_ascii_lowercase();
    match name.as_str() {
        MAKE_INTERVAL => {
            to_positional_args(call);
            return None;
        }
        "listagg" => {
            rewrite_listagg(call);
            return None;
        }
        _ => {}
    }
    let mut args = arguments(call)?;
    let has_part = match name.as_str() {
        "date_part" | "datepart" | "date_trunc" => args.len() > 1,
        "datediff" | "date_diff" | "dateadd" | "date_add" => args.len() == 3,
        _ => false,
    };
    if has_part
        && let Expr::Identifier(part) = &*args[0]
        && part.quote_style.is_none()
        && Unit::named(&part.value).is_some()
    {
        *args[0] = text(&part.value.to_ascii_lowercase());
    }
    if ["datediff", "date_diff", "age", "months_between", "add_months", "last_day", "date_bin"]
        .contains(&name.as_str())
    {
        for arg in &mut args {
            if let Some(whole) = literal(arg).and_then(expand_timestamp_literal) {
                **arg = text(&whole);
            }
        }
    }
    let template = match (name.as_str(), args.len()) {
        ("datediff", 2) => "(CAST($1 AS DATE) - CAST($2 AS DATE))",
        ("date_add", 2) => "($1 + $2)",
        ("date_sub", 2) => "($1 - $2)",
        ("age", 1) => "age(current_date(), $1)",
        ("iff" | "if", 3) => "CASE WHEN $1 THEN $2 ELSE $3 END",
        // Truncate in the given time zone.
        ("date_trunc", 3) => "timezone($3, date_trunc($1, timezone($3, $2)))",
        ("make_timestamp", 6) => {
            "(CAST(make_date($1, $2, $3) AS TIMESTAMP) + make_interval(0, 0, 0, 0, $4, $5, $6))"
        }
        ("dateadd" | "date_add", 3) => return rewrite_dateadd(args),
        ("decode", 3..) => return rewrite_decode(args),
        _ => return None,
    };
    from_template(template, args.into_iter().map(take_expr).collect())
}

/// Rewrites `dateadd` as the addition of an interval.
fn rewrite_dateadd(mut args: Vec<&mut Expr>) -> Option<Expr> {
    let span = match Unit::named(literal(args[0])?)? {
        Unit::Calendar(1) => "0, $1".to_owned(),
        Unit::Calendar(months) => format!("0, {months} * ($1)"),
        Unit::Clock(DAY_US, _) => "0, 0, 0, $1".to_owned(),
        Unit::Clock(length, _) if length % DAY_US == 0 => {
            format!("0, 0, 0, {} * ($1)", length / DAY_US)
        }
        Unit::Clock(3_600_000_000, _) => "0, 0, 0, 0, $1".to_owned(),
        Unit::Clock(60_000_000, _) => "0, 0, 0, 0, 0, $1".to_owned(),
        Unit::Clock(1_000_000, _) => "0, 0, 0, 0, 0, 0, $1".to_owned(),
        Unit::Clock(length, _) => {
            format!("0, 0, 0, 0, 0, 0, CAST($1 AS DOUBLE) / {}", 1_000_000 / length)
        }
    };
    // Treat a string literal as a timestamp.
    let time = if literal(args[2]).is_some() { "CAST($2 AS TIMESTAMP)" } else { "$2" };
    from_template(
        &format!("({time} + {MAKE_INTERVAL}({span}))"),
        vec![take_expr(args[1]), take_expr(args[2])],
    )
}

/// Rewrites `decode(value, search, result, …, default)`. Unlike a simple CASE, `decode` matches
/// NULL to NULL.
fn rewrite_decode(mut args: Vec<&mut Expr>) -> Option<Expr> {
    let is_null = |search: &Expr| matches!(search, Expr::Value(v) if v.value == Value::Null);
    let is_short = matches!(args[0], Expr::Identifier(_) | Expr::CompoundIdentifier(_));
    let has_null = args[1..].as_chunks::<2>().0.iter().any(|pair| is_null(pair[0]));
    if has_null && !is_short {
        return None;
    }
    let value = take_expr(args[0]);
    let rest = &mut args[1..];
    let mut conditions = Vec::new();
    for pair in rest.as_chunks_mut::<2>().0 {
        let search = take_expr(pair[0]);
        let condition = match (has_null, is_null(&search)) {
            (false, _) => search,
            (true, true) => Expr::IsNull(Box::new(value.clone())),
            (true, false) => from_template("$1 = $2", vec![value.clone(), search])?,
        };
        conditions.push(CaseWhen { condition, result: take_expr(pair[1]) });
    }
    let left = rest.len() % 2 == 1;
    let otherwise = rest.last_mut().filter(|_| left).map(|default| Box::new(take_expr(default)));
    let Some(Expr::Case { case_token, end_token, .. }) =
        from_template("CASE WHEN true THEN 1 END", Vec::new())
    else {
        return None;
    };
    let operand = (!has_null).then(|| Box::new(value));
    Some(Expr::Case { case_token, end_token, operand, conditions, else_result: otherwise })
}

/// Converts the named arguments of `make_interval(days => 10)` to positional ones.
fn to_positional_args(call: &mut Function) {
    let FunctionArguments::List(list) = &mut call.args else { return };
    let is_named = |arg: &FunctionArg| !matches!(arg, FunctionArg::Unnamed(_));
    if !list.args.iter().any(is_named) {
        return;
    }
    let mut ordered = vec![Expr::Value(Value::Number("0".to_owned(), false).into()); PARTS.len()];
    for (at, arg) in list.args.iter().enumerate() {
        let (at, value) = match arg {
            FunctionArg::Unnamed(value) => (Some(at), value),
            FunctionArg::Named { name, arg, .. } => (place(&name.value), arg),
            FunctionArg::ExprNamed { name, arg, .. } => (place(&name.to_string()), arg),
        };
        // The planner reports invalid arguments.
        let (Some(place), FunctionArgExpr::Expr(value)) =
            (at.and_then(|at| ordered.get_mut(at)), value)
        else {
            return;
        };
        *place = value.clone();
    }
    list.args = ordered
        .into_iter()
        .map(|value| FunctionArg::Unnamed(FunctionArgExpr::Expr(value)))
        .collect();
}

fn place(name: &str) -> Option<usize> {
    PARTS.iter().position(|part| part.eq_ignore_ascii_case(name))
}

/// Rewrites `listagg(x, ', ') WITHIN GROUP (ORDER BY y)` to `string_agg(x, ', ' ORDER BY y)`,
/// casting `x` to a string.
fn rewrite_listagg(call: &mut Function) {
    let FunctionArguments::List(list) = &mut call.args else { return };
    let Some(FunctionArg::Unnamed(FunctionArgExpr::Expr(joined))) = list.args.first_mut() else {
        return;
    };
    let as_text = |value: &mut Expr| {
        if let Some(cast) = from_template("CAST($1 AS VARCHAR)", vec![value.clone()]) {
            *value = cast;
        }
    };
    let mut order = std::mem::take(&mut call.within_group);
    // With DISTINCT, the sort key must match the aggregated expression.
    order.iter_mut().filter(|by| by.expr == *joined).for_each(|by| as_text(&mut by.expr));
    as_text(joined);
    if list.args.len() == 1 {
        list.args.push(FunctionArg::Unnamed(FunctionArgExpr::Expr(text(""))));
    }
    if !order.is_empty() {
        list.clauses.push(FunctionArgumentClause::OrderBy(order));
    }
    call.name = ObjectName::from(vec![Ident::new("string_agg")]);
}

/// Aliases a column under a cast or AT TIME ZONE with its own name, if that is unique. DataFusion
/// displays a cast column under that name but cannot resolve it in ORDER BY.
fn alias_cast_columns(select: &mut Select) {
    let base = |item: &SelectItem| match item {
        SelectItem::UnnamedExpr(expr) => column(expr),
        SelectItem::ExprWithAlias { alias, .. } => Some((alias.clone(), false)),
        _ => None,
    };
    let names: Vec<Option<(Ident, bool)>> = select.projection.iter().map(base).collect();
    if select
        .projection
        .iter()
        .any(|item| matches!(item, SelectItem::Wildcard(_) | SelectItem::QualifiedWildcard(..)))
    {
        return;
    }
    for (item, name) in select.projection.iter_mut().zip(&names) {
        let (Some((name, true)), SelectItem::UnnamedExpr(expr)) = (name, &mut *item) else {
            continue;
        };
        let is_alone = names
            .iter()
            .flatten()
            .filter(|(other, _)| other.value.eq_ignore_ascii_case(&name.value))
            .count()
            == 1;
        if is_alone {
            *item = SelectItem::ExprWithAlias { expr: take_expr(expr), alias: name.clone() };
        }
    }
}
