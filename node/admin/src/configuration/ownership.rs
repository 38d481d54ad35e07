//! Which resources belong to a tenant's configuration, and may therefore be pruned or drift.
//!
//! A resource belongs to it once applied files have declared it. Whatever else users create is theirs.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::AppliedResources;
use lakewright_catalog::records::{AppliedNames, Tenant};
use lakewright_proto::{Error, Feature, TenantId, UserId};
use lakewright_query::views::Views;
use parking_lot::Mutex;

use crate::base::Base;

type ByKind = BTreeMap<String, AppliedNames>;

/// The stored resources of a configuration, and those that one plan finds in the files.
#[derive(Default)]
pub(super) struct Ownership {
    stored: ByKind,
    /// Whether only a release that kept no record can have applied files.
    is_unrecorded: bool,
    planned: Mutex<Planned>,
}

#[derive(Default)]
struct Planned {
    /// Only the kinds that the caller may change.
    declared: ByKind,
    /// The places of the declared resources in an export.
    places: BTreeSet<String>,
    /// The user's relation that needs a resource, by kind and name.
    needed: BTreeMap<(String, String), String>,
    /// The kinds and new names of the stored resources that follow a rename.
    renamed: BTreeSet<(String, String)>,
    /// The omitted resources that such a release would have pruned.
    unknown: BTreeSet<String>,
    warnings: Vec<String>,
}

impl Ownership {
    pub fn read(base: &Base, tenant: &Tenant) -> Result<Self, Error> {
        let stored = base.services().catalog.view().scan::<AppliedResources>(&tenant.id)?;
        let is_unrecorded =
            stored.is_empty() && (tenant.migrated_at.is_some() || !tenant.is_migrated());
        let stored = stored.into_iter().map(|((_, kind), names)| (kind, names)).collect();
        Ok(Self { stored, is_unrecorded, planned: Mutex::default() })
    }

    pub fn declare(&self, kind: &str, names: AppliedNames) {
        self.planned.lock().declared.entry(kind.to_owned()).or_default().extend(names);
    }

    pub fn declare_places(&self, places: impl IntoIterator<Item = String>) {
        self.planned.lock().places.extend(places);
    }

    pub fn places(&self) -> BTreeSet<String> {
        self.planned.lock().places.clone()
    }

    /// Returns whether earlier files have declared a resource. Only a relation has an `owner`.
    pub fn has(&self, kind: &str, name: &str, owner: Option<UserId>) -> bool {
        self.stored.get(kind).and_then(|names| names.get(name)) == Some(&owner)
    }

    /// Notes that a resource gets another name, whether or not the files declare it.
    pub fn rename(&self, kind: &str, old: &str, new: &str) {
        if self.has(kind, old, None) {
            self.planned.lock().renamed.insert((kind.to_owned(), new.to_owned()));
        }
    }

    /// Keeps a resource from being pruned while a user's relation needs it.
    pub fn spare(&self, kind: &str, name: &str, reader: &str) {
        let key = (kind.to_owned(), name.to_owned());
        self.planned.lock().needed.entry(key).or_insert_with(|| reader.to_owned());
    }

    /// Returns whether a resource that the files omit can be pruned.
    pub fn releases(&self, kind: &str, name: &str, owner: Option<UserId>) -> bool {
        let mut planned = self.planned.lock();
        let key = (kind.to_owned(), name.to_owned());
        if !self.has(kind, name, owner) && !planned.renamed.contains(&key) {
            planned.unknown.extend(self.is_unrecorded.then(|| format!("{kind} {name}")));
            return false;
        }
        let Some(reader) = planned.needed.get(&key) else {
            return true;
        };
        let warning = format!("{kind} {name} is not pruned while {reader} needs it");
        if !planned.warnings.contains(&warning) {
            planned.warnings.push(warning);
        }
        false
    }

    pub fn warnings(&self) -> Vec<String> {
        let planned = self.planned.lock();
        let unknown = (!planned.unknown.is_empty()).then(|| {
            format!(
                "the files omit {}; these are not pruned, because no files have declared them since \
                 the upgrade",
                Views::list(&planned.unknown)
            )
        });
        planned.warnings.iter().cloned().chain(unknown).collect()
    }

    /// Returns the changed kinds with the declared resources added. Once the others are pruned,
    /// only those that were spared remain.
    fn changed(&self, is_pruned: bool) -> ByKind {
        let planned = self.planned.lock();
        let mut changed = ByKind::new();
        for (kind, declared) in &planned.declared {
            let stored = self.stored.get(kind).cloned().unwrap_or_default();
            let mut names = stored.clone();
            let renamed = planned.renamed.iter().filter(|(of, _)| of == kind);
            names.extend(renamed.map(|(_, name)| (name.clone(), None)));
            names.retain(|name, _| {
                !is_pruned || planned.needed.contains_key(&(kind.clone(), name.clone()))
            });
            names.extend(declared.clone());
            if names != stored {
                changed.insert(kind.clone(), names);
            }
        }
        changed
    }

    /// Returns whether a plan without changes still has something to record.
    pub fn is_outdated(&self, prunes: bool) -> bool {
        !self.changed(prunes).is_empty()
    }

    /// Records the declared resources. Call it before the changes, so that a failure forgets none,
    /// and again with `is_pruned` after the deletions.
    pub async fn record(
        &self,
        base: &Base,
        tenant: TenantId,
        is_pruned: bool,
    ) -> Result<(), Error> {
        let catalog = &base.services().catalog;
        let changed = self.changed(is_pruned);
        // During a rolling upgrade nothing is recorded, so nothing is pruned.
        if !changed.is_empty() && catalog.supports(Feature::Version2)? {
            catalog.propose("node", Command::NoteApplied(tenant, changed)).await?;
        }
        Ok(())
    }
}
