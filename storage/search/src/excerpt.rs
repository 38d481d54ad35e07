//! Finds the part of a passage that matches a query best.

use std::fmt;
use std::ops::Range;

use super::analysis::{Analyzer, Keywords};

/// Marks the place of omitted text.
const ELLIPSIS: &str = "…";
/// The weight of a query's word that is only in an adjacent sentence.
const NEARBY: f64 = 0.5;

/// Shortens the passages that one query found.
pub struct Excerpts<'a> {
    query: Keywords<'a>,
    analyzer: Analyzer,
    max_chars: usize,
}

/// A part of a passage. Its text marks where the passage continues.
pub struct Excerpt {
    passage: String,
    part: Range<usize>,
}

impl Excerpt {
    /// Returns whether this shows a sentence of another passage. Equal text is not enough, because
    /// headings repeat: the passages must also agree around it, as overlapping ones do.
    fn shows(&self, other: &str, sentence: Range<usize>) -> bool {
        let (before, from) = other.split_at(sentence.start);
        let mut places = self.passage[self.part.clone()].match_indices(other[sentence].trim_end());
        places.any(|(at, _)| {
            let (own_before, own_from) = self.passage.split_at(self.part.start + at);
            (before.ends_with(own_before) || own_before.ends_with(before))
                && (from.starts_with(own_from) || own_from.starts_with(from))
        })
    }
}

impl fmt::Display for Excerpt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mark = |is_cut: bool| if is_cut { ELLIPSIS } else { "" };
        let start = mark(self.part.start > 0);
        let end = mark(self.part.end < self.passage.len());
        write!(f, "{start}{}{end}", self.passage[self.part.clone()].trim())
    }
}

/// Splits a text into sentences and lines, and those into pieces of at most `max_chars`.
fn sentences(text: &str, max_chars: usize) -> Vec<Range<usize>> {
    let mut all = Vec::new();
    let mut start = 0;
    let mut chars = 0;
    let mut previous = ' ';
    let mut has_ended = false;
    let mut word = 0;
    for (at, c) in text.char_indices() {
        if previous.is_whitespace() && !c.is_whitespace() {
            word = at;
        }
        let is_next = has_ended && !c.is_whitespace();
        if is_next || chars >= max_chars {
            let end = if is_next || word <= start { at } else { word };
            all.push(start..end);
            start = end;
            chars = text[end..at].chars().count();
            has_ended = false;
        }
        has_ended |= matches!(c, '\n' | '。' | '！' | '？')
            || c.is_whitespace() && matches!(previous, '.' | '!' | '?');
        previous = c;
        chars += 1;
    }
    all.push(start..text.len());
    all
}

impl<'a> Excerpts<'a> {
    /// Prepares excerpts of at most `max_chars` characters.
    pub fn new(query: Keywords<'a>, max_chars: usize) -> Self {
        Self { query, analyzer: Analyzer::default(), max_chars }
    }

    /// Scores sentences by the query's words. One that few of them contain counts more.
    fn scores(&mut self, sentences: &[&str]) -> Vec<f64> {
        let terms: Vec<String> =
            sentences.iter().map(|text| format!(" {} ", self.analyzer.terms(text))).collect();
        let holders = |wanted: &str| -> Vec<bool> {
            let wanted = format!(" {wanted} ");
            terms.iter().map(|word_terms| word_terms.contains(&wanted)).collect()
        };
        let mut words: Vec<&String> = self.query.terms.iter().collect();
        words.sort_unstable();
        words.dedup();
        let mut scores = vec![0.0; terms.len()];
        let mut total = 0.0;
        for has in words.into_iter().map(|word| holders(word)) {
            let count = has.iter().filter(|has| **has).count();
            if count == 0 {
                continue;
            }
            let weight = (terms.len() as f64 / count as f64).ln_1p();
            total += weight;
            for (at, score) in scores.iter_mut().enumerate() {
                if has[at] {
                    *score += weight;
                } else if has[at.saturating_sub(1)..has.len().min(at + 2)].contains(&true) {
                    *score += NEARBY * weight;
                }
            }
        }
        // As in the ranking, an exact match comes first.
        for (literal, _) in &self.query.literals {
            for (score, has) in scores.iter_mut().zip(holders(&literal.join(" "))) {
                *score += if has { total } else { 0.0 };
            }
        }
        scores
    }

