//! Turns range runs into entries in ID order, for a scan. What exceeds its memory is sorted in
//! parts, which wait in a temporary file that has no name.

use std::fs::File;
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};
use std::sync::Arc;

use lakewright_proto::{Error, ErrorCode};
use uuid::Uuid;

use super::block::{RangeRow, decode, encode};
use super::reader::{REQUEST_BLOCKS, Reader};
use crate::error::{Result, StorageError};
use crate::keyindex::entry::{Entry, Key};

/// The rows that are sorted at a time, and the most that a scan keeps in memory afterwards.
pub(crate) const SORT_ROWS: usize = 1 << 18;
/// The rows of a part that a scan holds at a time.
const PAGE_ROWS: usize = 256;

/// Rows in ID order.
pub(crate) enum Sorted {
    InMemory(Vec<Entry>),
    OnDisk(Part),
}

/// The unread pages of a sorted part. A page has the IDs of its rows, followed by a block.
pub(crate) struct Part {
    file: Arc<File>,
    offset: u64,
    /// The rows and bytes of each page.
    pages: std::vec::IntoIter<(u32, u32)>,
}

async fn on_disk<T: Send + 'static>(
    work: impl FnOnce() -> std::io::Result<T> + Send + 'static,
) -> Result<T> {
    let done = tokio::task::spawn_blocking(work).await.unwrap_or_else(|e| Err(e.into()));
    done.map_err(|e| failed(&e))
}

fn failed(why: &dyn std::fmt::Display) -> StorageError {
    let message =
        format!("cannot sort the key index: {why}; set TMPDIR to a directory with free space");
    Error::new(ErrorCode::ResourceExhausted, message).into()
}

fn unnamed_file() -> std::io::Result<File> {
    let path = std::env::temp_dir().join(format!("lakewright-{}", Uuid::new_v4()));
    let file = File::options().read(true).write(true).create_new(true).mode(0o600).open(&path)?;
    std::fs::remove_file(path)?;
    Ok(file)
}

impl Part {
    /// Appends the entries of the next page, or nothing at the end.
    pub async fn read(&mut self, out: &mut Vec<Entry>) -> Result<()> {
        let Some((count, length)) = self.pages.next() else { return Ok(()) };
        let file = Arc::clone(&self.file);
        let offset = self.offset;
        self.offset += u64::from(length);
        let mut page = vec![0; length as usize];
        let page = on_disk(move || file.read_exact_at(&mut page, offset).map(|()| page)).await?;
        let (keys, block) = page.split_at(count as usize * size_of::<Key>());
        let rows = decode(block, count as usize);
        let rows = rows.ok_or_else(|| failed(&"its temporary file is damaged"))?;
        out.extend(rows.iter().zip(keys.as_chunks().0).map(|(row, key)| row.entry(*key)));
        Ok(())
    }
}

/// Sorts the range runs of one scan.
pub(crate) struct Sorter {
    sort_rows: usize,
    /// The rows that may still stay in memory.
    room: usize,
    file: Option<Arc<File>>,
    file_size: u64,
}

impl Sorter {
    pub fn new(sort_rows: usize) -> Self {
        Self { sort_rows, room: sort_rows, file: None, file_size: 0 }
    }

    /// Returns the entries of a run, in parts that share no key.
    pub async fn expand(&mut self, run: Reader<'_>) -> Result<Vec<Sorted>> {
        let directory = run.directory().await?;
        let mut parts = Vec::new();
        let mut rows = Vec::with_capacity(self.sort_rows.min(directory.entries() as usize));
        for blocks in directory.blocks.chunks(REQUEST_BLOCKS) {
            for (block, bytes) in blocks.iter().zip(run.fetch(blocks).await?) {
                if !rows.is_empty() && rows.len() + block.rows > self.sort_rows {
                    parts.push(self.sort(&mut rows).await?);
                }
                let mut id = directory.ids(&block.series);
                // The ID replaces the number, which then takes no space on disk.
                let keyed = |row: RangeRow| (id(row.number), RangeRow { number: 0, ..row });
                rows.extend(run.decode(block, &bytes)?.into_iter().map(keyed));
            }
        }
        parts.push(self.sort(&mut rows).await?);
        Ok(parts)
    }

    /// Takes the rows.
    async fn sort(&mut self, rows: &mut Vec<(Key, RangeRow)>) -> Result<Sorted> {
        rows.sort_unstable_by_key(|(key, _)| u128::from_be_bytes(*key));
        if let Some(room) = self.room.checked_sub(rows.len()) {
            self.room = room;
            return Ok(Sorted::InMemory(rows.drain(..).map(|(key, row)| row.entry(key)).collect()));
        }
        let mut bytes = Vec::new();
        let mut pages = Vec::new();
        for page in rows.chunks(PAGE_ROWS) {
            let start = bytes.len();
            page.iter().for_each(|(key, _)| bytes.extend_from_slice(key));
            encode(&Vec::from_iter(page.iter().map(|(_, row)| *row)), &mut bytes)?;
            pages.push((page.len() as u32, (bytes.len() - start) as u32));
        }
        rows.clear();
        let file = match &self.file {
            Some(file) => Arc::clone(file),
            None => Arc::new(on_disk(unnamed_file).await?),
        };
        self.file = Some(Arc::clone(&file));
        let offset = self.file_size;
        self.file_size += bytes.len() as u64;
        let file = on_disk(move || file.write_all_at(&bytes, offset).map(|()| file)).await?;
        Ok(Sorted::OnDisk(Part { file, offset, pages: pages.into_iter() }))
    }
}
