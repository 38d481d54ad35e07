//! PostgreSQL's JSON functions and operators. Documents are strings.

mod depth;
mod document;
pub(crate) mod encode;
pub(super) mod forms;
pub(crate) mod operations;

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::DFSchema;
use datafusion::error::Result as DfResult;
use datafusion::execution::{FunctionRegistry as _, SessionState};
use datafusion::functions::core::expr_fn::greatest;
use datafusion::functions::core::get_field;
use datafusion::functions_nested::expr_fn::{array_element, make_array};
use datafusion::logical_expr::planner::{ExprPlanner, PlannerResult, RawBinaryExpr};
use datafusion::logical_expr::{Expr, ExprSchemable as _, ScalarUDF, lit, when};
use datafusion::sql::sqlparser::ast::BinaryOperator;
use datafusion_functions_json::udfs;

use operations::{CONTAINS, DELETE, DELETE_AT, ELEMENT, ELEMENT_TEXT};

/// An internal operator for `value[key]`, which reads a document, a struct, a map or an array.
const SUBSCRIPT: &str = "SUBSCRIPT";

/// Registers the JSON functions and operators.
pub fn register(state: &mut SessionState) -> DfResult<()> {
    for function in [
        udfs::json_as_text_udf(),
        udfs::json_contains_udf(),
        udfs::json_get_array_udf(),
        udfs::json_get_bool_udf(),
        udfs::json_get_float_udf(),
        udfs::json_get_int_udf(),
        udfs::json_get_json_udf(),
        udfs::json_get_str_udf(),
        udfs::json_length_udf(),
        udfs::json_object_keys_udf(),
    ] {
        state.register_udf(depth::checked(function))?;
    }
    for function in
        operations::FUNCTIONS.into_iter().chain(encode::ENCODERS).chain([encode::OBJECT])
    {
        state.register_udf(Arc::new(function.udf()))?;
    }
    state.register_expr_planner(Arc::new(Arrows))
}

/// Keeps a negative subscript of an array from counting from its end.
fn position(index: Expr) -> Expr {
    match &index {
        Expr::Placeholder(_) => index,
        Expr::Literal(value, _) if !value.to_string().starts_with('-') => index,
        _ => greatest(vec![index, lit(0_i64)]),
    }
}

/// Plans the operators to return strings, because clients handle Arrow union types poorly.
#[derive(Debug)]
struct Arrows;

impl ExprPlanner for Arrows {
    fn plan_binary_op(
        &self,
        mut e: RawBinaryExpr,
        schema: &DFSchema,
    ) -> DfResult<PlannerResult<RawBinaryExpr>> {
        use BinaryOperator::{Arrow, ArrowAt, AtArrow, LongArrow, Minus};
        if matches!(&e.op, BinaryOperator::Custom(name) if name == SUBSCRIPT) {
            match e.left.get_type(schema)? {
                data_type if data_type.is_string() => e.op = Arrow,
                DataType::Map(..) | DataType::Struct(_) => {
                    return Ok(PlannerResult::Planned(get_field().call(vec![e.left, e.right])));
                }
                _ => return Ok(PlannerResult::Planned(array_element(e.left, position(e.right)))),
            }
        }
        if !matches!(e.op, Arrow | ArrowAt | AtArrow | LongArrow | Minus) {
            return Ok(PlannerResult::Original(e));
        }
        let [left, right] =
            [&e.left, &e.right].map(|side| side.get_type(schema).unwrap_or(DataType::Null));
        let may_be_negative = right.is_integer()
            && e.right.as_literal().is_none_or(|at| at.to_string().starts_with('-'));
        let function: Arc<ScalarUDF> = match e.op {
            Arrow if may_be_negative => ELEMENT.udf().into(),
            LongArrow if may_be_negative => ELEMENT_TEXT.udf().into(),
            Arrow => depth::checked(udfs::json_get_json_udf()),
            LongArrow => depth::checked(udfs::json_as_text_udf()),
            AtArrow | ArrowAt if left.is_string() && (right.is_string() || right.is_null()) => {
                if e.op == ArrowAt {
                    std::mem::swap(&mut e.left, &mut e.right);
                }
                CONTAINS.udf().into()
            }
            Minus if !left.is_string() || e.left.as_literal().is_some() => {
                return Ok(PlannerResult::Original(e));
            }
            Minus if right.is_integer() => DELETE_AT.udf().into(),
            Minus if right.is_nested() => DELETE.udf().into(),
            Minus if right.is_string() => {
                e.right = when(e.right.clone().is_not_null(), make_array(vec![e.right])).end()?;
                DELETE.udf().into()
            }
            _ => return Ok(PlannerResult::Original(e)),
        };
        Ok(PlannerResult::Planned(function.call(vec![e.left, e.right])))
    }
}
