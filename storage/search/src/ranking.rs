//! Combines keyword scores, cosines and exact matches into one score per chunk.
//!
//! Hybrid search uses a convex combination of normalized scores, which outperforms reciprocal rank
//! fusion in Bruch, Gai and Ingber, "An Analysis of Fusion Functions for Hybrid Retrieval" (2023).

use super::words::Found;

/// The weight of the keyword score. It exceeds one half so that the best keyword match outranks
/// every chunk that has none of the words.
const KEYWORD_WEIGHT: f32 = 0.51;

/// What is known about one chunk's relevance.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Candidate {
    /// The segment number and position.
    pub place: (u32, u32),
    pub bm25: f32,
    /// The number of the query's literals that the chunk contains.
    pub literals: u8,
    /// `None` if the chunk has no vector.
    pub cosine: Option<f32>,
}

fn best_bm25(candidates: &[Candidate]) -> f32 {
    candidates.iter().map(|c| c.bm25).fold(f32::MIN_POSITIVE, f32::max)
}

/// Scores by BM25. Chunks with more literals than others are raised above them.
pub(super) fn by_keywords(candidates: &[Candidate]) -> Vec<Found> {
    let best = best_bm25(candidates);
    let fewest = candidates.iter().map(|c| c.literals).min().unwrap_or(0);
    let score = |c: &Candidate| c.bm25 + f32::from(c.literals - fewest) * best;
    candidates.iter().map(|c| (score(c), c.place.0, c.place.1)).collect()
}

/// Scores from 0 to 1 by both methods, plus 1 for each literal.
pub(super) fn fuse(candidates: &[Candidate]) -> Vec<Found> {
    let best = best_bm25(candidates);
    // Use the observed range, because some models give all texts a cosine above 0.7.
    let cosines = || candidates.iter().filter_map(|c| c.cosine);
    let low = cosines().fold(f32::MAX, f32::min);
    let high = cosines().fold(f32::MIN, f32::max);
    let scale = |cosine: f32| if high > low { (cosine - low) / (high - low) } else { 1.0 };
    let score = |c: &Candidate| {
        let keyword = c.bm25 / best;
        // A missing vector is no evidence against a chunk.
        let semantic = c.cosine.map_or(keyword, scale);
        f32::from(c.literals) + KEYWORD_WEIGHT * keyword + (1.0 - KEYWORD_WEIGHT) * semantic
    };
    candidates.iter().map(|c| (score(c), c.place.0, c.place.1)).collect()
}
