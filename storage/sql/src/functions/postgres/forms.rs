//! Rewrites PostgreSQL function calls and casts for DataFusion.
//!
//! - `CAST(x AS varchar(3))` truncates the string.
//! - `x SIMILAR TO '%(a|b)'` and `substring(x from '^a+')` become regular expression matches.
//! - Duplicate sort keys in an aggregate or window are removed, because DataFusion fails on them.
//! - `mod`, `sign`, `every`, `format`, `quote_literal` and `percentile_disc` are expressed with
//!   existing functions.
//!
//! ```text
//! Before: every(won)
//! After:  bool_and(won)
//! ```

use std::ops::ControlFlow;

use arrow_schema::DataType::{Int64, Utf8};
use datafusion::common::exec_err;
use datafusion::sql::sqlparser::ast::{
    BinaryOperator, CharacterLength, DataType, Expr, Function, FunctionArg, FunctionArgExpr,
    FunctionArgumentClause, FunctionArguments, Ident, ObjectName, OrderByExpr, Statement, Value,
    VisitorMut, WindowType,
};
use lakewright_proto::quote;

use super::among::AMONG;
use crate::functions::forms::{arguments, from_template, literal, text};
use crate::functions::rows::by_row;
use crate::rewrite::syntax::take_expr;
use crate::scalar::{Fails, ResultType, Scalar};
use crate::walk::Walk as _;

/// The template of `quote_literal`.
const QUOTED: &str = "('''' || replace(CAST($1 AS VARCHAR), '''', '''''') || '''')";

/// The cast to `char(n)`. Like a stored value, the result is padded only where that is visible.
pub(super) const BPCHAR: Scalar = Scalar {
    sql_type: ResultType::Bpchar,
    ..by_row!("bpchar", Fails::Never, 2, [Utf8, Int64], String, |row| {
        let length = row.integer(1).and_then(|n| usize::try_from(n).ok()).unwrap_or(usize::MAX);
        Ok(Some(
            String::from_iter(row.text(0).chars().take(length)).trim_end_matches(' ').to_owned(),
        ))
    })
};

/// Converts a SIMILAR TO pattern that is not a constant.
pub(super) const SIMILAR: Scalar =
    by_row!("similar_to_escape", Fails::Never, 2, [Utf8, Utf8], String, |row| {
        Ok(Some(similar(row.text(0), row.text(1).chars().next())))
    });

/// Checks the fraction of `percentile_disc`, and returns its position among a number of values.
pub(super) const POSITION: Scalar =
    by_row!("percentile_position", Fails::ForFirst, 2, [Utf8, Int64], i64, |row| {
        match row.text(0).parse::<f64>() {
            Ok(share @ 0.0..=1.0) => {
                Ok(row.integer(1).map(|n| (share * n as f64).ceil().max(1.0) as i64))
            }
            _ => exec_err!("percentile value {} is not between 0 and 1", row.text(0)),
        }
    });

/// Rewrites the function calls and casts in a statement.
pub(super) fn rewrite(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut RewriteCalls);
}

struct RewriteCalls;

impl VisitorMut for RewriteCalls {
    type Break = ();

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        let replacement = match expr {
            Expr::Cast { expr: value, data_type, .. } => truncate_cast(value, data_type),

            Expr::SimilarTo { negated, expr: value, pattern, escape_char } => {
                let escape = match escape_char.as_ref().map(|escape| &escape.value) {
                    None => Some('\\'),
                    Some(Value::SingleQuotedString(escape)) => escape.chars().next(),
                    Some(_) => None,
                };
                let pattern = match literal(pattern) {
                    Some(pattern) => Some(text(&similar(pattern, escape))),
                    None => from_template(
                        "similar_to_escape($1, $2)",
                        vec![take_expr(pattern), text(&String::from_iter(escape))],
                    ),
                };
                pattern.map(|pattern| {
                    let op = if *negated {
                        BinaryOperator::PGRegexNotMatch
                    } else {
                        BinaryOperator::PGRegexMatch
                    };
                    Expr::Nested(Box::new(Expr::BinaryOp {
                        left: Box::new(take_expr(value)),
                        op,
                        right: Box::new(pattern),
                    }))
                })
            }
            Expr::Substring {
                expr: value,
                substring_from: Some(from),
                substring_for: None,
                ..
            } if literal(from).is_some()
                || matches!(**from, Expr::BinaryOp { op: BinaryOperator::StringConcat, .. }) =>
            {
                from_template("(regexp_match($1, $2))[1]", vec![take_expr(value), take_expr(from)])
            }
            Expr::AnyOp { left, compare_op: BinaryOperator::Eq, right, .. } => among(left, right),
            Expr::Function(call) => rewrite_call(call),
            _ => None,
        };
        if let Some(replacement) = replacement {
            *expr = replacement;
        }
        ControlFlow::Continue(())
    }
}

