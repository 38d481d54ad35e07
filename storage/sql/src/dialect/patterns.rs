//! Adapts regular expressions: `.` matches a line break, and `\y`, `\m` and `\M` match word
//! boundaries.
//!
//! ```text
//! Before: note ~ '\ya.b'
//! After:  note ~ '(?s)\ba.b'
//! ```

use arrow_schema::DataType::{Boolean, Utf8};
use datafusion::common::tree_node::Transformed;
use datafusion::logical_expr::Operator::{RegexIMatch, RegexMatch, RegexNotIMatch, RegexNotMatch};
use datafusion::logical_expr::{Expr, lit};

use super::expressions::string_literal;
use crate::functions::rows::by_row;
use crate::scalar::{Fails, Scalar};

/// Adapts a pattern that is computed. The second argument is whether it matches by line.
pub(super) const TRANSLATE: Scalar =
    by_row!("translate_pattern", Fails::Never, 2, [Utf8, Boolean], String, |row| {
        Ok(Some(translate(&with_plain_escapes(row.text(0)), row.flag(1) == Some(true))))
    });

/// Reads `\b` as a backspace and `\B` as a backslash. For a constant, this precedes planning, because
/// [`rewrite`] writes both and a plan can be analyzed twice.
pub(super) fn with_plain_escapes(pattern: &str) -> String {
    pattern.replace(r"\\", r"\x5c").replace(r"\B", r"\x5c").replace(r"\b", r"\x08")
}

/// Rewrites the pattern of an operator or function.
pub(super) fn rewrite(mut expr: Expr) -> Transformed<Expr> {
    let (pattern, is_by_line) = match &mut expr {
        Expr::BinaryExpr(e)
            if matches!(e.op, RegexMatch | RegexIMatch | RegexNotMatch | RegexNotIMatch) =>
        {
            (e.right.as_mut(), false)
        }
        Expr::ScalarFunction(call) if call.name().starts_with("regexp_") && call.args.len() > 1 => {
            let options =
                if matches!(call.name(), "regexp_replace" | "regexp_substitute") { 3 } else { 2 };
            let mut flags = call.args.iter().skip(options).filter_map(string_literal);
            let is_by_line = flags.any(|flags| flags.contains(['m', 'n']));
            (&mut call.args[1], is_by_line)
        }
        _ => return Transformed::no(expr),
    };
    *pattern = match (string_literal(pattern), &*pattern) {
        (Some(written), _) => lit(translate(written, is_by_line)),
        (_, Expr::Literal(..) | Expr::Placeholder(_)) => return Transformed::no(expr),
        (_, Expr::ScalarFunction(call))
            if [TRANSLATE.name, crate::functions::RUST_PATTERN].contains(&call.name()) =>
        {
            return Transformed::no(expr);
        }
        (_, computed) => TRANSLATE.udf().call(vec![computed.clone(), lit(is_by_line)]),
    };
    Transformed::yes(expr)
}

fn translate(pattern: &str, is_by_line: bool) -> String {
    let pattern = pattern.replace("[[:<:]]", "\\m").replace("[[:>:]]", "\\M");
    let mut out = String::new();
    let mut rest = pattern.chars();
    let mut has_dot = false;
    let mut in_set = false;
    // For each open group, the start of each alternative.
    let mut groups = vec![vec![0]];
    while let Some(next) = rest.next() {
        let after = rest.as_str();
        // PostgreSQL reads these characters literally.
        let is_literal = match next {
            '[' if in_set && after.starts_with(':') => {
                let class: String = rest.by_ref().take_while(|c| *c != ']').collect();
                // The crate's own classes cover only ASCII.
                match class.trim_matches(':') {
                    "alnum" => out.push_str("\\p{Alphabetic}0-9"),
                    name @ ("alpha" | "lower" | "upper") => out.extend(["\\p{", name, "}"]),
                    _ => out.extend(["[", class.as_str(), "]"]),
                }
                continue;
            }
            '[' => std::mem::replace(&mut in_set, true),
            ']' => {
                in_set &= (out.ends_with('[') && !out.ends_with("\\[")) || out.ends_with("[^");
                false
            }
            '&' | '~' => in_set,
            '{' => {
                !after.starts_with(|c: char| c.is_ascii_digit())
                    && out
                        .chars()
                        .nth_back(1)
                        .zip(out.chars().next_back())
                        .is_none_or(|(a, b)| a != '\\' || !"bpPuUx".contains(b))
            }
            '\\' if after.starts_with(['<', '>']) => continue,
            _ => false,
        };
        match next {
            _ if in_set => {}
            '(' => groups.push(vec![out.len() + if after.starts_with("?:") { 3 } else { 1 }]),
            '|' => groups.last_mut().into_iter().for_each(|starts| starts.push(out.len() + 1)),
            ')' => prefer_longer(&mut out, &groups.pop().unwrap_or_default()),
            _ => {}
        }
        out.extend(is_literal.then_some('\\'));
        out.push(next);
        has_dot |= next == '.';
        if next == '\\' {
            out.extend(rest.next().map(|escaped| match escaped {
                'y' => 'b',
                'Y' => 'B',
                'm' => '<',
                'M' => '>',
                'Z' => 'z',
                other => other,
            }));
        }
    }
    prefer_longer(&mut out, &groups.pop().unwrap_or_default());
    if has_dot && !is_by_line && !pattern.starts_with("(?m") {
        out.insert_str(0, "(?s)");
    }
    out
}

/// Turns `Mr|Mrs` at the end of a pattern into `Mrs|Mr`. PostgreSQL takes the longest match, whereas
/// the `regex` crate takes the first.
fn prefer_longer(pattern: &mut String, starts: &[usize]) {
    const MAX_ALTERNATIVES: usize = 1_000;
    let [first, _, ..] = *starts else { return };
    let ends = starts[1..].iter().map(|next| next - 1).chain([pattern.len()]);
    // Moving a group would change its number.
    if starts.len() > MAX_ALTERNATIVES
        || pattern[first..].contains('(')
        || pattern[first..].starts_with('?')
    {
        return;
    }
    let mut ordered: Vec<&str> = Vec::new();
    for alternative in starts.iter().zip(ends).map(|(start, end)| &pattern[*start..end]) {
        let at = ordered
            .iter()
            .position(|shorter| alternative.starts_with(*shorter))
            .unwrap_or(ordered.len());
        ordered.insert(at, alternative);
    }
    let ordered = ordered.join("|");
    pattern.replace_range(first.., &ordered);
}
