//! Rewrites syntax that PostgreSQL clients send but DataFusion cannot plan: `pg_catalog.` prefixes
//! on functions and types, casts to OID types such as `regclass`, and `current_schema` without
//! parentheses.
//!
//! ```text
//! Before: pg_catalog.lower(name), 'sale'::regclass, current_schema
//! After:  lower(name), regclass('sale'), current_schema()
//! ```

mod catalog_types;
pub(crate) mod result;
mod sets;
mod show;
mod system;
mod tids;

use std::ops::ControlFlow;

use datafusion::common::plan_err;
use datafusion::error::Result as DfResult;
use datafusion::execution::SessionState;
use datafusion::sql::sqlparser::ast::{
    AccessExpr, ArrayElemTypeDef, BinaryOperator, CastKind, DataType, Expr, FunctionArg,
    FunctionArgExpr, FunctionArguments, Ident, ObjectName, ObjectNamePart, Select, SelectItem,
    SelectItemQualifiedWildcardKind, Statement, Subscript, TableFactor, Value, VisitorMut,
};
use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::parser::Parser;
use lakewright_sql::functions::forms::from_template;
use lakewright_sql::rewrite::precedence::call;
use lakewright_sql::rewrite::syntax::take_expr;
use lakewright_sql::walk::Walk as _;

use crate::relations::names::normalized;
use catalog_types::CatalogTypes;

/// The functions that implement casts to OID types.
pub(super) const REGCLASS: &str = "regclass";
pub(super) const REGTYPE: &str = "regtype";
pub(super) const REGNAMESPACE: &str = "regnamespace";
const OID_TYPES: [&str; 3] = [REGCLASS, REGTYPE, REGNAMESPACE];

/// Functions that are called without parentheses, and that the parser reads as columns.
const BARE: [&str; 2] = ["current_schema", "current_role"];

/// Applies the client compatibility rewrites to a statement.
pub(crate) fn rewrite(
    statement: &mut Statement,
    state: &SessionState,
    is_postgres: bool,
) -> DfResult<()> {
    if let Some(query) = show::query(statement, is_postgres) {
        *statement = query;
    }
    let types = CatalogTypes::of(statement);
    let mut functions = system::SystemFunctions { types: &types, assigned: Vec::new(), depth: 0 };
    if let ControlFlow::Break(message) = statement.walk_mut(&mut functions) {
        return plan_err!("{message}");
    }
    let _: ControlFlow<()> = statement.walk_mut(&mut Rewrite { state, types });
    Ok(())
}

struct Rewrite<'a> {
    state: &'a SessionState,
    types: CatalogTypes,
}

impl VisitorMut for Rewrite<'_> {
    type Break = ();

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        alias_wildcard_duplicates(select);
        sets::rewrite_series(select);
        for item in &mut select.projection {
            let SelectItem::UnnamedExpr(expr) = item else { continue };
            if let Some((name, value)) = keyword_value(expr) {
                *item = SelectItem::ExprWithAlias { expr: value, alias: Ident::new(name) };
            }
        }
        ControlFlow::Continue(())
    }

    fn post_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<()> {
        if let Some(rewritten) = sets::from_function(factor, self.state, &self.types) {
            *factor = rewritten;
        }
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        if let Some(rewritten) =
            self.types.rewrite(expr).or_else(|| sets::expand(expr, &self.types))
        {
            *expr = rewritten;
        }
        tids::order(expr);
        if let Some((_, value)) = keyword_value(expr) {
            *expr = value;
        }
        match expr {
            // DataFusion reads the field in `(value).field` only as a subscript.
            Expr::CompoundFieldAccess { root, access_chain }
                if matches!(**root, Expr::Nested(_)) =>
            {
                for access in access_chain {
                    if let AccessExpr::Dot(Expr::Identifier(field)) = access {
                        let index =
                            Expr::Value(Value::SingleQuotedString(normalized(field)).into());
                        *access = AccessExpr::Subscript(Subscript::Index { index });
                    }
                }
            }
            Expr::Identifier(name) if name.quote_style.is_none() => {
                if let Some(keyword) =
                    BARE.iter().find(|keyword| name.value.eq_ignore_ascii_case(keyword))
                {
                    *expr = call(keyword, Vec::new());
                }
            }
            Expr::Function(call) => without_catalog(&mut call.name),
            Expr::BinaryOp { left, op: BinaryOperator::StringConcat, right } => {
                for operand in [left, right] {
                    if let Some(name) = name_of(operand) {
                        **operand = name;
                    }
                }
            }
            // Strings are already compared bytewise, as in these collations.
            Expr::Collate { expr: value, collation }
                if ["default", "c", "posix"].contains(&last(collation).as_str()) =>
            {
                *expr = take_expr(value)
            }

            Expr::Cast {
                kind: CastKind::Cast | CastKind::DoubleColon,
                expr: value,
                data_type,
                ..
            } => {
                if let Some(read) = cast(value, data_type) {
                    *expr = read;
                }
            }
            _ => {}
        }
        ControlFlow::Continue(())
    }
}

