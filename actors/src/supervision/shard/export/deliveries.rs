//! Protects the rows of earlier files that had the name of a rewritten one. Files that no ledger
//! recorded share their key prefix, but each has its own records at the first places.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use xxhash_rust::xxh3::xxh3_64;

use crate::error::WorkError;
use crate::runs::live_keys::LiveKeys;

/// The number of leading records that are compared.
const PLACES: usize = 8;

/// Returns the `files` that have different live rows at one place.
pub(super) async fn repeated(
    files: &[&str],
    keys: &mut LiveKeys,
) -> Result<BTreeSet<String>, WorkError> {
    // For each place, the hash of a key and whether there is another.
    let mut found: HashMap<String, BTreeMap<u64, (u64, bool)>> =
        files.iter().map(|file| (file.trim_start().to_owned(), BTreeMap::new())).collect();
    let mut visit = |key: &str, _: i64| {
        let Some((path, rest)) = key.rsplit_once('@') else { return };
        let Some(Ok(place)) = rest.split([':', '#']).next().map(str::parse::<u64>) else { return };
        for end in path.match_indices('/').map(|(at, _)| at).chain([path.len()]) {
            let Some(places) = found.get_mut(&path[..end]) else { continue };
            let hash = xxh3_64(key.as_bytes());
            let (first, has_other) = places.entry(place).or_insert((hash, false));
            *has_other |= *first != hash;
            if places.len() > PLACES {
                places.pop_last();
            }
        }
    };
    while !files.is_empty() && keys.read(&mut visit).await? {}
    keys.rewind();
    found.retain(|_, places| places.values().any(|(_, has_other)| *has_other));
    Ok(found.into_keys().collect())
}