    /// Returns the best sentence of a passage with as much context as fits, or the start of a
    /// passage that has none of the words. Returns `None` if the sentence is in one of the `shown`
    /// excerpts, which happens because consecutive passages overlap.
    pub fn of(&mut self, passage: &str, shown: &[Excerpt]) -> Option<Excerpt> {
        let room = self.max_chars.saturating_sub(2).max(2);
        let places = sentences(passage, room / 2);
        let texts: Vec<&str> = places.iter().map(|place| &passage[place.clone()]).collect();
        let scores = self.scores(&texts);
        let is_new =
            |at: usize| !shown.iter().any(|other| other.shows(passage, places[at].clone()));
        let best = (0..texts.len()).rev().max_by(|a, b| {
            scores[*a].total_cmp(&scores[*b]).then_with(|| is_new(*a).cmp(&is_new(*b)))
        });
        let best = best.filter(|best| is_new(*best))?;
        let excerpt = |part| Some(Excerpt { passage: passage.to_owned(), part });
        if passage.chars().nth(self.max_chars).is_none() {
            return excerpt(0..passage.len());
        }
        let mut left = room.saturating_sub(texts[best].chars().count());
        let mut take = |at: usize| {
            let rest = texts.get(at).and_then(|text| left.checked_sub(text.chars().count()));
            left = rest.unwrap_or(left);
            rest.is_some()
        };
        let mut first = best;
        let mut last = best;
        loop {
            // What follows comes first, because an answer follows its heading or question.
            let after = take(last + 1);
            let before = first > 0 && take(first - 1);
            if !after && !before {
                break;
            }
            first -= usize::from(before);
            last += usize::from(after);
        }
        excerpt(places[first].start..places[last].end)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use proptest::prelude::*;

    use super::*;

    fn excerpt(passage: &str, query: &str, max_chars: usize) -> String {
        Excerpts::new(Keywords::parse(query), max_chars).of(passage, &[]).unwrap().to_string()
    }

    #[test]
    fn an_overlap_is_dropped_but_a_repeated_heading_is_not() {
        let mut excerpts = Excerpts::new(Keywords::parse("warranty"), 100);
        let shown = [excerpts.of("An anvil.\nWarranty\nTwo years. Ask us.", &[]).unwrap()];
        for (passage, is_new) in [
            ("anvil.\nWarranty\nTwo years. Ask us. A crane.", false),
            ("Tools. An anvil.\nWarranty", false),
            ("A crane.\nWarranty\nTwo years. Ask us.", true),
            ("Warranty\nNine years.", true),
        ] {
            assert_eq!(excerpts.of(passage, &shown).is_some(), is_new, "{passage:?}");
        }
    }

    #[test]
    fn rare_words_and_phrases_decide() {
        let filler = "A refund is filed. ".repeat(20);
        let text =
            format!("{filler}Sale of a bill. {filler}Deadlines vary. {filler}A bill of sale.");
        assert!(excerpt(&text, "refund deadline", 60).contains("Deadlines vary."));
        assert!(excerpt(&text, "\"bill of sale\"", 60).ends_with("A bill of sale."));
        assert!(excerpt(&text, "absent", 60).starts_with("A refund"));
    }

    proptest! {
        #[test]
        fn an_excerpt_fits_and_has_the_match(
            before in "[ab東 .\n]{0,300}", after in "[ab東 .\n]{0,300}", max_chars in 40usize..200,
        ) {
            let text = format!("{before} needle {after}");
            let part = excerpt(&text, "needle", max_chars);
            prop_assert!(part.chars().count() <= max_chars, "{part:?}");
            prop_assert!(part.contains("needle") && text.contains(part.trim_matches('…')));
        }
    }
}
