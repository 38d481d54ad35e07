//! Rewrites the constructs whose meaning changed in version 2.0, and that their syntax identifies.
//!
//! ```text
//! Before: at AT TIME ZONE '+02:00', user, tags[-1], code::char(3)
//! After:  at AT TIME ZONE 'UTC-02:00', "user", array_element(tags, -1), code::varchar(3)
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    AccessExpr, DataType, Distinct, Expr, FunctionArguments, GroupByExpr, Ident, JoinConstraint,
    JoinOperator, ObjectName, OrderByKind, Query, Select, SelectItem, SetExpr, Subscript,
    TableFactor, Value, VisitorMut,
};
use lakewright_sql::functions::forms::{arguments, from_template};
use lakewright_sql::walk::{Walk as _, visit_expressions_mut};

/// Keeps a series in one list.
const AS_LIST: &str = "array_slice($1, 1, -1)";

const DIMENSIONS_ADVICE: &str =
    "array_dims returns text such as [1:3] instead of a list; use array_length";
const USING_ADVICE: &str = "* lists the columns of USING first, which can change what a set \
    operation, a position or a list of column aliases refers to; name the columns";

/// Rewrites a query, or says what to change. A dbt model already followed most of these rules.
pub(super) fn rewrite(query: &mut Query, is_model: bool) -> Result<(), &'static str> {
    let mut visitor = Rewrite { is_model, reorders: false, has_positions: false };
    match query.walk_mut(&mut visitor) {
        ControlFlow::Break(advice) => Err(advice),
        _ if visitor.reorders && visitor.has_positions && !is_model => Err(USING_ADVICE),
        ControlFlow::Continue(()) => Ok(()),
    }
}

/// Replaces an expression with a template in which it is `$1`.
pub(super) fn wrap(expr: &mut Expr, template: &str) {
    if let Some(wrapped) = from_template(template, vec![expr.clone()]) {
        *expr = wrapped;
    }
}

/// Returns the lower-case name and the arguments of a call.
pub(super) fn call(expr: &mut Expr) -> Option<(String, Vec<&mut Expr>)> {
    let Expr::Function(function) = expr else { return None };
    let name = function.name.0.last()?.as_ident()?.value.to_ascii_lowercase();
    Some((name, arguments(function)?))
}

/// Returns the condition of a join.
pub(super) fn constraint(join: &JoinOperator) -> Option<&JoinConstraint> {
    use JoinOperator::{FullOuter, Inner, Join, Left, LeftOuter, Right, RightOuter};
    match join {
        Join(on) | Inner(on) | Left(on) | LeftOuter(on) | Right(on) | RightOuter(on)
        | FullOuter(on) => Some(on),
        _ => None,
    }
}

/// Returns the value of a string constant.
pub(super) fn string(expr: &Expr) -> Option<&str> {
    match expr {
        Expr::Nested(inner) => string(inner),
        Expr::Value(constant) => match &constant.value {
            Value::SingleQuotedString(text) => Some(text),
            _ => None,
        },
        _ => None,
    }
}

/// Replaces a string constant, unless it has that value.
pub(super) fn set_string(expr: &mut Expr, text: String) {
    if string(expr) != Some(text.as_str()) {
        *expr = Expr::value(Value::SingleQuotedString(text));
    }
}

/// Returns whether a `*` covers a join with `USING`.
fn reorders(select: &Select) -> bool {
    let mut joins = select.from.iter().flat_map(|from| &from.joins);
    select.projection.iter().any(|selected| matches!(selected, SelectItem::Wildcard(_)))
        && joins
            .any(|join| matches!(constraint(&join.join_operator), Some(JoinConstraint::Using(_))))
}

fn is_position(key: &Expr) -> bool {
    matches!(key, Expr::Value(_))
}

struct Rewrite {
    is_model: bool,
    /// Whether one of its `SELECT` clauses [`reorders`].
    reorders: bool,
    /// Whether the query refers to columns by their positions.
    has_positions: bool,
}

impl VisitorMut for Rewrite {
    type Break = &'static str;

