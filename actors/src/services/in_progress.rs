//! Counts the clients' work that a node would interrupt by stopping.

use std::collections::BTreeMap;
use std::sync::Arc;

use tokio::sync::watch;

/// A kind of work that cannot move to another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Work {
    /// A query, a write or an open cursor.
    Statement,
    /// An open SQL transaction.
    Transaction,
    /// A load of files.
    Load,
    /// A bulk ingestion or a pushed request.
    Ingestion,
    /// A file that is being received.
    Upload,
    /// A change to a Silver table, such as an undo.
    TableChange,
    /// A call. It may also count as one of the other kinds.
    Request,
}

/// The kinds' names in the admin API, in the order of their declaration.
const NAMES: [&str; 7] =
    ["statement", "transaction", "load", "ingestion", "upload", "table change", "request"];

type Counts = [u64; NAMES.len()];

/// The work in progress on a node.
#[derive(Clone, Default)]
pub struct InProgress(Arc<watch::Sender<Counts>>);

/// Counts as one piece of work until its last clone is dropped.
#[derive(Clone)]
#[must_use]
pub struct Busy {
    _entry: Arc<Entry>,
}

struct Entry(InProgress, Work);

impl Drop for Entry {
    fn drop(&mut self) {
        self.0 .0.send_if_modified(|counts| {
            counts[self.1 as usize] -= 1;
            *counts == Counts::default()
        });
    }
}

impl InProgress {
    /// Registers work.
    pub fn begin(&self, work: Work) -> Busy {
        self.0.send_if_modified(|counts| {
            counts[work as usize] += 1;
            false
        });
        Busy { _entry: Arc::new(Entry(self.clone(), work)) }
    }

    /// Returns whether there is work of one kind.
    pub fn has(&self, work: Work) -> bool {
        self.0.borrow()[work as usize] > 0
    }

    /// Returns the nonzero counts by name. Requests appear only alone, so that nothing counts twice.
    pub fn counts(&self) -> BTreeMap<String, u64> {
        let named = NAMES.into_iter().map(str::to_owned).zip(*self.0.borrow());
        let mut counts: BTreeMap<_, _> = named.filter(|(_, count)| *count > 0).collect();
        if counts.len() > 1 {
            counts.remove(NAMES[Work::Request as usize]);
        }
        counts
    }

    /// Waits until there is no work.
    pub async fn finished(&self) {
        // `self` keeps the channel open.
        let _ = self.0.subscribe().wait_for(|counts| *counts == Counts::default()).await;
    }
}
