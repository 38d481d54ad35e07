//! Lets sorts finish however much of the tenant's memory other operators hold.
//!
//! A sort answers some refusals by spilling or by merging fewer files at once, and fails on the
//! others. This pool grants the latter even if that exceeds the budget. They cover a few batches, or
//! rows that the sort has already reserved.

use std::collections::HashMap;
use std::fmt;

use datafusion::common::resources_err;
use datafusion::error::Result as DfResult;
use datafusion::execution::memory_pool::{
    MemoryConsumer, MemoryLimit, MemoryPool, MemoryReservation,
};
use parking_lot::Mutex;

/// The bytes that a sort can always buffer. It copies up to half of them into one batch.
const MIN_BUFFER: usize = 2 << 20;
/// A merge of spill files reserves memory for one file at a time, and needs this many.
const MIN_FILES: usize = 2;

/// The part of a sort that a consumer represents. DataFusion distinguishes them only by name.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// Collects the input.
    Buffer,
    /// Merges the buffered batches or the spill files.
    MergeRuns,
    /// Merges sorted partitions, of which it holds the current batches.
    MergePartitions,
}

impl Stage {
    fn of(consumer: &MemoryConsumer) -> Option<Self> {
        let name = consumer.name();
        match name.split_once('[').unwrap_or((name, "")) {
            ("ExternalSorter", _) => Some(Self::Buffer),
            ("ExternalSorterMerge", _) => Some(Self::MergeRuns),
            ("SortPreservingMergeExec" | "ReceiveExec", _) => Some(Self::MergePartitions),
            ("RepartitionExec", part) if part.starts_with("Merge") => Some(Self::MergePartitions),
            _ => None,
        }
    }
}

/// The usage of all reservations of one [`Stage::MergeRuns`] consumer.
#[derive(Clone, Copy, Debug, Default)]
struct Merge {
    bytes: usize,
    /// The requests granted since it last held nothing.
    grants: usize,
}

/// A tenant's pool that never refuses a sort the memory that it cannot do without.
#[derive(Debug)]
pub(crate) struct SortPool<P> {
    inner: P,
    limit: usize,
    merges: Mutex<HashMap<usize, Merge>>,
}

impl<P: MemoryPool> SortPool<P> {
    pub fn new(inner: P, limit: usize) -> Self {
        Self { inner, limit, merges: Mutex::default() }
    }

    fn update(&self, reservation: &MemoryReservation, change: impl FnOnce(&mut Merge)) {
        let consumer = reservation.consumer();
        if Stage::of(consumer) == Some(Stage::MergeRuns) {
            change(self.merges.lock().entry(consumer.id()).or_default());
        }
    }

    fn record_grant(&self, reservation: &MemoryReservation, bytes: usize) {
        self.update(reservation, |merge| {
            merge.bytes += bytes;
            merge.grants += 1;
        });
    }
}

impl<P: fmt::Display> fmt::Display for SortPool<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.inner.fmt(f)
    }
}

impl<P: MemoryPool> MemoryPool for SortPool<P> {
    fn name(&self) -> &str {
        self.inner.name()
    }

    fn register(&self, consumer: &MemoryConsumer) {
        self.inner.register(consumer);
    }

    fn unregister(&self, consumer: &MemoryConsumer) {
        self.merges.lock().remove(&consumer.id());
        self.inner.unregister(consumer);
    }

    fn grow(&self, reservation: &MemoryReservation, additional: usize) {
        self.inner.grow(reservation, additional);
        self.record_grant(reservation, additional);
    }

    fn shrink(&self, reservation: &MemoryReservation, shrink: usize) {
        self.inner.shrink(reservation, shrink);
        self.update(reservation, |merge| match merge.bytes.saturating_sub(shrink) {
            0 => *merge = Merge::default(),
            bytes => merge.bytes = bytes,
        });
    }

    fn try_grow(&self, reservation: &MemoryReservation, additional: usize) -> DfResult<()> {
        let reserved = reservation.size();
        let is_required = match Stage::of(reservation.consumer()) {
            None => false,
            Some(Stage::Buffer) => reserved == 0 || reserved + additional <= MIN_BUFFER,
            Some(Stage::MergePartitions) => true,
            Some(Stage::MergeRuns) => {
                let merges = self.merges.lock();
                let merge = merges.get(&reservation.consumer().id()).copied().unwrap_or_default();
                // Only a merge of buffered batches has several reservations.
                let is_required = reserved < merge.bytes || merge.grants < MIN_FILES;
                // A merge opens files until it is refused, which would starve its readers.
                if !is_required && reserved + additional > self.limit / (merges.len() + 1) {
                    return resources_err!("the merge has reached its share of the memory");
                }
                is_required
            }
        };
        // A batch that exceeds the whole budget fails in every order of execution.
        match is_required && additional <= self.limit {
            true => self.inner.grow(reservation, additional),
            false => self.inner.try_grow(reservation, additional)?,
        }
        self.record_grant(reservation, additional);
        Ok(())
    }

    fn reserved(&self) -> usize {
        self.inner.reserved()
    }

    fn memory_limit(&self) -> MemoryLimit {
        self.inner.memory_limit()
    }
}
