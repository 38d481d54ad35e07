//! A pure function that selects and orders the Bronze files following a shard's backup position.
//!
//! A file alone does not prove that it was committed, since its writer may have crashed. These
//! rules decide:
//!
//! - A new owner starts at the shard's next offset with a higher epoch. Among files that start at
//!   one offset, only the one with the highest epoch can have been committed.
//! - A file is written only after its predecessor is committed, so only the last file is in doubt.
//!   It is adopted with its source position, so its records are neither lost nor read again.
//! - A repacked file contains only committed records and has the epoch of the repack. It takes
//!   precedence over its inputs, which may be deleted while uncommitted files at their offsets
//!   remain.
//! - Every restore ends with a backup. Files from an earlier incarnation therefore come from nodes
//!   that missed the restore, and are ignored.

use std::collections::BTreeMap;

/// The relevant footer fields of an unreferenced Bronze file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileSpan {
    /// The first offset.
    pub first: u64,
    /// One past the last.
    pub end: u64,
    /// The writer's epoch; the cluster's incarnation is part of it.
    pub epoch: u64,
    /// Whether the file was produced by repacking.
    pub packed: bool,
}

/// A shard's position in the backup.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Base {
    /// The offset that its next record gets.
    pub next: u64,
    /// The lowest epoch that could have committed after the backup.
    pub epoch: u64,
}

/// A range of records that extends to the end of one file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Piece {
    /// The file's index in the input.
    pub file: usize,
    /// The first offset.
    pub from: u64,
    /// One past the last.
    pub to: u64,
}

/// The records that follow the backup.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Chain {
    /// Contiguous ranges in offset order.
    pub pieces: Vec<Piece>,
    /// Whether the last range may be uncommitted.
    pub in_doubt: bool,
    /// Files that follow a gap.
    pub beyond: Vec<usize>,
}

/// Finds the chain of files that starts at `base`.
pub fn chain(base: Base, labels: &[FileSpan]) -> Chain {
    let files = labels
        .iter()
        .enumerate()
        .filter(|(_, l)| l.end > l.first.max(base.next) && l.epoch >= base.epoch);
    let mut written: BTreeMap<u64, Vec<(usize, &FileSpan)>> = BTreeMap::new();
    let mut packed = Vec::new();
    for (i, label) in files.clone() {
        if label.packed {
            packed.push((i, label));
        } else {
            written.entry(label.first).or_default().push((i, label));
        }
    }
    // Sort in reverse so that `pop` returns the lowest offset.
    packed.sort_by_key(|(_, l)| std::cmp::Reverse(l.first));

    let mut out = Chain::default();
    let mut at = base.next;
    // Repacked files that contain the next record. They may start before it.
    let mut holding: Vec<(usize, &FileSpan)> = Vec::new();
    loop {
        while let Some(next) = packed.pop_if(|(_, l)| l.first <= at) {
            holding.push(next);
        }
        holding.retain(|(_, l)| l.end > at);
        let candidates = holding.iter().chain(written.get(&at).into_iter().flatten());
        let Some((file, label)) = candidates.max_by_key(|(_, l)| (l.epoch, !l.packed, l.end))
        else {
            break;
        };
        out.pieces.push(Piece { file: *file, from: at, to: label.end });
        out.in_doubt = !label.packed;
        at = label.end;
    }
    out.beyond = files.filter(|(_, l)| l.first > at).map(|(i, _)| i).collect();
    out
}

#[cfg(test)]
mod tests;
