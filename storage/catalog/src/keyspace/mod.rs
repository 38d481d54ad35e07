//! Typed key spaces: the whole catalog is one ordered map, and each space is a prefix of it.
//!
//! The **owner** of a record is the tenant, table, shard, run or other record through which it is
//! found. This is unrelated to the node that owns a shard or a merge.
//!
//! A space is declared once, with `spaces!`. Deletion, the search of a tenant's records, the repair
//! of clock jumps and the waking of jobs all follow from the declarations.

/// Declares key spaces. Each must state:
/// - `since`: the `Feature` from which it is written.
/// - `wakes`: whose background jobs examine the catalog again after a change. See [`Wakes`].
/// - `owner`: whose records it holds, as a function of [`owner::OwnerOf`].
/// - `times`: the stored times that decide anything, as calls of [`times::Times`], or `None`.
///
/// `apply` follows `owner` and `times`, so a released space changes them only with a new feature.
macro_rules! spaces {
    ($($(#[$doc:meta])+ $name:ident = $prefix:literal $label:literal: $key:ty => $value:ty {
        since: $since:ident,
        wakes: $wakes:ident,
        owner: $($owner:ident $(::<$parent:ty>)? ($($argument:expr)?))|+,
        times: $times:expr,
    })+) => {
        $($(#[$doc])+
        pub struct $name;
        impl super::KeySpace for $name {
            const PREFIX: u8 = {
                assert!($prefix < 0xf0, "the store uses these prefixes for pieces and pages");
                $prefix
            };
            const NAME: &'static str = $label;
            type Key = $key;
            type Value = $value;

            // Not generic, so that other crates do not compile the decoders again.
            fn decode(bytes: &[u8]) -> lakewright_storage::error::Result<$value> {
                crate::codec::decode_value(concat!("a value of ", $label), bytes)
            }
        })+

        pub(super) fn declared() -> Vec<super::Space> {
            vec![$(super::Space::new::<$name>(
                lakewright_proto::Feature::$since,
                super::Wakes::$wakes,
                vec![$(super::owner::OwnerOf::<$name>::$owner $(::<$parent>)? ($($argument)?)),+],
                $times,
            )),+]
        }
    };
}

mod cluster;
mod ingestion;
mod lifecycle;
mod outputs;
pub(crate) mod owner;
mod tables;
mod tenants;
pub(crate) mod times;

use std::sync::LazyLock;

pub use cluster::*;
pub use ingestion::*;
use lakewright_proto::Feature;
use lakewright_storage::error::{Result, StorageError};
pub use lifecycle::*;
pub use outputs::*;
use serde::Serialize;
use serde::de::DeserializeOwned;
pub use tables::*;
pub use tenants::*;

use super::codec::{KeyPart, encode_value};

/// A prefix of the catalog with the types of its keys and values.
pub trait KeySpace {
    /// The first byte of its keys; never reused for another space.
    const PREFIX: u8;
    /// Its name in messages and dumps.
    const NAME: &'static str;
    /// Its keys.
    type Key: KeyPart;
    /// Its values.
    type Value: Serialize + DeserializeOwned;

    /// The whole key.
    fn key(key: &Self::Key) -> Vec<u8> {
        prefix_key::<Self>(key)
    }

    /// Decodes a whole key.
    fn decode_key(bytes: &[u8]) -> Result<Self::Key> {
        let mut rest = bytes.get(1..).unwrap_or_default();
        Self::Key::take(&mut rest).ok_or_else(|| {
            StorageError::corrupt(
                format!("a key of {}", Self::NAME),
                format!("its {} bytes cannot be read", bytes.len()),
            )
        })
    }

    /// Encodes a value.
    fn encode(value: &Self::Value) -> Result<Vec<u8>> {
        encode_value(value)
    }

    /// Decodes a value.
    fn decode(bytes: &[u8]) -> Result<Self::Value>;
}

/// The bytes of a key's leading parts, within a space.
pub fn prefix_key<S: KeySpace + ?Sized>(parts: &impl KeyPart) -> Vec<u8> {
    let mut out = Vec::with_capacity(40);
    out.push(S::PREFIX);
    parts.put(&mut out);
    out
}

/// Whose background jobs must examine the catalog again when a record changes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Wakes {
    /// No job depends on the record alone.
    Nobody,
    /// Those of the tenant whose ID starts the key.
    Tenant,
    /// Those of all tenants.
    Everyone,
}

/// The declaration of a key space, for code that handles all spaces alike.
pub struct Space {
    /// The first byte of its keys.
    pub prefix: u8,
    /// Its name in messages and dumps.
    pub name: &'static str,
    /// The feature from which it is written.
    pub since: Feature,
    pub(crate) wakes: Wakes,
    /// The ways in which its records are found from their owner.
    pub(crate) owners: Vec<owner::Owner>,
    pub(crate) times: Option<times::Mapper>,
    /// Returns the strings in a whole key.
    pub(crate) key_texts: fn(&[u8]) -> Result<Vec<String>>,
    /// Decodes a value and encodes it again.
    #[cfg(test)]
    pub(crate) recode: fn(&[u8]) -> Result<Vec<u8>>,
}

/// Every space, in the order of erasure.
pub static SPACES: LazyLock<Vec<Space>> = LazyLock::new(|| {
    let groups = [
        cluster::declared(),
        ingestion::declared(),
        lifecycle::declared(),
        outputs::declared(),
        tables::declared(),
        tenants::declared(),
    ];
    let mut all: Vec<Space> = groups.into_iter().flatten().collect();
    all.sort_by_key(|space| (space.owners[0].position(), space.prefix));
    all
});

impl Space {
    fn new<S: KeySpace + 'static>(
        since: Feature,
        wakes: Wakes,
        owners: Vec<owner::Owner>,
        times: Option<times::Fields<S>>,
    ) -> Self {
        Self {
            prefix: S::PREFIX,
            name: S::NAME,
            since,
            wakes,
            owners,
            times: times.map(times::mapper::<S>),
            key_texts: |key| Ok(S::decode_key(key)?.texts()),
            #[cfg(test)]
            recode: |value| S::encode(&S::decode(value)?),
        }
    }

    /// Returns the space of a whole key. The store's own keys have none.
    pub(crate) fn of(key: &[u8]) -> Option<&'static Self> {
        SPACES.iter().find(|space| key.first() == Some(&space.prefix))
    }
}
