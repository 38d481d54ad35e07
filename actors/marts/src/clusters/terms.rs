//! Term statistics for cluster labels, and for member vectors when there is no model.

use std::collections::{BTreeMap, HashMap, HashSet};

use lakewright_search::analysis::{Analyzer, is_stop_word};
use lakewright_search::vectors::unit;
use xxhash_rust::xxh3::xxh3_64;

/// Maximum distinct terms counted per member, followed by how many of the most frequent are kept.
const COUNTED: usize = 10_000;
const KEPT: usize = 128;
/// The number of dimensions for feature hashing.
const WIDTH: usize = 512;
/// Terms per label.
const LABEL: usize = 3;
/// A label's terms must be this many times more frequent in the cluster than outside it.
const MIN_RATIO: f32 = 1.5;
/// Added to both frequencies, so that a rare term's absence elsewhere proves little.
const SMOOTHING: f32 = 0.001;
/// Words that are searchable but name no subject, sorted.
#[rustfmt::skip]
const FILLERS: &[&str] = &[
    "also", "always", "another", "cannot", "com", "could", "don", "down", "either", "else", "etc",
    "even", "every", "following", "get", "gets", "however", "http", "https", "like", "ll", "made",
    "make", "makes", "many", "may", "might", "much", "must", "need", "needs", "never", "new", "off",
    "often", "one", "out", "own", "per", "please", "re", "see", "shall", "since", "still", "two",
    "up", "us", "use", "used", "uses", "using", "ve", "via", "want", "wants", "well", "whether",
    "within", "without", "would", "www", "yes", "yet",
];

/// The term frequencies of one member.
#[derive(Default)]
pub struct Terms(BTreeMap<String, u32>);

impl Terms {
    pub fn count(&mut self, text: &str) {
        let is_term = |word: &&str| {
            (2..=64).contains(&word.len())
                && word.starts_with(char::is_alphabetic)
                && !is_stop_word(word)
                && FILLERS.binary_search(word).is_err()
        };
        for word in text.to_lowercase().split(|c: char| !c.is_alphanumeric()).filter(is_term) {
            if let Some(times) = self.0.get_mut(word) {
                *times += 1;
            } else if self.0.len() < COUNTED {
                self.0.insert(word.to_owned(), 1);
            }
        }
    }

    /// Keeps only the most frequent terms.
    pub fn trim(&mut self) {
        if self.0.len() > KEPT {
            let mut all: Vec<_> = std::mem::take(&mut self.0).into_iter().collect();
            all.sort_by_key(|(word, times)| (u32::MAX - times, xxh3_64(word.as_bytes())));
            self.0 = all.into_iter().take(KEPT).collect();
        }
    }
}

/// How a set of members uses one term.
#[derive(Clone, Copy, Default)]
struct Usage {
    members: f32,
    /// The sum of its relative frequencies, in which long and short members have equal weight.
    frequency: f32,
}

/// The usage of terms in a set of members.
#[derive(Clone, Default)]
pub struct Vocabulary {
    members: f32,
    with: HashMap<String, Usage>,
}

impl Vocabulary {
    pub fn add(&mut self, terms: &Terms) {
        self.members += 1.0;
        let length: f32 = terms.0.values().map(|times| *times as f32).sum();
        for (word, times) in &terms.0 {
            let usage = self.with.entry(word.clone()).or_default();
            usage.members += 1.0;
            usage.frequency += *times as f32 / length;
        }
    }

    /// Returns a member's TF-IDF vector, or `None` if it has no terms.
    pub fn vector(&self, terms: &Terms) -> Option<Vec<f32>> {
        let mut vector = vec![0.0; WIDTH];
        for (word, times) in &terms.0 {
            // A term unique to one member adds no similarity, so give it little weight.
            let shared = self.with.get(word).map(|usage| usage.members).filter(|with| *with > 1.0);
            let rarity = shared.map_or(0.01, |with| ((self.members + 1.0) / with).ln());
            let hash = xxh3_64(word.as_bytes());
            let sign = if hash >> 63 == 0 { 1.0 } else { -1.0 };
            vector[hash as usize % WIDTH] += sign * rarity * (1.0 + (*times as f32).ln());
        }
        unit(vector)
    }

    /// Returns the terms that best distinguish these members from the rest of `all`.
    ///
    /// A term scores its contribution to the Kullback-Leibler divergence between the two sets,
    /// weighted by the members that use it. Presence alone would favour the incidental words of
    /// long texts.
    pub fn label(&self, all: &Self) -> String {
        let others = (all.members - self.members).max(1.0);
        let scored = self.with.iter().map(|(word, usage)| {
            let inside = usage.frequency / self.members;
            let outside = all.with.get(word).map_or(0.0, |all| all.frequency - usage.frequency);
            let ratio = (inside + SMOOTHING) / (outside.max(0.0) / others + SMOOTHING);
            (ratio >= MIN_RATIO, usage.members * inside * ratio.ln(), word.as_str())
        });
        let mut words: Vec<(bool, f32, &str)> = scored.collect();
        words.sort_by(|a, b| b.0.cmp(&a.0).then(b.1.total_cmp(&a.1)).then(a.2.cmp(b.2)));
        words.truncate(words.partition_point(|word| word.0).max(1));
        let mut analyzer = Analyzer::default();
        let mut stems = HashSet::new();
        let words = words.into_iter().map(|(.., word)| word);
        let distinct = words.filter(|word| stems.insert(analyzer.term(word)));
        distinct.take(LABEL).collect::<Vec<_>>().join(", ")
    }
}

#[cfg(test)]
mod tests {
    //! Tests cluster labels.

    use super::*;

    #[test]
    fn labels_name_the_subject_instead_of_incidental_or_shared_words() {
        assert!(FILLERS.is_sorted());
        let billing = "customer invoice invoices invoice refund refund tax all the same also ";
        let billing = billing.repeat(9) + "array aside";
        let network = "customer router firewall ".repeat(20) + "invoice refund tax";
        let mut all = Vocabulary::default();
        let groups = [billing, network].map(|text| {
            let mut group = Vocabulary::default();
            let mut terms = Terms::default();
            terms.count(&text);
            group.add(&terms);
            all.add(&terms);
            group
        });
        assert_eq!(groups[0].label(&all), "invoice, refund, tax");
        assert!(groups[1].label(&all).starts_with("firewall, router"));
    }
}
