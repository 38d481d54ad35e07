//! Functions that search, take apart and change JSON documents.

use arrow_schema::DataType::{self, Boolean, Int64, Utf8};
use datafusion::common::exec_err;
use datafusion::error::Result as DfResult;

use super::document::{Node, Style, are_equal, elements, members, quote, unquote};
use crate::functions::rows::{Row, Texts, by_row};
use crate::scalar::{Fails, Scalar};

fn texts() -> DataType {
    DataType::new_list(Utf8, true)
}

/// The cast to `jsonb`.
const JSONB_IN: Scalar = by_row!("jsonb_in", Fails::ForAny, 1, [Utf8], String, |row| {
    Node::read(row.text(0))?.to_jsonb().map(Some)
});
pub(crate) const CONCAT: Scalar =
    by_row!("jsonb_concat", Fails::ForAny, 2, [Utf8, Utf8], String, concat);

pub(crate) const SORT_KEY: Scalar =
    by_row!("jsonb_sort_key", Fails::ForAny, 1, [Utf8], String, |row| sort_key(row.text(0))
        .map(Some));
pub(super) const CONTAINS: Scalar =
    by_row!("jsonb_contains", Fails::ForAny, 2, [Utf8, Utf8], bool, |row| {
        contains(row.text(0), row.text(1), 0).map(Some)
    });
pub(super) const DELETE: Scalar =
    by_row!("jsonb_delete", Fails::ForAny, 2, [Utf8, texts()], String, delete);
pub(super) const DELETE_AT: Scalar =
    by_row!("jsonb_delete_at", Fails::ForAny, 2, [Utf8, Int64], String, |row| {
        elements(row.text(0))?;
        change(row.text(0), &[row.integer(1).map(|at| at.to_string())], Change::Delete, 0).map(Some)
    });
/// `->` and `->>` for an index, which can count from the end.
pub(super) const ELEMENT: Scalar =
    by_row!("json_element", Fails::Never, 2, [Utf8, Int64], String, element);
pub(super) const ELEMENT_TEXT: Scalar =
    by_row!("json_element_text", Fails::Never, 2, [Utf8, Int64], String, |row| {
        Ok(element(row)?.as_deref().and_then(unquote))
    });

pub(super) const FUNCTIONS: [Scalar; 24] = [
    JSONB_IN,
    CONCAT,
    SORT_KEY,
    CONTAINS,
    DELETE,
    DELETE_AT,
    ELEMENT,
    ELEMENT_TEXT,
    by_row!("json_in", Fails::ForAny, 1, [Utf8], String, |row| {
        Node::read(row.text(0)).map(|_| Some(row.text(0).to_owned()))
    }),
    by_row!("json_or_null", Fails::Never, 1, [Utf8], String, |row| {
        Ok(Node::read(row.text(0)).is_ok().then(|| row.text(0).to_owned()))
    }),
    by_row!("json_at", Fails::Never, 2, [Utf8, texts()], String, at_path),
    by_row!("json_text_at", Fails::Never, 2, [Utf8, texts()], String, |row| {
        Ok(at_path(row)?.as_deref().and_then(unquote))
    }),
    by_row!("json_typeof", Fails::ForAny, 1, [Utf8], String, |row| {
        Ok(Some(Node::read(row.text(0))?.type_name().to_owned()))
    }),
    by_row!("jsonb_pretty", Fails::ForAny, 1, [Utf8], String, |row| {
        Node::read(row.text(0))?.format(Style::Indented).map(Some)
    }),
    by_row!("json_strip_nulls", Fails::ForAny, 1, [Utf8], String, |row| {
        Node::read(row.text(0))?.format(Style::WithoutNulls).map(Some)
    }),
    by_row!("jsonb_exists", Fails::ForAny, 2, [Utf8, Utf8], bool, |row| {
        Ok(Some(has_key(&Node::read(row.text(0))?, row.text(1))))
    }),
    by_row!("jsonb_exists_any", Fails::ForAny, 2, [Utf8, texts()], bool, |row| {
        let node = Node::read(row.text(0))?;
        Ok(Some(row.texts(1).iter().flatten().any(|key| has_key(&node, key))))
    }),
    by_row!("jsonb_exists_all", Fails::ForAny, 2, [Utf8, texts()], bool, |row| {
        let node = Node::read(row.text(0))?;
        Ok(Some(row.texts(1).iter().flatten().all(|key| has_key(&node, key))))
    }),
    by_row!("jsonb_delete_path", Fails::ForAny, 2, [Utf8, texts()], String, |row| {
        change(row.text(0), &row.texts(1), Change::Delete, 0).map(Some)
    }),
    by_row!("jsonb_set", Fails::ForAny, 3, [Utf8, texts(), Utf8, Boolean], String, |row| {
        let set = Change::Set { value: row.text(2), creates: row.flag(3).unwrap_or(true) };
        change(row.text(0), &row.texts(1), set, 0).map(Some)
    }),
    by_row!("jsonb_insert", Fails::ForAny, 3, [Utf8, texts(), Utf8, Boolean], String, |row| {
        let insert = Change::Insert { value: row.text(2), is_after: row.flag(3) == Some(true) };
        change(row.text(0), &row.texts(1), insert, 0).map(Some)
    }),
    // With a second argument, the next two return text instead of JSON.
    by_row!("json_element_list", Fails::ForAny, 1, [Utf8, Boolean], Texts, |row| {
        Ok(Some(elements(row.text(0))?.into_iter().map(|item| listed(row, item)).collect()))
    }),
    by_row!("json_value_list", Fails::ForAny, 1, [Utf8, Boolean], Texts, |row| {
        Ok(Some(members(row.text(0))?.into_iter().map(|(_, item)| listed(row, item)).collect()))
    }),
    by_row!("json_key_list", Fails::ForAny, 1, [Utf8], Texts, |row| {
        Ok(Some(members(row.text(0))?.into_iter().map(|(key, _)| Some(key)).collect()))
    }),
];

