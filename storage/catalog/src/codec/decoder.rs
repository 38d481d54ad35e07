//! Decodes the MessagePack that `rmp_serde::to_vec_named` writes.
//!
//! `rmp_serde` compiles its whole parser again for each type and for each type's field names, which
//! would be more than half of this crate's code. Here the parser is not generic.

use serde::de::value::{Error, SeqDeserializer};
use serde::de::{self, DeserializeSeed, Deserializer, Error as _, Visitor};

type Result<T> = std::result::Result<T, Error>;

const MAX_DEPTH: u32 = 1024;
const NIL: u8 = 0xc0;

/// A scalar, or the length of a container.
enum Token<'de> {
    Nil,
    Bool(bool),
    Unsigned(u64),
    Signed(i64),
    Float(f64),
    Text(&'de str),
    Binary(&'de [u8]),
    Array(u64),
    Map(u64),
}

pub(super) struct Decoder<'de> {
    rest: &'de [u8],
    /// Whether an unknown field is an error.
    is_strict: bool,
    /// The last field or variant name.
    name: &'de str,
    /// The unread entries of the innermost container.
    left: u64,
    depth: u32,
}

impl<'de> Decoder<'de> {
    pub(super) fn new(rest: &'de [u8], is_strict: bool) -> Self {
        Self { rest, is_strict, name: "", left: 0, depth: 0 }
    }

    fn fail(&self, problem: &str) -> Error {
        Error::custom(format!("{problem} after {:?}", self.name))
    }

    fn take(&mut self, length: u64) -> Result<&'de [u8]> {
        self.rest.split_off(..length as usize).ok_or_else(|| self.fail("the value ends"))
    }

    /// Reads a big-endian number of `2^size` bytes.
    fn number(&mut self, size: u8) -> Result<u64> {
        Ok(self.take(1 << size)?.iter().fold(0, |number, byte| (number << 8) | u64::from(*byte)))
    }

    fn text(&mut self, length: u64) -> Result<Token<'de>> {
        std::str::from_utf8(self.take(length)?).map(Token::Text).map_err(Error::custom)
    }

    fn token(&mut self) -> Result<Token<'de>> {
        let &[marker, ref rest @ ..] = self.rest else { return Err(self.fail("the value ends")) };
        self.rest = rest;
        Ok(match marker {
            0x00..=0x7f => Token::Unsigned(marker.into()),
            0x80..=0x8f => Token::Map((marker - 0x80).into()),
            0x90..=0x9f => Token::Array((marker - 0x90).into()),
            0xa0..=0xbf => self.text((marker - 0xa0).into())?,
            NIL => Token::Nil,
            0xc2 | 0xc3 => Token::Bool(marker == 0xc3),
            0xc4..=0xc6 => Token::Binary(self.number(marker - 0xc4).and_then(|n| self.take(n))?),
            0xca => Token::Float(f32::from_bits(self.number(2)? as u32).into()),
            0xcb => Token::Float(f64::from_bits(self.number(3)?)),
            0xcc..=0xcf => Token::Unsigned(self.number(marker - 0xcc)?),
            0xd0 => Token::Signed((self.number(0)? as i8).into()),
            0xd1 => Token::Signed((self.number(1)? as i16).into()),
            0xd2 => Token::Signed((self.number(2)? as i32).into()),
            0xd3 => Token::Signed(self.number(3)? as i64),
            0xd9..=0xdb => self.number(marker - 0xd9).and_then(|n| self.text(n))?,
            0xdc | 0xdd => Token::Array(self.number(marker - 0xdb)?),
            0xde | 0xdf => Token::Map(self.number(marker - 0xdd)?),
            0xe0..=0xff => Token::Signed((marker as i8).into()),
            _ => return Err(self.fail("unsupported type")),
        })
    }

    fn skip_if(&mut self, marker: u8) -> bool {
        self.rest.strip_prefix(&[marker]).map(|rest| self.rest = rest).is_some()
    }

    fn name(&mut self) -> Result<&'de str> {
        let Token::Text(name) = self.token()? else { return Err(self.fail("expected a name")) };
        self.name = name;
        Ok(name)
    }

    fn wide_integer(&mut self) -> Result<i128> {
        match self.token()? {
            Token::Unsigned(number) => Ok(number.into()),
            Token::Signed(number) => Ok(number.into()),
            Token::Binary(bytes) => {
                bytes.try_into().map(i128::from_be_bytes).map_err(Error::custom)
            }
            _ => Err(self.fail("expected an integer")),
        }
    }

    fn container<V: Visitor<'de>>(&mut self, token: &Token<'_>, visitor: V) -> Result<V::Value> {
        let outer = self.enter(token)?;
        let value = match token {
            Token::Map(_) => visitor.visit_map(&mut *self),
            _ => visitor.visit_seq(&mut *self),
        };
        self.depth -= 1;
        if std::mem::replace(&mut self.left, outer) > 0 && value.is_ok() {
            return Err(self.fail("too many elements"));
        }
        value
    }

    /// Starts a container, and returns the unread entries of the enclosing one.
    fn enter(&mut self, token: &Token<'_>) -> Result<u64> {
        self.depth += 1;
        match token {
            _ if self.depth > MAX_DEPTH => Err(self.fail("nested too deeply")),
            Token::Array(n) | Token::Map(n) => Ok(std::mem::replace(&mut self.left, *n)),
            _ => Err(self.fail("expected an array or a map")),
        }
    }
}

