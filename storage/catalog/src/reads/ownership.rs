//! Follows the owners that key spaces declare, from a tenant to each of its records.

use std::collections::HashSet;

use lakewright_proto::{RunId, ShardId, TableId, TenantId};
use lakewright_storage::error::Result;

use crate::codec::{KeyPart, value_texts};
use crate::keyspace::owner::{Holdings, KeyStart, Owner};
use crate::keyspace::{
    DroppedTables, KeySpace, PackPins, Runs, SPACES, Shards, SourceShards, Space, Tables,
};
use crate::propose::Catalog;
use crate::state::view::Read;

/// An object whose ID starts the keys of its records.
#[derive(Clone, Copy)]
pub(super) enum OwnerId {
    Tenant(TenantId),
    Table(TableId),
    Shard(ShardId),
    Run(RunId),
}

impl OwnerId {
    /// Returns the owner that a record of a tenant stands for, if any.
    pub(super) fn defined_by(key: &[u8], value: &[u8]) -> Result<Option<Self>> {
        Ok(match key[0] {
            Tables::PREFIX | DroppedTables::PREFIX => Some(Self::Table(Tables::decode(value)?.id)),
            SourceShards::PREFIX => Some(Self::Shard(SourceShards::decode(value)?)),
            Runs::PREFIX => Some(Self::Run(Runs::decode(value)?.id)),
            _ => None,
        })
    }

    /// Returns the prefix of this owner's keys in a space, if it can have any there.
    pub(super) fn prefix_in(self, catalog: &impl Read, space: &Space) -> Result<Option<Vec<u8>>> {
        let [Owner::InKey(start, _)] = space.owners.as_slice() else { return Ok(None) };
        let mut prefix = vec![space.prefix];
        match (start, self) {
            (KeyStart::Tenant, Self::Tenant(id)) => id.put(&mut prefix),
            (KeyStart::Table, Self::Table(id)) => id.put(&mut prefix),
            (KeyStart::Shard, Self::Shard(id)) => id.put(&mut prefix),
            (KeyStart::Run, Self::Run(id)) => id.put(&mut prefix),
            (KeyStart::ShardOfStream, Self::Shard(id)) => {
                let Some(shard) = catalog.get::<Shards>(&id)? else { return Ok(None) };
                (shard.tenant_id, shard.stream, id).put(&mut prefix);
            }
            _ => return Ok(None),
        }
        Ok(Some(prefix))
    }
}

/// The key of a record that is found through another.
pub(super) struct LinkedKey {
    pub key: Vec<u8>,
    pub is_optional: bool,
}

/// Returns the keys that a record leads to, in the order of erasure.
pub(super) fn linked_keys(key: &[u8], value: &[u8]) -> Result<Vec<LinkedKey>> {
    let mut linked = Vec::new();
    for owner in SPACES.iter().rev().flat_map(|space| &space.owners) {
        match owner {
            Owner::Through { parent, key: derive, is_optional } if *parent == key[0] => {
                let is_optional = *is_optional;
                linked.extend(derive(key, value)?.map(|key| LinkedKey { key, is_optional }));
            }
            _ => {}
        }
    }
    Ok(linked)
}

/// An encoded record that belongs to a tenant.
#[derive(Clone, Copy)]
pub struct TenantRecord<'a> {
    /// The name of its key space.
    pub space: &'static str,
    /// Its whole key.
    pub key: &'a [u8],
    /// Its value.
    pub value: &'a [u8],
}

impl TenantRecord<'_> {
    /// Returns every string in the key and in the value, including the names of fields. Binary
    /// fields are read as UTF-8, with replacement characters.
    pub fn texts(&self) -> Result<Vec<String>> {
        let in_key = Space::of(self.key).map(|space| (space.key_texts)(self.key));
        let mut texts = in_key.transpose()?.unwrap_or_default();
        texts.extend(value_texts(self.space, self.value)?);
        Ok(texts)
    }
}

type Visit<'a> = &'a mut dyn FnMut(TenantRecord<'_>) -> Result<()>;

impl Catalog {
    /// Visits every record that belongs to a tenant, directly or through its users, tokens, tables,
    /// shards, runs and packs. It reads the archive and so blocks, but does not delay commits.
    pub fn each_tenant_record(
        &self,
        tenant: TenantId,
        mut visit: impl FnMut(TenantRecord<'_>) -> Result<()>,
    ) -> Result<()> {
        self.visit_tenant(tenant, &mut visit)
    }

    fn visit_tenant(&self, tenant: TenantId, visit: Visit<'_>) -> Result<()> {
        self.visit_owned(OwnerId::Tenant(tenant), visit)?;
        let holdings = self.holdings(tenant)?;
        for space in SPACES.iter() {
            let [Owner::InValue(is_owned)] = space.owners.as_slice() else { continue };
            self.each_encoded(vec![space.prefix], |key, value| {
                match is_owned(value, &holdings)? {
                    true => self.visit_record(space, key, value, visit),
                    false => Ok(()),
                }
            })?;
        }
        Ok(())
    }

    fn holdings(&self, tenant: TenantId) -> Result<Holdings> {
        let mut tables = HashSet::new();
        let mut packs = HashSet::new();
        self.each::<Tables>(&tenant, |_, table| tables.extend([table.id]))?;
        self.each::<DroppedTables>(&(), |id, table| {
            tables.extend((table.tenant_id == tenant).then_some(id));
        })?;
        self.each::<PackPins>(&tenant, |_, hash| packs.extend([hash]))?;
        Ok(Holdings { tenant, tables, packs })
    }

    fn visit_owned(&self, owner: OwnerId, visit: Visit<'_>) -> Result<()> {
        let view = self.view();
        let mut prefixes = Vec::new();
        for space in SPACES.iter() {
            prefixes.extend(owner.prefix_in(&view, space)?.map(|prefix| (space, prefix)));
        }
        drop(view);
        for (space, prefix) in prefixes {
            self.each_encoded(prefix, |key, value| self.visit_record(space, key, value, visit))?;
        }
        Ok(())
    }

    /// Visits a record and all that it leads to.
    fn visit_record(
        &self,
        space: &Space,
        key: &[u8],
        value: &[u8],
        visit: Visit<'_>,
    ) -> Result<()> {
        visit(TenantRecord { space: space.name, key, value })?;
        for LinkedKey { key, .. } in linked_keys(key, value)? {
            let value = self.view().raw(&key)?;
            if let Some((space, value)) = Space::of(&key).zip(value) {
                self.visit_record(space, &key, &value, visit)?;
            }
        }
        OwnerId::defined_by(key, value)?.map_or(Ok(()), |child| self.visit_owned(child, visit))
    }
}
