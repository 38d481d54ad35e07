//! Expresses PostgreSQL's operators, special values and clauses with syntax that DataFusion plans.
//!
//! ```text
//! Before: SELECT a ^ 2 FROM t ORDER BY b FETCH FIRST 3 ROWS WITH TIES
//! After:  SELECT power(a, 2) FROM t QUALIFY rank() OVER (ORDER BY b) <= 3 ORDER BY b
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    AccessExpr, BinaryOperator, DataType, Expr, Function, FunctionArguments, LimitClause,
    OrderByKind, Query, SelectItem, SetExpr, Statement, Subscript, TimezoneInfo, UnaryOperator,
    Values, VisitorMut, WindowType,
};

use super::casts::bits;
use super::forms::{arguments, can_repeat, from_template, literal, text};
use super::sorted::position;
use crate::rewrite::precedence::call;
use crate::rewrite::relations::folded;
use crate::rewrite::syntax::take_expr;
use crate::walk::Walk as _;

/// An internal operator that converts its left operand to a timestamp if it is a date.
pub(crate) const AS_TIMESTAMP: &str = "AS TIMESTAMP";

/// Rewrites a statement.
pub(super) fn rewrite(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Syntax);
}

struct Syntax;

impl VisitorMut for Syntax {
    type Break = ();

    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        if let SetExpr::Values(rows) = query.body.as_mut() {
            type_quoted_values(rows);
        }
        keep_ties(query);
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        match expr {
            Expr::Function(function) => {
                arguments(function).into_iter().flatten().for_each(construct_row)
            }
            Expr::Cast { expr: value, .. } => construct_row(value),
            _ => {}
        }
        if let Some(new) = super::json::forms::rewrite(expr).or_else(|| replacement(expr)) {
            *expr = new;
        }
        ControlFlow::Continue(())
    }
}

fn replacement(expr: &mut Expr) -> Option<Expr> {
    match expr {
        Expr::BinaryOp { left, op, right } => {
            let name = match op {
                BinaryOperator::BitwiseXor => "power",
                BinaryOperator::PGStartsWith => "starts_with",
                BinaryOperator::Overlaps => return overlaps(left, right),
                BinaryOperator::Eq
                | BinaryOperator::Gt
                | BinaryOperator::GtEq
                | BinaryOperator::Lt
                | BinaryOperator::LtEq
                    if matches!(**right, Expr::Interval(_)) =>
                {
                    subtract_as_timestamps(left);
                    return None;
                }
                _ => return None,
            };
            Some(call(name, vec![take_expr(left), take_expr(right)]))
        }
        Expr::UnaryOp { op: UnaryOperator::BitwiseNot, expr: value } => {
            from_template("(-1 - ($1))", vec![take_expr(value)])
        }
        Expr::Extract { expr: span, .. } => {
            subtract_as_timestamps(span);
            None
        }
        Expr::AnyOp { left, compare_op, right, .. } => each(left, compare_op, right, " OR "),
        Expr::AllOp { left, compare_op, right } => each(left, compare_op, right, " AND "),
        Expr::Cast { expr: value, data_type, .. } => {
            time_cast(value, data_type).or_else(|| bits::to_integer(value, data_type))
        }
        Expr::TypedString(typed) => time_cast(&Expr::Value(typed.value.clone()), &typed.data_type),
        Expr::CompoundFieldAccess { access_chain, .. } => {
            access_chain.iter_mut().for_each(close_slice);
            None
        }
        Expr::Function(function) if function.over.is_none() => rewrite_call(function),
        _ => None,
    }
}

/// Supplies the missing bounds of `[2:]` and `[:2]`.
fn close_slice(access: &mut AccessExpr) {
    if let AccessExpr::Subscript(Subscript::Slice { lower_bound, upper_bound, .. }) = access {
        *lower_bound = lower_bound.take().or_else(|| from_template("1", Vec::new()));
        *upper_bound = upper_bound.take().or_else(|| from_template("2147483647", Vec::new()));
    }
}