impl<'de> Deserializer<'de> for &mut Decoder<'de> {
    type Error = Error;

    serde::forward_to_deserialize_any! {
        bool u8 u16 u32 u64 i8 i16 i32 i64 f32 f64 char str string bytes byte_buf unit
    }

    fn is_human_readable(&self) -> bool {
        false
    }

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        match self.token()? {
            Token::Nil => visitor.visit_unit(),
            Token::Bool(value) => visitor.visit_bool(value),
            Token::Unsigned(value) => visitor.visit_u64(value),
            Token::Signed(value) => visitor.visit_i64(value),
            Token::Float(value) => visitor.visit_f64(value),
            Token::Text(value) => visitor.visit_borrowed_str(value),
            Token::Binary(value) => visitor.visit_borrowed_bytes(value),
            token => self.container(&token, visitor),
        }
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        if self.is_strict {
            return Err(Error::custom(format!("this build does not support field {}", self.name)));
        }
        self.deserialize_any(visitor)
    }

    fn deserialize_i128<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_i128(self.wide_integer()?)
    }

    fn deserialize_u128<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_u128(self.wide_integer()? as u128)
    }

    fn deserialize_identifier<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_str(self.name()?)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        match self.skip_if(NIL) {
            true => visitor.visit_none(),
            false => visitor.visit_some(self),
        }
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        let token = self.token()?;
        self.container(&token, visitor)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        match self.token()? {
            Token::Binary(bytes) => visitor.visit_seq(SeqDeserializer::new(bytes.iter().copied())),
            token => self.container(&token, visitor),
        }
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> Result<V::Value> {
        match self.token()? {
            Token::Nil | Token::Array(0) => visitor.visit_unit(),
            _ => Err(self.fail("expected no value")),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> Result<V::Value> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &str,
        _: usize,
        v: V,
    ) -> Result<V::Value> {
        self.deserialize_seq(v)
    }

    fn deserialize_struct<V: Visitor<'de>>(self, _: &str, _: &[&str], v: V) -> Result<V::Value> {
        self.deserialize_map(v)
    }

    /// A variant is its name, or a map from its name to its content.
    fn deserialize_enum<V: Visitor<'de>>(self, _: &str, _: &[&str], v: V) -> Result<V::Value> {
        v.visit_enum(Variant { has_content: self.skip_if(0x81), decoder: self })
    }
}

impl<'de> de::SeqAccess<'de> for Decoder<'de> {
    type Error = Error;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>> {
        if self.left == 0 {
            return Ok(None);
        }
        self.left -= 1;
        seed.deserialize(self).map(Some)
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.left as usize)
    }
}

impl<'de> de::MapAccess<'de> for Decoder<'de> {
    type Error = Error;

    fn next_key_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>> {
        de::SeqAccess::next_element_seed(self, seed)
    }

    fn next_value_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<T::Value> {
        seed.deserialize(self)
    }
}

struct Variant<'a, 'de> {
    has_content: bool,
    decoder: &'a mut Decoder<'de>,
}

impl<'a, 'de> Variant<'a, 'de> {
    fn content(self) -> Result<&'a mut Decoder<'de>> {
        match self.has_content {
            true => Ok(self.decoder),
            false => Err(self.decoder.fail("expected a value")),
        }
    }
}

impl<'de> de::EnumAccess<'de> for Variant<'_, 'de> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<(T::Value, Self)> {
        Ok((seed.deserialize(&mut *self.decoder)?, self))
    }
}

impl<'de> de::VariantAccess<'de> for Variant<'_, 'de> {
    type Error = Error;

    fn unit_variant(self) -> Result<()> {
        match self.has_content {
            true => de::Deserialize::deserialize(self.decoder),
            false => Ok(()),
        }
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value> {
        seed.deserialize(self.content()?)
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value> {
        self.content()?.deserialize_seq(visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, _: &[&str], visitor: V) -> Result<V::Value> {
        self.content()?.deserialize_map(visitor)
    }
}

#[cfg(test)]
mod tests {
    //! Compares the decoder with `rmp_serde`.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::collections::BTreeMap;

    use bytes::Bytes;
    use serde::{Deserialize, Serialize};

    use super::Decoder;

    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    enum Value {
        Unit,
        Numbers(u64, i64, i128, f32, f64),
        Record { text: String, bytes: Bytes, flag: Option<bool> },
        List(Vec<Value>),
        Map(BTreeMap<usize, ()>),
    }

    fn decode(bytes: &[u8]) -> Option<Value> {
        Value::deserialize(&mut Decoder::new(bytes, false)).ok()
    }

    fn of_length(n: usize) -> Value {
        let flag = [None, Some(true), Some(false)][n % 3];
        Value::List(vec![
            Value::Record { text: "x".repeat(n), bytes: vec![200; n].into(), flag },
            Value::List(vec![Value::Unit; n]),
            Value::Map((0..n).map(|key| (key, ())).collect()),
        ])
    }

    #[test]
    fn every_width_of_every_type_is_decoded() {
        let numbers = (0..64)
            .map(|n| Value::Numbers(u64::MAX >> n, i64::MIN >> n, i128::MIN >> n, 0.1, -0.1));
        for value in numbers.chain([0, 15, 16, 31, 32, 255, 256, 65_536].map(of_length)) {
            assert_eq!(decode(&rmp_serde::to_vec_named(&value).unwrap()), Some(value));
        }
    }

    #[test]
    fn damaged_input_fails_or_means_the_same_to_both() {
        let bytes = rmp_serde::to_vec_named(&of_length(2)).unwrap();
        for at in 0..bytes.len() {
            assert_eq!(decode(&bytes[..at]), None);
            for byte in 0..=255 {
                let mut damaged = bytes.clone();
                damaged[at] = byte;
                if let Some(value) = decode(&damaged) {
                    assert_eq!(rmp_serde::from_slice(&damaged).ok(), Some(value));
                }
            }
        }
    }
}
