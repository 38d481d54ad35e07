//! Replaces the parameters of a syntax tree with their values. This precedes every rewrite, so a
//! value means what the same constant means.

use std::ops::ControlFlow;
use std::sync::Arc;

use datafusion::error::Result as DfResult;
use datafusion::sql::sqlparser::ast::{
    self, ArrayElemTypeDef, DataType, Distinct, ExactNumberInfo, Expr, Function, GroupByExpr,
    Interval, NamedWindowExpr, OrderByKind, Query, Select, ValueWithSpan, VisitorMut,
    WindowFrameBound, WindowSpec, WindowType,
};
use lakewright_proto::{Error, invalid, reasons};

use super::parameters::{index_of, parameter_index};
use super::{constant, external};
use crate::functions::forms::arguments;
use crate::rewrite::limits;
use crate::rewrite::syntax::take_expr;
use crate::walk::{Walk, visit_expressions};

/// Maximum size of the values in one tree. Each occurrence of a parameter counts.
const MAX_BOUND_BYTES: usize = 8 << 20;
/// What a node counts towards that size, apart from its string.
const NODE_BYTES: usize = 16;

/// What takes the place of a parameter.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Value {
    /// The parameter stays.
    Unbound,
    /// The parameter stays, and replaces `ANY($1)` and `ALL($1)`. The planner then infers the type
    /// of the array's elements.
    Element,
    /// An expression.
    Constant(Expr),
    /// A decimal with its own scale, or an array of them. It also replaces a cast of the parameter
    /// to a plain `numeric`, which would give it a default scale.
    Numeric(Expr),
}

/// The values of a statement's parameters, in their order. Cheap to clone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Values(Arc<[Value]>);

impl FromIterator<Value> for Values {
    fn from_iter<I: IntoIterator<Item = Value>>(values: I) -> Self {
        Self(values.into_iter().collect())
    }
}

/// The size of the values that a tree has received.
#[derive(Default)]
pub(super) struct Budget(usize);

impl Values {
    /// Returns a null for each of so many parameters.
    pub fn nulls(count: usize) -> Self {
        std::iter::repeat_n(Value::Constant(constant::null()), count).collect()
    }

    /// Returns whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the expression of a parameter that is bound.
    pub fn get(&self, index: usize) -> Option<&Expr> {
        match self.0.get(index)? {
            Value::Constant(expr) | Value::Numeric(expr) => Some(expr),
            Value::Unbound | Value::Element => None,
        }
    }

    /// Returns the value that replaces a whole expression.
    pub fn resolve(&self, expr: &Expr) -> Option<&Expr> {
        self.get(parameter_index(expr).or_else(|| self.absorbing(expr))?)
    }

    /// Returns the index of a decimal parameter, if the expression casts it to a plain `numeric`.
    fn absorbing(&self, expr: &Expr) -> Option<usize> {
        let Expr::Cast { expr: operand, data_type, .. } = expr else { return None };
        let index = parameter_index(operand).filter(|_| is_plain_numeric(data_type))?;
        matches!(self.0.get(index)?, Value::Numeric(_)).then_some(index)
    }

    fn is_element(&self, expr: &Expr) -> bool {
        matches!(parameter_index(expr).and_then(|index| self.0.get(index)), Some(Value::Element))
    }

    pub(super) fn bind(&self, tree: &mut impl Walk, budget: &mut Budget) -> DfResult<()> {
        if self.is_empty() {
            return Ok(());
        }
        match tree.walk_mut(&mut Binder { values: self, budget, has_arrow_cast: false }) {
            ControlFlow::Continue(()) => Ok(()),
            ControlFlow::Break(error) => Err(external(error)),
        }
    }
}

fn is_plain_numeric(of: &DataType) -> bool {
    match of {
        DataType::Numeric(size) | DataType::Decimal(size) => *size == ExactNumberInfo::None,
        DataType::Array(ArrayElemTypeDef::SquareBracket(element, _)) => is_plain_numeric(element),
        _ => false,
    }
}

fn string_in(expr: &Expr) -> Option<&str> {
    let Expr::Value(literal) = expr else { return None };
    match &literal.value {
        ast::Value::SingleQuotedString(text) | ast::Value::HexStringLiteral(text) => Some(text),
        _ => None,
    }
}

/// Prepares the surroundings of a parameter on the way down, and replaces it on the way up. A value
/// is therefore never searched for parameters.
struct Binder<'a> {
    values: &'a Values,
    budget: &'a mut Budget,
    /// Whether a string may be a type, which is parsed recursively.
    has_arrow_cast: bool,
}

