//! Catalog encoding. Keys preserve order, and values have a version byte and a checksum.

mod decoder;
mod texts;

use lakewright_proto::{
    CommandId, CommitSeq, ConnectorId, FileId, Layer, NodeId, RunId, ShardId, TableId, TenantId,
    TokenId, UserId,
};
use lakewright_storage::error::{Result, StorageError};
use serde::Serialize;
use serde::de::DeserializeOwned;
pub(crate) use texts::value_texts;
use uuid::Uuid;

/// The only value format so far: this byte, CRC-32 of the rest (little endian), MessagePack with
/// names.
const VALUE_V1: u8 = 1;

/// Encodes a value.
pub fn encode_value<T: Serialize>(value: &T) -> Result<Vec<u8>> {
    let body = rmp_serde::to_vec_named(value)
        .map_err(|e| StorageError::corrupt("a catalog value", e.to_string()))?;
    let mut out = Vec::with_capacity(body.len() + 5);
    out.push(VALUE_V1);
    out.extend_from_slice(&crc32fast::hash(&body).to_le_bytes());
    out.extend_from_slice(&body);
    Ok(out)
}

/// Verifies a value's checksum and decodes it.
pub fn decode_value<T: DeserializeOwned>(what: &str, bytes: &[u8]) -> Result<T> {
    decode(what, bytes, false)
}

/// Decodes a value and rejects unknown fields, which would otherwise be lost.
pub fn decode_strict<T: DeserializeOwned>(what: &str, bytes: &[u8]) -> Result<T> {
    decode(what, bytes, true)
}

fn decode<T: DeserializeOwned>(what: &str, bytes: &[u8], is_strict: bool) -> Result<T> {
    T::deserialize(&mut decoder::Decoder::new(verify_checksum(what, bytes)?, is_strict))
        .map_err(|e| StorageError::corrupt(what, e.to_string()))
}

fn verify_checksum<'a>(what: &str, bytes: &'a [u8]) -> Result<&'a [u8]> {
    let [VALUE_V1, a, b, c, d, body @ ..] = bytes else {
        return Err(StorageError::corrupt(what, format!("unknown format {:?}", bytes.first())));
    };
    if crc32fast::hash(body) != u32::from_le_bytes([*a, *b, *c, *d]) {
        return Err(StorageError::corrupt(what, "the checksum does not match"));
    }
    Ok(body)
}

/// A part of a key: its encoding sorts as the value does.
pub trait KeyPart: Sized {
    /// Appends the ordered encoding.
    fn put(&self, out: &mut Vec<u8>);
    /// Takes the part off the front.
    fn take(bytes: &mut &[u8]) -> Option<Self>;
    /// Returns the strings in the part.
    fn texts(self) -> Vec<String> {
        Vec::new()
    }
}

/// A suffix that sorts after every real key suffix.
const MAX_SUFFIX: [u8; 64] = [0xff; 64];

/// Returns an upper bound for all keys with this prefix.
pub(crate) fn end_of(prefix: &[u8]) -> Vec<u8> {
    [prefix, &MAX_SUFFIX].concat()
}

/// Returns a bound between this key and its predecessor.
pub(crate) fn below(mut key: Vec<u8>) -> Vec<u8> {
    if let Some(last) = key.pop().filter(|last| *last > 0) {
        key.push(last - 1);
        key.extend(MAX_SUFFIX);
    }
    key
}

fn take_array<const N: usize>(bytes: &mut &[u8]) -> Option<[u8; N]> {
    let (head, rest) = bytes.split_first_chunk::<N>()?;
    *bytes = rest;
    Some(*head)
}

macro_rules! uuid_part {
    ($($t:ident),*) => {$(
        impl KeyPart for $t {
            fn put(&self, out: &mut Vec<u8>) {
                out.extend_from_slice(self.as_bytes());
            }
            fn take(bytes: &mut &[u8]) -> Option<Self> {
                take_array::<16>(bytes).map(|b| $t(Uuid::from_bytes(b)))
            }
        }
    )*};
}
uuid_part!(TenantId, UserId, TokenId, ConnectorId, RunId, TableId, FileId, CommandId);

macro_rules! number_part {
    ($($t:ident),*) => {$(
        impl KeyPart for $t {
            fn put(&self, out: &mut Vec<u8>) {
                out.extend_from_slice(&self.0.to_be_bytes());
            }
            fn take(bytes: &mut &[u8]) -> Option<Self> {
                take_array::<8>(bytes).map(|b| $t(u64::from_be_bytes(b)))
            }
        }
    )*};
}
number_part!(NodeId, ShardId, CommitSeq);

/// The empty prefix, which matches a whole key space.
impl KeyPart for () {
    fn put(&self, _: &mut Vec<u8>) {}
    fn take(_: &mut &[u8]) -> Option<Self> {
        Some(())
    }
}

impl KeyPart for u64 {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.to_be_bytes());
    }
    fn take(bytes: &mut &[u8]) -> Option<Self> {
        take_array::<8>(bytes).map(u64::from_be_bytes)
    }
}

