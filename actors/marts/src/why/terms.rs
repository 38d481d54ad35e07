//! Splits a formula into its largest terms whose value is a sum over rows.

use bigdecimal::{BigDecimal, One as _, Signed as _};
use lakewright_metrics::{Aggregate, Formula, Operator, Part};

/// What one line of an explanation represents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Unit {
    /// A row of the model.
    Row,
    /// A balance, whose row differs from one step to the next.
    Balance,
    /// A distinct value of this expression.
    Value(String),
    /// A row of a minimum, maximum or percentile, which has no share of the change.
    Sample,
}

/// A weighted sum of aggregates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Term {
    pub(super) unit: Unit,
    pub(super) parts: Vec<(BigDecimal, Part)>,
}

impl Term {
    fn of(part: Part) -> Self {
        let unit = match (part.aggregate, &part.argument) {
            (Aggregate::Min | Aggregate::Max | Aggregate::Median | Aggregate::Percentile(_), _) => {
                Unit::Sample
            }
            (_, Some(argument)) if part.distinct => Unit::Value(argument.clone()),
            _ if part.timing.at.is_some() => Unit::Balance,
            _ => Unit::Row,
        };
        Self { unit, parts: vec![(BigDecimal::one(), part)] }
    }

    /// Returns the model whose rows the term reads, unless that is the metric's own.
    pub(super) fn model(&self) -> Option<&str> {
        self.parts.first()?.1.model.as_deref()
    }

    fn times(mut self, factor: &BigDecimal) -> Self {
        for (weight, _) in &mut self.parts {
            *weight = &*weight * factor;
        }
        self
    }

    /// Formats the term as an expression.
    pub(super) fn expression(&self) -> String {
        let terms = self.parts.iter().map(|(weight, part)| {
            let sign = if weight.is_negative() { '-' } else { '+' };
            match weight.abs().is_one() {
                true => format!("{sign} {part}"),
                false => format!("{sign} {} * {part}", weight.abs().to_plain_string()),
            }
        });
        terms.collect::<Vec<_>>().join(" ").trim_start_matches("+ ").to_owned()
    }
}

/// Returns the distinct terms of a formula. An average has two: its sum and its count.
pub(super) fn terms(formula: &Formula) -> Vec<Term> {
    match (linear(formula), formula) {
        (Some(term), _) => vec![term],
        (None, Formula::Part(part)) if part.aggregate == Aggregate::Avg => {
            let of = |aggregate| Term::of(Part { aggregate, ..part.clone() });
            vec![of(Aggregate::Sum), of(Aggregate::Count)]
        }
        (None, Formula::Part(part)) => vec![Term::of(part.clone())],
        (None, _) => {
            let mut all = Vec::new();
            for term in formula.operands().into_iter().flat_map(terms) {
                if !all.contains(&term) {
                    all.push(term);
                }
            }
            all
        }
    }
}

fn constant(formula: &Formula) -> Option<BigDecimal> {
    let Formula::Number(text) = formula else { return None };
    text.parse().ok()
}

/// Returns the formula as one term, without any constant summand.
fn linear(formula: &Formula) -> Option<Term> {
    let (left, operator, right) = match formula {
        Formula::Part(part) if matches!(part.aggregate, Aggregate::Sum | Aggregate::Count) => {
            return Some(Term::of(part.clone()));
        }
        Formula::Binary(left, operator, right) => (left, *operator, right),
        Formula::Call(_, operands) if formula.is_sum() => return linear(operands.first()?),
        _ => return None,
    };
    let sign = BigDecimal::from(if operator == Operator::Subtract { -1 } else { 1 });
    match (constant(left), operator, constant(right)) {
        (Some(factor), Operator::Multiply, _) => Some(linear(right)?.times(&factor)),
        (_, Operator::Multiply, Some(factor)) => Some(linear(left)?.times(&factor)),
        (_, Operator::Divide, Some(divisor)) if divisor.is_positive() => {
            let factor = BigDecimal::one() / &divisor;
            linear(left).filter(|_| (&factor * &divisor).is_one()).map(|term| term.times(&factor))
        }
        (_, Operator::Multiply | Operator::Divide, _) => None,
        (Some(_), ..) => Some(linear(right)?.times(&sign)),
        (.., Some(_)) => linear(left),
        _ => {
            let mut left = linear(left)?;
            let right = linear(right)?.times(&sign);
            let is_alike = left.unit == right.unit && left.model() == right.model();
            left.parts.extend(right.parts);
            is_alike.then_some(left)
        }
    }
}