impl Binder<'_> {
    /// Applies the limits of a statement to one occurrence of a value.
    fn admit(&mut self, value: &Expr) -> ControlFlow<Error> {
        visit_expressions(value, |node| {
            let text = string_in(node).unwrap_or_default();
            self.budget.0 += NODE_BYTES + text.len();
            if self.budget.0 > MAX_BOUND_BYTES {
                let message =
                    format!("the values of the parameters exceed {MAX_BOUND_BYTES} bytes");
                return ControlFlow::Break(invalid(message).because(reasons::STATEMENT_LIMIT, &[]));
            }
            match self.has_arrow_cast.then(|| limits::check_type_name(text)) {
                Some(Err(error)) => ControlFlow::Break(error),
                _ => ControlFlow::Continue(()),
            }
        })
    }

    /// Keeps an integer from being read as the position of a sort or grouping key.
    fn protect_key(&self, key: &mut Expr) {
        match key {
            Expr::Nested(inner) => self.protect_key(inner),
            Expr::Tuple(keys) => keys.iter_mut().for_each(|key| self.protect_key(key)),
            Expr::Rollup(sets) | Expr::Cube(sets) | Expr::GroupingSets(sets) => {
                sets.iter_mut().flatten().for_each(|key| self.protect_key(key));
            }
            _ if self.values.resolve(key).and_then(constant::as_integer).is_some() => {
                *key = constant::cast(take_expr(key), constant::BIGINT);
            }
            _ => {}
        }
    }

    /// Also makes a string an interval where it bounds the frame, as the parser does.
    fn prepare_window(&self, window: &mut WindowSpec) {
        let order = window.order_by.iter_mut().map(|key| &mut key.expr);
        window.partition_by.iter_mut().chain(order).for_each(|key| self.protect_key(key));
        let Some(frame) = &mut window.window_frame else { return };
        for bound in [Some(&mut frame.start_bound), frame.end_bound.as_mut()].into_iter().flatten()
        {
            let (WindowFrameBound::Preceding(Some(offset))
            | WindowFrameBound::Following(Some(offset))) = bound
            else {
                continue;
            };
            let text = match self.values.resolve(offset) {
                Some(Expr::Cast { expr, .. }) => string_in(expr),
                value => value.and_then(string_in),
            };
            if let Some(text) = text {
                **offset = Expr::Interval(Interval {
                    value: Box::new(constant::text(text)),
                    leading_field: None,
                    leading_precision: None,
                    last_field: None,
                    fractional_seconds_precision: None,
                });
            }
        }
    }

    fn prepare_call(&mut self, call: &mut Function) {
        let name = call.name.0.last().and_then(|part| part.as_ident());
        self.has_arrow_cast |= name.is_some_and(|name| limits::is_arrow_cast(&name.value));
        if let Some(WindowType::WindowSpec(window)) = &mut call.over {
            self.prepare_window(window);
        }
    }

    /// Removes `ANY` or `ALL` around an element.
    fn remove_quantifier(&self, expr: &mut Expr) {
        match expr {
            Expr::AnyOp { left, compare_op, right, .. }
            | Expr::AllOp { left, compare_op, right }
                if self.values.is_element(right) =>
            {
                *expr = Expr::BinaryOp {
                    left: Box::new(take_expr(left)),
                    op: compare_op.clone(),
                    right: Box::new(take_expr(right)),
                };
            }
            Expr::Like { any, pattern, .. } | Expr::ILike { any, pattern, .. } => {
                // The parser reads `ALL($1)` as a call.
                let operand = match pattern.as_mut() {
                    Expr::Nested(inner) => Some(inner.as_mut()),
                    Expr::Function(call) if is_quantifier(call) => {
                        arguments(call).and_then(|all| all.into_iter().next())
                    }
                    _ => None,
                };
                if let Some(element) = operand.filter(|operand| self.values.is_element(operand)) {
                    **pattern = take_expr(element);
                    *any = false;
                }
            }
            _ => {}
        }
    }
}

fn is_quantifier(call: &Function) -> bool {
    ["all", "any", "some"].contains(&call.name.to_string().to_ascii_lowercase().as_str())
}

impl VisitorMut for Binder<'_> {
    type Break = Error;

    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<Error> {
        if let Some(OrderByKind::Expressions(keys)) = query.order_by.as_mut().map(|by| &mut by.kind)
        {
            keys.iter_mut().for_each(|key| self.protect_key(&mut key.expr));
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<Error> {
        if let GroupByExpr::Expressions(keys, _) = &mut select.group_by {
            keys.iter_mut().for_each(|key| self.protect_key(key));
        }
        if let Some(Distinct::On(keys)) = &mut select.distinct {
            keys.iter_mut().for_each(|key| self.protect_key(key));
        }
        for definition in &mut select.named_window {
            if let NamedWindowExpr::WindowSpec(window) = &mut definition.1 {
                self.prepare_window(window);
            }
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<Error> {
        if let Some(index) = self.values.absorbing(expr) {
            *expr = constant::parameter(index);
        }
        if let Expr::Function(call) = expr {
            self.prepare_call(call);
        }
        self.remove_quantifier(expr);
        ControlFlow::Continue(())
    }

    /// Some places, such as `ESCAPE`, take a literal but no expression.
    fn post_visit_value(&mut self, literal: &mut ValueWithSpan) -> ControlFlow<Error> {
        let values = self.values;
        let ast::Value::Placeholder(name) = &literal.value else {
            return ControlFlow::Continue(());
        };
        if let Some(bound @ Expr::Value(value)) = index_of(name).and_then(|at| values.get(at)) {
            self.admit(bound)?;
            literal.value = value.value.clone();
        }
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<Error> {
        let values = self.values;
        if let Some(bound) = parameter_index(expr).and_then(|index| values.get(index)) {
            self.admit(bound)?;
            *expr = bound.clone();
        }
        ControlFlow::Continue(())
    }
}
