//! Expresses PostgreSQL functions, array literals and forms of LIKE with other functions.
//!
//! ```text
//! Before: any_value(x), gen_random_uuid()
//! After:  min(x), uuid()
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    Array, DataType, Expr, Function, Ident, ObjectName, OrderByExpr, Query, SetExpr, Statement,
    TableFactor, Value,
};

use crate::functions::forms::{arguments, from_template, literal, text};
use crate::rewrite::precedence::call;
use crate::rewrite::syntax::take_expr;
use crate::walk::visit_expressions_mut;

/// Rewrites the expressions of a statement.
pub(in crate::functions) fn rewrite(statement: &mut Statement) {
    let _: ControlFlow<()> = visit_expressions_mut(statement, |expr| {
        let replacement = match expr {
            Expr::Like { .. } | Expr::ILike { .. } => rewrite_like(expr),
            Expr::AnyOp { right: list, .. }
            | Expr::AllOp { right: list, .. }
            | Expr::Cast { expr: list, data_type: DataType::Array(_), .. } => {
                parse_array(list);
                None
            }
            Expr::Function(call) if call.within_group.is_empty() => rewrite_call(call),
            Expr::Function(call) if call.over.is_none() => rewrite_ordered_set(call),
            _ => None,
        };
        if let Some(replacement) = replacement {
            *expr = replacement;
        }
        ControlFlow::Continue(())
    });
}

fn name_of(function: &Function) -> String {
    function.name.to_string().to_ascii_lowercase()
}

/// Converts a one-dimensional array literal, such as `'{a,"b c",NULL}'`, to an array of strings.
fn parse_array(value: &mut Expr) -> Option<()> {
    let element = |item: Option<String>| item.map_or(Expr::value(Value::Null), |item| text(&item));
    let elem = array_elements(literal(value)?)?.into_iter().map(element).collect();
    *value = Expr::Array(Array { elem, named: true });
    Some(())
}

/// Returns the elements of a one-dimensional array literal, or `None` if it is invalid.
pub fn array_elements(literal: &str) -> Option<Vec<Option<String>>> {
    let mut rest = literal.trim().strip_prefix('{')?.chars();
    let mut elem = Vec::new();
    let mut item = String::new();
    let mut is_quoted = false;
    let mut was_quoted = false;
    loop {
        match rest.next()? {
            '\\' => item.push(rest.next()?),
            '"' => (is_quoted, was_quoted) = (!is_quoted, true),
            c if is_quoted => item.push(c),
            '{' => return None,
            end @ (',' | '}') => {
                match item.trim() {
                    _ if was_quoted => elem.push(Some(item.clone())),
                    "" if end == '}' && elem.is_empty() => {}
                    "" => return None,
                    word if word.eq_ignore_ascii_case("null") => elem.push(None),
                    word => elem.push(Some(word.to_owned())),
                }
                item = String::new();
                was_quoted = false;
                if end == '}' {
                    break;
                }
            }
            c if c.is_whitespace() && (item.is_empty() || was_quoted) => {}
            c => item.push(c),
        }
    }
    rest.next().is_none().then_some(elem)
}

fn rewrite_like(expr: &mut Expr) -> Option<Expr> {
    let ignores_case = matches!(expr, Expr::ILike { .. });
    let (Expr::Like { negated, any, expr: value, pattern, escape_char }
    | Expr::ILike { negated, any, expr: value, pattern, escape_char }) = expr
    else {
        return None;
    };
    // The parser reads ALL and SOME as function calls.
    let (is_all, mut list) = match pattern.as_mut() {
        _ if escape_char.is_some() => {
            let escape = Expr::Value(escape_char.take()?);
            **pattern = call("like_escape", vec![take_expr(pattern), escape]);
            return None;
        }
        Expr::Nested(list) if *any => (false, take_expr(list)),
        list if *any => (false, take_expr(list)),
        Expr::Function(f) if ["all", "some"].contains(&&*name_of(f)) => {
            (name_of(f) == "all", Expr::Tuple(arguments(f)?.into_iter().map(take_expr).collect()))
        }
        _ => return None,
    };
    list = match list {
        Expr::Tuple(mut elem) if elem.len() == 1 => elem.remove(0),
        Expr::Tuple(elem) => Expr::Array(Array { elem, named: true }),
        other => other,
    };
    if let Expr::Subquery(query) = list {
        list = patterns_of(query)?;
    }
    parse_array(&mut list);
    let not = if is_all { "NOT" } else { "" };
    let negated = *negated != is_all;
    let template = format!("({not} like_any($1, $2, {ignores_case}, {negated}))");
    from_template(&template, vec![take_expr(value), list])
}

/// Returns the rows of a subquery as an array.
fn patterns_of(query: Box<Query>) -> Option<Expr> {
    let template = "(SELECT array_agg(pattern) FROM (SELECT 1) AS patterns (pattern))";
    let Expr::Subquery(mut all) = from_template(template, Vec::new())? else { return None };
    let SetExpr::Select(select) = all.body.as_mut() else { return None };
    let TableFactor::Derived { subquery, .. } = &mut select.from[0].relation else { return None };
    *subquery = query;
    from_template("coalesce($1, CAST([] AS TEXT[]))", vec![Expr::Subquery(all)])
}