/// Expands `x ~ ANY (ARRAY[…])` to one test per element.
fn each(value: &Expr, op: &BinaryOperator, list: &Expr, connective: &str) -> Option<Expr> {
    const MAX_ELEMENTS: usize = 100;
    let Expr::Array(list) = list else { return None };
    // DataFusion ignores null elements, except with `=`.
    let may_have_null = *op != BinaryOperator::Eq
        && list.elem.iter().any(|item| literal(item).is_none() && position(item).is_none());
    if !(may_have_null || op.to_string().contains('~')) || list.elem.len() > MAX_ELEMENTS {
        return None;
    }
    let tests: Vec<_> = (0..list.elem.len()).map(|at| format!("$1 {op} ${}", at + 2)).collect();
    let operands = std::iter::once(value).chain(&list.elem).cloned().collect();
    from_template(&format!("({})", tests.join(connective)), operands)
}

/// Makes `(day + interval '1 month') - day` an interval instead of a number of days.
pub(crate) fn subtract_as_timestamps(expr: &mut Expr) {
    fn is_shifted(value: &Expr) -> bool {
        match value {
            Expr::Nested(inner) => is_shifted(inner),
            Expr::BinaryOp { op: BinaryOperator::Plus | BinaryOperator::Minus, right, .. } => {
                matches!(**right, Expr::Interval(_))
            }
            _ => false,
        }
    }
    match expr {
        Expr::Nested(inner) => subtract_as_timestamps(inner),
        Expr::BinaryOp { left, op: BinaryOperator::Minus, right }
            if !matches!(**right, Expr::Interval(_) | Expr::Value(_)) =>
        {
            for side in [left, right].into_iter().filter(|side| is_shifted(side)) {
                **side = Expr::BinaryOp {
                    left: Box::new(take_expr(side)),
                    op: BinaryOperator::Custom(AS_TIMESTAMP.to_owned()),
                    right: Box::new(text("")),
                };
            }
        }
        _ => {}
    }
}

/// Each period is a start and either an end or a length.
fn overlaps(first: &Expr, second: &Expr) -> Option<Expr> {
    fn is_length(value: &Expr) -> bool {
        match value {
            Expr::BinaryOp { op, .. } => *op == BinaryOperator::Multiply,
            Expr::Cast { data_type, .. } => matches!(data_type, DataType::Interval { .. }),
            other => matches!(other, Expr::Interval(_)),
        }
    }
    let mut bounds = Vec::new();
    for period in [first, second] {
        let Expr::Tuple(pair) = period else { return None };
        let [_, end] = pair.as_slice() else { return None };
        let [a, b] = [1, 2].map(|at| match literal(&pair[at - 1]) {
            Some(_) => format!("CAST(${at} AS TIMESTAMPTZ)"),
            None => format!("${at}"),
        });
        let b = if is_length(end) { format!("({a} + $2)") } else { b };
        let end = format!("CASE WHEN {a} > {b} THEN {a} WHEN {a} <= {b} THEN {b} END");
        bounds.push(from_template(&format!("least({a}, {b})"), pair.clone())?);
        bounds.push(from_template(&end, pair.clone())?);
    }
    let template = "CASE WHEN $1 > $3 THEN $1 < $4 OR $2 < $4 WHEN $1 < $3 THEN $3 < $2 OR $4 < $2 \
                    WHEN $2 IS NOT NULL AND $4 IS NOT NULL THEN true END";
    from_template(template, bounds)
}

/// Rewrites a cast of a word such as `'today'`, or to a precision that Arrow lacks.
fn time_cast(value: &Expr, to: &DataType) -> Option<Expr> {
    let rounded = |time: String, digits: u64| {
        let step = 10_u64.pow(6 - digits as u32);
        format!(
            "date_bin(INTERVAL '{step} microseconds', {time} + INTERVAL '{} microseconds', '2000-01-01')",
            step / 2
        )
    };
    let template = match to {
        DataType::Timestamp(Some(digits @ (1 | 2 | 4 | 5)), zone) => {
            let time =
                rounded(format!("CAST($1 AS {})", DataType::Timestamp(None, *zone)), *digits);
            match digits {
                1 | 2 => format!("CAST({time} AS {})", DataType::Timestamp(Some(3), *zone)),
                _ => time,
            }
        }
        DataType::Timestamp(Some(7 | 8), zone) => {
            format!("CAST($1 AS {})", DataType::Timestamp(Some(9), *zone))
        }
        DataType::Time(Some(digits @ ..=6), TimezoneInfo::None | TimezoneInfo::WithoutTimeZone) => {
            let time = rounded("(DATE '2000-01-01' + CAST($1 AS TIME))".to_owned(), *digits);
            // Arrow has no time 24:00, so rounding up to it fails.
            let elapsed = format!("CAST({time} - TIMESTAMP '2000-01-01' AS TEXT)");
            format!("CAST(replace({elapsed}, '1 day', '24:00:00') AS TIME)")
        }
        DataType::Date | DataType::Time(..) | DataType::Timestamp(..) => {
            let time = match literal(value)?.trim().to_ascii_lowercase().as_str() {
                "now" => "now()",
                "today" => "current_date",
                "tomorrow" => "current_date + 1",
                "yesterday" => "current_date - 1",
                _ => return None,
            };
            format!("CAST({time} AS {to})")
        }
        _ => return None,
    };
    from_template(&template, vec![value.clone()])
}

