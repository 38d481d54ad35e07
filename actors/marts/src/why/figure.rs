//! The value of a metric, and when two values are equal.

use bigdecimal::BigDecimal;

/// The relative error allowed for floats, whose sums depend on the order of the rows.
const TOLERANCE: f64 = 1e-12;

/// The value of a metric.
#[derive(Clone, Debug, Default)]
pub(crate) struct Figure {
    pub(crate) value: Option<String>,
    pub(crate) is_float: bool,
}

impl Figure {
    /// Compares numbers by value, because a wider column changes their text.
    pub(crate) fn equals(&self, other: Option<&str>) -> bool {
        let (Some(a), Some(b)) = (self.value.as_deref(), other) else {
            return self.value.as_deref() == other;
        };
        let floats = a.parse::<f64>().ok().zip(b.parse::<f64>().ok()).filter(|_| self.is_float);
        a == b
            || floats
                .is_some_and(|(a, b)| (a - b).abs() <= TOLERANCE * a.abs().min(b.abs()).max(1.0))
            || a.parse::<BigDecimal>().is_ok_and(|a| b.parse::<BigDecimal>().is_ok_and(|b| a == b))
    }
}
