//! The directory of a range run, which locates its blocks and has all that its IDs depend on.
//!
//! ```text
//! age | tenant: [u8; 16] | entity
//! for each series: scope | prefix | digits | blocks
//!     for each block: first number | last minus first | rows | bytes
//! ```
//!
//! Numbers have variable length, and a text follows its length.

use std::ops::Range;
use std::sync::Arc;

use lakewright_proto::TenantId;
use uuid::Uuid;

use super::BLOCK_ROWS;
use super::varint::{put, take};
use crate::keyindex::entry::Key;
use crate::keyindex::id::record_id;
use crate::keyindex::key_parts::KeyParts;
use crate::keyindex::names::Series;
use crate::keyindex::ordinals::Ordinals;
use crate::keyindex::v2::{seal, unseal};

/// A series and a number in it. The rows of a run ascend in this order.
pub(super) type Place = (u128, u64);

/// A block, whose rows belong to one series.
pub(super) struct Block {
    pub series: Arc<Series>,
    pub first: u64,
    pub last: u64,
    pub rows: usize,
    pub extent: Range<u64>,
}

impl Block {
    pub fn start(&self) -> Place {
        (self.series.id, self.first)
    }

    pub fn end(&self) -> Place {
        (self.series.id, self.last)
    }
}

/// A decoded directory.
pub(crate) struct Directory {
    /// When the oldest entries were first written.
    pub age: u64,
    pub(super) tenant: TenantId,
    pub(super) entity: String,
    pub(super) blocks: Vec<Block>,
}

fn put_text(text: &str, out: &mut Vec<u8>) {
    put(text.len() as u64, out);
    out.extend_from_slice(text.as_bytes());
}

fn take_text<'a>(rest: &mut &'a [u8]) -> Option<&'a str> {
    let length = usize::try_from(take(rest)?).ok()?;
    str::from_utf8(rest.split_off(..length)?).ok()
}

impl Directory {
    fn by_series(&self) -> impl Iterator<Item = &[Block]> {
        self.blocks.chunk_by(|a, b| a.series.id == b.series.id)
    }

    /// Appends the directory and its checksum.
    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        let start = out.len();
        put(self.age, out);
        out.extend_from_slice(self.tenant.as_bytes());
        put_text(&self.entity, out);
        for blocks in self.by_series() {
            let series = &blocks[0].series;
            put_text(&series.scope, out);
            put_text(&series.prefix, out);
            put(u64::from(series.digits), out);
            put(blocks.len() as u64, out);
            for block in blocks {
                put(block.first, out);
                put(block.last - block.first, out);
                put(block.rows as u64, out);
                put(block.extent.end - block.extent.start, out);
            }
        }
        seal(out, start);
    }

    /// Returns `None` if the directory is corrupt.
    pub(super) fn parse(bytes: &[u8]) -> Option<Self> {
        let rest = &mut unseal(bytes)?;
        let age = take(rest)?;
        let tenant = TenantId(Uuid::from_slice(rest.split_off(..16)?).ok()?);
        let entity = take_text(rest)?.to_owned();
        let mut blocks: Vec<Block> = Vec::new();
        while !rest.is_empty() {
            let scope = take_text(rest)?;
            let prefix = take_text(rest)?;
            let digits = u8::try_from(take(rest)?).ok()?;
            let series = Series::of(scope, KeyParts { prefix, digits, number: 0 });
            for _ in 0..take(rest)? {
                let first = take(rest)?;
                let last = first.checked_add(take(rest)?)?;
                let rows = usize::try_from(take(rest)?).ok()?;
                let start = blocks.last().map_or(0, |before| before.extent.end);
                let extent = start..start.checked_add(take(rest)?)?;
                let block = Block { series: Arc::clone(&series), first, last, rows, extent };
                let ascends = blocks.last().is_none_or(|before| before.end() < block.start());
                if !ascends || !(1..=BLOCK_ROWS).contains(&rows) {
                    return None;
                }
                blocks.push(block);
            }
        }
        blocks.shrink_to_fit();
        (!blocks.is_empty()).then_some(Self { age, tenant, entity, blocks })
    }

    pub fn entries(&self) -> u64 {
        self.blocks.iter().map(|block| block.rows as u64).sum()
    }

    pub fn ordinals(&self) -> Ordinals {
        let ranges = self.blocks.iter().map(|block| block.series.ordinals(block.first, block.last));
        ranges.fold(Ordinals::NONE, Ordinals::union)
    }

    /// Returns the memory used, in bytes.
    pub fn weight(&self) -> usize {
        let weigh =
            |series: &Series| size_of::<Series>() + series.scope.len() + series.prefix.len();
        let series: usize = self.by_series().map(|blocks| weigh(&blocks[0].series)).sum();
        series + size_of_val(&self.blocks[..])
    }

    /// Returns whether a block reaches into the numbers from `first` to `last` of a series.
    pub fn overlaps(&self, series: u128, first: u64, last: u64) -> bool {
        let next = self.blocks.partition_point(|block| block.end() < (series, first));
        self.blocks.get(next).is_some_and(|block| block.start() <= (series, last))
    }

    /// Returns a function that computes the ID of a number in a series.
    pub(super) fn ids<'a>(&'a self, series: &'a Series) -> impl FnMut(u64) -> Key + 'a {
        let mut source_key = String::new();
        let mut scratch = Vec::new();
        move |number| {
            series.spell(number, &mut source_key);
            record_id(self.tenant, &self.entity, &series.scope, &source_key, &mut scratch)
        }
    }
}