fn rewrite_call(function: &mut Function) -> Option<Expr> {
    let name = function.name.to_string().to_ascii_lowercase();
    let mut args =
        if function.args == FunctionArguments::None { Vec::new() } else { arguments(function)? };
    match (name.as_str(), args.as_mut_slice()) {
        ("date_part", [_, span]) => subtract_as_timestamps(span),
        ("to_char", [span, pattern]) if literal(pattern)?.to_ascii_uppercase().contains("HH") => {
            subtract_as_timestamps(span)
        }
        _ => {}
    }
    let is_utf8 = args
        .last()
        .and_then(|e| literal(e))
        .is_some_and(|e| e.replace('-', "").eq_ignore_ascii_case("utf8"));
    let has_start = args.get(3).is_some_and(|e| position(e).is_some());
    let template = match (name.as_str(), args.len()) {
        ("bool" | "float4" | "float8" | "int2" | "int4" | "int8" | "text", 1) => {
            &format!("CAST($1 AS {name})")
        }
        ("sind" | "cosd" | "tand" | "cotd", 1) => {
            &format!("round({}(radians($1)), 15)", &name[..3])
        }
        ("asind" | "acosd" | "atand", 1) => &format!("round(degrees({}($1)), 13)", &name[..4]),
        ("atan2d", 2) => "degrees(atan2($1, $2))",
        ("array_fill", 2) if matches!(&*args[1], Expr::Array(sizes) if sizes.elem.len() == 1) => {
            "array_repeat($1, array_element($2, 1))"
        }
        ("trim_array", 2) => "array_slice($1, 1, CAST(cardinality($1) AS BIGINT) - ($2))",
        ("from_hex", 1) => "decode($1, 'hex')",
        ("convert_from", 2) if is_utf8 => "CAST($1 AS TEXT)",
        // A plain cast would read the escapes of `bytea`.
        ("convert_to", 2) if is_utf8 => "TRY_CAST($1 AS BYTEA)",
        // The seconds of the two days that stand for infinity.
        ("isfinite", 1) => "(date_part('epoch', $1) NOT IN (3093527894400, -62167219200))",
        ("localtime", 0) => "CAST(now() AS TIME)",
        ("timeofday", 0) => "to_char(now(), 'Dy Mon DD HH24:MI:SS.US YYYY TZ')",
        ("current_time" | "current_timestamp" | "localtime" | "localtimestamp", 1) => {
            let digits = Some(position(args[0])?.min(6) as u64);
            let to = match name.as_str() {
                "current_timestamp" => DataType::Timestamp(digits, TimezoneInfo::Tz),
                "localtimestamp" => DataType::Timestamp(digits, TimezoneInfo::None),
                _ => DataType::Time(digits, TimezoneInfo::None),
            };
            return time_cast(&call("now", Vec::new()), &to)
                .or_else(|| from_template(&format!("CAST(now() AS {to})"), Vec::new()));
        }
        ("make_time", 3)
            if args[2].to_string().contains('.')
                && !matches!(args[2], Expr::CompoundIdentifier(_)) =>
        {
            "(make_time($1, $2, 0) + make_interval(0, 0, 0, 0, 0, 0, $3))"
        }
        ("make_timestamptz", 6) => "CAST(make_timestamp($1, $2, $3, $4, $5, $6) AS TIMESTAMPTZ)",
        // Unlike that of AT TIME ZONE, this offset counts east of Greenwich.
        ("make_timestamptz", 7) => {
            "timezone(CASE WHEN left($7, 1) IN ('+', '-') THEN translate($7, '+-', '-+') ELSE $7 END, \
             make_timestamp($1, $2, $3, $4, $5, $6))"
        }
        ("regexp_replace", 4) if has_start => "regexp_substitute($1, $2, $3, '', $4)",
        ("regexp_replace", 5) if literal(args[4]).is_some() => {
            "regexp_substitute($1, $2, $3, $5, $4)"
        }
        ("regexp_replace", 5) => "regexp_substitute($1, $2, $3, '', $4, $5)",
        ("regexp_replace", 6) => "regexp_substitute($1, $2, $3, $6, $4, $5)",
        _ => return None,
    };
    from_template(template, args.into_iter().map(take_expr).collect())
}

