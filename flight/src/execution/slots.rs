//! Decides which of a tenant's queries run. The others wait in the order of their arrival.

use std::task::{Context, Poll, Waker};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// Waits to start.
    Queued,
    Running,
    /// Has started and holds memory, but its client is not reading.
    Idle,
    /// Was idle and waits to continue.
    Resuming,
}

struct Entry {
    number: u64,
    phase: Phase,
    waker: Option<Waker>,
}

/// The queries of one tenant on this node.
pub(super) struct Slots {
    entries: Vec<Entry>,
    max_running: usize,
    /// Each further idle query prevents a new one from starting, which bounds their memory.
    max_idle: usize,
    labels: [(&'static str, String); 1],
}

impl Slots {
    pub(super) fn new(tenant: &str, max_idle: usize) -> Self {
        let labels = [("tenant", tenant.to_owned())];
        Self { entries: Vec::new(), max_running: 0, max_idle, labels }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Returns whether idle queries keep others from starting.
    pub(super) fn has_too_many_idle(&self) -> bool {
        self.count(Phase::Idle) > self.max_idle
    }

    fn count(&self, phase: Phase) -> usize {
        self.entries.iter().filter(|entry| entry.phase == phase).count()
    }

    /// Adds a query under the tenant's current limit. Returns `false` if the queue is full.
    pub(super) fn add(&mut self, number: u64, max_running: usize, max_queued: usize) -> bool {
        self.max_running = max_running;
        self.entries.push(Entry { number, phase: Phase::Queued, waker: None });
        self.advance();
        let has_room = self.count(Phase::Queued) <= max_queued;
        if !has_room {
            self.remove(number);
        }
        has_room
    }

    pub(super) fn remove(&mut self, number: u64) {
        self.entries.retain(|entry| entry.number != number);
        self.advance();
    }

    /// Frees the slot of a query that has started.
    pub(super) fn release(&mut self, number: u64) {
        if let Some(entry) = self.entries.iter_mut().find(|entry| entry.number == number) {
            entry.phase = Phase::Idle;
        }
        self.advance();
    }

    /// Is ready when the query has a slot. An idle query first joins the end of the queue.
    pub(super) fn poll_acquire(&mut self, number: u64, cx: &Context<'_>) -> Poll<()> {
        let is_idle = |entry: &Entry| entry.number == number && entry.phase == Phase::Idle;
        if let Some(at) = self.entries.iter().position(is_idle) {
            self.entries.remove(at);
            self.entries.push(Entry { number, phase: Phase::Resuming, waker: None });
            self.advance();
        }
        match self.entries.iter_mut().find(|entry| entry.number == number) {
            Some(entry) if entry.phase != Phase::Running => {
                entry.waker = Some(cx.waker().clone());
                Poll::Pending
            }
            _ => Poll::Ready(()),
        }
    }

    pub(super) fn wake_all(&mut self) {
        self.entries.iter_mut().filter_map(|entry| entry.waker.take()).for_each(Waker::wake);
    }

    /// Gives the free slots to the queries that have waited longest.
    fn advance(&mut self) {
        let mut running = self.count(Phase::Running);
        let idle = self.count(Phase::Idle);
        let mut started = running + idle + self.count(Phase::Resuming);
        let max_started = self.max_running.saturating_add(self.max_idle);
        for entry in &mut self.entries {
            match entry.phase {
                _ if running >= self.max_running => break,
                Phase::Queued if started < max_started => started += 1,
                // It needs no more memory, and the queries before it may be waiting for it to end.
                Phase::Resuming => {}
                _ => continue,
            }
            entry.phase = Phase::Running;
            running += 1;
            if let Some(waker) = entry.waker.take() {
                waker.wake();
            }
        }
        let queued = self.entries.len() - running - idle;
        metrics::gauge!("lakewright_queries_running", &self.labels).set(running as f64);
        metrics::gauge!("lakewright_queries_queued", &self.labels).set(queued as f64);
        metrics::gauge!("lakewright_queries_idle", &self.labels).set(idle as f64);
    }
}

#[cfg(test)]
mod tests {
    //! Tests of the order in which queries get a slot.

    use super::*;

    fn runs(slots: &mut Slots, number: u64) -> bool {
        slots.poll_acquire(number, &Context::from_waker(Waker::noop())).is_ready()
    }

    #[test]
    fn new_and_resumed_queries_share_one_order() {
        let mut slots = Slots::new("acme", 1);
        assert_eq!([1, 2, 3, 4].map(|n| slots.add(n, 1, 2)), [true, true, true, false]);
        slots.release(1);
        assert_eq!([1, 2, 3].map(|n| runs(&mut slots, n)), [false, true, false]);
        assert!(slots.add(5, 1, 2), "a resumed query must not fill the queue");
        for (ended, next) in [(2, 3), (3, 1), (1, 5)] {
            assert!(!runs(&mut slots, next));
            slots.remove(ended);
            assert!(runs(&mut slots, next));
        }
    }

    #[test]
    fn too_many_idle_queries_block_only_new_ones() {
        let mut slots = Slots::new("acme", 1);
        for number in [1, 2] {
            assert!(slots.add(number, 1, 1) && runs(&mut slots, number));
            slots.release(number);
        }
        assert!(slots.add(3, 1, 1) && !runs(&mut slots, 3));
        assert!(runs(&mut slots, 1));
        slots.remove(1);
        assert!(runs(&mut slots, 3));
    }
}
