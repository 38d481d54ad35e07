//! Finds the latest export among the files of one snapshot.
//!
//! Names alone cannot tell the parts of one export from successive exports. Parts have different
//! keys, whereas a later export repeats most of those before it, under a name of the same series.

use std::collections::HashSet;
use std::io;

use xxhash_rust::xxh3::xxh3_64;

use super::sorter::Sorter;

/// Words that, like their abbreviations, vary within a series.
const PERIODS: &str = "january february march april may june july august september october \
    november december monday tuesday wednesday thursday friday saturday sunday";

/// Returns a hash of a path without its numbers, dates, single letters and hexadecimal IDs.
pub(super) fn series_of(path: &str) -> u64 {
    let varies = |word: &str| {
        word.len() < 2
            || word.bytes().all(|b| b.is_ascii_hexdigit())
            || word.len() > 2 && PERIODS.split(' ').any(|period| period.starts_with(word))
    };
    let path = path.to_lowercase();
    let words: String = path.split(|c: char| !c.is_alphabetic()).filter(|w| !varies(w)).collect();
    xxh3_64(words.as_bytes())
}

/// Counts of the distinct keys of one file.
#[derive(Clone, Copy, Default)]
struct Keys {
    all: u64,
    /// In no earlier file.
    first: u64,
    /// In no later file.
    last: u64,
}

/// Returns whether each file belongs to an earlier export.
fn superseded(files: &[Keys], series: &[u64], is_revision: bool) -> Vec<bool> {
    let mut unseen: u64 = files.iter().map(|file| file.first).sum();
    // The keys since the last boundary, and how many of them a later file repeats.
    let (mut count, mut open, mut repeated) = (0, 0, 0);
    let mut is_repeated = Vec::with_capacity(files.len());
    for (at, file) in files.iter().enumerate() {
        unseen -= file.first;
        open += file.first;
        repeated = repeated + file.first - file.last;
        // A rewritten part with keys of its own may have taken over rows of another part.
        let margin = u64::from(is_revision && unseen > 0);
        let is_most = |part: u64, whole: u64| part > 0 && 2 * part >= whole + margin;
        is_repeated.push(is_most(file.all - file.last, file.all));
        if is_repeated[at] && is_most(repeated, open) {
            (count, open) = (at + 1, repeated);
        }
    }
    is_repeated[count..].fill(false);
    let mut later = HashSet::new();
    for (is_earlier, series) in is_repeated.iter_mut().zip(series).rev() {
        *is_earlier &= !later.insert(*series);
    }
    is_repeated
}

/// Takes key hashes with the numbers of their files, and `ranks`, the order in which those were
/// read. `series` is in that order. Returns the hashes of the latest export, the number of files
/// before it, and the number of its files that later ones partly repeat.
pub(super) fn latest_export(
    listed: Sorter,
    ranks: &[usize],
    series: &[u64],
    is_revision: bool,
) -> io::Result<(Sorter, usize, usize)> {
    let (mut latest, mut kept) = (listed.empty(), listed.empty());
    let (mut entries, mut files) = (listed.sorted()?, vec![Keys::default(); ranks.len()]);
    let mut next = entries.pop()?;
    while let Some(hash) = next.map(|entry| entry >> 64) {
        let (mut first, mut last) = (usize::MAX, 0);
        while let Some(entry) = next.filter(|entry| entry >> 64 == hash) {
            let rank = ranks[entry as u64 as usize];
            (first, last) = (first.min(rank), last.max(rank));
            next = entries.pop()?;
            files[rank].all += u64::from(next != Some(entry));
        }
        files[first].first += 1;
        files[last].last += 1;
        latest.push((hash << 64) | last as u128)?;
    }
    drop(entries);
    let (is_earlier, mut entries) = (superseded(&files, series, is_revision), latest.sorted()?);
    while let Some(entry) = entries.pop()? {
        if !is_earlier[entry as u64 as usize] {
            kept.push((entry >> 64) << 64)?;
        }
    }
    let parts = files.iter().zip(&is_earlier).filter(|(_, is_earlier)| !**is_earlier);
    let overlapping = parts.filter(|(file, _)| (1..file.all).contains(&file.last)).count();
    Ok((kept, is_earlier.iter().filter(|is| **is).count(), overlapping))
}
