//! Reads YAML into a tree in which every value has a line number.

use std::cell::Cell;
use std::fmt;

use lakewright_storage::pack::positions;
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
    let document = positions::Node::parse(text);
    let size = Cell::new(0);
    let reader = Reader { place: None, line: 1, size: &size }.at(document.as_ref());
    reader.deserialize(serde_yaml_ng::Deserializer::from_str(text)).map_err(|e| LineError {
        line: e.location().map_or(1, |at| at.line() as u32),
        message: format!("invalid YAML: {e}"),
    })
}

/// Returns the line of each item of a top-level list, after the checks of any file.
pub(crate) fn item_lines(bytes: &[u8], key: &str) -> Result<Vec<u32>, LineError> {
    Ok(read(bytes)?.list_at(key)?.iter().map(|item| item.line).collect())
}

/// Reads one value.
#[derive(Clone, Copy)]
struct Reader<'a> {
    /// Where it is written. The contents of an alias have only the alias's line.
    place: Option<&'a positions::Node>,
    line: u32,
    /// The size of the tree so far.
    size: &'a Cell<usize>,
}

impl<'a> Reader<'a> {
    fn at(self, place: Option<&'a positions::Node>) -> Self {
        Self { place, line: place.map_or(self.line, |place| place.line), ..self }
    }

    fn entry(self, index: usize) -> Option<&'a positions::Entry> {
        self.place?.entries.get(index)
    }

    fn node<E: de::Error>(self, value: Value) -> Result<Node, E> {
        let text = if let Value::Scalar(text) = &value { text.len() } else { 0 };
        self.size.set(self.size.get() + size_of::<Node>() + text);
        if self.size.get() > MAX_TREE_BYTES {
            return Err(E::custom("the file is too large after its aliases are expanded"));
        }
        Ok(Node { line: self.line, value })
    }
}

impl<'de> DeserializeSeed<'de> for Reader<'_> {
    type Value = Node;

    fn deserialize<D: de::Deserializer<'de>>(self, input: D) -> Result<Node, D::Error> {
        input.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Reader<'_> {
    type Value = Node;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a string, list or mapping without a tag")
    }

    fn visit_unit<E: de::Error>(self) -> Result<Node, E> {
        self.node(Value::Null)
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
        self.node(Value::Scalar(value.to_owned()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut input: A) -> Result<Node, A::Error> {
        let mut items = Vec::new();
        let item_at = |index| self.at(self.entry(index).map(|entry| &entry.value));
        while let Some(item) = input.next_element_seed(item_at(items.len()))? {
            items.push(item);
        }
        self.node(Value::List(items))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut input: A) -> Result<Node, A::Error> {
        let mut entries = Vec::new();
        loop {
            let written = self.entry(entries.len());
            let key_reader = self.at(written.and_then(|entry| entry.key.as_ref()));
            let value_reader = self.at(written.map(|entry| &entry.value));
            let Some((key, node)) = input.next_entry_seed(key_reader, value_reader)? else {
                return self.node(Value::Map(entries));
            };
            let Value::Scalar(name) = key.value else {
                return Err(de::Error::custom("a key must be a string"));
            };
            entries.push((name, Node { line: key.line, value: node.value }));
        }
    }
}
