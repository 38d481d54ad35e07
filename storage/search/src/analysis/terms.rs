//! Converts text to index terms. Segments store the terms, so a change to these rules needs a new
//! segment `Format`.
//!
//! Every word yields one term, in order, so that phrases can be matched by position. Acronyms,
//! character pairs and compounds yield additional terms, which follow the last word.

use std::borrow::Cow;
use std::collections::HashMap;

use lance_tokenizer::{AsciiFoldingFilter, RawTokenizer, Stemmer, TextAnalyzer, TokenStream};
use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;
use xxhash_rust::xxh3::xxh3_64;

/// A term longer than this many bytes is replaced by its hash.
const MAX_TERM_BYTES: usize = 64;
/// Maximum words whose terms an analyzer caches.
const MAX_CACHED: usize = 50_000;
/// Characters that join words into a compound, such as `PO-12` or `ops@example.com`.
const JOINERS: [char; 7] = ['-', '_', '.', '/', ':', '@', '&'];
/// English stop words, sorted.
#[rustfmt::skip]
const STOP_WORDS: &[&str] = &[
    "a", "about", "above", "after", "again", "against", "all", "am", "an", "and", "any", "are",
    "aren", "as", "at", "be", "because", "been", "before", "being", "below", "between", "both",
    "but", "by", "can", "couldn", "did", "didn", "do", "does", "doesn", "doing", "during", "each",
    "few", "for", "from", "further", "had", "hadn", "has", "hasn", "have", "having", "he", "her",
    "here", "hers", "herself", "him", "himself", "his", "how", "i", "if", "in", "into", "is", "isn",
    "it", "its", "itself", "just", "me", "more", "most", "my", "myself", "no", "nor", "not", "now",
    "of", "on", "once", "only", "or", "other", "our", "ours", "ourselves", "over", "same", "she",
    "should", "shouldn", "so", "some", "such", "than", "that", "the", "their", "theirs", "them",
    "themselves", "then", "there", "these", "they", "this", "those", "through", "to", "too",
    "under", "until", "very", "was", "wasn", "we", "were", "weren", "what", "when", "where",
    "which", "while", "who", "whom", "why", "will", "with", "wouldn", "you", "your", "yours",
    "yourself", "yourselves",
];

/// Returns whether a lower-case word is an English stop word.
pub fn is_stop_word(word: &str) -> bool {
    STOP_WORDS.binary_search(&word).is_ok()
}

/// Returns whether a character belongs to a script in which spaces do not delimit words: Thai,
/// Lao, Burmese, Khmer, Chinese, Japanese or Korean.
fn is_unspaced(c: char) -> bool {
    matches!(c, '\u{e00}'..='\u{eff}' | '\u{1000}'..='\u{109f}' | '\u{1780}'..='\u{17ff}'
        | '\u{2e80}'..='\u{9fff}' | '\u{ac00}'..='\u{d7af}' | '\u{f900}'..='\u{faff}'
        | '\u{20000}'..='\u{3ffff}')
}

fn is_letter(c: char) -> bool {
    c.is_alphanumeric() && !is_unspaced(c)
}

/// Composes accents and replaces ligatures, full-width letters and typographic punctuation.
pub(super) fn normalize(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return Cow::Borrowed(text);
    }
    let plain = text.chars().filter_map(|c| match c {
        // Soft hyphens and variation selectors are invisible.
        '\u{ad}' | '\u{fe00}'..='\u{fe0f}' => None,
        // NFKC would append these to the word as letters.
        '™' | '℠' | '№' => Some(' '),
        '\u{2010}'..='\u{2013}' => Some('-'),
        '’' => Some('\''),
        '“' | '”' | '„' | '«' | '»' | '「' | '」' => Some('"'),
        _ => Some(c),
    });
    Cow::Owned(plain.nfkc().collect())
}

/// Returns the word at the start of `text`. In an unspaced script, each character is a word.
fn first_word(text: &str) -> &str {
    let is_single = text.starts_with(is_unspaced);
    let continues = |c: char| !is_single && is_letter(c) || !c.is_ascii() && is_combining_mark(c);
    let end = text.char_indices().skip(1).find(|(_, c)| !continues(*c));
    let (word, rest) = text.split_at(end.map_or(text.len(), |(at, _)| at));
    if word.len() > 1 || !word.starts_with(char::is_alphabetic) {
        return word;
    }
    // C, C++ and C# are different words.
    let is_suffix = |suffix: &&str| {
        let after = rest.strip_prefix(*suffix);
        after.is_some_and(|after| !after.starts_with(|c: char| c.is_ascii_alphabetic()))
    };
    &text[..word.len() + ["++", "#"].into_iter().find(is_suffix).map_or(0, str::len)]
}

/// A word, a compound, or a run of characters in an unspaced script.
pub(super) struct Token<'a> {
    pub text: &'a str,
    pub words: Vec<&'a str>,
}

impl Token<'_> {
    /// Returns the term that identifies a compound together with its punctuation.
    pub fn compound(&self) -> Option<String> {
        let is_compound = self.words != [self.text] && !self.text.starts_with(is_unspaced);
        is_compound.then(|| shorten(self.text.to_lowercase()))
    }

    /// Returns the pairs of adjacent characters in an unspaced script.
    pub fn pairs(&self) -> Vec<String> {
        match self.text.starts_with(is_unspaced) {
            true => self.words.windows(2).map(|pair| shorten(pair.concat())).collect(),
            false => Vec::new(),
        }
    }
}

