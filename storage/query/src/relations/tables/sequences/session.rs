//! Takes and sets the values of sequences, and remembers those of a session.

use std::collections::VecDeque;
use std::sync::Arc;

use lakewright_catalog::command::SequenceStep;
use lakewright_catalog::records::{SequencePosition, SequenceRange};
use lakewright_proto::{Error, ErrorCode, reasons};
use parking_lot::Mutex;

use super::Sequence;
use crate::relations::scope::Scope;
use crate::relations::views::invalid;

/// The sequences that a session remembers. It forgets the one that it has not used for longest.
const MAX_REMEMBERED: usize = 1_000;

/// What a session's queries may do with sequences.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SequenceAccess {
    /// The session's values.
    pub values: SequenceValues,
    /// Whether the user may write through this client.
    pub may_write: bool,
    /// Whether the transaction is read-only.
    pub is_read_only: bool,
    /// The session's `search_path`, which the queries of a write do not otherwise have.
    pub search_path: Option<String>,
}

/// The values that a session has taken and reserved. Its clones share them.
#[derive(Clone, Debug, Default)]
pub struct SequenceValues(Arc<Mutex<Remembered>>);

/// They do not affect a plan.
impl PartialEq for SequenceValues {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for SequenceValues {}

#[derive(Debug, Default)]
struct Remembered {
    all: VecDeque<Taken>,
    /// The ID of the sequence from which the session last took a value.
    last: Option<String>,
}

#[derive(Debug)]
struct Taken {
    /// The definition under which the values were reserved.
    sequence: Sequence,
    current: i64,
    /// The number of reserved values that follow the current one.
    reserved: u64,
}

impl SequenceValues {
    /// Forgets all values, as `DISCARD SEQUENCES` does.
    pub fn clear(&self) {
        *self.0.lock() = Remembered::default();
    }

    /// Returns the result of `currval`.
    pub(crate) fn current(&self, id: &str) -> Option<i64> {
        self.0.lock().all.iter().find(|entry| entry.sequence.id == id).map(|entry| entry.current)
    }

    /// Returns the ID of the sequence that `lastval` reads.
    pub(crate) fn last(&self) -> Option<String> {
        self.0.lock().last.clone()
    }

    /// Removes and returns the reserved values, unless the sequence has been altered since.
    fn take_reserved(&self, sequence: &Sequence) -> Option<SequenceRange> {
        let mut remembered = self.0.lock();
        let entry = remembered.all.iter_mut().find(|entry| entry.sequence.id == sequence.id)?;
        let count = std::mem::take(&mut entry.reserved);
        let before = SequencePosition { value: entry.current, is_called: true };
        (entry.sequence == *sequence).then_some(SequenceRange { before, count })
    }

    fn remember(&self, sequence: &Sequence, current: i64, reserved: u64) {
        let all = &mut self.0.lock().all;
        all.retain(|entry| entry.sequence.id != sequence.id);
        all.push_back(Taken { sequence: sequence.clone(), current, reserved });
        if all.len() > MAX_REMEMBERED {
            all.pop_front();
        }
    }
}

impl Sequence {
    /// Takes the next values, with at most one command to the catalog.
    pub async fn take(&self, scope: &Scope, count: usize) -> Result<Vec<i64>, Error> {
        let session = &scope.session_settings.sequences.values;
        let mut values = Vec::with_capacity(count);
        let reserved = session.take_reserved(self).filter(|_| count > 0);
        let mut left = reserved.map_or(0, |range| self.fill(&mut values, count, range));
        if values.len() < count {
            let wanted = ((count - values.len()) as u64).max(self.cache.unsigned_abs());
            let range = self.counter.step(scope, SequenceStep::Take(self.rule, wanted)).await?;
            left = self.fill(&mut values, count, range);
        }
        if let Some(last) = values.last() {
            session.remember(self, *last, left);
            session.0.lock().last = Some(self.id.clone());
        }
        if values.len() == count {
            return Ok(values);
        }
        let (limit, value) = match self.rule.increment > 0 {
            true => ("maximum", self.rule.max),
            false => ("minimum", self.rule.min),
        };
        let message = format!("sequence {} has reached its {limit} value ({value})", self.name);
        Err(invalid(message).because(reasons::SEQUENCE_EXHAUSTED, &[]))
    }

    /// Appends values of a range until there are `count`. Returns the number that remain.
    fn fill(&self, values: &mut Vec<i64>, count: usize, mut range: SequenceRange) -> u64 {
        while values.len() < count && range.count > 0 {
            let Some(value) = self.rule.next(range.before) else { return 0 };
            values.push(value);
            range.before = SequencePosition { value, is_called: true };
            range.count -= 1;
        }
        range.count
    }

    /// Sets the position, as `setval` does.
    pub async fn set(&self, scope: &Scope, position: SequencePosition) -> Result<(), Error> {
        let min = self.rule.min;
        let max = self.rule.max;
        let value = position.value;
        if !(min..=max).contains(&value) {
            return Err(invalid(format!(
                "value {value} is out of range for sequence {} ({min} to {max})",
                self.name
            )));
        }
        self.counter.step(scope, SequenceStep::Set(position)).await?;
        let session = &scope.session_settings.sequences.values;
        session.take_reserved(self);
        if position.is_called {
            session.remember(self, value, 0);
        }
        Ok(())
    }
}

impl SequenceAccess {
    /// Fails unless a query may change a sequence. A temporary one belongs to the session.
    pub(crate) fn require_writable(&self, function: &str, is_temporary: bool) -> Result<(), Error> {
        if !self.may_write {
            let message = format!(
                "{function}() changes a sequence, which only a session that can write tables may do"
            );
            return Err(Error::new(ErrorCode::PermissionDenied, message));
        } else if self.is_read_only && !is_temporary {
            let message = format!("cannot call {function}() in a read-only transaction");
            return Err(invalid(message).because(reasons::READ_ONLY, &[]));
        }
        Ok(())
    }
}
