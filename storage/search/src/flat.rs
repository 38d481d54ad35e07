//! Flat files for random access to an open segment. A result needs a few scattered rows, and
//! planning a Lance read for them takes longer than the search.

use std::fs::File;
use std::io::{self, BufWriter, Write as _};
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};

use arrow_array::StringArray;
use lakewright_storage::error::{Result, StorageError};

use super::local_copy::{Sums, discard};

const NAME: &str = "rows.flat";

/// A local file. It is reopened for each use, because a node may have thousands.
pub(super) struct FlatFile {
    dir: PathBuf,
    sums: Sums,
}

/// An open [`FlatFile`].
pub(super) struct Reader<'a> {
    of: &'a FlatFile,
    file: File,
    buffer: Vec<u8>,
}

fn io_error(e: io::Error) -> StorageError {
    StorageError::io("accessing the local copy of a search segment", e)
}

impl FlatFile {
    pub fn write<'a>(dir: &Path, parts: impl IntoIterator<Item = &'a [u8]>) -> Result<Self> {
        let mut file = BufWriter::new(File::create(dir.join(NAME)).map_err(io_error)?);
        let mut sums = Sums::default();
        for part in parts {
            sums.append(part);
            file.write_all(part).map_err(io_error)?;
        }
        file.flush().map_err(io_error)?;
        Ok(Self { dir: dir.to_owned(), sums })
    }

    pub fn open(&self) -> Result<Reader<'_>> {
        let file = File::open(self.dir.join(NAME)).map_err(|e| discard(&self.dir, e))?;
        Ok(Reader { of: self, file, buffer: Vec::new() })
    }
}

impl Reader<'_> {
    pub fn read(&mut self, at: usize, length: usize) -> Result<&[u8]> {
        let FlatFile { dir, sums } = self.of;
        let span = sums.widen(&(at as u64..(at + length) as u64));
        self.buffer.resize((span.end - span.start) as usize, 0);
        self.file.read_exact_at(&mut self.buffer, span.start).map_err(|e| discard(dir, e))?;
        sums.verify(span.start, &self.buffer).map_err(|why| discard(dir, why))?;
        Ok(&self.buffer[at - span.start as usize..][..length])
    }
}

/// Rows of `N` strings each.
pub(super) struct FlatRows<const N: usize> {
    file: FlatFile,
    /// The start offset of each string, followed by the end of the last.
    offsets: Vec<usize>,
}

impl<const N: usize> FlatRows<N> {
    pub fn write(dir: &Path, rows: usize, columns: [&StringArray; N]) -> Result<Self> {
        let texts = (0..rows).flat_map(|row| columns.map(|column| column.value(row).as_bytes()));
        let mut offsets = Vec::with_capacity(rows * N + 1);
        let mut end = 0;
        offsets.push(end);
        let texts = texts.inspect(|text| {
            end += text.len();
            offsets.push(end);
        });
        Ok(Self { file: FlatFile::write(dir, texts)?, offsets })
    }

    /// Returns the memory and disk usage in bytes.
    pub fn sizes(&self) -> (usize, usize) {
        (size_of_val(self.offsets.as_slice()), self.offsets.last().copied().unwrap_or(0))
    }

    pub fn read(&self, places: impl IntoIterator<Item = u32>) -> Result<Vec<[String; N]>> {
        let mut file = self.file.open()?;
        let row = |place: u32| {
            let at = &self.offsets[place as usize * N..][..=N];
            let bytes = file.read(at[0], at[N] - at[0])?;
            let text = |i: usize| String::from_utf8_lossy(&bytes[at[i] - at[0]..at[i + 1] - at[0]]);
            Ok(std::array::from_fn(|i| text(i).into_owned()))
        };
        places.into_iter().map(row).collect()
    }
}
