//! Batched catalog scans. A view blocks `apply`, so these scans release it between batches and may
//! or may not see concurrent writes.

use lakewright_proto::TenantId;
use lakewright_storage::error::Result;

use crate::codec::{KeyPart, below, end_of};
use crate::keyspace::{KeySpace, Tenants, prefix_key};
use crate::propose::Catalog;
use crate::state::pairs::Pair;
use crate::state::view::{Read as _, View};

/// Pairs read per view.
const BATCH_SIZE: usize = 500;

impl Catalog {
    /// Every tenant.
    pub fn tenants(&self) -> Result<Vec<TenantId>> {
        let mut all = Vec::new();
        self.each::<Tenants>(&(), |id, _| all.push(id))?;
        Ok(all)
    }

    /// Visits every pair whose key starts with `parts`.
    pub fn each<S: KeySpace>(
        &self,
        parts: &impl KeyPart,
        visit: impl FnMut(S::Key, S::Value),
    ) -> Result<()> {
        Self::each_in::<S>(|| self.view(), parts, visit)
    }

    /// Like [`Self::each`], without the archived pairs.
    pub fn each_resident<S: KeySpace>(
        &self,
        parts: &impl KeyPart,
        visit: impl FnMut(S::Key, S::Value),
    ) -> Result<()> {
        Self::each_in::<S>(|| self.view().resident(), parts, visit)
    }

    fn each_in<'a, S: KeySpace>(
        view: impl Fn() -> View<'a>,
        parts: &impl KeyPart,
        mut visit: impl FnMut(S::Key, S::Value),
    ) -> Result<()> {
        Self::each_under(view, prefix_key::<S>(parts), |key, value| {
            visit(S::decode_key(key)?, S::decode(value)?);
            Ok(())
        })
    }

    /// Visits every encoded pair whose whole key starts with `prefix`.
    pub(super) fn each_encoded(
        &self,
        prefix: Vec<u8>,
        visit: impl FnMut(&[u8], &[u8]) -> Result<()>,
    ) -> Result<()> {
        Self::each_under(|| self.view(), prefix, visit)
    }

    fn each_under<'a>(
        view: impl Fn() -> View<'a>,
        mut from: Vec<u8>,
        mut visit: impl FnMut(&[u8], &[u8]) -> Result<()>,
    ) -> Result<()> {
        let to = end_of(&from);
        loop {
            let pairs = view().raw_range(&from, &to, BATCH_SIZE)?;
            let Some((last, _)) = pairs.last() else { return Ok(()) };
            // The smallest key after `last`.
            from = [last.as_slice(), &[0]].concat();
            pairs.iter().try_for_each(|(key, value)| visit(key, value))?;
        }
    }

    /// Visits pairs whose key starts with `parts` in reverse order, starting below `before` if
    /// given, until `visit` returns false.
    pub fn back<S: KeySpace>(
        &self,
        parts: &impl KeyPart,
        before: Option<&S::Key>,
        mut visit: impl FnMut(S::Key, S::Value) -> bool,
    ) -> Result<()> {
        let prefix = prefix_key::<S>(parts);
        let mut to = before.map_or_else(|| end_of(&prefix), |key| below(S::key(key)));
        // Batches start small, so that a short scan does not reach the archive.
        let mut size = 8;
        loop {
            let mut pairs: Vec<Pair> = Vec::new();
            {
                let view = self.view();
                while pairs.len() < size {
                    let Some(pair) = view.raw_last(&prefix, &to)? else { break };
                    to = below(pair.0.clone());
                    pairs.push(pair);
                }
            }
            let is_all = pairs.len() < size;
            size = BATCH_SIZE.min(2 * size);
            for (key, value) in pairs {
                if !visit(S::decode_key(&key)?, S::decode(&value)?) {
                    return Ok(());
                }
            }
            if is_all {
                return Ok(());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    //! Batched scans are complete and do not block commits.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::collections::BTreeMap;
    use std::sync::Arc;

    use uuid::Uuid;

    use super::*;
    use crate::keyspace::Counts;
    use crate::state::store::put_changes;
    use crate::{CatalogStore, LocalProposer};

    #[test]
    fn scans_in_either_direction_do_not_block_commits() {
        let dir = tempfile::tempdir().unwrap();
        let store = Arc::new(CatalogStore::open(dir.path(), 8 << 20).unwrap().0);
        let catalog =
            Catalog::new(Arc::clone(&store), Arc::new(LocalProposer::new(Arc::clone(&store))));
        let [a, b, c] = [1, 2, 3].map(|n| TenantId(Uuid::from_u128(n << 64)));
        let put = |tenant: TenantId, names: &[String]| {
            let mut changes = BTreeMap::new();
            for (n, name) in (0..).zip(names) {
                put_changes(
                    &Counts::key(&(tenant, name.clone())),
                    Counts::encode(&n).unwrap(),
                    &mut changes,
                );
            }
            store.write(changes.into_iter().collect(), 1).unwrap();
        };
        let names: Vec<String> = (0..BATCH_SIZE * 2 + 7).map(|n| format!("{n:06}")).collect();
        put(a, &["before".to_owned()]);
        put(b, &names);
        put(c, &["behind".to_owned()]);
        let mut seen = Vec::new();
        // This would deadlock if the scan still held its view.
        let commit = || put(a, &["again".to_owned()]);
        catalog
            .each::<Counts>(&b, |(_, name), _| {
                commit();
                seen.push(name);
            })
            .unwrap();
        assert_eq!(seen, names);
        let back = |before: Option<usize>, max_items: usize| {
            let mut seen = Vec::new();
            let before = before.map(|n| (b, names[n].clone()));
            let visit = |(_, name): (TenantId, String), _| {
                put(a, &["again".to_owned()]);
                seen.push(name);
                seen.len() < max_items
            };
            catalog.back::<Counts>(&b, before.as_ref(), visit).unwrap();
            seen.reverse();
            seen
        };
        assert_eq!(back(None, usize::MAX), names);
        assert_eq!(back(Some(BATCH_SIZE + 3), usize::MAX), names[..BATCH_SIZE + 3]);
        assert_eq!(back(Some(40), 5), names[35..40]);
        assert_eq!(back(Some(0), usize::MAX), [""; 0]);
    }
}
