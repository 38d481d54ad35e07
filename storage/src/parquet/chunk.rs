//! An encoded column chunk, which can be read again or copied to another file.

use bytes::buf::Reader;
use bytes::{Buf as _, Bytes};
use parquet::column::writer::ColumnCloseResult;
use parquet::errors::{ParquetError, Result as ParquetResult};
use parquet::file::reader::{ChunkReader, Length};

/// An encoded column chunk and its metadata.
pub struct Chunk {
    /// Its offset in the source file, to which the metadata's offsets refer.
    pub first: u64,
    /// Its pages.
    pub bytes: Bytes,
    /// The chunk's metadata and indexes.
    pub close: ColumnCloseResult,
}

impl Length for Chunk {
    fn len(&self) -> u64 {
        self.first + self.bytes.len() as u64
    }
}

impl ChunkReader for Chunk {
    type T = Reader<Bytes>;

    fn get_read(&self, start: u64) -> ParquetResult<Self::T> {
        Ok(self.get_bytes(start, usize::try_from(self.len().saturating_sub(start))?)?.reader())
    }

    fn get_bytes(&self, start: u64, length: usize) -> ParquetResult<Bytes> {
        let from = start.checked_sub(self.first).and_then(|from| usize::try_from(from).ok());
        let range = from
            .and_then(|from| Some(from..from.checked_add(length)?))
            .filter(|r| r.end <= self.bytes.len());
        range.map(|r| self.bytes.slice(r)).ok_or_else(|| {
            ParquetError::EOF(format!(
                "{length} bytes at offset {start} are outside the column chunk"
            ))
        })
    }
}
