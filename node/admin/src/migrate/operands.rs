//! Rewrites the operations whose meaning has changed for operands of certain types.
//!
//! ```text
//! Before: WHERE cost / clicks > 2, sum(won::int) / count(*), extract(year FROM day) / 10
//! After:  WHERE cost / nullif(clicks, 0) > 2, sum(won::int) * 1.0 / count(*),
//!         CAST(extract(year FROM day) AS BIGINT) / 10
//! ```

use std::ops::ControlFlow;

use arrow_schema::DataType as Held;
use datafusion::sql::sqlparser::ast::{
    BinaryOperator as Operator, DataType, Expr, JoinConstraint, Query, Select, TableFactor, Value,
    Visitor, VisitorMut,
};
use lakewright_sql::walk::{Walk, visit_expressions};

use super::syntax::{call, constraint, string, wrap};
use super::types::{Type, Types};

/// Gives a zone that is only an offset the sign of POSIX.
const POSIX_ZONE: &str = r"regexp_replace(regexp_replace($1, '^\+', 'UTC-'), '^-', 'UTC+')";

const NESTED_ADVICE: &str =
    "unnest returns the elements of all dimensions of an array; use a subscript to get one level";
const LIST_TEXT_ADVICE: &str =
    "the text of an array is {1,2} instead of [1, 2]; use array_to_string to choose the format";
const TEXT_ADVICE: &str = "timestamps, intervals and floats are converted to the text that \
    PostgreSQL gives them; use to_char to choose the format";
const TYPE_NAME_ADVICE: &str =
    "pg_typeof returns the names of the types of PostgreSQL; check what its result is used for";

/// Where a quotient such as `extract(year FROM day) / 10` was truncated.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Truncation {
    #[default]
    Never,
    /// In the expressions whose result is an integer.
    InIntegers,
    Always,
}

/// How an earlier release evaluated a text.
#[derive(Clone, Copy, Default)]
pub(super) struct Rules {
    /// A decimal or float divided by zero was null in a condition.
    pub tolerates_zero: bool,
    /// The query reads a `real` of Silver, which had the value that it displays.
    pub has_real: bool,
    /// Dates and arrays followed PostgreSQL, as in a dbt model.
    pub is_model: bool,
    /// Numbers and text followed the rules of the releases before 0.4.
    pub is_before_0_4: bool,
    /// Where the division of integers followed those rules.
    pub truncation: Truncation,
    /// A sum of integers kept its fraction when divided, as it still does in a pack.
    pub keeps_fractions: bool,
    /// Timestamps, intervals and floats became Arrow's text, as in release 0.1.
    pub has_arrow_text: bool,
}

/// Rewrites a query, or says what to change. `types` has the operands that are [`of_interest`], and
/// `quotients` the divisions.
pub(super) fn rewrite(
    query: &mut Query,
    rules: Rules,
    types: &Types,
    quotients: &Types,
) -> Result<(), &'static str> {
    let mut guarded = Guarded(Vec::new());
    if rules.tolerates_zero {
        let _ = query.walk(&mut guarded);
    }
    match query.walk_mut(&mut Rewrite { rules, types, quotients, guarded: guarded.0 }) {
        ControlFlow::Break(advice) => Err(advice),
        ControlFlow::Continue(()) => Ok(()),
    }
}

/// Returns whether an expression is a quotient or a remainder.
pub(super) fn is_division(expr: &Expr) -> bool {
    matches!(expr, Expr::BinaryOp { op: Operator::Divide | Operator::Modulo, .. })
        || matches!(expr, Expr::Function(call) if call.name.to_string().eq_ignore_ascii_case("mod"))
}