impl KeyPart for u32 {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.to_be_bytes());
    }
    fn take(bytes: &mut &[u8]) -> Option<Self> {
        take_array::<4>(bytes).map(u32::from_be_bytes)
    }
}

impl KeyPart for [u8; 32] {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(self);
    }
    fn take(bytes: &mut &[u8]) -> Option<Self> {
        take_array::<32>(bytes)
    }
}

/// Strings end with a zero byte, which names never contain.
impl KeyPart for String {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend(self.bytes().filter(|b| *b != 0));
        out.push(0);
    }
    fn take(bytes: &mut &[u8]) -> Option<Self> {
        let end = bytes.iter().position(|b| *b == 0)?;
        let text = std::str::from_utf8(&bytes[..end]).ok()?.to_owned();
        *bytes = &bytes[end + 1..];
        Some(text)
    }
    fn texts(self) -> Vec<String> {
        vec![self]
    }
}

impl KeyPart for Layer {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(match self {
            Layer::Bronze => 1,
            Layer::Silver => 2,
            Layer::Gold => 3,
            Layer::Platinum => 4,
            Layer::System => 5,
        });
    }
    fn take(bytes: &mut &[u8]) -> Option<Self> {
        let (head, rest) = bytes.split_first()?;
        *bytes = rest;
        Some(match head {
            1 => Layer::Bronze,
            2 => Layer::Silver,
            3 => Layer::Gold,
            4 => Layer::Platinum,
            5 => Layer::System,
            _ => return None,
        })
    }
}

macro_rules! tuple_part {
    ($($name:ident $i:tt),+) => {
        impl<$($name: KeyPart),+> KeyPart for ($($name,)+) {
            fn put(&self, out: &mut Vec<u8>) {
                $(self.$i.put(out);)+
            }
            fn take(bytes: &mut &[u8]) -> Option<Self> {
                Some(($($name::take(bytes)?,)+))
            }
            fn texts(self) -> Vec<String> {
                [$(self.$i.texts()),+].concat()
            }
        }
    };
}
tuple_part!(A 0, B 1);
tuple_part!(A 0, B 1, C 2);
tuple_part!(A 0, B 1, C 2, D 3);
tuple_part!(A 0, B 1, C 2, D 3, E 4);

#[cfg(test)]
mod tests {
    //! Key ordering, corruption detection and format stability.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_proto::ShardId;
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn value_bytes_are_frozen() {
        let bytes = encode_value(&("a".to_owned(), 7u64)).unwrap();
        assert_eq!(
            hex::encode(&bytes),
            "01210e350c92a16107",
            "format 1 is never edited, only followed by a format 2"
        );
    }

    #[test]
    fn strict_decoding_rejects_unknown_fields() {
        #[derive(serde::Serialize)]
        struct Newer {
            name: &'static str,
            inner: Vec<Inner>,
        }
        #[derive(serde::Serialize)]
        struct Inner {
            count: u64,
            added: Option<u64>,
        }
        #[derive(Debug, PartialEq, serde::Serialize, serde::Deserialize)]
        struct Known {
            name: String,
            inner: Vec<KnownInner>,
            #[serde(default)]
            since: u64,
        }
        #[derive(Debug, PartialEq, serde::Serialize, serde::Deserialize)]
        struct KnownInner {
            count: u64,
        }
        let newer =
            encode_value(&Newer { name: "a", inner: vec![Inner { count: 1, added: None }] })
                .unwrap();
        let older = Known { name: "a".into(), inner: vec![KnownInner { count: 1 }], since: 0 };
        assert_eq!(decode_value::<Known>("a value", &newer).unwrap(), older);
        let refusal = decode_strict::<Known>("a command", &newer).unwrap_err().to_string();
        assert!(refusal.contains("does not support field added"), "{refusal}");
        assert_eq!(
            decode_strict::<Known>("a command", &encode_value(&older).unwrap()).unwrap(),
            older
        );
    }

    proptest! {
        #[test]
        fn keys_round_trip_and_sort((a, b) in (("[a-z]{0,6}", any::<u64>(), any::<u32>()), ("[a-z]{0,6}", any::<u64>(), any::<u32>()))) {
            let ka = (a.0.clone(), ShardId(a.1), a.2);
            let kb = (b.0.clone(), ShardId(b.1), b.2);
            let mut ea = Vec::new();
            let mut eb = Vec::new();
            ka.put(&mut ea);
            kb.put(&mut eb);
            prop_assert_eq!(ka.cmp(&kb), ea.cmp(&eb));
            let mut rest = &ea[..];
            prop_assert_eq!(<(String, ShardId, u32)>::take(&mut rest), Some(ka));
            prop_assert!(rest.is_empty());
        }

        #[test]
        fn a_flipped_bit_is_refused(text in "[a-z]{1,40}", at in any::<prop::sample::Index>(), bit in 0u8..8) {
            let mut bytes = encode_value(&text).unwrap();
            let at = at.index(bytes.len());
            bytes[at] ^= 1 << bit;
            prop_assert!(decode_value::<String>("a test value", &bytes).is_err());
        }
    }
}