fn rewrite_call(function: &mut Function) -> Option<Expr> {
    let name = name_of(function);
    let other = match name.as_str() {
        "any_value" => Some("min"),
        "gen_random_uuid" => Some("uuid"),
        _ => None,
    };
    if let Some(other) = other {
        function.name = ObjectName::from(vec![Ident::new(other)]);
        return None;
    }
    if function.over.is_some() {
        return None;
    }
    let mut args = arguments(function)?;
    if let ("array_position" | "array_positions", Some(list)) = (name.as_str(), args.first_mut()) {
        parse_array(list);
    }
    let pattern = args.get(1).and_then(|e| literal(e)).filter(|p| !p.contains('%'));
    let has_fields = pattern.is_some();
    let lacks_year = pattern.is_some_and(|p| !p.to_ascii_uppercase().contains("YY"));
    let template = match (name.as_str(), args.len()) {
        ("array_lower", 2) => "CASE WHEN array_length($1, $2) > 0 THEN 1 END",
        ("array_remove", 2) if *args[1] == Expr::value(Value::Null) => "array_compact($1)",
        ("array_remove", 2) => "array_remove_all($1, $2)",
        ("array_replace", 3) => "array_replace_all($1, $2, $3)",
        ("date", 1) => "CAST($1 AS DATE)",
        ("ceiling", 1) => "ceil($1)",
        ("json_array_length" | "jsonb_array_length", 1) => "CAST(json_length($1) AS BIGINT)",
        ("quote_nullable", 1) => "coalesce(quote_literal($1), 'NULL')",
        ("statement_timestamp" | "transaction_timestamp" | "clock_timestamp", 0) => "now()",
        ("to_date", 2) if has_fields => "to_date(left(parse_time($1, $2), 10))",
        // The default year, 1 BC, is outside the range of `to_timestamp`.
        ("to_timestamp", 2) if lacks_year => "CAST(parse_time($1, $2) AS TIMESTAMPTZ)",
        ("to_timestamp", 2) if has_fields => "to_timestamp(parse_time($1, $2))",
        _ => return None,
    };
    from_template(template, args.into_iter().map(take_expr).collect())
}

/// Rewrites a call with WITHIN GROUP.
fn rewrite_ordered_set(function: &mut Function) -> Option<Expr> {
    let name = name_of(function);
    let keys = function.within_group.clone();
    let filter = function.filter.clone().map_or(Expr::value(Value::Boolean(true)), Expr::Nested);
    let args: Vec<Expr> = arguments(function)?.into_iter().map(|arg| arg.clone()).collect();
    let template = match (name.as_str(), args.len()) {
        ("mode", 0) if keys.len() == 1 => {
            let order = if keys[0].options.asc == Some(false) { "DESC" } else { "ASC" };
            let values = "array_agg($1) FILTER (WHERE $1 IS NOT NULL AND $2)";
            let template = format!("longest_run(array_sort({values}, '{order}'))");
            return from_template(&template, vec![keys[0].expr.clone(), filter]);
        }
        ("percentile_cont" | "percentile_disc", 1) => {
            let Expr::Array(fractions) = &args[0] else { return None };
            let mut elem = Vec::new();
            for fraction in &fractions.elem {
                *arguments(function)?[0] = fraction.clone();
                elem.push(Expr::Function(function.clone()));
            }
            let operands = vec![keys[0].expr.clone(), filter, call("make_array", elem)];
            return from_template(
                "CASE WHEN count($1) FILTER (WHERE $2) > 0 THEN $3 END",
                operands,
            );
        }
        _ if args.len() != keys.len() || keys.len() > MAX_KEYS => return None,
        ("rank", _) => "(count(*) FILTER (WHERE $1 AND $2) + 1)",
        ("dense_rank", _) => "(count(DISTINCT $3) FILTER (WHERE $1 AND $2) + 1)",
        ("percent_rank", _) => {
            "(1.0 * count(*) FILTER (WHERE $1 AND $2) / greatest(count(*) FILTER (WHERE $1), 1))"
        }
        ("cume_dist", _) => {
            "((count(*) FILTER (WHERE $1 AND $2) + 1.0) / (count(*) FILTER (WHERE $1) + 1))"
        }
        _ => return None,
    };
    let precedes = precedes(&keys, args, name == "cume_dist")?;
    let row = call("row", keys.into_iter().map(|key| key.expr).collect());
    from_template(template, vec![filter, precedes, row])
}

/// Maximum sort keys of a hypothetical-set aggregate, each of which nests its condition further.
const MAX_KEYS: usize = 32;

/// Returns the condition that a row sorts before a hypothetical row.
fn precedes(keys: &[OrderByExpr], row: Vec<Expr>, or_equals: bool) -> Option<Expr> {
    let last = Expr::value(Value::Boolean(or_equals));
    keys.iter().zip(row).try_rfold(last, |rest, (key, value)| {
        let is_descending = key.options.asc == Some(false);
        let op = if is_descending { ">" } else { "<" };
        let nulls = if key.options.nulls_first.unwrap_or(is_descending) { ">" } else { "<" };
        let template = format!(
            "($1 {op} $2 OR ($1 IS NULL) {nulls} ($2 IS NULL) OR ($1 IS NOT DISTINCT FROM $2) AND $3)"
        );
        from_template(&template, vec![key.expr.clone(), value, rest])
    })
}