    fn post_visit_query(&mut self, query: &mut Query) -> ControlFlow<Self::Break> {
        let mut named = query.with.iter().flat_map(|with| &with.cte_tables);
        self.has_positions |= matches!(*query.body, SetExpr::SetOperation { .. })
            || named.any(|cte| !cte.alias.columns.is_empty());
        if let Some(OrderByKind::Expressions(keys)) = query.order_by.as_ref().map(|by| &by.kind) {
            self.has_positions |= query.body.as_select().is_some_and(reorders)
                && keys.iter().any(|key| is_position(&key.expr));
        }
        ControlFlow::Continue(())
    }

    fn post_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<Self::Break> {
        if let TableFactor::Derived { alias: Some(alias), .. } = factor {
            self.has_positions |= !alias.columns.is_empty();
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<Self::Break> {
        // Only here was `user` not a column.
        let has_table = !select.from.is_empty();
        for item in select.projection.iter_mut().filter(|_| !has_table && !self.is_model) {
            if matches!(item, SelectItem::UnnamedExpr(expr) if keyword(expr) == Some("user")) {
                let expr = Expr::Identifier(Ident::new("current_user"));
                *item = SelectItem::ExprWithAlias { expr, alias: Ident::with_quote('"', "user") };
            }
        }
        ControlFlow::Continue(())
    }

    fn post_visit_select(&mut self, select: &mut Select) -> ControlFlow<Self::Break> {
        self.reorders |= reorders(select);
        let mut keys = Vec::new();
        if let GroupByExpr::Expressions(grouped, _) = &select.group_by {
            keys.extend(grouped);
        }
        if let Some(Distinct::On(distinct)) = &select.distinct {
            keys.extend(distinct);
        }
        self.has_positions |= reorders(select) && keys.into_iter().any(is_position);
        if !self.is_model {
            select.projection.iter_mut().for_each(keep_lists);
        }
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<Self::Break> {
        if let Some(column) = keyword(expr).filter(|_| !self.is_model) {
            *expr = Expr::Identifier(Ident::with_quote('"', column));
        }
        if let Some((name, args)) = call(expr) {
            return self.rewrite_call(&name, args);
        }
        match expr {
            _ if self.is_model => {}
            Expr::AtTimeZone { time_zone, .. } => keep_offset(time_zone),
            Expr::CompoundFieldAccess { .. } => keep_subscripts(expr),
            Expr::Cast { data_type: DataType::Bytea, expr: value, .. } => {
                let mut value = value.as_ref().clone();
                if !matches!(value, Expr::Value(_)) {
                    wrap(&mut value, "arrow_cast($1, 'Binary')");
                    *expr = value;
                }
            }
            Expr::Cast { data_type, .. } => match data_type.clone() {
                DataType::Char(None) | DataType::Character(None) => *data_type = DataType::Text,
                DataType::Char(length @ Some(_)) | DataType::Character(length @ Some(_)) => {
                    *data_type = DataType::Varchar(length);
                }
                _ => {}
            },
            _ => {}
        }
        ControlFlow::Continue(())
    }
}

impl Rewrite {
    fn rewrite_call(&self, name: &str, mut args: Vec<&mut Expr>) -> ControlFlow<&'static str> {
        match (name, args.as_mut_slice()) {
            ("timezone", [zone, _]) if !self.is_model => keep_offset(zone),
            ("date_trunc", [_, _, zone]) => keep_offset(zone),
            ("array_dims", _) if !self.is_model => return ControlFlow::Break(DIMENSIONS_ADVICE),
            _ => {}
        }
        ControlFlow::Continue(())
    }
}

/// Returns the name of a keyword that was read as a column.
fn keyword(expr: &Expr) -> Option<&'static str> {
    let Expr::Function(function) = expr else { return None };
    let name = function.name.to_string().to_ascii_lowercase();
    let is_bare = function.args == FunctionArguments::None;
    ["localtimestamp", "user"].into_iter().find(|keyword| is_bare && *keyword == name)
}

/// An offset such as `+02:00` was east of Greenwich. `UTC-02:00` has always been.
fn keep_offset(zone: &mut Expr) {
    if let Some(posix) = string(zone).and_then(posix_zone) {
        set_string(zone, posix);
    }
}

fn posix_zone(offset: &str) -> Option<String> {
    let (sign, amount) = match offset.split_at_checked(1)? {
        ("+", amount) => ('-', amount),
        ("-", amount) => ('+', amount),
        _ => return None,
    };
    if !amount.contains(|c: char| matches!(c, '1'..='9')) {
        return None;
    }
    Some(match amount.split_at_checked(2) {
        Some((hours, minutes)) if amount.len() == 4 && !amount.contains(':') => {
            format!("UTC{sign}{hours}:{minutes}")
        }
        _ => format!("UTC{sign}{amount}"),
    })
}

/// A negative subscript counted from the end.
fn keep_subscripts(expr: &mut Expr) {
    let Expr::CompoundFieldAccess { root, access_chain } = expr else { return };
    if is_json(root) {
        return;
    }
    let varies = |position: &Expr| !matches!(position, Expr::Value(_));
    let may_be_negative = |access: &AccessExpr| match access {
        AccessExpr::Subscript(Subscript::Index { index }) => varies(index),
        AccessExpr::Subscript(Subscript::Slice { lower_bound, upper_bound, .. }) => {
            lower_bound.iter().chain(upper_bound).any(varies)
        }
        AccessExpr::Dot(_) => false,
    };
    let Some(at) = access_chain.iter().position(may_be_negative) else { return };
    let list = accessed(root.as_ref().clone(), &access_chain[..at]);
    let number = |text: &str| Expr::value(Value::Number(text.to_owned(), false));
    let element = match access_chain[at].clone() {
        AccessExpr::Subscript(Subscript::Index { index }) => {
            from_template("array_element($1, $2)", vec![list, index])
        }
        AccessExpr::Subscript(Subscript::Slice { lower_bound, upper_bound, .. }) => {
            let first = lower_bound.unwrap_or_else(|| number("1"));
            let last = upper_bound.unwrap_or_else(|| number("2147483647"));
            from_template("array_slice($1, $2, $3)", vec![list, first, last])
        }
        AccessExpr::Dot(_) => None,
    };
    let Some(element) = element else { return };
    *expr = match &access_chain[at + 1..] {
        [] => element,
        rest => accessed(Expr::Nested(Box::new(element)), rest),
    };
    keep_subscripts(expr);
}

fn is_json(expr: &Expr) -> bool {
    match expr {
        Expr::Nested(inner) => is_json(inner),
        other => matches!(other, Expr::Cast { data_type: DataType::JSON | DataType::JSONB, .. }),
    }
}

fn accessed(root: Expr, chain: &[AccessExpr]) -> Expr {
    match chain {
        [] => root,
        _ => Expr::CompoundFieldAccess { root: Box::new(root), access_chain: chain.to_vec() },
    }
}

/// `generate_series` and `json_object_keys` returned one list in a select list, instead of rows.
fn keep_lists(item: &mut SelectItem) {
    let _: ControlFlow<()> = visit_expressions_mut(item, |expr| {
        // With such a cast, a series has always returned rows.
        if let Expr::Cast {
            expr: value, data_type: DataType::Date | DataType::Timestamp(..), ..
        } = expr
        {
            unwrap_series(value);
        }
        let Some((name, args)) = call(expr) else { return ControlFlow::Continue(()) };
        let takes_list = matches!(name.as_str(), "unnest" | "cardinality")
            || name.starts_with("array_")
            || name.starts_with("list_");
        if takes_list {
            args.into_iter().for_each(unwrap_series);
        } else if name == "generate_series" {
            wrap(expr, AS_LIST);
        } else if let (Expr::Function(function), "json_object_keys") = (expr, name.as_str()) {
            function.name = ObjectName::from(vec![Ident::new("json_keys")]);
        }
        ControlFlow::Continue(())
    });
}

/// Removes [`AS_LIST`] from a series.
fn unwrap_series(expr: &mut Expr) {
    let first = call(expr).and_then(|(_, args)| args.into_iter().next().cloned());
    let Some(mut series) = first else { return };
    let is_series = call(&mut series).is_some_and(|(name, _)| name == "generate_series");
    if is_series && from_template(AS_LIST, vec![series.clone()]).as_ref() == Some(&*expr) {
        *expr = series;
    }
}