fn listed(row: Row<'_>, value: &str) -> Option<String> {
    row.flag(1).map_or_else(|| Some(value.to_owned()), |_| unquote(value))
}

/// Resolves an index that counts from the end if it is negative.
fn position(index: i64, length: usize) -> Option<usize> {
    let index = if index < 0 { index + length as i64 } else { index };
    usize::try_from(index).ok().filter(|at| *at < length)
}

fn element(row: Row<'_>) -> DfResult<Option<String>> {
    let items = elements(row.text(0)).unwrap_or_default();
    Ok(row.integer(1).and_then(|at| position(at, items.len())).map(|at| items[at].to_owned()))
}

fn at_path(row: Row<'_>) -> DfResult<Option<String>> {
    let extracted = row.texts(1).into_iter().try_fold(row.text(0), |text, step| {
        let step = step?;
        match Node::read(text).ok()? {
            Node::Array(items) => Some(items[position(step.parse().ok()?, items.len())?]),
            Node::Object(members) => members.iter().rfind(|m| m.0 == step).map(|m| m.1),
            Node::Scalar(_) => None,
        }
    });
    Ok(extracted.map(str::to_owned))
}

fn has_key(node: &Node<'_>, key: &str) -> bool {
    match node {
        Node::Array(items) => items.iter().any(|item| are_equal(item, &quote(key))),
        Node::Object(members) => members.iter().any(|(member_key, _)| member_key == key),
        Node::Scalar(value) => are_equal(value, &quote(key)),
    }
}

fn contains(whole: &str, part: &str, depth: usize) -> DfResult<bool> {
    let is_among = |candidates: &[&str], part: &str| {
        let mut results = candidates.iter().map(|element| contains(element, part, depth + 1));
        results.find(|result| !matches!(result, Ok(false))).unwrap_or(Ok(false))
    };
    match (Node::nested(whole, depth)?, Node::read(part)?) {
        (Node::Scalar(a), Node::Scalar(b)) => Ok(are_equal(a, b)),
        (Node::Array(items), Node::Scalar(_)) if depth == 0 => is_among(&items, part),
        (Node::Array(items), Node::Array(wanted)) => {
            wanted.iter().try_fold(true, |all, item| Ok(all && is_among(&items, item)?))
        }
        (Node::Object(members), Node::Object(wanted)) => {
            wanted.iter().try_fold(true, |all, (key, value)| {
                let member = members.iter().rfind(|m| m.0 == *key).map(|m| m.1);
                Ok(all && is_among(member.as_slice(), value)?)
            })
        }
        _ => Ok(false),
    }
}

