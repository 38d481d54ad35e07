//! Expresses set-returning functions as `unnest` of arrays, in the select list and in FROM.
//!
//! ```text
//! Before: FROM json_each(doc) AS e
//! After:  FROM unnest(json_key_list(doc), json_value_list(doc)) AS e (key, value)
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    DataType, Expr, Ident, Select, SelectItem, Statement, TableAlias, TableAliasColumnDef,
    TableFactor, TableFunctionArgs, VisitorMut,
};
use lakewright_proto::quote;

use super::forms::{arguments, from_template};
use crate::rewrite::from_clause::values;
use crate::rewrite::precedence::call;
use crate::rewrite::relations::{folded, table_alias};
use crate::rewrite::syntax::take_expr;
use crate::walk::Walk as _;

/// Rewrites the set-returning functions of a statement.
pub(super) fn rewrite(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Sets);
}

/// Returns the name of each column, which is empty if the table names it, and the function that
/// lists its values.
fn columns(function: &str) -> Option<&'static [(&'static str, &'static str)]> {
    Some(match function.replace("jsonb_", "json_").as_str() {
        "json_array_elements" | "json_array_elements_text" => &[("value", "json_element_list")],
        "json_each" | "json_each_text" => &[("key", "json_key_list"), ("value", "json_value_list")],
        "json_object_keys" => &[("", "json_key_list")],
        "regexp_matches" => &[("", "regexp_match_list")],
        "regexp_split_to_table" => &[("", "regexp_split_to_array")],
        "string_to_table" => &[("", "string_to_array")],
        _ => return None,
    })
}

fn list(function: &str, (column, lister): (&str, &str), mut args: Vec<Expr>) -> Expr {
    if function.starts_with("jsonb") {
        args = vec![call("jsonb_in", args)];
    }
    if function.ends_with("_text") && column == "value" {
        args.extend(from_template("true", Vec::new()));
    }
    call(lister, args)
}

/// Returns the name of a set-returning function in an expression.
fn called(expr: &Expr) -> Option<String> {
    let Expr::Function(function) = expr else { return None };
    let name = function.name.to_string().to_ascii_lowercase();
    // Outside FROM, the client rewrites unnest the list of `json_object_keys`, like that of a series.
    (columns(&name).is_some() && name != "json_object_keys").then_some(name)
}

struct Sets;

impl VisitorMut for Sets {
    type Break = ();

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        for item in &mut select.projection {
            let SelectItem::UnnamedExpr(expr) = item else { continue };
            if let Some(name) = called(expr).filter(|name| !name.ends_with("_table")) {
                *item =
                    SelectItem::ExprWithAlias { expr: take_expr(expr), alias: Ident::new(name) };
            }
        }
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        if let Some(rows) = in_expression(expr) {
            *expr = rows;
        }
        ControlFlow::Continue(())
    }

    fn post_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<()> {
        if let Some(rows) = in_from(factor) {
            *factor = rows;
        }
        ControlFlow::Continue(())
    }
}

fn in_expression(expr: &mut Expr) -> Option<Expr> {
    let name = called(expr)?;
    let Expr::Function(function) = expr else { return None };
    let args = arguments(function)?.into_iter().map(take_expr).collect();
    match *columns(&name)? {
        [only] => Some(call("unnest", vec![list(&name, only, args)])),
        [keys, values] => {
            let operand = Vec::from_iter(from_template("$1", Vec::new()));
            let [keys, values] = [keys, values].map(|column| list(&name, column, operand.clone()));
            from_template(
                &format!("named_struct('key', unnest({keys}), 'value', unnest({values}))"),
                args,
            )
        }
        _ => None,
    }
}

fn in_from(factor: &TableFactor) -> Option<TableFactor> {
    let (TableFactor::Table {
        name,
        args: Some(TableFunctionArgs { args, .. }),
        alias,
        with_ordinality,
        ..
    }
    | TableFactor::Function { name, args, alias, with_ordinality, .. }) = factor
    else {
        return None;
    };
    let name = name.to_string().to_ascii_lowercase();
    let mut alias = alias.clone().unwrap_or_else(|| table_alias(Ident::new(&name)));
    let columns: &[(&str, &str)] = match name.replace("jsonb_", "json_").as_str() {
        "json_to_record" if !with_ordinality => return records("$1", values(args)?, alias),
        "json_to_recordset" if !with_ordinality => {
            return records("unnest(json_element_list($1))", values(args)?, alias);
        }
        "generate_series" if *with_ordinality => &[("", "generate_series")],
        _ => columns(&name)?,
    };
    let names =
        columns.iter().map(|column| column.0).chain(with_ordinality.then_some("ordinality"));
    for default_name in names.skip(alias.columns.len()) {
        let name =
            if default_name.is_empty() { alias.name.clone() } else { Ident::new(default_name) };
        alias.columns.push(TableAliasColumnDef { name, data_type: None });
    }
    let args = values(args)
        .filter(|args| columns.len() == 1 || args.iter().all(super::forms::can_repeat))?;
    Some(TableFactor::UNNEST {
        alias: Some(alias),
        array_exprs: columns.iter().map(|column| list(&name, *column, args.clone())).collect(),
        with_offset: false,
        with_offset_alias: None,
        with_ordinality: *with_ordinality,
    })
}

/// Builds the subquery that reads the columns of a definition list from JSON objects.
fn records(objects: &str, args: Vec<Expr>, mut alias: TableAlias) -> Option<TableFactor> {
    let column = |TableAliasColumnDef { name, data_type }| {
        let key = quote::literal(&folded(&name));
        let column_type: DataType = data_type?;
        let value = match column_type {
            DataType::JSON | DataType::JSONB => format!("nullif(__object -> {key}, 'null')"),
            DataType::Array(_) => format!("json_element_list(__object ->> {key}, true)"),
            _ => format!("__object ->> {key}"),
        };
        Some(format!("CAST({value} AS {column_type}) AS {name}"))
    };
    let items = alias
        .columns
        .drain(..)
        .map(column)
        .collect::<Option<Vec<_>>>()
        .filter(|all| !all.is_empty())?;
    let template =
        format!("(SELECT {} FROM (SELECT {objects} AS __object) AS __objects)", items.join(", "));
    let Expr::Subquery(subquery) = from_template(&template, args)? else { return None };
    Some(TableFactor::Derived { lateral: true, subquery, alias: Some(alias), sample: None })
}
