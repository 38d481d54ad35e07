//! Splits long texts into chunks, preferably at headings, paragraphs and sentences.

use std::ops::Range;

use lakewright_storage::pack::Chunking;

/// A text and the byte offsets of its tokens.
struct Tokens<'a> {
    text: &'a str,
    starts: Vec<usize>,
}

/// Maximum characters per token, because models also split long words.
const LONG: usize = 12;

/// Returns the offsets of words, punctuation marks and characters of scripts without spaces.
fn token_starts(text: &str) -> Vec<usize> {
    let mut starts = Vec::new();
    let mut in_word = 0;
    for (at, c) in text.char_indices() {
        let is_letter = c.is_alphanumeric() && c < '\u{2e80}';
        if !c.is_whitespace() && (!is_letter || in_word % LONG == 0) {
            starts.push(at);
        }
        in_word = if is_letter { in_word + 1 } else { 0 };
    }
    starts
}

impl Tokens<'_> {
    /// Returns the first token that starts at or after an offset.
    fn at(&self, place: usize) -> usize {
        self.starts.partition_point(|start| *start < place)
    }

    fn count(&self, range: &Range<usize>) -> usize {
        self.at(range.end) - self.at(range.start)
    }

    /// Splits a range into pieces of at most `limit` tokens, trying the separators in order.
    fn cut(
        &self,
        range: Range<usize>,
        separators: &[String],
        limit: usize,
        out: &mut Vec<Range<usize>>,
    ) {
        if self.count(&range) <= limit {
            out.push(range);
            return;
        }
        let Some((separator, others)) = separators.split_first() else {
            let mut token = self.at(range.start);
            let end = self.at(range.end);
            let mut begin = range.start;
            while token + limit < end {
                // Prefer a space, so that a code or long word stays in one chunk.
                let follows_space =
                    |at: &usize| self.text[..self.starts[*at]].ends_with(char::is_whitespace);
                token = (token + 1..=token + limit).rfind(follows_space).unwrap_or(token + limit);
                out.push(begin..self.starts[token]);
                begin = self.starts[token];
            }
            out.push(begin..range.end);
            return;
        };
        let mut begin = range.start;
        for (at, matched) in self.text[range.clone()].match_indices(separator.as_str()) {
            // Split before a heading but after a full stop.
            let place =
                range.start + at + if matched.starts_with('\n') { 0 } else { matched.len() };
            if place > begin {
                self.cut(begin..place, others, limit, out);
                begin = place;
            }
        }
        if begin < range.end {
            self.cut(begin..range.end, others, limit, out);
        }
    }
}

/// Splits a text into chunks. Returns none for a blank text.
pub fn chunks<'a>(text: &'a str, how: &Chunking) -> Vec<&'a str> {
    let tokens = Tokens { text, starts: token_starts(text) };
    if tokens.starts.len() <= how.max_tokens {
        let whole = text.trim();
        return if whole.is_empty() { Vec::new() } else { vec![whole] };
    }
    let limit = how.max_tokens - how.overlap_tokens;
    let mut pieces = Vec::new();
    tokens.cut(0..text.len(), &how.separators, limit, &mut pieces);
    let mut joined: Vec<Range<usize>> = Vec::new();
    for piece in pieces {
        match joined.last_mut() {
            Some(last) if tokens.count(&(last.start..piece.end)) <= limit => last.end = piece.end,
            _ => joined.push(piece),
        }
    }
    let with_overlap = |range: Range<usize>| {
        let first = tokens.at(range.start).saturating_sub(how.overlap_tokens);
        let start = if range.start == 0 { 0 } else { tokens.starts[first].min(range.start) };
        text[start..range.end].trim()
    };
    joined.into_iter().map(with_overlap).filter(|chunk| !chunk.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn how(max_tokens: usize, overlap_tokens: usize) -> Chunking {
        Chunking { max_tokens, overlap_tokens, ..Chunking::default() }
    }

    #[test]
    fn headings_begin_chunks_and_full_stops_end_them() {
        let text =
            "Intro words here\n## One\nalpha beta gamma. delta epsilon zeta.\n## Two\neta theta";
        let pieces = chunks(text, &how(8, 0));
        assert_eq!(
            pieces,
            [
                "Intro words here",
                "## One\nalpha beta gamma.",
                "delta epsilon zeta.",
                "## Two\neta theta"
            ]
        );
        assert_eq!(chunks(text, &how(100, 0)), [text]);
        assert!(chunks(" \n ", &how(100, 0)).is_empty());
    }

    #[test]
    fn consecutive_chunks_overlap() {
        let text: Vec<String> = (0..100).map(|n| format!("w{n}")).collect();
        let pieces =
            chunks(&text.join(" "), &how(20, 5)).iter().map(|c| c.to_string()).collect::<Vec<_>>();
        assert!(pieces[1].starts_with("w10 w11 w12 w13 w14 w15 "), "{pieces:?}");
        assert_eq!(pieces.len(), 7);
    }

    #[test]
    fn texts_without_spaces_are_split() {
        let chunk_count = chunks(&"\u{4f60}".repeat(100), &how(20, 0)).len();
        assert_eq!((chunk_count, chunks(&"x".repeat(12 * 100), &how(20, 0)).len()), (5, 5));
    }

    #[test]
    fn codes_are_not_split() {
        assert_eq!(chunks("a b c d INV-7-1 e", &how(6, 0)), ["a b c d", "INV-7-1 e"]);
    }

    proptest! {
        #[test]
        fn every_word_is_in_a_chunk_and_none_is_too_long(
            text in "([a-zé]{1,6}[ .\n#]{1,3}){0,80}", limit in 16usize..40, overlap in 0usize..8,
        ) {
            let how = how(limit, overlap);
            let pieces = chunks(&text, &how);
            let mut at = 0;
            for chunk in &pieces {
                prop_assert!(token_starts(chunk).len() <= limit, "{chunk:?}");
                let place = chunk.as_ptr() as usize - text.as_ptr() as usize;
                prop_assert!(text.get(at..place).is_none_or(|gap| gap.trim().is_empty()));
                at = at.max(place + chunk.len());
            }
            prop_assert!(text[at..].trim().is_empty());
        }
    }
}
