//! Recognizes unedited inferred entities by a comment that holds their checksum. An edit makes only
//! that entity hand-written, and comments and blank lines are not edits.

use std::ops::Range;

use xxhash_rust::xxh3::xxh3_64;

const MARKER: &str = "# Follows the source's schema until edited:";

/// Finds the lines of a table's entity.
pub(super) fn entity_span(text: &str, table: &str) -> Option<Range<usize>> {
    let (mut start, mut at, mut is_found) = (0, 0, false);
    for line in text.split_inclusive('\n') {
        if line.starts_with("  - ") || line.starts_with(char::is_alphabetic) {
            if is_found {
                break;
            }
            start = at;
        }
        let name = line.strip_prefix("    table:").map(|name| name.trim().trim_matches('\''));
        is_found |= name == Some(table);
        at += line.len();
    }
    is_found.then_some(start..at)
}

fn marker(entity: &str) -> String {
    let lines = entity.lines().map(str::trim);
    let content: String = lines.filter(|line| !line.starts_with('#')).collect();
    format!("{MARKER} {:08x}", xxh3_64(content.as_bytes()) >> 32)
}

/// Returns whether a table's entity in an `entities.yaml` is inferred and unedited.
pub fn is_inferred(text: &str, table: &str) -> bool {
    entity_span(text, table).is_some_and(|span| text[span.clone()].contains(&marker(&text[span])))
}

/// Marks a table's entity as inferred.
pub fn mark(text: &str, table: &str) -> String {
    let Some(span) = entity_span(text, table) else { return text.to_owned() };
    let (mut out, entity) = (text[..span.start].to_owned(), &text[span.clone()]);
    for line in entity.split_inclusive('\n').filter(|line| !line.trim().starts_with(MARKER)) {
        if line.trim() == "fields:" {
            out.extend(["    ", &marker(entity), "\n"]);
        }
        out.push_str(line);
    }
    out + &text[span.end..]
}

/// Keeps an entity inferred across an edit that a command made.
pub fn carry_over(old_text: &str, old_table: &str, new_text: &str, new_table: &str) -> String {
    match is_inferred(old_text, old_table) {
        true => mark(new_text, new_table),
        false => new_text.to_owned(),
    }
}