/// Returns a string that sorts as the document does: by type, then by size, then by content.
fn sort_key(text: &str) -> DfResult<String> {
    fn append(out: &mut String, text: &str) -> DfResult<()> {
        let node = Node::read(text)?;
        match (&node, node.type_name()) {
            (Node::Array(items), _) => {
                out.push_str(&format!("6{:010}", items.len()));
                items.iter().try_for_each(|item| append(out, item))?;
            }
            (Node::Object(members), _) => {
                out.push_str(&format!("7{:010}", members.len()));
                for (key, value) in members {
                    out.extend([key.as_str(), "\0"]);
                    append(out, value)?;
                }
            }
            (_, "null") => out.push('1'),
            (_, "string") => out.extend(["2", unquote(text).unwrap_or_default().as_str(), "\0"]),
            (_, "boolean") => out.extend(["5", text]),
            _ => {
                let size = text.trim_start_matches('-');
                let (whole, fraction) = size.split_once('.').unwrap_or((size, ""));
                let digits =
                    format!("{:010}{whole}{}", whole.len(), fraction.trim_end_matches('0'));
                if size == text {
                    out.extend(["4", digits.as_str(), "\0"]);
                } else {
                    out.push('3');
                    out.extend(digits.bytes().map(|d| char::from((b'0' + b'9').wrapping_sub(d))));
                    out.push('~');
                }
            }
        }
        Ok(())
    }
    // Normalizing also limits the depth. An empty array sorts first.
    let text = Node::read(text)?.to_jsonb()?;
    let mut key = String::new();
    if text != "[]" {
        append(&mut key, &text)?;
    }
    Ok(key)
}

fn concat(row: Row<'_>) -> DfResult<Option<String>> {
    let as_items = |at: usize| elements(row.text(at)).unwrap_or_else(|_| vec![row.text(at)]);
    let joined = match (Node::read(row.text(0))?, Node::read(row.text(1))?) {
        (Node::Object(a), Node::Object(b)) => Node::Object([a, b].concat()),
        _ => Node::Array([as_items(0), as_items(1)].concat()),
    };
    joined.to_jsonb().map(Some)
}

fn delete(row: Row<'_>) -> DfResult<Option<String>> {
    let mut node = Node::read(row.text(0))?;
    for key in row.texts(1).into_iter().flatten() {
        match &mut node {
            Node::Array(items) => items.retain(|item| !are_equal(item, &quote(&key))),
            Node::Object(members) => members.retain(|(member_key, _)| *member_key != key),
            Node::Scalar(_) => return exec_err!("cannot delete from a JSON scalar"),
        }
    }
    node.to_jsonb().map(Some)
}

#[derive(Clone, Copy)]
enum Change<'a> {
    Delete,
    Set { value: &'a str, creates: bool },
    Insert { value: &'a str, is_after: bool },
}

fn change(text: &str, path: &[Option<String>], how: Change<'_>, depth: usize) -> DfResult<String> {
    let changed: String;
    let mut node = Node::nested(text, depth)?;
    let Some((step, rest)) = path.split_first() else { return node.to_jsonb() };
    let Some(step) = step else { return exec_err!("a JSON path must not contain NULL") };
    let added = match how {
        Change::Set { value, creates: true } | Change::Insert { value, .. } if rest.is_empty() => {
            Some(value)
        }
        _ => None,
    };
    match &mut node {
        Node::Scalar(_) if depth == 0 => return exec_err!("cannot change a path in a JSON scalar"),
        Node::Scalar(_) => {}
        Node::Object(members) => match (members.iter().rposition(|m| m.0 == *step), how) {
            (None, _) => members.extend(added.map(|value| (step.clone(), value))),
            (Some(at), _) if !rest.is_empty() => {
                changed = change(members[at].1, rest, how, depth + 1)?;
                members[at].1 = &changed;
            }
            (Some(_), Change::Delete) => members.retain(|m| m.0 != *step),
            (Some(at), Change::Set { value, .. }) => members[at].1 = value,
            (Some(_), Change::Insert { .. }) => {
                return exec_err!("the key {step:?} already exists; use jsonb_set to replace it");
            }
        },
        Node::Array(items) => {
            let Ok(index) = step.parse::<i64>() else {
                return exec_err!("the path element {step:?} is not an array index");
            };
            match (position(index, items.len()), how) {
                (None, _) if index < 0 => drop(items.splice(0..0, added)),
                (None, _) => items.extend(added),
                (Some(at), _) if !rest.is_empty() => {
                    changed = change(items[at], rest, how, depth + 1)?;
                    items[at] = &changed;
                }
                (Some(at), Change::Delete) => _ = items.remove(at),
                (Some(at), Change::Set { value, .. }) => items[at] = value,
                (Some(at), Change::Insert { value, is_after }) => {
                    items.insert(at + usize::from(is_after), value);
                }
            }
        }
    }
    node.to_jsonb()
}
