//! Writes the change of a formula as a weighted sum of the changes of its parts. With 0 and 1 for
//! the two periods, these rules are exact:
//!
//! ```text
//! Δ(a × b) = Δa × b1 + Δb × a0
//! Δ(a / b) = (Δa − Δb × a0 / b0) / b1
//! ```

use bigdecimal::{BigDecimal, One as _, Signed as _, Zero as _};
use lakewright_metrics::{Aggregate, Formula, Function, Operator, Part};

/// Returns the formula over sums and counts only, or the aggregate that prevents it.
pub(super) fn over_sums(formula: &Formula) -> Result<Formula, Aggregate> {
    Ok(match formula {
        Formula::Part(part) if part.aggregate == Aggregate::Avg => {
            let of = |aggregate| Box::new(Formula::Part(Part { aggregate, ..part.clone() }));
            Formula::Binary(of(Aggregate::Sum), Operator::Divide, of(Aggregate::Count))
        }
        Formula::Part(part) if !matches!(part.aggregate, Aggregate::Sum | Aggregate::Count) => {
            return Err(part.aggregate);
        }
        Formula::Number(_) | Formula::Part(_) => formula.clone(),
        Formula::Binary(left, operator, right) => {
            Formula::Binary(Box::new(over_sums(left)?), *operator, Box::new(over_sums(right)?))
        }
        Formula::Call(function, operands) => {
            Formula::Call(*function, operands.iter().map(over_sums).collect::<Result<_, _>>()?)
        }
    })
}

/// A formula's value in both periods, and the weight of each part in its change.
pub(super) struct Weighted {
    values: [BigDecimal; 2],
    pub(super) weights: Vec<BigDecimal>,
}

/// Weighs `parts` by their `totals` in both periods. Returns `None` after a division by zero.
pub(super) fn weigh(
    formula: &Formula,
    parts: &[&Part],
    totals: &[Vec<BigDecimal>; 2],
) -> Option<Weighted> {
    let mut weights = vec![BigDecimal::zero(); parts.len()];
    let mut operands = formula.operands().into_iter().map(|operand| weigh(operand, parts, totals));
    let by_value = |a: &Weighted, b: &Weighted| a.values[1].cmp(&b.values[1]);
    match formula {
        Formula::Number(text) => {
            Some(Weighted { values: [text.parse().ok()?, text.parse().ok()?], weights })
        }
        Formula::Part(part) => {
            let at = parts.iter().position(|listed_part| *listed_part == part)?;
            weights[at] = BigDecimal::one();
            Some(Weighted { values: totals.each_ref().map(|of| of[at].clone()), weights })
        }
        Formula::Binary(_, operator, _) => {
            combine(&operands.next()??, *operator, &operands.next()??)
        }
        // A function follows one operand. What else it changes remains unattributed.
        Formula::Call(Function::Least, _) => operands.flatten().min_by(by_value),
        Formula::Call(Function::Greatest, _) => operands.flatten().max_by(by_value),
        Formula::Call(Function::Abs, _) => {
            let inner = operands.next()??;
            let sign = BigDecimal::from(if (&inner.values[0] + &inner.values[1]).is_negative() {
                -1
            } else {
                1
            });
            combine(&inner, Operator::Multiply, &Weighted { values: [sign.clone(), sign], weights })
        }
        Formula::Call(Function::Coalesce | Function::NullIf | Function::Round, _) => {
            operands.next()?
        }
    }
}

fn combine(a: &Weighted, operator: Operator, b: &Weighted) -> Option<Weighted> {
    let [a0, a1] = &a.values;
    let [b0, b1] = &b.values;
    let one = BigDecimal::one();
    let (values, of_a, of_b) = match operator {
        Operator::Add => ([a0 + b0, a1 + b1], one.clone(), one),
        Operator::Subtract => ([a0 - b0, a1 - b1], one.clone(), -one),
        Operator::Multiply => ([a0 * b0, a1 * b1], b1.clone(), a0.clone()),
        Operator::Divide if b0.is_zero() || b1.is_zero() => return None,
        Operator::Divide => ([a0 / b0, a1 / b1], one / b1, -(a0 / b0) / b1),
    };
    let weights = a.weights.iter().zip(&b.weights).map(|(a, b)| a * &of_a + b * &of_b).collect();
    Some(Weighted { values, weights })
}
