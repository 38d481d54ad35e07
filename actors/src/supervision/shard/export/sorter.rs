//! An external sort of integers. Each value is written and read at most once. The spill file has no
//! name, so it disappears even if the process is killed. All calls can block.

use std::cmp::Reverse;
use std::collections::binary_heap::{BinaryHeap, PeekMut};
use std::fs::File;
use std::io::{self, BufWriter, Write as _};
use std::ops::Range;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};

/// Values held in memory, which take 8 MiB.
const CAPACITY: usize = 1 << 19;
/// The fewest values read from a run at a time.
const MIN_READ: usize = 256;
const WIDTH: usize = size_of::<u128>();

/// Collects values in any order.
pub(crate) struct Sorter {
    dir: PathBuf,
    capacity: usize,
    values: Vec<u128>,
    file: Option<File>,
    /// The byte range of each sorted run.
    runs: Vec<Range<u64>>,
}

impl Sorter {
    /// Creates a sorter that spills to `dir`.
    pub fn new(dir: &Path) -> Self {
        Self::with_capacity(dir, CAPACITY)
    }

    pub fn with_capacity(dir: &Path, capacity: usize) -> Self {
        Self { dir: dir.to_owned(), capacity, values: Vec::new(), file: None, runs: Vec::new() }
    }

    /// Returns an empty sorter with the same directory and capacity.
    pub fn empty(&self) -> Self {
        Self::with_capacity(&self.dir, self.capacity)
    }

    /// Adds a value. After an error, the sorter must be discarded.
    pub fn push(&mut self, value: u128) -> io::Result<()> {
        if self.values.len() == self.capacity {
            self.spill()?;
        }
        self.values.push(value);
        Ok(())
    }

    fn spill(&mut self) -> io::Result<()> {
        // Shards start before the query engine creates the directory.
        std::fs::create_dir_all(&self.dir)?;
        let file = self.file.take().map_or_else(|| tempfile::tempfile_in(&self.dir), Ok)?;
        let mut out = BufWriter::with_capacity(1 << 16, self.file.insert(file));
        let start = self.runs.last().map_or(0, |run| run.end);
        self.runs.push(start..start + (self.values.len() * WIDTH) as u64);
        self.values.sort_unstable();
        self.values.drain(..).try_for_each(|value| out.write_all(&value.to_le_bytes()))?;
        out.flush()
    }

    pub fn sorted(mut self) -> io::Result<Sorted> {
        self.values.sort_unstable();
        let read = (self.capacity / self.runs.len().max(1)).max(MIN_READ) * WIDTH;
        let spilled = |unread| Run { unread, values: Vec::new().into_iter() };
        let mut runs: Vec<Run> = self.runs.into_iter().map(spilled).collect();
        runs.push(Run { unread: 0..0, values: self.values.into_iter() });
        let mut heads = BinaryHeap::new();
        for (number, run) in runs.iter_mut().enumerate() {
            heads.extend(run.pop(self.file.as_ref(), read)?.map(|value| Reverse((value, number))));
        }
        Ok(Sorted { file: self.file, read, runs, heads })
    }
}

struct Run {
    unread: Range<u64>,
    values: std::vec::IntoIter<u128>,
}

impl Run {
    fn pop(&mut self, file: Option<&File>, read: usize) -> io::Result<Option<u128>> {
        if let (Some(file), []) = (file, self.values.as_slice()) {
            let mut bytes = vec![0_u8; read.min((self.unread.end - self.unread.start) as usize)];
            file.read_exact_at(&mut bytes, self.unread.start)?;
            self.unread.start += bytes.len() as u64;
            let values = bytes.as_chunks::<WIDTH>().0.iter().map(|b| u128::from_le_bytes(*b));
            self.values = Vec::from_iter(values).into_iter();
        }
        Ok(self.values.next())
    }
}

/// Merges the runs of a [`Sorter`].
#[derive(Default)]
pub(crate) struct Sorted {
    file: Option<File>,
    /// Bytes read from a run at a time.
    read: usize,
    runs: Vec<Run>,
    heads: BinaryHeap<Reverse<(u128, usize)>>,
}

impl Sorted {
    /// Removes the smallest value.
    pub fn pop(&mut self) -> io::Result<Option<u128>> {
        let Some(mut head) = self.heads.peek_mut() else { return Ok(None) };
        let Reverse((value, number)) = *head;
        if let Some(next) = self.runs[number].pop(self.file.as_ref(), self.read)? {
            *head = Reverse((next, number));
        } else {
            PeekMut::pop(head);
        }
        Ok(Some(value))
    }
}
