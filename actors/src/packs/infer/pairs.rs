//! Two columns that tell records apart together, as an account and a month do.

use std::collections::HashSet;

use super::column::Column;
use super::{Field, Kind};

/// Columns that are tried, and records whose values are kept for it.
pub const COLUMNS: usize = 6;
pub const RECORDS: usize = 1_000_000;
/// Of fewer records any two columns may tell them apart, by chance.
const LEAST: u64 = 100;

/// The first two columns that no two records have alike.
pub fn key(columns: &[Column], fields: &[Field], records: u64) -> Vec<usize> {
    if !(LEAST..=RECORDS as u64).contains(&records) {
        return Vec::new();
    }
    let names = |at: &usize| matches!(fields[*at].kind, Kind::Text | Kind::Int | Kind::Date);
    let whole = |at: &usize| columns[*at].hashes.len() as u64 == records;
    let tried: Vec<usize> =
        (0..columns.len().min(COLUMNS)).filter(|at| names(at) && whole(at)).collect();
    for (i, one) in tried.iter().enumerate() {
        for other in &tried[i + 1..] {
            // Two names may be unique by chance; a code and a day are a key.
            let tells = |at: &usize| fields[*at].kind == Kind::Date || columns[*at].has_codes;
            if !tells(one) && !tells(other) {
                continue;
            }
            let mut seen = HashSet::with_capacity(records as usize);
            let both = columns[*one].hashes.iter().zip(&columns[*other].hashes);
            if both.into_iter().all(|pair| seen.insert(pair)) {
                return vec![*one, *other];
            }
        }
    }
    Vec::new()
}