/// Rewrites a cast to a string type so that it truncates to the declared length.
fn truncate_cast(value: &mut Expr, data_type: &mut DataType) -> Option<Expr> {
    let pads = matches!(data_type, DataType::Char(_) | DataType::Character(_));
    let function = if pads { BPCHAR.name } else { "left" };
    let length = match data_type {
        DataType::Varchar(length)
        | DataType::CharacterVarying(length)
        | DataType::CharVarying(length)
        | DataType::Nvarchar(length)
        | DataType::Char(length)
        | DataType::Character(length) => length.take(),
        _ => None,
    };
    let Some(CharacterLength::IntegerLength { length, .. }) = length else { return None };
    // The inner cast only keeps the length for a note.
    let of = if pads { "VARCHAR".to_owned() } else { format!("VARCHAR({length})") };
    from_template(&format!("{function}(CAST($1 AS {of}), {length})"), vec![take_expr(value)])
}

/// Converts a SIMILAR TO pattern to a regular expression.
pub(super) fn similar(pattern: &str, escape: Option<char>) -> String {
    let mut out = "^(?s:".to_owned();
    let mut is_set = false;
    let mut signs = pattern.chars();
    while let Some(sign) = signs.next() {
        match sign {
            _ if Some(sign) == escape => match signs.next() {
                Some(class @ ('d' | 'D' | 's' | 'S' | 'w' | 'W')) => out.extend(['\\', class]),
                other => out.extend(other.map(escape_regex)),
            },
            // The bracket that ends `[:alpha:]` does not end the enclosing set.
            '[' if is_set && signs.as_str().starts_with(':') => {
                out.push(sign);
                out.extend(signs.by_ref().take_while(|next| *next != ']'));
                out.push(']');
            }
            ']' => {
                is_set = false;
                out.push(sign);
            }
            _ if is_set => out.push(sign),
            '[' => {
                is_set = true;
                out.push(sign);
            }
            '%' => out.push_str(".*"),
            '_' => out.push('.'),
            '|' | '*' | '+' | '?' | '(' | ')' | '{' | '}' => out.push(sign),
            other => out.push_str(&escape_regex(other)),
        }
    }
    out.push_str(")$");
    out
}

/// Escapes a character for use in a regular expression.
fn escape_regex(sign: char) -> String {
    if "\\.+*?()|[]{}^$#&-~".contains(sign) { format!("\\{sign}") } else { sign.to_string() }
}

/// Rewrites `x = ANY(list)`. An array literal becomes an IN list. A parameter is left unchanged,
/// because only DataFusion's implementation infers its type.
fn among(value: &mut Expr, list: &mut Expr) -> Option<Expr> {
    match list {
        Expr::Array(written) if !written.elem.is_empty() => {
            let list = std::mem::take(&mut written.elem);
            Some(Expr::Nested(Box::new(Expr::InList {
                expr: Box::new(Expr::Nested(Box::new(take_expr(value)))),
                list,
                negated: false,
            })))
        }
        Expr::Subquery(_) | Expr::Value(_) | Expr::Array(_) => None,
        _ => from_template(&format!("{AMONG}($1, $2)"), vec![take_expr(value), take_expr(list)]),
    }
}