/// Returns the name and the value of `user` or `localtimestamp`, which DataFusion reads as columns.
fn keyword_value(expr: &Expr) -> Option<(String, Expr)> {
    let Expr::Function(function) = expr else { return None };
    let name = (function.args == FunctionArguments::None).then(|| last(&function.name))?;
    let value = match name.as_str() {
        "localtimestamp" => from_template("CAST(now() AS TIMESTAMP)", Vec::new())?,
        "user" => call("current_user", Vec::new()),
        _ => return None,
    };
    Some((name, value))
}

/// Aliases the duplicate column in `n.oid, n.*`, which schema browsers send. The general rewrite
/// covers only single-table queries.
fn alias_wildcard_duplicates(select: &mut Select) {
    let star = |item: &SelectItem| match item {
        SelectItem::QualifiedWildcard(SelectItemQualifiedWildcardKind::ObjectName(name), _) => {
            Some(name.to_string().to_lowercase())
        }
        _ => None,
    };
    let stars: Vec<String> = select.projection.iter().filter_map(star).collect();
    if stars.is_empty() || !select.from.iter().any(|from| !from.joins.is_empty()) {
        return;
    }
    for item in &mut select.projection {
        let SelectItem::UnnamedExpr(Expr::CompoundIdentifier(parts)) = item else { continue };
        let Some((column, of)) = parts.split_last() else { continue };
        let of =
            of.iter().map(|part| part.to_string().to_lowercase()).collect::<Vec<_>>().join(".");
        if stars.contains(&of) && !column.value.starts_with('_') {
            let alias = Ident::with_quote('"', format!("{}_1", column.value));
            *item =
                SelectItem::ExprWithAlias { expr: Expr::CompoundIdentifier(parts.clone()), alias };
        }
    }
}

/// Replaces an expression with a template in which it is `$1`.
fn wrap(expr: &mut Expr, template: &str) {
    if let Some(wrapped) = from_template(template, vec![expr.clone()]) {
        *expr = wrapped;
    }
}

/// Returns copies of the arguments if all are plain expressions.
fn operands(args: &[FunctionArg]) -> Option<Vec<Expr>> {
    let operand = |arg: &FunctionArg| match arg {
        FunctionArg::Unnamed(FunctionArgExpr::Expr(value)) => Some(value.clone()),
        _ => None,
    };
    args.iter().map(operand).collect()
}

/// Returns the name and arguments of a call.
fn as_call(expr: &Expr) -> Option<(String, &[FunctionArg])> {
    let Expr::Function(call) = expr else { return None };
    let FunctionArguments::List(list) = &call.args else { return None };
    Some((last(&call.name), list.args.as_slice()))
}

/// Returns the last part of a name in lower case.
pub(super) fn last(name: &ObjectName) -> String {
    name.0
        .last()
        .and_then(ObjectNamePart::as_ident)
        .map(|i| i.value.to_lowercase())
        .unwrap_or_default()
}

/// Strips `pg_catalog.` from a function name.
fn without_catalog(name: &mut ObjectName) {
    let is_catalog = |part: &ObjectNamePart| {
        part.as_ident().is_some_and(|i| i.value.eq_ignore_ascii_case("pg_catalog"))
    };
    if name.0.len() == 2 && name.0.first().is_some_and(is_catalog) {
        name.0.remove(0);
    }
    // Arrays are 1-based, so the upper bound equals the length.
    if last(name) == "array_upper" {
        *name = ObjectName::from(vec![Ident::new("array_length")]);
    }
}

