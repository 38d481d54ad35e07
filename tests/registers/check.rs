//! A linearizability checker for a single register.
//!
//! It uses Wing and Gong's search with Lowe's memoization of (completed operations, value). Writes
//! with an unknown outcome are pruned first: an unread write is dropped, and an observed write must
//! precede the end of its first read. This bounds concurrency and keeps the search fast.

use std::collections::{HashMap, HashSet};

/// An operation on the register.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// A write of a value.
    Write(u64),
    /// A read and its result.
    Read(u64),
}

/// An acknowledged operation or a write with an unknown outcome. Definite failures are excluded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operation {
    /// The read or write.
    pub action: Action,
    /// The request time.
    pub begun: u64,
    /// The response time, if there was a response.
    pub ended: Option<u64>,
}

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// A valid order exists.
    Linearizable,
    /// No valid order exists. Holds the operations around the first violation.
    Wrong(Vec<Operation>),
    /// The search took too many steps.
    Undecided,
}

/// The search limit. Real histories take a few steps per operation.
const STEPS: usize = 20_000_000;
/// The number of operations reported for a violation.
const SHOWN: usize = 24;

/// Checks the history of a register whose first value is `initial`.
pub fn check(history: &[Operation], initial: u64) -> Verdict {
    let operations = prune(history, initial);
    Search::new(&operations, initial).run()
}

/// Drops unacknowledged writes that were never read and bounds the end time of the rest.
fn prune(history: &[Operation], initial: u64) -> Vec<Operation> {
    let mut writers: HashMap<u64, usize> = HashMap::from([(initial, 1)]);
    let mut first_read: HashMap<u64, u64> = HashMap::new();
    for operation in history {
        match (operation.action, operation.ended) {
            (Action::Write(value), _) => *writers.entry(value).or_default() += 1,
            (Action::Read(value), Some(ended)) => {
                let first = first_read.entry(value).or_insert(ended);
                *first = ended.min(*first);
            }
            (Action::Read(_), None) => {}
        }
    }
    let kept = history.iter().filter_map(|operation| match (operation.action, operation.ended) {
        (_, Some(_)) => Some(*operation),
        (Action::Read(_), None) => None,
        (Action::Write(value), None) => {
            let read = *first_read.get(&value)?;
            // If two writes have the same value, the read could have seen either.
            Some(Operation {
                ended: (writers.get(&value) == Some(&1)).then_some(read),
                ..*operation
            })
        }
    });
    let mut kept: Vec<Operation> = kept.collect();
    kept.sort_by_key(|operation| operation.begun);
    kept
}

/// The start or end of an operation, as a node of a doubly linked list.
struct Event {
    operation: usize,
    is_end: bool,
    before: usize,
    after: usize,
}

struct Search<'a> {
    operations: &'a [Operation],
    /// The first and last events are sentinels.
    events: Vec<Event>,
    /// The start and end event of each operation.
    places: Vec<(usize, usize)>,
    value: u64,
    /// A bit for each operation that is done.
    done: Vec<u64>,
    /// All words of `done` before this one are full, and all from `high` on are empty.
    low: usize,
    high: usize,
    /// The linearized operations, each with the previous value.
    order: Vec<(usize, u64)>,
}

impl<'a> Search<'a> {
    fn new(operations: &'a [Operation], initial: u64) -> Self {
        // Starts sort before ends with the same time, so those operations overlap.
        let mut at: Vec<(u64, bool, usize)> = Vec::with_capacity(operations.len() * 2);
        for (i, operation) in operations.iter().enumerate() {
            at.push((operation.begun, false, i));
            at.push((operation.ended.unwrap_or(u64::MAX).max(operation.begun), true, i));
        }
        at.sort_unstable();
        let count = at.len();
        let mut events = vec![Event { operation: usize::MAX, is_end: false, before: 0, after: 1 }];
        let mut places = vec![(0, 0); operations.len()];
        for (i, (_, is_end, operation)) in at.into_iter().enumerate() {
            let place = i + 1;
            events.push(Event { operation, is_end, before: i, after: place + 1 });
            if is_end {
                places[operation].1 = place;
            } else {
                places[operation].0 = place;
            }
        }
        events.push(Event { operation: usize::MAX, is_end: true, before: count, after: count + 1 });
        Self {
            operations,
            events,
            places,
            value: initial,
            done: vec![0; operations.len().div_ceil(64) + 1],
            low: 0,
            high: 0,
            order: Vec::new(),
        }
    }

    fn run(mut self) -> Verdict {
        let end = self.events.len() - 1;
        let mut tried: HashSet<(usize, Vec<u64>, u64)> = HashSet::new();
        let mut furthest = (0, 0);
        let mut at = self.events[0].after;
        for _ in 0..STEPS {
            if self.events[0].after == end {
                return Verdict::Linearizable;
            }
            let event = &self.events[at];
            if at != end && !event.is_end {
                let operation = event.operation;
                at = event.after;
                if let Some(value) = self.after(operation) {
                    self.mark(operation);
                    if tried.insert((self.low, self.done[self.low..self.high].to_vec(), value)) {
                        self.order.push((operation, std::mem::replace(&mut self.value, value)));
                        self.take_out(operation);
                        at = self.events[0].after;
                    } else {
                        self.mark(operation);
                    }
                }
                continue;
            }
            // An operation ended before it could be linearized, so backtrack.
            if at != end && self.order.len() >= furthest.0 {
                furthest = (self.order.len(), event.operation);
            }
            let Some((operation, before)) = self.order.pop() else {
                return Verdict::Wrong(self.around(furthest.1));
            };
            self.value = before;
            self.mark(operation);
            self.put_back(operation);
            at = self.events[self.places[operation].0].after;
        }
        Verdict::Undecided
    }

    /// Returns the value after an operation, or `None` if it cannot come next.
    fn after(&self, operation: usize) -> Option<u64> {
        match self.operations[operation].action {
            Action::Write(value) => Some(value),
            Action::Read(value) => (value == self.value).then_some(value),
        }
    }

    /// Toggles whether an operation is done.
    fn mark(&mut self, operation: usize) {
        let word = operation / 64;
        self.done[word] ^= 1 << (operation % 64);
        self.low = self.low.min(word);
        self.high = self.high.max(word + 1);
        while self.done[self.low] == u64::MAX {
            self.low += 1;
        }
        while self.high > self.low && self.done[self.high - 1] == 0 {
            self.high -= 1;
        }
    }

    fn take_out(&mut self, operation: usize) {
        let (begin, end) = self.places[operation];
        for place in [begin, end] {
            let before = self.events[place].before;
            let after = self.events[place].after;
            self.events[before].after = after;
            self.events[after].before = before;
        }
    }

    fn put_back(&mut self, operation: usize) {
        let (begin, end) = self.places[operation];
        for place in [end, begin] {
            let before = self.events[place].before;
            let after = self.events[place].after;
            self.events[before].after = place;
            self.events[after].before = place;
        }
    }

    fn around(&self, operation: usize) -> Vec<Operation> {
        let from = operation.saturating_sub(SHOWN / 2);
        self.operations.iter().skip(from).take(SHOWN).copied().collect()
    }
}

#[cfg(test)]
mod tests;