/// Returns the operands of an expression whose types [`rewrite`] needs.
pub(super) fn of_interest(expr: &mut Expr, rules: Rules) -> Vec<&mut Expr> {
    let is_old = rules.is_before_0_4;
    let mut operands: Vec<&mut Expr> = match expr {
        Expr::BinaryOp { left, op, right } => {
            let divides = is_old && *op == Operator::Divide;
            let subtracts = *op == Operator::Minus && !is_constant(right) && !rules.is_model;
            let mut both = vec![left.as_mut(), right.as_mut()];
            both.retain(|operand| {
                divides
                    || subtracts && is_shifted(operand)
                    || computes(op) && may_be_real(operand, rules)
            });
            both
        }
        Expr::Between { expr: value, low, high, .. } => {
            let mut all = vec![value.as_mut(), low.as_mut(), high.as_mut()];
            all.retain(|operand| may_be_real(operand, rules));
            all
        }
        Expr::Cast { expr: value, data_type, .. } => {
            let is_converted = is_integer(data_type) || is_text(data_type) || is_double(data_type);
            let matters =
                is_old && is_converted || is_double(data_type) && may_be_real(value, rules);
            Vec::from_iter(matters.then_some(value.as_mut()))
        }
        Expr::AtTimeZone { time_zone, .. } => vec![time_zone.as_mut()],
        Expr::Function(_) => match call(expr) {
            Some((name, args)) if name == "timezone" => args.into_iter().take(1).collect(),
            Some((name, args)) if name == "unnest" => args,
            Some((name, args)) if is_old && depends_on_types(&name) => args,
            _ => Vec::new(),
        },
        _ => Vec::new(),
    };
    operands.retain(|operand| !is_constant(operand) || is_old && has_fraction(operand));
    operands
}

fn depends_on_types(function: &str) -> bool {
    matches!(function, "round" | "concat" | "concat_ws" | "array_to_string")
}

fn computes(op: &Operator) -> bool {
    use Operator::{Divide, Eq, Gt, GtEq, Lt, LtEq, Minus, Modulo, Multiply, NotEq, Plus};
    matches!(op, Divide | Eq | Gt | GtEq | Lt | LtEq | Minus | Modulo | Multiply | NotEq | Plus)
}

fn is_constant(expr: &Expr) -> bool {
    matches!(expr, Expr::Value(_) | Expr::Interval(_))
}

fn number(expr: &Expr) -> Option<f64> {
    let Expr::Value(constant) = expr else { return None };
    let Value::Number(digits, _) = &constant.value else { return None };
    digits.parse().ok()
}

fn has_fraction(expr: &Expr) -> bool {
    number(expr).is_some() && expr.to_string().contains(['.', 'e', 'E'])
}

fn may_be_real(expr: &Expr, rules: Rules) -> bool {
    match expr {
        Expr::Nested(inner) => may_be_real(inner, rules),
        Expr::Identifier(_)
        | Expr::CompoundIdentifier(_)
        | Expr::Case { .. }
        | Expr::Function(_)
        | Expr::Subquery(_) => rules.has_real,
        _ => false,
    }
}

/// Returns whether an expression adds or subtracts an interval.
fn is_shifted(expr: &Expr) -> bool {
    match expr {
        Expr::Nested(inner) => is_shifted(inner),
        Expr::BinaryOp { op: Operator::Plus | Operator::Minus, right, .. } => {
            matches!(**right, Expr::Interval(_))
        }
        _ => false,
    }
}

fn is_integer(of: &DataType) -> bool {
    use DataType::{BigInt, Int, Int2, Int4, Int8, Integer, SmallInt};
    matches!(of, BigInt(_) | Int(_) | Int2(_) | Int4(_) | Int8(_) | Integer(_) | SmallInt(_))
}

fn is_text(of: &DataType) -> bool {
    use DataType::{Char, Character, CharacterVarying, Text, Varchar};
    matches!(of, Char(_) | Character(_) | CharacterVarying(_) | Text | Varchar(_))
        || matches!(of, DataType::String(_))
}

fn is_double(of: &DataType) -> bool {
    use DataType::{Double, DoublePrecision, Float, Float8};
    matches!(of, Double(_) | DoublePrecision | Float(_) | Float8)
}

fn element(of: &Type) -> Option<&Held> {
    match &of.declared {
        Held::List(element) | Held::LargeList(element) => Some(element.data_type()),
        _ => None,
    }
}

fn tolerate_zero(divisor: &mut Expr) {
    let is_checked = number(divisor).is_some_and(|value| value != 0.0)
        || call(divisor).is_some_and(|(name, args)| {
            name == "nullif" && args.last().and_then(|last| number(last)) == Some(0.0)
        });
    if !is_checked {
        wrap(divisor, "nullif($1, 0)");
    }
}

/// Collects the divisions in conditions.
struct Guarded(Vec<Expr>);

impl Guarded {
    fn add(&mut self, condition: &impl Walk) {
        let _: ControlFlow<()> = visit_expressions(condition, |expr| {
            if is_division(expr) && !self.0.contains(expr) {
                self.0.push(expr.clone());
            }
            ControlFlow::Continue(())
        });
    }
}

impl Visitor for Guarded {
    type Break = ();

