//! The files of a pack as one text, which `pack show` prints and the other commands accept.

use lakewright_api::admin::PackFile;

/// Ends the comment that starts a file.
const MARK: &str = " (pack file)";

/// Joins files. A single file needs no header.
pub(super) fn join(files: &[PackFile]) -> Vec<u8> {
    let mut text = Vec::new();
    for file in files {
        if text.last().is_some_and(|last| *last != b'\n') {
            text.push(b'\n');
        }
        if files.len() > 1 {
            text.extend(format!("# {}{MARK}\n", file.path).bytes());
        }
        text.extend(&file.content);
    }
    text
}

/// Splits a text at its headers. Without any, it is `entities.yaml`.
pub(super) fn split(text: &[u8]) -> Vec<PackFile> {
    let file = |path: &str| PackFile { path: path.to_owned(), content: Vec::new() };
    let mut files = Vec::new();
    let mut current = file("entities.yaml");
    let text = text.strip_prefix("\u{feff}".as_bytes()).unwrap_or(text);
    for line in text.split_inclusive(|byte| *byte == b'\n') {
        let header = std::str::from_utf8(line).unwrap_or_default().trim_end();
        match header.strip_prefix("# ").and_then(|rest| rest.strip_suffix(MARK)) {
            Some(path) => files.push(std::mem::replace(&mut current, file(path))),
            None => current.content.extend(line),
        }
    }
    let is_comment = |line: &[u8]| line.trim_ascii().first().is_none_or(|first| *first == b'#');
    if files.first().is_some_and(|head| head.content.split(|byte| *byte == b'\n').all(is_comment)) {
        files.remove(0);
    }
    files.push(current);
    files
}
