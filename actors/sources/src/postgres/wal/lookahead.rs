//! Receives the replication stream between polls, so that a change wakes the reader of its table.

use std::collections::{HashMap, HashSet, VecDeque};
use std::io;
use std::pin::pin;
use std::task::{Context, Poll};

use lakewright_connector::postgres::replication::{Event, Replication};
use tokio::sync::watch;

use super::window::field;

/// The size of the events that wait for a poll. Later ones stay in the server.
const MAX_BYTES: usize = 1 << 20;

/// For each relation, the commit LSN of the last change that was received.
pub type Announced = watch::Sender<HashMap<u32, u64>>;

/// The events that were received and not yet taken.
#[derive(Default)]
pub struct Lookahead {
    announced: Announced,
    events: VecDeque<io::Result<Event>>,
    bytes: usize,
    /// The commit LSN of the last transaction that began.
    commit_lsn: u64,
    /// The relations that have changed since the last window. Only a first change wakes the readers,
    /// so that a busy table costs the others little.
    changed: HashSet<u32>,
}

fn size(event: &io::Result<Event>) -> usize {
    match event {
        Ok(Event::Data(message)) => size_of::<Event>() + message.len(),
        Ok(Event::Keepalive { .. }) => size_of::<Event>(),
        // Nothing follows an error.
        Err(_) => MAX_BYTES,
    }
}

impl Lookahead {
    pub fn new(announced: Announced) -> Self {
        Self { announced, ..Self::default() }
    }

    /// Receives the available events. Unless it is full, `cx` is woken for the next one.
    pub fn fill(&mut self, cx: &mut Context<'_>, from: &mut Replication) {
        while self.bytes < MAX_BYTES {
            let Poll::Ready(event) = pin!(from.next()).poll(cx) else { return };
            self.push(event);
        }
    }

    fn push(&mut self, event: io::Result<Event>) {
        match (&event, self.events.back_mut()) {
            (Ok(Event::Data(message)), _) => self.announce(message),
            // An idle server answers each poll with a keepalive, which no window takes.
            (
                Ok(Event::Keepalive { lsn, wants_status }),
                Some(Ok(Event::Keepalive { lsn: last_lsn, wants_status: wanted_status })),
            ) => {
                *last_lsn = *lsn;
                *wanted_status |= wants_status;
                return;
            }
            _ => {}
        }
        self.bytes += size(&event);
        self.events.push_back(event);
    }

    /// A truncated message is left for its window to report.
    fn announce(&mut self, message: &[u8]) {
        match message.first() {
            Some(b'B') => self.commit_lsn = field(message, 1).map_or(0, u64::from_be_bytes),
            Some(b'I' | b'U' | b'D') => {
                let relation = field(message, 1).map_or(0, u32::from_be_bytes);
                self.announced.send_if_modified(|all| {
                    all.insert(relation, self.commit_lsn);
                    self.changed.insert(relation)
                });
            }
            _ => {}
        }
    }

    /// Takes the oldest event.
    pub fn take(&mut self) -> Option<io::Result<Event>> {
        let event = self.events.pop_front()?;
        self.bytes -= size(&event);
        self.changed.clear();
        Some(event)
    }

    /// Returns an event that belongs to the next window.
    pub fn put_back(&mut self, event: Event) {
        if let (Event::Data(begin), true) = (&event, self.events.is_empty()) {
            self.announce(begin);
        }
        let event = Ok(event);
        self.bytes += size(&event);
        self.events.push_front(event);
    }
}

#[cfg(test)]
mod tests {
    //! Tests with messages built from the protocol documentation.

    use super::*;

    #[test]
    fn changes_are_announced_and_only_consecutive_keepalives_are_combined() {
        let announced = Announced::default();
        let mut ahead = Lookahead::new(announced.clone());
        let keepalive = |lsn, wants_status| Event::Keepalive { lsn, wants_status };
        let data = |kind: &[u8], field: &[u8]| Event::Data([kind, field].concat().into());
        let events = [
            keepalive(1, true),
            keepalive(2, false),
            data(b"B", &9_u64.to_be_bytes()),
            data(b"R", &5_u32.to_be_bytes()),
            data(b"U", &7_u32.to_be_bytes()),
            keepalive(10, false),
        ];
        events.into_iter().for_each(|event| ahead.push(Ok(event)));
        assert_eq!(*announced.borrow(), HashMap::from([(7, 9)]));

        let describe = |event| match event {
            Event::Data(message) => char::from(message[0]).to_string(),
            Event::Keepalive { lsn, wants_status } => format!("{lsn} {wants_status}"),
        };
        let taken = Vec::from_iter(std::iter::from_fn(|| ahead.take()).flatten().map(describe));
        assert_eq!(taken, ["2 true", "B", "R", "U", "10 false"]);
        assert_eq!(ahead.bytes, 0);
    }
}
