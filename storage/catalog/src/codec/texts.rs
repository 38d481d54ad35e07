//! Extracts the strings of an encoded value of any type.

use std::fmt;

use lakewright_storage::error::Result;
use serde::de::{Deserialize, Deserializer, Error, MapAccess, SeqAccess, Visitor};

/// Returns every string of a value, including the keys of its maps.
pub(crate) fn value_texts(what: &str, bytes: &[u8]) -> Result<Vec<String>> {
    Ok(super::decode_value::<Node>(what, bytes)?.into_texts())
}

enum Node {
    /// A number that may be an element of a byte string.
    Byte(u8),
    Texts(Vec<String>),
}

impl Node {
    const EMPTY: Self = Self::Texts(Vec::new());

    fn into_texts(self) -> Vec<String> {
        match self {
            Self::Byte(_) => Vec::new(),
            Self::Texts(texts) => texts,
        }
    }
}

impl<'de> Deserialize<'de> for Node {
    fn deserialize<D: Deserializer<'de>>(decoder: D) -> Result<Self, D::Error> {
        decoder.deserialize_any(NodeVisitor)
    }
}

struct NodeVisitor;

impl<'de> Visitor<'de> for NodeVisitor {
    type Value = Node;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any value")
    }

    fn visit_unit<E: Error>(self) -> Result<Node, E> {
        Ok(Node::EMPTY)
    }

    fn visit_bool<E: Error>(self, _: bool) -> Result<Node, E> {
        Ok(Node::EMPTY)
    }

    fn visit_i64<E: Error>(self, _: i64) -> Result<Node, E> {
        Ok(Node::EMPTY)
    }

    fn visit_f64<E: Error>(self, _: f64) -> Result<Node, E> {
        Ok(Node::EMPTY)
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<Node, E> {
        Ok(u8::try_from(number).map_or(Node::EMPTY, Node::Byte))
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Node, E> {
        Ok(Node::Texts(vec![text.to_owned()]))
    }

    fn visit_bytes<E: Error>(self, bytes: &[u8]) -> Result<Node, E> {
        self.visit_str(&String::from_utf8_lossy(bytes))
    }

    // Serde encodes a plain `Vec<u8>` as a sequence of numbers.
    fn visit_seq<A: SeqAccess<'de>>(self, mut elements: A) -> Result<Node, A::Error> {
        let mut bytes = Vec::new();
        let mut texts = Vec::new();
        while let Some(element) = elements.next_element()? {
            match element {
                Node::Byte(byte) => bytes.push(byte),
                Node::Texts(more) => texts.extend(more),
            }
        }
        texts.extend((!bytes.is_empty()).then(|| String::from_utf8_lossy(&bytes).into_owned()));
        Ok(Node::Texts(texts))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Node, A::Error> {
        let mut texts = Vec::new();
        while let Some((key, value)) = entries.next_entry::<Node, Node>()? {
            texts.extend(key.into_texts().into_iter().chain(value.into_texts()));
        }
        Ok(Node::Texts(texts))
    }
}
