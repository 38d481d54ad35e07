//! Finds the strings that are JSON in PostgreSQL, where they are embedded, joined and compared as
//! documents.
//!
//! ```text
//! Before: doc || '{"a": 1}'
//! After:  jsonb_concat(doc, '{"a": 1}')
//! ```

use std::collections::HashMap;

use arrow_schema::DataType;
use datafusion::common::ScalarValue;
use datafusion::common::tree_node::Transformed;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr::ScalarFunction;
use datafusion::logical_expr::utils::merge_schema;
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlan, Operator, lit};
use lakewright_proto::sql_type::SqlType;
use serde::de::IgnoredAny;

use super::expressions::{rewrite_expressions, string_literal};
use crate::declared;
use crate::functions::json::encode::{ENCODERS, Shape};
use crate::functions::json::operations::{CONCAT, SORT_KEY};
use crate::walk::columns::{Source, locate, sources};
use crate::walk::{Rewrite as _, RewritePlan as _};

/// Aggregate and window functions that return values of their first argument.
const SELECTING: [&str; 6] = ["array_agg", "first_value", "lag", "last_value", "lead", "nth_value"];
/// The functions whose result is `text` if the catalog lists their source as that.
const LIKE_SOURCE: [&str; 6] =
    ["json_at", "json_build_object", "json_element", "json_get_json", "json_in", "jsonb_in"];

/// Returns the default that marks a `jsonb` column whose stored schema says only that it is text.
pub fn unlisted_marker() -> Expr {
    lit("jsonb")
}

/// Returns `json` or `jsonb` for such a column.
pub fn type_of(plan: &LogicalPlan, at: usize) -> Option<&'static str> {
    let mut search = Search::default();
    match search.output(plan, at) {
        _ if !plan.schema().field(at).data_type().is_string() => None,
        _ if search.is_unlisted && !search.is_always_typed => None,
        Shape::Json => Some("json"),
        Shape::Jsonb => Some("jsonb"),
        _ => None,
    }
}

/// Rewrites the operations on JSON values. Subqueries must not be correlated.
pub(crate) fn resolve(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    let node = |mut plan: LogicalPlan| {
        let inputs: Vec<LogicalPlan> = plan.inputs().into_iter().cloned().collect();
        let inputs = Vec::from_iter(&inputs);
        let mut search = Search::default();
        if let LogicalPlan::Sort(sort) = &mut plan {
            sort.expr.iter_mut().for_each(|key| _ = search.order_by(&mut key.expr, &inputs));
        }
        rewrite_expressions(plan, |expr, _| {
            expr.rewrite_up(|mut expr| {
                let changed = search.rewrite(&mut expr, &inputs);
                Ok(Transformed::new_transformed(expr, changed))
            })
        })
    };
    Ok(plan.rewrite_all_up(node)?.data)
}

#[derive(Default)]
struct Search {
    known: HashMap<(*const LogicalPlan, usize), Shape>,
    /// Whether a function makes a document of the value, whatever its source.
    is_always_typed: bool,
    /// Whether the catalog lists a source of the value as `text`.
    is_unlisted: bool,
}

impl Search {
    fn rewrite(&mut self, expr: &mut Expr, inputs: &[&LogicalPlan]) -> bool {
        use Operator::{Eq, Gt, GtEq, Lt, LtEq, NotEq};
        match expr {
            Expr::ScalarFunction(call) if ENCODERS.iter().any(|f| f.name == call.name()) => {
                if matches!(call.args.last(), Some(Expr::Literal(ScalarValue::LargeBinary(_), _))) {
                    return false;
                }
                let shapes = self.row(call.args.iter(), inputs);
                call.args.push(lit(ScalarValue::LargeBinary(serde_json::to_vec(&shapes).ok())));
            }
            Expr::ScalarFunction(call)
                if call.name() == "||" && self.are_jsonb(&call.args, inputs) =>
            {
                let joined = call.args.drain(..).reduce(|a, b| CONCAT.udf().call(vec![a, b]));
                *expr = joined.unwrap_or_default();
            }
            Expr::BinaryExpr(e)
                if matches!(e.op, Eq | NotEq | Lt | LtEq | Gt | GtEq)
                    && self.are_jsonb([&*e.left, &*e.right], inputs) =>
            {
                [&mut *e.left, &mut *e.right].into_iter().for_each(use_sort_key);
            }
            Expr::InList(e) if self.are_jsonb([&*e.expr].into_iter().chain(&e.list), inputs) => {
                e.list.iter_mut().chain([&mut *e.expr]).for_each(use_sort_key);
            }
            Expr::WindowFunction(call) => {
                let keys = call.params.order_by.iter_mut();
                return keys.fold(false, |any, key| any | self.order_by(&mut key.expr, inputs));
            }
            _ => return false,
        }
        true
    }

    /// Replaces a `jsonb` value with its sort key. Returns whether it did.
    fn order_by(&mut self, key: &mut Expr, inputs: &[&LogicalPlan]) -> bool {
        let is_jsonb = self.are_jsonb([&*key], inputs);
        if is_jsonb {
            use_sort_key(key);
        }
        is_jsonb
    }