    fn pre_visit_query(&mut self, query: &Query) -> ControlFlow<()> {
        if query.body.as_select().is_some_and(|select| select.selection.is_some()) {
            self.add(&query.with);
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_select(&mut self, select: &Select) -> ControlFlow<()> {
        // The optimizer moves the expressions of a subquery into the condition that reads them.
        if select.selection.is_some() {
            self.add(&select.from);
        }
        for condition in [&select.selection, &select.having, &select.qualify] {
            self.add(condition);
        }
        for join in select.from.iter().flat_map(|from| &from.joins) {
            if let Some(JoinConstraint::On(condition)) = constraint(&join.join_operator) {
                self.add(condition);
            }
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &Expr) -> ControlFlow<()> {
        match expr {
            Expr::BinaryOp { op: Operator::And | Operator::Or, .. } => self.add(expr),
            Expr::Function(function) if function.filter.is_some() => self.add(expr),
            _ => {}
        }
        ControlFlow::Continue(())
    }
}

/// Visits an expression before its operands, whose types are known by their original text.
struct Rewrite<'a> {
    rules: Rules,
    types: &'a Types,
    quotients: &'a Types,
    /// Each is rewritten wherever it occurs, so that it still matches a `GROUP BY` clause.
    guarded: Vec<Expr>,
}

type Outcome = ControlFlow<&'static str>;

impl VisitorMut for Rewrite<'_> {
    type Break = &'static str;

    fn pre_visit_table_factor(&mut self, factor: &mut TableFactor) -> Outcome {
        match factor {
            TableFactor::UNNEST { array_exprs, .. } => {
                array_exprs.iter().try_for_each(|list| self.require_flat(list))
            }
            _ => ControlFlow::Continue(()),
        }
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> Outcome {
        if matches!(expr, Expr::BinaryOp { .. }) && is_division(expr) {
            self.division(expr);
            return ControlFlow::Continue(());
        }
        match expr {
            Expr::BinaryOp { left, op, right } if computes(op) => {
                for operand in [left.as_mut(), right.as_mut()] {
                    let is_date = self.types.is(operand, |of| of.declared == Held::Date32);
                    if *op == Operator::Minus && is_date && is_shifted(operand) {
                        wrap(operand, "CAST($1 AS DATE)");
                    }
                    self.keep_real(operand);
                }
            }
            Expr::Between { expr: value, low, high, .. } => {
                for operand in [value.as_mut(), low.as_mut(), high.as_mut()] {
                    self.keep_real(operand);
                }
            }
            Expr::Cast { expr: value, data_type, .. } => return self.cast(value, data_type),
            Expr::AtTimeZone { time_zone, .. } => self.keep_offset(time_zone),
            Expr::Function(_) => return self.function(expr),
            _ => {}
        }
        ControlFlow::Continue(())
    }
}

impl Rewrite<'_> {
    fn is_float(&self, expr: &Expr) -> bool {
        self.types.is(expr, |of| of.declared.is_floating())
    }

    fn is_integer(&self, expr: &Expr) -> bool {
        number(expr).is_some() && !has_fraction(expr)
            || self.types.is(expr, |of| of.declared.is_integer())
    }

    fn keep_real(&self, operand: &mut Expr) {
        if may_be_real(operand, self.rules) && self.types.is(operand, |of| of.is_real) {
            wrap(operand, "CAST(CAST($1 AS TEXT) AS DOUBLE PRECISION)");
        }
    }

    /// A computed zone can be an offset such as `+02:00`, which was east of Greenwich.
    fn keep_offset(&self, zone: &mut Expr) {
        let is_converted = call(zone).is_some_and(|(name, args)| {
            name == "regexp_replace" && args.last().and_then(|last| string(last)) == Some("UTC+")
        });
        let is_interval = is_constant(zone) || self.types.is(zone, |of| !of.declared.is_string());
        if !is_converted && !is_interval && string(zone).is_none() {
            wrap(zone, POSIX_ZONE);
        }
    }

    fn require_flat(&self, list: &Expr) -> Outcome {
        match self.types.is(list, |of| {
            element(of).is_some_and(|element_type| matches!(element_type, Held::List(_)))
        }) {
            true if !self.rules.is_model => ControlFlow::Break(NESTED_ADVICE),
            _ => ControlFlow::Continue(()),
        }
    }

    /// Integers have always failed for a zero divisor.
    fn is_guarded(&self, division: &Expr) -> bool {
        self.guarded.contains(division)
            && !self.quotients.is(division, |of| of.declared.is_integer())
    }

    fn division(&self, expr: &mut Expr) {
        let is_whole = self.quotients.is(expr, |of| of.declared.is_integer());
        let is_fraction = self.quotients.is(expr, |of| of.declared.is_floating());
        let is_guarded = self.is_guarded(expr);
        let Expr::BinaryOp { left, op, right } = expr else { return };
        let is_quotient = *op == Operator::Divide;
        let is_truncated = self.rules.truncation != Truncation::Never && is_quotient && is_whole;
        let is_of_integers = is_quotient && self.is_integer(left) && self.is_integer(right);
        for operand in [left.as_mut(), right.as_mut()] {
            let is_cast =
                matches!(&*operand, Expr::Cast { data_type, .. } if is_integer(data_type));
            if is_truncated && !is_cast && !is_constant(operand) {
                wrap(operand, "CAST($1 AS BIGINT)");
            }
            self.keep_real(operand);
        }
        if self.rules.keeps_fractions && is_of_integers && is_fraction {
            wrap(left, "$1 * 1.0");
        }
        if is_guarded {
            tolerate_zero(right);
        }
    }

    fn cast(&self, value: &mut Expr, to: &mut DataType) -> Outcome {
        if is_double(to) {
            self.keep_real(value);
        }
        if !self.rules.is_before_0_4 {
            return ControlFlow::Continue(());
        }
        if *to == DataType::JSONB {
            *to = DataType::JSON;
        } else if is_integer(to) && self.is_float(value) && !self.asks_for_even_ties(value) {
            wrap(value, "CAST($1 AS NUMERIC)");
        } else if is_text(to) && self.types.is(value, |of| element(of).is_some()) {
            return ControlFlow::Break(LIST_TEXT_ADVICE);
        } else if is_text(to) {
            return self.require_same_text(value);
        }
        ControlFlow::Continue(())
    }

    /// `x::double::int` was the documented way to round ties to even.
    fn asks_for_even_ties(&self, value: &Expr) -> bool {
        let search = visit_expressions(value, |part| match part {
            Expr::Cast { expr, data_type, .. } if is_double(data_type) && self.is_float(expr) => {
                ControlFlow::Break(())
            }
            _ => ControlFlow::Continue(()),
        });
        search.is_break()
    }

    fn require_same_text(&self, value: &Expr) -> Outcome {
        let differs = |of: &Type| {
            of.declared.is_floating()
                || matches!(
                    of.declared,
                    Held::Timestamp(..) | Held::Duration(_) | Held::Interval(_)
                )
        };
        match self.rules.has_arrow_text && self.types.is(value, differs) {
            true => ControlFlow::Break(TEXT_ADVICE),
            false => ControlFlow::Continue(()),
        }
    }

    fn function(&self, expr: &mut Expr) -> Outcome {
        let is_guarded = self.is_guarded(expr);
        let Some((name, mut args)) = call(expr) else { return ControlFlow::Continue(()) };
        match (name.as_str(), args.as_mut_slice()) {
            ("timezone", [zone, _]) | ("date_trunc", [_, _, zone]) => self.keep_offset(zone),
            ("mod", [_, divisor]) if is_guarded => tolerate_zero(divisor),
            ("unnest", [list]) => return self.require_flat(list),
            _ if !self.rules.is_before_0_4 => {}
            ("pg_typeof", _) => return ControlFlow::Break(TYPE_NAME_ADVICE),
            // A numeric rounds ties away from zero, as floats did.
            ("round", [value]) if self.is_float(value) => {
                wrap(value, "CAST($1 AS NUMERIC)");
                wrap(expr, "CAST($1 AS DOUBLE PRECISION)");
            }
            ("array_to_string", [list, ..])
                if self.types.is(list, |of| element(of) == Some(&Held::Boolean)) =>
            {
                wrap(list, "CAST($1 AS TEXT[])");
            }
            ("concat" | "concat_ws", values) => {
                for value in values {
                    self.require_same_text(value)?;
                    let is_boolean = matches!(&**value, Expr::Value(literal) if matches!(literal.value, Value::Boolean(_)));
                    if is_boolean || self.types.is(value, |of| of.declared == Held::Boolean) {
                        wrap(value, "CAST($1 AS TEXT)");
                    }
                }
            }
            _ => {}
        }
        ControlFlow::Continue(())
    }
}
