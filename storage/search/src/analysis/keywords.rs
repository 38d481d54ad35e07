//! Parses a query into terms, which BM25 scores, and literals, whose exact matches rank first.

use super::terms::{Analyzer, Token, is_acronym, is_stop_word, normalize, tokens};

/// Maximum literals per query. Each needs an index lookup.
const MAX_LITERALS: usize = 8;
/// An unquoted query with more tokens than this is not looked up as a phrase.
const PHRASE_TOKENS: usize = 8;

/// The condition under which the matches of a literal rank first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Priority {
    /// A quoted phrase, or a query that consists of one compound.
    Always,
    /// A code within a longer query. One that many rows contain, such as `IPv6`, is a mere topic.
    IfRare,
    /// The whole query, which must not lose to rows that are only similar in meaning.
    IfHybrid,
}

/// A parsed keyword query.
#[derive(Debug)]
pub struct Keywords<'a> {
    pub(crate) text: &'a str,
    pub(crate) terms: Vec<String>,
    /// Sequences of terms that must be adjacent.
    pub(crate) literals: Vec<(Vec<String>, Priority)>,
}

/// Returns whether a token looks like an identifier instead of a word or a quantity.
fn is_code(token: &Token<'_>) -> bool {
    let digits = token.text.bytes().filter(u8::is_ascii_digit).count();
    let is_mixed = digits > 0 && token.text.len() >= 4 && token.text.contains(char::is_alphabetic);
    is_mixed
        || digits >= 5
        || token.text.contains(['_', '@'])
        || token.text.matches('.').count() > 1
}

fn phrase(analyzer: &mut Analyzer, tokens: &[Token<'_>]) -> Vec<String> {
    tokens.iter().flat_map(|token| &token.words).map(|word| analyzer.term(word)).collect()
}

/// Returns the terms other than stop words.
fn significant(analyzer: &mut Analyzer, tokens: &[Token<'_>]) -> Vec<String> {
    // Capitals do not indicate an acronym in a sentence that is written in capitals.
    let has_case = tokens.len() <= 3 || tokens.iter().any(|t| t.text.contains(char::is_lowercase));
    let mut terms = Vec::new();
    for (at, token) in tokens.iter().enumerate() {
        let pairs = token.pairs();
        if !pairs.is_empty() {
            terms.extend(pairs);
            continue;
        }
        let is_conjunction = matches!(token.text, "AND" | "OR") && at > 0 && at + 1 < tokens.len();
        for &word in &token.words {
            if has_case && !is_conjunction && is_acronym(word) {
                terms.push(word.to_owned());
            } else if !is_stop_word(&word.to_lowercase()) {
                terms.push(analyzer.term(word));
            }
        }
    }
    terms
}

impl<'a> Keywords<'a> {
    /// Uses the words of a text without giving quotes or codes any meaning.
    pub fn plain(text: &'a str) -> Self {
        let terms = significant(&mut Analyzer::default(), &tokens(&normalize(text)));
        Self { text, terms, literals: Vec::new() }
    }

    /// Parses a user's query. An unpaired quote is ignored.
    pub fn parse(text: &'a str) -> Self {
        let mut query = Self::plain(text);
        let analyzer = &mut Analyzer::default();
        let normalized = normalize(text);
        let all = tokens(&normalized);
        let is_literal = all.len() == 1 || query.terms.is_empty();
        let pairs_of_quotes = normalized.matches('"').count() / 2;
        for quoted in normalized.split('"').skip(1).step_by(2).take(pairs_of_quotes) {
            query.add_literal(analyzer, &tokens(quoted), Priority::Always);
        }
        if is_literal {
            query.add_literal(analyzer, &all, Priority::Always);
        } else if all.len() <= PHRASE_TOKENS {
            query.add_literal(analyzer, &all, Priority::IfHybrid);
        }
        for code in all.iter().filter(|token| is_code(token)) {
            query.add_literal(analyzer, std::slice::from_ref(code), Priority::IfRare);
        }
        query
    }

    fn add_literal(&mut self, analyzer: &mut Analyzer, tokens: &[Token<'_>], priority: Priority) {
        let mut terms = phrase(analyzer, tokens);
        let scored = significant(analyzer, tokens);
        if scored.is_empty() {
            self.terms.extend(terms.iter().cloned());
            if let [token] = tokens {
                // A query for `who` probably means WHO.
                self.terms.push(token.text.to_uppercase());
            }
        } else if terms.len() == 1 {
            terms = scored;
        }
        // `A-1` matches `A 1` and `A-1-2` as a phrase, but only itself as a compound.
        let compound = if let [token] = tokens { token.compound() } else { None };
        for terms in [terms, Vec::from_iter(compound)] {
            let is_new =
                !terms.is_empty() && self.literals.iter().all(|literal| literal.0 != terms);
            if is_new && self.literals.len() < MAX_LITERALS {
                self.literals.push((terms, priority));
            }
        }
    }
}
