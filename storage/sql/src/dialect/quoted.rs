//! Gives a quoted literal the type of the values that it is combined with, as in `won = 'true'` and
//! `CASE WHEN won THEN qty ELSE '0' END`. A literal that is invalid for that type remains a string.
//!
//! ```text
//! Before: won = 'true'
//! After:  won = true
//! ```

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::tree_node::Transformed;
use datafusion::common::{DFSchema, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::functions_nested::expr_fn::{array_has_all, flatten};
use datafusion::logical_expr::planner::{ExprPlanner, PlannerResult, RawBinaryExpr};
use datafusion::logical_expr::type_coercion::binary::type_union_coercion;
use datafusion::logical_expr::{
    Expr, ExprSchemable as _, LogicalPlan, Operator, Projection, Union, cast, lit,
};
use datafusion::sql::sqlparser::ast::{self, BinaryOperator};

use super::expressions::{UNIFORM, string_literal};
use super::extensions::FLATTENED;
use super::precision::{align_times, keep_fraction};
use super::widths::match_widths;
use crate::functions::casts::bytes::parse_bytea;
use crate::functions::casts::convert;
use crate::functions::forms::{arguments, literal};
use crate::functions::numeric::notes::noted;
use crate::functions::spans::{DIVIDE_INTERVAL, INTERVAL, MULTIPLY_INTERVAL};
use crate::functions::syntax::AS_TIMESTAMP;
use crate::functions::time::microseconds::in_microseconds;
use crate::functions::time::zones::LOCAL_TIMESTAMP;
use crate::rewrite::syntax::take_expr;

/// An internal operator that returns its left operand with the type of its right one.
const TYPED_AS: &str = "TYPED AS";
/// The longest SQL text that is repeated as the right operand of [`TYPED_AS`].
const MAX_SIBLING_BYTES: usize = 200;

/// Reads `'\x00ff'::bytea` as two bytes.
pub(super) fn decode_bytes(expr: &mut ast::Expr) {
    let bytes = |text: &str| {
        let digits = match parse_bytea(text).filter(|_| text.contains('\\')) {
            Some(bytes) => bytes.iter().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>(),
            // The planner reports the invalid digits.
            None => vec![text.strip_prefix("\\x")?.to_owned()],
        };
        Some(ast::Expr::value(ast::Value::HexStringLiteral(digits.concat())))
    };
    match expr {
        ast::Expr::Cast { expr: value, data_type: ast::DataType::Bytea, .. } => {
            if let Some(bytes) = constant_text(value).and_then(|text| bytes(&text)) {
                **value = bytes;
            }
        }
        ast::Expr::TypedString(typed) if typed.data_type == ast::DataType::Bytea => {
            if let Some(bytes) = typed.value.clone().into_string().and_then(|text| bytes(&text)) {
                *expr = bytes;
            }
        }
        _ => {}
    }
}

/// Returns a string constant, in any of its notations.
fn constant_text(expr: &ast::Expr) -> Option<String> {
    match expr {
        ast::Expr::Nested(inner)
        | ast::Expr::Cast { expr: inner, data_type: ast::DataType::Text, .. } => {
            constant_text(inner)
        }
        ast::Expr::Value(value) => value.clone().into_string(),
        _ => None,
    }
}

/// Types literals while the query is planned, where a string would fail the planner's checks.
pub(super) fn pair_with_sibling(expr: &mut ast::Expr) {
    // DataFusion converts a quoted date itself everywhere but in these functions.
    let takes_dates = matches!(expr, ast::Expr::Function(_));
    let mut values: Vec<&mut ast::Expr> = match expr {
        ast::Expr::Case { conditions, else_result, .. } => {
            conditions.iter_mut().map(|c| &mut c.result).chain(else_result.as_deref_mut()).collect()
        }
        ast::Expr::Function(call) if UNIFORM.contains(&&*call.name.to_string().to_lowercase()) => {
            arguments(call).unwrap_or_default()
        }
        ast::Expr::BinaryOp { left, op: BinaryOperator::PGOverlap, right }
        | ast::Expr::IsDistinctFrom(left, right)
        | ast::Expr::IsNotDistinctFrom(left, right) => {
            vec![left.as_mut(), right.as_mut()]
        }
        ast::Expr::BinaryOp { left, op: BinaryOperator::StringConcat, right }
            if literal(right).is_some_and(|text| text.starts_with('{')) =>
        {
            vec![left.as_mut(), right.as_mut()]
        }
        _ => return,
    };
    if takes_dates {
        pair_times(&mut values);
    }
    let (quoted, mut others): (Vec<_>, Vec<_>) =
        values.into_iter().partition(|value| literal(value).is_some());
    let is_value = |text: &str| {
        text.trim().parse::<f64>().is_ok()
            || converts(text, &DataType::Boolean)
            || takes_dates && converts(text, &DataType::Date32)
            || text.starts_with('{')
            || converts(text, &INTERVAL)
    };
    if quoted.is_empty() || !quoted.iter().all(|value| literal(value).is_some_and(is_value)) {
        return;
    }
    others.retain(|value| !matches!(&**value, ast::Expr::Value(v) if v.value == ast::Value::Null));
    let Some(sibling) = others.first().filter(|e| e.to_string().len() <= MAX_SIBLING_BYTES) else {
        return;
    };
    for value in quoted {
        type_as(value, sibling);
    }
}

fn type_as(value: &mut ast::Expr, sibling: &ast::Expr) {
    *value = ast::Expr::BinaryOp {
        left: Box::new(take_expr(value)),
        op: BinaryOperator::Custom(TYPED_AS.to_owned()),
        right: Box::new(sibling.clone()),
    };
}

/// Lets the arguments that are written as `TIME` take the finer unit of a column beside them.
fn pair_times(arguments: &mut [&mut ast::Expr]) {
    let is_column = |value: &ast::Expr| {
        matches!(value, ast::Expr::Identifier(_) | ast::Expr::CompoundIdentifier(_))
    };
    let is_time = |value: &ast::Expr| match value {
        ast::Expr::Cast { data_type, .. } => matches!(data_type, ast::DataType::Time(..)),
        ast::Expr::TypedString(typed) => matches!(typed.data_type, ast::DataType::Time(..)),
        _ => false,
    };
    let column = arguments.iter().find(|value| is_column(value));
    let Some(column) = column.map(|value| ast::Expr::clone(value)) else { return };
    for value in arguments.iter_mut().filter(|value| is_time(value)) {
        type_as(value, &column);
    }
}

/// Types the quoted operand of a binary operator.
#[derive(Debug)]
pub(super) struct QuotedOperands;

impl ExprPlanner for QuotedOperands {
    fn plan_binary_op(
        &self,
        mut e: RawBinaryExpr,
        schema: &DFSchema,
    ) -> DfResult<PlannerResult<RawBinaryExpr>> {
        use BinaryOperator::{
            And, Custom, Divide, Eq, Gt, GtEq, Lt, LtEq, Minus, Modulo, Multiply, NotEq, Or, Plus,
        };
        match &e.op {
            Multiply | Divide
                if e.right.get_type(schema).is_ok_and(|data_type| data_type.is_numeric())
                    && !matches!(e.left, Expr::BinaryExpr(_))
                    && matches!(e.left.get_type(schema), Ok(DataType::Time64(_))) =>
            {
                let scale = if e.op == Multiply { &MULTIPLY_INTERVAL } else { &DIVIDE_INTERVAL };
                return Ok(PlannerResult::Planned(
                    scale.call(vec![cast(e.left, INTERVAL), e.right]),
                ));
            }
            Plus | Minus
                if matches!(e.right.get_type(schema), Ok(DataType::Duration(_)))
                    || string_literal(&e.right).is_some_and(has_unit) =>
            {
                if e.left.get_type(schema).is_ok_and(|data_type| data_type == DataType::Date32) {
                    e.left = cast(e.left, LOCAL_TIMESTAMP);
                }
                unify(vec![&mut e.left, &mut e.right], schema);
            }
            BinaryOperator::AtArrow | BinaryOperator::ArrowAt => {
                let has_quoted = unify(vec![&mut e.left, &mut e.right], schema);
                if has_quoted {
                    if e.op == BinaryOperator::ArrowAt {
                        std::mem::swap(&mut e.left, &mut e.right);
                    }
                    return Ok(PlannerResult::Planned(array_has_all(e.left, e.right)));
                }
            }
            Custom(name) if name == FLATTENED => {
                let is_list = |data_type: &DataType| matches!(data_type, DataType::List(_));
                while matches!(e.left.get_type(schema), Ok(DataType::List(item)) if is_list(item.data_type()))
                {
                    e.left = flatten(e.left);
                }
                return Ok(PlannerResult::Planned(e.left));
            }
            Custom(name) if name == AS_TIMESTAMP => {
                let is_date = e.left.get_type(schema)? == DataType::Date32;
                return Ok(PlannerResult::Planned(if is_date {
                    cast(e.left, LOCAL_TIMESTAMP)
                } else {
                    e.left
                }));
            }
            Custom(name) if name == TYPED_AS => {
                unify(vec![&mut e.left, &mut e.right], schema);
                align_times(&mut e.left, &mut e.right, schema);
                return Ok(PlannerResult::Planned(match e.right.get_type(schema) {
                    Ok(time @ (DataType::Date32 | DataType::Timestamp(..))) => {
                        cast(e.left, in_microseconds(&time).unwrap_or(time))
                    }
                    _ => e.left,
                }));
            }
            Plus | Minus | Multiply | Divide | Modulo => {
                unify(vec![&mut e.left, &mut e.right], schema);
                match_widths(&mut e.left, &mut e.right, schema);
            }
            Eq | NotEq | Lt | LtEq | Gt | GtEq => {
                unify(vec![&mut e.left, &mut e.right], schema);
                align_times(&mut e.left, &mut e.right, schema);
            }
            And | Or => {
                unify(vec![&mut e.left, &mut e.right], schema);
            }
            _ => {}
        }
        let (quoted, other) = match string_literal(&e.right) {
            Some(_) => (&mut e.right, &e.left),
            None => (&mut e.left, &e.right),
        };
        if let Some(text) = string_literal(quoted) {
            if e.op == BinaryOperator::StringConcat
                && other.get_type(schema).is_ok_and(|data_type| data_type == DataType::Binary)
                && let Some(bytes) = parse_bytea(text)
            {
                *quoted = lit(bytes);
            }
            let wanted = match (&e.op, other.get_type(schema)) {
                (Plus, Ok(DataType::Timestamp(..))) => Some(INTERVAL),
                (
                    Minus,
                    Ok(time @ (DataType::Date32 | DataType::Timestamp(..) | DataType::Time64(_))),
                ) => Some(time),
                _ => None,
            };
            if let Some(wanted) = wanted {
                *quoted = cast(std::mem::take(quoted), in_microseconds(&wanted).unwrap_or(wanted));
            }
        }
        if matches!(e.op, Plus | Minus) {
            keep_fraction(&mut e.left, &mut e.right, schema);
        }
        Ok(PlannerResult::Original(e))
    }
}

/// Types the quoted literals among the direct operands of an expression.
pub(super) fn resolve(mut expr: Expr, schema: &DFSchema) -> Transformed<Expr> {
    let has_infinity = super::dates::bound_infinities(&mut expr, schema);
    let changed = match &mut expr {
        Expr::Case(case) => {
            let (mut tests, mut results): (Vec<_>, Vec<_>) =
                case.when_then_expr.iter_mut().map(|(a, b)| (a.as_mut(), b.as_mut())).unzip();
            tests.extend(case.expr.as_deref_mut());
            results.extend(case.else_expr.as_deref_mut());
            unify(tests, schema) | unify(results, schema)
        }
        Expr::InList(e) => unify(e.list.iter_mut().chain([e.expr.as_mut()]).collect(), schema),
        Expr::Between(e) => unify(vec![e.expr.as_mut(), e.low.as_mut(), e.high.as_mut()], schema),
        Expr::BinaryExpr(e)
            if matches!(e.op, Operator::IsDistinctFrom | Operator::IsNotDistinctFrom) =>
        {
            unify(vec![e.left.as_mut(), e.right.as_mut()], schema)
        }
        Expr::ScalarFunction(call) if UNIFORM.contains(&call.func.name()) => {
            unify(call.args.iter_mut().collect(), schema)
        }
        _ => false,
    };
    Transformed::new_transformed(expr, changed || has_infinity)
}

/// Types the quoted output columns in the branches of a union.
pub(crate) fn resolve_union(plan: LogicalPlan) -> DfResult<Transformed<LogicalPlan>> {
    let LogicalPlan::Union(union) = &plan else { return Ok(Transformed::no(plan)) };
    let [first, second] = union.inputs.as_slice() else { return Ok(Transformed::no(plan)) };
    let inputs = match (typed_branch(first, second)?, typed_branch(second, first)?) {
        (None, None) => return Ok(Transformed::no(plan)),
        (a, b) => [(a, first), (b, second)].map(|(new, old)| new.unwrap_or(Arc::clone(old))),
    };
    Ok(Transformed::yes(LogicalPlan::Union(Union::try_new_with_loose_types(inputs.into())?)))
}

fn typed_branch(branch: &LogicalPlan, other: &LogicalPlan) -> DfResult<Option<Arc<LogicalPlan>>> {
    let LogicalPlan::Projection(select) = branch else { return Ok(None) };
    let mut columns = select.expr.clone();
    let mut changed = false;
    for (column, field) in columns.iter_mut().zip(other.schema().fields()) {
        if let Some(value) = typed(&column.clone().unalias_nested().data, field.data_type()) {
            *column = value.alias(column.qualified_name().1);
            changed = true;
        }
    }
    let select = changed.then(|| Projection::try_new(columns, Arc::clone(&select.input)));
    Ok(select.transpose()?.map(|select| Arc::new(LogicalPlan::Projection(select))))
}

/// Casts the quoted values to the type of the others, if all are valid. Returns whether it did.
fn unify(values: Vec<&mut Expr>, schema: &DFSchema) -> bool {
    let (quoted, others): (Vec<_>, Vec<_>) =
        values.into_iter().partition(|value| string_literal(value).is_some());
    if quoted.is_empty() {
        return false;
    }
    let common = others.iter().try_fold(DataType::Null, |common, value| {
        type_union_coercion(&common, &value.get_type(schema).ok()?)
    });
    let converted: Option<Vec<Expr>> =
        common.and_then(|common| quoted.iter().map(|value| typed(value, &common)).collect());
    let Some(converted) = converted else { return false };
    for (value, new) in quoted.into_iter().zip(converted) {
        *value = new;
    }
    true
}

fn typed(value: &Expr, wanted: &DataType) -> Option<Expr> {
    let text = string_literal(value)?;
    if wanted.is_binary() && text.contains('\\') {
        return parse_bytea(text).map(lit);
    }
    let text = text.trim();
    let places = i8::try_from(text.split_once('.').map_or(0, |(_, part)| part.len())).ok()?;
    let wanted = match wanted {
        DataType::Decimal128(_, scale) if places > *scale || !converts(text, wanted) => {
            DataType::Decimal128(38, places.max(*scale))
        }
        DataType::Duration(_) | DataType::Interval(_) => INTERVAL,
        DataType::Time64(_) if text.contains(':') => wanted.clone(),
        DataType::List(_) if text.starts_with('{') => return Some(cast(lit(text), wanted.clone())),
        _ if wanted.is_numeric() || *wanted == DataType::Boolean => wanted.clone(),
        _ => return None,
    };
    converts(text, &wanted).then(|| match wanted.is_numeric() {
        true => noted(lit(text), wanted, text),
        false => cast(lit(text), wanted),
    })
}

fn converts(text: &str, wanted: &DataType) -> bool {
    // Arrow reads '', '-' and '.' as the decimal 0.
    text.contains(char::is_alphanumeric)
        && ScalarValue::from(text).to_array().and_then(|text| convert(&text, wanted)).is_ok()
}

/// Returns whether a string is an interval such as `1 month`.
fn has_unit(text: &str) -> bool {
    text.ends_with(char::is_alphabetic) && converts(text, &INTERVAL)
}
