//! Expresses PostgreSQL's JSON casts, operators and aggregates with a smaller set of functions.
//!
//! ```text
//! Before: jsonb_agg(x ORDER BY y)
//! After:  jsonb_in(json_from_items(array_agg(x ORDER BY y)))
//! ```

use datafusion::sql::sqlparser::ast::{
    AccessExpr, BinaryOperator, CastKind, DataType, Expr, Function, FunctionArg, FunctionArgExpr,
    FunctionArguments, Ident, ObjectName, Subscript,
};

use crate::functions::forms::{arguments, from_template, literal, text};
use crate::rewrite::precedence::call;
use crate::rewrite::syntax::take_expr;

/// Returns the replacement for an expression whose operands are already rewritten.
pub(in crate::functions) fn rewrite(expr: &mut Expr) -> Option<Expr> {
    match expr {
        Expr::Cast { kind, expr: value, data_type, .. } => {
            let function = input_function(data_type)?;
            let mut value = take_expr(value);
            if matches!(kind, CastKind::TryCast | CastKind::SafeCast) {
                value = call("json_or_null", vec![value]);
            }
            Some(call(function, vec![value]))
        }
        Expr::TypedString(typed) => {
            Some(call(input_function(&typed.data_type)?, vec![Expr::Value(typed.value.clone())]))
        }
        Expr::BinaryOp { left, op, right } => {
            let name = match op {
                BinaryOperator::HashArrow => "json_at",
                BinaryOperator::HashLongArrow => "json_text_at",
                BinaryOperator::HashMinus => "jsonb_delete_path",
                BinaryOperator::Question => "jsonb_exists",
                BinaryOperator::QuestionAnd => "jsonb_exists_all",
                BinaryOperator::QuestionPipe => "jsonb_exists_any",
                _ => return None,
            };
            Some(call(name, vec![take_expr(left), take_expr(right)]))
        }
        Expr::CompoundFieldAccess { root, access_chain } => {
            let mut value = Expr::clone(root);
            let mut rest = access_chain.as_slice();
            if let (
                Expr::Identifier(table),
                [AccessExpr::Dot(Expr::Identifier(column)), after @ ..],
            ) = (&**root, rest)
            {
                value = Expr::CompoundIdentifier(vec![table.clone(), column.clone()]);
                rest = after;
            }
            rest.iter().enumerate().try_fold(value, |value, (at, access)| match access {
                AccessExpr::Subscript(Subscript::Index { index })
                    if at > 0
                        || !matches!(index, Expr::Value(_))
                        || literal(index).is_some()
                        || is_document(&value) =>
                {
                    Some(Expr::BinaryOp {
                        left: Box::new(value),
                        op: BinaryOperator::Custom(super::SUBSCRIPT.to_owned()),
                        right: Box::new(index.clone()),
                    })
                }
                _ => None,
            })
        }
        Expr::Function(function) => {
            let name = function.name.to_string().to_ascii_lowercase();
            let (value, is_document) = rewrite_call(&name.replace("jsonb", "json"), function)?;
            let normalizes = is_document && name.contains("jsonb");
            Some(if normalizes { call("jsonb_in", vec![value]) } else { value })
        }
        _ => None,
    }
}

fn input_function(data_type: &DataType) -> Option<&'static str> {
    match data_type {
        DataType::JSON => Some("json_in"),
        DataType::JSONB => Some("jsonb_in"),
        _ => None,
    }
}

/// Returns the equivalent of a `json` function, and whether it builds a document.
fn rewrite_call(name: &str, function: &mut Function) -> Option<(Expr, bool)> {
    let FunctionArguments::List(list) = &mut function.args else { return None };
    let document = match (name, list.args.len()) {
        ("json_typeof", _) => return Some((renamed(function, name), false)),
        ("json_extract_path" | "json_extract_path_text", 2..) => {
            let mut args = arguments(function)?.into_iter().map(take_expr);
            let value = args.next()?;
            let steps = args.map(|step| from_template("CAST($1 AS TEXT)", vec![step]));
            let path = call("make_array", steps.collect::<Option<_>>()?);
            let name = if name.ends_with("text") { "json_text_at" } else { "json_at" };
            return Some((call(name, vec![value, path]), false));
        }
        ("json_build_array", 0) => call("json_in", vec![text("[]")]),
        ("json_build_object", 0) => call("json_in", vec![text("{}")]),
        ("json_build_array" | "json_build_object" | "json_object" | "json_strip_nulls", _) => {
            renamed(function, name)
        }
        ("to_json" | "row_to_json" | "array_to_json", 1) => renamed(function, "to_json"),
        ("json_agg", 1) => call("json_from_items", vec![renamed(function, "array_agg")]),
        ("json_object_agg", 2) => {
            let mut pair = call("struct", Vec::new());
            if let Expr::Function(Function { args: FunctionArguments::List(pair_list), .. }) =
                &mut pair
            {
                pair_list.args.append(&mut list.args);
            }
            list.args.push(FunctionArg::Unnamed(FunctionArgExpr::Expr(pair)));
            call("json_from_pairs", vec![renamed(function, "array_agg")])
        }
        _ => return None,
    };
    Some((document, true))
}

fn renamed(function: &Function, name: &str) -> Expr {
    Expr::Function(Function { name: ObjectName::from(vec![Ident::new(name)]), ..function.clone() })
}

fn is_document(value: &Expr) -> bool {
    match value {
        Expr::Nested(inner) => is_document(inner),
        Expr::BinaryOp { op, .. } => *op == BinaryOperator::Arrow,
        Expr::Function(function) => {
            function.name.to_string().to_ascii_lowercase().starts_with("jsonb_")
        }
        _ => false,
    }
}
