//! Converts the replacement string of `regexp_replace`, in which `$1`, `${name}` and `\0` inserted a
//! part of the match before version 2.0.

use regex::Regex;

/// Returns the replacement with the same effect in PostgreSQL's syntax, or `None` if there is none.
/// `pattern` is `None` unless it is a constant.
pub(super) fn convert(replacement: &str, pattern: Option<&str>) -> Option<String> {
    let regex = pattern.map(Regex::new).and_then(Result::ok);
    let Some(regex) = regex.filter(|regex| names_group(replacement, regex)) else {
        let may_name_group = pattern.is_none() && names(replacement).next().is_some();
        return (!may_name_group).then(|| without_group_zero(replacement));
    };
    let mut converted = String::new();
    let mut rest = replacement;
    while let Some((before, after)) = rest.split_once('$') {
        converted.push_str(&without_group_zero(before));
        let Some((name, after)) = reference(after) else {
            converted.push('$');
            rest = after.strip_prefix('$').unwrap_or(after);
            continue;
        };
        match group(name, &regex) {
            Some(0) => converted.push_str(r"\&"),
            Some(number @ 1..=9) => converted.extend(['\\', char::from(b'0' + number as u8)]),
            Some(_) => return None,
            None => {}
        }
        rest = after;
    }
    converted.push_str(&without_group_zero(rest));
    // A repeated migration must not read a dollar sign that is now literal as a reference.
    (!names_group(&converted, &regex)).then_some(converted)
}

/// Splits the text after a dollar sign into the name of a group and the rest.
fn reference(text: &str) -> Option<(&str, &str)> {
    let end = text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(text.len());
    let found = match text.strip_prefix('{') {
        Some(braced) => braced.split_once('}'),
        None => Some(text.split_at(end)),
    };
    found.filter(|(name, _)| !name.is_empty())
}

fn names(replacement: &str) -> impl Iterator<Item = &str> {
    replacement.split('$').skip(1).filter_map(reference).map(|(name, _)| name)
}

fn group(name: &str, regex: &Regex) -> Option<usize> {
    match name.parse::<usize>() {
        Ok(number) => (number < regex.captures_len()).then_some(number),
        Err(_) => regex.capture_names().position(|own| own == Some(name)),
    }
}

/// Dollar signs were literal unless one of them named a group of the pattern.
fn names_group(replacement: &str, regex: &Regex) -> bool {
    names(replacement).any(|name| group(name, regex).is_some())
}

fn without_group_zero(text: &str) -> String {
    let parts: Vec<String> = text.split(r"\\").map(|part| part.replace(r"\0", r"\&")).collect();
    parts.join(r"\\")
}