/// Returns a replacement for a call, or `None` to keep it. May rename the function in place.
fn rewrite_call(call: &mut Function) -> Option<Expr> {
    dedupe_sort_keys(call);
    let name = call.name.to_string().to_ascii_lowercase();
    let other = match name.as_str() {
        "sign" => Some("signum"),
        "every" => Some("bool_and"),
        _ => None,
    };
    if let Some(other) = other {
        call.name = ObjectName::from(vec![Ident::new(other)]);
        return None;
    }
    if call.over.is_some() {
        return None;
    }
    if name == "percentile_disc" {
        return rewrite_percentile_disc(call);
    }
    let mut args = arguments(call)?;
    let template = match (name.as_str(), args.len()) {
        ("mod", 2) => "($1 % $2)",
        ("quote_literal", 1) => QUOTED,
        // The length of an empty array is NULL.
        ("array_length", 2) => "nullif(CAST(array_length($1, $2) AS BIGINT), 0)",
        ("format", 1..) => {
            let template = format_template(literal(args[0])?, args.len() - 1)?;
            args.remove(0);
            return from_template(&template, args.into_iter().map(take_expr).collect());
        }
        _ => return None,
    };
    from_template(template, args.into_iter().map(take_expr).collect())
}

fn dedupe_sort_keys(call: &mut Function) {
    let once = |order: &mut Vec<OrderByExpr>| {
        let mut seen = Vec::new();
        order.retain(|by| {
            let is_new = !seen.contains(&by.expr);
            seen.push(by.expr.clone());
            is_new
        });
    };
    if let FunctionArguments::List(list) = &mut call.args {
        for clause in &mut list.clauses {
            if let FunctionArgumentClause::OrderBy(order) = clause {
                once(order);
            }
        }
    }
    if let Some(WindowType::WindowSpec(window)) = &mut call.over {
        once(&mut window.order_by);
    }
}

/// Converts a `format` pattern to a `concat` template. Returns `None` for specifiers other than
/// `%s`, `%I`, `%L` and `%%`.
fn format_template(pattern: &str, count: usize) -> Option<String> {
    let mut parts = vec!["''".to_owned()];
    let mut place = 0;
    let mut rest = pattern;
    while let Some((before, after)) = rest.split_once('%') {
        parts.push(quote::literal(before));
        let (options, after) = after.split_at(after.find(['s', 'I', 'L', '%'])?);
        rest = &after[1..];
        let (position, width) =
            options.split_once('$').map_or((None, options), |(a, b)| (Some(a), b));
        if after.starts_with('%') {
            parts.push("'%'".to_owned());
            continue;
        }
        place = position
            .map_or(Some(place + 1), |at| at.parse::<usize>().ok())
            .filter(|at| (1..=count).contains(at))?;
        let value = match &after[..1] {
            "I" => format!("quote_ident(${place})"),
            "L" => format!("coalesce({}, 'NULL')", QUOTED.replace("$1", &format!("${place}"))),
            _ => format!("${place}"),
        };
        let padding =
            |width: i32| format!("repeat(' ', {} - length(concat({value})))", width.unsigned_abs());
        parts.push(match width.parse::<i32>() {
            _ if width.is_empty() => value,
            Ok(width @ ..0) => format!("{value}, {}", padding(width)),
            width => format!("{}, {value}", padding(width.ok()?)),
        });
    }
    parts.push(quote::literal(rest));
    Some(format!("concat({})", parts.join(", ")))
}

/// Rewrites `percentile_disc(0.5) WITHIN GROUP (ORDER BY x)` to select the first value whose
/// cumulative distribution reaches the fraction.
fn rewrite_percentile_disc(call: &mut Function) -> Option<Expr> {
    let [by] = call.within_group.as_mut_slice() else { return None };
    let FunctionArguments::List(list) = &mut call.args else { return None };
    let [FunctionArg::Unnamed(FunctionArgExpr::Expr(share))] = list.args.as_mut_slice() else {
        return None;
    };
    let order = if by.options.asc == Some(false) { " DESC" } else { "" };
    let (also, only) =
        if call.filter.is_some() { (" AND $3", " FILTER (WHERE $3)") } else { ("", "") };
    let place = match share.to_string().parse::<f64>() {
        Ok(0.0..=1.0) => format!("greatest(1, CAST(ceil($2 * count($1){only}) AS BIGINT))"),
        _ => format!("percentile_position($2, count($1){only})"),
    };
    let template = format!(
        "array_element(array_agg($1 ORDER BY $1{order}) FILTER (WHERE $1 IS NOT NULL{also}), {place})"
    );
    let mut operands = vec![take_expr(&mut by.expr), take_expr(share)];
    operands.extend(call.filter.take().map(Expr::Nested));
    from_template(&template, operands)
}