    /// Returns whether one operand is a `jsonb` and the others are too, or are JSON literals.
    fn are_jsonb<'a>(
        &mut self,
        operands: impl IntoIterator<Item = &'a Expr>,
        inputs: &[&LogicalPlan],
    ) -> bool {
        let is_valid = |text: &str| serde_json::from_str::<IgnoredAny>(text).is_ok();
        let mut typed =
            operands.into_iter().filter(|e| !string_literal(e).is_some_and(is_valid)).peekable();
        typed.peek().is_some()
            && typed.all(|e| {
                self.expression(e, inputs) == Shape::Jsonb
                    && e.get_type(&merge_schema(inputs))
                        .is_ok_and(|data_type| data_type.is_string())
            })
    }

    fn row<'a>(
        &mut self,
        fields: impl Iterator<Item = &'a Expr>,
        inputs: &[&LogicalPlan],
    ) -> Shape {
        Shape::Row(fields.map(|field| self.expression(field, inputs)).collect())
    }

    /// Returns the common shape of alternatives. A string that is not JSON makes them all text.
    fn common<'a>(
        &mut self,
        all: impl IntoIterator<Item = &'a Expr>,
        inputs: &[&LogicalPlan],
    ) -> Shape {
        let is_untyped = |e: &Expr| match string_literal(e) {
            Some(text) => serde_json::from_str::<IgnoredAny>(text).is_ok(),
            None => {
                e.as_literal().is_some()
                    || matches!(e, Expr::ScalarFunction(f) if f.args.is_empty())
            }
        };
        let typed = all.into_iter().filter(|e| !is_untyped(e));
        typed.map(|e| self.expression(e, inputs)).min().unwrap_or_default()
    }

    fn expression(&mut self, expr: &Expr, inputs: &[&LogicalPlan]) -> Shape {
        match expr {
            Expr::Column(column) => {
                locate(column, inputs).map(|(plan, at)| self.output(plan, at)).unwrap_or_default()
            }
            Expr::ScalarSubquery(query) => {
                // The rewrite can free a subquery, so its addresses must not be remembered.
                let saved = std::mem::take(&mut self.known);
                let shape = self.output(&query.subquery, 0);
                self.known = saved;
                shape
            }
            Expr::Alias(e) => self.expression(&e.expr, inputs),
            Expr::Case(case) => {
                let results = case.when_then_expr.iter().map(|(_, result)| &**result);
                self.common(results.chain(case.else_expr.as_deref()), inputs)
            }
            Expr::AggregateFunction(call) if SELECTING.contains(&call.func.name()) => {
                self.common(call.params.args.first(), inputs)
            }
            Expr::WindowFunction(call) if SELECTING.contains(&call.fun.name()) => {
                self.common(call.params.args.first(), inputs)
            }
            Expr::ScalarFunction(call) => self.call(call, inputs),
            _ => Shape::Plain,
        }
    }

    fn call(&mut self, call: &ScalarFunction, inputs: &[&LogicalPlan]) -> Shape {
        let name = call.name();
        let args = &call.args;
        let shape = match name {
            "struct" => return self.row(args.iter(), inputs),
            "named_struct" => return self.row(args.iter().skip(1).step_by(2), inputs),
            "array_append" | "array_concat" | "coalesce" | "make_array" => {
                return self.common(args, inputs);
            }
            "array_element" | "array_slice" | "nullif" | "only_row" => {
                return self.common(args.first(), inputs);
            }
            "json_element_list" | "json_value_list" if args.len() > 1 => return Shape::Plain,
            "json_at" | "json_element" | "json_element_list" | "json_get_json"
            | "json_value_list" => {
                self.common(args.first(), inputs).clamp(Shape::Json, Shape::Jsonb)
            }
            "||" if self.are_jsonb(args, inputs) => Shape::Jsonb,
            "jsonb_in" => {
                self.common(args, inputs);
                let is_built = matches!(args.first(), Some(Expr::ScalarFunction(f)) if f.name() == "json_build_object");
                self.is_always_typed |= is_built;
                Shape::Jsonb
            }
            "jsonb_concat" | "jsonb_delete" | "jsonb_delete_at" | "jsonb_delete_path"
            | "jsonb_insert" | "jsonb_set" => Shape::Jsonb,
            "json_in" | "json_object" | "json_strip_nulls" => Shape::Json,
            _ if ENCODERS.iter().any(|f| f.name == name) => {
                self.row(args.iter(), inputs);
                Shape::Json
            }
            _ => return Shape::Plain,
        };
        self.is_always_typed |= !LIKE_SOURCE.contains(&name);
        shape
    }

    fn output(&mut self, plan: &LogicalPlan, at: usize) -> Shape {
        let can_hold = |data_type: &DataType| data_type.is_string() || data_type.is_nested();
        let Some(field) = plan.schema().fields().get(at).filter(|f| can_hold(f.data_type())) else {
            return Shape::Plain;
        };
        if let LogicalPlan::TableScan(scan) = plan {
            return match declared::of_scan(scan, field.name()) {
                Some(SqlType::Jsonb) => Shape::Jsonb,
                Some(SqlType::Json) => Shape::Json,
                _ if field.name() == "_extra"
                    || scan.source.get_column_default(field.name()) == Some(&unlisted_marker()) =>
                {
                    self.is_unlisted = true;
                    Shape::Jsonb
                }
                _ => Shape::Plain,
            };
        }
        let key = (std::ptr::from_ref(plan), at);
        if let Some(shape) = self.known.get(&key) {
            return shape.clone();
        }
        let inputs = plan.inputs();
        let shapes = sources(plan, at).into_iter().map(|source| match source {
            Source::Computed(expr) => self.expression(expr, &inputs),
            Source::Input(input, at) => self.output(inputs[input], at),
            Source::Unnested(at) => self.output(inputs[0], at),
        });
        let shape = shapes.max().unwrap_or_default();
        self.known.insert(key, shape.clone());
        shape
    }
}

fn use_sort_key(value: &mut Expr) {
    *value = SORT_KEY.udf().call(vec![std::mem::take(value)]);
}