/// Splits normalized text into tokens.
pub(super) fn tokens(text: &str) -> Vec<Token<'_>> {
    let mut tokens = Vec::new();
    let mut end = 0;
    while let Some(gap) = text[end..].find(char::is_alphanumeric) {
        let before = &text[end..end + gap];
        let start = end + gap;
        let mut words = vec![first_word(&text[start..])];
        let is_ending =
            before == "'" && matches!(words[0], "s" | "t" | "d" | "m" | "ll" | "re" | "ve");
        end = start + words[0].len();
        if is_ending && !tokens.is_empty() {
            continue;
        }
        let is_run = words[0].starts_with(is_unspaced);
        loop {
            let rest = &text[end..];
            let next = if is_run { Some(rest) } else { rest.strip_prefix(JOINERS) };
            let fits = |c: char| c.is_alphanumeric() && is_unspaced(c) == is_run;
            let Some(next) = next.filter(|next| next.starts_with(fits)) else { break };
            let word = first_word(next);
            end = text.len() - next.len() + word.len();
            words.push(word);
        }
        // The punctuation of `.NET` and `Notepad++` is part of the name.
        let dot = usize::from(!is_run && before.ends_with('.') && !before.ends_with(".."));
        end = text.len() - text[end..].trim_start_matches('+').len();
        tokens.push(Token { text: &text[start - dot..end], words });
    }
    tokens
}

fn shorten(term: String) -> String {
    match term.len() > MAX_TERM_BYTES {
        true => format!("#{:x}", xxh3_64(term.as_bytes())),
        false => term,
    }
}

/// Returns whether a word is a stop word in capitals, such as `IT` or `WHO`. It is its own term.
pub(super) fn is_acronym(word: &str) -> bool {
    word.len() > 1
        && word.bytes().all(|b| b.is_ascii_uppercase())
        && is_stop_word(&word.to_ascii_lowercase())
}

/// Folds case and accents, and stems English words.
pub struct Analyzer {
    folder: TextAnalyzer,
    stemmer: TextAnalyzer,
    cache: HashMap<String, String>,
}

impl Default for Analyzer {
    fn default() -> Self {
        let folder = || TextAnalyzer::builder(RawTokenizer::default()).filter(AsciiFoldingFilter);
        Self {
            folder: folder().build(),
            stemmer: folder().filter(Stemmer::default()).build(),
            cache: HashMap::new(),
        }
    }
}

impl Analyzer {
    /// Returns the term of one word.
    pub fn term(&mut self, word: &str) -> String {
        let mut word = word.to_lowercase();
        if is_stop_word(&word) {
            // The prefix separates `am` from the stem of `AMS`.
            return format!("_{word}");
        }
        if !word.is_ascii() {
            word = word.nfd().filter(|c| !matches!(c, '\u{300}'..='\u{36f}')).nfc().collect();
        }
        // Stemming would merge codes that differ in their last letters.
        let is_code = word.len() > MAX_TERM_BYTES || word.contains(char::is_numeric);
        let analyzer = if is_code { &mut self.folder } else { &mut self.stemmer };
        let mut stream = analyzer.token_stream(&word);
        let term = TokenStream::next(&mut stream).map(|token| token.text.clone());
        shorten(term.unwrap_or_default())
    }

    /// Returns the terms of a text, separated by spaces.
    pub(crate) fn terms(&mut self, text: &str) -> String {
        let text = normalize(text);
        let mut terms = String::with_capacity(text.len());
        let mut additional = Vec::new();
        for token in tokens(&text) {
            for &word in &token.words {
                if let Some(term) = self.cache.get(word) {
                    terms.push_str(term);
                } else {
                    let term = self.term(word);
                    terms.push_str(&term);
                    if self.cache.len() < MAX_CACHED {
                        self.cache.insert(word.to_owned(), term);
                    }
                }
                terms.push(' ');
                additional.extend(is_acronym(word).then(|| word.to_owned()));
            }
            additional.extend(token.pairs());
            additional.extend(token.compound());
        }
        terms.push_str(&additional.join(" "));
        terms
    }
}

#[cfg(test)]
mod tests {
    //! Pins the stored form of terms.

    use proptest::prelude::*;

    use super::*;

    #[test]
    fn stored_terms_do_not_change() {
        assert!(STOP_WORDS.is_sorted());
        for (text, terms) in [
            ("The bank's lakes", "_the bank lake "),
            ("WHO uses C++17, C# or .NET?", "_who use c++ 17 c# _or net WHO .net"),
            ("INV-7/b.", "inv 7 b inv-7/b"),
            ("Cafe\u{301}s Straße Acme™ \u{fb01}le", "cafe strass acm file "),
            ("東京でＡＰＩ", "東 京 で api 東京 京で"),
        ] {
            assert_eq!(Analyzer::default().terms(text), terms);
        }
    }

    proptest! {
        #[test]
        fn composed_and_decomposed_text_have_the_same_terms(text in "[a-cCéÅガ한東ก่ +#.'_1-]{0,30}") {
            let decomposed: String = text.nfd().collect();
            prop_assert_eq!(Analyzer::default().terms(&text), Analyzer::default().terms(&decomposed));
        }
    }
}
