//! Reads YAML into a tree in which every value has a line number.
//!
//! The parser reports locations only for errors, but it borrows keys and simple strings from the
//! input, so their addresses identify their lines.

use std::cell::Cell;
use std::fmt;

use serde::de::{self, DeserializeSeed, MapAccess, SeqAccess, Visitor};

/// The maximum size of a file, in bytes.
const MAX_FILE_BYTES: usize = 256 << 10;
/// The maximum size of a tree, which aliases can make much larger than its file.
const MAX_TREE_BYTES: usize = 16 * MAX_FILE_BYTES;

/// An error in a file.
#[derive(Clone, Debug)]
pub(crate) struct LineError {
    pub(crate) line: u32,
    pub(crate) message: String,
}

/// A value and its 1-based line.
#[derive(Debug)]
pub(crate) struct Located<T> {
    pub(crate) line: u32,
    pub(crate) value: T,
}

impl<T> Located<T> {
    pub(crate) fn error(&self, message: impl Into<String>) -> LineError {
        LineError { line: self.line, message: message.into() }
    }
}

/// A YAML value. The line of a mapping's value is that of its key.
pub(super) type Node = Located<Value>;

#[derive(Debug)]
pub(super) enum Value {
    Null,
    Scalar(String),
    List(Vec<Node>),
    Map(Vec<(String, Node)>),
}

pub(super) fn read(bytes: &[u8]) -> Result<Node, LineError> {
    if bytes.len() > MAX_FILE_BYTES {
        let message = format!(
            "the file has {} bytes, but the limit is {MAX_FILE_BYTES}; split it into files in metrics/",
            bytes.len()
        );
        return Err(LineError { line: 1, message });
    }
    let text = std::str::from_utf8(bytes).map_err(|e| LineError {
        line: bytes[..e.valid_up_to()].split(|byte| *byte == b'\n').count() as u32,
        message: "the file is not valid UTF-8".to_owned(),
    })?;
    let text = text.trim_start_matches('\u{feff}');
    let reader = Reader {
        starts: text.split('\n').map(|line| line.as_ptr().addr()).collect(),
        line: Cell::new(1),
        size: Cell::new(0),
    };
    (&reader).deserialize(serde_yaml_ng::Deserializer::from_str(text)).map_err(|e| LineError {
        line: e.location().map_or(reader.line.get(), |at| at.line() as u32),
        message: format!("invalid YAML: {e}"),
    })
}

/// Returns the line of each item of a top-level list, after the checks of any file.
pub(crate) fn item_lines(bytes: &[u8], key: &str) -> Result<Vec<u32>, LineError> {
    Ok(read(bytes)?.list_at(key)?.iter().map(|item| item.line).collect())
}

struct Reader {
    /// The address of each line.
    starts: Vec<usize>,
    /// The line of the last borrowed string.
    line: Cell<u32>,
    size: Cell<usize>,
}

impl Reader {
    fn node<E: de::Error>(&self, line: Option<u32>, value: Value) -> Result<Node, E> {
        let text = if let Value::Scalar(text) = &value { text.len() } else { 0 };
        self.size.set(self.size.get() + size_of::<Node>() + text);
        if self.size.get() > MAX_TREE_BYTES {
            return Err(E::custom("the file is too large after its aliases are expanded"));
        }
        Ok(Node { line: line.unwrap_or(self.line.get()), value })
    }
}

impl<'de> DeserializeSeed<'de> for &Reader {
    type Value = Node;

    fn deserialize<D: de::Deserializer<'de>>(self, input: D) -> Result<Node, D::Error> {
        input.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for &Reader {
    type Value = Node;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a string, list or mapping without a tag")
    }

    fn visit_unit<E: de::Error>(self) -> Result<Node, E> {
        self.node(None, Value::Null)
    }

    fn visit_none<E: de::Error>(self) -> Result<Node, E> {
        self.visit_unit()
    }

    fn visit_bool<E: de::Error>(self, value: bool) -> Result<Node, E> {
        self.visit_str(&value.to_string())
    }

    fn visit_i64<E: de::Error>(self, value: i64) -> Result<Node, E> {
        self.visit_str(&value.to_string())
    }

    fn visit_u64<E: de::Error>(self, value: u64) -> Result<Node, E> {
        self.visit_str(&value.to_string())
    }

    fn visit_f64<E: de::Error>(self, value: f64) -> Result<Node, E> {
        self.visit_str(&value.to_string())
    }

    fn visit_str<E: de::Error>(self, value: &str) -> Result<Node, E> {
        self.node(None, Value::Scalar(value.to_owned()))
    }

    fn visit_borrowed_str<E: de::Error>(self, value: &'de str) -> Result<Node, E> {
        self.line.set(self.starts.partition_point(|start| *start <= value.as_ptr().addr()) as u32);
        self.visit_str(value)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut input: A) -> Result<Node, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = input.next_element_seed(self)? {
            items.push(item);
        }
        self.node(items.first().map(|item| item.line), Value::List(items))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut input: A) -> Result<Node, A::Error> {
        let mut entries = Vec::new();
        while let Some((key, node)) = input.next_entry_seed(self, self)? {
            let Value::Scalar(name) = key.value else {
                return Err(de::Error::custom("a key must be a string"));
            };
            entries.push((name, Node { line: key.line, value: node.value }));
        }
        self.node(entries.first().map(|(_, node)| node.line), Value::Map(entries))
    }
}