/// Gives the quoted values of a column the date or time type that one row states.
fn type_quoted_values(values: &mut Values) {
    for at in 0..values.rows.first().map_or(0, |row| row.content.len()) {
        let stated = values.rows.iter().find_map(|row| match row.content.get(at)? {
            Expr::Cast { data_type, .. } => Some(data_type.to_string()),
            Expr::TypedString(typed) => Some(typed.data_type.to_string()),
            Expr::Interval(_) => Some("INTERVAL".to_owned()),
            _ => None,
        });
        let is_typed = |name: &String| {
            ["DATE", "TIME", "INTERVAL", "JSON"].iter().any(|t| name.starts_with(t))
        };
        let Some(mut stated) = stated.filter(is_typed) else { continue };
        // The precision of one row does not round the others.
        if let Some((open, close)) = stated.find('(').zip(stated.find(')')) {
            stated.replace_range(open..=close, "");
        }
        let cells = values.rows.iter_mut().filter_map(|row| row.content.get_mut(at));
        for cell in cells.filter(|cell| literal(cell).is_some()) {
            if let Some(typed) = from_template(&format!("CAST($1 AS {stated})"), vec![cell.clone()])
            {
                *cell = typed;
            }
        }
    }
}

/// Replaces `FETCH … WITH TIES` with a condition on the rank.
fn keep_ties(query: &mut Query) -> Option<()> {
    let fetch = query.fetch.as_ref().filter(|fetch| fetch.with_ties && !fetch.percent)?;
    let OrderByKind::Expressions(mut keys) = query.order_by.clone()?.kind else { return None };
    let SetExpr::Select(select) = query.body.as_mut() else { return None };
    for key in &mut keys {
        let is_named = |item: &&SelectItem| matches!((item, &key.expr), (SelectItem::ExprWithAlias { alias, .. }, Expr::Identifier(name)) if folded(alias) == folded(name));
        let outputs = match position(&key.expr) {
            Some(place) => select.projection.get(..place)?.iter().collect(),
            None => Vec::from_iter(select.projection.iter().find(is_named)),
        };
        // A position after a wildcard is not known.
        for item in outputs {
            let (SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. }) = item
            else {
                return None;
            };
            key.expr = expr.clone();
        }
    }
    if select.distinct.is_some()
        || select.qualify.is_some()
        || !keys.iter().all(|key| can_repeat(&key.expr))
    {
        return None;
    }
    let mut rank = from_template("rank() OVER ()", Vec::new())?;
    if let Expr::Function(Function { over: Some(WindowType::WindowSpec(window)), .. }) = &mut rank {
        window.order_by = keys;
    }
    let count = fetch.quantity.clone().or_else(|| from_template("1", Vec::new()))?;
    select.qualify = Some(match &query.limit_clause {
        Some(LimitClause::LimitOffset { offset: Some(offset), .. }) => {
            from_template("$1 <= $2 + $3 AND $2 > 0", vec![rank, count, offset.value.clone()])?
        }
        _ => from_template("$1 <= $2", vec![rank, count])?,
    });
    query.fetch = None;
    Some(())
}

/// DataFusion plans a row only if it starts with a column or a constant.
fn construct_row(value: &mut Expr) {
    let Expr::Tuple(fields) = value else { return };
    if !matches!(
        fields.first(),
        Some(Expr::Identifier(_) | Expr::CompoundIdentifier(_) | Expr::Value(_))
    ) {
        *value = call("struct", std::mem::take(fields));
    }
}
