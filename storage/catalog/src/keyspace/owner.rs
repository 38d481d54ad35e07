//! The owners of records, and how the records of a key space are found from their owner.

use std::collections::HashSet;
use std::marker::PhantomData;

use lakewright_proto::{RunId, ShardId, TableId, TenantId};
use lakewright_storage::error::Result;

use super::KeySpace;

/// What happens to the records of a space when their owner is deleted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum OnDeletion {
    /// They are erased, after the spaces that have a position.
    Erased,
    /// They are erased at the position that earlier releases gave them among the owner's spaces.
    ErasedAt(u32),
    /// They remain until something else removes them.
    Kept,
}

/// The leading parts of a key that identify its owner.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum KeyStart {
    Tenant,
    Table,
    Shard,
    /// A shard's tenant, stream and ID.
    ShardOfStream,
    Run,
}

/// A tenant and its objects, which values can name.
pub(crate) struct Holdings {
    pub tenant: TenantId,
    /// Its tables, including dropped ones.
    pub tables: HashSet<TableId>,
    /// The hashes of its pinned packs.
    pub packs: HashSet<String>,
}

/// Derives a whole key from the whole key and the value of a parent record.
type DeriveKey = Box<dyn Fn(&[u8], &[u8]) -> Result<Option<Vec<u8>>> + Send + Sync>;
/// Returns whether a value belongs to a tenant.
type IsOwned = Box<dyn Fn(&[u8], &Holdings) -> Result<bool> + Send + Sync>;

/// A way to find the records of a space from their owner. [`OwnerOf`] describes each.
pub(crate) enum Owner {
    Cluster,
    InKey(KeyStart, OnDeletion),
    Through { parent: u8, key: DeriveKey, is_optional: bool },
    InValue(IsOwned),
}

impl Owner {
    /// Returns whether the deletion of the owner scans the space for keys to erase.
    pub(crate) fn erases(&self) -> bool {
        matches!(self, Self::InKey(_, OnDeletion::Erased | OnDeletion::ErasedAt(_)))
    }

    pub(super) fn position(&self) -> u32 {
        match self {
            Self::InKey(_, OnDeletion::ErasedAt(position)) => *position,
            _ => u32::MAX,
        }
    }
}

/// A key whose first part has the type `T`.
pub(super) trait StartsWith<T> {}
impl<T> StartsWith<T> for T {}
impl<A, B> StartsWith<A> for (A, B) {}
impl<A, B, C> StartsWith<A> for (A, B, C) {}
impl<A, B, C, D> StartsWith<A> for (A, B, C, D) {}
impl<A, B, C, D, E> StartsWith<A> for (A, B, C, D, E) {}

/// Derives a key of `S` from a record of `P`.
type Link<P, S> = fn(<P as KeySpace>::Key, <P as KeySpace>::Value) -> Option<<S as KeySpace>::Key>;

/// The owners that the space `S` can declare.
pub(super) struct OwnerOf<S>(PhantomData<S>);

impl<S: KeySpace + 'static> OwnerOf<S> {
    /// The records belong to no tenant.
    pub fn cluster() -> Owner {
        Owner::Cluster
    }

    /// A key starts with its tenant.
    pub fn tenant(on_deletion: OnDeletion) -> Owner
    where
        S::Key: StartsWith<TenantId>,
    {
        Owner::InKey(KeyStart::Tenant, on_deletion)
    }

    /// A key starts with its table.
    pub fn table(on_deletion: OnDeletion) -> Owner
    where
        S::Key: StartsWith<TableId>,
    {
        Owner::InKey(KeyStart::Table, on_deletion)
    }

    /// A key starts with its shard.
    pub fn shard(on_deletion: OnDeletion) -> Owner
    where
        S::Key: StartsWith<ShardId>,
    {
        Owner::InKey(KeyStart::Shard, on_deletion)
    }

    /// A key starts with the tenant, the stream and the ID of its shard.
    pub fn shard_of_stream(on_deletion: OnDeletion) -> Owner
    where
        S: KeySpace<Key = (TenantId, String, ShardId, u64)>,
    {
        Owner::InKey(KeyStart::ShardOfStream, on_deletion)
    }

    /// A key starts with its run.
    pub fn run(on_deletion: OnDeletion) -> Owner
    where
        S::Key: StartsWith<RunId>,
    {
        Owner::InKey(KeyStart::Run, on_deletion)
    }

    /// A record of `P` gives the key, and the two are erased together. The erasure does not read
    /// the record, which may be archived, so no further space can be found through it.
    pub fn through<P: KeySpace + 'static>(link: Link<P, S>) -> Owner {
        Self::linked::<P>(link, false)
    }

    /// Like [`Self::through`], for a record that may not exist. The erasure reads it.
    pub fn optional_through<P: KeySpace + 'static>(link: Link<P, S>) -> Owner {
        Self::linked::<P>(link, true)
    }

    /// Only the value names the owner. No deletion scans the space, so its records need another end.
    pub fn in_value(is_owned: fn(&S::Value, &Holdings) -> bool) -> Owner {
        Owner::InValue(Box::new(move |value, of| Ok(is_owned(&S::decode(value)?, of))))
    }

    fn linked<P: KeySpace + 'static>(link: Link<P, S>, is_optional: bool) -> Owner {
        let key: DeriveKey = Box::new(move |key, value| {
            Ok(link(P::decode_key(key)?, P::decode(value)?).map(|key| S::key(&key)))
        });
        Owner::Through { parent: P::PREFIX, key, is_optional }
    }
}
