//! Loads the people whose records a tenant must not store.

use std::collections::HashSet;
use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{ErasedKeys, PackPins, Renamings, Secrets, SubjectErasures};
use lakewright_catalog::records::{Renaming, SubjectErasure, SubjectTerm};
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_storage::pack::Pack;

use super::Services;
use crate::pipeline::subject::{ErasureKey, Generations, Subject};

/// Returns the packs that a tenant uses.
pub fn pinned_packs(services: &Services, tenant: TenantId) -> Result<Vec<Arc<Pack>>, Error> {
    let pins = services.catalog.view().scan::<PackPins>(&tenant)?;
    let packs = pins.iter().map(|(_, hash)| services.packs.pack(&services.catalog, hash));
    packs.collect::<Result<_, _>>().map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))
}

impl Subject {
    /// Creates a matcher for terms that were hashed with the tenant's key.
    pub fn new(
        services: &Services,
        tenant: TenantId,
        terms: &[SubjectTerm],
    ) -> Result<Self, Error> {
        let key = ErasureKey::open(services, tenant)?;
        let packs = pinned_packs(services, tenant)?;
        Ok(Self::of(&key, terms, packs.iter().map(|pack| &**pack)))
    }
}

impl ErasureKey {
    /// Decrypts the tenant's key.
    pub fn open(services: &Services, tenant: TenantId) -> Result<Self, Error> {
        let at = SubjectErasure::secret_key(tenant);
        let sealed = services.catalog.view().get::<Secrets>(&at)?.ok_or_else(|| {
            Error::new(ErrorCode::NotFound, "the tenant has no key before its first erasure")
        })?;
        Ok(Self::new(&services.secrets.open(tenant, at.1, &at.2, &sealed)?))
    }
}

/// Returns the names that have changed since a tenant's first erasure, oldest first.
pub fn renamings(services: &Services, tenant: TenantId) -> Result<Vec<Renaming>, Error> {
    let renamings = services.catalog.view().scan::<Renamings>(&tenant)?;
    Ok(renamings.into_iter().map(|(_, renaming)| renaming).collect())
}

/// Returns the tenant's erased people, or `None` if it has never erased anyone.
pub fn people(services: &Services, tenant: TenantId) -> Result<Option<Arc<Subject>>, Error> {
    let generation = services.catalog.view().erasure_generation(&tenant)?;
    if generation == 0 {
        return Ok(None);
    }
    let pins = services.catalog.view().scan::<PackPins>(&tenant)?;
    let version: (u64, Vec<String>) =
        (generation, pins.into_iter().map(|(_, hash)| hash).collect());
    if let Some((_, cached)) = services.packs.erased.get(&tenant).filter(|(of, _)| *of == version) {
        return Ok(Some(cached));
    }
    let renamings = renamings(services, tenant)?;
    let mut terms = Vec::new();
    let mut keys = Vec::new();
    let mut active = HashSet::new();
    services.catalog.each::<SubjectErasures>(&tenant, |_, request| {
        if !request.is_lifted {
            active.insert(request.number);
            terms.extend(request.terms_after(&renamings));
        }
    })?;
    services.catalog.each::<ErasedKeys>(&tenant, |(_, number, key), ()| {
        keys.extend(active.contains(&number).then_some(key));
    })?;
    let subject = Arc::new(
        Subject::new(services, tenant, &terms)?
            .with_keys(keys, Generations::new(&services.catalog, tenant))
            .with_renamings(&renamings),
    );
    services.packs.erased.force_put(tenant, (version, Arc::clone(&subject)), subject.bytes());
    Ok(Some(subject))
}
