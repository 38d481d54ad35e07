//! Locates the entries of a YAML collection, which the parser does not report.

use std::ops::Range;

/// An item of a sequence or a pair of a mapping.
pub(super) struct Entry {
    /// The offset of its dash, key or value.
    pub start: usize,
    /// Its value, without any anchor or trailing comment.
    pub value: Range<usize>,
}

pub(super) fn line_start(text: &str, at: usize) -> usize {
    text[..at].rfind('\n').map_or(0, |newline| newline + 1)
}

pub(super) fn line_end(text: &str, at: usize) -> usize {
    text[at..].find(['\r', '\n']).map_or(text.len(), |length| at + length)
}

pub(super) fn column(text: &str, at: usize) -> usize {
    at - line_start(text, at)
}

/// Skips white space, comments, anchors and the document marker.
pub(super) fn content_start(text: &str, mut at: usize) -> usize {
    loop {
        let rest = text[at..].trim_start();
        at = text.len() - rest.len();
        if rest.starts_with('#') {
            at = line_end(text, at);
        } else if rest.starts_with('&') || rest.starts_with("---") {
            at += rest.find(char::is_whitespace).unwrap_or(rest.len());
        } else {
            return at;
        }
    }
}

/// Returns the quoted strings and the other characters, except for comments and white space.
fn tokens(text: &str, span: Range<usize>) -> Option<Vec<Range<usize>>> {
    let (mut found, mut at, mut previous) = (Vec::new(), span.start, ':');
    while at < span.end {
        let (start, c) = (at, text[at..].chars().next()?);
        at += c.len_utf8();
        if c == '#' && text[..start].ends_with(char::is_whitespace) {
            at = line_end(text, at);
        } else if !c.is_whitespace() {
            if matches!(c, '\'' | '"') && "[{,:-'".contains(previous) {
                let mut is_escaped = false;
                let closes = |next: char| {
                    let is_end = next == c && !is_escaped;
                    is_escaped = c == '"' && next == '\\' && !is_escaped;
                    is_end
                };
                at += text[at..line_end(text, at)].find(closes).map_or(0, |length| length + 1);
            }
            found.push(start..at);
            previous = c;
        }
    }
    Some(found)
}

/// Returns the entries of the block or flow collection that occupies `span`.
pub(super) fn entries(text: &str, span: Range<usize>, is_mapping: bool) -> Option<Vec<Entry>> {
    let (is_flow, indent) = (text[span.start..].starts_with(['[', '{']), column(text, span.start));
    let tokens = tokens(text, span)?;
    let groups: Vec<&[Range<usize>]> = if is_flow {
        let mut depth = 0;
        let inside = tokens.get(1..tokens.len().checked_sub(1)?)?;
        let groups = inside.split(|token| {
            let token = &text[token.clone()];
            depth += i32::from(matches!(token, "[" | "{")) - i32::from(matches!(token, "]" | "}"));
            depth == 0 && token == ","
        });
        groups.filter(|group| !group.is_empty()).collect()
    } else {
        let starts_entry = |last: &Range<usize>, next: &Range<usize>| {
            text[last.end..next.start].contains('\n')
                && column(text, next.start) == indent
                && text[next.start..].starts_with('-') != is_mapping
                && !text[next.start..].starts_with([']', '}'])
        };
        tokens.chunk_by(|last, next| !starts_entry(last, next)).collect()
    };
    let entry = |group: &[Range<usize>]| {
        let (start, end) = (group.first()?.start, group.last()?.end);
        let value = match is_mapping {
            true => group.iter().find(|token| text[token.start..].starts_with(':'))?.end,
            false if is_flow => start,
            false => group.first()?.end,
        };
        Some(Entry { start, value: content_start(text, value).min(end)..end })
    };
    groups.into_iter().map(entry).collect()
}
