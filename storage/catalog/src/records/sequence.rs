//! The counter of a SQL sequence, and the arithmetic of its values.

use serde::{Deserialize, Serialize};

/// The state of a sequence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SequencePosition {
    /// The last value that was taken, or the first one to take.
    pub value: i64,
    /// Whether `value` was taken.
    pub is_called: bool,
}

/// How the values of a sequence follow each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SequenceRule {
    /// The difference between two values. It is not zero.
    pub increment: i64,
    /// The lowest value.
    pub min: i64,
    /// The highest value.
    pub max: i64,
    /// Whether the values start again at one limit after they have reached the other.
    pub cycles: bool,
}

/// Values that only one caller has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SequenceRange {
    /// The position before the first value.
    pub before: SequencePosition,
    /// The number of values.
    pub count: u64,
}

impl SequenceRule {
    /// Returns the first and the last limit in the direction of the increment.
    fn limits(&self) -> (i64, i64) {
        if self.increment > 0 { (self.min, self.max) } else { (self.max, self.min) }
    }

    /// Returns the value that follows a position, unless the sequence is exhausted.
    pub fn next(&self, position: SequencePosition) -> Option<i64> {
        let step = if position.is_called { self.increment } else { 0 };
        let next = position.value.checked_add(step);
        next.filter(|next| (self.min..=self.max).contains(next))
            .or_else(|| self.cycles.then(|| self.limits().0))
    }

    /// Moves a position by `count` values, or by as many as remain, and returns them.
    pub fn take(&self, position: &mut SequencePosition, count: u64) -> SequenceRange {
        let before = *position;
        let Some(mut first) = self.next(before).filter(|_| count > 0 && self.increment != 0) else {
            return SequenceRange { before, count: 0 };
        };
        let (start, end) = self.limits();
        let increment = i128::from(self.increment);
        let room = |from: i64| ((i128::from(end) - i128::from(from)) / increment + 1).max(1);
        let count = if self.cycles { i128::from(count) } else { room(first).min(count.into()) };
        let mut steps = count - 1;
        if count > room(first) {
            steps = (steps - room(first)) % room(start);
            first = start;
        }
        let value = i64::try_from(i128::from(first) + steps * increment).unwrap_or(end);
        *position = SequencePosition { value, is_called: true };
        SequenceRange { before, count: u64::try_from(count).unwrap_or_default() }
    }
}
