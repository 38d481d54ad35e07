//! Streams the entries of several runs in key order.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use futures::FutureExt as _;
use lakewright_proto::boxed;

use super::entry::Entry;
use super::range::expand::{Part, SORT_ROWS, Sorted, Sorter};
use super::reader::{Position, RunReader};
use crate::error::Result;

#[derive(Default)]
struct Cursor {
    /// The sorted run, or else the part of a range run, that has the entries after `entries`.
    run: Option<RunReader>,
    part: Option<Part>,
    position: Position,
    entries: Vec<Entry>,
    at: usize,
}

/// A key and the number of its cursor. Newer runs have lower numbers.
type Head = Reverse<(u128, usize)>;

/// Yields the newest entry of every key in ascending order. It uses about 1 MiB for each run whose
/// range contains the current key, which is at most one run per layer. Range runs are sorted first,
/// within about 50 MiB and a temporary file.
pub struct Merged {
    cursors: Vec<Cursor>,
    /// The next key of each cursor that has entries in memory.
    heads: BinaryHeap<Head>,
    /// A lower bound on the next key of each cursor that must read first.
    waiting: BinaryHeap<Head>,
}

impl Merged {
    /// Opens a merge of `runs`, ordered newest first.
    #[boxed]
    pub async fn open(runs: &[RunReader]) -> Result<Self> {
        Self::open_sorting(runs, SORT_ROWS).await
    }

    pub(super) async fn open_sorting(runs: &[RunReader], sort_rows: usize) -> Result<Self> {
        let mut merged = Self::over(Vec::new(), &[]);
        let mut sorter = Sorter::new(sort_rows);
        for run in runs {
            let Some(range) = run.range() else {
                merged.add_run(run);
                continue;
            };
            for sorted in sorter.expand(range).await? {
                match sorted {
                    Sorted::InMemory(entries) => merged.add_entries(entries),
                    Sorted::OnDisk(part) => {
                        merged.add_waiting(0, Cursor { part: Some(part), ..Cursor::default() });
                    }
                }
            }
        }
        Ok(merged)
    }

    /// Opens a merge of sorted runs and of sorted `fresh` entries, which supersede them all.
    pub(super) fn over(fresh: Vec<Entry>, runs: &[RunReader]) -> Self {
        let mut merged =
            Self { cursors: Vec::new(), heads: BinaryHeap::new(), waiting: BinaryHeap::new() };
        merged.add_entries(fresh);
        runs.iter().for_each(|run| merged.add_run(run));
        merged
    }

    fn add_entries(&mut self, entries: Vec<Entry>) {
        if let Some(first) = entries.first() {
            self.heads.push(Reverse((u128::from_be_bytes(first.key), self.cursors.len())));
            self.cursors.push(Cursor { entries, ..Cursor::default() });
        }
    }

    fn add_run(&mut self, run: &RunReader) {
        self.add_waiting(
            run.run().range().0,
            Cursor { run: Some(run.clone()), ..Cursor::default() },
        );
    }

    fn add_waiting(&mut self, lowest: u128, cursor: Cursor) {
        self.waiting.push(Reverse((lowest, self.cursors.len())));
        self.cursors.push(cursor);
    }

    /// The next entry.
    pub async fn next(&mut self) -> Result<Option<Entry>> {
        self.next_with(|_| {}).await
    }

    /// Returns the next entry and calls `older` for each entry that it supersedes.
    pub async fn next_with(&mut self, mut older: impl FnMut(Entry)) -> Result<Option<Entry>> {
        while let Some(&Reverse((first, number))) = self.waiting.peek() {
            if self.heads.peek().is_some_and(|Reverse((key, _))| *key < first) {
                break;
            }
            self.refill(number).boxed().await?;
            self.waiting.pop();
        }
        let Some(&Reverse((key, number))) = self.heads.peek() else { return Ok(None) };
        let newest = self.take(key, number);
        while let Some(&Reverse((_, number))) = self.heads.peek().filter(|Reverse(h)| h.0 == key) {
            older(self.take(key, number));
        }
        Ok(Some(newest))
    }

    /// Removes the first head. A cursor that runs out of entries waits for the next call.
    #[inline]
    fn take(&mut self, key: u128, number: usize) -> Entry {
        let cursor = &mut self.cursors[number];
        cursor.at += 1;
        if let Some(next) = cursor.entries.get(cursor.at) {
            if let Some(mut head) = self.heads.peek_mut() {
                *head = Reverse((u128::from_be_bytes(next.key), number));
            }
        } else {
            self.heads.pop();
            self.waiting.push(Reverse((key, number)));
        }
        cursor.entries[cursor.at - 1]
    }

    /// Reads a cursor's next entries, or frees its memory at the end of the run.
    async fn refill(&mut self, number: usize) -> Result<()> {
        let cursor = &mut self.cursors[number];
        cursor.entries.clear();
        cursor.at = 0;
        if let Some(run) = &cursor.run {
            run.scan(&mut cursor.position, &mut cursor.entries).await?;
        } else if let Some(part) = &mut cursor.part {
            part.read(&mut cursor.entries).await?;
        }
        match cursor.entries.first() {
            Some(entry) => self.heads.push(Reverse((u128::from_be_bytes(entry.key), number))),
            None => *cursor = Cursor::default(),
        }
        Ok(())
    }
}

/// Calls `each` with the newest entry of every key, ascending. Readers are newest first.
pub async fn scan_all(
    runs: &[RunReader],
    mut visit: impl FnMut(Entry) -> Result<()>,
) -> Result<()> {
    let mut merged = Merged::open(runs).await?;
    while let Some(entry) = merged.next().await? {
        visit(entry)?;
    }
    Ok(())
}