/// Rewrites a cast to a PostgreSQL-specific type. Returns `None` to keep the cast, whose type may
/// have been replaced.
fn cast(value: &mut Expr, data_type: &mut DataType) -> Option<Expr> {
    replace_type(data_type);
    let name = match &*data_type {
        DataType::Array(ArrayElemTypeDef::SquareBracket(element, _)) => {
            return array_cast(value, element);
        }
        DataType::Regclass => REGCLASS.to_owned(),
        DataType::Custom(name, words) if words.is_empty() => last(name),
        DataType::Text | DataType::Varchar(_) => return name_of(value),
        DataType::Uuid => return Some(call("uuid_in", vec![take_expr(value)])),
        DataType::BigInt(_) | DataType::Int(_) | DataType::Integer(_) => {
            catalog_types::to_oid(value);
            return None;
        }
        _ => return None,
    };
    *data_type = match name.as_str() {
        REGCLASS | REGTYPE | REGNAMESPACE => return Some(call(&name, vec![take_expr(value)])),
        "tid" => return Some(call(tids::TID_IN, vec![take_expr(value)])),
        "regproc" | "regprocedure" | "regrole" | "regoper" | "regoperator" | "regcollation" => {
            if let Expr::Value(literal) = value
                && let Value::SingleQuotedString(name) = &mut literal.value
            {
                *name = name.trim_start_matches("pg_catalog.").to_owned();
            }
            DataType::Text
        }
        _ => return None,
    };
    None
}

/// Rewrites a cast to or from an array of an OID type, whose function converts each element.
fn array_cast(value: &mut Expr, element: &DataType) -> Option<Expr> {
    let name = match element {
        DataType::Regclass => REGCLASS.to_owned(),
        DataType::Custom(name, _) => {
            Some(last(name)).filter(|type_name| OID_TYPES.contains(&type_name.as_str()))?
        }
        DataType::Text => {
            // The elements are OIDs if they were given as names.
            let (name, args) =
                as_call(value).filter(|call| OID_TYPES.contains(&call.0.as_str()))?;
            let is_literal = matches!(operands(args)?.as_slice(), [Expr::Cast { expr, .. }] if matches!(**expr, Expr::Value(_)));
            return is_literal.then(|| call(&name, vec![take_expr(value)]));
        }
        _ => return None,
    };
    if matches!(value, Expr::Value(_)) {
        wrap(value, "CAST($1 AS TEXT[])");
    }
    Some(call(&name, vec![take_expr(value)]))
}

/// Replaces a type name that DataFusion does not know with its equivalent.
fn replace_type(data_type: &mut DataType) {
    *data_type = match data_type {
        DataType::Array(ArrayElemTypeDef::SquareBracket(element, _)) => {
            return replace_type(element);
        }
        DataType::CharacterVarying(length) => DataType::Varchar(*length),
        DataType::Character(length) => DataType::Char(*length),
        DataType::Custom(name, words) if words.is_empty() => match last(name).as_str() {
            "oid" | "xid" | "cardinal_number" => DataType::BigInt(None),
            "name" | "aclitem" | "char" | "bpchar" | "sql_identifier" | "character_data"
            | "yes_or_no" => DataType::Text,
            // The parser recognizes built-in types only without a schema and quotes.
            bare => match Parser::new(&GenericDialect)
                .try_with_sql(bare)
                .and_then(|mut p| p.parse_data_type())
            {
                Ok(parsed) => parsed,
                Err(_) => return,
            },
        },
        _ => return,
    };
}

/// Returns the text of a cast to an OID type, which would return an OID if it is given a name.
fn name_of(value: &Expr) -> Option<Expr> {
    let (name, args) = as_call(value)?;
    match args {
        _ if ["to_regclass", "to_regtype", "to_regnamespace"].contains(&name.as_str()) => {
            Some(call(name.trim_start_matches("to_"), vec![value.clone()]))
        }
        [FunctionArg::Unnamed(FunctionArgExpr::Expr(Expr::Value(literal)))]
            if OID_TYPES.contains(&name.as_str())
                && matches!(literal.value, Value::SingleQuotedString(_)) =>
        {
            Some(Expr::Value(literal.clone()))
        }
        [FunctionArg::Unnamed(FunctionArgExpr::Expr(inner @ Expr::Function(_)))]
            if OID_TYPES.contains(&name.as_str()) =>
        {
            Some(call(&name, vec![call(&format!("to_{name}"), vec![inner.clone()])]))
        }
        _ => None,
    }
}
