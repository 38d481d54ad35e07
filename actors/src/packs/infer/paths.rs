//! Formats the paths that inferred columns read.

use lakewright_storage::pack::{Path, Segment};

/// Formats field names as a path.
pub(super) fn path(names: &[impl AsRef<str>]) -> String {
    let steps: String = names.iter().map(|name| step(name.as_ref())).collect();
    format!("${steps}")
}

/// Formats alternative paths as inference writes them.
pub(crate) fn written<'a>(ways: impl Iterator<Item = &'a Path>) -> String {
    let ways = ways.map(|way| match way.0.as_slice() {
        [Segment::Field(name)] => path(&[name]),
        _ => way.primary_text(),
    });
    ways.collect::<Vec<_>>().join(" | ")
}

fn step(name: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || matches!(c, '_' | ' ' | '-');
    if !name.is_empty() && name.chars().all(is_plain) && name.trim() == name {
        return format!(".{name}");
    }
    // An unescaped ` | ` would separate fallback paths.
    let text = format!("[{}]", serde_json::json!(name)).replace(" | ", " \\u007c ");
    // JSON allows these characters, but YAML refuses them or reads them as line breaks.
    let escape = |c: char| match c {
        '\u{7f}'..='\u{9f}' | '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}' => {
            format!("\\u{:04x}", u32::from(c))
        }
        _ => c.to_string(),
    };
    text.chars().map(escape).collect()
}
