//! Finds the alternatives of a regular expression that an earlier one can hide. PostgreSQL takes the
//! longest match of `\d+|\w+`, whereas the `regex` crate takes the first.

const MAX_VARIANTS: usize = 32;
/// How many of the preceding alternatives each one is compared with.
const MAX_COMPARED: usize = 1_000;
/// An empty class. It disables an alternative without renumbering the groups.
const NEVER: &str = "[a&&b]";

/// Returns a copy of the pattern for each such alternative, in which the earlier ones cannot match.
pub(in crate::functions) fn variants(pattern: &str) -> Vec<String> {
    let mut variants = Vec::new();
    let mut sets = 0;
    let mut rest = pattern.char_indices();
    // For each open group, the start of each alternative.
    let mut groups = vec![vec![0]];
    while let Some((at, next)) = rest.next() {
        match next {
            '\\' => _ = rest.next(),
            '[' => {
                sets += 1;
                // A leading bracket is a member of the set.
                if let Some(last) = ["]", "^]"].iter().position(|s| rest.as_str().starts_with(*s)) {
                    rest.nth(last);
                }
            }
            ']' if sets > 0 => sets -= 1,
            _ if sets > 0 => {}
            // A non-greedy pattern does not want the longest match.
            '*' | '+' | '?' | '}' if rest.as_str().starts_with('?') => return Vec::new(),
            '(' => groups.push(vec![at + 1]),
            ')' => drop(groups.pop()),
            '|' if variants.len() < MAX_VARIANTS => {
                let Some(starts) = groups.last_mut() else { break };
                let next_prefix = prefix(rest.as_str());
                let is_hidden = starts.iter().rev().take(MAX_COMPARED).any(|start| {
                    prefix(&pattern[*start..])
                        .iter()
                        .zip(next_prefix)
                        .all(|(a, b)| a.eq_ignore_ascii_case(b))
                });
                starts.push(at + 1);
                if is_hidden {
                    let mut variant = pattern.to_owned();
                    starts[1..].iter().rev().for_each(|start| variant.insert_str(start - 1, NEVER));
                    variants.push(variant);
                }
            }
            _ => {}
        }
    }
    variants
}

/// Returns the letters and digits with which every match of an alternative begins.
fn prefix(alternative: &str) -> &[u8] {
    let text = alternative.trim_start_matches("(?s)").trim_start_matches("?:");
    let end = text.bytes().take_while(u8::is_ascii_alphanumeric).count();
    let is_optional = text[end..].starts_with(['*', '?', '{']);
    &text.as_bytes()[..end.saturating_sub(usize::from(is_optional))]
}
